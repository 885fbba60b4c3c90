/* Turns the results of operations, and the changes of the configuration, into events (witness.h). Pure.
 *
 * A result is an event only in the patch with which a controller reports it, so a patch costs as much as what
 * it touches. A history that is written again, or copied from another node, gives only a state. */
#include "config.h"
#include "tools/incidents/witness_parts.h"

#include "cib/cib_client.h"
#include "lib/common/config/agent_output.h"
#include "lib/common/config/cluster_options.h"
#include "lib/common/config/history_entry.h"
#include "lib/common/config/node_state.h"
#include "lib/common/config/secrets.h"
#include "lib/common/results.h"

struct result {
    struct node *node;
    const xmlNode *op;
    const char *resource;
    long long at, call;
};

static void node_free(gpointer data)
{
    struct node *n = data;

    g_hash_table_unref(n->places);
    g_free(n->why_fenced);
    g_free(n->name);
    g_free(n);
}

struct node *witness_node(witness_t *w, const char *name)
{
    struct node *n = g_hash_table_lookup(w->nodes, name);

    if (n == nullptr) {
        n = g_new0(struct node, 1);
        n->name = g_strdup(name);
        n->places = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
        g_hash_table_insert(w->nodes, n->name, n);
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

void witness_emit(witness_t *w, xmlNode *event)
{
    xml_set(event, "cib", w->version);
    set_if_true(event, "told", w->own == nullptr);
    w->setup.emit(w->setup.arg, event);
    xml_free(event);
}

/* ---- what a result shows ---- */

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

/* A recurring monitor's result has the time of its end, and any other that of its beginning. */
static long long took_ms(const xmlNode *op)
{
    return event_number(op, "interval") > 0 ? 0 : event_number(op, "exec-time");
}

/* The role in which the service is available, so a failed one counts as stopped. */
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

static bool is_clone(const witness_t *w, const char *resource)
{
    const xmlNode *element = g_hash_table_lookup(w->configured, resource);

    if (element == nullptr) { /* a unique instance and a part of a bundle have names of their own */
        return false;
    }
    return !xml_is(xml_is(element->parent, "group") ? element->parent->parent : element->parent, "resources");
}

/* The connection of a guest node has that node's name, and is not in the configuration. */
static bool is_orphan(const witness_t *w, const char *resource)
{
    return !is_configured(w->configured, resource) && !g_hash_table_contains(w->nodes, resource);
}

/* The names of the other nodes that run it, sorted. */
static GPtrArray *others_with(const witness_t *w, const struct node *except, const char *resource)
{
    GPtrArray *names = g_ptr_array_new();
    GHashTableIter iter;
    gpointer name, n;

    for (g_hash_table_iter_init(&iter, w->nodes); g_hash_table_iter_next(&iter, &name, &n);) {
        const struct place *place = g_hash_table_lookup(((struct node *)n)->places, resource);

        if (n != except && place != nullptr && place->role != STOPPED) {
            g_ptr_array_add(names, name);
        }
    }
    g_ptr_array_sort(names, names_order);
    return names;
}

static xmlNode *place_event_new(const witness_t *w, const char *kind, long long at, const struct node *n,
                                const char *resource, const struct place *place)
{
    xmlNode *event = event_new(kind, at, n->name, resource);

    xml_set(event, "role",
            place->role == PROMOTED  ? "promoted"
            : place->role == STARTED ? "started"
                                     : nullptr);
    xml_set_int(event, "call", place->call);
    set_if_true(event, "device", place->is_device);
    set_if_true(event, "remote", n->remote);
    set_if_true(event, "guest", witness_is_guest(w, n));
    set_if_true(event, "orphan", is_orphan(w, resource));
    set_if_true(event, "told", place->via != w->own);
    if (is_clone(w, resource)) {
        g_autoptr(GPtrArray) others = others_with(w, n, resource);

        xml_set_bool(event, "clone", true);
        set_if_true(event, "others", others->len > 0);
    }
    return event;
}

xmlNode *witness_state(const witness_t *w, const struct node *n, const char *resource,
                       const struct place *place)
{
    xmlNode *event = place_event_new(w, "holds", w->now, n, resource, place);

    set_if_true(event, "starting", place->is_starting);
    return event;
}

/* The history has a reload as a start. But a failed resource is stopped before it is started. */
static const char *task_of(const struct result *r, const struct place *place)
{
    if (is_task(r->op, "start") && place->has_failed && !place->is_starting && !records_failure(r->op)) {
        return "reload";
    }
    return records_probe(r->op) ? "probe" : xml_get(r->op, "operation");
}

static void write_result(witness_t *w, const struct result *r, const struct place *place, const char *task)
{
    bool failed = records_failure(r->op);
    xmlNode *event = place_event_new(w, failed ? "failed" : "done", r->at, r->node, r->resource, place);
    g_autofree char *transition = transition_of(r->op);
    int status = entry_shown_status(r->op);

    event_set_text(event, "task", task);
    xml_set_int(event, "took", took_ms(r->op));
    xml_set(event, "transition", transition);
    if (is_departing_task(xml_get(r->op, "operation")) && entry_of(r->op).transition < 0) {
        xml_set(event, "dc", "upstream");
    }
    if (failed) {
        g_autofree char *output = output_of_history(r->op), *escaped = output_escape(output);
        long long interval_ms = event_number(r->op, "interval");

        set_if_positive(event, "unnoticed",
                        interval_ms > 0 ? (interval_ms + event_number(r->op, "exec-time") + 999) / 1000 : 0);
        xml_set(event, "output", escaped);
        xml_set(event, "result",
                status != EXEC_DONE && status != EXEC_ERROR ? exec_status_str(status)
                                                            : ocf_exit_str(xml_int_or(r->op, "rc-code", 1)));
        event_set_text(event, "reason", xml_get(r->op, "exit-reason"));
    }
    witness_emit(w, event);
}

/* ---- results ---- */

static struct place *place_of(witness_t *w, const struct result *r)
{
    struct place *place = g_hash_table_lookup(r->node->places, r->resource);

    if (place == nullptr) {
        place = g_new0(struct place, 1);
        g_hash_table_insert(r->node->places, g_strdup(r->resource), place);
    }
    const char *router = r->node->remote ? xml_get(r->op, "on_node") : nullptr;

    place->via = router != nullptr ? witness_node(w, router) : r->node;
    place->is_device = same_text(xml_get(r->op->parent, "class"), "stonith");
    place->is_dlm = same_text(xml_get(r->op->parent, "type"), "controld");
    return place;
}

/* Whether it was new. */
static bool note_result(struct place *place, const struct result *r)
{
    g_autofree char *text = g_strdup_printf("%lld %s %s", r->call, text_or(xml_get(r->op, "rc-code"), ""),
                                            text_or(xml_get(r->op, "last-rc-change"), ""));
    guint hash = g_str_hash(text);

    for (size_t i = 0; i < G_N_ELEMENTS(place->latest); i++) {
        if (place->latest[i] == hash) {
            return false;
        }
    }
    memmove(place->latest + 1, place->latest, sizeof(place->latest) - sizeof(hash));
    place->latest[0] = hash;
    return true;
}

/* Only then is the scheduler asked what the setting has done. */
static bool may_have_on_fail(witness_t *w, const char *resource, const char *value)
{
    xml_foreach(set, xml_first(w->configuration, "op_defaults"), nullptr) {
        if (xml_find(set, "nvpair", "value", value) != nullptr) {
            return true;
        }
    }
    const xmlNode *operations = xml_first(g_hash_table_lookup(w->configured, resource), "operations");

    return xml_find(operations, "op", "on-fail", value) != nullptr;
}

/* The history that the CIB has now for that node says that the resource runs. */
static bool is_reported_active(const xmlNode *status, const char *node, const char *resource)
{
    const xmlNode *state = xml_find(status, "node_state", "uname", node);
    const xmlNode *histories = xml_first(xml_first(state, "lrm"), "lrm_resources");
    struct history_entry latest = entry_latest(xml_find(histories, "lrm_resource", "id", resource));
    bool has_joined = xml_get_true(state, "remote_node") || same_text(xml_get(state, "join"), "member");

    return has_joined && latest.status == EXEC_DONE &&
           (latest.rc == OCF_OK || latest.rc == OCF_RUNNING_PROMOTED) && latest.task != TASK_MIGRATE_TO &&
           entry_shows(&latest) >= SHOWS_ACTIVE;
}

/* By the agents' results, because multiple-active=block and maintenance have no recovery with a reason. A
 * fence device is started elsewhere without waiting for the fencing of its node. */
static void look_for_copies(witness_t *w, const struct result *r, const struct place *place)
{
    if (place->is_device || !is_configured(w->configured, r->resource) || is_clone(w, r->resource)) {
        return;
    }
    g_autoptr(GPtrArray) nodes = others_with(w, nullptr, r->resource);
    const xmlNode *status = r->op->parent->parent->parent->parent->parent;

    for (unsigned i = nodes->len; nodes->len > 1 && i > 0; i--) {
        if (!is_reported_active(status, nodes->pdata[i - 1], r->resource)) {
            g_ptr_array_remove_index(nodes, i - 1);
        }
    }
    if (nodes->len < 2) {
        return;
    }
    xmlNode *event = event_new("multiple", w->now, nullptr, r->resource);
    g_autofree char *names = names_text(nodes);

    event_set_text(event, "nodes", names);
    witness_emit(w, event);
    if (records_probe(r->op)) {
        event = event_new("found", r->at, r->node->name, r->resource);
        if (same_text(xml_get(r->op->parent, "class"), "systemd")) {
            event_set_text(event, "unit", xml_get(r->op->parent, "type"));
        }
        witness_emit(w, event);
    }
}

static void take_result(witness_t *w, const struct result *r)
{
    struct place *place = place_of(w, r);
    enum role before = place->role;
    bool failed = records_failure(r->op), recurs = event_number(r->op, "interval") > 0;

    if (!note_result(place, r)) {
        return;
    }
    const char *task = task_of(r, place);

    place->has_failed =
        failed || (place->has_failed && (is_task(r->op, "demote") || is_task(r->op, "notify")));
    place->role = role_after(r->op, before);
    place->call = r->call;
    place->at = r->at;
    place->is_pending = place->is_pending && recurs;
    place->is_starting = place->is_starting && recurs;
    bool confirms = place->role == before && before != STOPPED && (recurs || is_task(r->op, "start"));

    if (witness_speaks_for(w, place->via) && (failed || !(confirms || is_task(r->op, "notify")))) {
        write_result(w, r, place, task);
        place->is_written = true;
    }
    if (is_departing_task(xml_get(r->op, "operation"))) {
        witness_see_departure(w, r->node->name, r->resource, r->op);
    }
    if (before == STOPPED && place->role != STOPPED && witness_is_scribe(w, nullptr)) {
        look_for_copies(w, r, place);
    }
    if (failed && !records_probe(r->op)) {
        w->fencing_likely = w->fencing_likely || is_task(r->op, "stop") ||
                            may_have_on_fail(w, r->resource, "fence") ||
                            may_have_on_fail(w, r->resource, "block");
    }
}

static struct result result_of(const witness_t *w, struct node *n, const xmlNode *op)
{
    struct result r = {n, op, xml_id(op->parent), event_number(op, "last-rc-change"),
                       event_number(op, "call-id")};

    r.at = r.at > 0 ? r.at : w->now;
    if (same_text(xml_get(op->parent, "type"), "remote")) { /* a connection's result may have its end */
        r.at = MIN(r.at, w->now - took_ms(op) / 1000);
    }
    return r;
}

static bool has_ended(const xmlNode *op)
{
    return entry_shown_status(op) != EXEC_PENDING && entry_shown_status(op) != EXEC_CANCELLED;
}

static int earlier_first(gconstpointer a, gconstpointer b)
{
    const struct result *x = a, *y = b;

    return x->node == y->node ? (x->call > y->call) - (x->call < y->call) : (x->at > y->at) - (x->at < y->at);
}

/* Of this node, or of a guest that it has hosted. */
static bool is_of_earlier_boot(const witness_t *w, const struct result *r)
{
    bool is_own_guest = w->own != nullptr && witness_is_guest(w, r->node) &&
                        same_text(xml_get(r->op, "on_node"), w->own->name);

    return (r->node == w->own || is_own_guest) && r->at < w->setup.booted;
}

/* A history of which the witness has seen no result. */
static void take_state(witness_t *w, struct node *n, const xmlNode *history)
{
    g_autoptr(GArray) results = g_array_new(FALSE, FALSE, sizeof(struct result));

    xml_foreach(op, history, "lrm_rsc_op") {
        struct result r = result_of(w, n, op);

        if (has_ended(op) && !is_of_earlier_boot(w, &r)) {
            g_array_append_val(results, r);
        }
    }
    g_array_sort(results, earlier_first);
    for (unsigned i = 0; i < results->len; i++) {
        const struct result *r = &g_array_index(results, struct result, i);
        struct place *place = place_of(w, r);

        note_result(place, r);
        place->role = role_after(r->op, is_task(r->op, "demote") ? STARTED : place->role);
        place->call = r->call;
        w->states_due = true;
        if (i + 1 == results->len && place->role != STOPPED && w->version != nullptr &&
            witness_is_scribe(w, nullptr)) {
            look_for_copies(w, r, place);
        }
    }
}

/* A controller writes its whole history again when it joins a DC. That can bring a result whose own update
 * was lost. With the call ID 0, a new controller repeats what the one before it may have left running. */
static void see_operation(witness_t *w, struct node *n, const xmlNode *op, GArray *fresh)
{
    if (op == nullptr || xml_id(op->parent) == nullptr) {
        return;
    }
    struct result r = result_of(w, n, op);
    const struct place *known = g_hash_table_lookup(n->places, r.resource);
    bool is_rewritten = r.call == 0 || same_text(xml_get(op, "crm-debug-origin"), "build_active_RAs");

    if (w->own == nullptr && r.call != 0) { /* each saved CIB has the whole history */
        is_rewritten = known != nullptr && r.at <= known->at;
    }
    if (is_rewritten && known == nullptr) {
        take_state(w, n, op->parent);
    } else if (entry_shown_status(op) == EXEC_PENDING && !is_task(op, "monitor")) {
        struct place *place = place_of(w, &r);

        place->is_pending = true;
        place->is_starting = place->role == STOPPED && (is_task(op, "start") || is_task(op, "migrate_from"));
    } else if (has_ended(op) && (!is_rewritten || r.call > known->call)) {
        g_array_append_val(fresh, r);
    }
}

/* The results in and below that element of the status. */
static void see_operations(witness_t *w, struct node *n, const xmlNode *element, GArray *fresh)
{
    if (xml_is(element, "lrm_rsc_op")) {
        see_operation(w, n, element, fresh);
        return;
    }
    xml_foreach(child, element, nullptr) {
        see_operations(w, n, child, fresh);
    }
}

static void write_states(witness_t *w)
{
    g_autoptr(GList) names = g_list_sort(g_hash_table_get_keys(w->nodes), (GCompareFunc)strcmp);

    for (const GList *i = names; i != nullptr; i = i->next) {
        const struct node *n = witness_node(w, i->data);
        GHashTableIter iter;
        gpointer resource, value;

        for (g_hash_table_iter_init(&iter, n->places); g_hash_table_iter_next(&iter, &resource, &value);) {
            struct place *place = value;

            if (!place->is_written && place->role != STOPPED && !place->is_device &&
                witness_speaks_for(w, place->via)) {
                witness_emit(w, witness_state(w, n, resource, place));
                place->is_written = true;
            }
        }
    }
    w->states_due = false;
}

static void take_results(witness_t *w, xmlNode *cib, GArray *fresh)
{
    g_array_sort(fresh, earlier_first);
    for (unsigned i = 0; i < fresh->len; i++) {
        take_result(w, &g_array_index(fresh, struct result, i));
    }
    if (w->states_due) {
        write_states(w);
    }
    if (w->fencing_likely) { /* once it is fenced, the CIB does not say why */
        witness_ask_why_fenced(w, cib);
        w->fencing_likely = false;
    }
    g_clear_pointer(&w->version, g_free);
}

/* ---- the configuration ---- */

/* notification NULL: the author is in the CIB. */
static void write_change(witness_t *w, const xmlNode *cib, const xmlNode *notification)
{
    const xmlNode *author =
        notification != nullptr ? xml_first(xml_first(notification, "cib_generation"), nullptr) : cib;
    xmlNode *change = change_event(w->configuration, cib, w->declared, w->now);

    if (change == nullptr) {
        return;
    }
    event_set_text(change, "user", xml_get(author, "update-user"));
    event_set_text(change, "client", xml_get(author, "update-client"));
    event_set_text(change, "origin", xml_get(author, "update-origin"));
    set_if_true(change, "several", notification == nullptr);
    /* Only the client says who is behind it, and root alone is believed: it could act as anybody. */
    if (same_text(xml_get(author, "update-user"), "root")) {
        event_set_text(change, "login", xml_get(notification, "cib_login"));
        event_set_text(change, "agent", xml_get(notification, "cib_agent"));
    }
    witness_emit(w, change);
}

/* Also forgets the stopped resources that are no longer configured. */
static void keep_configuration(witness_t *w, const xmlNode *cib, bool writes)
{
    XML_AUTO xmlNode *before = w->configuration;
    g_autoptr(GHashTable) had = w->configured;
    g_autoptr(GHashTable) written = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);
    GHashTableIter nodes, places;
    gpointer n, name, place;

    w->configuration = xml_first(cib, "configuration") != nullptr ? xml_copy(xml_first(cib, "configuration"))
                                                                  : xml_new("configuration");
    w->configured = configured_resources(w->configuration);
    for (g_hash_table_iter_init(&nodes, w->nodes); g_hash_table_iter_next(&nodes, nullptr, &n);) {
        g_hash_table_iter_init(&places, ((struct node *)n)->places);
        while (g_hash_table_iter_next(&places, &name, &place)) {
            if (!is_orphan(w, name)) {
                continue;
            }
            if (writes && is_configured(had, name) && g_hash_table_add(written, g_strdup(name))) {
                witness_emit(w, event_new("deleted", w->now, nullptr, name));
            }
            if (((struct place *)place)->role == STOPPED) {
                g_hash_table_iter_remove(&places);
            }
        }
    }
}

/* What the list needs to tell this cluster from an earlier one. Only a DC with quorum has the cluster's CIB
 * for certain. */
static void write_cluster(witness_t *w, const xmlNode *cib)
{
    if (w->cluster_told || w->own == nullptr || w->quorum != 1 || w->dc == 0 ||
        !witness_is_scribe(w, nullptr)) {
        return;
    }
    xmlNode *event = event_new("cluster", w->began, nullptr, nullptr);

    event_set_text(event, "name", cluster_option_in(cib, (struct iso_now){.epoch = w->now}, "cluster-name"));
    xml_setf(event, "version", "%lld.%lld", event_number(cib, "admin_epoch"), event_number(cib, "epoch"));
    xml_set_int(event, "resources", g_hash_table_size(w->configured));
    witness_emit(w, event);
    w->cluster_told = true;
}

/* ---- the CIB ---- */

/* The history of a node that has not joined may be that of an earlier life. */
static void see_copy(witness_t *w, xmlNode *cib)
{
    witness_see_members(w, cib);
    secret_declared_add(w->declared, xml_first(cib, "status"));
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        struct node *n = witness_node(w, node_state_name(state));

        witness_see_shutdown(w, state);
        if (!n->present || !(n->remote || same_text(xml_get(state, "join"), "member"))) {
            continue;
        }
        xml_foreach(history, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            if (xml_id(history) != nullptr && !g_hash_table_contains(n->places, xml_id(history))) {
                take_state(w, n, history);
            }
        }
    }
}

