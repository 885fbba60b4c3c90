/* The feature sets of the nodes that a DC has taken in, and the feature set of the CIB, its mark
 * (generations.md §3, §4). */
#include "lib/common/config/cluster_options.h"
#include "pacemaker/crmd/membership/membership_private.h"

struct member {
    char feature_set[32];
    bool foreign, cib_refused;
};

void generations_note_request(struct crmd *c, const char *name, const xmlNode *request)
{
    struct member *member = g_new0(struct member, 1);

    g_strlcpy(member->feature_set, xml_get(request, "crm_feature_set"), sizeof(member->feature_set));
    member->foreign = election_is_foreign(request);
    g_hash_table_replace(c->members->generations, g_strdup(name), member);
}

void generations_peer_left(struct crmd *c, const char *name)
{
    g_hash_table_remove(c->members->generations, name);
}

const char *generations_oldest(struct crmd *c)
{
    const char *oldest = OWN_FEATURE_SET;
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, c->members->generations);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const struct member *member = value;

        if (feature_set_compare(member->feature_set, oldest) < 0) {
            oldest = member->feature_set;
        }
    }
    return oldest;
}

static gboolean is_foreign(gpointer name, gpointer member, gpointer arg)
{
    return ((const struct member *)member)->foreign;
}

bool generations_upstream_has(struct crmd *c, enum trait trait)
{
    return g_hash_table_find(c->members->generations, is_foreign, NULL) != NULL &&
           generation_has(generations_oldest(c), trait);
}

void generations_refuse_cib(struct crmd *c, const char *name)
{
    struct member *member = g_hash_table_lookup(c->members->generations, name);

    if (member != NULL) {
        member->cib_refused = member->foreign;
    }
}

bool generations_cib_refused(const struct crmd *c, const char *name)
{
    const struct member *member = g_hash_table_lookup(c->members->generations, name);

    return member != NULL && member->cib_refused;
}

/* A DC sets the mark of 2.1.5, which every node takes, unless the configuration would change its meaning. */
static const char *wanted_mark(const xmlNode *cib, const char *limit, bool as_dc)
{
    const char *mark = xml_get(cib, "crm_feature_set");
    const char *highest = feature_set_compare(mark, limit) > 0 ? limit : mark;

    if (as_dc && !(cib_needs_3_0_mark(cib) && generation_has(highest, TRAIT_MEANING_3_0))) {
        return CRM_FEATURE_SET;
    }
    return highest;
}

xmlNode *generations_mark_change(const xmlNode *cib, const char *limit, bool as_dc)
{
    const char *mark = xml_get(cib, "crm_feature_set"), *wanted = wanted_mark(cib, limit, as_dc);

    if (feature_set_compare(mark, wanted) == 0) {
        return NULL;
    }
    if (cib_needs_3_0_mark(cib) && !generation_has(wanted, TRAIT_MEANING_3_0)) {
        log_warn("Lowering the CIB's feature set from %s to %s for a node older than Pacemaker 3.0: clones "
                 "and rules get the meaning that they had before 3.0, which may move or restart resources",
                 mark, wanted);
    }
    xmlNode *change = xml_new("cib");

    xml_set(change, "crm_feature_set", wanted);
    return change;
}
