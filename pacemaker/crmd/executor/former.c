/* The services that an earlier controller has left running on this node.
 *
 * 1. The controller dies while Pacemaker is stopping, and pacemakerd starts a new one.
 * 2. Only the DC stops services in order, so the new controller joins first. It has no history, and the
 *    join replaces the node's history in the CIB with that empty one.
 * 3. The DC plans probes, but it may let the node shut down before they have answered. The services would
 *    stay running, and be started elsewhere too.
 *
 * So the new controller reads the node's history from the CIB first, and reports that when it joins.
 * Scenarios: shutdown/daemons-die in the simulator, and
 * services_of_the_former_controller_are_not_left_running. The other names below are in
 * test_solo_shutdown.c. */
#include "pacemaker/crmd/executor/executor_private.h"
#include "lib/common/transition_key.h"
#include "lib/common/config/may_run.h"
#include "lib/common/config/connection.h"

int former_query(struct crmd *c, const char *host, core_cib_done_fn done)
{
    char *xpath = g_strdup_printf(STATE_PATH "/lrm", c->name);
    struct crmd_cib_call call = {
        .op = "cib_query",
        .section = xpath,
        .host = host,
        .options = CIB_XPATH | (host ? 0 : CIB_SCOPE_LOCAL),
    };
    int id = core_cib_call_full(c, &call, done, g_strdup(host), g_free);

    g_free(xpath);
    return id;
}

void former_keep(struct crmd *c, const xmlNode *history)
{
    xml_free(c->lrm->former_history);
    c->lrm->former_history = xml_copy(history);
    pending_reports_unfold(c->lrm->former_history);
}

/* 1. The controller dies during a stop, a demotion or a migration, so nobody hears the result.
 * 2. The operation may have failed, and the service may still run here.
 * 3. It is reported as running in its earlier role, so that the DC stops it.
 * Scenario: an_operation_with_an_unknown_end_counts_as_not_done. */
static bool leaves_in_doubt(const struct history_entry *entry)
{
    bool is_unanswered = entry->status == EXEC_PENDING || entry->status == EXEC_NOT_CONNECTED;

    return (is_unanswered && entry->task != TASK_MONITOR) || task_is_migration(entry->task);
}

static void write_as_running(xmlNode *op, const char *rsc_id, enum pcmk_task was)
{
    const char *task = task_name(was == TASK_PROMOTE || was == TASK_DEMOTE ? TASK_PROMOTE : TASK_START);
    char *key = op_key_text(rsc_id, task, 0);
    g_autofree char *magic =
        transition_magic_text(EXEC_DONE, OCF_OK, text_or(xml_get(op, "transition-key"), ""));

    xml_set(op, "operation", task);
    xml_set(op, "operation_key", key);
    xml_set(op, "exit-reason", "");
    xml_set_int(op, "rc-code", OCF_OK);
    xml_set_int(op, "op-status", EXEC_DONE);
    xml_set(op, "transition-magic", magic);
    g_free(key);
}

static void add_last(xmlNode *resources, const xmlNode *former, const struct history_entry *last)
{
    const char *rsc_id = xml_id(former);
    char *id = op_key_text(rsc_id, "last", 0);
    xmlNode *resource = xml_find(resources, "lrm_resource", "id", rsc_id);

    if (xml_find(resource, "lrm_rsc_op", "id", id) == NULL) {
        if (resource == NULL) {
            resource = xml_add(resources, "lrm_resource");
            xml_copy_attrs(resource, former);
        }
        xmlNode *op = xml_add_copy(resource, last->xml);

        xml_set(op, "id", id);
        if (leaves_in_doubt(last)) {
            write_as_running(op, rsc_id, last->task);
        }
        if (entry_status(op) != EXEC_PENDING) {
            xml_set_int(op, "call-id", 0);
        }
    }
    g_free(id);
}

/* Each resource gets one entry, with the call ID 0: a new executor counts its calls from 1 again, and
 * their results must come later. Recurring monitors and connections to remote nodes have ended with the
 * earlier controller, and are left out. So is a stopped resource:
 * 1. A probe here has found nothing, and the resource then arrives by live migration.
 * 2. The controller dies before it has recorded that, and the source is gone too.
 * 3. The old result would hide the resource. Without any entry, the DC probes again.
 * Scenario: a_new_controller_does_not_repeat_what_was_not_running. */
void former_add(const struct crmd *c, xmlNode *resources)
{
    xml_foreach(former, xml_first(c->lrm->former_history, "lrm_resources"), "lrm_resource") {
        const struct history_entry last = entry_latest(former);

        if (last.xml && entry_may_run(&last, &may_run_strictly) && !xml_is_connection(former)) {
            add_last(resources, former, &last);
        }
    }
}

/* 1. The new controller has found no earlier history, because the CIB manager had died too.
 * 2. The DC lets the node shut down, and a probe then finds a service running.
 * 3. The controller exits with a status for which pacemakerd starts one more, which has the service
 *    stopped.
 * Scenario: shutdown/last-node in the simulator. */
bool former_overlooked(const struct crmd *c)
{
    return end_minds_former(c) && c->lrm->former_history == NULL &&
           lrm_any_may_run(c->lrm->local, BY_LATEST_FINDING);
}
