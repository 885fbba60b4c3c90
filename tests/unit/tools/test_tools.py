#!/usr/bin/env python3
"""What all tools do alike, on a CIB file and without a cluster: the logging variables are obeyed, and crm_mon
does not outlive its terminal. Speaks TAP."""
import contextlib
import os
import pty
import re
import signal
import subprocess
import sys
import tempfile

from lib import tap, tree
from lib.tree import SOURCE

PRIVATE = tree.source("tests/interop/private.sh")
CIB = """<cib validate-with="pacemaker-3.7" crm_feature_set="3.16.1" epoch="1" num_updates="0"
 admin_epoch="0">
<configuration><crm_config><cluster_property_set id="o">
<nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/></nodes>
<resources><primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/>
</configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status>
</cib>
"""
WITH_EXAMPLES = """attrd_updater cibadmin crm_attribute crm_diff crm_error crm_mon crm_node crm_resource
    crm_rule crm_shadow crm_simulate crm_ticket crm_verify crmadmin iso8601 pacemakerd
    stonith_admin""".split()


def run(command, env):
    return subprocess.run(command.split(), env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE, text=True, timeout=300)


def examples(env):
    """Each tool's help has examples, and they use options that it lists."""
    wrong = []
    for tool in WITH_EXAMPLES:
        text = run(tool + (" --help" if tool in ("cibadmin", "crm_shadow") else " --help-all"), env).stdout
        help_text, _, shown = text.partition("Examples:")
        options = re.findall(r"(?m)^\s+%s( .*?)(?:   .*)?$" % tool, shown)
        wrong += [tool + ": no example"] if not options else []
        typed = " ".join(option.split("|")[0] for option in options)
        for option in re.findall(r" (--[a-z][a-z-]*|-[A-Za-z]|-\d(?!\d))", typed):
            if not re.search(r"(?m)^\s+.*%s\b" % re.escape(option), help_text):
                wrong.append(tool + ": " + option)
    tap.empty("the help of each tool has examples with options it lists", wrong)


def newer_forms(env):
    """Those of Pacemaker 3.0.1 and 3.0.2, which Debian does not have for a comparison."""
    tap.report("cibadmin without a command queries", '<node id="1"' in run("cibadmin -o nodes", env).stdout)
    tap.equal("but not if it is given XML",
              [run("cibadmin " + form, env).returncode for form in ("-X <nodes/>", "-x /dev/null", "-p")],
              [64] * 3)
    tap.equal("a pattern stands for the name of its default",
              run("crm_attribute -N n1 -z -G -P ^no -d x", env).stdout, "scope=nodes  name=^no value=x\n")
    tap.equal("a duration may have colons", run("iso8601 -D P0001-02-03T04:05:06", env).stdout,
              run("iso8601 -D P1Y2M3DT4H5M6S", env).stdout)
    tap.equal("cibsecret takes --no-cib",
              run(SOURCE + "/tools/cib/cibsecret --no-cib --version", env).returncode, 0)
    for command in "crm_resource --fail -r web -N n1", "crm_node --force -R n9":
        status = run(PRIVATE + " " + command, env).returncode
        if status == 77:
            tap.skip(command, "needs namespaces")
        else:
            tap.equal(command + " with CIB_file needs no daemon", status, 0)


def large_node_ids(env, folder):
    env = dict(env, CIB_file=folder + "/large.xml")
    for nodeid in 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1:
        with open(env["CIB_file"], "w") as f:
            f.write(CIB.replace('<node id="1"', '<node id="%d"' % nodeid))
        run("crm_node --force -R %d" % nodeid, env)
        tap.equal("crm_node -R takes the id %d" % nodeid,
                  run("cibadmin -Q -o nodes", env).stdout, "<nodes/>\n")


def spare_the_cluster(env, folder):
    with open(folder + "/shadow.draft", "w") as f:
        f.write(CIB)
    on_shadow = dict(env, CIB_file="", CIB_shadow="draft", CIB_shadow_dir=folder)
    status = run(PRIVATE + " true", env).returncode
    if status == 77:
        for name in "crm_node -R on a shadow copy", "its result", "an agent under test":
            tap.skip(name, "needs namespaces")
        return
    tap.equal("crm_node -R on a shadow copy needs no daemon",
              run(PRIVATE + " crm_node --force -R n1", on_shadow).returncode, 0)
    tap.equal("and removes the node there", run("cibadmin -Q -o nodes", on_shadow).stdout, "<nodes/>\n")
    errors = run(PRIVATE + " stonith_admin --confirm n1", dict(env, QUORATE_AGENT_TEST="1")).stderr
    tap.report("an agent under test cannot fence", "may only query" in errors, errors)


