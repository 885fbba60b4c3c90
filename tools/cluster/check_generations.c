/* The part of quorate-check that needs the table of generations: which limits of a mixed cluster
 * (generations.md §6) apply to the CIB in a file and to the certificates in the environment.
 *
 * Each line of output is a verdict, a tab and a text; a line without a verdict is a detail of the one before.
 * Values of the configuration are not printed, since they may be passwords. */
#include "config.h"

#include <glib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "identity/written.h"
#include "pacemaker/common/config/cluster_options.h"
#include "pacemaker/common/daemon/local_time.h"
#include "pacemaker/common/output/terminal.h"
#include "pacemaker/common/results.h"
#include "pacemaker/common/score.h"
#include "pacemaker/common/text.h"
#include "pacemaker/common/xml/xml.h"

#define MAX_VALUES_LISTED 20u

struct member {
    const char *name, *feature_set; /* NULL: there is no such member */
};

struct cluster {
    const xmlNode *cib;
    GHashTable *options; /* by name, as they are in force now */
    struct member dc, oldest;
    /* A member of the other spelling than the DC's. One with Quorate's feature set may know both. */
    struct member other_spelling;
};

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

static struct cluster read_cluster(const xmlNode *cib)
{
    const xmlNode *status = xml_first(cib, "status");
    const char *dc_id = xml_get(cib, "dc-uuid");
    const xmlNode *dc = dc_id != NULL ? xml_find(status, "node_state", "id", dc_id) : NULL;
    struct cluster c = {.cib = cib, .options = read_options(cib)};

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
static bool quorate_leads(const struct cluster *c)
{
    return same_text(c->dc.feature_set, OWN_FEATURE_SET) &&
           feature_set_compare(xml_get(c->cib, "crm_feature_set"), OWN_FEATURE_SET) < 0;
}

static void check_dc(const struct cluster *c)
{
    const char *name = c->dc.name, *set = c->dc.feature_set;

    if (set == NULL) {
        printf("skipped\tDC: the CIB names none; run this while the cluster runs\n");
    } else if (quorate_leads(c)) {
        printf("ok\tDC: %s runs Quorate\n", name);
    } else if (!generation_followed(set)) {
        printf("problem\tDC: %s has feature set %s; Quorate knows those up to %s and would not join\n", name,
               set, OWN_FEATURE_SET);
    } else if (generation_release(set) == NULL) {
        printf("problem\tDC: %s has feature set %s; upgrade to Pacemaker 2.1.5 or later first\n", name, set);
    } else {
        printf("ok\tDC: %s has feature set %s (Pacemaker %s), which Quorate follows\n", name, set,
               release_of(set));
        if (generation_has(set, TRAIT_SYNC_POINTS)) {
            printf("\tPacemaker 2.1.5 cannot join under this DC\n");
        }
        if (generation_has(set, TRAIT_NODE_STATE_TIMES) &&
            bool_parse(option_value(c->options, "have-watchdog")) == 1) {
            printf("note\tsbd: that of Debian 12 takes its node for offline under this DC\n");
        }
    }
}

static bool has_schema(const char *feature_set, const char *schema)
{
    const size_t prefix = strlen("pacemaker-");

    return feature_set_compare(schema + prefix, generation_schema(feature_set) + prefix) <= 0;
}

static void check_schema(const struct cluster *c)
{
    const char *schema = xml_get(c->cib, "validate-with");

    if (schema == NULL || !g_str_has_prefix(schema, "pacemaker-") ||
        !g_ascii_isdigit(schema[strlen("pacemaker-")])) {
        printf("note\tschema: the CIB names no numbered one, which Pacemaker 3.0 demands\n");
    } else if (!has_schema(OWN_FEATURE_SET, schema)) {
        printf("problem\tschema: %s; Quorate knows those up to %s\n", schema,
               generation_schema(OWN_FEATURE_SET));
    } else if (has_schema(CRM_FEATURE_SET, schema)) {
        printf("ok\tschema: %s, which Quorate keeps\n", schema);
    } else if (c->oldest.feature_set != NULL && !has_schema(c->oldest.feature_set, schema)) {
        printf("note\tschema: %s, which %s lacks if it runs Pacemaker %s\n", schema, c->oldest.name,
               release_of(c->oldest.feature_set));
    } else {
        printf("ok\tschema: %s, which Quorate keeps\n", schema);
        printf("\tupstream nodes that lack it cannot join; Pacemaker 2.1.5 has those up to %s\n",
               generation_schema(CRM_FEATURE_SET));
    }
}

/* Counts the values in and below an element whose spellings differ, and lists the first ones. */
static void find_spelled(const xmlNode *element, unsigned *count, GString *list)
{
    for (const xmlAttr *attr = element->properties; attr != NULL; attr = attr->next) {
        if (xml_value_spellings_differ(xml_attr_value(attr)) && ++*count <= MAX_VALUES_LISTED) {
            g_string_append_printf(list, "\t%s of %s %s\n", (const char *)attr->name, xml_name(element),
                                   xml_id(element) != NULL ? xml_id(element) : "without id");
        }
    }
    xml_foreach(child, element, NULL) {
        find_spelled(child, count, list);
    }
}

static void check_spelling(const struct cluster *c)
{
    g_autoptr(GString) list = g_string_new(NULL);
    unsigned count = 0;

    find_spelled(c->cib, &count, list);
    if (count == 0) {
        printf("ok\tspelling: every value has the same digest in all versions\n");
        return;
    }
    if (quorate_leads(c) && same_text(c->oldest.feature_set, OWN_FEATURE_SET)) {
        printf("ok\tspelling: all members have Quorate's feature set\n");
        return;
    }
    if (c->dc.feature_set != NULL && c->other_spelling.feature_set != NULL && !quorate_leads(c)) {
        printf("problem\tspelling: %s and the DC %s refuse each other's digests of these values; change "
               "them, or let Quorate lead\n",
               c->other_spelling.name, c->dc.name);
    } else {
        printf("note\tspelling: these values have other digests from Pacemaker 2.1.8 on. Quorate accepts "
               "both; other nodes accept only their own\n");
    }
    fputs(list->str, stdout);
    if (count > MAX_VALUES_LISTED) {
        printf("\tand %u more\n", count - MAX_VALUES_LISTED);
    }
}

/* Lists the options on which a node of that feature set would not act as Quorate does. */
static void find_unknown_options(const struct cluster *c, const char *feature_set, GString *list)
{
    const struct option_source source = {option_value, c->options, cib_has_3_0_meaning(c->cib)};
    const char *pending = option_value(c->options, "node-pending-timeout");
    const char *policy = option_value(c->options, "no-quorum-policy");
    bool valid = false;

    if (!generation_has(feature_set, TRAIT_NODE_STATE_TIMES) && pending != NULL &&
        interval_parse(pending, &valid) > 0) {
        g_string_append(list, "\tnode-pending-timeout has no effect while such a node is a member\n");
    }
    if (!generation_has(feature_set, TRAIT_QUORUM_FENCE) && policy != NULL &&
        g_ascii_strcasecmp(policy, "fence") == 0) {
        g_string_append(list, "\tno-quorum-policy=fence is taken for stop; write suicide\n");
    }
    if (generation_has(feature_set, TRAIT_FENCING_NAMES)) {
        return;
    }
    for (size_t i = 0; i < cluster_options_count; i++) {
        const struct cluster_option *option = &cluster_options[i];

        if (option->former_name != NULL && cluster_option_misread(option, &source) != NULL) {
            g_string_append_printf(list, "\t%s is ignored; give %s the same value\n", option->name,
                                   option->former_name);
        }
    }
}

static void check_options(const struct cluster *c)
{
    const char *set = c->oldest.feature_set;
    g_autoptr(GString) list = g_string_new(NULL);

    find_unknown_options(c, set != NULL ? set : CRM_FEATURE_SET, list);
    if (list->len == 0) {
        printf("ok\toptions: none is set that %s is known to read otherwise than Quorate\n",
               set != NULL ? "the oldest member" : "Pacemaker 2.1.5");
    } else if (set == NULL) {
        printf("note\toptions: the members are unknown; Pacemaker 2.1.5 does not know these\n%s", list->str);
    } else {
        printf("problem\toptions: %s has feature set %s (Pacemaker %s) and does not know these\n%s",
               c->oldest.name, set, release_of(set), list->str);
    }
    /* Releases with and without this option have the same feature set. */
    if (!generation_has(set, TRAIT_FENCING_NAMES) &&
        option_value(c->options, "fence-remote-without-quorum") != NULL) {
        printf("note\toptions: Pacemaker before 2.1.10, and 3.0.0, ignore fence-remote-without-quorum\n");
    }
}

static void check_certificates(const struct cluster *c)
{
    /* All but the last are needed. */
    static const char *const names[] = {"PCMK_ca_file", "PCMK_cert_file", "PCMK_key_file", "PCMK_crl_file"};
    const char *set = c->oldest.feature_set;
    g_autoptr(GString) faults = g_string_new(NULL);
    bool any = false;

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        const char *path = getenv(names[i]);
        bool is_set = path != NULL && path[0] != '\0', is_needed = i + 1 < G_N_ELEMENTS(names);

        any = any || (is_set && is_needed);
        if (is_set && !g_str_has_prefix(path, "pkcs11:") && access(path, R_OK) != 0) {
            g_string_append_printf(faults, "\t%s: cannot read %s\n", names[i], path);
        } else if (!is_set && is_needed) {
            g_string_append_printf(faults, "\t%s is not set\n", names[i]);
        }
    }
    if (!any) {
        printf("ok\tcertificates: none are set\n");
    } else if (faults->len > 0) {
        printf("problem\tcertificates: Quorate cannot use them\n%s", faults->str);
    } else if (set != NULL && feature_set_compare(generation_release(set), "3.0.0") < 0) {
        printf("problem\tcertificates: Quorate would accept only these from remote nodes and remote CIB "
               "clients, but %s (Pacemaker %s) ignores them\n",
               c->oldest.name, release_of(set));
    } else {
        printf("note\tcertificates: Quorate uses them for remote nodes and the remote CIB; Pacemaker before "
               "3.0 ignores them\n");
    }
}

