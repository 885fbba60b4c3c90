/* The passes that turn a copy of the CIB into the scheduler's input (controller.md §4.1). */
#include "pacemaker/crmd/transition/claims.h"
#include "pacemaker/crmd/transition/transition_private.h"

#include "lib/common/config/dc_view.h"
#include "lib/common/config/node_state.h"

/* ---- what the DC remembers of this input ---- */

static void note_migrations(struct crmd *c, const xmlNode *cib)
{
    c->te->moves_known = false;
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            if (state_can_report(state) &&
                xml_find(history, "lrm_rsc_op", "operation", task_name(TASK_MIGRATE_TO)) != NULL) {
                c->te->moves_known = true;
            }
        }
    }
}

static void add_guest_machines(GHashTable *machines, const xmlNode *parent)
{
    xml_foreach(rsc, parent, "primitive") {
        xml_foreach(set, rsc, "meta_attributes") {
            if (xml_id(rsc) != NULL && xml_find(set, "nvpair", "name", "remote-node") != NULL) {
                g_hash_table_add(machines, g_strdup(xml_id(rsc)));
            }
        }
    }
    xml_foreach(group, parent, "group") {
        add_guest_machines(machines, group);
    }
}

static void note_guest_machines(struct crmd *c, const xmlNode *cib)
{
    g_hash_table_remove_all(c->te->guest_machines);
    add_guest_machines(c->te->guest_machines, xml_first(xml_first(cib, "configuration"), "resources"));
}

static void watch_pending_nodes(struct crmd *c, const xmlNode *cib)
{
    (void)cib;
    node_pending_review(c);
}

static void unfold_pending_reports(struct crmd *c, xmlNode *cib)
{
    (void)c;
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        pending_reports_unfold(xml_first(state, "lrm"));
    }
}

/* ---- what only the DC knows ---- */

static bool has_shared_quorum(const void *c, const char *node)
{
    return was_quorate_with(c, node);
}

void pe_input_add_view(struct crmd *c, xmlNode *cib)
{
    const struct dc_view view = {
        .uuid = c->uuid,
        .have_watchdog = c->ops.have_watchdog(c->arg) ? "true" : "false",
        .quorate = c->quorate,
        .had_quorum = c->ever_quorate,
        .records_use = true,
        .shared_quorum = has_shared_quorum,
        .arg = c,
    };

    dc_view_apply(&view, cib);
}

/* ---- the list ---- */

void pe_input_prepare(struct crmd *c, xmlNode *cib)
{
    static const struct {
        void (*edit)(struct crmd *c, xmlNode *cib);
        void (*read)(struct crmd *c, const xmlNode *cib);
    } passes[] = {
        /* 1. The nodes. All later passes rely on their states. */
        {.edit = refresh_node_caches},
        {.edit = correct_unseen_states},
        {.edit = node_times_convert},
        {.read = watch_pending_nodes},
        {.read = note_guest_machines},
        {.read = remote_drop_ended_requests},
        /* 2. The histories. */
        {.edit = unfold_pending_reports},
        {.edit = under_way_mark},
        {.read = note_migrations},
        {.read = te_number_read},
        /* 3. The claims. They get the number of the next transition. */
        {.edit = claims_review},
        /* 4. The view. It replaces dc-uuid, from which the review sees whose claims are stored. */
        {.edit = pe_input_add_view},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(passes); i++) {
        if (passes[i].edit != NULL) {
            passes[i].edit(c, cib);
        } else {
            passes[i].read(c, cib);
        }
    }
}
