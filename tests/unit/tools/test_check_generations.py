#!/usr/bin/env python3
"""quorate-check reports which limits of a mixed cluster apply, and no problem where Quorate works (TAP)."""

import os
import subprocess
import sys
import tempfile

from lib import tap
from lib.cibs import element, primitive
from lib.sched import written_states
from lib.unpacked_package import unpack, write

V215, V216, V217, V218, V219 = "3.16.1", "3.17.4", "3.19.0", "3.19.5", "3.19.6"
V300, V302 = "3.20.0", "3.20.5"
QUORATE = V302
CERTIFICATES = "# PCMK_crl_file=/none\nPCMK_ca_file={0}\n PCMK_cert_file=\"{0}\"\nPCMK_key_file='{0}'\n"


def cluster(*members, mark=None, values=(), options=None, schema="3.9"):
    """members: their feature sets, the DC's first; mark: the CIB's, if it is not the DC's."""
    status = "".join(written_states.node(k, "", {"#feature-set": m}) for k, m in enumerate(members, 1))
    pairs = "".join(element("nvpair", id="web-instance_attributes-%d" % k, name="p%d" % k, value=value)
                    for k, value in enumerate(values))
    resource = primitive("web", inner=element("instance_attributes", pairs, id="web-instance_attributes"))
    resource += primitive("power", "stonith:fence_power")
    options = {"stonith-enabled": "true", "startup-fencing": "false", **(options or {})}
    return written_states.state(resource, status, options=options, nodes=max(len(members), 1),
                                schema="pacemaker-" + schema, crm_feature_set=mark or (*members, V215)[0])


def option(name, value, last_without, first_with):
    """The oldest member decides."""
    yield cluster(first_with, last_without, options={name: value}), "", ["problem options: node2 ", name]
    yield cluster(first_with, V302, options={name: value}), "", ["ok options:"]


