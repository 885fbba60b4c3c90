/* The files of the record on this node's disk (record.h): one event a line. exchange.c decides what they
 * hold.
 *
 * A node's facts first go to a file of their own, since they are written before the node knows its
 * cluster, and must be on the disk at once. */
#include "config.h"
#include "tools/incidents/record.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/daemon/new_file.h"
#include "lib/common/text.h"

/* Marks: empty files, whose time of modification counts. */
#define COMPLETE "complete-v1"
#define UNWRITTEN "unwritten-v1"
#define AHEAD "ahead-v13"

#define FACTS "own-facts-v13"
#define LAST_FACT "own-facts-v13.taken" /* has the last line that went into the record */
#define MAX_FILE_BYTES (16L * 1024 * 1024)
#define MAX_LOADED (128UL * 1024 * 1024)

/* Of 0.12 and earlier, in the order of their writing. They are only read. */
static const char *const plain_names[] = {"events-v1.old", "events-v1",    "changes-v1.old",
                                          "changes-v1",    "facts-v8.old", "facts-v8"};

struct record {
    char *folder;
    GHashTable *dirty; /* names */
    bool failing;
    char *last_fact;      /* or NULL */
    bool has_taken_facts; /* since the last sync */
};

static long long read_mark(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    struct stat st;

    return stat(path, &st) == 0 ? (long long)st.st_mtime : 0;
}

long long record_complete_until(const char *folder)
{
    return read_mark(folder, COMPLETE);
}

long long record_unwritten(const char *folder)
{
    return read_mark(folder, UNWRITTEN);
}

static int sync_file(const char *folder, const char *name)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    return file_sync(path);
}

static int open_in(const char *folder, const char *name, int flags)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);

    return open(path, flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0600);
}

static off_t size_of(int fd)
{
    struct stat file;

    return fd >= 0 && fstat(fd, &file) == 0 ? file.st_size : 0;
}

/* Appends the file. One that is not there is empty. */
static int load(const char *folder, const char *name, GString *text)
{
    int fd = open_in(folder, name, O_RDONLY);

    if (fd < 0) {
        return errno == ENOENT ? 0 : -errno;
    }
    size_t before = text->len, size = (size_t)MIN(size_of(fd), MAX_FILE_BYTES);
    ssize_t got = pread(fd, g_string_set_size(text, before + size)->str + before, size, 0);
    int rc = got < 0 ? -errno : 0;

    g_string_truncate(text, before + (size_t)MAX(got, 0));
    close(fd);
    return rc;
}

static int later_first(gconstpointer a, gconstpointer b)
{
    return names_order(b, a);
}

/* The latest first. NULL, with errno set, on failure. */
static GPtrArray *names_in(const char *folder)
{
    DIR *dir = opendir(folder);
    struct file_name parsed;

    if (dir == NULL) {
        return NULL;
    }
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);

    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        if (file_name_parse(entry->d_name, &parsed)) {
            g_ptr_array_add(names, g_strdup(entry->d_name));
        }
    }
    closedir(dir);
    g_ptr_array_sort(names, later_first);
    return names;
}

/* Without parsing the line; -1: it has none. A value cannot contain a quotation mark. */
static long long tick_in(const char *line, size_t length)
{
    const char *name = memmem(line, length, " tick=\"", strlen(" tick=\""));

    return name != NULL ? g_ascii_strtoll(name + strlen(" tick=\""), NULL, 10) : -1;
}

/* ---- writing ---- */

record_t *record_new(const char *folder)
{
    record_t *r = g_new(record_t, 1);

    *r = (record_t){g_strdup(folder), .dirty = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL)};
    return r;
}

void record_free(record_t *r)
{
    g_hash_table_unref(r->dirty);
    g_free(r->last_fact);
    g_free(r->folder);
    g_free(r);
}

static bool went_well(record_t *r, int rc)
{
    if (rc != 0 && !r->failing) {
        g_printerr("Cannot write the record of incidents in %s: %s\n", r->folder, strerror(-rc));
    }
    r->failing = r->failing || rc != 0;
    return rc == 0;
}

