/* In the place of libxml2's functions that build, copy and free trees, where two thirds of a run's time would
 * go. These share names and values (texts.h), and know what clusters have: no namespaces, entities or
 * document types. Attributes do not know their document. */
#include <assert.h>
#include <libxml/tree.h>
#include <string.h>
#include "tests/sim/cluster/memory.h"
#include "tests/sim/cluster/texts.h"

#if QUICK_TREES

static const xmlChar *shared_name(const xmlChar *name)
{
    return text_is_shared(name) ? name : text_shared(name)->content;
}

/* ---- attributes ---- */

static xmlAttr *attr_new(xmlNode *node, xmlAttr *prev, const xmlChar *name, xmlNode *value)
{
    xmlAttr *attr = memory_take(sizeof *attr);

    attr->_private = attr->psvi = NULL;
    attr->type = XML_ATTRIBUTE_NODE;
    attr->name = name;
    attr->children = attr->last = value;
    attr->parent = node;
    attr->next = NULL;
    attr->prev = prev;
    attr->doc = NULL;
    attr->ns = NULL;
    attr->atype = 0;
    if (prev != NULL) {
        prev->next = attr;
    }
    return attr;
}

static void free_value(xmlAttr *attr)
{
    if (!text_is_shared(attr->children)) {
        xmlFreeNode(attr->children);
    }
}

/* Both are shared, or one comes from libxml2's reader. */
static bool is_called(const xmlAttr *attr, const xmlChar *shared)
{
    return attr->name == shared || (!text_is_shared(attr->name) && xmlStrEqual(attr->name, shared));
}

xmlAttr *xmlHasProp(const xmlNode *node, const xmlChar *name)
{
    xmlAttr *attr = node != NULL && node->type == XML_ELEMENT_NODE ? node->properties : NULL;

    name = text_shared(name)->content;
    while (attr != NULL && !is_called(attr, name)) {
        attr = attr->next;
    }
    return attr;
}

xmlAttr *xmlSetProp(xmlNode *node, const xmlChar *name, const xmlChar *value)
{
    xmlNode *text = text_shared(value);
    xmlAttr **place = &node->properties, *prev = NULL;

    name = text_shared(name)->content;
    while (*place != NULL && !is_called(*place, name)) {
        prev = *place;
        place = &prev->next;
    }
    if (*place == NULL) {
        *place = attr_new(node, prev, name, text);
    } else {
        free_value(*place);
        (*place)->children = (*place)->last = text;
    }
    return *place;
}

xmlAttr *xmlNewDocProp(xmlDoc *doc, const xmlChar *name, const xmlChar *value)
{
    assert(value == NULL);
    return attr_new(NULL, NULL, text_shared(name)->content, NULL);
}

xmlAttr *xmlCopyPropList(xmlNode *target, xmlAttr *cur)
{
    xmlAttr *first = NULL, *last = NULL;

    for (; cur != NULL; cur = cur->next) {
        xmlNode *value = cur->children;

        if (!text_is_shared(value)) {
            value = text_shared(value != NULL ? value->content : (const xmlChar *)"");
        }
        last = attr_new(target, last, shared_name(cur->name), value);
        first = first != NULL ? first : last;
    }
    return first;
}

void xmlFreePropList(xmlAttr *cur)
{
    for (xmlAttr *next; cur != NULL; cur = next) {
        next = cur->next;
        free_value(cur);
        memory_give(cur);
    }
}

int xmlRemoveProp(xmlAttr *cur)
{
    if (cur == NULL) {
        return -1;
    }
    xmlUnlinkNode((xmlNode *)cur);
    xmlFreePropList(cur);
    return 0;
}

int xmlUnsetProp(xmlNode *node, const xmlChar *name)
{
    return xmlRemoveProp(xmlHasProp(node, name));
}

/* ---- nodes ---- */

static xmlNode *node_new(xmlDoc *doc, xmlElementType type, const xmlChar *name)
{
    static const xmlNode empty;
    xmlNode *node = memory_take(sizeof *node);

    *node = empty;
    node->type = type;
    node->name = name;
    node->doc = doc;
    return node;
}

static xmlNode *append(xmlNode *parent, xmlNode *node)
{
    node->parent = parent;
    node->prev = parent->last;
    *(parent->last != NULL ? &parent->last->next : &parent->children) = node;
    parent->last = node;
    return node;
}

xmlNode *xmlNewDocNode(xmlDoc *doc, xmlNs *ns, const xmlChar *name, const xmlChar *content)
{
    assert(ns == NULL && content == NULL);
    return node_new(doc, XML_ELEMENT_NODE, text_shared(name)->content);
}

xmlNode *xmlNewChild(xmlNode *parent, xmlNs *ns, const xmlChar *name, const xmlChar *content)
{
    return append(parent, xmlNewDocNode(parent->doc, ns, name, content));
}

static void move_to(xmlDoc *doc, xmlNode *node)
{
    node->doc = doc;
    for (xmlNode *child = node->children; child != NULL; child = child->next) {
        move_to(doc, child);
    }
}

xmlNode *xmlAddChild(xmlNode *parent, xmlNode *cur)
{
    assert(cur->parent == NULL && cur->type != XML_ATTRIBUTE_NODE);
    if (cur->doc != parent->doc) {
        move_to(parent->doc, cur);
    }
    return append(parent, cur);
}

xmlNode *xmlDocCopyNode(xmlNode *node, xmlDoc *doc, int recursive)
{
    xmlNode *copy = node_new(doc, node->type, node->name);

    assert(recursive == 1);
    if (node->type != XML_ELEMENT_NODE) {
        copy->content = xmlStrdup(node->content);
        return copy;
    }
    copy->name = shared_name(node->name);
    copy->line = node->line;
    copy->properties = xmlCopyPropList(copy, node->properties);
    for (xmlNode *child = node->children; child != NULL; child = child->next) {
        append(copy, xmlDocCopyNode(child, doc, 1));
    }
    return copy;
}

static void free_children(xmlNode *parent)
{
    for (xmlNode *child = parent->children, *next; child != NULL; child = next) {
        next = child->next;
        xmlFreeNode(child);
    }
}

/* Names stay: they are shared, or their document's. */
void xmlFreeNode(xmlNode *cur)
{
    if (cur == NULL) {
        return;
    }
    if (cur->type == XML_ELEMENT_NODE) {
        xmlFreePropList(cur->properties);
        free_children(cur);
    } else if (cur->content != (xmlChar *)&cur->properties) {
        memory_give(cur->content);
    }
    memory_give(cur);
}

/* ---- documents ---- */

/* The few of libxml2's own reader stay, since some of their texts belong to its dictionary. */
void xmlFreeDoc(xmlDoc *cur)
{
    if (cur == NULL || cur->parseFlags != 0) {
        return;
    }
    free_children((xmlNode *)cur);
    memory_give((void *)cur->version);
    memory_give((void *)cur->encoding);
    memory_give(cur);
}

/* One that stays empty does for all. */
xmlDict *xmlDictCreate(void)
{
    static xmlDict *dict;

    dict = dict != NULL ? dict : xmlDictCreateSub(NULL);
    return dict;
}

const xmlChar *xmlDictLookup(xmlDict *dict, const xmlChar *name, int len)
{
    xmlChar whole[256];

    assert(len >= 0 && (size_t)len < sizeof whole);
    memcpy(whole, name, (size_t)len);
    whole[len] = '\0';
    return text_shared(whole)->content;
}

#endif
