/* Questions about units, asked and answered at once: which there are, what they are (executor.md §9). */
#include "config.h"
#include "lib/services/systemd.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <systemd/sd-daemon.h>

#include "lib/services/systemd_bus.h"
#include "lib/services/systemd_settings.h"

#define UNITS_MAX       100000u
#define PATIENCE_US     25000000u     /* for one answer; the default of D-Bus */

/* Send a call and wait for its answer; NULL when there is none, and open when nobody answered at all. */
static sd_bus_message *answer_of(sd_bus_message *call, bool *open)
{
    sd_bus_error error = SD_BUS_ERROR_NULL;
    sd_bus_message *reply = NULL;

    if (call == NULL || sd_bus_call(systemd_bus(), call, PATIENCE_US, &error, &reply) < 0) {
        *open = !sd_bus_error_is_set(&error) || systemd_unreached(&error);
    }
    sd_bus_error_free(&error);
    sd_bus_message_unref(call);
    return reply;
}

/* The answer to a question for a property of a unit, or NULL. open: as above. */
static sd_bus_message *ask_unit(const char *agent, const char *interface, const char *property, bool *open)
{
    char *unit = systemd_unit_name(agent, true);
    char *path = NULL;
    sd_bus_message *call = NULL;

    if (systemd_bus() != NULL && sd_bus_path_encode(SYSTEMD_PATH "/unit", unit, &path) >= 0) {
        call = systemd_call(path, "org.freedesktop.DBus.Properties", "Get");
    }
    if (call != NULL) {
        (void)sd_bus_message_append(call, "ss", interface, property);
    }
    free(path);
    g_free(unit);
    return answer_of(call, open);
}

/* A string property of a unit; g_free(), NULL when it cannot be had. */
static char *unit_property(const char *agent, const char *property, bool *open)
{
    sd_bus_message *reply = ask_unit(agent, SYSTEMD_UNIT, property, open);
    const char *text = NULL;
    char *value = NULL;

    if (reply != NULL && sd_bus_message_read(reply, "v", "s", &text) > 0) {
        value = g_strdup(text);
    }
    sd_bus_message_unref(reply);
    return value;
}

static uint64_t service_timeout(const char *agent, const char *property)
{
    bool open = false;
    sd_bus_message *reply = ask_unit(agent, SYSTEMD_SERVICE, property, &open);
    uint64_t us = 0;

    if (reply != NULL && sd_bus_message_read(reply, "v", "t", &us) <= 0) {
        us = 0;
    }
    sd_bus_message_unref(reply);
    return us == UINT64_MAX ? 0 : us;
}

/* That of the first ExecStart. It need not be there if the unit has a file system of its own, has a command
 * before it that may fetch it, or ignores its failure. */
static char *service_program(const char *agent)
{
    static const char *const indirections[] = {"RootDirectory",     "RootImage",       "ExecStartPre",
                                               "BindReadOnlyPaths", "BindPaths",       "MountImages",
                                               "ExtensionImages"};
    bool open = false, is_direct = true;

    for (size_t i = 0; is_direct && i < G_N_ELEMENTS(indirections); i++) {
        sd_bus_message *reply = ask_unit(agent, SYSTEMD_SERVICE, indirections[i], &open);
        const char *text = NULL, *contents = NULL;

        if (reply != NULL && sd_bus_message_peek_type(reply, NULL, &contents) > 0 &&
            sd_bus_message_enter_container(reply, 'v', contents) > 0) {
            is_direct = contents[0] == 's' ? sd_bus_message_read(reply, "s", &text) > 0 && text[0] == '\0'
                                           : sd_bus_message_enter_container(reply, 'a', NULL) > 0 &&
                                                 sd_bus_message_at_end(reply, false) > 0;
        }
        sd_bus_message_unref(reply);
    }
    sd_bus_message *reply = is_direct ? ask_unit(agent, SYSTEMD_SERVICE, "ExecStart", &open) : NULL;
    const char *path = NULL;
    int ignores_failure = 0;
    bool is_read = reply != NULL && sd_bus_message_enter_container(reply, 'v', NULL) > 0 &&
                   sd_bus_message_enter_container(reply, 'a', NULL) > 0 &&
                   sd_bus_message_enter_container(reply, 'r', NULL) > 0 &&
                   sd_bus_message_read(reply, "s", &path) > 0 && sd_bus_message_skip(reply, "as") >= 0 &&
                   sd_bus_message_read(reply, "b", &ignores_failure) > 0;
    char *program = is_read && !ignores_failure ? g_strdup(path) : NULL;

    sd_bus_message_unref(reply);
    return program;
}

