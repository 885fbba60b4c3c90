/* Which limits of a mixed cluster (generations.md §6) apply to a CIB and to the certificates in the
 * environment. Values of the configuration are left out, since they may be passwords. */
#include "config.h"

#include <glib.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "lib/common/config/cluster_options.h"
#include "lib/common/daemon/local_time.h"
#include "lib/common/score.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"
#include "tools/check/parts.h"

#define MAX_VALUES_LISTED 20u

struct member {
    const char *name, *feature_set; /* NULL: there is no such member */
};

struct mixture {
    const xmlNode *cib;
    GHashTable *options; /* by name, as they are in force now */
    struct member dc, oldest;
    /* A member of the other spelling than the DC's. One with Quorate's feature set may know both. */
    struct member other_spelling;
    json_t *lines; /* the result */
};

/* Adds a line, and returns the list of its details, which is empty. */
G_GNUC_PRINTF(3, 4) static json_t *say(const struct mixture *c, const char *verdict, const char *format, ...)
{
    json_t *line = put(c->lines, NULL, json_object());
    va_list arguments;

    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    put_text(line, "verdict", verdict);
    put_text(line, "text", text);
    return put(line, "details", json_array());
}

G_GNUC_PRINTF(2, 3) static void add_detail(json_t *details, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_autofree char *text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    put_text(details, NULL, text);
}

static const char *release_of(const char *feature_set)
{
    const char *release = generation_release(feature_set);

    return release != NULL ? release : "before 2.1.5";
}

/* The value of that name in the first of the parent's sets that has it. */
static const char *pair_value(const void *parent, const char *name)
{
    xml_foreach(set, parent, NULL) {
        const char *value = xml_get(xml_find(set, "nvpair", "name", name), "value");

        if (value != NULL) {
            return value;
        }
    }
    return NULL;
}

static const char *option_value(const void *options, const char *name)
{
    return g_hash_table_lookup((GHashTable *)options, name);
}

static GHashTable *read_options(const xmlNode *cib)
{
    GHashTable *options = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);

    cluster_options_unpack(xml_first(xml_first(cib, "configuration"), "crm_config"),
                           &(struct rule_context){.now = local_time_now()},
                           &(struct nvset_sink){nvset_put, options});
    return options;
}

static struct member member_of(const xmlNode *state)
{
    const char *name = xml_get(state, "uname");

    return (struct member){name != NULL ? name : "a node",
                           pair_value(xml_first(state, "transient_attributes"), "#feature-set")};
}

static struct mixture read_mixture(const xmlNode *cib)
{
    const xmlNode *status = xml_first(cib, "status");
    const char *dc_id = xml_get(cib, "dc-uuid");
    const xmlNode *dc = dc_id != NULL ? xml_find(status, "node_state", "id", dc_id) : NULL;
    struct mixture c = {.cib = cib, .options = read_options(cib)};

    if (dc != NULL) {
        c.dc = member_of(dc);
    }
    if (dc != NULL && c.dc.feature_set == NULL) { /* before 2.1.5, or it has only just started */
        c.dc.feature_set = xml_get(cib, "crm_feature_set");
    }
    c.oldest = c.dc;
    xml_foreach(state, status, "node_state") {
        struct member m = member_of(state);

        if (m.feature_set == NULL) {
            continue;
        }
        if (c.oldest.feature_set == NULL || feature_set_compare(m.feature_set, c.oldest.feature_set) < 0) {
            c.oldest = m;
        }
        if (!same_text(m.feature_set, OWN_FEATURE_SET) &&
            generation_spelling(m.feature_set) != generation_spelling(c.dc.feature_set)) {
            c.other_spelling = m;
        }
    }
    return c;
}

/* Only Quorate gives the CIB a lower feature set than it has itself. */
static bool quorate_leads(const struct mixture *c)
{
    return same_text(c->dc.feature_set, OWN_FEATURE_SET) &&
           feature_set_compare(xml_get(c->cib, "crm_feature_set"), OWN_FEATURE_SET) < 0;
}

