/* The clusters in which forecasts are tried (forecasts.h). */
#include "tests/sim/cluster/forecasts/parts.h"

#include "lib/common/results.h"
#include "lib/common/text.h"

#define PAIRS_PER_SEED 10u
#define QUIET_S 20u /* longer than a monitor's interval, and than the delay of pingd */
#define REST_LIMIT_S 900u
#define PROMOTED_BONUS 1000u
#define DELAY_MAX_S 6u

/* A run has its own process. */
static struct {
    GHashTable *calls; /* NULL: the run is of another kind */
    bool has_mishaps;
    bool scores_follow_role;
    unsigned ping_delay_s;
    struct host *lagging; /* its agent gives its replica the score 0; or NULL */
} state;

GHashTable *forecasts_calls(void)
{
    return state.calls;
}

bool forecasts_have_mishaps(void)
{
    return state.has_mishaps;
}

struct host *forecasts_dc(struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        crmd_t *core = c->host[i].power ? controld_core(&c->host[i]) : NULL;

        if (core != NULL && crmd_is_dc(core)) {
            return &c->host[i];
        }
    }
    return NULL;
}

/* ---- agents ---- */

static void set_pingd(struct host *h, const char *value)
{
    struct host *router = host_is_remote(h) ? remote_router(h) : h;
    xmlNode *request = router != NULL ? xml_new("request") : NULL;

    if (request != NULL) {
        xml_set(request, "task", "update");
        xml_set(request, "attr_name", "pingd");
        xml_set(request, "attr_value", value);
        xml_set(request, "attr_host", h->name);
        xml_set_int(request, "attr_is_remote", host_is_remote(h));
        xml_setf(request, "attr_dampening", "%us", state.ping_delay_s);
        attrd_call(router, request, NULL);
    }
}

/* The score is 5, the host's index, and this bonus. */
static void rate(struct host *h)
{
    const struct service *db = service_find(h, "db");
    bool is_promoted = db != NULL && db->state == SERVICE_PROMOTED;

    h->promotion_bonus = is_promoted          ? PROMOTED_BONUS * state.scores_follow_role
                         : h == state.lagging ? 0 - (5 + h->index)
                                              : 0;
    if (service_active(db)) {
        service_set_score(h, "db", true);
    }
}

void forecasts_call_ends(struct host *h, const char *rsc, const char *action, int rc)
{
    if (state.calls == NULL || same_text(action, "notify")) {
        return;
    }
    if (rc == OCF_UNKNOWN_ERROR) {
        g_hash_table_add(state.calls, g_strdup(FORECASTS_FAILURE));
    }
    if (!same_text(action, "monitor")) {
        g_hash_table_add(state.calls, g_strjoin(" ", rsc, action, h->name, NULL));
    }
    if (same_text(rsc, "ping") && rc == OCF_OK) {
        set_pingd(h, same_text(action, "stop") ? NULL : "1");
    } else if (same_text(rsc, "db") && !same_text(action, "monitor")) {
        state.lagging = state.lagging == h ? NULL : state.lagging;
        rate(h);
    }
}

/* ---- the configuration ---- */

void plan_forecasts(struct world *c)
{
    struct sim *s = c->sim;

    c->plan = (struct plan){.fencing = true, .counted = true, .stays_off = true, .no_quorum_policy = "stop"};
    c->plan.singles = (unsigned)(1 + sim_below(s, 4));
    c->plan.group = sim_chance(s, 70);
    c->plan.clone = sim_chance(s, 30);
    c->plan.promotable = sim_chance(s, 65);
    c->plan.ordering = c->plan.group && sim_chance(s, 70);
    c->plan.migration = sim_chance(s, 20);
    c->plan.threshold = sim_chance(s, 50) ? 0 : 1;
    c->plan.remote = sim_chance(s, 20);
    c->plan.guest = sim_chance(s, 25);
    c->plan.bundle = sim_chance(s, 25);
}

void plan_results(struct world *c)
{
    plan_forecasts(c);
    state.has_mishaps = true;
}

static struct host *any_host(struct world *c)
{
    return &c->host[sim_below(c->sim, c->n)];
}

static const char *any_single(struct world *c)
{
    static const char *const singles[] = {"single1", "single2", "single3", "single4"};

    return singles[sim_below(c->sim, c->plan.singles)];
}

G_GNUC_PRINTF(3, 4) static void add(struct world *c, const char *section, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    g_autofree char *text = g_strdup_vprintf(format, args);
    va_end(args);
    admin_modify(forecasts_dc(c), section, text);
    cluster_advance(c, SIM_SECOND);
}

static void add_ping(struct world *c)
{
    add(c, "resources",
        "<clone id='ping-clone'><primitive id='ping' class='ocf' provider='pacemaker' type='ping'/></clone>");
    cluster_advance(c, QUIET_S * SIM_SECOND);
    add(c, "constraints",
        "<rsc_location id='needs-pingd' rsc='%s'><rule id='no-pingd' score='-INFINITY' boolean-op='or'>"
        "<expression id='unset' attribute='pingd' operation='not_defined'/>"
        "<expression id='low' attribute='pingd' operation='lt' value='1'/></rule></rsc_location>",
        c->plan.group && sim_chance(c->sim, 40) ? "web" : any_single(c));
}

