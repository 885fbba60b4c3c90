/* Reading cluster options: which name counts, and what a value may be (cluster_options.h). */
#include "config.h"

#include "lib/common/config/cluster_options.h"

#include <glib.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

#define SCHEMA_PREFIX "pacemaker-"

const struct cluster_option *cluster_option_find(const char *name)
{
    for (size_t i = 0; i < cluster_options_count; i++) {
        if (same_text(cluster_options[i].name, name) || same_text(cluster_options[i].former_name, name)) {
            return &cluster_options[i];
        }
    }
    return NULL;
}

bool option_is_integer(const char *value)
{
    char *end = NULL;

    strtoll(value, &end, 10);
    return end != value || score_parse(value, NULL) != 0;
}

bool option_is_time(const char *value)
{
    bool valid = false;

    interval_parse(value, &valid);
    return valid;
}

static bool is_percentage(const char *value)
{
    char *end = NULL;
    double number = g_ascii_strtod(value, &end);

    return end != value && *end == '%' && number >= 0;
}

/* One of the words, in any case. */
static bool is_one_of(const char *words, const char *value)
{
    size_t length = strlen(value);

    for (const char *word = words; word != NULL; word = strstr(word, ", ")) {
        word += word == words ? 0 : 2;
        if (strcspn(word, ",") == length && strncasecmp(word, value, length) == 0) {
            return true;
        }
    }
    return false;
}

/* Pacemaker 2.1.5 has fewer types, and they are all that checking a value needs. */
static const char *basic_type(const struct cluster_option *option)
{
    if (is_one_of("duration, timeout", option->type)) {
        return "time";
    }
    if (is_one_of("score, nonnegative_integer", option->type)) {
        return "integer";
    }
    return same_text(option->type, "version") ? "string" : option->type;
}

static bool is_valid(const struct cluster_option *option, const char *value)
{
    const char *type = basic_type(option);

    if (option->valid != NULL) {
        return option->valid(value);
    }
    if (strcmp(type, "boolean") == 0) {
        return bool_parse(value) >= 0;
    }
    if (strcmp(type, "time") == 0) {
        return option_is_time(value);
    }
    if (strcmp(type, "integer") == 0) {
        return option_is_integer(value);
    }
    if (strcmp(type, "percentage") == 0) {
        return is_percentage(value);
    }
    return strcmp(type, "select") != 0 || is_one_of(option->values, value);
}

static const char *name_before_3_0_2(const struct cluster_option *option)
{
    return option->former_name != NULL ? option->former_name : option->name;
}

const char *cluster_option_formerly(const struct cluster_option *option, const struct option_source *from)
{
    const char *value = from->get(from->configured, name_before_3_0_2(option));

    if (value == NULL && option->legacy_name != NULL) {
        value = from->get(from->configured, option->legacy_name);
    }
    return value;
}

const char *cluster_option_configured(const struct cluster_option *option, const struct option_source *from)
{
    const char *value = from->get(from->configured, option->name);

    return value != NULL ? value : cluster_option_formerly(option, from);
}

void cluster_options_unpack(const xmlNode *crm_config, struct rule_context *ctx,
                            const struct nvset_sink *sink)
{
    nvsets_unpack(crm_config, "cluster_property_set", ctx, "cib-bootstrap-options", sink);
}

struct cib_at {
    const xmlNode *cib;
    struct iso_now now;
};

struct wanted {
    const char *name, *value;
};

static void keep_wanted(void *arg, const char *name, const char *value)
{
    struct wanted *wanted = arg;

    if (strcmp(name, wanted->name) == 0 && (wanted->value == NULL || value == NULL)) {
        wanted->value = value;
    }
}

static const char *get_from_cib(const void *configured, const char *name)
{
    const struct cib_at *at = configured;
    struct rule_context ctx = {.now = at->now};
    struct wanted wanted = {.name = name};

    cluster_options_unpack(xml_first(xml_first(at->cib, "configuration"), "crm_config"), &ctx,
                           &(struct nvset_sink){keep_wanted, &wanted});
    return wanted.value;
}

const char *cluster_option_in(const xmlNode *cib, struct iso_now now, const char *name)
{
    const struct option_source source = {.get = get_from_cib, .configured = &(struct cib_at){cib, now}};

    return cluster_option_configured(cluster_option_find(name), &source);
}

const char *cluster_option_formerly_in(const xmlNode *cib, struct iso_now now, const char *name)
{
    const struct option_source source = {.get = get_from_cib, .configured = &(struct cib_at){cib, now}};

    return cluster_option_formerly(cluster_option_find(name), &source);
}

static const char *or_default(const struct cluster_option *option, const struct option_source *from,
                              const char *value)
{
    if (value != NULL && is_valid(option, value)) {
        return value;
    }
    return from->meaning_3_0 && option->default_in_3_0 != NULL ? option->default_in_3_0
                                                               : option->default_value;
}

