/* Pacemaker and corosync are stopped and started in order, at separate times. The cluster keeps its quorum
 * unless all nodes stop. */
#include "tests/sim/cluster/healthy/model.h"

static bool none_is_stopping(struct healthy *m)
{
    for (unsigned i = 0; i < m->c->n; i++) {
        if (m->c->host[i].leaving && m->c->host[i].launcher != NULL) {
            return false;
        }
    }
    return true;
}

static void ask_pacemaker_to_stop(struct healthy *m, struct host *h)
{
    struct host *remote = host_find(m->c, REMOTE_NAME);

    if (!h->leaving) {
        m->has_restarted = m->has_restarted || h != m->spare;
        m->amid_handover |= h != m->spare && remote != NULL && remote_routers(remote) > 1;
        h->keeps_corosync = true;
        host_stop_stack(h);
    }
}

static void stop_pacemaker(struct healthy *m, struct host *h)
{
    await_joins(m);
    ask_pacemaker_to_stop(m, h);
    await(m, none_is_stopping, "Pacemaker does not stop");
}

static void stop_corosync(struct healthy *m, struct host *h)
{
    if (h->node->alive) {
        node_leave(m->c->sim, h->node);
    }
}

static bool all_are_in_the_ring(struct healthy *m)
{
    for (unsigned i = 0; i < m->c->n; i++) {
        if (!host_quorate(&m->c->host[i])) {
            return false;
        }
    }
    return true;
}

void spare_takes_a_step(struct healthy *m)
{
    struct host *h = m->spare;

    if (h == NULL) {
        return;
    }
    if (!h->leaving) {
        stop_pacemaker(m, h);
    } else if (chance(m, 50)) {
        host_start_stack(h);
    } else if (h->node->alive) {
        stop_corosync(m, h);
    } else {
        node_boot(m->c->sim, h->node);
    }
}

void stack_restart(struct healthy *m, struct host *h)
{
    stop_pacemaker(m, h);
    pass_up_to(m, 10);
    if (chance(m, 50) && all_are_in_the_ring(m)) {
        stop_corosync(m, h);
        pass_up_to(m, 10);
    }
    host_start_stack(h);
}

/* The spare node starts too: a new cluster fences the nodes that it does not see. */
void stacks_restart_all(struct healthy *m)
{
    for (unsigned i = 0; i < m->c->n; i++) {
        ask_pacemaker_to_stop(m, &m->c->host[i]);
        pass_up_to(m, 1);
    }
    await(m, none_is_stopping, "Pacemaker does not stop");
    for (unsigned i = 0; i < m->c->n; i++) {
        stop_corosync(m, &m->c->host[i]);
    }
    pass_up_to(m, 10);
    for (unsigned i = 0; i < m->c->n; i++) {
        host_start_stack(&m->c->host[i]);
    }
}
