/* Remote nodes: hosts with nothing but an executor, and the connections that controllers have to them. A
 * host without power or out of reach does not answer, and a connection that has lost a message is broken; an
 * executor that is killed closes its connections, and systemd starts it again, but a container ends with it.
 */
#include "tests/sim/cluster/controld.h"

#include <errno.h>

#define RESTART_US SIM_SECOND
#define CONNECT_LIMIT_US (3 * SIM_SECOND)
#define REPLY_LIMIT_US (10 * SIM_SECOND)

void remote_add(struct world *c, const char *name, const char *container)
{
    struct host *h = &c->host[c->n + c->remotes];

    assert(c->remotes < REMOTES_MAX);
    host_init(c, c->n + c->remotes++, &c->sim->node[h - c->host]);
    g_strlcpy(h->name, name, sizeof h->name);
    g_strlcpy(h->uuid, name, sizeof h->uuid);
    g_strlcpy(h->container, container, sizeof h->container);
}

static struct host *remote_find(void *controld, const char *name)
{
    struct host *h = host_find(((struct daemon *)controld)->host->cluster, name);

    return h != NULL && host_is_remote(h) ? h : NULL;
}

bool host_is_remote(const struct host *h)
{
    return h->index >= h->cluster->n;
}

static uint64_t delay(struct world *c)
{
    return 200 + sim_below(c->sim, 2 * SIM_MS);
}

static struct remote_line *line_of(struct host *remote, const struct daemon *controld)
{
    return &remote->line[controld->host->index];
}

/* A guest is where its container is. */
static bool in_reach(const struct host *remote, const struct host *from)
{
    const struct sim *s = from->cluster->sim;

    while (remote != NULL && host_is_guest(remote)) {
        remote = guest_carrier(remote);
    }
    if (!from->cluster->plan.remote_cuts || remote == NULL || remote == from) {
        return true;
    }
    return host_is_remote(remote)
               ? !remote->line[from->index].cut
               : !s->link[from->index][remote->index].cut && !s->link[remote->index][from->index].cut;
}

/* Does a message get through? If not, nothing will, and neither end knows yet. */
static bool passes(struct host *remote, const struct daemon *controld)
{
    if (!in_reach(remote, controld->host)) {
        line_of(remote, controld)->executor = 0;
        return false;
    }
    return true;
}

/* Both ends are alive. */
static bool works(struct host *remote, const struct daemon *controld)
{
    const struct remote_line *line = line_of(remote, controld);

    return remote->daemon[EXECD].serving && line->client == controld->life &&
           line->executor == remote->daemon[EXECD].life;
}

/* Each connection has its own. */
static const char *client_id(struct host *remote, const struct daemon *controld)
{
    static char id[32];

    snprintf(id, sizeof id, "crmd.%u.%u", controld->host->index, line_of(remote, controld)->connection);
    return id;
}

struct host *remote_router(struct host *remote)
{
    struct world *c = remote->cluster;

    for (unsigned i = 0; i < c->n; i++) {
        if (c->host[i].daemon[CONTROLD].running && works(remote, &c->host[i].daemon[CONTROLD])) {
            return &c->host[i];
        }
    }
    return NULL;
}

unsigned remote_routers(struct host *remote)
{
    unsigned routers = 0;

    for (struct host *h = remote->cluster->host; !host_is_remote(h); h++) {
        routers += h->daemon[CONTROLD].running && works(remote, &h->daemon[CONTROLD]);
    }
    return routers;
}

/* Until the next message in one direction arrives; they stay in order. */
static uint64_t in_order(struct world *c, uint64_t *last)
{
    uint64_t at = c->sim->now + delay(c);

    *last = MAX(at, *last);
    return *last - c->sim->now;
}

static uint64_t remote_order(struct host *remote, unsigned client)
{
    return in_order(remote->cluster, &remote->line[client].last);
}

/* ---- the executor ---- */

void remote_start(struct host *remote)
{
    host_start_part(remote, EXECD);
}

