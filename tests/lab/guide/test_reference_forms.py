#!/usr/bin/env python3
# check: rest long-lab, 240 s
# check: rest debian13, 240 s: --debian13
"""Each example of doc/reference is loaded into a CIB file as XML, with crmsh and with pcs. With that file,
Quorate's scheduler and upstream's two do what the text says (TAP). The host runs no cluster."""
import xml.etree.ElementTree as ET

from lib.hosts import labtest
from lib.hosts import lab as L
from lib.reference import examples
from lib.reference.claims import CLAIMS
from lib.reference.cluster import QUORATE, UPSTREAM, Cluster, loaded
from lib.tap import Failure, expect

FILE = "/root/copy.xml"
PROLOGUE = {"crmsh": f"export CIB_file={FILE} TERM=dumb", "pcs": f'pcs() {{ command pcs -f {FILE} "$@"; }}'}


def check(example, cluster_of):
    for stack in QUORATE, *UPSTREAM:
        try:
            CLAIMS[example.name](cluster_of(stack))
        except (AssertionError, Failure) as error:
            raise AssertionError("with " + stack.name) from error


class Forms:
    def __init__(self, lab):
        self.host = lab.host(1)

    def load(self, example, form):
        if form == "XML":
            check(example, lambda stack: loaded(stack, example.xml))
            return
        self.host.write(FILE, examples.before())
        script = PROLOGUE[form] + "\n" + example.shells[form]
        done = self.host.run("bash", "-ec", script, check=False, input="")
        complains = form == "crmsh" and "ERROR" in done.stdout      # its exit status may not say so
        expect(done.returncode == 0 and not complains, done.stdout)
        check(example, lambda stack: Cluster(stack, ET.fromstring(self.host.read(FILE))))

    def steps(self):
        return [("a host with both shells", self.host.boot),
                *((f"{example.name}, with {form}", lambda e=example, f=form: self.load(e, f))
                  for example in examples.read() for form in ("XML", *example.shells))]


if __name__ == "__main__":
    labtest.main(lambda args: Forms(L.new_lab("t-forms", ["ours+shells"], args.build)))
