/* Which configuration wins, and when a change is acknowledged (doc/terms.md): three CIB managers that meet,
 * part and restart. Sets of nodes are written as their digits. */
#include "config.h"

#include "cib/replication/stamp.h"
#include "tests/unit/cib/cib_managers.h"

#define SUCCESS "replies to c: cib_create 0"
#define NOT_DURABLE "replies to c: cib_create -202"

static struct {
    xmlNode *cib;
    char *stamp;
    bool knows[NODES]; /* who it has been told is in the group */
} hosts[NODES];
static unsigned total, quorum; /* votes */

static bool in(const char *set, int node)
{
    return strchr(set, '1' + node) != NULL;
}

static bool told(const char *text)
{
    return strstr(story->str, text) != NULL;
}

static void forget(void)
{
    g_string_truncate(story, 0);
}

static const xmlNode *find(int node, const char *section, const char *id)
{
    return xml_find(xml_find_below(cib_core_cib(nodes[node].core), section, 3), NULL, "id", id);
}

/* Those disks finish a write. */
static void write_on(const char *set)
{
    for (int i = 0; i < NODES; i++) {
        if (in(set, i)) {
            xml_free(hosts[i].cib);
            g_free(hosts[i].stamp);
            hosts[i].cib = xml_copy(cib_core_cib(nodes[i].core));
            hosts[i].stamp = cib_core_stamp(nodes[i].core);
            cib_core_written(nodes[i].core, cib_core_writes(nodes[i].core));
        }
    }
    deliver();
}

/* Enough for every round. */
static void work(const char *disks)
{
    deliver();
    for (int i = 0; i < 3; i++) {
        write_on(disks);
    }
}

static void restart(int node)
{
    xmlNode *cib = hosts[node].cib != NULL ? xml_copy(hosts[node].cib) : cib_empty(0);

    xml_free(xml_first(cib, "status"));
    xml_add(cib, "status");
    xml_set(cib, "num_updates", "0");
    cib_core_free(nodes[node].core);
    nodes[node].core = cib_core_new(nodes[node].name, &ops, &nodes[node], &nodes[node].env, cib, 0);
    cib_core_set_stamp(nodes[node].core, hosts[node].stamp);
    memset(hosts[node].knows, 0, sizeof(hosts[node].knows));
}

/* The managers learn that they are the group now; corosync runs on so many nodes of their ring. */
static void announce(const char *set, unsigned in_ring)
{
    for (int i = 0; i < NODES; i++) {
        cut[i] = !in(set, i);
        if (cut[i]) {
            continue;
        }
        nodes[i].votes = (struct cib_votes){
            1, total, in_ring, in_ring - MIN(quorum, in_ring), 7, in_ring >= quorum, false};
        cib_core_peer_changed(nodes[i].core, "passing", true); /* the same nodes may form a new group */
        cib_core_peer_changed(nodes[i].core, "passing", false);
        for (int j = 0; j < NODES; j++) {
            if (hosts[i].knows[j] != in(set, j)) {
                hosts[i].knows[j] = in(set, j);
                cib_core_peer_changed(nodes[i].core, nodes[j].name, in(set, j));
            }
        }
    }
}

static void form(const char *set)
{
    announce(set, strlen(set));
    deliver();
}

static void create(int node, const char *section, const char *id)
{
    g_autofree char *element = g_strdup_printf("<primitive id='%s'/>", id);

    forget();
    request(node, CIB_OP_CREATE, section, element, NULL);
}

static void change(const char *set, const char *id)
{
    create(set[0] - '1', "resources", id);
    work(set);
    assert_true(told(SUCCESS));
}

static void time_out(int node, enum cib_timer timer)
{
    cib_core_timer(nodes[node].core, timer);
    deliver();
}

static void cluster_of(const char *set, unsigned needed)
{
    total = strlen(set);
    quorum = needed;
    form(set);
    change(set, "common");
    forget();
}

static int begin(void **state)
{
    waits_for_disks = true;
    return setup(state);
}

static int end(void **state)
{
    for (int i = 0; i < NODES; i++) {
        xml_free(hosts[i].cib);
        g_free(hosts[i].stamp);
    }
    memset(hosts, 0, sizeof(hosts));
    return teardown(state);
}

/* ---- when a change is acknowledged ---- */

static void most_disks_have_it_first(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    assert_false(told("replies"));
    write_on("3");
    assert_true(told(SUCCESS));
    create(0, "resources", "b");
    work("23");
    assert_false(told("replies"));
    write_on("1");
    assert_true(told(SUCCESS));
}