static void check_dc(const struct mixture *c)
{
    const char *name = c->dc.name, *set = c->dc.feature_set;

    if (set == NULL) {
        say(c, "skipped", "DC: the CIB names none; run this while the cluster runs");
    } else if (quorate_leads(c)) {
        say(c, "ok", "DC: %s runs Quorate", name);
    } else if (!generation_followed(set)) {
        say(c, "problem", "DC: %s has feature set %s; Quorate knows those up to %s and would not join", name,
            set, OWN_FEATURE_SET);
    } else if (generation_release(set) == NULL) {
        say(c, "problem", "DC: %s has feature set %s; upgrade to Pacemaker 2.1.5 or later first", name, set);
    } else {
        json_t *details = say(c, "ok", "DC: %s has feature set %s (Pacemaker %s), which Quorate follows",
                              name, set, release_of(set));

        if (generation_has(set, TRAIT_SYNC_POINTS)) {
            add_detail(details, "Pacemaker 2.1.5 cannot join under this DC");
        }
        if (generation_has(set, TRAIT_NODE_STATE_TIMES) &&
            bool_parse(option_value(c->options, "have-watchdog")) == 1) {
            say(c, "note", "sbd: that of Debian 12 takes its node for offline under this DC");
        }
    }
}

static bool has_schema(const char *feature_set, const char *schema)
{
    const size_t prefix = strlen("pacemaker-");

    return feature_set_compare(schema + prefix, generation_schema(feature_set) + prefix) <= 0;
}

static void check_schema(const struct mixture *c)
{
    const char *schema = xml_get(c->cib, "validate-with");

    if (schema == NULL || !g_str_has_prefix(schema, "pacemaker-") ||
        !g_ascii_isdigit(schema[strlen("pacemaker-")])) {
        say(c, "note", "schema: the CIB names no numbered one, which Pacemaker 3.0 demands");
    } else if (!has_schema(OWN_FEATURE_SET, schema)) {
        say(c, "problem", "schema: %s; Quorate knows those up to %s", schema,
            generation_schema(OWN_FEATURE_SET));
    } else if (has_schema(CRM_FEATURE_SET, schema)) {
        say(c, "ok", "schema: %s, which Quorate keeps", schema);
    } else if (c->oldest.feature_set != NULL && !has_schema(c->oldest.feature_set, schema)) {
        say(c, "note", "schema: %s, which %s lacks if it runs Pacemaker %s", schema, c->oldest.name,
            release_of(c->oldest.feature_set));
    } else {
        json_t *details = say(c, "ok", "schema: %s, which Quorate keeps", schema);

        add_detail(details, "upstream nodes that lack it cannot join; Pacemaker 2.1.5 has those up to %s",
                   generation_schema(CRM_FEATURE_SET));
    }
}

/* Counts the values in and below an element whose spellings differ, and lists the first ones. */
static void find_spelled(const xmlNode *element, unsigned *count, json_t *list)
{
    for (const xmlAttr *attr = element->properties; attr != NULL; attr = attr->next) {
        if (xml_value_spellings_differ(xml_attr_value(attr)) && ++*count <= MAX_VALUES_LISTED) {
            add_detail(list, "%s of %s %s", (const char *)attr->name, xml_name(element),
                       xml_id(element) != NULL ? xml_id(element) : "without id");
        }
    }
    xml_foreach(child, element, NULL) {
        find_spelled(child, count, list);
    }
}

static void check_spelling(const struct mixture *c)
{
    json_auto_t *list = json_array();
    unsigned count = 0;

    find_spelled(c->cib, &count, list);
    if (count == 0) {
        say(c, "ok", "spelling: every value has the same digest in all versions");
        return;
    }
    if (quorate_leads(c) && same_text(c->oldest.feature_set, OWN_FEATURE_SET)) {
        say(c, "ok", "spelling: all members have Quorate's feature set");
        return;
    }
    if (count > MAX_VALUES_LISTED) {
        add_detail(list, "and %u more", count - MAX_VALUES_LISTED);
    }
    json_t *details = NULL;

    if (c->dc.feature_set != NULL && c->other_spelling.feature_set != NULL && !quorate_leads(c)) {
        details = say(c, "problem",
                      "spelling: %s and the DC %s refuse each other's digests of these values; change "
                      "them, or let Quorate lead",
                      c->other_spelling.name, c->dc.name);
    } else {
        details = say(c, "note",
                      "spelling: these values have other digests from Pacemaker 2.1.8 on. Quorate accepts "
                      "both; other nodes accept only their own");
    }
    json_array_extend(details, list);
}

