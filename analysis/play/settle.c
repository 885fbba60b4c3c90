/* A CIB that records nothing, such as the file on disk or a backup, is given the status that its cluster
 * would come to. */
#include "analysis/play/parts.h"

#include <corosync/votequorum.h>

#include "corosync/services/votequorum_forecast.h"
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
void record_unfencing(const pe_action *unfencing, const xmlNode *status)
{
    xmlNode *state = xml_find(status, "node_state", "id", unfencing->node->id);

    if (state != NULL) {
        set_attribute(state, "#node-unfenced", "1");
        set_attribute(state, "#digests-all", pe_table_get(&unfencing->meta, "digests-all"));
        set_attribute(state, "#digests-secure", pe_table_get(&unfencing->meta, "digests-secure"));
    }
}

void assume_census(struct vq_census *census, uint32_t members, uint32_t remaining)
{
    *census = (struct vq_census){.flags = members == 2 ? VOTEQUORUM_INFO_TWONODE : 0, .n_members = members};
    for (uint32_t i = 0; i < members; i++) {
        census->members[i] = (struct vq_voter){.nodeid = i + 1,
                                               .votes = 1,
                                               .expected_votes = members,
                                               .fate = i < remaining ? VQ_STAYS : VQ_LEAVES};
    }
}

static bool quorum_assumed(uint32_t members, uint32_t remaining)
{
    struct vq_census census;
    struct vq_forecast forecast;

    if (members > RING_NODES_MAX) {
        return false;
    }
    assume_census(&census, members, remaining);
    return vq_forecast(&census, &forecast) == 0 && forecast.some_quorate && !forecast.some_inquorate;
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

xmlNode *settled_copy(const xmlNode *cib, struct iso_now now, bool sanitized)
{
    g_autoptr(GStringChunk) texts = g_string_chunk_new(4096);
    xmlNode *copy = xml_copy(cib);
    struct play *play = play_begin(&(struct play_setup){.cib = copy,
                                                        .now = now,
                                                        .sanitized = sanitized,
                                                        .texts = texts,
                                                        .fences_all = true,
                                                        .is_brief = true});

    bring_up(&(struct pe_input){.cib = copy, .now = now, .sanitized = sanitized});
    play_to_rest(play);
    play_free(play);
    return copy;
}
