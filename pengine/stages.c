/* One calculation from beginning to end: unpacking, then the stages in their order.
 *
 * A stage named own_*() is a rule of Quorate's own (doc/design/own-rules.md). The others do what upstream's
 * scheduler does, apart from their calls of own_*() functions. */
#include "pengine/stages.h"

#include "lib/common/must_hold.h"
#include "pengine/fence_devices.h"
#include "pengine/own/own.h"

int64_t pe_cib_time(const xmlNode *cib)
{
    return int_parse(xml_get(cib, "execution-date"), -1);
}

static void prepare(pe_sched *s, const struct pe_input *input)
{
    struct pe_private *p = s->priv;

    s->cib = input->cib;
    s->now = input->now;
    s->sanitized = input->sanitized;
    s->sort_lists = input->sort_lists;
    s->status_only = input->status_only;
    s->keep_notes = input->keep_notes;
    s->transition_id = input->transition_id;
    if (input->hooks != NULL) {
        s->hooks = *input->hooks;
    }
    s->priv->said = input->said != NULL ? input->said : &s->priv->said_here;
    s->feature_set = xml_get(s->cib, "crm_feature_set");
    s->next_action_id = 1;
    s->width_name = s->width_details = 5;
    p->rsc_ids = g_hash_table_new(g_str_hash, g_str_equal);
    p->rsc_hnames = g_hash_table_new(g_str_hash, g_str_equal);
    p->node_names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    p->node_ids = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    p->singletons = g_hash_table_new(g_str_hash, g_str_equal);
    p->expanded = g_hash_table_new(g_direct_hash, g_direct_equal);
    p->ops = g_hash_table_new(g_direct_hash, g_direct_equal);
    p->tags = g_hash_table_new(g_str_hash, g_str_equal);
    p->histories = g_hash_table_new(g_direct_hash, g_direct_equal);
    p->failed_keys = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    p->scratch = xml_new("scratch");
    p->config = xml_first(s->cib, "configuration");
    p->resources = xml_first(p->config, "resources");
    p->status = xml_first(s->cib, "status");
    s->op_defaults = xml_first(p->config, "op_defaults");
    s->rsc_defaults = xml_first(p->config, "rsc_defaults");
    s->dc_uuid = xml_get(s->cib, "dc-uuid");
    s->quorum = bool_true(xml_get(s->cib, "have-quorum"));
}

static void unpack_tags(pe_sched *s)
{
    xml_foreach(xml, xml_first(s->priv->config, "tags"), "tag") {
        const char *id = xml_id(xml);
        struct pe_tag *tag;

        if (id == NULL) {
            pe_config_error(s, "unpack_tags", "Ignoring <%s> without id", xml_name(xml));
            continue;
        }
        if (s->n_tags == s->cap_tags) {
            s->tags = pe_grow(s, s->tags, &s->cap_tags, s->n_tags, sizeof(*s->tags));
        }
        tag = &s->tags[s->n_tags++];
        *tag = (struct pe_tag){.id = id};
        xml_foreach(ref, xml, "obj_ref") {
            if (xml_id(ref) == NULL) {
                pe_config_error(s, "unpack_tags", "Ignoring <%s> for tag '%s' without id", xml_name(ref), id);
                continue;
            }
            pe_tag_add(s, tag, xml_id(ref));
        }
    }
    for (uint32_t i = 0; i < s->n_tags; i++) {      /* now that they move no more */
        if (pe_tag_find(s, s->tags[i].id) == NULL) {
            g_hash_table_insert(s->priv->tags, (char *)s->tags[i].id, &s->tags[i]);
        }
    }
}

static void count_leaf(pe_sched *s, const pe_rsc *r)
{
    enum pcmk_role target;

    if (r == NULL || (r->orphan && r->role <= ROLE_STOPPED)) {
        return;
    }
    s->n_instances++;
    target = role_parse(pe_meta(r, "target-role"));
    if (target == ROLE_STOPPED || (target == ROLE_UNPROMOTED && pe_top(r)->promotable)) {
        s->n_disabled++;
    }
    if (r->blocked) {
        s->n_blocked++;
    }
}

