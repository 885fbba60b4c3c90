/* A command's result against what has really happened (forecasts.h). That no service runs twice is an
 * invariant of every run. */
#include "tests/sim/cluster/forecasts/parts.h"

#include <stdio.h>
#include <sys/mman.h>

#include "analysis/plan/parts.h"
#include "lib/common/text.h"

constexpr uint64_t NOTICE_US = 10 * SIM_SECOND;
constexpr unsigned STABLE_S = 40; /* three monitors */

struct figures {
    unsigned pairs, with_failure, with_fencing, done, timed_out, cut_off, taken_back, back_refused, left_down;
};

/* In memory that the runs share. */
static struct figures *figures;

void results_begin_figures(void)
{
    figures = mmap(nullptr, sizeof(*figures), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    assert(figures != MAP_FAILED);
}

void results_print_figures(void)
{
    if (figures != nullptr) {
        printf("# %u pairs of state and intent, %u with a failed operation and %u with a fencing; %u done, "
               "%u timed out, %u lost their node, %u taken back, %u ways back refused; %u left a service "
               "down, and said why\n",
               figures->pairs, figures->with_failure, figures->with_fencing, figures->done,
               figures->timed_out, figures->cut_off, figures->taken_back, figures->back_refused,
               figures->left_down);
    }
}

struct attempt {
    struct world *c;
    const plan_t *plan;
    const char *words;
    bool goes_back;
    struct mishap_facts mishap;
    GHashTable *worked; /* ids of services */
    unsigned fencings[HOSTS_MAX + REMOTES_MAX];
    struct execution_result result;
};

#define complain(a, format, ...)                                                                             \
    cluster_fail((a)->c, nullptr, "%s, and %s: " format "; it said: %s", (a)->words, (a)->mishap.name,       \
                 __VA_ARGS__ __VA_OPT__(, )(a)->result.message)

/* By the agents: one host has as many of its primitives as the best had before, and the role. */
static bool really_works(const struct attempt *a, const struct forecast_service *service)
{
    const xmlNode *cib = a->plan->input.cib;

    for (unsigned i = 0; i < a->c->n; i++) { /* it may have new members */
        cib = a->c->host[i].power && based_cib(&a->c->host[i]) != nullptr ? based_cib(&a->c->host[i]) : cib;
    }
    pe_sched *s = pe_unpack(&(struct pe_input){.cib = (xmlNode *)cib, .now = a->plan->input.now});
    g_autofree char *truth = forecasts_truth(a->c, s, service->id);
    bool is_complete = false;

    pe_free(s);
    for (const char *at = strchr(truth, '('); at != nullptr; at = strchr(at + 1, '(')) {
        is_complete = is_complete || (uint32_t)atoi(at + 1) >= MIN(service->before.best, service->after.best);
    }
    return is_complete &&
           (!service->before.promoted || !service->after.promoted || strchr(truth, '*') != nullptr);
}

static const struct execution_event *event_of(const GArray *events, const char *subject)
{
    for (guint i = 0; i < events->len; i++) {
        if (same_text(g_array_index(events, struct execution_event, i).subject, subject)) {
            return &g_array_index(events, struct execution_event, i);
        }
    }
    return nullptr;
}

static void compare_fencings(const struct attempt *a)
{
    bool has_any = false;

    for (unsigned i = 0; i < a->c->n + a->c->remotes; i++) {
        const struct host *h = &a->c->host[i];
        const struct execution_event *told = event_of(a->result.fencings, h->name);
        bool is_fenced = h->fencings > a->fencings[i];

        has_any = has_any || is_fenced || told != nullptr;
        if (is_fenced && told == nullptr) {
            complain(a, "%s was fenced", h->name);
        } else if (told != nullptr && told->is_over && !is_fenced) {
            complain(a, "%s was not fenced", h->name);
        } else if (told != nullptr && !told->is_forecast && a->result.end == EXECUTION_DONE) {
            complain(a, "it is done in spite of the fencing of %s", h->name);
        } else if (told != nullptr && !told->is_forecast && !mishap_explains_fencing()) {
            complain(a, "nothing but the command has got %s fenced", h->name);
        }
    }
    figures->with_fencing += has_any;
}

static bool is_promoted_on(const struct forecast_service *service, const char *node)
{
    for (guint i = 0; i < service->before.v->len; i++) {
        const struct place *place = &g_array_index(service->before.v, struct place, i);

        if (place->role == ROLE_PROMOTED && same_text(place->node, node)) {
            return true;
        }
    }
    return false;
}

/* Whether an agent has stopped a primitive of it on the host where it ran, or demoted it. */
static bool has_lost_a_part(const struct attempt *a, const struct forecast_service *service)
{
    GHashTableIter iter;
    gpointer call;

    for (g_hash_table_iter_init(&iter, forecasts_calls()); g_hash_table_iter_next(&iter, &call, nullptr);) {
        g_auto(GStrv) words = g_strsplit(call, " ", 3);
        const pe_rsc *r = words[1] != nullptr ? pe_rsc_by_id(a->plan->model, words[0]) : nullptr;

        if (r == nullptr || !same_text(pe_outer(r)->id, service->id) || r->migratable) {
            continue;
        }
        bool is_single = pe_outer(r)->variant == PE_PRIMITIVE || pe_outer(r)->variant == PE_GROUP;
        const pe_node *home = serving_node(r);

        if (is_single ? same_text(words[1], "stop") && home != nullptr && same_text(home->name, words[2])
                      : same_text(words[1], "demote") && is_promoted_on(service, words[2])) {
            return true;
        }
    }
    return false;
}

static void compare_interruptions(const struct attempt *a)
{
    for (guint i = 0; i < a->plan->forecast->services->len; i++) {
        const struct forecast_service *service = a->plan->forecast->services->pdata[i];
        const struct execution_event *told = event_of(a->result.interruptions, service->id);
        bool is_plain = same_text(service->kind, "primitive") || same_text(service->kind, "group");
        bool may_be_otherwise = !is_plain || a->c->plan.migration || !a->mishap.spares_the_past;

        if (!g_hash_table_contains(a->worked, service->id)) {
            continue;
        }
        if (told == nullptr && has_lost_a_part(a, service)) {
            complain(a, "%s was interrupted", service->id);
        } else if (told != nullptr && !has_lost_a_part(a, service) && !may_be_otherwise &&
                   a->c->remotes == 0) {
            complain(a, "%s was not interrupted", service->id);
        }
    }
}

/* Returns whether one is down, with a reason. */
static bool compare_services(const struct attempt *a)
{
    bool has_down = false;

    for (guint i = 0; i < a->plan->forecast->services->len; i++) {
        const struct forecast_service *service = a->plan->forecast->services->pdata[i];
        const struct execution_event *absence = event_of(a->result.interruptions, service->id);
        const struct execution_event *down = event_of(a->result.down, service->id);
        bool is_meant_to_end = service->is_down || service->after.active == 0;

        if (!g_hash_table_contains(a->worked, service->id) || really_works(a, service) ||
            (is_meant_to_end && a->result.way_back != BACK_DONE)) {
            continue;
        }
        has_down = true;
        if (a->result.end == EXECUTION_DONE) {
            complain(a, "%s is down", service->id);
        } else if (down == nullptr && (absence == nullptr || absence->is_over)) {
            complain(a, "%s is down without a word", service->id);
        } else if (a->goes_back && a->mishap.spares_the_past) {
            complain(a, "%s could run again, and is down", service->id);
        }
    }
    return has_down;
}

/* The cluster notices a power failure only after the token's timeout. */
static bool has_unnoticed_loss(const struct attempt *a)
{
    for (unsigned i = 0; i < a->c->n; i++) {
        const struct host *h = &a->c->host[i];

        if (!h->power && h->lost_power_at + NOTICE_US > a->c->sim->now &&
            event_of(a->result.fencings, h->name) == nullptr && h->fencings == a->fencings[i]) {
            return true;
        }
    }
    return false;
}

static void judge(struct attempt *a)
{
    figures->with_failure += g_hash_table_contains(forecasts_calls(), FORECASTS_FAILURE);
    figures->done += a->result.end == EXECUTION_DONE;
    figures->timed_out += a->result.end == EXECUTION_TIMED_OUT;
    figures->taken_back += a->result.way_back == BACK_DONE;
    figures->back_refused += a->result.way_back == BACK_REFUSED;
    compare_fencings(a);
    if (a->result.end == EXECUTION_TIMED_OUT) { /* it says what it waits for, and that the cluster goes on */
        return;
    }
    if (has_unnoticed_loss(a)) {
        return;
    }
    compare_interruptions(a);
    figures->left_down += compare_services(a);
}

/* All nodes are back, and no failure is left. */
static void repair(struct world *c)
{
    for (unsigned round = 0; round < 3 && !c->sim->failed; round++) {
        faults_end(c);
        cluster_advance(c, 30 * SIM_SECOND);
        if (forecasts_dc(c) != nullptr) {
            admin_cleanup_failed(forecasts_dc(c));
        }
    }
    forecasts_wait_for_rest(c);
}

static struct host *any_seat(struct world *c)
{
    struct host *h = &c->host[sim_below(c->sim, c->n)];

    return h->power && based_cib(h) != nullptr ? h : forecasts_dc(c);
}

bool results_try(struct world *c, plan_t *plan, const char *words, bool goes_back)
{
    if (plan_is_refused(plan, false)) {
        return false;
    }
    g_autoptr(GHashTable) worked = g_hash_table_new(g_str_hash, g_str_equal);
    struct attempt a = {c, plan, words, goes_back, .worked = worked};
    struct host *seat = any_seat(c);
    uint32_t boot = seat->boot;

    for (guint i = 0; i < plan->forecast->services->len; i++) {
        const struct forecast_service *service = plan->forecast->services->pdata[i];

        if (service->is_service && service->before.active > 0 &&
            serves(pe_rsc_by_id(plan->model, service->id)) && really_works(&a, service)) {
            g_hash_table_add(worked, (gpointer)service->id);
        }
    }
    for (unsigned i = 0; i < c->n + c->remotes; i++) {
        a.fencings[i] = c->host[i].fencings;
    }
    note(seat, "quorate %s", words);
    g_hash_table_remove_all(forecasts_calls());
    a.mishap = mishap_begin(seat, plan);
    struct execution_options options = {
        .accepts_worse = true, .goes_back = goes_back, .stable_s = a.mishap.needs_watching ? STABLE_S : 0};

    a.result = forecasts_execute(seat, plan, &options);
    figures->pairs++;
    if (seat->boot != boot) {
        figures->cut_off++;
    } else if (!c->sim->failed) {
        judge(&a);
    }
    bool needs_repair = c->fencings > 0 || mishap_explains_fencing() ||
                        g_hash_table_contains(forecasts_calls(), FORECASTS_FAILURE);

    mishap_end();
    execution_result_clear(&a.result);
    if (needs_repair) {
        repair(c);
    } else {
        forecasts_wait_for_rest(c);
    }
    return true;
}