def old_schema(env, folder):
    """Without the upgrade, a node of the type "normal" would only vote."""
    env = dict(env, CIB_file=folder + "/old.xml")
    with open(env["CIB_file"], "w") as f:
        f.write(CIB.replace("pacemaker-3.7", "pacemaker-1.2").replace('"n1"/>', '"n1" type="normal"/>'))
    for command, wanted in (("crm_mon -1", r"Online: \[ n1"), ("crm_resource --wait -T 1ms", "web_monitor_0"),
                            ("crm_mon --output-as=prometheus", r'status="online",type="member"} 1')):
        printed = run(command, env).stdout
        tap.report(command + " upgrades an old schema", re.search(wanted, printed), printed)


def any_locale(env):
    """Help that the C locale can show (what it cannot becomes a question mark)."""
    tools = [t for t in ("quorate-web", "crm_mon", "crm_resource") if tree.named(t)]
    wrong = [t for t in tools if "[OPTION]..." not in run(t + " --help", dict(env, LC_ALL="C")).stdout]
    tap.report("help can be read in the C locale: " + " ".join(tools), tools and not wrong, "\n".join(wrong))


def logging(env):
    def lines(**more):
        p = run("crm_simulate -S -L", dict(env, **more))
        return p.stderr.splitlines()
    tap.report("nothing on standard error by default", lines() == [], lines())
    debug = lines(PCMK_stderr="1", PCMK_debug="yes")
    tap.report("PCMK_stderr and PCMK_debug: the debug log on standard error",
               any("\tdebug: " in x for x in debug), debug)
    tap.report("PCMK_stderr for another program only", lines(PCMK_stderr="other", PCMK_debug="yes") == [])
    tagged = lines(PCMK_stderr="1", PCMK_trace_tags="db,web")
    tap.report("PCMK_trace_tags: all that is said of a resource, and only that",
               tagged and all(re.search(r"\bweb\b", x) for x in tagged), tagged)


def shadow(env, folder):
    path = folder + "/shadow.try"
    with open(path, "w") as f:
        f.write(CIB)
    env = dict(env, CIB_shadow="try", CIB_shadow_dir=folder)
    p = run("crm_simulate -L --in-place -u n2", env)
    with open(path) as f:
        after = f.read()
    tap.report("crm_simulate -L --in-place writes to the shadow CIB",
               p.returncode == 0 and 'uname="n2"' in after, after)


def files_keep_rights(env, folder):
    def rights(path):
        info = os.stat(path)
        return info.st_uid, info.st_mode, {name: os.getxattr(path, name) for name in os.listxattr(path)}

    path, link = folder + "/shadow.rights", folder + "/shadow.link"
    os.symlink(path, link)
    for command, more in (("crm_attribute -n note -v 1", {"CIB_file": path}),
                          ("crm_shadow --batch --force --create-empty rights", {}),
                          ("crm_shadow --batch --force --create-empty link", {})):
        with open(path, "w") as file:
            file.write(CIB)
        os.chmod(path, 0o660)
        with contextlib.suppress(OSError):      # not every file system and user can
            os.setxattr(path, "user.note", b"1")
            os.chown(path, 1, 1)
        before = rights(path)
        run(command, dict(env, CIB_shadow_dir=folder, **more))
        with open(path) as file:
            tap.report("the file keeps its rights: " + command, file.read() != CIB and rights(path) == before)


def tickets(env, folder):
    path = folder + "/ticket.xml"
    with open(path, "w") as f:
        f.write(CIB.replace("<constraints/>",
                            '<constraints><rsc_ticket id="t" rsc="web" ticket="site"/></constraints>'))
    p = run("crm_mon -1 --tickets", dict(env, CIB_file=path))
    tap.report("crm_mon --tickets has a ticket that was never granted",
               re.search(r"site:\s+revoked", p.stdout), p)


