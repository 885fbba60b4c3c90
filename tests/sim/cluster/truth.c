/* What has really happened to services and hosts (truth.h). */
#include "tests/sim/cluster/truth.h"

#define PLACES (HOSTS_MAX + REMOTES_MAX)

/* Of a service on one host. */
struct step {
    int64_t at;
    unsigned host;
    enum service_state state;
    bool is_doubt; /* then the state before may still count */
    bool is_death;
    uint64_t known_to;   /* a bit for each reader for which that death is beyond doubt */
    bool is_unconfirmed; /* then the state may not count yet */
};

struct host_mishap {
    int64_t at;
    const struct host *host;
    enum mishap mishap;
};

static GHashTable *services; /* name -> struct step, in the order of time */
static GArray *mishaps;

void truth_start(void)
{
    services = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    mishaps = g_array_new(FALSE, FALSE, sizeof(struct host_mishap));
}

void truth_stop(void)
{
    g_hash_table_unref(g_steal_pointer(&services));
    g_array_unref(g_steal_pointer(&mishaps));
}

/* ---- services ---- */

static GArray *steps_of(const char *name)
{
    return services != NULL ? g_hash_table_lookup(services, name) : NULL;
}

void truth_service(const struct host *h, const struct service *service)
{
    bool is_dead = service->died && (service->state == SERVICE_STOPPED || service->state == SERVICE_FAILED);
    struct step step = {(int64_t)h->cluster->sim->now, h->index, service->state, .is_doubt = is_dead,
                        .is_death = is_dead};

    if (services == NULL) {
        return;
    }
    if (steps_of(service->name) == NULL) {
        g_hash_table_insert(services, g_strdup(service->name), g_array_new(FALSE, FALSE, sizeof(step)));
    }
    g_array_append_val(steps_of(service->name), step);
}

void truth_unconfirmed(const struct host *h, const char *name)
{
    GArray *steps = steps_of(name);

    if (steps != NULL && g_array_index(steps, struct step, steps->len - 1).host == h->index) {
        g_array_index(steps, struct step, steps->len - 1).is_unconfirmed = true;
    }
}

void truth_doubt(const struct host *h, const char *name, int64_t at)
{
    GArray *steps = steps_of(name);

    if (steps == NULL || h == NULL) {
        return;
    }
    struct step step = {at, h->index, .is_doubt = true};
    unsigned i = steps->len;

    while (i > 0 && g_array_index(steps, struct step, i - 1).at > at) {
        i--;
    }
    g_array_insert_val(steps, i, step);
}

void truth_found_dead(const struct host *reader, const struct host *h, const char *name)
{
    GArray *steps = steps_of(name);

    for (unsigned i = steps != NULL && h != NULL ? steps->len : 0; i > 0; i--) {
        struct step *step = &g_array_index(steps, struct step, i - 1);

        if (step->host == h->index) {
            step->known_to |= step->is_death ? 1ULL << reader->index : 0;
            return;
        }
    }
}

/* A bit for each host that gives the service. */
struct givers {
    uint64_t surely, perhaps;
};

static void take_step(const struct host *reader, struct givers *givers, const struct step *step,
                      bool promoted)
{
    uint64_t host = 1ULL << step->host;
    bool gives = step->state == SERVICE_PROMOTED || (step->state == SERVICE_STARTED && !promoted);

    givers->surely = gives && !step->is_unconfirmed ? givers->surely | host : givers->surely & ~host;
    if (!step->is_doubt || (step->known_to & 1ULL << reader->index) != 0) {
        givers->perhaps = gives ? givers->perhaps | host : givers->perhaps & ~host;
    }
}

