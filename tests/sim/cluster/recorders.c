/* A recorder on each cluster node. The observer, the list, and the facts of the ring and the launcher are
 * real. The facts that come from libknet, the kernel and corosync's process are modelled. */
#include "tests/sim/cluster/recorders.h"

#include "tools/incidents/node_facts.h"

#define LOOK_US (50 * SIM_MS)
#define TICK_S 10

struct recorder {
    incident_list_t *list;
    observer_t *observer;
    uint32_t boot, ring_life; /* of the host and its corosync at the last look */
    bool quorate;
    long long version, complete;
    uint64_t looked, answered[HOSTS_MAX]; /* each peer, a ping */
    bool link_down[HOSTS_MAX];
};

static struct recorder recorders[HOSTS_MAX];
static task_id next_look;

static void keep(const struct host *h, struct node_fact fact)
{
    if (h->index < HOSTS_MAX && recorders[h->index].list != NULL) {
        fact.at = host_wall(h);
        fact.node = h->name;
        g_autofree char *line = node_fact_line(&fact);
        XML_AUTO xmlNode *event = xml_parse(line, NULL);

        incident_list_add(recorders[h->index].list, event);
    }
}

void recorders_report(void *host, enum fact_kind kind, int number, const char *text)
{
    keep(host, (struct node_fact){.kind = kind, .number = number, .text = text});
}

static void ring_changed(struct sim *s, struct sim_node *n, const struct totem_confchg *change)
{
    const struct host *hosts = ((struct world *)s->upper)->host;

    for (unsigned i = 0; i < change->n_left; i++) {
        enum fact_kind kind = totem_saw_leave(n->totem, change->left[i]) ? FACT_PEER_LEFT : FACT_PEER_SILENT;

        keep(&hosts[n->index], (struct node_fact){.kind = kind, .peer = hosts[change->left[i] - 1].name});
    }
    for (unsigned i = 0; i < change->n_joined; i++) {
        keep(&hosts[n->index],
             (struct node_fact){.kind = FACT_PEER_JOINED, .peer = hosts[change->joined[i] - 1].name});
    }
}

static void see_links(const struct host *h, struct recorder *r)
{
    const struct sim *s = h->cluster->sim;

    for (unsigned i = 0; i < h->cluster->n; i++) {
        const struct host *peer = &h->cluster->host[i];
        bool cut = s->link[h->index][i].cut || s->link[i][h->index].cut;

        if (peer->node->alive && peer->node->paused_until <= s->now && !cut) {
            r->answered[i] = s->now;
        }
        bool down =
            peer != h && r->answered[i] != 0 && s->now - r->answered[i] > s->config.token * SIM_MS / 2;

        if (down != r->link_down[i]) {
            keep(h, (struct node_fact){.kind = down ? FACT_LINK_DOWN : FACT_LINK_UP,
                                       .peer = peer->name,
                                       .interface = "eth0",
                                       .state = down ? INTERFACE_UP : INTERFACE_UNKNOWN});
        }
        r->link_down[i] = down;
    }
}

static void see_corosync(struct host *h, struct recorder *r)
{
    int waited_ms = (int)((h->cluster->sim->now - r->looked) / SIM_MS);

    if (h->node->alive && h->node->life != r->ring_life) {
        keep(h, (struct node_fact){.kind = FACT_HEARD, .sbd = h->sbd.timeout_s > 0});
        r->ring_life = h->node->life;
    } else if (h->node->alive && waited_ms > (int)h->cluster->sim->config.token) {
        recorders_report(h, FACT_PAUSED, waited_ms, NULL);
    }
    if (h->node->alive) {
        see_links(h, r);
    }
    if (h->node->alive && r->quorate && !host_quorate(h)) {
        keep(h, (struct node_fact){.kind = FACT_QUORUM_LOST, .sbd = h->sbd.timeout_s > 0});
    }
    r->quorate = host_quorate(h);
    r->looked = h->cluster->sim->now;
}

static void see_cluster(struct host *h, struct recorder *r)
{
    xmlNode *cib = (xmlNode *)based_cib(h);
    long long now = host_wall(h),
              version = event_number(cib, "epoch") * 1000000 + event_number(cib, "num_updates");

    if (cib == NULL) {
        observer_free(r->observer);
        r->observer = NULL;
        return;
    }
    if (r->observer == NULL) {
        r->observer = observer_new(incident_list_add, r->list);
        observer_since(r->observer, r->complete, now);
        r->version = -1;
    }
    if (version != r->version) {
        observer_see_all(r->observer, cib, now);
        r->version = version;
    }
    g_autoptr(GPtrArray) history = fenced_history(h);

    if (history != NULL) {
        observer_see_fencing(r->observer, cib, history, now);
    }
    r->complete = now >= r->complete + TICK_S ? now : r->complete;
}

static void boot(const struct host *h, struct recorder *r)
{
    g_autofree char *id = g_strdup_printf("%u", h->boot);

    observer_free(r->observer);
    *r = (struct recorder){.list = r->list, .boot = h->boot, .complete = r->complete};
    keep(h, (struct node_fact){
                .kind = FACT_RECORDER_STARTED, .number = host_wall(h), .text = id, .alive = r->complete});
}

static void look(void *owner, void *data)
{
    struct world *c = owner;

    for (unsigned i = 0; i < c->n; i++) {
        struct host *h = &c->host[i];

        if (!h->power || h->node->paused_until > c->sim->now) {
            continue;
        }
        if (recorders[i].boot != h->boot) {
            boot(h, &recorders[i]);
        }
        see_corosync(h, &recorders[i]);
        see_cluster(h, &recorders[i]);
    }
    next_look = world_task(c, LOOK_US, look, NULL, NULL);
}

static const char *time_text(long long epoch, char out[48])
{
    g_snprintf(out, 48, "today %lld", epoch % 100000);
    return out;
}

void recorders_start(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        recorders[i] =
            (struct recorder){.list = incident_list_new(time_text), .complete = host_wall(&c->host[i])};
    }
    c->sim->on_confchg = ring_changed;
    look(c, NULL);
}

void recorders_stop(struct world *c)
{
    task_cancel(next_look);
    c->sim->on_confchg = NULL;
    for (unsigned i = 0; i < c->n; i++) {
        observer_free(recorders[i].observer);
        incident_list_free(recorders[i].list);
        recorders[i] = (struct recorder){0};
    }
}

xmlNode *recorders_list(const struct host *h)
{
    incident_list_finish(recorders[h->index].list);
    return incident_list_report(recorders[h->index].list, 0, G_MAXINT64, G_MAXUINT);
}
