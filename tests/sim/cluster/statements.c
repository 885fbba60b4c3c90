/* Is the diagnosis true while faults overlap? It is asked about the DC's own decisions, which costs no
 * further run of the scheduler. answers.c asks it when the cluster has come to a stand. */
#include "tests/sim/cluster/statements.h"

#include "analysis/diagnosis/diagnosis.h"
#include "lib/common/text.h"

#define DECISIONS_PER_CHECK 8u /* of the resources */

/* ---- how much has been checked ---- */

static struct tally counted;

void statements_count(enum statement statement, bool is_vague)
{
    counted.checked[statement]++;
    counted.vague[statement] += is_vague;
}

struct tally statements_tally(void)
{
    return counted;
}

void tally_add(struct tally *sum, const struct tally *part)
{
    for (unsigned i = 0; i < STATEMENTS; i++) {
        sum->checked[i] += part->checked[i];
        sum->vague[i] += part->vague[i];
    }
}

void tally_print(const struct tally *tally)
{
    static const char *const names[STATEMENTS] = {
        "what runs on a node", "ready actions",   "times",      "outages of the model (vague: in a gap)",
        "durations",           "planned outages", "lost nodes", "absent facts"};

    for (unsigned i = 0; i < STATEMENTS; i++) {
        printf("# %llu statements, %llu of them vague, about %s\n", (unsigned long long)tally->checked[i],
               (unsigned long long)tally->vague[i], names[i]);
    }
}

/* ---- what may run on a node is said to ---- */

static bool runs_claimed_service(struct host *h, const pe_sched *s, const pe_node *n)
{
    for (uint32_t i = 0; i < s->doubts.n; i++) {
        if (s->doubts.v[i].node == n && service_active(service_find(h, s->doubts.v[i].rsc->id))) {
            return true;
        }
    }
    return false;
}

/* The DC cannot know what another partition has started on a node that it saw leave in order. */
static void check_node(struct host *h, diagnosis_t *d)
{
    const pe_node *n = pe_node_by_name(diagnosis_model(d), h->name);

    if (n == NULL || !h->power || !host_has_services(h)) {
        return;
    }
    if (!n->unclean && !runs_claimed_service(h, diagnosis_model(d), n)) {
        return;
    }
    const struct diagnosis_finding *f = diagnosis_of_node(d, h->name);

    statements_count(OF_NODES, !f->active);
    if (!f->active && !f->may_be_active) {
        cluster_fail(h->cluster, h, "services run here, but the diagnosis says: %s", f->text);
    }
}

/* ---- what could be started or promoted waits for nothing ---- */

static const xmlNode *action_of(const xmlNode *synapse)
{
    return xml_first(xml_first(synapse, "action_set"), NULL);
}

static const xmlNode *synapse_of(const xmlNode *graph, const xmlNode *trigger)
{
    xml_foreach(synapse, graph, "synapse") {
        if (same_text(xml_id(action_of(synapse)), xml_id(xml_first(trigger, NULL)))) {
            return synapse;
        }
    }
    return NULL;
}

static bool waits(const xmlNode *synapse, GHashTable *seen)
{
    static const char *const tasks[] = {"start",      "stop",         "promote", "demote",
                                        "migrate_to", "migrate_from", "stonith", NULL};

    xml_foreach(trigger, xml_first(synapse, "inputs"), "trigger") {
        const xmlNode *earlier = synapse_of(synapse->parent, trigger), *action = action_of(earlier);

        if (earlier == NULL || !g_hash_table_add(seen, (void *)earlier)) {
            continue;
        }
        bool is_work =
            !xml_is(action, "pseudo_event") && g_strv_contains(tasks, xml_get(action, "operation"));

        if (is_work || waits(earlier, seen)) {
            return true;
        }
    }
    return false;
}

static void check_ready(struct host *dc, const xmlNode *graph, const struct diagnosis_cause *cause)
{
    g_autoptr(GHashTable) seen = g_hash_table_new(NULL, NULL);

    xml_foreach(synapse, graph, "synapse") {
        const xmlNode *action = action_of(synapse);
        bool is_meant = same_text(xml_get(action, "operation"), cause->ready) &&
                        same_text(xml_get(action, "on_node"), cause->node) &&
                        same_text(xml_id(xml_first(action, "primitive")), cause->resource);

        if (is_meant && waits(synapse, seen)) {
            cluster_fail(dc->cluster, dc, "another action comes first, but the diagnosis says: %s",
                         cause->text);
        }
    }
}

static void check_resources(struct host *dc, diagnosis_t *d)
{
    const pe_sched *s = diagnosis_model(d);

    for (uint32_t i = 0; i < s->resources.n; i++) {
        const struct diagnosis_finding *f = diagnosis_of_resource(d, s->resources.v[i]->id);

        for (size_t k = 0; f != NULL && k < f->n_causes; k++) {
            if (f->causes[k].ready != NULL) {
                statements_count(OF_ACTIONS, false);
                check_ready(dc, s->graph, &f->causes[k]);
            }
        }
    }
}

/* The diagnosis says "could be" only of an idle DC, so it is asked as if this one had given up. */
static bool dc_is_idle(void *arg)
{
    return true;
}

void statements_check(struct host *dc, pe_sched *s)
{
    struct world *c = dc->cluster;

    if (!c->chaos) {
        return;
    }
    s->hooks = (struct pe_hooks){0};
    diagnosis_t *d = diagnosis_of_decision(s);

    diagnosis_consult(d, &(struct diagnosis_live){.dc_is_idle = dc_is_idle});
    for (unsigned i = 0; i < c->n; i++) {
        check_node(&c->host[i], d);
    }
    if (c->scheduler_runs % DECISIONS_PER_CHECK == 0) {
        check_resources(dc, d);
    }
    diagnosis_free(d);
}
