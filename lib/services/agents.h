/* Which agents there are on this node, their classes, metadata and parameters (executor.md §2.4, §9). */
#ifndef PCMK_SERVICES_AGENTS_H
#define PCMK_SERVICES_AGENTS_H

#include <stdbool.h>
#include <glib.h>
#include <libxml/tree.h>

/* ---- parameters ---- */

GHashTable *rsc_params_copy(GHashTable *params);
GHashTable *rsc_params_new(void); /* frees keys and values; case-sensitive */
/* "attributes" element; NULL gives an empty table */
GHashTable *rsc_params_from_xml(const xmlNode *attributes);
xmlNode *rsc_params_to_xml(xmlNode *parent, GHashTable *params); /* appends <attributes>, names sorted */

/* ---- agents ---- */

bool rsc_class_has_provider(const char *standard); /* class needs a provider */
bool rsc_agent_exists(const char *standard, const char *provider, const char *type);
/* Split "class:provider:type" or "class:type"; parts are malloc'ed. -EINVAL with nothing set. */
int rsc_spec_parse(const char *spec, char **standard, char **provider, char **type);

/* Each list is malloc'ed, NULL-terminated, in the order of executor.md §9; free with g_strfreev(). Never
 * NULL. */
char **rsc_list_standards(void);
char **rsc_list_providers(const char *agent); /* agent NULL = all OCF providers, else those that have it */
char **rsc_list_agents(const char *standard, const char *provider); /* standard NULL = every class */

/* Metadata XML text of an agent into *output (malloc'ed); timeout_ms 0 = 30000. An OCF agent gets node,
 * unless that is NULL, as CRM_meta_on_node: some need it for every action.
 * -EINVAL missing parts, -ENOENT no such agent, -ETIME, -EIO agent failed. */
int rsc_get_metadata(const char *standard, const char *provider, const char *type, const char *node,
                     unsigned timeout_ms, char **output);
/* The same for one resource: an OCF agent gets its id as OCF_RESOURCE_INSTANCE, instead of the type. */
int rsc_get_metadata_of(const char *rsc_id, const char *standard, const char *provider, const char *type,
                        const char *node, unsigned timeout_ms, char **output);

/* A file from anywhere may be read: its provider or type must not name a program outside the folders of the
 * agents. NULL is plain. */
bool rsc_name_is_plain(const char *name);

/* Adds to the set (secrets.h) what the agents of a configuration's primitives and templates declare as
 * private. It runs the agents for which the histories in status do not tell that. */
void declare_private_parameters(GHashTable *declared, const xmlNode *configuration, const xmlNode *status);

#endif
