/* A cluster of controller cores in one process, with virtual time, a virtual process group, a replicated
 * CIB made of the real CIB core, scripted executors and a scripted scheduler. What happens is told as text.
 */
#ifndef TEST_CRMD_CLUSTER_H
#define TEST_CRMD_CLUSTER_H

#include <stdbool.h>
#include <libxml/tree.h>
#include "pacemaker/crmd/core.h"

#define VC_MAX_NODES 8

typedef struct vcluster vcluster_t;

/* n nodes named node1.. with ids 1..; nothing runs yet. cib: initial document or NULL. */
vcluster_t *vc_new(unsigned n, const char *cib);
void vc_free(vcluster_t *vc);

/* Their corosync has a node list with all n of them. Before the first start. */
void vc_configure(vcluster_t *vc);
void vc_start(vcluster_t *vc, unsigned node); /* its controller starts */
/* The same as the first controller since the launcher started. */
void vc_start_first(vcluster_t *vc, unsigned node);
/* The same while the launcher stops the node; its SIGTERM follows. */
void vc_start_leaving(vcluster_t *vc, unsigned node);
void vc_crash(vcluster_t *vc, unsigned node); /* power failure */
/* The same, but its corosync is in the ring again before the others have missed it. */
void vc_reboot(vcluster_t *vc, unsigned node);
void vc_kill_controller(vcluster_t *vc, unsigned node);
void vc_shutdown(vcluster_t *vc, unsigned node);   /* SIGTERM */
bool vc_is_leaving(vcluster_t *vc, unsigned node); /* it got SIGTERM and still runs */
/* Nodes with the same group number see each other; groups[i] is node i+1's. */
void vc_partition(vcluster_t *vc, const int *groups);
void vc_run(vcluster_t *vc, unsigned ms); /* until that much virtual time has passed */

crmd_t *vc_core(vcluster_t *vc, unsigned node);    /* NULL when it does not run */
int vc_exit_status(vcluster_t *vc, unsigned node); /* -1 while running */
xmlNode *vc_cib(vcluster_t *vc, unsigned node);
/* Value at an xpath attribute of node's CIB, e.g. "//node_state[@id='2']", "join"; NULL when absent. */
const char *vc_cib_get(vcluster_t *vc, unsigned node, const char *xpath, const char *attribute);
void vc_cib_modify(vcluster_t *vc, unsigned node, const char *section, const char *xml);
void vc_cib_delete(vcluster_t *vc, unsigned node, const char *xpath);

/* The graph for the next scheduler call (then empty graphs again). Text of <transition_graph>'s children. */
void vc_next_graph(vcluster_t *vc, const char *synapses);
void vc_slow_scheduler(vcluster_t *vc, unsigned ms); /* it answers after that long */
/* How operations of a resource end from now on: rc 0.. after delay ms; rc -1 never. */
void vc_operation(vcluster_t *vc, const char *rsc, const char *op, int rc, unsigned delay_ms);
/* A recurring operation's later result. */
void vc_monitor_result(vcluster_t *vc, unsigned node, const char *rsc, int rc);
/* The node does not report that it keeps a lineage, or claims. */
void vc_upstream(vcluster_t *vc, unsigned node, bool upstream);
/* The node's votes and join messages are those of a foreign node of that feature set. */
void vc_generation(vcluster_t *vc, unsigned node, const char *feature_set);
/* PCMK_lead_newer for the controllers that start from now on. */
void vc_lead_newer(vcluster_t *vc);
/* The result of every sync from that node; 0: they work. */
void vc_sync_result(vcluster_t *vc, unsigned node, int rc);
/* Its corosync starts, and no controller. */
void vc_start_corosync(vcluster_t *vc, unsigned node);
/* So long the manager of a node's CIB is busy before it gets what the controller writes. */
void vc_slow_cib(vcluster_t *vc, unsigned node, unsigned ms);
/* Whether the executor of a node answers; its controller is not told. */
void vc_executor(vcluster_t *vc, unsigned node, bool executor);
void vc_slow_attributes(vcluster_t *vc, bool slow); /* whether requests count as unacknowledged */
/* Whether sbd runs on the nodes. */
void vc_watchdog(vcluster_t *vc, bool present);
/* Whether fencing works. */
void vc_fencing(vcluster_t *vc, bool works);
void vc_slow_fencing(vcluster_t *vc, unsigned ms); /* its agents answer so long after the power is off */
/* A user has the node fenced, or says that it is off. */
void vc_fence_by_hand(vcluster_t *vc, unsigned node);

/* Whether remote nodes can be reached; a message of a remote node's proxy. */
void vc_remote(vcluster_t *vc, bool up);
void vc_remote_life(vcluster_t *vc, const char *life); /* what their executors say of themselves */
lrmd_event_t *vc_remote_hello(vcluster_t *vc);         /* the rest of it, to be changed */
void vc_remote_message(vcluster_t *vc, unsigned node, const char *remote, const char *xml);

/* Narration since the last call; the caller frees it. */
char *vc_story(vcluster_t *vc);
void vc_forget(vcluster_t *vc);
unsigned vc_scheduler_calls(const vcluster_t *vc);
/* Like vc_cib_get(), of what the scheduler was given last. */
const char *vc_scheduler_given(vcluster_t *vc, const char *xpath, const char *attribute);
unsigned vc_votes(const vcluster_t *vc);     /* that all nodes have sent */
unsigned vc_refreshes(const vcluster_t *vc); /* so often all attributes were to be written again */
const char *vc_attribute(vcluster_t *vc, const char *node, const char *name);
/* Hand a message of a peer (or, sender NULL, of a local client) to a node as it is. */
void vc_inject(vcluster_t *vc, unsigned node, const char *sender, const char *xml);
/* Last message given to a local client of a node; NULL when none. */
const xmlNode *vc_client_reply(vcluster_t *vc, unsigned node);

#endif
