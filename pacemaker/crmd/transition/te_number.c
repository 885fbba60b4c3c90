/* Numbers of transitions. They go on when another node becomes the DC or the scheduler starts anew, so that
 * the histories of all nodes tell what was asked for first (lib/common/transition_key.h). */
#include "pacemaker/crmd/transition/transition_private.h"

#include "lib/common/transition_key.h"

/* What the DC before us asked for last may be recorded only later. */
#define GAP 10
/* A number that no cluster reaches, though a damaged history may show it. */
#define LIMIT 900000000

void te_number_pass(struct crmd *c, int transition, bool own)
{
    if (transition <= LIMIT) {
        c->te->next_transition = MAX(c->te->next_transition, transition + (own ? 1 : GAP));
    }
}

static void pass_key(struct crmd *c, const char *text)
{
    struct transition_key key;

    if (transition_key_parse(text, &key) && transition_uuid_is_marked(key.uuid)) {
        te_number_pass(c, key.transition, transition_key_is_from(&key, c->te->uuid));
    }
}

void te_number_read(struct crmd *c, const xmlNode *cib)
{
    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        xml_foreach(resource, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            xml_foreach(op, resource, "lrm_rsc_op") {
                pass_key(c, xml_get(op, "transition-key"));
            }
        }
    }
}

void te_number_graph(struct crmd *c, struct te_graph *graph)
{
    graph->id = MAX(graph->id, c->te->next_transition);
    c->te->next_transition = graph->id + 1;
}
