/* The messages of fencers and their clients, as structures (fencer.md §3, §7). Pure. Only fence_message.c
 * knows their XML. */
#ifndef STONITHD_FENCE_MESSAGE_H
#define STONITHD_FENCE_MESSAGE_H

#include "stonithd/client/stonith_client.h"

#define FENCE_SEARCH_DEPTH 8U /* how deep a message is searched for a field */

/* Each kind is listed with its fields, apart from the caller. */
enum fence_kind {
    ST_UNKNOWN,

    /* From a client to its fencer. */
    ST_HELLO,
    ST_SUBSCRIBE,     /* activate, deactivate */
    ST_EXECUTE,       /* device, action, target, timeout_s, delay_s */
    ST_FIND,          /* target, action, timeout_s */
    ST_FENCE,         /* target, action, device, timeout_s, delay_s, tolerance_s, grounds */
    ST_HISTORY,       /* target */
    ST_DEVICE_ADD,    /* definition */
    ST_DEVICE_REMOVE, /* definition */
    ST_LEVEL_ADD,     /* level */
    ST_LEVEL_REMOVE,  /* level */

    /* From a fencer to its peers. */
    ST_QUERY,             /* operation, origin, target, action, timeout_s, relayed, grounds */
    ST_ORDER,             /* operation, origin, target, action, device, timeout_s, delay_s */
    ST_RELAY,             /* operation, and those of ST_FENCE */
    ST_PEER_TIMEOUT,      /* timeout_s */
    ST_PEER_HISTORY,      /* target for a cleanup; else records, differential */
    ST_FORGET_NODE,       /* target, node_id; a client may send it too */
    ST_POKE,              /* boot_id; a heartbeat has operation, origin, target and action instead */
    ST_OFFER,             /* operation, offers, target, action, boot_id */
    ST_JOB_RESULT,        /* op, operation, origin, target, device, delegate, result, merged */
    ST_JOB_RESULT_TO_ALL, /* the same; it is read as ST_RESULT */
    ST_RESULT, /* those of a fencing's ST_NOTICE, and grounds, boot_id (the target's), merged, count */

    /* From a fencer to its clients, who read ST_OFFER and ST_JOB_RESULT as ST_REPLY. */
    ST_WELCOME, /* the caller's id */
    ST_REPLY,   /* op, operation, delegate, result; and records, offers or broadcast */
    ST_TIMEOUT, /* timeout_s */
    /* op is its type; result. Of a fencing: operation, origin, target, action, delegate, state,
     * target_joined, age_ms. Of a device or a level: device, count. */
    ST_NOTICE,
};

enum fence_sender { SENT_BY_CLIENT, SENT_BY_PEER, SENT_BY_OWN_FENCER };

/* The client on whose behalf a message is sent, and its call. */
typedef struct {
    const char *id, *name, *node;
    const char *token; /* the id, as the client repeats it */
    int call_id;
    unsigned options; /* ST_OPT_* */
} fence_caller_t;

/* How a device would do one action. Times are 0 unless they are configured. */
typedef struct {
    bool required;   /* it must unfence in any case */
    bool disallowed; /* on that node */
    int timeout_s, delay_base_s, delay_max_s;
    bool has_delay; /* upstream's fencers report every delay as 0 s */
} fence_terms_t;

/* Where Pacemaker 3.0.1 and later look for "on" in an offer's flags. Older fencers ignore this bit. */
#define OFFER_ON_FROM_3_0_1 0x02U

/* A device, as a client defines it or a fencer offers it. */
typedef struct {
    const char *id, *agent, *name_space;
    GHashTable *params; /* an offer has them only if the query had no target */
    bool provides_unfencing;
    bool verified;
    unsigned flags;               /* DEVICE_* */
    fence_terms_t asked, off, on; /* the last two only for a reboot */
} fence_device_info_t;

/* An entry of the history. */
typedef struct {
    stonith_history_t event;
    char *id; /* only fencers exchange it */
} fence_record_t;

/* Texts are borrowed, and NULL where they are missing. */
typedef struct fence_message {
    enum fence_kind kind;
    const char *op;        /* as on the wire; only replies and notices need it to be written */
    const char *bad_field; /* the field that is missing or unreadable; NULL: the message is well-formed */
    const char *from;      /* the peer that has sent it; NULL: a client */
    fence_caller_t caller;
    bool hides_params; /* ACLs limit the caller, who gets no parameters of devices; never on the wire */

    const char *operation, *origin; /* the id of the fencing operation, and its owner */
    const char *relayed;            /* the id of the target's placeholder for it */
    const char *target, *action, *device, *delegate;
    int timeout_s, tolerance_s;
    int delay_s; /* -1: no delays at all */
    fence_grounds_t grounds;

    fence_result_t result;
    bool has_result; /* if not, result is an error */
    enum fencing_state state;
    bool merged, target_joined;
    long long age_ms; /* 0: unknown */
    const char *boot_id;
    unsigned count, node_id;

    const char *activate, *deactivate; /* types of notices */
    fence_device_info_t definition;
    const xmlNode *level; /* a <fencing-level>, as in the CIB */
    GArray *offers;       /* fence_device_info_t */
    GPtrArray *records;   /* fence_record_t */
    bool differential;
    const struct fence_message *broadcast; /* the ST_RESULT that a reply passes on */
    const xmlNode *payload;                /* of a reply, for the client's callback */

    GStringChunk *texts; /* of a copy */
} fence_message_t;

/* Never NULL, and valid as long as xml. It logs why a message is malformed; the receiver must then refuse it.
 * from is the name of a peer, or NULL. */
fence_message_t *fence_message_read(const xmlNode *xml, enum fence_sender sender, const char *from);
xmlNode *fence_message_write(const fence_message_t *msg);
/* A request or a result that outlasts its event. Lists, definitions and levels are left out. */
fence_message_t *fence_message_copy(const fence_message_t *msg);
void fence_message_free(fence_message_t *msg); /* of the two above */
G_DEFINE_AUTOPTR_CLEANUP_FUNC(fence_message_t, fence_message_free)

const char *fence_message_name(const xmlNode *xml); /* for the log */
const char *fence_kind_name(enum fence_kind kind);
GPtrArray *fence_records_new(void);
/* Fills in what is not set yet. */
void fence_grounds_complete(fence_grounds_t *grounds, const fence_grounds_t *more);

#endif
