#!/usr/bin/env python3
# check: rest long-lab, 1200 s
"""Commands that wait or change something end alike on both stacks, also if the cluster is never at rest or
things fail (TAP). tests/twin/README.md describes it."""
import contextlib
import re
import sys

from lib import tap
from lib.hosts import labtest
from lib.hosts import lab as L

import daemon_tools
from restless import RestlessSide, bystander_fails, failing, habit, node_is_off, nothing, partial_view
from twins import Twins

BRIEFLY = " --timeout 15s"      # for a command that is going to time out
# A primitive with a dependent, a member of a group, a clone on one node, a member of a cloned group, and the
# primitive of a bundle
SUBJECTS = ("b1", "b2", "c2 -N node2", "e2", "d1")


def resource(*options):
    """A step: these commands, one after the other."""
    return ["crm_resource " + words for words in options]


def restart(subject, more=" --timeout 120s"):
    return resource("--restart -r " + subject + more)


def at_once(*commands):
    """Its status is 0 if all are."""
    started = "".join("%s & p%d=$!; " % (command, i) for i, command in enumerate(commands))
    return [started + "s=0; " + "".join("wait $p%d || s=$?; " % i for i in range(len(commands))) + "exit $s"]


RESTARTS = [restart(subject) for subject in SUBJECTS]
CHANGES = [resource("--move -r b1 -N node1", "--clear -r b1"), resource("--ban -r b3", "--clear -r b3"),
           resource("--ban -r c2-clone -N node2", "--clear -r c2-clone"), resource("--refresh -r e2"),
           resource("--fail -r b3 -N node2", "--cleanup -r b3"),
           resource("-r box --meta -p target-role -v Stopped", "-r box --meta -d target-role")]
QUIET = RESTARTS + [restart(subject) for subject in (
    "b4", "b1 -N node1", "c2", "c2:1", "e", "e2 -N node2", "a2-clone", "box -N node2", "box-podman-0",
    "box -N box-0", "a2-clone -N node1 --promoted", "a2-clone -N node2 --promoted")] + [
    restart("b1", ""), restart("c2 -N node2", ""),
    resource("--move -r a2-clone -N node1"), resource("--move -r a2-clone -N node2 --force"),
    resource("--move -r b1 -N node1", "--clear -r b1 -N node3 --force"),
    resource("-r b1 --meta -p is-managed -v true", "-r b1 -p is-managed -v false"),
    resource("--ban -r a2-clone -N node2 --promoted") + restart("a2-clone -N node2"),
    resource("-r c1 --meta -p is-managed -v false") + restart("b1", BRIEFLY),
    resource("-r b2 --meta -p is-managed -v false") + restart("b4"),
    at_once(*restart("b1"), *restart("b2")), at_once(*restart("b1"), "sleep 1; " + restart("c1")[0]),
    at_once(*restart("c2 -N node1"), *restart("c2 -N node2"))]

# (name, trouble, steps that are typed while it lasts)
TROUBLES = [("quiet", nothing, QUIET)]
TROUBLES += [("%s does not start" % service, failing(service, "start"), [restart(subject, BRIEFLY)])
             for service, subject in (("b1", "b1"), ("c1", "b1"), ("b3", "b2"), ("c2", "c2-clone"),
                                      ("c2", "c2 -N node2"), ("e2", "e2"))]
TROUBLES += [("%s does not stop" % service, failing(service, "stop"), [restart(subject, BRIEFLY)])
             for service, subject in (("b1", "b1"), ("b2", "b4"), ("c2", "c2 -N node2"))]
TROUBLES += [
    ("c2 stops slowly", habit("c2", "stop", "sleep 6"),
     [["crm_resource --ban -r c2-clone -N node2; " + restart("c2-clone")[0]]]),
    ("a bystander fails", bystander_fails, RESTARTS + CHANGES),
    ("a node is off", node_is_off, RESTARTS + [
        resource("--fail -r b1 -N node3"), resource("--cleanup -r b1 -N node3"), restart("c2 -N node3"),
        resource("--move -r b1 -N node3"), resource("--wait --timeout 60s")]),
    ("a partial view", partial_view, RESTARTS + CHANGES[:3] + [resource("--wait --timeout 3s")])]

# (pattern for the name of a step, what Quorate's result has whatever upstream's has)
DIFFERENT = [
    ("-N box-0", {"statuses": [105]}),                  # [as-in-3-0]
    # [as-typed] Upstream takes a start for done if it happens to look while that runs.
    ("does not start", {"statuses": [124]}),
    # [as-typed] Upstream does not wait for a member of a cloned group, which a busy cluster then never stops.
    ("bystander .*--restart -r e2", {"stopped": ["e2@node1", "e2@node2", "e2@node3"]}),
    # [as-typed] Of two restarts at once, upstream's second can time out and leave its resource disabled.
    ("--restart -r b1 .*--restart -r b2", {"statuses": [0], "down": [], "left": []}),
    # [as-typed] Upstream's own ban replaces the earlier one.
    ("--ban -r a2-clone .*--restart", {"left": ['rsc_location id="cli-ban-a2-clone-on-node2" node="node2" '
                                                'role="Promoted" rsc="a2-clone" score="-INFINITY"']})]


def title(trouble, step):
    return "%s: %s" % (trouble, "; ".join(step))


def compare(twins, trouble, step):
    upstream, quorate = twins.on_both(RestlessSide.attempt, step)
    instead = next((fields for pattern, fields in DIFFERENT if re.search(pattern, title(trouble, step))), {})
    tap.expect(upstream._replace(said="", **instead) == quorate._replace(said=""),
               "upstream: %s\nQuorate: %s" % (upstream, quorate))
    tap.note("status %s, stopped: %s, down: %s" % quorate[:3])


def run_trouble(twins, name, trouble, steps):
    with contextlib.ExitStack() as upstream, contextlib.ExitStack() as quorate:
        ends = dict(zip(twins.sides, (upstream, quorate)))
        twins.on_both(lambda side: ends[side].enter_context(trouble(side)))
        for step in steps:
            tap.run_step(title(name, step), lambda step=step: compare(twins, name, step))
            if step is not steps[-1]:
                twins.on_both(RestlessSide.mend)
    twins.on_both(RestlessSide.mend)


def main():
    parser = labtest.parser(steps=False)
    parser.add_argument("--only", default="", metavar="REGEX", help="only the steps with such a name")
    parser.add_argument("--debian13", action="store_true", help="beside Pacemaker 3.0")
    args = parser.parse_args()
    L.Lab.on_debian13 = args.debian13
    twins = Twins("t-restless", args.build, RestlessSide)
    with labtest.teardown():
        twins.on_both(RestlessSide.create)
        for name, trouble, steps in TROUBLES:
            chosen = [step for step in steps if re.search(args.only, title(name, step))]
            if chosen:
                run_trouble(twins, name, trouble, chosen)
        for name, case in daemon_tools.CASES:
            if re.search(args.only, name):
                tap.run_step(name, lambda case=case: case.compare(twins))
                twins.on_both(RestlessSide.mend)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
