/* Sends the reasons of each decision to the client that has asked for them last. */
#include "config.h"
#include "pengine/daemon/schedulerd_reasons.h"

#include <glib.h>

#include "analysis/reasons/reasons.h"
#include "lib/common/xml/xml.h"

#define MAX_UNSENT 8u /* the recorder may connect only after the first decisions */

static struct {
    reasons_t *reasons;
    ipc_client_t *recorder; /* or NULL */
    GQueue unsent;
} self;

static void send_unsent(void)
{
    while (self.recorder != NULL && self.unsent.length > 0) {
        XML_AUTO xmlNode *decision = g_queue_pop_head(&self.unsent);

        (void)ipc_send_event(self.recorder, decision);
    }
}

void reasons_subscribe(ipc_client_t *client)
{
    self.recorder = client;
    send_unsent();
}

void reasons_unsubscribe(ipc_client_t *client)
{
    if (client == self.recorder) {
        self.recorder = NULL;
    }
}

void reasons_publish(pe_sched *s)
{
    self.reasons = self.reasons != NULL ? self.reasons : reasons_new();
    xmlNode *decision = reasons_of(self.reasons, s);

    if (decision == NULL) {
        return;
    }
    if (self.unsent.length == MAX_UNSENT) {
        xml_free(g_queue_pop_head(&self.unsent));
    }
    g_queue_push_tail(&self.unsent, decision);
    send_unsent();
}
