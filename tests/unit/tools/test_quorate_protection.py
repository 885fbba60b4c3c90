#!/usr/bin/env python3
"""What a plan says before the change: lost protection, failures that are known, advice as an obstacle, and
the last line. TAP."""
import fcntl
import os
import pty
import socket
import struct
import subprocess
import sys
import termios

from lib import cibs, tap
from lib.cibs import clone, group, location, order, primitive
from lib.tap import equal, report
from quorate_cases import BUILD, FENCER, NODES, Copy, codes, database, service

FENCING = {"stonith-enabled": "true"}
WEB = primitive("web")
REMOTE = primitive("far", "ocf:pacemaker:remote", {"server": "10.0.0.3"})


def edited(cluster, *edits):
    """The plan of the export with these replacements."""
    text = cluster.run("export").stdout
    for old, new in edits:
        assert old in text, old
        text = text.replace(old, new)
    path = cluster.path + ".new"
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)
    return cluster.plan("apply", path)


def last_line(result):
    return result["plan"]["text"].splitlines()[-1]


def verdict(what, result, wanted, line):
    equal(what, (codes(result), last_line(result)), (wanted, line))


def fencing():
    cluster = Copy(WEB + FENCER, options=FENCING)
    nobody = "3 nodes cannot be fenced, and no service stays down."
    verdict("the stop of the only device", cluster.plan("stop", "fencer"), ["no-fencing"], nobody)
    equal("--force overrides that", cluster.plan("stop", "fencer", "--force")["status"], 0)
    verdict("fencing is switched off", edited(cluster, ('value="true"', 'value="false"')), ["no-fencing"],
            nobody)
    result = edited(cluster, ("alpha beta gamma", "alpha beta gama"))
    equal("a node drops out of the host list", [each["node"] for each in result["plan"]["unfenceable"]],
          ["gamma"])
    for words in ("restart", "fencer"), ("standby", "alpha"), ("maintenance", "on"):
        equal(" ".join(words) + " keeps the fencing", codes(cluster.plan(*words)), [])
    spare = Copy(WEB + FENCER + FENCER.replace("fencer", "spare"), options=FENCING)
    equal("so does the stop of one of two devices", codes(spare.plan("stop", "spare")), [])
    levels = "".join(cibs.fencing_levels(node, "spare", "fencer") for node in NODES)
    spare.create("configuration", cibs.element("fencing-topology", levels))
    spare.must("quorate", "stop", "spare", "--yes").must("quorate", "start", "spare", "--yes")
    equal("a file may disable the device of one level too", codes(spare.plan("undo")), [])
    result = edited(spare, ('devices="spare"', 'devices="spear"'))
    equal("but not misspell it", set(codes(result)), {"advice"})


def fencing_that_fails():
    cluster = Copy(WEB + FENCER, location("web", "alpha", 10), FENCING)
    cluster.meta("fencer", "target-role", "Stopped").settle().simulate("--node-fail", "gamma")
    result = cluster.plan("restart", "web")
    equal("nothing is restarted while a node cannot be fenced", codes(result), ["aim-missed", "service-down"])
    equal("and the plan does not say that it is", [(each["certain"], each["fails"] is not None)
                                                   for each in result["plan"]["fencings"]], [(False, True)])
    result = cluster.plan("start", "fencer")
    equal("with the device it is", [each["fails"] for each in result["plan"]["fencings"]], [None])


def failed_starts():
    cluster = Copy(REMOTE + WEB + FENCER.replace("gamma", "gamma far"),
                   location("web", "far", 500) + location("far", "alpha", 10), FENCING)
    address = ("10.0.0.3", "10.0.0.33")
    result = edited(cluster, address)
    report("another address of a remote node in use is refused",
           codes(result) == ["fencing"] and "quorate standby far" in result["message"], result["message"])
    equal("and the last line says why", last_line(result),
          "1 node is fenced if a start fails, and no service stays down.")
    result = cluster.plan("standby", "alpha")
    equal("a connection that only moves gets a note", (codes(result), result["plan"]["notes"]),
          ([], ["far is fenced if its connection cannot be started."]))
    cluster.must("quorate", "standby", "far", "--yes").settle()
    equal("the address of an empty one may change", codes(edited(cluster, address)), [])
    result = edited(Copy(WEB + FENCER, options=FENCING), ("</resources>", REMOTE + "</resources>"))
    equal("a remote node without a device is not said to be fenced",
          (result["plan"]["notes"], last_line(result)),
          (["far stays unclean if its connection cannot be started."],
           "1 node stays unclean if a start fails, and no service stays down."))
    strict = primitive("web", ops=cibs.op("web", "start", "0", **{"on-fail": "fence"}))
    result = Copy(strict + FENCER, options=FENCING).plan("restart", "web")
    equal("a start with on-fail=fence gets a note", (codes(result), result["plan"]["notes"]),
          ([], ["A node is fenced if the start of web fails there (on-fail=fence)."]))


