/* The judgement of the whole cluster: its nodes, and the list of what is wrong (judgement.h). */
#include "analysis/diagnosis/parts.h"

#include "lib/common/shell_words.h"
#include "lib/common/text.h"

const char *judged_condition_name(enum judged_condition condition)
{
    static const char *const names[] = {
        [JUDGED_STARTED] = "started",   [JUDGED_PROMOTED] = "promoted", [JUDGED_PARTIAL] = "partial",
        [JUDGED_OFF] = "off",           [JUDGED_STOPPED] = "stopped",   [JUDGED_PAUSED] = "paused",
        [JUDGED_WORKING] = "working",   [JUDGED_UNKNOWN] = "unknown",   [JUDGED_WARNING] = "warning",
        [JUDGED_DEGRADED] = "degraded", [JUDGED_FAILED] = "failed",     [JUDGED_DOWN] = "down",
    };

    return names[condition];
}

bool judgement_is_healthy(const judgement_t *j)
{
    return !j->is_partial && j->n_problems == 0;
}

bool sees_other_nodes(const pe_sched *s)
{
    return s->quorum || s->no_quorum_policy == QUORUM_IGNORE;
}

const void *judgement_keep(pe_sched *s, const GArray *array)
{
    size_t size = (size_t)array->len * g_array_get_element_size((GArray *)array);

    return size > 0 ? memcpy(pe_alloc(s, size), array->data, size) : nullptr;
}

/* ---- nodes ---- */

static struct judged_as judge_online_node(const pe_sched *s, const struct judged_node *judged)
{
    const pe_node *n = judged->node;

    if (n->shutdown) {
        return judged->finding->state == DIAGNOSIS_BLOCKED
                   ? (struct judged_as){JUDGED_FAILED, "its shutdown hangs"}
                   : (struct judged_as){JUDGED_WORKING, "shutting down"};
    }
    if (n->maintenance) {
        return (struct judged_as){JUDGED_PAUSED, "maintenance"};
    }
    if (n->standby_onfail) {
        return (struct judged_as){JUDGED_FAILED, "standby after a failure"};
    }
    if (n->standby) {
        return (struct judged_as){JUDGED_PAUSED, "standby"};
    }
    if (pe_node_health(s, n) < 0) {
        return (struct judged_as){JUDGED_WARNING, "unhealthy"};
    }
    return judged->unfenceable != nullptr ? (struct judged_as){JUDGED_WARNING, "cannot be fenced"}
                                          : (struct judged_as){JUDGED_STARTED, "online"};
}

static struct judged_as judge_node(const pe_sched *s, const struct judged_node *judged)
{
    const pe_node *n = judged->node;

    if (n->pending && !n->unclean) {
        return (struct judged_as){JUDGED_WORKING, "joining"};
    }
    if (pe_clean(n)) {
        return judge_online_node(s, judged);
    }
    if (!sees_other_nodes(s)) {
        return (struct judged_as){n->unclean ? JUDGED_FAILED : JUDGED_UNKNOWN, "not seen from here"};
    }
    if (n->unclean) {
        return (struct judged_as){JUDGED_FAILED, n->online ? "waits for fencing" : "lost: waits for fencing"};
    }
    return (struct judged_as){JUDGED_STOPPED, n->maintenance ? "offline, in maintenance" : "offline"};
}

/* Why a node that is online could not be fenced if it were lost now; or nullptr. Without quorum nobody is
 * fenced, and that is a problem of its own. */
static const char *why_unprotected(diagnosis_t *d, const pe_node *n)
{
    return pe_clean(n) && !n->pending && sees_other_nodes(d->s) ? fence_why_unprotected(survey_of(d), n)
                                                                : nullptr;
}

static const char *unfenceable_text(diagnosis_t *d, const pe_node *n, const struct diagnosis_finding *f)
{
    if (n->unclean) {
        return f->state == DIAGNOSIS_BLOCKED && d->s->stonith_enabled && sees_other_nodes(d->s) ? f->text
                                                                                                : nullptr;
    }
    const char *why = why_unprotected(d, n);

    return why != nullptr ? pe_printf(d->s, "%s cannot be fenced: %s.", n->name, why) : nullptr;
}

struct judged_node judgement_of_node(diagnosis_t *d, const judgement_t *j, const pe_node *n)
{
    /* the scheduler also sets its flag of a standby for a pending node */
    struct judged_node judged = {
        .node = n,
        .presence = n->unclean   ? "unclean"
                    : n->pending ? "pending"
                    : n->online  ? "online"
                                 : "offline",
        .is_in_standby = n->pending ? bool_true(pe_attr(n, "standby")) : n->standby,
        .is_shutting_down = n->shutdown && n->online,
    };

    if (j->is_partial) {
        bool is_seen = n->online && !n->pending;

        judged.presence = is_seen ? "online" : "unknown";
        judged.condition = is_seen ? JUDGED_STARTED : JUDGED_UNKNOWN;
        judged.words = is_seen ? "online" : "not seen online";
        return judged;
    }
    judged.finding = diagnosis_of_node(d, n->name);
    judged.is_problem = judged.finding->state >= DIAGNOSIS_DEGRADED;
    judged.unfenceable = unfenceable_text(d, n, judged.finding);
    const struct judged_as verdict = judge_node(d->s, &judged);

    judged.condition = verdict.condition;
    judged.words = verdict.words;
    return judged;
}

/* ---- problems ---- */

static void add_problem(GArray *problems, struct judged_problem problem)
{
    g_array_append_val(problems, problem);
}

