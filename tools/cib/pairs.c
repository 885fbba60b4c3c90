/* Name/value pairs as the commands that change settings see them. */
#include "config.h"
#include "tools/cib/pairs.h"

#include <errno.h>
#include <glib.h>
#include <string.h>

#include "lib/common/config/nvsets.h"
#include "lib/common/text.h"
#include "lib/common/xml/xml.h"

static const xmlNode *referred(const xmlNode *element)
{
    return rule_dereference((xmlNode *)element, &(struct rule_context){0});
}

static const char *own_or_referred(const xmlNode *pair, const char *attribute)
{
    const char *own = xml_get(pair, attribute);

    return own != NULL ? own : xml_get(referred(pair), attribute);
}

const char *pair_name(const xmlNode *pair)
{
    return own_or_referred(pair, "name");
}

const char *pair_value(const xmlNode *pair)
{
    return own_or_referred(pair, "value");
}

const char *pair_key(const xmlNode *pair)
{
    return xml_id(pair) == NULL && xml_get(pair, "id-ref") != NULL ? "id-ref" : "id";
}

const char *pair_key_value(const xmlNode *pair)
{
    return text_or(xml_get(pair, pair_key(pair)), "");
}

char *pair_free_id(const xmlNode *set, const char *wanted)
{
    char *id = g_strdup(wanted);

    for (unsigned n = 1; xml_find(set, "nvpair", "id", id) != NULL; n++) {
        g_free(id);
        id = g_strdup_printf("%s-%u", wanted, n);
    }
    return id;
}

/* ---- which pair counts ---- */

const xmlNode *pair_in_set(const xmlNode *set, const char *name)
{
    xml_foreach(pair, set, "nvpair") {
        if (g_strcmp0(pair_name(pair), name) == 0) {
            return pair;
        }
    }
    return NULL;
}

const xmlNode *pair_in_sets(const xmlNode *owner, const char *tag, const char *name)
{
    xml_foreach(set, owner, tag) {
        const xmlNode *pair = pair_in_set(referred(set), name);

        if (pair != NULL) {
            return pair;
        }
    }
    return NULL;
}

/* A set of the same rank as the original, with one pair whose value is the place of its pair in rivals. */
static void add_rival(xmlNode *trial, const char *id, const char *score, const xmlNode *pair,
                      GPtrArray *rivals)
{
    xmlNode *set = xml_add(trial, "set"), *marker = xml_add(set, "nvpair");

    xml_set(set, "id", id);
    xml_set(set, "score", score);
    xml_set(marker, "name", "winner");
    xml_set_int(marker, "value", rivals->len);
    g_ptr_array_add(rivals, (gpointer)pair);
}

/* nvsets_unpack() ranks the sets. One with a rule does not always win, so it takes no part. */
const xmlNode *pair_outranking(const xmlNode *owner, const char *tag, const char *name, const char *set_id,
                               const char *first_id)
{
    g_autoptr(GPtrArray) rivals = g_ptr_array_new();
    g_autoptr(GHashTable) result = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    XML_AUTO xmlNode *trial = xml_new("trial");
    bool has_set = false;

    xml_foreach(child, owner, tag) {
        const xmlNode *set = referred(child), *pair = pair_in_set(set, name);

        if (g_strcmp0(xml_id(set), set_id) == 0) {
            add_rival(trial, set_id, xml_get(set, "score"), NULL, rivals);
            has_set = true;
        } else if (pair_value(pair) != NULL && xml_first(set, "rule") == NULL) {
            add_rival(trial, xml_id(set), xml_get(set, "score"), pair, rivals);
        }
    }
    if (!has_set) {
        add_rival(trial, set_id, NULL, NULL, rivals);
    }
    nvsets_unpack(trial, "set", &(struct rule_context){0}, first_id, &(struct nvset_sink){nvset_put, result});
    return rivals->pdata[g_ascii_strtoull(g_hash_table_lookup(result, "winner"), NULL, 10)];
}

/* ---- requests ---- */

/* False: XPath cannot spell the value, which has both kinds of quotes. */
static bool add_condition(GString *path, const xmlNode *element, const char *attribute)
{
    const char *value = xml_get(element, attribute);

    if (value == NULL) {
        g_string_append_printf(path, "[not(@%s)]", attribute);
        return true;
    }
    char quote = strchr(value, '\'') != NULL ? '"' : '\'';

    g_string_append_printf(path, "[@%s=%c%s%c]", attribute, quote, value, quote);
    return strchr(value, quote) == NULL;
}

static bool add_steps(GString *path, const xmlNode *element)
{
    if (element->parent->type == XML_ELEMENT_NODE && !add_steps(path, element->parent)) {
        return false;
    }
    g_string_append_printf(path, "/%s", xml_name(element));
    return add_condition(path, element, "id");
}

static int call_at_place(cib_t *cib, const char *op, const xmlNode *pair, const xmlNode *data,
                         uint32_t options)
{
    g_autoptr(GString) path = g_string_new(NULL);

    if (!add_steps(path, pair) || !add_condition(path, pair, "id-ref") ||
        !add_condition(path, pair, "name")) {
        return -EINVAL;
    }
    return cib_call(cib, op, NULL, path->str, data, options | CIB_OPT_XPATH, 0, NULL);
}

int pair_delete(cib_t *cib, const char *section, const xmlNode *pair, uint32_t options)
{
    if (xml_id(pair) == NULL) {
        return call_at_place(cib, CIB_OP_DELETE, pair, NULL, options);
    }
    XML_AUTO xmlNode *gone = xml_new("nvpair");

    xml_set(gone, "id", xml_id(pair));
    xml_set(gone, "name", xml_get(pair, "name"));
    return cib_delete(cib, section, gone, options);
}

int pair_replace(cib_t *cib, const xmlNode *pair, const xmlNode *replacement, uint32_t options)
{
    return call_at_place(cib, CIB_OP_REPLACE, pair, replacement, options);
}
