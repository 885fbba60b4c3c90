/* An entry of the fencing history, as attributes of the fencer's messages (fencer.md §10). Pure. */
#include "config.h"
#include "stonithd/client/stonith_client.h"

#include "pacemaker/common/xml/xml.h"

#define TEXT_MAX 200 /* characters: the whole history travels in one message */

static void take_text(char **kept, const char *text)
{
    if (*kept == NULL && text != NULL) {
        *kept = g_utf8_substring(text, 0, MIN(g_utf8_strlen(text, -1), TEXT_MAX));
    }
}

void fence_grounds_from_xml(const xmlNode *node, fence_grounds_t *grounds)
{
    take_text(&grounds->why, xml_get(node, "st_why"));
    take_text(&grounds->relayed_for, xml_get(node, "st_relayed_for"));
    if (grounds->asked == 0) {
        (void)xml_get_int(node, "st_asked", &grounds->asked);
    }
    grounds->by_watchdog = grounds->by_watchdog || xml_get_true(node, "st_by_watchdog");
}

void fence_grounds_to_xml(xmlNode *node, const fence_grounds_t *grounds)
{
    xml_set(node, "st_why", grounds->why);
    xml_set(node, "st_relayed_for", grounds->relayed_for);
    if (grounds->asked > 0) {
        xml_set_int(node, "st_asked", grounds->asked);
    }
    xml_set(node, "st_by_watchdog", grounds->by_watchdog ? "true" : NULL);
}

void fence_grounds_clear(fence_grounds_t *grounds)
{
    g_free(grounds->why);
    g_free(grounds->relayed_for);
    *grounds = (fence_grounds_t){0};
}

static void history_free(gpointer data)
{
    stonith_history_t *event = data;

    g_free(event->target);
    g_free(event->action);
    g_free(event->origin);
    g_free(event->delegate);
    g_free(event->client);
    fence_result_clear(&event->result);
    fence_grounds_clear(&event->grounds);
    g_free(event);
}

static char *get_copy(const xmlNode *node, const char *name)
{
    const char *value = xml_get(node, name);
    return g_strdup(value);
}

static stonith_history_t *history_event(const xmlNode *node)
{
    stonith_history_t *event = g_malloc0(sizeof(*event));
    long long number = 0;

    event->target = get_copy(node, "st_target");
    event->action = get_copy(node, "st_device_action");
    event->origin = get_copy(node, "st_origin");
    event->delegate = get_copy(node, "st_delegate");
    event->client = get_copy(node, "st_clientname");
    (void)xml_get_int(node, "st_date", &event->completed);
    event->completed_nsec = xml_get_int(node, "st_date_nsec", &number) == 0 ? (long)number : 0;
    event->state = xml_get_int(node, "st_state", &number) == 0 ? (int)number : FENCING_FAILED;
    fence_result_from_xml(node, &event->result);
    fence_grounds_from_xml(node, &event->grounds);
    return event;
}

GPtrArray *stonith_history_from_xml(const xmlNode *history)
{
    GPtrArray *list = g_ptr_array_new_with_free_func(history_free);

    xml_foreach(node, history, NULL) {
        g_ptr_array_add(list, history_event(node));
    }
    return list;
}
