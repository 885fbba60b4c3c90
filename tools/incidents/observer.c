/* Turns what changes in the CIB into events. Pure.
 *
 * The observer follows the role of each resource on each node from the results of operations, so a patch
 * costs as much as what it touches. The scheduler is asked only about fencing and on-fail. */
#include "config.h"
#include "tools/incidents/observer_parts.h"

#include "cib/document/patch.h"
#include "lib/common/config/agent_output.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/config/node_state.h"
#include "lib/common/results.h"
#include "lib/common/config/secrets.h"
#include "lib/common/transition_key.h"
#include "lib/common/config/history_entry.h"

#define FORGET_S (24LL * 3600) /* a stopped resource that the status has not had for so long */

/* A resource on a node. */
struct place {
    enum role role;
    enum role when_lost; /* holds again if the node comes back with the same history */
    bool is_service;     /* not a fence device */
    bool is_dlm;         /* what uses its locks waits until a lost node is fenced */
    bool deleted;        /* from the configuration */
    enum role left_as;   /* when its node left in order, until something shows its end */
    long long seen;
    long long well_at;            /* the end of the latest operation that has shown it active; 0: it is not */
    char *results;                /* signatures of the results in its history */
    long long last_call, last_at; /* of the latest result since the node joined */
};

/* A result that has not been seen before. */
struct result {
    const char *node, *resource;
    struct place *place;
    const xmlNode *op;
    long long at, call;
};

static void place_free(gpointer data)
{
    g_free(((struct place *)data)->results);
    g_free(data);
}

static void node_free(gpointer data)
{
    struct node *n = data;

    g_hash_table_unref(n->places);
    g_free(n->why_fenced);
    g_free(n);
}

static GHashTable *by_name(GDestroyNotify free_value)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free_value);
}

observer_t *observer_new(event_fn emit, void *arg)
{
    observer_t *o = g_new(observer_t, 1);

    *o = (observer_t){.emit = emit, .arg = arg, .quorum = -1, .nodes = by_name(node_free)};
    o->instances[0] = by_name(NULL);
    o->instances[1] = by_name(NULL);
    o->fencings = by_name(NULL);
    o->doubled = by_name(NULL);
    o->plans = plans_new();
    o->declared = secret_declared_new();
    return o;
}

static void forget_configuration(observer_t *o)
{
    if (o->configured != NULL) {
        g_hash_table_unref(g_steal_pointer(&o->configured));
    }
    xml_free(g_steal_pointer(&o->configuration));
}

void observer_free(observer_t *o)
{
    if (o != NULL) {
        g_hash_table_unref(o->nodes);
        g_hash_table_unref(o->instances[0]);
        g_hash_table_unref(o->instances[1]);
        g_hash_table_unref(o->fencings);
        g_hash_table_unref(o->declared);
        g_hash_table_unref(o->doubled);
        plans_free(o->plans);
        forget_configuration(o);
        g_free(o);
    }
}

void observer_since(observer_t *o, long long since, long long now)
{
    o->watching = now;
    o->since = since;
}

void observer_noticing(observer_t *o, long long seconds)
{
    o->noticing = seconds;
}

struct node *observer_node(observer_t *o, const char *name)
{
    struct node *n = g_hash_table_lookup(o->nodes, name);

    if (n == NULL) {
        n = g_new0(struct node, 1);
        n->places = by_name(place_free);
        g_hash_table_insert(o->nodes, g_strdup(name), n);
    }
    return n;
}

xmlNode *event_new(const char *kind, long long at, const char *node, const char *resource)
{
    xmlNode *event = xml_new(kind);

    xml_set_int(event, "at", at);
    event_set_text(event, "node", node);
    event_set_text(event, "resource", resource);
    return event;
}

void observer_emit(observer_t *o, xmlNode *event)
{
    if (event_number(event, "at") + event_number(event, "took") / 1000 >= o->since) {
        o->emit(o->arg, event);
    }
    xml_free(event);
}

static bool is_task(const xmlNode *op, const char *task)
{
    return same_text(xml_get(op, "operation"), task);
}

