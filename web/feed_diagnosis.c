/* What the feed adds to crm_mon's document: the diagnosis, and facts about the CIB itself. */
#include "config.h"
#include "web/feed.h"

#include <time.h>

#include "analysis/diagnosis/diagnosis.h"
#include "cib/schema/schema.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/xml/xml.h"
#include "pengine/dependencies.h"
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

static void add_cluster(xmlNode *parent, const xmlNode *cib, const pe_sched *s)
{
    const xmlNode *configuration = xml_first(cib, "configuration");
    xmlNode *cluster = xml_add(parent, "cluster");
    bool whole = xml_first(configuration, "resources") != NULL && xml_first(configuration, "nodes") != NULL &&
                 xml_first(configuration, "constraints") != NULL &&
                 xml_first(configuration, "crm_config") != NULL && xml_first(cib, "status") != NULL;

    xml_set(cluster, "name", s->cluster_name);
    xml_set(cluster, "admin_epoch", xml_get(cib, "admin_epoch"));
    xml_set(cluster, "epoch", xml_get(cib, "epoch"));
    xml_set(cluster, "num_updates", xml_get(cib, "num_updates"));
    xml_set_bool(cluster, "sees-all-sections", whole);
}

void feed_print_diagnosis(output_t *out, xmlNode *cib)
{
    XML_AUTO xmlNode *upgraded = NULL;

    cib = schema_as_scheduled(cib, &upgraded);
    diagnosis_t *d = diagnosis_new(&(struct pe_input){.cib = cib, .now = local_time_now()});
    g_autoptr(live_facts_t) facts = live_facts_for(d, cib);

    xml_add_taken(out_xml_parent(out), diagnosis_report(d));
    add_members(xml_add(out_xml_parent(out), "members"), d,
                xml_first(xml_first(cib, "configuration"), "resources"));
    add_cluster(out_xml_parent(out), cib, diagnosis_model(d));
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
