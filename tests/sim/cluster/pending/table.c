/* The cells of the table, and their moments. A cluster starts once. The simulation forks for each outcome,
 * and again at each moment for each event.
 *
 * moment 0               The event comes in the middle of the operation.
 * 1 to CROSSINGS         The same, and the operation ends after so many steps of what the event sets off.
 * the later ones         The event follows a step of the operation's request, or of its result.
 *
 * A step is half a millisecond in which a daemon has had an event. */
#include "tests/sim/cluster/pending/trial.h"

#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define STEP_US 500U
#define CROSSINGS 100U
#define ECHO_US (300 * SIM_MS) /* the steps of a request or result end within this */
#define MIDDLE_US (2 * SIM_SECOND)
#define BEGIN_LIMIT_US (30 * SIM_SECOND)

static const char *const outcome_names[OUTCOMES] = {"succeeds", "fails", "hangs", "outlasts"};
static const char *const place_names[PLACES] = {"dc", "member", "remote", "guest", "replica"};

/* These cells have shown faults, so every sample has them. */
static const char *const sampled_always[] = {
    "start/succeeds/member/execd-crashes/no-lock/same-dc",      /* the probe overtook the former agent */
    "start/fails/member/cleanup/no-lock/same-dc",               /* the stop had the old address */
    "start/succeeds/remote/node-lost/no-lock/same-dc",          /* the recovery waited for the start */
    "stop/succeeds/remote/election/no-lock/same-dc",            /* the history was erased */
    "stop/fails/replica/fenced-crashes/no-lock/new-dc",         /* a probe hid the failed stop */
    "stop/succeeds/replica/deletion/no-lock/new-dc",            /* a claim was left */
    "stop/hangs/member/escalation/no-lock/same-dc",             /* the controller stayed */
    "promote/hangs/member/join-and-refresh/no-lock/same-dc",    /* the command had no answer */
    "monitor/succeeds/dc/standby/no-lock/same-dc",              /* the status lacked a service */
    "monitor/succeeds/dc/standby-until-reboot/no-lock/same-dc", /* the edit was undone */
    "monitor-promoted/succeeds/dc/refresh/no-lock/new-dc",      /* the cancellation was a failure */
    "reload/succeeds/member/dc-lost/no-lock/same-dc",           /* the partner moved */
    "promote/succeeds/replica/node-refresh/lock/new-dc",        /* the DC waited for a cancelled monitor */
    "stop/hangs/remote/dc-controld-crashes/lock/new-dc",        /* a fenced node was probed */
    "reload/succeeds/remote/dc-lost/no-lock/new-dc",            /* the partner was stopped */
    "promote/hangs/replica/election/no-lock/new-dc",            /* a cancellation was not confirmed */
    "demote/outlasts/member/dc-lost/no-lock/same-dc",           /* a probe was sent behind the demotion */
    "demote/outlasts/remote/election/no-lock/new-dc",           /* the same, without a join */
    "notify/outlasts/member/dc-lost/no-lock/same-dc",           /* the probe for a claim was given up */
    NULL,
};

struct tally {
    unsigned trials, failures;
};

/* Shared by all processes, of which one runs at a time. */
static struct tally *tally;

/* ---- cells ---- */

unsigned pending_clusters(void)
{
    unsigned count = 0;

    while (operations[count].name != NULL) {
        count++;
    }
    return count * PLACES * 4;
}

static struct cell first_cell(unsigned cluster)
{
    return (struct cell){
        .operation = &operations[cluster / 4 / PLACES],
        .place = cluster / 4 % PLACES,
        .has_lock = cluster / 2 % 2,
        .has_new_dc = cluster % 2,
        .event = table_events,
    };
}

/* Of the same cluster. False after the last. */
static bool next_cell(struct cell *cell)
{
    if ((++cell->event)->name != NULL) {
        return true;
    }
    cell->event = table_events;
    return ++cell->outcome < OUTCOMES;
}

static char *name_with(const struct cell *cell, const char *outcome, const char *event)
{
    return g_strjoin("/", cell->operation->name, outcome, place_names[cell->place], event,
                     cell->has_lock ? "lock" : "no-lock", cell->has_new_dc ? "new-dc" : "same-dc", NULL);
}

static char *name_of(const struct cell *cell)
{
    return name_with(cell, outcome_names[cell->outcome], cell->event->name);
}

static const char *lacks_meaning(const struct cell *cell)
{
    if (cell->operation->is_migration && cell->place == ON_REPLICA) {
        return "the resource in a bundle does not migrate";
    }
    if (cell->outcome == OUTLASTS && same_text(cell->operation->action, "monitor")) {
        return "a probe or monitor that is so slow has failed";
    }
    return cell->event->lacks_meaning != NULL ? cell->event->lacks_meaning(cell->place) : NULL;
}

