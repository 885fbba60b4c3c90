/* Rules of the CIB. */
#include "lib/common/config/rules.h"

#include <ctype.h>
#include <glib.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

/* Unique element of that name and id below root; *count tells how many there are. */
static xmlNode *search_tree(xmlNode *root, const char *tag, const char *id, int *count)
{
    xmlNode *found = NULL, *node = root;

    while (node != NULL && *count < 2) {
        if (node->type == XML_ELEMENT_NODE && xml_is(node, tag)) {
            const char *value = xml_id(node);

            if (value != NULL && strcmp(value, id) == 0) {
                found = node;
                (*count)++;
            }
        }
        if (node->type == XML_ELEMENT_NODE && node->children != NULL) {
            node = node->children;
            continue;
        }
        while (node != NULL && node != root && node->next == NULL) {
            node = node->parent;
        }
        node = node == NULL || node == root ? NULL : node->next;
    }
    return found;
}

xmlNode *rule_dereference(xmlNode *element, const struct rule_context *ctx)
{
    static bool has_warned;

    for (unsigned depth = 0; element != NULL && depth < RULE_MAX_DEPTH; depth++) {
        const char *ref = xml_get(element, "id-ref");

        if (ref == NULL) {
            return element;
        }
        if (ctx->resolve != NULL) {
            element = ctx->resolve(ctx->resolve_arg, xml_name(element), ref);
        } else {
            int count = 0;
            xmlNode *found = search_tree(xmlDocGetRootElement(element->doc), xml_name(element), ref, &count);

            element = count == 1 ? found : NULL;
        }
    }
    if (element != NULL && !has_warned) {
        log_warn("Ignoring a reference that leads to %s %s: id-ref forms a circle, or a chain of %d or more",
                 xml_name(element), text_or(xml_id(element), "without id"), RULE_MAX_DEPTH);
        has_warned = true;
    }
    return NULL;
}

static void note_change(struct rule_context *ctx, int64_t when)
{
    if (when > ctx->now.epoch && (ctx->next_change == 0 || when < ctx->next_change)) {
        ctx->next_change = when;
    }
}

/* Reports an attribute that is missing or cannot be understood. Always false. */
static bool reject(const struct rule_context *ctx, const xmlNode *element, const char *attribute)
{
    if (ctx->invalid != NULL) {
        ctx->invalid(ctx->invalid_arg, element, attribute);
    }
    return false;
}

/* Whether the attribute is missing or one of the words, which end with NULL. */
static bool is_known(const struct rule_context *ctx, const xmlNode *element, const char *attribute,
                     const char *const *words)
{
    const char *value = xml_get(element, attribute);

    for (; value != NULL && *words != NULL; words++) {
        if (strcasecmp(value, *words) == 0) {
            return true;
        }
    }
    return value == NULL || reject(ctx, element, attribute);
}

static bool is_given(const struct rule_context *ctx, const xmlNode *element, const char *attribute)
{
    return xml_get(element, attribute) != NULL || reject(ctx, element, attribute);
}

/* "N", "A-B", "A-" or "-B". */
static bool range_parse(const char *text, long long *low, long long *high)
{
    const char *rest = text;
    char *end;

    *low = LLONG_MIN;
    *high = LLONG_MAX;
    if (*text != '-') {
        *low = strtoll(text, &end, 10);
        if (end == text || *end != '-') {
            *high = *low;
            return end != text && *end == '\0';
        }
        if (end[1] == '\0') {
            return true;
        }
        rest = end;
    }
    *high = strtoll(rest + 1, &end, 10);
    return end != rest + 1 && *end == '\0';
}

static enum rule_date date_spec_check(const xmlNode *spec, const struct rule_context *ctx)
{
    enum rule_date result = RULE_DATE_SATISFIED;
    struct iso_time local = iso_from_epoch(ctx->now.epoch, ctx->now.offset);
    struct iso_fields f = iso_fields_of(&local);
    const struct {
        const char *name;
        int64_t value;
    } fields[] = {
        {"years", f.years}, {"months", f.months}, {"monthdays", f.monthdays}, {"hours", f.hours},
        {"minutes", f.minutes}, {"seconds", f.seconds}, {"yeardays", f.yeardays}, {"weekyears", f.weekyears},
        {"weeks", f.weeks}, {"weekdays", f.weekdays}, {"moon", f.moon},
    };

