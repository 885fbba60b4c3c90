/* Inside of the CIB core: what its files share. */
#ifndef CIB_CORE_PRIVATE_H
#define CIB_CORE_PRIVATE_H

#include <glib.h>
#include "cib/replication/cib_core.h"
#include "cib/replication/stamp.h"
#include "cib/document/version.h"

/* What a CIB manager is known to speak. */
enum dialect {
    DIALECT_UNKNOWN, /* it has sent nothing yet */
    DIALECT_PLAIN,   /* upstream */
    DIALECT_STAMPS,
};

/* A CIB manager in the process group. */
struct member {
    char *name;
    enum dialect dialect;
    unsigned votes;
    bool keeps_comments; /* in what is created, if the request says so; known from its offer */

    bool in_term;    /* it has made an offer in the last exchange */
    long long saved; /* the last step of the term that is on its disk, or -1 */
    bool behind;     /* its disk has failed or has been waited for in vain, and has not caught up since */
};

/* The state of the copy when a write began. */
struct write {
    uint64_t number;
    bool in_term;
    uint64_t term, mark;
    long long step;
};

enum phase {
    PHASE_OUT,        /* this manager has no part in the present term */
    PHASE_COLLECTING, /* offers */
    PHASE_COPYING,    /* the winner's copy is on its way here; other messages wait */
    PHASE_SETTLED,
};

struct exchange {
    enum phase phase;
    GPtrArray *members; /* struct member: those whose names are known, this one included */
    GArray *offers;     /* struct offer, in the order of delivery; their names are the members' */
    struct verdict verdict;
    unsigned total;            /* votes of all configured nodes */
    long long step, committed; /* the last step of the term, and the last one that was a commit */
    bool commit_under_way;     /* this manager's own */
    bool offer_under_way; /* this manager's own */
    bool probed, closing; /* it has sent the pings, and the message that ends the exchange */
    bool joined;          /* somebody has, since the last exchange ended */
    unsigned retries;     /* in a row, for a copy that did not come or was too old */
    GQueue deferred;      /* messages */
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
    unsigned present;               /* active peers, ourselves included */

    struct stamp stamp;
    struct exchange exchange;
    bool in_touch;                  /* an exchange has ended since the start */
    bool awaits_copy;               /* ... after which a peer without stamps was asked for its copy */
    struct cib_version asked;       /* ours when we asked */

    uint64_t writes, written;       /* asked of the disk, and on it */
    struct write writing;
    bool behind;                    /* the own disk, as in struct member */
    GQueue calls;                   /* core_calls.c */
    char *warned_of;                /* NULL, or the nodes that this node's notice names */

    long long ping_sequence;        /* of the last ping sent, from 1 */
    bool compares_at_once;          /* a node has joined: no change puts that off */
    struct {
        char digest[64];            /* empty: there is nothing to compare with */
        char newer_digest[64];      /* in the spelling of Pacemaker 2.1.8 */
        struct cib_version version;
    } pinged;                       /* our copy at the last ping's place in the order of messages */
    unsigned overtaken;             /* copies of ours in a row that changes under way made too old */
};

/* ---- cib_core.c ---- */

bool core_is_me(const cib_core_t *core, const char *node);
/* As ops.send; the message is marked as that of a manager with stamps. */
int core_send(cib_core_t *core, const char *node, xmlNode *message);
/* A message that does nothing for who does not know its other attributes. */
xmlNode *core_noop_new(void);
void core_write(cib_core_t *core);
/* A message of the process group whose turn has come. */
void core_deliver(cib_core_t *core, xmlNode *message);
/* Replaces the document by the message's copy: 0, or why not. */
int core_execute_copy(cib_core_t *core, const xmlNode *message);
/* What a request asks for; it points into the request. */
struct cib_change core_change_of(const struct cib_op *op, const xmlNode *request, bool privileged);
/* Unless the client wants no reply. */
void core_reply_to_client(cib_core_t *core, const xmlNode *request, const xmlNode *reply);
xmlNode *core_reply_new(const xmlNode *request, int rc, xmlNode *output);      /* output is taken */
/* The output of a reply that tells people why a change failed. */
xmlNode *core_failure_new(const xmlNode *request, const char *why);

/* ---- core_sync.c ---- */