/* A number for samples that is the same on every machine. */
static uint32_t lot_of(const char *name)
{
    return (uint32_t)(g_str_hash(name) * UINT64_C(0x9e3779b97f4a7c15) >> 32);
}

static bool is_matched(const struct cell *cell, const struct pending_choice *choice)
{
    g_autofree char *name = name_of(cell);

    bool is_sampled = lot_of(name) % choice->cells == 0 || g_strv_contains(sampled_always, name);

    return is_sampled && g_regex_match(choice->names, name, 0, NULL);
}

static bool is_chosen(const struct cell *cell, const struct pending_choice *choice)
{
    return lacks_meaning(cell) == NULL && is_matched(cell, choice);
}

bool pending_is_chosen(unsigned cluster, const struct pending_choice *choice)
{
    struct cell cell = first_cell(cluster);

    do {
        if (is_chosen(&cell, choice)) {
            return true;
        }
    } while (next_cell(&cell));
    return false;
}

struct census {
    unsigned meaningful, meaningless;
};

static struct census count_cells(const struct pending_choice *choice, bool prints)
{
    struct census census = {0};

    for (unsigned i = 0; i < pending_clusters(); i++) {
        struct cell cell = first_cell(i);

        do {
            if (!is_matched(&cell, choice)) {
                continue;
            }
            const char *why = lacks_meaning(&cell);
            g_autofree char *name = name_of(&cell);

            census.meaningful += why == NULL;
            census.meaningless += why != NULL;
            if (prints) {
                printf("%s%s%s\n", name, why != NULL ? " has no meaning: " : "", text_or(why, ""));
            }
        } while (next_cell(&cell));
    }
    return census;
}

void pending_list(const struct pending_choice *choice)
{
    count_cells(choice, true);
}