/* It still counts towards the migration-threshold. */
static const char *recovered_text(pe_sched *s, const struct diagnosis_finding *f)
{
    const struct diagnosis_failure *latest = &f->failures[0];
    g_autofree char *word = shell_word(f->subject);

    for (size_t i = 1; i < f->n_failures; i++) {
        latest = f->failures[i].at > latest->at ? &f->failures[i] : latest;
    }
    return pe_printf(s, "%s has failed earlier: %s. To erase that, run: quorate cleanup %s", f->subject,
                     latest->text, word);
}

static void add_findings(diagnosis_t *d, GArray *problems, GArray *recovered)
{
    g_autoptr(GPtrArray) findings = diagnosis_all(d);
    g_autoptr(GHashTable) told = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, nullptr);

    for (guint i = 0; i < findings->len; i++) {
        const struct diagnosis_finding *f = findings->pdata[i];

        if (finding_is_problem(f)) {
            g_autofree char *text = diagnosis_text_short(f, told);

            add_problem(problems,
                        (struct judged_problem){PROBLEM_FINDING, f->subject, .text = pe_strdup(d->s, text)});
        } else if (!f->of_node && f->n_failures > 0) {
            const char *text = recovered_text(d->s, f);

            g_array_append_val(recovered, text);
        }
    }
}

static const char *way_to_fence(diagnosis_t *d, const pe_node *n)
{
    const pe_rsc *device = fence_disabled_device(survey_of(d), n->name);

    if (device == nullptr) {
        return "To see more: quorate check";
    }
    g_autofree char *word = shell_word(xml_id(device->xml));

    return pe_printf(d->s, "To change that: quorate start %s", word);
}

static void add_unfenceable(diagnosis_t *d, const judgement_t *j, GArray *problems)
{
    g_autoptr(GHashTable) by_reason =
        g_hash_table_new_full(g_str_hash, g_str_equal, nullptr, (GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GPtrArray) firsts = g_ptr_array_new();

    for (size_t i = 0; i < j->n_nodes; i++) {
        const pe_node *n = j->nodes[i].node;
        const char *why = j->nodes[i].unfenceable != nullptr ? why_unprotected(d, n) : nullptr;

        if (why == nullptr) {
            continue;
        }
        if (!g_hash_table_contains(by_reason, why)) {
            g_hash_table_insert(by_reason, (char *)why, g_ptr_array_new());
            g_ptr_array_add(firsts, (void *)n);
        }
        g_ptr_array_add(g_hash_table_lookup(by_reason, why), (char *)n->name);
    }
    for (guint i = 0; i < firsts->len; i++) {
        const pe_node *n = firsts->pdata[i];
        const char *why = why_unprotected(d, n);
        const char *text = pe_printf(
            d->s, "%s cannot be fenced: %s. After the loss of such a node, nothing is recovered.\n%s",
            list_text(d->s, g_hash_table_lookup(by_reason, why)), why, way_to_fence(d, n));

        add_problem(problems, (struct judged_problem){PROBLEM_UNFENCEABLE, n->name, .text = text});
    }
}

/* Only a command that runs, or one that has died, leaves such an element. */
static void add_holds(pe_sched *s, const xmlNode *parent, GArray *problems)
{
    xml_foreach(element, parent, nullptr) {
        if (!is_temporary(element)) {
            add_holds(s, element, problems);
            continue;
        }
        const char *until = xml_get(xml_first(xml_first(element, "rule"), "date_expression"), "end");
        const char *resource = text_or(xml_get(element, "rsc"), text_or(xml_id(parent), ""));
        struct iso_time end;

        if (until != nullptr && iso_parse(until, &s->now, &end) && iso_epoch(&end) > s->now.epoch) {
            g_autofree char *word = shell_word(resource);
            const char *text = pe_printf(s,
                                         "%s is held by %s, which expires at %s. If no command is at work on "
                                         "it, run: quorate clear %s",
                                         resource, xml_id(element), until, word);

            add_problem(problems, (struct judged_problem){PROBLEM_HOLD, resource, text, xml_id(element)});
        }
    }
}

static void judge_problems(diagnosis_t *d, judgement_t *j)
{
    g_autoptr(GArray) problems = g_array_new(FALSE, FALSE, sizeof(struct judged_problem));
    g_autoptr(GArray) recovered = g_array_new(FALSE, FALSE, sizeof(const char *));

    if (!d->s->quorum) {
        add_problem(problems,
                    (struct judged_problem){PROBLEM_NO_QUORUM, .text = "This partition has no quorum."});
    }
    add_findings(d, problems, recovered);
    add_unfenceable(d, j, problems);
    add_holds(d->s, xml_first(d->s->cib, "configuration"), problems);
    j->problems = judgement_keep(d->s, problems);
    j->n_problems = problems->len;
    j->recovered = judgement_keep(d->s, recovered);
    j->n_recovered = recovered->len;
}

const judgement_t *judgement_of(diagnosis_t *d, bool is_partial)
{
    judgement_t *j = pe_alloc(d->s, sizeof(*j));
    g_autoptr(GArray) nodes = g_array_new(FALSE, FALSE, sizeof(struct judged_node));

    j->s = d->s;
    j->is_partial = is_partial;
    judgement_add_services(d, j);
    for (uint32_t i = 0; i < d->s->nodes.n; i++) {
        if (!pe_is_bundle_node(d->s->nodes.v[i])) {
            const struct judged_node judged = judgement_of_node(d, j, d->s->nodes.v[i]);

            g_array_append_val(nodes, judged);
        }
    }
    j->nodes = judgement_keep(d->s, nodes);
    j->n_nodes = nodes->len;
    if (!is_partial) {
        judge_problems(d, j);
    }
    return j;
}
