/*
 * what-if-sim: the what-if analysis and the simulated nodes must agree on quorum (TAP).
 *
 *   what-if-sim [SEED]      with a seed: only that cluster, with a trace
 *
 * A generated cluster loses nodes again and again, by crashes or a split. Before each loss the analysis reads
 * the votes of one node as crm_simulate does, and afterwards the nodes that remain must have the quorum that
 * it foresaw.
 */
#include "pains.h"
#include "what_if_clients.h"

#include <stdarg.h>

#include "analysis/rehearsal/live_quorum.h"
#include "lib/common/xml/xml.h"

#define SEEDS 1200
#define NODES_MAX 6
#define NOTICED (15 * SIM_SECOND) /* for a new ring, the device's timeouts and last_man_standing */

enum kind {
    PLAIN,
    TWO_NODE,
    UNEQUAL_VOTES,
    TIE_LOWEST,
    TIE_HIGHEST,
    TIE_LIST,
    LAST_MAN_STANDING,
    DEVICE,
    DEVICE_DEAD,
    DEVICE_SILENT,
    DEVICE_NO_VOTE,
    DEVICE_PARTLY,
    KINDS
};

/* What the comparisons of a kind have reached. */
enum mark {
    SURVIVES = 1,
    LOST = 2,
    NOT_CHECKED = 4,
    HALF_SURVIVES = 8, /* with half of the configured nodes, or fewer */
    HALF_LOSES = 16,   /* with exactly half */
    MAJORITY_LOSES = 32,
    BY_ARBITER = 64,
};

static const struct {
    const char *name;
    unsigned must_reach;
} kinds[KINDS] = {
    [PLAIN] = {"one vote for each node", SURVIVES | HALF_LOSES},
    [TWO_NODE] = {"two_node", HALF_SURVIVES},
    [UNEQUAL_VOTES] = {"unequal votes", HALF_SURVIVES | MAJORITY_LOSES},
    [TIE_LOWEST] = {"the lowest node as tie breaker", HALF_SURVIVES | HALF_LOSES},
    [TIE_HIGHEST] = {"the highest node as tie breaker", HALF_SURVIVES | HALF_LOSES},
    [TIE_LIST] = {"a list of tie breakers", HALF_SURVIVES | HALF_LOSES},
    [LAST_MAN_STANDING] = {"last_man_standing", HALF_SURVIVES | LOST},
    [DEVICE] = {"a quorum device that works", HALF_SURVIVES | BY_ARBITER | LOST | NOT_CHECKED},
    [DEVICE_DEAD] = {"a quorum device that was not started", SURVIVES | HALF_LOSES | MAJORITY_LOSES},
    [DEVICE_SILENT] = {"a quorum device that hangs", SURVIVES | HALF_LOSES | MAJORITY_LOSES},
    [DEVICE_NO_VOTE] = {"a quorum device without its arbiter", SURVIVES | HALF_LOSES | MAJORITY_LOSES},
    [DEVICE_PARTLY] = {"a quorum device that fails on one node", BY_ARBITER | HALF_LOSES | NOT_CHECKED},
};

struct trial {
    struct sim *sim;
    enum kind kind;
    const char *algorithm;
    char tie_breakers[32];
    unsigned reached; /* enum mark */
};

struct loss {
    bool lost[NODES_MAX];
    unsigned remaining;
    bool split;
};

void sim_note(struct sim *s, const struct sim_node *n, const char *format, ...)
{
    va_list arguments;

    if (s->trace) {
        printf("# [%10.3f] %2u ", (double)s->now / SIM_MS, n != NULL ? n->id : 0);
        va_start(arguments, format);
        vprintf(format, arguments);
        va_end(arguments);
        putchar('\n');
    }
}

/* ---- the cluster ---- */

static void pick_votes(struct sim *s)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        s->node[i].extra_votes = (uint32_t)sim_below(s, 2) * (uint32_t)sim_below(s, 5);
        s->votes.votes_sum += s->node[i].extra_votes;
    }
}

