/* What is down before anything fails, and what the diagnosis has to say of a service afterwards. */
#include "analysis/rehearsal/rehearsal_parts.h"

#include <string.h>

#include "lib/common/xml/xml.h"

void add_supposed_finding(xmlNode *parent, const struct diagnosis_finding *f, const char *standby)
{
    g_autofree struct diagnosis_remedy *remedies = g_new(struct diagnosis_remedy, f->n_remedies + 1);
    struct diagnosis_finding supposed = *f;

    supposed.remedies = remedies;
    supposed.n_remedies = 0;
    for (size_t i = 0; i < f->n_remedies; i++) {
        const struct diagnosis_cause *cause = &f->causes[f->remedies[i].cause];
        bool ends_standby = strcmp(cause->code, "node-standby") == 0 && g_strcmp0(cause->node, standby) == 0;

        /* the node is alive: nobody must be led to confirm that it is off */
        if (strcmp(cause->code, "cannot-fence") != 0 && !ends_standby) {
            remedies[supposed.n_remedies++] = f->remedies[i];
        }
    }
    diagnosis_add_finding(parent, &supposed);
}

static void look_at_devices(const rehearsal_t *r, diagnosis_t *d)
{
    const pe_sched *s = diagnosis_model(d);

    for (uint32_t i = 0; i < s->resources.n; i++) {
        const pe_rsc *top = s->resources.v[i], *first = top;
        const struct diagnosis_finding *f;

        while (first->children.n > 0) {
            first = first->children.v[0];
        }
        if (!first->fencedev || g_hash_table_contains(r->numbers, top->id)) {
            continue;
        }
        f = diagnosis_of_resource(d, top->id);
        if (f != NULL && finding_is_down(f) && !f->recovering) {
            diagnosis_add_finding(r->findings, f);
        }
    }
}

void look_at_present(rehearsal_t *r)
{
    /* the short status will do, unless something waits for the probes of a node that is not there */
    bool complete = r->online == r->members;
    struct pe_input input = {
        .cib = complete ? r->work : r->cib, .now = r->now, .sanitized = r->sanitized, .keep_notes = true};
    pe_sched *s = pe_unpack(&input);
    diagnosis_t *d;

    s->startup_probes = s->startup_probes && !complete;
    s->as_configured = r->as_configured;
    pe_decide(s);
    d = diagnosis_of_decision(s);
    r->findings = xml_new("findings");
    r->conditions = g_new0(enum condition, r->services->len + 1);
    for (guint i = 0; i < r->services->len; i++) {
        const struct diagnosis_finding *f = diagnosis_of_resource(d, ((pe_rsc *)r->services->pdata[i])->id);

        if (f != NULL && finding_is_down(f)) {
            /* fencing that is due may have failed many times */
            bool starting = f->recovering && !finding_has_cause(f, "fencing");

            r->conditions[i] = starting ? CONDITION_STARTING : CONDITION_DOWN;
            diagnosis_add_finding(r->findings, f);
        } else if (f != NULL && !f->should_run) {
            r->conditions[i] = CONDITION_DISABLED;
        }
    }
    look_at_devices(r, d);
    diagnosis_free(d);
    pe_free(s);
}

const char *condition_text(enum condition condition)
{
    static const char *const texts[] = {
        [CONDITION_DISABLED] = "disabled", [CONDITION_STARTING] = "starting", [CONDITION_DOWN] = "down"};

    return texts[condition];
}

bool any_enabled(const rehearsal_t *r)
{
    for (guint i = 0; i < r->services->len; i++) {
        if (r->conditions[i] != CONDITION_DISABLED) {
            return true;
        }
    }
    return false;
}

bool rehearsal_down_now(const rehearsal_t *r)
{
    for (guint i = 0; i < r->services->len; i++) {
        if (r->conditions[i] == CONDITION_DOWN) {
            return true;
        }
    }
    return false;
}
