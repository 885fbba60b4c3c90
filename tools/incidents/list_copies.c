/* What became of a service on a lost node, if the cluster has started it elsewhere without a fencing. Pure.
 *
 * The problem: such a start looks like the end of an outage, but the service may never have stopped.
 *
 * The rule: that stays open until the node is fenced or returns. A node that returns is probed, so the
 * cluster then finds the copy or stops it, unless it has ended. */
#include "config.h"
#include "tools/incidents/list_parts.h"

#include "lib/common/text.h"

static bool is_fencing(const struct event *event)
{
    return event->kind == EVENT_FENCING && !event->fencing.failed && !event->fencing.unfencing;
}

/* first: the event after the node's return at that time. */
static bool has_returned_with(const incident_list_t *list, const struct event *up, unsigned first,
                              long long at)
{
    const char *ending = up->service.promoted ? "demote" : "stop";

    for (unsigned i = first; i < list->events->len; i++) {
        const struct event *event = list->events->pdata[i];
        bool is_there = same_name(event->node, up->service.unfenced);

        if (event->at > at + STUCK_S ||
            (is_there && (event->kind == EVENT_LOST || event->kind == EVENT_LEFT))) {
            break;
        }
        if (!same_text(event->resource, up->resource)) {
            continue;
        }
        if (event->kind == EVENT_MULTIPLE || (is_there && event->kind == EVENT_FOUND)) {
            return true;
        }
        if (is_there && event->kind == EVENT_DONE) {
            /* The node also brings the stop that it made by itself, when it lost quorum. */
            return same_text(event->operation.task, ending) && event->at >= up->at;
        }
    }
    return false;
}

enum first_copy list_first_copy(const incident_list_t *list, const struct event *up)
{
    guint start = 0;

    g_ptr_array_find(list->events, up, &start);
    for (unsigned i = start; i < list->events->len; i++) {
        const struct event *event = list->events->pdata[i];

        if (event->kind == EVENT_GAP && event->gap.scope == GAP_OF_ALL && !event->gap.open) {
            return COPY_ENDED; /* the node may have returned unseen, so nothing says that the copy runs */
        }
        if (!same_name(event->node, up->service.unfenced)) {
            continue;
        }
        if (is_fencing(event)) {
            return COPY_ENDED;
        }
        if (event->kind == EVENT_JOINED) {
            return has_returned_with(list, up, i + 1, event->at) ? COPY_RAN_ON : COPY_ENDED;
        }
    }
    return COPY_MAY_RUN;
}
