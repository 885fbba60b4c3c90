#!/usr/bin/env python3
# check: rest long, 60 s
"""A node that is cut off can keep its quorum after the others have formed a ring, on both stacks (TAP).

That is why rule 4 of doc/guide/watchdog.md adds the consensus time."""
import sys
import time

from lib import tap
from lib.rings import configuration, main, on_both_stacks, split, wait_for


def token_losses(nodes):
    return sum(node.log().count("A processor failed") for node in nodes)


def test_second_split():
    """the network changes again while a ring is forming"""
    def case(nodes):
        first, second, third = nodes
        earlier = token_losses(nodes)
        split(nodes, [1, 2], [3])
        wait_for("the token's loss", lambda: token_losses(nodes) > earlier)
        time.sleep(1)       # nodes 1 and 2 have agreed
        split(nodes, [1], [2, 3])
        wait_for("the new majority", lambda: second.members() == third.members() == [2, 3])
        formed_at = time.monotonic()
        assert first.members() == [1, 2, 3] and first.is_quorate(), "node 1 has noticed already"
        wait_for("the loss of quorum", lambda: not first.is_quorate())
        tap.note("node 1 has lost its quorum %.1f s later" % (time.monotonic() - formed_at))

    return on_both_stacks(3, configuration(3, totem="consensus: 12000"), case)


sys.exit(main(globals()))