    for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++) {
        const char *text = xml_get(spec, fields[i].name);
        long long low, high;

        if (text == NULL) {
            continue;
        }
        if (!range_parse(text, &low, &high)) {
            reject(ctx, spec, fields[i].name);
            return RULE_DATE_UNDETERMINED;
        }
        if (result == RULE_DATE_SATISFIED && (fields[i].value < low || fields[i].value > high)) {
            result = fields[i].value < low ? RULE_DATE_BEFORE : RULE_DATE_AFTER;
        }
    }
    return result;
}

static bool duration_valid(const xmlNode *duration, const struct rule_context *ctx)
{
    static const char *const parts[] = {"years", "months", "weeks", "days", "hours", "minutes", "seconds"};

    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++) {
        const char *text = xml_get(duration, parts[i]);
        long long number;

        if (text != NULL && !int_scan(text, &number)) {
            return reject(ctx, duration, parts[i]);
        }
    }
    return true;
}

static int64_t duration_field(const xmlNode *duration, const char *name)
{
    long long value = int_parse(xml_get(duration, name), 0);

    return value > INT32_MAX ? INT32_MAX : value < INT32_MIN ? INT32_MIN : value;
}

static struct iso_time add_duration(const struct iso_time *start, const xmlNode *duration)
{
    struct iso_duration d = {
        .years = duration_field(duration, "years"), .months = duration_field(duration, "months"),
        .weeks = duration_field(duration, "weeks"), .days = duration_field(duration, "days"),
        .hours = duration_field(duration, "hours"), .minutes = duration_field(duration, "minutes"),
        .seconds = duration_field(duration, "seconds"),
    };

    return iso_add(start, &d);
}

static enum rule_date range_check(struct rule_context *ctx, const struct iso_time *start,
                                  const struct iso_time *end)
{
    if (start != NULL && ctx->now.epoch < iso_epoch(start)) {
        note_change(ctx, iso_epoch(start));
        return RULE_DATE_BEFORE;
    }
    if (end != NULL) {
        if (ctx->now.epoch > iso_epoch(end)) {
            return RULE_DATE_AFTER;
        }
        note_change(ctx, iso_epoch(end) + 1);
    }
    return RULE_DATE_WITHIN;
}

static bool date_of(const xmlNode *expression, const char *attribute, const struct rule_context *ctx,
                    struct iso_time *date)
{
    return iso_parse(xml_get(expression, attribute), &ctx->now, date) || reject(ctx, expression, attribute);
}

static enum rule_date in_range_check(const xmlNode *expression, struct rule_context *ctx)
{
    const xmlNode *duration = xml_first(expression, "duration");
    bool has_end = xml_get(expression, "end") != NULL;
    bool has_start = xml_get(expression, "start") != NULL || !has_end; /* one of them is needed */
    struct iso_time start, end;

    if ((has_start && !date_of(expression, "start", ctx, &start)) ||
        (has_end && !date_of(expression, "end", ctx, &end))) {
        return RULE_DATE_UNDETERMINED;
    }
    if (!has_end && duration != NULL) {
        if (!duration_valid(duration, ctx)) {
            return RULE_DATE_UNDETERMINED;
        }
        end = add_duration(&start, duration);
        has_end = true;
    }
    return range_check(ctx, has_start ? &start : NULL, has_end ? &end : NULL);
}

enum rule_date rule_date_check(xmlNode *expression, struct rule_context *ctx)
{
    static const char *const operations[] = {"in_range", "date_spec", "gt", "lt", NULL};
    const char *op = xml_get(expression, "operation");
    const xmlNode *spec = xml_first(expression, "date_spec");
    struct iso_time start, end;

