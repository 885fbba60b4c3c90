"""Reads the examples of doc/reference, and has the cluster that they assume.

An example is a block of XML, and the block of commands after it. Its name is its page and its heading."""
import collections
import glob
import os
import re

from lib import cibs, tree

NODES = ["alpha", "beta", "gamma"]
EXAMPLE = re.compile(r"(?ms)^#+ ([^\n]*)|^```xml\n(.*?)^```\n\n```sh\n(.*?)^```|^```(\w*).*?^```")

# shells: {"crmsh" or "pcs": its commands}
Example = collections.namedtuple("Example", "name xml shells")


def read():
    for path in sorted(glob.glob(tree.source("doc/reference/*.md"))):
        page, section = os.path.basename(path).removesuffix(".md"), None
        with open(path, encoding="utf-8") as file:
            blocks = EXAMPLE.findall(file.read())
        for heading, xml, commands, other in blocks:
            assert other != "xml", f"{page}: an example below {section} has no commands"
            section = heading or section
            if xml:
                _, *parts = re.split(r"(?m)^# (crmsh|pcs)\n", commands)
                yield Example(f"{page}: {section}", xml, dict(zip(parts[::2], parts[1::2])))


def before():
    """The CIB into which an example is loaded. Nothing runs yet."""
    devices = [cibs.primitive(name, "stonith:fence_ipmilan", {"ip": "192.168.9.1", "pcmk_host_list": "alpha"})
               for name in ("bmc", "strip-a", "strip-b")]
    services = [cibs.primitive(name, ops=cibs.op(name, "monitor", "10s")) for name in ("db", "web", "backup")]
    return cibs.cib(NODES, "".join(services + devices))
