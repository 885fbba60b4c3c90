/* The CIB's version triple, feature sets, digests and the empty CIB. Pure. */
#include "config.h"
#include "config_defaults.h"
#include "cib/document/version.h"

#include <stdlib.h>
#include <strings.h>
#include <glib.h>
#include "lib/common/config/cluster_options.h"

static long long version_field(const xmlNode *node, const char *name, long long missing)
{
    long long value;

    return (xml_get_int(node, name, &value) == 0 && value >= 0) ? value : missing;
}

struct cib_version cib_version_of(const xmlNode *node, long long missing)
{
    struct cib_version version = {
        version_field(node, "admin_epoch", missing),
        version_field(node, "epoch", missing),
        version_field(node, "num_updates", missing),
    };

    return version;
}

static int compare_numbers(long long a, long long b)
{
    return (a > b) - (a < b);
}

int cib_version_compare(const struct cib_version *a, const struct cib_version *b)
{
    int order = compare_numbers(a->admin_epoch, b->admin_epoch);

    if (order == 0) {
        order = compare_numbers(a->epoch, b->epoch);
    }
    return order != 0 ? order : compare_numbers(a->num_updates, b->num_updates);
}

char *cib_digest(const xmlNode *cib, const char *feature_set, enum spelling spelling)
{
    if (feature_set == NULL || feature_set_compare(feature_set, "3.0.5") < 0) {
        return xml_digest_v1(cib, false, false, spelling);
    }
    return xml_digest_v2(cib, true, spelling);
}

static bool has_digest_in(const xmlNode *cib, const char *feature_set, enum spelling spelling,
                          const char *digest)
{
    g_autofree char *actual = cib_digest(cib, feature_set, spelling);

    return strcasecmp(actual, digest) == 0;
}

bool cib_has_digest(const xmlNode *cib, const char *feature_set, const char *digest)
{
    return has_digest_in(cib, feature_set, SPELLING_2_1_5, digest)
           || has_digest_in(cib, feature_set, SPELLING_2_1_8, digest);
}

bool cib_lower_mark(xmlNode *cib, const char *feature_set)
{
    if (feature_set_compare(xml_get(cib, "crm_feature_set"), feature_set) <= 0 || cib_needs_3_0_mark(cib)) {
        return false;
    }
    xml_set(cib, "crm_feature_set", feature_set);
    return true;
}

/* Every node executes an erase itself, so ids and order must be the same as on an upstream node. */
static void add_default_stickiness(xmlNode *configuration)
{
    xmlNode *set = xml_add(xml_add(configuration, "rsc_defaults"), "meta_attributes");
    xmlNode *pair = xml_add(set, "nvpair");

    xml_set(set, "id", "build-resource-defaults");
    xml_set(pair, "id", "build-resource-stickiness");
    xml_set(pair, "name", "resource-stickiness");
    xml_set_int(pair, "value", DEFAULT_RESOURCE_STICKINESS);
}

xmlNode *cib_empty(long long epoch)
{
    static const char *const sections[] = {"crm_config", "nodes", "resources", "constraints"};
    xmlNode *cib = xml_new("cib"), *configuration;

    xml_set(cib, "crm_feature_set", CRM_FEATURE_SET);
    xml_set(cib, "validate-with", CIB_LATEST_SCHEMA);
    xml_set_int(cib, "epoch", epoch);
    xml_set_int(cib, "num_updates", 0);
    xml_set_int(cib, "admin_epoch", 0);
    configuration = xml_add(cib, "configuration");
    for (size_t i = 0; i < sizeof(sections) / sizeof(sections[0]); i++) {
        xml_add(configuration, sections[i]);
    }
    if (DEFAULT_RESOURCE_STICKINESS != 0) {
        add_default_stickiness(configuration);
    }
    xml_add(cib, "status");
    return cib;
}

/* A CIB that Pacemaker 2.1.5 can read stays one, so that there is a way back. */
const char *cib_upgrade_goal(const xmlNode *cib)
{
    bool beyond_2_1_5 = generation_has(xml_get(cib, "crm_feature_set"), TRAIT_SCHEMA_4_0) ||
                        g_strcmp0(xml_get(cib, "validate-with"), "pacemaker-3.10") == 0;

    return beyond_2_1_5 ? "pacemaker-4.0" : CIB_LATEST_SCHEMA;
}

static const char *feature_set_of(const xmlNode *node_state)
{
    xml_foreach(set, xml_first(node_state, "transient_attributes"), "instance_attributes") {
        const char *value = xml_get(xml_find(set, "nvpair", "name", "#feature-set"), "value");

        if (value != NULL) {
            return value;
        }
    }
    return CRM_FEATURE_SET;
}

const char *cib_feature_set_of_node(const xmlNode *cib, const char *name)
{
    return feature_set_of(xml_find(xml_first(cib, "status"), "node_state", "uname", name));
}

const char *cib_upgrade_goal_of_cluster(const xmlNode *cib, unsigned present)
{
    const char *oldest = NULL;
    unsigned members = 0;
    bool foreign = false;

    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (g_strcmp0(xml_get(state, "join"), "member") == 0 && !xml_get_true(state, "remote_node")) {
            const char *theirs = feature_set_of(state);

            members++;
            foreign = foreign || feature_set_compare(theirs, OWN_FEATURE_SET) != 0;
            oldest = oldest == NULL || feature_set_compare(theirs, oldest) < 0 ? theirs : oldest;
        }
    }
    if (members == 0 || members < present) { /* a node that has not joined yet may be of any generation */
        return CIB_LATEST_SCHEMA;
    }
    if (!foreign && generation_has(oldest, TRAIT_SCHEMA_4_0)) {
        return cib_upgrade_goal(cib);
    }
    return generation_schema(oldest);
}
