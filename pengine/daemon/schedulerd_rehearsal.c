/* Rehearsals in a process of the lowest priority, which never uses more than a share of a processor and is
 * ended as soon as there is something to decide. It reads the CIB itself: the controller asks for no decision
 * when a transition has gone as planned. Afterwards it watches the votes, which are not in the CIB. */
#include "config.h"
#include "pengine/daemon/schedulerd_rehearsal.h"

#include <errno.h>
#include <glib.h>
#include <malloc.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "cib/cib_client.h"
#include "cib/schema/schema.h"
#include "pacemaker/attrd/attrd_client.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"
#include "analysis/rehearsal/live_quorum.h"
#include "analysis/rehearsal/rehearsal.h"
#include "pengine/summary.h"
#include "lib/common/score.h"

#define ATTRIBUTE "survives-node-loss"
#define PAUSE_FACTOR 3   /* it rests so much longer than it works: a quarter of a processor */
#define SETTLE_SECONDS 2 /* between a decision, or a look at a busy cluster, and the next look */
#define PATIENCE 15      /* looks at a busy cluster until "true" is taken back */
#define VOTES_SECONDS 5  /* between two looks at the votes */
/* exit status of the process */
enum { SURVIVES = 0, DOES_NOT = 1, FAILED = 2, NOT_WANTED = 3, NOT_CHECKED = 4 };

static struct {
    guint timer;        /* 0: none runs */
    pid_t pid;          /* 0: none at work */
    bool current;       /* nothing was decided since the last rehearsal was asked for */
    struct iso_now now; /* of that decision */
    int result;         /* the last one, to tell of changes */
} rehearsal = {.result = SURVIVES};

/* ---- the process ---- */

static void become_unimportant(void)
{
    struct sched_param param = {0};

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    log_set_sink(NULL);
    process_close_from(3); /* the scheduler's clients shall notice its end */
    (void)setpriority(PRIO_PROCESS, 0, 19);
    (void)sched_setscheduler(0, SCHED_IDLE, &param);
}

static int64_t used_ns(void)
{
    struct timespec t;

    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
    return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static void rest(int64_t worked_ns)
{
    int64_t ns = worked_ns * PAUSE_FACTOR;
    struct timespec pause = {ns / 1000000000, ns % 1000000000};

    nanosleep(&pause, NULL);
}

static int lose_each(rehearsal_t *r)
{
    int verdict = SURVIVES;

    for (size_t i = 0; i < rehearsal_nodes(r); i++) {
        struct rehearsal_failure failure = {.nodes = (const char *[]){rehearsal_node(r, i)}, .n_nodes = 1};
        int64_t before = used_ns();
        XML_AUTO xmlNode *result = rehearse(r, &failure);

        if (xml_get_true(result, "not-checked")) {
            verdict = NOT_CHECKED;
        } else if (!xml_get_true(result, "survives")) {
            return DOES_NOT;
        }
        rest(used_ns() - before);
    }
    return verdict;
}

static bool is_wanted(const pe_sched *s)
{
    return bool_true(pe_table_get(&s->options, REHEARSAL_OPTION));
}

/* Without quorum the services run elsewhere or nowhere: what would become of them is not known here. */
static bool can_tell(const pe_sched *s)
{
    return s->quorum || s->no_quorum_policy == QUORUM_IGNORE;
}

/* A former DC gets here when the votes change. It does not learn of new decisions, so it must not answer. */
static bool another_is_dc(const pe_sched *s, const struct rehearsal_votes *votes)
{
    return s->dc != NULL && votes->error == NULL && int_parse(s->dc->id, 0) != votes->own_id;
}

/* The answer is the DC's. What others have was theirs when they were DC. Nothing is written that is there:
 * each change of the CIB makes the cluster decide again. */
static bool publish(pe_sched *s, const char *value)
{
    bool ok = true;

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *node = s->nodes.v[i];
        const char *wanted = s->dc != NULL && node == s->dc ? value : NULL;

        if (g_strcmp0(pe_attr(node, ATTRIBUTE), wanted) != 0) {
            ok = attrd_client_set(node->name, ATTRIBUTE, wanted, ATTRD_NONE) == 0 && ok;
        }
    }
    return ok;
}

/* The cluster as it is once nothing is left to do and nothing under way; NULL: nobody tells. */
static pe_sched *wait_for_rest(struct pe_input *input)
{
    cib_t *cib = cib_new_daemon();

    if (cib_connect(cib, "pacemaker-schedulerd", CIB_CHANNEL_RO) != 0) {
        return NULL;
    }
    for (unsigned looks = 1;; looks++) {
        int64_t before = used_ns();
        pe_sched *s;

        if (cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &input->cib) != 0 ||
            schema_prepare(&input->cib, NULL, NULL) == SCHEMA_UNUSABLE) {
            return NULL;
        }
        input->now.epoch = time(NULL);
        s = pe_schedule(input);
        rest(used_ns() - before);
        if (pe_at_rest(s)) {
            cib_free(cib);
            return s;
        }
        /* a cluster whose fencing keeps failing never comes to rest */
        if (looks >= PATIENCE && s->dc != NULL && bool_true(pe_attr(s->dc, ATTRIBUTE))) {
            (void)publish(s, NULL);
        }
        pe_free(s);
        xml_free(input->cib);
        sleep(SETTLE_SECONDS);
    }
}

