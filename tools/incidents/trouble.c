/* Which troubles are the same (trouble.h). Pure. */
#include "config.h"
#include "tools/incidents/trouble.h"

#include "lib/common/text.h"

void trouble_free(gpointer trouble)
{
    g_slist_free(((struct trouble *)trouble)->requests);
    g_free(trouble);
}

guint trouble_hash(gconstpointer trouble)
{
    const struct trouble *t = trouble;

    return t->kind + 31 * g_str_hash(text_or(t->node, "")) + g_str_hash(text_or(t->resource, ""));
}

/* A client's name is PROGRAM.PID. */
static bool is_same_requester(const struct fencing_event *a, const struct fencing_event *b)
{
    if (a->client == NULL || b->client == NULL) {
        return a->client == b->client && same_text(a->why, b->why);
    }
    return strncmp(a->client, b->client, strcspn(a->client, ".") + 1) == 0 && same_text(a->origin, b->origin);
}

static bool are_fencings_alike(const struct fencing_event *a, const struct fencing_event *b)
{
    bool same_means = a->watchdog == b->watchdog && (a->watchdog || same_text(a->by, b->by));
    bool same_result = a->failed == b->failed && same_text(a->exit_reason, b->exit_reason);

    return same_text(a->action, b->action) && same_result && (a->failed || same_means) &&
           is_same_requester(a, b);
}

static bool are_failures_alike(const struct operation_event *a, const struct operation_event *b)
{
    return same_text(a->task, b->task) && same_text(a->result, b->result) &&
           same_text(a->exit_reason, b->exit_reason);
}

static bool are_facts_alike(const struct node_fact *a, const struct node_fact *b)
{
    return a->kind == b->kind && a->number == b->number && a->state == b->state &&
           same_text(a->peer, b->peer) && same_text(a->text, b->text);
}

gboolean trouble_equal(gconstpointer trouble, gconstpointer other)
{
    const struct trouble *a = trouble, *b = other;

    if (a->kind != b->kind || !same_text(a->node, b->node) || !same_text(a->resource, b->resource)) {
        return false;
    }
    switch (a->kind) {
    case TROUBLE_FAILED: return are_failures_alike(&a->event->operation, &b->event->operation);
    case TROUBLE_FENCING: return are_fencings_alike(&a->event->fencing, &b->event->fencing);
    case TROUBLE_MULTIPLE: return same_text(a->event->nodes, b->event->nodes);
    case TROUBLE_DOWN:
    case TROUBLE_UP: return a->event->operation.role == b->event->operation.role;
    case TROUBLE_NO_QUORUM: return same_text(a->event->members, b->event->members);
    default: return a->event != NULL || are_facts_alike(&a->fact, &b->fact);
    }
}

void trouble_add_request(struct trouble *t, const struct event *fencing)
{
    for (const GSList *i = t->requests; i != NULL; i = i->next) {
        if (is_same_requester(&((const struct event *)i->data)->fencing, &fencing->fencing)) {
            return;
        }
    }
    t->requests = g_slist_append(t->requests, (gpointer)fencing);
}

bool trouble_is_fenced(const struct trouble *t)
{
    return t->kind == TROUBLE_FENCING && !t->event->fencing.failed && !t->event->fencing.unfencing;
}

bool trouble_is_departure(const struct trouble *t)
{
    return t->kind == TROUBLE_LOST || t->kind == TROUBLE_OFFLINE ||
           (t->kind == TROUBLE_FENCING && !t->event->fencing.unfencing);
}

bool trouble_is_self_fencing(const struct trouble *t)
{
    return t->kind == OWN_FACT && t->fact.kind == FACT_OWN_FENCING_ASKED;
}

bool trouble_is_flapping(const struct trouble *t)
{
    return t->kind == OWN_FACT && t->fact.kind == FACT_LINK_DOWN && t->count > 1;
}

bool trouble_is_own(const struct trouble *t)
{
    return t->kind == OWN_FACT || t->kind == OWN_BOOT || t->kind == OWN_SUDDEN_BOOT ||
           t->kind == OWN_FENCED_ALIVE || t->kind == OWN_UNWRITTEN;
}
