/* cluster-sim: command line and report.
 *
 *   cluster-sim [--seed N] [--seeds COUNT] [--scenario NAME] [--list] [--nodes N] [--trace] [--verbose]
 *               [--inputs FOLDER] [--sweep N] [--every N] [--point N] [--rehearsals] [--slow SECONDS]
 *               [--guests PERCENT] [--rough | --dense | --watchdog | --disks | --fencing | --pauses]
 *               [--healthy [--one-failure]] [--unattended] [--busy] [--starts]
 *               [--pending REGEX [--cells N]] [--leave-orphans]
 *
 * Runs the scenarios, one in so many (--every) points of the sweeps, then COUNT seeds from N on (the
 * environment's CLUSTER_SIM_SEEDS is a default for COUNT); with --seed only seeds, with --scenario only that
 * scenario or subject, with --sweep only that sweep; with --rehearsals seeds of those instead. --list prints
 * the scenarios. Speaks TAP, one test for a scenario, a sweep and ten seeds.
 * What fails is run again and its last events are told. --inputs keeps what the scheduler was given,
 * named by time in ms, node and transition, for crm_simulate -x. With --slow many agents take up to that
 * long. --guests: how many seeds have a guest node, and how many a bundle; with 0 the others' course is the
 * same. --rough makes small clusters with many faults of few kinds, --dense of many kinds. With
 * --watchdog all clusters of more than two nodes use watchdog fencing. With --disks, disks are slow, full
 * or failing while the configuration is changed often. With --fencing all clusters have levels, delays or
 * other devices than one power switch, and --rehearsals compares who can be fenced.
 * With --pauses the only faults are slow disks and daemons that pause.
 * With --healthy nothing fails, and services must be left alone; --one-failure adds one failure at a time.
 * With --unattended some faults stay, and the healthy majority must recover without an administrator.
 * With --busy the cluster is never at rest, and the DC must begin each recovery in time.
 * --forecasts compares the plans of the command quorate with what then happens.
 * --results lets operations and fencings fail meanwhile, and compares the command's results.
 * --starts only counts the messages of a start.
 * --pending runs the cells of the table of pending operations whose names match, or one in N of them
 * (--cells): each at its moment 0, and at one in so many (--every) of the others, or only at one (--point).
 * With --leave-orphans a new executor does not wait for the agents of the former one, as upstream. */
#include "tests/sim/cluster/fencing.h"

#include <errno.h>
#include <getopt.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include "tests/sim/cluster/busy/busy.h"
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/forecasts/forecasts.h"
#include "tests/sim/cluster/healthy/healthy.h"
#include "tests/sim/cluster/memory.h"
#include "tests/sim/cluster/pauses.h"
#include "tests/sim/cluster/pending/pending.h"
#include "tests/sim/cluster/scenarios/scenarios.h"
#include "tests/sim/cluster/statements.h"
#include "tests/sim/cluster/unattended/unattended.h"
#include "tests/sim/totem/names.h"

#define SEEDS_PER_TEST 10u
#ifdef __SANITIZE_ADDRESS__
#define DEFAULT_SEEDS 10u
#define DEFAULT_EVERY 2003u
#define REHEARSALS 10u
#define STARTING_HOSTS 8u
#else
#define DEFAULT_SEEDS 70u
#define DEFAULT_EVERY 101u
#define REHEARSALS 60u
#define STARTING_HOSTS HOSTS_MAX
#endif

static const char *inputs;
static unsigned slow_s;
static unsigned guests = 15;
static bool leaves_orphans;
static void (*worsen)(struct world *c);

/* The ring's frames are not told: a line of a daemon or of the world begins its text otherwise. */
static bool of_the_ring(const char *text)
{
    return text[0] == '<' || text[0] == '>' || (text[0] == ' ' && text[1] == ' ');
}

