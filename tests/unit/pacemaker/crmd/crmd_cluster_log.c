/* The narration of the virtual cluster: the lines of its controllers' logs that tests compare. */
#include "tests/unit/pacemaker/crmd/crmd_cluster_private.h"

static vcluster_t *current;
struct vnode *vc_speaking;

static bool worth_telling(const char *text)
{
    static const char *const starts[] = {
        "sbd and nodes older", "Nodes older than",  "Lowering the CIB",    "The CIB of ",
        "Could not sync",      "State transition",  "Initiating ",         "Result of ",
        "Requesting fencing",  "Too many failures", "Another DC detected", "Finalizing join",
        "Rejecting join",      "Ignoring change",
    };

    for (size_t i = 0; i < sizeof starts / sizeof starts[0]; i++) {
        if (strncmp(text, starts[i], strlen(starts[i])) == 0) {
            return strncmp(text, "Initiating controller", 21) != 0;
        }
    }
    return strncmp(text, "Transition ", 11) == 0 && !strstr(text, " status: ") &&
           !strstr(text, "In-progress") && !strstr(text, ": Pending");
}

static void sink(const struct log_site *site, va_list args)
{
    char text[2000];
    char *bar;

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    vsnprintf(text, sizeof text, site->format, args);
#pragma GCC diagnostic pop
    if (getenv("CRMD_TEST_VERBOSE")) {
        fprintf(stderr, "# [%7lld] %s %d: %s\n", current ? current->now : 0,
                vc_speaking ? vc_speaking->name : "-", site->level, text);
    }
#ifndef FUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION /* there, values are broken on purpose */
    if (strncmp(text, "Characters left over", 20) == 0) {
        fprintf(stderr, "# a controller misreads its own or its default values: %s\n", text);
        abort();
    }
#endif
    if (current == NULL || vc_speaking == NULL || !worth_telling(text)) {
        return;
    }
    if (strncmp(text, "State transition", 16) == 0) {
        char *input = strstr(text, "input=");
        char *end = input ? strchr(input, ' ') : NULL;
        char *arrow = strstr(text, " | ");

        if (input && end && arrow) {
            g_string_append_printf(current->story, "%s %.*s (%.*s)\n", vc_speaking->name,
                                   (int)(arrow - text - 17), text + 17, (int)(end - input - 6), input + 6);
        }
        return;
    }
    bar = strstr(text, " | ");
    if (bar) {
        *bar = '\0';
    }
    g_string_append_printf(current->story, "%s %s\n", vc_speaking->name, text);
}

void vc_narrate(vcluster_t *vc)
{
    current = vc;
    log_set_sink(vc != NULL ? sink : NULL);
}

char *vc_story(vcluster_t *vc)
{
    char *text = strdup(vc->story->str);

    g_string_truncate(vc->story, 0);
    return text;
}

void vc_forget(vcluster_t *vc)
{
    g_string_truncate(vc->story, 0);
}
