/* One failure from its beginning until the cluster is at rest. All are played in one CIB: each begins with
 * putting back what the one before has changed. */
#include "analysis/rehearsal/rehearsal_parts.h"

#include <string.h>

#include "lib/common/config/dc_view.h"
#include "lib/common/xml/xml.h"
#include "analysis/diagnosis/diagnosis.h"
#include "pengine/model/pe.h"
#include "pengine/simulate.h"
#include "lib/common/text.h"

/* so often in a row all is found where it was: then what is still done is what the simulation leaves no trace
 * of, such as unfencing */
#define STILL_ENOUGH 2u

/* Something that was done to a resource. */
struct step {
    char *rsc;
    uint32_t done; /* ms from the beginning */
    bool serves;   /* the resource does its work afterwards */
};

/* What became of a service. */
struct fate {
    struct places places;
    bool interrupted;
    uint32_t done; /* ms from the beginning until it is complete, 0: not known */
    char *reason;  /* why it is down, with its code; or NULL */
    const char *code;
    xmlNode *finding;     /* with the reason: supposed_finding() */
    bool up_to_agent;     /* with the reason: waits_for_agent() */
    enum outcome verdict; /* where the diagnosis knows better than the places; else OUTCOME_NONE */
};

struct attempt {
    const xmlNode *other_side; /* the <failure> as the lost nodes see it, if they go on unfenced; or NULL */
    const rehearsal_t *r;
    const char *const *lost;
    size_t n_lost;
    const char *standby; /* a node, or NULL */
    struct quorum_answer quorum;
    bool moved;               /* something was done in this round */
    unsigned still;           /* rounds in a row that began with everything where it was before */
    uint32_t elapsed, latest; /* ms until this round began, and ended */
    GArray *steps;
    GHashTable *fenced; /* names of nodes: once is enough */
    struct fate *fates; /* of each service */
    bool *unclean;      /* of each lost node: it was not fenced */
};

static void clear_step(gpointer data)
{
    g_free(((struct step *)data)->rsc);
}

static void touch(const rehearsal_t *r, const char *node)
{
    if (node != NULL && !g_hash_table_contains(r->touched, node)) {
        g_hash_table_add(r->touched, g_strdup(node));
    }
}

/* Told before the state of the node changes. */
static void on_event(void *arg, const struct pe_event *event)
{
    struct attempt *a = arg;
    enum pcmk_task task = task_named(event->task);

    touch(a->r, event->node);
    a->latest = MAX(a->latest, a->elapsed + event->done);
    if (event->kind == PE_EVENT_FENCING) {
        a->moved = g_hash_table_add(a->fenced, g_strdup(event->node)) || a->moved;
    } else if (event->kind == PE_EVENT_RESOURCE && rehearsal_is_move(task)) {
        struct step step = {g_strdup(event->rsc), a->elapsed + event->done,
                            task == TASK_START || task == TASK_PROMOTE || task == TASK_MIGRATE_FROM};

        a->moved = true;
        g_array_append_val(a->steps, step);
    }
}

static uint32_t duration(void *arg, const char *rsc, const char *task)
{
    const struct attempt *a = arg;
    char *key = rehearsal_duration_key(rsc, task);
    uint32_t ms = GPOINTER_TO_UINT(g_hash_table_lookup(a->r->durations, key));

    g_free(key);
    return ms;
}

static bool can_fence(void *arg, const char *node)
{
    const struct attempt *a = arg;
    const pe_node *n = pe_node_by_name(a->r->present, node);
    struct fence_request request = {.target = node, .lost = a->lost, .n_lost = a->n_lost};

    /* A healthy node that remains is being unfenced, which it may have to do itself. */
    request.allow_suicide = n != NULL && pe_clean(n);
    for (size_t i = 0; i < a->n_lost; i++) {
        request.allow_suicide = request.allow_suicide && strcmp(a->lost[i], node) != 0;
    }
    return fence_ask(a->r->fencing, &request)->is_fenced;
}

/* The number of the service that the resource belongs to, -1: none. */
static int service_number(const rehearsal_t *r, const pe_rsc *rsc)
{
    return rsc == NULL ? -1 : (int)GPOINTER_TO_UINT(g_hash_table_lookup(r->numbers, pe_outer(rsc)->id)) - 1;
}

static void account_steps(struct attempt *a, const pe_sched *s)
{
    for (guint i = 0; i < a->steps->len; i++) {
        const struct step *step = &g_array_index(a->steps, struct step, i);
        int number = service_number(a->r, pe_rsc_by_id(s, step->rsc));

        if (number >= 0) {
            struct fate *fate = &a->fates[number];

            fate->interrupted = true;
            fate->done = step->serves ? MAX(fate->done, step->done) : fate->done;
        }
    }
    g_array_set_size(a->steps, 0);
}