/* The id in the step "/NAME[@id='ID']" of a change's path, or that of the NAME which it creates; or NULL. */
static char *id_in_change(const xmlNode *change, const char *name)
{
    g_autofree char *step = g_strdup_printf("/%s[@id='", name);
    const char *id = strstr(text_or(xml_get(change, "path"), ""), step);

    if (id == nullptr) {
        return g_strdup(xml_id(xml_first(change, name)));
    }
    id += strlen(step);
    return g_strndup(id, strcspn(id, "'"));
}

static bool is_history_in(const xmlNode *node, const void *resources)
{
    return node->parent == resources && xml_is(node, "lrm_resource");
}

static void see_status_change(witness_t *w, const xmlNode *status, id_index_t *ids, const xmlNode *change,
                              GArray *fresh)
{
    g_autofree char *node = id_in_change(change, "node_state");
    const xmlNode *state = node != nullptr ? xml_find(status, "node_state", "id", node) : nullptr;

    if (state == nullptr || same_text(xml_get(change, "operation"), "delete")) {
        return;
    }
    g_autofree char *resource = id_in_change(change, "lrm_resource"),
                    *op = id_in_change(change, "lrm_rsc_op");
    xmlNode *histories = xml_first(xml_first(state, "lrm"), "lrm_resources"), *history = histories;
    struct node *n = witness_node(w, node_state_name(state));

    if (resource == nullptr) {
        witness_see_shutdown(w, state);
        history = xml_find_below(change, "lrm_resource", 4) != nullptr ? histories : nullptr;
    } else if (!id_index_find(ids, resource, is_history_in, histories, &history)) {
        history = xml_find(histories, "lrm_resource", "id", resource);
    }
    if (history != nullptr) {
        secret_declared_add(w->declared, history);
    }
    if (op != nullptr) {
        see_operation(w, n, xml_find(history, "lrm_rsc_op", "id", op), fresh);
    } else if (same_text(xml_get(change, "operation"), "create")) {
        see_operations(w, n, history, fresh);
    }
}

