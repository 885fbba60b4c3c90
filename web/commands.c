/* What the page can ask for. Each is a command that its user could type; nothing else is ever started. */
#include "config.h"
#include "web/web.h"

#include <string.h>

#define MAX_LINE 12

/* These only read. "%1" in a word stands for the first argument. */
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
    {"history", 1, {WEB_LIBEXEC_DIR "/quorate-web-history", "--kind=%1"}},
    {"history", 2, {WEB_LIBEXEC_DIR "/quorate-web-history", "--kind=%1", "--skip=%2"}},
    {"history", 3, {WEB_LIBEXEC_DIR "/quorate-web-history", "--kind=%1", "--skip=%2", "--resource=%3"}},
    {"transition", 1, {WEB_LIBEXEC_DIR "/quorate-web-history", "--", "%1"}},
    {"what-if", 0, {"crm_simulate", "--live-check", "--what-if", "--output-as=xml"}},
    {"what-if-pairs", 0, {"crm_simulate", "--live-check", "--what-if=pairs", "--output-as=xml"}},
    {"masked-configuration", 0, {WEB_LIBEXEC_DIR "/quorate-web-feed", "--configuration"}},
    {"dependencies", 0, {WEB_LIBEXEC_DIR "/quorate-web-feed", "--dependencies"}},
    {"advice", 0, {"crm_verify", "--live-check", "--output-as=xml"}},
};

/* The subcommands of quorate that the page offers, and how many words follow each. */
static const struct change {
    const char *name;
    unsigned least, most;
} changes[] = {
    {"standby", 1, 1}, {"unstandby", 1, 1}, {"maintenance", 1, 2}, {"confirm-off", 1, 1},
    {"stop", 1, 1},    {"start", 1, 1},     {"restart", 1, 1},     {"cleanup", 1, 1},
    {"move", 2, 2},    {"pin", 2, 2},       {"switchover", 2, 2},  {"clear", 1, 1},
};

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

static void add_query(GPtrArray *line, const char *name, const char *const *arguments)
{
    for (size_t i = 0; i < G_N_ELEMENTS(commands); i++) {
        const struct command *command = &commands[i];

        if (strcmp(command->name, name) == 0 && g_strv_length((char **)arguments) == command->arguments) {
            for (const char *const *word = command->line; *word != NULL; word++) {
                g_ptr_array_add(line, fill(*word, arguments));
            }
        }
    }
}

static bool is_offered(const char *subcommand, const char *const *words)
{
    unsigned count = g_strv_length((char **)words);

    for (size_t i = 0; i < G_N_ELEMENTS(changes); i++) {
        if (strcmp(changes[i].name, subcommand) == 0) {
            return count >= changes[i].least && count <= changes[i].most;
        }
    }
    return false;
}

/* plan: the id that the user has confirmed, or NULL to get one. */
static void add_change(GPtrArray *line, const char *subcommand, const char *plan, bool is_forced,
                       const char *const *words)
{
    if (!is_offered(subcommand, words)) {
        return;
    }
    g_ptr_array_add(line, g_strdup("quorate"));
    g_ptr_array_add(line, g_strdup(subcommand));
    g_ptr_array_add(line, g_strdup("--json"));
    g_ptr_array_add(line, g_strdup(plan != NULL ? "--yes" : "--dry-run"));
    if (plan != NULL) {
        g_ptr_array_add(line, g_strconcat("--expect=", plan, NULL));
    }
    if (is_forced) {
        g_ptr_array_add(line, g_strdup("--force"));
    }
    g_ptr_array_add(line, g_strdup("--"));
    for (; *words != NULL; words++) {
        g_ptr_array_add(line, g_strdup(*words));
    }
}

const char *command_change(const char *name)
{
    return g_str_has_prefix(name, "do-") || g_str_has_prefix(name, "force-") ? strchr(name, '-') + 1 : NULL;
}

char **command_line(const char *name, const char *const *arguments)
{
    for (const char *const *argument = arguments; *argument != NULL; argument++) {
        if (!usable(*argument)) {
            return NULL;
        }
    }
    GPtrArray *line = g_ptr_array_new();
    const char *change = command_change(name);

    if (change != NULL && arguments[0] != NULL) {
        add_change(line, change, arguments[0], g_str_has_prefix(name, "force-"), arguments + 1);
    } else if (g_str_has_prefix(name, "plan-")) {
        add_change(line, name + strlen("plan-"), NULL, false, arguments);
    } else {
        add_query(line, name, arguments);
    }
    if (line->len == 0) {
        g_ptr_array_unref(line);
        return NULL;
    }
    g_ptr_array_add(line, NULL);
    return (char **)g_ptr_array_free(line, FALSE);
}
