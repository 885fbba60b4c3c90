/* What changes in the cluster, as server-sent events: one reader for each user, whatever the number of
 * browsers. */
#include "config.h"
#include "web/web.h"

#include <errno.h>
#include <glib-unix.h>
#include <inttypes.h>
#include <microhttpd.h>
#include <string.h>
#include <unistd.h>

#include "lib/common/log.h"

#define MAX_BEHIND (8u * 1024 * 1024) /* bytes a browser has not taken: it must start over */
#define MAX_FEED (64u * 1024 * 1024)  /* a feed's longest line */
#define BEAT_SECONDS 15               /* so that browsers that are gone are noticed */
#define AGAIN_SECONDS 2               /* a feed that ended is started again */

/* One for each user. */
struct feed {
    char *user;
    GHashTable *parts;               /* key: its line */
    GString *input, *batch;          /* not yet a line; lines until the next empty one */
    GQueue streams;                  /* struct stream */
    int fd;                          /* -1: not running */
    guint watch;
    int64_t heard;                   /* monotonic µs: its last line */
};

struct stream {
    struct feed *feed;
    struct MHD_Connection *connection;
    char *token;
    GString *waiting;
    bool suspended, over;
};

static GHashTable *feeds;            /* user: struct feed */
static int keeper;

static void feed_stop(struct feed *feed)
{
    if (feed->fd >= 0) {
        g_source_remove(feed->watch);
        close(feed->fd);
        feed->fd = -1;
    }
    g_hash_table_remove_all(feed->parts);
    g_string_truncate(feed->input, 0);
    g_string_truncate(feed->batch, 0);
}

static void wake(struct stream *stream)
{
    if (stream->suspended) {
        stream->suspended = false;
        server_resume(stream->connection);
    }
}

static void send_text(struct stream *stream, const char *text)
{
    if (stream->waiting->len + strlen(text) > MAX_BEHIND) {
        stream->over = true;
    } else {
        g_string_append(stream->waiting, text);
    }
    wake(stream);
}

/* ---- from the feed ---- */

static void take_line(struct feed *feed, char *line)
{
    char *tab = strchr(line, '\t');

    feed->heard = g_get_monotonic_time();
    if (*line == '\0') {
        g_string_append_c(feed->batch, '\n');
        for (GList *l = feed->streams.head; l != NULL; l = l->next) {
            send_text(l->data, feed->batch->str);
        }
        g_string_truncate(feed->batch, 0);
        return;
    }
    g_string_append_printf(feed->batch, "data: %s\n", line);
    if (tab == NULL) {
        g_hash_table_remove(feed->parts, line);
    } else {
        g_hash_table_replace(feed->parts, g_strndup(line, (gsize)(tab - line)), g_strdup(line));
    }
}

static void take_lines(struct feed *feed)
{
    char *begin = feed->input->str, *end;

    while ((end = strchr(begin, '\n')) != NULL) {
        *end = '\0';
        take_line(feed, begin);
        begin = end + 1;
    }
    g_string_erase(feed->input, 0, begin - feed->input->str);
}

static gboolean feed_came(gint fd, GIOCondition condition, gpointer data)
{
    struct feed *feed = data;
    char text[65536];
    ssize_t length = read(fd, text, sizeof(text));

    if (length < 0 && (errno == EAGAIN || errno == EINTR)) {
        return G_SOURCE_CONTINUE;
    }
    if (length <= 0 || feed->input->len > MAX_FEED || memchr(text, '\0', (size_t)length) != NULL) {
        log_warn("What %s sees of the cluster has ended", feed->user);
        close(fd);
        feed->fd = -1;
        return G_SOURCE_REMOVE;
    }
    g_string_append_len(feed->input, text, length);
    take_lines(feed);
    return G_SOURCE_CONTINUE;
}

static void feed_start(struct feed *feed, const char *token)
{
    feed_stop(feed);
    g_string_assign(feed->batch, "event: all\n");      /* it begins with everything */
    feed->fd = keeper_ask(keeper, (const char *[]){"run", token, "feed", NULL});
    if (feed->fd >= 0) {
        feed->watch = g_unix_fd_add(feed->fd, G_IO_IN | G_IO_HUP, feed_came, feed);
    }
}

