/* A host's disk, with cib.xml and the ring's number on it. A write of the CIB first replaces the file and is
 * synced later. In between, a daemon that starts finds the new file, and a power failure may undo it. */
#include "tests/sim/cluster/cluster.h"

#define STREAM STREAM_DISKS

#define WRITE_MIN_US (1 * SIM_MS)
#define WRITE_SPREAD_US (30 * SIM_MS)
#define SLOW_MIN_US (2 * SIM_SECOND)
#define SLOW_SPREAD_US (20 * SIM_SECOND)
#define STALL_POLL_US (200 * SIM_MS)

struct write {
    xmlNode *image;
    disk_done done;
};

static void write_free(gpointer data)
{
    xml_free(((struct write *)data)->image);
    g_free(data);
}

static struct write *write_new(xmlNode *image, disk_done done)
{
    struct write *write = g_new(struct write, 1);

    *write = (struct write){image, done};
    return write;
}

/* ---- writing ---- */

static bool fails(struct host *h)
{
    return h->disk_health == DISK_FULL ||
           (h->disk_health == DISK_FAILING && draw_chance(h->cluster, STREAM, 60));
}

static void sync_file(struct host *h)
{
    xml_free(h->disk);
    h->disk = g_steal_pointer(&h->unsynced);
}

static void replace_file(struct host *h, xmlNode *image)
{
    xml_free(h->unsynced);
    h->unsynced = image;
}

static uint64_t step_us(struct host *h)
{
    struct world *c = h->cluster;

    if (h->disk_health == DISK_SLOW) {
        return SLOW_MIN_US + draw_below(c, STREAM, SLOW_SPREAD_US);
    }
    return WRITE_MIN_US + draw_below(c, STREAM, WRITE_SPREAD_US + c->plan.disk_ms * SIM_MS);
}

/* The first step has the image, the second only syncs. Where disks never fail, the two are one. */
static void write_step(void *owner, void *data)
{
    struct daemon *d = owner;
    struct host *h = d->host;
    struct write *write = data;
    xmlNode *image = g_steal_pointer(&write->image);

    if (h->last_write == d->life) {
        xml_free(image);
        return;
    }
    if (h->disk_health == DISK_STALLED) {
        daemon_task(d, STALL_POLL_US, write_step, write_new(image, write->done), write_free);
        return;
    }
    if (fails(h)) {
        xml_free(image);
        note(h, "a write of the CIB fails");
        write->done(d, false);
        return;
    }
    if (image != NULL) {
        replace_file(h, image);
    }
    if (image != NULL && h->cluster->plan.disks) {
        daemon_task(d, step_us(h), write_step, write_new(NULL, write->done), write_free);
        return;
    }
    sync_file(h);
    write->done(d, true);
}

void disk_write(struct daemon *d, xmlNode *image, disk_done done)
{
    daemon_task(d, step_us(d->host), write_step, write_new(image, done), write_free);
}

void disk_write_now(struct host *h, xmlNode *image)
{
    if (h->disk_health == DISK_STALLED || fails(h)) {
        xml_free(image);
        return;
    }
    replace_file(h, image);
    sync_file(h);
    h->last_write = daemon_of(h, BASED)->life;
}

const xmlNode *disk_read(const struct host *h)
{
    return h->unsynced != NULL ? h->unsynced : h->disk;
}

/* ---- faults ---- */

/* The number is written over the old one, which a full disk allows (corosync/engine/ring_id.c). */
static bool syncs_rings(const struct host *h)
{
    return h->disk_health == DISK_GOOD || h->disk_health == DISK_FULL;
}

void disk_set_health(struct host *h, enum disk_health health)
{
    static const char *const names[] = {"good", "slow", "stalled", "full", "failing"};

    if (health == h->disk_health) {
        return;
    }
    if (syncs_rings(h)) {
        h->synced_ring = h->node->stored_ring_seq;
    }
    h->disk_health = health;
    note(h, "its disk is %s", names[health]);
}

static void forget_rings(struct host *h, uint64_t above)
{
    if (h->node->stored_ring_seq > above && check_forget_rings(h->cluster->sim, h->node, above)) {
        note(h, "its ring number falls from %llu to %llu", (unsigned long long)h->node->stored_ring_seq,
             (unsigned long long)above);
        h->node->stored_ring_seq = above;
    }
}

void disk_power_off(struct host *h)
{
    if (h->unsynced != NULL && draw_chance(h->cluster, STREAM, 50)) {
        sync_file(h);
    }
    replace_file(h, NULL);
    h->ring_unsynced = !syncs_rings(h);
}

void disk_power_on(struct host *h)
{
    if (h->ring_unsynced) {
        forget_rings(h, h->synced_ring);
    }
}

void disk_replace(struct host *h)
{
    xml_free(h->disk);
    h->disk = NULL;
    h->disk_health = DISK_GOOD;
    h->synced_ring = 0;
    h->ring_unsynced = true;
    note(h, "gets an empty disk");
}

void disks_repair(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        disk_set_health(&c->host[i], DISK_GOOD);
    }
}

static void next_fault(void *owner, void *data)
{
    struct world *c = owner;
    struct host *h = &c->host[draw_below(c, STREAM, c->n)];

    if (!c->chaos) {
        return;
    }
    if (draw_chance(c, STREAM, 15)) {
        disks_repair(c);
    } else {
        disk_set_health(h, draw_chance(c, STREAM, 45) ? DISK_GOOD
                                                      : DISK_SLOW + draw_below(c, STREAM, DISK_FAILING));
    }
    world_task(c, draw_below(c, STREAM, 12 * SIM_SECOND), next_fault, NULL, NULL);
}

void disks_start_faults(struct world *c)
{
    if (c->plan.disks) {
        world_task(c, 0, next_fault, NULL, NULL);
    }
}

/* Few resources, since it is the configuration that is at stake. */
void plan_disks(struct world *c)
{
    struct sim *s = c->sim;
    struct plan *p = &c->plan;

    p->disks = p->admin = p->power = p->partitions = p->daemon_kills = true;
    p->counted = sim_chance(s, 70);
    p->singles = 1;
    p->group = p->ordering = p->clone = p->promotable = p->ticket = false;
    p->remote = p->guest = p->bundle = false;
    p->fault_interval_ms = (unsigned)(2000 + sim_below(s, 12000));
    p->chaos_s = (unsigned)(60 + sim_below(s, 200));
    p->meddle = sim_chance(s, 50) ? 0 : (unsigned)(200 + sim_below(s, 1000));
}
