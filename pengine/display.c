/* A cluster's state as the status displays show it (display.h). */
#include "pengine/display.h"

/* A decision costs more than the status, so it is made only for such a node. */
static bool may_be_abandoned(const pe_node *n)
{
    bool looks_down = !n->online && !n->unclean && !n->was_fenced;

    return pe_is_remote(n) && n->in_use && looks_down;
}

pe_sched *pe_unpack_for_display(const struct pe_input *input)
{
    pe_sched *s = pe_unpack(input), *decided = NULL;

    for (uint32_t i = 0; i < s->nodes.n; i++) {
        pe_node *n = s->nodes.v[i];

        if (!s->stonith_enabled || !may_be_abandoned(n)) {
            continue;
        }
        if (decided == NULL) {
            decided = pe_schedule(&(struct pe_input){.cib = input->cib, .now = input->now});
        }
        n->unclean = pe_node_by_name(decided, n->name)->unclean;
    }
    pe_free(decided);
    return s;
}
