/* How much at once: load of the nodes, jobs per node, batch limit (controller.md §4.5). */
#include "pacemaker/crmd/transition/transition_private.h"

enum throttle_mode {
    MODE_NONE = 0,
    MODE_LOW = 1,
    MODE_MEDIUM = 0x10,
    MODE_HIGH = 0x100,
    MODE_EXTREME = 0x1000
};

struct throttle_record {
    enum throttle_mode mode;
    int max;
};

struct node_jobs {
    int jobs, migrations;
    int kept; /* places of actions that wait for their claim, in this pass */
};

static const char *mode_name(enum throttle_mode mode)
{
    switch (mode) {
        case MODE_NONE: return "negligible";
        case MODE_LOW: return "low";
        case MODE_MEDIUM: return "medium";
        case MODE_HIGH: return "high";
        case MODE_EXTREME: return "extreme";
    }
    return "unknown";
}

static enum throttle_mode mode_from(int number)
{
    if (number >= MODE_EXTREME) {
        return MODE_EXTREME;
    }
    if (number >= MODE_HIGH) {
        return MODE_HIGH;
    }
    if (number >= MODE_MEDIUM) {
        return MODE_MEDIUM;
    }
    return number >= MODE_LOW ? MODE_LOW : MODE_NONE;
}

void throttle_init(struct crmd *c)
{
    c->te->job_max = 2 * (int)c->settings.cores;
    c->te->own_mode = -1;
    fsa_timer_run(c, CRMD_TIMER_THROTTLE);
}

void throttle_options(struct crmd *c)
{
    const char *of_node = c->settings.node_action_limit;
    int limit = int_parse_min(of_node != NULL ? of_node : option_text(c, "node-action-limit"), 0);

    c->te->job_max = limit > 0 ? limit : 2 * (int)c->settings.cores;
}

/* Percent, with or without the sign. */
static int load_threshold(struct crmd *c)
{
    return (int)int_leading(option_text(c, "load-threshold"), 80);
}

static enum throttle_mode mode_for(double load, double low, double medium, double high, double extreme)
{
    if (extreme > 0 && load > extreme) {
        return MODE_EXTREME;
    }
    if (load > high) {
        return MODE_HIGH;
    }
    if (load > medium) {
        return MODE_MEDIUM;
    }
    return load > low ? MODE_LOW : MODE_NONE;
}

static enum throttle_mode cib_mode(struct crmd *c, double share)
{
    double max = c->settings.cores == 1 ? 0.4 : 0.95;
    double threshold = load_threshold(c) / 100.0;

    if (threshold > 0 && threshold < max) {
        max = threshold;
    }
    return share < 0 ? MODE_NONE : mode_for(share, 0.8 * max, 0.9 * max, max, 1.5 * max);
}

static enum throttle_mode cpu_mode(struct crmd *c, double loadavg)
{
    double threshold = load_threshold(c) / 100.0;
    double cores = c->settings.cores == 1 ? 0.6 : c->settings.cores;

    if (threshold <= 0 || loadavg < 0) {
        return MODE_NONE;
    }
    return mode_for(loadavg, threshold * cores * 1.2, threshold * cores * 1.6, threshold * cores * 2.0, 0);
}

/* At each measurement, because people look for these lines at the time of a timeout or a fencing. */
static void log_load(const char *kind, enum throttle_mode mode, double load)
{
    if (mode >= MODE_HIGH) {
        log_notice("%s %s load detected: %f", mode == MODE_HIGH ? "High" : "Extreme", kind, load);
    } else if (mode == MODE_MEDIUM) {
        log_info("Moderate %s load detected: %f", kind, load);
    }
}

