#!/usr/bin/env python3
"""Every version text names Quorate, its version and its commit; the parts that programs parse have upstream's
form; and the commit is found in each kind of source tree. Speaks TAP."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET

from lib import tap, tree
from lib.tap import equal
from lib.tree import BUILD, SOURCE

TOOLS = """attrd_updater cibadmin crm_attribute crm_diff crm_error crm_mon crm_node crm_resource crm_rule
    crm_shadow crm_simulate crm_ticket crm_verify crmadmin iso8601 stonith_admin pacemakerd pacemaker-attrd
    pacemaker-based pacemaker-controld pacemaker-execd pacemaker-fenced pacemaker-remoted
    pacemaker-schedulerd""".split()
SCRIPTS = """tools/cib/cibsecret tools/cib/crm_failcount tools/cib/crm_master tools/cib/crm_standby
    tools/cluster/crm_report""".split()
ENV = tree.environment({"LC_ALL": "C.UTF-8"})


def find(path, pattern):
    with open(path, encoding="utf8") as f:
        return re.search(pattern, f.read())[1]


def out(*command, **variables):
    """What the command prints, and its status unless that is 0."""
    p = subprocess.run(command, env={**ENV, **variables}, stdin=subprocess.DEVNULL, capture_output=True,
                       text=True)
    return p.stdout + ("status %d: %s" % (p.returncode, p.stderr) if p.returncode else "")


VERSION = find(SOURCE + "/configure.ac", r"AC_INIT\(\[quorate\], \[(.*?)\]")
COMMIT = find(BUILD + "/lib/identity/stamp.h", r'"([0-9a-f]{12}|unknown)"')
LINE = f"Implemented by Quorate {VERSION} (commit {COMMIT})"
WORD = f"quorate-{VERSION}-{COMMIT}"
TEXT = f"Pacemaker 2.1.5\n{LINE}, independently of the Pacemaker project\n"


def texts():
    for command in TOOLS + [os.path.join(SOURCE, script) for script in SCRIPTS]:
        equal(os.path.basename(command) + " --version", out(command, "--version"), TEXT)
    equal("fence_legacy -V", out(SOURCE + "/agents/fence/fence_legacy", "-V"), TEXT)
    seen = out(SOURCE + "/agents/fence/fence_watchdog", "-V")
    equal("fence_watchdog -V", seen, TEXT.replace("Pacemaker 2.1.5", "1.0.0"))
    equal("pacemaker-controld version", out("pacemaker-controld", "version"),
          f"CRM Version: 2.1.5 ({WORD})\n")
    seen = out("pacemakerd", "--features")
    expected = f"Pacemaker 2.1.5 (Build: {WORD})\n Supporting v3.20.5: agent-manpages "
    equal("pacemakerd --features", seen[: len(expected)], expected)
    chosen = list(filter(tree.default, ("concurrent-fencing", "resource-stickiness", "sbd-sync")))
    equal("the features name the defaults that configure chose", re.findall(r"default-(\S+)", seen), chosen)
    seen = out("corosync", "-v").splitlines()[:2]
    equal("corosync -v", seen, ["Corosync Cluster Engine, version '3.1.7'", LINE])
    seen = out("corosync-quorumtool", "-V")
    equal("corosync-quorumtool -V", seen, f"corosync-quorumtool version: 3.1.7\n{LINE}\n")
    if os.path.exists(BUILD + "/web/quorate-web"):
        equal("quorate-web --version", out("quorate-web", "--version"), f"quorate-web {VERSION}\n{LINE}\n")
    seen = out("sh", "-c", "pacemakerd -$ | grep 'Pacemaker .*' | awk '{ print $2 }'")
    equal("resource-agents reads the same words as from upstream", seen.split(), ["2.1.5", "by"])
    equal("debian/changelog begins with it", find(SOURCE + "/debian/changelog", r"\((.*?)\)"), VERSION)
    equal("NEWS begins with it", find(SOURCE + "/NEWS", r"\nRelease ([\d.]+)"), VERSION.removesuffix(".0"))


def formats():
    seen = ET.fromstring(out("crm_mon", "--version", "--output-as=xml")).find("version")
    seen = [seen.get(name) for name in ("program", "version", "author", "build")]
    equal("--version as XML", seen, ["Pacemaker", "2.1.5", "the Quorate authors", WORD])
    seen = ET.fromstring(out("pacemakerd", "--features", "--output-as=xml")).find("pacemakerd").attrib
    equal("--features as XML", seen, {"version": "2.1.5", "build": WORD, "feature_set": "3.20.5"})
    seen = re.findall(r"<div>(.*?)</div>", out("crm_mon", "--version", "--output-as=html"))
    equal("--version as HTML", seen, ["Program: Pacemaker", "Version: 2.1.5", LINE])
    seen = out("crm_mon", "--output-as=prometheus", CIB_file=SOURCE + "/tests/unit/tools/metrics_cib.xml")
    expected = f'ha_cluster_quorate_build_info{{version="{VERSION}",commit="{COMMIT}"}} 1'
    equal("metrics", re.findall(r"(?m)^ha_cluster_quorate.*", seen), [expected])


def trees(work):
    def commit_of(folder):
        return out(SOURCE + "/lib/identity/print-commit.sh", folder).strip()

    def git(folder, *arguments):
        return out("git", "-C", folder, "-c", "user.name=test", "-c", "user.email=test", *arguments).strip()

    clone, other = work + "/clone", work + "/tree"
    copy = clone + "/copy"
    os.makedirs(clone + "/lib/identity")
    with open(clone + "/lib/identity/exported-commit", "w") as f:
        f.write("$Format:%H$\n")
    with open(clone + "/.gitattributes", "w") as f:
        f.write("/lib/identity/exported-commit export-subst\n")
    equal("a plain copy has no commit", commit_of(clone), "unknown")
    git(clone, "init")
    git(clone, "add", ".")
    git(clone, "commit", "-m", "first")
    first = git(clone, "rev-parse", "HEAD")[:12]
    equal("a clone has its HEAD", commit_of(clone), first)
    git(clone, "worktree", "add", other)
    git(other, "commit", "--allow-empty", "-m", "second")
    second = git(other, "rev-parse", "HEAD")[:12]
    equal("a work tree has its own", (commit_of(other), commit_of(clone)), (second, first))
    os.mkdir(copy)
    git(other, "archive", "-o", work + "/copy.tar", "HEAD")
    out("tar", "-C", copy, "-xf", work + "/copy.tar")
    equal("an archive keeps its own inside another repository", commit_of(copy), second)


def order():
    """Only dpkg and rpm compare releases: the product compares feature sets. NEWS has the newest first."""
    with open(SOURCE + "/NEWS", encoding="utf8") as f:
        releases = re.findall(r"(?m)^Release ([\d.]+)", f.read())
    numbers = [tuple(map(int, release.split("."))) for release in releases]
    equal("releases are in the order of their numbers", numbers, sorted(set(numbers), reverse=True))
    if not shutil.which("dpkg", path=ENV["PATH"]):
        tap.skip("the order of the packages", "needs dpkg")
        return
    function = find(SOURCE + "/package", r"(?ms)^(package_version\(\) {.*?^})")
    present = out("bash", "-c", function + "; package_version", top=SOURCE).strip()
    with open(SOURCE + "/debian/changelog", encoding="utf8") as f:
        earlier = re.findall(r"(?m)^quorate \((.*?)\)", f.read())[1:]
    equal("the package upgrades that of each earlier release, whenever and wherever that was built",
          {version: out("dpkg", "--compare-versions", present, "gt", version + "+29990101000000+deb13")
           for version in earlier}, dict.fromkeys(["0.9.0", *earlier], ""))


def main():
    order()
    texts()
    formats()
    if shutil.which("git", path=ENV["PATH"]):
        with tempfile.TemporaryDirectory(prefix="version-texts.") as work:
            trees(work)
    else:
        tap.skip("the commit of source trees", "needs git")
    return tap.finish()


if __name__ == "__main__":
    sys.exit(main())