void sim_note(struct sim *s, const struct sim_node *n, const char *format, ...)
{
    char line[2048];
    size_t used;
    va_list ap;

    if (!s->trace) {
        return;
    }
    used = (size_t)snprintf(line, sizeof line, "[%11.3f] ", (double)s->now / SIM_MS);
    used += (size_t)(n == NULL ? snprintf(line + used, sizeof line - used, " - ")
                               : snprintf(line + used, sizeof line - used, "%2u ", n->id));
    va_start(ap, format);
    vsnprintf(line + used, sizeof line - used, format, ap);
    va_end(ap);
    if (of_the_ring(line + used)) {
        return;
    }
    trace_line(stdout, line);
}

/* What to run: a seed, a scenario, or a sweep. */
struct job {
    enum { SEED, SCENARIO, SWEEP, REHEARSAL, START, PENDING } kind;
    unsigned number, nodes;             /* nodes of a seed, 0 = as the seed has it */
    uint64_t seed;
    const struct scenario *scenario;
    struct sweep_points points;
    const struct pending_choice *choice;
};

enum telling { QUIET, LAST_EVENTS, ALL_EVENTS };

/* What a run leaves behind, in memory that its process shares with ours. */
struct outcome {
    bool ok;
    char reason[512];
    uint64_t trail;                     /* what its events hash to */
    uint64_t steps, fencings, starts, scheduler_runs, changes, virtual_s, points;
    double seconds;
    struct tally tally;
};

static struct outcome total;

static void perform(const struct job *job, bool trace, struct outcome *o)
{
    struct sim *s = calloc(1, sizeof *s);
    struct world *c = calloc(1, sizeof *c);

    assert(s != NULL && c != NULL);
    s->seed = job->seed;
    s->trace = trace;
    c->is_seed = job->kind == SEED || job->kind == REHEARSAL;
    c->inputs = inputs;
    c->slow_s = slow_s;
    c->guests = guests;
    c->worsen = worsen;
    c->leaves_orphans = leaves_orphans;
    cluster_init(c, s, job->nodes);
    o->ok = job->kind == SCENARIO ? scenario_play(c, job->scenario)
            : job->kind == SWEEP ? sweep_run(c, job->number, &job->points)
            : job->kind == PENDING ? pending_run(c, job->number, job->choice)
            : job->kind == START ? traffic_of_start(c, job->number == 1)
            : job->kind == SEED ? scenario_seed(c)
            : worsen == plan_forecasts || worsen == plan_results ? forecasts_run(c)
            : worsen == plan_fencing ? fence_rehearsal_run(c) : rehearsal_run(c);
    o->ok = excuses_judge(c, o->ok);
    o->points = c->points;
    o->tally = statements_tally();
    g_strlcpy(o->reason, s->reason, sizeof o->reason);
    o->trail = c->trail;
    o->steps = s->steps;
    o->fencings = c->fencings;
    o->starts = c->starts;
    o->scheduler_runs = c->scheduler_runs;
    o->changes = c->changes->len;
    o->virtual_s = s->now / SIM_SECOND;
    s->trace = false;
    cluster_end(c);
    check_free(s);
    free(c);
    free(s);
}

static void perform_and_tell(const struct job *job, enum telling telling, struct outcome *o)
{
    trace_keep(telling == LAST_EVENTS);
    perform(job, telling != QUIET, o);
    if (telling == LAST_EVENTS) {
        trace_keep(false);
        trace_tell();
    }
    o->seconds = (double)clock() / CLOCKS_PER_SEC;
}

static void add_to_total(const struct outcome *o)
{
    total.steps += o->steps;
    total.fencings += o->fencings;
    total.starts += o->starts;
    total.scheduler_runs += o->scheduler_runs;
    total.changes += o->changes;
    total.virtual_s += o->virtual_s;
    total.points += o->points;
    total.seconds += o->seconds;
    tally_add(&total.tally, &o->tally);
}

/* Each run has a process of its own: none sees what an earlier one left in memory, and one that crashes is
 * one that failed. */
