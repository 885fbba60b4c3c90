/* Replies to changes of the configuration wait until most nodes have them on disk. Pure. */
#include "config.h"
#include "cib/confirm.h"

#include <string.h>
#include <glib.h>
#include "cib/cib_client.h"
#include "cib/core_private.h"
#include "cib/ops.h"
#include "pacemaker/common/log.h"
#include "pacemaker/common/results.h"

/* Of calls that wait, and of answers that are owed. */
#define MAX_WAITING 10000u

/* A change that a client of this node has asked for. */
struct call {
    char *key;
    GHashTable *awaited; /* names of peers */
    unsigned nodes;      /* of the cluster */
    unsigned saved;      /* nodes that have it on disk, this one included */
    unsigned reached;    /* nodes that it was sent to, without those that left before they answered */
    bool deserted;       /* some did */
    bool recounting;     /* half are left: whether the others are back is not known yet */
    char *client_id;     /* with the reply, once the core has given it */
    xmlNode *reply;
    bool sync;
};

/* An answer that waits for the disk. */
struct owed {
    char *node, *key;
    uint64_t change;
};

struct confirm {
    char *own_name;
    struct confirm_ops ops;
    void *arg;
    unsigned present;       /* nodes, this one included */
    GHashTable *confirming; /* names of the peers that answer */
    GQueue calls, owed;
    char *timed; /* key of the call that the timer runs for */
};

static guint name_hash(gconstpointer name)
{
    g_autofree char *lower = g_ascii_strdown(name, -1);

    return g_str_hash(lower);
}

static gboolean name_equal(gconstpointer a, gconstpointer b)
{
    return g_ascii_strcasecmp(a, b) == 0;
}

static GHashTable *names_new(void)
{
    return g_hash_table_new_full(name_hash, name_equal, g_free, NULL);
}

static void call_free(gpointer data)
{
    struct call *call = data;

    g_free(call->key);
    g_hash_table_unref(call->awaited);
    g_free(call->client_id);
    xml_free(call->reply);
    g_free(call);
}

static void owed_free(gpointer data)
{
    struct owed *owed = data;

    g_free(owed->node);
    g_free(owed->key);
    g_free(owed);
}

confirm_t *confirm_new(const char *own_name, const struct confirm_ops *ops, void *arg)
{
    confirm_t *confirm = g_new0(confirm_t, 1);

    confirm->own_name = g_strdup(own_name);
    confirm->ops = *ops;
    confirm->arg = arg;
    confirm->present = 1;
    confirm->confirming = names_new();
    return confirm;
}

void confirm_free(confirm_t *confirm)
{
    if (confirm == NULL) {
        return;
    }
    g_queue_clear_full(&confirm->calls, call_free);
    g_queue_clear_full(&confirm->owed, owed_free);
    g_hash_table_unref(confirm->confirming);
    g_free(confirm->own_name);
    g_free(confirm->timed);
    g_free(confirm);
}

/* ---- messages ---- */

/* Of a request and of its reply. */
static char *key_of(const xmlNode *message)
{
    const char *client = xml_get(message, "cib_clientid"), *call = xml_get(message, "cib_callid");

    return g_strdup_printf("%s/%s", client != NULL ? client : "", call != NULL ? call : "");
}

/* An operation that does nothing for who does not know it. what: "hello", "saved", "unsaved", and to
 * ourselves "overdue", "recount". */
static void tell(confirm_t *confirm, const char *node, const char *what, const char *key)
{
    XML_AUTO xmlNode *message = xml_new("cib_command");

    xml_set(message, "t", "cib");
    xml_set(message, "cib_op", CIB_OP_NOOP);
    xml_set(message, "cib_host", node);
    xml_set_int(message, "cib_callopt", CIB_OPT_DISCARD_REPLY);
    xml_set(message, "cib_confirmation", what);
    xml_set(message, "cib_confirmed_call", key);
    confirm->ops.send(confirm->arg, node, message);
}

void confirm_ask(const confirm_t *confirm, xmlNode *request)
{
    const struct cib_op *op = cib_op_find(xml_get(request, "cib_op"));
    long long options = 0;

    (void)xml_get_int(request, "cib_callopt", &options);
    if (op != NULL && op->modifies && op->fn != NULL && strcmp(op->name, CIB_OP_UPGRADE) != 0 &&
        !section_is_status(xml_get(request, "cib_section")) &&
        (options & (CIB_OPT_DISCARD_REPLY | CIB_OPT_DRYRUN)) == 0) {
        xml_set_int(request, "cib_confirm", confirm->present);
    }
}

/* ---- calls of this node's clients ---- */

