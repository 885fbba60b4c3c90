/* Parsing XML text, with limits on foreign input, and evaluating XPath (xml.h). */
#include "config.h"

#include <glib.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <libxml/SAX2.h>
#include <libxml/parser.h>
#include <libxml/xpath.h>
#include "lib/common/log.h"
#include "lib/common/xml/xml.h"
#include "lib/common/xml/xml_error.h"
#include "lib/common/xml/xml_substitutes.h"

/* libxml2 refuses to go further than 10 MB into a text, unless it is told that this is huge. */
#define HUGE_FROM 9000000u

/* Hand an error text to the caller if it asked for one. */
static void report(char **error, int line, const char *message)
{
    if (error != NULL) {
        *error = line > 0 ? g_strdup_printf("line %d: %s", line, message) : g_strdup(message);
    }
}

static bool too_deep(const xmlNode *root)
{
    const xmlNode *node = root;
    unsigned depth = 1;

    while (node != NULL) {
        if (node->type == XML_ELEMENT_NODE && node->children != NULL) {
            node = node->children;
            if (++depth > XML_MAX_DEPTH) {
                return true;
            }
            continue;
        }
        while (node != root && node->next == NULL) {
            node = node->parent;
            depth--;
        }
        node = node == root ? NULL : node->next;
    }
    return false;
}

/* Why a parsed document cannot be used; NULL = it can. No DTD is loaded, so a declaration that only names one
 * does no harm, unless the text refers to its entities. */
static const char *objection(const xmlDoc *doc, const xmlError *last)
{
    const xmlNode *root = xmlDocGetRootElement(doc);

    if (root == NULL) {
        return "no root element";
    }
    if (doc->intSubset != NULL && (doc->intSubset->children != NULL || last != NULL)) {
        return "a document type declaration must not define anything";
    }
    return too_deep(root) ? "elements are nested too deeply" : NULL;
}

/* Where the first element with too many attributes begins, or NULL. libxml2 compares each with all others. */
static const char *crowded_element(const char *text, size_t length)
{
    const char *end = text + length, *tag = memchr(text, '<', length), *next;

    for (; tag != NULL; tag = next) {
        next = memchr(tag + 1, '<', (size_t)(end - tag - 1));       /* no value has one */
        const char *stop = next != NULL ? next : end;
        bool may_be = stop - tag > XML_MAX_ATTRIBUTES && tag[1] != '!' && tag[1] != '?';
        unsigned count = 0;

        for (const char *at = tag; may_be && at != NULL && at < stop && *at != '>';) {
            if (*at == '"' || *at == '\'') {
                at = memchr(at + 1, *at, (size_t)(stop - at - 1));
                count++;
            }
            at = at != NULL ? at + 1 : NULL;
        }
        if (count > XML_MAX_ATTRIBUTES) {
            return tag;
        }
    }
    return NULL;
}

static int line_of(const char *text, const char *place)
{
    int line = 1;

    for (; text < place; text++) {
        line += *text == '\n';
    }
    return line;
}

/* XML_PARSE_HUGE also lifts the limits on entities and on the depth, so the parser ends where they would. */
static void stop_at_type(void *ctxt, const xmlChar *name, const xmlChar *public_id, const xmlChar *system_id)
{
    xmlSAX2InternalSubset(ctxt, name, public_id, system_id);
    xmlStopParser(ctxt);
}

/* What the callbacks keep while one text is parsed. */
struct progress {
    unsigned depth;
    int error_code, error_line; /* of the first error: the later ones follow from it */
};

static unsigned *depth_of(xmlParserCtxt *ctxt)
{
    return &((struct progress *)ctxt->_private)->depth;
}

static void note_error(void *ctxt, xml_error_t *error)
{
    struct progress *progress = ((xmlParserCtxt *)ctxt)->_private;

    if (progress->error_code == XML_ERR_OK && error->level == XML_ERR_FATAL) {
        progress->error_code = error->code;
        progress->error_line = error->line;
    }
}

