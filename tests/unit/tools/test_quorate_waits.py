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
    c = cluster(primitive("shop"), {"left-running-web": "Started"})
    says("also under a new name", c.run("why", "shop").stdout, "may be a new name for web", LEFT)


for test in (running_service, roles, stopped_services):
    test()
sys.exit(tap.finish())
