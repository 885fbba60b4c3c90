/* A recorder on each cluster node. The observer, the list, and the facts of the ring and the launcher are
 * real. The facts that come from libknet, the kernel and corosync's process are modelled. */
#include "tests/sim/cluster/recorders.h"

#include "analysis/reasons/reasons.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/blind_spots.h"
#include "tests/sim/cluster/truth.h"
#include "tools/incidents/node_facts.h"

#define LOOK_US (50 * SIM_MS)
#define RARE_LOOK_US (500 * SIM_MS)
#define TICK_S 10LL

struct recorder {
    xmlNode *record; /* NULL: the host has no recorder */
    observer_t *observer;
    uint32_t boot, ring_life, cib_life; /* of the host, its corosync and its CIB manager at the last look */
    bool quorate, fencing_unread;
    long long complete;
    long long unwritten, marked;          /* when a fact was last dropped; what the disk has of that */
    uint64_t looked, answered[HOSTS_MAX]; /* each peer, a ping */
    bool link_down[HOSTS_MAX];

    /* of every host */
    reasons_t *reasons; /* its scheduler's */
    bool fenced;        /* out of its ring, and it has not been in one since */
};

static struct recorder recorders[HOSTS_MAX + REMOTES_MAX];
static task_id next_look;
static uint64_t look_us;
static int64_t started_at;

int64_t recorders_moment(const struct host *h, long long epoch)
{
    return (epoch - host_wall(h) + (int64_t)(h->cluster->sim->now / SIM_SECOND)) * (int64_t)SIM_SECOND;
}

static void record(void *host, const xmlNode *event)
{
    struct host *h = host;

    if (xml_get_true(event, "late") && recorders_moment(h, event_number(event, "at")) < started_at) {
        return; /* it belongs to the record of an earlier start */
    }
    xml_add_copy(recorders[h->index].record, event);
    if (h->cluster->sim->trace) {
        g_autofree char *text = xml_text_pretty(event);

        note(h, "records %s", g_strdelimit(text, "\n", ' '));
    }
    if (xml_is(event, "failed")) { /* by definition a service is down from then on */
        const struct host *place = host_find(h->cluster, xml_get(event, "node"));
        int64_t at = recorders_moment(h, event_number(event, "at") + 1);

        if (same_text(xml_get(event, "task"), "monitor")) {
            truth_found_dead(h, place, xml_get(event, "resource"));
        }
        truth_doubt(place, xml_get(event, "resource"), MIN(at, (int64_t)h->cluster->sim->now));
    }
}

static bool can_write(const struct host *h)
{
    return h->disk_health == DISK_GOOD || h->disk_health == DISK_SLOW;
}

/* Only a full disk takes the mark. Of another, the record shows only that its ticks have ceased. */
static void drop_fact(const struct host *h, struct recorder *r)
{
    r->unwritten = host_wall(h);
    r->marked = h->disk_health == DISK_FULL ? r->unwritten : r->marked;
    if (h->disk_health == DISK_FULL || r->complete < r->unwritten - 3 * TICK_S) {
        truth_mishap(h, MISHAP_UNWRITTEN);
    }
}

static void keep(const struct host *h, struct node_fact fact)
{
    struct recorder *r = &recorders[h->index];

    if (r->record == NULL) {
        return;
    }
    if (!can_write(h)) {
        drop_fact(h, r);
        return;
    }
    fact.at = host_wall(h);
    fact.node = h->name;
    fact.unwritten = r->unwritten;
    r->unwritten = r->marked = 0;
    g_autofree char *line = node_fact_line(&fact);
    XML_AUTO xmlNode *event = xml_parse(line, NULL);

    record((struct host *)h, event);
}

/* A node that was cut off or paused was on its way out of the ring anyway. So was one that had formed a ring
 * without a paused peer: that peer can only find it lost. */
