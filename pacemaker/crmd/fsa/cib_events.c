/* Replies and notifications of the CIB manager, and which parts they concern. */
#include "lib/common/config/cib_clients.h"
#include "pacemaker/crmd/fsa/fsa_private.h"

void crmd_cib_reply(crmd_t *c, int call_id, int rc, const xmlNode *output)
{
    if (c->stopped) {
        return;
    }
    pe_query_answered(c, call_id);
    if (!core_cib_answer(c, call_id, rc, output)) {
        return;
    }
    if (core_cib_outstanding(c) == 0) {
        pe_query_ready(c);
    }
    c->ops.wake_fsa(c->arg);
}

/* A running node may have lost its entry or its history. No decision comes before all have joined again. */
static void repair_nodes_and_status(struct crmd *c)
{
    write_node_states(c, UPDATE_ALL, __func__);
    FSA_INTERNAL(c, I_ELECTION);
}

void crmd_cib_edited(crmd_t *c, const xmlNode *notification, const xmlNode *patchset)
{
    if (c->stopped || !cib_edit_needs_repair(notification, patchset)) {
        return;
    }
    note_retired_nodes(c); /* on every node, since any may win the election */
    remote_restore_histories(c);
    if (crmd_has(c, F_THE_DC)) {
        log_notice("Restarting the join after %s changed the nodes or status section",
                   text_or(xml_get(notification, "cib_clientname"), "a client"));
        repair_nodes_and_status(c);
    }
}

void crmd_cib_replaced(crmd_t *c, int change_section)
{
    if (c->stopped) {
        return;
    }
    remote_restore_histories(c);
    if (!crmd_has(c, F_THE_DC)) {
        return;
    }
    if (c->state == S_FINALIZE_JOIN && crmd_has(c, F_CIB_ASKED)) {
        log_debug("The CIB was replaced by the sync we asked for");
        return;
    }
    if (change_section < 0 || (change_section & (1 | 4))) {
        log_notice("Updating all attributes and restarting the join after the CIB was replaced");
        repair_nodes_and_status(c);
    }
}

static bool touches_options(const xmlNode *patchset)
{
    xml_foreach(change, patchset, "change") {
        const char *path = xml_get(change, "path");

        if (path == NULL) {
            continue;
        }
        if (strstr(path, "/cib/configuration/crm_config") || strstr(path, "/cib/configuration/alerts")) {
            return true;
        }
        if (strcmp(path, "/cib/configuration") == 0 && same_text(xml_get(change, "operation"), "create") &&
            (xml_is(xml_first(change, NULL), "alerts") || xml_is(xml_first(change, NULL), "crm_config"))) {
            return true;
        }
    }
    return false;
}

/* Something below the state of our node whose path ends like that. */
static bool removes_ours(const struct crmd *c, const xmlNode *patchset, const char *ending)
{
    char *state = g_strdup_printf("/cib/status/node_state[@id='%s']/", text_or(c->uuid, ""));
    bool removed = false;

    xml_foreach(change, patchset, "change") {
        const char *path = text_or(xml_get(change, "path"), "");

        removed = removed || (same_text(xml_get(change, "operation"), "delete") &&
                              g_str_has_prefix(path, state) && g_str_has_suffix(path, ending));
    }
    g_free(state);
    return removed;
}

/* A DC that took us for lost has erased values that the attribute manager still has. And one that has just
 * started does not know what the DC had noted for our node before. */
static void mind_our_attributes(struct crmd *c, const xmlNode *patchset)
{
    char *all = g_strdup_printf("/transient_attributes[@id='%s']", text_or(c->uuid, ""));

    if (removes_ours(c, patchset, all)) {
        log_notice("Our attributes were erased: having them written again");
        c->ops.attr_refresh(c->arg);
    } else if (is_shutting_down(c) && c->dc && removes_ours(c, patchset, "-shutdown']")) {
        log_notice("Repeating the shutdown request to the DC (%s): it was lost", c->dc);
        send_shutdown_req(c);
    }
    g_free(all);
}

void crmd_cib_diff(crmd_t *c, int rc, const xmlNode *patchset)
{
    if (c->stopped || rc < 0 || patchset == NULL) {
        return;
    }
    if (touches_options(patchset)) {
        options_read(c);
    }
    checks_cib_changed(c, patchset);
    watchdog_cib_changed(c, patchset);
    claims_cib_changed(c, patchset);
    lrm_late_stored(c, patchset);
    recent_failures_note(c, patchset);
    if (c->first_join_done && c->state != S_STOPPING) {
        mind_our_attributes(c, patchset);
    }
    te_cib_changed(c, patchset);
}