static void start_again(void *owner, void *data)
{
    if (!daemon_of(owner, EXECD)->running) {
        remote_start(owner);
    }
}

static void tell_lost(void *owner, void *data)
{
    crmd_exec_lost(controld_of(owner)->core, ((struct host *)data)->name);
}

void remote_closed(struct host *remote)
{
    for (unsigned i = 0; i < remote->cluster->n; i++) {
        struct daemon *controld = &remote->cluster->host[i].daemon[CONTROLD];

        if (controld->running && remote->line[i].client == controld->life && passes(remote, controld)) {
            remote->line[i].client = 0;
            daemon_task(controld, delay(remote->cluster), tell_lost, remote, NULL);
        }
    }
}

static void take_wish_to_leave(void *owner, void *data)
{
    XML_AUTO xmlNode *msg = xml_new("lrmd_ipc_proxy");

    xml_set(msg, "lrmd_ipc_op", "shutdown_req");
    xml_set(msg, "lrmd_ipc_session", "0");
    xml_set(msg, "machine_stops", ((struct host *)data)->goes_down ? "true" : NULL);
    crmd_remote_proxy(controld_of(owner)->core, ((struct host *)data)->name, msg);
}

/* It stops listening, too. */
void remote_ask_to_leave(struct host *remote)
{
    struct host *router = remote_router(remote);

    if (router != NULL) {
        remote->leaving = true;
    }
    if (router != NULL && passes(remote, daemon_of(router, CONTROLD))) {
        daemon_task(daemon_of(router, CONTROLD), remote_order(remote, router->index), take_wish_to_leave,
                    remote, NULL);
    }
}

void remote_executor_ended(struct host *remote)
{
    remote_closed(remote);
    host_task(remote, RESTART_US, start_again, NULL, NULL);
    if (host_is_guest(remote) && guest_is_container(remote) && guest_carrier(remote) != NULL) {
        service_die(guest_carrier(remote), remote->container);
    }
}

/* What a remote node tells a controller. */
struct event_from {
    struct host *remote;
    xmlNode *msg;
};

static void free_event(gpointer data)
{
    xml_free(((struct event_from *)data)->msg);
    g_free(data);
}

static void take_event(void *owner, void *data)
{
    const struct event_from *event = data;

    controld_exec_event(owner, event->remote->name, event->msg);
}

void remote_notify(struct host *remote, const char *client, const xmlNode *msg)
{
    for (unsigned i = 0; i < remote->cluster->n; i++) {
        struct daemon *controld = &remote->cluster->host[i].daemon[CONTROLD];

        if (controld->running && works(remote, controld) &&
            (client == NULL || strcmp(client, client_id(remote, controld)) == 0) &&
            passes(remote, controld)) {
            struct event_from *event = g_new(struct event_from, 1);

            *event = (struct event_from){remote, xml_copy(msg)};
            daemon_task(controld, remote_order(remote, i), take_event, event, free_event);
        }
    }
}

/* ---- what controllers do ---- */

/* A guest stands still with its host, and answers later. */
static bool holds(struct host *remote, struct daemon *controld, task_fn again)
{
    const struct host *carrier = host_is_guest(remote) ? guest_carrier(remote) : NULL;
    uint64_t now = remote->cluster->sim->now;

    if (carrier == NULL || carrier->node->paused_until <= now) {
        return false;
    }
    daemon_task(controld, carrier->node->paused_until - now, again, remote, NULL);
    return true;
}

static void new_client(void *owner, void *data)
{
    crmd_remote_new_client(controld_of(owner)->core, ((struct host *)data)->name);
}

static void connect_times_out(void *owner, void *data)
{
    crmd_remote_connected(controld_of(owner)->core, ((struct host *)data)->name,
                          &(lrmd_event_t){.connection_rc = -ETIMEDOUT});
}

/* The executor does not see the end of a connection whose host has lost power or is out of reach. That client
 * is still there when the next one comes, so the recurring operations go on. */
