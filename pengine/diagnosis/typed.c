/* Remedies, applied to a copy of the CIB (typed.h). */
#include "pengine/diagnosis/typed.h"

#include "pacemaker/common/text.h"
#include "pengine/diagnosis/parts.h"

struct typing {
    xmlNode *configuration, *status;
    const pe_sched *model;
    char **words; /* of one command */
};

static bool has(const struct typing *t, const char *option)
{
    return g_strv_contains((const char *const *)t->words, option);
}

static const char *value_of(const struct typing *t, const char *option)
{
    for (char **word = t->words; *word != NULL; word++) {
        if (same_text(*word, option)) {
            return word[1];
        }
    }
    return NULL;
}

/* name NULL: any resource. */
static xmlNode *find(xmlNode *parent, const char *name, const char *id)
{
    xml_foreach(child, parent, NULL) {
        bool fits = name != NULL ? xml_is(child, name) : !xml_is(child, "nvpair") && !xml_is(child, "op");
        xmlNode *found = fits && same_text(xml_id(child), id) ? child : find(child, name, id);

        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

static xmlNode *child_of(xmlNode *parent, const char *name)
{
    return xml_first(parent, name) != NULL ? xml_first(parent, name) : xml_add(parent, name);
}

/* Removes the elements below the parent, at any depth, that are unwanted. */
static void prune(xmlNode *parent, bool (*unwanted)(const struct typing *, const xmlNode *),
                  const struct typing *t)
{
    for (xmlNode *child = xml_first(parent, NULL), *next; child != NULL; child = next) {
        next = xml_next(child, NULL);
        if (unwanted(t, child)) {
            xml_free(child);
        } else {
            prune(child, unwanted, t);
        }
    }
}

/* ---- the configuration ---- */

static void set_pair(const struct typing *t, xmlNode *owner, const char *set_name, const char *name)
{
    const char *id = value_of(t, "-i");
    xmlNode *pair = id != NULL ? find(owner, "nvpair", id) : NULL;

    xml_foreach(set, owner, set_name) {
        pair = pair != NULL ? pair : xml_find(set, "nvpair", "name", name);
    }
    if (pair == NULL && owner != NULL) {
        xmlNode *set = child_of(owner, set_name);

        xml_set(set, "id", xml_id(set) != NULL ? xml_id(set) : "typed-set");
        pair = xml_add(set, "nvpair");
        xml_set(pair, "id", "typed-pair");
        xml_set(pair, "name", name);
    }
    if (pair != NULL) {
        xml_set(pair, "value", value_of(t, "-v"));
    }
}

static void crm_attribute(const struct typing *t)
{
    const char *name = value_of(t, "-n"), *section = value_of(t, "-t");
    const pe_node *n = value_of(t, "-N") != NULL ? pe_node_by_name(t->model, value_of(t, "-N")) : NULL;

    if (n != NULL && same_text(value_of(t, "-l"), "reboot")) {
        set_pair(t, xml_first(xml_find(t->status, "node_state", "id", n->id), "transient_attributes"),
                 "instance_attributes", name);
    } else if (n != NULL) {
        set_pair(t, xml_find(xml_first(t->configuration, "nodes"), "node", "id", n->id),
                 "instance_attributes", name);
    } else if (section != NULL && !same_text(section, "crm_config")) {
        set_pair(t, child_of(t->configuration, section), "meta_attributes", name);
    } else {
        set_pair(t, child_of(t->configuration, "crm_config"), "cluster_property_set", name);
    }
}

static void merge(xmlNode *target, const xmlNode *update)
{
    xml_copy_attrs(target, update);
    xml_foreach(part, update, NULL) {
        xmlNode *known = xml_id(part) != NULL ? xml_find(target, xml_name(part), "id", xml_id(part))
                                              : xml_first(target, xml_name(part));

        merge(known != NULL ? known : xml_add(target, xml_name(part)), part);
    }
}

static void cibadmin(const struct typing *t)
{
    XML_AUTO xmlNode *given = xml_parse(value_of(t, "--xml-text"), NULL);
    xmlNode *target = given != NULL ? find(t->configuration, xml_name(given), xml_id(given)) : NULL;

    if (given != NULL && has(t, "--create")) {
        xml_add_copy(child_of(t->configuration, "constraints"), given);
    } else if (target != NULL && has(t, "--delete")) {
        xml_free(target);
    } else if (target != NULL) {
        merge(target, given);
    }
}

static bool is_left_by_move(const struct typing *t, const xmlNode *element)
{
    return xml_is(element, "rsc_location") && same_text(xml_get(element, "rsc"), value_of(t, "-r")) &&
           xml_id(element) != NULL && g_str_has_prefix(xml_id(element), "cli-");
}

static bool is_same_meta(const struct typing *t, const xmlNode *element)
{
    return xml_is(element->parent, "meta_attributes") &&
           same_text(xml_get(element, "name"), value_of(t, "-p"));
}

/* The members of a group or clone lose their own value of a meta-attribute. */
static void set_on_resource(const struct typing *t, xmlNode *resource)
{
    xml_foreach(member, has(t, "--meta") ? resource : NULL, NULL) {
        if (xml_is(member, "primitive") || xml_is(member, "group")) {
            prune(member, is_same_meta, t);
        }
    }
    set_pair(t, resource, has(t, "--meta") ? "meta_attributes" : "instance_attributes", value_of(t, "-p"));
}

/* ---- the status ---- */

/* Whether the command is about the resource with that name in the status, which may go on with ':' or '#'. */
static bool is_meant(const struct typing *t, const char *name)
{
    g_autofree char *id = g_strndup(name, strcspn(name, ":#"));
    const char *given = value_of(t, "-r");
    g_autofree char *given_id = given != NULL ? g_strndup(given, strcspn(given, ":")) : NULL;
    xmlNode *resource = given != NULL ? find(xml_first(t->configuration, "resources"), NULL, given_id) : NULL;

    return given == NULL || same_text(id, given_id) || find(resource, "primitive", id) != NULL;
}

/* A refresh is offered for what is active several times, when the administrator has stopped all but one. */
static bool is_well_on(const struct typing *t, const xmlNode *history)
{
    const pe_node *n = pe_node_by_name(t->model, xml_get(history->parent->parent->parent, "uname"));

    for (uint32_t i = 0; n != NULL && pe_clean(n) && i < n->running.n; i++) {
        const pe_rsc *r = n->running.v[i];
        bool is_it = same_text(r->id, xml_id(history)) || same_text(r->hname, xml_id(history));

        for (uint32_t k = 0; is_it && k < r->sound_on.n; k++) {
            if (r->sound_on.v[k] == n || (has(t, "--refresh") && pe_clean(r->sound_on.v[k]))) {
                return r->sound_on.v[k] == n;
            }
        }
    }
    return false;
}

static bool is_failure(const struct typing *t, const xmlNode *entry)
{
    const char *node = xml_get(entry->parent->parent->parent->parent, "uname");

    for (uint32_t i = 0; i < t->model->n_failed; i++) {
        if (same_text(t->model->failed[i].node, node) &&
            same_text(xml_id(t->model->failed[i].xml), xml_id(entry))) {
            return true;
        }
    }
    return false;
}

/* Where a resource runs well, the probe after a cleanup finds that again. */
static bool is_forgotten(const struct typing *t, const xmlNode *element)
{
    const char *name = xml_get(element, "name"), *id = xml_id(element);

    if (xml_is(element, "nvpair")) {
        return name != NULL && g_str_has_prefix(name, "fail-count-") &&
               is_meant(t, name + strlen("fail-count-"));
    }
    if (xml_is(element, "lrm_rsc_op")) {
        return xml_id(element->parent) != NULL && is_meant(t, xml_id(element->parent)) &&
               is_failure(t, element);
    }
    return xml_is(element, "lrm_resource") && id != NULL && is_meant(t, id) && !is_well_on(t, element);
}

static void crm_resource(const struct typing *t)
{
    if (has(t, "--clear")) {
        prune(xml_first(t->configuration, "constraints"), is_left_by_move, t);
    } else if (value_of(t, "-p") != NULL) {
        set_on_resource(t, find(xml_first(t->configuration, "resources"), NULL, value_of(t, "-r")));
    }
    xml_foreach(state, has(t, "--cleanup") || has(t, "--refresh") ? t->status : NULL, "node_state") {
        if (value_of(t, "-N") == NULL || same_text(value_of(t, "-N"), xml_get(state, "uname"))) {
            prune(state, is_forgotten, t);
            xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
                if (xml_id(history) != NULL && is_meant(t, xml_id(history))) {
                    xml_unset(history, "shutdown-lock");
                }
            }
        }
    }
}

static void stonith_admin(const struct typing *t)
{
    static const char *const down[][2] = {{"in_ccm", "false"},
                                          {"crmd", "offline"},
                                          {"join", "down"},
                                          {"expected", "down"},
                                          {"node_fenced", "1"}};
    const pe_node *n = pe_node_by_name(t->model, value_of(t, "--confirm"));
    xmlNode *state = n != NULL ? xml_find(t->status, "node_state", "id", n->id) : NULL;

    if (n != NULL && state == NULL) {
        state = xml_add(t->status, "node_state");
        xml_set(state, "id", n->id);
        xml_set(state, "uname", n->name);
    }
    for (size_t i = 0; state != NULL && i < G_N_ELEMENTS(down); i++) {
        xml_set(state, down[i][0], down[i][1]);
    }
    xml_free(xml_first(state, "lrm"));
    xml_free(xml_first(state, "transient_attributes"));
}

static void crm_ticket(const struct typing *t)
{
    xmlNode *tickets = child_of(t->status, "tickets");
    xmlNode *state = xml_find(tickets, "ticket_state", "id", value_of(t, "--ticket"));

    state = state != NULL ? state : xml_add(tickets, "ticket_state");
    xml_set(state, "id", value_of(t, "--ticket"));
    xml_set_bool(state, has(t, "--grant") ? "granted" : "standby", has(t, "--grant"));
}

typedef void (*tool_fn)(const struct typing *t);

static tool_fn tool_of(const char *command)
{
    static const struct {
        const char *name;
        tool_fn run;
    } tools[] = {{"crm_attribute", crm_attribute},
                 {"cibadmin", cibadmin},
                 {"crm_resource", crm_resource},
                 {"stonith_admin", stonith_admin},
                 {"crm_ticket", crm_ticket}};

    for (size_t i = 0; command != NULL && i < G_N_ELEMENTS(tools); i++) {
        if (g_str_has_prefix(command, tools[i].name)) {
            return tools[i].run;
        }
    }
    return NULL;
}

bool changes_cluster(const char *command)
{
    return tool_of(command) != NULL;
}

void as_if_typed(xmlNode *cib, const pe_sched *model, const char *command)
{
    struct typing t = {child_of(cib, "configuration"), child_of(cib, "status"), model, NULL};
    g_auto(GStrv) words = NULL;
    int count = 0;

    if (!g_shell_parse_argv(command, &count, &words, NULL)) {
        return;
    }
    for (int first = 0, end = 0; first < count; first = ++end) {
        while (end < count && !same_text(words[end], "&&")) {
            end++;
        }
        char *joint = g_steal_pointer(&words[end]);
        tool_fn run = tool_of(words[first]);

        t.words = words + first;
        if (run != NULL) {
            run(&t);
        }
        words[end] = joint;
    }
}