static void pick_tie_breaker(struct trial *t)
{
    struct sim *s = t->sim;
    unsigned first = (unsigned)sim_below(s, s->n_nodes), second = (unsigned)sim_below(s, s->n_nodes);

    s->votes.auto_tie_breaker = true;
    if (t->kind == TIE_HIGHEST) {
        s->votes.tie_breaker_node = "highest";
    } else if (t->kind == TIE_LIST) {
        snprintf(t->tie_breakers, sizeof(t->tie_breakers), "%u %u", s->node[first].id, s->node[second].id);
        s->votes.tie_breaker_node = t->tie_breakers;
    }
}

/* ffsplit has one vote, and lms the default: one less than the nodes. */
static void pick_device(struct trial *t)
{
    struct sim *s = t->sim;

    device_pick(s);
    s->master_wins = false;
    t->algorithm = s->votes.device_votes_set ? NULL : "lms";
    for (unsigned i = 0; t->kind == DEVICE_DEAD && i < s->n_nodes; i++) {
        s->node[i].device_fault = DEVICE_NOT_STARTED;
    }
}

static void configure(struct trial *t)
{
    struct sim *s = t->sim;
    uint64_t rng;

    s->rng = s->seed;
    rng = sim_random(s);
    good_cluster(s, t->kind == TWO_NODE ? 2 : 2 + (unsigned)(rng % (NODES_MAX - 1)));
    s->rng = rng;
    s->calm = true;
    s->votes.wait_for_all_set = s->votes.wait_for_all = sim_chance(s, 25);
    s->votes.two_node = t->kind == TWO_NODE;
    s->votes.last_man_standing = t->kind == LAST_MAN_STANDING;
    if (t->kind == UNEQUAL_VOTES) {
        pick_votes(s);
    } else if (t->kind >= TIE_LOWEST && t->kind <= TIE_LIST) {
        pick_tie_breaker(t);
    } else if (t->kind >= DEVICE) {
        pick_device(t);
    }
    s->exclusive_quorum = false; /* totem-sim checks that, for the options that promise it */
}

static void break_device(const struct trial *t)
{
    struct sim *s = t->sim;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        if (t->kind == DEVICE_SILENT) {
            s->node[i].device_fault = DEVICE_HANGS;
        } else if (t->kind == DEVICE_NO_VOTE) {
            s->node[i].device_fault = DEVICE_WITHOUT_ARBITER;
        }
    }
    if (t->kind == DEVICE_PARTLY) {
        s->node[sim_below(s, s->n_nodes)].device_fault = DEVICE_WITHOUT_ARBITER;
    }
}

static unsigned living(const struct sim *s)
{
    unsigned count = 0;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        count += s->node[i].alive;
    }
    return count;
}

static struct sim_node *any_living(struct sim *s)
{
    struct sim_node *n;

    do {
        n = &s->node[sim_below(s, s->n_nodes)];
    } while (!n->alive);
    return n;
}

static struct loss pick_loss(struct sim *s)
{
    struct loss loss = {.remaining = living(s), .split = sim_chance(s, 20)};

    do {
        const struct sim_node *n = any_living(s);

        loss.remaining -= !loss.lost[n->index];
        loss.lost[n->index] = true;
    } while (loss.remaining > 1 && sim_chance(s, 45));
    return loss;
}

static void inflict(struct sim *s, const struct loss *loss)
{
    for (unsigned i = 0; i < s->n_nodes; i++) {
        for (unsigned k = 0; loss->split && k < s->n_nodes; k++) {
            s->link[i][k].cut = loss->lost[i] != loss->lost[k];
        }
        if (loss->lost[i] && !loss->split) {
            node_crash(s, &s->node[i]);
        }
    }
    scenario_advance(s, s->now + NOTICED, NULL);
}

/* ---- the analysis ---- */

