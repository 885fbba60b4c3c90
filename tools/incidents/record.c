/* The files of the record: one event a line, appended. A file that is full replaces the older one of its
 * series. Changes of the configuration and the node's facts have series of their own, so they push no
 * incident out. */
#include "config.h"
#include "tools/incidents/record.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/common/daemon/new_file.h"

/* Marks: empty files, whose time of modification counts. */
#define COMPLETE "complete-v1"
#define UNWRITTEN "unwritten-v1"

#define SILENT_S (3LL * RECORD_TICK_S)

/* Another format gets other names. */
static const char *const names[RECORD_FILES] = {"events-v1.old", "events-v1",    "changes-v1.old",
                                                "changes-v1",    "facts-v8.old", "facts-v8"};

struct series {
    int fd; /* -1: not open */
    enum record_file file;
    off_t size, limit;
    bool dirty;
};

struct record {
    char *folder;
    struct series events, changes, facts;
    bool interrupted, failing;
};

static char *path_of(const char *folder, enum record_file file)
{
    return g_build_filename(folder, names[file], NULL);
}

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

static xmlNode *gap_new(long long at, long long end)
{
    xmlNode *gap = xml_new("gap");

    xml_set_int(gap, "at", at);
    xml_set_int(gap, "end", end);
    return gap;
}

/* ---- writing ---- */

record_t *record_new(const char *folder)
{
    record_t *r = g_new(record_t, 1);

    *r = (record_t){g_strdup(folder), .interrupted = true};
    r->events = (struct series){-1, RECORD_EVENTS, .limit = RECORD_EVENTS_BYTES};
    r->changes = (struct series){-1, RECORD_CHANGES, .limit = RECORD_CHANGES_BYTES};
    r->facts = (struct series){-1, RECORD_FACTS, .limit = RECORD_FACTS_BYTES};
    return r;
}

static int series_sync(struct series *s)
{
    bool dirty = s->dirty && s->fd >= 0;

    s->dirty = false;
    return dirty && fdatasync(s->fd) < 0 ? -errno : 0;
}

static void series_close(struct series *s)
{
    if (s->fd >= 0) {
        series_sync(s);
        close(s->fd);
    }
    s->fd = -1;
}

void record_free(record_t *r)
{
    series_close(&r->events);
    series_close(&r->changes);
    series_close(&r->facts);
    g_free(r->folder);
    g_free(r);
}

