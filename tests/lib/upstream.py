"""Upstream's programs, from the packages of Debian 12 (bookworm) and 13 (trixie). They are not installed."""
import subprocess

from lib import tap, tree

SCRIPTS = {"bookworm": tree.source("tests/interop/oracle.sh"), "trixie": tree.source("tests/interop/oracle13.sh")}


def root(release="bookworm"):
    """The folder with upstream's files. Skips the whole test if the packages cannot be had."""
    found = subprocess.run([SCRIPTS[release]], stdout=subprocess.PIPE, text=True, check=False).stdout.strip()
    return found or tap.skip_all("upstream's packages cannot be had")


def command(program, release="bookworm"):
    """The words that start one of upstream's programs, with its own libraries and schemas."""
    root(release)
    return [SCRIPTS[release], "--run", program]
