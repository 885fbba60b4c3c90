/* getaddrinfo() for a main loop that must not wait for a name server. */
#ifndef LRMD_NAME_LOOKUP_H
#define LRMD_NAME_LOOKUP_H

#include <netdb.h>

typedef struct name_lookup name_lookup_t;

/* rc: that of getaddrinfo(). The addresses are the callee's, and the lookup is gone. */
typedef void (*name_lookup_fn)(int rc, struct addrinfo *addresses, void *arg);

/* For TCP. done is called from the main loop, and never before this returns. */
name_lookup_t *name_lookup_start(const char *name, int port, name_lookup_fn done, void *arg);
void name_lookup_cancel(name_lookup_t *lookup);

#endif
