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

    c->ops.attr_update(c->arg, node, peers_find_remote(c->peers, node) != NULL, &attr, 1);
    g_free(now);
    if (c->ops.attr_pending(c->arg)) {
        c->attrd_is_needed = true;
        fsa_timer_run(c, CRMD_TIMER_ATTRD);
        (void)quit_without_attrd(c);
    }
}
