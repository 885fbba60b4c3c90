/* Metrics of the history of operations. */
#include "config.h"
#include "tools/metrics/metrics_internal.h"
#include "lib/common/transition_key.h"
#include "lib/common/config/history_entry.h"

#include <string.h>

/* ---- operations ---- */

static void collect_operation(metrics_t *m, const xmlNode *op, const char *task, uint32_t interval,
                              const char *rsc, const char *node)
{
    GAUGE(duration, "operation_duration_seconds", "How long the last operation of each kind took.");
    GAUGE(queued, "operation_queued_seconds", "How long the last operation of each kind had to wait.");
    long long ms;
    char *every;

    if (entry_status(op) == EXEC_UNKNOWN || entry_status(op) == EXEC_PENDING) {
        return;
    }
    every = g_strdup_printf("%ums", interval);
    if (xml_get_int(op, "exec-time", &ms) == 0) {
        metric_set(m, &duration, (double)ms / 1000, "interval", every, "node", node, "operation", task,
                   "resource", rsc, NULL);
    }
    if (xml_get_int(op, "queue-time", &ms) == 0) {
        metric_set(m, &queued, (double)ms / 1000, "interval", every, "node", node, "operation", task,
                   "resource", rsc, NULL);
    }
    g_free(every);
}

static void collect_history(metrics_t *m, pe_sched *s, pe_node *node, xmlNode *lrm_rsc)
{
    GAUGE(failcount, "fail_count", "How often a resource failed on a node.");
    GAUGE(threshold, "migration_threshold", "Number of failures after which a resource leaves a node.");
    const char *id = xml_id(lrm_rsc);
    pe_rsc *r = id != NULL ? pe_rsc_by_id(s, id) : NULL;
    const char *name = r != NULL ? rsc_shown_name(r) : id;
    int failures = r != NULL ? pe_fail_count(s, r, node, NULL, 0, NULL) : 0;
    bool any = failures > 0;
    struct pe_history history = pe_read_history(s, id != NULL ? lrm_rsc : NULL);

    pe_sort_history(s, &history);
    for (int i = 0; i < history.n; i++) {
        const char *task;
        uint32_t interval;

        if (status_history_shown(history.by_age[i], &task, &interval)) {
            collect_operation(m, history.by_age[i]->xml, task, interval, name, node->name);
            any = true;
        }
    }
    if (any) {
        metric_set(m, &failcount, metric_score(failures), "node", node->name, "resource", name, NULL);
        metric_set(m, &threshold, r != NULL ? r->threshold : 0, "node", node->name, "resource", name, NULL);
    }
}

static void collect_unsaved(metrics_t *m, const xmlNode *state)
{
    GAUGE(unsaved, "cib_unsaved", "Whether the node's disk does not take the configuration.");

    if (xml_get(state, "uname") != NULL) {
        metric_set(m, &unsaved, xml_first(state, "cib_unsaved") != NULL,
                   "node", xml_get(state, "uname"), NULL);
    }
}

/* What the controller wrote down when the cluster had come to rest after the loss of the node. */
static void collect_recovery(metrics_t *m, const xmlNode *state)
{
    GAUGE(lost, "node_lost_timestamp_seconds", "When the node was lost the last time.");
    GAUGE(recovery, "recovery_duration_seconds",
          "How long after the last loss of the node all was started that had to be.");
    const char *node = xml_get(state, "uname");
    long long since, until;

    if (node != NULL && xml_get_int(state, "lost", &since) == 0 &&
        xml_get_int(state, "recovered", &until) == 0 && until >= since) {
        metric_set(m, &lost, (double)since, "node", node, NULL);
        metric_set(m, &recovery, (double)(until - since), "node", node, NULL);
    }
}

static void collect_unreplicated(metrics_t *m, const pe_sched *s)
{
    GAUGE(lacks, "cib_unreplicated",
          "Whether the node's disk lacks changes of the configuration that no majority of the disks has.");

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (s->nodes.v[i]->conn == NULL) {
            metric_set(m, &lacks, s->nodes.v[i]->lacks_changes, "node", s->nodes.v[i]->name, NULL);
        }
    }
}

static void collect_status(metrics_t *m, pe_sched *s)
{
    collect_unreplicated(m, s);
    xml_foreach(state, xml_first(s->cib, "status"), "node_state") {
        pe_node *node = pe_node_by_id(s, xml_id(state) != NULL ? xml_id(state) : "");

        collect_unsaved(m, state);
        collect_recovery(m, state);
        if (node != NULL && node->online) {
            xml_foreach(rsc, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
                collect_history(m, s, node, rsc);
            }
        }
    }
}

