/* What an earlier controller left running here.
 *
 * Only a DC stops services in order, so a node that is to stop has to join first when its controller has just
 * started. The DC then forgets what the earlier controller did, and looks for it anew; but it may give the
 * node its leave before it has the answers. So the new controller says what the CIB knew. */
#include "pacemaker/crmd/executor/executor_private.h"
#include "pacemaker/common/transition_key.h"
#include "pacemaker/common/config/history_entry.h"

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
}

/* Nobody heard how a stop or a demotion ended, or the service moved: it may run here as before. */
static bool leaves_in_doubt(const xmlNode *op)
{
    int status = entry_status(op);
    const char *task = text_or(xml_get(op, "operation"), "");

    return ((status == EXEC_PENDING || status == EXEC_NOT_CONNECTED) && strcmp(task, "monitor") != 0) ||
           g_str_has_prefix(task, "migrate_");
}

static void write_as_running(xmlNode *op, const char *rsc_id)
{
    const char *was = text_or(xml_get(op, "operation"), "");
    const char *task = strcmp(was, "promote") == 0 || strcmp(was, "demote") == 0 ? "promote" : "start";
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

/* To a remote node: it has ended with its controller. */
static bool is_connection(const xmlNode *resource)
{
    return same_text(xml_get(resource, "provider"), "pacemaker") &&
           same_text(xml_get(resource, "type"), "remote");
}

static void add_last(xmlNode *resources, const xmlNode *former, const xmlNode *last)
{
    const char *rsc_id = xml_id(former);
    char *id = op_key_text(rsc_id, "last", 0);
    xmlNode *resource = xml_find(resources, "lrm_resource", "id", rsc_id);

    if (xml_find(resource, "lrm_rsc_op", "id", id) == NULL) {
        if (resource == NULL) {
            resource = xml_add(resources, "lrm_resource");
            xml_copy_attrs(resource, former);
        }
        xmlNode *op = xml_add_copy(resource, last);

        xml_set(op, "id", id);
        if (leaves_in_doubt(op)) {
            write_as_running(op, rsc_id);
        }
        if (entry_status(op) != EXEC_PENDING) {
            xml_set_int(op, "call-id", 0);
        }
    }
    g_free(id);
}

/* One entry a resource, which comes before all that follow: a new executor counts its calls anew. What
 * recurred has ended with its controller. That a resource was stopped may not hold any more, for it can have
 * arrived by live migration: the DC asks. */
void former_add(const struct crmd *c, xmlNode *resources)
{
    xml_foreach(former, xml_first(c->lrm->former_history, "lrm_resources"), "lrm_resource") {
        const struct history_entry last = entry_latest(former);

        if (last.xml && entry_shows(&last) != SHOWS_STOPPED && !is_connection(former)) {
            add_last(resources, former, last.xml);
        }
    }
}

bool former_overlooked(const struct crmd *c)
{
    GHashTableIter iter;
    gpointer value;

    if (!c->leaves_after_join || c->lrm->former_history) {
        return false;
    }
    g_hash_table_iter_init(&iter, c->lrm->local->history);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const lrmd_event_t *latest = history_latest(value);

        if (latest && latest->rc == OCF_OK && strcmp(latest->op_type, "monitor") == 0) {
            return true;
        }
    }
    return false;
}
