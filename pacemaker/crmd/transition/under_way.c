/* Operations that an earlier DC has requested (doc/design/transitions.md).
 *
 * A DC lets its own operations end before it decides again. Those of an earlier DC are known from the history
 * of their nodes. The DC marks them in the scheduler's input, and the scheduler holds what has to wait. Their
 * result aborts the transition. If none comes, the DC decides again when it counts as lost. */
#include "pacemaker/crmd/transition/transition_private.h"

#include "lib/common/config/node_state.h"
#include "lib/common/config/history_entry.h"

/* The result of an entry that is older than any timeout by so many seconds was lost. */
#define LIMIT_S 600
#define MOVE_LIMIT_S 3600

static bool changes_state(enum pcmk_task task)
{
    return task == TASK_START || task == TASK_STOP || task == TASK_PROMOTE || task == TASK_DEMOTE ||
           task_is_migration(task);
}

/* A history entry does not have its timeout. None can be longer than the longest that is configured. */
static long long longest_timeout_ms(const xmlNode *xml)
{
    bool is_pair = xml_is(xml, "nvpair") && same_text(xml_get(xml, "name"), "timeout");
    const char *timeout = xml_get(xml, is_pair ? "value" : "timeout");
    long long longest = timeout != NULL ? interval_parse(timeout, NULL) : 0;

    xml_foreach(child, xml, NULL) {
        long long inner = longest_timeout_ms(child);

        longest = MAX(longest, inner);
    }
    return longest;
}

/* What one reading of the CIB has found so far. */
struct reading {
    const xmlNode *cib;
    long long longest_timeout_s;    /* -1 until it is needed */
    long long next_loss_s;          /* from now; 0: nothing is under way */
};

/* 0: the result is lost. */
static long long seconds_until_lost(struct crmd *c, struct reading *reading, const xmlNode *op)
{
    long long now = c->ops.wall(c->arg), since = int_parse(xml_get(op, "last-rc-change"), now);
    long long limit = entry_of(op).task == TASK_MIGRATE_TO ? MOVE_LIMIT_S : LIMIT_S;

    if (reading->longest_timeout_s < 0) {
        reading->longest_timeout_s = longest_timeout_ms(xml_first(reading->cib, "configuration")) / 1000;
    }
    long long oldest = now - limit - reading->longest_timeout_s;

    return since < oldest || since > now + limit ? 0 : since - oldest + 1;
}

static void read_resource(struct crmd *c, struct reading *reading, const char *node, xmlNode *resource)
{
    xml_foreach(op, resource, "lrm_rsc_op") {
        if (entry_status(op) != EXEC_PENDING || !changes_state(entry_of(op).task)) {
            continue;
        }
        long long left_s = seconds_until_lost(c, reading, op);

        if (left_s == 0) {
            continue;
        }
        reading->next_loss_s = reading->next_loss_s > 0 ? MIN(reading->next_loss_s, left_s) : left_s;
        log_notice("%s of %s is under way on %s: waiting up to %lld s for its result",
                   xml_get(op, "operation"), xml_id(resource), node, left_s);
        xml_set(op, "under-way", "true");
    }
}

bool state_can_report(const xmlNode *state)
{
    return xml_get_true(state, "remote_node") ? node_state_is_member(state)
                                              : node_state_controller_online(state);
}

void under_way_mark(struct crmd *c, xmlNode *cib)
{
    struct reading reading = {.cib = cib, .longest_timeout_s = -1};

    xml_foreach(state, xml_first(cib, "status"), "node_state") {
        const char *node = xml_get(state, "uname");

        if (node == NULL || !state_can_report(state)) {
            continue;
        }
        xml_foreach(resource, xml_first(xml_first(state, "lrm"), "lrm_resources"), "lrm_resource") {
            if (xml_id(resource)) {
                read_resource(c, &reading, node, resource);
            }
        }
    }
    fsa_timer_halt(c, CRMD_TIMER_UNDER_WAY);
    fsa_timer_run_for(c, CRMD_TIMER_UNDER_WAY, (unsigned)MIN(reading.next_loss_s * 1000, G_MAXINT));
}