void crmd_load(crmd_t *c, double cib_share, double loadavg)
{
    enum throttle_mode cib, mode;

    if (c->stopped || !crmd_has(c, F_HA_CONNECTED)) {
        return;
    }
    cib = cib_mode(c, cib_share);
    mode = cpu_mode(c, loadavg);
    log_load("CIB", cib, cib_share);
    log_load("CPU", mode, loadavg);
    mode = cib > mode ? cib : mode;
    if ((int)mode == c->te->own_mode) {
        return;
    }
    log_info("New throttle mode: %s load (was %s)", mode_name(mode),
             c->te->own_mode < 0 ? "undetermined" : mode_name(mode_from(c->te->own_mode)));
    c->te->own_mode = (int)mode;

    xmlNode *msg XML_AUTO = message_request("throttle", NULL, NULL, SYS_CRMD, SYS_CRMD, NULL);

    xml_set_int(msg, "crm-limit-mode", mode);
    xml_set_int(msg, "crm-limit-max", c->te->job_max);
    c->ops.cluster_send(c->arg, NULL, CMSG_CRMD, msg);
}

void throttle_message(struct crmd *c, const xmlNode *msg)
{
    const char *node = xml_get(msg, "src");
    long long mode = 0, max = 0;
    struct throttle_record *record;

    if (node == NULL || xml_get_int(msg, "crm-limit-mode", &mode) != 0
        || xml_get_int(msg, "crm-limit-max", &max) != 0) {
        log_warn("Ignoring throttle message without %s", node ? "mode or maximum" : "sender");
        return;
    }
    record = g_hash_table_lookup(c->te->throttle, node);
    if (record == NULL) {
        record = g_new0(struct throttle_record, 1);
        g_hash_table_insert(c->te->throttle, g_strdup(node), record);
    }
    record->mode = mode_from(mode > INT32_MAX ? INT32_MAX : mode < 0 ? 0 : (int)mode);
    record->max = max > INT32_MAX ? INT32_MAX : max < 0 ? 0 : (int)max;
    log_debug("Node %s has %s load and supports at most %d jobs", node, mode_name(record->mode), record->max);
    if (crmd_has(c, F_THE_DC) && c->te->graph && !c->te->graph->complete) {
        te_trigger(c);
    }
}

int throttle_job_limit(struct crmd *c, const char *node)
{
    const struct throttle_record *record = node ? g_hash_table_lookup(c->te->throttle, node) : NULL;
    enum throttle_mode mode = record ? record->mode : MODE_LOW;
    int max = record ? record->max : c->te->job_max;

    switch (mode) {
        case MODE_NONE: break;
        case MODE_LOW: max /= 2; break;
        case MODE_MEDIUM: max /= 4; break;
        default: max = 1; break;
    }
    return max > 1 ? max : 1;
}

/* One busy node slows all: it may serve the storage that actions on the others need. */
int throttle_batch_limit(struct crmd *c, int limit)
{
    int peers = (int)peers_active_count(c->peers);
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, c->te->throttle);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct throttle_record *record = value;
        int part = peers / (record->mode == MODE_EXTREME ? 4 : 2);

        if (record->mode >= MODE_HIGH && (limit == 0 || limit > part)) {
            limit = part > 1 ? part : 1;
        }
    }
    return limit;
}

/* ---- jobs under way ---- */

static struct node_jobs *jobs_of(struct crmd *c, const char *node)
{
    struct node_jobs *jobs = g_hash_table_lookup(c->te->jobs, node);

    if (jobs == NULL) {
        jobs = g_new0(struct node_jobs, 1);
        g_hash_table_insert(c->te->jobs, g_strdup(node), jobs);
    }
    return jobs;
}

static bool is_migration(const struct te_action *action)
{
    return task_is_migration(action->task);
}

/* The host of a remote node's connection only passes the action on. */
static bool counts_as_migration(const struct te_action *action)
{
    return is_migration(action) && xml_get(action->xml, "router_node") == NULL;
}

static void job_add(struct crmd *c, const char *node, const struct te_action *action, int delta)
{
    if (node) {
        struct node_jobs *jobs = jobs_of(c, node);

        jobs->jobs += delta;
        jobs->migrations += counts_as_migration(action) ? delta : 0;
    }
}

static const char *worker_of(const struct te_action *action)
{
    return text_or(xml_get(action->xml, "router_node"), te_node(action));
}