void recorders_before_fencing(const struct host *h)
{
    const struct sim *s = h->cluster->sim;

    truth_mishap(h, MISHAP_FENCED);
    if (host_is_remote(h) || !h->node->alive || h->node->paused_until > s->now) {
        return;
    }
    for (unsigned i = 0; i < h->cluster->n; i++) {
        bool has_dropped_it = s->node[i].paused_until > s->now && h->node->installed != NULL &&
                              !node_list_has(&h->node->installed->members, s->node[i].id);

        if (s->link[h->index][i].cut || s->link[i][h->index].cut || has_dropped_it) {
            return;
        }
    }
    recorders[h->index].fenced = true;
}

static void note_leaving(const struct host *h, bool is_outvoted)
{
    if (recorders[h->index].fenced) {
        return;
    }
    truth_mishap(h, MISHAP_LEFT);
    if (is_outvoted) {
        truth_mishap(h, MISHAP_OUTVOTED);
    }
}

void recorders_corosync_ends(const struct host *h)
{
    note_leaving(h, true);
    if (h->leaving && !h->power) {
        truth_mishap(h, MISHAP_CUT_SHORT);
    }
}

void recorders_report(void *host, enum fact_kind kind, int number, const char *text)
{
    keep(host, (struct node_fact){.kind = kind, .number = number, .text = text});
}