static bool changes_configuration(const xmlNode *patch)
{
    xml_foreach(change, patch, "change") {
        const char *path = text_or(xml_get(change, "path"), "");

        if (g_str_has_prefix(path, "/cib/configuration") || xml_first(change, "configuration") != nullptr) {
            return true;
        }
    }
    return xml_int_or(patch, "format", 1) != 2;
}

/* The daemons replace the configuration only with the copy of another node. */
static bool is_of_daemon(const xmlNode *notification)
{
    static const char *const daemons[] = {"",     "cib", "crmd", "pacemaker-based", "pacemaker-controld",
                                          nullptr};

    return g_strv_contains(daemons, text_or(xml_get(notification, "cib_clientname"), ""));
}

void witness_see_patch(witness_t *w, xmlNode *cib, id_index_t *ids, const xmlNode *notification,
                       long long now)
{
    const xmlNode *patch = xml_first(xml_first(notification, "cib_update_result"), nullptr);
    bool is_whole = same_text(xml_get(notification, "cib_op"), CIB_OP_REPLACE) &&
                    same_text(xml_get(notification, "cib_object_type"), "cib");
    bool is_copy = is_whole && is_of_daemon(notification);
    g_autoptr(GArray) fresh = g_array_new(FALSE, FALSE, sizeof(struct result));
    uint32_t dc = xml_get_unsigned(cib, "dc-uuid");

    w->now = now;
    if (is_copy || dc != w->dc) { /* the versions before and after this cannot be compared */
        w->dc = dc;
        w->has_lost_dc = witness_is_cut_off(w, dc);
        w->members_due = w->states_due = true;
        witness_emit(w, event_new("break", now, nullptr, nullptr));
    }
    if (!is_copy && dc != 0 && !w->has_lost_dc) {
        w->version =
            g_strdup_printf("%u %lld %lld", dc, event_number(cib, "epoch"), event_number(cib, "num_updates"));
    }
    if (changes_configuration(patch)) {
        bool writes = !is_copy && witness_is_scribe(w, nullptr);

        if (writes) {
            write_change(w, cib, notification);
        }
        keep_configuration(w, cib, writes);
    }
    if (is_whole) {
        see_copy(w, cib);
    } else {
        witness_see_members(w, cib);
        xml_foreach(change, patch, "change") {
            see_status_change(w, xml_first(cib, "status"), ids, change, fresh);
        }
    }
    write_cluster(w, cib);
    take_results(w, cib, fresh);
}

