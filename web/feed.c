/* quorate-web-feed: the judgement, and the records in the document of `crm_mon --output-as=xml`. It prints
 * them in parts, each as soon as it changes.
 *
 * A line "KEY<TAB>XML" is a part that is new or another one now, "KEY" one that is gone; an empty line ends
 * what belongs together. KEY is SECTION for a section's own attributes, SECTION/NUMBER for what is in it.
 * A service or a node is in JSON instead, as `quorate status --json` has it.
 * It reads the cluster with the rights of its user, when the CIB tells of a change, and rests ten times as
 * long as that took, up to four seconds. Ends with its reader.
 *
 * While the CIB manager and corosync answer, the part "age" comes every two seconds: for how many
 * milliseconds a change has been waiting to be read. The page takes silence for a loss. The part "record"
 * comes with it whenever the record of incidents has changed.
 *
 * With --configuration it prints the configuration once instead, without secrets. With a resource after it,
 * it prints the XML result of `crm_resource --query-xml` in that way. With --dependencies it prints what
 * the scheduler makes of the orders and colocations. */
#include "config.h"
#include "web/feed.h"

#include <errno.h>
#include <glib-unix.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "analysis/diagnosis/reader.h"
#include "cib/cib_view.h"
#include "lib/identity/written.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/output/terminal.h"
#include "lib/common/xml/xml.h"
#include "stonithd/client/stonith_client.h"
#include "tools/monitor/crm_mon.h"

#define GATHER_MS 100                /* changes come in bursts */
#define SHARE 10                     /* reading takes one part in this many of the time */
#define RING_SECONDS 2               /* corosync's links and votes are looked at this often */
#define ANSWER_SECONDS 10
#define MAX_REST_US 4000000          /* a longer pause would turn the page grey */

static struct mon_view view = {
    .sections = MON_SUMMARY | MON_OPTIONS | MON_ATTRIBUTES | MON_FAILURES | MON_FAILCOUNTS |
                MON_FENCING | MON_TICKETS | MON_BANS,
    .show = SHOW_PENDING | SHOW_INACTIVE,
};
static struct mon_data data;
static cib_t *cib;
static stonith_client_t *fencer, *fencing_events;
static GHashTable *told;             /* key: XML as last printed */
static char *ring;                   /* votes and links as last seen */
static int64_t record_size;          /* as the page last heard of it, or as it was at the start */
static guint timer;
static int64_t waiting_since;        /* monotonic µs: when the timer was set */
static int64_t rest_until;           /* monotonic µs: no reading before */

/* ---- telling ---- */

static void keep(GHashTable *parts, char *key, const xmlNode *node)
{
    const char *json = xml_is(node, "json") ? xml_get(node, "text") : NULL;

    g_hash_table_insert(parts, key, json != NULL ? g_strdup(json) : xml_text(node));
}

/* The sections' own attributes and their children, by key. */
static GHashTable *split(const xmlNode *document)
{
    GHashTable *parts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free);

    xml_foreach(section, document, NULL) {
        XML_AUTO xmlNode *alone = xml_new(xml_name(section));
        unsigned number = 0;

        xml_copy_attrs(alone, section);
        keep(parts, g_strdup(xml_name(section)), alone);
        xml_foreach(child, section, NULL) {
            if (!xml_is(child, "last_update")) {       /* of the display, not of the cluster */
                keep(parts, g_strdup_printf("%s/%u", xml_name(section), number), child);
            }
            number++;
        }
    }
    return parts;
}

static void tell(const xmlNode *document)
{
    GHashTable *parts = split(document);
    GHashTableIter all;
    const char *key, *text;
    bool any = false;

    g_hash_table_iter_init(&all, told);
    while (g_hash_table_iter_next(&all, (gpointer *)&key, NULL)) {
        if (!g_hash_table_contains(parts, key)) {
            any = printf("%s\n", key) > 0;
        }
    }
    g_hash_table_iter_init(&all, parts);
    while (g_hash_table_iter_next(&all, (gpointer *)&key, (gpointer *)&text)) {
        if (g_strcmp0(g_hash_table_lookup(told, key), text) != 0) {
            any = printf("%s\t%s\n", key, text) > 0;
        }
    }
    if (any) {
        printf("\n");
        fflush(stdout);
    }
    g_hash_table_unref(told);
    told = parts;
}

/* ---- reading ---- */

