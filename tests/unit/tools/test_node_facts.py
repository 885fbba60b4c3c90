#!/usr/bin/env python3
"""What crm_incidents makes of a node's facts, word for word. TAP."""
import os
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.tap import equal


def event(name, at, **more):
    return ET.tostring(ET.Element(name, {k: str(v) for k, v in dict(more, at=at).items()}), "unicode")


def fact(at, kind, **more):
    return event("fact", at, kind=kind, node="a", **more)


def fenced(node, at=3605, **more):
    return event("fencing", at, node=node, action="reboot", failed="false", by="c", **more)


def booted(alive=3590, **more):
    return fact(3700, "recorder-started", text="second", number=3660, alive=alive, **more)


STARTED = [fact(100, "recorder-started", text="first", number=50), fact(101, "heard")]
OWN_LOSS = [event("recovery", 3600, node="a", took=0), fenced("a", asked=3600)]
LOSS = [event("lost", 3600, node="b")]
ASK_THERE = "for what b saw itself, run crm_incidents there when it is back"


def listed(events, facts, kinds=("seen", "own", "hint"), started=STARTED):
    with tempfile.TemporaryDirectory() as folder:
        for name, lines in ("events-v1", events), ("facts-v8", started + facts):
            if lines or name == "events-v1":
                with open(os.path.join(folder, name), "w", encoding="utf-8") as f:
                    f.writelines(line + "\n" for line in lines)
        out = subprocess.run(["crm_incidents", "--folder", folder, "--output-as=xml"], check=True,
                             env=tree.environment(TZ="UTC", LC_ALL="C"), stdout=subprocess.PIPE).stdout
    return [t.get("text") for t in ET.fromstring(out).iter("trouble") if t.get("kind") in kinds]


def of_others():
    lost = fact(3580, "quorum-lost", sbd="true")
    equal("sbd is blamed on a loss of quorum only if that has lasted",
          [[text.partition("Z: ")[2] for text in listed(OWN_LOSS, facts, kinds=("own",))]
           for facts in ([lost], [lost, fact(3581, "quorum-back")])],
          [["it lost quorum, for which its sbd may reset it"], ["it lost quorum", "it had quorum again"]])
    links = [fact(600, "link-down", peer="b", number=1), fact(700, "link-down", peer="b", number=2),
             fact(710, "link-up", peer="b", number=2), fact(3595, "link-down", peer="b")]
    equal("each link that was down is listed, and no cause is named",
          listed(LOSS, links + [fact(3600, "peer-silent", peer="b")]),
          ["link 0 to b went down at 00:59:55Z", "link 1 to b went down at 00:10:00Z",
           "b dropped out of the ring at 01:00:00Z without a leave message; from outside, a network fault "
           "looks the same as a node that has halted", ASK_THERE])
    equal("a leave message, and a request to shut down",
          listed([event("lost", 3600, node="b", shutdown=3540)], [fact(3600, "peer-left", peer="b")])[:2],
          ["b had asked to shut down at 00:59:00Z, and had not finished",
           "corosync on b was shut down: it sent its leave message at 01:00:00Z"])
    equal("the leave message of an earlier restart is not this loss's",
          listed(LOSS, [fact(3550, "peer-left", peer="b"), fact(3560, "peer-joined", peer="b")]), [ASK_THERE])
    equal("links that a fencing has taken down are not its cause",
          listed(LOSS + [fenced("b", asked=3590)], [links[-1], fact(3600, "peer-silent", peer="b")]),
          ["b was still in the ring when its fencing was requested at 00:59:50Z", ASK_THERE])
    equal("a node is lost only if it left the ring before its fencing",
          [listed(LOSS + [fenced("b", asked=3590)], [fact(at, "peer-silent", peer="b")], ["lost", "offline"])
           for at in (3590, 3600)], [["b was lost"], ["b went offline during its fencing"]])
    at_once, by_hand = ([fenced("b", 3600, asked=3600, **more)] for more in ({}, {"client": "admin.1"}))
    equal("within one second, the order of the record and the requester decide that",
          [len(listed(events, [fact(3600, "peer-left", peer="b")], ["lost", "seen"]))
           for events in (LOSS + at_once, at_once + LOSS, LOSS + by_hand)], [2, 0, 0])
    equal("a node that returns and is then reset was lost the first time",
          listed(LOSS + [fenced("b", asked=3600)],
                 [fact(3600 + 2 * i, "peer-" + kind, peer="b")
                  for i, kind in enumerate(("silent", "joined", "silent"))])[0][:38],
          "b dropped out of the ring at 01:00:00Z")
    loop = LOSS + [fenced("b", asked=3600), event("lost", 3625, node="b"), fenced("b", 3626, asked=3625),
                   fenced("b", 3646, asked=3645), event("lost", 3650, node="b")]
    ring = {3600: "silent", 3615: "joined", 3625: "left", 3640: "joined", 3650: "silent"}
    lines = listed(loop, [fact(at, "peer-" + kind, peer="b") for at, kind in ring.items()], ["seen"])
    equal("each loss of a fencing loop has its own facts", [line.split(" without")[0] for line in lines],
          ["b dropped out of the ring at 01:00:00Z",
           "corosync on b was shut down: it sent its leave message at 01:00:25Z",
           "b was still in the ring when its fencing was requested at 01:00:45Z"])
    equal("a fencing that two DCs have requested keeps the first reason, since the second may be its effect",
          listed([fenced("b", asked=3590, why="db failed"), fenced("b", asked=3600, why="gone")], [],
                 ["fenced"]), ["b was fenced (reboot) by c between 00:59:50Z and "
                              "01:00:05Z; reason: db failed"])
    equal("a remote node has no record",
          listed([event("lost", 3600, node="b", remote="true"), fenced("b")], []),
          ['b is a remote node, of which the cluster sees only the connection: run "journalctl -u '
           'pacemaker_remote" there'])


