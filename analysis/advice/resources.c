/* What several subjects need to know about resources. */
#include "analysis/advice/parts.h"

#include <stdlib.h>

static void collect(struct adviser *a, pe_rsc *r)
{
    if (r == NULL || r->orphan) {
        return;
    }
    if (r->variant == PE_BUNDLE) {
        collect(a, r->bundle->child);
    } else if (r->variant == PE_PRIMITIVE) {
        if (r->class != NULL && r->type != NULL && r->ops != NULL && !pe_is_guest_conn(r)) {
            g_ptr_array_add(a->primitives, r);
        }
    } else {
        for (uint32_t i = 0; i < r->children.n && (i == 0 || r->variant == PE_GROUP); i++) {
            collect(a, r->children.v[i]);
        }
    }
}

static void collect_histories(struct adviser *a)
{
    g_autoptr(GHashTable) by_id = g_hash_table_new(g_str_hash, g_str_equal);

    for (guint i = 0; i < a->primitives->len; i++) {
        pe_rsc *r = g_ptr_array_index(a->primitives, i);

        g_hash_table_insert(by_id, (void *)configured_id(r), r);
    }
    for (uint32_t i = 0; i < a->s->nodes.n; i++) {
        const pe_node *n = a->s->nodes.v[i];

        xml_foreach(xml, xml_first(xml_first(n->state, "lrm"), "lrm_resources"), "lrm_resource") {
            const char *id = xml_id(xml) != NULL ? pe_base_name(a->s, xml_id(xml)) : "";
            struct history history = {g_hash_table_lookup(by_id, id), n, xml};

            if (history.rsc != NULL && same_text(xml_get(xml, "type"), history.rsc->type)) {
                g_array_append_val(a->histories, history);
            }
        }
    }
}

void collect_primitives(struct adviser *a)
{
    for (uint32_t i = 0; i < a->s->resources.n; i++) {
        collect(a, a->s->resources.v[i]);
    }
    collect_histories(a);
}

const char *configured_id(const pe_rsc *r)
{
    return xml_id(r->xml) != NULL ? xml_id(r->xml) : r->id;
}

const char *agent_of(struct adviser *a, const pe_rsc *r)
{
    return r->provider != NULL ? words(a, "%s:%s:%s", r->class, r->provider, r->type)
                               : words(a, "%s:%s", r->class, r->type);
}

const xmlNode *metadata_of(struct adviser *a, const pe_rsc *r)
{
    /* The metadata of other classes is made up, and a bundle has its agent in the container. */
    bool has_own = (same_text(r->class, "ocf") || r->fencedev) && !r->is_conn && !pe_bundled(r);
    void *metadata = NULL;

    if (!has_own || a->host->metadata == NULL) {
        return NULL;
    }
    const char *agent = agent_of(a, r);

    if (!g_hash_table_lookup_extended(a->metadata, agent, NULL, &metadata)) {
        char *text = a->host->metadata(a->host->arg, r);

        /* Most agents begin with a document type, which the parser refuses. */
        metadata = xml_parse(text != NULL ? strstr(text, "<resource-agent") : NULL, NULL);
        free(text);
        g_hash_table_insert(a->metadata, (void *)agent, metadata);
    }
    return metadata;
}

bool is_storage(const pe_rsc *r)
{
    static const char *const agents[] = {"Filesystem", "LVM", "LVM-activate", "Raid1", "mdraid", "ZFS", NULL};

    if (r->variant == PE_PRIMITIVE) {
        return same_text(r->class, "ocf") && r->type != NULL && g_strv_contains(agents, r->type);
    }
    for (uint32_t i = 0; i < r->children.n; i++) {
        if (!is_storage(r->children.v[i])) {
            return false;
        }
    }
    return r->children.n > 0;
}

bool may_run_on(const struct adviser *a, const pe_rsc *r, const pe_node *n)
{
    bool wanted = a->s->symmetric && !pe_outer(r)->exclusive && !r->exclusive;

    for (; r != NULL; r = r->parent) {
        for (uint32_t i = 0; i < r->locations.n; i++) {
            const pe_location *location = r->locations.v[i];

            for (uint32_t k = 0; location->role != ROLE_PROMOTED && k < location->n_nodes; k++) {
                if (location->nodes[k].node == n && location->nodes[k].score <= -SCORE_INF) {
                    return false;
                }
                wanted = wanted || (location->nodes[k].node == n && location->nodes[k].score >= 0);
            }
        }
    }
    return wanted;
}
