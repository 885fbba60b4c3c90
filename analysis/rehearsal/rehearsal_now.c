/* What is down before anything fails, and what the diagnosis has to say of a service afterwards. */
#include "analysis/rehearsal/rehearsal_parts.h"

#include <string.h>

#include "lib/common/xml/xml.h"

bool finding_is_down(const struct diagnosis_finding *f)
{
    return f->should_run && (!f->active || f->lacks_promoted || f->state == DIAGNOSIS_BLOCKED);
}

static bool has_cause(const struct diagnosis_finding *f, const char *code)
{
    for (size_t i = 0; i < f->n_causes; i++) {
        if (strcmp(f->causes[i].code, code) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_disabled_part(const pe_rsc *r)
{
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (has_disabled_part(r->children.v[i])) {
            return true;
        }
    }
    return r->orphan || pe_target_role(r) != ROLE_UNKNOWN;
}

bool lost_only_disabled(const pe_rsc *service, const struct diagnosis_finding *f)
{
    return !f->should_run || (!finding_is_down(f) && has_disabled_part(service));
}

/* A rule is "intended" if it asks only for attributes that the configuration sets, and so is "opt-in" unless
 * a rule would allow the node by another attribute. A negative promotion score is not among these causes:
 * with that, the agent has given its answer. */
static bool is_up_to_agent(const struct diagnosis_cause *c)
{
    bool is_rule = strcmp(c->code, "rule") == 0 || strcmp(c->code, "attribute-missing") == 0 ||
                   strcmp(c->code, "opt-in") == 0;

    return strcmp(c->code, "no-promotion-score") == 0 || (is_rule && !c->intended);
}

/* Whether another root cause keeps the same resource from the same node, whatever an agent does. */
static bool is_overruled(const struct diagnosis_finding *f, const struct diagnosis_cause *c)
{
    for (size_t i = 0; i < f->n_causes; i++) {
        const struct diagnosis_cause *other = &f->causes[i];
        bool same_node = other->node == NULL || g_strcmp0(other->node, c->node) == 0;
        bool same_resource = other->resource == NULL || g_strcmp0(other->resource, c->resource) == 0;
        /* that a node has its instance already says only why a further one does not go there */
        bool is_beside_the_point = strcmp(other->code, "enough-instances") == 0;
        bool is_obstacle = other->root && !is_up_to_agent(other) && !is_beside_the_point;

        if (is_obstacle && same_node && same_resource) {
            return true;
        }
    }
    return false;
}

const struct diagnosis_cause *cause_up_to_agent(const struct diagnosis_finding *f)
{
    if (has_cause(f, "no-quorum") || has_cause(f, "cannot-fence") || has_cause(f, "no-fence-device")) {
        return NULL;
    }
    for (size_t i = 0; i < f->n_causes; i++) {
        if (is_up_to_agent(&f->causes[i]) && !is_overruled(f, &f->causes[i])) {
            return &f->causes[i];
        }
    }
    return NULL;
}

bool waits_for_agent(const struct diagnosis_finding *f)
{
    return cause_up_to_agent(f) != NULL;
}

xmlNode *supposed_finding(const struct diagnosis_finding *f, const char *standby)
{
    g_autofree struct diagnosis_remedy *remedies = g_new(struct diagnosis_remedy, f->n_remedies + 1);
    struct diagnosis_finding supposed = *f;
    xmlNode *holder = xml_new("findings");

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
    diagnosis_add_finding(holder, &supposed);
    return holder;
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
            bool starting = f->recovering && !has_cause(f, "fencing");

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
