/* Writing attributes to the CIB (messaging.md §5.8). */
#include "config.h"

#include <errno.h>
#include <string.h>
#include "pacemaker/attrd/attrd_private.h"
#include "lib/common/log.h"
#include "lib/common/must_hold.h"
#include "lib/common/results.h"
#include "lib/common/xml/xml.h"

#define RETRY_MS 2000

/* An attribute's write while it is put together. */
struct writing {
    attrd_t *a;
    struct attribute *attribute;
    xmlNode *update;
    GString *removal;           /* XPath of the values that are unset */
    unsigned values, private_values;
};

/* XML 1.0, productions 4 and 4a */
static bool is_name_character(gunichar c, bool first)
{
    static const struct {
        gunichar low, high;
        bool first;
    } ranges[] = {
        {'A', 'Z', true},       {'a', 'z', true},        {'_', '_', true},       {'0', '9', false},
        {'-', '.', false},      {0xB7, 0xB7, false},     {0xC0, 0xD6, true},     {0xD8, 0xF6, true},
        {0xF8, 0x2FF, true},    {0x300, 0x36F, false},   {0x370, 0x37D, true},   {0x37F, 0x1FFF, true},
        {0x200C, 0x200D, true}, {0x203F, 0x2040, false}, {0x2070, 0x218F, true}, {0x2C00, 0x2FEF, true},
        {0x3001, 0xD7FF, true}, {0xF900, 0xFDCF, true},  {0xFDF0, 0xFFFD, true}, {0x10000, 0xEFFFF, true},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(ranges); i++) {
        if (c >= ranges[i].low && c <= ranges[i].high) {
            return ranges[i].first || !first;
        }
    }
    return false;
}

/* Pacemaker 2.1.5 replaces only ':' and '#' in an id. Pacemaker 3.0 makes an XML name of it (as_name), which
 * gives "a b" and "a/b" the same id; Quorate does so only in its company. */
static char *sanitized(char *id, bool as_name)
{
    char *c = as_name ? id : g_strdelimit(id, ":#", '.');

    while (as_name && *c != '\0') {
        gunichar letter = g_utf8_get_char_validated(c, -1);
        size_t size = g_unichar_validate(letter) ? (size_t)(g_utf8_next_char(c) - c) : 1;

        if (!is_name_character(letter, c == id)) {
            memset(c, c == id ? '_' : '.', size);
        }
        c += size;
    }
    return id;
}

/* The id that was given, else PREFIX-NAME. */
static char *make_id(const char *given, const char *prefix, const char *name, bool as_name)
{
    return sanitized(given != NULL ? g_strdup(given) : g_strdup_printf("%s-%s", prefix, name), as_name);
}

bool is_usual_id(const char *id, const char *prefix, const char *name)
{
    g_autofree char *plain = make_id(NULL, prefix, name, false);
    g_autofree char *as_name = make_id(NULL, prefix, name, true);

    return strcmp(id, plain) == 0 || strcmp(id, as_name) == 0;
}

/* XPath has no escapes: an apostrophe needs the other kind of quotes. */
char *xpath_literal(const char *text)
{
    if (strchr(text, '\'') == NULL) {
        return g_strdup_printf("'%s'", text);
    }
    g_auto(GStrv) parts = g_strsplit(text, "'", -1);
    g_autofree char *joined = g_strjoinv("',\"'\",'", parts);

    return g_strdup_printf("concat('%s')", joined);
}

/* The pair is found by its name, and in a set of either type: writers of other generations may have given it
 * another id, or put it into the other set. kept: the id of a pair that stays, or NULL. */
static void add_removal(struct writing *w, const char *uuid, const char *set, const char *kept)
{
    g_autofree char *node = xpath_literal(uuid);
    g_autofree char *set_id = xpath_literal(set);
    g_autofree char *name = xpath_literal(w->attribute->name);
    g_autofree char *kept_id = kept != NULL ? xpath_literal(kept) : NULL;

    g_string_append_printf(w->removal,
                           "%s/cib/status/node_state[@id=%s]/transient_attributes/*[@id=%s]/nvpair[@name=%s]",
                           w->removal->len > 0 ? "|" : "", node, set_id, name);
    if (kept_id != NULL) {
        g_string_append_printf(w->removal, "[@id!=%s]", kept_id);
    }
}

