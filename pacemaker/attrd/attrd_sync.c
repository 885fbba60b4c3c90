/* What managers remember of values, told to each other (messaging.md §5.6). */
#include "config.h"

#include <string.h>
#include <strings.h>
#include "pacemaker/attrd/attrd_private.h"
#include "lib/common/log.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

bool is_us(const attrd_t *a, const peer_t *from)
{
    return from->name != NULL ? strcasecmp(from->name, a->own_name) == 0 : from->id == a->own_id;
}

/* ---- marks ---- */

/* That we are there and how new we are; to managers that know nothing of marks that is all it says. */
void announce(attrd_t *a, const char *mark)
{
    XML_AUTO xmlNode *msg = xml_new("attrd_broadcast_protocol");

    xml_set(msg, "t", "attrd");
    xml_set(msg, "src", "pacemaker-attrd");
    xml_set(msg, "task", "update");
    xml_set(msg, "attr_name", PROTOCOL_ATTRIBUTE);
    xml_set(msg, "attr_value", ATTRD_PROTOCOL_VERSION);
    xml_set_int(msg, "attr_is_private", 1);
    xml_set(msg, "attr_host", a->own_name);
    xml_set_int(msg, "attr_host_id", a->own_id);
    xml_set(msg, "attr_mark", mark);
    xml_set(msg, "attr_respawned", mark == NULL && a->respawned ? "1" : NULL);
    send_message(a, NULL, msg);
}

/* Where the mark was among the messages that we got; 0: before we came. */
static uint64_t mark_position(const attrd_t *a, const char *id)
{
    for (unsigned i = 0; i < MARKS_MAX && i < a->marks_seen; i++) {
        const struct mark *mark = &a->marks[(a->marks_seen - 1 - i) % MARKS_MAX];

        if (strcmp(mark->id, id) == 0) {
            return mark->position;
        }
    }
    return 0;
}

/* ---- departures ---- */

void note_departure(attrd_t *a, const char *node)
{
    struct departure *departure = &a->departures[a->departures_seen++ % DEPARTURES_MAX];

    g_free(departure->node);
    *departure = (struct departure){g_strdup(node), a->position};
}

/* A node may leave while a sync with its values is under way. The sender has then dropped them, as all
 * others have, and does not apply its own sync. So whoever took them from the sync would alone have them.
 * A sync whose mark came before us is followed by one for us, which drops what is left over. */
bool departed_since(const attrd_t *a, const char *node, const struct origin *sync)
{
    bool saw_mark = sync->as_of > 0;

    for (unsigned i = 0; saw_mark && i < DEPARTURES_MAX && i < a->departures_seen; i++) {
        const struct departure *departure = &a->departures[(a->departures_seen - 1 - i) % DEPARTURES_MAX];

        if (departure->position < sync->as_of) {
            return false;
        }
        if (same_name(departure->node, node)) {
            return true;
        }
    }
    return false;
}

/* ---- telling ---- */

struct sync {
    attrd_t *a;
    xmlNode *msg;
    const char *writer;         /* only what this one does not know and has to; NULL = everything */
    GPtrArray *gone;            /* char *: nodes of values to drop */
    uint64_t as_of;
    struct attribute *attribute;
};

/* A client on a remote node does not say what kind of node that is, and its value may be older than our
 * knowledge of the node. */
static gboolean mark_remote_value(gpointer key, gpointer data, gpointer arg)
{
    struct value *value = data;
    const attrd_t *a = arg;

    if (peers_find_remote(a->peers, value->node) != NULL && peers_find(a->peers, 0, value->node) == NULL) {
        value->remote = true;
    }
    return FALSE;
}

/* Of the values that the writer did not list each manager tells those of its own node. A remote node has no
 * manager, and one that was just started anew may not know those of its own node: anybody tells them. */
static bool tells(const struct sync *sync, const struct value *value)
{
    return !value->seen && (same_name(value->node, sync->a->own_name) || same_name(value->node, sync->writer)
                            || (value->remote && !value->recovered));
}

static gboolean sync_value(gpointer key, gpointer data, gpointer arg)
{
    struct value *value = data;
    struct sync *sync = arg;

    if (sync->writer == NULL) {
        value_to_xml(sync->msg, sync->attribute, value, false);
    } else if (tells(sync, value)) {
        value_to_xml(sync->msg, sync->attribute, value, sync->attribute->dampening > 0);
    }
    return FALSE;
}

static gboolean sync_attribute(gpointer key, gpointer data, gpointer arg)
{
    struct sync *sync = arg;

    sync->attribute = data;
    g_tree_foreach(sync->attribute->values, mark_remote_value, sync->a);
    g_tree_foreach(sync->attribute->values, sync_value, sync);
    return FALSE;
}

static void send_snapshot(attrd_t *a, const char *to, const char *mark)
{
    struct sync sync = {.a = a, .msg = xml_new("attrd_peer_sync")};

    xml_set(sync.msg, "task", "sync-response");
    xml_set(sync.msg, "attr_snapshot", mark);
    g_tree_foreach(a->attributes, sync_attribute, &sync);
    log_debug("Syncing values to %s", to != NULL ? to : "everyone");
    send_message(a, to, sync.msg);
    xml_free(sync.msg);
}

char *send_mark(attrd_t *a)
{
    char *mark = g_strdup_printf("%s:%u", a->own_name, ++a->marks_sent);

    announce(a, mark);
    return mark;
}

