/* Lets the scheduler place all that it can on one node (candidates.h). */
#include "pengine/candidates.h"

#include "lib/common/text.h"
#include "pengine/graph/graph.h"
#include "pengine/graph/graph_xml.h"
#include "pengine/stages.h"
#include "pengine/unpack/unpack.h"

/* One calculation. No single one shows all: a resource may need a promoted partner or an unpromoted one, or
 * one that runs on another node. */
struct trial {
    bool is_alone; /* no other node is available; otherwise the node is only preferred */
    bool promotes;
    bool attributes_agree; /* each test of a transient node attribute favours the resource */
};

/* ---- the configuration ---- */

static bool is_hindrance(const xmlNode *element)
{
    static const char *const meta[] = {"target-role", "is-managed", "maintenance", NULL};
    const char *name = xml_is(element, "nvpair") ? xml_get(element, "name") : NULL;

    if (name == NULL) {
        return xml_is(element, "rsc_ticket") || xml_is(element, "status");
    }
    if (xml_is(element->parent, "cluster_property_set")) {
        return same_text(name, "maintenance-mode");
    }
    return xml_is(element->parent, "meta_attributes") && g_strv_contains(meta, name);
}

static void remove_hindrances(xmlNode *parent)
{
    bool is_colocation = xml_is(parent, "rsc_colocation") || xml_is(parent->parent, "rsc_colocation");
    xmlNode *next = NULL;

    if (is_colocation && score_parse(xml_get(parent, "score"), NULL) < 0) {
        xml_set(parent, "score", "0");
    }
    for (xmlNode *child = xml_first(parent, NULL); child != NULL; child = next) {
        next = xml_next(child, NULL);
        if (is_hindrance(child)) {
            xml_free(child);
        } else {
            remove_hindrances(child);
        }
    }
}

static void collect_names(const xmlNode *parent, GHashTable *names)
{
    xml_foreach(child, parent, NULL) {
        if (xml_is(child, "nvpair") && xml_get(child, "name") != NULL) {
            g_hash_table_add(names, g_strdup(xml_get(child, "name")));
        }
        collect_names(child, names);
    }
}

/* Makes each test of a transient attribute in a rule true or false on all nodes. Returns their number. */
static unsigned fix_tests(xmlNode *rule, GHashTable *permanent, bool outcome)
{
    unsigned n = 0;

    xml_foreach(child, rule, NULL) {
        const char *name = xml_is(child, "expression") ? xml_get(child, "attribute") : NULL;

        if (name != NULL && name[0] != '#' && !g_hash_table_contains(permanent, name)) {
            xml_set(child, "attribute", "#uname");
            xml_set(child, "operation", outcome ? "defined" : "not_defined");
            n++;
        }
        n += fix_tests(child, permanent, outcome);
    }
    return n;
}

/* False: no location depends on a transient attribute. */
static bool let_attributes_agree(xmlNode *configuration)
{
    g_autoptr(GHashTable) permanent = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    unsigned n = 0;

    collect_names(xml_first(configuration, "nodes"), permanent);
    xml_foreach(location, xml_first(configuration, "constraints"), "rsc_location") {
        xml_foreach(rule, location, "rule") {
            n += fix_tests(rule, permanent, score_parse(xml_get(rule, "score"), NULL) >= 0);
        }
    }
    return n > 0;
}

/* ---- the state ---- */

static void set_promotion_scores(pe_sched *s, const pe_rsc *r, pe_node *node, bool promotes)
{
    if (r->variant == PE_PRIMITIVE && pe_top(r)->promotable) {
        const char *name = pe_printf(s, "master-%s", r->unique ? r->id : xml_id(r->xml));

        pe_table_set(s, &node->attrs, name, promotes ? "1" : NULL);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        set_promotion_scores(s, r->children.v[i], node, promotes);
    }
}

static void suppose_state(pe_sched *s, const xmlNode *status, pe_node *node, struct trial trial)
{
    s->quorum = s->fence_device_exists = true;
    s->stop_all = s->startup_probes = false;
    s->placement = PLACE_DEFAULT;
    s->health_strategy = "none";
    xml_foreach(state, status, "node_state") {
        pe_node *n = xml_get(state, "uname") != NULL ? pe_node_by_name(s, xml_get(state, "uname")) : NULL;

        if (n != NULL) {
            pe_node_attributes(s, n, xml_first(state, "transient_attributes"), true);
        }
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        n->online = n->type == PE_MEMBER; /* the others follow their connections */
        n->standby = n != node && trial.is_alone;
        n->unclean = n->unseen = false;
        n->failures_parsed = true; /* so the fail counts among its attributes are not read */
    }
    for (uint32_t i = 0; i < s->resources.n; i++) {
        set_promotion_scores(s, s->resources.v[i], node, trial.promotes);
    }
}

static void prefer(const struct pe_rsc_vec *resources, const pe_node *node)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        struct pe_entry *entry = pe_entry_of(&resources->v[i]->allowed, node);

        if (entry != NULL && entry->score >= 0) {
            entry->score = SCORE_INF;
        }
        prefer(&resources->v[i]->children, node);
    }
}