static void add_update(struct writing *w, const char *uuid, const char *text)
{
    const struct attribute *attribute = w->attribute;
    bool as_name = w->a->name_ids;
    g_autofree char *set = make_id(attribute->set, "status", uuid, as_name);
    g_autofree char *key = make_id(attribute->key, set, attribute->name, as_name);
    g_autofree char *other_set = make_id(attribute->set, "status", uuid, !as_name);
    g_autofree char *other_key = make_id(attribute->key, set, attribute->name, !as_name);

    /* What another writer left under the other ids could hide the value. */
    if (strcmp(set, other_set) != 0) {
        add_removal(w, uuid, other_set, NULL);
    }
    if (text == NULL) {
        add_removal(w, uuid, set, NULL);
        return;
    }
    if (strcmp(key, other_key) != 0) {
        add_removal(w, uuid, set, key);
    }
    xmlNode *node = xml_add(w->update, "node_state");

    xml_set(node, "id", uuid);
    node = xml_add(node, "transient_attributes");
    xml_set(node, "id", uuid);
    node = xml_add(node, attribute->utilization ? "utilization" : "instance_attributes");
    xml_set(node, "id", set);
    node = xml_add(node, "nvpair");
    xml_set(node, "id", key);
    xml_set(node, "name", attribute->name);
    xml_set(node, "value", text);
}

static gboolean collect(gpointer key, gpointer data, gpointer arg)
{
    struct value *value = data;
    struct writing *w = arg;
    const peer_t *peer = value->remote ? peers_find_remote(w->a->peers, value->node)
                                       : peers_find(w->a->peers, value->node_id, value->node);

    if (peer == NULL) {
        /* the update did not say that it is a remote node (a client there, for example) */
        peer = peers_find_remote(w->a->peers, value->node);
    }
    if (peer != NULL && peer->id != 0 && value->node_id == 0) {
        value->node_id = peer->id;
    }
    if (w->attribute->private) {
        w->private_values++;
        return FALSE;
    }
    if (peer == NULL || peer->uuid == NULL) {
        w->attribute->unknown_uuid = true;
        log_notice("Cannot update %s[%s]=%s because its node is not known yet", w->attribute->name,
                   value->node, value_shown(w->attribute->name, value->current));
        return FALSE;
    }
    add_update(w, peer->uuid, value->current);
    g_free(value->requested);
    value->requested = g_strdup(value->current);
    w->values++;
    return FALSE;
}

/* Values of nodes that began a new life, and of remote nodes that are down. */
static gboolean collect_ended(gpointer key, gpointer data, gpointer arg)
{
    const struct value *value = data;
    struct writing *w = arg;
    const peer_t *peer = value->remote ? NULL : peers_find(w->a->peers, value->node_id, value->node);
    const char *uuid = value->remote ? value->node : peer != NULL ? peer->uuid : NULL;

    if (value->ended && uuid != NULL && value_find(w->attribute, value->node) == NULL) {
        add_update(w, uuid, NULL);
        w->values++;
    }
    return FALSE;
}

static gboolean note_ended(gpointer key, gpointer data, gpointer names)
{
    if (((struct value *)data)->ended) {
        g_ptr_array_add(names, key);
    }
    return FALSE;
}

static void forget_ended(struct attribute *attribute)
{
    GPtrArray *names = g_ptr_array_new();

    g_tree_foreach(attribute->left, note_ended, names);
    for (guint i = 0; i < names->len; i++) {
        g_tree_remove(attribute->left, names->pdata[i]);
    }
    g_ptr_array_unref(names);
}

static gboolean raise_alert(gpointer key, gpointer data, gpointer arg)
{
    const struct value *value = data;
    const struct writing *w = arg;

    if (w->a->ops->alert != NULL) {
        w->a->ops->alert(w->a->arg, value->node, value->node_id, w->attribute->name, value->current);
    }
    return FALSE;
}