static void ring_changed(struct sim *s, struct sim_node *n, const struct totem_confchg *change)
{
    const struct host *hosts = ((struct world *)s->upper)->host;

    recorders[n->index].fenced = false;
    for (unsigned i = 0; i < change->n_left; i++) {
        enum fact_kind kind = totem_saw_leave(n->totem, change->left[i]) ? FACT_PEER_LEFT : FACT_PEER_SILENT;

        note_leaving(&hosts[change->left[i] - 1], 2 * change->n_members >= s->n_nodes ||
                                                      s->node[change->left[i] - 1].paused_until > s->now);
        if (2 * change->n_members <= s->n_nodes) {
            truth_mishap(&hosts[n->index], MISHAP_OUTVOTED);
        }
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

static bool is_connected(const struct host *h)
{
    return recorders[h->index].observer != NULL && recorders[h->index].cib_life == h->daemon[BASED].life;
}

static void read_fencing(struct host *h, struct recorder *r)
{
    g_autoptr(GPtrArray) history = r->fencing_unread ? fenced_history(h) : NULL;

    if (history != NULL) {
        observer_see_fencing(r->observer, (xmlNode *)based_cib(h), history, host_wall(h));
        r->fencing_unread = false;
    }
}

void recorders_see_fencer(const struct host *h)
{
    recorders[h->index].fencing_unread = true;
}

void recorders_see_change(struct host *h, const xmlNode *notification)
{
    struct recorder *r = &recorders[h->index];
    const xmlNode *patch = xml_first(xml_first(notification, "cib_update_result"), NULL);

    if (is_connected(h) && patch != NULL && event_number(notification, "cib_rc") == 0) {
        blind_spots_see_cib(h);
        read_fencing(h, r);
        observer_see_changes(r->observer, (xmlNode *)based_cib(h), NULL, patch, host_wall(h));
    }
}

void recorders_see_decision(const struct host *dc, pe_sched *s)
{
    const struct world *c = dc->cluster;
    reasons_t *reasons = recorders[dc->index].reasons;
    XML_AUTO xmlNode *decision = reasons != NULL ? reasons_of(reasons, s) : NULL;

    for (unsigned i = 0; decision != NULL && i < c->n; i++) {
        if (is_connected(&c->host[i]) && !c->sim->link[dc->index][i].cut) {
            observer_see_decision(recorders[i].observer, decision, host_wall(&c->host[i]));
        }
    }
}

static void connect_to_cib(struct host *h, struct recorder *r)
{
    const struct totem_config *ring = &h->cluster->sim->config;
    XML_AUTO xmlNode *gap = xml_new("gap");

    observer_free(r->observer);
    r->observer = observer_new(record, h);
    r->cib_life = h->daemon[BASED].life;
    r->fencing_unread = true;
    observer_since(r->observer, r->complete, host_wall(h));
    observer_noticing(r->observer, (ring->token + ring->consensus + 999) / 1000);
    observer_own_node(r->observer, h->name);
    blind_spots_see_first_cib(h);
    observer_see_all(r->observer, (xmlNode *)based_cib(h), host_wall(h));
    xml_set_int(gap, "at", r->complete);
    xml_set_int(gap, "end", host_wall(h));
    record(h, gap);
}

static void see_cluster(struct host *h, struct recorder *r)
{
    bool ticks = !is_connected(h) || host_wall(h) >= r->complete + TICK_S;

    if (based_cib(h) == NULL) {
        return;
    }
    if (!is_connected(h)) {
        connect_to_cib(h, r);
    }
    read_fencing(h, r);
    if (ticks && (can_write(h) || h->disk_health == DISK_FULL)) {
        r->complete = host_wall(h);
    }
}

static void boot(const struct host *h, struct recorder *r)
{
    g_autofree char *id = g_strdup_printf("%u", h->boot);

    observer_free(r->observer);
    *r = (struct recorder){.record = r->record,
                           .boot = h->boot,
                           .complete = r->complete,
                           .unwritten = r->marked,
                           .marked = r->marked,
                           .reasons = r->reasons,
                           .fenced = r->fenced};
    keep(h, (struct node_fact){
                .kind = FACT_RECORDER_STARTED, .number = host_wall(h), .text = id, .alive = r->complete});
}

static void look(void *owner, void *data)
{
    struct world *c = owner;

    for (unsigned i = 0; i < c->n; i++) {
        struct host *h = &c->host[i];

        if (recorders[i].record == NULL || !h->power || h->node->paused_until > c->sim->now) {
            continue;
        }
        if (recorders[i].boot != h->boot) {
            boot(h, &recorders[i]);
        }
        if (can_write(h) || h->disk_health == DISK_FULL) { /* the writer tries a refused mark again */
            recorders[i].marked = recorders[i].unwritten;
        }
        see_corosync(h, &recorders[i]);
        see_cluster(h, &recorders[i]);
    }
    next_look = world_task(c, look_us, look, NULL, NULL);
}

static const char *time_text(long long epoch, char out[48])
{
    g_snprintf(out, 48, "today %lld", epoch % 100000);
    return out;
}

static void start(struct world *c, unsigned hosts, uint64_t period_us)
{
    for (unsigned i = 0; i < c->n; i++) {
        recorders[i] = (struct recorder){.record = i < hosts ? xml_new("record") : NULL,
                                         .complete = host_wall(&c->host[i]),
                                         .reasons = reasons_new()};
    }
    c->sim->on_confchg = ring_changed;
    started_at = (int64_t)c->sim->now;
    look_us = period_us;
    look(c, NULL);
}

void recorders_start(struct world *c)
{
    start(c, c->n, LOOK_US);
}

void recorders_start_some(struct world *c, unsigned hosts)
{
    start(c, hosts, RARE_LOOK_US);
}

void recorders_stop(struct world *c)
{
    task_cancel(next_look);
    c->sim->on_confchg = NULL;
    for (unsigned i = 0; i < c->n; i++) {
        observer_free(recorders[i].observer);
        xml_free(recorders[i].record);
        reasons_free(recorders[i].reasons);
        recorders[i] = (struct recorder){0};
    }
}

xmlNode *recorders_list(const struct host *h)
{
    incident_list_t *list = incident_list_new(time_text);

    xml_foreach(event, recorders[h->index].record, NULL) {
        incident_list_add(list, event);
    }
    incident_list_finish(list);
    xmlNode *report =
        incident_list_report(list, &(struct incident_filter){.to = G_MAXINT64, .limit = G_MAXUINT});

    incident_list_free(list);
    return report;
}