/* A guest ends with its host. Without fencing, the scheduler plans nothing for the guest's services until the
 * machine is back and they are probed, so no step shows their interruption. */
static bool ran_on_lost_host(const struct attempt *a, const struct places *before)
{
    for (guint i = 0; i < before->v->len; i++) {
        for (size_t k = 0; k < a->n_lost; k++) {
            if (strcmp(g_array_index(before->v, struct place, i).host, a->lost[k]) == 0) {
                return true;
            }
        }
    }
    return false;
}

static enum outcome outcome_by_places(const struct attempt *a, guint i)
{
    return outcome_of(g_ptr_array_index(a->r->services, i), &a->r->places[i], &a->fates[i].places,
                      a->fates[i].interrupted || ran_on_lost_host(a, &a->r->places[i]));
}

static enum outcome outcome(const struct attempt *a, guint i)
{
    return a->fates[i].verdict != OUTCOME_NONE ? a->fates[i].verdict : outcome_by_places(a, i);
}

/* Where a service that was about to start has to be, its places before do not tell. */
static bool may_be_down(const struct attempt *a, guint i)
{
    return a->r->conditions[i] == CONDITION_STARTING || outcome_by_places(a, i) == OUTCOME_STOPS;
}

static void forget_reason(struct fate *fate)
{
    g_clear_pointer(&fate->reason, g_free);
    g_clear_pointer(&fate->finding, xml_free);
    fate->verdict = OUTCOME_NONE;
    fate->up_to_agent = false;
}

/* Where everything is now; whether something stays down unless this round changes it. */
static bool look(struct attempt *a, const pe_sched *s)
{
    bool down = false, same = true;

    account_steps(a, s);
    for (guint i = 0; i < a->r->services->len; i++) {
        const pe_rsc *service = pe_rsc_by_id(s, ((pe_rsc *)g_ptr_array_index(a->r->services, i))->id);
        struct places now = places_of(service, a->r->present);

        same = same && a->fates[i].places.v != NULL && places_equal(&a->fates[i].places, &now);
        places_free(&a->fates[i].places);
        a->fates[i].places = now;
        forget_reason(&a->fates[i]);
        down = down || may_be_down(a, i);
    }
    for (size_t i = 0; i < a->n_lost; i++) {
        const pe_node *n = pe_node_by_name(s, a->lost[i]);

        /* that of an orphaned connection may be gone */
        a->unclean[i] = n != NULL && n->unclean;
    }
    a->still = same ? a->still + 1 : 0;
    return down;
}

/* The few kinds that the attribute "reason" has always had, by the causes that the diagnosis finds. */
static const char *kind_of(const struct diagnosis_finding *f)
{
    static const char *const kinds[] = {"no-quorum",  "no-fencing",  "unmanaged",
                                        "dependency", "no-capacity", "ticket"}; /* the first that occurs */

    for (size_t k = 0; k < G_N_ELEMENTS(kinds); k++) {
        for (size_t i = 0; i < f->n_causes; i++) {
            if (same_text(f->causes[i].loss, kinds[k])) {
                return kinds[k];
            }
        }
    }
    return "no-node";
}

static void explain(struct attempt *a, pe_sched *s)
{
    diagnosis_t *d = diagnosis_of_decision(s);

    for (size_t i = 0; i < a->n_lost; i++) {
        diagnosis_suppose_lost(d, a->lost[i]);
    }
    for (guint i = 0; i < a->r->services->len; i++) {
        const pe_rsc *service = g_ptr_array_index(a->r->services, i);
        const struct diagnosis_finding *f = may_be_down(a, i) ? diagnosis_of_resource(d, service->id) : NULL;
        bool fewer = f != NULL && outcome_by_places(a, i) == OUTCOME_STOPS;
        struct fate *fate = &a->fates[i];

        if (fewer && lost_only_disabled(service, f)) {
            fate->verdict = OUTCOME_DISABLED;
        } else if (fewer || (f != NULL && finding_is_down(f))) {
            fate->verdict = OUTCOME_STOPS;
            fate->reason = g_strdup(f->reason);
            fate->code = kind_of(f);
            fate->finding = supposed_finding(f, a->standby);
            fate->up_to_agent = waits_for_agent(f);
        }
    }
    diagnosis_free(d);
}

