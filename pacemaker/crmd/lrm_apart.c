/* A service may arrive by live migration at a node that is out of reach of most others, and all who knew of
 * that may be gone when it returns. So it does not say "not running" then, and is asked anew. */
#include "pacemaker/crmd/executor.h"

/* Of two nodes the one that goes on is no minority. */
static bool is_apart(const struct crmd *c)
{
    unsigned all = peers_count(c->peers, false);

    return all > 2 && 2 * peers_active_count(c->peers) <= all;
}

static void migration_read(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data)
{
    c->may_miss_arrivals = rc != -ENXIO;
}

void lrm_apart_check(struct crmd *c)
{
    if (is_apart(c) && !c->may_miss_arrivals) {
        core_cib_call(c, "cib_query", "/cib/configuration//nvpair[@name='allow-migrate']", NULL,
                      CIB_XPATH | CIB_SCOPE_LOCAL, migration_read, NULL, NULL);
    }
}

static gboolean tells_only_absence(gpointer id, gpointer value, gpointer data)
{
    const struct rsc_history *history = value;
    const lrmd_event_t *last = history->last;

    return last && !history->failed && !history->moved && !history->recurring &&
           !remote_agent(&history->info) && (same_text(last->op_type, "stop") || last->rc == OCF_NOT_RUNNING);
}

void lrm_apart_forget(struct crmd *c)
{
    if (c->may_miss_arrivals && !is_apart(c)) {
        log_info("Services may have moved here while most nodes were out of reach: they are looked for anew");
        g_hash_table_foreach_remove(c->local->history, tells_only_absence, NULL);
        c->may_miss_arrivals = false;
    }
}
