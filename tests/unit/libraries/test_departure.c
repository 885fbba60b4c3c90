/* All pairs of a peer's departure and an event. Each state stands for three facts, and each event has a rule
 * on those facts. The table must agree with the rules. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>
#include "lib/cluster/peers.h"

struct facts {
    bool seen, in_group, vanished;
};

static const struct facts meaning[DEPARTURE_STATES] = {
    [DEPARTURE_NEVER_SEEN] = {0},
    [DEPARTURE_NONE] = {.seen = true, .in_group = true},
    [DEPARTURE_CUT_OFF] = {.seen = true, .in_group = true, .vanished = true},
    [DEPARTURE_EXITED] = {.seen = true},
    [DEPARTURE_VANISHED] = {.seen = true, .vanished = true},
    [DEPARTURE_REPORTED] = {.vanished = true},
};

static struct facts by_rule(struct facts facts, enum departure_event event)
{
    switch (event) {
    case ON_PROCESS_JOINED: return (struct facts){.seen = true, .in_group = true};
    case ON_PROCESS_EXITED: return (struct facts){.seen = facts.seen};
    case ON_PROCESS_VANISHED: return (struct facts){.seen = facts.seen, .vanished = true};
    case ON_PROCESS_DROPPED: facts.in_group = false; break;
    case ON_RING_LOST_NODE: facts.vanished = facts.vanished || facts.in_group; break;
    case ON_LOSS_REPORTED: facts.vanished = true; break;
    case ON_LOSS_SETTLED: facts.vanished = false; break;
    case DEPARTURE_EVENTS: fail();
    }
    return facts;
}

static void every_event_follows_its_rule_in_every_state(void **state)
{
    for (enum peer_departure from = 0; from < DEPARTURE_STATES; from++) {
        for (enum departure_event event = 0; event < DEPARTURE_EVENTS; event++) {
            const struct facts wanted = by_rule(meaning[from], event);
            peer_t peer = {.departure = from};

            departure_step(&peer, event);
            const struct facts *found = &meaning[peer.departure];

            if (found->seen != wanted.seen || found->in_group != wanted.in_group ||
                found->vanished != wanted.vanished) {
                fail_msg("event %d leads from state %d to %d", (int)event, (int)from, (int)peer.departure);
            }
        }
    }
}

static void every_state_answers_as_it_is_meant(void **state)
{
    for (enum peer_departure departure = 0; departure < DEPARTURE_STATES; departure++) {
        const peer_t peer = {.departure = departure};

        assert_int_equal(peer_was_seen(&peer), meaning[departure].seen);
        assert_int_equal(peer_has_vanished(&peer), meaning[departure].vanished);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_event_follows_its_rule_in_every_state),
        cmocka_unit_test(every_state_answers_as_it_is_meant),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
