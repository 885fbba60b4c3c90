/* Formatted output of the tools: construction, envelope, info and errors (output.h). */
#include "config.h"
#include "config_defaults.h"

#include "lib/common/output/output.h"
#include <errno.h>
#include <glib.h>
#include <libxml/HTMLtree.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "lib/identity/identity.h"
#include "lib/identity/written.h"
#include "lib/common/daemon/daemon.h"
#include "lib/common/output/output_private.h"
#include "lib/common/output/output_style.h"
#include "lib/common/output/terminal.h"
#include "lib/common/xml/xml.h"
#include "lib/common/xml/xml_substitutes.h"

#define XML_API_VERSION "2.38"

#if DEFAULT_CONCURRENT_FENCING
#define FENCING_FEATURE "default-concurrent-fencing "
#else
#define FENCING_FEATURE ""
#endif
#if DEFAULT_RESOURCE_STICKINESS
#define STICKINESS_FEATURE "default-resource-stickiness "
#else
#define STICKINESS_FEATURE ""
#endif
#if DEFAULT_SBD_SYNC
#define SBD_FEATURE "default-sbd-sync "
#else
#define SBD_FEATURE ""
#endif
#define BUILD_FEATURES \
    "agent-manpages cibsecrets corosync-ge-2 " FENCING_FEATURE STICKINESS_FEATURE SBD_FEATURE \
    "generated-manpages lha monotonic nagios ncurses remote systemd"

/* argv as one line: words with blanks in single quotes. */
static char *request_text(char **argv)
{
    GString *text = g_string_new(NULL);

    for (; argv != NULL && *argv != NULL; argv++) {
        if (text->len > 0) {
            g_string_append_c(text, ' ');
        }
        if (strchr(*argv, ' ') == NULL) {
            g_string_append(text, *argv);
            continue;
        }
        g_string_append_c(text, '\'');
        for (const char *c = *argv; *c != '\0'; c++) {
            if (*c == '\'') {
                g_string_append_c(text, '\\');
            }
            g_string_append_c(text, *c);
        }
        g_string_append_c(text, '\'');
    }
    return g_string_free(text, FALSE);
}

static void start_document(output_t *out)
{
    struct output_private *p = out->priv;

    if (out->kind == OUTPUT_XML) {
        p->root = xml_new("pacemaker-result");
        xml_set(p->root, "api-version", XML_API_VERSION);
        xml_set(p->root, "request", p->request);
        p->current = p->root;
    } else if (out->kind == OUTPUT_HTML) {
        p->root = xml_new("html");
        xml_set(p->root, "lang", "en");
        p->current = xml_add(p->root, "body");
    }
}

static bool listed(const char *allowed, const char *format)
{
    char **names = g_strsplit(allowed, ",", -1);
    bool found = g_strv_contains((const char *const *)names, format);

    g_strfreev(names);
    return found;
}

output_t *output_new(const char *format, const char *allowed, const char *file, char **argv, int *rc)
{
    static const char *const kinds[] = {"text", "xml", "html", "none"};
    FILE *dest = stdout;
    int kind = 0;

    if (format == NULL) {
        format = "text";
    }
    while (kind < 4 && strcmp(kinds[kind], format) != 0) {
        kind++;
    }
    if (kind == 4 || (kind != OUTPUT_NONE && allowed != NULL && !listed(allowed, format))) {
        *rc = PCMK_RC_UNKNOWN_FORMAT;
        return NULL;
    }
    if (file != NULL && strcmp(file, "-") != 0) {
        dest = fopen(file, "we");
        if (dest == NULL) {
            *rc = -errno;
            return NULL;
        }
        dest = terminal_guarded(dest);
    }
    output_t *out = g_new0(output_t, 1);

    *rc = 0;
    out->kind = (enum output_kind)kind;
    out->dest = dest;
    out->priv = g_new0(struct output_private, 1);
    out->priv->file = dest != stdout ? g_strdup(file) : NULL;
    out->priv->request = request_text(argv);
    out->priv->errors = g_ptr_array_new_with_free_func(g_free);
    start_document(out);
    setenv("OCF_OUTPUT_FORMAT", format, 1);
    return out;
}