/* A message with cib, which has this manager's stamp. */
xmlNode *core_copy_new(const cib_core_t *core, const xmlNode *cib);
/* Send the whole CIB to all nodes or to the request's sender. */
int core_sync(cib_core_t *core, const xmlNode *request, bool to_all);
/* A transaction of that local client has changed the document: nodes that ignore transactions get a copy. */
void core_share_transaction(cib_core_t *core, const char *client);
/* At the start, of a peer that takes no part in exchanges. */
void core_ask_for_copy(cib_core_t *core, const char *node);
/* A copy that is none of an exchange was executed with rc. */
void core_copy_came(cib_core_t *core, const xmlNode *message, int rc);
void core_ping(cib_core_t *core, const char *node, long long id);
xmlNode *core_ping_response(cib_core_t *core, const xmlNode *request);
/* The answer of a node to our ping. */
void core_ping_result(cib_core_t *core, const xmlNode *message);
void core_compare_later(cib_core_t *core);      /* when changes have ceased */
void core_compare_at_once(cib_core_t *core);
/* Adds <name attribute="value"/> to this node's status. False: it has none yet. */
bool core_set_notice(cib_core_t *core, const char *name, const char *attribute, const char *value);
/* Removes those of that node, or with NULL of all. */
void core_remove_notices(cib_core_t *core, const char *node, const char *name);
bool core_same_epoch(const struct cib_version *a, const struct cib_version *b);

/* ---- core_stamp.c ---- */

/* The attributes of <cib> that are configuration. The others are the version, or what the cluster records. */
bool core_same_root_settings(const xmlNode *a, const xmlNode *b);
void core_stamp_init(cib_core_t *core);
/* Puts this manager's stamp into an offer or a copy. */
void core_stamp_attach(const cib_core_t *core, xmlNode *message);
/* Puts the message's stamp into the offer. False: it has none, or a malformed one. */
bool core_stamp_read(const xmlNode *message, struct offer *offer);
bool core_is_administrator(const xmlNode *request);
/* That request of an administrator has changed the configuration. */
void core_stamp_change(cib_core_t *core, const xmlNode *request);
/* The message's copy has other changes than this manager's, and loses against it. */
bool core_outranks(const cib_core_t *core, const xmlNode *message);
/* The message's copy is about to replace the document, which is kept if changes may go with it.
 * True: none do. */
bool core_follow_copy(cib_core_t *core, const xmlNode *message, const xmlNode *copy);

/* ---- core_exchange.c ---- */

void exchange_init(struct exchange *exchange);
void exchange_clear(struct exchange *exchange);
struct member *exchange_member(const cib_core_t *core, const char *node);
/* This manager made the first offer: it does what only one of them should. */
bool exchange_leads(const cib_core_t *core);
bool exchange_all_keep_comments(const cib_core_t *core);
/* Asks all for a new exchange. */
void exchange_again(cib_core_t *core);
/* True: the message waits for the winner's copy, or was that copy. */
bool exchange_defers(cib_core_t *core, xmlNode *message);
/* True: the message was one of an exchange. */
bool exchange_take(cib_core_t *core, const xmlNode *message);
void exchange_timer(cib_core_t *core);

/* ---- core_commit.c ---- */

/* The term is a majority's, and this manager is in it. */
bool commit_in_majority(const cib_core_t *core);
/* The CIB managers of the term have quorum by themselves, or run resources without it. */
bool commit_has_quorum(const cib_core_t *core);
/* A majority of the disks has that step. or_expected: disks that are not behind count as well. */
bool commit_is_saved(const cib_core_t *core, long long step, bool or_expected);
/* An administrator's request is about to be sent. True: it can be committed, and names the term now. */
bool commit_name_term(const cib_core_t *core, xmlNode *request);
/* The message is the next step of the term. */
void commit_step(cib_core_t *core, const xmlNode *message);
/* Asks all to commit the copy as it is, if that is possible. */
void commit_request(cib_core_t *core);
/* True: the message was one about commits. */
bool commit_take(cib_core_t *core, const xmlNode *message);

/* ---- core_calls.c ---- */

enum effect { EFFECT_NONE, EFFECT_STATUS, EFFECT_CONFIGURATION };
/* A request of a local client was executed. True: its reply is taken care of. */
bool calls_begin(cib_core_t *core, const xmlNode *request, const xmlNode *reply, enum effect effect);
/* Answers the calls that wait no longer. */
void calls_review(cib_core_t *core);
/* The last step was a commit. */
void calls_committed(cib_core_t *core);
void calls_term_begins(cib_core_t *core);
/* A copy has replaced the document. has_all: it is known to lack none of its changes. */
void calls_replaced(cib_core_t *core, bool has_all);
void calls_timer(cib_core_t *core);
void calls_clear(cib_core_t *core);

/* core_log.c. A change is logged before a new tree takes the place of the present one. */
void core_log_change(const cib_core_t *core, const struct cib_change *change, const struct cib_result *result,
                     bool is_copy);
void core_log_refusal(const struct cib_change *change, int rc);

#endif