bool systemd_unit_settings(const char *agent, struct unit_settings *settings)
{
    bool open = false;
    g_autofree char *load = unit_property(agent, "LoadState", &open);

    if (g_strcmp0(load, "loaded") != 0) {
        return false;
    }
    g_autofree char *state = unit_property(agent, "UnitFileState", &open);

    settings->enabled = g_strcmp0(state, "enabled") == 0;
    settings->start_us = service_timeout(agent, "TimeoutStartUSec");
    settings->stop_us = service_timeout(agent, "TimeoutStopUSec");
    settings->program = service_program(agent);
    return true;
}

bool systemd_unit_exists(const char *agent)
{
    bool open = false;
    char *state = unit_property(agent, "LoadState", &open);
    bool exists = state != NULL ? strcmp(state, "loaded") == 0 || strcmp(state, "masked") == 0
                                : open && sd_booted() > 0;

    g_free(state);
    return exists;
}

static gint compare_nocase(gconstpointer a, gconstpointer b)
{
    return strcasecmp(*(const char *const *)a, *(const char *const *)b);
}

static char *listed_name(const char *file)
{
    char *name = g_path_get_basename(file);

    if (systemd_unit_suffix(name) == NULL) {
        g_free(name);
        return NULL;
    }
    if (g_str_has_suffix(name, ".service")) {
        name[strlen(name) - strlen(".service")] = '\0';
    }
    return name;
}

char **systemd_list_units(void)
{
    GPtrArray *names = g_ptr_array_new();
    const char *file, *state;
    bool open = false;
    sd_bus_message *call =
        systemd_bus() != NULL ? systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, "ListUnitFiles") : NULL;

    /* A bus that this very command has started then holds the call until systemd has connected. */
    if (call != NULL && sd_booted() > 0) {
        (void)sd_bus_message_set_auto_start(call, 1);
    }
    sd_bus_message *reply = answer_of(call, &open);

    if (reply != NULL && sd_bus_message_enter_container(reply, 'a', "(ss)") >= 0) {
        while (names->len < UNITS_MAX && sd_bus_message_read(reply, "(ss)", &file, &state) > 0) {
            char *name = listed_name(file);
            if (name != NULL) {
                g_ptr_array_add(names, name);
            }
        }
    }
    sd_bus_message_unref(reply);
    g_ptr_array_sort(names, compare_nocase);
    g_ptr_array_add(names, NULL);
    return (char **)g_ptr_array_free(names, FALSE);
}

char *systemd_metadata(const char *agent)
{
    bool open = false;
    char *description = unit_property(agent, "Description", &open);
    char *fallback = g_strdup_printf("Systemd unit file for %s", agent);
    char *text = g_markup_printf_escaped(
        "<?xml version=\"1.0\"?>\n"
        "<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"
        "<resource-agent name=\"%s\" version=\"0.1\">\n"
        "  <version>1.1</version>\n"
        "  <longdesc lang=\"en\">\n    %s\n  </longdesc>\n"
        "  <shortdesc lang=\"en\">systemd unit file for %s</shortdesc>\n"
        "  <parameters/>\n"
        "  <actions>\n"
        "    <action name=\"start\"     timeout=\"100\" />\n"
        "    <action name=\"stop\"      timeout=\"100\" />\n"
        "    <action name=\"status\"    timeout=\"100\" />\n"
        "    <action name=\"monitor\"   timeout=\"100\" interval=\"60\"/>\n"
        "    <action name=\"meta-data\" timeout=\"5\"   />\n"
        "  </actions>\n"
        "  <special tag=\"systemd\"/>\n"
        "</resource-agent>\n",
        agent, description != NULL && description[0] != '\0' ? description : fallback, agent);

    g_free(fallback);
    g_free(description);
    return text;
}

bool systemd_machine_is_stopping(void)
{
    sd_bus *bus = systemd_bus();
    char *state = NULL;

    if (bus == NULL || sd_bus_get_property_string(bus, SYSTEMD_NAME, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                                  "SystemState", NULL, &state) < 0) {
        return false;
    }
    bool is_stopping = strcmp(state, "stopping") == 0;

    free(state);
    return is_stopping;
}
