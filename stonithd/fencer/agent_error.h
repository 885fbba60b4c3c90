/* Why a fence agent failed, in its own words and without the device's secrets (fencer.md §6.3). Pure. */
#ifndef STONITHD_AGENT_ERROR_H
#define STONITHD_AGENT_ERROR_H

#include <glib.h>
#include <libxml/tree.h>

#define AGENT_ERROR_MAX 200 /* bytes */

/* A stream of the agent without secrets; g_free(). configured are the device's parameters, passed are
 * those that the agent got: they differ in the values that cibsecret keeps. metadata may be NULL. */
char *agent_output_shown(const char *output, GHashTable *configured, GHashTable *passed,
                         const xmlNode *metadata);
/* The last error line of that: valid UTF-8 without control characters, or NULL if there is none; g_free(). */
char *agent_error_line(const char *errors, GHashTable *passed);

#endif