/* Connections to remote nodes that are lost cannot be made anywhere. A guest the cluster starts again. */
static void cut_connections(const struct attempt *a, pe_sched *s)
{
    for (size_t i = 0; i < a->n_lost; i++) {
        pe_node *n = pe_node_by_name(s, a->lost[i]);

        if (n != NULL && n->conn != NULL && !pe_is_guest(n)) {
            pe_ban(s, n->conn, NULL, WHY_REMOTE_LOST);
        }
    }
}

/* Decides and executes once. */
static void play_round(struct attempt *a, bool first)
{
    struct pe_input input = {.cib = a->r->work, .now = a->r->now, .sanitized = a->r->sanitized,
                             .keep_notes = !first};
    pe_sched *s = pe_unpack(&input);
    struct pe_simulation sim = {
        .cib = a->r->work,
        .model = s,
        .now = a->r->now.epoch,
        .event = on_event,
        .duration = duration,
        .can_fence = can_fence,
        .delete_histories = true,
        .ends_at_connections = true,
        .arg = a,
    };
    bool down = !first && look(a, s);

    s->startup_probes = false;
    s->as_configured = a->r->as_configured;
    s->keep_notes = down;
    cut_connections(a, s);
    pe_place(s);
    a->moved = false;
    if (!first && !down && rest_is_certain(s)) {
        pe_free(s);
        return;
    }
    pe_plan(s);
    if (down) {
        explain(a, s);
    }
    a->elapsed = a->latest;
    sim.graph = s->graph;
    pe_simulate(&sim);
    pe_free(s);
}

/* False: something still moves after many rounds. */
static bool play(struct attempt *a)
{
    for (unsigned round = 0; round < ROUNDS_MAX; round++) {
        play_round(a, round == 0);
        if (round > 0 && (!a->moved || a->still >= STILL_ENOUGH)) {
            return true;
        }
    }
    return false;
}

static void report_service(const struct attempt *a, guint i, xmlNode *failure)
{
    const struct fate *fate = &a->fates[i];
    enum outcome what = outcome(a, i);
    xmlNode *xml;

    if (what == OUTCOME_NONE) {
        return;
    }
    const char *id = ((pe_rsc *)g_ptr_array_index(a->r->services, i))->id;
    const xmlNode *there = xml_find(a->other_side, "service", "id", id);
    bool runs_there = a->other_side != NULL && !same_text(xml_get(there, "outcome"), outcome_text(what));

    if (what == OUTCOME_STOPS && runs_there) {
        if (there != NULL) {
            xml_add_copy(failure, there);
        }
        return;
    }
    xml = xml_add(failure, "service");
    xml_set(xml, "id", id);
    xml_set(xml, "outcome", outcome_text(what));
    if (what == OUTCOME_STOPS) {
        if (fate->up_to_agent) {
            xml_set(xml, "depends-on-agent", "true");
        } else {
            xml_set(failure, "survives", "false");
        }
        xml_set(xml, "reason", fate->reason != NULL ? fate->code : "other");
        xml_set(xml, "text", fate->reason != NULL ? fate->reason : "the cluster did not come to rest");
    } else if (fate->done > 0) {
        xml_set_int(xml, "duration", fate->done);
    }
    places_add_xml(xml, &fate->places);
    if (fate->finding != NULL) {
        xml_add_copy(failure, xml_first(fate->finding, "finding"));
    }
}

static void report_link(const struct rehearsal_failure *what, xmlNode *failure)
{
    for (size_t i = 0; i < what->n_side; i++) {
        xml_set(xml_add(failure, "link"), "node", what->side[i]);
    }
    if (what->link && what->n_side == 0) {
        xml_add(failure, "link");
    }
}

static void report_nodes(const struct attempt *a, xmlNode *failure)
{
    for (size_t i = 0; i < a->n_lost; i++) {
        xmlNode *lost = xml_add(failure, "lost");

        xml_set(lost, "node", a->lost[i]);
        if (a->r->present->stonith_enabled) {
            xml_set_bool(lost, "fenced", !a->unclean[i]);
        }
    }
}

/* Where quorum was not checked, the answer shows what would be lost even with it. */
static bool plays_quorate(const struct attempt *a)
{
    return a->quorum.outcome != VOTES_LOST;
}

/* A side without quorum depends on the other side, whose arbiter may vote for neither. */
static bool lacks_verdict_on_quorum(const struct attempt *a)
{
    if (a->quorum.outcome == VOTES_LOST) {
        return xml_find(a->other_side, "quorum", "outcome", "not-checked") != NULL;
    }
    return a->quorum.outcome == VOTES_NOT_CHECKED;
}