static bool records_probe(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);

    return entry_is_probe(&entry);
}

static bool records_failure(const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);

    return entry_is_failure(&entry);
}

/* With the call ID 0, a new controller only repeats what the one before it may have left running. */
static bool is_repetition(const xmlNode *op)
{
    return same_text(xml_get(op, "call-id"), "0");
}

/* ---- roles ---- */

static int instances(const observer_t *o, const char *resource, enum role role)
{
    return GPOINTER_TO_INT(g_hash_table_lookup(o->instances[role - STARTED], resource));
}

bool observer_is_active(observer_t *o, const char *node, const char *resource)
{
    const struct place *place = g_hash_table_lookup(observer_node(o, node)->places, resource);

    return place != NULL && place->role != STOPPED;
}

/* A recurring monitor's result has the time of its end, and any other that of its beginning. */
static long long took_ms(const xmlNode *op)
{
    return event_number(op, "interval") > 0 ? 0 : event_number(op, "exec-time");
}

static long long end_of(const struct result *r)
{
    return r->at + took_ms(r->op) / 1000;
}

static xmlNode *service_event_new(observer_t *o, const char *kind, const struct result *r, enum role role,
                                  long long at)
{
    xmlNode *event = event_new(kind, at, r->node, r->resource);

    xml_set(event, "role", role == PROMOTED ? "promoted" : NULL);
    set_if_true(event, "clone", observer_copies_of(o, r->resource) == COPIES_MANY);
    return event;
}

/* is_found: it has gone down at an unknown time before. */
static void tell_down(observer_t *o, const struct result *r, enum role role, bool is_found)
{
    if (!r->place->is_service) {
        return;
    }
    long long at = records_probe(r->op) ? end_of(r) : r->at;
    xmlNode *event = service_event_new(o, "down", r, role, at);

    set_if_positive(event, "well", MIN(r->place->well_at, at));
    set_if_true(event, "found", is_found);
    observer_emit(o, event);
    if (r->place->deleted) {
        observer_emit(o, event_new("deleted", at, NULL, r->resource));
    }
}

/* A service that its node had left running has ended, at that time or unobserved before. */
static void end_left_running(observer_t *o, const struct result *r)
{
    for (enum role role = r->place->left_as; role > STOPPED; role--) {
        if (instances(o, r->resource, role) == 0) {
            tell_down(o, r, role, true);
        }
    }
    r->place->left_as = STOPPED;
}

static void forget_left_running(observer_t *o, const char *resource, enum role role)
{
    GHashTableIter iter;
    gpointer n;

    for (g_hash_table_iter_init(&iter, o->nodes); g_hash_table_iter_next(&iter, NULL, &n);) {
        struct place *place = g_hash_table_lookup(((struct node *)n)->places, resource);

        if (place != NULL) {
            place->left_as = MIN(place->left_as, role - 1);
        }
    }
}

/* A node that had the resource in that role when it was lost, and is not known to be down; or NULL. */
static const char *unfenced_node_with(observer_t *o, const char *resource, enum role role)
{
    GHashTableIter iter;
    gpointer name, value;

    for (g_hash_table_iter_init(&iter, o->nodes); g_hash_table_iter_next(&iter, &name, &value);) {
        const struct node *n = value;
        const struct place *place = n->unfenced ? g_hash_table_lookup(n->places, resource) : NULL;

        if (place != NULL && place->when_lost >= role) {
            return name;
        }
    }
    return NULL;
}

static void tell_up(observer_t *o, const struct result *r, enum role role)
{
    long long at = end_of(r);

    if (!r->place->is_service) {
        return;
    }
    xmlNode *event = service_event_new(o, "up", r, role, at);

    /* a monitor does not show since when it runs */
    set_if_positive(event, "seen-since", is_task(r->op, "monitor") ? MAX(at, o->seen_since) : o->seen_since);
    event_set_text(event, "unfenced", unfenced_node_with(o, r->resource, role));
    observer_emit(o, event);
}