static struct outcome run(const struct job *job, enum telling telling)
{
    struct outcome *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
                                  -1, 0);
    struct outcome o;
    int status = 0;
    pid_t pid;

    assert(shared != MAP_FAILED);
    fflush(stdout);
    pid = fork();
    assert(pid >= 0);
    if (pid == 0) {
        perform_and_tell(job, telling, shared);
        exit(0);
    }
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
        continue;
    }
    o = *shared;
    munmap(shared, sizeof *shared);
    if (status != 0) {
        o.ok = false;
        snprintf(o.reason, sizeof o.reason, "its process ended with wait status 0x%x", (unsigned)status);
    }
    add_to_total(&o);
    return o;
}

static const char *job_name(const struct job *job)
{
    static char name[64];

    if (job->kind == SCENARIO || job->kind == SWEEP) {
        return job->kind == SCENARIO ? job->scenario->name : sweeps_name(job->number);
    }
    snprintf(name, sizeof name, "seed %llu", (unsigned long long)job->seed);
    return name;
}

static void print_command(const struct job *job)
{
    if (job->kind == SCENARIO) {
        g_autofree char *slow = slow_s > 0 ? g_strdup_printf(" --slow %u", slow_s) : g_strdup("");

        printf("# again: cluster-sim --scenario %s%s --trace\n", job->scenario->name, slow);
    } else {
        printf("# again: cluster-sim %s--seed %llu --seeds 1 --nodes %u --slow %u --guests %u%s --trace\n",
               job->kind == REHEARSAL ? "--rehearsals " : "", (unsigned long long)job->seed, job->nodes,
               slow_s, guests,
               worsen == NULL            ? ""
               : worsen == plan_watchdog ? " --watchdog"
               : worsen == plan_disks    ? " --disks"
               : worsen == plan_pauses   ? " --pauses"
               : worsen == plan_healthy  ? " --healthy"
               : worsen == plan_one_failure ? " --healthy --one-failure"
               : worsen == plan_unattended ? " --unattended"
               : worsen == plan_busy     ? " --busy"
               : worsen == plan_fencing  ? " --fencing"
               : worsen == plan_forecasts ? " --forecasts"
               : worsen == plan_results  ? " --results"
               : worsen == plan_roughen  ? " --rough"
                                         : " --dense");
    }
}

static void report_failure(const struct job *job, const char *reason)
{
    struct outcome again;

    printf("# %s: %s\n", job_name(job), reason);
    again = run(job, LAST_EVENTS);
    printf("# %s: %s%s\n", job_name(job), again.reason,
           strcmp(again.reason, reason) == 0 ? "" : " (NOT the same when run again)");
}

static bool run_and_report(const struct job *job, bool trace)
{
    static unsigned failures;
    struct outcome o = run(job, trace ? ALL_EVENTS : QUIET);

    if (o.ok) {
        return true;
    }
    if (trace || job->kind == SWEEP || ++failures > 3) {
        printf("# %s: %s\n", job_name(job), o.reason);
    } else {
        report_failure(job, o.reason);
    }
    if (job->kind != SWEEP) {           /* a sweep prints the options for each point that failed */
        print_command(job);
    }
    return false;
}

/* They are the first tests. */
static bool run_scenarios(const GPtrArray *scenarios, bool trace)
{
    bool all = true;

    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *one = g_ptr_array_index(scenarios, i);
        struct job job = {.kind = SCENARIO, .scenario = one, .nodes = one->nodes, .seed = one->seed};
        bool ok = run_and_report(&job, trace);

        printf("%sok %u - %s: %s\n", ok ? "" : "not ", i + 1, one->name, one->description);
        fflush(stdout);
        all = all && ok;
    }
    return all;
}

static void list_scenarios(const GPtrArray *scenarios)
{
    for (guint i = 0; i < scenarios->len; i++) {
        const struct scenario *one = g_ptr_array_index(scenarios, i);

        name_list(one->name, one->description);
    }
}

static bool run_sweep(unsigned sweep, const struct sweep_points *points, unsigned test, bool trace)
{
    struct job job = {.kind = SWEEP, .number = sweep, .nodes = 3, .seed = 1, .points = *points};
    uint64_t before = total.points;
    bool ok = run_and_report(&job, trace);

    printf("%sok %u - a fault at any moment of %s (%llu points)\n", ok ? "" : "not ", test,
           sweeps_name(sweep), (unsigned long long)(total.points - before));
    fflush(stdout);
    return ok;
}