static struct call *find_call(const confirm_t *confirm, const char *key)
{
    for (const GList *item = confirm->calls.head; item != NULL; item = item->next) {
        if (g_strcmp0(((struct call *)item->data)->key, key) == 0) {
            return item->data;
        }
    }
    return NULL;
}

static bool waits(const struct call *call)
{
    return call->recounting || (g_hash_table_size(call->awaited) > 0 && 2 * call->saved <= call->nodes);
}

static void deny(xmlNode *reply, const char *why)
{
    xmlNode *failure;

    xml_free(xml_first(reply, "cib_calldata"));
    failure = core_failure_new(reply, why);
    xml_add_taken(xml_add(reply, "cib_calldata"), failure);
    xml_set_int(reply, "cib_rc", -PCMK_ERR_NO_QUORUM);
}

/* Half of the nodes may have quorum, by two_node or a quorum device. If the others are back already, it was
 * this half that was away. */
static void answer(confirm_t *confirm, struct call *call)
{
    bool outvoted = 2 * call->reached == call->nodes && confirm->present > call->reached;

    if (call->deserted && (2 * call->reached < call->nodes || outvoted)) {
        log_warn("A change is not acknowledged: it has reached at most %u of %u nodes", call->reached,
                 call->nodes);
        deny(call->reply, "The change is made on this node, but most others were lost before they had it: it "
                          "may be undone when they are back");
    }
    confirm->ops.reply(confirm->arg, call->client_id, call->reply, call->sync);
}

/* Answers what waits no longer, and has the timer run for the oldest of the rest. */
static void settle(confirm_t *confirm)
{
    const struct call *oldest = NULL;

    for (GList *item = confirm->calls.head, *next; item != NULL; item = next) {
        struct call *call = item->data;

        next = item->next;
        if (waits(call)) {
            oldest = oldest != NULL ? oldest : call;
        } else if (call->reply != NULL) {
            g_queue_delete_link(&confirm->calls, item);
            answer(confirm, call);
            call_free(call);
        }
    }
    if (oldest == NULL) {
        g_clear_pointer(&confirm->timed, g_free);
    } else if (g_strcmp0(oldest->key, confirm->timed) != 0) {
        g_free(confirm->timed);
        confirm->timed = g_strdup(oldest->key);
        confirm->ops.arm_timer(confirm->arg, CONFIRM_PATIENCE_MS);
    }
}

static void begin_call(confirm_t *confirm, const xmlNode *request, unsigned nodes)
{
    struct call *call = g_new0(struct call, 1);
    GHashTableIter iter;
    gpointer name;

    call->key = key_of(request);
    call->awaited = names_new();
    g_hash_table_iter_init(&iter, confirm->confirming);
    while (g_hash_table_iter_next(&iter, &name, NULL)) {
        g_hash_table_add(call->awaited, g_strdup(name));
    }
    call->saved = 1;
    call->reached = confirm->present;
    call->nodes = MAX(nodes, call->reached);
    g_queue_push_tail(&confirm->calls, call);
    if (confirm->calls.length > MAX_WAITING) {
        call = g_queue_pop_head(&confirm->calls);
        if (call->reply != NULL) {
            answer(confirm, call);
        }
        call_free(call);
    }
}

/* A request that asks for confirmation; true: it is refused. Those who are left of a ring decide alike. */
static bool take_request(confirm_t *confirm, bool own, const xmlNode *request, const xmlNode *cib)
{
    long long meant_for = 0, options = 0;
    unsigned nodes = core_count_nodes(cib);
    XML_AUTO xmlNode *reply = NULL;

    (void)xml_get_int(request, "cib_confirm", &meant_for);
    if (meant_for <= nodes / 2 || 2 * confirm->present >= nodes) {
        if (own) {
            begin_call(confirm, request, nodes);
        }
        return false;
    }
    if (own && xml_get(request, "cib_clientid") != NULL) {
        log_warn("A change is not made: only %u of %u nodes are left", confirm->present, nodes);
        (void)xml_get_int(request, "cib_callopt", &options);
        reply = core_reply_new(request, 0, NULL);
        deny(reply, "The change is not made: most nodes were lost while it was on its way");
        confirm->ops.reply(confirm->arg, xml_get(request, "cib_clientid"), reply,
                           (options & CIB_OPT_SYNC_CALL) != 0);
    }
    return true;
}

