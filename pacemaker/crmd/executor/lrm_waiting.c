/* Operations that were asked for and are not begun yet: the agent's metadata is being read, or the CIB does
 * not know of them and must (see must_be_known()). */
#include "pacemaker/crmd/executor/executor_private.h"

void lrm_waiting_free(void *data)
{
    struct lrm_waiting *waiting = data;

    g_free(waiting->node);
    xml_free(waiting->msg);
    lrmd_rsc_info_clear(&waiting->info);
    g_free(waiting);
}

unsigned lrm_put_off(struct crmd *c, const struct exec_node *node, const xmlNode *msg,
                     const struct lrmd_rsc_info *info)
{
    struct lrm_waiting *waiting = g_new(struct lrm_waiting, 1);

    *waiting = (struct lrm_waiting){g_strdup(node->name), xml_copy(msg), lrmd_rsc_info_copy(info), 0, false};
    c->lrm->next_cookie++;
    g_hash_table_insert(c->lrm->waiting, GUINT_TO_POINTER(c->lrm->next_cookie), waiting);
    return c->lrm->next_cookie;
}

/* The record may take as long as the DC waits for the result. After that the operation must not begin. */
void lrm_record_first(struct crmd *c, struct exec_node *node, const xmlNode *msg,
                      const struct lrmd_rsc_info *info, const lrmd_event_t *event)
{
    long long limit_ms = (long long)event->timeout_ms + option_ms(c, "cluster-delay");
    unsigned cookie = lrm_put_off(c, node, msg, info);
    struct lrm_waiting *waiting = g_hash_table_lookup(c->lrm->waiting, GUINT_TO_POINTER(cookie));

    waiting->record_due_ms = c->ops.mono_ms(c->arg) + limit_ms;
    history_write_first(c, node, info, event, cookie, (unsigned)(MIN(limit_ms, INT32_MAX) / 1000) + 1);
}

/* The cookie of the oldest operation of that resource that is, or is not, behind others. 0: none. */
static unsigned oldest(const struct crmd *c, const char *node, const char *rsc_id, bool behind)
{
    GHashTableIter iter;
    gpointer cookie, value;
    unsigned found = 0;

    g_hash_table_iter_init(&iter, c->lrm->waiting);
    while (g_hash_table_iter_next(&iter, &cookie, &value)) {
        const struct lrm_waiting *waiting = value;

        if (waiting->msg != NULL && waiting->behind == behind && same_text(waiting->node, node) &&
            same_text(waiting->info.id, rsc_id) && (found == 0 || GPOINTER_TO_UINT(cookie) < found)) {
            found = GPOINTER_TO_UINT(cookie);
        }
    }
    return found;
}

/* A probe that overtook a start would report "not running", and release the claim of that start. A stop
 * or demotion comes when the DC has given up, and would be undone by the operation that it overtook. */
bool lrm_put_behind(struct crmd *c, const struct exec_node *node, const xmlNode *msg,
                    const struct lrmd_rsc_info *info)
{
    const xmlNode *data = message_data(msg);
    enum pcmk_task task = request_task(msg);
    int interval_ms = xml_int_or(xml_first(data, "attributes"), "CRM_meta_interval", 0);
    bool undoes = task == TASK_STOP || task == TASK_DEMOTE;

    if (!(is_probe(task, (uint32_t)interval_ms) || undoes) || oldest(c, node->name, info->id, false) == 0) {
        return false;
    }
    unsigned cookie = lrm_put_off(c, node, msg, info);
    struct lrm_waiting *waiting = g_hash_table_lookup(c->lrm->waiting, GUINT_TO_POINTER(cookie));

    waiting->behind = true;
    return true;
}

void lrm_count_witnesses(const struct crmd *c, xmlNode *msg)
{
    xml_set_int(msg, "witnesses", peers_active_count(c->peers));
}

bool lrm_lacks_witnesses(const struct crmd *c, const xmlNode *msg)
{
    return xml_get_unsigned(msg, "witnesses") > peers_active_count(c->peers);
}

