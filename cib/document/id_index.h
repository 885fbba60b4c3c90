/* The elements of a CIB by id, kept from one operation to the next. Pure.
 *
 * A node's history has an element for each resource, and each result changes one of them. With the index a
 * change finds its place without a walk along the others. It never changes a result: where it cannot tell,
 * the caller searches the tree. The edits of track.h keep it up to date; after any other edit that adds or
 * removes elements, call id_index_forget(). Replacing the whole document needs no call. */
#ifndef CIB_ID_INDEX_H
#define CIB_ID_INDEX_H

#include <glib.h>
#include "lib/common/xml/xml.h"

typedef struct id_index id_index_t;

id_index_t *id_index_new(void);
void id_index_free(id_index_t *index);

/* From now on the index is that of this document. It is filled when it is first asked. Returns index, which
 * may be NULL. */
id_index_t *id_index_use(id_index_t *index, xmlNode *root);
/* Whatever index the node's document has is outdated. */
void id_index_forget(const xmlNode *node);

/* The functions below take NULL for the index, too. */

/* The element has got its first id. */
void id_index_named(id_index_t *index, xmlNode *node);
/* The node, with all below it, was appended to its parent; it is about to be removed. */
void id_index_added(id_index_t *index, xmlNode *node);
void id_index_removing(id_index_t *index, xmlNode *node);

/* The elements with that id, the root excepted, in any order; NULL for none. False: there is no index or
 * id. */
bool id_index_all(id_index_t *index, const char *id, const GPtrArray **all);
/* Looks among the elements with that id, the root excepted, for those that fit. True: *found is the only one,
 * or NULL when there is none. False: there are several, or no index or id; the caller has to search. */
typedef bool (*id_index_fits_fn)(const xmlNode *node, const void *arg);
bool id_index_find(id_index_t *index, const char *id, id_index_fits_fn fits, const void *arg,
                   xmlNode **found);

/* The number of elements and comments before the node. With an index, its time depends on those after it. */
int id_index_position(id_index_t *index, const xmlNode *node);

/* Whether the node is a child, grandchild, ... of the other. */
bool tree_is_below(const xmlNode *node, const xmlNode *ancestor);

/* The elements that xpath_get() gives for the expression, NULLs included. NULL for an invalid expression,
 * with *error as from xpath_eval(). The index, which may be NULL, answers simple paths (id_path.c). */
GPtrArray *id_index_xpath(id_index_t *index, xmlNode *root, const char *path, char **error);
/* The same in any order. The index then also answers //NAME[@id=...] where several elements match. */
GPtrArray *id_index_xpath_unordered(id_index_t *index, xmlNode *root, const char *path, char **error);

#endif