void confirm_reply(confirm_t *confirm, const char *client_id, const xmlNode *reply, bool sync, bool changed)
{
    g_autofree char *key = confirm->calls.length > 0 ? key_of(reply) : NULL;
    struct call *call = find_call(confirm, key);

    if (call == NULL || call->reply != NULL) {
        confirm->ops.reply(confirm->arg, client_id, reply, sync);
        return;
    }
    call->client_id = g_strdup(client_id);
    call->reply = xml_copy(reply);
    call->sync = sync;
    if (!changed) {
        g_hash_table_remove_all(call->awaited);
    }
    settle(confirm);
}

static void stop_awaiting(confirm_t *confirm, const char *node, bool left)
{
    for (const GList *item = confirm->calls.head; item != NULL; item = item->next) {
        struct call *call = item->data;

        if (g_hash_table_remove(call->awaited, node) && left) {
            call->reached--;
            call->deserted = true;
            if (2 * call->reached == call->nodes) {
                call->recounting = true; /* who has joined with the same ring is told next */
                tell(confirm, confirm->own_name, "recount", call->key);
            }
        }
    }
    g_hash_table_remove(confirm->confirming, node);
}

/* A ring that breaks up is as silent as a slow peer. A message to ourselves comes back when the ring works,
 * and after the news of who has left. */
void confirm_timer(confirm_t *confirm)
{
    if (confirm->timed != NULL) {
        tell(confirm, confirm->own_name, "overdue", confirm->timed);
    }
}

static void give_up(confirm_t *confirm, const struct call *call)
{
    g_autofree char **slow = (char **)g_hash_table_get_keys_as_array(call->awaited, NULL);

    for (char **name = slow; *name != NULL; name++) {
        g_autofree char *node = g_strdup(*name); /* the table's own is freed on the way */

        log_warn("Node %s is slow to write the configuration: changes are acknowledged without it", node);
        stop_awaiting(confirm, node, false);
    }
}

bool confirm_take(confirm_t *confirm, const char *from, const xmlNode *message, const xmlNode *cib)
{
    const char *what = xml_get(message, "cib_confirmation");
    bool own = from != NULL && name_equal(from, confirm->own_name);
    struct call *call;

    if (what == NULL || g_strcmp0(xml_get(message, "cib_op"), CIB_OP_NOOP) != 0) {
        return xml_get(message, "cib_confirm") != NULL && take_request(confirm, own, message, cib);
    }
    call = find_call(confirm, xml_get(message, "cib_confirmed_call"));
    if (own && call != NULL && strcmp(what, "recount") == 0) {
        call->recounting = false;
    } else if (own && call != NULL && waits(call)) {
        give_up(confirm, call);
    } else if (!own && from != NULL) {
        g_hash_table_add(confirm->confirming, g_strdup(from));
        if (call != NULL && g_hash_table_remove(call->awaited, from) && strcmp(what, "saved") == 0) {
            call->saved++;
        }
    }
    settle(confirm);
    return true;
}

/* ---- calls of the peers' clients ---- */

void confirm_executed(confirm_t *confirm, const char *from, const xmlNode *message, uint64_t change)
{
    g_autofree char *key = NULL;
    struct owed *owed;

    if (from == NULL || name_equal(from, confirm->own_name) || xml_get(message, "cib_confirm") == NULL) {
        return;
    }
    key = key_of(message);
    if (change == 0 || confirm->owed.length >= MAX_WAITING) {
        tell(confirm, from, "unsaved", key);
        return;
    }
    owed = g_new(struct owed, 1);
    *owed = (struct owed){g_strdup(from), g_steal_pointer(&key), change};
    g_queue_push_tail(&confirm->owed, owed);
}

void confirm_written(confirm_t *confirm, uint64_t up_to, bool saved)
{
    struct owed *owed;

    while ((owed = g_queue_peek_head(&confirm->owed)) != NULL && owed->change <= up_to) {
        tell(confirm, owed->node, saved ? "saved" : "unsaved", owed->key);
        owed_free(g_queue_pop_head(&confirm->owed));
    }
}

/* ---- peers ---- */

void confirm_peers_present(confirm_t *confirm, unsigned count)
{
    confirm->present = MAX(count, 1);
}

void confirm_peer_joined(confirm_t *confirm, const char *node)
{
    if (node == NULL || !name_equal(node, confirm->own_name)) {
        tell(confirm, node, "hello", NULL);
    }
}

void confirm_peer_left(confirm_t *confirm, const char *node)
{
    if (node == NULL) {
        return;
    }
    for (GList *item = confirm->owed.head, *next; item != NULL; item = next) {
        next = item->next;
        if (name_equal(((struct owed *)item->data)->node, node)) {
            owed_free(item->data);
            g_queue_delete_link(&confirm->owed, item);
        }
    }
    stop_awaiting(confirm, node, true);
    settle(confirm);
}
