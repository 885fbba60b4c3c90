/* What would the cluster do if a node failed now? A failure is written into a copy of the CIB as the
 * controller would write it, and is played to rest. A standby is planned as quorate plans it. Pure. */
#ifndef PE_REHEARSAL_H
#define PE_REHEARSAL_H

#include <stdbool.h>
#include <stddef.h>
#include <glib.h>
#include <libxml/tree.h>

#include "analysis/diagnosis/diagnosis.h"
#include "corosync/services/votequorum_forecast.h"
#include "pengine/pengine.h"

typedef struct rehearsal rehearsal_t;

enum rehearsal_quorum { REHEARSAL_COUNT_VOTES, REHEARSAL_QUORATE, REHEARSAL_INQUORATE };

/* What a running corosync reports. */
struct rehearsal_votes {
    const char *error;  /* why nothing could be read; or NULL */
    char model[64];     /* of the quorum device; empty: none is configured */
    char algorithm[64]; /* of its arbiter; empty for another model than net */
    uint32_t own_id;    /* of the node that was asked */
    struct vq_census census;
};

struct rehearsal_input {
    xmlNode *cib; /* with status; not changed; must live as long as the rehearsal */
    pe_sched *model; /* of it, unpacked and not decided, taken over; NULL: is made here */
    struct iso_now now;
    bool sanitized;               /* as pe_input.sanitized */
    enum rehearsal_quorum quorum; /* of what is left after a failure */
    const struct rehearsal_votes *votes; /* must live as long as the rehearsal; NULL: they are assumed */
    bool may_settle;              /* no running cluster's: if it records nothing, start everything first */
    void (*consult)(diagnosis_t *d, void *arg); /* for a standby, as in plan_input; or NULL */
    void *arg;
};
rehearsal_t *rehearsal_new(const struct rehearsal_input *input);
void rehearsal_free(rehearsal_t *r);

/* Whether a service that should run is down already, and the cluster is not about to start it. */
bool rehearsal_down_now(const rehearsal_t *r);

/* Nodes that may fail: members that are online, in order of their names. */
size_t rehearsal_nodes(const rehearsal_t *r);
const char *rehearsal_node(const rehearsal_t *r, size_t i);
/* The node as the cluster writes it; NULL: no such node is online. */
const char *rehearsal_find_node(const rehearsal_t *r, const char *name);
bool rehearsal_has_ticket(const rehearsal_t *r, const char *ticket);

/* What happens: some nodes fail at once, a ticket is revoked, or a node is put in standby. Names as
 * rehearsal_find_node() has them. */
struct rehearsal_failure {
    const char **nodes;
    size_t n_nodes;
    const char *ticket; /* or NULL */
    bool split;         /* the nodes are lost because the network parted them from the others, and live on */
    bool link;          /* the report names that failure by the link */
    const char **side;  /* that, as the user named the parts: some nodes on one side; none: each is alone */
    size_t n_side;
    const char *standby; /* a node, or NULL */
};
/* The nodes that cannot go on when these are parted from all others: these, unless they have the better
 * prospect of quorum. None: all nodes are parted from each other. const char *, to g_ptr_array_unref(). */
GPtrArray *rehearsal_parted(const rehearsal_t *r, const char *const *side, size_t n);
/* Whether there are two nodes, and the votes prefer neither when they are parted. */
bool rehearsal_two_equals(const rehearsal_t *r);
/* Returns a <failure> element, the caller's (crm_simulate(8) describes it). */
xmlNode *rehearse(rehearsal_t *r, const struct rehearsal_failure *failure);

#define REHEARSAL_OPEN_PLACES                                                                                \
    "The nodes named for services without stickiness are only likely, if the lost node held the "            \
    "connection to a remote or guest node"

/* A <rehearsal> element with the assumptions, the services as they run now, and the findings of what is down;
 * the caller adds failures to it with rehearsal_add(). */
xmlNode *rehearsal_report(const rehearsal_t *r);
/* Takes failure. */
void rehearsal_add(xmlNode *report, xmlNode *failure);

#endif