/* One test. Each cell that fails prints its own command. */
static bool run_pending(const struct pending_choice *choice, bool trace)
{
    bool all = true;

    for (unsigned i = 0; i < pending_clusters(); i++) {
        struct job job = {
            .kind = PENDING, .number = i, .nodes = PENDING_NODES, .seed = 1 + i, .choice = choice};

        if (pending_is_chosen(i, choice)) {
            struct outcome o = run(&job, trace ? ALL_EVENTS : QUIET);

            if (!o.ok) {
                pending_report_cluster(i, o.reason);
            }
            all = all && o.ok;
        }
    }
    return pending_report(choice) && all;
}

/* Two tests: the hosts start together, and one after the other. */
static bool run_starts(unsigned nodes, unsigned test, bool trace)
{
    bool all = true;

    for (unsigned staggered = 0; staggered < 2; staggered++) {
        struct job job = {.kind = START, .number = staggered, .nodes = nodes, .seed = 1};
        struct outcome o = run(&job, trace ? ALL_EVENTS : QUIET);

        printf("%sok %u - %u nodes start %s with few messages%s%s\n", o.ok ? "" : "not ", test + staggered,
               nodes, staggered ? "one after the other" : "together", o.ok ? "" : ": ", o.reason);
        all = all && o.ok;
    }
    return all;
}

static bool run_twice(uint64_t seed, unsigned nodes, unsigned test)
{
    struct job job = {.nodes = nodes, .seed = seed};
    uint64_t first = run(&job, QUIET).trail, second = run(&job, QUIET).trail;

    printf("%sok %u - a seed replays exactly\n", first == second ? "" : "not ", test);
    return first == second;
}

/* of: SEED or REHEARSAL */
static bool run_seeds(int of, uint64_t first, uint64_t last, unsigned nodes, unsigned test, bool trace)
{
    bool ok = true;

    for (uint64_t seed = first; seed <= last; seed++) {
        struct job job = {.kind = of, .nodes = nodes, .seed = seed};

        ok = run_and_report(&job, trace) && ok;
    }
    printf("%sok %u - %s %llu to %llu\n", ok ? "" : "not ", test,
           of == REHEARSAL ? "what was rehearsed happens: seeds" : "seeds", (unsigned long long)first,
           (unsigned long long)last);
    fflush(stdout);
    return ok;
}

static uint64_t number(const char *text, const char *what)
{
    char *end;
    uint64_t n = strtoull(text, &end, 10);

    if (end == text || *end != '\0') {
        fprintf(stderr, "cluster-sim: %s: not a number: %s\n", what, text);
        exit(2);
    }
    return n;
}

struct options {
    uint64_t first, count, nodes, sweep;    /* sweep UINT64_MAX: all */
    const char *scenario;                   /* or a subject; NULL: all */
    const char *pending;                    /* NULL: not that table */
    unsigned cells;
    struct sweep_points points;
    bool trace, verbose, scenarios_too, rehearsals, starts, list;
};

