/* Inside of the CIB core: what its files share. */
#ifndef CIB_CORE_PRIVATE_H
#define CIB_CORE_PRIVATE_H

#include "cib/cib_core.h"
#include "cib/version.h"

/* Changes by administrators that a copy remembers. */
#define LINEAGE_MAX 64u

struct lineage {
    struct lineage_mark {
        uint64_t hash;
        bool quorate;               /* the change was made with quorum */
    } marks[LINEAGE_MAX];           /* oldest first */
    unsigned count;                 /* at least 1 */
};

struct cib_core {
    char *own_name;
    struct cib_core_ops ops;
    void *arg;
    struct cib_env *env;
    xmlNode *cib;
    id_index_t *index;              /* of cib, for cib_perform() */
    int status;                     /* 0, or why the configuration cannot be used */
    bool primary, alone, leaving;
    bool in_touch;                  /* has heard of the others, or asked one for its copy */
    bool awaits_copy;               /* ... and that one has not answered yet */
    struct cib_version asked;       /* ours when we asked */
    struct lineage lineage;
    char owed_by[256];              /* who is to send us a configuration that counts more than ours */
    uint64_t ring;                  /* number of the present one; 0 = unknown */
    uint64_t changed_in;            /* that in which most nodes last changed this configuration, likewise */
    unsigned present;               /* active peers, ourselves included */
    struct {
        bool quorate;               /* whether our part had quorum before it met the others ... */
        long long until;            /* ... which counts so long, by the monotonic clock */
        bool shared;                /* our copy has gone to all since */
    } before;
    unsigned sync_in_progress;      /* 0, or 1 + patches refused since the request for synchronisation */
    long long ping_sequence;        /* of the last ping sent, from 1 */
    bool left_out;                  /* a change that may be of the configuration, since the last copy came */
    bool compares_at_once;          /* a node has joined: no change puts that off */
    struct {
        char digest[64];            /* empty: there is nothing to compare with */
        char newer_digest[64];      /* in the spelling of Pacemaker 2.1.8 */
        struct cib_version version;
        bool quorate;
    } pinged;                       /* our copy at the last ping's place in the order of messages */
    unsigned overtaken;             /* copies of ours in a row that changes under way made too old */
};

bool core_is_me(const cib_core_t *core, const char *node);
/* What a request asks for; it points into the request. */
struct cib_change core_change_of(const struct cib_op *op, const xmlNode *request, bool privileged);
/* Unless the client wants no reply. */
void core_reply_to_client(cib_core_t *core, const xmlNode *request, const xmlNode *reply);
xmlNode *core_reply_new(const xmlNode *request, int rc, xmlNode *output);      /* output is taken */
/* The output of a reply that tells people why a change failed. */
xmlNode *core_failure_new(const xmlNode *request, const char *why);

/* Send the whole CIB to all nodes or to the request's sender. */
int core_sync(cib_core_t *core, const xmlNode *request, bool to_all);
/* Our own copy to all was executed with rc: was it too old by then? */
void core_sync_done(cib_core_t *core, const xmlNode *message, int rc);
/* A transaction of that local client has changed the document: nodes that ignore transactions get a copy. */
void core_share_transaction(cib_core_t *core, const char *client);
void core_ask_for_sync(cib_core_t *core);
/* For the others: which copy this change is meant for. */
void core_tell_epoch(const cib_core_t *core, xmlNode *request);
/* Another node's change is meant for a newer copy than ours. Without quorum, ours would only seem as new if
 * we made it, too. */
bool core_is_outdated(const cib_core_t *core, const xmlNode *message);
/* A copy was executed with rc. If it is the one that we asked for when we started, and ours is newer,
 * everybody needs that. */
void core_copy_came(cib_core_t *core, const xmlNode *message, int rc);
/* Who has just started and asks for our copy gets it, or we get his configuration. */
int core_answer(cib_core_t *core, const xmlNode *request);
xmlNode *core_ping_response(cib_core_t *core, const xmlNode *request);
/* The answer of a node to our ping. */
void core_ping_result(cib_core_t *core, const xmlNode *message);
void core_leave_out(cib_core_t *core, const xmlNode *message);      /* for our copy is outdated */
void core_compare_later(cib_core_t *core);      /* when changes have ceased */
void core_compare_if_meeting(cib_core_t *core);

/* The copy that we asked for when we started has come, and is not executed yet. True: it is not to be, for
 * the later configuration of the two has gone to all. */
bool core_settle_twins(cib_core_t *core, const xmlNode *message);
bool core_same_epoch(const struct cib_version *a, const struct cib_version *b);
char *core_configuration_digest(const xmlNode *cib);    /* NULL when it has none */

/* ---- core_lineage.c ---- */

enum verdict { VERSIONS_DECIDE, OURS_COUNTS, THEIRS_COUNTS };

void core_begin_lineage(cib_core_t *core, const xmlNode *cib);      /* whose past is not known */
void core_tell_lineage(const cib_core_t *core, xmlNode *message);
/* That request has changed the configuration. What the daemons change leaves no mark. */
void core_mark_change(cib_core_t *core, const xmlNode *request, bool quorate);
/* Our configuration against that of the message's sender. One counts, whatever its version, if it alone has
 * changes that the other lacks, or if it alone has such changes that were made with quorum. */
enum verdict core_weigh(const cib_core_t *core, const xmlNode *message);
/* The message's copy is about to replace ours, which is kept if changes may go with it. */
void core_follow_copy(cib_core_t *core, const xmlNode *message, const xmlNode *copy);

/* ---- core_ring.c ---- */

bool core_configurations_differ(const xmlNode *a, const xmlNode *b);
void core_tell_ring(const cib_core_t *core, xmlNode *message);
/* The configuration was changed, or replaced by a copy, as that message asks. */
void core_note_ring(cib_core_t *core, const xmlNode *message);
/* The message's copy is from a part without quorum, and has another configuration of our epoch: the later
 * one with its status, under the next epoch; *ours tells which. NULL when versions decide, or decide
 * right. */
xmlNode *core_later_of_twins(cib_core_t *core, const xmlNode *message, bool *ours);

/* ---- core_quorum.c ---- */

unsigned core_count_nodes(const xmlNode *cib);  /* configured cluster nodes */

/* When parts of the cluster meet, the document of either may say at once that there is quorum: this tells who
 * had it before. */
bool core_is_quorate(const cib_core_t *core);
bool core_is_meeting(const cib_core_t *core);   /* nodes have come, or left, a moment ago */
void core_quorum_init(cib_core_t *core);
void core_remember_quorum(cib_core_t *core, bool quorate);
/* After a change of the configuration: was it made with quorum? */
bool core_changed_with_quorum(cib_core_t *core);

#endif