static void collect_failures(metrics_t *m, pe_sched *s)
{
    GAUGE(failed, "last_failure_timestamp_seconds",
          "When an operation failed whose failure is not cleaned up.");

    for (uint32_t i = 0; i < s->n_failed; i++) {
        const xmlNode *op = s->failed[i].xml;
        const char *key = xml_get(op, "operation_key"), *rsc, *task;
        uint32_t interval;
        long long when = 0, rc = 0;

        if (!pe_maskable_probe(s->failed[i].entry) &&
            pe_parse_op_key(s, key != NULL ? key : xml_id(op), &rsc, &task, &interval)) {
            xml_get_int(op, "last-rc-change", &when);
            xml_get_int(op, "rc-code", &rc);
            metric_raise(m, &failed, (double)when, "node", s->failed[i].node, "operation", task,
                         "resource", rsc, "result", ocf_exit_str((int)rc), NULL);
        }
    }
}

/* ---- moves ---- */

#define BREAK_MAX 60               /* seconds */

/* The resource, and which transition an operation was part of, or one before that. */
static char *stop_key(const char *rsc, const xmlNode *op, unsigned before)
{
    struct transition_key key;

    if (!transition_key_parse(xml_get(op, "transition-key"), &key)) {
        return g_strdup(rsc);
    }
    return g_strdup_printf("%s %lld:%s", rsc, (long long)key.transition - before, key.uuid);
}

struct stop {
    const char *node;
    long long at, ended;           /* epoch seconds */
};

static const char *succeeded(const xmlNode *op)
{
    long long rc;

    return xml_get_int(op, "rc-code", &rc) == 0 && rc == OCF_OK ? xml_get(op, "operation") : NULL;
}

/* Of instances without names nobody knows which one went where. */
static bool moves(pe_sched *s, const char *id)
{
    const pe_rsc *r = id != NULL ? pe_rsc_by_id(s, id) : NULL;

    return r != NULL && (r->clone_number < 0 || r->unique);
}

static void note_stop(GHashTable *stops, const char *node, const char *rsc, const xmlNode *op)
{
    long long at, took = 0;

    if (g_strcmp0(succeeded(op), "stop") == 0 && xml_get_int(op, "last-rc-change", &at) == 0) {
        struct stop *stop = g_new(struct stop, 1);

        xml_get_int(op, "exec-time", &took);
        *stop = (struct stop){node, at, at + took / 1000};
        g_hash_table_replace(stops, stop_key(rsc, op, 0), stop);
    }
}

/* The stop elsewhere that a start at that time belongs to: of the same transition, or shortly before of the
 * one before, which something interrupted. Who stops a resource for a while moves nothing. */
static const struct stop *stop_before(GHashTable *stops, const char *rsc, const xmlNode *op, long long at)
{
    char *key = stop_key(rsc, op, 0), *earlier = stop_key(rsc, op, 1);
    const struct stop *stop = g_hash_table_lookup(stops, key);

    if (stop == NULL) {
        stop = g_hash_table_lookup(stops, earlier);
        stop = stop != NULL && at - stop->ended <= BREAK_MAX ? stop : NULL;
    }
    g_free(key);
    g_free(earlier);
    return stop;
}

static void note_start(metrics_t *m, GHashTable *stops, const char *node, const char *rsc, const xmlNode *op)
{
    GAUGE(move, "move_duration_seconds",
          "How long a resource was down at its last move: from beginning to stop until started.");
    const struct stop *stop;
    long long at, took;

    if (g_strcmp0(succeeded(op), "start") != 0 || xml_get_int(op, "last-rc-change", &at) != 0 ||
        xml_get_int(op, "exec-time", &took) != 0) {
        return;
    }
    stop = stop_before(stops, rsc, op, at);
    if (stop != NULL && strcmp(stop->node, node) != 0) {
        metric_set(m, &move, (double)MAX(at - stop->at, 0) + (double)took / 1000, "from", stop->node,
                   "node", node, "resource", rsc, NULL);
    }
}

static void collect_moves(metrics_t *m, pe_sched *s)
{
    GHashTable *stops = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    for (int pass = 0; pass < 2; pass++) {
        xml_foreach(state, xml_first(s->cib, "status"), "node_state") {
            const char *node = xml_get(state, "uname");

            xml_foreach(rsc, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
                if (node == NULL || !moves(s, xml_id(rsc))) {
                    continue;
                }
                xml_foreach(op, rsc, "lrm_rsc_op") {
                    if (pass == 0) {
                        note_stop(stops, node, xml_id(rsc), op);
                    } else {
                        note_start(m, stops, node, xml_id(rsc), op);
                    }
                }
            }
        }
    }
    g_hash_table_destroy(stops);
}

void metrics_history(metrics_t *m, pe_sched *s)
{
    collect_status(m, s);
    collect_failures(m, s);
    collect_moves(m, s);
}
