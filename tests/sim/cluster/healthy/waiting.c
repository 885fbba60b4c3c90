/* How time passes between the administrator's steps. Nobody may be fenced meanwhile. */
#include "tests/sim/cluster/excuses.h"
#include "tests/sim/cluster/healthy/model.h"

#define POLL_US (50 * SIM_MS)
#define IDLE_US (3 * SIM_SECOND)
#define PATIENCE_US (900 * SIM_SECOND)

static bool is_idle(struct healthy *m);

static const struct known_fault *cause_of_fencing(struct world *c, const struct host *target)
{
    if (!same_text(target->name, REMOTE_NAME)) {
        return NULL;
    }
    if (c->healthy->amid_handover) {
        return KNOWN("handover-interrupted");
    }
    if (c->healthy->left_connection) {
        return KNOWN("connection-left-in-maintenance");
    }
    if (!unit_of_kind(c->healthy, CONNECTION)->is_disabled) {
        return NULL;
    }
    /* no controller may have reached the node since the cluster started */
    for (unsigned i = 0; i < c->n; i++) {
        const xmlNode *status = xml_first(based_cib(&c->host[i]), "status");

        if (xml_get(xml_find(status, "node_state", "uname", target->name), "executor_life") != NULL) {
            return NULL;
        }
    }
    return KNOWN("disabled-remote-at-start");
}

static void pass_a_moment(struct world *c)
{
    cluster_advance(c, POLL_US);
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        if (c->host[i].fencings > 0) {
            fail_unless_known(c, cause_of_fencing(c, &c->host[i]), NULL, "[fenced] %s is fenced",
                              c->host[i].name);
        }
    }
}

void pass_up_to(struct healthy *m, unsigned seconds)
{
    for (unsigned left = 1 + draw(m, (unsigned)(seconds * SIM_SECOND / POLL_US)); left > 0; left--) {
        pass_a_moment(m->c);
    }
}

void await(struct healthy *m, bool (*is_over)(struct healthy *m), const char *complaint)
{
    struct sim *s = m->c->sim;
    uint64_t end = s->now + PATIENCE_US;

    while (!s->failed && !is_over(m)) {
        if (s->now > end && is_over == is_idle && scores_keep_turning(m)) {
            end_early(m->c, "the agent's delayed scores ask for one switchover after another");
        } else if (s->now > end) {
            cluster_fail(m->c, NULL, "[no-rest] %s", complaint);
        }
        pass_a_moment(m->c);
    }
}

static bool all_have_joined(struct healthy *m)
{
    for (struct host *h = m->c->host; h < m->c->host + m->c->n; h++) {
        if (!h->leaving && (!admin_can_work(h) || h->open_calls > 0)) {
            return false;
        }
    }
    return true;
}

void await_joins(struct healthy *m)
{
    await(m, all_have_joined, "a node does not join, or a command does not return");
}

struct host *console(struct healthy *m)
{
    await_joins(m);
    return some_worker(m);
}

static bool is_idle(struct healthy *m)
{
    struct world *c = m->c;

    for (unsigned i = 0; i < c->n; i++) {
        crmd_t *core = controld_core(&c->host[i]);

        if (core != NULL && !same_text(crmd_state_name(core), crmd_is_dc(core) ? "S_IDLE" : "S_NOT_DC")) {
            m->busy_until = MAX(m->busy_until, c->sim->now);
        }
    }
    return c->sim->now > MAX(m->busy_until, c->last_scheduler_run) + IDLE_US;
}

void await_idle(struct healthy *m)
{
    await_joins(m);
    m->busy_until = MAX(m->busy_until, m->c->sim->now);
    await(m, is_idle, "the DC does not become idle");
    notifications_check_idle(m);
}
