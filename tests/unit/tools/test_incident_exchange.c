/* The exchange of the record between recorders, on real folders: a catch-up, cut files, a full disk, a wrong
 * clock, the bounds, and messages that are none. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <glib/gstdio.h>
#include <unistd.h>

#include "tools/incidents/record.h"

constexpr unsigned NODES = 3;

static struct peer {
    char *folder;
    record_t *record;
    exchange_t *exchange; /* NULL: it is down */
    bool is_full;
    long long clock_error_ms;
} peers[NODES];
static long long now_ms;
static unsigned runs;
static size_t largest_message;

static long long append(void *peer, const char *name, long long size, const char *bytes, size_t length)
{
    const struct peer *p = peer;

    return p->is_full ? size : record_ops.append(p->record, name, size, bytes, length);
}

static bool read_piece(void *peer, const char *name, long long offset, char *bytes, size_t length)
{
    return record_ops.read(((struct peer *)peer)->record, name, offset, bytes, length);
}

static void remove_file(void *peer, const char *name)
{
    record_ops.remove(((struct peer *)peer)->record, name);
}

static struct moment moment_of(unsigned node)
{
    return (struct moment){1'700'000'000'000 + now_ms + peers[node].clock_error_ms, now_ms};
}

static void start(unsigned node, const char *cluster)
{
    static const struct exchange_ops ops = {append, read_piece, remove_file};

    peers[node].exchange = exchange_new(&ops, &peers[node], cluster, node + 1, ++runs);
    record_offer(peers[node].record, peers[node].exchange);
    for (unsigned i = 0; i < NODES; i++) {
        if (peers[i].exchange != nullptr) {
            exchange_see_members(peers[i].exchange);
        }
    }
}

static void stop_node(unsigned node)
{
    g_clear_pointer(&peers[node].exchange, exchange_free);
}

