/* The scheduler: the real library behind a message. */
#include "tests/sim/cluster/cluster.h"

#include "lib/common/xml/message.h"
#include "pengine/fence_reasons.h"
#include "pengine/pengine.h"
#include "tests/sim/cluster/caution.h"
#include "tests/sim/cluster/healthy/healthy.h"
#include "tests/sim/cluster/idle.h"
#include "tests/sim/cluster/reasons.h"
#include "tests/sim/cluster/recorders.h"
#include "tests/sim/cluster/statements.h"
#include "tests/sim/cluster/statuses.h"

#define THINKING_MIN_US (1 * SIM_MS)
#define THINKING_SPREAD_US (20 * SIM_MS)

static void take_graph(void *owner, void *data)
{
    controld_sched_reply(owner, data);
}

static void free_tree(gpointer data)
{
    xml_free(data);
}

static void say(void *arg, enum pe_severity severity, const char *function, const char *text)
{
    (void)function;
    if (severity <= PE_WARNING) {
        note(arg, "scheduler: %s", text);
    }
}

static void calculated(void *owner, void *data)
{
    struct daemon *d = owner;

    if (daemon_of(d->host, CONTROLD)->running) {
        daemon_post(daemon_of(d->host, CONTROLD), SCHEDULERD, take_graph, message_passed(data), free_tree);
    }
}

/* Keep the input, for crm_simulate -x. */
static void save_input(struct host *h, const xmlNode *cib)
{
    g_autofree char *input = g_strdup_printf("%d.xml", h->scheduler_transition);
    g_autofree char *status = g_strdup_printf("%d.cib", h->scheduler_transition);

    statuses_save(h, cib, input);
    statuses_save(h, based_cib(h), status);
}

void schedulerd_request(struct daemon *d, xmlNode *msg)
{
    struct world *c = d->host->cluster;
    xmlNode *cib = message_data(msg);
    struct pe_hooks hooks = {.message = say, .least = PE_WARNING, .arg = d->host};
    struct pe_input input = {
        .cib = cib, .now = {.epoch = host_wall(d->host)}, .hooks = &hooks, .keep_notes = true,
    };
    long long next = 0;
    pe_sched *s;
    xmlNode *reply;

    xml_get_int(msg, "next-transition", &next);
    input.transition_id = MAX(d->host->scheduler_transition, (int)next);
    d->host->scheduler_transition = input.transition_id + 1;
    xml_setf(cib, "execution-date", "%lld", host_wall(d->host));
    save_input(d->host, cib);
    if (c->healthy != NULL) {
        healthy_see_decision(d->host, cib);
    }
    s = pe_schedule(&input);
    invariants_graph(d->host, s->graph);
    caution_check(d->host, &input, s);
    idle_see_decision(d->host, s);
    reasons_check(d->host, s);
    recorders_see_decision(d->host, s);
    if (xml_get_true(msg, "fence-reasons")) {
        pe_add_fence_reasons(s);
    }
    reply = message_reply(msg, s->graph);
    statements_check(d->host, s);
    pe_free(s);
    xml_set(reply, "crm-tgraph-in", "memory");
    xml_set(reply, "graph-errors", "0");
    xml_set(reply, "graph-warnings", "0");
    xml_set(reply, "config-errors", "0");
    xml_set(reply, "config-warnings", "0");
    c->scheduler_runs++;
    c->last_scheduler_run = c->sim->now;
    daemon_task(d, THINKING_MIN_US + sim_below(c->sim, THINKING_SPREAD_US), calculated, reply, free_tree);
}
