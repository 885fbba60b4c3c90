/* Questions to systemd about a unit, and their answers (systemd_unit.h). */
#include "config.h"
#include "lib/services/systemd_unit.h"

#include <stdlib.h>
#include <string.h>

#include "lib/services/systemd_bus.h"
#include "lib/services/watcher_report.h"

static const struct {
    const char *name;
    bool of_kind; /* in the interface of services, mounts and so on, not in that of all units */
} properties[] = {
    [ASK_JOB] = {"Job", false},
    [ASK_STATE] = {"ActiveState", false},
    [ASK_LOAD] = {"LoadState", false},
    [ASK_RESTART] = {"Restart", true},
    [ASK_RESULT] = {"Result", true},
    [ASK_KILL_MODE] = {"KillMode", true},
    [ASK_MAIN_PID] = {"MainPID", true},
    [ASK_MAIN_CODE] = {"ExecMainCode", true},
    [ASK_MAIN_STATUS] = {"ExecMainStatus", true},
    [ASK_NAMES] = {"Names", false},
    [ASK_CONFLICTS] = {"Conflicts", false},
    [ASK_REQUIRES] = {"Requires", false},
    [ASK_BINDS_TO] = {"BindsTo", false},
    [ASK_PART_OF] = {"PartOf", false},
    [ASK_BEFORE] = {"Before", false},
    [ASK_AFTER] = {"After", false},
    [ASK_ID] = {"Id", false},
    [ASK_TYPE] = {"Type", true},
    [ASK_CGROUP] = {"ControlGroup", true},
    [ASK_STOP_WHEN_UNNEEDED] = {"StopWhenUnneeded", false},
    [ASK_DROP_INS] = {"DropInPaths", false},
    [ASK_ON_FAILURE] = {"OnFailure", false},
    [ASK_WANTS] = {"Wants", false},
    [ASK_UPHOLDS] = {"Upholds", false},
    [ASK_CONSISTS_OF] = {"ConsistsOf", false},
    [ASK_BOUND_BY] = {"BoundBy", false},
    [ASK_REQUIRED_BY] = {"RequiredBy", false},
    [ASK_REQUISITE_OF] = {"RequisiteOf", false},
    [ASK_PROPAGATES_STOP_TO] = {"PropagatesStopTo", false},
    [ASK_TRIGGERED_BY] = {"TriggeredBy", false},
    [ASK_UPHELD_BY] = {"UpheldBy", false},
};

unit_t *systemd_unit_new(const char *name)
{
    unit_t *unit = g_new0(unit_t, 1);

    unit->name = g_strdup(name);
    unit->processes = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    unit->drop_ins = g_ptr_array_new_with_free_func(g_free);
    unit->on_failure = g_ptr_array_new_with_free_func(g_free);
    unit->names = g_ptr_array_new_with_free_func(g_free);
    unit->conflicts = g_ptr_array_new_with_free_func(g_free);
    unit->needs = g_ptr_array_new_with_free_func(g_free);
    unit->related = g_ptr_array_new_with_free_func(g_free);
    return unit;
}

void systemd_unit_free(void *data)
{
    unit_t *unit = data;

    g_ptr_array_unref(unit->related);
    g_ptr_array_unref(unit->needs);
    g_ptr_array_unref(unit->conflicts);
    g_ptr_array_unref(unit->names);
    g_ptr_array_unref(unit->on_failure);
    g_ptr_array_unref(unit->drop_ins);
    g_array_unref(unit->processes);
    g_free(unit->cgroup);
    g_free(unit->id);
    g_free(unit->name);
    g_free(unit);
}

/* ---- questions ---- */

static char *interface_of(const unit_t *unit, unit_question_t question)
{
    const char *dot = strrchr(unit->name, '.');

    if (!properties[question].of_kind || dot == NULL || dot[1] == '\0') {
        return g_strdup(SYSTEMD_UNIT);
    }
    return g_strdup_printf(SYSTEMD_NAME ".%c%s", g_ascii_toupper(dot[1]), dot + 2);
}

static sd_bus_message *ask_property(const unit_t *unit, unit_question_t question)
{
    g_autofree char *interface = interface_of(unit, question);
    char *path = NULL;

    if (sd_bus_path_encode(SYSTEMD_PATH "/unit", unit->name, &path) < 0) {
        return NULL;
    }
    sd_bus_message *call = systemd_call(path, "org.freedesktop.DBus.Properties", "Get");

    if (call != NULL) {
        (void)sd_bus_message_append(call, "ss", interface, properties[question].name);
    }
    free(path);
    return call;
}