static void report_verdict(const struct attempt *a, xmlNode *failure)
{
    bool needs_quorum = a->r->present->no_quorum_policy != QUORUM_IGNORE;
    bool quorum_is_open = needs_quorum && lacks_verdict_on_quorum(a);
    bool agents_decide = xml_find(failure, "service", "depends-on-agent", "true") != NULL;

    if (!any_enabled(a->r)) {
        return;
    }
    if (xml_first(failure, "risk") != NULL) {
        xml_set(failure, "survives", "false");
    }
    if (xml_get_true(failure, "survives") && (quorum_is_open || agents_decide)) {
        xml_set(failure, "survives", "false");
        xml_set(failure, "not-checked", "true");
    }
}

static bool is_lost(const struct attempt *a, const char *node)
{
    for (size_t i = 0; node != NULL && i < a->n_lost; i++) {
        if (strcasecmp(a->lost[i], node) == 0) {
            return true;
        }
    }
    return false;
}

/* Only the nodes that vote in this partition have. The state of any other is about to be marked. */
static bool has_shared_quorum(const void *arg, const char *name)
{
    const struct attempt *a = arg;
    const pe_node *n = pe_node_by_name(a->r->present, name);

    if (n == NULL || (n->type == PE_MEMBER && n->online && !is_lost(a, name))) {
        return true;
    }
    touch(a->r, name);
    return false;
}

/* Whatever the scheduler has planned, no node is left to run it. */
static void lose_all_services(struct attempt *a)
{
    for (guint i = 0; i < a->r->services->len; i++) {
        struct fate *fate = &a->fates[i];

        forget_reason(fate);
        g_array_set_size(fate->places.v, 0);
        fate->places = (struct places){.v = fate->places.v};
        fate->verdict = a->r->conditions[i] == CONDITION_STARTING ? OUTCOME_STOPS : OUTCOME_NONE;
        fate->reason = g_strdup("sbd resets the remaining nodes");
        fate->code = plays_quorate(a) ? "no-node" : "no-quorum";
    }
}

/* Rehearses what was written into the status of the working CIB. */
static xmlNode *perform(struct attempt *a, const struct rehearsal_failure *what)
{
    guint n = a->r->services->len;
    xmlNode *failure = xml_new("failure");
    bool quorate = plays_quorate(a), settled;

    a->steps = g_array_new(FALSE, FALSE, sizeof(struct step));
    g_array_set_clear_func(a->steps, clear_step);
    a->fenced = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    a->fates = g_new0(struct fate, n + 1);
    a->unclean = g_new0(bool, a->n_lost + 1);
    dc_view_apply(&(struct dc_view){.quorate = quorate, .had_quorum = a->r->present->quorum,
                                    .shared_quorum = has_shared_quorum, .arg = a}, a->r->work);
    settled = play(a);
    xml_set(failure, "survives", "true");
    quorum_add_xml(failure, &a->quorum);
    if (!settled) {
        xml_set(failure, "settled", "false");
    }
    report_nodes(a, failure);
    report_link(what, failure);
    if (what->ticket != NULL) {
        xml_set(xml_add(failure, "revoked"), "ticket", what->ticket);
    }
    if (what->standby != NULL) {
        xml_set(xml_add(failure, "standby"), "node", what->standby);
    }
    if (risk_of_reset(a->r, what, a->quorum.outcome, failure)) {
        lose_all_services(a);
    } else {
        risks_of_fencing(a->r, what, failure);
    }
    for (guint i = 0; i < n; i++) {
        report_service(a, i, failure);
        risk_of_running_twice(a->r, what, i, &a->fates[i].places, failure);
        places_free(&a->fates[i].places);
        forget_reason(&a->fates[i]);
    }
    report_verdict(a, failure);
    g_free(a->fates);
    g_free(a->unclean);
    g_hash_table_unref(a->fenced);
    g_array_unref(a->steps);
    return failure;
}

/* ---- what fails ---- */

static void replace(xmlNode *old, const xmlNode *by)
{
    xmlNode *copy = xml_add_copy(old->parent, by);

    xmlReplaceNode(old, copy);
    xml_free(old);
}

/* Of a node that cannot be fenced all is needed: what was probed there decides what waits for its fencing. */
static void complete_state(const struct attempt *a, xmlNode *status, const char *node)
{
    const xmlNode *all = xml_find(xml_first(a->r->cib, "status"), "node_state", "uname", node);
    xmlNode *state = xml_find(status, "node_state", "uname", node);

    if (all != NULL && state != NULL) {
        replace(state, all);
    }
}