static long long append(void *record, const char *name, long long size, const char *bytes, size_t length)
{
    record_t *r = record;
    int fd = open_in(r->folder, name, O_WRONLY | O_CREAT);

    if (fd < 0) {
        went_well(r, -errno);
        return size;
    }
    if (size_of(fd) == size) {
        ssize_t written = pwrite(fd, bytes, length, size);

        if (!went_well(r, written == (ssize_t)length ? 0 : written < 0 ? -errno : -ENOSPC)) {
            went_well(r, ftruncate(fd, size) < 0 ? -errno : 0);
        }
        g_hash_table_add(r->dirty, g_strdup(name));
    }
    if (size == 0) { /* a new name must outlast a power cut too */
        g_hash_table_add(r->dirty, g_strdup("."));
    }
    size = size_of(fd);
    close(fd);
    return size;
}

static bool read_piece(void *record, const char *name, long long offset, char *bytes, size_t length)
{
    int fd = open_in(((record_t *)record)->folder, name, O_RDONLY);
    bool has_all = fd >= 0 && pread(fd, bytes, length, offset) == (ssize_t)length;

    if (fd >= 0) {
        close(fd);
    }
    return has_all;
}

static void remove_file(void *record, const char *name)
{
    record_t *r = record;
    g_autofree char *path = g_build_filename(r->folder, name, NULL);

    g_hash_table_remove(r->dirty, name);
    unlink(path);
}

const struct exchange_ops record_ops = {append, read_piece, remove_file};

/* After a power cut a file may end with zeros. They are cut off, so that a peer's copy can take their
 * place. */
void record_offer(record_t *r, exchange_t *x)
{
    g_autoptr(GPtrArray) names = names_in(r->folder);
    g_autoptr(GString) text = g_string_new(NULL);

    exchange_was_ahead(x, read_mark(r->folder, AHEAD));
    for (unsigned i = 0; names != NULL && i < names->len; i++) {
        g_autofree char *path = g_build_filename(r->folder, names->pdata[i], NULL);
        size_t size = load(r->folder, names->pdata[i], g_string_truncate(text, 0)) == 0 ? text->len : 0;

        while (size > 0 && text->str[size - 1] == '\0') {
            size--;
        }
        went_well(r, size < text->len && truncate(path, (off_t)size) < 0 ? -errno : 0);
        const char *last = size > 1 ? memrchr(text->str, '\n', size - 1) : NULL;

        last = last != NULL ? last : text->str;
        exchange_found(x, names->pdata[i], (long long)size, tick_in(last, size - (size_t)(last - text->str)));
    }
}

static gboolean is_synced(gpointer name, gpointer unused, gpointer record)
{
    int rc = sync_file(((record_t *)record)->folder, name);

    return went_well(record, rc != -ENOENT ? rc : 0);
}

bool record_sync(record_t *r)
{
    g_autofree char *path = g_build_filename(r->folder, LAST_FACT, NULL);

    g_hash_table_foreach_remove(r->dirty, is_synced, r);
    if (g_hash_table_size(r->dirty) == 0 && r->has_taken_facts) {
        r->has_taken_facts = !went_well(r, file_replace(path, r->last_fact, strlen(r->last_fact), 0600));
    }
    return g_hash_table_size(r->dirty) == 0;
}

static int set_mark(const record_t *r, const char *name, long long at)
{
    struct timespec times[2] = {{.tv_sec = (time_t)at}, {.tv_sec = (time_t)at}};
    int fd = open_in(r->folder, name, O_WRONLY | O_CREAT);
    int rc = fd < 0 || futimens(fd, times) < 0 ? -errno : 0;

    if (fd >= 0) {
        close(fd);
    }
    return rc;
}

bool record_set_unwritten(record_t *r, long long at)
{
    return went_well(r, set_mark(r, UNWRITTEN, at)) && went_well(r, sync_file(r->folder, UNWRITTEN));
}