/* ---- finishing ---- */

/* Appends the value's first character, which is not ASCII, as a reference; a byte that is not UTF-8 counts
 * as Latin-1. Returns the rest of the value. */
static const char *add_reference(xmlAttr *attr, const char *value)
{
    gunichar code = g_utf8_get_char_validated(value, -1);
    bool valid = code <= 0x10ffff && code != 0xfffe && code != 0xffff;
    char name[16];

    snprintf(name, sizeof(name), "#x%X", valid ? code : (unsigned char)*value);
    xmlAddChild((xmlNode *)attr, xmlNewCharRef(attr->doc, BAD_CAST name));
    return valid ? g_utf8_next_char(value) : value + 1;
}

/* libxml2 2.9 writes what is not ASCII in an attribute as character references; 2.15 copies the bytes, even
 * those that are not UTF-8. With the references in the tree, the output is the same with both. */
static void use_references(xmlNode *node)
{
    for (xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        xmlNode *text = attr->children;

        if (text == NULL || text->next != NULL || text->type != XML_TEXT_NODE || text->content == NULL
            || g_str_is_ascii((const char *)text->content)) {
            continue;
        }
        xmlUnlinkNode(text);
        for (const char *rest = (const char *)text->content; *rest != '\0';) {
            int plain = 0;

            while (rest[plain] != '\0' && (unsigned char)rest[plain] < 0x80) {
                plain++;
            }
            xmlAddChild((xmlNode *)attr, xmlNewDocTextLen(attr->doc, BAD_CAST rest, plain));
            rest = rest[plain] != '\0' ? add_reference(attr, rest + plain) : rest + plain;
        }
        xmlFreeNode(text);
    }
    xml_foreach(child, node, NULL) {
        use_references(child);
    }
}

/* Whether it has a control character that XML does not allow, not even as a reference. */
static bool has_control(const xmlNode *text)
{
    for (const xmlChar *p = text != NULL ? text->content : NULL; p != NULL && *p != '\0'; p++) {
        if (*p < ' ' && strchr("\t\n\r", *p) == NULL) {
            return true;
        }
    }
    return false;
}

/* libxml2 copies any byte of a text, such as an agent's output, so that nobody could parse the result. */
static void use_characters(xmlNode *parent)
{
    for (xmlAttr *attr = parent->properties; attr != NULL; attr = attr->next) {
        if (has_control(attr->children)) { /* use_references() deals with all other bytes */
            g_autofree char *text = xml_characters((const char *)attr->children->content);

            xmlNodeSetContent(attr->children, BAD_CAST text);
        }
    }
    for (xmlNode *node = parent->children; node != NULL; node = node->next) {
        if (node->type == XML_ELEMENT_NODE) {
            use_characters(node);
        } else if (node->content != NULL) {
            g_autofree char *text = xml_characters((const char *)node->content);

            if (strcmp(text, (const char *)node->content) != 0) {
                xmlNodeSetContent(node, BAD_CAST text);
            }
        }
    }
}

/* libxml2's own serialiser: another escaping than the one of messages and the CIB. */
static void dump(output_t *out)
{
    xmlBuffer *buffer = xmlBufferCreate();

    use_characters(out->priv->root);
    use_references(out->priv->root);
    xmlNodeDump(buffer, out->priv->root->doc, out->priv->root, 0, 1);
    fprintf(out->dest, "%s\n", (const char *)xmlBufferContent(buffer));
    xmlBufferFree(buffer);
}

/* In HTML's own form: no self-closing elements, line breaks only where they do not show. */
static void dump_html(output_t *out)
{
    xmlOutputBuffer *buffer = xmlOutputBufferCreateFile(out->dest, NULL);

    if (buffer == NULL) {
        abort();
    }
    htmlNodeDumpFormatOutput(buffer, out->priv->root->doc, out->priv->root, NULL, 1);
    xmlOutputBufferClose(buffer);
    fputc('\n', out->dest);
}