/* A service is down from when its last instance begins to go, and up when the first one has come. */
static void set_role(observer_t *o, const struct result *r, enum role role, bool tell)
{
    for (enum role level = STARTED; level <= PROMOTED; level++) {
        int step = (role >= level) - (r->place->role >= level);
        int count = instances(o, r->resource, level) + step;

        if (step == 0) {
            continue;
        }
        if (count == 0) {
            g_hash_table_remove(o->instances[level - STARTED], r->resource);
        } else {
            g_hash_table_insert(o->instances[level - STARTED], g_strdup(r->resource), GINT_TO_POINTER(count));
        }
        if (tell && count == 0) {
            tell_down(o, r, level, records_probe(r->op));
        } else if (tell && count == 1 && step > 0) {
            forget_left_running(o, r->resource, level);
            tell_up(o, r, level);
        }
    }
    /* also if it was taken for active here: the other node's history may have been missing until now */
    bool is_doubled = role != STOPPED && instances(o, r->resource, STARTED) > 1;

    /* a fence device is started elsewhere without waiting for the fencing of its node */
    if (is_doubled && r->place->is_service && event_number(r->op, "interval") == 0) {
        g_hash_table_add(o->doubled, g_strdup(r->resource));
    }
    r->place->role = role;
}

/* ---- results of operations ---- */

static enum role role_after(const xmlNode *op, enum role before)
{
    if (is_task(op, "monitor")) {
        if (entry_shown_status(op) != EXEC_DONE && !records_probe(op)) {
            return STOPPED;
        }
        int rc = rc_undegraded(entry_of(op).rc);

        return rc == OCF_OK ? STARTED : rc == OCF_RUNNING_PROMOTED ? PROMOTED : STOPPED;
    }
    if (is_task(op, "migrate_to")) {
        return before;
    }
    if (records_failure(op) || is_task(op, "stop")) {
        return STOPPED;
    }
    if (is_task(op, "start") || is_task(op, "migrate_from")) {
        return MAX(before, STARTED); /* the history has a reload as a start */
    }
    return is_task(op, "promote") ? PROMOTED : is_task(op, "demote") ? MIN(before, STARTED) : before;
}

static void tell_result(observer_t *o, const struct result *r, bool failed)
{
    xmlNode *event = event_new(failed ? "failed" : "done", r->at, r->node, r->resource);
    int status = entry_shown_status(r->op);

    event_set_text(event, "task", records_probe(r->op) ? "probe" : xml_get(r->op, "operation"));
    xml_set_int(event, "took", took_ms(r->op));
    xml_set_int(event, "call", r->call);
    if (is_departing_task(xml_get(r->op, "operation")) && entry_of(r->op).transition < 0) {
        xml_set(event, "dc", "upstream");
    }
    if (failed) {
        g_autofree char *output = output_of_history(r->op), *escaped = output_escape(output);

        xml_set(event, "output", escaped);
        xml_set(event, "result",
                status != EXEC_DONE && status != EXEC_ERROR ? exec_status_str(status)
                                                            : ocf_exit_str(xml_int_or(r->op, "rc-code", 1)));
        event_set_text(event, "reason", xml_get(r->op, "exit-reason"));
    }
    observer_emit(o, event);
}

/* The other node's history may be out of date, so this alone does not prove two copies. */
static void tell_if_second_copy(observer_t *o, const struct result *r)
{
    bool is_found =
        records_probe(r->op) && r->place->role == STOPPED && role_after(r->op, STOPPED) != STOPPED;

    if (is_found && instances(o, r->resource, STARTED) > 0 &&
        observer_copies_of(o, r->resource) == COPIES_ONE) {
        xmlNode *event = event_new("found", r->at, r->node, r->resource);

        if (same_text(xml_get(r->op->parent, "class"), "systemd")) {
            event_set_text(event, "unit", xml_get(r->op->parent, "type"));
        }
        observer_emit(o, event);
    }
}

/* Only then is the scheduler asked what the setting has done. */
static bool may_have_on_fail(observer_t *o, const char *resource, const char *value)
{
    xml_foreach(set, xml_first(o->configuration, "op_defaults"), NULL) {
        if (xml_find(set, "nvpair", "value", value) != NULL) {
            return true;
        }
    }
    return xml_find(xml_first(observer_element_of(o, resource), "operations"), "op", "on-fail", value) !=
           NULL;
}