static void arm(attrd_t *a, struct attribute *attribute, unsigned ms, bool retry)
{
    attribute->timer_running = true;
    attribute->retry_timer = retry;
    a->ops->arm(a->arg, attribute->name, ms);
}

static void stop_timer(attrd_t *a, struct attribute *attribute)
{
    if (attribute->timer_running) {
        a->ops->cancel(a->arg, attribute->name);
        attribute->timer_running = attribute->retry_timer = false;
    }
}

/* Try again after the dampening, or soon. */
static void retry_later(attrd_t *a, struct attribute *attribute)
{
    attribute->changed = true;
    arm(a, attribute, attribute->dampening > 0 ? attribute->dampening : RETRY_MS, attribute->dampening == 0);
}

static bool must_wait(attrd_t *a, struct attribute *attribute, bool ignore_delay)
{
    if (attribute->private) {
        return false;
    }
    if (attribute->call > 0 && attribute->call < a->last_call_done) {
        log_info("CIB update %d of %s is considered lost", attribute->call, attribute->name);
        attribute->call = 0;
    }
    if (attribute->call > 0) {
        log_info("Write of %s is delayed: update %d is in progress", attribute->name, attribute->call);
        /* also when no value is new: the CIB that took the update may have been replaced since */
        attribute->changed = true;
        return true;
    }
    if (attribute->timer_running && ignore_delay) {
        stop_timer(a, attribute);
    }
    return attribute->timer_running;
}

/* A deletion, a modification, or both: the one request that could do both is not known to Pacemaker 3.0.
 * Returns the number of the last call, or a negative errno. */
static int send_requests(const struct writing *w)
{
    const attrd_t *a = w->a;
    struct attribute *attribute = w->attribute;
    int call = 0;

    attribute->removal_call = attribute->removal_rc = 0;
    if (w->removal->len > 0) {
        call = a->ops->remove(a->arg, attribute->name, w->removal->str, attribute->user);
    }
    if (call < 0 || xml_first(w->update, NULL) == NULL) {
        return call;
    }
    attribute->removal_call = call;
    return a->ops->write(a->arg, attribute->name, w->update, attribute->user);
}

static struct writing writing_begin(attrd_t *a, struct attribute *attribute)
{
    return (struct writing){
        .a = a, .attribute = attribute, .update = xml_new("status"), .removal = g_string_new("")};
}

/* Whether a request has gone to the CIB. */
static bool writing_end(struct writing *w)
{
    struct attribute *attribute = w->attribute;
    int call = 0;

    if (w->values > 0) {
        must_hold(!attribute->private, "the private attribute %s goes to the CIB", attribute->name);
        call = send_requests(w);
        if (call > 0) {
            attribute->call = call;
            log_info("Sent CIB request %d with %u change%s for %s | set=%s", call, w->values,
                     w->values == 1 ? "" : "s", attribute->name,
                     attribute->set != NULL ? attribute->set : "none");
        } else {
            log_err("Could not send the CIB request for %s: %s", attribute->name, pcmk_strerror(call));
            retry_later(w->a, attribute);
        }
    }
    xml_free(w->update);
    g_string_free(w->removal, TRUE);
    return call > 0;
}

void write_attribute(attrd_t *a, struct attribute *attribute, bool ignore_delay)
{
    if (must_wait(a, attribute, ignore_delay)) {
        return;
    }
    struct writing w = writing_begin(a, attribute);

    attribute->changed = attribute->unknown_uuid = attribute->force_write = false;
    g_tree_foreach(attribute->values, collect, &w);
    if (!attribute->private) {
        g_tree_foreach(attribute->left, collect_ended, &w);
    }
    forget_ended(attribute);
    if (w.private_values > 0) {
        log_info("Processed %u private change%s for %s | set=%s", w.private_values,
                 w.private_values == 1 ? "" : "s", attribute->name,
                 attribute->set != NULL ? attribute->set : "none");
    }
    if (writing_end(&w)) {
        g_tree_foreach(attribute->values, raise_alert, &w);
    }
}

