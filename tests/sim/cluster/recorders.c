/* A recorder on each cluster node. The witness, the exchange, the list, and the facts of the ring and the
 * launcher are real. The process group, and the facts of libknet, the kernel and corosync's process, are
 * modelled. */
#include "tests/sim/cluster/recorders.h"

#include "analysis/reasons/reasons.h"
#include "lib/common/text.h"
#include "tests/sim/cluster/record_disks.h"
#include "tests/sim/cluster/truth.h"
#include "tools/incidents/node_facts.h"
#include "tools/incidents/witness.h"

#define LOOK_US (50 * SIM_MS)
#define RARE_LOOK_US (500 * SIM_MS)
#define TICK_S 10LL

struct recorder {
    struct record_disk disk; /* without files: the host has no recorder */
    xmlNode *facts;          /* on the disk, and not yet in the record */
    exchange_t *exchange;
    witness_t *witness;
    bool is_joined;       /* to the group, until its ring drops it */
    uint64_t ring, group; /* a bit for each host */
    long long booted, ticked;
    uint32_t boot, ring_life, cib_life; /* of the host, its corosync and its CIB manager at the last look */
    bool quorate, fencing_unread;
    long long began; /* its first boot */
    long long complete, last_asked;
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

int64_t recorders_moment(const struct host *h, long long epoch)
{
    return (epoch - host_wall(h) + (int64_t)(h->cluster->sim->now / SIM_SECOND)) * (int64_t)SIM_SECOND;
}

static struct moment moment_of(const struct host *h)
{
    long long now_ms = (long long)(h->cluster->sim->now / SIM_MS);