static void a_term_is_promised_before_it_is_used(void **state)
{
    cluster_of("123", 2);
    form("12");
    create(0, "resources", "a");
    deliver();
    write_on("12");
    assert_true(g_str_has_prefix(hosts[1].stamp, "4 2 majority"));
    assert_false(told("replies"));
    write_on("12");
    assert_true(g_str_has_prefix(hosts[1].stamp, "4 4 majority"));
    assert_true(told(SUCCESS));
}

static void what_is_not_written_does_not_wait(void **state)
{
    cluster_of("123", 2);
    announce("12", 2);
    create(0, "status", "s");
    deliver();
    assert_true(told(SUCCESS));
    assert_false(told("writes"));
    create(0, "resources", "common");
    deliver();
    assert_true(told("replies to c: cib_create -17"));
}

static void slow_disks_end_in_an_error_and_so_does_a_repetition(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    time_out(0, CIB_TIMER_COMMIT);
    assert_true(told(NOT_DURABLE));
    assert_non_null(find(1, "resources", "a"));
    request(0, CIB_OP_MODIFY, "resources", "<primitive id='a'/>", NULL);
    work("23");
    time_out(0, CIB_TIMER_COMMIT);
    assert_true(told("replies to c: cib_modify -210"));
    request(0, CIB_OP_MODIFY, "resources", "<primitive id='a'/>", NULL);
    work("1");
    request(1, CIB_OP_MODIFY, "resources", "<primitive id='a'/>", NULL);
    deliver();
    assert_false(told("replies to c: cib_modify 0"));
    work("12");
    assert_true(told("n1 replies to c: cib_modify 0") && told("n2 replies to c: cib_modify 0"));
}

static void a_change_outlasts_the_loss_of_a_peer(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    form("12");
    work("12");
    assert_true(told(SUCCESS));
}

static void a_node_that_was_cut_off_says_so(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    work("1");
    form("1");
    assert_true(told(NOT_DURABLE));
}

static void a_change_for_most_is_not_made_by_few(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "a");
    form("1");
    assert_true(told(NOT_DURABLE));
    assert_null(find(0, "resources", "a"));
}

static void one_of_two_goes_on(void **state)
{
    cluster_of("12", 1);
    create(0, "resources", "a");
    work("1");
    assert_false(told("replies"));
    form("1");
    work("1");
    assert_true(told(SUCCESS));
}

static void one_of_two_that_was_away_says_so(void **state)
{
    cluster_of("12", 1);
    cut[1] = true;
    create(0, "resources", "a");
    work("1");
    form("2");
    change("2", "b");
    forget();
    form("12");
    assert_true(told("n1 " NOT_DURABLE));
    assert_non_null(find(0, "resources", "b"));
}

static void nodes_without_a_cib_manager_have_no_disk(void **state)
{
    cluster_of("123", 2);
    announce("1", 3);
    create(0, "resources", "a");
    work("1");
    time_out(0, CIB_TIMER_COMMIT);
    assert_true(told(NOT_DURABLE));
    assert_non_null(find(0, "resources", "a"));
    create(0, "resources", "b");
    work("1");
    announce("12", 3);
    work("12");
    assert_true(told(SUCCESS));
}

static void a_silent_member_is_no_disk_either(void **state)
{
    cluster_of("123", 2);
    form("12");
    cib_core_peer_changed(nodes[0].core, "n3", true);
    cib_core_peer_changed(nodes[1].core, "n3", true);
    create(0, "resources", "a");
    work("12");
    assert_false(told("replies"));
    time_out(1, CIB_TIMER_EXCHANGE);
    work("12");
    assert_true(told(SUCCESS));

    form("1");
    nodes[0].votes.quorate = true;
    cib_core_peer_changed(nodes[0].core, "frozen", true);
    create(0, "resources", "b");
    deliver();
    time_out(0, CIB_TIMER_EXCHANGE);
    time_out(0, CIB_TIMER_EXCHANGE);
    work("1");
    time_out(0, CIB_TIMER_COMMIT);
    assert_true(told(NOT_DURABLE));
}

/* ---- peers without stamps ---- */

static void hears(const char *attributes, const xmlNode *copy)
{
    g_autofree char *text = g_strdup_printf("<cib_command %s/>", attributes);
    XML_AUTO xmlNode *message = xml_parse_strict(text, strlen(text), NULL);

    if (copy != NULL) {
        xml_add_copy(xml_add(message, "cib_calldata"), copy);
    }
    cib_core_peer_message(nodes[0].core, "old", message);
}