/* Children of the status are changed or added, never removed: the first are those that it began with. */
static void put_back(const rehearsal_t *r, xmlNode *status)
{
    xmlNode *now = xml_first(status, NULL), *next;

    xml_foreach(before, r->states, NULL) {
        const char *node = xml_get(now, "uname");

        next = xml_next(now, NULL);
        if (node == NULL || g_hash_table_contains(r->touched, node)) {
            replace(now, before);
        }
        now = next;
    }
    for (; now != NULL; now = next) {
        next = xml_next(now, NULL);
        xml_free(now);
    }
    g_hash_table_remove_all(r->touched);
}

static void begin_status(const struct attempt *a)
{
    xmlNode *status = xml_first(a->r->work, "status");

    put_back(a->r, status);
    for (size_t i = 0; i < a->n_lost; i++) {
        touch(a->r, a->lost[i]);
        if (a->r->present->stonith_enabled && !can_fence((void *)a, a->lost[i])) {
            complete_state(a, status, a->lost[i]);
        }
    }
}

/* A remote node that is lost is a connection whose monitor fails, a guest a container that is not running. */
static void lose_remote(const struct attempt *a, const pe_node *n)
{
    const pe_rsc *holder = pe_is_guest(n) ? n->conn->container : n->conn;
    const pe_node *host = holder != NULL ? pe_current(holder, NULL, NULL) : NULL;
    char *spec, *error;
    bool unknown;

    if (host == NULL || is_lost(a, host->name)) {
        return;
    }
    touch(a->r, host->name);
    spec = g_strdup_printf("%s_monitor_60000@%s=%d", holder->id, host->name, pe_is_guest(n) ? 7 : 1);
    error = pe_sim_inject_operation(a->r->present, a->r->work, spec, a->r->now.epoch, false, &unknown, NULL,
                                    NULL);
    g_free(spec);
    g_free(error);
}

static void lose(const struct attempt *a)
{
    for (size_t i = 0; i < a->n_lost; i++) {
        const pe_node *n = pe_node_by_name(a->r->present, a->lost[i]);

        if (n->type == PE_MEMBER) {
            pe_sim_node_event(a->r->present, a->r->work, n->name, PE_NODE_FAIL, false);
        } else {
            lose_remote(a, n);
        }
    }
}

/* A transient attribute takes precedence over the node's permanent one. */
static void enter_standby(const rehearsal_t *r, const char *node)
{
    xmlNode *state = xml_find(xml_first(r->work, "status"), "node_state", "uname", node);

    /* a file may lack the state of a guest, or spell the name otherwise */
    if (state == NULL) {
        state = xml_add(xml_first(r->work, "status"), "node_state");
        xml_set(state, "id", pe_node_by_name(r->present, node)->id);
        xml_set(state, "uname", node);
    }
    touch(r, node);
    xml_set(transient_attribute(state, "standby"), "value", "on");
}

static xmlNode *rehearse_side(rehearsal_t *r, const struct rehearsal_failure *what, const xmlNode *other_side)
{
    struct attempt a = {.other_side = other_side, .r = r, .lost = (const char *const *)what->nodes,
                        .n_lost = what->n_nodes, .standby = what->standby};

    begin_status(&a);
    if (what->ticket != NULL) {
        pe_sim_ticket(r->work, what->ticket, "granted", false, r->now.epoch);
    }
    if (what->standby != NULL) {
        enter_standby(r, what->standby);
    }
    lose(&a);
    a.quorum = quorum_after(r, what);
    return perform(&a, what);
}

/* If nothing fences the nodes that are cut off, a service is down only if neither side runs it.
 * So their side is played first. */
xmlNode *rehearse(rehearsal_t *r, const struct rehearsal_failure *what)
{
    if (!what->split || r->present->stonith_enabled) {
        return rehearse_side(r, what, NULL);
    }
    g_autoptr(GPtrArray) others = g_ptr_array_new();

    for (guint i = 0; i < r->nodes->len; i++) {
        const pe_node *n = r->nodes->pdata[i];

        if (n->type == PE_MEMBER && !failure_loses(what, n->name)) {
            g_ptr_array_add(others, (gpointer)n->name);
        }
    }
    const struct rehearsal_failure mirrored = {(const char **)others->pdata, others->len, what->ticket,
                                               .split = true};
    bool has_two_sides = others->len > 0 && others->len < r->online;
    XML_AUTO xmlNode *other_side = has_two_sides ? rehearse_side(r, &mirrored, NULL) : NULL;

    return rehearse_side(r, what, other_side);
}
