/* Requests of local clients (messaging.md §5.2, §5.3). */
#include "config.h"

#include <string.h>
#include <strings.h>
#include "pacemaker/attrd/attrd_private.h"
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"

#define PROTOCOL_CLEAR_FAILURE 2
#define PROTOCOL_BATCH 4

/* A request while it is processed. Its last message is held back to carry the sync point: whoever has
 * processed that one has processed all. */
struct request {
    attrd_t *a;
    xmlNode *last;
    crm_exit_t refusal;         /* of any part; CRM_EX_OK = none */
};

static void send_last(struct request *r)
{
    if (r->last != NULL) {
        send_message(r->a, NULL, r->last);
        g_clear_pointer(&r->last, xml_free);
    }
}

static void broadcast(struct request *r, const xmlNode *msg)
{
    send_last(r);
    r->last = xml_copy(msg);
}

/* Fill in the node and the arithmetic of one update; false when it cannot be done. */
static bool complete_update(struct request *r, xmlNode *update)
{
    const attrd_t *a = r->a;
    const char *name = xml_get(update, "attr_name"), *task = xml_get(update, "task");

    if (name == NULL) {
        log_err("Ignoring an update without attribute name or pattern");
        r->refusal = CRM_EX_INVALID_PARAM;
        return false;
    }
    if (xml_get(update, "attr_host") == NULL) {
        xml_set(update, "attr_host", a->own_name);
        xml_set_int(update, "attr_host_id", a->own_id);
    }
    if (task != NULL && strcmp(task, "update-delay") == 0 && attribute_find(a, name) == NULL) {
        log_err("Could not set the delay of %s: attribute does not exist", name);
        r->refusal = CRM_EX_NOSUCH;
        return false;
    }
    const char *text = xml_get(update, "attr_value");

    if (text != NULL) {
        char *expanded = expand_value(a, name, xml_get(update, "attr_host"), text);

        if (strcmp(expanded, text) != 0) {
            log_info("Expanded %s=%s to %s", name, text, value_shown(name, expanded));
            xml_set(update, "attr_value", expanded);
        }
        g_free(expanded);
    }
    return true;
}

/* as_it_is: an update without a node is for all nodes, not for this one. */
static void update_matching(struct request *r, const xmlNode *update, const char *pattern, bool as_it_is)
{
    GPtrArray *names = attributes_matching(r->a, pattern);

    if (names == NULL) {
        log_err("Ignoring an update with invalid pattern '%s'", pattern);
        r->refusal = CRM_EX_INVALID_PARAM;
        return;
    }
    for (guint i = 0; i < names->len; i++) {
        XML_AUTO xmlNode *match = xml_copy(update);

        xml_set(match, "attr_name", names->pdata[i]);
        if (as_it_is || complete_update(r, match)) {
            broadcast(r, match);
        }
    }
    g_ptr_array_free(names, TRUE);
}

static bool has_pattern(const xmlNode *update)
{
    return xml_get(update, "attr_name") == NULL && xml_get(update, "attr_regex") != NULL;
}

static void update_single(struct request *r, xmlNode *update)
{
    if (has_pattern(update)) {
        update_matching(r, update, xml_get(update, "attr_regex"), false);
    } else if (complete_update(r, update)) {
        broadcast(r, update);
    }
}

static void update_batch(struct request *r, xmlNode *request)
{
    bool whole = r->a->minimum_protocol >= PROTOCOL_BATCH;
    xmlNode *next = NULL;

    xml_foreach(part, request, "op") {
        whole = whole && !has_pattern(part);
    }
    for (xmlNode *part = xml_first(request, "op"); part != NULL; part = next) {
        const char *task = xml_get(part, "task");

        next = xml_next(part, "op");
        xml_set(part, "task", task != NULL ? NULL : xml_get(request, "task"));
        if (!whole) {
            XML_AUTO xmlNode *single = xml_copy(part);

            for (const xmlAttr *attr = request->properties; attr != NULL; attr = attr->next) {
                if (xml_get(single, (const char *)attr->name) == NULL) {
                    xml_set(single, (const char *)attr->name, xml_get(request, (const char *)attr->name));
                }
            }
            update_single(r, single);
        } else if (!complete_update(r, part)) {
            xml_free(part);
        }
    }
    if (whole && xml_first(request, "op") != NULL) {
        broadcast(r, request);
    }
}

static void clear_failure(struct request *r, xmlNode *request)
{
    if (r->a->minimum_protocol >= PROTOCOL_CLEAR_FAILURE) {
        broadcast(r, request);
        return;
    }
    /* older managers only know updates */
    char *pattern =
        failure_pattern(xml_get(request, "attr_resource"), xml_get(request, "attr_clear_operation"),
                        xml_get(request, "attr_clear_interval"));

    xml_set(request, "task", "update");
    xml_set(request, "attr_regex", pattern);
    xml_unset(request, "attr_name");
    xml_unset(request, "attr_value");
    update_matching(r, request, pattern, true);
    g_free(pattern);
}

