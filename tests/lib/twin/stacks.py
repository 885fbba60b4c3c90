"""Runs a shell command with the tools of one stack, on a folder of files. Needs the namespaces of
tests/interop/private.sh, because pcs looks for the tools in /usr/sbin."""
import collections
import glob
import os
import shutil
import subprocess

TOOLS = ("crm_resource", "crm_attribute", "cibadmin", "crm_diff", "crm_shadow", "crm_ticket", "crm_failcount",
         "crm_standby", "crm_mon")
HELPERS = ("crm_simulate", "crm_verify", "crm_node", "crm_rule", "iso8601", "stonith_admin", "pacemakerd",
           "crm_master", "crm_error", "crmadmin")
HOME = "/run/twin"
WORK, CURRENT = HOME + "/work", HOME + "/current"
LIMIT = 120     # seconds for a command; far above what any needs
HUNG = -1

# In the place of an agent. The filter leaves out what differs between upstream's versions, and clone-max,
# which Quorate passes always and upstream only to some instances.
RECORDER = """[ "$1" = meta-data ] && exec "$0.real" "$@"
{ echo "$@"; env | grep -E '^(OCF_|HA_|PCMK_logfacility|PCMK_service)' | sort; } |
    grep -Ev 'crm_feature_set|CRM_meta_clone_max' >%s/called""" % WORK

Outcome = collections.namedtuple("Outcome", "status output errors files")


def write_script(path, text):
    with open(path, "w", encoding="utf8") as f:
        f.write("#!/bin/sh\n%s\n" % text)
    os.chmod(path, 0o755)


def libraries(root):
    patterns = ("/usr/lib/*-linux-*", "/lib/*-linux-*", "/usr/lib")
    return ":".join(folder for pattern in patterns for folder in glob.glob(root + pattern))


def prepare(build, pcs):
    """What all stacks share: the names in /usr/sbin, the agents and pcs."""
    os.makedirs(HOME)
    for tool in TOOLS + HELPERS:
        if os.path.lexists("/usr/sbin/" + tool):
            os.unlink("/usr/sbin/" + tool)
        os.symlink("%s/%s" % (CURRENT, tool), "/usr/sbin/" + tool)
    shutil.copytree(build + "/usr/lib/ocf", "/usr/lib/ocf", dirs_exist_ok=True)
    for agent in "Dummy", "Stateful":
        path = "/usr/lib/ocf/resource.d/pacemaker/" + agent
        os.replace(path, path + ".real")
        write_script(path, RECORDER)
    write_script("/usr/sbin/pcs", 'PYTHONPATH={0}/usr/lib/python3/dist-packages PYTHONPYCACHEPREFIX={1}/pyc '
                 'LD_LIBRARY_PATH={2} exec python3 {0}/usr/sbin/pcs "$@"'.format(pcs, HOME, libraries(pcs)))


class Stack:
    def __init__(self, name, root):
        """root: the installed tree, which may have a C library of its own."""
        self.name, self.root, self.folder = name, root, "%s/%s" % (HOME, name)
        os.mkdir(self.folder)
        for tool in TOOLS + HELPERS:
            write_script("%s/%s" % (self.folder, tool), self.start('usr/sbin/%s "$@"' % tool))

    def start(self, command):
        """The shell command that becomes this one, which begins with a pattern for a program of the stack."""
        pattern, _, arguments = command.partition(" ")
        program = glob.glob("%s/%s" % (self.root, pattern))[0]
        loaders = glob.glob(self.root + "/usr/lib/*-linux-*/ld-linux*.so.*")
        with open(program, "rb") as f:
            if f.read(2) == b"#!":
                start = "exec"
            elif loaders:
                start = "exec %s --library-path %s --argv0 %s" % (loaders[0], libraries(self.root),
                                                                  os.path.basename(program))
            else:
                start = "LD_LIBRARY_PATH=%s exec" % libraries(self.root)
        schemas = "PCMK_schema_directory=%s/usr/share/pacemaker" % self.root
        return " ".join((schemas, start, program, arguments))

    def run(self, command, files):
        """files: {name: text}, before the command and in the outcome."""
        shutil.rmtree(WORK, ignore_errors=True)
        os.mkdir(WORK)
        for name, text in files.items():
            with open(os.path.join(WORK, name), "w", encoding="utf8") as f:
                f.write(text)
        os.symlink(self.folder, CURRENT + ".new")
        os.replace(CURRENT + ".new", CURRENT)
        env = {"PATH": "/usr/sbin:/usr/bin:/bin", "LC_ALL": "C.UTF-8", "CHARSET": "UTF-8", "TZ": "UTC",
               "HOME": WORK, "PCMK_logfile": "none", "CIB_shadow_dir": WORK,
               "CIB_file": WORK + "/cib.xml"}
        p = subprocess.run(["timeout", str(LIMIT), "bash", "-c", command], env=env, cwd=WORK,
                           stdin=subprocess.DEVNULL, capture_output=True, encoding="utf8", errors="replace")
        after = {}
        for path in (path for name in ("cib.xml", "shadow.*",
                                       "called") for path in glob.glob(f"{WORK}/{name}")):
            with open(path, encoding="utf8", errors="replace") as f:
                after[os.path.basename(path)] = f.read()
        return Outcome(HUNG if p.returncode == 124 else p.returncode, p.stdout, p.stderr, after)
