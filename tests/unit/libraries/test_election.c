/* Elections told by several nodes in one process (messaging.md §4). Every message reaches everybody it is
 * for, in one order. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>
#include <cmocka.h>
#include "lib/cluster/election.h"
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"
#include "tests/unit/story.h"

#define NODES 3
#define MESSAGES_MAX 1000

static struct story story;
static long long now;

struct node {
    unsigned id;
    char name[4];
    peers_t *peers;
    election_t *election;
    long long age, age_usec;    /* CPU time */
    bool up, may_win, armed;
};

static struct node nodes[NODES];

static struct {
    xmlNode *msg;
    char to[4];                 /* "" = everybody */
} queue[MESSAGES_MAX];

static unsigned sent, delivered;

static void send_message(void *arg, const char *to, xmlNode *msg)
{
    const struct node *node = arg;

    assert_true(sent < MESSAGES_MAX);
    xml_set(msg, "src", node->name);
    queue[sent].msg = msg;
    snprintf(queue[sent].to, sizeof(queue[sent].to), "%s", to != NULL ? to : "");
    sent++;
    tell(&story, "%s > %s %s%s", node->name, xml_get(msg, "crm_task"), to != NULL ? "to " : "",
         to != NULL ? to : "");
}

static void arm(void *arg, unsigned ms)
{
    assert_int_equal(ms, 1000);
    ((struct node *)arg)->armed = true;
}

static void cancel(void *arg)
{
    ((struct node *)arg)->armed = false;
}

static void won(void *arg)
{
    tell(&story, "%s   WON", ((struct node *)arg)->name);
}

static bool may_win(void *arg)
{
    return ((struct node *)arg)->may_win;
}

static void cpu_time(void *arg, long long *sec, long long *usec)
{
    *sec = ((struct node *)arg)->age;
    *usec = ((struct node *)arg)->age_usec;
}

static long long clock_now(void *arg)
{
    return now;
}

static const election_ops_t ops = {send_message, arm, cancel, won, may_win, cpu_time, clock_now};

static void set_member(struct node *node, unsigned id, bool up)
{
    char name[4];

    snprintf(name, sizeof(name), "n%u", id);

    peer_t *peer = peers_get(node->peers, id, name);

    peers_set_state(node->peers, peer, up ? PEER_MEMBER : PEER_LOST, 1, now);
    peers_set_processes(node->peers, peer, up ? PEER_PROC_CPG : 0);
}

static int start(void **state)
{
    now = 100;
    sent = delivered = 0;
    forget(&story);
    for (unsigned i = 0; i < NODES; i++) {
        nodes[i] = (struct node){.id = i + 1, .age = 10, .up = true, .may_win = true};
        snprintf(nodes[i].name, sizeof(nodes[i].name), "n%u", i + 1);
        nodes[i].peers = peers_new(false, NULL);
        for (unsigned id = 1; id <= NODES; id++) {
            set_member(&nodes[i], id, true);
        }
        nodes[i].election = election_new("test", nodes[i].peers, i + 1, nodes[i].name, 1000, &ops, &nodes[i]);
    }
    return 0;
}

static int end(void **state)
{
    for (unsigned i = 0; i < NODES; i++) {
        election_free(nodes[i].election);
        peers_free(nodes[i].peers);
    }
    for (unsigned i = 0; i < sent; i++) {
        xml_free(queue[i].msg);
    }
    return 0;
}

/* What the controller and attrd do with the outcome of a message. */
static void receive(struct node *node, xmlNode *msg)
{
    static const char *const names[] = {"start", "in progress", "lost", "won", "error"};
    enum election_state before = election_state(node->election);
    enum election_state after = election_count(node->election, msg);

    if (after != before) {
        tell(&story, "%s   %s of %s: %s", node->name, xml_get(msg, "crm_task"), xml_get(msg, "src"),
             names[after]);
    }
    if (after == ELECTION_START) {
        election_vote(node->election);
    } else if (after == ELECTION_IN_PROGRESS) {
        election_check(node->election);
    }
}

