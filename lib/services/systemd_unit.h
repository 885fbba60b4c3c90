/* What systemd reports about a unit: the questions, and their answers. */
#ifndef PCMK_SERVICES_SYSTEMD_UNIT_H
#define PCMK_SERVICES_SYSTEMD_UNIT_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#define UNIT_WORD_MAX 64

/* Each is one call. Properties.GetAll would fail as a whole if systemd cannot send one property, such as a
 * command that is not UTF-8. */
typedef enum {
    ASK_END, /* ends a list of questions */
    ASK_ID,
    ASK_JOB,
    ASK_STATE,
    ASK_LOAD,
    ASK_TYPE,
    ASK_RESTART,
    ASK_RESULT,
    ASK_KILL_MODE,
    ASK_MAIN_PID,
    ASK_MAIN_CODE,
    ASK_MAIN_STATUS,
    ASK_CGROUP,
    ASK_PROCESSES,
    ASK_STOP_WHEN_UNNEEDED,
    ASK_DROP_INS,
    ASK_ON_FAILURE,
    ASK_NAMES,
    ASK_CONFLICTS,
    /* These add to unit_t.needs. */
    ASK_REQUIRES,
    ASK_BINDS_TO,
    ASK_PART_OF,
    /* These add to unit_t.related. */
    ASK_BEFORE,
    ASK_AFTER,
    ASK_WANTS,
    ASK_UPHOLDS,
    ASK_CONSISTS_OF,
    ASK_BOUND_BY,
    ASK_REQUIRED_BY,
    ASK_REQUISITE_OF,
    ASK_PROPAGATES_STOP_TO,
    ASK_TRIGGERED_BY,
    ASK_UPHELD_BY,
} unit_question_t;

/* What was not asked for, or could not be read, stays empty. */
typedef struct {
    char *name;
    char *id;                      /* Id: its own name, if name is an alias too */
    bool was_followed;             /* a survey came to it from another unit */
    char job[UNIT_WORD_MAX];       /* the path of its waiting or running job */
    char state[UNIT_WORD_MAX];     /* ActiveState */
    char load[UNIT_WORD_MAX];      /* LoadState */
    char type[UNIT_WORD_MAX];      /* Type */
    char restart[UNIT_WORD_MAX];   /* Restart */
    char result[UNIT_WORD_MAX];    /* Result of its last run */
    char kill_mode[UNIT_WORD_MAX]; /* KillMode */
    uint32_t main_pid;             /* MainPID */
    int32_t main_code;             /* ExecMainCode: CLD_EXITED, CLD_KILLED or CLD_DUMPED; 0: unknown */
    int32_t main_status;           /* ExecMainStatus: an exit status, or a signal */
    char *cgroup;                  /* ControlGroup */
    bool main_is_inside;           /* that group; needs ASK_MAIN_PID and ASK_CGROUP before ASK_PROCESSES */
    GArray *processes;             /* the ids, as uint32_t */
    bool processes_unknown;        /* systemd could not list them */
    bool stops_when_unneeded;      /* StopWhenUnneeded */
    GPtrArray *drop_ins;           /* DropInPaths, as systemd has them in memory */
    GPtrArray *on_failure;         /* OnFailure */
    GPtrArray *names;              /* its own, with the aliases */
    GPtrArray *conflicts;          /* Conflicts */
    GPtrArray *needs;              /* the units with which it is stopped */
    GPtrArray *related;            /* names of other units */
} unit_t;

unit_t *systemd_unit_new(const char *name);
void systemd_unit_free(void *data);

/* The call for a question, as from systemd_call(). */
sd_bus_message *systemd_unit_ask(const unit_t *unit, unit_question_t question);
void systemd_unit_read(unit_t *unit, unit_question_t question, sd_bus_message *reply);
/* Takes the state and the job from a signal PropertiesChanged. False: it lacks one of them. */
bool systemd_unit_read_change(unit_t *unit, sd_bus_message *signal);

/* Whether this D-Bus error says that there is no such unit. */
bool systemd_unit_missing(const char *error);

bool systemd_state_is_running(const char *state);
bool systemd_unit_has_job(const unit_t *unit);
bool systemd_unit_has_process(const unit_t *unit, uint32_t pid);
bool systemd_unit_is_down(const unit_t *unit);
/* Whether a failed unit's server has ended as on request. Needs ASK_RESULT, ASK_MAIN_CODE and
 * ASK_MAIN_STATUS. */
bool systemd_unit_ended_on_request(const unit_t *unit);

/* The state of a unit whose start has failed, with what systemd knows of the reason. job_result: that of
 * the start's job, or empty. To g_free(). */
char *systemd_unit_failure(const unit_t *unit, const char *job_result);

#endif
