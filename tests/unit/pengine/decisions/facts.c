/* From the facts of a scenario to a CIB. */
#include "scenario.h"

#include <stdlib.h>
#include <string.h>

#define QUORATE_DC "00000000-0000-8000-8000-000000000000"
#define UPSTREAM_DC "00000000-0000-4000-8000-000000000000"
#define NEXT_UPSTREAM_DC "00000001-0000-4000-8000-000000000000"
/* Of a resource without parameters, with the default timeout. */
#define START_DIGEST "f2317cad3d54cec5d7d7aa7d0bf35cf8"
#define MONITOR_DIGEST "4811cef7f7f94e3a35a70be7916cb2fd"

struct draft {
    xmlNode *cib, *config, *status;
    int ids, calls, transition;
};

char **parts_of(const char *text, const char *separator)
{
    char **parts = g_strsplit(text, separator, 0), **kept = parts;

    for (char **part = parts; *part != NULL; part++) {
        char *word = *part;

        *part = NULL;
        if (*g_strstrip(word) != '\0') {
            *kept++ = word;
        } else {
            g_free(word);
        }
    }
    return parts;
}

static xmlNode *section(xmlNode *parent, const char *name)
{
    return xml_first(parent, name) != NULL ? xml_first(parent, name) : xml_add(parent, name);
}

static xmlNode *element(xmlNode *parent, const char *name, const char *id)
{
    xmlNode *xml = xml_find(parent, name, "id", id);

    if (xml == NULL) {
        xml = xml_add(parent, name);
        xml_set(xml, "id", id);
    }
    return xml;
}

static xmlNode *numbered(struct draft *d, xmlNode *parent, const char *name)
{
    xmlNode *xml = xml_add(parent, name);

    xml_setf(xml, "id", "id%d", ++d->ids);
    return xml;
}

/* Cuts NAME=VALUE down to the name. */
static const char *take_value(char *word)
{
    char *sign = strchr(word, '=');

    if (sign == NULL) {
        g_error("'%s' is not NAME=VALUE", word);
    }
    *sign = '\0';
    return sign + 1;
}

static void set_attributes(xmlNode *xml, char **words);

static void set_all(xmlNode *xml, const char *text)
{
    g_auto(GStrv) words = parts_of(text, " ");

    set_attributes(xml, words);
}