static void beside(const char *first_message)
{
    cluster_of("12", 1);
    restart(0);
    announce("1", 2);
    cib_core_peer_changed(nodes[0].core, "old", true);
    deliver();
    time_out(0, CIB_TIMER_EXCHANGE);
    assert_true(told("n1 sends ping to old"));
    hears(first_message, NULL);
    deliver();
    assert_true(told("n1 sends cib_sync_one to old"));
    assert_true(cib_core_awaits_copy(nodes[0].core));
}

#define UPSTREAM "cib_op='ping' cib_isreplyto='n1'"
#define COPY "cib_op='cib_replace' cib_update='true' cib_isreplyto='n1'"

static void upstream_is_not_waited_for(void **state)
{
    beside(UPSTREAM);
    change("1", "a");
}

static void an_earlier_release_confirms_and_gets_confirmations(void **state)
{
    XML_AUTO xmlNode *resource = xml_new("primitive");

    beside("cib_op='noop' cib_confirmation='hello'");
    last_call = 0;
    create(0, "resources", "a");
    work("1");
    assert_false(told("replies"));
    hears("cib_op='noop' cib_confirmation='saved' cib_confirmed_call='c/1'", NULL);
    assert_true(told(SUCCESS));

    xml_set(resource, "id", "b");
    hears("cib_op='cib_create' cib_section='resources' cib_confirm='2' cib_clientid='x' cib_callid='7'",
          resource);
    assert_true(g_queue_is_empty(&group));
    cib_core_written(nodes[0].core, cib_core_writes(nodes[0].core));
    assert_string_equal(attr(((struct letter *)g_queue_peek_tail(&group))->message, "cib_confirmation"),
                        "saved");
    assert_string_equal(attr(((struct letter *)g_queue_peek_tail(&group))->message, "cib_confirmed_call"),
                        "x/7");
}

static void a_copy_without_a_stamp_counts_by_its_version(void **state)
{
    XML_AUTO xmlNode *older = cib_empty(0), *newer = cib_empty(9);

    beside(UPSTREAM);
    hears(COPY, older);
    assert_true(told("n1 sends cib_replace to all"));
    deliver();
    assert_false(cib_core_awaits_copy(nodes[0].core));
    hears(COPY, newer);
    assert_true(told("n1 keeps epoch 1, replaced by old"));
    form("2");
    change("2", "a");
    cib_core_peer_changed(nodes[0].core, "old", false);
    form("12");
    assert_null(find(1, "resources", "a"));
}

/* ---- the exchange ---- */

static void a_loss_costs_one_small_message_a_node(void **state)
{
    cluster_of("123", 2);
    form("12");
    expect_story("n1 sends noop to all\n"
                 "n2 sends noop to all\n");
}

/* Changes come before the end of the exchange, and between that and the copy. */
static void a_newcomer_gets_the_copy_and_what_overtakes_it(void **state)
{
    cluster_of("123", 2);
    form("12");
    change("12", "a");
    create(1, "status", "s");
    deliver();
    restart(2);
    create(0, "status", "before");
    announce("123", 3);
    create(1, "resources", "after");
    assert_true(cib_core_awaits_copy(nodes[2].core));
    work("123");
    assert_false(cib_core_awaits_copy(nodes[2].core));
    assert_true(told(SUCCESS));
    assert_false(told("keeps") || told("cib_replace to all"));
    assert_non_null(find(2, "status", "s"));
    expect_equal_copies();
}

static void a_newcomer_brings_its_configuration_and_the_status_stays(void **state)
{
    cluster_of("123", 2);
    form("12");
    change("12", "a");
    form("3");
    create(2, "status", "s");
    change("3", "b");
    restart(0);
    restart(1);
    form("123");
    assert_non_null(find(2, "resources", "a"));
    assert_non_null(find(0, "status", "s"));
    expect_equal_copies();
}

static void the_status_of_the_majority_stays(void **state)
{
    cluster_of("123", 2);
    form("12");
    create(0, "status", "s");
    deliver();
    form("3");
    create(2, "status", "t");
    create(2, "status", "u");
    deliver();
    form("123");
    assert_non_null(find(2, "status", "s"));
    expect_equal_copies();
}

static void an_overtaken_copy_is_not_repeated_among_equals(void **state)
{
    cluster_of("123", 2);
    create(1, "status", "s");
    request(0, CIB_OP_SYNC, NULL, NULL, NULL);
    forget();
    deliver();
    assert_false(told("sends cib_replace"));
    expect_equal_copies();
}

