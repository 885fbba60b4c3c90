/* The two text forms of pacemaker's XML and its digests (cib.md §5, messaging.md §1.8).
 *
 * Both forms and the digests of Pacemaker 2.1.5 share one escaping of attribute values, with two exceptions.
 * Such a digest stops escaping at the first multi-byte character, while texts to be parsed again stay
 * well-formed. And it has substitutes for tabs and line ends, while texts keep them as character references.
 * Pacemaker 2.1.8 has another escaping. */
#include "config.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <glib.h>
#include "lib/common/xml/xml.h"
#include "lib/common/xml/xml_substitutes.h"
#include "lib/common/xml/xml_written.h"

/* The processing instruction that holds text from xml_copy_written(). No parser accepts this name. */
#define WRITTEN "#written"

struct text {
    char *data;
    size_t length, capacity;
};

/* How to write a tree. */
struct form {
    bool pretty;            /* one element a line, indented */
    bool raw_tail;          /* stop escaping at the first multi-byte character of a value */
    bool filter;            /* leave out attributes that differ between equal CIBs */
    enum spelling spelling;
};

static void grow(struct text *t, size_t length)
{
    size_t wanted = t->length + length + 1;
    size_t capacity = t->capacity > 0 ? t->capacity : 1024;

    while (capacity < wanted) {
        capacity *= 2;
    }
    t->data = g_realloc(t->data, capacity);
    t->capacity = capacity;
}

static inline void put(struct text *t, const char *bytes, size_t length)
{
    char *end;

    if (t->capacity - t->length <= length) {
        grow(t, length);
    }
    end = t->data + t->length;
    t->length += length;
    memcpy(end, bytes, length);
    end[length] = '\0';
}

static void puts_text(struct text *t, const char *text)
{
    put(t, text, strlen(text));
}

static void put_indent(struct text *t, const struct form *form, unsigned depth)
{
    static const char blanks[] = "                                ";

    for (size_t left = form->pretty ? 2 * (size_t)depth : 0; left > 0;) {
        size_t n = left < sizeof(blanks) - 1 ? left : sizeof(blanks) - 1;

        put(t, blanks, n);
        left -= n;
    }
}

static void put_newline(struct text *t, const struct form *form)
{
    if (form->pretty) {
        put(t, "\n", 1);
    }
}

/* Bytes of the UTF-8 character at p if it is a multi-byte one that XML has, else 0. libxml2 ends a text at a
 * surrogate, an overlong form, U+FFFE or U+FFFF. */
static size_t multibyte_length(const unsigned char *p)
{
    gunichar code = g_utf8_get_char_validated((const char *)p, -1);
    bool is_character = code >= 0x80 && code <= 0x10ffff && code != 0xfffe && code != 0xffff;

    return is_character ? (size_t)g_unichar_to_utf8(code, NULL) : 0;
}

static void put_octal(struct text *t, unsigned char byte)
{
    char octal[8];

    snprintf(octal, sizeof(octal), "\\%.3o", byte);
    puts_text(t, octal);
}

static const char *entity(unsigned char byte)
{
    switch (byte) {
        case '<':
            return "&lt;";
        case '>':
            return "&gt;";
        case '"':
            return "&quot;";
        case '\'':
            return "&apos;";
        case '&':
            return "&amp;";
        case '\t':
            return "    ";
        case '\n':
            return "\\n";
        case '\r':
            return "\\r";
        default:
            return NULL;
    }
}

/* Printable, and without an entity. */
static const bool as_it_is[256] = {
    [' ' ... '!'] = true, ['#' ... '%'] = true, ['(' ... ';'] = true, ['='] = true, ['?' ... '~'] = true,
};

static void put_reference(struct text *t, unsigned char byte)
{
    char reference[8];

    snprintf(reference, sizeof(reference), "&#x%.2X;", byte);
    puts_text(t, reference);
}

/* The control characters that XML can hold. */
static bool is_xml_control(unsigned char byte)
{
    return byte == '\t' || byte == '\n' || byte == '\r' || byte == 0x7f;
}

static void put_value_2_1_8(struct text *t, const char *value)
{
    for (const unsigned char *p = (const unsigned char *)value; *p != '\0'; p++) {
        if (as_it_is[*p] || *p == '\'' || *p >= 0x80) {
            put(t, (const char *)p, 1);
        } else if (*p < ' ' || *p == 0x7f) {
            put_reference(t, *p);
        } else {
            puts_text(t, entity(*p));
        }
    }
}

