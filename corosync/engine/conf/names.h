/*
 * Host names of the node list, resolved beside the main loop: a name server that does not answer must not
 * stop a running ring.
 */
#ifndef COROSYNC_ENGINE_NAMES_H
#define COROSYNC_ENGINE_NAMES_H

#include "corosync/net/net_conf.h"

/*
 * As net_addr_resolve, and remembers the answer. Blocks, except between names_wait and names_end: then the
 * answer is what has come in time, or the address the name had before.
 */
int names_resolve(const char *name, enum net_ip_version version, struct net_addr *addr);

/* The configuration is about to be read again ... */
void names_begin(void);
/* ... with this name in it: asks for it in a thread. */
void names_ask(const char *name, enum net_ip_version version);
/* Waits for the answers, at most so long. Later ones are used the next time. */
void names_wait(uint32_t limit_ms);
/* Then waits for the names that have never had an address, as long as the resolver takes. */
void names_wait_for_new(void);
/* It has been read; kept gets the names that only have the address they had before, with blanks between. */
void names_end(char *kept, size_t size);

/* The host name for which names_resolve had no address in the last reading, or NULL. */
const char *names_missing(void);

enum names_progress {
    NAMES_PENDING,
    NAMES_RESOLVED,
    NAMES_FAILED,
};

/* What has become of that name; there must be one. Never blocks. */
enum names_progress names_poll_missing(void);

#endif
