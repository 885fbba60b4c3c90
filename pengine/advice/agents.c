/* Agents and units that a node lacks. */
#include "pengine/advice/parts.h"

#define RC_NOT_INSTALLED 5

static void check_here(struct adviser *a, const pe_rsc *r, const pe_node *n)
{
    const struct advice_host *host = a->host;
    const char *id = configured_id(r), *agent = agent_of(a, r);

    if (r->is_conn || pe_bundled(r) || !may_run_on(a, r, n) || host->installed(host->arg, r)) {
        return;
    }
    g_auto(GStrv) others = host->agents != NULL ? host->agents(host->arg, r) : NULL;
    struct nearest nearest = {.wrong = r->type};

    for (char **other = others; other != NULL && *other != NULL; other++) {
        consider(&nearest, *other);
    }
    if (nearest.name != NULL && !same_text(nearest.name, r->type)) {
        advise(a, "agent-missing", id,
               edit(a, EDIT_MODIFY, "<primitive id=\"%s\" type=\"%s\"/>", id, nearest.name),
               "%s cannot run on %s, where %s is not installed. Is %s meant?", id, n->name, agent,
               nearest.name);
    } else {
        advise(a, "agent-missing", id, command(a, "crm_resource", "--refresh", "-r", id, "-N", n->name, NULL),
               "%s cannot run on %s, where %s is not installed. Install it there first.", id, n->name, agent);
    }
}

static void check_history(struct adviser *a, const struct history *h)
{
    const xmlNode *last = NULL;
    const char *id = configured_id(h->rsc);
    int newest = 0;

    xml_foreach(entry, h->xml, "lrm_rsc_op") {
        int call = xml_int_or(entry, "call-id", 0);

        if (call > newest && !same_text(xml_get(entry, "operation"), "stop")) {
            last = entry;
            newest = call;
        }
    }
    if (xml_int_or(last, "rc-code", 0) == RC_NOT_INSTALLED && !pe_bundled(h->rsc) &&
        may_run_on(a, h->rsc, h->node)) {
        advise(a, "agent-missing", id,
               command(a, "crm_resource", "--refresh", "-r", id, "-N", h->node->name, NULL),
               "%s cannot run on %s, which reported that %s or something that it needs is not installed. "
               "Install it there first.",
               id, h->node->name, agent_of(a, h->rsc));
    }
}

void advise_on_agents(struct adviser *a)
{
    const pe_node *here = a->host->node != NULL ? pe_node_by_name(a->s, a->host->node) : NULL;

    for (guint i = 0; here != NULL && a->host->installed != NULL && i < a->primitives->len; i++) {
        check_here(a, g_ptr_array_index(a->primitives, i), here);
    }
    for (guint i = 0; i < a->histories->len; i++) {
        check_history(a, &g_array_index(a->histories, struct history, i));
    }
}
