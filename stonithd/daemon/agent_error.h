/* Why a fence agent failed, in its own words and without the device's secrets (fencer.md §6.3). Pure. */
#ifndef STONITHD_AGENT_ERROR_H
#define STONITHD_AGENT_ERROR_H

#include <glib.h>

#define AGENT_ERROR_MAX 200 /* bytes */

/*
 * The last error line of errors, the agent's standard error: valid UTF-8 without control characters, or NULL
 * if there is none; g_free(). configured are the device's parameters, passed are those that the agent got:
 * they differ in the values that cibsecret keeps.
 */
char *agent_error_line(const char *errors, GHashTable *configured, GHashTable *passed);

#endif
