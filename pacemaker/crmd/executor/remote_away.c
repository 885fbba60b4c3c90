/* Remote nodes that have left in order (doc/remote-nodes.md). Nothing in the CIB changes when one is back, so
 * somebody has to knock: the host that had its connection, and the DC in case that host is gone. An executor
 * stops listening when it asks to be shut down, so one that listens is a new one. */
#include "pacemaker/crmd/executor/executor_private.h"

#define KNOCK_MS 5000u

struct address {
    char *server;
    int port;
};

struct remotes_away {
    GHashTable *own;    /* node -> struct address; this node had their connections */
    GHashTable *in_cib; /* the same for all that the DC's last input showed as shutting down */
    unsigned timer;
};

static void address_free(gpointer data)
{
    g_free(((struct address *)data)->server);
    g_free(data);
}

struct remotes_away *remotes_away_new(void)
{
    struct remotes_away *away = g_new(struct remotes_away, 1);

    *away = (struct remotes_away){name_table(address_free), name_table(address_free), 0};
    return away;
}

void remotes_away_free(struct crmd *c, struct remotes_away *away)
{
    if (away->timer != 0) {
        c->ops.timer_stop(c->arg, away->timer);
    }
    g_hash_table_destroy(away->own);
    g_hash_table_destroy(away->in_cib);
    g_free(away);
}

static void knock_later(struct crmd *c)
{
    struct remotes_away *away = c->lrm->away;

    if (away->timer == 0 && g_hash_table_size(away->own) + g_hash_table_size(away->in_cib) > 0) {
        away->timer = dynamic_timer(c);
        c->ops.timer_start(c->arg, away->timer, KNOCK_MS);
    }
}

static void add(struct crmd *c, GHashTable *table, const char *node, const char *server, int port)
{
    struct address *address = g_new(struct address, 1);

    *address = (struct address){g_strdup(text_or(server, node)), port};
    g_hash_table_replace(table, g_strdup(node), address);
    knock_later(c);
}

void remote_await(struct crmd *c, const char *node, const char *server, int port)
{
    add(c, c->lrm->away->own, node, server, port);
}

void remote_await_no_more(struct crmd *c, const char *node)
{
    g_hash_table_remove(c->lrm->away->own, node);
    g_hash_table_remove(c->lrm->away->in_cib, node);
}

/* The first value in the sets of that element; rules do not count. */
static const char *value_in(const xmlNode *parent, const char *name)
{
    xml_foreach(set, parent, "instance_attributes") {
        const xmlNode *pair = xml_find(set, "nvpair", "name", name);

        if (pair != NULL) {
            return xml_get(pair, "value");
        }
    }
    return NULL;
}

static const xmlNode *connection_of(const xmlNode *resources, const char *node)
{
    const xmlNode *found = xml_find(resources, "primitive", "id", node);

    xml_foreach(group, found == NULL ? resources : NULL, "group") {
        found = found != NULL ? found : xml_find(group, "primitive", "id", node);
    }
    return found;
}

void remote_review_away(struct crmd *c, const xmlNode *cib)
{
    const xmlNode *resources = xml_first(xml_first(cib, "configuration"), "resources");

    g_hash_table_remove_all(c->lrm->away->in_cib);
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        if (!xml_get_true(state, "remote_node") ||
            int_parse(value_in(xml_first(state, "transient_attributes"), "shutdown"), 0) == 0) {
            continue;
        }
        const xmlNode *connection = connection_of(resources, xml_id(state));

        if (connection != NULL) {
            add(c, c->lrm->away->in_cib, xml_id(state),
                text_or(value_in(connection, "addr"), value_in(connection, "server")),
                (int)int_parse(value_in(connection, "port"), 0));
        }
    }
}

static void knock(gpointer node, gpointer value, gpointer data)
{
    struct crmd *c = data;
    const struct address *address = value;

    c->ops.remote_knock(c->arg, node, address->server, address->port);
}

/* The configuration is newer than the last start, so its address counts. */
static void knock_unless_in_cib(gpointer node, gpointer value, gpointer data)
{
    if (!g_hash_table_contains(((struct crmd *)data)->lrm->away->in_cib, node)) {
        knock(node, value, data);
    }
}

bool remote_away_timer(struct crmd *c, unsigned id)
{
    struct remotes_away *away = c->lrm->away;

    if (id != away->timer) {
        return false;
    }
    away->timer = 0;
    if (!crmd_has(c, F_THE_DC)) {
        g_hash_table_remove_all(away->in_cib);
    }
    g_hash_table_foreach(away->in_cib, knock, c);
    g_hash_table_foreach(away->own, knock_unless_in_cib, c);
    knock_later(c);
    return true;
}

/* Its shutdown is over: the scheduler decides whether and where to connect. */
void crmd_remote_listens(crmd_t *c, const char *node)
{
    struct crmd_attr leaving = {"shutdown", "0"};

    if (c->stopped || !(g_hash_table_contains(c->lrm->away->own, node) ||
                        g_hash_table_contains(c->lrm->away->in_cib, node))) {
        return;
    }
    if (c->ops.attr_update(c->arg, node, true, &leaving, 1) >= 0) {
        log_notice("Pacemaker Remote node %s can be reached again", node);
        remote_await_no_more(c, node);
    }
}
