/* Metrics of this node's DRBD resources, from `drbdsetup events2 --now`, whose lines are "exists", a kind and
 * pairs KEY:VALUE. */
#include "config.h"
#include "tools/metrics/metrics.h"
#include "tools/metrics/metrics_program.h"

#include <string.h>

/* The hook that DRBD's users are told to write leaves a file here for each volume. */
#define SPLIT_BRAIN_DIR "/var/run/drbd/splitbrain"
#define SPLIT_BRAIN_FILE "drbd-split-brain-detected-"

#define GAUGE(variable, name, help)                                                                          \
    static const struct metric_family variable = {"drbd_" name, METRIC_GAUGE, help}

/* What a number of a line becomes. */
struct figure {
    const char *key;
    struct metric_family family;
};

static const struct figure of_device[] = {
    {"written", {"drbd_written", METRIC_GAUGE, "Written to DRBD, KiB."}},
    {"read", {"drbd_read", METRIC_GAUGE, "Read from DRBD, KiB."}},
    {"al-writes", {"drbd_al_writes", METRIC_GAUGE, "Writes to the activity log."}},
    {"bm-writes", {"drbd_bm_writes", METRIC_GAUGE, "Writes to the bitmap."}},
    {"upper-pending", {"drbd_upper_pending", METRIC_GAUGE, "Requests to DRBD that are not answered."}},
    {"lower-pending", {"drbd_lower_pending", METRIC_GAUGE, "DRBD's requests to the disk not answered."}},
};
static const struct figure of_peer[] = {
    {"received", {"drbd_connections_received", METRIC_GAUGE, "Received from the peer, KiB."}},
    {"sent", {"drbd_connections_sent", METRIC_GAUGE, "Sent to the peer, KiB."}},
    {"pending", {"drbd_connections_pending", METRIC_GAUGE, "Requests to the peer that are not answered."}},
    {"unacked", {"drbd_connections_unacked", METRIC_GAUGE, "The peer's requests that are not answered."}},
};

/* NULL: the line has no such key. */
static const char *get(char **words, const char *key)
{
    size_t length = strlen(key);

    for (; words != NULL && *words != NULL; words++) {
        if (strncmp(*words, key, length) == 0 && (*words)[length] == ':') {
            return *words + length + 1;
        }
    }
    return NULL;
}

static const char *text(char **words, const char *key)
{
    const char *value = get(words, key);

    return value != NULL ? value : "";
}

static char *key_of(const char *kind, char **words, const char *second)
{
    return g_strjoin(" ", kind, text(words, "name"), second != NULL ? text(words, second) : NULL, NULL);
}

/* The line of that kind about the same resource, and the same volume or peer. */
static char **related(GHashTable *lines, const char *kind, char **words, const char *second)
{
    char *key = key_of(kind, words, second), **found = g_hash_table_lookup(lines, key);

    g_free(key);
    return found;
}

static void collect_device(metrics_t *m, GHashTable *lines, char **words)
{
    GAUGE(resources, "resources", "Volumes of DRBD resources and their states; the value is always 1.");
    GAUGE(quorum, "quorum", "Whether the volume has quorum.");
    const char *name = text(words, "name"), *volume = text(words, "volume");
    char *disk = g_ascii_strdown(text(words, "disk"), -1);

    metric_set(m, &resources, 1, "disk_state", disk, "resource", name, "role",
               text(related(lines, "resource", words, NULL), "role"), "volume", volume, NULL);
    if (get(words, "quorum") != NULL) { /* DRBD 8.4 has none */
        metric_set(m, &quorum, strcmp(text(words, "quorum"), "yes") == 0, "resource", name, "volume", volume,
                   NULL);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(of_device); i++) {
        if (get(words, of_device[i].key) != NULL) {
            metric_set(m, &of_device[i].family, g_ascii_strtod(get(words, of_device[i].key), NULL),
                       "resource", name, "volume", volume, NULL);
        }
    }
    g_free(disk);
}