/* NULL after a message. */
static xmlNode *read_cib(const char *path)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *text = NULL;
    char *why = NULL;
    xmlNode *cib = NULL;

    if (!g_file_get_contents(path, &text, NULL, &error)) {
        fprintf(stderr, "%s\n", error->message);
        return NULL;
    }
    cib = xml_parse_input(text, &why);
    if (cib == NULL) {
        fprintf(stderr, "%s: %s\n", path, why != NULL ? why : "no XML");
    }
    free(why);
    return cib;
}

int main(int argc, char **argv)
{
    XML_AUTO xmlNode *cib = NULL;
    struct cluster c = {0};

    written_require_at_exit(CRM_EX_IOERR);
    terminal_guard();
    if (argc > 2 || (argc == 2 && argv[1][0] == '-')) {
        fprintf(stderr, "Usage: %s [CIB-FILE]\nThis program is a part of quorate-check.\n", argv[0]);
        return CRM_EX_USAGE;
    }
    if (argc == 2) { /* a remote node may have no CIB */
        cib = read_cib(argv[1]);
        if (cib == NULL) {
            return CRM_EX_DATAERR;
        }
        c = read_cluster(cib);
        check_dc(&c);
        check_schema(&c);
        check_spelling(&c);
        check_options(&c);
        g_hash_table_destroy(c.options);
    }
    check_certificates(&c);
    return CRM_EX_OK;
}
