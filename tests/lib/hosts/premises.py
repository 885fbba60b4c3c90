"""What administrators' hosts have beyond the lab's: ssh between them, synchronised clocks, management
controllers, and a boot after a reboot."""
import contextlib
import threading

from lib.hosts import bmc
from lib.hosts import lab as L
from lib.hosts import power

SWITCH_PORT, IPMI_PORT = 7001, 623
BMC_NET = L.NET[1] + ".20"          # and the host's number
# The default key exchange takes several times as much processor time as the rest of a login
SSH_CONFIG = """StrictHostKeyChecking no
UserKnownHostsFile /dev/null
LogLevel ERROR
KexAlgorithms curve25519-sha256
"""


def allow_ssh(lab):
    """Before the boot. The containers share this machine's clock, whatever its kernel says of it."""
    L.run("unshare", "--mount", "sh", "-c", 'mount --bind /dev "$0/dev" && exec chroot "$0" "$@"',
          lab.host(1).root, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "/root/key")
    private, public = lab.host(1).read("/root/key"), lab.host(1).read("/root/key.pub")
    for h in lab.hosts():
        h.write("/root/.ssh/id_ed25519", private, 0o600)
        h.write("/root/.ssh/authorized_keys", public, 0o600)
        h.write("/root/.ssh/config", SSH_CONFIG)
        h.write("/etc/ssh/sshd_config.d/lab.conf", "UsePAM no\nUseDNS no\n")
        h.write("/usr/local/bin/timedatectl", "#!/bin/sh\necho yes\n", 0o755)
        h.remove("/etc/systemd/system/ssh.service")
        at_boot(h, "ssh")


def at_boot(host, unit):
    host.link("/etc/systemd/system/lab.target.wants/%s.service" % unit,
              "/lib/systemd/system/%s.service" % unit)


@contextlib.contextmanager
def controllers(lab):
    """One for each host, at BMC_NET; gives the power switch behind them."""
    switch = power.PowerSwitch(lab, SWITCH_PORT, lambda hosts: None)
    with contextlib.ExitStack() as stack:
        stack.callback(switch.close)
        for h in lab.hosts():
            lab.on_hub("ip", "address", "add", "%s%d/24" % (BMC_NET, h.number), "dev", "br1")
            stack.enter_context(bmc.controller(lab, h.name, BMC_NET + str(h.number), IPMI_PORT, SWITCH_PORT))
        yield switch


@contextlib.contextmanager
def reboots(lab):
    """A container ends at a reboot: meanwhile such a host is booted again. Gives the list of their names."""
    ended, names = threading.Event(), []

    def watch():
        while not ended.wait(0.5):
            for h in lab.hosts():
                if not h.running():
                    h.power_off()
                    names.append(h.name)
                    h.boot()

    thread = threading.Thread(target=watch)
    thread.start()
    try:
        yield names
    finally:
        ended.set()
        thread.join()