def scenarios():
    """(CIB, environment, beginnings of lines that must follow each other). No other problem may be found."""
    releases = {V215: "2.1.5", V216: "2.1.6", V217: "2.1.7", V218: "2.1.8", V219: "2.1.9", V302: "3.0.2"}
    for number, release in releases.items():
        yield cluster(number), "", ["ok DC: node1 has feature set %s (Pacemaker %s)" % (number, release)]
    yield cluster(V300, V300, schema="4.0"), "", [
        "ok DC: node1 has feature set 3.20.0 (Pacemaker 3.0.0)",
        "Pacemaker 2.1.5 cannot join",
        "ok schema: pacemaker-4.0",
        "upstream nodes that lack it cannot join",
        "ok spelling:",
        "ok options:",
        "ok certificates: none",
        "ok configuration: valid",
    ]
    yield cluster(QUORATE, V300, mark=V215), "", ["ok DC: node1 runs Quorate", "ok schema:", "ok spelling:"]
    yield cluster("3.21.0"), "", ["problem DC: node1 has feature set 3.21.0; Quorate knows those up to"]
    yield cluster("3.15.1"), "", ["problem DC: node1 has feature set 3.15.1; upgrade"]
    yield cluster(), "", ["skipped DC:"]
    yield cluster(V300, V300, options={"enable-startup-probes": "false"}), "", ["advice [no-probes:"]
    yield cluster(V217, options={"have-watchdog": "true"}), "", ["note sbd:"]

    yield cluster(QUORATE, V219, mark=V215, schema="4.0"), "", ["note schema: pacemaker-4.0, which node2"]
    yield cluster(V218, schema="3.10"), "", ["ok schema: pacemaker-3.10", "upstream nodes that lack it"]
    yield cluster(V300, schema="4.1"), "", ["problem schema: pacemaker-4.1; Quorate knows those up to"]

    values = ["secret's", "&quot;A&amp;B&quot; Zoë", "Zoë &quot;secret&quot;", "secret&#9;"]
    places = ["value of nvpair web-instance_attributes-%d" % k for k in (0, 2, 3)] + ["ok options:"]
    yield cluster(V300, V300, values=values), "", ["note spelling:", *places]
    yield cluster(V215, QUORATE, values=values), "", ["note spelling:", *places]
    yield cluster(V217, V218, values=values), "", ["problem spelling: node2 and the DC node1", *places]
    yield cluster(QUORATE, V215, V300, mark=V215, values=values), "", ["note spelling:"]
    yield cluster(QUORATE, QUORATE, mark=V215, values=values), "", ["ok spelling:"]
    yield cluster(V215, V300, values=values[1:2]), "", ["ok spelling:"]
    yield cluster(V300, values=["'"] * 23), "", ["value of nvpair web-instance_attributes-19", "and 3 more"]

    yield from option("node-pending-timeout", "2min", V216, V217)
    yield from option("no-quorum-policy", "fence", V218, V219)
    yield from option("fencing-timeout", "90s", V300, V302)
    harmless = {"node-pending-timeout": "0", "no-quorum-policy": "suicide"}
    harmless |= {"fencing-timeout": "2min", "stonith-timeout": "120s"}
    yield cluster(V215, options=harmless), "", ["ok options:"]
    yield cluster(options={"fencing-action": "off"}), "", ["note options:", "fencing-action is ignored"]
    yield cluster(V219, options={"fence-remote-without-quorum": "true"}), "", ["note options: Pacemaker"]

    there, missing = CERTIFICATES.format(__file__), CERTIFICATES.format("/none")
    yield cluster(V300), there, ["note certificates: Quorate uses them"]
    yield cluster(V300), there + "PCMK_key_file=pkcs11:id=1\n", ["note certificates: Quorate uses them"]
    yield cluster(V219), there, ["problem certificates: Quorate would accept only these"]
    yield cluster(V300), missing, ["problem certificates:", "PCMK_ca_file: cannot read /none"]
    yield cluster(V300), there + "PCMK_key_file=\n", ["problem certificates:", "PCMK_key_file is not set"]
    yield cluster(V300), 'PCMK_ca_file="/none\n', ["problem certificates: /"]
    yield "<cib", "", ["problem versions: not checked"]


def check(tmp, programs, state, environment):
    """Exit status and lines of output."""
    write(tmp + "/cib.xml", state)
    write(tmp + "/environment", environment)
    command = [sys.executable, programs + "/quorate-check", "--cib", tmp + "/cib.xml"]
    command += ["--environment", tmp + "/environment", "--corosync-conf", tmp + "/none"]
    env = dict(os.environ, PATH=programs + os.pathsep + os.environ["PATH"], CIB_shadow_dir=tmp)
    done = subprocess.run(command, env=env, stdout=subprocess.PIPE, text=True, check=False)
    return done.returncode, [" ".join(line.split()) for line in done.stdout.splitlines()]


def main():
    with tempfile.TemporaryDirectory() as tmp:
        programs = unpack(tmp)
        write(tmp + "/usr/lib/ocf/resource.d/pacemaker/Dummy", "")
        write(programs + "/fence_power", "")
        for state, environment, wanted in scenarios():
            status, lines = check(tmp, programs, state, environment)
            runs = [lines[k : k + len(wanted)] for k in range(len(lines) - len(wanted) + 1)]
            good = any(all(map(str.startswith, run, wanted)) for run in runs)
            good = good and status == wanted[0].startswith("problem") and "secret" not in "".join(lines)
            tap.report(wanted[0], good, lines)
        write(tmp + "/usr/lib/pacemaker/quorate-check-nodes", "#!/bin/sh\nexit 64\n", 0o755)
        lines = [line for line in check(tmp, programs, cluster(V300), "")[1] if " versions: " in line]
        tap.report("a release that lacks the option is no problem",
                   [line.split()[0] for line in lines] == ["skipped"], lines)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
