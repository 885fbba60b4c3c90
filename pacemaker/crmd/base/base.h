/* What all parts of the controller share: its identity, the DC, quorum, the state machine's queue, timers,
 * options, calls to the CIB manager, and sending. The state of each part is opaque here. */
#ifndef PCMK_CRMD_BASE_H
#define PCMK_CRMD_BASE_H

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include "lib/cluster/election.h"
#include "lib/common/log.h"
#include "lib/common/xml/message.h"
#include "lib/common/results.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/crmd/core.h"
#include "pacemaker/crmd/base/fsa.h"

/* Limits on what others can make the core keep, or wait for. */
#define MAX_QUEUE 100000u /* queued FSA inputs */
#define MAX_SCHEDULER_WAIT_MS (120 * 1000)

/* The input register. */
enum crmd_flag {
    F_THE_DC = 1u << 0,
    F_READ_CONFIG = 1u << 1,
    F_CIB_CONNECTED = 1u << 2,
    F_PE_CONNECTED = 1u << 3,
    F_TE_CONNECTED = 1u << 4,
    F_LRM_CONNECTED = 1u << 5,
    F_PE_REQUIRED = 1u << 6,
    F_ST_REQUIRED = 1u << 7,
    F_HAVE_CIB = 1u << 8,
    F_CIB_ASKED = 1u << 9,
    F_MEMBERSHIP = 1u << 10,
    F_PEER_DATA = 1u << 11,
    F_HA_CONNECTED = 1u << 12,
    F_IN_RECOVERY = 1u << 13,
    F_IPC_OPEN = 1u << 14,
};

/* Why the controller ends. The first reason stays. */
enum end_reason {
    END_NO_REASON,
    END_REQUESTED,       /* by SIGTERM or a client */
    END_REQUESTED_EARLY, /* the same before the first join, while an earlier controller's services may run */
    END_NO_SBD,          /* this node must not run resources without a suitable sbd */
    END_FORCED,          /* by an error, or by an order that this node has not asked for */
};

/* How far its end has come. base.c has the table. */
enum end_phase {
    PHASE_RUNNING,
    PHASE_JOINING,      /* it joins first, because only a DC stops services in order (former.c) */
    PHASE_JOIN_OVERDUE, /* shutdown-escalation has run out during that */
    PHASE_SHUTDOWN,     /* it asks the DC for its shutdown, or stops */
    PHASE_ESCALATED,    /* shutdown-escalation has run out: it no longer waits for its operations */
    END_PHASES
};

enum end_event {
    ON_REQUEST, /* also when the first join completes an early one */
    ON_EARLY_REQUEST,
    ON_NO_SBD,
    ON_STOPPING,   /* the state machine has begun to shut down */
    ON_ESCALATION, /* shutdown-escalation has run out */
    END_EVENTS
};

/* Changed only in base.c (doc/design/departures.md). */
struct crmd_end {
    enum end_reason reason;
    enum end_phase phase;
    bool stays_down;    /* pacemakerd must not start another controller, however this one exits */
    bool signal_is_due; /* the next SIGTERM repeats what is known, and is no second request */
};

struct crmd {
    struct crmd_settings settings;
    peers_t *peers;
    struct crmd_ops ops;
    void *arg;
    bool stopped; /* quit was called: nothing more happens */

    /* the state machine; the parts read its state, and queue inputs with the functions of fsa.h */
    enum fsa_state state;
    GQueue *queue;    /* of struct fsa_entry */
    uint64_t actions; /* pending set */
    bool stall;
    struct fsa_entry *current;
    unsigned flags;

    /* this node, the DC and the partition */
    uint32_t id;
    char *name, *uuid;
    char *dc, *dc_version;
    char *dialect;     /* dc_version of the last DC: it outlasts an election */
    bool new_spelling; /* that DC has asked for SPELLING_2_1_8 in digests, although it leads as 2.1.5 */
    uint64_t peer_seq; /* of the ring */
    bool quorate, ever_quorate;

    /* how far this controller has come */
    long long started_ms; /* by ops.mono_ms */
    bool first_join_done;
    bool attrd_is_missing; /* nothing waits for the attribute manager until it answers again */
    bool attrd_is_needed;  /* an update is queued without which a DC must not go on */
    struct crmd_end end;

    int next_call;
    GHashTable *calls; /* CIB calls on their way: id -> struct cib_pending */
    unsigned next_timer;
    struct timer_slot *timers;
    GHashTable *options;

    /* each is defined in the private header of its sub-folder */
    struct membership *members;
    struct executor *lrm;
    struct watchdog *watchdog;
    struct connections *connections;
    struct transition *te;
    struct join *join;
    struct machine *machine;
};