    if (!is_known(ctx, expression, "operation", operations)) {
        return RULE_DATE_UNDETERMINED;
    }
    if (op == NULL || strcasecmp(op, "in_range") == 0) {
        return in_range_check(expression, ctx);
    }
    if (strcasecmp(op, "date_spec") == 0 && (spec != NULL || reject(ctx, expression, "date_spec"))) {
        return date_spec_check(spec, ctx);
    }
    if (strcasecmp(op, "gt") == 0 && date_of(expression, "start", ctx, &start)) {
        if (ctx->now.epoch > iso_epoch(&start)) {
            return RULE_DATE_WITHIN;
        }
        note_change(ctx, iso_epoch(&start) + 1);
        return RULE_DATE_BEFORE;
    }
    if (strcasecmp(op, "lt") == 0 && date_of(expression, "end", ctx, &end)) {
        if (ctx->now.epoch >= iso_epoch(&end)) {
            return RULE_DATE_AFTER;
        }
        note_change(ctx, iso_epoch(&end));
        return RULE_DATE_WITHIN;
    }
    return RULE_DATE_UNDETERMINED;
}

static bool date_passes(xmlNode *expression, struct rule_context *ctx)
{
    enum rule_date result = rule_date_check(expression, ctx);

    return result == RULE_DATE_WITHIN || result == RULE_DATE_SATISFIED;
}

char *rule_expand_submatches(const char *text, const char *const *submatches, size_t n)
{
    size_t length = 1, used = 0;
    bool any = false;
    char *out;

    if (text == NULL || n == 0) {
        return NULL;
    }
    for (const char *p = text; *p != '\0'; p++) {
        if (p[0] == '%' && isdigit((unsigned char)p[1])) {
            size_t i = (size_t)(p[1] - '0');

            any = true;
            length += i < n && submatches[i] != NULL ? strlen(submatches[i]) : 0;
            p++;
        } else {
            length++;
        }
    }
    if (!any) {
        return NULL;
    }
    out = g_malloc(length);
    for (const char *p = text; *p != '\0'; p++) {
        if (p[0] == '%' && isdigit((unsigned char)p[1])) {
            size_t i = (size_t)(p[1] - '0');

            if (i < n && submatches[i] != NULL) {
                memcpy(out + used, submatches[i], strlen(submatches[i]));
                used += strlen(submatches[i]);
            }
            p++;
        } else {
            out[used++] = *p;
        }
    }
    out[used] = '\0';
    return out;
}

static bool parse_whole_number(const char *text, double *value)
{
    char *end;

    *value = strtod(text, &end);
    return end != text;
}

/* Order of left against right in the given type; both present. */
static int compare_typed(const char *left, const char *right, const char *type)
{
    if (strcasecmp(type, "string") == 0) {
        return strcasecmp(left, right);
    }
    if (strcasecmp(type, "version") == 0) {
        return version_compare(left, right);
    }
    if (strcasecmp(type, "integer") == 0) {
        long long a, b;

        if (!int_scan(left, &a) || !int_scan(right, &b)) {
            return strcasecmp(left, right);
        }
        return (a > b) - (a < b);
    }
    if (strcasecmp(type, "number") == 0) {
        double a, b;

        if (!parse_whole_number(left, &a) || !parse_whole_number(right, &b)) {
            return strcasecmp(left, right);
        }
        return (a > b) - (a < b);
    }
    return 0;
}

static const char *default_type(const char *op, const char *left, const char *right)
{
    if (strcasecmp(op, "lt") == 0 || strcasecmp(op, "lte") == 0 || strcasecmp(op, "gt") == 0 ||
        strcasecmp(op, "gte") == 0) {
        return (left != NULL && strchr(left, '.') != NULL) || (right != NULL && strchr(right, '.') != NULL) ?
            "number" : "integer";
    }
    return "string";
}