static void read_fencing(void)
{
    if (data.fencing != NULL) {
        g_ptr_array_unref(data.fencing);
        data.fencing = NULL;
    }
    data.fencing_rc = stonith_connected(fencer) ? 0 : stonith_connect(fencer, program_name(), false);
    if (data.fencing_rc == 0) {
        data.fencing_rc = stonith_history(fencer, ST_OPT_SYNC_CALL, NULL, 10, &data.fencing);
    }
    if (data.fencing_rc == 0 && data.fencing != NULL) {
        stonith_history_sort(data.fencing);
    }
}

static gboolean refresh(gpointer unused);

static void schedule(void)
{
    int64_t wait = (rest_until - g_get_monotonic_time()) / 1000;

    if (timer == 0) {
        waiting_since = g_get_monotonic_time();
        timer = g_timeout_add(wait > GATHER_MS ? (guint)wait : GATHER_MS, refresh, NULL);
    }
}

static void cib_changed(cib_t *c, const char *event, xmlNode *msg, void *arg)
{
    schedule();
}

static void fencing_changed(stonith_client_t *client, const stonith_event_t *event, void *arg)
{
    schedule();
}

static void cib_lost(cib_t *c, void *arg)
{
    cib_disconnect(c);
    schedule();
}

static int connect_cib(void)
{
    int rc = 0;

    if (!cib_connected(cib)) {
        rc = cib_connect(cib, program_name(), CIB_CHANNEL_RO);
        if (rc == 0 && data.live) {
            cib_attach(cib);
            cib_subscribe(cib, CIB_NOTIFY_DIFF, cib_changed, NULL);
        }
    }
    return rc;
}

static void watch_fencing(void)
{
    if (data.live && !stonith_connected(fencing_events) &&
        stonith_connect(fencing_events, "quorate-web-events", true) == 0) {
        stonith_subscribe(fencing_events, ST_NOTIFY_FENCE, true);
        stonith_subscribe(fencing_events, ST_NOTIFY_HISTORY, true);
    }
}

/* Constraints that crm_resource --move and --ban left: they hold until somebody clears them. */
static void print_moves(output_t *out)
{
    xmlNode *moves = out_xml_push(out, "moves", NULL);

    xml_foreach(location, xml_first(xml_first(data.cib, "configuration"), "constraints"), "rsc_location") {
        if (xml_id(location) != NULL && g_str_has_prefix(xml_id(location), "cli-") &&
            !is_hold(xml_id(location))) {
            xml_add_copy(moves, location);
        }
    }
    out_xml_pop(out);
}

static void print_state(output_t *out)
{
    int rc = connect_cib();
    bool is_partial = false;

    if (rc == 0) {
        rc = cib_query_view(cib, &data.cib, &is_partial);
    }
    out_xml(out, "connection", "state", rc == 0 ? "up" : "down", "error", rc == 0 ? NULL : pcmk_strerror(rc),
            "slow", rc == -ETIME ? "true" : NULL, NULL);
    feed_print_rights(out, data.cib, rc, is_partial);
    feed_print_zone(out);
    if (rc == 0) {
        if (data.live) {
            read_fencing();
            watch_fencing();
            feed_print_ring(out);
        }
        mon_print(out, &view, &data);
        feed_mask_node_attributes(out_xml_parent(out));
        print_moves(out);
        feed_print_judgement(out, data.cib, is_partial);
    }
    xml_free(data.cib);
    data.cib = NULL;
}

static gboolean refresh(gpointer unused)
{
    int64_t begin = g_get_monotonic_time();
    int rc;
    output_t *out = output_new("xml", "xml", "/dev/null", NULL, &rc);

    timer = 0;
    if (out != NULL) {
        out->simple_lists = true;
        print_state(out);
        tell(out_xml_parent(out));
        output_free(out);
    }
    rest_until = g_get_monotonic_time() + MIN((g_get_monotonic_time() - begin) * SHARE, MAX_REST_US);
    return G_SOURCE_REMOVE;
}

/* Links and votes tell nobody when they change; nor does a cluster that is not there yet. */
static gboolean look_at_ring(gpointer unused)
{
    int rc;
    output_t *out = output_new("xml", "xml", "/dev/null", NULL, &rc);
    char *now;

    if (out == NULL) {
        return G_SOURCE_CONTINUE;
    }
    feed_print_ring(out);
    now = xml_text(out_xml_parent(out));
    if (g_strcmp0(now, ring) != 0 || !cib_connected(cib)) {
        schedule();
    }
    free(ring);
    ring = now;
    output_free(out);
    return G_SOURCE_CONTINUE;
}

