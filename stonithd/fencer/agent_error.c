/* Why a fence agent failed, in its own words and without the device's secrets (agent_error.h). */
#include "config.h"
#include "stonithd/fencer/agent_error.h"

#include <stdbool.h>
#include <string.h>

#include "lib/common/printable.h"
#include "lib/common/config/secrets.h"

#define ELLIPSIS "..."
#define USAGE_HINT "Please use '-h' for usage" /* the common agents print it after the real error */

/* Changes text, and points into it. */
static const char *last_line(char *text)
{
    for (;;) {
        char *end = strrchr(g_strchomp(text), '\n');
        char *line = end != NULL ? end + 1 : text;

        if (end == NULL || strstr(line, USAGE_HINT) == NULL) {
            return g_strchug(line);
        }
        *end = '\0';
    }
}

char *agent_error_line(const char *errors, GHashTable *passed)
{
    g_autofree char *copy = g_strdup(errors);
    g_autofree char *line = printable(last_line(copy), "");

    if (line[0] == '\0') {
        return NULL;
    }
    if (secret_from_script(passed)) {
        return g_strdup("The agent's message is in the fencer's log only, as it may contain the output of "
                        "the password script");
    }
    if (strlen(line) <= AGENT_ERROR_MAX) {
        return g_steal_pointer(&line);
    }
    return g_strdup_printf("%.*s" ELLIPSIS, (int)printable_cut(line, AGENT_ERROR_MAX - strlen(ELLIPSIS)),
                           line);
}

char *agent_output_shown(const char *output, GHashTable *configured, GHashTable *passed,
                         const xmlNode *metadata)
{
    if (output[0] == '\0') {
        return g_strdup(""); /* the search for secrets in a long host list is costly */
    }
    g_autoptr(GHashTable) declared = secret_declared_new();

    secret_declared_by_agent(declared, metadata);
    g_autoptr(GPtrArray) secrets = secret_values(passed, configured, declared);

    return secret_hide(output, secrets);
}
