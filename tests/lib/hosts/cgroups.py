"""A control group for each lab host, below that of the process that boots it.

systemd names a unit's group after the unit. Hosts in one group would share the groups of their units: a unit
that ends on one host removes the group under the same unit of another (status 219/CGROUP).
"""
import contextlib
import os

# controllers of a line of /proc/self/cgroup -> where the hierarchy that systemd uses may be mounted
HIERARCHIES = {"": ("/sys/fs/cgroup/unified", "/sys/fs/cgroup"), "name=systemd": ("/sys/fs/cgroup/systemd",)}
ENTER = 'while [ "$1" != -- ]; do echo $$ >"$1/cgroup.procs" || exit; shift; done; shift; exec "$@"'


def of_process(pid):
    """The folders of its group, one in each hierarchy."""
    folders = []
    with open("/proc/%d/cgroup" % pid) as f:
        memberships = [line.rstrip("\n").split(":", 2)[1:] for line in f]
    for controllers, own in memberships:
        mounts = [m for m in HIERARCHIES.get(controllers, ()) if os.path.exists(m + "/cgroup.procs")]
        if mounts:
            folders.append(mounts[0] + own)
    return folders


def create(name):
    """The folders of a new group below that of this process."""
    folders = [os.path.join(own, name) for own in of_process(os.getpid())]
    for folder in folders:
        os.makedirs(folder, exist_ok=True)
    return folders


def command_in(folders, argv):
    """A command line that runs argv in the group, with the same process id."""
    return ["sh", "-c", ENTER, "sh", *folders, "--", *argv]


def remove(folders):
    """Remove a group and those below it; one that still has a process stays."""
    for top in folders:
        for folder, _, _ in os.walk(top, topdown=False):
            with contextlib.suppress(OSError):
                os.rmdir(folder)
