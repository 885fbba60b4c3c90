/* A change can rename a group or clone, or give a primitive another parent. The cluster knows a primitive by
 * its own id, and leaves it running. So a service is compared with what its primitives were, wherever they
 * stood. */
#include "analysis/play/parts.h"

#include "pengine/primitives.h"

struct lineage {
    GStringChunk *texts;
    GHashTable *former, *later; /* id of a configured primitive -> its top-level resource */
    GHashTable *heirs;          /* id of a primitive that changes its service -> id of the later one */
    GHashTable *regrouped;      /* ids of the services that gain or lose such a primitive */
};

const char *primitive_id(const pe_rsc *r)
{
    return text_or(xml_id(r->xml), r->id);
}

static GHashTable *tops_by_primitive(const pe_sched *s)
{
    GHashTable *tops = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GPtrArray) primitives = g_ptr_array_new();

    for (uint32_t i = 0; i < s->resources.n; i++) {
        g_ptr_array_set_size(primitives, 0);
        pe_add_primitives(s->resources.v[i]->orphan ? NULL : s->resources.v[i], primitives);
        for (guint k = 0; k < primitives->len; k++) {
            g_hash_table_insert(tops, (gpointer)primitive_id(primitives->pdata[k]), s->resources.v[i]);
        }
    }
    return tops;
}

static void hand_over(lineage_t *l, const char *primitive, const pe_rsc *from, const char *to)
{
    g_hash_table_insert(l->heirs, (gpointer)primitive, (gpointer)keep_in(l->texts, to));
    g_hash_table_add(l->regrouped, (gpointer)from->id);
    g_hash_table_add(l->regrouped, (gpointer)keep_in(l->texts, to));
}

lineage_t *lineage_new(const struct play_setup *setup, const pe_sched *end)
{
    lineage_t *l = g_new(lineage_t, 1);
    GHashTableIter iter;
    gpointer id, value;

    *l = (lineage_t){setup->texts, tops_by_primitive(setup->present), tops_by_primitive(end),
                     g_hash_table_new(g_str_hash, g_str_equal), g_hash_table_new(g_str_hash, g_str_equal)};
    for (g_hash_table_iter_init(&iter, l->former); g_hash_table_iter_next(&iter, &id, &value);) {
        const pe_rsc *former = value, *later = g_hash_table_lookup(l->later, id);

        if (later != NULL && !same_text(later->id, former->id)) {
            hand_over(l, id, former, later->id);
        }
    }
    /* What is deleted from a group that lives on under another name stands for itself. */
    for (g_hash_table_iter_init(&iter, l->former); g_hash_table_iter_next(&iter, &id, &value);) {
        const pe_rsc *former = value;

        if (is_regrouped(l, former->id) && former->variant != PE_BUNDLE && is_removed(l, id) &&
            pe_rsc_by_id(end, former->id) == NULL) {
            hand_over(l, id, former, id);
        }
    }
    return l;
}

void lineage_free(lineage_t *l)
{
    g_hash_table_unref(l->former);
    g_hash_table_unref(l->later);
    g_hash_table_unref(l->heirs);
    g_hash_table_unref(l->regrouped);
    g_free(l);
}

bool is_regrouped(const lineage_t *l, const char *service)
{
    return g_hash_table_contains(l->regrouped, service);
}

bool is_added(const lineage_t *l, const char *primitive)
{
    return !g_hash_table_contains(l->former, primitive) && g_hash_table_contains(l->later, primitive);
}

bool is_removed(const lineage_t *l, const char *primitive)
{
    return g_hash_table_contains(l->former, primitive) && !g_hash_table_contains(l->later, primitive);
}

const char *heir_of(const lineage_t *l, const char *primitive, const char *service)
{
    return text_or(g_hash_table_lookup(l->heirs, primitive), service);
}

struct inheritance {
    const lineage_t *lineage;
    const char *service;
};

static bool is_inherited(const pe_rsc *r, const void *arg)
{
    const struct inheritance *by = arg;

    return same_text(heir_of(by->lineage, primitive_id(r), pe_outer(r)->id), by->service);
}

struct places inherited_places(const lineage_t *l, const pe_sched *s, const char *service)
{
    if (is_regrouped(l, service)) {
        return lasting_places(l->texts,
                              places_of_primitives(s, is_inherited, &(struct inheritance){l, service}));
    }
    const pe_rsc *r = pe_rsc_by_id(s, service);

    return r != NULL ? lasting_places(l->texts, places_of(r, s))
                     : (struct places){.v = g_array_new(FALSE, FALSE, sizeof(struct place))};
}