/* With one service, and nothing else that could keep it down. */
static xmlNode *cib_of(const struct sim *s, bool quorate)
{
    static const char text[] =
        "<cib><configuration><crm_config><cluster_property_set id='o'>"
        "<nvpair id='f' name='stonith-enabled' value='false'/></cluster_property_set></crm_config><nodes/>"
        "<resources><primitive id='job' class='ocf' provider='pacemaker' type='Dummy'/></resources>"
        "<constraints/></configuration><status/></cib>";
    xmlNode *cib = xml_parse_strict(text, strlen(text), NULL);

    xml_set_bool(cib, "have-quorum", quorate);
    for (unsigned i = 0; i < s->n_nodes; i++) {
        const struct sim_node *n = &s->node[i];
        xmlNode *node = xml_add(xml_first(xml_first(cib, "configuration"), "nodes"), "node");
        xmlNode *state = xml_add(xml_first(cib, "status"), "node_state");

        xml_setf(node, "id", "%u", n->id);
        xml_setf(node, "uname", "n%u", n->id);
        xml_copy_attrs(state, node);
        xml_set_bool(state, "in_ccm", n->alive);
        xml_set(state, "crmd", n->alive ? "online" : "offline");
        xml_set(state, "join", n->alive ? "member" : "down");
        xml_set(state, "expected", n->alive ? "member" : "down");
    }
    return cib;
}

/* Returns the <failure>. A service that is down already does not survive it. */
static xmlNode *analyse(const struct sim *s, bool quorate, const struct rehearsal_votes *votes,
                        const struct loss *loss)
{
    XML_AUTO xmlNode *cib = cib_of(s, quorate);
    rehearsal_t *r = rehearsal_new(&(struct rehearsal_input){.cib = cib, .votes = votes});
    const char *names[NODES_MAX];
    struct rehearsal_failure what = {.nodes = names, .split = loss->split};
    xmlNode *failure;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        g_autofree char *name = g_strdup_printf("n%u", s->node[i].id);

        if (loss->lost[i]) {
            names[what.n_nodes++] = rehearsal_find_node(r, name);
        }
    }
    failure = rehearse(r, &what);
    if (rehearsal_down_now(r)) {
        xml_set(failure, "survives", "false");
    }
    rehearsal_free(r);
    return failure;
}

static bool says(const xmlNode *failure, const char *attribute, const char *value)
{
    return g_strcmp0(xml_get(xml_first(failure, "quorum"), attribute), value) == 0;
}

/* The only reasons for not knowing that these clusters have. */
static bool may_be_unchecked(const struct trial *t, const struct loss *loss, bool nodes_disagree)
{
    bool vote_may_be_stale = t->algorithm != NULL && t->sim->votes.wait_for_all;

    if (t->kind != DEVICE && t->kind != DEVICE_PARTLY) {
        return false;
    }
    return loss->split || vote_may_be_stale || nodes_disagree;
}

static unsigned marks_of(const struct sim *s, const struct loss *loss, const xmlNode *failure)
{
    if (says(failure, "outcome", "survives")) {
        return SURVIVES | (2 * loss->remaining <= s->n_nodes ? HALF_SURVIVES : 0) |
               (says(failure, "basis", "arbiter") ? BY_ARBITER : 0);
    }
    if (says(failure, "outcome", "lost")) {
        return LOST | (2 * loss->remaining == s->n_nodes ? HALF_LOSES : 0) |
               (2 * loss->remaining > s->n_nodes ? MAJORITY_LOSES : 0);
    }
    return NOT_CHECKED;
}

static void compare(struct trial *t, const struct loss *loss, const xmlNode *failure, const char *how)
{
    struct sim *s = t->sim;
    unsigned quorate = 0, quorate_beyond = 0, marks = marks_of(s, loss, failure);
    bool right;

    for (unsigned i = 0; i < s->n_nodes; i++) {
        quorate += s->node[i].alive && !loss->lost[i] && s->node[i].quorate;
        quorate_beyond += s->node[i].alive && loss->lost[i] && s->node[i].quorate;
    }
    if ((marks & NOT_CHECKED) != 0) {
        right = may_be_unchecked(t, loss, quorate > 0 && quorate < loss->remaining);
    } else {
        right = quorate == ((marks & SURVIVES) != 0 ? loss->remaining : 0);
    }
    /* nothing fences the nodes that are cut off, so the service survives if they have quorum */
    bool survives_here = xml_get_true(failure, "survives") && quorate_beyond == 0;

    if ((marks & SURVIVES) == 0 && (xml_get_true(failure, "quorum") || survives_here)) {
        sim_fail(s, NULL, "%s: the service survives without a known quorum", how);
    } else if (!right) {
        sim_fail(s, NULL, "%s: \"%s\", but %u of the %u remaining nodes are quorate", how,
                 xml_get(xml_first(failure, "quorum"), "text"), quorate, loss->remaining);
    }
    t->reached |= marks;
}

