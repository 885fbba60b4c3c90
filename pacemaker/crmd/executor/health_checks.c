/* Health checks: from the configuration to the executors, and their findings to the history
 * (doc/design/hints.md, executor.md §2.3).
 *
 * * No scheduler puts a resource's meta-attributes into its actions, nor acts when they change. So each
 * controller reads the checks itself. A request may overtake that read; the executor then applies the check
 * to the start that is under way. A cluster without checks makes no further call to the CIB manager. */
#include "pacemaker/crmd/executor/executor_private.h"

#include "lib/common/config/health_check.h"

static constexpr unsigned RETRY_MS = 5000;
static constexpr size_t FAULT_MAX = 200; /* bytes that a remote node may put into the CIB */

/* A check that an executor has. */
struct given_check {
    char *url;
    unsigned timeout_ms;
    xmlNode *record; /* an <lrm_resource> with only the record's attributes; NULL: there is none yet */
    bool is_late;    /* the DC may overwrite that record (lrm_late.c) */
};

static void given_check_free(void *data)
{
    struct given_check *given = data;

    g_free(given->url);
    xml_free(given->record);
    g_free(given);
}

GHashTable *given_checks_new(void)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, given_check_free);
}

/* ---- records ---- */

/* It creates no history. Where there is none yet, the first result brings the record along. */
static void write_record(struct crmd *c, const struct exec_node *node, const char *rsc_id,
                         const xmlNode *record)
{
    g_autofree char *xpath = g_strdup_printf(STATE_PATH "/lrm/lrm_resources/lrm_resource[@id='%s']",
                                             text_or(node->name, c->name), rsc_id);
    int scope = c->state == S_ELECTION || c->state == S_PENDING ? CIB_SCOPE_LOCAL : 0;

    core_cib_call(c, "cib_modify", xpath, record, CIB_XPATH | CIB_QUORUM_OVERRIDE | scope, nullptr, nullptr,
                  nullptr);
}

static void keep_record(struct crmd *c, const struct exec_node *node, const char *rsc_id,
                        struct given_check *given, const struct health_record *record)
{
    xml_free(given->record);
    given->record = xml_new("lrm_resource");
    xml_set(given->record, "id", rsc_id);
    given->is_late = c->lrm->late_records != nullptr;
    health_record_write(given->record, record);
    write_record(c, node, rsc_id, given->record);
}

void crmd_exec_health(crmd_t *c, const lrmd_event_t *event)
{
    struct exec_node *node = c->stopped ? nullptr : lrm_node_find(c, event->node);

    if (node == nullptr || !node->connected || lrm_ignores_results(node) || event->rsc_id == nullptr) {
        return;
    }
    struct given_check *given = g_hash_table_lookup(node->checks, event->rsc_id);
    const struct health_record record = health_record_read(event->xml);
    g_autofree char *digest = given != nullptr ? health_url_digest(given->url) : nullptr;

    if (given != nullptr && same_text(record.digest, digest) && strlen(record.fault) <= FAULT_MAX) {
        keep_record(c, node, event->rsc_id, given, &record);
    }
}

void checks_add_record(const struct exec_node *node, xmlNode *resource)
{
    const struct given_check *given = g_hash_table_lookup(node->checks, xml_id(resource));

    if (given != nullptr && given->record != nullptr) {
        const struct health_record record = health_record_read(given->record);

        health_record_write(resource, &record);
    }
}

void checks_record_late(struct crmd *c)
{
    GHashTableIter iter;
    gpointer rsc_id, value;

    for (g_hash_table_iter_init(&iter, c->lrm->local->checks);
         g_hash_table_iter_next(&iter, &rsc_id, &value);) {
        struct given_check *given = value;

        if (given->is_late) {
            given->is_late = false;
            write_record(c, c->lrm->local, rsc_id, given->record);
        }
    }
}

/* ---- to the executors ---- */

static const struct health_check *configured_check(const struct crmd *c, const char *rsc_id)
{
    g_autofree char *primitive = g_strndup(rsc_id, strcspn(rsc_id, ":")); /* of a clone's instance */

    return c->lrm->checks != nullptr ? g_hash_table_lookup(c->lrm->checks, primitive) : nullptr;
}

static void give(struct crmd *c, struct exec_node *node, const char *rsc_id)
{
    const struct health_check *check = configured_check(c, rsc_id);
    struct given_check *given = g_hash_table_lookup(node->checks, rsc_id);

    if (check == nullptr && given == nullptr) {
        return;
    }
    bool has_url = check != nullptr && given != nullptr && same_text(given->url, check->url);

    if (has_url && given->timeout_ms == check->timeout_ms) {
        return;
    }
    if (!has_url && given != nullptr && given->record != nullptr) { /* that URL may come back */
        keep_record(c, node, rsc_id, given, &(struct health_record){.digest = "", .fault = ""});
    }
    exec_health(c, node, rsc_id, check != nullptr ? check->url : nullptr,
                check != nullptr ? check->timeout_ms : 0);
    if (check == nullptr) {
        g_hash_table_remove(node->checks, rsc_id);
        return;
    }
    if (given == nullptr) {
        given = g_new0(struct given_check, 1);
        g_hash_table_insert(node->checks, g_strdup(rsc_id), given);
    }
    replace_text(&given->url, check->url);
    given->timeout_ms = check->timeout_ms;
}