/* The periods in which no host gives the service surely, or none even perhaps. */
static GArray *outages_of(const struct host *reader, const GArray *steps, bool promoted, bool with_doubts)
{
    GArray *outages = g_array_new(FALSE, FALSE, sizeof(struct period));
    struct period outage = {0, G_MAXINT64};
    struct givers givers = {0};
    bool was_down = true;

    g_array_append_val(outages, outage);
    for (unsigned i = 0; i < steps->len; i++) {
        const struct step *step = &g_array_index(steps, struct step, i);

        take_step(reader, &givers, step, promoted);
        bool is_down = (with_doubts ? givers.surely : givers.perhaps) == 0;

        if (is_down && !was_down) {
            outage.from = step->at;
            g_array_append_val(outages, outage);
        } else if (was_down && !is_down) {
            g_array_index(outages, struct period, outages->len - 1).to = step->at;
        }
        was_down = is_down;
    }
    return outages;
}

static bool has_failed_start(const GArray *steps, struct period period)
{
    bool starts[PLACES] = {false};

    for (unsigned i = 0; i < steps->len; i++) {
        const struct step *step = &g_array_index(steps, struct step, i);
        bool is_down = step->state == SERVICE_STOPPED || step->state == SERVICE_FAILED;

        if (starts[step->host] && is_down && step->at > period.from && step->at < period.to) {
            return true;
        }
        starts[step->host] = step->state == SERVICE_STARTING;
    }
    return false;
}

/* Two sure outages may count as one if only times of doubt lie between them. */
static bool may_be_one(const GArray *possible, struct period first, struct period second)
{
    for (unsigned i = 0; i < possible->len; i++) {
        struct period outage = g_array_index(possible, struct period, i);

        if (outage.from <= first.to && second.from <= outage.to) {
            return true;
        }
    }
    return false;
}

bool truth_downtime(const struct host *reader, const char *name, bool promoted, struct period period,
                    struct downtime *downtime)
{
    const GArray *steps = steps_of(name);
    const int64_t second = SIM_SECOND; /* the period comes from whole seconds, rounded down */

    if (steps == NULL) {
        return false;
    }
    g_autoptr(GArray) sure = outages_of(reader, steps, promoted, false);
    g_autoptr(GArray) possible = outages_of(reader, steps, promoted, true);

    *downtime = (struct downtime){.start_failed = has_failed_start(steps, period)};
    /* the time before the first start is no outage */
    for (unsigned i = 1; i < sure->len; i++) {
        struct period outage = g_array_index(sure, struct period, i);

        if (outage.to > period.from + second && outage.from < period.to && outage.to > outage.from) {
            downtime->least += MIN(outage.to, period.to) - outage.from;
            downtime->fewest_times +=
                downtime->fewest_times == 0 ||
                !may_be_one(possible, g_array_index(sure, struct period, i - 1), outage);
        }
    }
    for (unsigned i = 0; i < possible->len; i++) {
        struct period outage = g_array_index(possible, struct period, i);

        if (outage.to >= period.from && outage.from <= period.to + 2 * second) {
            downtime->most += MIN(outage.to, period.to + 2 * second) - outage.from;
            downtime->most_times++;
        }
    }
    return true;
}

void truth_each_outage(const struct host *reader,
                       void (*fn)(const char *name, struct period outage, void *arg), void *arg)
{
    GHashTableIter iter;
    gpointer name, steps;

    for (g_hash_table_iter_init(&iter, services); g_hash_table_iter_next(&iter, &name, &steps);) {
        g_autoptr(GArray) sure = outages_of(reader, steps, false, false);

        for (unsigned i = 1; i < sure->len && g_array_index(sure, struct period, i).to != G_MAXINT64; i++) {
            fn(name, g_array_index(sure, struct period, i), arg);
        }
    }
}

/* ---- hosts ---- */

void truth_mishap(const struct host *h, enum mishap mishap)
{
    struct host_mishap noted = {(int64_t)h->cluster->sim->now, h, mishap};

    if (mishaps != NULL) {
        g_array_append_val(mishaps, noted);
    }
}

bool truth_has_mishap(const struct host *h, enum mishap mishap, struct period period)
{
    for (unsigned i = 0; mishaps != NULL && i < mishaps->len; i++) {
        const struct host_mishap *m = &g_array_index(mishaps, struct host_mishap, i);

        if (m->host == h && m->mishap == mishap && m->at >= period.from && m->at <= period.to) {
            return true;
        }
    }
    return false;
}
