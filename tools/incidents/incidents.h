/* The events of the history, and the list that is made of them (doc/design/history.md). Pure.
 *
 * A witness writes an event as an XML element with the attribute "at", in epoch seconds. The list reads it
 * once into a structure (event.h), and makes words only for its report (*_words.c).
 *
 * In this directory a fact is what a node saw of itself or its ring (lib/facts/facts.h), and a decision is
 * one run of the scheduler. */
#ifndef TOOLS_INCIDENTS_H
#define TOOLS_INCIDENTS_H

#include <glib.h>
#include <stdint.h>

#include "lib/common/xml/xml.h"

#define EVENT_NUMBER_MAX (1LL << 40) /* keeps sums of times from overflowing */
#define PROMPT_S 2                   /* for a fencing */

/* The event stays the caller's. */
typedef void (*event_fn)(void *arg, const xmlNode *event);

enum role : uint8_t { STOPPED, STARTED, PROMOTED };

/* ---- changes.c ---- */

/* <change> with a <part> for each difference from the configuration `before` to that of the CIB, without
 * secrets (declared: see secrets.h); NULL: there is none worth a record. */
xmlNode *change_event(const xmlNode *before, const xmlNode *cib, GHashTable *declared, long long now);
/* The ids of a configuration's primitives and bundles, which it keeps; and whether a resource of the status
 * belongs to one of them. */
GHashTable *configured_resources(const xmlNode *configuration);
bool is_configured(GHashTable *ids, const char *resource);
/* Sets an attribute to a text from outside, cut short and without control characters. NULL sets nothing. */
void event_set_text(xmlNode *event, const char *name, const char *text);
void event_set_long_text(xmlNode *event, const char *name, const char *text, unsigned characters);
/* "a, b and c"; of many, the first few and their number. To g_free(). */
char *names_text(const GPtrArray *names);
/* For sorting an array of texts. */
int names_order(gconstpointer a, gconstpointer b);

/* The operations with which a resource leaves a node or a role. */
static inline bool is_departing_task(const char *task)
{
    return g_strcmp0(task, "stop") == 0 || g_strcmp0(task, "demote") == 0 ||
           g_strcmp0(task, "migrate_to") == 0;
}

static inline long long event_number(const xmlNode *event, const char *name)
{
    long long value = 0;

    return xml_get_int(event, name, &value) == 0 ? CLAMP(value, -1, EVENT_NUMBER_MAX) : 0;
}

static inline void set_if_true(xmlNode *xml, const char *name, bool value)
{
    xml_set(xml, name, value ? "true" : NULL);
}

static inline void set_if_positive(xmlNode *xml, const char *name, long long value)
{
    if (value > 0) {
        xml_set_int(xml, name, value);
    }
}

/* Of two times, where 0 is none. */
static inline long long earliest(long long a, long long b)
{
    return a > 0 && b > 0 ? MIN(a, b) : MAX(a, b);
}

/* It is listed with both times, because nobody has observed the reset between them. */
static inline bool is_slow_fencing(long long asked, long long ended)
{
    return asked > 0 && ended > asked + PROMPT_S;
}

static inline const char *or_unknown(const char *text)
{
    return text != NULL ? text : "(unknown)";
}

/* ---- list.c: the events of all witnesses become entries ---- */

typedef struct incident_list incident_list_t;

/* Writes "DATE TIME", as tool_time_text() does. */
typedef const char *(*time_text_fn)(long long epoch, char out[48]);

incident_list_t *incident_list_new(time_text_fn time_text);
void incident_list_free(incident_list_t *list);
/* An event_fn. */
void incident_list_add(void *list, const xmlNode *line);
/* Once, after the last event: orders and joins them. */
void incident_list_finish(incident_list_t *list);
/* How many lines it has left out as damaged. */
unsigned incident_list_damaged(const incident_list_t *list);
/* Whether an event names one of these resources. */
bool incident_list_names(const incident_list_t *list, GHashTable *resources);
/* When the record of the present cluster begins, if it has another one before that; else 0. */
long long incident_list_cluster_begin(const incident_list_t *list);
/* Leaves out what is older, and says so. */
void incident_list_begin_at(incident_list_t *list, long long begin);

/* A routine change has only promotion scores and the records of a roll. */
enum item_kind { ITEM_INCIDENT, ITEM_ACTIVITY, ITEM_CHANGE, ITEM_ROUTINE, ITEM_GAP, ITEM_KINDS };

struct incident_filter {
    long long from, to; /* what ended between the two times, or reaches into them */
    unsigned limit;     /* of each kind */
    bool hidden[ITEM_KINDS];
    bool pages;            /* the report ends where a kind exceeds its limit */
    unsigned skip;         /* the latest items, which earlier pages have */
    bool all_parts;        /* of each change */
    GHashTable *resources; /* what concerns these ids, whose values are their elements or NULL; NULL: all */
};

/* <incidents>, the caller's, with the latest entry first. */
xmlNode *incident_list_report(const incident_list_t *list, const struct incident_filter *filter);

/* ---- subject.c ---- */

struct incident_subject {
    const char *name;
    GHashTable *resources; /* its primitives' ids, with no value if only failures count; NULL: a node */
};

/* <history>, the caller's: the latest entries about it, each followed by the change of the configuration just
 * before it, and <lately> if it has gone down or failed more than once within a day. The entry that says why
 * a node went has the attribute "departure". */
xmlNode *incident_list_about(const incident_list_t *list, const struct incident_subject *subject,
                             long long now);

#endif