/* The recorder writes a little after the change that it records, and also what changes no CIB. */
static void tell_record(void)
{
    int64_t size = feed_record_size();

    if (size != record_size) {
        printf("record\t<record size=\"%" PRId64 "\"/>\n", size);
    }
    record_size = size;
}

/* A daemon that hangs sends no notifications. The call then blocks, and no age is printed. */
static gboolean tell_age(gpointer unused)
{
    if (data.live && cib_connected(cib) &&
        cib_call(cib, CIB_OP_NOOP, NULL, NULL, NULL, CIB_OPT_SCOPE_LOCAL, ANSWER_SECONDS, NULL) == -ETIME) {
        cib_lost(cib, NULL);
        return G_SOURCE_CONTINUE;
    }
    tell_record();
    printf("age\t<age ms=\"%" PRId64 "\"/>\n\n",
           timer != 0 ? (g_get_monotonic_time() - waiting_since) / 1000 : 0);
    fflush(stdout);
    return G_SOURCE_CONTINUE;
}

static int print_resource(const xmlNode *whole, const char *id)
{
    g_autofree char *option = g_strconcat("--resource=", id, NULL), *text = NULL;
    const char *line[] = {"crm_resource", "--query-xml", option, "--output-as=xml", NULL};
    int status = 0;

    g_spawn_sync(NULL, (char **)line, NULL, G_SPAWN_SEARCH_PATH, NULL, NULL, &text, NULL, &status, NULL);
    XML_AUTO xmlNode *result = text != NULL ? xml_parse_strict(text, strlen(text), NULL) : NULL;

    if (!WIFEXITED(status) || !feed_mask_resource(result, whole)) {
        fprintf(stderr, "Cannot read the configuration of %s\n", id);
        return CRM_EX_ERROR;
    }
    xmlElemDump(stdout, result->doc, result);
    putchar('\n');
    return WEXITSTATUS(status);
}

/* resource: NULL for all of it. */
static int print_configuration(const char *resource, bool only_dependencies)
{
    g_autofree char *text = NULL;
    XML_AUTO xmlNode *whole = NULL, *shown = NULL;
    int rc = cib_connect(cib, program_name(), CIB_CHANNEL_RO);

    if (rc == 0) {
        rc = cib_query(cib, NULL, CIB_OPT_SCOPE_LOCAL, &whole);
    }
    cib_free(cib);
    if (rc != 0) {
        fprintf(stderr, "Cannot read the configuration: %s\n", pcmk_strerror(rc));
        return pcmk_rc_to_exit(rc);
    }
    if (resource != NULL) {
        return print_resource(whole, resource);
    }
    shown = only_dependencies ? feed_dependencies(whole) : feed_configuration(whole);
    text = xml_text(shown);
    puts(text);
    return 0;
}

static gboolean reader_gone(gint fd, GIOCondition condition, gpointer loop)
{
    g_main_loop_quit(loop);
    return G_SOURCE_REMOVE;
}

int main(int argc, char **argv)
{
    GMainLoop *loop;

    written_require_at_exit(CRM_EX_IOERR);
    terminal_guard();
    process_merge_freed_memory();
    tool_log_init("quorate-web-feed", 0);
    cib = cib_new();
    if (argc >= 2 && strcmp(argv[1], "--configuration") == 0) {
        return print_configuration(argv[2], false);
    }
    if (argc == 2 && strcmp(argv[1], "--dependencies") == 0) {
        return print_configuration(NULL, true);
    }
    loop = g_main_loop_new(NULL, FALSE);
    told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free);
    cib_on_lost(cib, cib_lost, NULL);
    data.live = cib_is_daemon(cib);
    fencer = stonith_client_new(NULL, NULL);
    fencing_events = stonith_client_new(fencing_changed, NULL);
    cib_connect_briefly(cib);
    stonith_connect_briefly(fencer);
    stonith_connect_briefly(fencing_events);
    g_unix_fd_add(STDOUT_FILENO, G_IO_HUP | G_IO_ERR, reader_gone, loop);
    record_size = feed_record_size();
    refresh(NULL);
    if (data.live) {
        g_timeout_add_seconds(RING_SECONDS, look_at_ring, NULL);
    }
    g_timeout_add_seconds(RING_SECONDS, tell_age, NULL);
    g_main_loop_run(loop);

    stonith_client_free(fencer);
    stonith_client_free(fencing_events);
    cib_free(cib);
    if (data.fencing != NULL) {
        g_ptr_array_unref(data.fencing);
    }
    g_hash_table_unref(told);
    free(ring);
    g_main_loop_unref(loop);
    return 0;
}
