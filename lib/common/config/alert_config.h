/* The alerts of the CIB: which of an administrator's agents hear of what (controller.md §7). Pure. */
#ifndef PCMK_ALERT_CONFIG_H
#define PCMK_ALERT_CONFIG_H

#include <stdbool.h>
#include <glib.h>
#include <libxml/tree.h>

#include "lib/common/iso8601.h"

#define ALERTS_MAX 1000u

/* What agents can be told; without a selection they hear of the first three. Upstream's schema cannot select
 * the last, so the meta-attribute service-alerts asks for it. */
enum alert_kind {
    ALERT_NODE = 1,
    ALERT_FENCING = 2,
    ALERT_RESOURCE = 4,
    ALERT_ATTRIBUTE = 8,
    ALERT_SERVICE = 16,
};

/* An agent, or one of its recipients. */
struct alert {
    char *id, *path;
    char *recipient;    /* or NULL; a secret */
    char *recipient_id; /* of the recipient's element, or else the alert's */
    char *format;       /* of time stamps */
    unsigned timeout_ms;
    unsigned delay_ms;       /* for which a service must have been down */
    unsigned kinds;          /* enum alert_kind, together */
    char **attributes;       /* names of those it hears of, NULL = all */
    GHashTable *environment; /* char * -> char *, as configured */
};

/* Of an <alerts> element (NULL: none): list of struct alert, freed by g_ptr_array_unref(). now: for
 * rules. Disabled alerts and recipients are left out. */
GPtrArray *alerts_parse(const xmlNode *alerts, struct iso_now now);
bool alert_wants_attribute(const struct alert *alert, const char *attribute);
const struct alert *alert_for_recipient(const GPtrArray *alerts, const char *recipient_id); /* or NULL */

/* ---- what agents are told: each value under the two names that they know ---- */

struct alert_time {
    const char *text; /* in the alert's format */
    long long epoch;
    int usec;
};

/* char * -> char *: what every alert tells. Details come next, and then what is configured. */
GHashTable *alert_values_new(const struct alert *alert, const char *kind, const struct alert_time *when);
void alert_put(GHashTable *values, const char *name, const char *value); /* NULL: empty */
void alert_put_int(GHashTable *values, const char *name, long long value);
void alert_put_all(GHashTable *values, GHashTable *more); /* as they are named; present values win */

#endif