static void enrich(struct world *c)
{
    static const char *const stickiness[] = {"0", "1", "100", "100", "100", "1000"};
    static const char *const scores[] = {"INFINITY", "INFINITY", "-INFINITY", "50"};

    add(c, "configuration",
        "<rsc_defaults><meta_attributes id='defaults'><nvpair id='stickiness' name='resource-stickiness' "
        "value='%s'/></meta_attributes></rsc_defaults>",
        stickiness[sim_below(c->sim, G_N_ELEMENTS(stickiness))]);
    if (sim_chance(c->sim, 50)) {
        add_ping(c);
    }
    for (unsigned i = 0, n = (unsigned)sim_below(c->sim, 3); i < n; i++) {
        const char *rsc = any_single(c), *node = any_host(c)->name;

        add(c, "constraints", "<rsc_location id='likes-%u' rsc='%s' node='%s' score='%s'/>", i, rsc, node,
            sim_chance(c->sim, 50) ? "500" : "50");
    }
    if (c->plan.singles >= 3 && sim_chance(c->sim, 50)) {
        add(c, "constraints", "<rsc_colocation id='third' rsc='single3' with-rsc='single2' score='%s'/>",
            scores[sim_below(c->sim, G_N_ELEMENTS(scores))]);
    }
    if (c->plan.singles >= 2 && c->plan.promotable && sim_chance(c->sim, 40)) {
        add(c, "constraints",
            "<rsc_colocation id='second' rsc='single2' with-rsc='db-clone' with-rsc-role='Promoted' "
            "score='%s'/>",
            scores[sim_below(c->sim, G_N_ELEMENTS(scores))]);
    }
}

/* ---- what happens between two commands ---- */

bool forecasts_wait_for_rest(struct world *c)
{
    uint64_t end = c->sim->now + REST_LIMIT_S * SIM_SECOND;

    cluster_advance(c, QUIET_S * SIM_SECOND);
    while (!c->sim->failed && c->sim->now < end) {
        struct host *dc = forecasts_dc(c);
        bool is_quiet = c->sim->now - c->last_scheduler_run > QUIET_S * SIM_SECOND;

        if (dc != NULL && is_quiet && invariants_pending_operation(based_cib(dc)) == NULL) {
            return true;
        }
        cluster_advance(c, 2 * SIM_SECOND);
    }
    if (!c->sim->failed) {
        cluster_fail(c, NULL, "the cluster never came to rest");
    }
    return false;
}

static void fail_somewhere(struct world *c)
{
    const char *rsc = c->plan.promotable && sim_chance(c->sim, 25) ? "db" : any_single(c);

    for (unsigned i = 0, first = (unsigned)sim_below(c->sim, c->n); i < c->n; i++) {
        struct host *h = &c->host[(first + i) % c->n];

        /* no forecast knows of a failure that no monitor has found */
        if (h->power && service_active(service_find(h, rsc)) && execd_monitors(h, rsc)) {
            service_die(h, rsc);
            return;
        }
    }
}

static void let_lag(struct world *c)
{
    struct host *earlier = state.lagging;

    state.lagging = any_host(c);
    if (earlier != NULL && earlier->power) {
        rate(earlier);
    }
    if (state.lagging->power) {
        rate(state.lagging);
    }
}

static bool all_have_power(const struct world *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        if (!c->host[i].power) {
            return false;
        }
    }
    return true;
}

static void disturb(struct world *c)
{
    unsigned dice = (unsigned)sim_below(c->sim, 100);

    if (dice < 20) {
        fail_somewhere(c);
    } else if (dice < 32) {
        let_lag(c);
    } else if (dice < 38) {
        admin_meta(forecasts_dc(c), any_single(c), "is-managed", "false");
    } else if (dice < 41 && c->n > 2 && all_have_power(c)) {
        host_power_off(any_host(c), "power fails, and stays away");
    } else {
        return;
    }
    forecasts_wait_for_rest(c);
}

bool forecasts_run(struct world *c)
{
    c->worsen(c);
    state.calls = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    state.scores_follow_role = sim_chance(c->sim, 70);
    state.ping_delay_s = (unsigned)sim_below(c->sim, DELAY_MAX_S);
    if (cluster_start(c)) {
        enrich(c);
        forecasts_wait_for_rest(c);
    }
    for (unsigned i = 0; i < PAIRS_PER_SEED && !c->sim->failed; i++) {
        disturb(c);
        if (!c->sim->failed) {
            forecasts_try_one(c);
        }
    }
    g_hash_table_unref(state.calls);
    state.calls = NULL;
    return !c->sim->failed;
}
