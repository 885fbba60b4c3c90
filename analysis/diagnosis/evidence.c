/* What follows the reason of a finding: the failed operations behind it, with their agents' own words. */
#include "config.h"
#include "analysis/diagnosis/parts.h"

#include "lib/common/config/agent_output.h"
#include "lib/common/config/history_entry.h"
#include "lib/common/config/op_result.h"
#include "lib/common/shell_words.h"

#define DETAIL_LOG (LOCALSTATEDIR "/log/pacemaker/pacemaker.log")
#define LOG_LEAD_S 60  /* of the log before a failure */
#define DATE_SLACK_S 3 /* results of the same second are dated one after the other */

const char *age_text(const diagnosis_t *d, int64_t when)
{
    pe_sched *s = d->s;
    long long seconds = MAX(s->now.epoch - when, 0);

    if (d->uses_clock) {
        const struct iso_time time = iso_from_epoch(when, s->now.offset);
        char text[48];

        return pe_printf(s, "at %s", iso_text(&time, text));
    }
    if (seconds < 120) {
        return pe_printf(s, "%lld s ago", seconds);
    }
    if (seconds < 7200) {
        return pe_printf(s, "%lld min ago", seconds / 60);
    }
    return seconds < 48L * 3600 ? pe_printf(s, "%lld h ago", seconds / 3600)
                                : pe_printf(s, "%lld days ago", seconds / (24L * 3600));
}

const GPtrArray *failures_within(diagnosis_t *d, const pe_rsc *r)
{
    static const GPtrArray none;

    if (d->failures == NULL) {
        d->failures = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_ptr_array_unref);
        for (uint32_t i = 0; i < d->s->n_failed; i++) {
            const pe_rsc *failed = pe_rsc_by_id(d->s, d->s->failed[i].rsc_id);
            const pe_rsc *owners[] = {failed, failed != NULL ? failed->container : NULL};

            for (size_t k = 0; k < G_N_ELEMENTS(owners) && owners[k] != NULL; k++) {
                pe_rsc *outer = pe_outer(owners[k]);

                if (!g_hash_table_contains(d->failures, outer)) {
                    g_hash_table_insert(d->failures, outer, g_ptr_array_new());
                }
                if (k == 0 || outer != pe_outer(failed)) {
                    g_ptr_array_add(g_hash_table_lookup(d->failures, outer), &d->s->failed[i]);
                }
            }
        }
    }
    const GPtrArray *found = g_hash_table_lookup(d->failures, pe_outer(r));

    return found != NULL ? found : &none;
}

/* For journalctl on any node, whatever its time zone. */
static const char *since_text(pe_sched *s, int64_t epoch)
{
    const struct iso_time time = iso_from_epoch(epoch, 0);
    char text[48];

    return pe_printf(s, "%.19s UTC", iso_text(&time, text));
}

/* ---- units ---- */

/* The class "service" stands for an init script if that has left words. */
static bool is_unit(const pe_rsc *r, const char *output)
{
    return same_text(r->class, "systemd") || (same_text(r->class, "service") && output == NULL);
}

/* What a monitor finds may have happened right after the monitor before. */
static long long earliest_cause(const struct pe_failed_op *failed)
{
    return xml_int_or(failed->xml, "last-rc-change", 0) - (long long)(failed->entry->interval_ms / 1000);
}

static const char *unit_log_command(pe_sched *s, const struct pe_failed_op *failed, const pe_rsc *r)
{
    long long from = earliest_cause(failed) - LOG_LEAD_S;
    const char *since = from > 0 ? since_text(s, from) : NULL;
    g_autofree char *command = shell_command(
        (const char *[]){"journalctl", "--unit", r->type, since != NULL ? "--since" : NULL, since, NULL});

    return pe_strdup(s, command);
}

void diagnosis_quote_units(diagnosis_t *d, diagnosis_unit_lines_fn lines, void *arg)
{
    d->unit_lines = lines;
    d->unit_lines_arg = arg;
}

static const char *unit_lines(const diagnosis_t *d, const struct pe_failed_op *failed, const pe_rsc *r)
{
    long long began = xml_int_or(failed->xml, "last-rc-change", 0);
    long long took_ms = xml_int_or(failed->xml, "exec-time", 0);
    const struct diagnosis_unit_run run = {
        .node = failed->node,
        .agent = r->type,
        .since = earliest_cause(failed) - DATE_SLACK_S,
        .until = began + took_ms / 1000 + 2, /* both were rounded down */
        .has_ended = failed->entry->task == TASK_MONITOR,
    };

    return d->unit_lines != NULL && run.since > 0 ? d->unit_lines(d->unit_lines_arg, &run) : NULL;
}

