/* Metrics of what the CIB and the fencer's history tell. */
#include "config.h"
#include "tools/metrics/metrics.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/common/config/secrets.h"
#include "pengine/display.h"
#include "stonithd/client/stonith_client.h"
#include "tools/metrics/metrics_internal.h"
#include "lib/common/daemon/local_time.h"

/* ---- the cluster as a whole ---- */

/* "Sat Dec 19 21:14:05 2026", local time; -1 when it is none. */
static time_t written_time(const char *text)
{
    struct tm tm = {.tm_isdst = -1};
    const char *end = text != NULL ? strptime(text, "%a %b %d %H:%M:%S %Y", &tm) : NULL;

    return end != NULL && *end == '\0' ? mktime(&tm) : -1;
}

static void collect_options(metrics_t *m, const pe_sched *s)
{
    static const struct metric_family change = {
        "pacemaker_config_last_change", METRIC_COUNTER,
        "When the configuration was last changed, epoch seconds.",
    };
    GAUGE(age, "config_last_change_age_seconds", "Time since the configuration was last changed.");
    GAUGE(stonith, "stonith_enabled", "Whether nodes that failed are fenced.");
    GAUGE(maintenance, "maintenance_mode", "Whether the whole cluster is in maintenance mode.");
    GAUGE(tickets, "tickets", "Whether a ticket is granted here.");
    time_t changed = written_time(xml_get(s->cib, "cib-last-written"));

    if (changed != -1) {
        metric_set(m, &change, (double)changed, NULL);
        metric_set(m, &age, (double)MAX(time(NULL) - changed, 0), NULL);
    }
    metric_set(m, &stonith, s->stonith_enabled, NULL);
    metric_set(m, &maintenance, s->maintenance_mode, NULL);
    for (uint32_t i = 0; i < s->n_tickets; i++) {
        metric_set(m, &tickets, s->tickets[i]->granted, "ticket", s->tickets[i]->id, NULL);
    }
}

static void collect_constraints(metrics_t *m, const pe_sched *s)
{
    GAUGE(constraints, "location_constraints", "Location constraints; the value is the score.");
    const xmlNode *all = xml_first(xml_first(s->cib, "configuration"), "constraints");

    xml_foreach(location, all, "rsc_location") {
        const char *score = xml_get(location, "score"), *role = xml_get(location, "role");
        char *small = g_ascii_strdown(role != NULL ? role : "", -1);

        score = score != NULL ? score : xml_get(xml_first(location, "rule"), "score");
        metric_set(m, &constraints, metric_score(score_parse(score, NULL)), "constraint", xml_id(location),
                   "node", xml_get(location, "node"), "resource", xml_get(location, "rsc"), "role", small,
                   NULL);
        g_free(small);
    }
}

/* ---- nodes ---- */

static const char *node_type(const pe_node *n)
{
    return n->type == PE_MEMBER ? "member" : n->type == PE_REMOTE ? "remote" : "ping";
}

static void collect_node(metrics_t *m, const pe_node *n)
{
    GAUGE(nodes, "nodes", "States of each node: 1 when it is in the state, 0 when not.");
    GAUGE(attributes, "node_attributes", "Attributes of each node that is online; the value is always 1.");
    const struct {
        const char *name;
        bool now;
    } states[] = {
        {"online", n->online}, {"standby", n->standby}, {"standby_onfail", n->standby_onfail},
        {"maintenance", n->maintenance}, {"pending", n->pending}, {"unclean", n->unclean},
        {"shutdown", n->shutdown}, {"expected_up", n->expected_up}, {"dc", n->is_dc},
    };

    for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
        metric_set(m, &nodes, states[i].now, "node", n->name, "status", states[i].name, "type", node_type(n),
                   NULL);
    }
    for (uint32_t i = 0; n->online && i < n->attrs.n; i++) {
        const struct pe_pair *p = &n->attrs.pairs[i];

        if (!status_attribute_hidden(p->name)) {
            metric_set(m, &attributes, 1, "name", p->name, "node", n->name, "value",
                       secret_node_attribute_shown(p->name, p->value), NULL);
        }
    }
}

/* ---- resources ---- */

/* What a primitive is part of; NULL: nothing of that kind. */
struct place {
    const char *bundle, *clone, *group;
};

