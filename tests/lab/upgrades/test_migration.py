# check: never, 90 s
"""A running cluster of Debian's moves to our stack node by node; the web service goes on all the while
(TAP). With --mix 1 it comes from Pacemaker 3.0, and moves back too. ./check has test_round_trip.py
instead; this one is for --testing, where Quorate has no packages."""
from lib.hosts import labtest
from lib.hosts import lab as L
from lib.hosts.migration import Migration
from lib.tap import expect

NAME = "t-migrate"


class ThereAndBack(Migration):
    """A host boots from the other stack's root, and keeps what it has written. So no package is built."""

    def create(self):
        self.lab.create(["debian13"] * 3, self.build)
        for host in self.lab.hosts():       # the agent of Debian's testing release does not make this folder
            host.write("/etc/tmpfiles.d/apache-run.conf", "d /run/apache2\n")

    @staticmethod
    def is_ours(host):
        return "Quorate" in host.out("pacemakerd", "--version")

    def install(self, host):
        was_ours = self.is_ours(host)
        ours = [self.lab.stack_layer(self.build), *self.lab.system_layers("ours13+shells", lambda text: None)]
        host.power_off()
        L.unmount(host.root)
        host.mount(host.description()["lowers"] if was_ours else ours)
        host.boot()
        expect(self.is_ours(host) != was_ours, "the stack was not replaced")

    def steps(self):
        *there, served, power_cycle = super().steps()
        back = [("node%d moves back" % n, lambda n=n: self.move(self.c.hosts[n - 1])) for n in (1, 2, 3)]
        return [*there, *back, served, power_cycle]


if __name__ == "__main__":
    labtest.main(lambda args: [Migration(args.build, NAME), ThereAndBack(args.build, NAME)], usual=1)
