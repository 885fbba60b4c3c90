/* Running one action of an agent of any resource class (executor.md §6-§8, §11); below the queue.
 *
 * Class stonith is not here: the executor hands it to the fencer. */
#ifndef PCMK_SERVICES_H
#define PCMK_SERVICES_H

#include <stdbool.h>
#include <stdint.h>
#include <glib.h>

#include "lib/common/places.h"

#define OCF_RESOURCE_PATH OCF_ROOT "/resource.d"
#define LSB_DIR "/etc/init.d"
#define NAGIOS_METADATA_DIR "/usr/share/nagios/plugins-metadata"
#define SECRETS_DIR PCMK_STATE_DIR "/lrm/secrets"

/* Resource class by its name, in any case. */
typedef enum {
    CLASS_UNKNOWN, CLASS_OCF, CLASS_LSB, CLASS_SYSTEMD, CLASS_SERVICE, CLASS_NAGIOS, CLASS_UPSTART,
    CLASS_STONITH, CLASS_ALERT,
} rsc_class_t;

rsc_class_t rsc_class(const char *standard);
bool rsc_class_uses_status(rsc_class_t class);      /* "monitor" is called "status" there */
const char *rsc_class_action(rsc_class_t class, const char *action);
/* What "service" means for this agent now: CLASS_LSB or CLASS_SYSTEMD. Other classes unchanged. */
rsc_class_t rsc_class_resolve(rsc_class_t class, const char *agent);
/* What an agent's exit status means (§7.3). class resolved; action as requested. */
int rsc_class_exit(rsc_class_t class, const char *action, int status);

/* Result of one run; the executor keeps an operation's last one in this form. */
typedef struct {
    int rc;                      /* enum ocf_exit */
    int status;                  /* enum exec_status */
    char *reason;                /* NULL = none */
    char *out, *err;             /* NULL = none */
    char *words;                 /* its last lines (agent_output.h), if they were asked for; or NULL */
    unsigned collecting_ms;      /* so long after the action's end were they collected */
    bool poll;                   /* not up yet: a start is to be repeated */
    bool unprepared;             /* there is no such agent, nothing was tried */
} svc_result_t;

void svc_result_set(svc_result_t *result, int rc, int status, const char *reason);
void svc_result_setf(svc_result_t *result, int rc, int status, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
void svc_result_clear(svc_result_t *result);

typedef struct {
    const char *rsc_id;
    const char *standard;
    const char *provider;        /* NULL unless the class has one */
    const char *agent;
    const char *path;            /* of an agent that is not installed in its folder; NULL: it is */
    const char *action;          /* as requested: "monitor" also where the class says "status" */
    unsigned interval_ms;
    unsigned timeout_ms;         /* 0 = no limit */
    GHashTable *params;          /* may be NULL */
    const char *private_names;   /* parameters to mask in the agent's output, with spaces between; or NULL */
    struct watcher *watcher;     /* runs the agent, as in proc_spec_t; or NULL */
    bool follows_job;            /* a monitor of a systemd unit first waits until the unit has no job */
    /* For the start of a systemd unit; systemd_pace.h has the rules. */
    bool checks_readiness;       /* the caller does, so the start may end with its job whatever the type */
    bool has_failed;             /* on this node, so the unit must stay up for a moment in any case */
    const char *transition_key;  /* of the operation, or NULL; a transition's jobs can share a reload */
    /* Whether a result of svc_start() is to have the agent's words; arg is that call's. NULL: none is. */
    bool (*wants_words)(const svc_result_t *result, void *arg);
} svc_request_t;

typedef struct svc svc_t;
/* Called once, always from the main loop; the callee may take strings out of result. svc is freed after. */
typedef void (*svc_done_fn)(svc_t *svc, svc_result_t *result, void *arg);

/* Never fails: what cannot be started ends with a result that says why. */
svc_t *svc_start(const svc_request_t *request, svc_done_fn done, void *arg);
pid_t svc_pid(const svc_t *svc); /* of its agent; 0: there is none */
/* Kill or abandon; no callback. */
void svc_cancel(svc_t *svc);
/* The same without a main loop, for tools. */
void svc_run(const svc_request_t *request, svc_result_t *result);

/* Calls crashed, from the main loop, each time that the systemd unit of this agent has failed without anybody
 * having asked for its end, if nothing else is going to start it again. A crash can be missed. The callee may
 * end the watch. */
typedef struct services_unit_watch services_unit_watch;
services_unit_watch *services_watch_unit(const char *agent, void (*crashed)(void *data), void *data);
void services_unwatch_unit(services_unit_watch *watch); /* also takes NULL */

/* Executable of an agent, g_free(); NULL for classes without one. */
char *svc_agent_path(rsc_class_t class, const char *provider, const char *agent);
/* Adds what an OCF agent is told to env, which is taken and may be NULL. g_strfreev(). */
char **svc_ocf_environment(char **env, const svc_request_t *req);

/* Alert agent (§11): path is run as the daemon user with env as environment variables.
 * failure: such as "exited with status 1", or NULL. errors: its standard error, with secrets masked. */
typedef struct svc_alert svc_alert_t;
typedef void (*svc_alert_done_fn)(const char *failure, const char *errors, void *arg);
int svc_alert_start(const char *id, const char *path, unsigned timeout_ms, GHashTable *env,
                    svc_alert_done_fn done, void *arg);

/* Replace parameters whose value is "lrm://" by the secret stored on this node (§6.4). false: not all
 * could be loaded. */
bool svc_load_secrets(const char *rsc_id, GHashTable *params);
/* Where a parameter with that value is stored, g_free(); NULL if it is not one of those. */
char *svc_secret_file(const char *rsc_id, const char *name, const char *value);

#endif