static void put_value(struct text *t, const struct form *form, const char *value)
{
    const unsigned char *p = (const unsigned char *)value;

    if (form->spelling == SPELLING_2_1_8) {
        put_value_2_1_8(t, value);
        return;
    }
    while (*p != '\0') {
        size_t plain = 0;

        while (as_it_is[p[plain]]) {
            plain++;
        }
        if (plain > 0) {
            put(t, (const char *)p, plain);
            p += plain;
            continue;
        }
        if (form->raw_tail && p[0] >= 0x80 && p[1] >= 0x80) {
            puts_text(t, (const char *)p);
            return;
        }
        if (!form->raw_tail && is_xml_control(*p)) {
            put_reference(t, *p++);
            continue;
        }
        size_t wide = form->raw_tail ? 0 : multibyte_length(p);
        const char *replacement = entity(*p);

        if (wide > 0) {
            put(t, (const char *)p, wide);
            p += wide;
            continue;
        }
        if (replacement != NULL) {
            puts_text(t, replacement);
        } else {
            put_octal(t, *p);
        }
        p++;
    }
}

char *xml_characters(const char *text)
{
    struct text t = {0};

    put(&t, "", 0);
    for (const unsigned char *p = (const unsigned char *)text; *p != '\0';) {
        size_t length = (*p >= ' ' && *p < 0x80) || is_xml_control(*p) ? 1 : multibyte_length(p);

        if (length > 0) {
            put(&t, (const char *)p, length);
            p += length;
        } else {
            put_octal(&t, *p++);
        }
    }
    return t.data;
}