static bool drop_silent_clients(struct host *remote)
{
    bool has_any = false;

    for (unsigned i = 0; i < remote->cluster->n; i++) {
        struct remote_line *line = &remote->line[i];
        bool is_silent = line->executor == 0 || line->client_boot != remote->cluster->host[i].boot;

        has_any = has_any || (line->open_in == remote->daemon[EXECD].life && is_silent);
        line->open_in = 0;
    }
    return has_any;
}

static void connect_now(void *owner, void *data)
{
    struct daemon *d = owner;
    struct host *remote = data;
    struct world *c = remote->cluster;
    char life[32];

    if (holds(remote, d, connect_now)) {
        return;
    }
    if (!in_reach(remote, d->host)) {
        daemon_task(d, sim_below(c->sim, CONNECT_LIMIT_US), connect_times_out, remote, NULL);
        return;
    }
    if (!remote->daemon[EXECD].serving || remote->leaving) {
        lrmd_event_t failure = {.connection_rc = remote->power ? -ECONNREFUSED : -ETIMEDOUT};

        crmd_remote_connected(controld_of(d)->core, remote->name, &failure);
        return;
    }
    remote->search_is_due |= remote_router(remote) == NULL;
    remote->search_was_dropped =
        remote_router(remote) != NULL && (remote->search_is_due || remote->search_was_dropped);
    if (remote_router(remote) == NULL && !drop_silent_clients(remote)) {
        execd_last_client_gone(remote);
    }
    for (unsigned i = 0; i < c->n; i++) {
        struct daemon *other = &c->host[i].daemon[CONTROLD];

        if (other != d && other->running && works(remote, other) && passes(remote, other)) {
            daemon_task(other, remote_order(remote, i), new_client, remote, NULL);
        }
    }
    line_of(remote, d)->client = d->life;
    line_of(remote, d)->connection++;
    line_of(remote, d)->executor = line_of(remote, d)->open_in = remote->daemon[EXECD].life;
    line_of(remote, d)->client_boot = d->host->boot;
    snprintf(life, sizeof life, "life-%u", remote->daemon[EXECD].life);
    remote->outran_cib = controld_of(d)->state_query != 0;
    /* what it runs is asked for anew */
    remote->history_lost_at = remote->cluster->sim->now;
    crmd_remote_connected(controld_of(d)->core, remote->name, &(lrmd_event_t){.executor_life = life});
    crmd_remote_sbd(controld_of(d)->core, remote->name,
                    host_is_upstream(remote) ? -1 : remote->sbd.timeout_s * 1000LL,
                    host_is_upstream(remote) ? -1 : 0);
}

static void on_connect(void *arg, const char *node, const char *server, int port, unsigned timeout_ms)
{
    struct host *remote = remote_find(arg, node);

    task_needs(daemon_task(arg, delay(remote->cluster), connect_now, remote, NULL), daemon_of(remote, EXECD));
}

static void knocked(void *owner, void *data)
{
    const struct daemon *d = owner;
    const struct host *remote = data;

    if (in_reach(remote, d->host) && remote->daemon[EXECD].serving && !remote->leaving) {
        crmd_remote_listens(controld_of(owner)->core, remote->name);
    }
}

static void on_knock(void *arg, const char *node, const char *server, int port, unsigned timeout_ms)
{
    daemon_task(arg, SIM_SECOND, knocked, remote_find(arg, node), NULL);
}

static void on_disconnect(void *arg, const char *node)
{
    struct daemon *d = arg;
    struct host *remote = remote_find(d, node);
    bool heard = works(remote, d) && passes(remote, d);

    line_of(remote, d)->client = 0;
    if (heard) {
        line_of(remote, d)->open_in = 0;
    }
    if (heard && remote_router(remote) == NULL) {
        execd_last_client_gone(remote);
    }
}

