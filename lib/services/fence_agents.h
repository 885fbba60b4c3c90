/* The fence agents installed here (fencer.md §6.3, §11): which there are, their metadata and validation, and
 * how their command line is put together. Used by the fencer, its clients and the executor's. */
#ifndef PCMK_SERVICES_FENCE_AGENTS_H
#define PCMK_SERVICES_FENCE_AGENTS_H

#include <stdbool.h>
#include <glib.h>
#include <libxml/tree.h>
#include "lib/services/proc.h"

#define FENCE_AGENT_DIR "/usr/sbin"
#define FENCE_WATCHDOG_AGENT "fence_watchdog"

char **fence_agents_list(void);                  /* sorted, g_strfreev(); never NULL */
bool fence_agent_exists(const char *agent);
char *fence_agent_path(const char *agent);       /* g_free() */
/* Metadata after the reference's touching up, free(); 0 or negative errno. timeout_s 0 = 120. */
int fence_agent_metadata(const char *agent, unsigned timeout_s, char **output);
/* The same in two steps, from a main loop: start (NULL = impossible), then read the metadata off the
 * result. */
proc_t *fence_agent_start_metadata(const char *agent, unsigned timeout_s, proc_done_fn done, void *arg);
int fence_agent_take_metadata(const char *agent, const proc_result_t *run, char **output);
/* That text as a tree, with every action and parameter in its section; NULL: it is no XML. */
xmlNode *fence_agent_parse_metadata(const char *text);
/* For those who configure a resource. For a plug-in, the functions above give fence_legacy's metadata, which
 * has the actions that the fencer can use; this one gives the plug-in's, which has the parameters. */
int fence_agent_resource_metadata(const char *agent, unsigned timeout_s, char **output);
int fence_agent_validate(const char *rsc_id, const char *agent, GHashTable *params, unsigned timeout_s,
                         char **output, char **error_output);

typedef struct {
    const char *agent;
    const xmlNode *metadata;                     /* the agent's, NULL = unknown */
    const char *action;
    const char *target;                          /* NULL = none */
    const char *alias;                           /* what the host map calls the target, or NULL */
    unsigned nodeid;                             /* 0 = not to be passed */
    GHashTable *params;                          /* the device's, or NULL */
} fence_call_t;

/* What a device's parameters give its agent in the place of that action, or NULL. */
const char *fence_agent_own_action(GHashTable *params, const char *action);
/* What the agent reads on stdin: "name=value" lines. NULL: the agent must not run, and *refusal says why.
 * g_free() either. */
char *fence_agent_input(const fence_call_t *call, char **refusal);
/* The name that the metadata (may be NULL) has for a parameter in the place of a deprecated one. */
const char *fence_agent_current_name(const xmlNode *metadata, const char *name);

#endif