static bool filtered(const char *name)
{
    static const char *const names[] = {"crm-debug-origin", "cib-last-written", "update-origin",
                                        "update-client", "update-user"};

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (name[0] == names[i][0] && name[1] == names[i][1] && strcmp(name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

static void put_attribute(struct text *t, const struct form *form, const char *name, const char *value)
{
    put(t, " ", 1);
    puts_text(t, name);
    put(t, "=\"", 2);
    put_value(t, form, value);
    put(t, "\"", 1);
}

static void put_attributes(struct text *t, const struct form *form, const xmlNode *node)
{
    for (const xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        const char *name = (const char *)attr->name;

        if (form->filter && filtered(name)) {
            continue;
        }
        put_attribute(t, form, name, xml_attr_value(attr));
    }
}

static void put_wrapped(struct text *t, const struct form *form, unsigned depth, const char *open,
                        const xmlChar *content, const char *close)
{
    put_indent(t, form, depth);
    puts_text(t, open);
    puts_text(t, content != NULL ? (const char *)content : "");
    puts_text(t, close);
    put_newline(t, form);
}

/* In the compact form any child, a text too, forces the long form of an element; in the pretty form texts are
 * not there. */
static bool has_children(const struct form *form, const xmlNode *node)
{
    const xmlNode *child = node->children;

    while (form->pretty && child != NULL && child->type == XML_TEXT_NODE) {
        child = child->next;
    }
    return child != NULL;
}

static void put_node(struct text *t, const struct form *form, unsigned depth, const xmlNode *node);

static void put_element(struct text *t, const struct form *form, unsigned depth, const xmlNode *node)
{
    put_indent(t, form, depth);
    put(t, "<", 1);
    puts_text(t, xml_name(node));
    put_attributes(t, form, node);
    if (!has_children(form, node)) {
        put(t, "/>", 2);
        put_newline(t, form);
        return;
    }
    put(t, ">", 1);
    put_newline(t, form);
    for (const xmlNode *child = node->children; child != NULL; child = child->next) {
        put_node(t, form, depth + 1, child);
    }
    put_indent(t, form, depth);
    put(t, "</", 2);
    puts_text(t, xml_name(node));
    put(t, ">", 1);
    put_newline(t, form);
}

static void put_node(struct text *t, const struct form *form, unsigned depth, const xmlNode *node)
{
    switch (node->type) {
        case XML_ELEMENT_NODE:
            put_element(t, form, depth, node);
            break;
        case XML_COMMENT_NODE:
            put_wrapped(t, form, depth, "<!--", node->content, "-->");
            break;
        case XML_CDATA_SECTION_NODE:
            put_wrapped(t, form, depth, "<![CDATA[", node->content, "]]>");
            break;
        case XML_PI_NODE:
            if (strcmp(xml_name(node), WRITTEN) == 0) {
                puts_text(t, (const char *)node->content);
            }
            break;
        default:
            break;
    }
}

static char *text_of(const xmlNode *node, const struct form *form)
{
    struct text t = {0};

    put(&t, "", 0);
    put_node(&t, form, 0, node);
    return t.data;
}

char *xml_text(const xmlNode *node)
{
    return text_of(node, &(struct form){0});
}

xmlNode *xml_copy_written(const xmlNode *node)
{
    xmlNode *copy, *written;
    struct text t = {0};

    if (node->children == NULL) {
        return xml_copy(node);
    }
    put(&t, "", 0);
    for (const xmlNode *child = node->children; child != NULL; child = child->next) {
        put_node(&t, &(struct form){0}, 0, child);
    }
    copy = xml_new(xml_name(node));
    xml_copy_attrs(copy, node);
    written = xmlNewDocPI(copy->doc, (const xmlChar *)WRITTEN, (const xmlChar *)t.data);
    if (written == NULL || written->content == NULL) {
        abort();
    }
    xmlAddChild(copy, written);
    free(t.data);
    return copy;
}

char *xml_text_pretty(const xmlNode *node)
{
    return text_of(node, &(struct form){.pretty = true});
}

char *xml_escape_value(const char *value)
{
    struct text t = {0};

    put(&t, "", 0);
    put_value(&t, &(struct form){0}, value);
    return t.data;
}

void xml_set_substituted(xmlNode *node, const char *name, const char *value)
{
    struct text t = {0};

    if (value == NULL) {
        return;
    }
    put(&t, "", 0);
    for (const char *p = value; *p != '\0'; p++) {
        if (is_xml_control(*p)) {
            puts_text(&t, *p == 0x7f ? "\\177" : entity(*p));
        } else {
            put(&t, p, 1);
        }
    }
    xml_set(node, name, t.data);
    g_free(t.data);
}

bool xml_substitutes_change_digest(const char *value)
{
    bool raw_tail = false;

    for (const unsigned char *p = (const unsigned char *)value; *p != '\0'; p++) {
        if (raw_tail && is_xml_control(*p)) {
            return true;
        }
        raw_tail = raw_tail || (p[0] >= 0x80 && p[1] >= 0x80);
    }
    return false;
}

static int compare_names(const void *a, const void *b)
{
    const xmlAttr *const *left = a, *const *right = b;

    return strcmp((const char *)(*left)->name, (const char *)(*right)->name);
}

/* Put the attributes of an element into ascending byte order of their names. */
static void sort_attributes(xmlNode *node)
{
    size_t n = 0;

    for (const xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        n++;
    }
    if (n < 2) {
        return;
    }
    xmlAttr **order = g_malloc0_n(n, sizeof(*order));
    size_t i = 0;

    for (xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        order[i++] = attr;
    }
    qsort(order, n, sizeof(*order), compare_names);
    for (i = 0; i < n; i++) {
        order[i]->prev = i > 0 ? order[i - 1] : NULL;
        order[i]->next = i + 1 < n ? order[i + 1] : NULL;
    }
    node->properties = order[0];
    free(order);
}

void xml_sort_attrs(xmlNode *node)
{
    sort_attributes(node);
    xml_foreach(child, node, NULL) {
        xml_sort_attrs(child);
    }
}

char *md5_hex(const void *data, size_t length)
{
    return g_compute_checksum_for_data(G_CHECKSUM_MD5, data, length);
}

/* Frees the text. */
static char *digest_of(struct text *t)
{
    char *hex = md5_hex(t->data, t->length);

    g_free(t->data);
    return hex;
}

char *xml_digest_v1(const xmlNode *node, bool sort, bool filter, enum spelling spelling)
{
    const struct form form = {.raw_tail = true, .filter = filter, .spelling = spelling};
    struct text t = {0};
    XML_AUTO xmlNode *sorted = NULL;

    if (sort) {
        sorted = xml_copy(node);
        xml_sort_attrs(sorted);
        node = sorted;
    }
    put(&t, " ", 1);
    put_node(&t, &form, 0, node);
    put(&t, "\n", 1);
    return digest_of(&t);
}

char *xml_digest_pairs(const char *element, const struct xml_pair *pairs, size_t n, enum spelling spelling)
{
    const struct form form = {.raw_tail = true, .spelling = spelling};
    struct text t = {0};

    put(&t, " <", 2);
    puts_text(&t, element);
    for (size_t i = 0; i < n; i++) {
        put_attribute(&t, &form, pairs[i].name, pairs[i].value);
    }
    put(&t, "/>\n", 3);
    return digest_of(&t);
}

char *xml_digest_v2(const xmlNode *node, bool filter, enum spelling spelling)
{
    char *text = text_of(node, &(struct form){.raw_tail = true, .filter = filter, .spelling = spelling});
    char *hex = md5_hex(text, strlen(text));

    free(text);
    return hex;
}

bool xml_value_spellings_differ(const char *value)
{
    const unsigned char *p = (const unsigned char *)value;
    struct text old = {0}, new = {0};
    bool differ;

    while (as_it_is[*p]) {
        p++;
    }
    if (*p == '\0') {
        return false;
    }
    put_value(&old, &(struct form){.raw_tail = true}, value);
    put_value_2_1_8(&new, value);
    differ = g_strcmp0(old.data, new.data) != 0;
    g_free(old.data);
    g_free(new.data);
    return differ;
}

bool xml_spellings_differ(const xmlNode *node)
{
    for (const xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        if (xml_value_spellings_differ(xml_attr_value(attr))) {
            return true;
        }
    }
    xml_foreach(child, node, NULL) {
        if (xml_spellings_differ(child)) {
            return true;
        }
    }
    return false;
}
