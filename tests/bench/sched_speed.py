#!/usr/bin/env python3
"""CPU time of Quorate's crm_simulate and of upstream's, side by side: the recorded states in sum, and
generated large clusters, whose graphs must have the same actions and orderings. A bench, not a test; exit
status 1 when Quorate takes more than half of upstream's time over the recorded states or a graph differs.

usage: sched_speed.py --ours COMMAND --oracle COMMAND [--oracle COMMAND...] [--sizes 8x40,16x80,...]
                      [--ours-only 32x333,...] [--no-recorded]

An oracle is such as "tests/interop/oracle13.sh --run crm_simulate"."""
import argparse, os, resource, shlex, subprocess, sys, tarfile, tempfile
import xml.etree.ElementTree as ET

HERE = os.path.dirname(os.path.abspath(__file__))
CASES = os.path.join(HERE, "..", "conformance", "scheduler.tar.xz")


def cpu(command, args, env):
    """Seconds of CPU of one run"""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(shlex.split(command) + args, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                   stderr=subprocess.DEVNULL, env=env)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def mean_cpu(command, args, env):
    """The mean of enough runs to make a second: the kernel counts in ticks of some milliseconds."""
    spent = [cpu(command, args, env)]
    while sum(spent) < 1 and len(spent) < 50:
        spent.append(cpu(command, args, env))
    return sum(spent) / len(spent)


def recorded(args, oracle, env, tmp):
    with tarfile.open(CASES) as archive:
        archive.extractall(tmp)
    folder = os.path.join(tmp, "scheduler")
    files = sorted(os.path.join(folder, f) for f in os.listdir(folder) if f.endswith(".xml"))
    ours = theirs = 0.0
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
    ours, decided = mean_cpu(args.ours, run, env), take_graph(graph)
    print("%s: Quorate %.3f s" % (size, ours), flush=True)
    good = decided is not None
    for oracle in oracles:
        theirs, same = mean_cpu(oracle, run, env), take_graph(graph) == decided
        print("%s: %s %.2f s: Quorate is %.0f times faster, graph %s" %
              (size, oracle, theirs, theirs / max(ours, .001), "equal" if same else "DIFFERS"), flush=True)
        good = good and same
    return good


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--ours", required=True)
    ap.add_argument("--oracle", required=True, action="append")
    ap.add_argument("--sizes", default="8x40,16x80")
    ap.add_argument("--ours-only", default="32x333", help="sizes that would take upstream too long")
    ap.add_argument("--no-recorded", action="store_true")
    args = ap.parse_args()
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