void witness_see_saved(witness_t *w, xmlNode *cib, long long now)
{
    g_autoptr(GArray) fresh = g_array_new(FALSE, FALSE, sizeof(struct result));

    w->now = now;
    write_change(w, cib, nullptr);
    keep_configuration(w, cib, true);
    secret_declared_add(w->declared, xml_first(cib, "status"));
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        struct node *n = witness_node(w, node_state_name(state));

        witness_see_shutdown(w, state);
        if (n->present || node_state_is_member(state)) {
            see_operations(w, n, xml_first(state, "lrm"), fresh);
        }
    }
    take_results(w, cib, fresh);
    witness_see_members(w, cib);
}

witness_t *witness_new(const struct witness_setup *setup, xmlNode *cib, long long now)
{
    witness_t *w = g_new(witness_t, 1);

    *w = (witness_t){*setup, .now = now, .began = now, .quorum = -1, .dc = xml_get_unsigned(cib, "dc-uuid")};
    w->nodes = g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, node_free);
    w->ring = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    w->recorders = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    w->plans = plans_new();
    w->declared = secret_declared_new();
    keep_configuration(w, cib, false);
    if (setup->node == nullptr) {
        witness_see_saved(w, cib, now);
        return w;
    }
    xmlNode *event = event_new("begin", now, setup->node, nullptr);

    w->own = witness_node(w, setup->node);
    w->own->id = setup->node_id;
    see_copy(w, cib);
    event_set_text(event, "boot", setup->boot);
    set_if_positive(event, "since", setup->since);
    set_if_true(event, "late", g_hash_table_size(w->own->places) > 0);
    witness_emit(w, event);
    write_states(w);
    return w;
}

void witness_free(witness_t *w)
{
    if (w == nullptr) {
        return;
    }
    g_hash_table_unref(w->nodes);
    g_array_unref(w->ring);
    g_array_unref(w->recorders);
    g_clear_pointer(&w->fencings, g_hash_table_unref);
    g_hash_table_unref(w->declared);
    g_hash_table_unref(w->configured);
    xml_free(w->configuration);
    plans_free(w->plans);
    g_free(w);
}
