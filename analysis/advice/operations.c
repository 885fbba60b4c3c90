/* Monitors that are missing, and timeouts that are too short. */
#include "analysis/advice/parts.h"

#include "lib/common/config/history_entry.h"
#include "lib/common/shell_words.h"

/* An operation that took this part of its timeout is in danger. */
#define NEAR_TIMEOUT_PERCENT 80

#define MONITOR_XML(more)                                                                                    \
    "<primitive id=\"%s\"><operations><op id=\"%s-monitor-%s\" name=\"monitor\" interval=\"%s\" "            \
    "timeout=\"%s\"" more "/></operations></primitive>"

static bool is_monitor(const struct pe_op *op)
{
    return op->enabled && op->interval > 0 && op->task == TASK_MONITOR &&
           role_parse(op->role_text) != ROLE_STOPPED;
}

static bool is_for_promoted(const char *role)
{
    return role_parse(role) == ROLE_PROMOTED;
}

/* What the agent advises for that action; NULL: nothing. */
static const xmlNode *advised(struct adviser *a, const pe_rsc *r, const char *name, bool promoted)
{
    const xmlNode *any = NULL;

    xml_foreach(action, xml_first(metadata_of(a, r), "actions"), "action") {
        if (same_text(xml_get(action, "name"), name)) {
            if (is_for_promoted(xml_get(action, "role")) == promoted) {
                return action;
            }
            any = any != NULL ? any : action;
        }
    }
    return any;
}

/* Operations that are shared through id-ref cannot be added to for one resource. */
static bool has_own_operations(const pe_rsc *r)
{
    return xml_get(xml_first(r->xml, "operations"), "id-ref") == NULL;
}

static const struct remedy *new_monitor(struct adviser *a, pe_rsc *r, bool promoted)
{
    if (!has_own_operations(r)) {
        return NULL;
    }
    const xmlNode *action = advised(a, r, "monitor", promoted);
    uint32_t interval = interval_parse(xml_get(action, "interval"), NULL);
    int64_t timeout = msec_parse(xml_get(action, "timeout"));
    const char *id = configured_id(r);

    /* Two monitors of a resource cannot have the same interval. */
    interval = interval > 0 ? interval : 10000;
    while (pe_find_op(r, "monitor", interval, true) != NULL) {
        interval += 1000;
    }
    const char *every = time_words(a, interval), *limit = time_words(a, timeout > 0 ? timeout : 20000);

    if (!promoted) {
        return edit(a, REMEDY_EXTEND, MONITOR_XML(""), id, id, every, every, limit);
    }
    return edit(a, REMEDY_EXTEND, MONITOR_XML(" role=\"%s\""), id, id, every, every, limit, promoted_word(a));
}

/* The cluster must not restart SAP's start service by itself: the agent of the instance does. */
static bool wants_no_monitor(struct adviser *a, const pe_rsc *r)
{
    const xmlNode *action = advised(a, r, "monitor", false);

    return same_text(r->type, "SAPStartSrv") || bool_parse(xml_get(action, "enabled")) == 0;
}

static void check_monitors(struct adviser *a, pe_rsc *r)
{
    const char *id = configured_id(r);
    bool promotable = pe_top(r)->promotable, of_promoted = false, of_others = false;

    for (uint32_t i = 0; i < r->ops->n; i++) {
        const struct pe_op *op = &r->ops->v[i];

        of_promoted = of_promoted || (is_monitor(op) && is_for_promoted(op->role_text));
        of_others = of_others || (is_monitor(op) && !is_for_promoted(op->role_text));
    }
    if (wants_no_monitor(a, r)) {
        return;
    }
    if (!of_others) {
        /* the cluster notices the end of a connection without a monitor */
        advise(a, "no-monitor", id, new_monitor(a, r, false), "%s has no recurring monitor%s%s.", id,
               promotable && of_promoted ? " for the unpromoted role" : "",
               r->is_conn || r->is_container
                   ? ""
                   : ": if it dies, it is still shown as running and not recovered");
    } else if (promotable && !of_promoted) {
        advise(a, "no-promoted-monitor", id, new_monitor(a, r, true),
               "%s has no monitor for the promoted role: the death of the promoted instance is not noticed.",
               id);
    }
}

