/* Notices a resource that is active on several nodes and is no clone. It goes by the agents' results, so it
 * needs no DC of Quorate, and no recovery: multiple-active=block and maintenance have none. Pure. */
#include "config.h"
#include "tools/incidents/observer_parts.h"

#include "lib/common/config/history_entry.h"

#define JOINING_S 180 /* a node counts as a member before it has reported its history */

const xmlNode *observer_element_of(observer_t *o, const char *resource)
{
    o->configured = o->configured != NULL ? o->configured : configured_resources(o->configuration);
    return g_hash_table_lookup(o->configured, resource);
}

enum copies observer_copies_of(observer_t *o, const char *resource)
{
    const xmlNode *element = observer_element_of(o, resource);

    if (element == NULL) { /* a unique instance and a part of a bundle have names of their own */
        return is_configured(o->configured, resource) ? COPIES_ONE : COPIES_UNKNOWN;
    }
    const xmlNode *outer = xml_is(element->parent, "group") ? element->parent->parent : element->parent;

    return xml_is(outer, "resources") ? COPIES_ONE : COPIES_MANY;
}

/* When the agent last confirmed that it runs; 0 if it is stopped, has failed, or is leaving. */
static long long active_at(const xmlNode *history)
{
    struct history_entry latest = entry_latest(history);
    bool has_succeeded =
        latest.status == EXEC_DONE && (latest.rc == OCF_OK || latest.rc == OCF_RUNNING_PROMOTED);

    if (!has_succeeded || latest.task == TASK_MIGRATE_TO || entry_shows(&latest) < SHOWS_ACTIVE) {
        return 0;
    }
    return MAX(1, event_number(latest.xml, "last-rc-change"));
}

/* False: a node that may have it is still joining, and its history may be that of its previous life. */
static bool look_for_copies(observer_t *o, const xmlNode *cib, const char *resource)
{
    g_autoptr(GPtrArray) nodes = g_ptr_array_new();
    long long since = 0;

    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const char *node = text_or(xml_get(state, "uname"), xml_id(state));

        if (node == NULL || !observer_is_active(o, node, resource)) {
            continue;
        }
        if (!xml_get_true(state, "remote_node") && !same_text(xml_get(state, "join"), "member")) {
            return false;
        }
        const xmlNode *histories = xml_first(xml_first(state, "lrm"), "lrm_resources");
        long long at = active_at(xml_find(histories, "lrm_resource", "id", resource));

        if (at > 0) {
            g_ptr_array_add(nodes, (char *)node);
            since = MAX(since, at);
        }
    }
    if (nodes->len > 1 && since <= o->arrived_at && o->now < o->arrived_at + JOINING_S) {
        return false;
    }
    if (nodes->len > 1) {
        xmlNode *event = event_new("multiple", since, NULL, resource);
        g_autofree char *names = names_text(nodes);

        event_set_text(event, "nodes", names);
        observer_emit(o, event);
    }
    return true;
}

void observer_see_copies(observer_t *o, const xmlNode *cib)
{
    GHashTableIter iter;
    gpointer resource;

    for (g_hash_table_iter_init(&iter, o->doubled); g_hash_table_iter_next(&iter, &resource, NULL);) {
        if (observer_copies_of(o, resource) != COPIES_ONE || look_for_copies(o, cib, resource)) {
            g_hash_table_iter_remove(&iter);
        }
    }
}
