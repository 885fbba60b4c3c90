/* Reading systemd's replies about a unit (systemd_unit.h). */
#include "config.h"
#include "pacemaker/services/systemd_unit.h"

#include <glib.h>
#include <string.h>

static int read_word(sd_bus_message *reply, char word[UNIT_WORD_MAX])
{
    const char *text = "";
    int rc = sd_bus_message_read(reply, "v", "s", &text);

    g_strlcpy(word, text, UNIT_WORD_MAX);
    return rc;
}

/* Whether a property that is a list of strings contains the wanted one. */
static int read_contains(sd_bus_message *reply, const char *wanted, bool *found)
{
    const char *text = NULL;
    int rc = sd_bus_message_enter_container(reply, 'v', "as");

    rc = rc < 0 ? rc : sd_bus_message_enter_container(reply, 'a', "s");
    while (rc >= 0 && (rc = sd_bus_message_read(reply, "s", &text)) > 0) {
        *found = *found || g_strcmp0(text, wanted) == 0;
    }
    rc = rc < 0 ? rc : sd_bus_message_exit_container(reply);
    return rc < 0 ? rc : sd_bus_message_exit_container(reply);
}

/* One of the properties; the others are skipped. */
static int read_property(sd_bus_message *reply, const char *name, const char *dropin, unit_t *unit)
{
    const char *text = "";
    int stale = 0;
    int rc = 0;

    if (strcmp(name, "ActiveState") == 0) {
        rc = read_word(reply, unit->state);
    } else if (strcmp(name, "LoadState") == 0) {
        rc = read_word(reply, unit->load);
    } else if (strcmp(name, "Restart") == 0) {
        rc = read_word(reply, unit->restart);
    } else if (strcmp(name, "Result") == 0) {
        rc = read_word(reply, unit->result);
    } else if (strcmp(name, "ExecMainStatus") == 0) {
        rc = sd_bus_message_read(reply, "v", "i", &unit->main_status);
    } else if (strcmp(name, "Job") == 0) {
        rc = sd_bus_message_read(reply, "v", "(uo)", &unit->job_id, &text);
        g_strlcpy(unit->job, text, sizeof(unit->job));
    } else if (strcmp(name, "NeedDaemonReload") == 0) {
        rc = sd_bus_message_read(reply, "v", "b", &stale);
        unit->stale = stale != 0;
    } else if (strcmp(name, "DropInPaths") == 0) {
        rc = read_contains(reply, dropin, &unit->has_dropin);
    } else if (strcmp(name, "Before") == 0) {
        rc = read_contains(reply, "pacemaker.service", &unit->before_cluster);
    } else if (strcmp(name, "ControlGroup") == 0) {
        rc = sd_bus_message_read(reply, "v", "s", &text);
        unit->has_cgroup = text[0] != '\0';
    } else if (strcmp(name, "ActiveEnterTimestampMonotonic") == 0) {
        rc = sd_bus_message_read(reply, "v", "t", &unit->up);
    } else if (strcmp(name, "ActiveExitTimestampMonotonic") == 0) {
        rc = sd_bus_message_read(reply, "v", "t", &unit->down);
    } else if (strcmp(name, "MainPID") == 0) {
        rc = sd_bus_message_read(reply, "v", "u", &unit->main_pid);
    } else if (strcmp(name, "KillMode") == 0) {
        rc = read_word(reply, unit->kill_mode);
    } else {
        rc = sd_bus_message_skip(reply, "v");
    }
    return rc;
}

int systemd_unit_read(sd_bus_message *reply, const char *dropin, unit_t *unit)
{
    const char *name = NULL;
    int rc = sd_bus_message_enter_container(reply, 'a', "{sv}");

    while (rc >= 0 && (rc = sd_bus_message_enter_container(reply, 'e', "sv")) > 0) {
        rc = sd_bus_message_read(reply, "s", &name);
        if (rc >= 0) {
            rc = read_property(reply, name, dropin, unit);
        }
        if (rc >= 0) {
            rc = sd_bus_message_exit_container(reply);
        }
    }
    return rc;
}

char *systemd_unit_failure(const unit_t *unit)
{
    if (unit->result[0] == '\0' || strcmp(unit->result, "success") == 0) {
        return g_strdup_printf(
            "%s: it has ended by itself, or a condition or a unit that it requires has failed", unit->state);
    }
    if (unit->main_status == 0) {
        return g_strdup_printf("%s: systemd's result is %s", unit->state, unit->result);
    }
    return g_strdup_printf("%s: systemd's result is %s, status %d", unit->state, unit->result,
                           (int)unit->main_status);
}

int systemd_unit_read_leftovers(sd_bus_message *reply, uint32_t main_pid, unit_leftovers_t *left)
{
    uint32_t pid = 0;
    int rc = sd_bus_message_enter_container(reply, 'a', "(sus)");

    *left = (unit_leftovers_t){0};
    while (rc >= 0 && (rc = sd_bus_message_read(reply, "(sus)", NULL, &pid, NULL)) > 0) {
        if (left->count == 0) {
            left->first = pid;
        }
        left->count++;
        left->has_main = left->has_main || (main_pid != 0 && pid == main_pid);
    }
    return rc < 0 ? rc : 0;
}