static struct options parse_options(int argc, char **argv)
{
    static const struct option names[] = {
        {"seed", required_argument, NULL, 's'}, {"seeds", required_argument, NULL, 'n'},
        {"nodes", required_argument, NULL, 'N'}, {"scenario", required_argument, NULL, 'S'},
        {"sweep", required_argument, NULL, 'w'}, {"every", required_argument, NULL, 'e'},
        {"point", required_argument, NULL, 'p'}, {"trace", no_argument, NULL, 't'},
        {"inputs", required_argument, NULL, 'i'}, {"verbose", no_argument, NULL, 'v'},
        {"rehearsals", no_argument, NULL, 'r'}, {"slow", required_argument, NULL, 'l'},
        {"guests", required_argument, NULL, 'g'}, {"rough", no_argument, NULL, 'R'},
        {"dense", no_argument, NULL, 'D'}, {"watchdog", no_argument, NULL, 'W'},
        {"disks", no_argument, NULL, 'd'}, {"starts", no_argument, NULL, 'A'},
        {"list", no_argument, NULL, 'L'}, {"fencing", no_argument, NULL, 'F'},
        {"pauses", no_argument, NULL, 'Z'}, {"healthy", no_argument, NULL, 'H'},
        {"one-failure", no_argument, NULL, 'O'}, {"unattended", no_argument, NULL, 'U'},
        {"busy", no_argument, NULL, 'B'}, {"pending", required_argument, NULL, 'P'},
        {"cells", required_argument, NULL, 'c'}, {"leave-orphans", no_argument, NULL, 'o'},
        {"forecasts", no_argument, NULL, 'f'}, {"results", no_argument, NULL, 'E'},
        {NULL, 0, NULL, 0},
    };
    const char *env = getenv("CLUSTER_SIM_SEEDS");
    struct options o = {.first = 1, .sweep = UINT64_MAX, .scenarios_too = true, .cells = 1,
                        .points = {.every = DEFAULT_EVERY, .only = -1},
                        .count = env != NULL ? number(env, "CLUSTER_SIM_SEEDS") : DEFAULT_SEEDS};
    int option;

    while ((option = getopt_long(argc, argv, "", names, NULL)) != -1) {
        switch (option) {
        case 's':
            o.first = number(optarg, "--seed");
            o.scenarios_too = false;
            break;
        case 'S': o.scenario = optarg; break;
        case 'L': o.list = true; break;
        case 'w': o.sweep = number(optarg, "--sweep"); break;
        case 'e': o.points.every = (unsigned)number(optarg, "--every"); break;
        case 'p': o.points.only = (int)number(optarg, "--point"); break;
        case 'n': o.count = number(optarg, "--seeds"); break;
        case 'N': o.nodes = number(optarg, "--nodes"); break;
        case 'i': inputs = optarg; break;
        case 'l': slow_s = (unsigned)number(optarg, "--slow"); break;
        case 't': o.trace = true; break;
        case 'g': guests = (unsigned)number(optarg, "--guests"); break;
        case 'R': worsen = plan_roughen; break;
        case 'D': worsen = plan_thicken; break;
        case 'W': worsen = plan_watchdog; break;
        case 'd': worsen = plan_disks; break;
        case 'F': worsen = plan_fencing; break;
        case 'Z': worsen = plan_pauses; break;
        case 'H': worsen = worsen == plan_one_failure ? worsen : plan_healthy; break;
        case 'O': worsen = plan_one_failure; break;
        case 'U': worsen = plan_unattended; break;
        case 'B': worsen = plan_busy; break;
        case 'P': o.pending = optarg; break;
        case 'c': o.cells = (unsigned)number(optarg, "--cells"); break;
        case 'o': leaves_orphans = true; break;
        case 'A': o.starts = true; break;
        case 'v': o.verbose = true; break;
        case 'f':
        case 'E':
            worsen = option == 'f' ? plan_forecasts : plan_results;
            (option == 'f' ? forecasts_begin_figures : results_begin_figures)();
            G_GNUC_FALLTHROUGH;
        case 'r':
            o.rehearsals = true;
            o.scenarios_too = false;
            break;
        default: o.nodes = HOSTS_MAX + 1; break;
        }
    }
    if (o.nodes > HOSTS_MAX || o.nodes == 1 || optind < argc || o.points.every == 0 || o.cells == 0
        || (o.sweep != UINT64_MAX && o.sweep >= sweeps_count())) {
        fprintf(stderr, "usage: cluster-sim [--seed N] [--seeds COUNT] [--scenario NAME] [--list]\n"
                        "                   [--sweep N] [--every N] [--point N] [--trace] [--inputs FOLDER]\n"
                        "                   [--rehearsals] [--slow SECONDS] [--guests PERCENT]\n"
                        "                   [--rough | --dense | --watchdog | --disks | --fencing |\n"
                        "                    --pauses | --healthy [--one-failure] | --unattended | --busy]\n"
                        "                   [--pending REGEX [--cells N]] [--leave-orphans]\n"
                        "                   [--starts] [--forecasts] [--results] [--nodes 2..32]\n"
                        "                   [--verbose]\n");
        exit(2);
    }
    return o;
}

