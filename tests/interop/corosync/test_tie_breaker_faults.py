#!/usr/bin/env python3
# check: rest long, 45 s
"""Settings of auto_tie_breaker that give two partitions quorum, on both stacks' daemons (TAP).

They show why doc/safety.md rules these settings out, under "Let only one partition act".
ONLY in the environment chooses the tests whose functions match it."""
import sys

from lib.cibs import changed
from lib.rings import configuration, main, on_both_stacks, partition, wait_for


def with_tie_breaker(count, option):
    return configuration(count, totem="token: 1000", quorum="auto_tie_breaker: 1\n" + option)


def all_have_quorum_after(count, text, *partitions):
    def case(nodes):
        for groups in partitions:
            partition(nodes, *groups)
        wait_for("quorum in both partitions", lambda: all(node.is_quorate() for node in nodes))

    return on_both_stacks(count, text, case)


def test_odd_votes():
    """one vote of three keeps quorum beside the other two"""
    text = changed(with_tie_breaker(2, "wait_for_all: 1"), "2\nquorum_votes: 1", "2\nquorum_votes: 2")
    return all_have_quorum_after(2, text, ([1], [2]))


def test_list():
    """a half that forms again gains quorum by the list's second node"""
    text = with_tie_breaker(4, "auto_tie_breaker_node: 1 3")
    return all_have_quorum_after(4, text, ([1, 2], [3], [4]), ([1, 2], [3, 4]))


sys.exit(main(globals()))
