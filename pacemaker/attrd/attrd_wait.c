/* Clients that wait until their update can be read here, or on all nodes (messaging.md §5.11).
 *
 * All managers get the same messages in the same order. So those that are in the group when the update comes
 * back are those that get it, and only they are waited for. */
#include "config.h"

#include "lib/common/log.h"
#include "lib/common/score.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/attrd/attrd_private.h"

#define PROTOCOL_CONFIRM 5
#define CALLS_PER_SECOND 1000

struct wait {
    int call;
    enum sync_point point;
    GArray *peers; /* ids of those that have yet to confirm; NULL until the update is back */
};

static void wait_free(gpointer data)
{
    struct wait *wait = data;

    if (wait->peers != NULL) {
        g_array_unref(wait->peers);
    }
    g_free(wait);
}

GPtrArray *waits_new(void)
{
    return g_ptr_array_new_with_free_func(wait_free);
}

static struct wait *wait_find(const attrd_t *a, long long call)
{
    for (guint i = 0; i < a->waits->len; i++) {
        struct wait *wait = a->waits->pdata[i];

        if (wait->call == call) {
            return wait;
        }
    }
    return NULL;
}

static void finish(attrd_t *a, struct wait *wait, crm_exit_t status)
{
    int call = wait->call;

    g_ptr_array_remove(a->waits, wait);
    a->ops->answer(a->arg, call, status);
}

int wait_for(attrd_t *a, enum sync_point point, xmlNode *msg)
{
    struct wait *wait = g_new0(struct wait, 1);

    /* A confirmation for the process before this one must not count: the numbers begin with the time. */
    if (a->last_wait == 0) {
        a->last_wait = (int)(a->ops->now(a->arg) * CALLS_PER_SECOND % G_MAXINT);
    }
    a->last_wait = a->last_wait % G_MAXINT + 1;
    *wait = (struct wait){.call = a->last_wait, .point = point};
    g_ptr_array_add(a->waits, wait);
    xml_set_int(msg, "call-id", wait->call);
    xml_set(msg, "confirm", point == SYNC_CLUSTER ? "true" : "false");
    return wait->call;
}

/* A peer whose protocol is not known yet may confirm; if it is too old, the writer's list will say so. */
static bool may_confirm(const attrd_t *a, const peer_t *peer)
{
    const struct attribute *protocol = attribute_find(a, PROTOCOL_ATTRIBUTE);

    if (peer == NULL || !peer_active(peer) || peer->id == a->own_id) {
        return false;
    }
    const struct value *value = protocol != NULL ? value_find(protocol, peer->name) : NULL;

    return value == NULL || int_parse(value->current, PROTOCOL_CONFIRM) >= PROTOCOL_CONFIRM;
}

void review_waits(attrd_t *a)
{
    for (guint i = a->waits->len; i-- > 0;) {
        struct wait *wait = a->waits->pdata[i];

        if (wait->peers == NULL) {
            continue;
        }
        for (guint k = wait->peers->len; k-- > 0;) {
            if (!may_confirm(a, peers_find(a->peers, g_array_index(wait->peers, uint32_t, k), NULL))) {
                g_array_remove_index_fast(wait->peers, k);
            }
        }
        if (wait->peers->len == 0) {
            finish(a, wait, CRM_EX_INDETERMINATE);
        }
    }
}

static void add_peer(peer_t *peer, void *peers)
{
    if (peer->id != 0) {
        g_array_append_val((GArray *)peers, peer->id);
    }
}

static struct wait *wait_of(const attrd_t *a, const xmlNode *msg)
{
    long long call = 0;

    return xml_get_int(msg, "call-id", &call) == 0 ? wait_find(a, call) : NULL;
}

static void update_is_back(attrd_t *a, struct wait *wait)
{
    if (wait == NULL || wait->peers != NULL) {
        return;
    }
    wait->peers = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    if (wait->point == SYNC_CLUSTER) {
        peers_foreach(a->peers, add_peer, wait->peers);
    }
}

void message_processed(attrd_t *a, const peer_t *from, const xmlNode *msg)
{
    if (is_us(a, from)) {
        update_is_back(a, wait_of(a, msg));
    } else if (xml_get_true(msg, "confirm") && xml_get(msg, "call-id") != NULL && from->name != NULL) {
        XML_AUTO xmlNode *confirmation = xml_new("attrd_confirmation");

        xml_set(confirmation, "task", "confirm");
        xml_set(confirmation, "call-id", xml_get(msg, "call-id"));
        send_message(a, from->name, confirmation);
    }
    review_waits(a);
}

void handle_confirmation(attrd_t *a, const peer_t *from, const xmlNode *msg)
{
    struct wait *wait = wait_of(a, msg);

    for (guint i = 0; wait != NULL && wait->peers != NULL && i < wait->peers->len; i++) {
        if (g_array_index(wait->peers, uint32_t, i) == from->id) {
            g_array_remove_index_fast(wait->peers, i);
            break;
        }
    }
    review_waits(a);
}

void attrd_wait_expired(attrd_t *a, int call)
{
    struct wait *wait = wait_find(a, call);

    if (wait == NULL) {
        return;
    }
    if (wait->peers == NULL) {
        log_warn("Attribute update %d did not come back from the cluster layer in time", call);
    }
    for (guint i = 0; wait->peers != NULL && i < wait->peers->len; i++) {
        uint32_t id = g_array_index(wait->peers, uint32_t, i);
        const peer_t *peer = peers_find(a->peers, id, NULL);

        log_warn("Node %s (ID %u) did not confirm attribute update %d in time",
                 peer != NULL && peer->name != NULL ? peer->name : "without name", (unsigned)id, call);
    }
    finish(a, wait, CRM_EX_TIMEOUT);
}
