/* The controller's end: all pairs of state and event. Each phase stands for three facts, and each event has a
 * rule on those facts. The table must agree with the rules. test_solo_shutdown.c has whole shutdowns. */
#include "tests/unit/pacemaker/crmd/solo.h"
#include "pacemaker/crmd/base/base.h"

struct facts {
    bool ends, shuts_down, escalated;
};

static const struct facts meaning[END_PHASES] = {
    [PHASE_RUNNING] = {0},
    [PHASE_JOINING] = {.ends = true},
    [PHASE_JOIN_OVERDUE] = {.ends = true, .escalated = true},
    [PHASE_SHUTDOWN] = {.ends = true, .shuts_down = true},
    [PHASE_ESCALATED] = {.ends = true, .shuts_down = true, .escalated = true},
};

/* All that can be reached, which every_event_follows_its_rule_in_every_state() also checks. */
static const struct crmd_end states[] = {
    {.reason = END_NO_REASON, .phase = PHASE_RUNNING},
    {.reason = END_REQUESTED_EARLY, .phase = PHASE_JOINING},
    {.reason = END_REQUESTED_EARLY, .phase = PHASE_JOIN_OVERDUE},
    {.reason = END_REQUESTED_EARLY, .phase = PHASE_SHUTDOWN},
    {.reason = END_REQUESTED_EARLY, .phase = PHASE_ESCALATED},
    {.reason = END_REQUESTED, .phase = PHASE_SHUTDOWN},
    {.reason = END_REQUESTED, .phase = PHASE_ESCALATED},
    {.reason = END_NO_SBD, .phase = PHASE_SHUTDOWN},
    {.reason = END_NO_SBD, .phase = PHASE_ESCALATED},
    {.reason = END_FORCED, .phase = PHASE_SHUTDOWN},
    {.reason = END_FORCED, .phase = PHASE_ESCALATED},
};

static bool is_listed(const struct crmd_end *end)
{
    for_each(known, states) {
        if (known->reason == end->reason && known->phase == end->phase) {
            return true;
        }
    }
    return false;
}

static struct facts by_rule(struct facts facts, enum end_event event)
{
    if (event == ON_ESCALATION) {
        facts.escalated = facts.ends; /* the timer does not run earlier */
    } else {
        facts.ends = true;
        facts.shuts_down = facts.shuts_down || event != ON_EARLY_REQUEST;
    }
    return facts;
}

static void every_event_follows_its_rule_in_every_state(void **state)
{
    static const enum end_reason first_reason[END_EVENTS] = {
        [ON_REQUEST] = END_REQUESTED,
        [ON_EARLY_REQUEST] = END_REQUESTED_EARLY,
        [ON_NO_SBD] = END_NO_SBD,
        [ON_STOPPING] = END_FORCED,
    };

    for_each(from, states) {
        for (enum end_event event = 0; event < END_EVENTS; event++) {
            const struct facts wanted = by_rule(meaning[from->phase], event);
            struct crmd c = {.end = *from};

            end_step(&c, event);
            assert_true(is_listed(&c.end));
            assert_int_equal(c.end.reason, meaning[from->phase].ends ? from->reason : first_reason[event]);
            assert_int_equal(meaning[c.end.phase].ends, wanted.ends);
            assert_int_equal(is_shutting_down(&c), wanted.shuts_down);
            assert_int_equal(shutdown_is_escalated(&c), wanted.escalated);
        }
    }
}

static void a_due_signal_changes_nothing_and_the_next_is_a_request(void **state)
{
    for_each(from, states) {
        begin_member();
        solo.core->end = *from;
        solo.core->end.signal_is_due = true;
        crmd_shutdown_signal(solo.core);
        assert_int_equal(solo.core->end.phase, from->phase);
        assert_int_equal(logged("Escalating shutdown"), 0);
        crmd_shutdown_signal(solo.core);
        assert_true(is_shutting_down(solo.core));
        assert_int_equal(logged("Escalating shutdown"), meaning[from->phase].shuts_down);
    }
}

static void a_controller_that_is_to_stay_down_does_so_in_every_state(void **state)
{
    for_each(from, states) {
        begin_member();
        solo.core->end = *from;
        stay_down(solo.core);
        crmd_quit(solo.core, CRM_EX_TEMPFAIL);
        assert_true(did("quit[@status=%d]", CRM_EX_FATAL));
    }
}

/* The launcher's word counts even if it knows of no earlier controller. */
static void a_second_request_does_not_cut_the_join_short(void **state)
{
    start_with((struct crmd_settings){.first_life = true, .leaving = true});
    start_shutdown(solo.core);
    assert_int_equal(solo.core->end.phase, PHASE_JOINING);
}

static void without_sbd_only_the_first_controller_leaves_services_to_another(void **state)
{
    for (int first = 0; first <= 1; first++) {
        struct crmd c = {.settings.first_life = first};

        end_step(&c, ON_NO_SBD);
        assert_int_equal(end_minds_former(&c), first);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_event_follows_its_rule_in_every_state),
        cmocka_unit_test(a_due_signal_changes_nothing_and_the_next_is_a_request),
        cmocka_unit_test(a_controller_that_is_to_stay_down_does_so_in_every_state),
        cmocka_unit_test(a_second_request_does_not_cut_the_join_short),
        cmocka_unit_test(without_sbd_only_the_first_controller_leaves_services_to_another),
    };

    return cmocka_run_group_tests(tests, NULL, solo_end);
}