static bool compare_values(const char *left, const char *right, const char *op, const char *type)
{
    int order;

    if (strcasecmp(op, "defined") == 0) {
        return left != NULL;
    }
    if (strcasecmp(op, "not_defined") == 0) {
        return left == NULL;
    }
    if (left == NULL || right == NULL) {
        order = (left != NULL) - (right != NULL);
        if (strcasecmp(op, "eq") == 0) {
            return order == 0;
        }
        return strcasecmp(op, "ne") == 0 && order != 0;
    }
    order = compare_typed(left, right, type != NULL ? type : default_type(op, left, right));
    return (strcasecmp(op, "eq") == 0 && order == 0) || (strcasecmp(op, "ne") == 0 && order != 0) ||
           (strcasecmp(op, "lt") == 0 && order < 0) || (strcasecmp(op, "lte") == 0 && order <= 0) ||
           (strcasecmp(op, "gt") == 0 && order > 0) || (strcasecmp(op, "gte") == 0 && order >= 0);
}

static bool tests_presence(const xmlNode *expression)
{
    const char *op = xml_get(expression, "operation");

    return same_word(op, "defined") || same_word(op, "not_defined");
}

bool rule_has_needless_value(const xmlNode *expression)
{
    return tests_presence(expression) && xml_get(expression, "value") != NULL;
}

static bool expression_valid(const xmlNode *e, const struct rule_context *ctx)
{
    static const char *const operations[] = {"defined", "not_defined", "eq", "ne", "lt", "lte", "gt", "gte",
                                             NULL};
    static const char *const types[] = {"string", "integer", "number", "version", NULL};
    static const char *const sources[] = {"literal", "param", "meta", NULL};

    if (!is_given(ctx, e, "attribute") || !is_given(ctx, e, "operation") ||
        !is_known(ctx, e, "operation", operations) || !is_known(ctx, e, "type", types) ||
        !is_known(ctx, e, "value-source", sources)) {
        return false;
    }
    if (ctx->meaning_3_0 && rule_has_needless_value(e)) {
        return reject(ctx, e, "value");
    }
    return tests_presence(e) || is_given(ctx, e, "value");
}

static bool attribute_passes(const xmlNode *e, struct rule_context *ctx)
{
    const char *name = xml_get(e, "attribute"), *op = xml_get(e, "operation");
    const char *value = xml_get(e, "value"), *source = xml_get(e, "value-source");
    char *expanded;
    bool passes;

    if (ctx->node_attribute == NULL) {
        return false;
    }
    if (value != NULL && source != NULL && ctx->resource != NULL) {
        if (strcasecmp(source, "param") == 0 && ctx->parameter != NULL) {
            value = ctx->parameter(ctx->resource, value);
        } else if (strcasecmp(source, "meta") == 0 && ctx->meta != NULL) {
            value = ctx->meta(ctx->resource, value);
        }
    }
    expanded = rule_expand_submatches(name, ctx->submatches, ctx->n_submatches);
    passes = compare_values(ctx->node_attribute(ctx->node, expanded != NULL ? expanded : name), value, op,
                            xml_get(e, "type"));
    free(expanded);
    return passes;
}

static bool role_passes(const xmlNode *e, const struct rule_context *ctx)
{
    const char *op = xml_get(e, "operation");
    enum pcmk_role wanted = role_parse(xml_get(e, "value"));

    if (ctx->role == ROLE_UNKNOWN) {
        return false;
    }
    if (strcasecmp(op, "defined") == 0) {
        return ctx->role > ROLE_STARTED;
    }
    if (strcasecmp(op, "not_defined") == 0) {
        return ctx->role < ROLE_UNPROMOTED;
    }
    if (strcasecmp(op, "eq") == 0) {
        return ctx->role == wanted;
    }
    return strcasecmp(op, "ne") == 0 && ctx->role >= ROLE_UNPROMOTED && ctx->role != wanted;
}