/* before: the votes ahead of the previous loss, or NULL. With them the analysis is that of --node-down.
 * Returns whether the cluster can lose more. */
static bool lose_once(struct trial *t, const struct rehearsal_votes *before, struct rehearsal_votes *votes)
{
    struct sim *s = t->sim;
    const struct sim_node *asked = any_living(s);
    struct loss loss = pick_loss(s);
    bool as_assumed = t->kind == TWO_NODE || (t->kind == PLAIN && s->n_nodes > 2);

    clients_connect_to(s, asked, t->algorithm);
    live_quorum(votes);
    XML_AUTO xmlNode *live = analyse(s, asked->quorate, votes, &loss);
    XML_AUTO xmlNode *early = before != NULL ? analyse(s, asked->quorate, before, &loss) : NULL;
    XML_AUTO xmlNode *assumed = as_assumed ? analyse(s, asked->quorate, NULL, &loss) : NULL;

    inflict(s, &loss);
    compare(t, &loss, live, "with the live votes");
    if (early != NULL) {
        compare(t, &loss, early, "with the votes before the previous loss");
    }
    if (assumed != NULL) {
        compare(t, &loss, assumed, "with assumed votes");
    }
    return !s->failed && !loss.split && loss.remaining > 1 && xml_get_true(live, "quorum");
}

/* Returns whether all agreed, and adds to reached. */
static bool run(uint64_t seed, bool trace, unsigned *reached)
{
    static struct rehearsal_votes votes, before;
    g_autofree struct sim *s = g_new0(struct sim, 1);
    struct trial t = {.sim = s, .kind = (enum kind)(seed % KINDS)};

    s->seed = seed;
    s->trace = trace;
    s->out = stdout;
    configure(&t);
    boot_all(s);
    scenario_advance(s, 3 * SIM_SECOND, NULL);
    break_device(&t);
    scenario_advance(s, 6 * SIM_SECOND, NULL);
    for (bool first = true; !s->failed && lose_once(&t, first ? NULL : &before, &votes); first = false) {
        before = votes;
    }
    if (s->failed) {
        printf("# %s\n# again: what-if-sim %llu\n", s->reason, (unsigned long long)seed);
    }
    *reached |= t.reached;
    scenario_end(s);
    check_free(s);
    return !s->failed;
}

static bool unchecked_without_corosync(void)
{
    static struct rehearsal_votes votes;
    g_autofree struct sim *s = g_new0(struct sim, 1);

    good_cluster(s, 3);
    for (unsigned i = 0; i < s->n_nodes; i++) {
        s->node[i].alive = true;
    }
    clients_connect_to(s, NULL, NULL);
    live_quorum(&votes);
    XML_AUTO xmlNode *failure = analyse(s, true, &votes, &(struct loss){.lost = {true}});

    return says(failure, "outcome", "not-checked") && !xml_get_true(failure, "survives") &&
           xml_get_true(failure, "not-checked");
}

static bool report(unsigned number, bool ok, const char *name)
{
    printf("%sok %u - %s\n", ok ? "" : "not ", number, name);
    return ok;
}

static bool run_kind(enum kind kind)
{
    unsigned reached = 0, missed;
    bool agree = true;

    for (uint64_t seed = kind; agree && seed < SEEDS; seed += KINDS) {
        agree = run(seed, false, &reached);
    }
    missed = kinds[kind].must_reach & ~reached;
    if (agree && missed != 0) {
        printf("# no cluster has reached the marks %#x\n", missed);
    }
    return report(kind + 1, agree && missed == 0, kinds[kind].name);
}

int main(int argc, char **argv)
{
    bool ok = true;

    if (argc > 1) {
        unsigned reached = 0;

        printf("1..1\n");
        return !report(1, run(strtoull(argv[1], NULL, 10), true, &reached), argv[1]);
    }
    printf("1..%d\n", KINDS + 1);
    for (unsigned kind = 0; kind < KINDS; kind++) {
        ok = run_kind((enum kind)kind) && ok;
    }
    ok = report(KINDS + 1, unchecked_without_corosync(), "votes that cannot be read are not checked") && ok;
    return !ok;
}