/* A line that a full disk or a power failure has cut short is ended, so that the next one is whole. */
static int series_open(struct series *s, const char *path)
{
    char last = '\n';

    s->fd = open(path, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    s->size = s->fd >= 0 ? lseek(s->fd, 0, SEEK_END) : -1;
    if (s->size < 0 || (s->size > 0 && pread(s->fd, &last, 1, s->size - 1) < 0)) {
        return -errno;
    }
    s->size += last != '\n';
    return last == '\n' || write(s->fd, "\n", 1) == 1 ? 0 : -errno;
}

static int append(record_t *r, struct series *s, const char *line)
{
    g_autofree char *path = path_of(r->folder, s->file);
    ssize_t length = (ssize_t)strlen(line);
    int rc = s->fd < 0 ? series_open(s, path) : 0;

    if (rc == 0 && s->size + length > s->limit) {
        g_autofree char *old = path_of(r->folder, s->file - 1);

        series_close(s);
        rc = rename(path, old) < 0 ? -errno : series_open(s, path);
    }
    if (rc == 0 && s->size == 0) { /* a new name must outlast a power cut too */
        (void)sync_file(r->folder, ".");
    }
    if (rc == 0) {
        ssize_t written = write(s->fd, line, (size_t)length);

        rc = written == length ? 0 : written < 0 ? -errno : -ENOSPC;
        s->size += length;
        s->dirty = true;
    }
    if (rc != 0) {
        series_close(s);
    }
    return rc;
}

static bool went_well(record_t *r, int rc)
{
    if (rc != 0 && !r->failing) {
        g_printerr("Cannot write the record of incidents in %s: %s\n", r->folder, strerror(-rc));
    }
    r->failing = r->failing || rc != 0;
    r->interrupted = r->interrupted || rc != 0;
    return rc == 0;
}

static bool write_event(record_t *r, const xmlNode *event)
{
    xmlBuffer *line = xmlBufferCreate();
    int rc = -ENOMEM;

    if (line != NULL && xmlNodeDump(line, event->doc, (xmlNode *)event, 0, 0) > 0 &&
        xmlBufferCCat(line, "\n") == 0) {
        rc = append(r, xml_is(event, "change") ? &r->changes : &r->events,
                    (const char *)xmlBufferContent(line));
    }
    xmlBufferFree(line);
    return went_well(r, rc);
}

/* A node that has just fenced another may be the next to lose its power, as is one whose stop has failed. */
void record_add(void *record, const xmlNode *event)
{
    record_t *r = record;
    bool is_failed_stop = xml_is(event, "failed") && g_strcmp0(xml_get(event, "task"), "stop") == 0;

    if (write_event(r, event) && (xml_is(event, "fencing") || xml_is(event, "lost") || is_failed_stop)) {
        went_well(r, series_sync(&r->events));
    }
}

bool record_add_facts(record_t *r, const char *lines)
{
    bool written = went_well(r, append(r, &r->facts, lines)) && went_well(r, series_sync(&r->facts));

    r->failing = !written;
    return written;
}

void record_interrupt(record_t *r)
{
    r->interrupted = true;
}

static int set_mark(const record_t *r, const char *name, long long at)
{
    g_autofree char *path = g_build_filename(r->folder, name, NULL);
    struct timespec times[2] = {{.tv_sec = (time_t)at}, {.tv_sec = (time_t)at}};
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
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

/* The mark moves only when all before it is on the disk. Any gap begins there. */
void record_tick(record_t *r, long long now)
{
    if (r->interrupted) {
        XML_AUTO xmlNode *gap = gap_new(record_complete_until(r->folder), now);

        if (!write_event(r, gap)) {
            return;
        }
        r->interrupted = false;
    }
    if (went_well(r, series_sync(&r->events)) && went_well(r, series_sync(&r->changes)) &&
        went_well(r, set_mark(r, COMPLETE, now))) {
        r->failing = false;
    }
}

/* ---- reading ---- */

void record_close(const int files[RECORD_FILES])
{
    for (int i = 0; i < RECORD_FILES; i++) {
        if (files[i] >= 0) {
            close(files[i]);
        }
    }
}

int record_open(const char *folder, int files[RECORD_FILES])
{
    int rc = 0;

    for (int i = 0; i < RECORD_FILES; i++) {
        g_autofree char *path = path_of(folder, i);

        files[i] = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
        rc = files[i] < 0 && errno != ENOENT ? -errno : rc;
    }
    if (rc != 0) {
        record_close(files);
    }
    return rc;
}

/* From the first line that begins at or after that offset. */
static int read_file(int fd, off_t from, event_fn fn, void *arg)
{
    g_autofree char *text = g_try_malloc(RECORD_EVENTS_BYTES);
    ssize_t size = text != NULL ? pread(fd, text, RECORD_EVENTS_BYTES, MAX(from - 1, 0)) : -1;
    int damaged = 0;

    if (size < 0) {
        return -errno;
    }
    /* a last line without its end is being written */
    for (const char *line = text, *end; (end = memchr(line, '\n', text + size - line)) != NULL;
         line = end + 1) {
        if (line == text && from > 0) {
            continue;
        }
        XML_AUTO xmlNode *event = xml_parse_strict(line, end - line, NULL);

        if (event == NULL) {
            damaged++;
        } else {
            fn(arg, event);
        }
    }
    return damaged;
}

struct reader {
    event_fn fn;
    void *arg;
    long long first;
};

static void pass_on(void *arg, const xmlNode *event)
{
    struct reader *reader = arg;

    reader->first = reader->first != 0 ? reader->first : event_number(event, "at");
    reader->fn(reader->arg, event);
}

int record_read(const char *folder, const int files[RECORD_FILES], long long now, event_fn fn, void *arg)
{
    long long until = record_complete_until(folder);
    int damaged = 0;

    for (int i = 0; i < RECORD_FILES; i++) {
        struct reader reader = {fn, arg, 0};
        int rc = files[i] >= 0 ? read_file(files[i], 0, pass_on, &reader) : 0;

        if (rc < 0) {
            return rc;
        }
        damaged += rc;
        if (reader.first > 0 && (i == RECORD_OLD_EVENTS || i == RECORD_OLD_CHANGES)) {
            XML_AUTO xmlNode *dropped = gap_new(0, reader.first);

            xml_set(dropped, "only", i == RECORD_OLD_CHANGES ? "changes" : NULL);
            fn(arg, dropped);
        }
    }
    if (now - until > SILENT_S) {
        XML_AUTO xmlNode *gap = gap_new(until, now);

        xml_set_bool(gap, "open", true);
        fn(arg, gap);
    }
    return damaged;
}

static off_t size_of(int fd)
{
    struct stat file;

    return fd >= 0 && fstat(fd, &file) == 0 ? file.st_size : 0;
}

void record_read_end(const int files[RECORD_FILES], off_t bytes, event_fn fn, void *arg)
{
    for (int i = 0; i < RECORD_FILES; i++) {
        bool is_old = i == RECORD_OLD_EVENTS || i == RECORD_OLD_CHANGES || i == RECORD_OLD_FACTS;
        off_t wanted = bytes - (is_old ? size_of(files[i + 1]) : 0);

        if (files[i] >= 0 && wanted > 0) {
            (void)read_file(files[i], MAX(size_of(files[i]) - wanted, 0), fn, arg);
        }
    }
}
