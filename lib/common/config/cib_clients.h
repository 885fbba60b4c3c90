/* Who has changed the CIB, by the name under which the client connected (cib.md §8.1). Pure. */
#ifndef PCMK_CIB_CLIENTS_H
#define PCMK_CIB_CLIENTS_H

#include <glib.h>
#include <stdbool.h>
#include <string.h>
#include "lib/common/xml/xml.h"

/* "cibadmin --update-status", with which pcs changes a parameter together with its recorded digests. */
#define CIB_CLIENT_OF_STATUS "cibadmin_status"

/* One of the cluster's own daemons. */
static inline bool cib_is_daemon_name(const char *name)
{
    static const char *const names[] = {
        "crmd",
        "stonithd",
        "stonith-ng",
        "attrd",
        "cib",
        "pacemakerd",
        "dc",
        "tengine",
        "lrmd",
        "pacemaker-controld",
        "pacemaker-fenced",
        "pacemaker-attrd",
        "pacemaker-based",
        "pacemaker-execd",
        NULL,
    };

    return name != NULL && g_strv_contains(names, name);
}

/* A daemon, or a command that leaves the nodes and status sections as the daemons need them. After an edit of
 * these sections by any other client, such as cibadmin, the daemons write their parts again. */
static inline bool cib_is_trusted_name(const char *name)
{
    static const char *const commands[] = {
        "attrd_updater", "crm_attribute", "crm_node", "crm_resource", "crm_ticket", NULL,
    };

    return cib_is_daemon_name(name) || g_strcmp0(name, CIB_CLIENT_OF_STATUS) == 0 ||
           (name != NULL && g_strv_contains(commands, name));
}

/* That makes the scheduler run the monitor again, which quorate-roll relies on. A join would only bring the
 * old result back. The ids of all other entries end with the interval 0. */
static inline bool cib_change_drops_monitor(const xmlNode *change, const char *path)
{
    return g_strcmp0(xml_get(change, "operation"), "delete") == 0 && strstr(path, "/lrm_rsc_op[") != NULL &&
           !g_str_has_suffix(path, "_0']");
}

/* As "pcs node standby" makes them. It gives a remote node an entry for that. */
static inline bool cib_change_is_of_attributes(const xmlNode *change, const char *path)
{
    static const char *const sets[] = {"instance_attributes", "utilization", "transient_attributes"};
    bool creates = g_strcmp0(xml_get(change, "operation"), "create") == 0;
    const xmlNode *created = creates ? xml_first(change, NULL) : NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(sets); i++) {
        g_autofree char *step = g_strconcat("]/", sets[i], NULL);

        if (strstr(path, step) != NULL || xml_is(created, sets[i])) {
            return true;
        }
    }
    return xml_is(created, "node") && g_strcmp0(xml_get(created, "type"), "remote") == 0;
}

/* Whether a notification of a change tells of such an edit. A replacement has a notification of its own. */
static inline bool cib_edit_needs_repair(const xmlNode *notification, const xmlNode *patch)
{
    const char *op = xml_get(notification, "cib_op");

    if (cib_is_trusted_name(xml_get(notification, "cib_clientname")) || g_strcmp0(op, "cib_replace") == 0 ||
        g_strcmp0(op, "cib_erase") == 0) {
        return false;
    }
    xml_foreach(change, patch, "change") {
        const char *path = xml_get(change, "path");

        if (path != NULL && !cib_change_drops_monitor(change, path) &&
            !cib_change_is_of_attributes(change, path) &&
            (g_str_has_prefix(path, "/cib/status") || g_str_has_prefix(path, "/cib/configuration/nodes"))) {
            return true;
        }
    }
    return false;
}

#endif
