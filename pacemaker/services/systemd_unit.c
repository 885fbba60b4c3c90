/* Reading systemd's replies about a unit (systemd_unit.h). */
#include "config.h"
#include "pacemaker/services/systemd_unit.h"

#include <glib.h>
#include <string.h>

/* Path, arguments, "may fail", start and exit by two clocks each, pid, and how it ended */
#define COMMAND_FIELDS "sasbttttuii"
#define COMMAND "(" COMMAND_FIELDS ")"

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

static bool has_pid(const unit_kill_t *kill, uint32_t pid)
{
    for (unsigned i = 0; i < kill->n_pids; i++) {
        if (kill->pids[i] == pid) {
            return true;
        }
    }
    return false;
}

static void add_pid(unit_kill_t *kill, uint32_t pid)
{
    if (pid != 0 && kill->n_pids < UNIT_PIDS_MAX && !has_pid(kill, pid)) {
        kill->pids[kill->n_pids++] = pid;
    }
}

void systemd_unit_add_kill(unit_kill_t *known, const unit_kill_t *seen)
{
    g_strlcpy(known->mode, seen->mode, sizeof(known->mode));
    known->sigkill = seen->sigkill;
    for (unsigned i = 0; i < seen->n_pids; i++) {
        add_pid(known, seen->pids[i]);
    }
}

/* A property such as ExecStop. */
static int read_commands(sd_bus_message *reply, unit_kill_t *kill)
{
    int rc = sd_bus_message_enter_container(reply, 'v', "a" COMMAND);

    rc = rc < 0 ? rc : sd_bus_message_enter_container(reply, 'a', COMMAND);
    while (rc >= 0 && (rc = sd_bus_message_enter_container(reply, 'r', COMMAND_FIELDS)) > 0) {
        uint64_t exited = 0;
        uint32_t pid = 0;

        rc = sd_bus_message_skip(reply, "sasbttt");
        rc = rc < 0 ? rc : sd_bus_message_read(reply, "tuii", &exited, &pid, NULL, NULL);
        rc = rc < 0 ? rc : sd_bus_message_exit_container(reply);
        add_pid(kill, exited == 0 ? pid : 0);
    }
    rc = rc < 0 ? rc : sd_bus_message_exit_container(reply);
    return rc < 0 ? rc : sd_bus_message_exit_container(reply);
}

/* One of the properties that unit_kill_t is made of; the others are skipped. ControlPID is 0 as soon as
 * systemd has given up; the pids of the commands stay, but only until the next reload. */
static int read_kill_property(sd_bus_message *reply, const char *name, unit_kill_t *kill)
{
    uint32_t pid = 0;
    int sigkill = 0;
    int rc = 0;

    if (strcmp(name, "KillMode") == 0) {
        rc = read_word(reply, kill->mode);
    } else if (strcmp(name, "SendSIGKILL") == 0) {
        rc = sd_bus_message_read(reply, "v", "b", &sigkill);
        kill->sigkill = sigkill != 0;
    } else if (strcmp(name, "ExecMainPID") == 0 || strcmp(name, "ControlPID") == 0) {
        rc = sd_bus_message_read(reply, "v", "u", &pid);
        add_pid(kill, pid);
    } else if (sd_bus_message_verify_type(reply, 'v', "a" COMMAND) > 0) {
        rc = read_commands(reply, kill);
    } else {
        rc = sd_bus_message_skip(reply, "v");
    }
    return rc;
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
    } else {
        rc = read_kill_property(reply, name, &unit->kill);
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

/* As systemd.kill(5) has it. With "mixed", the only signal that the other processes get is SIGKILL. */
static bool was_to_end(const unit_kill_t *kill, uint32_t pid)
{
    bool spares_others =
        strcmp(kill->mode, "process") == 0 || (strcmp(kill->mode, "mixed") == 0 && !kill->sigkill);

    return strcmp(kill->mode, "none") != 0 && (has_pid(kill, pid) || !spares_others);
}

int systemd_unit_read_survivor(sd_bus_message *reply, const unit_kill_t *kill, uint32_t *pid)
{
    uint32_t listed = 0;
    int rc = sd_bus_message_enter_container(reply, 'a', "(sus)");

    *pid = 0;
    while (rc >= 0 && *pid == 0 && (rc = sd_bus_message_read(reply, "(sus)", NULL, &listed, NULL)) > 0) {
        *pid = was_to_end(kill, listed) ? listed : 0;
    }
    return rc < 0 ? rc : 0;
}
