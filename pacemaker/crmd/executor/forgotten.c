/* Deleted resources whose history is lost (doc/design/values.md).
 *
 * 1. A running resource is deleted, and its node's controller or connection ends before the stop.
 * 2. The node's history is erased, and the DC probes only what is configured. The service stays unseen.
 * 3. The executor still has its values. It probes the resource itself, and the DC stops that orphan.
 *
 * Step 3 must follow the DC's probes. Only they show which resources are left over, and one of them may find
 * the service under a new name. They have ended when the DC is idle, which any DC answers to a ping. Nothing
 * waits for this. Scenarios: those of values/ in the simulator. */
#include "pacemaker/crmd/executor/executor_private.h"

static void probe_if_forgotten(struct crmd *c, struct exec_node *node)
{
    if (node->has_forgotten && node->connected) {
        exec_forgotten(c, node, "monitor", nullptr);
    }
    node->has_forgotten = false;
}

static void ask_dc(struct crmd *c)
{
    if (c->state == S_IDLE) {
        lrm_foreach_node(c, probe_if_forgotten);
    } else if (c->state == S_NOT_DC && c->dc != nullptr && !c->lrm->has_asked_dc) {
        XML_AUTO xmlNode *ping = message_request("ping", nullptr, c->dc, SYS_CRMD, SYS_CRMD, nullptr);

        c->lrm->has_asked_dc = true;
        send_to_peer(c, c->dc, ping);
    }
}

static void counted(struct crmd *c, struct exec_node *node, const struct exec_call *, int rc, const xmlNode *)
{
    node->has_forgotten = rc > 0;
    if (node->has_forgotten) {
        fsa_timer_run(c, CRMD_TIMER_FORGOTTEN);
    }
}

void forgotten_count(struct crmd *c, struct exec_node *node)
{
    exec_forgotten(c, node, nullptr, counted);
}

/* Usually the DC's probes have covered all resources by now, and the DC is not asked at all. */
static void counted_again(struct crmd *c, struct exec_node *node, const struct exec_call *call, int rc,
                          const xmlNode *reply)
{
    if (node->has_forgotten) {
        counted(c, node, call, rc, reply);
    }
    if (node->has_forgotten) {
        ask_dc(c);
    }
}

static void count_again(struct crmd *c, struct exec_node *node)
{
    node->has_forgotten = node->has_forgotten && node->connected;
    if (node->has_forgotten) {
        exec_forgotten(c, node, nullptr, counted_again);
    }
}

void forgotten_release(struct crmd *c, struct exec_node *node)
{
    if (node->has_forgotten && node->connected) {
        exec_forgotten(c, node, "delete", nullptr);
    }
    node->has_forgotten = false;
}

void forgotten_tick(struct crmd *c)
{
    c->lrm->has_asked_dc = false;
    lrm_foreach_node(c, count_again);
}

void forgotten_ping_answered(struct crmd *c, const xmlNode *msg)
{
    bool is_from_dc = c->state == S_NOT_DC && same_name(xml_get(msg, "src"), c->dc);

    if (is_from_dc && same_text(xml_get(message_data(msg), "crmd_state"), fsa_state_name(S_IDLE))) {
        lrm_foreach_node(c, probe_if_forgotten);
    }
}
