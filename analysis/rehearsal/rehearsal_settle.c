/* A CIB that records nothing, such as the file on disk or a backup, is given the status that its cluster
 * would come to. */
#include "analysis/rehearsal/rehearsal_parts.h"

#include "lib/common/xml/xml.h"
#include "pengine/model/pe.h"
#include "pengine/simulate.h"

bool records_nothing(const xmlNode *cib)
{
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (xml_first(xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") != NULL) {
            return false;
        }
    }
    return true;
}

static xmlNode *part_of(xmlNode *parent, const char *name, const char *id)
{
    xmlNode *part = xml_first(parent, name);

    if (part == NULL) {
        part = xml_add(parent, name);
        xml_set(part, "id", id);
    }
    return part;
}

xmlNode *transient_attribute(xmlNode *state, const char *name)
{
    xmlNode *transient = part_of(state, "transient_attributes", xml_id(state));
    xmlNode *set = part_of(transient, "instance_attributes", xml_id(state));
    xmlNode *pair = xml_find(set, "nvpair", "name", name);

    if (pair == NULL) {
        pair = xml_add(set, "nvpair");
        xml_setf(pair, "id", "status-%s-%s", xml_id(state), name);
        xml_set(pair, "name", name);
    }
    return pair;
}

/* A transient attribute, unless the node has it. */
static void add_attribute(xmlNode *state, const char *name, const char *value)
{
    xmlNode *pair = value != NULL ? transient_attribute(state, name) : NULL;

    if (pair != NULL && xml_get(pair, "value") == NULL) {
        xml_set(pair, "value", value);
    }
}

/* No agent runs that could set a promotion score. */
static void add_promotion_scores(xmlNode *state, const struct pe_rsc_vec *resources)
{
    for (uint32_t i = 0; i < resources->n; i++) {
        const pe_rsc *r = resources->v[i];

        if (r->variant == PE_PRIMITIVE && pe_top(r)->promotable) {
            g_autofree char *name = g_strdup_printf("master-%s", r->unique ? r->id : xml_id(r->xml));

            add_attribute(state, name, "1");
        }
        add_promotion_scores(state, &r->children);
    }
}

static void set_attribute(xmlNode *state, const char *name, const char *value)
{
    if (value != NULL) {
        xml_set(transient_attribute(state, name), "value", value);
    }
}

/* As the controller does; the simulation leaves no trace of it, and would unfence in every round. */
void record_unfencing(const pe_sched *s, const xmlNode *status)
{
    for (uint32_t i = 0; i < s->actions.n; i++) {
        const pe_action *a = s->actions.v[i];
        bool unfences = a->task == TASK_STONITH && (a->flags & (AF_RUNNABLE | AF_OPTIONAL)) == AF_RUNNABLE &&
                        g_strcmp0(pe_table_get(&a->meta, "stonith_action"), "on") == 0;
        xmlNode *state = unfences ? xml_find(status, "node_state", "id", a->node->id) : NULL;

        if (state != NULL) {
            set_attribute(state, "#node-unfenced", "1");
            set_attribute(state, "#digests-all", pe_table_get(&a->meta, "digests-all"));
            set_attribute(state, "#digests-secure", pe_table_get(&a->meta, "digests-secure"));
        }
    }
}

/* Nodes are up, unless the status says otherwise. */
static void bring_up(const struct pe_input *input)
{
    pe_sched *s = pe_unpack(input);
    uint32_t members = 0, up = 0;
    bool added = false;

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        const pe_node *n = s->nodes.v[i];
        xmlNode *state;

        if (n->type != PE_MEMBER) {
            continue;
        }
        members++;
        if (n->state == NULL) {
            added = pe_sim_node_event(s, input->cib, n->name, PE_NODE_UP, false) || added;
        }
        state = xml_find(xml_first(input->cib, "status"), "node_state", "id", n->id);
        if (state != NULL && (n->state == NULL || n->online)) {
            up++;
            add_promotion_scores(state, &s->resources);
        }
    }
    pe_free(s);
    if (added || xml_get(input->cib, "have-quorum") == NULL) {
        xml_set(input->cib, "have-quorum", quorum_assumed(members, up) ? "1" : "0");
    }
}

static void note_move(void *arg, const struct pe_event *event)
{
    bool *moved = arg;

    *moved = *moved || (event->kind == PE_EVENT_RESOURCE && rehearsal_is_move(task_named(event->task)));
}

xmlNode *settled_copy(const struct rehearsal_input *input)
{
    struct pe_input copy = {.cib = xml_copy(input->cib), .now = input->now, .sanitized = input->sanitized};
    bool moved = true;

    if (xml_first(copy.cib, "status") == NULL) {
        xml_add(copy.cib, "status");
    }
    bring_up(&copy);
    for (unsigned round = 0; moved && round < ROUNDS_MAX; round++) {
        pe_sched *s = pe_unpack(&copy);

        s->startup_probes = false;
        pe_decide(s);
        record_unfencing(s, xml_first(copy.cib, "status"));
        moved = false;
        pe_simulate(&(struct pe_simulation){.graph = s->graph,
                                            .cib = copy.cib,
                                            .model = s,
                                            .now = input->now.epoch,
                                            .event = note_move,
                                            .delete_histories = true,
                                            .ends_at_connections = true,
                                            .arg = &moved});
        pe_free(s);
    }
    return copy.cib;
}
