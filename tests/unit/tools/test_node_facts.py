#!/usr/bin/env python3
"""What crm_incidents makes of the nodes' facts, word for word. b is the DC, and a is lost. TAP."""
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.incident_record import Record
from lib.tap import equal

SILENT = ("a dropped out of the ring at 01:00:00Z without a leave message; from outside, a network "
          "fault looks "
          "the same as a node that has halted")
BOOT = "a at 01:01:00Z: the machine booted; it had recorded no shutdown, and last recorded at 00:59:5%dZ"


def started(heard=True):
    r = Record().begin(100, "a").begin(100, "b").fact(100, "a", "recorder-started", text="first", number=50)
    return r.fact(101, "a", "heard") if heard else r


def of(node, *facts, r=None):
    """facts: (at, kind) or (at, kind, attributes)"""
    r = r or started()
    for at, kind, *more in facts:
        r.fact(at, node, kind, **(more[0] if more else {}))
    return r


def lost(r, **more):
    return r.lost(3600, "a", unnoticed=8, **more).fenced(3605, "a", 3600, by="c")


def booted(r, alive=3590, **more):
    return r.fact(3700, "a", "recorder-started", text="second", number=3660, alive=alive,
                  **more).begin(3702, "a", "two")


def listed(record, *kinds):
    with tempfile.TemporaryDirectory() as folder:
        for name, text in record.files().items():
            with open(os.path.join(folder, name), "w", encoding="utf-8") as f:
                f.write(text)
        out = subprocess.run(["crm_incidents", "--folder", folder, "--output-as=xml"], check=True,
                             env=tree.environment(TZ="UTC", LC_ALL="C"), stdout=subprocess.PIPE).stdout
    return [t.get("text") for t in ET.fromstring(out).iter("trouble")
            if t.get("kind") in (kinds or ("own", "hint"))]


def of_others():
    a = {"peer": "a"}
    links = [(600, "link-down", dict(a, number=1)), (700, "link-down", dict(a, number=2)),
             (710, "link-up", dict(a, number=2)), (3595, "link-down", a), (3600, "peer-silent", a)]
    equal("each link that was down is listed, and no cause is named",
          listed(lost(of("b", *links)), "seen", "hint"),
          ["link 1 to a went down at 00:10:00Z", "link 0 to a went down at 00:59:55Z", SILENT,
           "what a saw itself will be listed here when it is back"])
    equal("a leave message, and a request to shut down",
          listed(lost(of("b", (3600, "peer-left", a)), shutdown=3540), "seen"),
          ["a had asked to shut down at 00:59:00Z, and had not finished",
           "corosync on a was shut down: it sent its leave message at 01:00:00Z"])
    equal("the leave message of an earlier restart is not this loss's",
          listed(lost(of("b", (3550, "peer-left", a), (3560, "peer-joined", a))), "seen"), [])
    equal("links that a fencing has taken down are not its cause",
          listed(lost(of("b", *links[-2:]), offline=True, asked=3590), "seen", "lost", "offline"),
          ["a went offline during its fencing",
           "a was still in the ring when its fencing was requested at 00:59:50Z"])
    equal("a remote node has no record",
          listed(started().lost(3600, "far", remote=True).fenced(3605, "far", remote=True)),
          ['far is a remote node, of which the cluster sees only the connection: run "journalctl -u '
           'pacemaker_remote" there'])


