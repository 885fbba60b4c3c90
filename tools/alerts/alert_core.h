/* Alerts about services: when a message is due, and which node sends it (doc/design/history.md). Pure.
 *
 * Every recorder has one entry for each outage and recipient. The sender changes the entries, and the others
 * receive its changes. An agent runs only after the entry that asks for it has come back from the group, and
 * the entry moves on only after the agent has ended. So the next sender may repeat a message, but it
 * omits none. */
#ifndef TOOLS_ALERT_CORE_H
#define TOOLS_ALERT_CORE_H

#include "analysis/diagnosis/diagnosis.h"
#include "lib/common/config/alert_config.h"

constexpr int64_t ALERT_SETTLE_MS = 30'000;       /* an outage is over when nothing was wrong for so long */
constexpr int64_t ALERT_START_GRACE_MS = 300'000; /* for the start after a planned stop */
constexpr int64_t ALERT_BEAT_MS = 5'000;          /* between two signs of life of a recorder */
constexpr int64_t ALERT_SILENCE_MS = 30'000;      /* without one, the next recorder takes over */
constexpr int64_t ALERT_MERGE_MS = 3'000;         /* for the entries of a recorder that has joined */
constexpr int64_t ALERT_RETRY_MS = 60'000;        /* after a failed call; it doubles with each */
constexpr unsigned ALERT_CALLS_MAX = 6;           /* for one message */
constexpr unsigned ALERT_RUNNING_MAX = 8;         /* agents at a time, for one recipient */

/* ---- alert_view.c ---- */

enum health : uint8_t {
    HEALTH_UNKNOWN,  /* as in maintenance: no outage begins, and none ends */
    HEALTH_WELL,     /* of a node: it is online */
    HEALTH_INTENDED, /* it is stopped as an administrator has asked; of a node: it is known to be off */
    HEALTH_DEGRADED,
    HEALTH_CRASHING, /* in a crash loop, whether or not it runs at this moment */
    HEALTH_DOWN,     /* also: it has no promoted instance */
};

#define ALERT_QUORUM "quorum"

/* <view cluster quorum>, the caller's, with a <sighting subject health state starting text> for each subject:
 * "service/ID", "node/NAME" and ALERT_QUORUM. Without quorum it has only the last. state is the word for a
 * bad health. starting means that nothing has failed, and that the cluster is about to cure it. */
xmlNode *alert_view_of(diagnosis_t *d);

/* ---- alert_core.c ---- */

typedef struct alert_core alert_core_t;

struct alert_now {
    int64_t ms;       /* of a monotonic clock */
    int64_t epoch_ms; /* only names times, and orders versions */
};

/* A message for one recipient. It is a copy, which the core gets back with the result. */
struct alert_call {
    char *recipient; /* recipient_id of a struct alert */
    char *key, *subject, *state, *text;
    int64_t since, at; /* epoch seconds: the beginning of the outage, and what the message reports */
    int64_t version;
    bool closes;
};

alert_core_t *alert_core_new(void);
void alert_core_free(alert_core_t *core);

/* A recorder has joined the group; has given a sign of life (true: its first); has left. */
void alert_core_joined(alert_core_t *core, uint32_t node, struct alert_now now);
bool alert_core_heard(alert_core_t *core, uint32_t node, uint32_t pid, struct alert_now now);
void alert_core_left(alert_core_t *core, uint32_t node, uint32_t pid);
void alert_core_disconnected(alert_core_t *core);
/* Whether this node may call alert_core_judge() and alert_core_calls() now. To be asked regularly. */
bool alert_core_sends(alert_core_t *core, uint32_t own, struct alert_now now);

/* alerts: struct alert, those that ask for these messages. */
void alert_core_judge(alert_core_t *core, const xmlNode *view, const GPtrArray *alerts, struct alert_now now);
/* Whether the core needs a new view although the CIB has not changed. */
bool alert_core_wants_view(const alert_core_t *core, struct alert_now now);
/* The struct alert_call to begin now. Pass each to alert_core_called(), and free only the array. */
GPtrArray *alert_core_calls(alert_core_t *core, const GPtrArray *alerts, struct alert_now now);
/* Takes the call. Returns whether it will be repeated. */
bool alert_core_called(alert_core_t *core, struct alert_call *call, bool succeeded, struct alert_now now);
void alert_call_free(struct alert_call *call);

/* Each returns <outages>, the caller's, or nullptr if there is nothing new. Store before you send. */
xmlNode *alert_core_to_store(alert_core_t *core);
xmlNode *alert_core_to_send(alert_core_t *core, struct alert_now now); /* a part; call it again */
/* From the group, also if this node has sent them, or from the disk. */
void alert_core_receive(alert_core_t *core, const xmlNode *outages, struct alert_now now);

#endif
