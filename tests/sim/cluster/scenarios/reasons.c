/* Are the scheduler's reasons true? A run disturbs a cluster at rest with one cause after another,
 * so the true cause of every stop is known. A reason is right if it ends in that cause and names its subject,
 * and vague if it ends in none, or in the mere start of another resource. Any other one fails the run. */
#include "tests/sim/cluster/reasons.h"

#include <stdio.h>

#include "analysis/reasons/reasons.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/incidents.h"
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/statements.h"

#define ROUNDS 24
#define SETTLE_S 90

struct truth {
    const char *causes; /* NULL: nothing is checked */
    const char *subject;
    bool planned;
};

static struct {
    struct truth truth;
    const struct truth *of_demotion; /* NULL: the same */
    reasons_t *of_host[HOSTS_MAX];
    unsigned right, vague;
} run;

/* ---- the check ---- */

static const xmlNode *reason_for(const xmlNode *decision, const xmlNode *action)
{
    xml_foreach(reason, decision, "reason") {
        g_auto(GStrv) names = g_strsplit(xml_get(reason, "resources"), " ", -1);

        if (same_text(xml_get(reason, "node"), xml_get(action, "on_node")) &&
            g_strv_contains((const char *const *)names, xml_id(xml_first(action, "primitive")))) {
            return reason;
        }
    }
    return NULL;
}

static void judge(struct host *dc, const xmlNode *action, const xmlNode *reason)
{
    const char *cause = text_or(xml_get(reason, "cause"), "none"),
               *text = text_or(xml_get(reason, "text"), "");
    bool planned = xml_get_true(reason, "planned");
    bool is_demotion = same_text(xml_get(action, "operation"), "demote");
    const struct truth *truth = is_demotion && run.of_demotion != NULL ? run.of_demotion : &run.truth;

    if (strstr(truth->causes, cause) != NULL && strstr(text, truth->subject) != NULL &&
        planned == truth->planned) {
        run.right++;
    } else if (!planned && (same_text(cause, "unknown") || same_text(cause, "order"))) {
        note(dc, "vague reason for %s: %s", xml_get(action, "operation_key"), text);
        run.vague++;
    } else {
        cluster_fail(dc->cluster, dc, "%s is due to %s (%s), but its reason is %s%s: %s",
                     xml_get(action, "operation_key"), truth->causes, truth->subject,
                     planned ? "planned " : "", cause, text);
    }
}

void reasons_check(struct host *dc, pe_sched *s)
{
    if (run.of_host[dc->index] == NULL) {
        return;
    }
    XML_AUTO xmlNode *decision = reasons_of(run.of_host[dc->index], s);

    xml_foreach(synapse, run.truth.causes != NULL ? s->graph : NULL, "synapse") {
        const xmlNode *action = xml_first(xml_first(synapse, "action_set"), "rsc_op");
        const char *task = xml_get(action, "operation");

        if (same_text(task, "stop") || same_text(task, "demote") || same_text(task, "migrate_to")) {
            judge(dc, action, reason_for(decision, action));
        }
    }
}

/* ---- the causes: h runs the resource ---- */

static void is_due_to(struct world *c, struct truth truth)
{
    run.truth = truth;
    seconds(c, SETTLE_S);
    run.truth.causes = NULL;
}

static void standby(struct world *c, struct host *h, const char *rsc)
{
    admin_standby(h, h->name, true);
    is_due_to(c, (struct truth){"standby", h->name, true});
    admin_standby(h, h->name, false);
}

static void move_away(struct world *c, struct host *h, const char *rsc)
{
    g_autofree char *constraint = g_strconcat("cli-prefer-", rsc, NULL);

    admin_move(h, rsc, third(c, h, h)->name);
    is_due_to(c, (struct truth){"location", constraint, true});
}

static void disable(struct world *c, struct host *h, const char *rsc)
{
    admin_role(h, rsc, "Stopped");
    is_due_to(c, (struct truth){"disabled", rsc, true});
}

static void change_parameter(struct world *c, struct host *h, const char *rsc)
{
    g_autofree char *xml =
        g_strdup_printf("<primitive id='%s'><instance_attributes id='%s-p'><nvpair id='%s-state' "
                        "name='state' value='%lld'/></instance_attributes></primitive>",
                        rsc, rsc, rsc, host_wall(h));

    admin_modify(h, "resources", xml);
    is_due_to(c, (struct truth){"definition", rsc, true});
}

static void crash(struct world *c, struct host *h, const char *rsc)
{
    g_autofree char *failure = g_strdup_printf("%s had failed on %s", rsc, h->name);

    service_die(h, rsc);
    admin_change(c, h); /* which has nothing to do with it */
    is_due_to(c, (struct truth){"failure threshold", failure, false});
}

static void second_copy(struct world *c, struct host *h, const char *rsc)
{
    struct host *other = third(c, h, h);

    if (c->plan.fencing) { /* the invariants allow no second copy */
        return;
    }
    service_set_by_hand(other, "single2", SERVICE_STARTED);
    admin_refresh_some(h, other->name, "single2");
    is_due_to(c, (struct truth){"multiple-active", "single2", false});
}

