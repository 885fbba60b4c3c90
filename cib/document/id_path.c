/* XPath expressions that name one element, answered with the index by id (id_index.h). Pure.
 *
 * Controllers delete history entries with paths like
 *
 *     /cib/status/node_state[@uname='a']//lrm_resource[@id='b']/lrm_rsc_op[@id='c' and @call-id='4']
 *
 * for which libxml2 visits the node's whole history. Such steps are followed here as long as each leads to
 * at most one element. The rest of the path is left to libxml2. */
#include "cib/document/id_index.h"

#include <string.h>

#define MAX_TESTS 4

/* A part of the path. */
struct text {
    const char *start;
    size_t length;
};

/* /NAME or //NAME, perhaps with [@ATTRIBUTE='VALUE' and ...], or the same with "or". NAME may be a star. */
struct step {
    const xmlNode *from;
    bool descends, any_name;
    struct text name;
    struct {
        struct text name, value;
    } tests[MAX_TESTS];
    unsigned n_tests;
    bool any; /* one test is enough */
};

static bool skip(const char **rest, const char *word)
{
    bool there = g_str_has_prefix(*rest, word);

    *rest += there ? strlen(word) : 0;
    return there;
}

static bool read_name(const char **rest, struct text *name)
{
    *name = (struct text){*rest, strspn(*rest, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_-")};
    *rest += name->length;
    return g_ascii_isalpha(*name->start);
}

/* Only printable ASCII: what libxml2 makes of other bytes is its own matter. */
static bool read_value(const char **rest, struct text *value)
{
    char quote = **rest;

    if (quote != '\'' && quote != '"') {
        return false;
    }
    value->start = ++*rest;
    while (**rest != quote && g_ascii_isprint(**rest)) {
        ++*rest;
    }
    value->length = (size_t)(*rest - value->start);
    return skip(rest, quote == '"' ? "\"" : "'");
}

static bool read_step(const char **rest, struct step *step)
{
    step->descends = skip(rest, "//");
    if (!step->descends && !skip(rest, "/")) {
        return false;
    }
    step->any_name = skip(rest, "*");
    if (!step->any_name && !read_name(rest, &step->name)) {
        return false;
    }
    if (!skip(rest, "[")) {
        return true;
    }
    do {
        unsigned i = step->n_tests++;

        if (i == MAX_TESTS || !skip(rest, "@") || !read_name(rest, &step->tests[i].name) ||
            !skip(rest, "=") || !read_value(rest, &step->tests[i].value)) {
            return false;
        }
        step->any = step->any || (i == 0 && g_str_has_prefix(*rest, " or "));
    } while (skip(rest, step->any ? " or " : " and "));
    return skip(rest, "]");
}

static bool is_text(const struct text *text, const void *string)
{
    return strncmp(string, text->start, text->length) == 0 && ((const char *)string)[text->length] == '\0';
}

static bool has_attribute(const xmlNode *node, const struct text *name, const struct text *value)
{
    for (const xmlAttr *attr = node->properties; attr != NULL; attr = attr->next) {
        if (attr->ns == NULL && is_text(name, attr->name)) {
            return is_text(value, xml_attr_value(attr));
        }
    }
    return false;
}

static bool fits(const xmlNode *node, const void *arg)
{
    const struct step *step = arg;
    bool placed = step->descends ? tree_is_below(node, step->from) : node->parent == step->from;
    bool named = step->any_name || (node->ns == NULL && is_text(&step->name, node->name));

    if (!placed || !named) {
        return false;
    }
    for (unsigned i = 0; i < step->n_tests; i++) {
        if (has_attribute(node, &step->tests[i].name, &step->tests[i].value) == step->any) {
            return step->any;
        }
    }
    return !step->any;
}

static char *id_of(const struct step *step)
{
    for (unsigned i = 0; !step->any && i < step->n_tests; i++) {
        if (is_text(&step->tests[i].name, "id")) {
            return g_strndup(step->tests[i].value.start, step->tests[i].value.length);
        }
    }
    return NULL;
}

/* False: the step may lead to several elements. */
static bool follow(id_index_t *index, const xmlNode *root, const struct step *step, xmlNode **found)
{
    g_autofree char *id = id_of(step);

    if (id != NULL && !fits(root, step)) { /* the index lacks the root */
        return id_index_find(index, id, fits, step, found);
    }
    if (step->descends) {
        return false;
    }
    *found = NULL;
    xml_foreach(child, step->from, NULL) {
        if (!fits(child, step)) {
            continue;
        }
        if (*found != NULL) {
            return false;
        }
        *found = child;
    }
    return true;
}

/* Returns the rest of the path, from the first step that is not simple. *found NULL: nothing matches. */
static const char *follow_path(id_index_t *index, const xmlNode *root, const char *path, xmlNode **found)
{
    *found = (xmlNode *)root->doc;
    while (*path != '\0') {
        struct step step = {.from = *found};
        const char *rest = path;
        xmlNode *next = NULL;

        if (!read_step(&rest, &step) || strchr("/[", *rest) == NULL ||
            (step.from != NULL && !follow(index, root, &step, &next))) {
            break;
        }
        *found = next;
        path = rest;
    }
    return path;
}

/* NULL if that is no part of one path, or has an error. */
static xpath_result_t *evaluate_rest(xmlNode *root, xmlNode *from, const char *rest)
{
    g_autofree char *relative = g_strconcat(from != NULL ? "self::*" : "self::text()", rest, NULL);

    return strchr(rest, '|') == NULL ? xpath_eval(from != NULL ? from : root, relative, NULL) : NULL;
}

GPtrArray *id_index_xpath(id_index_t *index, xmlNode *root, const char *path, char **error)
{
    xmlNode *only = NULL;
    const char *rest = index != NULL ? follow_path(index, root, path, &only) : path;
    xpath_result_t *result;
    GPtrArray *matches;

    if (rest != path && *rest == '\0') {
        matches = g_ptr_array_new();
        if (only != NULL) {
            g_ptr_array_add(matches, only);
        }
        return matches;
    }
    result = rest != path ? evaluate_rest(root, only, rest) : NULL;
    /* As in Pacemaker, a relative path matches nothing. */
    result = result != NULL ? result : xpath_eval((xmlNode *)root->doc, path, error);
    if (result == NULL) {
        return NULL;
    }
    matches = g_ptr_array_sized_new((guint)xpath_count(result));
    for (size_t i = 0; i < xpath_count(result); i++) {
        g_ptr_array_add(matches, xpath_get(result, i));
    }
    xpath_free(result);
    return matches;
}

GPtrArray *id_index_xpath_unordered(id_index_t *index, xmlNode *root, const char *path, char **error)
{
    struct step step = {.from = (xmlNode *)root->doc};
    const char *rest = path;
    bool is_one_step = read_step(&rest, &step) && *rest == '\0';
    g_autofree char *id = is_one_step && !fits(root, &step) ? id_of(&step) : NULL;
    const GPtrArray *same;

    if (id == NULL || !id_index_all(index, id, &same)) {
        return id_index_xpath(index, root, path, error);
    }
    GPtrArray *matches = g_ptr_array_new();

    for (guint i = 0; same != NULL && i < same->len; i++) {
        if (fits(same->pdata[i], &step)) {
            g_ptr_array_add(matches, same->pdata[i]);
        }
    }
    return matches;
}