static void collect_peer(metrics_t *m, GHashTable *lines, char **words)
{
    GAUGE(connections, "connections", "Volumes on DRBD's peers and their states; the value is always 1.");
    GAUGE(sync, "connections_sync", "How much of the peer's volume is in sync, per cent.");
    const char *name = text(words, "name"), *volume = text(words, "volume");
    const char *peer = text(words, "peer-node-id");
    char *disk = g_ascii_strdown(text(words, "peer-disk"), -1);
    double size = g_ascii_strtod(text(related(lines, "device", words, "volume"), "size"), NULL);

    metric_set(m, &connections, 1, "peer_disk_state", disk, "peer_node_id", peer, "peer_role",
               text(related(lines, "connection", words, "peer-node-id"), "role"), "resource", name, "volume",
               volume, NULL);
    if (size > 0 && get(words, "out-of-sync") != NULL) {
        metric_set(m, &sync, 100 - 100 * g_ascii_strtod(get(words, "out-of-sync"), NULL) / size,
                   "peer_node_id", peer, "resource", name, "volume", volume, NULL);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(of_peer); i++) {
        if (get(words, of_peer[i].key) != NULL) {
            metric_set(m, &of_peer[i].family, g_ascii_strtod(get(words, of_peer[i].key), NULL),
                       "peer_node_id", peer, "resource", name, "volume", volume, NULL);
        }
    }
    g_free(disk);
}

static void collect(metrics_t *m, const char *output)
{
    GHashTable *lines = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    char **all = g_strsplit(output, "\n", -1);
    guint n = g_strv_length(all);
    char ***words = g_new0(char **, n + 1);

    for (guint i = 0; i < n; i++) {
        const char *kind;

        words[i] = g_strsplit(all[i], " ", -1);
        kind = g_strv_length(words[i]) > 2 ? words[i][1] : "";
        g_hash_table_replace(lines,
                             key_of(kind, words[i],
                                    strcmp(kind, "device") == 0       ? "volume"
                                    : strcmp(kind, "connection") == 0 ? "peer-node-id"
                                                                      : NULL),
                             words[i]);
    }
    for (guint i = 0; i < n; i++) {
        if (g_str_has_prefix(all[i], "exists device ")) {
            collect_device(m, lines, words[i]);
        } else if (g_str_has_prefix(all[i], "exists peer-device ")) {
            collect_peer(m, lines, words[i]);
        }
    }
    for (guint i = 0; i < n; i++) {
        g_strfreev(words[i]);
    }
    g_free(words);
    g_strfreev(all);
    g_hash_table_destroy(lines);
}

static void collect_split_brain(metrics_t *m)
{
    GAUGE(split_brain, "split_brain", "Volumes for which a split brain was detected; the value is always 1.");
    GDir *found = g_dir_open(SPLIT_BRAIN_DIR, 0, NULL);
    const char *file;

    while (found != NULL && (file = g_dir_read_name(found)) != NULL) {
        char *name =
            g_strdup(file + (g_str_has_prefix(file, SPLIT_BRAIN_FILE) ? strlen(SPLIT_BRAIN_FILE) : 0));
        char *dash = strrchr(name, '-');

        if (g_str_has_prefix(file, SPLIT_BRAIN_FILE) && dash != NULL) {
            *dash = '\0';
            metric_set(m, &split_brain, 1, "resource", name, "volume", dash + 1, NULL);
        }
        g_free(name);
    }
    if (found != NULL) {
        g_dir_close(found);
    }
}

void metrics_drbd(metrics_t *m)
{
    gint64 started = g_get_monotonic_time();
    char *program = g_find_program_in_path("drbdsetup"), *output;
    const char *const argv[] = {program, "events2", "--now", "--statistics", "all", NULL};

    if (program == NULL) {
        return;
    }
    output = program_output(argv);
    if (output != NULL) {
        collect(m, output);
    }
    collect_split_brain(m);
    metrics_collected(m, "drbd", started, output != NULL);
    g_free(output);
    g_free(program);
}
