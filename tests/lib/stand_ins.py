"""A pretended host for the stack's shell scripts: /proc, /sys and /run are folders in memory, and the
commands that the scripts call are stand-ins that note their arguments. It has namespaces of its own."""
import glob
import os
import shutil
import subprocess
import sys

from lib import tap, tree, upstream
from lib.hosts import roots, unpacked

RELEASES = {"2.1.5": "bookworm", "3.0.0": "trixie"}
STACKS = "/run/.stacks"
REAL = "/run/.real"
CALLS = "/run/calls"
AGENTS = "/usr/lib/ocf/resource.d"
NODE = "node1"
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin", "OCF_ROOT": "/usr/lib/ocf", "HA_LOGFILE": "/dev/null",
               "HOME": "/run", "TZ": "UTC"}
NOTE = f"#!/bin/sh\nprintf '%s\\037' \"${{0##*/}}\" \"$@\" >>{CALLS}; printf '\\036' >>{CALLS}\n"

# Name: the shell code that follows the note. Their answers come from files in /run, which a case may change.
COMMANDS = {
    "attrd_updater": """
        while [ $# -gt 0 ]; do
            case $1 in
            -n) name=$2; shift ;;
            -[BUv]) echo "$2" >/run/value; shift ;;
            -Q) [ -e /run/value ] || exit 105; query=yes ;;
            esac
            shift
        done
        [ -z "$query" ] || echo "name=\\"$name\\" host=\\"node1\\" value=\\"$(cat /run/value)\\"" """,
    "crm_attribute": """
        case $* in
        *cluster-name*) echo demo ;;
        *no-quorum-policy*) echo "scope=crm_config name=no-quorum-policy value=freeze" ;;
        *-enabled*) if [ -e /run/no-fencing ]; then echo false; else echo true; fi ;;
        esac""",
    "crm_node": "echo node1",
    "crm_resource": ":",
    "crm_mon": """
        while [ $# -gt 0 ]; do
            case $1 in -p) file=$2 ;; --bad) exit 64 ;; esac
            shift
        done
        sh -c '/run/.real/bin/sleep 600; :' crm_mon -p "$file" >/dev/null 2>&1 &
        echo $! >"$file"
        until grep -q sleep /run/.proc/$!/cmdline; do :; done""",
    "ps": """
        PATH=/run/.real/bin
        exec unshare -m sh -c 'mount -nB /run/.proc /proc; ps "$@"' ps "$@" """,
    "su": 'while [ "$1" != -c ]; do shift; done; exec sh -c "$2"',
    "stonith_admin": 'case $* in *-H*) cat /run/history 2>/dev/null ;; esac; :',
    "stonith": "env | grep ^host | sort >>/run/output",
    # An agent that sleeps so often waits for something that will not come.
    "sleep": "echo >>/run/sleeps; [ $(wc -l </run/sleeps) -lt 15 ] || kill -KILL 0",
    "ping": 'for host; do :; done; case $host in dead*) exit 1 ;; unknown*) exit 2 ;; esac',
    "fping": """
        for host; do
            case $host in
            dead*) echo "$host is unreachable"; status=1 ;;
            unknown*) echo "$host: Name or service not known"; status=2 ;;
            gw* | *.*.*.* | *:*) echo "$host is alive" ;;
            esac
        done
        exit ${status-0}""",
    "top": "echo 'top - 12:00:00'; echo '%Cpu(s):  1.0 us,  0.0 sy,  0.0 ni, 99.0 id,  0.0 wa,  0.0 hi'\n"
           "cat /run/cpu",
    # The real program, on file systems of a known size
    "df": """
        for word; do
            shift
            case $word in /) word=/run/.disks/root ;; /*) word=/run/.disks$word ;; esac
            set -- "$@" "$word"
        done
        exec /run/.real/bin/df "$@" """,
    "smartctl": """
        for word; do
            case $word in -[iHA]) question=$word ;; /dev/*) disk=${word##*/} ;; esac
        done
        health=PASSED degrees=30 support=Enabled
        [ ! -e /run/$disk ] || . /run/$disk
        case $question in
        -i) echo "SMART support is: $support" ;;
        -H) echo "SMART overall-health self-assessment test result: $health" ;;
        -A) [ -z "$degrees" ] ||
            echo "194 Temperature_Celsius 0x0022 100 100 000 Old_age Always - $degrees (Min/Max 9/70)" ;;
        esac""",
    "killall": "[ -e /run/daemon ] || exit 1; [ $1 = -0 ] || [ -e /run/immortal ] || rm /run/daemon",
    "dlm_controld": "touch /run/daemon",
    "dlm_tool": "cat /run/dlm-$1 2>/dev/null",
    "modprobe": ":",
    "mount": "[ $# -gt 2 ] || grep configfs /proc/mounts",
    "logger": ":",
    "sendmail": "cat >>/run/output",
    "snmptrap": 'echo "$SNMP_PERSISTENT_DIR" >>/run/output',
}
COMMANDS |= {"ping6": COMMANDS["ping"], "fping6": COMMANDS["fping"], "gfs_controld": COMMANDS["dlm_controld"],
             "mailx": COMMANDS["sendmail"]}