/* Lists the options on which a node of that feature set would not act as Quorate does. */
static void find_unknown_options(const struct mixture *c, const char *feature_set, json_t *list)
{
    const struct option_source source = {option_value, c->options, cib_has_3_0_meaning(c->cib)};
    const char *pending = option_value(c->options, "node-pending-timeout");
    const char *policy = option_value(c->options, "no-quorum-policy");
    bool valid = false;

    if (!generation_has(feature_set, TRAIT_NODE_STATE_TIMES) && pending != NULL &&
        interval_parse(pending, &valid) > 0) {
        add_detail(list, "node-pending-timeout has no effect while such a node is a member");
    }
    if (!generation_has(feature_set, TRAIT_QUORUM_FENCE) && policy != NULL &&
        g_ascii_strcasecmp(policy, "fence") == 0) {
        add_detail(list, "no-quorum-policy=fence is taken for stop; write suicide");
    }
    if (generation_has(feature_set, TRAIT_FENCING_NAMES)) {
        return;
    }
    for (size_t i = 0; i < cluster_options_count; i++) {
        const struct cluster_option *option = &cluster_options[i];

        if (option->former_name != NULL && cluster_option_misread(option, &source) != NULL) {
            add_detail(list, "%s is ignored; give %s the same value", option->name, option->former_name);
        }
    }
}

static void check_options(const struct mixture *c)
{
    const char *set = c->oldest.feature_set;
    json_auto_t *list = json_array();

    find_unknown_options(c, set != NULL ? set : CRM_FEATURE_SET, list);
    if (json_array_size(list) == 0) {
        say(c, "ok", "options: none is set that %s is known to read otherwise than Quorate",
            set != NULL ? "the oldest member" : "Pacemaker 2.1.5");
    } else if (set == NULL) {
        json_t *details =
            say(c, "note", "options: the members are unknown; Pacemaker 2.1.5 does not know these");

        json_array_extend(details, list);
    } else {
        json_t *details =
            say(c, "problem", "options: %s has feature set %s (Pacemaker %s) and does not know these",
                c->oldest.name, set, release_of(set));

        json_array_extend(details, list);
    }
    /* Releases with and without this option have the same feature set. */
    if (!generation_has(set, TRAIT_FENCING_NAMES) &&
        option_value(c->options, "fence-remote-without-quorum") != NULL) {
        say(c, "note", "options: Pacemaker before 2.1.10, and 3.0.0, ignore fence-remote-without-quorum");
    }
}

static void check_certificates(const struct mixture *c)
{
    /* All but the last are needed. */
    static const char *const names[] = {"PCMK_ca_file", "PCMK_cert_file", "PCMK_key_file", "PCMK_crl_file"};
    const char *set = c->oldest.feature_set;
    json_auto_t *faults = json_array();
    bool any = false;

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        const char *path = getenv(names[i]);
        bool is_set = path != NULL && path[0] != '\0', is_needed = i + 1 < G_N_ELEMENTS(names);

        any = any || (is_set && is_needed);
        if (is_set && !g_str_has_prefix(path, "pkcs11:") && access(path, R_OK) != 0) {
            add_detail(faults, "%s: cannot read %s", names[i], path);
        } else if (!is_set && is_needed) {
            add_detail(faults, "%s is not set", names[i]);
        }
    }
    if (!any) {
        say(c, "ok", "certificates: none are set");
    } else if (json_array_size(faults) > 0) {
        json_t *details = say(c, "problem", "certificates: Quorate cannot use them");

        json_array_extend(details, faults);
    } else if (set != NULL && feature_set_compare(generation_release(set), "3.0.0") < 0) {
        say(c, "problem",
            "certificates: Quorate would accept only these from remote nodes and remote CIB "
            "clients, but %s (Pacemaker %s) ignores them",
            c->oldest.name, release_of(set));
    } else {
        say(c, "note",
            "certificates: Quorate uses them for remote nodes and the remote CIB; Pacemaker before "
            "3.0 ignores them");
    }
}

json_t *limits_of_generations(const xmlNode *cib)
{
    struct mixture c = cib != NULL ? read_mixture(cib) : (struct mixture){0};

    c.lines = json_array();
    if (cib != NULL) {
        check_dc(&c);
        check_schema(&c);
        check_spelling(&c);
        check_options(&c);
        g_hash_table_destroy(c.options);
    }
    check_certificates(&c);
    return c.lines;
}
