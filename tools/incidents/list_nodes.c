/* The lines of an entry about nodes: their loss, fencing and return. Pure. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include <stdlib.h>

#include "pacemaker/common/text.h"

#define NOTICED_S 300 /* a loss is in the CIB at most so long after the controllers saw it */
#define CLOCKS_S 30   /* by which the times of two nodes in the CIB may differ */

/* For list_facts.c. Of several requests, the first one counts. */
static void keep_circumstances(xmlNode *trouble, const xmlNode *event)
{
    static const char *const names[] = {"asked", "shutdown", "remote"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        bool is_earlier = xml_get(event, names[i]) != NULL &&
                          event_number(event, names[i]) < event_number(trouble, names[i]);

        if (xml_get(trouble, names[i]) == NULL || is_earlier) {
            xml_set(trouble, names[i], xml_get(event, names[i]));
        }
    }
}

void list_add_loss(incident_list_t *list, const xmlNode *event)
{
    struct entry *e = entry_for(list, event, true);
    xmlNode *trouble = add_trouble(e, event, "lost", g_strdup_printf("%s was lost", text_of(event, "node")));

    keep_circumstances(trouble, event);
    xml_add_copy(e->node_events, event);
    list->loss = trouble;
    g_hash_table_insert(list->unfenced, g_strdup(text_of(event, "node")), e);
    if (xml_get_true(event, "locks") && e->locks == NULL) {
        e->locks = add_trouble(e, event, "locks",
                               g_strdup("file systems and volumes that use DLM wait for its fencing"));
    }
}

void list_add_membership(incident_list_t *list, const xmlNode *event)
{
    struct entry *unfenced = g_hash_table_lookup(list->unfenced, text_of(event, "node"));

    g_hash_table_remove(list->returned, text_of(event, "node"));
    if (unfenced != NULL && xml_is(event, "joined")) {
        g_hash_table_insert(list->returned, g_strdup(text_of(event, "node")), unfenced);
    }
    g_hash_table_remove(list->unfenced, text_of(event, "node"));
    add_trouble(entry_for(list, event, false), event, xml_name(event),
                g_strdup_printf("%s %s the cluster", text_of(event, "node"), xml_name(event)));
}

void list_add_no_quorum(incident_list_t *list, const xmlNode *event)
{
    add_trouble(entry_for(list, event, true), event, "no-quorum",
                g_strdup("this partition lost quorum; what another one did meanwhile may be missing here"));
}

/* To g_free(). */
static char *requester_text(const xmlNode *event)
{
    const char *client = xml_get(event, "client"); /* NAME.PID */

    if (client != NULL) {
        return g_strdup_printf(
            "; requested by %.*s on %s%s", (int)strcspn(client, "."), client, text_of(event, "origin"),
            g_str_has_prefix(client, "stonith-api.") ? " (the interface that DLM uses)" : "");
    }
    return g_strconcat(xml_get(event, "why") != NULL ? "; reason: " : "", text_of(event, "why"), NULL);
}

/* The fencer carries out the requests of several clients, such as DLM and the controller, or of two DCs, as
 * one. Its history has an entry for each, and they end together. */
static bool is_merged(const xmlNode *event, const xmlNode *earlier)
{
    static const char *const same[] = {"node", "action", "failed", "by"};
    bool asked_again =
        !xml_get_true(event, "failed") && event_number(event, "asked") != event_number(earlier, "asked");
    bool merged = earlier != NULL && llabs(event_number(event, "at") - event_number(earlier, "at")) <= 1 &&
                  (asked_again || !same_text(xml_get(event, "client"), xml_get(earlier, "client")));

    for (size_t i = 0; merged && i < G_N_ELEMENTS(same); i++) {
        merged = same_text(xml_get(event, same[i]), xml_get(earlier, same[i]));
    }
    return merged;
}

/* Each fencer has its own time for the end of a fencing, and a node that restarts gets one of them. */
static bool is_listed(const incident_list_t *list, const xmlNode *event)
{
    long long at = event_number(event, "at");

    for (unsigned i = list->entries->len; i > 0; i--) {
        const struct entry *e = list->entries->pdata[i - 1];

        if (at < e->at - CLOCKS_S || at > e->end + CLOCKS_S) {
            continue;
        }
        xml_foreach(trouble, e->xml, "trouble") {
            if (same_text(xml_get(trouble, "kind"), "fenced") && !xml_get_true(trouble, "unfencing") &&
                same_text(xml_get(trouble, "node"), xml_get(event, "node"))) {
                return true;
            }
        }
    }
    return false;
}

/* A node that is cut off takes the others for lost, and their services for down. If it is then fenced and
 * they are not, those services may never have stopped, and no start would end their outages. */