static void count(pe_sched *s, const pe_rsc *r)
{
    if (r->variant == PE_BUNDLE) {
        for (uint32_t i = 0; i < r->bundle->n; i++) {
            const struct pe_replica *p = &r->bundle->replicas[i];

            count_leaf(s, p->ip);
            count_leaf(s, p->child);
            count_leaf(s, p->container);
            count_leaf(s, p->remote);
        }
        return;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        count(s, r->children.v[i]);
    }
    if (r->variant == PE_PRIMITIVE) {
        count_leaf(s, r);
    }
}

static pe_sched *working_set(const struct pe_input *input)
{
    struct pe_arena *arena = pe_arena_new();
    pe_sched *s = pe_arena_alloc(arena, sizeof(*s));

    s->arena = arena;
    s->priv = pe_alloc(s, sizeof(*s->priv));
    prepare(s, input);
    return s;
}

pe_sched *pe_unpack(const struct pe_input *input)
{
    pe_sched *s = working_set(input);

    pe_unpack_options(s);
    pe_unpack_nodes(s);
    pe_unpack_remote_nodes(s);
    pe_unpack_resources(s);
    unpack_tags(s);
    pe_unpack_status(s);
    own_stop_arrivals(s);
    own_unpack_claims(s);
    for (uint32_t i = 0; i < s->resources.n; i++) {
        count(s, s->resources.v[i]);
    }
    return s;
}

static void internal_constraints(pe_sched *s)
{
    for (uint32_t i = 0; i < s->resources.n; i++) {
        pe_internal_constraints(s, s->resources.v[i]);
    }
}

/* kind: the name of their element; NULL: all */
static void unpack_constraints(pe_sched *s, const char *kind)
{
    xml_foreach(xml, xml_first(s->priv->config, "constraints"), kind) {
        struct rule_context ctx = pe_rule_context(s);
        xmlNode *lifetime = xml_first(xml, "lifetime");

        if (xml_id(xml) == NULL) {
            pe_config_error(s, "pcmk__unpack_constraints", "Ignoring <%s> constraint without id",
                            xml_name(xml));
            continue;
        }
        if (!pe_constraint_is_valid(s, xml)) {
            continue;
        }
        if (lifetime != NULL) {
            bool passed = rules_pass(lifetime, &ctx);

            if (ctx.next_change != 0) {
                pe_note_recheck(s, ctx.next_change);
            }
            if (!passed) {
                continue;
            }
        }
        if (xml_is(xml, "rsc_order")) {
            pe_unpack_order(s, xml);
        } else if (xml_is(xml, "rsc_colocation")) {
            pe_unpack_colocation(s, xml);
        } else if (xml_is(xml, "rsc_location")) {
            pe_unpack_location(s, xml);
        } else if (xml_is(xml, "rsc_ticket")) {
            pe_unpack_ticket(s, xml);
        } else {
            pe_error(s, "pcmk__unpack_constraints", "Unsupported constraint type: %s", xml_name(xml));
        }
    }
}

void pe_unpack_constraints(pe_sched *s)
{
    unpack_constraints(s, NULL);
}

/* The steps of pe_unpack() and pe_place() that give a resource its own score for each node. */
pe_sched *pe_locate_devices(const struct pe_input *input, const char *node)
{
    pe_sched *s = working_set(input);

    pe_unpack_options(s);
    pe_unpack_fencers(s, node);
    pe_unpack_devices(s);
    unpack_tags(s);
    pe_node_health_locations(s);
    unpack_constraints(s, "rsc_location");
    pe_node_criteria(s);
    return s;
}

void pe_score(pe_sched *s)
{
    must_hold(!s->status_only, "a cluster that was unpacked for its status only is to be decided");
    pe_node_health_locations(s);
    pe_unpack_constraints(s);
    pe_node_criteria(s);
}

void pe_choose(pe_sched *s)
{
    internal_constraints(s);
    own_hold_for_claims(s);             /* now the members of groups are colocated */
    pe_check_configuration(s);
    pe_assign_all(s);
}

