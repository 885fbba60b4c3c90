/* The XML results of crm_ticket (ticket_xml.h). */
#include "config.h"

#include "tools/cib/ticket_xml.h"
#include <glib.h>
#include "lib/common/table_order.h"
#include "lib/common/xml/xml.h"

static xmlNode *tickets_of(output_t *out)
{
    xmlNode *tickets = xml_first(out_xml_parent(out), "tickets");

    return tickets != NULL ? tickets : out_xml(out, "tickets", NULL);
}

static xmlNode *add_ticket(output_t *out, const char *id)
{
    xmlNode *ticket = xml_add(tickets_of(out), "ticket");

    xml_set(ticket, "id", id);
    return ticket;
}

/* In upstream's order, and as there without the time of expiry. An attribute that a user has called "status"
 * must not pass for the ticket's. */
static void add_other_attributes(xmlNode *ticket, const xmlNode *state)
{
    g_autoptr(GHashTable) names = g_hash_table_new(table_order_hash, g_str_equal);
    GHashTableIter iter;
    gpointer name;

    for (const xmlAttr *attribute = state->properties; attribute != NULL; attribute = attribute->next) {
        g_hash_table_add(names, (gpointer)attribute->name);
    }
    g_hash_table_iter_init(&iter, names);
    while (g_hash_table_iter_next(&iter, &name, NULL)) {
        if (xml_get(ticket, name) == NULL && !g_str_equal(name, "expires")) {
            xml_set(ticket, name, xml_get(state, name));
        }
    }
}

void ticket_xml_summary(output_t *out, const char *id, const xmlNode *state, const char *last_granted)
{
    if (out->kind != OUTPUT_XML) {
        return;
    }
    xmlNode *ticket = add_ticket(out, id);

    xml_set(ticket, "status", xml_get_true(state, "granted") ? "granted" : "revoked");
    xml_set(ticket, "standby", xml_get_true(state, "standby") ? "true" : "false");
    xml_set(ticket, "last-granted", last_granted);
    if (state != NULL) {
        add_other_attributes(ticket, state);
    }
}

void ticket_xml_states(output_t *out, const xmlNode *found)
{
    if (out->kind != OUTPUT_XML) {
        return;
    }
    xmlNode *tickets = tickets_of(out);

    if (xml_is(found, "ticket_state")) {
        xml_copy_attrs(xml_add(tickets, "ticket"), found);
    }
    xml_foreach(state, found, "ticket_state") {
        xml_copy_attrs(xml_add(tickets, "ticket"), state);
    }
}

/* The schema of the result wants each resource once. */
static void add_resource(xmlNode *resources, const char *id)
{
    if (id != NULL && xml_find(resources, "resource", "id", id) == NULL) {
        xml_set(xml_add(resources, "resource"), "id", id);
    }
}

void ticket_xml_constraints(output_t *out, const xmlNode *found)
{
    if (out->kind != OUTPUT_XML) {
        return;
    }
    xml_foreach(constraint, found, "rsc_ticket") {
        xml_add_copy(xml_add(add_ticket(out, xml_get(constraint, "ticket")), "constraints"), constraint);
    }
    xmlNode *resources = out_xml(out, "resources", NULL);

    xml_foreach(constraint, found, "rsc_ticket") {
        add_resource(resources, xml_get(constraint, "rsc"));
        xml_foreach(set, constraint, "resource_set") {
            xml_foreach(member, set, "resource_ref") {
                add_resource(resources, xml_id(member));
            }
        }
    }
}

void ticket_xml_attribute(output_t *out, const char *id, const char *name, const char *value)
{
    if (out->kind != OUTPUT_XML) {
        return;
    }
    xmlNode *attribute = xml_add(add_ticket(out, id), "attribute");

    xml_set(attribute, "name", name);
    xml_set(attribute, "value", value);
}