static bool run_all(const struct options *o, const GPtrArray *scenarios)
{
    unsigned test = o->scenarios_too ? scenarios->len : 0;
    uint64_t rehearsals = o->scenarios_too ? REHEARSALS : 0;
    int of = o->rehearsals ? REHEARSAL : SEED;
    bool all = true;

    printf("1..%llu\n", (unsigned long long)(test + (o->scenarios_too ? sweeps_count() + 3 : 0)
                                             + (rehearsals + SEEDS_PER_TEST - 1) / SEEDS_PER_TEST
                                             + (o->count + SEEDS_PER_TEST - 1) / SEEDS_PER_TEST));
    if (o->scenarios_too) {
        all = run_scenarios(scenarios, o->trace);
    }
    for (unsigned sweep = 0; sweep < sweeps_count() && o->scenarios_too; sweep++) {
        all = run_sweep(sweep, &o->points, ++test, o->trace) && all;
    }
    if (o->scenarios_too) {
        all = run_twice(o->first, (unsigned)o->nodes, ++test) && all;
        all = run_starts(STARTING_HOSTS, test + 1, o->trace) && all;
        test += 2;
    }
    for (uint64_t seed = 1; seed <= rehearsals; seed += SEEDS_PER_TEST) {
        uint64_t last = MIN(seed + SEEDS_PER_TEST - 1, rehearsals);

        all = run_seeds(REHEARSAL, seed, last, (unsigned)o->nodes, ++test, o->trace) && all;
    }
    for (uint64_t seed = o->first; seed < o->first + o->count; seed += SEEDS_PER_TEST) {
        uint64_t last = MIN(seed + SEEDS_PER_TEST, o->first + o->count) - 1;

        all = run_seeds(of, seed, last, (unsigned)o->nodes, ++test, o->trace) && all;
    }
    return all;
}

int main(int argc, char **argv)
{
    struct options o = parse_options(argc, argv);
    g_autoptr(GPtrArray) scenarios = scenarios_select(o.scenario);
    struct pending_choice choice = {.cells = o.cells, .moments = o.points};
    bool all;

    if (scenarios->len == 0) {
        name_refuse("cluster-sim", o.scenario);
    }
    if (o.pending != NULL) {
        pending_choose(&choice, o.pending);
    }
    if (o.list && o.pending != NULL) {
        pending_list(&choice);
        return 0;
    }
    if (o.list) {
        list_scenarios(scenarios);
        return 0;
    }
    memory_init();
    excuses_init();
    if (o.scenario != NULL) {
        printf("1..%u\n", scenarios->len);
        all = run_scenarios(scenarios, o.trace);
    } else if (o.sweep != UINT64_MAX) {
        printf("1..1\n");
        all = run_sweep((unsigned)o.sweep, &o.points, 1, o.trace);
    } else if (o.pending != NULL) {
        printf("1..1\n");
        all = run_pending(&choice, o.trace);
        printf("%sok 1 - each event while an operation is pending\n", all ? "" : "not ");
    } else if (o.starts) {
        printf("1..2\n");
        all = run_starts(o.nodes > 0 ? (unsigned)o.nodes : HOSTS_MAX, 1, o.trace);
    } else {
        all = run_all(&o, scenarios);
    }
    excuses_print();
    forecasts_print_figures();
    results_print_figures();
    if (o.verbose) {
        printf("# %llu events, %llu s of virtual time, %llu service starts, %llu fencings, %llu schedules, "
               "%llu changes, %.1f s\n", (unsigned long long)total.steps, (unsigned long long)total.virtual_s,
               (unsigned long long)total.starts, (unsigned long long)total.fencings,
               (unsigned long long)total.scheduler_runs, (unsigned long long)total.changes, total.seconds);
        tally_print(&total.tally);
    }
    return !all;
}