/* ---- where to read more ---- */

/* The folder on its host that a bundle's container has as /var/log; NULL: it has none. */
static const char *log_folder(pe_sched *s, const pe_node *n)
{
    const struct pe_bundle_data *bundle = pe_outer(pe_node_container(n))->bundle;

    for (uint32_t i = 0; i < bundle->n_mounts; i++) {
        const struct pe_mount *mount = &bundle->mounts[i];

        if (same_text(mount->target, "/var/log")) {
            return mount->per_replica ? pe_printf(s, "%s/%s", mount->source, n->name) : mount->source;
        }
    }
    return NULL;
}

/* The shell library tags its lines with "AGENT(RESOURCE)", and the daemons log the agent's streams under the
 * key of the operation. */
void offer_agent_log(struct inquiry *q, const xmlNode *op, const pe_node *n)
{
    long long began = xml_int_or(op, "last-rc-change", 0);
    const char *since = began > LOG_LEAD_S ? since_text(q->s, began - LOG_LEAD_S) : NULL;
    const char *id = text_or(xml_id(op->parent), "");
    const char *tag = pe_printf(q->s, "(%s)[", id), *key = text_or(xml_get(op, "operation_key"), id);

    if (!pe_is_bundle_node(n)) {
        const char *journal[] = {"journalctl", since != NULL ? "--since" : NULL, since, NULL};
        g_autofree char *source = shell_command(journal);
        /* the executor of a remote node has the agent's streams only in its log file */
        g_autofree char *filter =
            n->conn != NULL
                ? shell_command((const char *[]){"grep", "-hsF", "-e", tag, "-e", key, "-", DETAIL_LOG, NULL})
                : shell_command((const char *[]){"grep", "-F", "-e", tag, "-e", key, NULL});

        offer(q, pe_printf(q->s, "To see the agent's log, on %s", n->name), REMEDY_OUTSIDE,
              .command = pe_printf(q->s, "%s | %s", source, filter));
        return;
    }
    const pe_node *host = pe_current(pe_node_container(n), NULL, NULL);
    const char *folder = log_folder(q->s, n);

    if (folder != NULL) {
        offer_outside(q,
                      pe_printf(q->s, "To see the agent's log, on %s",
                                host != NULL ? host->name : "the node that ran the container"),
                      "grep", "-rhF", "-e", tag, "-e", key, folder);
    }
}

void offer_log(struct inquiry *q, const struct pe_failed_op *failed, const struct clause *clause)
{
    const pe_rsc *r = clause->rsc;
    g_autofree char *output = output_of_history(failed->xml);
    /* the exit reason of a timeout is the executor's, and does not say what the agent was doing */
    bool has_reason = clause->evidence != NULL && entry_status(failed->xml) != EXEC_TIMEOUT;

    if (clause->node == NULL || r->is_conn || r->fencedev) {
        return;
    }
    if (is_unit(r, output)) {
        offer(q, pe_printf(q->s, UNIT_LOG_WHEN, clause->node->name), REMEDY_OUTSIDE,
              .command = unit_log_command(q->s, failed, r));
    } else if (!has_reason && output == NULL) {
        offer_agent_log(q, failed->xml, clause->node);
    }
}

/* ---- the failures of a finding ---- */

static bool is_listed(const GArray *list, const struct diagnosis_failure *failure)
{
    for (guint i = 0; i < list->len; i++) {
        const struct diagnosis_failure *other = &g_array_index(list, struct diagnosis_failure, i);

        if (same_text(other->resource, failure->resource) && same_text(other->node, failure->node) &&
            same_text(other->task, failure->task)) {
            return true;
        }
    }
    return false;
}

/* Why a resource was restarted where it had failed, and did not move. */
static const char *outlook_of(pe_sched *s, const pe_rsc *r, const pe_node *n)
{
    int count = pe_fail_count(s, (pe_rsc *)r, (pe_node *)n, NULL, PE_FC_EFFECTIVE, NULL);
    bool has_threshold = r->threshold > 0 && r->threshold < SCORE_INF;

    if (has_threshold && count >= r->threshold && count < SCORE_INF) {
        return pe_printf(s, "That has reached its migration-threshold (%d) there.", r->threshold);
    }
    /* what fails within a guest also counts against its container */
    bool is_counted_alone = r->fillers.n == 0 && r->container == NULL && !pe_is_guest(n);

    if (count <= 0 || r->assigned != n || !r->managed || r->fail_ignored || !is_counted_alone) {
        return NULL;
    }
    return has_threshold ? pe_printf(s, "That was failure %d of %d there (migration-threshold), so it stays.",
                                     count, r->threshold)
                         : "Without a migration-threshold, the number of failures does not move it.";
}