static uint64_t timeout_of(struct adviser *a, pe_rsc *r, const char *name, uint32_t interval)
{
    struct pe_table meta = {0};

    pe_op_meta(a->s, r, NULL, pe_op_config(a->s, r, name, interval), &meta);
    return (uint64_t)int_parse(pe_table_get(&meta, "timeout"), 0);
}

/* In a bundle, the replica's container is recovered, which fences no host. */
static const char *outcome_of_slow(struct adviser *a, pe_rsc *r, const char *name)
{
    struct pe_hooks hooks = a->s->hooks;
    enum pcmk_role role;

    if (!same_text(name, "stop") || pe_bundled(r) || r->is_conn) {
        return "counts as a failure";
    }
    a->s->hooks = (struct pe_hooks){0}; /* the scheduler has logged what there is to log */
    enum pe_on_fail on_fail = pe_op_on_fail(a->s, r, name, 0, name, &role);

    a->s->hooks = hooks;
    if (on_fail == ONFAIL_FENCE) {
        return "gets the node fenced";
    }
    return on_fail == ONFAIL_BLOCK ? "blocks the resource" : "counts as a failure";
}

/* why: continues "The stop of web times out after 20s, but". */
static void report_timeout(struct adviser *a, const char *advice, pe_rsc *r, const char *name,
                           uint32_t interval, uint64_t better, const char *why)
{
    const struct pe_op *op = pe_find_op(r, name, interval, true);
    const char *id = configured_id(r), *limit = time_words(a, better);
    const struct remedy *remedy = NULL;

    if (op != NULL && op->id != NULL) {
        remedy = edit(a, REMEDY_MODIFY, "<op id=\"%s\" timeout=\"%s\"/>", op->id, limit);
    } else if (has_own_operations(r)) {
        remedy = edit(a, REMEDY_EXTEND,
                      "<primitive id=\"%s\"><operations><op id=\"%s-%s-0s\" name=\"%s\" interval=\"0s\" "
                      "timeout=\"%s\"/></operations></primitive>",
                      id, id, name, name, limit);
    }
    advise(a, advice, id, remedy, "The %s of %s times out after %s, but %s: a slow %s %s.", name, id,
           time_words(a, timeout_of(a, r, name, interval)), why, name, outcome_of_slow(a, r, name));
}

static void check_advised(struct adviser *a, pe_rsc *r, const char *name, uint32_t interval, bool promoted)
{
    int64_t ms = msec_parse(xml_get(advised(a, r, name, promoted), "timeout"));

    if (ms > 0 && timeout_of(a, r, name, interval) < (uint64_t)ms) {
        report_timeout(a, "short-timeout", r, name, interval, (uint64_t)ms,
                       words(a, "its agent advises %s", time_words(a, (uint64_t)ms)));
    }
}

/* No agent is known to finish for certain within less than a second. */
static void check_tiny(struct adviser *a, pe_rsc *r, const struct pe_op *op)
{
    const char *name = xml_get(op->xml, "name");
    int64_t ms = msec_parse(xml_get(op->xml, "timeout"));

    if (name != NULL && ms > 0 && ms < 1000) {
        report_timeout(a, "tiny-timeout", r, name, op->interval, 20000,
                       "an agent may need longer just to begin");
    }
}

static void check_timeouts(struct adviser *a, pe_rsc *r)
{
    check_advised(a, r, "start", 0, false);
    check_advised(a, r, "stop", 0, false);
    if (pe_top(r)->promotable) {
        check_advised(a, r, "promote", 0, false);
        check_advised(a, r, "demote", 0, false);
    }
    for (uint32_t i = 0; i < r->ops->n; i++) {
        const struct pe_op *op = &r->ops->v[i];

        check_tiny(a, r, op);
        /* Whoever gives a monitor a timeout of its own has chosen how soon a hang is noticed. */
        if (is_monitor(op) && xml_get(op->xml, "timeout") == NULL) {
            check_advised(a, r, "monitor", op->interval, is_for_promoted(op->role_text));
        }
    }
}

