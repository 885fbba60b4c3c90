/* Constraints with a role or a score that cannot be understood are ignored. */
#include "pengine/unpack/unpack.h"

static bool reject(pe_sched *s, const xmlNode *constraint, const char *attribute, const char *value)
{
    pe_error(s, "pe_constraint_is_valid", "Ignoring %s '%s' because '%s' is not a valid %s",
             xml_name(constraint), xml_id(constraint), value, attribute);
    return false;
}

static bool part_is_valid(pe_sched *s, const xmlNode *constraint, const xmlNode *part)
{
    static const char *const roles[] = {"role", "rsc-role", "with-rsc-role"};
    bool has_score = !xml_is(constraint, "rsc_order") && !xml_is(constraint, "rsc_ticket");
    const char *score = has_score ? xml_get(part, "score") : NULL;

    for (size_t i = 0; i < G_N_ELEMENTS(roles); i++) {
        const char *role = xml_get(part, roles[i]);

        if (role != NULL && role_parse(role) == ROLE_UNKNOWN && strcasecmp(role, "Unknown") != 0) {
            return reject(s, constraint, roles[i], role);
        }
    }
    return score == NULL || score_valid(score) || reject(s, constraint, "score", score);
}

bool pe_constraint_is_valid(pe_sched *s, xmlNode *xml)
{
    struct rule_context ctx = pe_rule_context(s);

    xml_foreach(ref, xml, "resource_set") {
        const xmlNode *set = rule_dereference(ref, &ctx);

        if (set != NULL && !part_is_valid(s, xml, set)) {
            return false;
        }
    }
    return part_is_valid(s, xml, xml);
}
