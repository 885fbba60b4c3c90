/* Claims: "this resource may be active, or promoted, on this node" (doc/design/claims.md).
 * claims.c has the rules; claims_table.c keeps them in memory, in the CIB and across joins. */
#ifndef PCMK_CRMD_CLAIMS_H
#define PCMK_CRMD_CLAIMS_H

#include "pacemaker/crmd/transition/transition_private.h"

struct claim {
    char *id, *rsc, *node;
    char *from; /* source of a live migration that has not ended, or NULL */
    bool promoted;
    int transition;     /* only what a later one requests can release it */
    unsigned serial;    /* among those that this controller has made; 0: another one made it */
    bool unused;        /* written ahead of an action that has not been sent */
    bool counted;       /* this DC numbers its transitions after it */
    bool in_cib;        /* set and used by claims_review() */
    bool outlasts;      /* no fencing releases it until the next decision */
    int64_t arrived_ms; /* when this DC heard that the migration has reached a lost node; or 0 */
    struct claim *next; /* of the same resource and node */
};

struct claims {
    GHashTable *places;          /* resource and node -> struct claim */
    GPtrArray *migrating;        /* the claims that have a source */
    xmlNode *update;             /* <status> with what is yet to be written, or NULL */
    unsigned made, sent, stored; /* the last serial that was made, sent to the CIB, and confirmed by it */
    bool kept;                   /* by the DC that was joined last */
    /* Ids of the claims whose release is on its way to the CIB, and the writes that are. A query or a peer
     * can still report such a claim, and must not bring it back. */
    GHashTable *releasing;
    unsigned writes;
};

/* ---- claims_table.c ---- */
struct claims *claims_new(void);
void claims_free(struct claims *claims);
struct claim *claims_at(const struct crmd *c, const char *rsc, const char *node); /* the first of a list */
GPtrArray *claims_all(const struct crmd *c); /* the array is the caller's */
/* A new claim with the resource, node, source, role and transition of another. */
struct claim *claim_make(struct crmd *c, const struct claim *like);
void claim_release(struct crmd *c, struct claim *claim, const char *why);
struct claim *claim_learn(struct crmd *c, const xmlNode *xml); /* NULL: it is released, or no claim */
void claim_add_xml(xmlNode *parent, const struct claim *claim);
void claims_write(struct crmd *c); /* all that was made or released since the last time, in one change */
void claims_release_stored(struct crmd *c, const char *node); /* also those that only the CIB has */

/* ---- claims.c ---- */
/* Bring the claims up to date with the CIB that the scheduler is about to get, and put them into it. */
void claims_review(struct crmd *c, xmlNode *cib);
void claims_graph_begins(struct crmd *c);
void claims_graph_ends(struct crmd *c);
/* False: the action has to wait until its claim is in the CIB. */
bool claims_allow(struct crmd *c, const struct te_action *action);
void claims_action_sent(struct crmd *c, const struct te_action *action);
void claims_result(struct crmd *c, const xmlNode *op, const char *node);         /* of an action of this DC */
void claims_fencing_began(struct crmd *c, const char *node, long long began_ms); /* and has succeeded */
void claims_node_fenced(struct crmd *c, const char *node);

#endif