static void add_text(xmlNode *node, const char *text)
{
    xmlAddChild(node, xmlNewDocText(node->doc, (const xmlChar *)text));
}

/* crm_mon's older root; which one is wanted is known only after construction. */
static void make_legacy(xmlNode *root)
{
    xmlNodeSetName(root, (const xmlChar *)"crm_mon");
    xml_unset(root, "api-version");
    xml_unset(root, "request");
    xml_set(root, "version", PACEMAKER_VERSION);
}

static void add_status(output_t *out, crm_exit_t status)
{
    struct output_private *p = out->priv;
    xmlNode *node = xml_add(p->root, "status");

    xml_set_int(node, "code", (int)status);
    xml_set(node, "message", crm_exit_str(status));
    if (p->errors->len > 0) {
        xmlNode *errors = xml_add(node, "errors");

        for (guint i = 0; i < p->errors->len; i++) {
            add_text(xml_add(errors, "error"), p->errors->pdata[i]);
        }
    }
}

static void finish_html(output_t *out, crm_exit_t status)
{
    struct output_private *p = out->priv;
    xmlNode *body = xml_first(p->root, "body");
    xmlNode *head = xml_add(p->root, "head");
    xmlNode *viewport;

    xmlUnlinkNode(head);
    xmlAddPrevSibling(body, head);
    add_text(xml_add(head, "title"), out->html_title != NULL ? out->html_title : p->request);
    xml_set(xml_add(head, "meta"), "charset", "utf-8");
    viewport = xml_add(head, "meta");
    xml_set(viewport, "name", "viewport");
    xml_set(viewport, "content", "width=device-width, initial-scale=1");
    if (out->html_refresh > 0) {
        xmlNode *meta = xml_add(head, "meta");

        xml_set(meta, "http-equiv", "refresh");
        xml_set_int(meta, "content", out->html_refresh);
    }
    add_text(xml_add(head, "style"), output_style);
    if (out->html_stylesheet != NULL) {
        xmlNode *link = xml_add(head, "link");

        xml_set(link, "rel", "stylesheet");
        xml_set(link, "href", out->html_stylesheet);
    }
    if (p->errors->len > 0) {
        add_text(xml_add(body, "h2"), "Errors");

        xmlNode *list = xml_add(body, "ul");

        for (guint i = 0; i < p->errors->len; i++) {
            add_text(xml_add(list, "li"), p->errors->pdata[i]);
        }
    }
    if (out->html_cgi) {
        fputs("Content-Type: text/html\n\n", out->dest);
    }
    fputs("<!DOCTYPE html>\n", out->dest);
    dump_html(out);
}

void output_finish(output_t *out, crm_exit_t status, bool print)
{
    while (out->priv->depth > 0) {
        out_list_end(out);
    }
    if (out->kind == OUTPUT_XML && print) {
        if (out->legacy_xml) {
            make_legacy(out->priv->root);
        } else {
            add_status(out, status);
        }
        dump(out);
    } else if (out->kind == OUTPUT_HTML && print) {
        finish_html(out, status);
    }
    fflush(out->dest);
}

static void clear_document(output_t *out)
{
    xml_free(out->priv->root);
    out->priv->root = out->priv->current = NULL;
    g_ptr_array_set_size(out->priv->errors, 0);
    while (out->priv->depth > 0) {
        out->priv->depth--;
        g_free(out->priv->lists[out->priv->depth].noun);
        g_free(out->priv->lists[out->priv->depth].nouns);
    }
}

void output_free(output_t *out)
{
    if (out == NULL) {
        return;
    }
    clear_document(out);
    if (out->dest != stdout) {
        written_close(out->dest, out->priv->file);
        g_free(out->priv->file);
    }
    g_ptr_array_free(out->priv->errors, TRUE);
    g_free(out->priv->lists);
    g_free(out->priv->request);
    g_free(out->priv);
    g_free(out);
}

/* ---- single messages ---- */