const char *cluster_option_value(const struct cluster_option *option, const struct option_source *from,
                                 const char **invalid)
{
    const char *configured = cluster_option_configured(option, from);
    const char *value = or_default(option, from, configured);

    *invalid = value == configured ? NULL : configured;
    return value;
}

static bool same_value(const struct cluster_option *option, const char *a, const char *b)
{
    if (same_text(option->type, "boolean")) {
        return bool_parse(a) == bool_parse(b);
    }
    if (same_text(basic_type(option), "time") && option_is_time(a) && option_is_time(b)) {
        return interval_parse(a, NULL) == interval_parse(b, NULL);
    }
    return same_word(a, b);
}

const char *cluster_option_misread(const struct cluster_option *option, const struct option_source *from)
{
    if (option->former_name == NULL) {
        return NULL;
    }
    const char *meant = or_default(option, from, cluster_option_configured(option, from));
    const char *seen = or_default(option, from, cluster_option_formerly(option, from));

    return same_value(option, meant, seen) ? NULL : seen;
}

bool quorum_policy_fences(const char *policy)
{
    return is_one_of("fence, suicide", policy);
}

static bool is_at_least(const char *version, const char *minimum)
{
    return version != NULL && g_ascii_isdigit(version[0]) && version_compare(version, minimum) >= 0;
}

static bool has_schema_of_3_0(const xmlNode *cib)
{
    const char *schema = xml_get(cib, "validate-with");
    bool numbered = schema != NULL && g_str_has_prefix(schema, SCHEMA_PREFIX);

    return numbered && is_at_least(schema + strlen(SCHEMA_PREFIX), "4.0");
}

bool cib_has_3_0_meaning(const xmlNode *cib)
{
    return has_schema_of_3_0(cib) || generation_has(xml_get(cib, "crm_feature_set"), TRAIT_MEANING_3_0);
}

static bool sets_uniqueness(const xmlNode *set)
{
    const char *value = xml_get(xml_find(set, "nvpair", "name", "globally-unique"), "value");

    return value != NULL && strcasecmp(value, "#default") != 0;
}

/* Whether globally-unique is set wherever this set applies. References and inheritance are not followed: a
 * feature set that is kept without need changes no decision. */
static bool comes_with_uniqueness(const xmlNode *set)
{
    xml_foreach(other, set->parent, "meta_attributes") {
        if (sets_uniqueness(other) && (other == set || xml_first(other, "rule") == NULL)) {
            return true;
        }
    }
    return false;
}

static bool element_differs_in_3_0(const xmlNode *element)
{
    const char *name = xml_get(element, "name"), *value = xml_get(element, "value");

    if (xml_is(element, "expression")) {
        return rule_has_needless_value(element);
    }
    if (!xml_is(element, "nvpair")) {
        return xml_is(element, "rule") && xml_get(element, "score-attribute") != NULL;
    }
    if (same_text(name, "clone-node-max")) {
        return int_parse_min(value, 0) > 1 && !comes_with_uniqueness(element->parent);
    }
    return same_text(name, "migration-threshold") && score_parse(value, NULL) < 0;
}

static bool content_differs_in_3_0(const xmlNode *parent)
{
    xml_foreach(child, parent, NULL) {
        if (element_differs_in_3_0(child) || content_differs_in_3_0(child)) {
            return true;
        }
    }
    return false;
}

bool cib_needs_3_0_mark(const xmlNode *cib)
{
    return cib_has_3_0_meaning(cib) && !has_schema_of_3_0(cib) &&
           content_differs_in_3_0(xml_first(cib, "configuration"));
}

static const char *mark_of(const struct cluster_option *option)
{
    if ((option->flags & OPTION_DEPRECATED) != 0) {
        return "*** Deprecated *** ";
    }
    return (option->flags & OPTION_ADVANCED) != 0 ? "*** Advanced Use Only *** " : NULL;
}

struct option_def cluster_option_def(const struct cluster_option *option)
{
    bool as_string = (option->flags & OPTION_LISTED_AS_STRING) != 0;

    return (struct option_def){
        .name = name_before_3_0_2(option),
        .type = as_string ? "string" : basic_type(option),
        .values = as_string ? NULL : option->values,
        .default_value = option->default_value,
        .mark = mark_of(option),
        .short_desc = option->short_desc,
        .long_desc = option->long_desc,
    };
}

struct option_def *cluster_options_listed(enum option_daemon daemon, size_t *n)
{
    struct option_def *defs = g_new(struct option_def, cluster_options_count);

    *n = 0;
    for (size_t i = 0; i < cluster_options_count; i++) {
        if ((cluster_options[i].listed_by & daemon) != 0) {
            defs[(*n)++] = cluster_option_def(&cluster_options[i]);
        }
    }
    return defs;
}
