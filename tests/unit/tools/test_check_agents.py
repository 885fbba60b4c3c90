#!/usr/bin/env python3
"""The agents that quorate-check runs change nothing, and their secrets stay out of the facts (TAP).

The test has mounts and a network of its own, in which it installs its agents."""
import dataclasses
import hashlib
import os
import select
import socket
import subprocess
import sys
import tempfile

from lib import cibs, tap
from lib.check_nodes import agents, read, sandbox
from lib.cibs import primitive
from lib.unpacked_package import write

FENCE_AGENT = """#!/bin/sh
given=$(cat)
case $given in *action=metadata*) echo '<resource-agent name="x"><parameters><parameter name="plug"/>
<parameter name="pin" private="1"/><parameter name="ip" obsoletes="ipaddr"/></parameters>
<actions><action name="status"/>%s</actions></resource-agent>'; exit ;; esac
echo "$given" > /usr/sbin/given
echo failed: $given >&2
exit 1
"""
SEND = """%s -c 'import socket, sys
s = socket.socket(socket.%%s, socket.%%s)
s.%%s' 2>&1""" % sys.executable


def node_with(resources):
    return read(cibs.cib(["a", "b"], resources)).nodes["a"]


def problems(folder, script, unconfined=False, **params):
    """Kind and words for a resource whose agent is this script."""
    write(folder + "/agent", "#!/bin/sh\n" + script, 0o755)
    node = node_with(primitive("app", "ocf:test:App", params))
    node.resources[0] = dataclasses.replace(node.resources[0], path=folder + "/agent")
    return [(problem.kind, problem.words) for problem in agents.resource_facts(node, unconfined)]


def traces(folder, unconfined):
    """What an agent that tries everything has changed or reached."""
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for path in folder + "/conf", "/run/conf":
        write(path, "old\n")
    ends = {"tcp": (socket.AF_INET, socket.SOCK_STREAM, ("127.0.0.1", 0), "connect(%r)"),
            "udp": (socket.AF_INET, socket.SOCK_DGRAM, ("127.0.0.1", 0), 'sendto(b"x", %r)'),
            "daemon": (socket.AF_UNIX, socket.SOCK_STREAM, f"/run/daemon{unconfined}", "connect(%r)"),
            "log": (socket.AF_UNIX, socket.SOCK_DGRAM, f"/run/log{unconfined}", 'sendto(b"x", %r)')}
    script, servers = [], {}
    for name, (family, kind, address, call) in ends.items():
        server = servers[name] = socket.socket(family, kind)
        server.bind(address)
        if kind == socket.SOCK_STREAM:
            server.listen()
        script.append(SEND % (family.name, kind.name, (call % (server.getsockname(),)).replace("'", '"')))
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as bystander:
        script += [f"echo new >> {folder}/conf", "echo new >> /run/conf", f"kill {bystander.pid}",
                   "ip address add 192.0.2.1/32 dev lo", "echo 7 > /proc/sys/net/ipv4/ip_default_ttl",
                   "ip address show lo | grep -q 127.0.0.1"]
        found = problems(folder, "\n".join(script), unconfined)
    changes = {name: bool(select.select([server], [], [], 0)[0]) for name, server in servers.items()}
    for name, command in {"file": f"grep new {folder}/conf", "run": "grep new /run/conf",
                          "address": "ip address | grep 192.0.2.1",
                          "sysctl": "grep -x 7 /proc/sys/net/ipv4/ip_default_ttl"}.items():
        changes[name] = subprocess.run(command, shell=True, capture_output=True, check=False).returncode == 0
    if not os.access("/proc/sys/net/ipv4/ip_default_ttl", os.W_OK):     # as in a container
        del changes["sysctl"]
    return found, {**changes, "process": bystander.returncode != 0}


def check_sandbox(folder):
    found, changes = traces(folder, unconfined=False)
    tap.equal("validate-all sees the interfaces, and leaves no trace",
              (found, [name for name in changes if changes[name]]), ([], []))
    found, changes = traces(folder, unconfined=True)
    tap.equal("on request it runs on the machine", (found, [name for name in changes if not changes[name]]),
              ([], []))
    tap.equal("it reads what it has written", problems(folder, "echo x > /run/new && test -s /run/new"), [])
    os.mknod("/run/device", 0o20666, os.stat("/dev/null").st_rdev)
    tap.equal("it sees a device, but opens only the harmless ones",
              problems(folder, "test -c /run/device && ! echo > /run/device && echo > /dev/null"), [])
    tap.equal("the wording of a failure decides nothing",
              problems(folder, "echo 'ocf-exit-reason:key: Permission denied' >&2; exit 6"),
              [("invalid", "key: Permission denied")])
    tap.equal("a hanging agent is ended", sandbox.run(["sh", "-c", "sleep 600 & wait"], {}, 0.2).status, 124)
    node = node_with(primitive("app", "ocf:test:App"))
    os.seteuid(65534)
    try:
        found = agents.validate(dataclasses.replace(node.resources[0], path="/bin/true"), unconfined=False)
    finally:
        os.seteuid(0)
    tap.report("without the right to a sandbox it is not run", found and found.kind == "not-checked", found)