static void collect_primitive(metrics_t *m, const pe_rsc *r, const char *node, const struct place *in)
{
    GAUGE(resources, "resources", "States of each resource: 1 when it is in the state, 0 when not.");
    const struct status_view view = {.show = SHOW_PENDING};
    char *agent = agent_text(r), *role = g_ascii_strdown(displayed_state(&view, r), -1);
    const struct {
        const char *name;
        bool now;
    } states[] = {
        {"active", pe_active(r, true)}, {"orphaned", r->orphan}, {"blocked", r->blocked},
        {"failed", r->failed}, {"failure_ignored", r->fail_ignored},
    };

    /* instances of a clone that do not run have the same labels */
    for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
        metric_raise(m, &resources, states[i].now, "agent", agent, "clone", in->clone, "group", in->group,
                     "managed", r->managed ? "true" : "false", "node", node, "resource", rsc_shown_name(r),
                     "role", role, "status", states[i].name, in->bundle != NULL ? "bundle" : NULL, in->bundle,
                     NULL);
    }
    free(agent);
    g_free(role);
}

static void collect_resource(metrics_t *m, const pe_rsc *r, struct place in);

static void collect_bundle(metrics_t *m, const struct pe_bundle_data *b, struct place in)
{
    for (uint32_t i = 0; i < b->n; i++) {
        const struct pe_replica *p = &b->replicas[i];
        const pe_rsc *const parts[] = {p->ip, p->child, p->container, p->remote};

        for (size_t k = 0; k < sizeof(parts) / sizeof(parts[0]); k++) {
            if (parts[k] != NULL) {
                collect_resource(m, parts[k], in);
            }
        }
    }
}

static void collect_resource(metrics_t *m, const pe_rsc *r, struct place in)
{
    switch (r->variant) {
    case PE_PRIMITIVE:
        for (uint32_t i = 0; i < r->running.n; i++) {
            collect_primitive(m, r, r->running.v[i]->name, &in);
        }
        if (r->running.n == 0) {
            collect_primitive(m, r, NULL, &in);
        }
        return;
    case PE_BUNDLE:
        in.bundle = r->id;
        collect_bundle(m, r->bundle, in);
        return;
    case PE_CLONE:
        in.clone = r->id;
        break;
    case PE_GROUP:
        in.group = rsc_shown_name(r);
        break;
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        collect_resource(m, r->children.v[i], in);
    }
}

/* ---- collectors ---- */

void metrics_cluster(metrics_t *m, xmlNode *cib, bool live)
{
    gint64 started = g_get_monotonic_time();
    pe_sched *s;

    if (cib != NULL) {
        const struct pe_input input = {.cib = cib, .now = local_time_now()};

        s = pe_unpack_for_display(&input);
        collect_options(m, s);
        collect_constraints(m, s);
        for (uint32_t i = 0; i < s->nodes.n; i++) {
            collect_node(m, s->nodes.v[i]);
        }
        for (uint32_t i = 0; i < s->resources.n; i++) {
            if (!s->resources.v[i]->orphan || pe_active(s->resources.v[i], true)) {
                collect_resource(m, s->resources.v[i], (struct place){NULL, NULL, NULL});
            }
        }
        metrics_history(m, s);
        pe_free(s);
        metrics_diagnosis(m, &input, live);
    }
    metrics_collected(m, "pacemaker", started, cib != NULL);
}

static const char *outcome(const stonith_history_t *e)
{
    return e->state == FENCING_FAILED ? "failed" : e->state == FENCING_DONE ? "success" : "pending";
}

void metrics_fencing(metrics_t *m, const GPtrArray *history)
{
    GAUGE(events, "fencing_events", "Fencing operations in the fencer's history.");
    GAUGE(last, "fencing_last_timestamp_seconds", "When the last fencing operation of each kind ended.");
    GHashTable *counts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (guint i = 0; history != NULL && i < history->len; i++) {
        const stonith_history_t *e = g_ptr_array_index(history, i);
        const char *status = outcome(e);
        char *key = g_strdup_printf("%s\n%s\n%s", e->target, e->action, status);
        guint count = GPOINTER_TO_UINT(g_hash_table_lookup(counts, key)) + 1;

        g_hash_table_replace(counts, key, GUINT_TO_POINTER(count));
        metric_set(m, &events, count, "action", e->action, "node", e->target, "status", status, NULL);
        if (e->completed > 0) {
            metric_raise(m, &last, (double)e->completed, "action", e->action, "node", e->target,
                         "status", status, NULL);
        }
    }
    g_hash_table_destroy(counts);
}
