/* XPath expressions that name one element, answered with the index by id (id_index.h). Pure.
 *
 * Controllers delete history entries with paths like
 *
 *     /cib/status/node_state[@uname='a']//lrm_resource[@id='b']/lrm_rsc_op[@id='c' and @call-id='4']
 *
 * for which libxml2 visits the node's whole history. Such steps are followed here as long as each leads to
 * at most one element. Everything else is left to libxml2. */
#include "cib/document/id_index.h"

#include <string.h>

#define MAX_TESTS 4

/* A part of the path. */
struct text {
    const char *start;
    size_t length;
};

/* /NAME or //NAME, perhaps with [@ATTRIBUTE='VALUE' and ...]. */
struct step {
    const xmlNode *from;
    bool descends;
    struct text name;
    struct {
        struct text name, value;
    } tests[MAX_TESTS];
    unsigned n_tests;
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
    if (!(step->descends || skip(rest, "/")) || !read_name(rest, &step->name)) {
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
    } while (skip(rest, " and "));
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
    bool all = placed && node->ns == NULL && is_text(&step->name, node->name);

    for (unsigned i = 0; all && i < step->n_tests; i++) {
        all = has_attribute(node, &step->tests[i].name, &step->tests[i].value);
    }
    return all;
}

static char *id_of(const struct step *step)
{
    for (unsigned i = 0; i < step->n_tests; i++) {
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

/* False: it is no simple path. *found NULL: nothing matches. */
static bool follow_path(id_index_t *index, const xmlNode *root, const char *path, xmlNode **found)
{
    *found = (xmlNode *)root->doc;
    do {
        struct step step = {.from = *found};

        if (!read_step(&path, &step) || (step.from != NULL && !follow(index, root, &step, found))) {
            return false;
        }
    } while (*path != '\0');
    return true;
}

GPtrArray *id_index_xpath(id_index_t *index, xmlNode *root, const char *path, char **error)
{
    xpath_result_t *result;
    GPtrArray *matches;
    xmlNode *only;

    if (index != NULL && follow_path(index, root, path, &only)) {
        matches = g_ptr_array_new();
        if (only != NULL) {
            g_ptr_array_add(matches, only);
        }
        return matches;
    }
    result = xpath_eval(root, path, error);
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
