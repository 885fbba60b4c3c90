/* systemd units: what their verdicts mean, and those that are between two states. The monitor of such a unit
 * answers "pending" for as long as that lasts. That is no failure, so the scheduler goes on counting the
 * resource as started. */
#include "analysis/diagnosis/parts.h"

#include "lib/common/config/history_entry.h"

const char *unit_verdict_meaning(const pe_rsc *r, const char *verdict)
{
    /* by the verdict's end; the numbers are those of systemd.exec(5) */
    static const char *const meanings[][2] = {
        {"inactive", "it ended without an error, or was stopped outside the cluster"},
        {"exit-code, status 200", "its WorkingDirectory= cannot be entered"},
        {"exit-code, status 203", "its program cannot be executed"},
        {"exit-code, status 209", "its StandardOutput= cannot be opened"},
        {"exit-code, status 216", "its Group= is unknown, or cannot be set"},
        {"exit-code, status 217", "its User= is unknown, or cannot be set"},
        {"exit-code, status 226",
         "its mounts cannot be set up, as when a path in ReadWritePaths= is missing"},
        {"result is resources",
         "systemd lacked something that it needs to run it, such as its EnvironmentFile="},
        {"result is start-limit-hit", "it was started more often than StartLimitBurst= allows"},
    };

    if (r == NULL || !(same_text(r->class, "systemd") || same_text(r->class, "service"))) {
        return NULL;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(meanings); i++) {
        if (g_str_has_suffix(verdict, meanings[i][0])) {
            return meanings[i][1];
        }
    }
    return NULL;
}

/* The entry of a monitor that has given that answer, or NULL. One that has only begun has no call id. */
static const xmlNode *pending_answer(const pe_rsc *r)
{
    bool may_be_unit = same_text(r->class, "systemd") || same_text(r->class, "service");

    if (!may_be_unit || !same_text(r->pending_task, "monitor") || serving_node(r) != r->pending_node) {
        return NULL;
    }
    const xmlNode *history =
        xml_find(histories_of(r->pending_node), "lrm_resource", "id", text_or(r->hname, r->id));
    const struct history_entry latest = entry_latest(history);

    xml_foreach(op, history, "lrm_rsc_op") {
        const struct history_entry entry = entry_of(op);

        if (entry.status == EXEC_PENDING && entry.call_id > 0 && entry_is_later(&entry, &latest)) {
            return op;
        }
    }
    return NULL;
}

bool is_unit_in_transition(const pe_rsc *r)
{
    return pending_answer(r) != NULL;
}

static void tell_transition(struct inquiry *q, const pe_rsc *r, const xmlNode *answer)
{
    const char *reason = text_or(xml_get(answer, "exit-reason"), ""); /* an upstream node records none */
    const char *state = reason[0] != '\0' ? reason : "activating or deactivating";
    int64_t found = int_parse(xml_get(answer, "last-rc-change"), 0);
    const char *age = found > 0 ? age_text(q->d, found) : "earlier";

    tell(q, (struct clause){WHY_UNIT_IN_TRANSITION, r->type, .rsc = r, .node = r->pending_node,
                            .value = state, .detail = age});
}

void why_unit_in_transition(struct inquiry *q, const pe_rsc *r)
{
    const xmlNode *answer = pending_answer(r);

    if (answer != NULL) {
        tell_transition(q, r, answer);
    }
    for (uint32_t i = 0; i < instances_of(r); i++) {
        why_unit_in_transition(q, instance_of(r, i));
    }
}
