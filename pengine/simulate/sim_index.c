/* Index of resource histories by list and id, and of nodes by name (sim_index.h). */
#include "pengine/simulate/sim_index.h"

#include <glib.h>

#include "lib/common/xml/xml.h"

struct list {
    GHashTable *ids;                /* id, in the CIB -> struct sim_found */
    bool duplicates;
};

struct sim_index {
    GHashTable *lists;              /* lrm_resources -> struct list */
    GHashTable *nodes;              /* the section nodes or status -> uname -> element */
};

static void free_list(void *arg)
{
    struct list *l = arg;

    g_hash_table_destroy(l->ids);
    g_free(l);
}

struct sim_index *sim_index_new(void)
{
    struct sim_index *index = g_new(struct sim_index, 1);

    index->lists = g_hash_table_new_full(g_direct_hash, g_direct_equal, NULL, free_list);
    index->nodes = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_hash_table_unref);
    return index;
}

void sim_index_free(struct sim_index *index)
{
    g_hash_table_destroy(index->lists);
    g_hash_table_destroy(index->nodes);
    g_free(index);
}

static void add(struct list *l, xmlNode *rsc)
{
    const char *id = xml_id(rsc);
    struct sim_found *found;

    if (id == NULL) {
        return;
    }
    found = g_hash_table_lookup(l->ids, id);
    if (found == NULL) {
        found = g_new0(struct sim_found, 1);
        found->first = rsc;
        g_hash_table_insert(l->ids, (char *)id, found);
    }
    found->n++;
    l->duplicates = l->duplicates || found->n > 1;
}

static struct list *read_list(struct sim_index *index, xmlNode *list)
{
    struct list *l = g_hash_table_lookup(index->lists, list);

    if (l == NULL) {
        l = g_new0(struct list, 1);
        l->ids = g_hash_table_new_full(g_str_hash, g_str_equal, NULL, g_free);
        xml_foreach(rsc, list, "lrm_resource") {
            add(l, rsc);
        }
        g_hash_table_insert(index->lists, list, l);
    }
    return l;
}

const struct sim_found *sim_index_find(struct sim_index *index, xmlNode *list, const char *id)
{
    return g_hash_table_lookup(read_list(index, list)->ids, id);
}

bool sim_index_has_duplicates(struct sim_index *index, xmlNode *list)
{
    return read_list(index, list)->duplicates;
}

void sim_index_added(struct sim_index *index, xmlNode *list, xmlNode *rsc)
{
    struct list *l = g_hash_table_lookup(index->lists, list);

    if (l != NULL) {
        add(l, rsc);
    }
}

xmlNode *sim_index_node(struct sim_index *index, xmlNode *parent, const char *element, const char *uname)
{
    GHashTable *names = g_hash_table_lookup(index->nodes, parent);

    if (names == NULL) {
        names = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        g_hash_table_insert(index->nodes, parent, names);
        xml_foreach(node, parent, element) {
            sim_index_node_added(index, node);
        }
    }
    return g_hash_table_lookup(names, uname);
}

void sim_index_node_added(struct sim_index *index, xmlNode *node)
{
    GHashTable *names = g_hash_table_lookup(index->nodes, node->parent);
    const char *uname = xml_get(node, "uname");

    if (names != NULL && uname != NULL && !g_hash_table_contains(names, uname)) {
        g_hash_table_insert(names, g_strdup(uname), node);
    }
}

void sim_index_forget(struct sim_index *index)
{
    g_hash_table_remove_all(index->lists);
}
