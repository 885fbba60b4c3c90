/* The files of the record, and their exchange between the recorders (doc/design/history.md, rule 2). Pure. */
#ifndef TOOLS_INCIDENTS_EXCHANGE_H
#define TOOLS_INCIDENTS_EXCHANGE_H

#include "tools/incidents/incidents.h"

/* Changes and facts have series of their own, so that they push no incident out. */
enum series : uint8_t { SERIES_EVENTS, SERIES_CHANGES, SERIES_FACTS, SERIES_COUNT };

/* SERIES-v13.TICK.CLUSTER.RUN, so the names of a series sort by age. */
struct file_name {
    enum series series;
    long long tick; /* of its first line */
    uint32_t cluster;
};

bool file_name_parse(const char *name, struct file_name *parsed);
/* A series keeps its latest files, as far as their costs fit into its size. */
long long series_size(enum series series);
long long file_cost(long long size);
/* A writer leaves its file when the later ones fill one such part of the series. So the oldest part may lack
 * the events of a file that was deleted. */
constexpr long long SERIES_PARTS = 8;

struct moment {
    long long wall_ms;
    long long steady_ms; /* since any point, and never set */
};

struct exchange_ops {
    /* Appends all of it or nothing, and only if the file has that size. Returns its size afterwards. */
    long long (*append)(void *arg, const char *name, long long size, const char *bytes, size_t length);
    bool (*read)(void *arg, const char *name, long long offset, char *bytes, size_t length);
    void (*remove)(void *arg, const char *name);
};

typedef struct exchange exchange_t;

/* run: a random number. Only the files of the cluster with that name are exchanged. */
exchange_t *exchange_new(const struct exchange_ops *ops, void *arg, const char *cluster, uint32_t node_id,
                         uint32_t run);
void exchange_free(exchange_t *x);
/* For each file on the disk, before anything else. */
void exchange_found(exchange_t *x, const char *name, long long size, long long last_tick);
/* Likewise, with the last result of exchange_ahead() before this run. */
void exchange_was_ahead(exchange_t *x, long long seconds);
/* The seconds of the tick over the wall clock. */
long long exchange_ahead(exchange_t *x, struct moment now);

/* Adds the witness and the tick to the event, and keeps it for the next flush. False: it is dropped. */
[[nodiscard]] bool exchange_record(exchange_t *x, xmlNode *event, const char *witness, struct moment now);
/* For an event that comes before any peer has said what the tick is. It gets its own in exchange_settle(). */
void exchange_defer(exchange_t *x, const xmlNode *event, const char *witness, struct moment now);
[[nodiscard]] bool exchange_settle(exchange_t *x);
/* Whether the disk now has all events of this node. */
bool exchange_flush(exchange_t *x);

/* After each change of the group. */
void exchange_see_members(exchange_t *x);
void exchange_receive(exchange_t *x, uint32_t from, const char *message, size_t length, struct moment now);
/* The next message for the group, or NULL. The caller paces the calls. */
GString *exchange_next(exchange_t *x, struct moment now);
/* Every few seconds: deletes the oldest files, and asks for what has not arrived or has been lost. */
void exchange_tick(exchange_t *x);

#endif