static void withdraw_view_of_others(incident_list_t *list, const xmlNode *own_fencing)
{
    GHashTableIter iter;
    gpointer node, value;

    for (g_hash_table_iter_init(&iter, list->unfenced); g_hash_table_iter_next(&iter, &node, &value);) {
        struct entry *e = value;
        bool came_before = e->at <= event_number(own_fencing, "at") + CLOCKS_S;

        if (came_before && !same_name(node, xml_get(own_fencing, "node"))) {
            list_withdraw_outages(list, e, node);
        }
    }
}

void list_add_fencing(incident_list_t *list, const xmlNode *event)
{
    bool failed = xml_get_true(event, "failed"), on = same_text(xml_get(event, "action"), "on");
    g_autofree char *requester = requester_text(event);

    if (xml_get_true(event, "own")) {
        withdraw_view_of_others(list, event);
    }
    if (is_merged(event, list->fencing)) {
        keep_circumstances(list->fenced, event);
        if (strstr(text_of(list->fenced, "text"), requester) == NULL) {
            xml_setf(list->fenced, "text", "%s%s", text_of(list->fenced, "text"), requester);
        }
        return;
    }
    if (xml_get_true(event, "late") && is_listed(list, event)) {
        return;
    }
    GString *text = g_string_new(text_of(event, "node"));

    g_string_append_printf(text, " %s %s", failed ? "could not be" : "was", on ? "unfenced" : "fenced");
    if (!on) {
        g_string_append_printf(text, " (%s)", text_of(event, "action"));
    }
    if (!failed && xml_get_true(event, "watchdog")) {
        g_string_append(text, " by its own watchdog (sbd)");
    } else if (!failed && xml_get(event, "by") != NULL) {
        g_string_append_printf(text, " by %s", xml_get(event, "by"));
    }
    if (xml_get(event, "reason") != NULL) {
        g_string_append_printf(text, ": %s", xml_get(event, "reason"));
    }
    g_string_append(text, requester);
    struct entry *e = entry_for(list, event, failed || !on);

    list->fenced = add_trouble(e, event, failed ? "fencing-failed" : "fenced", g_string_free(text, FALSE));
    keep_circumstances(list->fenced, event);
    if (!on) {
        xml_add_copy(e->node_events, event);
    }
    xml_set(list->fenced, "unfencing", on ? "true" : NULL);
    if (!failed && !on && same_text(xml_get(e->locks, "node"), xml_get(event, "node"))) {
        xml_setf(e->locks, "text", "file systems and volumes that use DLM waited %lld s for its fencing",
                 MAX(0, event_number(event, "at") - event_number(e->locks, "at")));
    }
    xml_free(list->fencing);
    list->fencing = xml_copy(event);
    if (!failed) {
        g_hash_table_remove(list->returned, text_of(event, "node"));
        g_hash_table_remove(list->unfenced, text_of(event, "node"));
    }
}

/* The loss of a DC reaches the CIB only after an election. The DC's note has the time when the controllers
 * saw it, and that is the same on every node. */
static void move_loss(struct entry *e, xmlNode *trouble, long long at)
{
    long long noticed = event_number(trouble, "at");
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, e->outages);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        struct outage *outage = value;

        if (outage->first != noticed || !same_text(outage->from, xml_get(trouble, "node"))) {
            continue;
        }
        if (outage->open && outage->since == noticed) {
            outage->since = at;
        } else {
            outage->seconds = MAX(0, outage->seconds + noticed - at);
        }
        outage->first = at;
    }
    xml_set_int(trouble, "at", at);
    e->at = e->at == noticed ? at : MIN(e->at, at);
}

void list_add_recovery(incident_list_t *list, const xmlNode *event)
{
    g_autofree char *text = g_strdup_printf("%s was lost", text_of(event, "node"));
    long long at = event_number(event, "at");

    for (unsigned i = list->entries->len; i > 0 && i + RECENT > list->entries->len; i--) {
        struct entry *e = list->entries->pdata[i - 1];
        xmlNode *trouble = g_hash_table_lookup(e->troubles, text);

        if (trouble != NULL && at <= e->end + CLOCKS_S && at >= event_number(trouble, "at") - NOTICED_S) {
            bool has_note = xml_find(e->node_events, "recovery", "node", text_of(event, "node")) != NULL;

            if (event_number(trouble, "count") == 1 && !has_note) { /* another note is of another loss */
                xml_add_copy(e->node_events, event);
                move_loss(e, trouble, at);
            }
            return;
        }
    }
    if (xml_get_true(event, "watched")) { /* the note is of a DC that was in another partition then */
        return;
    }
    list_add_loss(list, event);
    list->loss = NULL;
    list->last->remembered = event_number(event, "took") / 1000;
    list->last->unnoticed = event_number(event, "unnoticed");
}