def replicas_and_monitors():
    cluster = database()
    equal("one replica is left", service(cluster.plan("standby", "gamma"), "db-clone")["last_replica"], False)
    cluster.must("quorate", "standby", "gamma", "--yes").settle()
    verdict("the last replica", cluster.plan("standby", "beta"), [],
            "1 service loses its last replica, and none stays down.")
    verdict("a maintenance", cluster.plan("maintenance", "on"), [],
            "2 services are left unwatched, and none stays down.")
    services = cluster.plan("maintenance", "on", "beta")["plan"]["services"]
    equal("that of a node", [each["id"] for each in services if each["unwatched"]], ["db-clone"])


def advice():
    cluster = Copy(group("site", primitive("vip"), WEB), options={"silenced-advice": "no-monitor"})
    cluster.write(cluster.read().replace('uname="alpha"', f'uname="{socket.gethostname()}"'))
    member = '<primitive id="web"'
    verdict("a new member without an agent",
            edited(cluster, (member, '<primitive id="new" class="ocf" provider="no" type="Such"/>' + member)),
            ["advice"], "1 resource will probably fail.")
    checked = Copy(primitive("web", meta={"health-check": "tcp:8080"}))
    verdict("a malformed health check fails nothing", edited(checked, ("tcp:8080", "8080")),
            ["advice"], "1 check predicts harm beyond the forecast.")
    twice = "".join(primitive(name, "ocf:heartbeat:IPaddr2", {"ip": "10.0.0.9"}) for name in ("one", "two"))
    result = edited(cluster, ("</resources>", twice + "</resources>"))
    report("a second resource for an address",
           "[address-twice:two] predicts a second copy" in result["message"], result["message"])
    result = edited(cluster, ("</resources>", twice + "</resources>"), ("no-monitor", "address-twice"))
    report("unless that advice is silenced", "address-twice" not in result["message"], result["message"])
    mounts = "".join(primitive(name, "ocf:heartbeat:Filesystem", {"directory": path})
                     for name, path in (("one", "/srv"), ("two", "/srv/")))
    result = edited(cluster, ("</resources>", mounts + "</resources>"))
    report("a mount point in two spellings", "[mount-twice:two] predicts" in result["message"],
           result["message"])
    unprobed = '<nvpair id="p" name="enable-startup-probes" value="false"/></cluster_property_set>'
    verdict("a guard is switched off", edited(cluster, ("</cluster_property_set>", unprobed)), ["advice"],
            "1 check predicts harm beyond the forecast.")


def last_lines():
    cluster = Copy(group("site", primitive("vip"), WEB) + primitive("mail"))
    result = cluster.plan("stop", "web")
    equal("the last member stops", result["plan"]["text"].splitlines()[1:], [
        "Forecast:", "  site  stops in part on alpha (stopped: web), interrupted",
        "1 service stops in part."])
    verdict("a rename", edited(cluster, ('"mail', '"post')), [], "1 service is stopped and deleted.")
    cluster.create("constraints", order("mail", "site"))
    verdict("everything stops", cluster.plan("stop", "mail"), [], "2 services stay down.")
    failed = Copy(primitive("disk", meta={"target-role": "Stopped"}))
    failed.simulate(*(f"--op-inject=disk_monitor_0@{node}=6" for node in NODES))
    failed.meta("disk", "target-role", "Started").settle()
    result = edited(failed, ("<primitive ", '<clone id="disks"><primitive '),
                    ("</primitive>", "</primitive></clone>"))
    report("an old failure keeps a new clone down", last_line(result) == "1 service stays down." and
           "quorate cleanup disk" in service(result, "disks")["text"], result["plan"]["text"])


def large():
    chain = Copy("".join(primitive(f"r{k}") for k in range(450)),
                 "".join(cibs.colocation(f"r{k + 1}", f"r{k}") for k in range(449)))
    verdict("the stop of a long chain's head", chain.plan("stop", "r0"), [], "450 services stay down.")
    many = clone("many", primitive("one"), **{"clone-max": 2001})
    result = edited(Copy(WEB), ("</resources>", many + "</resources>"))
    equal("a file past a limit gets no forecast", (codes(result), result["plan"]["services"]),
          (["not-applicable"], []))


def on_a_terminal(cluster, columns, *words):
    ours, theirs = pty.openpty()
    fcntl.ioctl(theirs, termios.TIOCSWINSZ, struct.pack("4H", 24, columns, 0, 0))
    subprocess.run([os.path.join(BUILD, "quorate"), *words], env=dict(os.environ, CIB_file=cluster.path),
                   stdin=subprocess.DEVNULL, stdout=theirs, stderr=theirs, check=False)
    os.close(theirs)
    said = b""
    with open(ours, "rb", buffering=0) as terminal:
        try:
            while part := terminal.read(4096):
                said += part
        except OSError:  # the end of a terminal's output
            pass
    return said.decode()


def width():
    cluster = Copy(WEB, "".join(location("web", node, "-INFINITY") for node in ("beta", "gamma")))
    piped = cluster.run("standby", "alpha", "--dry-run")
    for columns in 40, 7:
        said = on_a_terminal(cluster, columns, "standby", "alpha", "--dry-run")
        equal(f"no line is wider than {columns} columns, and nothing is lost",
              (max(map(len, said.splitlines())) <= columns, "".join(said.split())),
              (True, "".join((piped.stdout + piped.stderr).split())))


for part in (fencing, fencing_that_fails, failed_starts, replicas_and_monitors, advice, last_lines, large,
             width):
    part()
sys.exit(tap.finish())