static inline bool crmd_has(const struct crmd *c, unsigned flag)
{
    return (c->flags & flag) != 0;
}

/* ---- base.c ---- */
GHashTable *name_table(GDestroyNotify free_value); /* owned text keys, compared without case */
/* Is the caller to wait for the queued attributes? If so, the time for that begins to run. */
bool attrd_await(struct crmd *c);
/* Ends a DC whose attribute manager is both missing and needed, and returns whether it did. */
bool quit_without_attrd(struct crmd *c);
void crmd_set_flag(struct crmd *c, unsigned flag);
void crmd_clear_flag(struct crmd *c, unsigned flag);
void crmd_quit(struct crmd *c, int status);
void end_step(struct crmd *c, enum end_event event);
void start_shutdown(struct crmd *c);          /* during a shutdown, this is an error that ends it at once */
void shut_down_with_launcher(struct crmd *c); /* pacemakerd was stopping when it started this controller */
void shut_down_without_sbd(struct crmd *c);
void stay_down(struct crmd *c);
bool is_shutting_down(const struct crmd *c); /* false while it still joins first */
bool shutdown_is_escalated(const struct crmd *c);
bool end_minds_former(const struct crmd *c); /* it must not leave an earlier controller's services running */

/* ---- timers.c ---- */
void fsa_timers_init(struct crmd *c);
void fsa_timers_clear(struct crmd *c);
void fsa_timers_set(struct crmd *c, unsigned id, unsigned period_ms);
void fsa_timer_run(struct crmd *c, unsigned id); /* a running one keeps running */
void fsa_timer_run_for(struct crmd *c, unsigned id, unsigned ms);
void fsa_timer_halt(struct crmd *c, unsigned id);
bool fsa_timer_running(const struct crmd *c, unsigned id);
unsigned fsa_timer_period(const struct crmd *c, unsigned id);
const char *fsa_timer_name(const struct crmd *c, unsigned id);
enum fsa_input fsa_timer_input(const struct crmd *c, unsigned id);
bool fsa_timer_expire(struct crmd *c, unsigned id); /* false: it was not running */
unsigned dynamic_timer(struct crmd *c);             /* a fresh id */

/* ---- cibcalls.c ---- */
typedef void (*core_cib_done_fn)(struct crmd *c, int call_id, int rc, const xmlNode *output, void *data);
/* data is borrowed; done NULL = no reply wanted. free_data frees data_arg (after done, or when dropped). */
int core_cib_call(struct crmd *c, const char *op, const char *section, const xmlNode *data, int options,
                  core_cib_done_fn done, void *data_arg, void (*free_arg)(void *));
int core_cib_call_full(struct crmd *c, struct crmd_cib_call *call, core_cib_done_fn done, void *arg,
                       void (*free_arg)(void *));
/* Runs the callback of a call. False: it has none any more. */
bool core_cib_answer(struct crmd *c, int call_id, int rc, const xmlNode *output);
void core_cib_forget(struct crmd *c, int call_id);
unsigned core_cib_outstanding(const struct crmd *c); /* calls whose callback did not end yet */
void cib_calls_clear(struct crmd *c);
/* Logs and raises I_ERROR when rc < 0. */
void cib_check_error(struct crmd *c, int call_id, int rc, const xmlNode *output, void *what);
/* Format of the path to a node's state. It begins at the root: a search would go through all histories. */
#define STATE_PATH "/cib/status/node_state[@uname='%s']"
/* Set one nvpair in crm_config's cib-bootstrap-options (or where a pair of that name is). */
void cib_set_option(struct crmd *c, const char *name, const char *value, const char *user);
/* Soon, unless it shows that quorum is lost: a node that is cut off believes in it for seconds. */
void cib_when_quorate(struct crmd *c, void (*then)(struct crmd *c));

/* ---- send.c ---- */
void send_to_peer(struct crmd *c, const char *node, const xmlNode *msg); /* type from crm_sys_to */
void send_crmd(struct crmd *c, const char *node, const char *task, const char *sys_to, const char *sys_from);
void send_noop(struct crmd *c);
void send_shutdown_req(struct crmd *c);

/* ---- options.c ---- */
void options_replace(struct crmd *c, xmlNode *config); /* crm_config, or NULL */
const char *option_text(struct crmd *c, const char *name);
bool option_is_set(struct crmd *c, const char *name); /* under any of its names */
unsigned option_ms(struct crmd *c, const char *name);
bool option_true(struct crmd *c, const char *name);

#endif
