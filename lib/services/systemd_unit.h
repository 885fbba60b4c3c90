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
    ASK_JOB,
    ASK_STATE,
    ASK_LOAD,
    ASK_RESTART,
    ASK_RESULT,
    ASK_KILL_MODE,
    ASK_MAIN_PID,
    ASK_MAIN_STATUS,
    ASK_PROCESSES,
    ASK_NAMES,
    ASK_CONFLICTS,
    /* These add to unit_t.needs. */
    ASK_REQUIRES,
    ASK_BINDS_TO,
    ASK_PART_OF,
    /* These add to unit_t.related. */
    ASK_BEFORE,
    ASK_AFTER,
} unit_question_t;

/* What was not asked for, or could not be read, stays empty. */
typedef struct {
    char *name;
    bool was_followed;             /* a survey came to it from another unit */
    char job[UNIT_WORD_MAX];       /* the path of its waiting or running job */
    char state[UNIT_WORD_MAX];     /* ActiveState */
    char load[UNIT_WORD_MAX];      /* LoadState */
    char restart[UNIT_WORD_MAX];   /* Restart */
    char result[UNIT_WORD_MAX];    /* Result of its last run */
    char kill_mode[UNIT_WORD_MAX]; /* KillMode */
    uint32_t main_pid;             /* MainPID */
    int32_t main_status;           /* ExecMainStatus: an exit status, or a signal */
    GArray *processes;             /* the ids, as uint32_t */
    bool processes_unknown;        /* systemd could not list them */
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

/* Whether this D-Bus error says that there is no such unit. */
bool systemd_unit_missing(const char *error);

bool systemd_unit_has_job(const unit_t *unit);
bool systemd_unit_has_process(const unit_t *unit, uint32_t pid);
bool systemd_unit_is_down(const unit_t *unit);

/* The state of a unit whose start has failed, with what systemd knows of the reason. job_result: that of
 * the start's job, or empty. To g_free(). */
char *systemd_unit_failure(const unit_t *unit, const char *job_result);

#endif
