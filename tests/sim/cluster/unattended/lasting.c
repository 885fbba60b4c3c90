/* The faults that stay. Only a new process ends a hang, and a reboot ends none of the others. */
#include "tests/sim/cluster/scenarios/common.h"
#include "tests/sim/cluster/unattended/unattended.h"

#define STREAM STREAM_FAULTS
#define FOR_EVER_US (86400 * SIM_SECOND)

static const char *const names[] = {
    [STAYS_OFF] = "off",
    [STAYS_CUT_OFF] = "cut-off",
    [STAYS_MUTE] = "mute",
    [STAYS_DEAF] = "deaf",
    [DISK_STAYS_STALLED] = "stalled-disk",
    [DAEMON_HANGS] = "hangs",
    [DAEMON_CANNOT_START] = "cannot-start",
    [DAEMON_KEEPS_ENDING] = "keeps-ending",
};

static void cut_links(struct host *h, bool outgoing, bool incoming)
{
    struct world *c = h->cluster;

    for (unsigned i = 0; i < c->n; i++) {
        c->sim->link[h->index][i].cut |= outgoing;
        c->sim->link[i][h->index].cut |= incoming;
    }
    if (c->plan.remote) {
        c->host[c->n].line[h->index].cut = true;
    }
}

static void hang(struct daemon *d)
{
    if (d->running) {
        host_hang_launcher(d->host);
        daemon_pause(d, d->host->cluster->sim->now + FOR_EVER_US);
    }
}

void lasting_strike(struct host *h, enum lasting fault, enum part part)
{
    h->lasting = fault;
    h->broken_part = part;
    switch (fault) {
    case STAYS_OFF: host_power_off(h, "power fails for good"); break;
    case STAYS_CUT_OFF: cut_links(h, true, true); break;
    case STAYS_MUTE: cut_links(h, true, false); break;
    case STAYS_DEAF: cut_links(h, false, true); break;
    case DISK_STAYS_STALLED: disk_set_health(h, DISK_STALLED); break;
    case DAEMON_HANGS: hang(daemon_of(h, part)); break;
    case DAEMON_CANNOT_START:
    case DAEMON_KEEPS_ENDING: daemon_kill(daemon_of(h, part)); break;
    case NO_LASTING_FAULT: break;
    }
}

static struct host *some_victim(struct world *c)
{
    struct host *h = draw_chance(c, STREAM, 25) ? dc_of(c) : NULL;

    while (h == NULL || h->lasting != NO_LASTING_FAULT) {
        h = &c->host[draw_below(c, STREAM, c->n)];
    }
    return h;
}

void lasting_begin(struct world *c)
{
    static const enum lasting faults[] = {
        STAYS_OFF,    STAYS_CUT_OFF, STAYS_MUTE,          STAYS_DEAF,          DISK_STAYS_STALLED,
        DAEMON_HANGS, DAEMON_HANGS,  DAEMON_CANNOT_START, DAEMON_CANNOT_START, DAEMON_KEEPS_ENDING,
    };

    faults_end(c);
    for (unsigned i = 0; i < (c->n - 1) / 2; i++) {
        enum lasting fault = faults[draw_below(c, STREAM, G_N_ELEMENTS(faults))];
        enum part part = (enum part)draw_below(c, STREAM, PARTS);

        if (draw_chance(c, STREAM, 90)) {
            lasting_strike(some_victim(c), fault, part);
        }
    }
    if (c->plan.remote && draw_chance(c, STREAM, 60)) {
        lasting_strike(&c->host[c->n], STAYS_OFF, EXECD);
    }
    g_autofree char *text = lasting_describe(c);

    sim_note(c->sim, NULL, "* unattended from now on:%s", text);
}

char *lasting_describe(const struct world *c)
{
    GString *text = g_string_new(NULL);

    for (const struct host *h = c->host; h < c->host + c->n + c->remotes; h++) {
        if (h->lasting >= DAEMON_HANGS) {
            g_string_append_printf(text, " %s=%s-%s", h->name, part_name((int)h->broken_part),
                                   names[h->lasting]);
        } else if (h->lasting != NO_LASTING_FAULT) {
            g_string_append_printf(text, " %s=%s", h->name, names[h->lasting]);
        }
    }
    return g_string_free(text, FALSE);
}
