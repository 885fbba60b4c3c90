/* The timers of operations (op_timers.h). */
#include "config.h"
#include "lrmd/daemon/op_timers.h"

struct timer {
    lrmd_op_t *op;
    gint64 due_us;
};

struct op_timers {
    GSource source;
    GSequence *by_time; /* struct timer */
    GHashTable *by_op;  /* its place there */
    void (*expired)(lrmd_op_t *op);
};

static const struct timer *earliest(const op_timers_t *timers)
{
    GSequenceIter *first = g_sequence_get_begin_iter(timers->by_time);

    return g_sequence_iter_is_end(first) ? NULL : g_sequence_get(first);
}

static void wake_for_earliest(op_timers_t *timers)
{
    const struct timer *timer = earliest(timers);

    g_source_set_ready_time(&timers->source, timer != NULL ? timer->due_us : -1);
}

static gboolean dispatch(GSource *source, GSourceFunc unused, gpointer data)
{
    op_timers_t *timers = (op_timers_t *)source;
    gint64 now = g_get_monotonic_time();

    (void)unused;
    (void)data;
    for (const struct timer *timer; (timer = earliest(timers)) != NULL && timer->due_us < now;) {
        lrmd_op_t *op = timer->op;

        op_timers_disarm(timers, op);
        timers->expired(op);
    }
    wake_for_earliest(timers);
    return G_SOURCE_CONTINUE;
}

op_timers_t *op_timers_new(void (*expired)(lrmd_op_t *op))
{
    static GSourceFuncs functions = {.dispatch = dispatch};
    op_timers_t *timers = (op_timers_t *)g_source_new(&functions, sizeof(op_timers_t));

    timers->by_time = g_sequence_new(g_free);
    timers->by_op = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_sequence_remove);
    timers->expired = expired;
    g_source_attach(&timers->source, NULL);
    return timers;
}

void op_timers_free(op_timers_t *timers)
{
    g_hash_table_unref(timers->by_op);
    g_sequence_free(timers->by_time);
    g_source_destroy(&timers->source);
    g_source_unref(&timers->source);
}

static gint by_due_time(gconstpointer one, gconstpointer other, gpointer unused)
{
    const struct timer *a = one, *b = other;

    (void)unused;
    return (a->due_us > b->due_us) - (a->due_us < b->due_us);
}

void op_timers_arm(op_timers_t *timers, lrmd_op_t *op, unsigned ms)
{
    struct timer *timer = g_new(struct timer, 1);

    *timer = (struct timer){op, g_get_monotonic_time() + (gint64)ms * 1000};
    g_hash_table_replace(timers->by_op, op,
                         g_sequence_insert_sorted(timers->by_time, timer, by_due_time, NULL));
    wake_for_earliest(timers);
}

void op_timers_disarm(op_timers_t *timers, lrmd_op_t *op)
{
    g_hash_table_remove(timers->by_op, op);
}
