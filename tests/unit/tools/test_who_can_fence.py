#!/usr/bin/env python3
"""All tools give the fencer's answer to whether the node c can be fenced, with its reason and what it has
assumed (TAP)."""
import datetime
import importlib
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET
from types import SimpleNamespace

from lib import cibs, tap, tree
from lib.check_nodes import read
from lib.cibs import element, primitive
from lib.sched import small

drill, findings = (importlib.import_module("quorate_admin." + name) for name in ("drill", "findings"))
SBD = {"have-watchdog": "true", "stonith-watchdog-timeout": "10s"}
WATCHDOG = "stonith:fence_watchdog"


def power(name="power", **parameters):
    return primitive(name, "stonith:fence_not_installed", parameters)


def watchdog(hosts):
    return primitive("watchdog", WATCHDOG, {"pcmk_host_list": hosts})


def cluster(devices="", options=None, record="5s", levels=(), **more):
    return cibs.cib("abc", devices + primitive("web"), cibs.location("web", "c", 100), options,
                    running={"c": cibs.ran("web", "start")}, node_inner=cibs.sbd_records({"c": record}),
                    sections=element("fencing-topology", cibs.fencing_levels("c", *levels)), **more)


def run(text, tool, *arguments, **environment):
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(text)
        file.flush()
        source = ["-x", file.name] if tool in ("crm_simulate", "crm_verify") else []
        done = subprocess.run([tree.named(tool), *source, *arguments], capture_output=True, text=True,
                              env=tree.environment(CIB_file=file.name, **environment), check=False)
    return " ".join((done.stdout + done.stderr).split())


def what_if(text):
    """Anything that the fencers log would spoil the XML."""
    return ET.fromstring(run(text, "crm_simulate", "--what-if=c", "--output-as=xml")).find("rehearsal")


def refusal_of_drill(text):
    try:
        return str(drill.plan_for("c", read(text).nodes["c"].fencing))
    except drill.Surprise as error:
        return str(error)


def says(name, said, words):
    tap.report(name, words in said, said)


def all_refuse(name, why, **setup):
    text, lost = cluster(**setup), cluster(**setup, states={"c": cibs.LOST})
    risks = {risk.get("code"): risk.get("text") for risk in what_if(text).iter("risk")}
    says(name + ": the what-if analysis", risks.get("cannot-fence", ""), f"c cannot be fenced ({why})")
    says(name + ": crm_resource", run(lost, "crm_resource", "--why", "-r", "web"),
         f"cannot be fenced ({why})")
    says(name + ": crm_mon", run(lost, "crm_mon", "-1", "--include=diagnosis"), f"cannot be fenced ({why})")
    says(name + ": crm_verify", run(text, "crm_verify", "-V"), f"No device can fence c ({why})")
    says(name + ": the drill", refusal_of_drill(text), "no device resets c: " + why)


def refusals():
    misspelt = power(pcmk_host_list="a b c", pcmk_host_check="static_list")
    all_refuse("sbd is missing", "sbd does not run there", options=SBD, record="none")
    all_refuse("the watchdog is for others", "the device watchdog lists only other nodes",
               devices=watchdog("a b"), options=SBD)
    all_refuse("watchdog fencing is off", devices=watchdog("a b c"),
               why="the device watchdog is not used, because stonith-watchdog-timeout is not set")
    all_refuse("a misspelt host check", devices=misspelt,
               why="the device power is not used, because its pcmk_host_check is invalid")
    says("the advice names that value's effect", run(cluster(misspelt), "crm_verify", "-V"),
         "the device fences no node")
    tap.equal("the digest that a drill has stored stays valid",
              read(cluster(misspelt + watchdog("c"))).nodes["c"].fencing.digest, "ac674ae556c933f6")