static void take_result(observer_t *o, const struct result *r)
{
    bool failed = records_failure(r->op), may_reload = is_task(r->op, "start") && r->place->role != STOPPED;

    r->place->last_call = r->call;
    r->place->last_at = r->at;
    if (failed ||
        !(is_task(r->op, "monitor") || is_task(r->op, "notify") || is_repetition(r->op) || may_reload)) {
        tell_result(o, r, failed);
    }
    if (is_task(r->op, "notify")) {
        return;
    }
    if (records_probe(r->op) && role_after(r->op, STOPPED) == STOPPED) {
        end_left_running(o, r);
    }
    r->place->left_as = STOPPED;
    tell_if_second_copy(o, r);
    set_role(o, r, role_after(r->op, r->place->role), true);
    if (r->place->role == STOPPED) {
        r->place->well_at = 0;
    } else if (!failed && !is_repetition(r->op)) {
        r->place->well_at = end_of(r);
    }
    if (failed && !records_probe(r->op)) {
        /* it may have gone down before: by a planned stop, or unobserved */
        enum role wanted = is_task(r->op, "promote") ? PROMOTED : STARTED;

        if (instances(o, r->resource, wanted) == 0) {
            tell_down(o, r, wanted, true);
        }
        o->fencing_likely = o->fencing_likely || is_task(r->op, "stop") ||
                            may_have_on_fail(o, r->resource, "fence") ||
                            may_have_on_fail(o, r->resource, "block");
    }
}

static int earlier_first(gconstpointer a, gconstpointer b)
{
    const struct result *x = a, *y = b;

    return x->at != y->at ? (x->at > y->at) - (x->at < y->at) : (x->call > y->call) - (x->call < y->call);
}

/* Another partition's copy can bring back a success from before the latest result that was seen. */
static bool is_superseded(const struct result *r)
{
    return r->call > 0 && r->call < r->place->last_call && r->at <= r->place->last_at &&
           !records_failure(r->op);
}

/* The history is written again whenever a node joins or a DC is elected, and has a failure twice: so a result
 * is known by what it says, not by where it stands. */
static void see_resource(observer_t *o, const char *node, const xmlNode *history, GArray *fresh)
{
    struct node *n = observer_node(o, node);
    struct result r = {.node = node, .resource = xml_id(history), .at = o->now};
    unsigned fresh_before = fresh->len;

    if (r.resource == NULL || !n->present) {
        return;
    }
    r.place = g_hash_table_lookup(n->places, r.resource);
    if (r.place == NULL) {
        r.place = g_new0(struct place, 1);
        r.place->results = g_strdup("");
        g_hash_table_insert(n->places, g_strdup(r.resource), r.place);
    }
    GString *results = g_string_new(NULL);

    secret_declared_add(o->declared, history);
    xml_foreach(op, history, "lrm_rsc_op") {
        long long status = entry_shown_status(op);
        struct result found = {node, r.resource, r.place, op, .at = event_number(op, "last-rc-change")};
        char signature[80];

        found.call = event_number(op, "call-id");
        g_snprintf(signature, sizeof(signature), "<%lld %lld %lld>", found.call, found.at,
                   event_number(op, "rc-code"));
        if (status == EXEC_PENDING || status == EXEC_CANCELLED || strstr(results->str, signature) != NULL) {
            continue;
        }
        g_string_append(results, signature);
        bool is_repeated = is_repetition(op) && r.place->seen != 0;

        if (!is_repeated && strstr(r.place->results, signature) == NULL && !is_superseded(&found)) {
            found.at = found.at > 0 ? found.at : o->now;
            if (same_text(xml_get(history, "type"), "remote")) { /* a connection's result may have its end */
                found.at = MIN(found.at, o->now - took_ms(op) / 1000);
            }
            g_array_append_val(fresh, found);
        }
    }
    if (r.place->when_lost != STOPPED && fresh->len == fresh_before && results->len > 0) {
        set_role(o, &r, r.place->when_lost, true);
    }
    r.place->when_lost = STOPPED;
    r.place->is_service = !same_text(xml_get(history, "class"), "stonith");
    r.place->is_dlm = same_text(xml_get(history, "type"), "controld");
    r.place->seen = o->now;
    g_free(r.place->results);
    r.place->results = g_string_free(results, FALSE);
}

