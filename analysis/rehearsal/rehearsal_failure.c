/* One failure, or one standby: it is played, and reported. All failures are played in one CIB. Each begins
 * with putting back what the one before has changed. */
#include "analysis/rehearsal/rehearsal_parts.h"

#include <string.h>

#include "analysis/plan/parts.h"
#include "lib/common/config/dc_view.h"
#include "pengine/simulate.h"

struct attempt {
    const xmlNode *other_side; /* the <failure> as the lost nodes see it, if they go on unfenced; or NULL */
    const rehearsal_t *r;
    const struct rehearsal_failure *what;
    struct quorum_answer quorum;
    struct play *play;
    const plan_t *plan; /* of a standby; else NULL */
};

/* What the report says of a service. */
struct fate {
    enum outcome outcome;
    const struct places *places;
    const char *code, *reason;               /* of one that stops */
    const struct diagnosis_finding *finding; /* likewise; or NULL */
    bool is_up_to_agent;                     /* likewise */
};

static void touch(const rehearsal_t *r, const char *node)
{
    g_hash_table_add(r->touched, (gpointer)g_string_chunk_insert_const(r->texts, node));
}

/* ---- what has become of a service ---- */

static bool is_lost(const struct attempt *a, const char *node)
{
    return failure_loses(a->what, node);
}

/* A guest ends with its host. Without fencing, the scheduler plans nothing for the guest's services until the
 * machine is back and they are probed, so no deed shows their interruption. */
static bool ran_on_lost_host(const struct attempt *a, const struct places *before)
{
    for (guint i = 0; i < before->v->len; i++) {
        if (is_lost(a, g_array_index(before->v, struct place, i).host)) {
            return true;
        }
    }
    return false;
}

/* Where a service that was about to start has to be, its places before do not tell. */
static bool may_be_down(const rehearsal_t *r, guint i, const struct places *after)
{
    return r->conditions[i] == CONDITION_STARTING ||
           outcome_of(r->services->pdata[i], &r->places[i], after, false) == OUTCOME_STOPS;
}