static struct lrm_waiting *take(struct crmd *c, unsigned cookie)
{
    struct lrm_waiting *waiting = NULL;

    g_hash_table_steal_extended(c->lrm->waiting, GUINT_TO_POINTER(cookie), NULL, (gpointer *)&waiting);
    return waiting;
}

static void go_on(struct crmd *c, const struct lrm_waiting *waiting, bool known)
{
    struct exec_node *node = lrm_node_find(c, waiting->node);

    if (!c->stopped && node) {
        struct lrmd_rsc_info info = {0};
        /* After a cleanup it is registered again, and an instance that had a number then has none. */
        bool is_found = rsc_of_request(c, node, message_data(waiting->msg), true, &info) == 0;

        lrm_execute(c, node, waiting->msg, is_found ? &info : &waiting->info, known);
        lrmd_rsc_info_clear(&info);
    } else if (!c->stopped) {
        lrm_fake_result(c, NULL, waiting->msg, OCF_UNKNOWN_ERROR, EXEC_NOT_CONNECTED,
                        "Local node has no connection to remote");
    }
}

/* Frees an operation that waits no more, and begins those behind it. */
static void end_wait(struct crmd *c, struct lrm_waiting *ended)
{
    unsigned cookie;

    while (oldest(c, ended->node, ended->info.id, false) == 0 &&
           (cookie = oldest(c, ended->node, ended->info.id, true)) != 0) {
        struct lrm_waiting *next = take(c, cookie);

        go_on(c, next, false);
        lrm_waiting_free(next);
    }
    lrm_waiting_free(ended);
}

void lrm_await_metadata(struct crmd *c, const struct exec_node *node, const struct lrmd_rsc_info *info)
{
    c->ops.metadata(c->arg, lrm_put_off(c, node, NULL, info), info);
}

static gboolean replaces_last_result(gpointer id, gpointer value, gpointer rsc_id)
{
    const struct pending_op *pending = value;

    return pending->interval_ms == 0 && same_text(pending->info.id, rsc_id);
}

/* Without the list of parameters that need a restart, the scheduler would never choose a reload. A later
 * operation may already stand in the place of that result, as pending. */
static void record_with_metadata(struct crmd *c, const struct lrm_waiting *waiting)
{
    struct exec_node *node = lrm_node_find(c, waiting->node);

    if (c->stopped || node == NULL || !node->connected || lrm_ignores_results(node)) {
        return;
    }
    const struct rsc_history *history = history_get(node, waiting->info.id, NULL);
    bool is_busy = g_hash_table_find(node->pending, replaces_last_result, waiting->info.id) != NULL;

    if (!is_busy && history != NULL && history->last != NULL && history_latest(history) == history->last) {
        history_write(c, node, &history->info, history->last, 0);
    }
}

void crmd_metadata_done(crmd_t *c, unsigned cookie, const char *text)
{
    struct lrm_waiting *waiting = take(c, cookie);

    if (waiting == NULL) {
        return;
    }
    if (text) {
        metadata_store(c, &waiting->info, text);
    } else {
        log_warn("Could not get metadata of %s:%s:%s", waiting->info.class,
                 text_or(waiting->info.provider, ""), waiting->info.type);
    }
    if (waiting->msg != NULL) {
        go_on(c, waiting, false);
    } else if (text) {
        record_with_metadata(c, waiting);
    }
    end_wait(c, waiting);
}

void lrm_recorded(struct crmd *c, unsigned cookie, bool recorded)
{
    struct lrm_waiting *waiting = take(c, cookie);
    struct exec_node *node = waiting ? lrm_node_find(c, waiting->node) : NULL;

    if (waiting == NULL) {
        return;
    }
    if (node && (!recorded || c->ops.mono_ms(c->arg) > waiting->record_due_ms)) {
        lrm_fake_result(c, node, waiting->msg, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                        "The CIB did not record in time that it begins");
    } else {
        go_on(c, waiting, true);
    }
    end_wait(c, waiting);
}