/* ---- the resources of a node ---- */

static const char *name_of(const xmlNode *state)
{
    return xml_get(state, "uname") != NULL ? xml_get(state, "uname") : xml_id(state);
}

/* This node was lost while it recorded nothing, and the CIB still has its history from before that. */
static bool is_from_before_boot(observer_t *o, const char *node, const xmlNode *history)
{
    const struct node *n = observer_node(o, node);
    bool was_lost_in_gap = n->own && o->since > 0 && o->since <= n->lost && n->lost < o->watching;

    return was_lost_in_gap && event_number(entry_latest(history).xml, "last-rc-change") < n->lost;
}

static void see_resources(observer_t *o, const xmlNode *state, GArray *fresh)
{
    xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
        if (!is_from_before_boot(o, name_of(state), history)) {
            see_resource(o, name_of(state), history, fresh);
        }
    }
}

struct node_use observer_node_use(const struct node *n)
{
    struct node_use use = {0};
    GHashTableIter iter;
    gpointer value;

    for (g_hash_table_iter_init(&iter, n->places); g_hash_table_iter_next(&iter, NULL, &value);) {
        const struct place *place = value;

        use.busy = use.busy || place->role != STOPPED;
        use.has_locks = use.has_locks || (place->role != STOPPED && place->is_dlm);
    }
    return use;
}

void observer_end_resources(observer_t *o, const char *name, bool in_order)
{
    const struct node *n = observer_node(o, name);
    g_autoptr(GList) resources = g_list_sort(g_hash_table_get_keys(n->places), (GCompareFunc)strcmp);

    for (const GList *i = resources; i != NULL; i = i->next) {
        struct result r = {name, i->data, g_hash_table_lookup(n->places, i->data), .at = o->now};

        r.place->when_lost = r.place->role;
        r.place->last_call = 0; /* the node may come back with new call IDs and another clock */
        r.place->left_as = MAX(r.place->left_as, in_order ? r.place->role : STOPPED);
        set_role(o, &r, STOPPED, !in_order);
    }
}

void observer_end_left_running(observer_t *o, const char *name, long long fenced_at)
{
    const struct node *n = observer_node(o, name);
    g_autoptr(GList) resources = g_list_sort(g_hash_table_get_keys(n->places), (GCompareFunc)strcmp);

    for (const GList *i = resources; i != NULL; i = i->next) {
        const struct result r = {name, i->data, g_hash_table_lookup(n->places, i->data), .at = fenced_at};

        if (fenced_at >= n->gone_at) {
            end_left_running(o, &r);
        }
    }
}

/* ---- the CIB ---- */

static void see_deletions(observer_t *o, const xmlNode *configuration)
{
    g_autoptr(GHashTable) before = configured_resources(o->configuration);
    g_autoptr(GHashTable) now = configured_resources(configuration);
    g_autoptr(GHashTable) told = g_hash_table_new(g_str_hash, g_str_equal);
    GHashTableIter nodes, places;
    gpointer n, name, value;

    for (g_hash_table_iter_init(&nodes, o->nodes); g_hash_table_iter_next(&nodes, NULL, &n);) {
        g_hash_table_iter_init(&places, ((struct node *)n)->places);
        while (g_hash_table_iter_next(&places, &name, &value)) {
            struct place *place = value;
            bool gone = !is_configured(now, name), just_now = gone && is_configured(before, name);

            place->deleted = gone && (place->deleted || just_now);
            if (just_now && g_hash_table_add(told, name)) {
                observer_emit(o, event_new("deleted", o->now, NULL, name));
            }
        }
    }
}

/* What the list needs to tell this cluster from an earlier one on this node. Only a DC with quorum has the
 * cluster's CIB for certain. */
