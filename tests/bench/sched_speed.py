#!/usr/bin/env python3
"""CPU time of Quorate's crm_simulate and of upstream's, side by side: the recorded states in sum, and
generated large clusters, whose graphs must have the same actions and orderings. A bench, not a test; exit
status 1 when Quorate takes more than half of upstream's time over the recorded states or a graph differs.

usage: sched_speed.py --quorate COMMAND --oracle COMMAND [--oracle COMMAND...] [--sizes 8x40,16x80,...]
                      [--ours-only 32x333,...] [--no-recorded]

An oracle is a command, or bookworm or trixie for that release's crm_simulate, whose script's own time is
not counted. Quorate's command is the installed program, not libtool's script in the build folder."""
import argparse, os, resource, shlex, shutil, statistics, subprocess, sys, tarfile, tempfile
import xml.etree.ElementTree as ET

from lib import upstream

HERE = os.path.dirname(os.path.abspath(__file__))
CASES = os.path.join(HERE, "..", "conformance", "scheduler.tar.xz")
ROUNDS = 5


def cpu(command, args, env):
    """Seconds of CPU of one run"""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(shlex.split(command) + args, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                   stderr=subprocess.DEVNULL, env=env)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def mean_cpu(command, args, env):
    """The mean of enough runs to make half a second: the kernel may count in ticks of some milliseconds."""
    spent = [cpu(command, args, env)]
    while sum(spent) < .5 and len(spent) < 25:
        spent.append(cpu(command, args, env))
    return sum(spent) / len(spent)


def wrapper_cpu(oracle, env):
    """What an oracle's script takes before it starts the program."""
    return mean_cpu("/bin/sh -c :", [], env) if is_script(oracle) else 0


def is_script(command):
    path = shutil.which(shlex.split(command)[0])
    if path is None:
        sys.exit("%s: no such program" % command)
    with open(path, "rb") as f:
        return f.read(2) == b"#!"


def recorded(args, oracle, env, tmp):
    with tarfile.open(CASES) as archive:
        archive.extractall(tmp)
    folder = os.path.join(tmp, "scheduler")
    files = sorted(os.path.join(folder, f) for f in os.listdir(folder) if f.endswith(".xml"))
    ours, theirs = 0.0, -len(files) * wrapper_cpu(oracle, env)
    for path in files:      # in turns, so that whatever else the machine does hits both
        run = ["-x", path, "-S", "-G", os.path.join(tmp, "g")]
        ours += cpu(args.ours, run, env)
        theirs += cpu(oracle, run, env)
    print("%d recorded states: Quorate %.2f s, %s %.2f s of CPU: ratio %.2f" %
          (len(files), ours, oracle, theirs, ours / theirs), flush=True)
    return ours <= theirs / 2


def take_graph(path):
    """Each action with those that it waits for, whatever their numbers; None without a graph. Removes it."""
    def name(action):
        return action.tag, action.get("operation_key"), action.get("on_node", "")

    if not os.path.exists(path):
        return None
    synapses = ET.parse(path).getroot()
    os.remove(path)
    return sorted((name(s.find("action_set/*")), sorted(map(name, s.findall("inputs/trigger/*"))))
                  for s in synapses)


def cluster(size, args, env, tmp, oracles):
    nodes, groups = size.split("x")
    path = os.path.join(tmp, size + ".xml")
    graph = os.path.join(tmp, size + ".graph")
    with open(path, "w") as f:
        subprocess.run([sys.executable, os.path.join(HERE, "sched_cluster.py"), nodes, groups], stdout=f,
                       check=True)
    run = ["-x", path, "-S", "-G", graph]
    wrappers = {oracle: wrapper_cpu(oracle, env) for oracle in oracles}
    ours, theirs, graphs = [], {oracle: [] for oracle in oracles}, {}
    for _ in range(ROUNDS):     # in turns, so that whatever else the machine does hits all
        ours.append(mean_cpu(args.ours, run, env))
        decided = take_graph(graph)
        for oracle in oracles:
            theirs[oracle].append(mean_cpu(oracle, run, env) - wrappers[oracle])
            graphs[oracle] = take_graph(graph)
    print("%s: Quorate %.3f s (%.3f to %.3f)" % (size, statistics.median(ours), min(ours), max(ours)),
          flush=True)
    good = decided is not None
    for oracle in oracles:
        ratios, same = [a / max(b, .001) for a, b in zip(theirs[oracle], ours)], graphs[oracle] == decided
        print("%s: %s %.2f s: Quorate is %.0f times faster (%.0f to %.0f), graph %s" %
              (size, oracle, statistics.median(theirs[oracle]), statistics.median(ratios), min(ratios),
               max(ratios), "equal" if same else "DIFFERS"), flush=True)
        good = good and same
    return good


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--quorate", "--ours", dest="ours", metavar="COMMAND", required=True)
    ap.add_argument("--oracle", required=True, action="append")
    ap.add_argument("--sizes", default="8x40,16x80")
    ap.add_argument("--ours-only", default="32x333", help="sizes that would take upstream too long")
    ap.add_argument("--no-recorded", action="store_true")
    args = ap.parse_args()
    args.oracle = [shlex.join(upstream.command("crm_simulate", name)) if name in upstream.PACKAGES else name
                   for name in args.oracle]
    if is_script(args.ours):
        ap.error("%s is a script, whose own time would be counted" % args.ours)
    if subprocess.run(shlex.split(args.ours) + ["--version"], stdout=subprocess.DEVNULL).returncode != 0:
        ap.error("%s does not start" % args.ours)
    good = True
    with tempfile.TemporaryDirectory() as tmp:
        env = dict(os.environ, LC_ALL="C", TZ="UTC", CIB_shadow_dir=tmp)
        for oracle in [] if args.no_recorded else args.oracle:
            good = recorded(args, oracle, env, tmp) and good
        for size in filter(None, args.sizes.split(",")):
            good = cluster(size, args, env, tmp, args.oracle) and good
        for size in filter(None, args.ours_only.split(",")):
            good = cluster(size, args, env, tmp, []) and good
    return 0 if good else 1


sys.exit(main())