def of_itself():
    boot = "a at 01:01:00Z: the machine booted; it had recorded no shutdown, and last recorded at 00:59:5%dZ"
    down = [fact(3595, "link-down", peer=peer, interface="eth0", state="no-carrier") for peer in "bc"]
    equal("a pulled cable", listed(OWN_LOSS, down + [booted()]),
          ["a at 00:59:55Z: link 0 to b, c went down; interface eth0 had no carrier (check its cable and "
           "switch port)", boot % 5])
    equal("the daemons that exit with corosync are left out",
          listed(OWN_LOSS, [fact(3592, "daemon-exited", text="pacemaker-based", number=102),
                            fact(3592, "out-of-memory", number=9), fact(3592, "corosync-died")]),
          ["a at 00:59:52Z: the kernel's out-of-memory killer had ended a process in the last 9 s",
           "a at 00:59:52Z: corosync died without a shutdown, while the machine ran"])
    equal("a pause that ends after the fencing belongs to it, and the network is not blamed",
          listed(OWN_LOSS, [fact(3608, "token-lost", interface="eth0", state="up"),
                            fact(3650, "paused", number=60000)])[1:],
          ["a at 01:00:50Z: corosync had not been scheduled for 60.0 s"])
    earlier = [fact(3520, "link-down", peer="b"), fact(3530, "peer-silent", peer="b"),
               fact(3560, "peer-joined", peer="b")]
    equal("the loss of a peer that has returned is no cause", listed([fenced("a")], earlier), [])
    equal("a machine that halts", [line[:20] for line in listed(OWN_LOSS, [booted()])],
          [boot[:20], "a recorded no fault "])
    earlier_boot = fact(3585, "recorder-started", text="second", number=3584, alive=3570)
    equal("a record that has not gone on since the loss proves no halt",
          listed(OWN_LOSS, [earlier_boot], ["hint"]), [])
    equal("facts that could not be written prove no halt", listed(OWN_LOSS, [booted(unwritten=3601)]),
          ["a at 01:01:00Z: the machine booted",
           "a at 01:00:01Z: it could not write to its disk, so some of what it saw until then is missing"])
    equal("nor does a record that ends while the node is a member", listed(OWN_LOSS, [booted(3540)])[1:],
          ["the record of a ends well before its loss, so it shows no cause; check whether its disk hung or "
           "was read-only"])
    equal("a fence race is named if the two asked at once, and without a delay",
          [listed(OWN_LOSS, [fact(at, "fencing-asked", text=target, number=undelayed)], ["hint"])
           for at, target, undelayed in ((3600, "c", 1), (3600, "c", 0), (3600, "b", 1), (3560, "c", 1))],
          [["a lost a fence race against c, and no delay was set; pcmk_delay_base or priority-fencing-delay "
            "chooses the winner"], [], [], []])
    equal("a disk that was full long before changes nothing",
          listed(OWN_LOSS, [fact(900, "named", unwritten=800), booted()]), listed(OWN_LOSS, [booted()]))
    stops = [fact(3605, "daemon-exited", text="pacemaker-controld", number=100),
             fact(3606, "stack-stopped", number=1), fact(3606, "corosync-stop", text="by a request")]
    equal("a stack that stops after its own fencing has not failed", listed([fenced("a")], stops),
          ["a at 01:00:05Z: Pacemaker stopped because it learned of its own fencing"])
    equal("but one that is fenced later has", "status 100" in listed([fenced("a", 3620)], stops)[0], True)
    equal("a record that ends long before the loss proves no halt", listed(OWN_LOSS, [booted(600)])[1:], [])
    equal("beside a corosync that reports nothing, no facts prove nothing",
          listed(OWN_LOSS, [booted()], started=STARTED[:1]), [boot % 0])
    equal("a stop of long ago explains a fencing at the cluster's start",
          listed([fenced("a")], [fact(600, "stack-stopped"), fact(600, "recorder-ended"), booted(600)]),
          ["a at 00:10:00Z: Pacemaker stopped", "a at 01:01:00Z: the machine booted"])
    equal("but not if a start has followed",
          listed([fenced("a")], [fact(600, "stack-stopped"), fact(700, "stack-started")]), [])
    flaps = [fact(3500 + 2 * i, ("link-down", "link-up")[i % 2], peer="b") for i in range(40)]
    lines = listed(OWN_LOSS, flaps + [fact(3592, "corosync-died")])
    equal("a link that flaps is counted, and hides nothing", (len(lines), "died" in lines[-1]), (3, True))
    equal("a fencing that the node learns of again is listed once",
          listed([fenced("a", watchdog="true"), fenced("a", 3606, late="true")], [], ["fenced"]),
          ["a was fenced (reboot) by its own watchdog (sbd)"])


