/* A node's record of events: its files, the process that writes them, and who may read them
 * (doc/incidents.md). */
#ifndef TOOLS_INCIDENTS_RECORD_H
#define TOOLS_INCIDENTS_RECORD_H

#include "tools/incidents/incidents.h"

#define RECORD_TICK_S 10
/* Each series has two files of at most this size. */
#define RECORD_EVENTS_BYTES (8L * 1024 * 1024)
#define RECORD_CHANGES_BYTES (2L * 1024 * 1024)
#define RECORD_FACTS_BYTES (256L * 1024)

/* In the order of reading. */
enum record_file {
    RECORD_OLD_EVENTS,
    RECORD_EVENTS,
    RECORD_OLD_CHANGES,
    RECORD_CHANGES,
    RECORD_OLD_FACTS,
    RECORD_FACTS,
    RECORD_FILES
};

/* ---- record.c: writing ---- */

typedef struct record record_t;

record_t *record_new(const char *folder);
void record_free(record_t *r);
/* An event_fn. What cannot be written becomes part of a gap. */
void record_add(void *record, const xmlNode *event);
/* Lines of node_fact_line(). Returns when they are on the disk, or with false. */
[[nodiscard]] bool record_add_facts(record_t *r, const char *lines);
/* When facts last could not be written; 0: the record says so already, or none is missing. Once it has been
 * set, setting it needs no room on the disk. */
long long record_unwritten(const char *folder);
[[nodiscard]] bool record_set_unwritten(record_t *r, long long at);
/* Until when the record is complete; 0: there is none. */
long long record_complete_until(const char *folder);
/* Nothing has been observed since the last tick. */
void record_interrupt(record_t *r);
/* Everything up to now has been observed: ends a gap, and brings the files to the disk. */
void record_tick(record_t *r, long long now);

/* ---- record.c: reading ---- */

/* -1 for a file that is not there. On failure none is open. */
int record_open(const char *folder, int files[RECORD_FILES]);
void record_close(const int files[RECORD_FILES]);
/* All events, with the gaps before and after them. Returns the number of damaged lines, or a negative
 * errno. */
int record_read(const char *folder, const int files[RECORD_FILES], long long now, event_fn fn, void *arg);
/* Only the last bytes of each series, and without those gaps. */
void record_read_end(const int files[RECORD_FILES], off_t bytes, event_fn fn, void *arg);

/* ---- access.c: the files are the recorder's alone, and it hands them to those who may read them ---- */

/* May the user read all of that CIB? */
bool access_granted(const xmlNode *cib, const char *user);
/* The listening socket, or a negative errno. */
int access_listen(const char *folder);
/* Answers one reader, and never waits. cib NULL: the permissions are unknown. */
void access_answer(int listener, const char *folder, const xmlNode *cib);
/* As record_open(). -EACCES: the ACLs say no; -ENOTCONN: nobody can tell. */
int access_ask(const char *folder, int files[RECORD_FILES]);
/* The one or the other, as this user's rights need. */
int access_open(const char *folder, int files[RECORD_FILES]);

/* ---- recorder.c ---- */

/* Records until it is told to end. 0, or a negative errno when it cannot begin. Only one recorder of a
 * node can take its facts. */
int recorder_run(const char *folder, bool takes_facts);

/* ---- replay.c ---- */

/* For a node without a record: the events that follow from the scheduler's saved inputs and from what the
 * cluster remembers. */
int replay_inputs(const char *folder, long long now, event_fn fn, void *arg);

/* ---- relay.c: the reasons of the DC's scheduler reach all nodes (doc/design/reasons.md) ---- */

/* Connects what is not connected, and sends what had to wait. `receive` gets the <decision> of each node's
 * scheduler, perhaps in parts. `again` asks for another call, about a second later. */
void relay_tick(void (*receive)(const xmlNode *decision), void (*again)(void));

#endif
