/* What systemd reports about a unit, read from its replies (executor.md §8.1). */
#ifndef PCMK_SERVICES_SYSTEMD_UNIT_H
#define PCMK_SERVICES_SYSTEMD_UNIT_H

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#define UNIT_WORD_MAX 32
#define UNIT_JOB_MAX 64

/* A property that the reply does not have stays empty. */
typedef struct {
    char state[UNIT_WORD_MAX];     /* ActiveState */
    char load[UNIT_WORD_MAX];      /* LoadState */
    char restart[UNIT_WORD_MAX];   /* Restart, of a service */
    char result[UNIT_WORD_MAX];    /* Result of its last run */
    int32_t main_status;           /* ExecMainStatus: an exit status, or a signal */
    uint32_t job_id;               /* waiting or running, 0 = none */
    char job[UNIT_JOB_MAX];        /* its path */
    bool stale;                    /* NeedDaemonReload, which can miss a new drop-in folder */
    bool has_dropin;               /* systemd has read the cluster's drop-in */
    bool before_cluster;           /* it is ordered before pacemaker.service */
    bool has_cgroup;               /* so it may have processes */
    uint64_t up, down;             /* when it became and ceased to be active, monotonic us; 0 = never */
    uint32_t main_pid;             /* MainPID, of a service; 0 = none */
    char kill_mode[UNIT_WORD_MAX]; /* KillMode */
} unit_t;

/* From the reply to Properties.GetAll; dropin is the path of the cluster's drop-in, or NULL. */
int systemd_unit_read(sd_bus_message *reply, const char *dropin, unit_t *unit);

/* The state of a unit whose start has failed, with what systemd knows of the reason. To g_free(). */
char *systemd_unit_failure(const unit_t *unit);

/* The processes that remain of a unit that has stopped. */
typedef struct {
    unsigned count;
    uint32_t first;
    bool has_main; /* the one that was asked for is among them */
} unit_leftovers_t;

/* From the reply to Manager.GetUnitProcesses. */
int systemd_unit_read_leftovers(sd_bus_message *reply, uint32_t main_pid, unit_leftovers_t *left);

#endif
