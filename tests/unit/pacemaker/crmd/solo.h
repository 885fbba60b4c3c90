/* One controller, node1 of three, for which a test plays the peers, the scheduler and the fencer. So a test
 * can send what no healthy peer would, at any moment. The CIB is real. Timers expire only when told to.
 *
 * Each effect becomes an XML element, which did() finds by an XPath:
 *
 *   <TASK to ...>               a message to peers, with its own attributes and children
 *   <cib_OP section host>       a call to the CIB manager, with its data
 *   <attribute node name value remote/> <refresh/> <purge node/>          for the attribute manager
 *   <fence target action timeout delay suicide/> <fencer_connect/>        for the fencer
 *   <pe_calc/> <alert kind/> <panic/> <quit status/>
 *
 * With CRMD_TEST_VERBOSE in the environment, the effects and the log are printed. */
#ifndef TESTS_CRMD_SOLO_H
#define TESTS_CRMD_SOLO_H

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "pacemaker/common/results.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"
#include "pacemaker/crmd/core.h"

#define OWN_UUID "11111111-0000-8000-0000-000000000000"
#define OTHER_UUID "22222222-0000-8000-0000-000000000000"    /* of another DC of Quorate */
#define UPSTREAM_UUID "33333333-0000-4000-0000-000000000000" /* its transitions have another count */
#define WALL_START 1700000000                                /* 22:13 UTC */
#define OWN_CPU_S 10
#define AS_QUORATE " quorate-follows='3.20.5' "

/* An action of a graph, or its result. */
struct op {
    const char *task, *node;
    const char *rsc;   /* default: r */
    const char *agent; /* its attributes; default: those of ocf:pacemaker:Dummy */
    const char *more;  /* attributes of the element */
    int interval, target_rc;
    /* in a graph */
    const char *element, *meta; /* default: rsc_op, or crm_event for stonith */
    int after, priority;
    /* in a result */
    int action, transition, rc, status;
    const char *uuid; /* default: OWN_UUID */
};

struct solo {
    /* for tests to read */
    crmd_t *core;
    peers_t *peers;
    xmlNode *effects, *cib, *input;      /* input: what the scheduler got last */
    unsigned timers[CRMD_TIMER_DYNAMIC]; /* ms; 0: stopped */
    int round, transition, fence_call;   /* the latest of each */
    struct op planned[8];                /* the last graph, by action id */

    /* for tests to set */
    long long now_ms;
    bool busy; /* events are queued, and nothing runs */
    bool watchdog, attrd_is_slow;
    int cluster_rc, fencer_rc, scheduler_rc, utc_offset;
    const char *cluster_name, *graph_attributes, *graph_children;
};

extern struct solo solo;

const char *text(const char *format, ...) G_GNUC_PRINTF(1, 2); /* is never freed */
unsigned matches(xmlNode *root, const char *xpath);

#define for_each(item, table)                                                                                \
    for (__typeof__(&(table)[0]) item = (table); item < (table) + G_N_ELEMENTS(table); item++)
#define times(...) matches(solo.effects, text(__VA_ARGS__))
#define did(...) (times(__VA_ARGS__) > 0)
#define cib_has(...) (matches(solo.cib, text(__VA_ARGS__)) > 0)
#define input_has(...) (matches(solo.input, text(__VA_ARGS__)) > 0)
#define sent(task) did("lrm_invoke//rsc_op[@operation='%s']", task)
#define assert_state(name) assert_string_equal(crmd_state_name(solo.core), name)

/* ---- solo.c: the controller and its effects ---- */

void create(struct crmd_settings settings); /* replaces the last one; nothing has run yet */
int solo_end(void **state);
void settle(void); /* does all that is due; the functions below end with it */
void forget(void); /* the effects so far */
/* The next CIB call, scheduler call or message to node1 that matches waits for answer(). */
void hold(const char *xpath);
void answer(int rc); /* the oldest one is executed, or fails with rc */
void expire(enum crmd_timer timer);
void cib_modify(const char *section, const char *xml);
void cib_delete(const char *xpath);

/* ---- solo_scenes.c: what the others do ---- */

void set_option(const char *name, const char *value);
peer_t *peer(unsigned id);
void new_ring(void);
void node_comes(unsigned id);
void node_leaves(unsigned id); /* in good order */
void node_vanishes(unsigned id);
void node_returns(unsigned id); /* after a reboot */
void add_remote_node(void);     /* "far", which is connected */

void hear(unsigned from, const char *task, const char *attributes, const char *children);
void hear_vote(unsigned from, int cpu_s);
void hear_offer(unsigned from, const char *attributes);
void hear_welcome(unsigned from, const char *attributes);
void hear_request(unsigned from, int epoch);
void hear_confirmation(unsigned from, const char *children);
void hear_of_fencing(struct crmd_fence_event event); /* default: stonith_admin on node2 has rebooted it */
void fencer_answers(int exit_status, int status);    /* the last call */

void start_with(struct crmd_settings settings); /* all nodes are here, and none is the DC */
void win_election(void);                        /* ends with the offers */
void complete_join(void);                       /* of all active nodes */
void begin_pending(void);
void begin_member(void); /* node2 is the DC */
void begin_elected(void);
void begin_dc(void);

#define plan(task_, node_, ...) plan_op((struct op){.task = task_, .node = node_, __VA_ARGS__})
#define record(task_, node_, ...) record_op((struct op){.task = task_, .node = node_, __VA_ARGS__})
void plan_op(struct op op); /* for the next graph; ids count from 1 */
xmlNode *take_graph(int transition);
void decide(void); /* makes the DC ask the scheduler; only the effects that follow are kept */
const char *history_text(struct op op);
void record_op(struct op op); /* in the CIB */
void finish(int action, int rc);

#endif