void sync_later(attrd_t *a, const char *to)
{
    if (to == NULL) {
        a->sync_all = true;
    } else {
        g_ptr_array_add(a->sync_to, g_strdup(to));
    }
    if (!a->mark_under_way) {
        a->mark_under_way = true;
        g_free(send_mark(a));
    }
}

void note_mark(attrd_t *a, const peer_t *from, const xmlNode *msg)
{
    const char *id = xml_get(msg, "attr_mark");
    struct mark *mark = &a->marks[a->marks_seen % MARKS_MAX];

    if (id == NULL) {
        return;
    }
    g_free(mark->id);
    *mark = (struct mark){g_strdup(id), a->position};
    a->marks_seen++;
    if (!is_us(a, from)) {
        return;
    }
    settle_unknown(a, id);
    if (!a->mark_under_way) {
        return;
    }
    a->mark_under_way = false;
    if (a->sync_all) {
        send_snapshot(a, NULL, id);
    }
    for (guint i = 0; i < a->sync_to->len && !a->sync_all; i++) {
        send_snapshot(a, a->sync_to->pdata[i], id);
    }
    a->sync_all = false;
    g_ptr_array_set_size(a->sync_to, 0);
}

/* ---- being told ---- */

static gboolean clear_seen_value(gpointer key, gpointer data, gpointer arg)
{
    ((struct value *)data)->seen = false;
    return FALSE;
}

static gboolean clear_seen(gpointer key, gpointer data, gpointer arg)
{
    g_tree_foreach(((struct attribute *)data)->values, clear_seen_value, NULL);
    return FALSE;
}

static void tell_unseen(attrd_t *a, const struct origin *origin)
{
    struct sync sync = {.a = a, .msg = xml_new("attrd_peer_sync"), .writer = origin->from->name};

    xml_set(sync.msg, "task", "sync-response");
    xml_set(sync.msg, "attr_as_of", origin->mark);
    g_tree_foreach(a->attributes, sync_attribute, &sync);
    if (sync.writer != NULL && xml_first(sync.msg, NULL) != NULL) {
        log_debug("Telling all nodes values that the writer does not know");
        send_message(a, NULL, sync.msg);
    }
    xml_free(sync.msg);
}

static gboolean note_unseen(gpointer key, gpointer data, gpointer arg)
{
    const struct value *value = data;
    struct sync *sync = arg;
    bool is_newer = value->as_of > sync->as_of || value->confirmed_at > sync->as_of;

    if (!value->seen && !is_newer && !tells(sync, value)) {
        g_ptr_array_add(sync->gone, value->node);
    }
    return FALSE;
}

static gboolean drop_unseen_values(gpointer key, gpointer data, gpointer arg)
{
    struct attribute *attribute = data;
    struct sync *sync = arg;

    g_ptr_array_set_size(sync->gone, 0);
    g_tree_foreach(attribute->values, note_unseen, sync);
    for (guint i = 0; i < sync->gone->len; i++) {
        log_info("Dropping %s[%s], which the writer does not know", attribute->name,
                 (const char *)sync->gone->pdata[i]);
        g_tree_remove(attribute->values, sync->gone->pdata[i]);
    }
    return FALSE;
}

/* A value that the writer does not know and that nobody is to tell it is a left-over, such as from a
 * message that was under way when its node left. Were it true, its node would tell everybody now, as we do
 * with ours. If that node has done so since the mark, the writer has the value by now. */
static void drop_unseen(attrd_t *a, const struct origin *origin)
{
    struct sync sync = {
        .a = a, .gone = g_ptr_array_new(), .writer = origin->from->name, .as_of = origin->as_of};

    g_tree_foreach(a->attributes, drop_unseen_values, &sync);
    g_ptr_array_unref(sync.gone);
}

static void note_writer(attrd_t *a, const peer_t *from)
{
    if (attrd_is_writer(a) && !is_us(a, from)) {
        log_notice("Detected another attribute writer (%s), starting new election", from->name);
        election_vote(a->election);
    } else if (from->name != NULL && !same_name(a->writer, from->name)) {
        log_notice("Recorded new attribute writer: %s (was %s)", from->name,
                   a->writer != NULL ? a->writer : "unset");
        set_writer(a, from->name);
    }
}

void handle_sync(attrd_t *a, const peer_t *from, xmlNode *msg)
{
    const char *snapshot = xml_get(msg, "attr_snapshot");
    struct origin origin = {.from = from, .sync = true, .as_of = a->position};
    long long state = 0;
    bool writer = xml_get_int(msg, "attr_writer", &state) == 0 && state == ELECTION_WON;

    origin.mark = snapshot != NULL ? snapshot : xml_get(msg, "attr_as_of");
    if (origin.mark != NULL) {
        origin.as_of = mark_position(a, origin.mark);
    }
    if (writer) {
        note_writer(a, from);
    }
    if (is_us(a, from)) {
        return;
    }
    /* other managers do not say whether they list everything */
    bool list = writer && (snapshot != NULL || origin.mark == NULL);
    if (list) {
        a->foreign_writer = snapshot == NULL;
        g_tree_foreach(a->attributes, clear_seen, NULL);
    }
    apply_message(a, &origin, msg);
    if (list) {
        tell_unseen(a, &origin);
    }
    if (list && snapshot != NULL) {
        drop_unseen(a, &origin);
    }
    if (list && a->foreign_writer && a->awaits_writer && election_state(a->election) == ELECTION_START) {
        election_vote(a->election);     /* between generations the election decides who writes */
    }
    if (list) {
        now_informed(a);
    }
    if (list && snapshot != NULL) {
        a->ops->read_own(a->arg);   /* another writer may have written what all have dropped now */
    }
}