static void check_unit_time(struct adviser *a, pe_rsc *r, const char *name, uint64_t ms)
{
    if (timeout_of(a, r, name, 0) < ms) {
        report_timeout(a, "unit-timeout", r, name, 0, ms + 10000,
                       words(a, "systemd gives the unit %s %s", r->type, time_words(a, ms)));
    }
}

/* Such a file is there only where the cluster has mounted it. */
static bool is_on_cluster_storage(struct adviser *a, const char *path)
{
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);
        const char *directory = is_storage(r) ? pe_table_get(pe_params(a->s, r, NULL), "directory") : NULL;

        if (directory != NULL && g_str_has_prefix(path, directory)) {
            return true;
        }
    }
    return false;
}

static void check_unit(struct adviser *a, pe_rsc *r)
{
    const struct advice_host *host = a->host;
    const char *id = configured_id(r);
    struct advice_unit unit = {0};

    if (host->node == NULL || host->unit == NULL || pe_bundled(r) ||
        !(same_text(r->class, "systemd") || same_text(r->class, "service")) ||
        !host->unit(host->arg, r->type, &unit)) {
        return;
    }
    g_autofree char *program = unit.missing_program;

    if (program != NULL && may_run_on(a, r, pe_node_by_name(a->s, host->node)) &&
        !is_on_cluster_storage(a, program)) {
        advise(a, "program-missing", id, NULL,
               "%s cannot run on %s, which lacks the program %s of the unit %s. Install it there first.", id,
               host->node, program, r->type);
    }
    if (unit.enabled && !pe_is_clone(pe_top(r))) {
        g_autofree char *command = shell_command((const char *[]){"systemctl", "disable", r->type, NULL});

        advise(a, "unit-enabled", id, cure(a, REMEDY_OUTSIDE, .command = command),
               "The unit %s of %s is enabled on %s: systemd starts it at boot, and it can then run twice.",
               r->type, id, host->node);
    }
    check_unit_time(a, r, "start", unit.start_ms);
    check_unit_time(a, r, "stop", unit.stop_ms);
}

static bool is_tunable(pe_rsc *r, const struct history_entry *entry)
{
    switch (entry->task) {
    case TASK_MONITOR:
        return entry->interval_ms > 0 && pe_find_op(r, entry->task_text, entry->interval_ms, false) != NULL;
    case TASK_START:
    case TASK_STOP:
    case TASK_PROMOTE:
    case TASK_DEMOTE: return entry->interval_ms == 0;
    default: return false;
    }
}

static void check_duration(struct adviser *a, pe_rsc *r, const pe_node *n, const xmlNode *op)
{
    const struct history_entry entry = entry_of(op);
    const char *name = entry.task_text;
    uint32_t interval = entry.interval_ms;
    uint64_t took = xml_get_unsigned(op, "exec-time");
    /* An operation that has failed or hung does not show that more time would help. */
    bool has_succeeded = entry_shown_status(op) == EXEC_DONE && entry.rc == entry.expected;

    if (took < 1000 || !has_succeeded || !is_tunable(r, &entry)) {
        return;
    }
    if (took * 100 >= timeout_of(a, r, name, interval) * NEAR_TIMEOUT_PERCENT) {
        uint64_t rounded = (took + 500) / 1000 * 1000;

        report_timeout(a, "near-timeout", r, name, interval, 2 * rounded,
                       words(a, "it has taken %s on %s", time_words(a, rounded), n->name));
    }
}

void advise_on_operations(struct adviser *a)
{
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);

        /* The fencer uses a device whatever the state of its resource. */
        if (!r->fencedev) {
            check_monitors(a, r);
            check_timeouts(a, r);
            check_unit(a, r);
        }
    }
    for (guint i = 0; i < a->histories->len; i++) {
        const struct history *h = &g_array_index(a->histories, struct history, i);

        if (h->rsc->fencedev) {
            continue;
        }
        xml_foreach(entry, h->xml, "lrm_rsc_op") {
            check_duration(a, h->rsc, h->node, entry);
        }
    }
}
