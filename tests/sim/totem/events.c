/*
 * The event queue: binary heaps ordered by time, then by order of scheduling. Most events are due at once;
 * these do not pass the many time limits that wait.
 */
#include "sim.h"

#define SOON (50 * SIM_MS)

static bool before(const struct event *a, const struct event *b)
{
    return a->at != b->at ? a->at < b->at : a->order < b->order;
}

static void insert(struct sim *s, struct event e)
{
    struct heap *h = e.at < s->now + SOON ? &s->soon : &s->later;
    uint32_t i = h->n;

    if (h->n == h->capacity) {
        h->capacity = h->capacity == 0 ? 1024 : 2 * h->capacity;
        h->event = realloc(h->event, h->capacity * sizeof(*h->event));
        assert(h->event != NULL);
    }
    h->n++;
    while (i > 0 && before(&e, &h->event[(i - 1) / 2])) {
        h->event[i] = h->event[(i - 1) / 2];
        i = (i - 1) / 2;
    }
    h->event[i] = e;
}

static struct event remove_first(struct heap *h)
{
    struct event first = h->event[0], last = h->event[--h->n];
    uint32_t i = 0, child;

    while ((child = 2 * i + 1) < h->n) {
        if (child + 1 < h->n && before(&h->event[child + 1], &h->event[child])) {
            child++;
        }
        if (!before(&h->event[child], &last)) {
            break;
        }
        h->event[i] = h->event[child];
        i = child;
    }
    h->event[i] = last;
    return first;
}

void events_push(struct sim *s, struct event e)
{
    e.order = s->next_order++;
    insert(s, e);
}

/* A ring's timers are set anew with each token, and hardly ever expire. So one event a timer waits in the
 * queue, and is put off when its time has come. */
void events_arm(struct sim *s, struct sim_node *n, unsigned timer, uint64_t at)
{
    struct sim_timer *t = &n->timer[timer];

    t->armed = true;
    t->at = at;
    t->order = s->next_order++;
    if (t->queued && t->queued_at <= at) {
        return;
    }
    t->queued = true;
    t->queued_at = at;
    t->generation = ++s->next_generation;
    insert(s, (struct event) {
        .at = at, .order = t->order, .kind = EVENT_TIMER, .node = n->index, .life = n->life, .timer = timer,
        .generation = t->generation,
    });
}

/* Not so if it was cancelled or set anew meanwhile. */
static bool timer_expires(struct sim *s, struct event e)
{
    struct sim_timer *t = &s->node[e.node].timer[e.timer];

    if (t->generation != e.generation) {
        return false;
    }
    if (t->armed && t->at > e.at) {
        t->queued_at = e.at = t->at;
        e.order = t->order;
        insert(s, e);
        return false;
    }
    t->queued = t->armed;
    return t->armed;
}

bool events_pop(struct sim *s, uint64_t until, struct event *e)
{
    do {
        bool soon = s->soon.n > 0 && (s->later.n == 0 || before(s->soon.event, s->later.event));
        struct heap *h = soon ? &s->soon : &s->later;

        if (h->n == 0 || h->event[0].at > until) {
            return false;
        }
        *e = remove_first(h);
    } while (e->kind == EVENT_TIMER && !timer_expires(s, *e));
    return true;
}

void packet_unref(struct packet *p)
{
    if (p != NULL && --p->refs == 0) {
        free(p);
    }
}

void events_free(struct sim *s)
{
    struct event e;

    while (events_pop(s, UINT64_MAX, &e)) {
        packet_unref(e.packet);
    }
    free(s->soon.event);
    free(s->later.event);
    s->soon = s->later = (struct heap) {0};
}
