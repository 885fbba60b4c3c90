/* What Quorate adds to an entry of the fencing history (fencer.md §10). Pure. */
#include "config.h"
#include "stonithd/client/fence_message.h"

#include "lib/common/xml/xml.h"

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
    take_text(&grounds->passed_over, xml_get(node, "st_passed_over"));
    if (grounds->asked == 0) {
        (void)xml_get_int(node, "st_asked", &grounds->asked);
    }
    grounds->by_watchdog = grounds->by_watchdog || xml_get_true(node, "st_by_watchdog");
    grounds->by_disk = grounds->by_disk || xml_get_true(node, "st_by_disk");
}

void fence_grounds_to_xml(xmlNode *node, const fence_grounds_t *grounds)
{
    xml_set(node, "st_why", grounds->why);
    xml_set(node, "st_relayed_for", grounds->relayed_for);
    xml_set(node, "st_passed_over", grounds->passed_over);
    if (grounds->asked > 0) {
        xml_set_int(node, "st_asked", grounds->asked);
    }
    xml_set(node, "st_by_watchdog", grounds->by_watchdog ? "true" : NULL);
    xml_set(node, "st_by_disk", grounds->by_disk ? "true" : NULL);
}

void fence_grounds_clear(fence_grounds_t *grounds)
{
    g_free(grounds->why);
    g_free(grounds->relayed_for);
    g_free(grounds->passed_over);
    *grounds = (fence_grounds_t){0};
}

void fence_grounds_complete(fence_grounds_t *grounds, const fence_grounds_t *more)
{
    take_text(&grounds->why, more->why);
    take_text(&grounds->relayed_for, more->relayed_for);
    take_text(&grounds->passed_over, more->passed_over);
    grounds->asked = grounds->asked != 0 ? grounds->asked : more->asked;
    grounds->by_watchdog = grounds->by_watchdog || more->by_watchdog;
    grounds->by_disk = grounds->by_disk || more->by_disk;
}
