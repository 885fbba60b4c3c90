/* When the DC writes the option dc-version (controller.md §3.3).
 *
 * A new value raises the epoch. If a node that has missed a change writes one while it is alone, its copy of
 * the CIB catches up with the newer one and can replace it. Stamps prevent that, but only between nodes
 * that keep them; an upstream DC also overwrites any value but its own. So a value is replaced only when
 * every node of the cluster has reported that it keeps one, with the lineage of its changes. */
#include "pacemaker/crmd/membership/membership_private.h"

#define KEEPS_LINEAGE "keeps-lineage"

void dc_version_introduce(xmlNode *confirmation)
{
    xml_set(confirmation, KEEPS_LINEAGE, "true");
}

void dc_version_node_joined(struct crmd *c, const char *name, const xmlNode *confirmation)
{
    if (xml_get_true(confirmation, KEEPS_LINEAGE)) {
        g_hash_table_add(c->members->with_lineage, g_strdup(name));
    } else {
        g_hash_table_remove(c->members->with_lineage, name);
    }
}

void dc_version_takeover(struct crmd *c)
{
    g_hash_table_remove_all(c->members->with_lineage);
    if (same_text(option_text(c, "dc-version"), "none")) {
        cib_set_option(c, "dc-version", c->settings.dc_version, NULL);
    }
}

struct census {
    GHashTable *with_lineage;
    unsigned others;
};

static void count_node(peer_t *peer, void *arg)
{
    struct census *census = arg;
    bool belongs = peer->configured || peer->state == PEER_MEMBER;

    if (belongs && (peer->name == NULL || !g_hash_table_contains(census->with_lineage, peer->name))) {
        census->others++;
    }
}

void dc_version_join_done(struct crmd *c)
{
    struct census census = {c->members->with_lineage, 0};

    peers_foreach(c->peers, count_node, &census);
    if (census.others == 0 && !same_text(option_text(c, "dc-version"), c->settings.dc_version)) {
        cib_set_option(c, "dc-version", c->settings.dc_version, NULL);
    }
}