void pe_place(pe_sched *s)
{
    pe_score(s);
    pe_choose(s);
}

/* Nothing that runs in one place is to be started in two. */
static void check_starts(const pe_rsc *r)
{
    const struct pe_keyset *starts = r->fixed[TASK_START];
    const pe_action *first = NULL;

    for (uint32_t i = 0; r->variant == PE_PRIMITIVE && starts != NULL && i < starts->actions.n; i++) {
        const pe_action *start = starts->actions.v[i];

        if ((start->flags & (AF_IN_GRAPH | AF_OPTIONAL | AF_PSEUDO)) != AF_IN_GRAPH) {
            continue;
        }
        must_hold(first == NULL || first->node == start->node, "%s would be started on %s and on %s", r->id,
                  first->node->name, start->node->name);
        first = start;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        check_starts(r->children.v[i]);
    }
}

static void check_plan(pe_sched *s)
{
    for (uint32_t i = 0; i < s->resources.n; i++) {
        check_starts(s->resources.v[i]);
    }
}

/* The order of creation gives the actions their numbers, which break ties. */
void pe_action_stages(pe_sched *s)
{
    pe_deferred_checks(s);
    own_connect_guests(s);
    pe_create_probes(s);
    own_fence_for_claims(s);            /* before the resources of those nodes get their actions */
    pe_create_all_actions(s);
    own_probe_for_claims(s);            /* where no probe or stop is planned by now */
}

void pe_link_stages(pe_sched *s)
{
    pe_apply_orderings(s);
    pe_order_probes(s);
    own_promote_after_pending_nodes(s);
    pe_propagate_all(s);
    own_block_behind_absent_nodes(s);   /* the claims need to know which probes cannot run */
    own_block_for_claims(s);
    own_probe_before_reconnections(s);  /* now it is known which connections restart */
    own_drop_circular_migrations(s);
    pe_order_large_clones(s);
    pe_disable_invalid_links(s);
}

/* These need to know which actions are required. */
static void add_own_waits(pe_sched *s)
{
    own_probe_before_promotions(s);
    own_probe_before_shutdowns(s);
    own_mark_trials(s);
    own_mark_migrating_guests(s);
    own_mark_stops_of_arrivals(s);
    own_probe_missing_nodes_first(s);
    own_probe_claimed_resources_first(s);
    own_start_after_unmet_guests(s);
}

static void write_graph(pe_sched *s)
{
    pe_summary_log_pass(s);
    pe_make_graph(s);
    own_open_circles(s);
    own_ask_for_second_look(s);
    own_hold_for_in_flight(s);
    own_keep_failures(s);
    own_report_misnamed_claims(s);
}

void pe_plan(pe_sched *s)
{
    pe_action_stages(s);
    pe_order_remote_actions(s);
    pe_fence_and_shutdown(s);
    pe_link_stages(s);
    add_own_waits(s);
    write_graph(s);
    check_plan(s);
}

void pe_decide(pe_sched *s)
{
    pe_place(s);
    pe_plan(s);
}

pe_sched *pe_schedule(const struct pe_input *input)
{
    pe_sched *s = pe_unpack(input);

    pe_decide(s);
    return s;
}

static void free_tables(struct pe_private *p)
{
    GHashTable *tables[] = {
        p->rsc_ids, p->rsc_hnames, p->node_names, p->node_ids, p->singletons, p->ids, p->expanded, p->ops,
        p->tags, p->histories, p->history_index, p->failed_keys, p->override,
    };

    for (size_t i = 0; i < G_N_ELEMENTS(tables); i++) {
        if (tables[i] != NULL) {
            g_hash_table_destroy(tables[i]);
        }
    }
}

void pe_free(pe_sched *s)
{
    if (s == NULL) {
        return;
    }
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->digests != NULL) {
            g_hash_table_destroy(s->nodes.v[i]->digests);
        }
    }
    free_tables(s->priv);
    g_free(s->priv->link_keys);
    g_free(s->priv->link_flags);
    xml_free(s->priv->scratch);
    xml_free(s->graph);
    pe_arena_free(s->arena);
}
