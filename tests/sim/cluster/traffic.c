/* The messages between peers that a start takes. Every node receives each of them, whoever it is for, so a
 * number that grows with the square of the nodes makes the work of the cluster grow with the cube. */
#include "tests/sim/cluster/cluster.h"

#include <stdio.h>

#define STAGGER_MS 1500u

struct count {
    uint64_t messages, bytes;
};

static GTree *kinds; /* name -> struct count; NULL: nothing is counted */

/* Of 32 nodes. When they start one after the other, each has to greet each later one: 16 for each node. */
static const struct limit {
    const char *kinds; /* whose names begin so */
    unsigned per_node;
} limits[] = {
    {"attrd", 20},         {"fenced", 20},    {"controld hello", 20},
    {"controld join", 10}, {"controld", 100}, {"based", 120},
};
static struct count totals[G_N_ELEMENTS(limits)];

static const char *task_of(const xmlNode *msg)
{
    static const char *const names[] = {"crm_task", "cib_op", "st_op", "task"};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (xml_get(msg, names[i]) != NULL) {
            return xml_get(msg, names[i]);
        }
    }
    return (const char *)msg->name;
}

static char *kind_of(const struct daemon *d, const xmlNode *msg)
{
    const char *section = xml_get(msg, "cib_section");
    bool reply = xml_get(msg, "cib_isreplyto") != NULL && xml_get(msg, "cib_update") == NULL;

    if (section != NULL && section[0] == '/') {
        section = "(XPath)";
    }
    return g_strdup_printf("%s %s %s", part_name((int)d->part), task_of(msg),
                           reply             ? "(reply)"
                           : section != NULL ? section
                                             : "");
}

static void add(struct count *count, size_t bytes)
{
    count->messages++;
    count->bytes += bytes;
}

void traffic_count(const struct daemon *d, const xmlNode *msg, size_t bytes)
{
    if (kinds == NULL) {
        return;
    }
    g_autofree char *kind = kind_of(d, msg);

    if (g_tree_lookup(kinds, kind) == NULL) {
        g_tree_insert(kinds, g_strdup(kind), g_new0(struct count, 1));
    }
    add(g_tree_lookup(kinds, kind), bytes);
    for (size_t i = 0; i < G_N_ELEMENTS(limits); i++) {
        if (g_str_has_prefix(kind, limits[i].kinds)) {
            add(&totals[i], bytes);
        }
    }
    note(d->host, "sends %s, %zu bytes", kind, bytes);
}

static gboolean print_kind(gpointer kind, gpointer data, gpointer unused)
{
    const struct count *count = data;

    printf("# %-40s %6llu messages %7llu kB\n", (const char *)kind, (unsigned long long)count->messages,
           (unsigned long long)count->bytes / 1000);
    return FALSE;
}

static int compare_kinds(gconstpointer a, gconstpointer b, gpointer unused)
{
    return strcmp(a, b);
}

bool traffic_of_start(struct world *c, bool staggered)
{
    c->plan = (struct plan){.singles = 2, .no_quorum_policy = "stop"};
    c->plan.stagger_ms = staggered ? STAGGER_MS : 0;
    kinds = g_tree_new_full(compare_kinds, NULL, g_free, g_free);
    cluster_start(c);
    g_tree_foreach(kinds, print_kind, NULL);
    g_tree_destroy(kinds);
    kinds = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(limits) && c->n == HOSTS_MAX && !c->sim->failed; i++) {
        if (totals[i].messages > (uint64_t)limits[i].per_node * c->n) {
            cluster_fail(c, NULL, "%llu messages of the kind \"%s\" are more than %u for each node",
                         (unsigned long long)totals[i].messages, limits[i].kinds, limits[i].per_node);
        }
    }
    return !c->sim->failed;
}