static struct feed *feed_of(const char *user)
{
    struct feed *feed = g_hash_table_lookup(feeds, user);

    if (feed == NULL) {
        feed = g_new0(struct feed, 1);
        feed->user = g_strdup(user);
        feed->parts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
        feed->input = g_string_new(NULL);
        feed->batch = g_string_new(NULL);
        feed->fd = -1;
        g_hash_table_insert(feeds, feed->user, feed);
    }
    return feed;
}

/* ---- to the browsers ---- */

static ssize_t give(void *data, uint64_t position, char *buffer, size_t size)
{
    struct stream *stream = data;
    size_t length = MIN(size, stream->waiting->len);

    if (stream->over) {
        return MHD_CONTENT_READER_END_OF_STREAM;
    }
    if (length == 0) {
        stream->suspended = true;
        MHD_suspend_connection(stream->connection);
        return 0;
    }
    memcpy(buffer, stream->waiting->str, length);
    g_string_erase(stream->waiting, 0, (gssize)length);
    return (ssize_t)length;
}

static void stream_free(void *data)
{
    struct stream *stream = data;

    g_queue_remove(&stream->feed->streams, stream);
    if (stream->feed->streams.length == 0) {
        feed_stop(stream->feed);
    }
    g_string_free(stream->waiting, TRUE);
    g_free(stream->token);
    g_free(stream);
}

struct MHD_Response *stream_open(struct MHD_Connection *connection, const char *user, const char *token)
{
    struct stream *stream = g_new0(struct stream, 1);
    GHashTableIter all;
    const char *line;

    stream->feed = feed_of(user);
    stream->connection = connection;
    stream->token = g_strdup(token);
    stream->waiting = g_string_new(": welcome\n\n");
    if (stream->feed->fd < 0) {
        feed_start(stream->feed, token);
    }
    if (g_hash_table_size(stream->feed->parts) > 0) {
        g_string_append(stream->waiting, "event: all\n");
        g_hash_table_iter_init(&all, stream->feed->parts);
        while (g_hash_table_iter_next(&all, NULL, (gpointer *)&line)) {
            g_string_append_printf(stream->waiting, "data: %s\n", line);
        }
        g_string_append_printf(stream->waiting, "data: age\t<age ms=\"%" PRId64 "\"/>\n\n",
                               (g_get_monotonic_time() - stream->feed->heard) / 1000);
    }
    g_queue_push_tail(&stream->feed->streams, stream);
    return MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, 32768, give, stream, stream_free);
}

void streams_close(const char *token)
{
    GHashTableIter all;
    struct feed *feed;

    g_hash_table_iter_init(&all, feeds);
    while (g_hash_table_iter_next(&all, NULL, (gpointer *)&feed)) {
        for (GList *l = feed->streams.head; l != NULL; l = l->next) {
            struct stream *stream = l->data;

            if (strcmp(stream->token, token) == 0) {
                stream->over = true;
                wake(stream);
            }
        }
    }
}

static gboolean beat(gpointer unused)
{
    GHashTableIter all;
    struct feed *feed;

    g_hash_table_iter_init(&all, feeds);
    while (g_hash_table_iter_next(&all, NULL, (gpointer *)&feed)) {
        for (GList *l = feed->streams.head; l != NULL; l = l->next) {
            send_text(l->data, ": here\n\n");
        }
    }
    return G_SOURCE_CONTINUE;
}

static gboolean start_again(gpointer unused)
{
    GHashTableIter all;
    struct feed *feed;

    g_hash_table_iter_init(&all, feeds);
    while (g_hash_table_iter_next(&all, NULL, (gpointer *)&feed)) {
        if (feed->fd < 0 && feed->streams.length > 0) {
            feed_start(feed, ((struct stream *)g_queue_peek_head(&feed->streams))->token);
        }
    }
    return G_SOURCE_CONTINUE;
}

void streams_start(int keeper_socket)
{
    keeper = keeper_socket;
    feeds = g_hash_table_new(g_str_hash, g_str_equal);
    g_timeout_add_seconds(BEAT_SECONDS, beat, NULL);
    g_timeout_add_seconds(AGAIN_SECONDS, start_again, NULL);
}
