/* What the feed adds to crm_mon's document: the judgement with its findings, and facts about the CIB
 * itself. */
#include "config.h"
#include "web/feed.h"

#include <time.h>

#include "analysis/diagnosis/reader.h"
#include "cib/schema/schema.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/xml/xml.h"
#include "pengine/dependencies.h"
#include "tools/live/judgement_json.h"
#include "tools/live/live_facts.h"

static void add_members(xmlNode *members, diagnosis_t *d, const xmlNode *resources)
{
    xml_foreach(group, resources, "group") {
        xml_foreach(member, group, "primitive") {
            const struct diagnosis_finding *finding =
                xml_id(member) != NULL ? diagnosis_of_resource(d, xml_id(member)) : NULL;

            if (finding != NULL) {
                diagnosis_add_finding(members, finding);
            }
        }
    }
}

static void add_cluster(xmlNode *parent, const xmlNode *cib, const judgement_t *j)
{
    xmlNode *cluster = xml_add(parent, "cluster");

    xml_set(cluster, "name", j->s->cluster_name);
    xml_set(cluster, "admin_epoch", xml_get(cib, "admin_epoch"));
    xml_set(cluster, "epoch", xml_get(cib, "epoch"));
    xml_set(cluster, "num_updates", xml_get(cib, "num_updates"));
    xml_set_bool(cluster, "partial", j->is_partial);
    xml_set_bool(cluster, "healthy", judgement_is_healthy(j));
}

static void add_json(xmlNode *section, const json_t *value)
{
    char *text = json_dumps(value, JSON_COMPACT | JSON_ENSURE_ASCII);

    xml_set(xml_add(section, "json"), "text", text);
    free(text);
}

/* The page has a column also for the node of a bundle's replica. */
static void add_nodes(xmlNode *section, diagnosis_t *d, const judgement_t *j)
{
    for (uint32_t i = 0; i < j->s->nodes.n; i++) {
        const struct judged_node judged = judgement_of_node(d, j, j->s->nodes.v[i]);
        json_t *node = judgement_node_json(&judged);

        add_json(section, node);
        json_decref(node);
    }
}

static void add_services(xmlNode *section, diagnosis_t *d, const judgement_t *j)
{
    for (size_t i = 0; i < j->n_services; i++) {
        json_t *service = judgement_service_json(d, j, &j->services[i]);

        add_json(section, service);
        json_decref(service);
    }
}

/* The others are findings, or the lack of quorum. */
static void add_problems(xmlNode *section, const judgement_t *j)
{
    for (size_t i = 0; i < j->n_problems; i++) {
        const struct judged_problem *problem = &j->problems[i];
        bool is_of_restart = problem->kind == PROBLEM_HOLD && is_hold(problem->source);

        if (problem->kind == PROBLEM_UNFENCEABLE || is_of_restart) {
            xmlNode *xml = xml_add(section, is_of_restart ? "hold" : "unfenceable");

            xml_set(xml, "subject", problem->subject);
            xml_set(xml, "text", problem->text);
        }
    }
}

void feed_print_judgement(output_t *out, xmlNode *cib, bool is_partial)
{
    XML_AUTO xmlNode *upgraded = NULL;
    xmlNode *parent = out_xml_parent(out);

    cib = is_partial ? cib : schema_as_scheduled(cib, &upgraded);
    diagnosis_t *d = diagnosis_new(&(struct pe_input){.cib = cib, .now = local_time_now()});
    g_autoptr(live_facts_t) facts = live_facts_for(d, cib);

    diagnosis_use_clock(d);
    const judgement_t *j = judgement_of(d, is_partial);

    add_services(xml_add(parent, "services"), d, j);
    add_nodes(xml_add(parent, "nodes"), d, j);
    add_problems(xml_add(parent, "problems"), j);
    add_cluster(parent, cib, j);
    if (!is_partial) {
        xml_add_taken(parent, diagnosis_report(d));
        add_members(xml_add(parent, "members"), d, xml_first(xml_first(cib, "configuration"), "resources"));
    }
    diagnosis_free(d);
}

xmlNode *feed_dependencies(xmlNode *cib)
{
    XML_AUTO xmlNode *upgraded = NULL;
    pe_sched *s =
        pe_unpack(&(struct pe_input){.cib = schema_as_scheduled(cib, &upgraded), .now = local_time_now()});

    pe_unpack_constraints(s);
    xmlNode *dependencies = pe_dependencies(s);

    pe_free(s);
    return dependencies;
}