static int analyse(struct rehearsal_votes *votes)
{
    static const char *const values[] = {
        [SURVIVES] = "true", [DOES_NOT] = "false", [NOT_CHECKED] = "not-checked"};
    struct pe_input input = {.now = rehearsal.now};
    pe_sched *s = wait_for_rest(&input);
    struct rehearsal_input present = {.cib = input.cib, .now = input.now, .votes = votes};
    int64_t before;
    rehearsal_t *r;
    int result;

    if (s == NULL) {
        return FAILED;
    }
    live_quorum(votes);
    if (another_is_dc(s, votes)) {
        return NOT_WANTED;
    }
    if (!is_wanted(s) || !can_tell(s)) {
        return publish(s, NULL) ? NOT_WANTED : FAILED;
    }
    before = used_ns();
    r = rehearsal_new(&present);
    rest(used_ns() - before);
    result = rehearsal_down_now(r) ? DOES_NOT : lose_each(r);
    if (!publish(s, values[result])) {
        return FAILED;
    }
    rehearsal_free(r);
    pe_free(s);
    xml_free(input.cib);
    return result;
}

/* When a quorum device loses its arbiter, nothing changes in the CIB and nobody is notified. */
static void wait_for_other_votes(const struct rehearsal_votes *counted)
{
    struct rehearsal_votes now;

    (void)malloc_trim(0);
    do {
        sleep(VOTES_SECONDS);
        live_quorum(&now);
    } while (live_quorum_same(&now, counted));
}

/* Ends when the scheduler has a new result to log, or when the result is outdated. */
static int work(void)
{
    struct rehearsal_votes votes;
    int result = analyse(&votes);

    if (result != FAILED && result != NOT_WANTED && result == rehearsal.result) {
        wait_for_other_votes(&votes);
    }
    return result;
}

/* ---- the scheduler ---- */

static gboolean start(gpointer data);

static void ended(GPid pid, gint status, gpointer data)
{
    int result = WIFEXITED(status) ? WEXITSTATUS(status) : FAILED;

    (void)data;
    if (pid != rehearsal.pid) {
        return; /* outdated, and ended for that */
    }
    rehearsal.pid = 0;
    if (result == NOT_WANTED) {
        rehearsal.result = SURVIVES;
        return;
    }
    if (result == SURVIVES && rehearsal.result != SURVIVES) {
        log_notice("All services survive the loss of any one node again (crm_simulate --what-if names "
                   "the assumptions)");
    } else if (result == DOES_NOT && rehearsal.result != DOES_NOT) {
        log_warn("Not all services survive the loss of any one node (see crm_simulate --what-if)");
    } else if (result == NOT_CHECKED && rehearsal.result != NOT_CHECKED) {
        log_warn("Could not check whether services survive the loss of a node (see crm_simulate --what-if)");
    } else if (result != SURVIVES && result != DOES_NOT && result != NOT_CHECKED) {
        log_warn("Could not run the what-if analysis (wait status %d)", status);
        rehearsal.current = false; /* the next look at the cluster asks again */
        return;
    }
    rehearsal.result = result;
    rehearsal.timer = g_timeout_add_seconds(SETTLE_SECONDS, start, NULL);
}

static gboolean start(gpointer data)
{
    pid_t pid = fork();

    (void)data;
    if (pid == 0) {
        become_unimportant();
        _exit(work());
    }
    rehearsal.timer = 0;
    if (pid < 0) {
        log_warn("Could not run the what-if analysis: %s", strerror(errno));
        rehearsal.current = false;
    } else {
        rehearsal.pid = pid;
        g_child_watch_add(pid, ended, NULL);
    }
    return G_SOURCE_REMOVE;
}

void rehearsal_outdated(void)
{
    if (rehearsal.timer != 0) {
        g_source_remove(rehearsal.timer);
        rehearsal.timer = 0;
    }
    if (rehearsal.pid != 0) {
        kill(rehearsal.pid, SIGKILL);
        rehearsal.pid = 0;
    }
    rehearsal.current = false;
}

static bool has_answer(const pe_sched *s)
{
    for (uint32_t i = 0; i < s->nodes.n; i++) {
        if (pe_attr(s->nodes.v[i], ATTRIBUTE) != NULL) {
            return true;
        }
    }
    return false;
}

void rehearsal_request(const pe_sched *s, struct iso_now now)
{
    if (!rehearsal.current && (is_wanted(s) || has_answer(s))) {
        rehearsal.current = true;
        rehearsal.now = now;
        rehearsal.timer = g_timeout_add_seconds(SETTLE_SECONDS, start, NULL);
    }
}