static void lose_gateway(struct world *c, struct host *h, const char *rsc)
{
    g_autofree char *xml =
        g_strdup_printf("<rsc_location id='net' rsc='%s'><rule id='net-rule' score='-INFINITY'>"
                        "<expression id='net-e' attribute='pingd' operation='eq' value='0'/>"
                        "</rule></rsc_location>",
                        rsc);

    admin_modify(h, "constraints", xml);
    seconds(c, 10);
    admin_attribute(h, "pingd", "0");
    admin_change(c, h);
    is_due_to(c, (struct truth){"rule", "pingd was 0", false});
    admin_attribute(h, "pingd", NULL);
}

static void fall_ill(struct world *c, struct host *h, const char *rsc)
{
    admin_attribute(h, "#health-disk", "red");
    is_due_to(c, (struct truth){"health", "#health-disk was red", false});
    admin_attribute(h, "#health-disk", NULL);
}

static void revoke_ticket(struct world *c, struct host *h, const char *rsc)
{
    admin_ticket(h, false);
    is_due_to(c, (struct truth){"ticket", "site", false});
}

static void shut_down_and_return(struct world *c, struct host *h, const char *rsc)
{
    admin_move(h, "single1", h->name);
    seconds(c, SETTLE_S);
    host_stop_stack(h);
    is_due_to(c, (struct truth){"shutdown", h->name, true});
    host_start_stack(h);
    /* The node also brings its promotion score back, which may be the highest. Or the group that has kept
     * the promoted instance from the highest score stops while single1 moves. */
    run.of_demotion = &(struct truth){"promotion-score", "master-db", false};
    is_due_to(c, (struct truth){"location", "cli-prefer-single1 (left by", false});
    run.of_demotion = NULL;
}

static void lose_power(struct world *c, struct host *h, const char *rsc)
{
    host_power_off(h, "power fails");
    is_due_to(c, (struct truth){"node", h->name, false});
}

static void cut_off(struct world *c, struct host *h, const char *rsc)
{
    isolate(h);
    is_due_to(c, (struct truth){"quorum node", "", false});
}

static bool one_cause_after_another(struct world *c)
{
    static void (*const causes[])(struct world *, struct host *, const char *) = {
        standby,      move_away, disable,       change_parameter,     crash,      second_copy,
        lose_gateway, fall_ill,  revoke_ticket, shut_down_and_return, lose_power, cut_off};
    static const char *const resources[] = {"single1", "single2", "ip", "server"};

    for (unsigned i = 0; i < c->n; i++) {
        run.of_host[i] = reasons_new();
    }
    admin_option(dc_of(c), "node-health-strategy", "migrate-on-red");
    admin_modify(dc_of(c), "configuration",
                 "<configuration><rsc_defaults><meta_attributes id='d'><nvpair id='d-s' "
                 "name='resource-stickiness' value='100'/></meta_attributes></rsc_defaults></configuration>");
    for (unsigned round = 0; round < ROUNDS && cluster_calm(c); round++) {
        const char *rsc = resources[sim_below(c->sim, G_N_ELEMENTS(resources))];

        causes[round % G_N_ELEMENTS(causes)](c, host_of(c, rsc), rsc);
    }
    for (unsigned i = 0; i < c->n; i++) {
        reasons_free(g_steal_pointer(&run.of_host[i]));
    }
    printf("# reasons: %u right, %u vague\n", run.right, run.vague);
    return expect(c, run.right > 4 * run.vague, "too few reasons are right");
}

/* Random runs seldom have a fault within a move that an administrator has asked for. */
static bool fault_within_a_move(struct world *c)
{
    struct host *target = &c->host[2];
    uint64_t checked = statements_tally().checked[OF_PLANS];

    incidents_watch(c);
    for (unsigned i = 0; i < 2; i++) {
        admin_move(dc_of(c), "single1", c->host[i].name);
        seconds(c, SETTLE_S);
    }
    c->plan.start_s = 15;
    admin_move(dc_of(c), "single1", target->name);
    seconds(c, 10);
    bool was_starting = service_find(target, "single1")->state == SERVICE_STARTING;

    c->plan.start_s = 0;
    host_power_off(target, "power fails");
    seconds(c, SETTLE_S);
    incidents_unwatch(c);
    return expect(c, was_starting, "the fault has missed the start") &&
           expect(c, statements_tally().checked[OF_PLANS] > checked, "no move is listed as planned") &&
           cluster_calm(c);
}

#define RESOURCES                                                                                            \
    .promotable = true, .clone = true, .group = true, .ordering = true, .ticket = true, .singles = 2

static const struct plan with_fencing = {RESOURCES, .no_quorum_policy = "stop", .fencing = true,
                                         .threshold = 1};
static const struct plan with_migration = {RESOURCES, .no_quorum_policy = "demote", .migration = true};
static const struct plan one_service = {.singles = 1, .no_quorum_policy = "stop", .fencing = true};

const struct scenario reasons_scenarios[] = {
    {"reasons/fencing", 1, 3, &with_fencing, one_cause_after_another,
     "the reason for each stop is its true cause"},
    {"reasons/migration", 2, 4, &with_migration, one_cause_after_another,
     "the same with live migration, and without fencing"},
    {"reasons/fault-within-a-move", 3, 3, &one_service, fault_within_a_move,
     "a move is not listed as planned if its target fails during the start"},
    {0},
};