static void a_copy_that_does_not_come_is_asked_for_again(void **state)
{
    cluster_of("123", 2);
    form("12");
    change("12", "a");
    announce("123", 3);
    for (int i = 0; i < NODES; i++) {
        deliver_next();
    }
    letter_free(g_queue_pop_head(&group));
    time_out(2, CIB_TIMER_EXCHANGE);
    expect_equal_copies();
}

/* The power fails when two changes are on one disk only. */
static void a_later_term_beats_a_higher_epoch(void **state)
{
    cluster_of("123", 2);
    create(0, "resources", "x");
    create(0, "resources", "y");
    work("1");
    for (int i = 0; i < NODES; i++) {
        restart(i);
    }
    form("23");
    change("23", "a");
    form("123");
    assert_non_null(find(0, "resources", "a"));
    assert_true(told("n1 keeps epoch 3, replaced by n2"));
    assert_int_equal(cib_version_of(cib_core_cib(nodes[1].core), 0).epoch, 4);
    expect_equal_copies();
}

static void the_terms_of_another_cluster_do_not_count(void **state)
{
    struct offer member = {.stamp = {{4, TERM_MAJORITY, 1, 0}, {90, 5}, {90, 5}, 1}};
    struct offer stranger = {.stamp = {{60, TERM_MAJORITY, 2, 0}, {3, 1}, {3, 1}, 2}};

    assert_true(stamp_compare(&member, &stranger) > 0);
    stranger.stamp.term.nodelist = 1;
    assert_true(stamp_compare(&member, &stranger) < 0);
}

static void a_later_majority_has_heard_of_a_half_but_the_other_half_has_not(void **state)
{
    struct offer half = {.stamp = {{3, TERM_HALF, 1, 0}, {90, 9}, {90, 9}, 1}};
    struct offer later = {.stamp = {{4, TERM_MAJORITY, 1, 0}, {83, 2}, {83, 2}, 2}};

    assert_true(stamp_compare(&half, &later) < 0);
    later.stamp.term = (struct term){5, TERM_HALF, 1, 0};
    assert_true(stamp_compare(&half, &later) > 0);
    later.stamp.term.after = 4;
    assert_true(stamp_compare(&half, &later) < 0);
}

/* As the algorithm lms does, the device has two votes of five, and gives them to n3. */
/* Three of four nodes, of which any two have quorum. */
static void cluster_with_halves(void)
{
    cluster_of("123", 2);
    total = 4;
}

static void a_half_commits_only_what_both_disks_have(void **state)
{
    cluster_with_halves();
    form("12");
    create(0, "resources", "saved");
    deliver();
    write_on("1");
    create(0, "resources", "unsaved1");
    create(0, "resources", "unsaved2");
    create(0, "resources", "unsaved3");
    write_on("2"); /* before the three are delivered; the commit comes after them */
    work("1");
    assert_false(told(SUCCESS));
    restart(0);
    restart(1);
    form("23");
    change("23", "acknowledged");
    form("12");
    assert_non_null(find(0, "resources", "acknowledged"));
    assert_non_null(find(0, "resources", "saved"));
}

/* Both disks get the change, and only the first node's its commit. */
static void is_half_committed(const char *set, const char *id)
{
    form(set);
    create(set[0] - '1', "resources", id);
    deliver();
    write_on(set);
    write_on((char[]){set[0], '\0'});
    assert_false(told(SUCCESS));
    restart(set[0] - '1');
    restart(set[1] - '1');
}

static void a_change_that_a_half_repeats_outranks_what_it_replaced(void **state)
{
    cluster_with_halves();
    is_half_committed("12", "repeated");
    form("3");
    change("3", "without-quorum1");
    change("3", "without-quorum2");
    is_half_committed("32", "other");
    assert_null(find(1, "resources", "repeated"));
    form("12");
    forget();
    request(0, CIB_OP_MODIFY, "resources", "<primitive id='repeated'/>", NULL);
    work("12");
    assert_true(told("replies to c: cib_modify 0"));
    form("13");
    assert_non_null(find(2, "resources", "repeated"));
}