def own_attributes(env, folder):
    """What a resource has from its template or group is neither changed nor written into it."""
    path = folder + "/inherited.xml"
    dummy = 'class="ocf" provider="pacemaker" type="Dummy"'
    role = ('<meta_attributes id="%s-m"><nvpair id="%s-r" name="target-role" value="Started"/>'
            '</meta_attributes>')
    resources = (f'<template id="t" {dummy}>{role % ("t", "t")}</template><primitive id="web" template="t"/>'
                 f'<group id="g">{role % ("g", "g")}<primitive id="member" {dummy}/></group>')
    ran = "".join(f'<lrm_resource id="{name}" {dummy}><lrm_rsc_op id="{name}_last_0" operation="start" '
                  'call-id="5" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x"/>'
                  '</lrm_resource>'
                  for name in ("web", "member"))
    text = re.sub("<primitive [^>]*>", resources, CIB).replace(
        'expected="member"/>',
        f'expected="member"><lrm id="1"><lrm_resources>{ran}</lrm_resources></lrm></node_state>')
    wrong = []
    for command in ("-m -r web -d target-role", "-m -r web -p target-role -v Stopped",
                    "--restart -r web -T 1s", "--restart -r member -T 1s"):
        with open(path, "w") as f:
            f.write(text)
        p = run("crm_resource " + command, dict(env, CIB_file=path))
        with open(path) as f:
            pairs = re.findall('<nvpair id="([^"]*)" name="target-role" value="([^"]*)"', f.read())
        own = [("web-meta_attributes-target-role", "Stopped")] if "Stopped" in command else []
        restarts = "Waiting for 1 resources to stop" in p.stdout
        if sorted(pairs) != sorted(own + [("t-r", "Started"), ("g-r", "Started")]) or \
                restarts != ("--restart" in command):
            wrong.append("%s: %s %s" % (command, pairs, p))
    tap.empty("crm_resource changes and restores a resource's own attributes alone", wrong)


def references(env, folder):
    """A reference has no id, so a message names it by what it refers to."""
    path = folder + "/references.xml"
    pairs = '<instance_attributes id="%s"><nvpair id-ref="o-s"/></instance_attributes>'
    text = CIB.replace('uname="n1"/>', f'uname="n1">{pairs % "n"}</node>').replace(
        'type="Dummy"/>', f'type="Dummy">{pairs % "w"}</primitive>')
    with open(path, "w") as f:
        f.write(text)
    tap.equal("the deletion of a reference names its id-ref",
              [run(command + " stonith-enabled", dict(env, CIB_file=path)).stdout
               for command in ("crm_attribute -N n1 -D -n", "crm_resource -r web -d")],
              ["Deleted nodes attribute: id-ref=o-s name=stonith-enabled\n",
               "Deleted 'web' option: id-ref=o-s name=stonith-enabled\n"])


def failcount(env):
    """The fail count of an operation is that of its interval, in whatever form it is given."""
    wrong = []
    for interval, name in (("0", "0"), ("90", "90000"), ("1500ms", "1500"), ("2min", "120000"),
                           ("PT1M30S", "90000"), ("P1DT1H", "90000000"), ("10x", None), ("P1X", None),
                           ("nonsense", None)):
        p = run(f"sh {SOURCE}/tools/cib/crm_failcount -G -r web -N n1 -n monitor -I {interval}", env)
        expected = f"scope=status  name=fail-count-web#monitor_{name} value=0\n" if name else ""
        refused = p.returncode == 64 and f"invalid interval '{interval}'" in p.stderr
        if p.stdout != expected or refused != (name is None):
            wrong.append(str(p))
    tap.empty("crm_failcount understands intervals, and refuses what is none", wrong)


def times(env):
    """Time options take what the help says, and nothing else."""
    good = ("crm_mon -1 -i 2min", "crm_mon -1 -i PT1M30S", "crm_mon -1 -i P1D", "crmadmin -N -t PT5S",
            "crm_resource -C -r web -n monitor -I PT10S")
    bad = ("crm_mon -1 -i 1x", "crm_mon -1 -i P1X", "crmadmin -N -t soon",
           "crm_resource -C -r web -n monitor -I often")
    wrong = [p for p in (run(command, env) for command in good) if p.returncode != 0]
    wrong += [p for p in (run(command, env) for command in bad)
              if p.returncode == 0 or p.args[-1] not in p.stderr]
    tap.report("times: numbers with a unit and ISO 8601 periods", not wrong, wrong)


def quiet(env):
    p = run("stonith_admin --validate -a fence_nope --quiet", env)
    tap.report("stonith_admin --validate --quiet only returns a status",
               (p.returncode, p.stdout + p.stderr) == (105, ""), p)


def in_private(env, name, script, programs, good):
    """A script in namespaces of its own, where it finds the programs as $0, $1 ..."""
    env = {k: v for k, v in dict(env, CIB=CIB).items() if k != "CIB_file"}
    p = subprocess.run(["bash", PRIVATE, "bash", "-c", script] + [tree.named(x) for x in programs], env=env,
                       stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=300)
    if p.returncode == 77:
        tap.skip(name, "no namespaces here")
    else:
        tap.report(name, good(p.stdout + p.stderr), p)