static void tell_cluster(observer_t *o, const xmlNode *cib)
{
    xmlNode *event = event_new("cluster", o->watching, NULL, NULL);
    g_autoptr(GHashTable) resources = configured_resources(o->configuration);

    event_set_text(event, "name", cluster_option_in(cib, (struct iso_now){.epoch = o->now}, "cluster-name"));
    xml_setf(event, "version", "%lld.%lld", event_number(cib, "admin_epoch"), event_number(cib, "epoch"));
    xml_set_int(event, "resources", g_hash_table_size(resources));
    observer_emit(o, event);
    o->cluster_told = true;
}

static void see_configuration(observer_t *o, const xmlNode *cib)
{
    const xmlNode *configuration = xml_first(cib, "configuration");
    long long epoch = event_number(cib, "epoch");

    if (configuration == NULL) {
        return;
    }
    xmlNode *change =
        o->configuration != NULL ? change_event(o->configuration, cib, o->declared, o->now) : NULL;

    if (change != NULL) {
        xml_set(change, "several", epoch != o->epoch + 1 ? "true" : NULL);
        event_set_text(change, "login", o->caller.login);
        event_set_text(change, "agent", o->caller.agent);
        observer_emit(o, change);
        see_deletions(o, configuration);
    }
    forget_configuration(o);
    o->configuration = xml_copy(configuration);
    o->epoch = epoch;
}

static void see_members(observer_t *o, const xmlNode *cib)
{
    int quorum = bool_parse(xml_get(cib, "have-quorum"));

    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (name_of(state) != NULL) {
            const struct node *n = observer_node(o, name_of(state));
            bool was_present = n->present;

            observer_see_node(o, name_of(state), state);
            o->arrived_at = n->present && !was_present ? o->now : o->arrived_at;
        }
    }
    if (quorum == 0 && o->quorum == 1) {
        observer_emit(o, event_new("no-quorum", o->now, NULL, NULL));
    }
    if (o->watching > 0 && (quorum != 1 || o->quorum != 1)) {
        o->seen_since = o->now;
    }
    o->quorum = quorum;
    if (quorum == 1 && xml_get(cib, "dc-uuid") != NULL && o->watching > 0 && !o->cluster_told) {
        tell_cluster(o, cib);
    }
}

static void take_results(observer_t *o, xmlNode *cib, GArray *fresh)
{
    g_array_sort(fresh, earlier_first);
    for (unsigned i = 0; i < fresh->len; i++) {
        const struct result *r = &g_array_index(fresh, struct result, i);

        take_result(o, r);
        if (is_departing_task(xml_get(r->op, "operation"))) {
            observer_see_departure(o, r->node, r->resource, r->op, cib);
        }
    }
    observer_see_copies(o, cib);
    if (o->fencing_likely) { /* once it is fenced, the CIB does not say why */
        observer_ask_why_fenced(o, cib);
        o->fencing_likely = false;
    }
}

static gboolean is_forgotten(gpointer name, gpointer value, gpointer observer)
{
    const struct place *place = value;

    return place->role == STOPPED && place->left_as == STOPPED &&
           place->seen < ((observer_t *)observer)->now - FORGET_S;
}

/* A whole CIB can bring all of a shutdown at once. Its stops came before the node went. */
static void see_last_stops(observer_t *o, xmlNode *cib)
{
    g_autoptr(GArray) fresh = g_array_new(FALSE, FALSE, sizeof(struct result));

    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        bool is_online = node_state_is_member(state) && node_state_controller_online(state);

        if (name_of(state) != NULL && !is_online && same_text(xml_get(state, "expected"), "down")) {
            see_resources(o, state, fresh);
        }
    }
    if (fresh->len > 0) {
        take_results(o, cib, fresh);
    }
}