void pending_choose(struct pending_choice *choice, const char *expression)
{
    g_autoptr(GError) error = NULL;

    choice->names = g_regex_new(expression, 0, 0, &error);
    if (choice->names == NULL) {
        fprintf(stderr, "cluster-sim: --pending: %s\n", error->message);
        exit(2);
    }
    struct census census = count_cells(choice, false);

    if (census.meaningful + census.meaningless == 0) {
        fprintf(stderr, "cluster-sim: no cell matches '%s'; --pending . --list prints the names\n",
                expression);
        exit(2);
    }
    tally = mmap(NULL, sizeof *tally, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert(tally != MAP_FAILED);
}

/* ---- the report ---- */

static void report_failure(const struct trial *t, unsigned moment, const char *reason)
{
    g_autofree char *name = name_of(&t->cell);

    tally->failures++;
    printf("# %s, moment %u: %s\n# again: cluster-sim --pending '^%s' --point %u%s --trace\n", name, moment,
           reason, name, moment, t->c->leaves_orphans ? " --leave-orphans" : "");
}

static void report_trial(struct trial *t, unsigned moment)
{
    tally->trials++;
    if (!excuses_judge(t->c, !t->c->sim->failed)) {
        report_failure(t, moment, t->c->sim->reason);
    }
}

void pending_report_cluster(unsigned cluster, const char *reason)
{
    const struct cell cell = first_cell(cluster);
    g_autofree char *names = name_with(&cell, ".*", ".*");

    printf("# %s: %s\n# again: cluster-sim --pending '^%s' --point 0 --trace\n", names, reason, names);
}

bool pending_report(const struct pending_choice *choice)
{
    struct census census = count_cells(choice, false);

    printf("# %u cells, and %u without a meaning; %u trials, of which %u failed\n", census.meaningful,
           census.meaningless, tally->trials, tally->failures);
    return tally->failures == 0 && tally->trials > 0;
}

/* ---- a trial ---- */

/* Returns in both processes: true in the child, which ends with leave(), and false when that has ended. */
static bool branch(const struct trial *t, unsigned moment)
{
    int status = 0;

    fflush(stdout);
    pid_t pid = fork();

    assert(pid >= 0);
    if (pid > 0 && (waitpid(pid, &status, 0) < 0 || status != 0)) {
        report_failure(t, moment, "its process crashed");
    }
    return pid == 0;
}

static _Noreturn void leave(void)
{
    fflush(stdout);
    _exit(0);
}

/* False if no daemon has had an event. */
static bool step(struct world *c)
{
    uint64_t before = c->daemon_events;

    cluster_advance(c, STEP_US);
    return c->daemon_events > before;
}

static void end_operation_after(struct trial *t, unsigned steps)
{
    while (steps > 0 && call_is_running(t->held) && !t->c->sim->failed) {
        steps -= step(t->c);
    }
    if (call_is_running(t->held) && !t->c->sim->failed) {
        agent_finish(t->held->agent);
    }
}

static void try_cell(struct trial *t, unsigned moment)
{
    if (!t->c->sim->failed) {
        note(t->place, "the event comes: %s", t->cell.event->name);
        t->struck_at = t->c->sim->now;
        t->is_unanswered = t->c->replies < t->c->requests; /* the request that has caused a probe */
        t->cell.event->strike(t);
    }
    if (moment >= 1 && moment <= CROSSINGS) {
        end_operation_after(t, moment);
    }
    if (!t->c->sim->failed) {
        trial_judge(t);
    }
    report_trial(t, moment);
}

/* ---- the moments of one outcome ---- */

struct walk {
    struct trial *t;
    const struct sweep_points *moments;
    GArray *cells; /* struct chosen */
    unsigned next_moment;
};

struct chosen {
    const struct table_event *event;
    uint32_t lot;
};

static void try_moment(const struct walk *w, unsigned moment)
{
    for (guint i = 0; i < w->cells->len; i++) {
        const struct chosen *cell = &g_array_index(w->cells, struct chosen, i);
        bool is_sampled = moment == 0 || (cell->lot / 1024 + moment) % w->moments->every == 0;

        w->t->cell.event = cell->event;
        if ((w->moments->only >= 0 ? (unsigned)w->moments->only == moment : is_sampled) &&
            branch(w->t, moment)) {
            try_cell(w->t, moment);
            leave();
        }
    }
}

static void walk_for(struct walk *w, uint64_t us)
{
    for (uint64_t end = w->t->c->sim->now + us; w->t->c->sim->now < end && !w->t->c->sim->failed;) {
        if (step(w->t->c)) {
            try_moment(w, w->next_moment++);
        }
    }
}

/* The steps of the request count only if the DC that makes it stays, and a recurring monitor has none. */
static void walk_to_middle(struct walk *w)
{
    struct trial *t = w->t;
    struct world *c = t->c;
    const struct operation *op = t->cell.operation;
    bool counts_request = !t->cell.has_new_dc && op->cause != NULL;

    if (t->cell.outcome == OUTLASTS) {
        trial_shorten_probes(t);
    }
    t->is_armed = true;
    if (op->cause != NULL) {
        op->cause(t);
    }
    for (uint64_t end = c->sim->now + BEGIN_LIMIT_US;
         t->held == NULL && c->sim->now < end && !c->sim->failed;) {
        if (step(c) && counts_request) {
            try_moment(w, w->next_moment++);
        }
    }
    if (t->cell.has_new_dc) {
        admin_elect(node_of_trial(t, DC_NODE), node_of_trial(t, DC_NODE));
    } else {
        walk_for(w, ECHO_US);
    }
    cluster_advance(c, MIDDLE_US);
    if (t->held == NULL || working_dc(c) != node_of_trial(t, DC_NODE)) {
        cluster_fail(c, NULL, "[set-up] the operation is not pending under the DC of the cell");
    }
}

static void walk_moments(struct walk *w)
{
    struct trial *t = w->t;

    walk_to_middle(w);
    try_moment(w, 0);
    for (unsigned moment = 1; moment <= CROSSINGS && duration_of(t) == OPERATION_S && !t->c->sim->failed;
         moment++) {
        try_moment(w, moment);
    }
    if (t->c->sim->failed || (w->moments->only >= 0 && (unsigned)w->moments->only < w->next_moment)) {
        return;
    }
    uint64_t end = t->held->began_at + duration_of(t) * SIM_SECOND;

    cluster_advance(t->c, end - STEP_US - t->c->sim->now);
    walk_for(w, ECHO_US);
}

static void run_outcome(struct trial *t, const struct pending_choice *choice)
{
    g_autoptr(GArray) cells = g_array_new(false, false, sizeof(struct chosen));

    for (struct cell cell = t->cell; cell.event->name != NULL; cell.event++) {
        g_autofree char *name = name_of(&cell);
        const struct chosen chosen = {cell.event, lot_of(name)};

        if (is_chosen(&cell, choice)) {
            g_array_append_val(cells, chosen);
        }
    }
    if (cells->len > 0 && branch(t, 0)) {
        walk_moments(&(struct walk){t, &choice->moments, cells, CROSSINGS + 1});
        leave();
    }
}

bool pending_run(struct world *c, unsigned cluster, const struct pending_choice *choice)
{
    g_autoptr(GPtrArray) calls = g_ptr_array_new();
    struct trial t = {.c = c, .cell = first_cell(cluster), .calls = calls};

    c->trial = &t;
    bool has_started = trial_start_cluster(&t);

    for (; has_started && t.cell.outcome < OUTCOMES; t.cell.outcome++) {
        run_outcome(&t, choice);
    }
    c->trial = NULL;
    return has_started;
}
