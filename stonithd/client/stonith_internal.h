/* Inside the fencer's client library. */
#ifndef STONITHD_STONITH_INTERNAL_H
#define STONITHD_STONITH_INTERNAL_H

#include "stonithd/client/fence_message.h"

/* Sends the request, after completing its caller. With ST_OPT_SYNC_CALL: the result's legacy code, and take
 * (may be NULL) gets the answer. Otherwise the call id. Negative errno when it could not be sent. */
typedef void (*stonith_take_fn)(const fence_message_t *reply, void *arg);
int stonith_call(stonith_client_t *client, unsigned options, fence_message_t *request, stonith_take_fn take,
                 void *arg);

#endif