sd_bus_message *systemd_unit_ask(const unit_t *unit, unit_question_t question)
{
    if (question != ASK_PROCESSES) {
        return ask_property(unit, question);
    }
    sd_bus_message *call = systemd_call(SYSTEMD_PATH, SYSTEMD_MANAGER, "GetUnitProcesses");

    if (call != NULL) {
        (void)sd_bus_message_append(call, "s", unit->name);
    }
    return call;
}

/* ---- answers ---- */

bool systemd_unit_missing(const char *error)
{
    return strstr(error, "systemd1.InvalidName") != NULL || strstr(error, "systemd1.LoadFailed") != NULL ||
           strstr(error, "systemd1.NoSuchUnit") != NULL;
}

static void read_word(sd_bus_message *reply, char word[UNIT_WORD_MAX])
{
    const char *text = NULL;

    if (sd_bus_message_read(reply, "v", "s", &text) > 0) {
        g_strlcpy(word, text, UNIT_WORD_MAX);
    }
}

static void read_text(sd_bus_message *reply, char **text)
{
    const char *value = nullptr;

    if (sd_bus_message_read(reply, "v", "s", &value) > 0) {
        g_free(*text);
        *text = g_strdup(value);
    }
}

static bool read_flag(sd_bus_message *reply)
{
    int value = 0;

    return sd_bus_message_read(reply, "v", "b", &value) > 0 && value != 0;
}

static void read_job(sd_bus_message *reply, unit_t *unit)
{
    uint32_t id = 0;
    const char *path = NULL;

    if (sd_bus_message_read(reply, "v", "(uo)", &id, &path) > 0 && id != 0) {
        g_strlcpy(unit->job, path, sizeof(unit->job));
    }
}

static void read_names(sd_bus_message *reply, GPtrArray *names)
{
    const char *name = NULL;

    if (sd_bus_message_enter_container(reply, 'v', "as") <= 0 ||
        sd_bus_message_enter_container(reply, 'a', "s") <= 0) {
        return;
    }
    while (sd_bus_message_read(reply, "s", &name) > 0) {
        g_ptr_array_add(names, g_strdup(name));
    }
}

static bool is_within(const char *group, const char *parent)
{
    size_t length = parent != nullptr ? strlen(parent) : 0;

    return length > 0 && strncmp(group, parent, length) == 0 &&
           (group[length] == '\0' || group[length] == '/');
}

/* systemd lists the main process also if that is in another control group. */
static void read_processes(sd_bus_message *reply, unit_t *unit)
{
    const sd_bus_error *error = sd_bus_message_get_error(reply);
    const char *group = nullptr;
    uint32_t pid = 0;

    if (error != NULL) {
        /* systemd forgets a unit only when it has no processes. */
        unit->processes_unknown = !systemd_unit_missing(error->name);
        return;
    }
    int rc = sd_bus_message_enter_container(reply, 'a', "(sus)");

    while (rc >= 0 && (rc = sd_bus_message_read(reply, "(sus)", &group, &pid, NULL)) > 0) {
        g_array_append_val(unit->processes, pid);
        if (pid == unit->main_pid) {
            unit->main_is_inside = is_within(group, unit->cgroup);
        }
    }
    unit->processes_unknown = rc < 0;
}

void systemd_unit_read(unit_t *unit, unit_question_t question, sd_bus_message *reply)
{
    switch (question) {
    case ASK_ID: read_text(reply, &unit->id); break;
    case ASK_JOB: read_job(reply, unit); break;
    case ASK_STATE: read_word(reply, unit->state); break;
    case ASK_LOAD: read_word(reply, unit->load); break;
    case ASK_TYPE: read_word(reply, unit->type); break;
    case ASK_RESTART: read_word(reply, unit->restart); break;
    case ASK_RESULT: read_word(reply, unit->result); break;
    case ASK_KILL_MODE: read_word(reply, unit->kill_mode); break;
    case ASK_MAIN_PID: (void)sd_bus_message_read(reply, "v", "u", &unit->main_pid); break;
    case ASK_MAIN_CODE: (void)sd_bus_message_read(reply, "v", "i", &unit->main_code); break;
    case ASK_MAIN_STATUS: (void)sd_bus_message_read(reply, "v", "i", &unit->main_status); break;
    case ASK_PROCESSES: read_processes(reply, unit); break;
    case ASK_CGROUP: read_text(reply, &unit->cgroup); break;
    case ASK_STOP_WHEN_UNNEEDED: unit->stops_when_unneeded = read_flag(reply); break;
    case ASK_DROP_INS: read_names(reply, unit->drop_ins); break;
    case ASK_ON_FAILURE: read_names(reply, unit->on_failure); break;
    case ASK_NAMES: read_names(reply, unit->names); break;
    case ASK_CONFLICTS: read_names(reply, unit->conflicts); break;
    case ASK_REQUIRES:
    case ASK_BINDS_TO:
    case ASK_PART_OF: read_names(reply, unit->needs); break;
    default: read_names(reply, unit->related); break;
    }
}

