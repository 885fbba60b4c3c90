#!/usr/bin/env python3
"""What the plans and the diagnosis say of a resource that waits for a node that is away. TAP."""
import sys

from lib import cibs, tap
from lib.cibs import pairs, primitive, ran
from lib.tap import equal, report
from quorate_cases import DB, FENCER, Copy, codes, scores

LEFT = "was left running when the cluster was stopped on gamma"


def says(what, text, *parts):
    report(what, all(part in text for part in parts), text)


def cluster(resources, record, running=None, **more):
    """gamma is off, and has that record."""
    return Copy(FENCER + resources, options={"stonith-enabled": "true"}, status="<claims dc='1'/>",
                node_inner={"gamma": pairs("instance_attributes", "left", record)},
                states={"gamma": cibs.DOWN}, running=running, **more)


def running_service():
    c = cluster(primitive("web"), {"left-running-web": "Started"}, {"alpha": ran("web", "start")})
    for words in (["move", "web", "beta"], ["ban", "web", "alpha"], ["standby", "alpha"], ["restart", "web"]):
        result = c.plan(*words)
        report(f"{words[0]} is refused for the wait", codes(result) != [] and LEFT in result["message"],
               result["message"])
    equal("it can be stopped", codes(c.plan("stop", "web")), [])
    c.must("crm_resource", "-r", "web", "-p", "fake", "-v", "new")
    says("the diagnosis names a restart that is put off", c.run("why", "web").stdout,
         "not moved, restarted", LEFT)
    says("and so does a plan", c.plan("standby", "beta")["plan"]["text"], "not moved, restarted", LEFT)


def roles():
    record = {"left-running-db": "Promoted"}
    c = cluster(DB, record, {"alpha": ran("db", "promote"), "beta": ran("db", "start")},
                transient=scores(9, 5))
    says("a switchover is refused for the wait", c.plan("switchover", "db-clone", "beta")["message"], LEFT)
    c = cluster(DB, record, transient=scores(9, 5))
    says("the diagnosis says why nothing is promoted", c.run("why", "db-clone").stdout, "no promoted", LEFT)


def stopped_services():
    c = cluster(primitive("web"), {"left-running-web": "Started"})
    says("the diagnosis says why it is down", c.run("why", "web").stdout, LEFT, "systemctl start pacemaker")
    c = cluster(primitive("shop"), {"left-running-web": "Started", "left-running-#configured": "web=Dummy"})
    says("also under a new name", c.run("why", "shop").stdout, "may be a new name for web", LEFT)
    for name, node, status in (("web", "gamma", 0), ("www", "gamma", 105), ("web", "alpha", 105)):
        equal(f"a refresh of the deleted {name} on {node}",
              c.tool("crm_resource", "--refresh", "-r", name, "-N", node).returncode, status)


def manage_again(c, rsc):
    """The obstacles to a file, and to the command."""
    path = c.path + ".managed"
    with open(path, "w", encoding="utf-8") as file:
        file.write(c.run("export").stdout)
    c.meta(rsc, "is-managed", "false")
    return [codes(c.json("apply", path, "--dry-run")), codes(c.plan("maintenance", "off", rsc))]


def with_gamma(state, running, fencing="true", **more):
    return Copy(FENCER + primitive("web"), options={"stonith-enabled": fencing}, states={"gamma": state},
                running=running, settle=False, **more)


def managed_again():
    allowed, refused = [[], []], [["node-away"], ["node-away"]]
    on_alpha, on_gamma = {"alpha": ran("web", "start")}, {"gamma": ran("web", "start")}
    pending = {**cibs.UP, "crmd": "offline", "join": "down", "expected": "down"}
    equal("a service that waits by itself is managed again",
          manage_again(cluster(primitive("web"), {"left-running-web": "Started"}), "web"), allowed)
    equal("so is one whose node will be fenced first", manage_again(with_gamma(cibs.LOST, on_gamma), "web"),
          allowed)
    equal("and one that runs beside a pending node", manage_again(with_gamma(pending, on_alpha), "web"),
          allowed)
    equal("but not one that may have been moved there", manage_again(with_gamma(pending, None), "web"),
          refused)
    equal("nor one that ran on a node which nobody fences",
          manage_again(with_gamma(cibs.DOWN, on_gamma, "false"), "web"), refused)


for test in (running_service, roles, stopped_services, managed_again):
    test()
sys.exit(tap.finish())