    return (struct moment){host_wall(h) * 1000 + now_ms % 1000, now_ms};
}

static void record(void *host, xmlNode *event)
{
    struct host *h = host;
    struct recorder *r = &recorders[h->index];

    if (!exchange_record(r->exchange, event, h->name, moment_of(h))) {
        cluster_fail(h->cluster, h, "the recorder has dropped an event");
    }
    if (exchange_flush(r->exchange) && (xml_is(event, "lost") || xml_is(event, "fencing") ||
                                        xml_is(event, "begin") || xml_is(event, "fact"))) {
        record_disk_sync(&r->disk);
    }
    if (h->cluster->sim->trace) {
        g_autofree char *text = xml_text_pretty(event);

        note(h, "records %s", g_strdelimit(text, "\n", ' '));
    }
    if (xml_is(event, "failed")) { /* by definition a service is down from then on */
        const struct host *place = host_find(h->cluster, xml_get(event, "node"));
        int64_t at = recorders_moment(h, event_number(event, "at") + 1);

        if (same_text(xml_get(event, "task"), "monitor")) {
            truth_found_dead(place, xml_get(event, "resource"));
        }
        truth_doubt(place, xml_get(event, "resource"), MIN(at, (int64_t)h->cluster->sim->now));
    }
}

/* ---- the process group ---- */

static size_t ids_of(uint64_t hosts, uint32_t ids[HOSTS_MAX])
{
    size_t count = 0;

    for (unsigned i = 0; i < HOSTS_MAX; i++) {
        if ((hosts & 1ULL << i) != 0) {
            ids[count++] = i + 1;
        }
    }
    return count;
}

static bool is_connected(const struct host *h)
{
    const struct recorder *r = &recorders[h->index];

    return r->witness != NULL && r->boot == h->boot && r->cib_life == h->daemon[BASED].life &&
           based_cib(&h->cluster->host[h->index]) != NULL;
}

static void see_group(const struct host *h)
{
    struct recorder *r = &recorders[h->index];
    uint64_t group = 0;
    uint32_t ids[HOSTS_MAX];

    for (unsigned i = 0; i < h->cluster->n; i++) {
        group |= recorders[i].is_joined ? r->ring & 1ULL << i : 0;
    }
    if (is_connected(h) && group != r->group) {
        r->group = group;
        witness_see_recorders(r->witness, ids, ids_of(group, ids));
        exchange_see_members(r->exchange);
    }
}

static void see_ring(const struct host *h, uint64_t ring)
{
    struct recorder *r = &recorders[h->index];
    uint32_t ids[HOSTS_MAX];

    r->ring = ring;
    if (is_connected(h)) {
        witness_see_ring(r->witness, ids, ids_of(ring, ids), host_wall(h));
        exchange_see_members(r->exchange);
    }
    see_group(h);
}

/* A message reaches all members or none, so a ring that lacks one of them delivers nothing. */
static bool can_send(const struct host *h)
{
    const struct sim *s = h->cluster->sim;
    bool can = is_connected(h) && h->node->alive;

    for (unsigned i = 0; can && i < h->cluster->n; i++) {
        bool is_reached = s->node[i].alive && s->node[i].paused_until <= s->now &&
                          !s->link[h->index][i].cut && !s->link[i][h->index].cut &&
                          (recorders[i].facts == NULL || recorders[i].ring == recorders[h->index].ring);

        can = is_reached || (recorders[h->index].ring & 1ULL << i) == 0;
    }
    return can;
}

/* Whether there was a message. */
static bool send_one(const struct host *h)
{
    g_autoptr(GString) message =
        can_send(h) ? exchange_next(recorders[h->index].exchange, moment_of(h)) : NULL;

    for (unsigned i = 0; message != NULL && i < h->cluster->n; i++) {
        const struct host *peer = &h->cluster->host[i];

        if ((recorders[h->index].group & 1ULL << i) != 0 && is_connected(peer)) {
            exchange_receive(recorders[i].exchange, h->index + 1, message->str, message->len,
                             moment_of(peer));
        }
    }
    return message != NULL;
}

/* As many as the pace of a real recorder allows between two looks. */
static void send_all(struct world *c)
{
    bool has_sent = true;

    for (uint64_t us = 0; has_sent && us < look_us; us += 20 * SIM_MS) {
        has_sent = false;
        for (unsigned i = 0; i < c->n; i++) {
            has_sent = send_one(&c->host[i]) || has_sent;
        }
    }
}

/* ---- facts ---- */

static bool can_write(const struct host *h)
{
    return h->disk_health == DISK_GOOD || h->disk_health == DISK_SLOW;
}

/* Only a full disk takes the mark. Of another, the record shows only that its ticks have ceased. */
static void drop_fact(const struct host *h, struct recorder *r)
{
    r->unwritten = host_wall(h);
    r->marked = h->disk_health == DISK_FULL ? r->unwritten : r->marked;
    if (h->disk_health == DISK_FULL || MAX(r->complete, r->began) < r->unwritten - 3 * TICK_S) {
        truth_mishap(h, MISHAP_UNWRITTEN);
    }
}

static void keep(const struct host *h, struct node_fact fact)
{
    struct recorder *r = &recorders[h->index];

    if (r->facts == NULL) {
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

    xml_add_taken(r->facts, xml_parse(line, NULL));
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
}

void recorders_report(void *host, enum fact_kind kind, int number, const char *text)
{
    keep(host, (struct node_fact){.kind = kind, .number = number, .text = text});
}

static void ring_changed(struct sim *s, struct sim_node *n, const struct totem_confchg *change)
{
    const struct host *hosts = ((struct world *)s->upper)->host;
    uint64_t ring = 0;

    recorders[n->index].fenced = false;
    for (unsigned i = 0; i < change->n_members; i++) {
        ring |= 1ULL << (change->members[i] - 1);
    }
    see_ring(&hosts[n->index], ring);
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

/* ---- the cluster ---- */

static void read_fencing(struct host *h, struct recorder *r)
{
    g_autoptr(GPtrArray) history = r->fencing_unread ? fenced_history(h) : NULL;

    if (history != NULL) {
        witness_report_requests(r->witness, (xmlNode *)based_cib(h), history,
                                (struct iso_now){.epoch = host_wall(h)}, &r->last_asked);
        witness_see_fencing(r->witness, (xmlNode *)based_cib(h), history, host_wall(h));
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
        see_group(h);
        read_fencing(h, r);
        witness_see_patch(r->witness, (xmlNode *)based_cib(h), NULL, notification, host_wall(h));
        send_one(h);
    }
}

void recorders_see_decision(const struct host *dc, pe_sched *s)
{
    const struct recorder *r = &recorders[dc->index];
    XML_AUTO xmlNode *decision = r->reasons != NULL ? reasons_of(r->reasons, s) : NULL;

    if (decision != NULL && is_connected(dc)) {
        witness_see_decision(r->witness, decision, host_wall(dc));
    }
}

static bool has_quorum(void *host)
{
    return host_quorate(host);
}

static void connect_to_cib(struct host *h, struct recorder *r)
{
    const struct totem_config *ring = &h->cluster->sim->config;
    g_autofree char *boot = g_strdup_printf("%u", h->boot);
    const struct witness_setup setup = {record,
                                        has_quorum,
                                        recorders_report,
                                        h,
                                        h->name,
                                        h->index + 1,
                                        boot,
                                        r->booted,
                                        r->complete,
                                        (ring->token + ring->consensus + 999) / 1000};
    uint64_t members = 0;

    for (unsigned i = 0; h->node->installed != NULL && i < h->cluster->n; i++) {
        members |= node_list_has(&h->node->installed->members, i + 1) ? 1ULL << i : 0;
    }
    witness_free(r->witness);
    r->witness = witness_new(&setup, (xmlNode *)based_cib(h), host_wall(h));
    r->cib_life = h->daemon[BASED].life;
    r->fencing_unread = r->is_joined = true;
    r->group = 0;
    r->ticked = 0;
    see_ring(h, members);
    for (unsigned i = 0; i < h->cluster->n; i++) {
        recorders[i].group &= ~(i != h->index ? 1ULL << h->index : 0); /* it has left, and joins again */
        see_group(&h->cluster->host[i]);
    }
}

static void take_facts(struct host *h, struct recorder *r)
{
    for (xmlNode *fact; can_write(h) && (fact = xml_first(r->facts, NULL)) != NULL; xml_free(fact)) {
        record(h, fact);
    }
}

static void see_cluster(struct host *h, struct recorder *r)
{
    long long steady = moment_of(h).steady_ms / 1000;

    r->is_joined = is_connected(h);
    if (based_cib(h) == NULL) {
        if (exchange_flush(r->exchange) && can_write(h)) { /* as a recorder that ends with Pacemaker */
            record_disk_sync(&r->disk);
        }
        return;
    }
    if (!is_connected(h)) {
        connect_to_cib(h, r);
    } else {
        take_facts(h, r);
    }
    see_group(h);
    read_fencing(h, r);
    if (steady >= r->ticked + TICK_S) {
        r->ticked = steady;
        exchange_tick(r->exchange);
        if (exchange_flush(r->exchange) && (can_write(h) || h->disk_health == DISK_FULL)) {
            record_disk_sync(&r->disk);
            r->complete = host_wall(h);
        }
    }
}

static void boot(const struct host *h, struct recorder *r)
{
    g_autofree char *id = g_strdup_printf("%u", h->boot);
    bool is_first = r->exchange == NULL;

    witness_free(r->witness);
    exchange_free(r->exchange);
    *r = (struct recorder){.disk = r->disk,
                           .facts = r->facts,
                           .ring = r->ring,
                           .booted = is_first ? 0 : host_wall(h),
                           .boot = h->boot,
                           .began = is_first ? host_wall(h) : r->began,
                           .complete = r->complete,
                           .unwritten = r->marked,
                           .marked = r->marked,
                           .reasons = r->reasons,
                           .fenced = r->fenced};
    r->exchange =
        exchange_new(&record_disk_ops, &r->disk, "sim", h->index + 1, h->boot * HOSTS_MAX + h->index);
    record_disk_cut(&r->disk);
    record_disk_offer(&r->disk, r->exchange);
    keep(h, (struct node_fact){
                .kind = FACT_RECORDER_STARTED, .number = host_wall(h), .text = id, .alive = r->complete});
}

static void look(void *owner, void *data)
{
    struct world *c = owner;

    for (unsigned i = 0; i < c->n; i++) {
        struct host *h = &c->host[i];

        if (recorders[i].facts == NULL || !h->power || h->node->paused_until > c->sim->now) {
            continue;
        }
        if (recorders[i].boot != h->boot || recorders[i].exchange == NULL) {
            boot(h, &recorders[i]);
        }
        if (can_write(h) || h->disk_health == DISK_FULL) { /* the writer tries a refused mark again */
            recorders[i].marked = recorders[i].unwritten;
        }
        see_corosync(h, &recorders[i]);
        see_cluster(h, &recorders[i]);
    }
    send_all(c);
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
        recorders[i] = (struct recorder){.reasons = reasons_new()};
        if (i < hosts) {
            recorders[i].disk = record_disk_new(&c->host[i]);
            recorders[i].facts = xml_new("facts");
        }
    }
    c->sim->on_confchg = ring_changed;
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

void recorders_settle(struct world *c)
{
    for (unsigned round = 0; round < 100; round++) {
        for (unsigned i = 0; i < c->n; i++) {
            if (round == 0 && recorders_include(&c->host[i])) {
                (void)exchange_flush(recorders[i].exchange);
                exchange_tick(recorders[i].exchange);
            }
        }
        send_all(c);
    }
}

void recorders_stop(struct world *c)
{
    task_cancel(next_look);
    c->sim->on_confchg = NULL;
    for (unsigned i = 0; i < c->n; i++) {
        witness_free(recorders[i].witness);
        exchange_free(recorders[i].exchange);
        record_disk_free(&recorders[i].disk);
        xml_free(recorders[i].facts);
        reasons_free(recorders[i].reasons);
        recorders[i] = (struct recorder){0};
    }
}

bool recorders_include(const struct host *h)
{
    return is_connected(h) && can_write(h);
}

xmlNode *recorders_list(const struct host *h)
{
    incident_list_t *list = incident_list_new(time_text);

    record_disk_read(&recorders[h->index].disk, incident_list_add, list);
    incident_list_finish(list);
    xmlNode *report =
        incident_list_report(list, &(struct incident_filter){.to = G_MAXINT64, .limit = G_MAXUINT});

    incident_list_free(list);
    return report;
}