static bool rsc_passes(const xmlNode *e, const struct rule_context *ctx)
{
    const char *class = xml_get(e, "class"), *provider = xml_get(e, "provider"), *type = xml_get(e, "type");

    if (!ctx->has_rsc || (class != NULL && (ctx->rsc_class == NULL || strcmp(class, ctx->rsc_class) != 0))) {
        return false;
    }
    if (provider != NULL && (ctx->rsc_provider == NULL || strcmp(provider, ctx->rsc_provider) != 0)) {
        return false;
    }
    return type == NULL || (ctx->rsc_type != NULL && strcmp(type, ctx->rsc_type) == 0);
}

static bool op_passes(const xmlNode *e, const struct rule_context *ctx)
{
    const char *name = xml_get(e, "name"), *interval = xml_get(e, "interval");

    if (!ctx->has_op) {
        return false;
    }
    if (interval != NULL) {
        bool valid;
        uint32_t ms = interval_parse(interval, &valid);

        if (!valid) {
            return reject(ctx, e, "interval");
        }
        if (ms != ctx->op_interval) {
            return false;
        }
    }
    return name != NULL && ctx->op_name != NULL && strcmp(name, ctx->op_name) == 0;
}

/* A rule that is being evaluated, and those around it. */
struct enclosing {
    const xmlNode *rule;
    const struct enclosing *outer;
};

static bool rule_passes_at(xmlNode *rule, struct rule_context *ctx, const struct enclosing *outer);

static bool expression_passes(xmlNode *e, struct rule_context *ctx, const struct enclosing *outer)
{
    if (xml_is(e, "rule")) {
        return rule_passes_at(e, ctx, outer);
    }
    if (xml_is(e, "expression")) {
        if (!expression_valid(e, ctx)) {
            return false;
        }
        bool about_role = strcasecmp(xml_get(e, "attribute"), "#role") == 0;

        return about_role ? role_passes(e, ctx) : attribute_passes(e, ctx);
    }
    if (xml_is(e, "date_expression")) {
        return date_passes(e, ctx);
    }
    if (xml_is(e, "rsc_expression")) {
        return rsc_passes(e, ctx);
    }
    return xml_is(e, "op_expression") && op_passes(e, ctx);
}

bool rule_operator_valid(const xmlNode *rule, const struct rule_context *ctx)
{
    static const char *const operators[] = {"and", "or", NULL};

    return is_known(ctx, rule, "boolean-op", operators);
}

static bool is_too_deep(const xmlNode *rule, const struct enclosing *outer)
{
    for (unsigned depth = 1; outer != NULL; outer = outer->outer, depth++) {
        if (outer->rule == rule || depth > RULE_MAX_DEPTH) {
            return true;
        }
    }
    return false;
}

static bool rule_passes_at(xmlNode *rule, struct rule_context *ctx, const struct enclosing *outer)
{
    const char *op;
    bool any;

    rule = rule_dereference(rule, ctx);
    if (rule != NULL && is_too_deep(rule, outer)) {
        log_warn("Rule %s does not apply: it is inside more than %d other rules, or inside itself",
                 text_or(xml_id(rule), "without an id"), RULE_MAX_DEPTH);
        return false;
    }
    if (rule == NULL || !rule_operator_valid(rule, ctx)) {
        return false;
    }
    op = xml_get(rule, "boolean-op");
    any = op != NULL && strcasecmp(op, "or") == 0;
    xml_foreach(e, rule, NULL) {
        if (expression_passes(e, ctx, &(struct enclosing){rule, outer}) == any) {
            return any;
        }
    }
    return !any;
}

bool rule_passes(xmlNode *rule, struct rule_context *ctx)
{
    return rule_passes_at(rule, ctx, NULL);
}

bool rules_pass(xmlNode *element, struct rule_context *ctx)
{
    bool none = true;

    xml_foreach(rule, element, "rule") {
        none = false;
        if (rule_passes(rule, ctx)) {
            return true;
        }
    }
    return none;
}

bool rule_attribute_score(const char *value, bool meaning_3_0, const struct health_scores *health, int *score)
{
    *score = value != NULL ? score_parse(value, health) : -SCORE_INF;
    return !meaning_3_0 || score_valid(value);
}
