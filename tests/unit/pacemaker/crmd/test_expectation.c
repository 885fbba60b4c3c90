/* All pairs of what is expected of a peer and an event. Each state stands for a value of "expected" and for
 * whether the peer is leaving, and each event has a rule on those two. The table must agree with them. */
#include "tests/unit/pacemaker/crmd/solo.h"
#include "pacemaker/crmd/membership/membership.h"

struct facts {
    const char *expected;
    bool leaving;
};

static const struct facts meaning[EXPECT_STATES] = {
    [EXPECT_UNSET] = {NULL, false},
    [EXPECT_MEMBER] = {"member", false},
    [EXPECT_PENDING] = {"pending", false},
    [EXPECT_BANNED] = {"banned", false},
    [EXPECT_DOWN] = {"down", false},
    [EXPECT_UNSET_LEAVING] = {NULL, true},
    [EXPECT_MEMBER_LEAVING] = {"member", true},
    [EXPECT_PENDING_LEAVING] = {"pending", true},
    [EXPECT_BANNED_LEAVING] = {"banned", true},
};

static struct facts by_rule(struct facts old, enum expectation_event event)
{
    const struct facts member = {"member", false}, down = {"down", false};

    switch (event) {
    case ON_JOINED:
    case ON_UNCLEAN: return member;
    case ON_JOIN_BROKEN: return (struct facts){"pending", false};
    case ON_REJECTED: return (struct facts){"banned", false};
    case ON_ASKS_DC: return (struct facts){old.expected, !same_text(old.expected, "down")};
    case ON_SHUTDOWN:
    case ON_FENCED: return down;
    case ON_NODE_LOST: return old.leaving ? down : old;
    case ON_MAYBE_UNCLEAN: return old.expected == NULL ? member : old;
    case ON_MAYBE_CLEAN: return old.expected == NULL ? down : old;
    case ON_BACK_AT_DC: return (struct facts){old.expected, false};
    case ON_BACK: return (struct facts){NULL, false};
    case EXPECT_EVENTS: fail();
    }
    return old;
}

static void every_event_follows_its_rule_in_every_state(void **state)
{
    for (int from = 0; from < EXPECT_STATES; from++) {
        for (enum expectation_event event = 0; event < EXPECT_EVENTS; event++) {
            const struct facts wanted = by_rule(meaning[from], event);
            peer_t node = {.expectation = from};

            expectation_step(&node, event);
            const struct facts *found = &meaning[node.expectation];

            if (g_strcmp0(found->expected, wanted.expected) != 0 || found->leaving != wanted.leaving) {
                fail_msg("event %d leads from state %d to %d", (int)event, from, node.expectation);
            }
            assert_string_equal(text_or(expected_text(&node), "unset"), text_or(wanted.expected, "unset"));
        }
    }
}

static void nothing_is_expected_of_a_remote_node(void **state)
{
    for (enum expectation_event event = 0; event < EXPECT_EVENTS; event++) {
        peer_t node = {.remote = true};

        expectation_step(&node, event);
        assert_int_equal(node.expectation, EXPECT_UNSET);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_event_follows_its_rule_in_every_state),
        cmocka_unit_test(nothing_is_expected_of_a_remote_node),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