def levels_and_watchdog():
    failed = {node: {"fail-count-power#start_0": "INFINITY"} for node in "abc"}
    for levels, risks in ((), []), (("power",), ["device-failed"]), (("power", "watchdog"), []):
        text = cluster(power(pcmk_host_list="a b c"), SBD, levels=levels, transient=failed)
        tap.equal(f"a failed device, sbd, and the levels {levels}",
                  ([risk.get("code") for risk in what_if(text).iter("risk")],
                   read(text).nodes["c"].fencing.by_watchdog), (risks, not risks))
    devices = power() + power("odd", pcmk_host_check="all")
    for record, unusable in ("5s", ["odd", "typo"]), ("none", ["odd", "typo", "watchdog"]):
        text = cluster(devices, SBD, record, ("power,odd", "typo", "watchdog"))
        advice = ET.fromstring(small.run(text, "crm_verify", "-L", "--output-as=xml")).iter("advice")
        tap.equal(f"useless devices of levels, with the record {record}",
                  [re.search(r"its device (\S+)", each.get("text"))[1] for each in advice
                   if (each.get("id"), each.get("subject")) == ("level-unusable", "c")], unusable)


def assumptions():
    def assumed(**setup):
        return {each.get("text") for each in what_if(cluster(**setup)).iterfind("assumption")}

    def why(**setup):
        return run(cluster(**setup, states={"c": cibs.LOST}), "crm_resource", "--why", "-r", "web")

    general = assumed(devices=power(pcmk_host_list="c"))
    tap.equal("a device without a list", assumed(devices=power()) - general,
              {"Fence device power can fence every node (its configuration names none)"})
    general.add("sbd runs on every node with a watchdog that works, and has no disk (there is no fence_sbd "
                "device)")
    tap.equal("sbd without a record", assumed(options=SBD, record=None) - general,
              {"sbd runs on c, which has not recorded that"})
    tap.equal("sbd with a record", assumed(options=SBD), general)
    says("the diagnosis names the first", why(devices=power()), "fenced (assuming that power can do that)")
    says("and the second", why(options=SBD, record=None), "fenced (assuming that sbd runs there)")


def agents_refute_assumptions():
    def without_device(text, knowing):
        """knowing: the device that has given a status for c"""
        answers = [SimpleNamespace(device=knowing, target="c", is_listed=False, status=0)]
        known = SimpleNamespace(needs_fencing=True, has_plugins=False, fencing=answers, proven={},
                                unconfirmed={"c": read(text).nodes["c"].fencing.unconfirmed()})
        nodes = {name: SimpleNamespace(cib=known, nodes=[], remarks=[]) for name in "abc"}
        return [finding.subject for finding in findings.check_assumed_targets(nodes)]

    devices = power() + power("spare")
    for name, text, wanted in (
            ("any device may do it", cluster(devices), []),
            ("its level needs another", cluster(devices, levels=["power"]), ["c"]),
            ("its watchdog is left", cluster(devices, SBD, levels=["power"]), []),
            ("the watchdog is for others", cluster(devices + watchdog("a"), SBD, levels=["power"]), ["c"])):
        tap.equal("quorate-check: only a spare device knows c, and " + name, without_device(text, "spare"),
                  wanted)


def no_false_reasons():
    said = run(cluster(power(pcmk_host_list="a b")), "crm_simulate", "--what-if=c")
    tap.report("a node that is supposed to be lost is not called alive",
               "cannot be fenced" in said and "alive" not in said, said)
    devices = "".join(power(name, pcmk_host_list="a b c") for name in ("dump", "power"))
    said = run(cluster(devices, levels=["dump,gone", "dump,gone", "dump,power"]), "crm_verify", "-V")
    tap.report("a device that all may use is not blamed on a ban",
               "No device can fence c" in said and "Only c" not in said, said)


def local_time():
    """The list leaves c out for this hour and the next, by a clock that is 12 hours ahead of UTC."""
    hour = datetime.datetime.now(datetime.timezone.utc).hour + 12
    hours = "".join(element("date_expression", element("date_spec", id=f"s{k}", hours=(hour + k) % 24),
                            id=f"d{k}", operation="date_spec") for k in (0, 1))
    ruled = element("instance_attributes", element("rule", hours, id="now", score=0, boolean_op="or") +
                    element("nvpair", id="list", name="pcmk_host_list", value="a b"), id="ruled")
    text = cluster(primitive("watchdog", WATCHDOG, inner=ruled), SBD, "none")
    tap.equal("crm_mon evaluates the watchdog device's rules in local time",
              ["c cannot be fenced by watchdog" in run(text, "crm_mon", "-1", TZ=zone)
               for zone in ("UTC0", "EAST-12")], [True, False])


def main():
    for check in (refusals, levels_and_watchdog, assumptions, agents_refute_assumptions, no_false_reasons,
                  local_time):
        check()
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
