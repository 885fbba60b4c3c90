/* Requests of a daemon to the attribute manager. The daemon never waits: a request stays queued, in order,
 * until the manager has acknowledged it, also while the manager is restarted. Needs the GLib main loop. */
#ifndef PCMK_ATTRD_QUEUE_H
#define PCMK_ATTRD_QUEUE_H

#include <libxml/tree.h>

typedef struct attrd_queue attrd_queue_t;

/* The first request makes the connection. restarted is called when the manager is back after an absence. */
attrd_queue_t *attrd_queue_new(const char *service, void (*restarted)(void *arg), void *arg);

/* Takes a request of attrd_client.h, which must have no sync point. */
void attrd_queue_add(attrd_queue_t *queue, xmlNode *request);

/* For a daemon that has left its main loop: waits for the acknowledgements that are missing, until the
 * manager is gone or has been silent for limit_ms. */
void attrd_queue_drain(attrd_queue_t *queue, int limit_ms);

void attrd_queue_free(attrd_queue_t *queue);

#endif
