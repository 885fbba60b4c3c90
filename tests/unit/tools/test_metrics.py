#!/usr/bin/env python3
"""crm_mon --output-as=prometheus: the names, types and labels that ha_cluster_exporter has, values that say
what the CIB says, and files that are there as a whole or not at all. Speaks TAP."""
import os
import pathlib
import re
import resource
import shutil
import signal
import subprocess
import sys
import tempfile

from lib import tap, tree
from lib.metrics import parse, queries, unknown, value

CIB = tree.source("tests/unit/tools/metrics_cib.xml")
# what dashboards and alerts that were made for ha_cluster_exporter ask for
EXPORTER = {
    "pacemaker_config_last_change": ("counter", ""),
    "pacemaker_fail_count": ("gauge", "node resource"),
    "pacemaker_location_constraints": ("gauge", "constraint node resource role"),
    "pacemaker_migration_threshold": ("gauge", "node resource"),
    "pacemaker_node_attributes": ("gauge", "name node value"),
    "pacemaker_nodes": ("gauge", "node status type"),
    "pacemaker_resources": ("gauge", "agent clone group managed node resource role status"),
    "pacemaker_stonith_enabled": ("gauge", ""),
    "scrape_duration_seconds": ("gauge", "collector"),
    "scrape_success": ("gauge", "collector"),
}


def crm_mon(*options, cib=CIB):
    env = tree.environment(CIB_file=cib, TZ="UTC", LC_ALL="C.UTF-8")
    return subprocess.run(["crm_mon", "--output-as=prometheus"] + list(options), env=env,
                          capture_output=True, text=True, timeout=60)


def check_values(samples):
    for name, labels, expected in (
            ("pacemaker_config_last_change", {}, 1797714845),        # Sat Dec 19 21:14:05 2026
            ("pacemaker_stonith_enabled", {}, 1),
            ("pacemaker_nodes", {"node": "alpha", "status": "dc"}, 1),
            ("pacemaker_nodes", {"node": "gamma", "status": "online"}, 0),
            ("pacemaker_nodes", {"node": "gamma", "status": "standby"}, 1),
            ("pacemaker_fail_count", {"node": "alpha", "resource": "ip"}, 2),
            ("pacemaker_fail_count", {"node": "alpha", "resource": "fs"}, float("inf")),
            ("pacemaker_migration_threshold", {"node": "alpha", "resource": "ip"}, 3),
            ("pacemaker_location_constraints", {"constraint": "l2"}, float("-inf")),
            ("pacemaker_location_constraints", {"constraint": "l4"}, 50),       # the score is its rule's
            ("pacemaker_node_attributes", {"name": "site", "value": 'a "b" \\ c\nd'}, 1),
            ("pacemaker_resources", {"resource": "ip", "status": "failed"}, 1),
            ("pacemaker_resources", {"resource": "gone", "status": "orphaned"}, 1),
            ("pacemaker_resources", {"resource": "db", "role": "promoted", "status": "active"}, 1),
            ("pacemaker_resources", {"resource": "apache", "role": "starting", "status": "active"}, 1),
            ("pacemaker_resources", {"resource": "m1", "clone": "gc", "group": "gcg", "status": "active"}, 0),
            ("pacemaker_resources", {"resource": "httpd-docker-1", "bundle": "httpd", "status": "active"}, 0),
            ("pacemaker_operation_duration_seconds", {"resource": "ip", "operation": "start"}, 0.25),
            # stopped at ...01, started at ...02 within 31 ms
            ("pacemaker_move_duration_seconds", {"resource": "fs", "from": "alpha", "node": "beta"}, 1.031),
            ("pacemaker_recovery_duration_seconds", {"node": "gamma"}, 12),
            ("pacemaker_node_lost_timestamp_seconds", {"node": "gamma"}, 1797714990),
            ("pacemaker_last_failure_timestamp_seconds", {"resource": "ip", "result": "not running"},
             1797715000),
            ("scrape_success", {"collector": "pacemaker"}, 1)):
        seen = value(samples, name, labels)
        tap.report("%s %s is %s" % (name, labels, expected), seen == expected, seen)


