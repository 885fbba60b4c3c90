/* Who has changed the CIB, by the name under which the client connected (cib.md §8.1). Pure. */
#ifndef PCMK_CIB_CLIENTS_H
#define PCMK_CIB_CLIENTS_H

#include <glib.h>
#include <stdbool.h>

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

    return cib_is_daemon_name(name) || (name != NULL && g_strv_contains(commands, name));
}

#endif