void record_set_complete(record_t *r, long long now)
{
    r->failing = !went_well(r, set_mark(r, COMPLETE, now));
}

void record_set_ahead(record_t *r, long long seconds)
{
    if (MAX(seconds, 0) != read_mark(r->folder, AHEAD)) {
        went_well(r, set_mark(r, AHEAD, MAX(seconds, 0)));
    }
}

/* ---- this node's facts ---- */

/* A line that a full disk or a power failure has cut short is ended, so that the next one is whole. */
static int append_facts(record_t *r, const char *lines)
{
    g_autofree char *path = g_build_filename(r->folder, FACTS, NULL), *old = g_strconcat(path, ".old", NULL);
    struct stat file = {};
    char last = '\n';

    if (stat(path, &file) == 0 && file.st_size + (off_t)strlen(lines) > RECORD_FACTS_BYTES &&
        rename(path, old) < 0) {
        return -errno;
    }
    int fd = open_in(r->folder, FACTS, O_RDWR | O_APPEND | O_CREAT);

    if (fd < 0) {
        return -errno;
    }
    off_t size = size_of(fd);
    g_autofree char *text =
        g_strconcat(size > 0 && pread(fd, &last, 1, size - 1) == 1 && last != '\n' ? "\n" : "", lines, NULL);
    ssize_t written = write(fd, text, strlen(text));
    int rc = written < 0                       ? -errno
             : written < (ssize_t)strlen(text) ? -ENOSPC
             : fdatasync(fd) < 0               ? -errno
                                               : 0;

    close(fd);
    return rc == 0 && size == 0 ? sync_file(r->folder, ".") : rc;
}

bool record_add_facts(record_t *r, const char *lines)
{
    r->failing = !went_well(r, append_facts(r, lines));
    return !r->failing;
}

void record_take_facts(record_t *r, void (*fn)(void *arg, xmlNode *fact), void *arg)
{
    g_autoptr(GString) text = g_string_new(NULL);

    if (r->last_fact == NULL && load(r->folder, LAST_FACT, text) == 0) {
        r->last_fact = g_strdup(text->str);
    }
    if (r->last_fact == NULL || load(r->folder, FACTS ".old", g_string_truncate(text, 0)) != 0 ||
        load(r->folder, FACTS, text) != 0) {
        return;
    }
    const char *line = text->str, *limit = text->str + text->len;
    size_t length = strlen(r->last_fact);

    for (const char *found;
         length > 0 && (found = memmem(line, (size_t)(limit - line), r->last_fact, length)) != NULL;) {
        line = found + length;
    }
    for (const char *end; (end = memchr(line, '\n', (size_t)(limit - line))) != NULL; line = end + 1) {
        XML_AUTO xmlNode *fact = xml_parse_strict(line, (size_t)(end - line), NULL);

        if (xml_is(fact, "fact")) {
            fn(arg, fact);
            g_free(r->last_fact);
            r->last_fact = g_strndup(line, (size_t)(end + 1 - line));
            r->has_taken_facts = true;
        }
    }
}

/* ---- reading ---- */

/* A last line without its end is being written, or has not arrived in full. */
static int load_lines(const char *folder, const char *name, GString *text)
{
    size_t before = text->len;

    g_string_append_printf(text, "#%s\n", name);
    size_t head = text->len;
    int rc = text->len < MAX_LOADED ? load(folder, name, text) : 0;
    const char *end = memrchr(text->str, '\n', text->len);

    g_string_truncate(text, text->len > head ? (size_t)(end + 1 - text->str) : before);
    return rc;
}

int record_load(const char *folder, GString *text)
{
    g_autoptr(GPtrArray) names = names_in(folder);
    int rc = names != NULL || errno == ENOENT ? 0 : -errno;

    for (unsigned i = 0; rc == 0 && names != NULL && i < names->len; i++) {
        rc = load_lines(folder, names->pdata[i], text);
    }
    for (size_t i = 0; rc == 0 && i < G_N_ELEMENTS(plain_names); i++) {
        rc = load_lines(folder, plain_names[i], text);
    }
    return rc;
}

