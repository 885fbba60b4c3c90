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

#include "pacemaker/common/config/op_result.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/transition_key.h"
#include "pacemaker/common/xml/xml.h"

struct history_entry {
    const xmlNode *xml; /* NULL: there is no such entry */
    const char *task;   /* never NULL */
    int status;         /* enum exec_status */
    int rc;             /* enum ocf_exit */
    int call_id;        /* -1: pending */
    bool recurs;
};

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

static inline struct history_entry entry_of(const xmlNode *op)
{
    const char *task = xml_get(op, "operation");

    return (struct history_entry){
        .xml = op,
        .task = task != NULL ? task : "",
        .status = entry_status(op),
        .rc = xml_int_or(op, "rc-code", OCF_UNKNOWN),
        .call_id = xml_int_or(op, "call-id", 0),
        .recurs = xml_int_or(op, "interval", 0) != 0,
    };
}

static inline bool entry_is(const struct history_entry *entry, const char *task)
{
    return same_text(entry->task, task);
}

static inline bool entry_is_failure(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);

    return result_is_failure((struct op_result){
        .is_probe = entry_is(&entry, "monitor") && !entry.recurs,
        .status = entry_shown_status(op),
        .rc = entry.rc,
        .expected = transition_key_target_rc(xml_get(op, "transition-key"), OCF_OK),
    });
}

/* A successful demotion that Quorate has recorded keeps the digests of the operation before it. */
#define ENTRY_DIGESTS_KEPT "digests-kept"

/* Entries are updated in place, so the attribute outlasts the demotion. */
static inline bool entry_keeps_digests(const xmlNode *op)
{
    return xml_get_true(op, ENTRY_DIGESTS_KEPT) && same_text(xml_get(op, "operation"), "demote") &&
           entry_status(op) == EXEC_DONE && xml_get(op, "op-digest") != NULL;
}

/* The stop that a host records when a connection ends in maintenance has its own call ID in this attribute. A
 * later result that updates the entry in place has another. */
#define ENTRY_ENDED_IN_MAINTENANCE "ended-in-maintenance"

static inline bool entry_ended_in_maintenance(const xmlNode *op)
{
    const char *call = xml_get(op, ENTRY_ENDED_IN_MAINTENANCE);

    return call != NULL && same_text(call, xml_get(op, "call-id"));
}

/* The transition that requested the operation, in the count that DCs of Quorate hand on; -1: it is of another
 * count. What crm_simulate has added comes after all. */
static inline int entry_transition(const xmlNode *op)
{
    struct transition_key key;

    if (same_text(xml_get(op, "crm-debug-origin"), "crm_simulate")) {
        return INT_MAX;
    }
    if (!transition_key_parse(xml_get(op, "transition-key"), &key) || !transition_uuid_is_marked(key.uuid)) {
        return -1;
    }
    return CLAMP(key.transition, -1, INT_MAX - 1);
}

/* Of one node, and without its clock. A new executor counts its calls anew, so transitions come first. */
static inline bool entry_is_later(const struct history_entry *entry, const struct history_entry *other)
{
    int transition = entry_transition(entry->xml), others = entry_transition(other->xml);

    if (transition >= 0 && others >= 0 && transition != others) {
        return transition > others;
    }
    return (unsigned)entry->call_id > (unsigned)other->call_id; /* a pending one comes last */
}

/* Of the operations of an <lrm_resource> that do not recur. */
static inline struct history_entry entry_latest(const xmlNode *history)
{
    struct history_entry latest = entry_of(NULL);

    xml_foreach(op, history, "lrm_rsc_op") {
        struct history_entry entry = entry_of(op);

        if (!entry.recurs && (latest.xml == NULL || entry_is_later(&entry, &latest))) {
            latest = entry;
        }
    }
    return latest;
}

enum entry_shows {
    SHOWS_NOTHING,
    SHOWS_STOPPED,  /* for certain */
    SHOWS_ACTIVE,   /* or it may be: a start that has failed or has not ended counts */
    SHOWS_PROMOTED, /* likewise */
};

/* Here the claims are stricter than the scheduler, on purpose. An agent that rejects its parameters has not
 * looked for the service, which may still run with earlier ones. Neither has one that did not answer. */
static inline bool may_overlook_service(const struct history_entry *entry)
{
    return entry->status == EXEC_DONE ? entry->rc == OCF_INVALID_PARAM : entry->status != EXEC_NOT_INSTALLED;
}

static inline enum entry_shows monitor_shows(const struct history_entry *entry)
{
    if (may_overlook_service(entry)) {
        return SHOWS_NOTHING;
    }
    if (result_says_cannot_run(entry->status, entry->rc)) {
        return SHOWS_STOPPED;
    }
    switch (rc_undegraded(entry->rc)) {
    case OCF_NOT_RUNNING: return SHOWS_STOPPED;
    case OCF_OK:
    case OCF_UNKNOWN_ERROR: return SHOWS_ACTIVE;
    case OCF_RUNNING_PROMOTED:
    case OCF_FAILED_PROMOTED: return SHOWS_PROMOTED;
    default: return SHOWS_NOTHING;
    }
}

static inline enum entry_shows entry_shows(const struct history_entry *entry)
{
    if (entry_is(entry, "monitor")) {
        return monitor_shows(entry);
    }
    if (entry_is(entry, "stop")) {
        return entry->status == EXEC_DONE && entry->rc == OCF_OK ? SHOWS_STOPPED : SHOWS_NOTHING;
    }
    if (entry_is(entry, "promote")) {
        return SHOWS_PROMOTED;
    }
    return entry_is(entry, "start") || entry_is(entry, "demote") || g_str_has_prefix(entry->task, "migrate_")
               ? SHOWS_ACTIVE
               : SHOWS_NOTHING;
}

#endif
