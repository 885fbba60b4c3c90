/* Requests of a daemon to the attribute manager. The daemon never waits: a request stays queued, in order,
 * until the manager has acknowledged it, also while the manager is restarted. Needs the GLib main loop. */
#ifndef PCMK_ATTRD_QUEUE_H
#define PCMK_ATTRD_QUEUE_H

#include <libxml/tree.h>
#include <stdbool.h>

typedef struct attrd_queue attrd_queue_t;

struct attrd_queue_ops {
    void (*restarted)(void *arg); /* the manager is back after an absence */
    void (*answered)(void *arg);  /* it has acknowledged a request, and others are queued */
    void (*emptied)(void *arg);   /* it has acknowledged all requests */
    void (*missing)(void *arg);   /* requests are queued, and it is not being replaced; repeated */
};

/* The first request makes the connection. */
attrd_queue_t *attrd_queue_new(const char *service, const struct attrd_queue_ops *ops, void *arg);

/* Takes a request of attrd_client.h, which must have no sync point. */
void attrd_queue_add(attrd_queue_t *queue, xmlNode *request);
bool attrd_queue_is_empty(const attrd_queue_t *queue);

/* For a daemon that has left its main loop: waits for the acknowledgements that are missing, until the
 * manager is gone or has been silent for limit_ms. */
void attrd_queue_drain(attrd_queue_t *queue, int limit_ms);

void attrd_queue_free(attrd_queue_t *queue);

#endif
