/* The record of what was left running on a node with sbd (doc/design/fencing.md). It is one permanent node
 * attribute for each resource, so it outlasts a restart of all nodes:
 *
 *   left-running-db         = Promoted     db was promoted on this node
 *   left-running-web#inner  = Started      web ran in the guest node inner, which this node had connected
 *
 * A fencing action has its target's attributes as XML attributes, but leaves out names with '#' or ':'. */
#ifndef PCMK_LEFT_RUNNING_H
#define PCMK_LEFT_RUNNING_H

#include <glib.h>
#include <stdbool.h>
#include <string.h>

#define LEFT_RUNNING_PREFIX "left-running-"

/* The paths of these attributes below a node's entry. */
#define LEFT_RUNNING_PAIRS "instance_attributes/nvpair[starts-with(@name,'" LEFT_RUNNING_PREFIX "')]"

static inline bool left_running_is(const char *attribute)
{
    return attribute != NULL && g_str_has_prefix(attribute, LEFT_RUNNING_PREFIX);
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