static void run(void)
{
    while (delivered < sent) {
        for (unsigned i = 0; i < NODES; i++) {
            if (nodes[i].up &&
                (queue[delivered].to[0] == '\0' || strcmp(queue[delivered].to, nodes[i].name) == 0)) {
                receive(&nodes[i], queue[delivered].msg);
            }
        }
        delivered++;
    }
}

static void test_equal_nodes(void **state)
{
    election_vote(nodes[2].election);
    run();
    /* alphabetically first: n1 */
    expect_story(&story, "n3 > vote \n"
                         "n1 > vote \n"
                         "n2 > vote \n"
                         "n2 > no-vote to n1\n"
                         "n2   vote of n1: lost\n"
                         "n3 > no-vote to n1\n"
                         "n3   vote of n1: lost\n"
                         "n1   vote of n2: start\n"
                         "n1 > vote \n"
                         "n3 > no-vote to n2\n"
                         "n2 > no-vote to n1\n"
                         "n3 > no-vote to n1\n"
                         "n1   WON\n");
    assert_int_equal(election_state(nodes[0].election), ELECTION_WON);
    assert_int_equal(election_state(nodes[1].election), ELECTION_LOST);
    assert_int_equal(election_state(nodes[2].election), ELECTION_LOST);
    assert_false(nodes[0].armed);
}

static void test_most_cpu_time_wins(void **state)
{
    nodes[1].age = 50;
    election_vote(nodes[0].election);
    run();
    assert_int_equal(election_state(nodes[1].election), ELECTION_WON);
    assert_int_equal(election_state(nodes[0].election), ELECTION_LOST);
    assert_int_equal(election_state(nodes[2].election), ELECTION_LOST);
}

static void test_not_eligible(void **state)
{
    nodes[0].may_win = nodes[1].may_win = false;
    election_vote(nodes[2].election);
    run();
    expect_story(&story, "n3 > vote \n"
                         "n1 > no-vote to n3\n"
                         "n1   vote of n3: lost\n"
                         "n2 > no-vote to n3\n"
                         "n2   vote of n3: lost\n"
                         "n3   WON\n");
}

static void test_silent_node(void **state)
{
    nodes[1].up = false;
    election_vote(nodes[0].election);
    run();
    assert_int_equal(election_state(nodes[0].election), ELECTION_IN_PROGRESS);
    assert_true(nodes[0].armed);
    forget(&story);
    /* it turns out to be lost: its answer is not needed any more */
    set_member(&nodes[0], 2, false);
    election_peer_lost(nodes[0].election, "n2", false);
    assert_true(election_check(nodes[0].election));
    expect_story(&story, "n1   WON\n");
}

static void test_timeout(void **state)
{
    nodes[1].up = nodes[2].up = false;
    election_vote(nodes[0].election);
    run();
    forget(&story);
    election_timer_expired(nodes[0].election);
    expect_story(&story, "n1   WON\n");
}

static void test_alone_and_inactive(void **state)
{
    for (unsigned id = 2; id <= NODES; id++) {
        set_member(&nodes[0], id, false);
    }
    nodes[1].up = nodes[2].up = false;
    election_vote(nodes[0].election);
    run();
    expect_story(&story, "n1 > vote \nn1   WON\n");
    set_member(&nodes[0], 1, false);
    election_vote(nodes[0].election);
    expect_story(&story, "");
}

static xmlNode *vote(const char *task, const char *from, const char *owner, const char *round,
                     const char *version)
{
    xmlNode *msg = xml_new("vote");

    xml_set(msg, "crm_task", task);
    xml_set(msg, "src", from);
    xml_set(msg, "election-owner", owner);
    xml_set(msg, "election-id", round);
    xml_set(msg, "version", version);
    xml_set(msg, "election-age-sec", "10");
    xml_set(msg, "election-age-nano-sec", "0");
    return msg;
}

static enum election_state count(struct node *node, xmlNode *msg)
{
    enum election_state state = election_count(node->election, msg);

    xml_free(msg);
    return state;
}

