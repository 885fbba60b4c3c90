/* The record of what was left running on a node with sbd (doc/design/fencing.md). It is one permanent node
 * attribute for each resource, so it outlasts a restart of all nodes:
 *
 *   left-running-db         = Promoted     db was promoted on this node
 *   left-running-web#inner  = Started      web ran in the guest node inner, which this node had connected
 *
 * One more attribute lists the primitives that existed then with the types of their agents, and the bundles:
 *
 *   left-running-#configured = db=pgsql ip=IPaddr2 shop=#bundle
 *
 * A fencing action has its target's attributes as XML attributes, but leaves out names with '#' or ':'. */
#ifndef PCMK_LEFT_RUNNING_H
#define PCMK_LEFT_RUNNING_H

#include <glib.h>
#include <stdbool.h>
#include <string.h>

#include "lib/common/config/node_records.h"
#include "lib/common/op_key.h"

#define LEFT_RUNNING_CONFIGURED LEFT_RUNNING_PREFIX "#configured"
#define LEFT_RUNNING_BUNDLE "#bundle" /* in place of an agent's type */

/* The paths of these attributes below a node's entry. */
#define LEFT_RUNNING_PAIRS "instance_attributes/nvpair[starts-with(@name,'" LEFT_RUNNING_PREFIX "')]"

/* Whether the attribute names a resource. */
static inline bool left_running_is(const char *attribute)
{
    return attribute != nullptr && g_str_has_prefix(attribute, LEFT_RUNNING_PREFIX) &&
           strcmp(attribute, LEFT_RUNNING_CONFIGURED) != 0;
}

/* What follows that entry in the value of LEFT_RUNNING_CONFIGURED, or nullptr. entry: ID=TYPE, or ID. */
static inline const char *left_running_after(const char *configured, const char *entry)
{
    size_t length = strlen(entry);

    for (const char *at = configured; (at = strstr(at, entry)) != nullptr && *at != '\0'; at++) {
        bool is_whole = at[length] == '\0' || at[length] == ' ' || at[length] == '=';

        if ((at == configured || at[-1] == ' ') && is_whole) {
            return at + length;
        }
    }
    return nullptr;
}

static inline bool left_running_lists(const char *configured, const char *entry)
{
    return left_running_after(configured, entry) != nullptr;
}

/* guest may be NULL. The caller frees the name. */
static inline char *left_running_name(const char *rsc, const char *guest)
{
    return g_strconcat(LEFT_RUNNING_PREFIX, rsc, guest != nullptr ? "#" : nullptr, guest, nullptr);
}

/* The resource of such an attribute. The caller frees it. */
static inline char *left_running_resource(const char *attribute)
{
    const char *rsc = attribute + strlen(LEFT_RUNNING_PREFIX);

    return g_strndup(rsc, strcspn(rsc, "#"));
}

/* A name without an instance number stands for every instance. rsc may be nullptr. */
static inline bool left_running_is_for(const char *attribute, const char *rsc)
{
    g_autofree char *left = left_running_resource(attribute);
    g_autofree char *base = g_strndup(left, rsc_id_length(left));

    return g_strcmp0(left, rsc) == 0 || g_strcmp0(base, rsc) == 0;
}

/* NULL: the resource ran on the node itself. */
static inline const char *left_running_guest(const char *attribute)
{
    const char *mark = strchr(attribute, '#');

    return mark != nullptr ? mark + 1 : nullptr;
}

#endif
