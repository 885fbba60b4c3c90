/* The queue of the state machine's inputs, and its pending actions. A part reports to
 * the state machine by queueing an input; fsa.c runs them. */
#include "pacemaker/crmd/base/base.h"

struct fsa_entry *fsa_entry_new(enum fsa_cause cause, enum fsa_input input, const xmlNode *msg,
                                const char *origin)
{
    struct fsa_entry *entry = g_new0(struct fsa_entry, 1);

    entry->cause = cause;
    entry->input = input;
    entry->origin = origin;
    entry->msg = msg ? xml_copy(msg) : NULL;
    return entry;
}

void fsa_entry_free(struct fsa_entry *entry)
{
    xml_free(entry->msg);
    g_free(entry);
}

static void wake(struct crmd *c)
{
    if (!c->stopped) {
        c->ops.wake_fsa(c->arg);
    }
}

static bool queue_full(struct crmd *c, const struct fsa_entry *entry)
{
    if (g_queue_get_length(c->queue) < MAX_QUEUE) {
        return false;
    }
    log_err("Dropping input %s from %s: %u inputs are waiting", fsa_input_name(entry->input), entry->origin,
            MAX_QUEUE);
    return true;
}

void fsa_append(struct crmd *c, enum fsa_cause cause, enum fsa_input input, const xmlNode *msg,
                const char *origin)
{
    fsa_append_actions(c, cause, 0, msg, origin);
    struct fsa_entry *entry = g_queue_peek_tail(c->queue);

    if (entry) {
        entry->input = input;
    }
}

void fsa_append_actions(struct crmd *c, enum fsa_cause cause, uint64_t actions, const xmlNode *msg,
                        const char *origin)
{
    struct fsa_entry *entry = fsa_entry_new(cause, I_NULL, msg, origin);

    entry->actions = actions;
    if (queue_full(c, entry)) {
        fsa_entry_free(entry);
        return;
    }
    g_queue_push_tail(c->queue, entry);
    wake(c);
}

void fsa_prepend(struct crmd *c, enum fsa_cause cause, enum fsa_input input, const xmlNode *msg,
                 const char *origin)
{
    g_queue_push_head(c->queue, fsa_entry_new(cause, input, msg, origin));
    wake(c);
}

void fsa_error(struct crmd *c, enum fsa_cause cause, enum fsa_input input, const xmlNode *msg,
               const char *origin)
{
    if (c->actions) {
        struct fsa_entry *saved = fsa_entry_new(cause, I_NULL, c->current ? c->current->msg : NULL, origin);

        saved->actions = c->actions;
        c->actions = 0;
        g_queue_push_head(c->queue, saved);
    }
    fsa_prepend(c, cause, input, msg, origin);
}

void fsa_add_actions(struct crmd *c, uint64_t actions)
{
    c->actions |= actions;
    wake(c);
}

void fsa_stall(struct crmd *c, const struct fsa_entry *entry, uint64_t action)
{
    c->stall = true;
    c->actions |= action;
    if (entry == NULL || entry->msg == NULL) {
        return;
    }

    struct fsa_entry *waiting = fsa_entry_new(entry->cause, I_WAIT_FOR_EVENT, entry->msg, entry->origin);

    waiting->actions = c->actions;
    c->actions = 0;
    g_queue_push_tail(c->queue, waiting);
}

void fsa_clear(struct crmd *c)
{
    struct fsa_entry *entry;

    while ((entry = g_queue_pop_head(c->queue)) != NULL) {
        fsa_entry_free(entry);
    }
    c->actions = 0;
}

static gint has_other_input(gconstpointer entry, gconstpointer input)
{
    return ((const struct fsa_entry *)entry)->input != *(const enum fsa_input *)input;
}

bool fsa_is_queued(const struct crmd *c, enum fsa_input input)
{
    return g_queue_find_custom(c->queue, &input, has_other_input) != NULL;
}
