/* All hosts read the same messages, and take the digest of the same CIB: that is done once. The linker puts
 * these functions in front of the real ones (cluster-sim.mk). */
#include <glib.h>
#include <string.h>
#include "lib/common/xml/xml.h"
#include "tests/sim/cluster/memory.h"
#include "tests/sim/cluster/texts.h"

#define KEPT 127u /* results of each function */

xmlNode *real_parse(const char *text, char **error) __asm__("__real_xml_parse");
xmlNode *parse_once(const char *text, char **error) __asm__("__wrap_xml_parse");
char *real_digest(const xmlNode *node, bool filter, enum spelling spelling) __asm__("__real_xml_digest_v2");
char *digest_once(const xmlNode *node, bool filter, enum spelling spelling) __asm__("__wrap_xml_digest_v2");

xmlNode *parse_once(const char *text, char **error)
{
    static struct reading {
        char *text;
        xmlNode *tree;
    } readings[KEPT];
    struct reading *known;

    if (!QUICK_TREES || text == NULL || error != NULL) {
        return real_parse(text, error);
    }
    known = &readings[text_hash(text, strlen(text)) % KEPT];
    if (known->text == NULL || strcmp(known->text, text) != 0) {
        XML_AUTO xmlNode *read = real_parse(text, NULL);

        g_free(known->text);
        xml_free(known->tree);
        *known = (struct reading){g_strdup(text), xml_copy(read)};
    }
    return xml_copy(known->tree);
}

static uint64_t mix(uint64_t hash, const xmlChar *text)
{
    hash = (hash ^ (uintptr_t)(text != NULL ? text_shared(text) : NULL)) * 0x9e3779b97f4a7c15ull;
    return hash ^ hash >> 29;
}

/* Equal texts are at one address, so they need not be read. */
static uint64_t fingerprint(uint64_t hash, const xmlNode *node)
{
    if (node->type != XML_ELEMENT_NODE) {
        return mix(hash + node->type, node->content);
    }
    hash = mix(hash + node->type, node->name);
    for (const xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        hash = mix(mix(hash, attr->name), (const xmlChar *)xml_attr_value(attr));
    }
    for (const xmlNode *child = node->children; child != NULL; child = child->next) {
        hash = fingerprint(hash, child);
    }
    return mix(hash, NULL);
}

char *digest_once(const xmlNode *node, bool filter, enum spelling spelling)
{
    static struct digest {
        uint64_t of;
        char *text;
    } digests[KEPT];
    struct digest *known;
    uint64_t tree;

    if (!QUICK_TREES) {
        return real_digest(node, filter, spelling);
    }
    tree = fingerprint(2u * spelling + filter, node);
    known = &digests[tree % KEPT];
    if (known->text == NULL || known->of != tree) {
        g_free(known->text);
        *known = (struct digest){tree, real_digest(node, filter, spelling)};
    }
    return g_strdup(known->text);
}
