#!/usr/bin/env python3
"""The timeline of quorate-web: each operation belongs to the state that it followed from, and what another
node decided is told from what the cluster remembers. Speaks TAP."""
import bz2
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.tap import equal

HISTORY = tree.source("web/history")
SAVED, LATER = 1700000000, 1700090000       # the second one is a day after the first
CIB = """<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"
 execution-date="%d"><configuration><crm_config/>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources/><constraints/></configuration><status>
<node_state id="1" uname="n1" in_ccm="true" crmd="online"><lrm id="1"><lrm_resources>
<lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">%s</lrm_resource>
</lrm_resources></lrm></node_state>
<node_state id="2" uname="n2" in_ccm="false" crmd="offline"%s/></status></cib>"""
OP = """<lrm_rsc_op id="web_%s" operation="%s" call-id="%d" rc-code="0" op-status="0" interval="0"
 last-rc-change="%d" exec-time="2000" transition-key="1:1:0:x"/>"""
STOP, START = OP % ("stop", "stop", 5, SAVED + 1), OP % ("start", "start", 9, LATER + 10)
FOUND = """<lrm_rsc_op id="web_last_0" operation="monitor" call-id="3" rc-code="0" op-status="0" interval="0"
 last-rc-change="%d" exec-time="10" transition-key="1:1:7:x"/>""" % (SAVED + 5)
LOST = ' lost="%d" recovered="%d"' % (LATER, LATER + 12)


def history(saved, now):
    """[(when, causes, what was done, how long it took)], the latest first."""
    with tempfile.TemporaryDirectory() as folder:
        for i, text in enumerate(saved):
            with bz2.open("%s/pe-input-%d.bz2" % (folder, i), "wt") as f:
                f.write(text)
        with open(folder + "/cib.xml", "w", encoding="utf-8") as f:
            f.write(now)
        env = tree.environment(QUORATE_SCHEDULER_DIR=folder, CIB_file=folder + "/cib.xml",
                               QUORATE_INCIDENTS_DIR=folder)
        p = subprocess.run([sys.executable, HISTORY], env=env, capture_output=True, text=True, timeout=60,
                           check=True)
    return [(int(t.get("at")), [c.text for c in t.iterfind("cause")],
             [d.get("task") for d in t.iterfind("done")], t.get("took"))
            for t in ET.fromstring(p.stdout).iterfind("transition")]


def main():
    tap.plan(7)
    lost = (LATER, ["n2 was lost"], [], None)
    equal("a node that never led tells what the cluster remembers",
          history([], CIB % (0, STOP + START, LOST)),
          [(LATER + 10, [], ["start"], "2000"), lost, (SAVED + 1, [], ["stop"], "2000")])
    equal("what another node decided later does not belong to the last state that this one saved",
          history([CIB % (SAVED, "", "")], CIB % (0, STOP + START, LOST)),
          [(LATER + 10, [], ["start"], "2000"), lost, (SAVED, ["n2 is not there"], ["stop"], "3000")])
    away = CIB % (SAVED, "", ""), CIB % (SAVED + 9, FOUND, "")
    equal("a probe that finds a service running has not failed", history(away, away[1])[0],
          (SAVED + 9, [], [], None))
    for code, causes in ((2, []), (5, []), (190, []), (1, ["monitor of web on n1 failed"])):
        probed = CIB % (SAVED + 9, FOUND.replace('rc-code="0"', 'rc-code="%d"' % code), "")
        equal("a probe that returns %d has the scheduler's meaning" % code,
              history([away[0], probed], probed)[0][1], causes)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