/* The CIB may have lost this node's value, so that cannot wait. A change on another node may yet be undone
 * within the delay, and has to. */
void restore_value(attrd_t *a, struct attribute *attribute, const char *node)
{
    struct value *value = value_find(attribute, node);

    if (!attribute->timer_running || attribute->retry_timer) {
        write_attribute(a, attribute, true);
    } else if (value != NULL && attribute->call == 0) {
        struct writing w = writing_begin(a, attribute);

        collect(NULL, value, &w);
        writing_end(&w);
    }
}

static gboolean restore_own_value(gpointer key, gpointer attribute, gpointer arg)
{
    attrd_t *a = arg;

    if (((struct attribute *)attribute)->timer_running) {
        restore_value(a, attribute, a->own_name);
    }
    return FALSE;
}

void restore_attributes(attrd_t *a)
{
    write_attributes(a, true, false);
    g_tree_foreach(a->attributes, restore_own_value, a);
}

struct all {
    attrd_t *a;
    bool all, ignore_delay;
    bool left_out;              /* a deleted attribute was */
};

static gboolean write_one(gpointer key, gpointer data, gpointer arg)
{
    struct attribute *attribute = data;
    struct all *what = arg;

    if (!what->all && attribute->unknown_uuid) {
        attribute->changed = true;
    }
    if (!what->all && !attribute->changed && !attribute->force_write) {
        return FALSE;
    }
    if (is_deleted(attribute)) {
        attribute->changed = attribute->force_write = false;
        forget_ended(attribute);
        what->left_out = what->left_out || !attribute->private;
    } else {
        write_attribute(what->a, attribute, what->ignore_delay || attribute->force_write);
    }
    return FALSE;
}

void write_attributes(attrd_t *a, bool all, bool ignore_delay)
{
    struct all what = {.a = a, .all = all, .ignore_delay = ignore_delay};

    log_debug("Writing out %s attributes", all ? "all" : "changed");
    g_tree_foreach(a->attributes, write_one, &what);
    if (what.left_out) {
        look_for_deleted(a);
    }
}

void write_or_elect(attrd_t *a, struct attribute *attribute)
{
    if (attrd_is_writer(a)) {
        write_attribute(a, attribute, false);
    } else {
        elect_if_needed(a);
    }
}

void attrd_timer_expired(attrd_t *a, const char *name)
{
    struct attribute *attribute = attribute_find(a, name);

    attrd_check(a);
    if (attribute != NULL && attribute->timer_running) {
        attribute->timer_running = attribute->retry_timer = false;
        log_debug("Dampen interval expired for %s", name);
        write_or_elect(a, attribute);
    }
}

void attrd_written(attrd_t *a, const char *name, int call, int rc)
{
    struct attribute *attribute = attribute_find(a, name);

    attrd_check(a);
    if (name == NULL) {
        node_erased(a, call, rc);
    } else if (attribute != NULL && attribute->removal_call == call) {
        attribute->removal_rc = rc;
    }
    if (attribute == NULL || attribute->call != call) {
        return;
    }
    rc = rc != 0 ? rc : attribute->removal_rc;
    attribute->call = 0;
    if (rc == 0) {
        a->last_call_done = call;
        if (attribute->retry_timer) {
            stop_timer(a, attribute);
        }
        log_info("CIB update %d result for %s: OK", call, name);
    } else {
        log_warn("CIB update %d result for %s: %s", call, name, pcmk_strerror(rc));
        attribute->changed = true;
    }
    /* also when another is the writer now: ours may have undone what it wrote meanwhile */
    if (!attribute->changed || (rc != 0 && !attrd_is_writer(a))) {
        return;
    }
    if (rc == 0) {
        write_attribute(a, attribute, false);
    } else {
        retry_later(a, attribute);
    }
}

void attrd_cib_replaced(attrd_t *a)
{
    if (!a->shutdown_requested && attrd_is_writer(a)) {
        log_notice("Updating all attributes after an edit of the CIB from outside");
        write_attributes(a, true, false);
    }
}
