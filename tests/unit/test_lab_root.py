#!/usr/bin/env python3
"""No symbolic link leads a function of a lab host out of that host's root (TAP).

The root and the files beside it are in a temporary folder."""
import os
import pathlib
import sys
import tempfile
import types

from lib import tap
from lib.hosts import lab

# the links in the root, in which OUT is the folder beside it; the name by which a test asks for OUT/file
WAYS = {
    "an absolute link to a file": ({"name": "OUT/file"}, "/name"),
    "a relative link to a file": ({"name": "../../out/file"}, "/name"),
    "an absolute link to a folder": ({"folder": "OUT"}, "/folder/file"),
    "a relative link to a folder": ({"folder": "../../out"}, "/folder/file"),
    "a chain of links": ({"name": "folder/file", "folder": "OUT"}, "/name"),
    "two dots": ({}, "/../../out/file"),
}


def new_host(top, links):
    host = lab.Host(types.SimpleNamespace(dir=top, name="t"), 1, "none")
    os.makedirs(host.root)
    for name, target in links.items():
        os.symlink(target.replace("OUT", top + "/out"), os.path.join(host.root, name))
    return host


def stays_inside(links, name):
    with tempfile.TemporaryDirectory() as top:
        host, outside = new_host(top, links), pathlib.Path(top, "out/file")
        outside.parent.mkdir()
        outside.write_text("outside")
        outside.chmod(0o666)
        tap.expect(os.path.realpath(host.path(name)).startswith(os.path.realpath(host.root) + "/"),
                   "path() leads outside")
        host.write(name, "inside", 0o600)
        tap.expect(host.read(name) == "inside", "the file was not written")
        host.link(name, "elsewhere")
        host.remove(name)
        tap.expect(not outside.is_symlink() and outside.read_text() == "outside", "the file has changed")
        tap.expect(outside.stat().st_mode & 0o777 == 0o666, "its mode has changed")


def links_are_the_hosts():
    with tempfile.TemporaryDirectory() as top:
        host = new_host(top, {"lib": "/usr/lib", "release": "lib/release"})
        host.write("/lib/release", "text")
        tap.expect(host.read("/release") == host.read("/usr/lib/release") == "text", "a link is not followed")
        host.remove("/release")
        tap.expect(sorted(os.listdir(host.root)) == ["lib", "usr"], "the link is still there")
        tap.expect(host.read("/lib/release") == "text", "its target is gone")


def a_loop_ends():
    with tempfile.TemporaryDirectory() as top:
        try:
            new_host(top, {"loop": "/loop"}).path("/loop")
        except OSError:
            return
        raise tap.Failure("there was no error")


if __name__ == "__main__":
    sys.exit(tap.run_steps([
        *((f"{way} stays inside", lambda case=case: stays_inside(*case)) for way, case in WAYS.items()),
        ("links are followed as on the host", links_are_the_hosts), ("a loop is an error", a_loop_ends)]))