/* libxml2's own messages quote the text at the error, which may be the middle of a password. */
static const char *error_words(int code)
{
    switch (code) {
    case XML_ERR_DOCUMENT_EMPTY: return "the text does not begin with an element";
    case XML_ERR_DOCUMENT_END: return "there is more text after the last element";
    case XML_ERR_TAG_NOT_FINISHED: return "the text ends inside an element";
    case XML_ERR_TAG_NAME_MISMATCH: return "a closing tag does not match the open element";
    case XML_ERR_GT_REQUIRED: return "a tag does not end with '>'";
    case XML_ERR_LT_IN_ATTRIBUTE: return "a value lacks its closing quote, or has '<' in the place of '&lt;'";
    case XML_ERR_ATTRIBUTE_NOT_STARTED:
    case XML_ERR_ATTRIBUTE_NOT_FINISHED:
    case XML_ERR_ATTRIBUTE_WITHOUT_VALUE: return "an attribute has no value in quotes";
    case XML_ERR_ATTRIBUTE_REDEFINED: return "an element has the same attribute twice";
    case XML_ERR_ENTITYREF_SEMICOL_MISSING:
    case XML_ERR_UNDECLARED_ENTITY: return "'&' must be written as '&amp;'";
    case XML_ERR_NAME_REQUIRED: return "a name is missing after '<' or '&', or inside a tag";
    case XML_ERR_INVALID_CHAR:
    case XML_ERR_INVALID_ENCODING: return "a character is not UTF-8, or not allowed in XML";
    case XML_ERR_INTERNAL_ERROR:
    case XML_ERR_NO_MEMORY: return "it exceeds a limit of the parser";
    default: return "not well-formed";
    }
}

static void leave_element(void *ctxt, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri)
{
    xmlSAX2EndElementNs(ctxt, name, prefix, uri);
    --*depth_of(ctxt);
}

static void stop_at_depth(void *ctxt, const xmlChar *name, const xmlChar *prefix, const xmlChar *uri,
                          int n_spaces, const xmlChar **spaces, int n_attributes, int n_defaulted,
                          const xmlChar **attributes)
{
    xmlSAX2StartElementNs(ctxt, name, prefix, uri, n_spaces, spaces, n_attributes, n_defaulted, attributes);
    if (++*depth_of(ctxt) > XML_MAX_DEPTH) {
        xmlStopParser(ctxt);
    }
}

/* What the parser has read until it gave up must not pass for a repaired text. */
static bool gave_up(const xmlParserCtxt *ctxt, const xmlError *last)
{
    int code = last != NULL ? last->code : XML_ERR_OK;

    return ctxt->errNo == XML_ERR_USER_STOP || code == XML_ERR_INTERNAL_ERROR || code == XML_ERR_NO_MEMORY;
}

/* After a byte that is not UTF-8, libxml2 takes the rest for Latin-1 and loses nothing. Where it stops
 * instead, its last error is about the elements that are still open. */
static bool is_about_encoding(const xmlError *last)
{
    return last->code == XML_ERR_INVALID_CHAR || last->code == XML_ERR_INVALID_ENCODING;
}

static xmlNode *read_document(const char *text, size_t length, int options, bool *is_cut, char **error)
{
    xmlParserCtxt *ctxt = xmlNewParserCtxt();
    struct progress progress = {0};

    if (ctxt == NULL) {
        abort();
    }
    ctxt->_private = &progress;
    ctxt->sax->serror = note_error;
    if (length >= HUGE_FROM) {
        options |= XML_PARSE_HUGE;
        ctxt->sax->internalSubset = stop_at_type;
        ctxt->sax->startElementNs = stop_at_depth;
        ctxt->sax->endElementNs = leave_element;
    }
    xmlDoc *doc = xmlCtxtReadMemory(ctxt, text, (int)length, NULL, NULL,
                                    options | XML_PARSE_COMPACT | XML_PARSE_NOBLANKS | XML_PARSE_NONET |
                                        XML_PARSE_NOWARNING);
    const xmlError *last = xmlCtxtGetLastError(ctxt);
    const char *problem = doc != NULL ? objection(doc, last) : "not well-formed";

    if (problem == NULL && gave_up(ctxt, last)) {
        problem = "it exceeds a limit of the parser";
    }
    if (problem != NULL && progress.error_code != XML_ERR_OK) {
        report(error, progress.error_line, error_words(progress.error_code));
    } else if (problem != NULL) {
        report(error, last != NULL ? last->line : 0, problem);
    } else if (last != NULL && last->level >= XML_ERR_ERROR) {
        /* libxml2's message may quote a secret */
        log_warn("Repaired XML text that is not well-formed (error %d of libxml2 at line %d): a part of it "
                 "may be missing",
                 last->code, last->line);
    }
    if (is_cut != NULL) {
        *is_cut = last != NULL && last->level >= XML_ERR_ERROR && !is_about_encoding(last);
    }
    xmlFreeParserCtxt(ctxt);
    if (problem != NULL) {
        xmlFreeDoc(doc);
        return NULL;
    }
    return xmlDocGetRootElement(doc);
}

static xmlNode *parse(const char *text, size_t length, int options, bool *is_cut, char **error)
{
    if (error != NULL) {
        *error = NULL;
    }
    if (text == NULL || length == 0) {
        report(error, 0, "no text");
        return NULL;
    }
    if (length > XML_MAX_BYTES) {
        report(error, 0, "text is too long");
        return NULL;
    }
    const char *crowded = crowded_element(text, length);

    if (crowded != NULL) {
        report(error, line_of(text, crowded),
               "an element has more than " G_STRINGIFY(XML_MAX_ATTRIBUTES) " attributes");
        return NULL;
    }
    return read_document(text, length, options, is_cut, error);
}