bool out_info(output_t *out, const char *fmt, ...)
{
    va_list args;

    if (out->kind != OUTPUT_TEXT || out->quiet) {
        return false;
    }
    va_start(args, fmt);
    vfprintf(out->dest, fmt, args);
    va_end(args);
    fputc('\n', out->dest);
    return true;
}

static void put_error(output_t *out, char *text)
{
    if (out->kind == OUTPUT_TEXT || out->legacy_xml) {
        fprintf(stderr, "%s\n", text);
    } else if (out->kind == OUTPUT_XML || out->kind == OUTPUT_HTML) {
        g_ptr_array_add(out->priv->errors, text);
        return;
    }
    g_free(text);
}

void out_err(output_t *out, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    char *text = g_strdup_vprintf(fmt, args);
    va_end(args);
    put_error(out, text);
}

void out_tool_err(output_t *out, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    char *text = g_strdup_vprintf(fmt, args);
    va_end(args);
    put_error(out, g_strdup_printf("%s: %s", program_name(), text));
    out->tool_errors++;
    g_free(text);
}

void out_err_more(output_t *out, const char *fmt, ...)
{
    GPtrArray *errors = out->priv->errors;
    char *text, *last;
    va_list args;

    va_start(args, fmt);
    text = g_strdup_vprintf(fmt, args);
    va_end(args);
    if (errors->len > 0) {
        last = g_ptr_array_index(errors, errors->len - 1);
        g_ptr_array_index(errors, errors->len - 1) = g_strdup_printf("%s\n%s", last, text);
        g_free(last);
        g_free(text);
    } else {
        put_error(out, text);
    }
}

void out_spacer(output_t *out)
{
    if (out->kind == OUTPUT_TEXT) {
        fputc('\n', out->dest);
    }
}

void out_indented(output_t *out, const char *fmt, ...)
{
    va_list args;

    if (out->kind != OUTPUT_TEXT) {
        return;
    }
    if (out->fancy) {
        fprintf(out->dest, "%*s", 2 * (int)out->priv->depth, "");
    }
    va_start(args, fmt);
    vfprintf(out->dest, fmt, args);
    va_end(args);
}

/* ---- xml and html elements ---- */

static xmlNode *add_element(output_t *out, const char *name, va_list args)
{
    xmlNode *node = xml_add(out->priv->current, name);

    for (const char *attr = va_arg(args, const char *); attr != NULL; attr = va_arg(args, const char *)) {
        xml_set(node, attr, va_arg(args, const char *));
    }
    return node;
}

xmlNode *out_xml(output_t *out, const char *name, ...)
{
    va_list args;

    if (out->kind != OUTPUT_XML) {
        return NULL;
    }
    va_start(args, name);
    xmlNode *node = add_element(out, name, args);
    va_end(args);
    return node;
}

xmlNode *out_xml_push(output_t *out, const char *name, ...)
{
    va_list args;

    if (out->kind != OUTPUT_XML) {
        return NULL;
    }
    va_start(args, name);
    out->priv->current = add_element(out, name, args);
    va_end(args);
    return out->priv->current;
}

void out_xml_pop(output_t *out)
{
    if (out->kind == OUTPUT_XML && out->priv->current != out->priv->root) {
        out->priv->current = out->priv->current->parent;
    }
}

xmlNode *out_xml_parent(output_t *out)
{
    return out->priv->current;
}

void out_xml_copy(output_t *out, const xmlNode *node)
{
    if (out->kind == OUTPUT_XML) {
        xml_add_copy(out->priv->current, node);
    }
}

xmlNode *out_html(output_t *out, const char *name, const char *id, const char *css_class, const char *text)
{
    if (out->kind != OUTPUT_HTML) {
        return NULL;
    }
    xmlNode *node = xml_add(out->priv->current, name);

    xml_set(node, "id", id);
    xml_set(node, "class", css_class);
    if (text != NULL) {
        add_text(node, text);
    }
    return node;
}

