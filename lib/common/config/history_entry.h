/* An entry of a resource's history on a node (<lrm_rsc_op>), as the controller, the scheduler and the tools
 * read it: its result, its place among the others, and what it shows of the resource.
 *
 * Two readers have rules of their own. The scheduler sorts a history, and derives a role from all of it, as
 * upstream does (pengine/unpack), because it has to decide the same on the same input. The incident recorder
 * asks whether a service was available, so for it a failed one is down and not "perhaps active". */
#ifndef PCMK_HISTORY_ENTRY_H
#define PCMK_HISTORY_ENTRY_H

#include <glib.h>
#include <limits.h>

#include "lib/common/config/op_result.h"
#include "lib/common/task.h"
#include "lib/common/text.h"
#include "lib/common/transition_key.h"
#include "lib/common/xml/xml.h"

struct history_entry {
    const xmlNode *xml; /* NULL: there is no such entry. The texts point into it, and may be NULL. */
    const char *id;
    const char *node;      /* the cluster node that ran it, or that had the connection to the remote node */
    const char *task_text; /* for messages, and to tell an agent's own actions apart */
    enum pcmk_task task;
    uint32_t interval_ms; /* 0: it does not recur */
    enum exec_status status;
    enum ocf_exit rc;          /* any other number, too */
    enum ocf_exit expected;    /* the rc that its request expected */
    int transition;            /* that requested it, in the count that DCs of Quorate hand on; -1: of another
                                * count. What crm_simulate has added comes after all. */
    long long call_id;         /* ENTRY_NO_CALL: pending */
    long long changed;         /* last-rc-change, in seconds since the epoch; -1: unknown */
    struct transition_key key; /* its uuid is NULL if the entry has no valid key */
    bool is_damaged;           /* the two readings may differ */
};

#define ENTRY_NO_CALL (-1)

/* How a number is read that is missing or damaged. No controller writes such an entry.
 *
 *                              ENTRY_STRICT    ENTRY_AS_UPSTREAM
 *   "7x", or beyond an int     is no number    is a number
 *   op-status is missing       EXEC_UNKNOWN    EXEC_UNKNOWN
 *   op-status is no number     EXEC_UNKNOWN    EXEC_PENDING
 *   no rc-code                 OCF_UNKNOWN     OCF_NONE
 *   no call-id                 0               ENTRY_NO_CALL
 *   no transition-key          expects OCF_OK  expects OCF_NONE
 *   a negative interval        recurs          does not recur
 *
 * The rules that the scheduler shares with upstream's must read it as that does. All others read it strictly,
 * so that the scheduler and the controller agree on what releases a claim. */
enum entry_reading { ENTRY_STRICT, ENTRY_AS_UPSTREAM };

/* op may be NULL. */
struct history_entry entry_read(const xmlNode *op, enum entry_reading reading);

static inline struct history_entry entry_of(const xmlNode *op)
{
    return entry_read(op, ENTRY_STRICT);
}

/* The strict reading of an entry that was read as upstream reads it. */
static inline struct history_entry entry_strictly(const struct history_entry *entry)
{
    return entry->is_damaged ? entry_of(entry->xml) : *entry;
}

/* Whether it records that operation. The name tells an agent's own actions apart. */
static inline bool entry_is_of(const struct history_entry *entry, enum pcmk_task task, const char *name,
                               uint32_t interval_ms)
{
    return entry->task == task && entry->interval_ms == interval_ms &&
           (task != TASK_OTHER || same_text(entry->task_text, name));
}

static inline bool entry_is_probe(const struct history_entry *entry)
{
    return is_probe(entry->task, entry->interval_ms);
}

/* The resource has failed, and its on-fail applies. */
bool entry_is_failure(const struct history_entry *entry);

/* Of one node, and without its clock. */
bool entry_is_later(const struct history_entry *entry, const struct history_entry *other);

/* Of the operations of an <lrm_resource> that do not recur. */
struct history_entry entry_latest(const xmlNode *history);
/* One step of that search, which begins with entry_of(NULL). */
bool entry_replaces_latest(const struct history_entry *entry, const struct history_entry *latest);

/* An entry without a status is neither done nor pending. No controller writes one. */
static inline int entry_status(const xmlNode *op)
{
    return xml_int_or(op, "op-status", EXEC_UNKNOWN);
}

/* Upstream's tools show such an entry as complete. */
static inline int entry_shown_status(const xmlNode *op)
{
    return entry_status(op) == EXEC_UNKNOWN ? EXEC_DONE : entry_status(op);
}

/* A successful demotion that Quorate has recorded keeps the digests of the operation before it. */
#define ENTRY_DIGESTS_KEPT "digests-kept"

/* Entries are updated in place, so the attribute outlasts the demotion. */
static inline bool entry_keeps_digests(const struct history_entry *entry)
{
    return entry->task == TASK_DEMOTE && entry_strictly(entry).status == EXEC_DONE &&
           xml_get_true(entry->xml, ENTRY_DIGESTS_KEPT) && xml_get(entry->xml, "op-digest") != NULL;
}

/* The stop that a host records when a connection ends in maintenance has its own call ID in this attribute. A
 * later result that updates the entry in place has another. */
#define ENTRY_ENDED_IN_MAINTENANCE "ended-in-maintenance"

static inline bool entry_ended_in_maintenance(const xmlNode *op)
{
    const char *call = xml_get(op, ENTRY_ENDED_IN_MAINTENANCE);

    return call != NULL && same_text(call, xml_get(op, "call-id"));
}

enum entry_shows {
    SHOWS_NOTHING,
    SHOWS_STOPPED,  /* for certain */
    SHOWS_ACTIVE,   /* or it may be: a start that has failed or has not ended counts */
    SHOWS_PROMOTED, /* likewise */
};

/* SHOWS_STOPPED unless entry_may_run() by the strict rules. */
enum entry_shows entry_shows(const struct history_entry *entry);

#endif
