/* Operations that were asked for and are not begun yet: the agent's metadata is being read, or the CIB does
 * not know of them and must (see must_be_known()). */
#include "pacemaker/crmd/executor/executor_private.h"

/* The DC waits longer than that for any result. One that it no longer waits for must not begin. */
#define RECORD_LIMIT_S 20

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

    *waiting = (struct lrm_waiting){g_strdup(node->name), xml_copy(msg), lrmd_rsc_info_copy(info),
                                    c->ops.wall(c->arg)};
    c->lrm->next_cookie++;
    g_hash_table_insert(c->lrm->waiting, GUINT_TO_POINTER(c->lrm->next_cookie), waiting);
    return c->lrm->next_cookie;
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
        lrm_find_resource(c, node, message_data(waiting->msg)); /* it may have been cleaned up meanwhile */
        lrm_execute(c, node, waiting->msg, &waiting->info, known);
    } else if (!c->stopped) {
        lrm_fake_result(c, NULL, waiting->msg, OCF_UNKNOWN_ERROR, EXEC_NOT_CONNECTED,
                        "Local node has no connection to remote");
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
    go_on(c, waiting, false);
    lrm_waiting_free(waiting);
}

void lrm_recorded(struct crmd *c, unsigned cookie, bool recorded)
{
    struct lrm_waiting *waiting = take(c, cookie);
    struct exec_node *node = waiting ? lrm_node_find(c, waiting->node) : NULL;

    if (waiting == NULL) {
        return;
    }
    if (node && (!recorded || c->ops.wall(c->arg) - waiting->since > RECORD_LIMIT_S)) {
        lrm_fake_result(c, node, waiting->msg, OCF_UNKNOWN_ERROR, EXEC_TIMEOUT,
                        "The CIB did not record in time that it begins");
    } else {
        go_on(c, waiting, true);
    }
    lrm_waiting_free(waiting);
}