/* The first change came with a higher admin_epoch, and one disk missed its commit. */
static void an_epoch_that_begins_anew_forgets_the_old_one(void **state)
{
    const struct term half = {3, TERM_HALF, 7, 0};
    struct offer behind = {.stamp = {.term = half, .committed = {500, 9}, .changed = {500, 9}}}, ahead;

    stamp_change(&behind.stamp, 1, 1);
    stamp_commit_saved(&behind.stamp, &half, 1, (struct place){500, 9});
    ahead = behind;
    stamp_change(&ahead.stamp, 2, 2);
    stamp_commit_saved(&ahead.stamp, &half, 2, ahead.stamp.changed);
    assert_true(stamp_compare(&ahead, &behind) > 0);
}

static void a_majority_without_quorum_loses_against_the_devices_choice(void **state)
{
    cluster_of("123", 2);
    form("12");
    for (int i = 0; i < 2; i++) {
        nodes[i].votes.device = true;
        nodes[i].votes.quorate = false;
    }
    change("12", "without-1");
    change("12", "without-2");
    quorum = 1;
    form("3");
    change("3", "with-quorum");
    form("123");
    for (int i = 0; i < 3; i++) {
        g_autofree char *has = xml_text(cib_core_cib(nodes[i].core));

        assert_non_null(strstr(has, "with-quorum"));
    }
}

/* n1 comes from an earlier release, and is asked for what it has already. */
static void a_file_without_a_stamp_keeps_its_epoch(void **state)
{
    cluster_of("12", 1);
    form("1");
    change("1", "a");
    g_clear_pointer(&hosts[0].stamp, g_free);
    restart(0);
    form("1");
    request(0, CIB_OP_MODIFY, "resources", "<primitive id='a'/>", NULL);
    work("1");
    form("12");
    assert_non_null(find(1, "resources", "a"));
}

/* ---- n1 and n2 have run apart, and meet ---- */

/* What one does meanwhile, a letter a change: Q an administrator with quorum, q one without, c one with
 * quorum who only creates (the epoch stays), d the controller, s a change of the status, ! a higher
 * admin_epoch without quorum. */
static void work_alone(int node, const char *changes)
{
    const char *set = node == 0 ? "1" : "2";

    form(set);
    for (const char *at = changes; *at != '\0'; at++) {
        g_autofree char *id = g_strdup_printf("<primitive id='n%d-%d'/>", node + 1, (int)(at - changes));

        nodes[node].votes.quorate = *at != 'q' && *at != '!';
        waits_for_disks = *at != 'd';
        if (*at == '!') {
            request(node, CIB_OP_MODIFY, "cib", "<cib admin_epoch='1'/>", NULL);
        } else {
            request(node, *at == 'c' ? CIB_OP_MODIFY : CIB_OP_CREATE, *at == 's' ? "status" : "resources", id,
                    *at == 'c' ? "cib_callopt='8'" : NULL);
        }
        xml_set(((struct letter *)g_queue_peek_tail(&group))->message, "cib_clientname",
                *at == 'd' ? "crmd" : "test");
        work(set);
    }
}

/* Both have the configuration of the winner, whoever has restarted. kept: the other one's is saved. */
static void expect_winner(const char *on_n1, const char *on_n2, int winner, bool kept)
{
    for (int restarts = 0; restarts < 4; restarts++) {
        g_autofree char *wanted = NULL, *keeps = g_strdup_printf("%s keeps", nodes[1 - winner].name);

        end(NULL);
        begin(NULL);
        cluster_of("12", 1);
        work_alone(0, on_n1);
        work_alone(1, on_n2);
        wanted = xml_text(xml_first(cib_core_cib(nodes[winner].core), "configuration"));
        for (int i = 0; i < 2; i++) {
            if ((restarts >> i & 1) != 0) {
                restart(i);
            }
        }
        form("12");
        for (int i = 0; i < 2; i++) {
            g_autofree char *has = xml_text(xml_first(cib_core_cib(nodes[i].core), "configuration"));

            if (strcmp(has, wanted) != 0 || cib_core_awaits_copy(nodes[i].core)) {
                fail_msg("'%s' against '%s', restarts %d: n%d has %s\n%s", on_n1, on_n2, restarts, i + 1, has,
                         story->str);
            }
        }
        assert_int_equal(told(keeps), kept);
        assert_int_equal(told(" keeps"), kept);
    }
}

static void who_changed_nothing_never_wins(void **state)
{
    static const char *const nothing[] = {"", "sss", "d", "ddd"}, *const something[] = {"Q", "QQ", "q", "c"};

    for (size_t i = 0; i < G_N_ELEMENTS(nothing); i++) {
        for (size_t j = 0; j < G_N_ELEMENTS(something); j++) {
            expect_winner(nothing[i], something[j], 1, false);
        }
    }
}