def remote_node(env):
    """There is no launcher to ask on a remote node."""
    name = "crmadmin -P finds the daemon of a remote node"
    script = """mkdir -p /etc/pacemaker; echo key >/etc/pacemaker/authkey
        "$0" >/dev/null 2>&1 & daemon=$!
        until "$1" -P 2>&1 | grep -q 'Remote'; do sleep 0.1; done
        "$1" -Pq; echo $?; kill $daemon; wait $daemon"""
    in_private(env, name, script, ("pacemaker-remoted", "crmadmin"),
               lambda text: text == "remote\n0\n")


def live_cib(env):
    """With a CIB manager, and no other daemon."""
    start = """mkdir /run/cib; printf '%s' "$CIB" >/run/cib/cib.xml; chown -R hacluster:haclient /run/cib
        echo ann:x:7001:7001::/:/bin/false >>/etc/passwd
        "$0" -s -r /run/cib >/dev/null 2>&1 & daemon=$!
        until "$1" -Q >/dev/null 2>&1; do sleep 0.1; done
        exec 2>&1
        """
    in_private(dict(env, CIB_shadow=""), "crm_attribute asks the attribute manager when CIB_shadow is empty",
               start + '"$2" -N n1 -t status -n x -v 1; kill $daemon',
               ("pacemaker-based", "cibadmin", "crm_attribute"), lambda text: "Could not update x=1" in text)
    show = """setpriv --reuid=7001 --regid=7001 --groups=$(getent group haclient | cut -d: -f3) \
        "$1" -Q -Stext -U bob"""
    in_private(env, "cibadmin --show-access warns who may not see everything",
               f"{start}{show}; echo $?; {show} --force 2>&1 | grep -e access -e DENIED; kill $daemon",
               ("pacemaker-based", "cibadmin"), lambda text: re.fullmatch(
                   "The access of bob .*--force.*\n107\nThe access of bob .*more\n.*DENIED.*\n", text))


def another_cluster(env):
    """What needs more than the CIB is refused before any daemon is asked; none runs here that could be."""
    env = {k: v for k, v in dict(env, CIB_server="localhost", CIB_port="1").items() if k != "CIB_file"}
    wrong = []
    for command in ("attrd_updater -n x -U 1", "attrd_updater -n x -D", "crm_node -R n1 --force",
                    "crm_node -l", "crmadmin -D", "stonith_admin --reboot n1", "stonith_admin --confirm n1"):
        p = run(command, env)
        if p.returncode == 0 or "names another cluster" not in p.stderr:
            wrong.append("%s: status %d, %s" % (command, p.returncode, p.stderr))
    tap.empty("what is meant for another cluster is not done to this one", wrong)


def terminal(env):
    """It waits for a cluster on a terminal that is taken away, with SIGHUP ignored as under nohup."""
    name = "crm_mon ends with its terminal"
    env = {k: v for k, v in dict(env, TERM="xterm").items() if k != "CIB_file"}
    pid, fd = pty.fork()
    if pid == 0:
        signal.signal(signal.SIGHUP, signal.SIG_IGN)
        os.execvpe("bash", ["bash", PRIVATE, tree.named("crm_mon")], env)
    seen = b""
    while b"Waiting until cluster" not in seen:
        try:
            seen += os.read(fd, 4096)
        except OSError:                     # it has ended
            status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
            if status == 77:
                tap.skip(name, "no namespaces here")
            else:
                tap.report(name, False, seen)
            return
    os.close(fd)
    signal.alarm(120)                       # else the test ends here, and fails
    os.waitpid(pid, 0)
    signal.alarm(0)
    tap.report(name, True)


def main():
    tap.plan(37)
    with tempfile.TemporaryDirectory() as folder:
        path = folder + "/cib.xml"
        with open(path, "w") as f:
            f.write(CIB)
        env = {k: v for k, v in os.environ.items() if not k.startswith(("CIB_", "PCMK_", "HA_"))}
        env = tree.environment(env, CIB_file=path, LC_ALL="C")
        examples(env)
        any_locale(env)
        newer_forms(env)
        spare_the_cluster(env, folder)
        large_node_ids(env, folder)
        old_schema(env, folder)
        logging(env)
        shadow(env, folder)
        files_keep_rights(env, folder)
        tickets(env, folder)
        own_attributes(env, folder)
        references(env, folder)
        failcount(env)
        times(env)
        quiet(env)
        remote_node(env)
        live_cib(env)
        another_cluster(env)
        terminal(env)
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
