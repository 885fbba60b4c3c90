"""Daemons and disks of a lab host that stand still for some seconds."""
import contextlib
import os
import shlex
import subprocess

from lib.hosts import lab as L


def process(host, program):
    """This machine's id of the host's topmost process that runs the program, or None."""
    leader = host.running() and host.leader()       # a host that is being fenced may have none
    todo = [leader] if leader else []
    while todo:
        pid = todo.pop(0)
        with contextlib.suppress(OSError):
            if os.path.basename(os.readlink("/proc/%d/exe" % pid)) == program:
                return pid
        todo += L.children(pid)
    return None


def own_disk(host, folder):
    """Before the host boots: gives the folder a file system of its own, which ends with the lab."""
    place, image = host.path(folder), os.path.join(host.dir, folder.replace("/", "_") + ".img")
    before = os.stat(place)
    L.run("mkfs.ext4", "-q", "-d", place, image, "200M")
    L.run("mount", "-o", "loop", image, place)
    os.chown(place, before.st_uid, before.st_gid)
    os.chmod(place, before.st_mode)


@contextlib.contextmanager
def _pause(stop, resume, seconds):
    """The context lasts until the pause is over. Another process ends the pause, so that a slow test does not
    prolong it. That process ends it early when the test fails or is killed."""
    script = "trap '' PIPE; %s || exit; echo stands; read -t %d; %s" % (stop, seconds, resume)
    with subprocess.Popen(["bash", "-c", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, start_new_session=True) as timer:
        answer = timer.stdout.readline()
        if answer != "stands\n":
            raise L.LabError("`%s` failed: %s" % (stop, answer))
        yield
        timer.wait()


def of_daemon(host, program, seconds):
    pid = process(host, program)
    if pid is None:
        raise L.LabError("%s does not run on %s" % (program, host.name))
    return _pause("kill -STOP %d" % pid, "kill -CONT %d" % pid, seconds)


def of_disk(host, folder, seconds):
    """Whoever writes below a folder of own_disk() waits, also with a file that is already open."""
    if not os.path.ismount(host.path(folder)):
        raise L.LabError("%s on %s has no disk of its own" % (folder, host.name))
    place = shlex.quote(host.path(folder))
    return _pause("fsfreeze -f " + place, "fsfreeze -u " + place, seconds)
