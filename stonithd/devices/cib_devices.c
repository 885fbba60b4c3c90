/* What the CIB says about fence devices: which there are, with which parameters, and whether this node may
 * use them. */
#include "config.h"
#include "stonithd/devices/cib_devices.h"

#include <regex.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "pacemaker/common/config/cluster_options.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/config/nvsets.h"
#include "pacemaker/common/config/rules.h"
#include "pacemaker/common/score.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"

#define SEARCH_DEPTH 12u
#define NESTING_MAX 8u

/* The node we look through: its attributes and id. */
typedef struct {
    xmlNode *cib;
    const char *name, *id;
    struct iso_now now;
    bool symmetric;                      /* resources may run anywhere unless told otherwise */
} view_t;

xmlNode *cib_section(xmlNode *cib, const char *name)
{
    return cib != NULL ? xml_first(xml_first(cib, "configuration"), name) : NULL;
}

static const xmlNode *find_nvpair(const xmlNode *node, const char *name, unsigned depth)
{
    xml_foreach (child, node, NULL) {
        if (xml_is(child, "nvpair") && xml_get(child, "name") != NULL
            && strcmp(xml_get(child, "name"), name) == 0) {
            return child;
        }
        const xmlNode *found = depth > 0 ? find_nvpair(child, name, depth - 1) : NULL;
        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

static const char *option_get(const void *config, const char *name)
{
    return config != NULL ? xml_get(find_nvpair(config, name, SEARCH_DEPTH), "value") : NULL;
}

const char *cib_option(xmlNode *cib, const char *name)
{
    const struct option_source source = {.get = option_get, .configured = cib_section(cib, "crm_config")};
    const struct cluster_option *option = cluster_option_find(name);

    return option != NULL ? cluster_option_configured(option, &source) : option_get(source.configured, name);
}

const char *cib_option_formerly(xmlNode *cib, const char *name)
{
    const struct option_source source = {.get = option_get, .configured = cib_section(cib, "crm_config")};

    return cluster_option_formerly(cluster_option_find(name), &source);
}

/* ---- the node ---- */

static const xmlNode *node_entry(xmlNode *cib, const char *name)
{
    xml_foreach (node, cib_section(cib, "nodes"), "node") {
        if (same_word(xml_get(node, "uname"), name)) {
            return node;
        }
    }
    return NULL;
}

static bool is_remote(const xmlNode *node)
{
    return same_word(xml_get(node, "type"), "remote");
}

const char *cib_node_name(xmlNode *cib, unsigned id)
{
    xml_foreach (node, cib_section(cib, "nodes"), "node") {
        if (id > 0 && !is_remote(node) && xml_get_unsigned(node, "id") == id) {
            return xml_get(node, "uname");
        }
    }
    return NULL;
}

unsigned cib_node_id(xmlNode *cib, const char *name)
{
    const xmlNode *node = name != NULL ? node_entry(cib, name) : NULL;

    return node != NULL && !is_remote(node) ? xml_get_unsigned(node, "id") : 0;
}

static const char *attribute_below(const xmlNode *node, const char *block, const char *name)
{
    xml_foreach (set, node, block) {
        const xmlNode *pair = find_nvpair(set, name, 2);
        if (pair != NULL) {
            return xml_get(pair, "value");
        }
    }
    return NULL;
}

bool cib_node_has_attribute(xmlNode *cib, const char *node, const char *attribute, const char *value)
{
    const char *found = attribute_below(node_entry(cib, node), "instance_attributes", attribute);

    return found != NULL && strcmp(found, value) == 0;
}

static const char *transient_attribute(const view_t *view, const char *name)
{
    xml_foreach (state, xml_first(view->cib, "status"), "node_state") {
        if (same_word(xml_get(state, "uname"), view->name)) {
            return attribute_below(xml_first(state, "transient_attributes"), "instance_attributes", name);
        }
    }
    return NULL;
}

/* Node attribute for rules. */
static const char *look_up(void *arg, const char *name)
{
    const view_t *view = arg;

    if (strcmp(name, "#uname") == 0) {
        return view->name;
    }
    if (strcmp(name, "#id") == 0) {
        return view->id;
    }
    if (strcmp(name, "#kind") == 0) {
        return "cluster";
    }
    const char *value = attribute_below(node_entry(view->cib, view->name), "instance_attributes", name);
    return value != NULL ? value : transient_attribute(view, name);
}

static struct rule_context context_of(const view_t *view)
{
    return (struct rule_context){
        .now = view->now, .node_attribute = look_up, .node = (void *)(uintptr_t)view};
}

/* ---- resources ---- */

static xmlNode *template_of(const view_t *view, const xmlNode *primitive)
{
    const char *name = xml_get(primitive, "template");

    return name != NULL ? xml_find(cib_section(view->cib, "resources"), "template", "id", name) : NULL;
}

static void set_pair(void *arg, const char *name, const char *value, bool overwrite)
{
    GHashTable *table = arg;

    if (value == NULL) {
        g_hash_table_remove(table, name);
    } else if (overwrite || !g_hash_table_contains(table, name)) {
        g_hash_table_replace(table, g_strdup(name), g_strdup(value));
    }
}

static void collect(const view_t *view, xmlNode *owner, const char *tag, GHashTable *table)
{
    struct rule_context ctx = context_of(view);
    struct nvset_sink sink = {.set = set_pair, .arg = table};

    if (owner != NULL) {
        nvsets_unpack(owner, tag, &ctx, NULL, false, &sink);
    }
}

static GHashTable *new_table(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
}

/* The resource's own, its template's, its containers', then the defaults: the first that says it wins. */
static GHashTable *values_of(const view_t *view, const char *tag, xmlNode *const *path, unsigned depth)
{
    GHashTable *values = new_table();

    collect(view, path[depth], tag, values);
    collect(view, template_of(view, path[depth]), tag, values);
    for (unsigned i = depth; i > 0; i--) {
        collect(view, path[i - 1], tag, values);
    }
    collect(view, cib_section(view->cib, "rsc_defaults"), tag, values);
    return values;
}

static bool stopped(GHashTable *meta)
{
    return same_word(g_hash_table_lookup(meta, "target-role"), "Stopped");
}

static const char *attribute_or_template(const view_t *view, const xmlNode *primitive, const char *name)
{
    const char *value = xml_get(primitive, name);

    return value != NULL ? value : xml_get(template_of(view, primitive), name);
}

/* ---- location constraints ---- */

#define SUBMATCHES_MAX 10u

/* A device, or a group or clone around it, as constraints see it. */
typedef struct {
    const char *id;
    bool outermost;                      /* patterns match no other */
    GHashTable *names;                   /* its id, its template and its tags */
    GHashTable *params, *meta;
    GPtrArray *submatches;               /* of the pattern that has matched last */
} subject_t;

/* What the constraints say about this node. */
typedef struct {
    bool named;
    int score;
} standing_t;

static GHashTable *names_of(const view_t *view, const xmlNode *resource)
{
    GHashTable *names = g_hash_table_new(g_str_hash, g_str_equal);

    g_hash_table_add(names, (char *)xml_id(resource));
    if (xml_get(resource, "template") != NULL) {
        g_hash_table_add(names, (char *)xml_get(resource, "template"));
    }
    xml_foreach (tag, cib_section(view->cib, "tags"), "tag") {
        if (xml_id(tag) != NULL && xml_find(tag, "obj_ref", "id", xml_id(resource)) != NULL) {
            g_hash_table_add(names, (char *)xml_id(tag));
        }
    }
    return names;
}

static bool pattern_matches(const char *pattern, subject_t *subject)
{
    bool negated = pattern[0] == '!';
    regmatch_t parts[SUBMATCHES_MAX];
    regex_t regex;

    if (!subject->outermost || regcomp(&regex, pattern + negated, REG_EXTENDED) != 0) {
        return false;
    }
    bool matches = regexec(&regex, subject->id, SUBMATCHES_MAX, parts, 0) == 0;
    for (size_t i = 0; matches && i < SUBMATCHES_MAX && i <= regex.re_nsub; i++) {
        g_ptr_array_add(subject->submatches,
                        g_strndup(subject->id + MAX(parts[i].rm_so, 0), parts[i].rm_eo - parts[i].rm_so));
    }
    regfree(&regex);
    return matches != negated;
}

static bool set_names(const xmlNode *constraint, GHashTable *names)
{
    xml_foreach (set, constraint, "resource_set") {
        xml_foreach (ref, set, "resource_ref") {
            if (xml_id(ref) != NULL && g_hash_table_contains(names, xml_id(ref))) {
                return true;
            }
        }
    }
    return false;
}

static bool constraint_is_about(const xmlNode *constraint, subject_t *subject)
{
    const char *rsc = xml_get(constraint, "rsc"), *pattern = xml_get(constraint, "rsc-pattern");

    g_ptr_array_set_size(subject->submatches, 0);
    return rsc != NULL       ? g_hash_table_contains(subject->names, rsc)
           : pattern != NULL ? pattern_matches(pattern, subject)
                             : set_names(constraint, subject->names);
}

static const char *subject_parameter(void *arg, const char *name)
{
    return g_hash_table_lookup(((subject_t *)arg)->params, name);
}

static const char *subject_meta(void *arg, const char *name)
{
    return g_hash_table_lookup(((subject_t *)arg)->meta, name);
}

/* Score a rule gives this node; false: it does not apply. */
static bool rule_score(xmlNode *reference, const view_t *view, subject_t *subject, int *score)
{
    struct rule_context ctx = context_of(view);

    ctx.resource = subject;
    ctx.parameter = subject_parameter;
    ctx.meta = subject_meta;
    ctx.submatches = (const char *const *)subject->submatches->pdata;
    ctx.n_submatches = subject->submatches->len;
    xmlNode *rule = rule_dereference(reference, &ctx);
    if (rule == NULL || !rule_passes(rule, &ctx)) {
        return false;
    }
    const char *text = xml_get(rule, "score"), *attribute = xml_get(rule, "score-attribute");
    if (text == NULL && attribute != NULL) {
        g_autofree char *expanded = rule_expand_submatches(attribute, ctx.submatches, ctx.n_submatches);

        return rule_attribute_score(look_up((void *)(uintptr_t)view, expanded != NULL ? expanded : attribute),
                                    cib_has_3_0_meaning(view->cib), NULL, score);
    }
    *score = score_parse(text, NULL);
    return score_valid(text);
}

static void apply_constraint(xmlNode *constraint, const view_t *view, subject_t *subject,
                             standing_t *standing)
{
    int score = 0;

    if (xml_get(constraint, "node") != NULL) {
        if (same_word(xml_get(constraint, "node"), view->name)) {
            score = score_parse(xml_get(constraint, "score"), NULL);
            *standing = (standing_t){true, score_add(standing->score, score)};
        }
        return;
    }
    xml_foreach (rule, constraint, "rule") {
        if (rule_score(rule, view, subject, &score)) {
            *standing = (standing_t){true, score_add(standing->score, score)};
        }
    }
}

/* Adds the constraints of path[depth] itself. */
static void apply_constraints(const view_t *view, xmlNode *const *path, unsigned depth, standing_t *standing)
{
    g_autoptr(GHashTable) names = names_of(view, path[depth]);
    g_autoptr(GHashTable) params = values_of(view, "instance_attributes", path, depth);
    g_autoptr(GHashTable) meta = values_of(view, "meta_attributes", path, depth);
    g_autoptr(GPtrArray) submatches = g_ptr_array_new_with_free_func(g_free);
    subject_t subject = {xml_id(path[depth]), depth == 0, names, params, meta, submatches};

    xml_foreach (constraint, cib_section(view->cib, "constraints"), "rsc_location") {
        if (constraint_is_about(constraint, &subject)) {
            apply_constraint(constraint, view, &subject, standing);
        }
    }
}

/* A device inherits the scores of what contains it. None of its own outweighs the ban of its group, and
 * constraints on the inside of a clone do not count. */
static bool allowed_here(const view_t *view, xmlNode *const *path, unsigned depth)
{
    standing_t standing = {.named = false};

    for (unsigned i = 0; i <= depth; i++) {
        apply_constraints(view, path, i, &standing);
        if (!xml_is(path[i], "group") || standing.score < 0) {
            break;
        }
    }
    return (view->symmetric || standing.named) && standing.score >= 0;
}

/* ---- devices ---- */

typedef struct {
    view_t view;
    cib_device_fn fn;
    void *arg;
    xmlNode *path[NESTING_MAX + 1];      /* from the outermost group or clone to the resource looked at */
} walk_t;

static void visit_primitive(walk_t *walk, unsigned depth)
{
    const view_t *view = &walk->view;
    const xmlNode *primitive = walk->path[depth];
    const char *id = xml_id(primitive), *agent = attribute_or_template(view, primitive, "type");

    if (id == NULL || agent == NULL ||
        !same_word(attribute_or_template(view, primitive, "class"), "stonith")) {
        return;
    }
    bool away = !allowed_here(view, walk->path, depth);
    GHashTable *meta = values_of(view, "meta_attributes", walk->path, depth);
    if (away || stopped(meta)) {
        log_info("Device %s is %s", id, away ? "not allowed on this node" : "disabled");
    } else {
        GHashTable *params = values_of(view, "instance_attributes", walk->path, depth);
        const char *provides = g_hash_table_lookup(meta, "provides");

        walk->fn(device_new(id, agent, "stonith-ng", params, same_word(provides, "unfencing")), walk->arg);
    }
    g_hash_table_unref(meta);
}

static void visit(walk_t *walk, xmlNode *resource, unsigned depth)
{
    walk->path[depth] = resource;
    if (xml_is(resource, "primitive")) {
        visit_primitive(walk, depth);
    } else if ((xml_is(resource, "group") || xml_is(resource, "clone") || xml_is(resource, "master"))
               && xml_id(resource) != NULL && depth < NESTING_MAX) {
        xml_foreach (child, resource, NULL) {
            visit(walk, child, depth + 1);
        }
    }
}

void cib_devices(xmlNode *cib, const char *node, struct iso_now now, cib_device_fn fn, void *arg)
{
    const char *symmetric = cib_option(cib, "symmetric-cluster");
    walk_t walk = {
        .view = {.cib = cib, .name = node, .id = xml_id(node_entry(cib, node)), .now = now,
                 .symmetric = symmetric == NULL || crm_is_true(symmetric)},
        .fn = fn, .arg = arg,
    };

    xml_foreach (resource, cib_section(cib, "resources"), NULL) {
        visit(&walk, resource, 0);
    }
}

/* ---- patches ---- */

static bool change_matters(const xmlNode *change)
{
    const char *path = xml_get(change, "path"), *operation = xml_get(change, "operation");

    if (path == NULL || same_word(operation, "move") || strstr(path, "/status") != NULL) {
        return false;
    }
    if (strstr(path, "/configuration") != NULL) {
        return true;
    }
    /* the whole CIB or its configuration is replaced; a change of the root's attributes is not ours */
    return !same_word(operation, "modify");
}

bool cib_patch_matters(const xmlNode *patch)
{
    if (patch == NULL || xml_get(patch, "format") == NULL || atoi(xml_get(patch, "format")) < 2) {
        return true;
    }
    xml_foreach (change, patch, "change") {
        if (change_matters(change)) {
            return true;
        }
    }
    return false;
}