bool systemd_unit_read_change(unit_t *unit, sd_bus_message *signal)
{
    const char *name = nullptr;
    bool has_job_property = false;

    if (sd_bus_message_rewind(signal, true) < 0 || sd_bus_message_skip(signal, "s") < 0 ||
        sd_bus_message_enter_container(signal, 'a', "{sv}") <= 0) {
        return false;
    }
    while (sd_bus_message_enter_container(signal, 'e', "sv") > 0 &&
           sd_bus_message_read(signal, "s", &name) > 0) {
        if (strcmp(name, properties[ASK_STATE].name) == 0) {
            read_word(signal, unit->state);
        } else if (strcmp(name, properties[ASK_JOB].name) == 0) {
            read_job(signal, unit);
            has_job_property = true;
        } else {
            (void)sd_bus_message_skip(signal, "v");
        }
        if (sd_bus_message_exit_container(signal) < 0) {
            return false;
        }
    }
    return has_job_property && unit->state[0] != '\0';
}

/* ---- what they mean ---- */

bool systemd_state_is_running(const char *state)
{
    return strcmp(state, "active") == 0 || strcmp(state, "reloading") == 0 ||
           strcmp(state, "refreshing") == 0;
}

bool systemd_unit_has_job(const unit_t *unit)
{
    return unit->job[0] != '\0';
}

bool systemd_unit_has_process(const unit_t *unit, uint32_t pid)
{
    for (guint i = 0; i < unit->processes->len; i++) {
        if (g_array_index(unit->processes, uint32_t, i) == pid) {
            return true;
        }
    }
    return false;
}

bool systemd_unit_is_down(const unit_t *unit)
{
    return strcmp(unit->state, "inactive") == 0 || strcmp(unit->state, "failed") == 0;
}

/* A unit also fails if its server answers TERM with 143, or has ended well and ExecStop= then misses it.
 * A container that was killed is a crash here, because its unit stays down whoever restarts the container. */
bool systemd_unit_ended_on_request(const unit_t *unit)
{
    int status = unit->main_code == CLD_EXITED ? W_EXITCODE(unit->main_status, 0) : unit->main_status;
    bool passes_on_kill = status == W_EXITCODE(BY_SIGNAL + SIGKILL, 0);

    return strcmp(unit->result, "exit-code") == 0 && unit->main_code != 0 && !passes_on_kill &&
           !watcher_is_crash(status);
}

char *systemd_unit_failure(const unit_t *unit, const char *job_result)
{
    bool has_no_result = unit->result[0] == '\0' || strcmp(unit->result, "success") == 0;

    /* The unit has not run in these two cases, so its own result is that of an earlier run. */
    if (strcmp(job_result, "dependency") == 0) {
        return g_strdup_printf("%s: a unit that it requires has failed or is not active", unit->state);
    }
    if (strcmp(job_result, "assert") == 0) {
        return g_strdup_printf("%s: one of its assertions has failed", unit->state);
    }
    if (has_no_result && strcmp(job_result, "done") == 0) {
        return g_strdup_printf("%s: one of its conditions is not met, or it has ended by itself",
                               unit->state);
    }
    if (has_no_result) {
        return g_strdup_printf(
            "%s: it has ended by itself, or a condition or a unit that it requires has failed", unit->state);
    }
    if (unit->main_status == 0) {
        return g_strdup_printf("%s: systemd's result is %s", unit->state, unit->result);
    }
    return g_strdup_printf("%s: systemd's result is %s, status %d", unit->state, unit->result,
                           (int)unit->main_status);
}