DISKS = {"root": "6200m", "var/log": "1500m", "small": "150m", "exact": "2g", "large": "3500g"}
FILES = {
    "/proc/meminfo": "MemTotal: 16384000 kB\nMemFree: 204800 kB\nMemAvailable: 9000000 kB\n"
                     "Inactive: 8100000 kB\nInactive(anon): 1 kB\nSwapTotal: 2097148 kB\n"
                     "SwapFree: 1000000 kB\n",
    "/proc/cpuinfo": "".join(f"processor\t: {n}\nmodel name\t: Some CPU @ 2.00GHz\nbogomips\t: 4000.00\n\n"
                             for n in range(2)),
    "/proc/loadavg": "0.01 0.05 0.15 1/99 7\n",
    "/proc/uptime": "1000.00 1000.00\n",
    "/proc/mounts": "none /sys/kernel/config configfs rw 0 0\n",
    "/proc/filesystems": "nodev\tconfigfs\n\tocfs2\n",
    "/sys/kernel/config/dlm/cluster/comms/1/addr": "",
    "/sys/kernel/config/dlm/cluster/comms/1/addr_list": "192.0.2.1\n",
    "/run/cpu": "%Cpu(s): 20.0 us,  5.0 sy,  0.0 ni, 70.5 id,  4.5 wa,  0.0 hi,  0.0 si,  0.0 st\n",
    "/run/resource-agents/.folder": "",
    CALLS: "",
}
NETWORK = """link set lo up
link add eth0 type veth peer name eth1
link set eth0 up
link set eth1 up
address add 192.0.2.1/24 dev eth0
address add 2001:db8::1/64 dev eth0 nodad
address add 198.51.100.1/24 dev eth1
route add default via 198.51.100.254
"""


def write(path, text, mode=0o644):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as f:
        f.write(text)
    os.chmod(path, mode)


def run(*words, **options):
    subprocess.run(words, check=True, **options)


def mount(*words):
    run(f"{REAL}/bin/mount" if os.path.exists(f"{REAL}/bin") else "mount", "--mkdir", "-n", *words)


def copy_stacks(quorate):
    """Each stack gets the folders ocf, alerts and sbin. quorate: a source tree."""
    for version, release in RELEASES.items():
        for name, folder in ("ocf", AGENTS + "/pacemaker"), ("alerts", "/usr/share/pacemaker/alerts"), (
                "sbin", "/usr/sbin"):
            os.makedirs(f"{STACKS}/{version}", exist_ok=True)
            mount("--bind", "-r", upstream.root(release) + folder, f"{STACKS}/{version}/{name}")
    for name, folder in ("ocf", "agents/ocf"), ("alerts", "agents/alerts"), ("sbin", "agents/fence"):
        shutil.copytree(f"{quorate}/{folder}", f"{STACKS}/Quorate/{name}")


def ocf_functions():
    """The folder with the files of the package resource-agents."""
    return unpacked.files(roots.machine_release(), "resource-agents")


def enter(quorate=tree.SOURCE):
    """Starts this program again on the pretended host, or skips the test if that cannot be made."""
    if os.getpid() != 1:
        unshare = ["unshare", "--mount", "--net", "--uts", "--pid", "--kill-child", "--mount-proc"]
        if subprocess.run([*unshare, "true"], capture_output=True).returncode != 0:
            tap.skip_all("namespaces need root")
        for release in RELEASES.values():
            upstream.root(release)
        ocf_functions()
        os.execvp("unshare", [*unshare, sys.executable, *sys.argv])
    functions = ocf_functions() + "/usr/lib/ocf"
    run("ip", "-batch", "-", input=NETWORK.encode())
    run("hostname", NODE)
    mount("-t", "tmpfs", "run", "/run")
    copy_stacks(quorate)
    mount("--bind", "-r", "/usr", REAL)
    mount("--bind", "/proc", "/run/.proc")
    os.makedirs("/run/.usr/upper")
    os.makedirs("/run/.usr/work")
    mount("-t", "overlay", "-o", "lowerdir=/usr,upperdir=/run/.usr/upper,workdir=/run/.usr/work", "usr",
          "/usr")
    shutil.rmtree("/usr/lib/ocf", ignore_errors=True)
    shutil.copytree(functions + "/lib", "/usr/lib/ocf/lib")
    os.makedirs(AGENTS + "/heartbeat")
    os.symlink("../../lib/heartbeat/ocf-shellfuncs", AGENTS + "/heartbeat/.ocf-shellfuncs")
    for name, size in DISKS.items():
        mount("-t", "tmpfs", "-o", "size=" + size, "disk", "/run/.disks/" + name)
    for folder in "/tmp", "/var/lib", "/sys", "/proc":
        mount("-t", "tmpfs", "empty", folder)
    for name in COMMANDS:
        for path in filter(os.path.lexists, ("/usr/bin/" + name, "/usr/sbin/" + name)):
            os.unlink(path)
    os.symlink("../sbin/snmptrap", "/usr/bin/snmptrap")
    os.chdir("/run")


def empty(folder):
    for entry in os.scandir(folder):
        if not entry.name.startswith("."):
            shutil.rmtree(entry) if entry.is_dir(follow_symlinks=False) else os.unlink(entry)


def reset():
    """The host as before the first case."""
    for folder in "/run", "/tmp", "/var/lib", "/sys", "/proc", AGENTS + "/heartbeat":
        empty(folder)
    for path in glob.glob("/usr/sbin/ocfs2_controld.*"):
        os.unlink(path)
    os.symlink("/run/.proc/self", "/proc/self")
    for path, text in FILES.items():
        write(path, text)
    for name, code in COMMANDS.items():
        write("/usr/sbin/" + name, NOTE + code + "\n", 0o755)


def calls():
    """The words of each call of a stand-in since the last question."""
    with open(CALLS, "r+", newline="") as f:
        noted = f.read()
        f.truncate(0)
    return [call.split("\037")[:-1] for call in noted.split("\036")[:-1]]