static const char *meaning_of(const char *word)
{
    static const char *const meanings[][2] = {
        {"up", "in_ccm=true crmd=online join=member expected=member"},
        {"lost", "in_ccm=false crmd=offline join=down expected=member"},
        {"left", "in_ccm=false crmd=offline join=down expected=down"},
        {"joining", "in_ccm=true crmd=online join=pending expected=down"},
        {"pending", "op-status=-1 rc-code=193 call-id=-1"},
        {"awaited", "pending under-way=true"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(meanings); i++) {
        if (same_text(word, meanings[i][0])) {
            return meanings[i][1];
        }
    }
    return NULL;
}

static void set_attributes(xmlNode *xml, char **words)
{
    for (; *words != NULL; words++) {
        if (meaning_of(*words) != NULL) {
            set_all(xml, meaning_of(*words));
        } else if (**words == '-') {
            xml_unset(xml, *words + 1);
        } else {
            g_autofree char *value = g_strcompress(take_value(*words));

            xml_set(xml, *words, value);
        }
    }
}

static void set_pairs(struct draft *d, xmlNode *parent, const char *name, char **words)
{
    xmlNode *set = xml_first(parent, name) != NULL ? xml_first(parent, name) : numbered(d, parent, name);

    for (; *words != NULL; words++) {
        const char *value = take_value(*words);
        xmlNode *pair;

        xml_free(xml_find(set, "nvpair", "name", *words));
        pair = numbered(d, set, "nvpair");
        xml_set(pair, "name", *words);
        xml_set(pair, "value", value);
    }
}

/* ---- the configuration ---- */

static xmlNode *descendant(xmlNode *parent, const char *id)
{
    xml_foreach(child, parent, NULL) {
        xmlNode *found = same_text(xml_id(child), id) ? child : descendant(child, id);

        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

static xmlNode *configured(struct draft *d, const char *id)
{
    xmlNode *xml = descendant(d->config, id);

    if (xml == NULL) {
        g_error("%s is not configured", id);
    }
    return xml;
}

static void set_agent(xmlNode *xml)
{
    const char *id = xml_id(xml);

    if (g_str_has_prefix(id, "fence")) {
        set_all(xml, "class=stonith type=fence_dummy");
    } else if (g_str_has_prefix(id, "far") || g_str_has_prefix(id, "guest")) {
        set_all(xml, "class=ocf provider=pacemaker type=remote");
    } else {
        set_all(xml, "class=ocf provider=pacemaker type=Dummy");
    }
}

static void resource(struct draft *d, char **words)
{
    bool nested = same_text(words[2], "in");
    xmlNode *parent = nested ? configured(d, words[3]) : section(d->config, "resources");
    xmlNode *xml = element(parent, words[0], words[1]);

    if (xml_is(xml, "primitive") || xml_is(xml, "template")) {
        set_agent(xml);
    } else if (xml_is(xml, "bundle")) {
        set_all(xml_add(xml, "docker"), "id=docker image=image");
        set_all(xml_add(xml, "network"), "id=network control-port=3121");
    }
    set_pairs(d, xml, "meta_attributes", words + (nested ? 4 : 2));
}

static void meta(struct draft *d, char **words)
{
    set_pairs(d, configured(d, words[1]), "meta_attributes", words + 2);
}

static void param(struct draft *d, char **words)
{
    set_pairs(d, configured(d, words[1]), "instance_attributes", words + 2);
}

static void operation(struct draft *d, char **words)
{
    xmlNode *op = numbered(d, section(configured(d, words[1]), "operations"), "op");

    xml_set(op, "name", words[2]);
    xml_set(op, "interval", same_text(words[2], "monitor") ? "10s" : "0");
    set_attributes(op, words + 3);
}

static void location(struct draft *d, char **words)
{
    xmlNode *xml = numbered(d, section(d->config, "constraints"), "rsc_location");

    xml_set(xml, "rsc", words[1]);
    xml_set(xml, "node", words[2]);
    xml_set(xml, "score", same_text(words[0], "ban") ? "-INFINITY" : "100");
    set_attributes(xml, words + 3);
}

static void constraint(struct draft *d, char **words)
{
    set_attributes(numbered(d, section(d->config, "constraints"), words[0]), words + 1);
}

static void resource_set(struct draft *d, char **words)
{
    xmlNode *set = numbered(d, configured(d, words[1]), "resource_set");
    g_auto(GStrv) members = parts_of(words[2], ",");

    for (char **id = members; *id != NULL; id++) {
        xml_set(xml_add(set, "resource_ref"), "id", *id);
    }
    set_attributes(set, words + 3);
}

static void op_default(struct draft *d, char **words)
{
    xmlNode *defaults = section(d->config, "op_defaults");

    set_pairs(d, defaults, "meta_attributes", words + 2);
    if (!same_text(words[1], "*")) {
        xmlNode *condition = numbered(d, xml_first(defaults, "meta_attributes"), "rule");

        xml_set(numbered(d, condition, "op_expression"), "name", words[1]);
    }
}

static void rule(struct draft *d, char **words)
{
    xmlNode *xml = element(section(d->config, "constraints"), "rsc_location", words[1]);

    xml_set(xml, "rsc", words[2]);
    set_attributes(numbered(d, xml, "rule"), words + 3);
}

static void expression(struct draft *d, char **words)
{
    set_attributes(numbered(d, xml_first(configured(d, words[1]), "rule"), words[0]), words + 2);
}

static void utilization(struct draft *d, char **words)
{
    set_pairs(d, configured(d, words[1]), "utilization", words + 2);
}

static void option(struct draft *d, char **words)
{
    set_pairs(d, section(d->config, "crm_config"), "cluster_property_set", words + 1);
}

static void edit(struct draft *d, char **words)
{
    set_attributes(configured(d, words[1]), words + 2);
}

static void removal(struct draft *d, char **words)
{
    xml_free(configured(d, words[1]));
}

/* ---- the status ---- */

static void root(struct draft *d, char **words)
{
    set_attributes(d->cib, words + 1);
}

static xmlNode *state_of(struct draft *d, const char *name)
{
    xmlNode *state = xml_find(d->status, "node_state", "id", name);

    if (state == NULL) {
        state = element(d->status, "node_state", name);
        xml_set(state, "uname", name);
    }
    return state;
}

static void member(struct draft *d, char **words)
{
    xml_set(element(section(d->config, "nodes"), "node", words[1]), "uname", words[1]);
    set_all(state_of(d, words[1]), "up");
}

static void node(struct draft *d, char **words)
{
    set_attributes(state_of(d, words[1]), words + 2);
}

static void unseen(struct draft *d, char **words)
{
    xml_free(state_of(d, words[1]));
}

static void attribute(struct draft *d, char **words)
{
    set_pairs(d, section(state_of(d, words[1]), "transient_attributes"), "instance_attributes", words + 2);
}

static void ticket(struct draft *d, char **words)
{
    set_attributes(xml_add(section(d->status, "tickets"), "ticket_state"), words + 1);
}

static void claim(struct draft *d, char **words)
{
    xmlNode *xml = numbered(d, section(d->status, "claims"), "claim");

    xml_set(xml->parent, "dc", "a");
    xml_set(xml, "rsc", words[1]);
    xml_set(xml, "node", words[2]);
    xml_set_int(xml, "transition", ++d->transition);
    set_attributes(xml, words + 3);
}

static void was_promoted(struct draft *d, char **words)
{
    xmlNode *xml = numbered(d, section(d->status, "claims"), "was_promoted");

    xml_set(xml->parent, "dc", "a");
    xml_set(xml, "rsc", words[1]);
    xml_set(xml, "node", words[2]);
}

/* The record counts only under a DC that keeps claims. */
static void left_running(struct draft *d, char **words)
{
    g_autofree char *pair =
        g_strdup_printf("left-running-%s=%s", words[1], words[3] != NULL ? take_value(words[3]) : "Started");

    xml_set(section(d->status, "claims"), "dc", "a");
    set_pairs(d, element(section(d->config, "nodes"), "node", words[2]), "instance_attributes",
              (char *[]){pair, NULL});
}

static void left_beside(struct draft *d, char **words)
{
    g_autofree char *pair = g_strdelimit(g_strdup_printf("left-running-#configured=%s", words[2]), ",", ' ');

    set_pairs(d, element(section(d->config, "nodes"), "node", words[1]), "instance_attributes",
              (char *[]){pair, NULL});
}

static xmlNode *history_of(struct draft *d, const char *rsc, const char *node_name)
{
    xmlNode *xml =
        element(section(section(state_of(d, node_name), "lrm"), "lrm_resources"), "lrm_resource", rsc);

    set_agent(xml);
    return xml;
}

static void history(struct draft *d, char **words)
{
    set_attributes(history_of(d, words[1], words[2]), words + 3);
}

static const char *dc_of(const xmlNode *op)
{
    if (same_text(xml_get(op, "dc"), "next-upstream")) {
        return NEXT_UPSTREAM_DC;
    }
    return same_text(xml_get(op, "dc"), "upstream") ? UPSTREAM_DC : QUORATE_DC;
}

/* Sets what follows from t=, dc=, expect=, to= and from=. The scheduler ignores these attributes. */
static void derive_request(struct draft *d, xmlNode *op, const char *node_name)
{
    const char *to = xml_get(op, "to"), *from = xml_get(op, "from");

    if (!same_text(xml_get(op, "t"), "same")) {
        d->transition = xml_int_or(op, "t", d->transition + 1);
    }
    if (xml_get(op, "expect") != NULL) {
        xml_setf(op, "transition-key", "1:%d:%s:%s", d->transition, xml_get(op, "expect"), dc_of(op));
        xml_setf(op, "transition-magic", "%d:%d;%s", xml_int_or(op, "op-status", 0),
                 xml_int_or(op, "rc-code", 0), xml_get(op, "transition-key"));
    }
    if (to != NULL || from != NULL) {
        xml_set(op, "migrate_source", from != NULL ? from : node_name);
        xml_set(op, "migrate_target", to != NULL ? to : node_name);
    }
}

static void entry(struct draft *d, const char *rsc, const char *node_name, const char *text)
{
    g_auto(GStrv) words = parts_of(text, " ");

    g_assert(words[0] != NULL);
    const char *rc = strchr(words[0], '=') != NULL ? take_value(words[0]) : NULL;
    bool probe = same_text(words[0], "probe"), recurs = same_text(words[0], "monitor");
    const char *task = probe ? "monitor" : words[0], *expected = probe ? "7" : "0";
    xmlNode *op = numbered(d, history_of(d, rsc, node_name), "lrm_rsc_op");

    xml_set(op, "operation", task);
    xml_set(op, "interval", recurs ? "10000" : "0");
    xml_setf(op, "operation_key", "%s_%s_%s", rsc, task, xml_get(op, "interval"));
    xml_set(op, "op-digest", recurs ? MONITOR_DIGEST : START_DIGEST);
    xml_set(op, "op-status", "0");
    xml_set(op, "expect", expected);
    xml_set(op, "rc-code", rc != NULL ? rc : expected);
    xml_set_int(op, "call-id", ++d->calls);
    xml_set_int(op, "last-rc-change", 1000 + 10 * d->calls);
    set_attributes(op, words + 1);
    derive_request(d, op, node_name);
}

/* place: RESOURCE@NODE, or RESOURCE@NODE@NODE for the same entries on both */
static void entries(struct draft *d, const char *place, const char *text)
{
    g_auto(GStrv) names = parts_of(place, "@");
    g_auto(GStrv) list = parts_of(text, ",");

    for (char **node_name = names + 1; *node_name != NULL; node_name++) {
        for (char **one = list; *one != NULL; one++) {
            entry(d, names[0], *node_name, *one);
        }
    }
}

static void add_fact(struct draft *d, const char *text)
{
    static const struct {
        const char *word;
        void (*add)(struct draft *d, char **words);
    } kinds[] = {
        {"primitive", resource},
        {"group", resource},
        {"clone", resource},
        {"bundle", resource},
        {"template", resource},
        {"set", resource_set},
        {"default", op_default},
        {"meta", meta},
        {"param", param},
        {"op", operation},
        {"prefer", location},
        {"ban", location},
        {"rsc_order", constraint},
        {"rsc_ticket", constraint},
        {"rsc_colocation", constraint},
        {"rule", rule},
        {"expression", expression},
        {"date_expression", expression},
        {"uses", utilization},
        {"option", option},
        {"edit", edit},
        {"remove", removal},
        {"cib", root},
        {"member", member},
        {"node", node},
        {"unseen", unseen},
        {"attr", attribute},
        {"ticket", ticket},
        {"claim", claim},
        {"was_promoted", was_promoted},
        {"left", left_running},
        {"configured", left_beside},
        {"history", history},
    };
    g_auto(GStrv) words = parts_of(text, " ");

    g_assert(words[0] != NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(kinds); i++) {
        if (same_text(words[0], kinds[i].word)) {
            kinds[i].add(d, words);
            return;
        }
    }
    if (strchr(words[0], '@') == NULL) {
        g_error("'%s' is no fact", text);
    }
    entries(d, words[0], text + strlen(words[0]));
}

xmlNode *cib_of_facts(const char *facts)
{
    g_autofree char *all = g_strconcat("cib have-quorum=1 dc-uuid=a validate-with=none; member a; member b; "
                                       "primitive fencer target-role=Stopped; fencer@a@b probe t=0;",
                                       facts, NULL);
    g_auto(GStrv) list = parts_of(all, ";");
    struct draft d = {.cib = xml_new("cib")};

    xml_set_int(d.cib, "execution-date", SCENARIO_NOW);
    d.config = xml_add(d.cib, "configuration");
    d.status = xml_add(d.cib, "status");
    for (char **fact = list; *fact != NULL; fact++) {
        if (same_text(*fact, "then")) {
            xml_set_int(d.cib, "execution-date", SCENARIO_NOW);
        } else {
            add_fact(&d, *fact);
        }
    }
    return d.cib;
}