def check_moves(folder):
    """A resource that is stopped in one transition and started in the next has moved, unless it was down for
    long in between."""
    with open(CIB) as f:
        text = f.read()
    start = re.search(r'<lrm_rsc_op id="fs_last_0" operation_key="fs_start_0".*', text)[0]
    next_one = start.replace('="1:1:0:', '="1:2:0:')
    later = next_one.replace("1797715002", "1797716002")
    seen = []
    for changed in (next_one, later):
        with open(folder + "/moves.xml", "w") as f:
            f.write(text.replace(start, changed))
        samples = parse(crm_mon(cib=f.name).stdout)[1]
        seen.append([v for k, v in samples.get("ha_cluster_pacemaker_move_duration_seconds", {}).items()
                     if dict(k)["resource"] == "fs"])
        os.unlink(f.name)
    tap.report("an interrupted transition does not hide a move", seen == [[1.031], []], seen)


def check_files(folder):
    path = folder + "/cluster.prom"
    with open(path, "w") as f:
        f.write("old\n")
    with open(path) as reader:
        p = crm_mon("--output-to=" + path)
        tap.report("who reads the old file keeps it", reader.read() == "old\n")
    with open(path) as f:
        tap.report("the new one is complete and alone", p.returncode == 0 and parse(f.read())[1] and
                   os.listdir(folder) == ["cluster.prom"], (p, os.listdir(folder)))
    os.symlink(path, folder + "/link")
    crm_mon("--output-to=" + folder + "/link")
    tap.report("a link stays one", os.path.islink(folder + "/link"))
    p = crm_mon("--output-to=" + folder + "/none/cluster.prom")
    tap.report("a file that cannot be written is an error that names it",
               p.returncode != 0 and "none/cluster.prom" in p.stderr, p)
    p = crm_mon(cib=folder + "/none.xml")
    tap.report("without a CIB there are no old values, and an error", p.returncode != 0 and p.stderr and
               value(parse(p.stdout)[1], "scrape_success", {"collector": "pacemaker"}) == 0 and
               "pacemaker_nodes" not in p.stdout, p)


def check_interrupted_writer(folder):
    """The kernel ends the writer at its first byte, as a power cut would."""
    def forbid_files():
        for limit in resource.RLIMIT_FSIZE, resource.RLIMIT_CORE:
            resource.setrlimit(limit, (0, 0))

    command = ["crm_mon", "--output-as=prometheus", f"--output-to={folder}/cluster.prom"]
    env = tree.environment(CIB_file=CIB)
    ended = subprocess.run(command, env=env, preexec_fn=forbid_files, capture_output=True, check=False)
    subprocess.run(command, env=env, check=True)
    tap.equal("the next writer keeps a temporary file that may still be in use",
              (ended.returncode, len(list(folder.glob(".new-*")))), (-signal.SIGXFSZ, 1))
    (folder / ".new-of-a-user").touch()
    for file in folder.iterdir():
        os.utime(file, (0, 0))
    subprocess.run(command, env=env, check=True)
    tap.equal("it deletes an old one, and nothing else", sorted(file.name for file in folder.iterdir()),
              [".new-of-a-user", "cluster.prom"])


def main():
    p = crm_mon()
    types, samples = parse(p.stdout)
    for name, (kind, labels) in EXPORTER.items():
        lines = samples.get("ha_cluster_" + name, {})
        tap.report("%s is a %s with the labels (%s)" % (name, kind, labels),
                   types.get("ha_cluster_" + name) == kind and lines and
                   all(set(labels.split()) == {k for k, _ in line} - {"bundle"} for line in lines), lines)
    check_values(samples)
    every = queries()
    tap.report("the example rules and dashboard have queries", len(every) > 20, every)
    for where, expression in every:
        wrong = list(unknown(expression, samples))
        tap.report("%s: its metrics exist" % where, not wrong, wrong)
    promtool = shutil.which("promtool")
    if promtool:
        lint = subprocess.run([promtool, "check", "metrics"], input=p.stdout, capture_output=True, text=True)
        others = [line for line in lint.stderr.splitlines()
                  if line.split()[0][len("ha_cluster_"):] not in EXPORTER]
        tap.report("promtool has nothing to say but about names that are given", not others, lint.stderr)
    with tempfile.TemporaryDirectory(prefix="metrics.") as folder:
        check_moves(folder)
        check_files(folder)
    with tempfile.TemporaryDirectory(prefix="metrics.") as folder:
        check_interrupted_writer(pathlib.Path(folder))
    sys.exit(tap.finish())


if __name__ == "__main__":
    main()