static void test_version_before_everything(void **state)
{
    nodes[1].age = 1000;
    election_lead_newer(nodes[2].election, true);
    assert_int_equal(count(&nodes[1], vote("vote", "n3", "3", "1", "3.9.0")), ELECTION_LOST);
    assert_int_equal(count(&nodes[2], vote("vote", "n1", "1", "1", "3.16.2")), ELECTION_START);
    assert_int_equal(count(&nodes[2], vote("vote", "n1", "1", "1", "3.17")), ELECTION_START);
    assert_int_equal(count(&nodes[1], vote("vote", "n1", "1", "1", "3.16")), ELECTION_LOST);
    expect_story(&story, "n2 > no-vote to n3\nn2 > no-vote to n1\n");
}

static const char *next_vote(struct node *node)
{
    election_vote(node->election);
    assert_false(election_is_foreign(queue[sent - 1].msg));
    return xml_get(queue[sent - 1].msg, "version");
}

static void hear(struct node *node, const char *from, const char *version, bool foreign)
{
    xmlNode *msg XML_AUTO = vote("hello", from, "0", "0", version);

    if (!foreign) {
        election_introduce(msg);
    }
    election_note_sender(node->election, msg);
}

static void test_tie_with_the_oldest_foreign_peer(void **state)
{
    hear(&nodes[0], "n2", "3.20.0", true);
    hear(&nodes[0], "n3", "3.19.6", true);
    assert_string_equal(next_vote(&nodes[0]), "3.19.6");
    hear(&nodes[1], "n1", "3.20.0", true);
    hear(&nodes[1], "n3", "3.16.1", false);
    assert_string_equal(next_vote(&nodes[1]), "3.20.0");
    election_peer_lost(nodes[1].election, "n1", false);
    assert_string_equal(next_vote(&nodes[1]), "3.16.1");
    /* equal feature sets: the CPU time decides */
    nodes[2].age = 1;
    assert_int_equal(count(&nodes[2], vote("vote", "n1", "1", "1", "3.20.0")), ELECTION_LOST);
}

static void test_no_tie_with_an_unknown_generation(void **state)
{
    nodes[2].age = 1;
    assert_int_equal(count(&nodes[2], vote("vote", "n1", "1", "1", "3.21.0")), ELECTION_START);
    assert_string_equal(next_vote(&nodes[2]), "3.16.1");
}

static void test_feature_set_is_not_raised_during_an_election(void **state)
{
    nodes[2].age = 1;
    assert_string_equal(next_vote(&nodes[2]), "3.16.1");
    assert_int_equal(count(&nodes[2], vote("vote", "n1", "1", "1", "3.20.0")), ELECTION_IN_PROGRESS);
    assert_string_equal(next_vote(&nodes[2]), "3.16.1");
    election_timer_expired(nodes[2].election);
    assert_string_equal(next_vote(&nodes[2]), "3.20.0");
}

/* Shortly after a loss we do not insist on being better. */
static void test_dampening(void **state)
{
    assert_int_equal(count(&nodes[0], vote("vote", "n3", "3", "1", "3.0.0")), ELECTION_LOST);
    now += 2;
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "1", "3.16.1")), ELECTION_LOST);
    now += 3;
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "2", "3.16.1")), ELECTION_START);
    assert_int_equal(count(&nodes[0], vote("vote", "n3", "3", "1", "3.0.0")), ELECTION_LOST);
    /* losing the leader ends it at once */
    election_peer_lost(nodes[0].election, "n3", true);
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "3", "3.16.1")), ELECTION_START);
}

/* Slow nodes would overtake each other again and again. */
static void test_cpu_time_stands_still_during_a_slow_election(void **state)
{
    nodes[0].age = 1;
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "1", "3.16.1")), ELECTION_LOST);
    nodes[0].age = 1000000;
    now += 5;
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "2", "3.16.1")), ELECTION_LOST);
    now += 11;
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "3", "3.16.1")), ELECTION_START);
}

