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
};

struct host_mishap {
    int64_t at;
    const struct host *host;
    enum mishap mishap;
};

struct call {
    int64_t at;
    const struct host *host;
    const char *action; /* interned */
    bool ends;
};

static GHashTable *calls;    /* name -> struct call */
static GHashTable *services; /* name -> struct step, in the order of time */
static GArray *mishaps;

void truth_start(void)
{
    services = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    calls = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    mishaps = g_array_new(FALSE, FALSE, sizeof(struct host_mishap));
}

void truth_stop(void)
{
    g_hash_table_unref(g_steal_pointer(&services));
    g_hash_table_unref(g_steal_pointer(&calls));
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

void truth_found_dead(const struct host *h, const char *name)
{
    GArray *steps = steps_of(name);

    for (unsigned i = steps != NULL && h != NULL ? steps->len : 0; i > 0; i--) {
        struct step *step = &g_array_index(steps, struct step, i - 1);

        if (step->host == h->index) {
            step->is_doubt = step->is_doubt && !step->is_death;
            return;
        }
    }
}

/* The periods in which no host gives the service, not even perhaps. */
static GArray *outages_of(const GArray *steps)
{
    GArray *outages = g_array_new(FALSE, FALSE, sizeof(struct period));
    struct period outage = {0, G_MAXINT64};
    uint64_t givers = 0; /* a bit for each host */

    g_array_append_val(outages, outage);
    for (unsigned i = 0; i < steps->len; i++) {
        const struct step *step = &g_array_index(steps, struct step, i);
        bool gives = step->state == SERVICE_PROMOTED || step->state == SERVICE_STARTED,
             was_down = givers == 0;

        if (!step->is_doubt) {
            givers = gives ? givers | 1ULL << step->host : givers & ~(1ULL << step->host);
        }
        if (givers == 0 && !was_down) {
            outage.from = step->at;
            g_array_append_val(outages, outage);
        } else if (was_down && givers != 0) {
            g_array_index(outages, struct period, outages->len - 1).to = step->at;
        }
    }
    return outages;
}

bool truth_has_start(const char *name, struct period period)
{
    const GArray *steps = steps_of(name);
    enum service_state states[PLACES] = {SERVICE_STOPPED};

    for (unsigned i = 0; steps != NULL && i < steps->len; i++) {
        const struct step *step = &g_array_index(steps, struct step, i);
        bool has_started = states[step->host] == SERVICE_STARTING && step->state == SERVICE_STARTED;

        if (has_started && !step->is_doubt && step->at > period.from && step->at < period.to) {
            return true;
        }
        states[step->host] = step->is_doubt && !step->is_death ? states[step->host] : step->state;
    }
    return false;
}

bool truth_has_failed_start(const char *name, struct period period)
{
    const GArray *steps = steps_of(name);
    bool starts[PLACES] = {false};

    for (unsigned i = 0; steps != NULL && i < steps->len; i++) {
        const struct step *step = &g_array_index(steps, struct step, i);
        bool is_down = step->state == SERVICE_STOPPED || step->state == SERVICE_FAILED;

        if (starts[step->host] && is_down && step->at > period.from && step->at < period.to) {
            return true;
        }
        starts[step->host] = step->state == SERVICE_STARTING;
    }
    return false;
}

void truth_each_outage(void (*fn)(const char *name, struct period outage, void *arg), void *arg)
{
    GHashTableIter iter;
    gpointer name, steps;

    for (g_hash_table_iter_init(&iter, services); g_hash_table_iter_next(&iter, &name, &steps);) {
        g_autoptr(GArray) sure = outages_of(steps);

        for (unsigned i = 1; i < sure->len && g_array_index(sure, struct period, i).to != G_MAXINT64; i++) {
            fn(name, g_array_index(sure, struct period, i), arg);
        }
    }
}

/* ---- agents ---- */

void truth_call(const struct host *h, const char *name, const char *action, bool ends)
{
    if (calls == NULL) {
        return;
    }
    struct call call = {(int64_t)h->cluster->sim->now, h, g_intern_string(action), ends};
    GArray *earlier = g_hash_table_lookup(calls, name);

    if (earlier == NULL) {
        earlier = g_array_new(FALSE, FALSE, sizeof(call));
        g_hash_table_insert(calls, g_strdup(name), earlier);
    }
    g_array_append_val(earlier, call);
}

bool truth_has_call(const struct host *h, const char *name, const char *action, bool ends,
                    struct period period)
{
    const GArray *all = g_hash_table_lookup(calls, name);

    for (unsigned i = 0; all != NULL && i < all->len; i++) {
        const struct call *call = &g_array_index(all, struct call, i);
        bool is_meant =
            (h == NULL || call->host == h) && (action == NULL || strcmp(call->action, action) == 0);

        if (is_meant && call->ends == ends && call->at >= period.from && call->at <= period.to) {
            return true;
        }
    }
    return false;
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
        bool is_meant = (h == NULL || m->host == h) && m->mishap == mishap;

        if (is_meant && m->at >= period.from && m->at <= period.to) {
            return true;
        }
    }
    return false;
}