static bool has_loss(void *arg, const pe_sched *s)
{
    const rehearsal_t *r = arg;
    bool found = false;

    for (guint i = 0; !found && i < r->services->len; i++) {
        struct places now = places_of(pe_rsc_by_id(s, ((pe_rsc *)r->services->pdata[i])->id), s);

        found = may_be_down(r, i, &now);
        places_free(&now);
    }
    return found;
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

static bool is_moved(const struct destiny *destiny)
{
    for (guint i = 0; i < destiny->deeds->len; i++) {
        if (!same_text(((const struct deed *)destiny->deeds->pdata[i])->task, "reload")) {
            return true;
        }
    }
    return false;
}

/* Until it is complete; 0: not known. */
static uint32_t duration_of(const struct destiny *destiny)
{
    uint32_t ms = 0;

    for (guint i = 0; i < destiny->deeds->len; i++) {
        const struct deed *deed = destiny->deeds->pdata[i];
        enum pcmk_task task = task_named(deed->task);

        if (task == TASK_START || task == TASK_PROMOTE || task == TASK_MIGRATE_FROM) {
            ms = MAX(ms, deed->done_ms);
        }
    }
    return ms;
}

/* Whatever the scheduler has planned, no node is left to run it. */
static struct fate fate_after_reset(const struct attempt *a, guint i)
{
    bool is_loss = a->r->conditions[i] == CONDITION_STARTING || a->r->places[i].active > 0;

    return (struct fate){is_loss ? OUTCOME_STOPS : OUTCOME_NONE, &a->r->nowhere,
                         a->quorum.outcome != VOTES_LOST ? "no-node" : "no-quorum",
                         .reason = "sbd resets the remaining nodes"};
}

static struct fate fate_of(const struct attempt *a, guint i, struct destiny *destiny)
{
    const pe_rsc *service = a->r->services->pdata[i];
    const struct places *before = &a->r->places[i];
    const struct forecast_service *forecast =
        a->plan != NULL ? forecast_of(a->plan->forecast, service->id) : NULL;
    struct fate fate = {
        outcome_of(service, before, &destiny->after, is_moved(destiny) || ran_on_lost_host(a, before)),
        &destiny->after, "other", .reason = "the cluster did not come to rest"};
    const struct diagnosis_finding *f = may_be_down(a->r, i, &destiny->after) ? play_diagnose(destiny) : NULL;
    bool has_less = fate.outcome == OUTCOME_STOPS;

    if (f != NULL && has_less && lost_only_disabled(service, f)) {
        fate.outcome = OUTCOME_DISABLED;
    } else if (f != NULL && (has_less || finding_is_down(f))) {
        fate = (struct fate){OUTCOME_STOPS,     fate.places, kind_of(f), text_or(f->reason, fate.reason), f,
                             waits_for_agent(f)};
    } else if (forecast != NULL && forecast->may_stay_down) {
        fate = (struct fate){OUTCOME_STOPS, fate.places, "no-node", text_or(forecast->doubt, "unknown"),
                             NULL,          true};
    }
    return fate;
}

/* ---- the report ---- */

static void report_loss(const struct fate *fate, xmlNode *xml, xmlNode *failure)
{
    if (fate->is_up_to_agent) {
        xml_set(xml, "depends-on-agent", "true");
    } else {
        xml_set(failure, "survives", "false");
    }
    xml_set(xml, "reason", fate->code);
    xml_set(xml, "text", fate->reason);
}

static void report_service(const struct attempt *a, const struct destiny *destiny, const struct fate *fate,
                           xmlNode *failure)
{
    if (fate->outcome == OUTCOME_NONE) {
        return;
    }
    const xmlNode *there = xml_find(a->other_side, "service", "id", destiny->id);
    bool runs_there =
        a->other_side != NULL && !same_text(xml_get(there, "outcome"), outcome_text(fate->outcome));

    if (fate->outcome == OUTCOME_STOPS && runs_there) {
        if (there != NULL) {
            xml_add_copy(failure, there);
        }
        return;
    }
    xmlNode *xml = xml_add(failure, "service");

    xml_set(xml, "id", destiny->id);
    xml_set(xml, "outcome", outcome_text(fate->outcome));
    if (fate->outcome == OUTCOME_STOPS) {
        report_loss(fate, xml, failure);
    } else if (duration_of(destiny) > 0) {
        xml_set_int(xml, "duration", duration_of(destiny));
    }
    places_add_xml(xml, fate->places);
    if (fate->finding != NULL) {
        add_supposed_finding(failure, fate->finding, a->what->standby);
    }
}

/* What quorate standby refuses is no standby that the services survive. */
static void report_obstacles(const plan_t *plan, xmlNode *failure)
{
    for (guint i = 0; i < plan->obstacles->len; i++) {
        const struct obstacle *obstacle = &g_array_index(plan->obstacles, struct obstacle, i);
        const xmlNode *service = xml_find(failure, "service", "id", text_or(obstacle->resource, ""));
        bool is_loss = obstacle->code == OBSTACLE_SERVICE_DOWN || obstacle->code == OBSTACLE_NO_PROMOTED;

        if (!is_loss || !same_text(xml_get(service, "outcome"), outcome_text(OUTCOME_STOPS))) {
            xmlNode *risk = xml_add(failure, "risk");
            g_autofree char *text = g_strndup(obstacle->text, strlen(obstacle->text) - 1); /* its full stop */

            xml_set(risk, "code", obstacle_name(obstacle->code));
            xml_set(risk, "text", text);
        }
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
    for (size_t i = 0; i < a->what->n_nodes; i++) {
        const pe_node *n = pe_node_by_name(a->play->end, a->what->nodes[i]);
        xmlNode *lost = xml_add(failure, "lost");

        xml_set(lost, "node", a->what->nodes[i]);
        if (a->r->present->stonith_enabled) {
            /* the node of an orphaned connection may be gone */
            xml_set_bool(lost, "fenced", n == NULL || !n->unclean);
        }
    }
}

/* A connection that starts again makes the DC decide in the middle of the recovery. How far that has come by
 * then, and so how many resources each node has, depends on how long the agents take. */
static void report_open_places(const struct attempt *a, xmlNode *failure)
{
    const pe_sched *s = a->r->present;

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_rsc *connection = s->nodes.v[i]->conn;

        if (connection != NULL && connection->running.n > 0 && is_lost(a, connection->running.v[0]->name)) {
            xml_set(xml_add(failure, "assumption"), "text", REHEARSAL_OPEN_PLACES);
            return;
        }
    }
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

/* Takes the play. */
static xmlNode *report(struct attempt *a)
{
    const struct rehearsal_failure *what = a->what;
    xmlNode *failure = xml_new("failure");

    xml_set(failure, "survives", "true");
    quorum_add_xml(failure, &a->quorum);
    if (!a->play->comes_to_rest) {
        xml_set(failure, "settled", "false");
    }
    report_nodes(a, failure);
    report_link(what, failure);
    report_open_places(a, failure);
    if (what->ticket != NULL) {
        xml_set(xml_add(failure, "revoked"), "ticket", what->ticket);
    }
    if (what->standby != NULL) {
        xml_set(xml_add(failure, "standby"), "node", what->standby);
    }
    bool is_reset = risk_of_reset(a->r, what, a->quorum.outcome, failure);

    if (!is_reset) {
        risks_of_fencing(a->r, what, failure);
    }
    for (guint i = 0; i < a->r->services->len; i++) {
        struct destiny *destiny =
            g_hash_table_lookup(a->play->by_id, ((pe_rsc *)a->r->services->pdata[i])->id);
        const struct fate fate = is_reset ? fate_after_reset(a, i) : fate_of(a, i, destiny);

        report_service(a, destiny, &fate, failure);
        risk_of_running_twice(a->r, what, i, fate.places, failure);
    }
    if (a->plan != NULL) {
        report_obstacles(a->plan, failure);
    }
    report_verdict(a, failure);
    play_free(a->play);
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
    struct fence_request request = {.lost = (const char *const *)a->what->nodes, .n_lost = a->what->n_nodes};

    put_back(a->r, status);
    for (size_t i = 0; i < request.n_lost; i++) {
        request.target = request.lost[i];
        touch(a->r, request.target);
        if (a->r->present->stonith_enabled && !fence_ask(a->r->fencing, &request)->is_fenced) {
            complete_state(a, status, request.target);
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
    for (size_t i = 0; i < a->what->n_nodes; i++) {
        const pe_node *n = pe_node_by_name(a->r->present, a->what->nodes[i]);

        if (n->type == PE_MEMBER) {
            pe_sim_node_event(a->r->present, a->r->work, n->name, PE_NODE_FAIL, false);
        } else {
            lose_remote(a, n);
        }
    }
}

/* Only the nodes that vote in this partition have. The state of any other is about to be marked. */
static bool has_shared_quorum(const void *arg, const char *name)
{
    const struct attempt *a = arg;
    const pe_node *n = pe_node_by_name(a->r->present, name);

    if (n == NULL || (n->type == PE_MEMBER && n->online && !is_lost(a, n->name))) {
        return true;
    }
    touch(a->r, name);
    return false;
}

static struct play *play_failure(rehearsal_t *r, const struct rehearsal_failure *what)
{
    struct play *play = play_begin(&(struct play_setup){.cib = r->work,
                                                        .now = r->now,
                                                        .sanitized = r->sanitized,
                                                        .present = r->present,
                                                        .texts = r->texts,
                                                        .durations = r->durations,
                                                        .lost = (const char *const *)what->nodes,
                                                        .n_lost = what->n_nodes,
                                                        .fencing = r->fencing,
                                                        .is_brief = true,
                                                        .as_configured = r->as_configured,
                                                        .has_loss = has_loss,
                                                        .arg = r});
    GHashTableIter iter;
    gpointer node;

    play_to_rest(play);
    play_conclude(play);
    for (g_hash_table_iter_init(&iter, play->touched); g_hash_table_iter_next(&iter, &node, NULL);) {
        touch(r, node);
    }
    return play;
}

/* Where quorum was not checked, the answer shows what would be lost even with it. */
static xmlNode *rehearse_side(rehearsal_t *r, const struct rehearsal_failure *what, const xmlNode *other_side)
{
    struct attempt a = {other_side, r, what, .quorum = quorum_after(r, what)};

    begin_status(&a);
    if (what->ticket != NULL) {
        pe_sim_ticket(r->work, what->ticket, "granted", false, r->now.epoch);
    }
    lose(&a);
    dc_view_apply(&(struct dc_view){.quorate = a.quorum.outcome != VOTES_LOST,
                                    .had_quorum = r->present->quorum,
                                    .shared_quorum = has_shared_quorum,
                                    .arg = &a},
                  r->work);
    a.play = play_failure(r, what);
    return report(&a);
}

/* It is the plan of quorate standby. */
static xmlNode *rehearse_standby(const rehearsal_t *r, const struct rehearsal_failure *what)
{
    const struct plan_input input = {r->cib,
                                     r->now,
                                     .sanitized = r->sanitized,
                                     .is_live = true,
                                     .durations = r->durations,
                                     .consult = r->consult,
                                     .arg = r->arg};
    g_autoptr(plan_t) plan = plan_new(&input, &(struct intent){intent_standby, .node = what->standby});

    return report(&(struct attempt){.r = r,
                                    .what = what,
                                    .quorum = quorum_after(r, what),
                                    .play = play_new(plan, AS_USUAL, true),
                                    .plan = plan});
}

/* If nothing fences the nodes that are cut off, a service is down only if neither side runs it.
 * So their side is played first. */
xmlNode *rehearse(rehearsal_t *r, const struct rehearsal_failure *what)
{
    if (what->standby != NULL) {
        return rehearse_standby(r, what);
    }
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
