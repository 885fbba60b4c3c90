/* The record on a node's disk, the process that writes it, and who may read it (doc/incidents.md). */
#ifndef TOOLS_INCIDENTS_RECORD_H
#define TOOLS_INCIDENTS_RECORD_H

#include "tools/incidents/exchange.h"

#define RECORD_TICK_S 10
#define RECORD_FACTS_BYTES (256L * 1024) /* of each of the two files in which a node's facts wait */

/* ---- record.c: writing ---- */

typedef struct record record_t;

record_t *record_new(const char *folder);
void record_free(record_t *r);

/* Their argument is a record_t. */
extern const struct exchange_ops record_ops;
/* Passes each of its files to exchange_found(). */
void record_offer(record_t *r, exchange_t *x);
/* Brings what was appended to the disk. */
bool record_sync(record_t *r);
/* Until when this node's events are on the disk; 0: there is no record. */
long long record_complete_until(const char *folder);
void record_set_complete(record_t *r, long long now);
/* Keeps exchange_ahead() for the next run. */
void record_set_ahead(record_t *r, long long seconds);

/* Lines of node_fact_line(). Returns when they are on the disk, or with false. */
[[nodiscard]] bool record_add_facts(record_t *r, const char *lines);
/* Passes on the facts that it has not passed on yet. record_sync() keeps that place for the next run. */
void record_take_facts(record_t *r, void (*fn)(void *arg, xmlNode *fact), void *arg);
/* When facts last could not be written; 0: the record says so already, or none is missing. Once it has been
 * set, setting it needs no room on the disk. */
long long record_unwritten(const char *folder);
[[nodiscard]] bool record_set_unwritten(record_t *r, long long at);

/* ---- record.c: reading ---- */

/* Appends the whole lines of all files, the latest file first, each after a line "#NAME". 0 or a negative
 * errno. */
int record_load(const char *folder, GString *text);

struct record_choice {
    bool all_clusters;
    long long bytes; /* about so many of each series; 0: all */
};

/* The events in that text. Returns the number of damaged lines. */
int record_read(const GString *text, struct record_choice choice, event_fn fn, void *arg);

/* ---- access.c: the files are the recorder's alone, and it hands a copy to those who may read them ---- */

/* May the user read all of that CIB? */
bool access_granted(const xmlNode *cib, const char *user);
/* The listening socket, or a negative errno. */
int access_listen(const char *folder);
/* Answers one reader, and never waits for it. cib NULL: the permissions are unknown. */
void access_answer(int listener, const char *folder, const xmlNode *cib);
/* As record_load(). -EACCES: the ACLs say no; -ENOTCONN: nobody can tell. */
int access_ask(const char *folder, GString *text);
/* The one or the other, as this user's rights need. */
int access_load(const char *folder, GString *text);

/* ---- recorder.c ---- */

/* Records until it is told to end. 0, or a negative errno when it cannot begin. Only the node's own record
 * takes its facts, and is exchanged with the other nodes' own. */
int recorder_run(const char *folder, bool is_own);

/* ---- replay.c ---- */

/* For a node without a record: the events that the scheduler's saved inputs and the cluster still show. */
int replay_inputs(const char *folder, long long now, event_fn fn, void *arg);

#endif
