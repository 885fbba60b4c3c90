/* Notices that an IP address of this node was deleted by itself (doc/design/hints.md). */
#ifndef LRMD_ADDRESS_WATCH_H
#define LRMD_ADDRESS_WATCH_H

typedef struct address_watch address_watch_t;

/* NULL if the text is no address, or the kernel cannot be asked. A deletion by a stop of that agent does not
 * count. The agent's name must outlive the watch, and deleted() must not free a watch. */
address_watch_t *address_watch_new(const char *address, const char *agent, void (*deleted)(void *arg),
                                   void *arg);
void address_watch_free(address_watch_t *watch);

#endif