static bool takes_checks(const struct exec_node *node)
{
    return node->connected && (node->name == nullptr || node->is_quorate);
}

/* A node where the resource is only probed does not get its password. */
static bool uses_check(enum pcmk_task task, unsigned interval_ms)
{
    return task == TASK_START || (task == TASK_MONITOR && interval_ms > 0);
}

void checks_before_operation(struct crmd *c, struct exec_node *node, const lrmd_event_t *op)
{
    if (takes_checks(node) && uses_check(op->task, op->interval_ms)) {
        give(c, node, op->rsc_id);
    }
}

/* A host that hands the connection over must not take the checks back from the next one. */
void checks_update(struct crmd *c, struct exec_node *node)
{
    if (!takes_checks(node) || node->takeover != TAKEOVER_NONE) {
        return;
    }
    g_autoptr(GPtrArray) ids = g_ptr_array_new_with_free_func(g_free);
    GHashTableIter iter;
    gpointer key, value;

    for (g_hash_table_iter_init(&iter, node->checks); g_hash_table_iter_next(&iter, &key, nullptr);) {
        g_ptr_array_add(ids, g_strdup(key));
    }
    for (g_hash_table_iter_init(&iter, node->pending); g_hash_table_iter_next(&iter, nullptr, &value);) {
        const struct pending_op *op = value;

        if (uses_check(op->task, op->interval_ms) && !lrm_is_connection(c, op->info.id)) {
            g_ptr_array_add(ids, g_strdup(op->info.id));
        }
    }
    for (guint i = 0; i < ids->len; i++) {
        give(c, node, ids->pdata[i]);
    }
}

/* ---- from the configuration ---- */

static bool names_check(const xmlNode *element)
{
    xml_foreach(child, element, nullptr) {
        if (!xml_is(child, "status") && names_check(child)) {
            return true;
        }
    }
    return xml_is(element, "nvpair") && same_text(xml_get(element, "name"), META_HEALTH_CHECK);
}

static void apply(struct crmd *c, const xmlNode *configuration)
{
    struct rule_context ctx = {.now = c->ops.rule_time(c->arg)};

    g_clear_pointer(&c->lrm->checks, g_hash_table_unref);
    c->lrm->checks = names_check(configuration) ? health_checks_read(configuration, &ctx) : nullptr;
    if (ctx.next_change > 0) {
        long long seconds = CLAMP(ctx.next_change - ctx.now.epoch, 1, 24 * 3600);

        fsa_timer_run_for(c, CRMD_TIMER_CHECKS, (unsigned)seconds * 1000);
    }
    lrm_foreach_node(c, checks_update);
}

static void read_done(struct crmd *c, int, int rc, const xmlNode *output, void *)
{
    bool is_outdated = c->lrm->checks_read == CHECKS_READ_OUTDATED;

    c->lrm->checks_read = CHECKS_READ_DONE;
    fsa_timer_halt(c, CRMD_TIMER_CHECKS);
    if (rc == 0 && output != nullptr) {
        apply(c, output);
    } else {
        log_warn("Could not read the health checks, will retry: %s", pcmk_strerror(rc));
        fsa_timer_run_for(c, CRMD_TIMER_CHECKS, RETRY_MS);
    }
    if (is_outdated) {
        checks_read(c);
    }
}

void checks_read(struct crmd *c)
{
    if (c->lrm->checks_read != CHECKS_READ_DONE) {
        c->lrm->checks_read = CHECKS_READ_OUTDATED;
        return;
    }
    c->lrm->checks_read = CHECKS_READ_UNDER_WAY;
    core_cib_call(c, "cib_query", "configuration", nullptr, CIB_SCOPE_LOCAL, read_done, nullptr, nullptr);
}

/* A check may come from a parent, a template, the defaults, or through an id-ref from anywhere else. */
void checks_cib_changed(struct crmd *c, const xmlNode *patchset)
{
    bool may_have_checks = c->lrm->checks != nullptr || c->lrm->checks_read != CHECKS_READ_DONE;

    xml_foreach(change, patchset, "change") {
        const char *path = text_or(xml_get(change, "path"), "");

        if (!g_str_has_prefix(path, "/cib/status") &&
            ((may_have_checks && g_str_has_prefix(path, "/cib/configuration")) || names_check(change))) {
            checks_read(c);
            return;
        }
    }
}