static void poked(void *owner, void *data)
{
    struct daemon *d = owner;
    struct host *remote = data;

    if (holds(remote, d, poked) || !passes(remote, d)) {
        return;
    }
    if (works(remote, d)) {
        crmd_remote_poked(controld_of(d)->core, remote->name);
    } else if (remote->daemon[EXECD].serving) { /* it does not know this connection */
        line_of(remote, d)->client = 0;
        crmd_exec_lost(controld_of(d)->core, remote->name);
    }
}

static int on_poke(void *arg, const char *node)
{
    struct daemon *d = arg;
    struct host *remote = remote_find(d, node);

    if (line_of(remote, d)->client != d->life) {
        return -ENOTCONN;
    }
    task_needs(daemon_task(d, remote_order(remote, d->host->index), poked, remote, NULL),
               daemon_of(remote, EXECD));
    return 0;
}

/* ---- calls take time, and a connection that owes a reply for too long is given up ---- */

struct call {
    struct host *remote;
    uint32_t connection;
    const char *op;
    xmlNode *xml; /* the request's data, or the reply */
    unsigned options;
};

static struct call *call_new(const struct call *like, xmlNode *xml)
{
    struct call *call = g_new(struct call, 1);

    *call = *like;
    call->xml = xml;
    return call;
}

static void call_free(gpointer data)
{
    xml_free(((struct call *)data)->xml);
    g_free(data);
}

static bool is_open(const struct call *call, const struct daemon *controld)
{
    const struct remote_line *line = line_of(call->remote, controld);

    return line->client == controld->life && line->connection == call->connection;
}

static void call_times_out(void *owner, void *data)
{
    const struct call *call = data;

    if (is_open(call, owner)) {
        line_of(call->remote, owner)->client = 0;
        tell_lost(owner, call->remote);
    }
}

static void reply_arrives(void *owner, void *data)
{
    const struct call *call = data;

    if (line_of(call->remote, owner)->connection == call->connection) {
        crmd_remote_reply(controld_of(owner)->core, call->remote->name, call->xml);
    }
}

/* Where the connection breaks, it may be only the reply that is lost. */
static void call_arrives(void *owner, void *data)
{
    const struct call *call = data;
    struct daemon *d = owner;
    struct host *remote = call->remote;

    if (!is_open(call, d)) {
        return;
    }
    bool alive = works(remote, d), answered = alive && passes(remote, d);
    xmlNode *reply = answered || (alive && sim_chance(remote->cluster->sim, 50))
                         ? execd_call(remote, client_id(remote, d), call->op, call->xml, call->options)
                         : NULL;

    if (answered) {
        daemon_task(d, remote_order(remote, d->host->index), reply_arrives, call_new(call, reply), call_free);
    } else {
        daemon_task(d, REPLY_LIMIT_US, call_times_out, call_new(call, reply), call_free);
    }
}

int remote_call(struct daemon *controld, const char *node, const char *op, const xmlNode *data,
                unsigned options)
{
    struct host *remote = remote_find(controld, node);
    struct remote_line *line = remote != NULL ? line_of(remote, controld) : NULL;

    if (line == NULL || line->client != controld->life) {
        return -ENOTCONN;
    }
    const struct call call = {remote, line->connection, op, NULL, options};

    task_needs(daemon_task(controld, in_order(remote->cluster, &line->last_call), call_arrives,
                           call_new(&call, data != NULL ? xml_copy(data) : NULL), call_free),
               daemon_of(remote, EXECD));
    return 0;
}

void remote_ops(struct crmd_ops *ops)
{
    ops->remote_connect = on_connect;
    ops->remote_disconnect = on_disconnect;
    ops->remote_poke = on_poke;
    ops->remote_knock = on_knock;
}

static void end_after_refusal(void *owner, void *data)
{
    struct host *remote = owner;

    remote_closed(remote);
    if (remote->goes_down) {
        host_power_off(remote, "has shut down");
    }
}

void remote_quit(struct host *remote)
{
    remote->stays_on = !remote->goes_down;
    remote_ask_to_leave(remote);
    host_task(remote, SIM_SECOND, end_after_refusal, NULL, NULL);
}