/* The widest sync point of a request and its parts. Peers get only what wait_for() adds. */
static enum sync_point take_sync_point(xmlNode *element)
{
    const char *text = xml_get(element, "attr_sync_point");
    enum sync_point point = g_strcmp0(text, "cluster") == 0 ? SYNC_CLUSTER
                            : g_strcmp0(text, "local") == 0 ? SYNC_LOCAL
                                                            : SYNC_NONE;

    xml_unset(element, "attr_sync_point");
    xml_unset(element, "call-id");
    xml_unset(element, "confirm");
    xml_foreach(part, element, "op") {
        enum sync_point inner = take_sync_point(part);

        point = MAX(point, inner);
    }
    return point;
}

/* Only a client that waits learns of a refusal: to others the acknowledgement means "received". */
static void change(attrd_t *a, xmlNode *request, enum sync_point point, struct attrd_answer *answer)
{
    struct request r = {.a = a};

    if (point != SYNC_NONE && a->waits->len >= ATTRD_WAITS_MAX) {
        log_err("Refusing an update with a sync point: %u are waiting already", ATTRD_WAITS_MAX);
        r.refusal = CRM_EX_UNAVAILABLE;
    } else if (strcmp(xml_get(request, "task"), "clear-failure") == 0) {
        clear_failure(&r, request);
    } else if (xml_first(request, "op") != NULL) {
        update_batch(&r, request);
    } else {
        update_single(&r, request);
    }
    if (point != SYNC_NONE && r.refusal != CRM_EX_OK) {
        answer->status = r.refusal;
    } else if (point != SYNC_NONE && r.last != NULL) {
        answer->kind = ATTRD_ANSWER_LATER;
        answer->call = wait_for(a, point, r.last);
    }
    send_last(&r);
}

static void peer_remove(attrd_t *a, xmlNode *request)
{
    long long id = 0;

    if (xml_get(request, "attr_host") == NULL && xml_get_int(request, "attr_host_id", &id) == 0 && id > 0 &&
        id <= UINT32_MAX) {
        const peer_t *peer = peers_find(a->peers, (uint32_t)id, NULL);

        xml_set(request, "attr_host", peer != NULL ? peer->name : NULL);
    }
    if (xml_get(request, "attr_host") == NULL) {
        log_info("Ignoring a request to remove an unspecified node");
        return;
    }
    send_message(a, NULL, request);
}

static void add_value(xmlNode *reply, const char *node, const char *text)
{
    xmlNode *entry = xml_add(reply, "node");

    xml_set(entry, "attr_host", node);
    xml_set(entry, "attr_value", text);
}

static gboolean add_each(gpointer key, gpointer data, gpointer reply)
{
    const struct value *value = data;

    add_value(reply, value->node, value->current);
    return FALSE;
}

static xmlNode *query(attrd_t *a, const xmlNode *request)
{
    const char *name = xml_get(request, "attr_name"), *node = xml_get(request, "attr_host");
    const struct attribute *attribute = attribute_find(a, name);
    xmlNode *reply = xml_new("build_query_reply");

    xml_set(reply, "t", "attrd");
    xml_set(reply, "subt", "query");
    xml_set(reply, "attr_version", ATTRD_PROTOCOL_VERSION);
    if (attribute == NULL) {
        return reply;
    }
    xml_set(reply, "attr_name", name);
    if (node == NULL) {
        g_tree_foreach(attribute->values, add_each, reply);
        return reply;
    }
    if (strcasecmp(node, "localhost") == 0) {
        node = a->own_name;
    }
    const struct value *value = value_find(attribute, node);

    add_value(reply, node, value != NULL ? value->current : NULL);
    return reply;
}

void attrd_request(attrd_t *a, xmlNode *request, struct attrd_answer *answer)
{
    const char *task = xml_get(request, "task");
    enum sync_point point = take_sync_point(request);

    attrd_check(a);
    *answer = (struct attrd_answer){.kind = ATTRD_ANSWER_ACK, .status = CRM_EX_INDETERMINATE};
    if (task == NULL) {
        answer->kind = ATTRD_ANSWER_NONE;
    } else if (strcmp(task, "update") == 0 || strcmp(task, "update-both") == 0 ||
               strcmp(task, "update-delay") == 0) {
        answer->kind = ATTRD_ANSWER_ACK_ALWAYS;
        change(a, request, point, answer);
    } else if (strcmp(task, "clear-failure") == 0) {
        change(a, request, point, answer);
    } else if (strcmp(task, "peer-remove") == 0) {
        peer_remove(a, request);
    } else if (strcmp(task, "refresh") == 0 && xml_get_true(request, "attr_keep_delays")) {
        restore_attributes(a);
    } else if (strcmp(task, "refresh") == 0) {
        log_info("Updating all attributes");
        write_attributes(a, true, true);
    } else if (strcmp(task, "query") == 0 && xml_get(request, "attr_name") != NULL) {
        answer->kind = ATTRD_ANSWER_REPLY;
        answer->reply = query(a, request);
    } else {
        log_info("Ignoring unknown request %s", task);
        answer->kind = ATTRD_ANSWER_NONE;
    }
}