static void changes_with_quorum_outweigh_those_without(void **state)
{
    g_autofree char *many = g_strnfill(STAMP_MARKS + 6, 'q');

    expect_winner("Q", "q", 0, true);
    expect_winner("Q", many, 0, true);
    expect_winner("c", "qd", 0, true);
}

static void the_higher_epoch_wins_among_equals(void **state)
{
    expect_winner("Q", "QQ", 1, true);
    expect_winner("Q", "Qq", 1, true);
    expect_winner("QQ", "ddQ", 1, true);
    expect_winner("q", "qq", 1, true);
    expect_winner("", "d", 1, false);
}

static void a_higher_admin_epoch_needs_no_quorum(void **state)
{
    expect_winner("QQ", "q!", 1, true);
}

/* The controllers choose by version alone. */
static void a_copy_that_lacks_a_change_is_refused(void **state)
{
    cluster_of("12", 1);
    work_alone(0, "Q");
    work_alone(1, "dd");
    cut[0] = false;
    request(1, CIB_OP_SYNC, NULL, NULL, NULL);
    deliver();
    assert_non_null(find(0, "resources", "n1-0"));
}

static void a_malformed_stamp_is_ignored(void **state)
{
    GString *too_long = g_string_new("2 2 majority 7 1 1 1 1 f");
    g_autofree char *before = cib_core_stamp(nodes[0].core);

    for (unsigned i = 0; i <= STAMP_MARKS; i++) {
        g_string_append(too_long, " f");
    }
    const char *texts[] = {NULL,
                           "",
                           "2 2 majority 7 1 1 1 1",
                           "2 2 most 7 1 1 1 1 f",
                           "2 -2 majority 7 1 1 1 1 f",
                           "9223372036854775807 2 majority 7 1 1 1 1 f",
                           "2 2 majority 7 1 1 1 1 f g",
                           too_long->str};

    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        g_autofree char *after = NULL;

        cib_core_set_stamp(nodes[0].core, texts[i]);
        after = cib_core_stamp(nodes[0].core);
        assert_string_equal(after, before);
    }
    g_string_free(too_long, TRUE);
}

#define terms_test(function) cmocka_unit_test_setup_teardown(function, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        terms_test(most_disks_have_it_first),
        terms_test(a_term_is_promised_before_it_is_used),
        terms_test(what_is_not_written_does_not_wait),
        terms_test(slow_disks_end_in_an_error_and_so_does_a_repetition),
        terms_test(a_change_outlasts_the_loss_of_a_peer),
        terms_test(a_node_that_was_cut_off_says_so),
        terms_test(a_change_for_most_is_not_made_by_few),
        terms_test(one_of_two_goes_on),
        terms_test(one_of_two_that_was_away_says_so),
        terms_test(nodes_without_a_cib_manager_have_no_disk),
        terms_test(a_silent_member_is_no_disk_either),
        terms_test(upstream_is_not_waited_for),
        terms_test(an_earlier_release_confirms_and_gets_confirmations),
        terms_test(a_copy_without_a_stamp_counts_by_its_version),
        terms_test(a_loss_costs_one_small_message_a_node),
        terms_test(a_newcomer_gets_the_copy_and_what_overtakes_it),
        terms_test(a_newcomer_brings_its_configuration_and_the_status_stays),
        terms_test(the_status_of_the_majority_stays),
        terms_test(an_overtaken_copy_is_not_repeated_among_equals),
        terms_test(a_copy_that_does_not_come_is_asked_for_again),
        terms_test(a_later_term_beats_a_higher_epoch),
        terms_test(the_terms_of_another_cluster_do_not_count),
        terms_test(a_later_majority_has_heard_of_a_half_but_the_other_half_has_not),
        terms_test(a_half_commits_only_what_both_disks_have),
        terms_test(a_change_that_a_half_repeats_outranks_what_it_replaced),
        terms_test(an_epoch_that_begins_anew_forgets_the_old_one),
        terms_test(a_majority_without_quorum_loses_against_the_devices_choice),
        terms_test(a_file_without_a_stamp_keeps_its_epoch),
        terms_test(who_changed_nothing_never_wins),
        terms_test(changes_with_quorum_outweigh_those_without),
        terms_test(the_higher_epoch_wins_among_equals),
        terms_test(a_higher_admin_epoch_needs_no_quorum),
        terms_test(a_copy_that_lacks_a_change_is_refused),
        terms_test(a_malformed_stamp_is_ignored),
    };

    return cmocka_run_group_tests_name("cib terms", tests, NULL, NULL);
}
