/* The record of what was left running on a node with sbd (doc/design/fencing.md). It is one permanent node
 * attribute for each resource, so it outlasts a restart of all nodes:
 *
 *   left-running-db         = Promoted     db was promoted on this node
 *   left-running-web#inner  = Started      web ran in the guest node inner, which this node had connected
 *
 * One more attribute, left-running-#configured, lists the primitives and bundles that existed then.
 *
 * A fencing action has its target's attributes as XML attributes, but leaves out names with '#' or ':'. */
#ifndef PCMK_LEFT_RUNNING_H
#define PCMK_LEFT_RUNNING_H

#include <glib.h>
#include <stdbool.h>
#include <string.h>

#include "lib/common/config/node_records.h"

#define LEFT_RUNNING_CONFIGURED LEFT_RUNNING_PREFIX "#configured"

/* The paths of these attributes below a node's entry. */
#define LEFT_RUNNING_PAIRS "instance_attributes/nvpair[starts-with(@name,'" LEFT_RUNNING_PREFIX "')]"

/* Whether the attribute names a resource. */
static inline bool left_running_is(const char *attribute)
{
    return attribute != NULL && g_str_has_prefix(attribute, LEFT_RUNNING_PREFIX) &&
           strcmp(attribute, LEFT_RUNNING_CONFIGURED) != 0;
}

/* configured: the value of LEFT_RUNNING_CONFIGURED, or NULL. */
static inline bool left_running_lists(const char *configured, const char *id)
{
    size_t length = strlen(id);

    for (const char *at = configured; at != NULL && (at = strstr(at, id)) != NULL && *at != '\0'; at++) {
        if ((at == configured || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0')) {
            return true;
        }
    }
    return false;
}

/* guest may be NULL. The caller frees the name. */
static inline char *left_running_name(const char *rsc, const char *guest)
{
    return g_strconcat(LEFT_RUNNING_PREFIX, rsc, guest != NULL ? "#" : NULL, guest, NULL);
}

/* The resource of such an attribute. The caller frees it. */
static inline char *left_running_resource(const char *attribute)
{
    const char *rsc = attribute + strlen(LEFT_RUNNING_PREFIX);

    return g_strndup(rsc, strcspn(rsc, "#"));
}

/* NULL: the resource ran on the node itself. */
static inline const char *left_running_guest(const char *attribute)
{
    const char *mark = strchr(attribute, '#');

    return mark != NULL ? mark + 1 : NULL;
}

#endif