static void add_failure(const diagnosis_t *d, GArray *list, const struct pe_failed_op *failed, bool is_cause)
{
    pe_sched *s = d->s;
    struct clause clause = failure_clause(s, failed);
    g_autofree char *output = output_of_history(failed->xml);
    const char *task = text_or(xml_get(failed->xml, "operation"), "operation");
    struct diagnosis_failure failure = {
        .resource = name_of(s, clause.rsc),
        .node = failed->node,
        .task = task_word(task, failed->entry->interval_ms),
        .output = output != NULL ? pe_strdup(s, output) : NULL,
        .at = xml_int_or(failed->xml, "last-rc-change", 0),
        .is_cause = is_cause,
    };

    if (clause.node == NULL || list->len >= FAILURES_MAX || is_listed(list, &failure)) {
        return;
    }
    if (output == NULL && is_unit(clause.rsc, output)) {
        const char *lines = unit_lines(d, failed, clause.rsc);

        failure.output = lines != NULL ? pe_strdup(s, lines) : NULL;
        failure.log = unit_log_command(s, failed, clause.rsc);
    }
    failure.text = clause_text(s, &clause);
    failure.outlook = !is_cause ? outlook_of(s, clause.rsc, clause.node) : NULL;
    failure.age = failure.at > 0 ? age_text(d, failure.at) : NULL;
    g_array_append_val(list, failure);
}

/* A probe that only says "not installed" is usual on a node that is not meant for the resource. */
static bool is_worth_telling(const struct pe_failed_op *failed)
{
    return !pe_maskable_probe(failed->entry);
}

void keep_failures(const struct inquiry *q, struct diagnosis_finding *f, const pe_rsc *r, const pe_node *n)
{
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct diagnosis_failure));
    const GPtrArray *own = r != NULL ? failures_within(q->d, r) : NULL;

    for (guint i = 0; i < q->clauses->len; i++) {
        if (clause_at(q, i)->failed != NULL) {
            add_failure(q->d, list, clause_at(q, i)->failed, true);
        }
    }
    for (guint i = 0; own != NULL && i < own->len; i++) {
        const struct pe_failed_op *failed = g_ptr_array_index(own, i);

        if (failure_concerns(q->s, failed, r, n) && is_worth_telling(failed) &&
            !failure_is_supposed(q->d, failed)) {
            add_failure(q->d, list, failed, false);
        }
    }
    struct diagnosis_failure *kept = pe_alloc(q->s, (list->len + 1) * sizeof(*kept));

    for (guint i = 0; i < list->len; i++) {
        kept[i] = g_array_index(list, struct diagnosis_failure, i);
    }
    f->failures = kept;
    f->n_failures = list->len;
}

/* ---- what is only believed to run ---- */

bool is_watched(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->actions.n; i++) {
        const pe_action *a = r->actions.v[i];

        if (a->task == TASK_MONITOR && a->interval > 0 && a->node != NULL && pe_runs_on(r, a->node)) {
            return true;
        }
    }
    return false;
}

static void add_unwatched(pe_sched *s, const pe_rsc *r, GPtrArray *names)
{
    bool stays = r->variant == PE_PRIMITIVE && r->assigned != NULL && pe_runs_on(r, r->assigned);

    /* the cluster notices the end of a connection, and so that of a guest's container */
    if (stays && !r->fencedev && !r->is_conn && !r->is_container && !is_watched(r) &&
        !g_ptr_array_find_with_equal_func(names, name_of(s, r), g_str_equal, NULL)) {
        g_ptr_array_add(names, (gpointer)name_of(s, r));
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        add_unwatched(s, r->children.v[i], names);
    }
}

const char *unwatched_text(pe_sched *s, const pe_rsc *r)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new();

    add_unwatched(s, r, names);
    if (names->len == 0) {
        return NULL;
    }
    return pe_printf(
        s, "No recurring monitor checks %s, so the cluster would not notice a failure since the start.",
        list_text(s, names));
}
