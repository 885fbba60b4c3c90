/* Which cluster node holds the connection of each remote node (controller.md §5.13). */
#include "pacemaker/crmd/remote/remote_private.h"

#define HOSTS_MAX 10000u
/* A host is noticed to be lost some time after it has ended. An executor that started in between is a new
 * one, although nobody saw the old one end. */
#define NOTICE_S 20

struct remote_host {
    uint32_t pid;  /* of the controller that has reported its own connection; 0: a DC has told of it */
    unsigned life; /* of that peer */
    char name[];
};

/* host NULL: it is not known. reporter: the host's peer, if the news comes from it. */
static void set_host(struct crmd *c, const char *node, const char *host, const peer_t *reporter)
{
    if (node == NULL) {
        return;
    }
    g_hash_table_remove(c->connections->hosts, node);
    if (host == NULL || g_hash_table_size(c->connections->hosts) >= HOSTS_MAX) {
        return;
    }
    size_t size = strlen(host) + 1;
    struct remote_host *entry = g_malloc(sizeof *entry + size);

    entry->pid = reporter != NULL ? reporter->pid : 0;
    entry->life = reporter != NULL ? reporter->life : 0;
    memcpy(entry->name, host, size);
    g_hash_table_insert(c->connections->hosts, g_strdup(node), entry);
}

void remote_hosts_learn(struct crmd *c, const xmlNode *msg)
{
    const char *task = xml_get(msg, "crm_task");

    if (same_text(task, "remote_state")) {
        const char *host = xml_get_true(msg, "in_ccm") ? xml_get(msg, "connection_host") : NULL;

        set_host(c, xml_id(msg), host, host != NULL ? peers_find(c->peers, 0, host) : NULL);
    } else if (same_text(task, "join_ack_nack") && xml_get_true(msg, "join_ack_nack") &&
               !same_name(xml_get(msg, "src"), c->name)) {
        g_hash_table_remove_all(c->connections->hosts); /* it may have missed messages while it was away */
        xml_foreach(node, xml_first(msg, "nodes"), "node") {
            set_host(c, xml_id(node), xml_get(node, "connection_host"), NULL);
        }
    }
}

void remote_hosts_add_to_welcome(struct crmd *c, xmlNode *ack)
{
    GList *names = g_list_sort(g_hash_table_get_keys(c->connections->hosts), (GCompareFunc)strcmp);
    xmlNode *nodes = names != NULL ? xml_add(ack, "nodes") : NULL;

    for (const GList *item = names; item != NULL; item = item->next) {
        const struct remote_host *host = g_hash_table_lookup(c->connections->hosts, item->data);
        xmlNode *node = xml_add(nodes, "node");

        xml_set(node, "id", item->data);
        xml_set(node, "state", "member");
        xml_set(node, "connection_host", host->name);
    }
    g_list_free(names);
}

const char *remote_host_of(const struct crmd *c, const char *node)
{
    const struct remote_host *entry = g_hash_table_lookup(c->connections->hosts, node);

    return entry != NULL ? entry->name : NULL;
}

bool remote_is_reported_up(const struct crmd *c, const char *node)
{
    const struct remote_host *entry = g_hash_table_lookup(c->connections->hosts, node);
    const peer_t *host = entry != NULL ? peers_find(c->peers, 0, entry->name) : NULL;

    return host != NULL && peer_active(host) && entry->pid != 0 && entry->pid == host->pid &&
           entry->life == host->life;
}

bool remote_outlived_host(struct crmd *c, const char *node, long long uptime_s)
{
    const struct remote_host *entry = g_hash_table_lookup(c->connections->hosts, node);
    const peer_t *host = entry != NULL ? peers_find(c->peers, 0, entry->name) : NULL;

    if (host == NULL || host->state != PEER_LOST || host->when_lost <= 0) {
        return false;
    }
    long long lost_for_s = c->ops.wall(c->arg) - host->when_lost;

    return lost_for_s >= 0 && uptime_s >= lost_for_s + NOTICE_S;
}
