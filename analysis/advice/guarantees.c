/* Settings with which a service can run twice: the conditions of doc/safety.md that the CIB decides. */
#include "analysis/advice/parts.h"

static bool is_single(const struct adviser *a, const pe_rsc *r)
{
    const pe_rsc *top = pe_top(r);

    return !pe_is_clone(top) || top->promotable || top->unique || top->clone->max < (int)a->members->len;
}

static void check_requires(struct adviser *a, pe_rsc *r)
{
    const char *id = configured_id(r);

    if (a->s->stonith_enabled && !pe_waits_for_fencing(a->s, r) && !r->is_conn && is_single(a, r)) {
        advise(
            a, "fencing-not-required", id, NULL,
            "%s has requires=%s: when its node is lost, it starts elsewhere before that node is fenced, and "
            "can run twice. Delete that setting, unless two copies do no harm.",
            id, text_or(pe_meta(r, "requires"), "quorum"));
    }
}

static void check_on_fail(struct adviser *a, pe_rsc *r, const char *task, const char *consequence)
{
    const char *id = configured_id(r);
    enum pcmk_role role;

    if (pe_op_on_fail(a->s, r, task, 0, task, &role) == ONFAIL_IGNORE) {
        advise(a, "failure-ignored", id, NULL,
               "The %s of %s has on-fail=ignore: if it fails, the cluster takes that for a success, and %s. "
               "Delete that setting from the operation, or from op_defaults.",
               task, id, consequence);
    }
}

static void check_options(struct adviser *a)
{
    if (a->s->stonith_enabled && !a->s->startup_fencing) {
        advise(a, "no-startup-fencing", "startup-fencing", NULL,
               "startup-fencing is false: a node that the cluster has not seen since its start counts as "
               "switched off, although it may run services. These can then run twice. Delete that "
               "option while all nodes are online.");
    }
    if (!a->s->startup_probes) {
        advise(a, "no-probes", "enable-startup-probes", NULL,
               "enable-startup-probes is false: the cluster starts a service without looking whether it runs "
               "on some node already, so it can run twice. Delete that option.");
    }
    if (a->s->no_quorum_policy == QUORUM_IGNORE && a->members->len == 2) { /* more have quorum-ignored */
        advise(a, "quorum-ignored-by-two", "no-quorum-policy", NULL,
               "no-quorum-policy is ignore: a node that starts alone acts at once, perhaps with an old "
               "configuration, and %s. Set two_node in corosync.conf, and then delete this option.",
               a->s->stonith_enabled ? "fences the other" : "may start services a second time");
    }
}

void advise_on_guarantees(struct adviser *a)
{
    if (a->s->nodes.n < 2) {
        return;
    }
    check_options(a);
    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);

        if (r->fencedev) {
            continue;
        }
        check_requires(a, r);
        check_on_fail(a, r, "stop", "can start a second copy");
        if (pe_top(r)->promotable) {
            check_on_fail(a, r, "demote", "can promote a second instance");
        }
    }
}