def check_histories(folder):
    def is_reported(script, **running):
        write(folder + "/agent", script, 0o755)
        node = read(cibs.cib(["a", "b"], primitive("app"), running=running)).nodes["a"]
        return bool(agents.validate(dataclasses.replace(node.resources[0], path=folder + "/agent"), False))

    rejects = "#!/bin/sh\nexit 6\n"
    failure = cibs.entry("app", "start", 4, rc=1, id="app_last_failure_0")
    for what, expected, running in [
            ("it is active", False, {"a": cibs.ran("app", "start")}),
            ("a probe has found it active", False, {"a": cibs.ran("app", "monitor")}),
            ("it was stopped after a good start", False, {"a": cibs.ran("app", "stop")}),
            ("it has started since a failure", False,
             {"a": cibs.history("app", failure + cibs.entry("app", "start", 6))}),
            ("it was stopped after a failed start", True,
             {"a": cibs.history("app", failure + cibs.entry("app", "stop", 6))}),
            ("it was only probed", True, {"a": cibs.ran("app", "monitor", rc=7)}),
            ("it is active on another node", True, {"b": cibs.ran("app", "start")})]:
        tap.equal(f"a failed validate-all is {'' if expected else 'not '}reported if {what}",
                  is_reported(rejects, **running), expected)
    tap.equal("an agent that can no longer be executed is reported even where it has started",
              is_reported("#!/bin/sh\r\n", a=cibs.ran("app", "start")), True)


def check_secrets(folder):
    script = 'echo "ocf-exit-reason:no $OCF_RESKEY_file for $OCF_RESKEY_password" >&2; exit 6'
    for password in "20481632", "/xK9+pQz", "x" * 400:
        tap.equal(f"the password {password[:8]} is masked",
                  problems(folder, script, file="app.conf", password=password),
                  [("invalid", "no app.conf for ****")])
    write("/usr/sbin/fence_loud", FENCE_AGENT % '<action name="reboot"/>', 0o755)
    node = node_with(primitive("power", "stonith:fence_loud",
                               {"pcmk_host_map": "b:2", "ipaddr": "pdu", "pin": "4711"}))
    tap.equal("so is what a fence agent declares as private",
              [(answer.target, answer.words, answer.machine) for answer in agents.fencing_facts(node)],
              [("b", "failed: action=status nodename=b plug=2 ipaddr=pdu pin=****", "pdu plug 2")])

    node = node_with(primitive("power", "stonith:fence_loud", {"login": "lrm://"}))
    node.devices[0].secrets.files["login"] = folder + "/login"
    write(folder + "/login", "hidden\n")
    tap.equal("a secret without its checksum is missing",
              ([problem.kind for problem in agents.resource_facts(node)], agents.fencing_facts(node)),
              (["secret-missing"], []))
    write(folder + "/login.sign", hashlib.md5(b"hidden").hexdigest() + "\n")
    answers = agents.fencing_facts(node)
    with open("/usr/sbin/given") as given:
        tap.report("what cibsecret keeps reaches the agent, but not the facts",
                   "login=hidden\n" in given.read() and "hidden" not in str(answers), answers)


def check_metadata():
    write("/usr/sbin/fence_key", FENCE_AGENT % '<action name="on" automatic="1"/>', 0o755)
    node = node_with(primitive("power", "stonith:fence_loud") + primitive("san", "stonith:fence_key"))
    tap.equal("the metadata shows that a device only cuts off storage",
              [(s.device, s.action, s.cuts_storage, s.has_metadata) for s in node.fencing.steps],
              [("power", "reboot", False, True), ("san", "off", True, True)])


def main():
    private = ["unshare", "--mount", "--net"]
    mounts = os.readlink("/proc/self/ns/mnt")
    if os.environ.setdefault("QUORATE_TEST_OUTER_MOUNTS", mounts) == mounts:
        if subprocess.run([*private, "true"], capture_output=True, check=False).returncode != 0:
            tap.skip_all("needs root")
        os.execvp("unshare", [*private, sys.executable, sys.argv[0]])
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
    os.makedirs("/run/agents/upper")
    os.makedirs("/run/agents/work")
    subprocess.run(["mount", "-t", "overlay", "overlay", "/usr/sbin", "-o",
                    "lowerdir=/usr/sbin,upperdir=/run/agents/upper,workdir=/run/agents/work"], check=True)
    with tempfile.TemporaryDirectory() as folder:
        check_sandbox(folder)
        check_histories(folder)
        check_secrets(folder)
        check_metadata()
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
