/* The parts of pacemaker-fenced, the shell around one fencer (stonithd/fencer/fencer.h). The functions with a
 * parameter arg are its effects. */
#ifndef STONITHD_FENCED_H
#define STONITHD_FENCED_H

#include "stonithd/fencer/fencer.h"

typedef struct {
    fencer_t *fencer;
    xmlNode *cib; /* what the fencer reads; NULL while unknown */
    bool stopping;
} fenced_t;

extern fenced_t fenced;

/* fenced.c: the process, the cluster and the clocks */
void fenced_quit(int status);

/* fenced_clients.c: IPC */
int fenced_clients_start(void);
void fenced_clients_stop(void);
void fenced_reply(void *arg, const char *client_id, unsigned options, const xmlNode *msg);
void fenced_notify(void *arg, const char *type, const xmlNode *msg);

/* fenced_access.c: in the place of fencer_on_request(), for a user whom ACLs may limit */
void fenced_limited_request(fence_message_t *request, const char *user);

/* fenced_agents.c: the agents' processes */
bool fenced_agent_exists(void *arg, const char *agent);
bool fenced_read_metadata(void *arg, const char *agent, unsigned timeout_s);
bool fenced_load_secrets(void *arg, const char *device, GHashTable *params);
bool fenced_run_agent(void *arg, const fencer_run_t *run, fence_result_t *failure);
void fenced_agents_stop(void);

/* fenced_cib.c: the copy of the configuration */
int fenced_cib_start(void);
void fenced_cib_stop(void);
bool fenced_await_cib(void *arg);
bool fenced_cib_may_limit(const char *user);
/* Calls done once, perhaps at once, with the result of acl_check_status() or another error. */
void fenced_cib_ask(const char *user, const xmlNode *question, void (*done)(int rc, void *arg), void *arg);

#endif
