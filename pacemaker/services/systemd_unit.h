/* What systemd reports about a unit, read from its replies (executor.md §8.1). */
#ifndef PCMK_SERVICES_SYSTEMD_UNIT_H
#define PCMK_SERVICES_SYSTEMD_UNIT_H

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#define UNIT_WORD_MAX 32
#define UNIT_JOB_MAX 64
#define UNIT_PIDS_MAX 16

/* What decides which of a unit's processes systemd ends when it stops the unit. */
typedef struct {
    char mode[UNIT_WORD_MAX];     /* KillMode */
    bool sigkill;                 /* SendSIGKILL */
    uint32_t pids[UNIT_PIDS_MAX]; /* the main process and the commands whose end systemd has not seen */
    unsigned n_pids;
} unit_kill_t;

/* A property that the reply does not have stays empty. */
typedef struct {
    char state[UNIT_WORD_MAX];   /* ActiveState */
    char load[UNIT_WORD_MAX];    /* LoadState */
    char restart[UNIT_WORD_MAX]; /* Restart, of a service */
    char result[UNIT_WORD_MAX];  /* Result of its last run */
    int32_t main_status;         /* ExecMainStatus: an exit status, or a signal */
    uint32_t job_id;             /* waiting or running, 0 = none */
    char job[UNIT_JOB_MAX];      /* its path */
    bool stale;                  /* NeedDaemonReload, which can miss a new drop-in folder */
    bool has_dropin;             /* systemd has read the cluster's drop-in */
    bool before_cluster;         /* it is ordered before pacemaker.service */
    bool has_cgroup;             /* so it may have processes */
    uint64_t up, down;           /* when it became and ceased to be active, monotonic us; 0 = never */
    unit_kill_t kill;
} unit_t;

/* From the reply to Properties.GetAll; dropin is the path of the cluster's drop-in, or NULL. */
int systemd_unit_read(sd_bus_message *reply, const char *dropin, unit_t *unit);

/* The state of a unit whose start has failed, with what systemd knows of the reason. To g_free(). */
char *systemd_unit_failure(const unit_t *unit);

/* Adds what one look at a unit has shown to what earlier ones did: a reload makes systemd forget pids. */
void systemd_unit_add_kill(unit_kill_t *known, const unit_kill_t *seen);

/* From the reply to Manager.GetUnitProcesses for a unit that has stopped: *pid is one of the processes that
 * systemd meant to end, 0 when there is none. */
int systemd_unit_read_survivor(sd_bus_message *reply, const unit_kill_t *kill, uint32_t *pid);

#endif