void observer_see_all(observer_t *o, xmlNode *cib, long long now)
{
    g_autoptr(GArray) fresh = g_array_new(FALSE, FALSE, sizeof(struct result));
    GHashTableIter iter;
    gpointer n;

    o->now = now;
    see_configuration(o, cib);
    see_last_stops(o, cib);
    see_members(o, cib);
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (name_of(state) != NULL) {
            observer_see_shutdown(o, name_of(state), state);
            see_resources(o, state, fresh);
        }
    }
    take_results(o, cib, fresh);
    g_hash_table_iter_init(&iter, o->nodes);
    while (g_hash_table_iter_next(&iter, NULL, &n)) {
        g_hash_table_foreach_remove(((struct node *)n)->places, is_forgotten, o);
    }
}

/* The id in the step "/NAME[@id='ID']" of a change's path, or that of the NAME which it creates; or NULL. */
static char *id_in_change(const xmlNode *change, const char *name)
{
    g_autofree char *step = g_strdup_printf("/%s[@id='", name);
    const char *id = strstr(xml_get(change, "path"), step);

    if (id == NULL) {
        return g_strdup(xml_id(xml_first(change, name)));
    }
    id += strlen(step);
    return g_strndup(id, strcspn(id, "'"));
}

static bool is_history_in(const xmlNode *node, const void *resources)
{
    return node->parent == resources && xml_is(node, "lrm_resource");
}

static void see_status_change(observer_t *o, const xmlNode *status, id_index_t *ids, const xmlNode *change,
                              GArray *fresh)
{
    g_autofree char *node = id_in_change(change, "node_state");
    g_autofree char *resource = id_in_change(change, "lrm_resource");
    const xmlNode *state = node != NULL ? xml_find(status, "node_state", "id", node) : NULL;

    if (state == NULL || name_of(state) == NULL) {
        return;
    }
    if (resource != NULL) {
        const xmlNode *resources = xml_first(xml_first(state, "lrm"), "lrm_resources");
        xmlNode *history = NULL;

        if (!id_index_find(ids, resource, is_history_in, resources, &history)) {
            history = xml_find(resources, "lrm_resource", "id", resource);
        }
        see_resource(o, name_of(state), history, fresh);
        return;
    }
    observer_see_shutdown(o, name_of(state), state);
    if (xml_find_below(change, "lrm_resource", 4) != NULL) {
        see_resources(o, state, fresh);
    }
}

void observer_see_patch(observer_t *o, xmlNode *cib, id_index_t *ids, const xmlNode *patch,
                        const xmlNode *notification, long long now)
{
    static const char *const stamps[] = {"update-user", "update-client", "update-origin"};
    const xmlNode *author = xml_first(xml_first(notification, "cib_generation"), NULL);

    for (size_t i = 0; i < G_N_ELEMENTS(stamps); i++) {
        xml_unset(cib, stamps[i]);
        xml_set(cib, stamps[i], xml_get(author, stamps[i]));
    }
    /* Only the client says who is behind it, and root alone is believed: it could act as anybody. */
    if (same_text(xml_get(author, "update-user"), "root")) {
        o->caller = (struct caller){xml_get(notification, "cib_login"), xml_get(notification, "cib_agent")};
    }
    observer_see_changes(o, cib, ids, patch, now);
    o->caller = (struct caller){0};
}

void observer_see_changes(observer_t *o, xmlNode *cib, id_index_t *ids, const xmlNode *patch, long long now)
{
    g_autoptr(GArray) fresh = g_array_new(FALSE, FALSE, sizeof(struct result));
    bool configured = false, whole = patch_format(patch) != 2;

    xml_foreach(change, patch, "change") {
        const char *path = xml_get(change, "path");
        bool of_section = same_text(path, "/cib") && !same_text(xml_get(change, "operation"), "modify");

        whole = whole || path == NULL || of_section;
        configured = configured || (path != NULL && g_str_has_prefix(path, "/cib/configuration"));
    }
    if (whole) {
        observer_see_all(o, cib, now);
        return;
    }
    o->now = now;
    if (configured) {
        see_configuration(o, cib);
    }
    o->epoch = event_number(cib, "epoch");
    see_members(o, cib);
    xml_foreach(change, patch, "change") {
        see_status_change(o, xml_first(cib, "status"), ids, change, fresh);
    }
    take_results(o, cib, fresh);
}