def without_fencing():
    equal("a daemon that is replaced is an incident",
          listed([], [fact(600, "daemon-" + kind, text="crmd") for kind in ("hung", "killed", "replaced")]),
          ["a at 00:10:00Z: crmd did not answer, so pacemakerd killed it",
           "a at 00:10:00Z: crmd was started again"])
    rejoin = [fact(3605, "daemon-exited", text="pacemaker-controld", number=75)]
    equal("a controller that exits to join again is none, and has not failed",
          [listed([], rejoin), listed([fenced("a")], rejoin)],
          [[], ["a at 01:00:05Z: pacemaker-controld exited with status 75 (to join again)"]])
    flaps = [fact(600 + 40 * i, ("link-down", "link-up")[i % 2], peer="b") for i in range(6)]
    equal("so is a link that goes down three times, unless its peer has left in between",
          [listed([], facts) for facts in (flaps, flaps[:4], [*flaps[:3], fact(690, "peer-left", peer="b"),
                                                              *flaps[3:]])],
          [["a at 00:10:00Z: link 0 to b went down", "a at 00:10:40Z: link 0 to b came up again"], [], []])
    equal("an orderly reboot is none, nor is a peer's",
          listed([], [fact(500, "link-down", peer="b", state="up"), fact(590, "stack-stopping"),
                      fact(600, "stack-stopped"), fact(600, "recorder-ended"), booted(600)]), [])
    equal("damaged facts and those of a later release are skipped",
          listed(LOSS, ["<fact", fact(3599, "later"), fact(3599, "link-down", peer="b", number=99),
                        fact(3600, "peer-silent", peer="b")])[1:], [ASK_THERE])
    old = LOSS + [fenced("b")]
    equal("a record of release 0.5 reads as before, also once facts have begun",
          [listed(old, facts, ("lost", "fenced", "seen", "own", "hint"), []) for facts in ([], [booted()])],
          [["b was lost", "b was fenced (reboot) by c"]] * 2)


for part in (of_others, of_itself, without_fencing):
    part()
sys.exit(tap.finish())