/* Else many nodes that vote at once would never come to an end. */
static void test_one_vote_answers_all_before_it(void **state)
{
    election_vote(nodes[0].election);
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "1", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_int_equal(count(&nodes[0], vote("vote", "n3", "3", "1", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_int_equal(count(&nodes[0], vote("vote", "n1", "1", "1", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "2", "3.16.1")), ELECTION_START);
}

static void test_superseded_and_foreign(void **state)
{
    election_vote(nodes[0].election);
    election_vote(nodes[0].election);
    assert_int_equal(count(&nodes[0], vote("no-vote", "n2", "1", "1", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_false(election_check(nodes[0].election));
    assert_int_equal(count(&nodes[0], vote("no-vote", "n2", "3", "2", "3.16.1")), ELECTION_ERROR);
    set_member(&nodes[0], 3, false);
    assert_int_equal(count(&nodes[0], vote("vote", "n3", "3", "2", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_int_equal(count(&nodes[0], vote("no-vote", "n2", "1", "2", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_int_equal(count(&nodes[0], vote("no-vote", "n2", "1", "2", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_false(election_check(nodes[0].election));
    assert_int_equal(count(&nodes[0], vote("vote", "n1", "1", "2", "3.16.1")), ELECTION_IN_PROGRESS);
    assert_true(election_check(nodes[0].election));
}

static void test_damaged_votes(void **state)
{
    static const char *const needed[] = {"crm_task", "src", "election-owner", "election-id", "version",
                                         "election-age-sec", "election-age-nano-sec"};

    for (size_t i = 0; i < sizeof(needed) / sizeof(needed[0]); i++) {
        xmlNode *msg = vote("vote", "n2", "2", "1", "3.16.1");

        xml_unset(msg, needed[i]);
        assert_int_equal(count(&nodes[0], msg), ELECTION_ERROR);
    }
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "-1", "3.16.1")), ELECTION_ERROR);
    assert_int_equal(count(&nodes[0], vote("vote", "n2", "2", "1x", "3.16.1")), ELECTION_ERROR);
    assert_int_equal(count(&nodes[0], vote("ballot", "n2", "2", "1", "3.16.1")), ELECTION_ERROR);
    expect_story(&story, "");
}

/* ---- one rule at a time ---- */

#define SAME "3.16.1"

static enum election_state challenge(struct node *node, const char *from, const char *version, int sec,
                                     int usec)
{
    xmlNode *msg = vote("vote", from, from + 1, "0", version);

    xml_set_int(msg, "election-age-sec", sec);
    xml_set_int(msg, "election-age-nano-sec", usec);
    return count(node, msg);
}

/* To the vote of n1 in that round. Its own answer is the vote itself. */
static enum election_state answers(const char *from, const char *round)
{
    return count(&nodes[0], vote(strcmp(from, "n1") == 0 ? "vote" : "no-vote", from, "1", round, SAME));
}

static void test_lowest_version_then_most_cpu_time_then_first_name(void **state)
{
    static const char *const versions[] = {"3.17.0", SAME, "3.9.0"}, *const names[] = {"n3", "n2", "n1"};
    const int own_rank = 27 + 9 + 3 + 1;

    election_lead_newer(nodes[1].election, true);
    nodes[1].age = nodes[1].age_usec = 1;
    for (int rank = 0; rank < 81; rank++) {     /* all candidates, from the worst to the best */
        now += 60;
        if (rank % 3 != 1) {
            assert_int_equal(challenge(&nodes[1], names[rank % 3], versions[rank / 27], rank / 9 % 3,
                                       rank / 3 % 3), rank > own_rank ? ELECTION_LOST : ELECTION_START);
        }
    }
    assert_false(election_is_foreign(queue[sent - 1].msg));
    assert_int_equal(challenge(&nodes[1], "n1", SAME, -1, 0), ELECTION_ERROR);
    assert_int_equal(challenge(&nodes[1], "n1", SAME, 0, -1), ELECTION_ERROR);
}

static void test_cpu_time_changes_only_between_elections(void **state)
{
    static const struct {
        enum election_state last;
        int seconds_ago;
        bool changes;
    } cases[] = {{ELECTION_WON, 2, false},  {ELECTION_WON, 3, true},   {ELECTION_LOST, 10, false},
                 {ELECTION_LOST, 11, true}, {ELECTION_START, 3, true}, {ELECTION_IN_PROGRESS, 60, false}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        end(state);
        start(state);
        now = 0;
        election_vote(nodes[0].election);
        if (cases[i].last == ELECTION_WON) {
            election_timer_expired(nodes[0].election);
        } else if (cases[i].last != ELECTION_IN_PROGRESS) {
            challenge(&nodes[0], "n2", SAME, 50, 0);
        }
        if (cases[i].last == ELECTION_START) {
            now += 3;
            challenge(&nodes[0], "n2", SAME, 0, 0);
        }
        now += cases[i].seconds_ago;
        nodes[0].age = 20;
        election_vote(nodes[0].election);
        assert_string_equal(xml_get(queue[sent - 1].msg, "election-age-sec"), cases[i].changes ? "20" : "10");
    }
}

static void test_answers_to_an_earlier_vote_elect_nobody(void **state)
{
    election_vote(nodes[0].election);
    answers("n1", "1");
    answers("n2", "1");
    election_vote(nodes[0].election);
    answers("n2", "1");
    answers("n3", "2");
    assert_int_equal(challenge(&nodes[0], "n2", SAME, 0, 0), ELECTION_IN_PROGRESS);
    answers("n1", "2");
    assert_int_equal(count(&nodes[0], vote("ballot", "n2", "1", "2", SAME)), ELECTION_ERROR);
    assert_false(election_check(nodes[0].election));
    answers("n3", "2");
    assert_int_equal(challenge(&nodes[0], "n2", SAME, 0, 0), ELECTION_START);
    assert_false(nodes[0].armed);
}

static void test_late_answers_do_not_elect_a_loser(void **state)
{
    election_vote(nodes[0].election);
    for (int late = 0; late <= 1; late++) {
        answers("n1", "1");
        answers("n2", "1");
        answers("n3", "1");
        if (!late) {
            challenge(&nodes[0], "n2", SAME, 50, 0);
        }
        assert_false(election_check(nodes[0].election) || nodes[0].armed);
    }
}

static void test_each_of_many_nodes_counts_once_while_it_is_there(void **state)
{
    char name[4];

    election_vote(nodes[0].election);
    set_member(&nodes[0], 41, true);
    for (unsigned id = 1; id <= 40; id++) {
        snprintf(name, sizeof(name), "n%u", id);
        set_member(&nodes[0], id, true);
        answers(name, "1");
    }
    set_member(&nodes[0], 7, false);
    election_peer_lost(nodes[0].election, "N7", false);
    election_peer_lost(nodes[0].election, "n41", false);
    election_peer_lost(nodes[0].election, NULL, false);
    answers("n7", "1");
    answers("N40", "1");
    assert_false(election_check(nodes[0].election));
    answers("n41", "1");
    assert_true(election_check(nodes[0].election));
    assert_false(election_check(nodes[0].election));
}

static void test_a_node_outside_the_cluster_never_wins(void **state)
{
    election_vote(nodes[0].election);
    for (unsigned id = 1; id <= NODES; id++) {
        set_member(&nodes[0], id, false);
    }
    assert_false(election_check(nodes[0].election));
    set_member(&nodes[0], 2, true);
    assert_int_equal(challenge(&nodes[0], "n2", SAME, 0, 0), ELECTION_LOST);
    peers_reap(nodes[0].peers, 1, NULL);
    assert_int_equal(challenge(&nodes[0], "n2", SAME, 0, 0), ELECTION_LOST);
    peers_get(nodes[0].peers, 0, "n1");         /* its id is not known yet */
    assert_int_equal(challenge(&nodes[0], "n2", SAME, 0, 0), ELECTION_LOST);
}

static void test_nobody_loses_to_a_lost_node(void **state)
{
    election_vote(nodes[0].election);
    set_member(&nodes[0], 2, false);
    assert_int_equal(challenge(&nodes[0], "n2", SAME, 50, 0), ELECTION_IN_PROGRESS);
}

static void test_no_tie_with_a_peer_that_is_lost_replaced_or_older(void **state)
{
    set_member(&nodes[0], 2, false);
    hear(&nodes[0], "n2", "3.20.0", true);
    hear(&nodes[0], NULL, "3.20.0", true);
    hear(&nodes[0], "n3", "3.20.0", true);
    hear(&nodes[0], "n3", "3.20.0", false);
    assert_string_equal(next_vote(&nodes[0]), SAME);
    hear(&nodes[1], "n3", "3.10.0", true);
    assert_string_equal(next_vote(&nodes[1]), SAME);
}

static void test_the_oldest_foreign_peer_may_be_any(void **state)
{
    hear(&nodes[0], "n2", "3.19.6", true);
    hear(&nodes[0], "n2", NULL, true);
    hear(&nodes[0], "n3", "3.20.0", true);
    assert_string_equal(next_vote(&nodes[0]), "3.19.6");
}

static void keep_message(const struct log_site *site, va_list args)
{
    char text[200];

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
    vsnprintf(text, sizeof(text), site->format, args);
#pragma GCC diagnostic pop
    if (site->level == LOG_CRIT) {
        _exit(strstr(text, "test is won, and nobody holds it") != NULL ? 42 : 1);
    }
}

/* The rule for all cores: what must hold and does not ends the daemon, with a message that names it. */
static void test_broken_state_ends_the_daemon(void **state)
{
    pid_t child = fork();
    int status = 0;

    if (child == 0) {
        log_set_sink(keep_message);
        election_timer_expired(nodes[0].election);      /* which was never armed */
        _exit(0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    assert_true(WIFEXITED(status) && WEXITSTATUS(status) == 42);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_equal_nodes, start, end),
        cmocka_unit_test_setup_teardown(test_most_cpu_time_wins, start, end),
        cmocka_unit_test_setup_teardown(test_not_eligible, start, end),
        cmocka_unit_test_setup_teardown(test_silent_node, start, end),
        cmocka_unit_test_setup_teardown(test_timeout, start, end),
        cmocka_unit_test_setup_teardown(test_alone_and_inactive, start, end),
        cmocka_unit_test_setup_teardown(test_version_before_everything, start, end),
        cmocka_unit_test_setup_teardown(test_tie_with_the_oldest_foreign_peer, start, end),
        cmocka_unit_test_setup_teardown(test_no_tie_with_an_unknown_generation, start, end),
        cmocka_unit_test_setup_teardown(test_feature_set_is_not_raised_during_an_election, start, end),
        cmocka_unit_test_setup_teardown(test_cpu_time_stands_still_during_a_slow_election, start, end),
        cmocka_unit_test_setup_teardown(test_dampening, start, end),
        cmocka_unit_test_setup_teardown(test_one_vote_answers_all_before_it, start, end),
        cmocka_unit_test_setup_teardown(test_superseded_and_foreign, start, end),
        cmocka_unit_test_setup_teardown(test_damaged_votes, start, end),
        cmocka_unit_test_setup_teardown(test_lowest_version_then_most_cpu_time_then_first_name, start, end),
        cmocka_unit_test_setup_teardown(test_cpu_time_changes_only_between_elections, start, end),
        cmocka_unit_test_setup_teardown(test_answers_to_an_earlier_vote_elect_nobody, start, end),
        cmocka_unit_test_setup_teardown(test_late_answers_do_not_elect_a_loser, start, end),
        cmocka_unit_test_setup_teardown(test_each_of_many_nodes_counts_once_while_it_is_there, start, end),
        cmocka_unit_test_setup_teardown(test_a_node_outside_the_cluster_never_wins, start, end),
        cmocka_unit_test_setup_teardown(test_nobody_loses_to_a_lost_node, start, end),
        cmocka_unit_test_setup_teardown(test_no_tie_with_a_peer_that_is_lost_replaced_or_older, start, end),
        cmocka_unit_test_setup_teardown(test_the_oldest_foreign_peer_may_be_any, start, end),
        cmocka_unit_test_setup_teardown(test_broken_state_ends_the_daemon, start, end),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