void out_xml_block(output_t *out, const char *name, const char *block)
{
    if (out->kind == OUTPUT_TEXT) {
        out_indented(out, "%s", block);
    } else if (out->kind == OUTPUT_XML) {
        xmlNode *node = xml_add(out->priv->current, name);

        xmlAddChild(node, xmlNewCDataBlock(node->doc, (const xmlChar *)block, (int)strlen(block)));
    } else if (out->kind == OUTPUT_HTML) {
        out_html(out, "pre", NULL, NULL, block);
    }
}

static void subprocess_xml(output_t *out, int status, const char *out_text, const char *err_text)
{
    const char *texts[][2] = {{"stdout", out_text}, {"stderr", err_text}};
    xmlNode *command = xml_add(out->priv->current, "command");

    xml_set_int(command, "code", status);
    for (size_t i = 0; i < 2; i++) {
        if (texts[i][1] != NULL && texts[i][1][0] != '\0') {
            xmlNode *node = xml_add(command, "output");

            xml_set(node, "source", texts[i][0]);
            add_text(node, texts[i][1]);
        }
    }
}

void out_subprocess(output_t *out, int status, const char *out_text, const char *err_text)
{
    if (out->kind == OUTPUT_XML) {
        subprocess_xml(out, status, out_text, err_text);
    } else if (out->kind == OUTPUT_TEXT) {
        if (out_text != NULL && out_text[0] != '\0') {
            fprintf(out->dest, "%s\n", out_text);
        }
        if (err_text != NULL && err_text[0] != '\0') {
            fprintf(out->dest, "%s\n", err_text);
        }
    } else if (out->kind == OUTPUT_HTML) {
        out_html(out, "pre", NULL, NULL, out_text);
        out_html(out, "pre", NULL, NULL, err_text);
    }
}

static void features_xml(output_t *out)
{
    char **features = g_strsplit(BUILD_FEATURES, " ", -1);

    out_xml_push(out, "pacemakerd", "version", PACEMAKER_VERSION, "build", quorate_build, "feature_set",
                 OWN_FEATURE_SET, NULL);
    out_xml_push(out, "features", NULL);
    for (char **feature = features; *feature != NULL; feature++) {
        add_text(out_xml(out, "feature", NULL), *feature);
    }
    out_xml_pop(out);
    out_xml_pop(out);
    g_strfreev(features);
}

/* ocf_local_nodename() of resource-agents takes the second word of each line with "Pacemaker " in it, and
 * chooses between `crm_node -n` and `uname -n` by the result. Upstream's text gives "2.1.5 by". So does this
 * one, so that agents use the same name for a node on both stacks. */
void version_print(FILE *to)
{
    fprintf(to, "Pacemaker %s\n%s, independently of the Pacemaker project\n", PACEMAKER_VERSION,
            quorate_version_line);
}

void out_features_line(output_t *out)
{
    fprintf(out->dest, "Pacemaker %s (Build: %s): %s\n", PACEMAKER_VERSION, quorate_build, BUILD_FEATURES);
}

void out_version(output_t *out, bool extended)
{
    static const char author[] = "the Quorate authors";

    if (out->kind == OUTPUT_XML && extended) {
        features_xml(out);
    } else if (out->kind == OUTPUT_XML) {
        out_xml(out, "version", "program", "Pacemaker", "version", PACEMAKER_VERSION, "author", author,
                "build", quorate_build, "features", BUILD_FEATURES, NULL);
    } else if (out->kind == OUTPUT_TEXT && extended) {
        fprintf(out->dest, "Pacemaker %s (Build: %s)\n Supporting v%s: %s\n", PACEMAKER_VERSION,
                quorate_build, OWN_FEATURE_SET, BUILD_FEATURES);
    } else if (out->kind == OUTPUT_TEXT) {
        version_print(out->dest);
    } else if (out->kind == OUTPUT_HTML) {
        out_html(out, "div", NULL, NULL, "Program: Pacemaker");
        out_html(out, "div", NULL, NULL, "Version: " PACEMAKER_VERSION);
        out_html(out, "div", NULL, NULL, quorate_version_line);
    }
}