/* ---- the result ---- */

static void collect_assigned(const struct pe_rsc_vec *resources, const pe_node *node, GPtrArray *assigned)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        pe_rsc *r = resources->v[i];

        if (r->variant == PE_PRIMITIVE && r->assigned == node) {
            g_ptr_array_add(assigned, r);
        } else if (r->variant != PE_BUNDLE) {
            collect_assigned(&r->children, node, assigned);
        }
    }
}

static pe_action *start_of(pe_sched *s, pe_rsc *r)
{
    return pe_act(s, r, TASK_START, r->assigned, true, "it may run there");
}

/* waiting: action -> a prerequisite whose start it follows. Each action is entered once. */
static void mark_followers(pe_sched *s, pe_rsc *prerequisite, GHashTable *waiting)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new();

    g_ptr_array_add(open, start_of(s, prerequisite));
    while (open->len > 0) {
        const pe_action *first = g_ptr_array_remove_index(open, open->len - 1);

        for (uint32_t i = 0; i < first->after.n; i++) {
            const struct pe_link *link = &first->after.v[i];

            if (link->flags != LF_NONE && !g_hash_table_contains(waiting, link->action)) {
                g_hash_table_insert(waiting, link->action, prerequisite);
                g_ptr_array_add(open, link->action);
            }
        }
    }
}

/* Action -> a prerequisite of that kind whose start it follows. */
static GHashTable *followers(pe_sched *s, const GPtrArray *assigned, const struct pe_candidate_query *query,
                             enum pe_prerequisite kind)
{
    GHashTable *waiting = g_hash_table_new(g_direct_hash, g_direct_equal);

    for (guint i = 0; i < assigned->len; i++) {
        if (query->is_prerequisite(g_ptr_array_index(assigned, i), kind)) {
            mark_followers(s, g_ptr_array_index(assigned, i), waiting);
        }
    }
    return waiting;
}

static void report(pe_sched *s, const pe_node *node, const struct pe_candidate_query *query, bool is_kept_off,
                   GHashTable *seen)
{
    g_autoptr(GPtrArray) assigned = g_ptr_array_new();
    g_autoptr(GHashTable) after_storage = NULL;
    g_autoptr(GHashTable) after_unit = NULL;

    collect_assigned(&s->resources, node, assigned);
    after_storage = followers(s, assigned, query, PREREQUISITE_STORAGE);
    after_unit = followers(s, assigned, query, PREREQUISITE_UNIT);
    for (guint i = 0; i < assigned->len; i++) {
        pe_rsc *r = g_ptr_array_index(assigned, i);

        if (g_hash_table_add(seen, g_strdup(xml_id(r->xml)))) {
            XML_AUTO xmlNode *holder = xml_new("action_set");
            pe_action *start = start_of(s, r);
            struct pe_candidate found = {r, pe_params(s, r, r->assigned), .is_kept_off = is_kept_off};

            pe_action_xml(s, holder, start, true);
            found.start = xml_first(holder, NULL);
            found.prerequisite[PREREQUISITE_STORAGE] = g_hash_table_lookup(after_storage, start);
            found.prerequisite[PREREQUISITE_UNIT] = g_hash_table_lookup(after_unit, start);
            query->found(&found, query->arg);
        }
    }
}

static void run_trial(xmlNode *cib, const struct pe_candidate_query *query, struct trial trial,
                      GHashTable *seen)
{
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = cib, .now = query->now});
    pe_node *node = pe_node_by_name(s, query->node);

    if (node != NULL) {
        trial.is_alone = trial.is_alone && node->type == PE_MEMBER; /* a connection needs a host */
        suppose_state(s, query->status, node, trial);
        pe_score(s);
        if (!trial.is_alone) {
            prefer(&s->resources, node);
        }
        pe_choose(s);
        pe_action_stages(s);
        pe_link_stages(s);
        report(s, node, query, trial.attributes_agree, seen);
    }
    pe_free(s);
}

static void run_trials(xmlNode *cib, const struct pe_candidate_query *query, bool attributes_agree,
                       GHashTable *seen)
{
    const struct trial trials[] = {{true, true, attributes_agree},
                                   {true, false, attributes_agree},
                                   {false, true, attributes_agree},
                                   {false, false, attributes_agree}};
    const xmlNode *constraints = xml_first(xml_first(cib, "configuration"), "constraints");
    bool spans_nodes = xml_find_with(constraints, "node-attribute", 1) != NULL;
    bool has_roles = xml_find_with(constraints, "with-rsc-role", 1) != NULL ||
                     xml_find_with(constraints, "role", 2) != NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(trials); i++) {
        if ((trials[i].is_alone || spans_nodes) && (trials[i].promotes || has_roles)) {
            run_trial(cib, query, trials[i], seen);
        }
    }
}

void pe_candidates(const struct pe_candidate_query *query)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    XML_AUTO xmlNode *cib = xml_copy(query->cib);

    remove_hindrances(cib);
    run_trials(cib, query, false, seen);
    if (let_attributes_agree(xml_first(cib, "configuration"))) {
        run_trials(cib, query, true, seen);
    }
}