/* Upstream sends an agent's bytes as they are. Those at which libxml2 stops must not cost the rest of the
 * message. */
xmlNode *xml_parse(const char *text, char **error)
{
    bool is_cut = false;
    xmlNode *root = parse(text, text != NULL ? strlen(text) : 0, XML_PARSE_RECOVER, &is_cut, error);
    g_autofree char *mended = is_cut ? xml_characters(text) : NULL;
    xmlNode *whole = mended != NULL && strcmp(mended, text) != 0
                         ? parse(mended, strlen(mended), XML_PARSE_RECOVER, NULL, NULL)
                         : NULL;

    if (whole == NULL) {
        return root;
    }
    xml_free(root);
    if (error != NULL) {
        g_clear_pointer(error, g_free);
    }
    return whole;
}

xmlNode *xml_parse_strict(const char *text, size_t length, char **error)
{
    return parse(text, length, 0, NULL, error);
}

static bool is_xml_char(char c)
{
    return (unsigned char)c >= 0x20 || c == '\t' || c == '\n' || c == '\r';
}

/* The text without control characters, to be freed; NULL: it has none. */
static char *without_control_characters(const char *text)
{
    size_t length = 0, dropped = 0;
    char *result = g_malloc(strlen(text) + 1);

    for (; *text != '\0'; text++) {
        if (is_xml_char(*text)) {
            result[length++] = *text;
        } else {
            dropped++;
        }
    }
    result[length] = '\0';
    if (dropped == 0) {
        free(result);
        return NULL;
    }
    log_warn("Left out %zu characters that XML does not have", dropped);
    return result;
}

xmlNode *xml_parse_input(const char *text, char **error)
{
    xmlNode *root = parse(text, text != NULL ? strlen(text) : 0, 0, NULL, error);
    char *clean = root == NULL && text != NULL ? without_control_characters(text) : NULL;

    if (clean != NULL) {
        if (error != NULL) {
            free(*error);
        }
        root = parse(clean, strlen(clean), 0, NULL, error);
        free(clean);
    }
    if (root != NULL) {
        xml_strip_text(root);
    }
    return root;
}

void xml_strip_text(xmlNode *node)
{
    xmlNode *child = node->children;

    while (child != NULL) {
        xmlNode *next = child->next;

        if (child->type == XML_TEXT_NODE) {
            xmlUnlinkNode(child);
            xmlFreeNode(child);
        } else if (child->type == XML_ELEMENT_NODE) {
            xml_strip_text(child);
        }
        child = next;
    }
}

struct xpath_result {
    xmlXPathContext *context;
    xmlXPathObject *object;
};

static void ignore_error(void *data, xml_error_t *error)
{
    (void)data;
    (void)error;
}

xpath_result_t *xpath_eval(xmlNode *node, const char *path, char **error)
{
    xmlXPathContext *context = xmlXPathNewContext(node->doc);
    xpath_result_t *result = g_malloc0(sizeof(*result));

    if (error != NULL) {
        *error = NULL;
    }
    if (context == NULL) {
        abort();
    }
    context->node = node->type == XML_DOCUMENT_NODE ? NULL : node; /* then a relative path matches nothing */
    context->error = ignore_error;
    result->context = context;
    result->object = xmlXPathEvalExpression((const xmlChar *)path, context);
    if (result->object == NULL) {
        const char *message = context->lastError.message;

        report(error, 0, message != NULL ? message : "invalid XPath expression");
        xpath_free(result);
        return NULL;
    }
    return result;
}

size_t xpath_count(const xpath_result_t *r)
{
    if (r == NULL || r->object->type != XPATH_NODESET || r->object->nodesetval == NULL) {
        return 0;
    }
    return (size_t)r->object->nodesetval->nodeNr;
}

xmlNode *xpath_get(const xpath_result_t *r, size_t i)
{
    if (i >= xpath_count(r)) {
        return NULL;
    }
    xmlNode *node = r->object->nodesetval->nodeTab[i];

    /* the expression selected an attribute, text or comment: the element it is in; the document: its root */
    if (node != NULL && node->type != XML_ELEMENT_NODE && node->type != XML_DOCUMENT_NODE) {
        node = node->parent;
    }
    if (node != NULL && node->type == XML_DOCUMENT_NODE) {
        node = xmlDocGetRootElement((xmlDoc *)node);
    }
    return node != NULL && node->type == XML_ELEMENT_NODE ? node : NULL;
}

void xpath_free(xpath_result_t *r)
{
    if (r == NULL) {
        return;
    }
    xmlXPathFreeObject(r->object);
    xmlXPathFreeContext(r->context);
    free(r);
}
