/* What a node sees of itself and of its ring (doc/incidents.md). A daemon sends each fact as one datagram to
 * the recorder of incidents, which writes it to disk. The sender never waits: without a recorder, or while
 * its queue is full, the fact is lost. */
#ifndef FACTS_FACTS_H
#define FACTS_FACTS_H

#include <stdint.h>

#define FACTS_SOCKET "/run/crm/facts-v8"

/* The numbers travel between programs, so add new kinds at the end. */
enum fact_kind {
    /* from corosync */
    FACT_HEARTBEAT,        /* number: ms within which the next one comes. It is not written. */
    FACT_PAUSED,           /* number: ms for which corosync was not scheduled */
    FACT_LINK_DOWN,        /* peer; number: the link; text: this node's address on it */
    FACT_LINK_UP,          /* the same, after FACT_LINK_DOWN */
    FACT_TOKEN_LOST,       /* text: this node's address on link 0 */
    FACT_PEER_JOINED,      /* peer */
    FACT_PEER_LEFT,        /* peer: its leave message has arrived */
    FACT_PEER_SILENT,      /* peer: it is out of the ring without one */
    FACT_QUORUM_LOST,      /* nothing more */
    FACT_COROSYNC_STOP,    /* text: "by ..." or "because ..." */
    FACT_COROSYNC_FAILED,  /* number: its exit status */
    FACT_COROSYNC_CRASHED, /* number: the signal */
    /* from pacemakerd; the text of FACT_DAEMON_* is the daemon's name */
    FACT_COROSYNC_DIED, /* it has left its lock file behind */
    FACT_COROSYNC_GONE, /* the connection has ended in another way */
    FACT_STACK_STARTED,
    FACT_STACK_STOPPING,
    FACT_STACK_STOPPED, /* number: 1 after a fatal error */
    FACT_DAEMON_HUNG,
    FACT_DAEMON_KILLED, /* number: the signal */
    FACT_DAEMON_EXITED, /* number: its exit status, or -1 if that is unknown */
    FACT_DAEMON_REPLACED,
    FACT_PANIC, /* text: the cause */
    /* from the recorder */
    FACT_RECORDER_STARTED, /* number: when the machine booted; text: the id of that boot */
    FACT_RECORDER_ENDED,
    FACT_NAMED,         /* it has learnt this node's name */
    FACT_HEARD,         /* a corosync has sent its first heartbeat */
    FACT_STALLED,       /* number: ms since the last heartbeat of a process that still exists */
    FACT_FROZEN,        /* number: ms by which the recorder woke late */
    FACT_OUT_OF_MEMORY, /* number: s within which the kernel has killed a process */
    FACT_MACHINE_STOPPING,
    FACT_FENCING_ASKED,     /* text: the target */
    FACT_OWN_FENCING_ASKED, /* text: the reason, if the request has one */
    /* from corosync */
    FACT_QUORUM_BACK, /* after FACT_QUORUM_LOST */
    FACT_KINDS
};

struct fact {
    int64_t at; /* epoch seconds */
    int64_t number;
    uint32_t kind;
    uint32_t peer; /* a node id, or 0 */
    int32_t pid;   /* of the sender */
    char text[100];
};

/* text may be NULL. Any thread or signal handler may call it. */
void fact_report(enum fact_kind kind, uint32_t peer, int64_t number, const char *text);

#endif