def of_itself():
    no_quorum = (3580, "quorum-lost", {"sbd": True})
    equal("sbd is blamed on a loss of quorum only if that has lasted",
          [listed(lost(of("a", *facts)), "own")
           for facts in ([no_quorum], [no_quorum, (3581, "quorum-back")])],
          [["a at 00:59:40Z: it lost quorum, for which its sbd may reset it"], []])
    down = [(3595, "link-down", dict(peer=peer, interface="eth0", state="no-carrier")) for peer in "bc"]
    equal("a pulled cable", listed(booted(lost(of("a", *down)))),
          ["a at 00:59:55Z: link 0 to b, c went down; interface eth0 had no carrier (check its "
           "cable and switch port)",
           BOOT % 5])
    up = {"interface": "eth0", "state": "up"}
    equal("a firewall", listed(booted(lost(of("a", (3596, "token-lost", up)))), "hint")[0][:45],
          "a saw its ring fail while its interface was u")
    equal("the daemons that exit with corosync are left out",
          listed(lost(of("a", (3592, "daemon-exited", dict(text="pacemaker-based", number=102)),
                         (3592, "out-of-memory", {"number": 9}), (3592, "corosync-died"))), "own"),
          ["a at 00:59:52Z: the kernel's out-of-memory killer had ended a process in the last 9 s",
           "a at 00:59:52Z: corosync died without a shutdown, while the machine ran"])
    r = of("a", (3608, "token-lost", up), (3650, "paused", {"number": 60000}), r=lost(started()))
    equal("a pause that ends after the fencing belongs to it, and the network is not blamed",
          listed(r.begin(3700, "a"))[1:], ["a at 01:00:50Z: corosync had not been scheduled for 60.0 s"])
    b = {"peer": "b"}
    equal("the loss of a peer that has returned, or that the others lack too, is no cause",
          listed(lost(of("a", (3520, "link-down", b), (3530, "peer-silent", b), (3555, "link-up", b),
                         (3560, "peer-joined", b), (3590, "link-down", dict(up, peer="d")))), "own"), [])
    equal("a machine that halts", [line[:20] for line in listed(booted(lost(started())))],
          [BOOT[:20], "a recorded no fault "])
    equal("facts that could not be written prove no halt", listed(booted(lost(started()), unwritten=3601)),
          ["a at 01:00:01Z: it could not write to its disk, so some of what it saw until then is missing",
           "a at 01:01:00Z: the machine booted"])
    r = of("a", (3595, "link-down", dict(up, peer="b", unwritten=3590)), (3600, "peer-silent", b))
    equal("nor a fault of the network, if the disk had room again before the loss",
          listed(lost(r).begin(3700, "a"), "hint"), [])
    r = of("a", (3020, "link-down", dict(up, peer="b")), (3030, "peer-silent", b)).begin(3100, "a", "two")
    equal("what a node saw before a boot is no cause, even if the fact of that boot is missing",
          listed(lost(r), "own"), [])
    equal("nor does a record that ends while the node is a member", listed(booted(lost(started()), 3540))[1:],
          ["the record of a ends well before its loss, so it shows no cause; check whether its disk "
           "hung or was read-only"])
    equal("nor a corosync that reports nothing", listed(booted(lost(started(heard=False)))), [BOOT % 0])
    equal("a fence race is named if the two asked for each other, and without a delay",
          [listed(booted(lost(of("a", (3599, "fencing-asked", dict(text=target, number=undelayed))))), "hint")
           for target, undelayed in (("c", 1), ("c", 0), ("b", 1))],
          [["a lost a fence race against c, and no delay was set; pcmk_delay_base or priority-fencing-delay "
            "chooses the winner"], [], []])
    equal("a request for a node that has joined since is no cause",
          listed(lost(of("a", (3520, "fencing-asked", dict(text="far"))).joined(3530, "far")), "own"), [])
    stops = [(3605, "daemon-exited", dict(text="pacemaker-controld", number=100)),
             (3606, "stack-stopped", {"number": 1}), (3606, "corosync-stop", {"text": "by a request"})]
    equal("a stack that stops after its own fencing has not failed",
          listed(of("a", *stops).fenced(3605, "a", 3604)),
          ["a at 01:00:05Z: Pacemaker stopped because it learned of its own fencing"])
    equal("but one that is fenced later has",
          "status 100" in listed(of("a", *stops).fenced(3620, "a", 3619))[0], True)
    equal("a stop of long ago explains a fencing at the cluster's start",
          listed(booted(of("a", (600, "stack-stopped"), (600, "recorder-ended")).fenced(3605, "a"), 600)),
          ["a at 00:10:00Z: Pacemaker stopped", "a at 01:01:00Z: the machine booted"])
    equal("but not if a start has followed",
          listed(of("a", (600, "stack-stopped"), (700, "stack-started")).fenced(3605, "a")), [])
    flaps = [(3500 + 2 * i, ("link-down", "link-up")[i % 2], b) for i in range(40)]
    lines = listed(lost(of("a", *flaps, (3592, "corosync-died"))), "own")
    equal("a link that flaps is counted, and hides nothing", (len(lines), "died" in lines[-1]), (3, True))
    equal("a fencing that a node finds again in the fencer's history is listed once",
          listed(started().fenced(3605, "a", 3604, watchdog=True).fenced(3606, "a", 3604, late=True,
                                                                         witness="a"), "fenced"),
          ["a was fenced (reboot) by its own watchdog (sbd)"])


def without_fencing():
    equal("a daemon that is replaced is an incident",
          listed(of("a",
                    *((600, "daemon-" + kind, {"text": "crmd"}) for kind in ("hung", "killed", "replaced")))),
          ["a at 00:10:00Z: crmd did not answer, so pacemakerd killed it",
           "a at 00:10:00Z: crmd was started again"])
    rejoin = (3604, "daemon-exited", dict(text="pacemaker-controld", number=75))
    equal("a controller that exits to join again is none, and has not failed",
          [listed(of("a", rejoin)), listed(of("a", rejoin).fenced(3605, "a"))],
          [[], ["a at 01:00:04Z: pacemaker-controld exited with status 75 (to join again)"]])
    flaps = [(600 + 40 * i, ("link-down", "link-up")[i % 2], {"peer": "b"}) for i in range(6)]
    equal("so is a link that goes down three times, unless its peer has left in between",
          [listed(of("a", *facts))
           for facts in (flaps, flaps[:4], [*flaps[:3], (690, "peer-left", {"peer": "b"}), *flaps[3:]])],
          [["a at 00:10:00Z: link 0 to b went down", "a at 00:10:40Z: link 0 to b came up again"], [], []])
    equal("an orderly reboot is none, nor is a peer's",
          listed(booted(of("a", (500, "link-down", dict(peer="b", state="up")), (590, "stack-stopping"),
                           (600, "stack-stopped"), (600, "recorder-ended")), 600)), [])
    equal("facts of a later release are skipped",
          listed(lost(of("b", (3599, "later"), (3600, "peer-silent", {"peer": "a"}))), "seen"), [SILENT])


for part in (of_others, of_itself, without_fencing):
    part()
sys.exit(tap.finish())
