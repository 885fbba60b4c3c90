/* What the page can ask for. Each is a command that its user could type; nothing else is ever started. */
#include "config.h"
#include "web/web.h"

#include <string.h>

#define ACTION WEB_LIBEXEC_DIR "/quorate-web-action"
#define MAX_LINE 12

/* "%1" and "%2" in a word stand for the arguments. A command whose name begins with "do-" changes the
 * cluster; "preview-" instead shows what the cluster would do then. */
static const struct command {
    const char *name;
    unsigned arguments;
    const char *line[MAX_LINE];
} commands[] = {
    {"feed", 0, {WEB_LIBEXEC_DIR "/quorate-web-feed"}},
    {"explain", 1, {"crm_simulate", "--live-check", "--run", "--explain=%1", "--output-as=xml"}},
    {"why", 1, {"crm_resource", "--why", "--resource=%1", "--output-as=xml"}},
    {"configuration", 1, {WEB_LIBEXEC_DIR "/quorate-web-feed", "--configuration", "%1"}},
    {"metrics", 0, {"crm_mon", "--output-as=prometheus"}},
    {"history", 0, {WEB_LIBEXEC_DIR "/quorate-web-history"}},
    {"transition", 1, {WEB_LIBEXEC_DIR "/quorate-web-history", "%1"}},
    {"what-if", 0, {"crm_simulate", "--live-check", "--what-if", "--output-as=xml"}},
    {"what-if-pairs", 0, {"crm_simulate", "--live-check", "--what-if=pairs", "--output-as=xml"}},
    {"masked-configuration", 0, {WEB_LIBEXEC_DIR "/quorate-web-feed", "--configuration"}},
    {"advice", 0, {"crm_verify", "--live-check", "--output-as=xml"}},

    {"do-node-standby", 1, {ACTION, "node-standby", "%1"}},
    {"do-node-active", 1, {ACTION, "node-active", "%1"}},
    {"do-node-maintenance", 1, {ACTION, "node-maintenance", "%1"}},
    {"do-node-managed", 1, {ACTION, "node-managed", "%1"}},
    {"do-confirm-fencing", 1, {ACTION, "confirm-fencing", "%1"}},
    {"do-cluster-maintenance", 0, {ACTION, "cluster-maintenance"}},
    {"do-cluster-managed", 0, {ACTION, "cluster-managed"}},
    {"do-stop", 1, {ACTION, "stop", "%1"}},
    {"do-start", 1, {ACTION, "start", "%1"}},
    {"do-restart", 1, {ACTION, "restart", "%1"}},
    {"do-maintenance", 1, {ACTION, "maintenance", "%1"}},
    {"do-managed", 1, {ACTION, "managed", "%1"}},
    {"do-move", 2, {ACTION, "move", "%1", "%2"}},
    {"do-move-away", 2, {ACTION, "move-away", "%1", "%2"}},
    {"do-relocate", 2, {ACTION, "relocate", "%1", "%2"}},
    {"do-switch", 2, {ACTION, "switch", "%1", "%2"}},
    {"do-clear", 1, {ACTION, "clear", "%1"}},
    {"do-cleanup", 1, {ACTION, "cleanup", "%1"}},
};

static const struct command *find(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++) {
        if (strcmp(commands[i].name, name) == 0) {
            return &commands[i];
        }
    }
    return NULL;
}

/* Ids and names as the configuration can have them: text without control characters. */
static bool usable(const char *argument)
{
    if (*argument == '\0' || strlen(argument) > MAX_WORD || !g_utf8_validate(argument, -1, NULL)) {
        return false;
    }
    for (const char *c = argument; *c != '\0'; c = g_utf8_next_char(c)) {
        if (g_unichar_iscntrl(g_utf8_get_char(c))) {
            return false;
        }
    }
    return true;
}

static char *fill(const char *word, const char *const *arguments)
{
    const char *place = strchr(word, '%');

    return place == NULL ? g_strdup(word)
                         : g_strdup_printf("%.*s%s", (int)(place - word), word, arguments[place[1] - '1']);
}

char **command_line(const char *name, const char *const *arguments)
{
    bool preview = g_str_has_prefix(name, "preview-");
    char *doing = preview ? g_strconcat("do-", name + strlen("preview-"), NULL) : g_strdup(name);
    const struct command *command = find(doing);
    GPtrArray *line;

    g_free(doing);
    if (command == NULL || g_strv_length((char **)arguments) != command->arguments) {
        return NULL;
    }
    for (unsigned i = 0; i < command->arguments; i++) {
        if (!usable(arguments[i])) {
            return NULL;
        }
    }
    line = g_ptr_array_new();
    for (unsigned i = 0; i < MAX_LINE && command->line[i] != NULL; i++) {
        g_ptr_array_add(line, fill(command->line[i], arguments));
    }
    if (preview) {
        g_ptr_array_insert(line, 1, g_strdup("--preview"));
    }
    g_ptr_array_add(line, NULL);
    return (char **)g_ptr_array_free(line, FALSE);
}
