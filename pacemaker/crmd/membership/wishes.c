/* A node's wish to leave, which the DC records as its attribute "shutdown" (controller.md §6.2). */
#include "pacemaker/crmd/membership/membership_private.h"

void wishes_renew(struct crmd *c)
{
    c->members->wishes_from = c->ops.wall(c->arg) + 1;
}

/* The attribute manager still has the wish of a controller that was lost, and would not write the same time
 * again for the next one. */
void update_attr_shutdown(struct crmd *c, const char *node)
{
    char *now = g_strdup_printf("%lld", MAX(c->ops.wall(c->arg), c->members->wishes_from));
    struct crmd_attr attr = {"shutdown", now};

    if (c->ops.attr_update(c->arg, node, peers_find_remote(c->peers, node) != NULL, &attr, 1) < 0) {
        g_hash_table_add(c->members->wishes, g_strdup(node)); /* until it is back */
    }
    g_free(now);
}

void repeat_wishes(struct crmd *c)
{
    GHashTable *wishes = c->members->wishes;
    GHashTableIter iter;
    gpointer node;

    c->members->wishes = name_table(NULL);
    g_hash_table_iter_init(&iter, wishes);
    while (crmd_has(c, F_THE_DC) && g_hash_table_iter_next(&iter, &node, NULL)) {
        update_attr_shutdown(c, node);
    }
    g_hash_table_destroy(wishes);
}
