/* The differences between two configurations, for a plan (configuration.h). Pure. */
#include "config.h"
#include "tools/configuration/configuration.h"

#include "cib/document/change_words.h"
#include "lib/common/config/secrets.h"
#include "lib/common/printable.h"
#include "lib/common/text.h"
#include "tools/configuration/delta.h"

struct listing {
    GPtrArray *lines;
    GHashTable *declared;
};

static bool is_subject(const xmlNode *element)
{
    static const char *const resources[] = {"primitive", "template", "group", "clone",
                                            "master",    "bundle",   NULL};

    return g_strv_contains(resources, xml_name(element)) || xml_is(element->parent, "constraints");
}

/* The resource or constraint of an operation or a rule, whose own id need not name it; else NULL. */
static const xmlNode *unnamed_subject(const xmlNode *element)
{
    bool is_in_set = xml_is(element, "nvpair") || xml_is(element, "resource_ref");
    const xmlNode *named = is_in_set ? element->parent->parent : element;

    for (const xmlNode *above = named; !xml_is(above, "configuration"); above = above->parent) {
        if (is_subject(above)) {
            return above != named ? above : NULL;
        }
    }
    return NULL;
}

static void add_line(const struct change_part *part, void *arg)
{
    const struct listing *listing = arg;
    const xmlNode *element = part->element, *subject = unnamed_subject(element);
    g_autoptr(GString) line = g_string_new(part->text);

    /* The log leaves out the parameters of a new resource. Here the agents have been asked for theirs. */
    if (part->is_detail && xml_is(element, "nvpair") && xml_is(element->parent, "instance_attributes") &&
        same_text(part->text, part->public_text) && xml_get(element, "value") != NULL) {
        bool is_secret = secret_attribute(element, "value", listing->declared);

        g_string_append_printf(line, ": %s", is_secret ? SECRET_MASK : xml_get(element, "value"));
    }
    if (subject != NULL) {
        g_string_append_printf(line, " (in %s %s)", xml_name(subject), text_or(xml_id(subject), ""));
    }
    g_ptr_array_add(listing->lines, printable(line->str, ""));
}

GPtrArray *configuration_differences(const xmlNode *before, const xmlNode *after, GHashTable *declared)
{
    struct listing listing = {g_ptr_array_new_with_free_func(g_free), declared};
    XML_AUTO xmlNode *delta = delta_between(before, after);
    g_autoptr(GPtrArray) reordered = delta_reordered(delta);

    change_words(before, after, declared, add_line, &listing);
    /* The log names only a new order of starts. Any other can decide a tie, so an apply makes it too. */
    for (guint i = 0; i < reordered->len; i++) {
        const char *key = reordered->pdata[i];

        if (!g_str_has_prefix(key, "group ") && !g_str_has_prefix(key, "resource_set ")) {
            g_autofree char *shown = printable(key, "");

            g_ptr_array_add(listing.lines, g_strconcat("changed the order in ", shown, NULL));
        }
    }
    return listing.lines;
}

static GPtrArray *add_runnable(GPtrArray *found, const xmlNode *parent)
{
    xml_foreach(element, parent, NULL) {
        if ((xml_is(element, "primitive") || xml_is(element, "bundle")) && xml_id(element) != NULL) {
            g_ptr_array_add(found, element);
        }
        if (!xml_is(element, "primitive")) {
            add_runnable(found, element);
        }
    }
    return found;
}

GPtrArray *configuration_deleted(const xmlNode *before, const xmlNode *after)
{
    g_autoptr(GPtrArray) old = add_runnable(g_ptr_array_new(), xml_first(before, "resources"));
    g_autoptr(GPtrArray) new = add_runnable(g_ptr_array_new(), xml_first(after, "resources"));
    g_autoptr(GHashTable) staying = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *deleted = g_ptr_array_new();

    for (guint i = 0; i < new->len; i++) {
        g_hash_table_add(staying, (gpointer)xml_id(new->pdata[i]));
    }
    for (guint i = 0; i < old->len; i++) {
        const xmlNode *element = old->pdata[i];
        bool goes_with_bundle =
            xml_is(element->parent, "bundle") && !g_hash_table_contains(staying, xml_id(element->parent));

        if (!g_hash_table_contains(staying, xml_id(element)) && !goes_with_bundle) {
            g_ptr_array_add(deleted, (gpointer)xml_id(element));
        }
    }
    return deleted;
}