/* Until no recorder has more to say. Returns the number of messages. */
static unsigned talk(void)
{
    unsigned messages = 0;

    for (unsigned quiet = 0, from = 0; quiet < NODES; from = (from + 1) % NODES) {
        exchange_t *x = peers[from].exchange;
        g_autoptr(GString) message = x != nullptr ? exchange_next(x, moment_of(from)) : nullptr;

        quiet = message != nullptr ? 0 : quiet + 1;
        messages += message != nullptr;
        assert_true(messages < 100'000);
        for (unsigned to = 0; message != nullptr && to < NODES; to++) {
            largest_message = MAX(largest_message, message->len);
            if (peers[to].exchange != nullptr) {
                exchange_receive(peers[to].exchange, from + 1, message->str, message->len, moment_of(to));
            }
        }
    }
    return messages;
}

static void tick(void)
{
    for (unsigned i = 0; i < NODES; i++) {
        if (peers[i].exchange != nullptr) {
            exchange_flush(peers[i].exchange);
            exchange_tick(peers[i].exchange);
        }
    }
    talk();
}

static bool record(unsigned node, const char *kind, size_t bytes)
{
    XML_AUTO xmlNode *event = xml_new(kind);
    g_autofree char *filling = g_strnfill(bytes, 'x');

    now_ms += 1000;
    xml_set_int(event, "at", moment_of(node).wall_ms / 1000);
    xml_set(event, "filling", filling);
    bool is_kept = exchange_record(peers[node].exchange, event, "w", moment_of(node));

    exchange_flush(peers[node].exchange);
    return is_kept;
}

static GString *text_of(unsigned node)
{
    GString *text = g_string_new(nullptr);

    assert_int_equal(record_load(peers[node].folder, text), 0);
    return text;
}

static void keep(void *events, const xmlNode *event)
{
    xml_add_copy(events, event);
}

static xmlNode *events_of(unsigned node)
{
    g_autoptr(GString) text = text_of(node);
    xmlNode *events = xml_new("events");

    assert_int_equal(record_read(text, (struct record_choice){}, keep, events), 0);
    return events;
}

static void expect_all_have(unsigned count)
{
    g_autoptr(GString) first = text_of(0);
    XML_AUTO xmlNode *events = events_of(0);

    assert_int_equal(xmlChildElementCount(events), count);
    for (unsigned i = 1; i < NODES; i++) {
        g_autoptr(GString) text = text_of(i);

        assert_true(g_string_equal(first, text));
    }
}

static void each_file(unsigned node, void (*fn)(const char *path))
{
    g_autoptr(GDir) dir = g_dir_open(peers[node].folder, 0, nullptr);

    for (const char *name; (name = g_dir_read_name(dir)) != nullptr;) {
        g_autofree char *path = g_build_filename(peers[node].folder, name, nullptr);

        fn(path);
    }
}

static void delete(const char *path)
{
    g_unlink(path);
}

static int set_up(void **state)
{
    largest_message = 0;
    for (unsigned i = 0; i < NODES; i++) {
        peers[i] = (struct peer){.folder = g_dir_make_tmp("exchange-XXXXXX", nullptr)};
        peers[i].record = record_new(peers[i].folder);
        start(i, "site");
    }
    talk();
    return 0;
}

static int tear_down(void **state)
{
    for (unsigned i = 0; i < NODES; i++) {
        stop_node(i);
        record_free(peers[i].record);
        each_file(i, delete);
        g_rmdir(peers[i].folder);
        g_free(peers[i].folder);
    }
    return 0;
}

static void a_node_that_returns_gets_what_it_has_missed_also_of_a_node_that_has_gone(void **state)
{
    stop_node(0);
    for (int i = 0; i < 300; i++) {
        record(1 + i % 2, i % 7 == 0 ? "change" : "done", 5000);
    }
    talk();
    stop_node(2);
    start(0, "site");
    talk();
    expect_all_have(300);
    assert_true(largest_message < 33 * 1024);
    tick();
    assert_int_equal(talk(), 0);
}

static void cut_and_fill_with_zeros(const char *path)
{
    assert_int_equal(truncate(path, 150), 0);
    assert_int_equal(truncate(path, 4096), 0);
}

static void a_node_gets_back_what_a_power_cut_has_taken(void **state)
{
    for (int i = 0; i < 6; i++) {
        record(i % 2, "done", 50);
    }
    talk();
    stop_node(0);
    each_file(0, cut_and_fill_with_zeros);
    start(0, "site");
    record(0, "done", 1);
    talk();
    expect_all_have(7);
}

static void a_full_disk_loses_nothing(void **state)
{
    peers[0].is_full = true;
    record(0, "done", 1);
    record(1, "done", 1);
    talk();
    tick();
    XML_AUTO xmlNode *elsewhere = events_of(2);

    assert_int_equal(xmlChildElementCount(elsewhere), 2);
    peers[0].is_full = false;
    tick();
    expect_all_have(2);
}

static void a_disk_that_stays_full_takes_bounded_memory(void **state)
{
    unsigned kept = 0;

    peers[0].is_full = true;
    for (int i = 0; i < 10; i++) {
        kept += record(0, "done", 1'000'000);
    }
    assert_int_equal(kept, 4);
}

static void deleted_files_come_back(void **state)
{
    record(0, "done", 1);
    talk();
    each_file(0, delete);
    record(0, "done", 1);
    record(0, "done", 1);
    stop_node(2);
    talk();
    start(2, "site");
    talk();
    expect_all_have(3);
}

static void a_wrong_clock_changes_no_order(void **state)
{
    static const char *const kinds[] = {"first", "second", "third", "fourth"};
    long long last = 0;

    for (unsigned i = 0; i < G_N_ELEMENTS(kinds); i++) {
        peers[i % NODES].clock_error_ms = (i % 2 == 0 ? 1 : -1) * 86'400'000LL;
        record(i % NODES, kinds[i], 1);
        talk();
    }
    XML_AUTO xmlNode *events = events_of(0);

    for (unsigned i = 0; i < G_N_ELEMENTS(kinds); i++) {
        long long tick = 0;

        assert_int_equal(xml_get_int(xml_first(events, kinds[i]), "tick", &tick), 0);
        assert_true(tick > last);
        last = tick;
    }
    assert_int_equal(xml_int_or(xml_first(events, "second"), "ahead", 0), 86'400);
}

static void deleted_files_come_back_without_a_restart(void **state)
{
    record(0, "done", 1);
    record(1, "done", 1);
    talk();
    each_file(0, delete);
    tick();
    expect_all_have(2);
    record(0, "done", 1);
    talk();
    expect_all_have(3);
}

static long long ms_between(const char *first, const char *second)
{
    XML_AUTO xmlNode *events = events_of(0);
    long long begin = 0, end = 0;

    assert_int_equal(xml_get_int(xml_first(events, first), "tick", &begin), 0);
    assert_int_equal(xml_get_int(xml_first(events, second), "tick", &end), 0);
    return end - begin;
}

static void a_node_whose_clock_is_behind_returns_after_its_loss(void **state)
{
    XML_AUTO xmlNode *begin = xml_new("begin");

    stop_node(0);
    record(1, "lost", 1);
    now_ms += 60'000;
    peers[0].clock_error_ms = -3'600'000;
    start(0, "site");
    exchange_defer(peers[0].exchange, begin, "w", moment_of(0));
    assert_false(exchange_flush(peers[0].exchange));
    now_ms += 1000;
    talk();
    assert_true(exchange_settle(peers[0].exchange));
    tick();
    assert_int_equal(ms_between("lost", "begin"), 60'000);
}

static void time_passes_in_a_stop_after_a_clock_was_ahead(void **state)
{
    peers[1].clock_error_ms = 86'400'000;
    stop_node(1);
    start(1, "site");
    talk();
    record(0, "left", 1);
    record_set_ahead(peers[0].record, exchange_ahead(peers[0].exchange, moment_of(0)));
    for (unsigned i = 0; i < NODES; i++) {
        stop_node(i);
    }
    now_ms += 59'000;
    start(0, "site");
    record(0, "begin", 1);
    assert_int_equal(ms_between("left", "begin"), 60'000);
}

static void all_nodes_delete_the_same_and_changes_push_no_incident_out(void **state)
{
    record(2, "lost", 1);
    record(2, "change", 1);
    for (int i = 0; i < 120; i++) {
        record(i % 2, "change", 100'000);
        talk();
        tick();
    }
    record(2, "change", 7);
    talk();
    tick();
    g_autoptr(GString) text = text_of(0);
    XML_AUTO xmlNode *events = events_of(0);

    assert_true((long long)text->len <= series_size(SERIES_CHANGES));
    assert_non_null(xml_first(events, "lost"));
    assert_non_null(xml_find(events, "change", "filling", "xxxxxxx"));
    assert_non_null(xml_find(events, "gap", "only", "changes"));
    expect_all_have((unsigned)xmlChildElementCount(events));
}

static void another_clusters_files_stay_on_their_node(void **state)
{
    stop_node(0);
    start(0, "earlier");
    record(0, "lost", 1);
    talk();
    stop_node(0);
    start(0, "site");
    record(1, "done", 1);
    talk();
    for (unsigned i = 0; i < NODES; i++) {
        XML_AUTO xmlNode *events = events_of(i);
        g_autoptr(GString) text = text_of(i);

        assert_null(xml_first(events, "lost"));
        assert_int_equal(strstr(text->str, "<lost") != nullptr, i == 0);
    }
}

static void a_message_that_is_none_writes_nothing(void **state)
{
    g_autofree char *name = g_strdup_printf("events-v13.%015d.%08x.%08x", 1, g_str_hash("site"), 9);
    static const char *const forms[] = {"",
                                        "\n",
                                        "have\n",
                                        "have -1\nx",
                                        "have 1\nNAME\nNAME -4\n",
                                        "data ../NAME 0 5 1\n<a/>\n",
                                        "data NAME/x 0 5 1\n<a/>\n",
                                        "data NAME -5 5 1\n<a/>\n",
                                        "data NAME 7 12 1\n<a/>\n",
                                        "data NAME 0 2 1\n<a/>\n",
                                        "data NAME 0 99999999999999999999 1\n<a/>\n",
                                        "want NAME -1 1 1\n",
                                        "data NAME 0 5 99999999999999999999\n<a/>\n",
                                        "want NAME 0 1 1\n",
                                        "data NAME 0 5 1 1 1\n<a/>\n"};

    for (size_t i = 0; i < G_N_ELEMENTS(forms); i++) {
        g_autoptr(GString) message = g_string_new(forms[i]);

        g_string_replace(message, "NAME", name, 0);
        exchange_receive(peers[0].exchange, 2, message->str, message->len, moment_of(0));
        tick();
    }
    expect_all_have(0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_node_that_returns_gets_what_it_has_missed_also_of_a_node_that_has_gone),
        TEST(a_node_gets_back_what_a_power_cut_has_taken),
        TEST(a_full_disk_loses_nothing),
        TEST(a_disk_that_stays_full_takes_bounded_memory),
        TEST(deleted_files_come_back),
        TEST(a_wrong_clock_changes_no_order),
        TEST(deleted_files_come_back_without_a_restart),
        TEST(a_node_whose_clock_is_behind_returns_after_its_loss),
        TEST(time_passes_in_a_stop_after_a_clock_was_ahead),
        TEST(all_nodes_delete_the_same_and_changes_push_no_incident_out),
        TEST(another_clusters_files_stay_on_their_node),
        TEST(a_message_that_is_none_writes_nothing),
    };

    cmocka_set_message_output(CM_OUTPUT_TAP);
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