void jobs_add(struct crmd *c, const struct te_action *action, int delta)
{
    if (counts_as_migration(action)) {
        job_add(c, te_meta(action, "CRM_meta_migrate_source"), action, delta);
        job_add(c, te_meta(action, "CRM_meta_migrate_target"), action, delta);
        return;
    }
    job_add(c, worker_of(action), action, delta);
}

void jobs_reset(struct crmd *c)
{
    g_hash_table_remove_all(c->te->jobs);
}

static bool job_allowed(struct crmd *c, const struct te_graph *graph, const struct te_action *action,
                        const char *node)
{
    const struct node_jobs *jobs = node ? g_hash_table_lookup(c->te->jobs, node) : NULL;
    int limit;

    if (node == NULL) {
        return true;
    }
    limit = throttle_job_limit(c, node);
    if (jobs && jobs->jobs >= limit) {
        log_debug("Peer %s is over its job limit of %d: deferring %s", node, limit,
                  text_or(te_key(action), "?"));
        return false;
    }
    if (jobs && graph->migration_limit > 0 && jobs->migrations >= graph->migration_limit
        && is_migration(action)) {
        log_debug("Peer %s is over its migration limit of %d: deferring %s", node, graph->migration_limit,
                  text_or(te_key(action), "?"));
        return false;
    }
    return true;
}

bool jobs_allowed(struct crmd *c, const struct te_graph *graph, const struct te_action *action)
{
    const char *router = xml_get(action->xml, "router_node");

    if (router == NULL && is_migration(action)) {
        return job_allowed(c, graph, action, te_meta(action, "CRM_meta_migrate_source"))
               && job_allowed(c, graph, action, te_meta(action, "CRM_meta_migrate_target"));
    }
    return job_allowed(c, graph, action, worker_of(action));
}

static bool has_free_place(struct crmd *c, const char *node)
{
    const struct node_jobs *jobs = node ? jobs_of(c, node) : nullptr;

    return jobs == nullptr || jobs->jobs + jobs->kept < throttle_job_limit(c, node);
}

/* The second node that works for the action, or NULL. */
static const char *partner_of(const struct te_action *action)
{
    const char *source = te_meta(action, "CRM_meta_migrate_source");

    if (!counts_as_migration(action)) {
        return nullptr;
    }
    return same_text(source, worker_of(action)) ? te_meta(action, "CRM_meta_migrate_target") : source;
}

bool jobs_have_place(struct crmd *c, const struct te_graph *graph, const struct te_action *action)
{
    int batch_limit = throttle_batch_limit(c, graph->batch_limit);
    bool is_batch_full = batch_limit > 0 && graph->pending + graph->kept_places >= (unsigned)batch_limit;

    return !is_batch_full && has_free_place(c, worker_of(action)) && has_free_place(c, partner_of(action));
}

void jobs_keep_place(struct crmd *c, struct te_graph *graph, const struct te_action *action)
{
    const char *const nodes[] = {worker_of(action), partner_of(action)};

    graph->kept_places++;
    for (size_t i = 0; i < G_N_ELEMENTS(nodes); i++) {
        if (nodes[i] != nullptr) {
            jobs_of(c, nodes[i])->kept++;
        }
    }
}

void jobs_free_places(struct crmd *c, struct te_graph *graph)
{
    GHashTableIter iter;
    gpointer jobs;

    graph->kept_places = 0;
    for (g_hash_table_iter_init(&iter, c->te->jobs); g_hash_table_iter_next(&iter, nullptr, &jobs);) {
        ((struct node_jobs *)jobs)->kept = 0;
    }
}

char *jobs_lane(const struct te_action *action)
{
    const char *router = xml_get(action->xml, "router_node");

    if (router == NULL && is_migration(action)) {
        return g_strdup_printf("between\n%s\n%s", text_or(te_meta(action, "CRM_meta_migrate_source"), ""),
                               text_or(te_meta(action, "CRM_meta_migrate_target"), ""));
    }
    return g_strconcat(is_migration(action) ? "move\n" : "job\n", worker_of(action), NULL);
}
