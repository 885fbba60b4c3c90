/* How long services were away after a node was lost.
 *
 * Every controller remembers when it lost a node, since any of them may lead afterwards. The DC under which
 * the cluster comes to rest again writes that time into the node's state, and when the node was fenced and
 * the last service had started. Both are for people and their tools; nothing is decided with them. */
#include "pacemaker/crmd/transition/transition_private.h"

#include "lib/common/config/node_state.h"
#include "lib/common/config/history_entry.h"
#include "pacemaker/crmd/transition/claims.h"

/* So old a loss is not ours to tell of: another DC has seen to it, of a kind that does not write it down. */
#define LIMIT_S 3600
#define SAME_S 5 /* no further apart, two times are those of one loss: each node has its own clock */

struct loss {
    long long since, fenced; /* epoch seconds; 0: not fenced */
    GHashTable *services;    /* those that the node had a claim for -> the enum entry_shows of their role */
};

void recovery_loss_free(void *loss)
{
    g_hash_table_unref(((struct loss *)loss)->services);
    g_free(loss);
}

static GHashTable *services_of(const struct crmd *c, const char *node)
{
    GHashTable *services = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GPtrArray) claims = claims_all(c);

    for (guint i = 0; i < claims->len; i++) {
        const struct claim *claim = claims->pdata[i];
        bool is_news = claim->promoted || !g_hash_table_contains(services, claim->rsc);

        if (same_name(claim->node, node) && is_news) {
            g_hash_table_insert(services, g_strdup(claim->rsc),
                                GINT_TO_POINTER(claim->promoted ? SHOWS_PROMOTED : SHOWS_ACTIVE));
        }
    }
    return services;
}

void recovery_node_lost(struct crmd *c, const peer_t *peer)
{
    if (!peer->remote && peer_has_vanished(peer) && !g_hash_table_contains(c->te->losses, peer->name)) {
        struct loss loss = {.since = c->ops.wall(c->arg), .services = services_of(c, peer->name)};

        g_hash_table_insert(c->te->losses, g_strdup(peer->name), g_memdup2(&loss, sizeof loss));
    }
}

static gboolean is_back(gpointer name, gpointer loss, gpointer core)
{
    const peer_t *peer = peers_find(((struct crmd *)core)->peers, 0, name);

    (void)loss;
    return peer != NULL && peer->state == PEER_MEMBER;
}

/* The DC tells of those. Perhaps it never lost them, and this node was the one that was away. */
void recovery_forget_returned(struct crmd *c)
{
    g_hash_table_foreach_remove(c->te->losses, is_back, c);
}

/* A cluster file system stands still until then, although nothing has to start. */
void recovery_node_fenced(struct crmd *c, const char *name)
{
    struct loss *loss = g_hash_table_lookup(c->te->losses, name);

    if (loss != NULL && loss->fenced == 0) {
        loss->fenced = c->ops.wall(c->arg);
    }
}

static bool is_start(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);

    return (entry.task == TASK_START || entry.task == TASK_PROMOTE || entry.task == TASK_MIGRATE_FROM) &&
           entry.rc == OCF_OK;
}

/* When the last service had started that began to start then or later; then: there is none. */
static long long last_start(const xmlNode *status, long long since)
{
    long long last = since;

    xml_foreach(state, status, "node_state") {
        xml_foreach(resource, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            if (same_text(xml_get(resource, "class"), "stonith")) {
                continue;
            }
            xml_foreach(op, resource, "lrm_rsc_op") {
                long long began = int_parse(xml_get(op, "last-rc-change"), 0);

                if (began >= since && is_start(op)) {
                    last = MAX(last, began + int_parse(xml_get(op, "exec-time"), 0) / 1000);
                }
            }
        }
    }
    return last;
}

/* The node is back, or it is certain that it is down. */
static bool is_settled(const xmlNode *state)
{
    return node_state_controller_online(state) || same_text(xml_get(state, "expected"), "down");
}

static void drop_if_running(GHashTable *services, const xmlNode *history)
{
    const char *id = text_or(xml_id(history), "");
    const struct history_entry latest = entry_latest(history);
    bool has_succeeded = latest.status == EXEC_DONE && !entry_is_failure(&latest);

    if (has_succeeded && (int)entry_shows(&latest) >= GPOINTER_TO_INT(g_hash_table_lookup(services, id))) {
        g_hash_table_remove(services, id);
    }
}

/* Of a node that ran nothing, or whose services only an upstream DC knew, there is nothing to say. */
static void log_outcome(const xmlNode *status, const char *name, GHashTable *services, long long seconds)
{
    if (g_hash_table_size(services) == 0) {
        return;
    }
    xml_foreach(state, status, "node_state") {
        if (!node_state_is_member(state)) {
            continue;
        }
        xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            drop_if_running(services, history);
        }
    }
    g_autoptr(GList) missing = g_list_sort(g_hash_table_get_keys(services), (GCompareFunc)strcmp);

    if (missing == NULL) {
        log_notice("Services were recovered %lld s after the loss of %s was noticed", seconds, name);
    } else {
        log_warn("The cluster is idle after the loss of %s, and has not recovered %s%s", name,
                 (const char *)missing->data, missing->next != NULL ? " and others" : "");
    }
}

/* False: its services are still to be recovered. */
static bool write_recovery(struct crmd *c, const xmlNode *status, const char *name, const struct loss *loss)
{
    const xmlNode *state = xml_find(status, "node_state", "uname", name);
    long long since = loss->since, last;

    if (state == NULL || since < c->ops.wall(c->arg) - LIMIT_S ||
        int_parse(xml_get(state, "lost"), 0) + SAME_S >= since) {
        return true;
    }
    if (g_hash_table_contains(c->te->fence_failures, name) && !is_settled(state)) {
        return false;
    }
    last = last_start(status, since);
    last = MAX(last, loss->fenced);

    xmlNode *change XML_AUTO = xml_new("status");
    xmlNode *entry = xml_add(change, "node_state");

    xml_set(entry, "id", xml_id(state));
    xml_set(entry, "uname", name);
    xml_setf(entry, "lost", "%lld", since);
    xml_setf(entry, "recovered", "%lld", last);
    core_cib_call(c, "cib_modify", "status", change, CIB_SCOPE_LOCAL | CIB_QUORUM_OVERRIDE, cib_check_error,
                  (void *)"Time of a recovery", NULL);
    log_outcome(status, name, loss->services, last - since);
    return true;
}

static void status_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    GHashTableIter iter;
    gpointer name, loss;

    (void)call_id;
    (void)data;
    if (rc != 0 || output == NULL || c->state != S_IDLE || !c->quorate) {
        return; /* there will be another rest */
    }
    g_hash_table_iter_init(&iter, c->te->losses);
    while (g_hash_table_iter_next(&iter, &name, &loss)) {
        if (write_recovery(c, output, name, loss)) {
            g_hash_table_iter_remove(&iter);
        }
    }
}

void recovery_at_rest(struct crmd *c)
{
    if (g_hash_table_size(c->te->losses) > 0) {
        core_cib_call(c, "cib_query", "status", NULL, CIB_SCOPE_LOCAL, status_read, NULL, NULL);
    }
}
