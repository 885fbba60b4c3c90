/* One controller, node1 of three, for which a test plays the peers and the other daemons. So a test
 * can send what no healthy peer would, at any moment. The CIB is real. Timers expire only when told to.
 *
 * Each effect becomes an XML element, which did() finds by an XPath:
 *
 *   <TASK to ...>               a message to peers, with its own attributes and children
 *   <cib_OP section host>       a call to the CIB manager, with its data
 *   <attribute node name value remote/> <refresh/> <purge node/>          for the attribute manager
 *   <fence target action timeout delay suicide/> <fencer_connect/>        for the fencer
 *   <run node rsc task interval/> <cancel node rsc task interval/>        for an executor
 *   <connect node/> <poke node/> <to_remote op/> <open server/> <relay/>  for a remote node and its clients
 *   <clear_failure node rsc/> <to_client/> <fencer_sync/> <check_watchdog node timeout/>
 *   <pe_calc/> <alert kind/> <health node rsc url timeout/> <panic/> <quit status/>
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
#include "lib/common/results.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "pacemaker/crmd/core.h"

#define OWN_UUID "11111111-0000-8000-0000-000000000000"
#define OTHER_UUID "22222222-0000-8000-0000-000000000000"    /* of another DC of Quorate */
#define UPSTREAM_UUID "33333333-0000-4000-0000-000000000000" /* its transitions have another count */
#define WALL_START 1700000000                                /* 22:13 UTC */
#define OWN_CPU_S 10
#define AS_QUORATE " quorate-follows='3.20.5' "
#define MINUTE 60000
#define REMOTE_AGENT "class='ocf' provider='pacemaker' type='remote'"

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
    const char *held_by; /* the resource in flight for which the scheduler holds it */
    bool is_claimed_late;
    const char *downs; /* the node that it takes down; default: that of a fencing or shutdown */
    /* in a result */
    int action, transition, rc, status;
    const char *uuid; /* default: OWN_UUID */
};

/* The remote node "far": its state, an action of its connection, and an action on it through node1. */
#define FAR "//node_state[@id='far']"
#define CONNECTION .rsc = "far", .agent = REMOTE_AGENT
#define ROUTED .more = "router_node='node1'"

struct solo {
    /* for tests to read */
    crmd_t *core;
    peers_t *peers;
    xmlNode *effects, *cib, *input;      /* input: what the scheduler got last */
    unsigned timers[CRMD_TIMER_DYNAMIC]; /* ms; 0: stopped */
    int round, transition, fence_call;   /* the latest of each */
    struct op planned[8];                /* the last graph, by action id */
    uint64_t ring;
    bool has_quit;

    /* for tests to set */
    long long now_ms, sbd_ms;
    bool machine_is_stopping, sbd_has_disk;
    bool busy; /* events are queued, and nothing runs */
    bool watchdog, attrd_is_slow, lacks_quorum;
    bool executors_are_gone; /* calls fail, and the controller is not told */
    lrmd_event_t hello;      /* of a remote executor; with a connection_rc it answers no poke either */
    int run_rc;              /* below 0: with which the local executor refuses operations */
    int cluster_rc, fencer_rc, scheduler_rc, utc_offset;
    uint32_t dropped_id; /* of a node that has been taken out of corosync.conf */
    const char *cluster_name, *graph_attributes, *graph_children;
};

extern struct solo solo;

const char *text(const char *format, ...) G_GNUC_PRINTF(1, 2); /* is never freed */
unsigned matches(xmlNode *root, const char *xpath);
xmlNode *parsed(const char *xml);
unsigned logged(const char *part);                      /* how often since forget() */
const char *first_not_logged(const char *const *parts); /* in that order; or "" */

#define for_each(item, table)                                                                                \
    for (__typeof__(&(table)[0]) item = (table); item < (table) + G_N_ELEMENTS(table); item++)
#define times(...) matches(solo.effects, text(__VA_ARGS__))
#define did(...) (times(__VA_ARGS__) > 0)
#define cib_has(...) (matches(solo.cib, text(__VA_ARGS__)) > 0)
#define input_has(...) (matches(solo.input, text(__VA_ARGS__)) > 0)
#define sent(task) did("lrm_invoke//rsc_op[@operation='%s']", task)
#define assert_logged(...) assert_string_equal(first_not_logged((const char *[]){__VA_ARGS__, NULL}), "")
#define assert_state(name) assert_string_equal(crmd_state_name(solo.core), name)

/* ---- solo.c: the controller and its effects ---- */

void create(struct crmd_settings settings); /* replaces the last one; nothing has run yet */
int solo_end(void **state);
void settle(void); /* does all that is due; the functions below end with it */
void forget(void); /* the effects and the log so far */
/* The next CIB call, scheduler call, run of an agent or message to node1 that matches waits for answer(). */
void hold(const char *xpath);
void answer(int rc); /* the oldest one is executed, or fails with rc */
void expire(enum crmd_timer timer);
void pass(unsigned ms); /* every timer expires when its time has come */
void cib_modify(const char *section, const char *xml);
void cib_delete(const char *xpath);

/* ---- solo_executor.c: executors whose agents succeed at once, unless they are held ---- */

void monitor_finds(const char *rsc, int rc); /* a later result of its recurring operation */

/* ---- solo_scenes.c: what the others do ---- */

void set_option(const char *name, const char *value);
void add_resource(const char *id);
void change_configuration(void); /* in a way that means nothing */
void client_asks(const char *task, const char *attributes, const char *data);
/* As crm_resource does, for r. */
void client_asks_about_r(const char *task, const char *node);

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
void hear_action(unsigned from, struct op op);       /* as from a DC */
void hear_of_fencing(struct crmd_fence_event event); /* default: stonith_admin on node2 has rebooted it */
void fencer_answers(int exit_status, int status);    /* the last call */

void start_with(struct crmd_settings settings); /* all nodes are here, and none is the DC */
void win_election(void);                        /* ends with the offers */
void complete_join(void);                       /* of all active nodes */
void take_over(void);                           /* both of these */
void join_node(unsigned id);                    /* it answers the offer of node1 */
void begin_pending(void);
void begin_member(void); /* node2 is the DC */
void begin_elected(void);
void begin_dc(void);
void begin_connected(void); /* the DC has the connection to far */

#define plan(task_, node_, ...) plan_op((struct op){.task = task_, .node = node_, __VA_ARGS__})
#define record(task_, node_, ...) record_op((struct op){.task = task_, .node = node_, __VA_ARGS__})
#define carry_out(task_, node_, ...) (plan(task_, node_, __VA_ARGS__), run_plan())
#define dc_requests(task_, node_, ...) hear_action(2, (struct op){.task = task_, .node = node_, __VA_ARGS__})
const char *synapse_text(const struct op *op);
void plan_op(struct op op); /* for the next graph; ids count from 1 */
xmlNode *take_graph(int transition);
void decide(void);   /* makes the DC ask the scheduler; only the effects that follow are kept */
void run_plan(void); /* the same by a change of the CIB, also during a transition; then a second passes */
void start_and_monitor(const char *node);             /* r, by run_plan() */
bool input_claims(const char *rsc, const char *node); /* if the DC decides now */
const char *history_text(struct op op);
void record_op(struct op op); /* in the CIB */
void finish(int action, int rc);

#endif