struct part {
    bool is_plain;
    struct file_name name;
    const char *lines, *end;
};

static GArray *parts_of(const GString *text)
{
    GArray *parts = g_array_new(FALSE, FALSE, sizeof(struct part));
    const char *limit = text->str + text->len;

    for (const char *head = text->str, *end; (end = memchr(head, '\n', (size_t)(limit - head))) != NULL;) {
        g_autofree char *name = g_strndup(head + 1, (size_t)MAX(end - head - 1, 0));
        const char *next = memmem(end, (size_t)(limit - end), "\n#", 2);
        struct part part = {.lines = end + 1, .end = next != NULL ? next + 1 : limit};

        part.is_plain = !file_name_parse(name, &part.name);
        g_array_append_val(parts, part);
        head = part.end;
    }
    return parts;
}

static int read_lines(const char *line, const char *limit, long long horizon, event_fn fn, void *arg)
{
    int damaged = 0;

    for (const char *end; (end = memchr(line, '\n', (size_t)(limit - line))) != NULL; line = end + 1) {
        if (horizon > 0 && tick_in(line, (size_t)(end - line)) < horizon) {
            continue;
        }
        XML_AUTO xmlNode *event = xml_parse_strict(line, (size_t)(end - line), NULL);

        if (event == NULL) {
            damaged++;
        } else {
            fn(arg, event);
        }
    }
    return damaged;
}

static void add_horizon(enum series series, long long tick, event_fn fn, void *arg)
{
    XML_AUTO xmlNode *gap = xml_new("gap");

    xml_set_int(gap, "at", 0);
    xml_set_int(gap, "end", tick / 1000);
    xml_set_bool(gap, "horizon", true);
    xml_set(gap, "only", series == SERIES_CHANGES ? "changes" : NULL);
    fn(arg, gap);
}

/* The present cluster is that of the latest file of events. The oldest part of a full series is left out. */
int record_read(const GString *text, struct record_choice choice, event_fn fn, void *arg)
{
    g_autoptr(GArray) all = parts_of(text);
    const struct part *parts = (const void *)all->data, *latest = NULL;
    long long cost[SERIES_COUNT] = {}, horizon[SERIES_COUNT] = {};
    int damaged = 0;

    for (unsigned i = 0; i < all->len; i++) {
        enum series series = parts[i].name.series;
        long long whole = series_size(series) - series_size(series) / SERIES_PARTS;

        if (!parts[i].is_plain && horizon[series] == 0) {
            latest = latest == NULL && series == SERIES_EVENTS ? &parts[i] : latest;
            cost[series] += file_cost(parts[i].end - parts[i].lines);
            horizon[series] =
                cost[series] > (choice.bytes > 0 ? MIN(choice.bytes, whole) : whole) ? parts[i].name.tick : 0;
        }
    }
    for (unsigned i = 0; i < all->len; i++) {
        const struct part *p = &parts[i];
        const char *from = p->lines;

        if (p->is_plain && choice.bytes > 0 && p->end - from > choice.bytes) {
            from = (const char *)memchr(p->end - choice.bytes, '\n', (size_t)choice.bytes) + 1;
        }
        /* a fact would be an incident of its own without the events around it */
        long long since = p->is_plain ? 0
                                      : MAX(horizon[p->name.series],
                                            p->name.series == SERIES_FACTS ? horizon[SERIES_EVENTS] : 0);

        if (p->is_plain || choice.all_clusters || latest == NULL || p->name.cluster == latest->name.cluster) {
            damaged += read_lines(from, p->end, since, fn, arg);
        }
    }
    for (enum series series = SERIES_EVENTS; series <= SERIES_CHANGES; series++) {
        if (horizon[series] > 0) {
            add_horizon(series, horizon[series], fn, arg);
        }
    }
    return damaged;
}
