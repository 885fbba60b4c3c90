#!/usr/bin/env python3
"""No name from the CIB steers a terminal, or changes a command that is printed for pasting (TAP)."""
import contextlib
import os
import pathlib
import pty
import re
import subprocess
import sys
import tempfile
import tty
from xml.sax.saxutils import escape

from lib import cibs, tap, tree
from lib.cibs import element, pairs

# XML can hold these control characters: a carriage return, DEL, and those of C1, such as CSI.
STEERS = "é\r\x7f\x9b2J"
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")
NODE, SPACED, SERVICE, TICKET = "n" + STEERS, "n $(id) 'x'", "web;id", "t`id`"


def in_xml(text):
    return escape(text, {"\r": "&#13;"})


def hostile_cib():
    marked = in_xml(STEERS)
    dummy = cibs.primitive("db", params={"fake": marked * 400}).replace(">", f' description="{marked}">', 1)
    failure = cibs.history(SERVICE, cibs.entry(SERVICE, "start") + cibs.entry(
        SERVICE, "monitor", call=4, rc=1, interval=10000, exit_reason=marked, id=SERVICE + "_last_failure_0"))
    failed = {f"fail-count-{SERVICE}#monitor_10000": 1, f"last-failure-{SERVICE}#monitor_10000": cibs.NOW}
    tickets = element("tickets", element("ticket_state", id="t" + marked, granted="true") +
                      element("ticket_state", id=TICKET, granted="true"))
    own = pairs("instance_attributes", "own", {"a" + marked: marked, "standby": marked + r"\033[2J",
                                               "maintenance": "true"})
    spaced = pairs("instance_attributes", "spaced", {"maintenance": "true"})
    return cibs.cib(["n1", in_xml(NODE), SPACED, "&quot;$(id)"],
                    f"<!--{STEERS}-->" + dummy + cibs.primitive(SERVICE),
                    cibs.location("db", in_xml(NODE), "INFINITY", id="there"),
                    {"stonith-enabled": "false", "maintenance-mode": "false", "enable-acl": "true"},
                    running={"n1": failure}, transient={"n1": {**failed, "fail-count-db": marked}},
                    node_inner={in_xml(NODE): own, SPACED: spaced}, status=tickets, validate_with="none")


def on_terminal(words):
    """All that a command writes to its terminal."""
    screen, terminal = pty.openpty()
    tty.setraw(terminal)
    seen = b""
    with subprocess.Popen(words, env=ENV, stdin=subprocess.DEVNULL, stdout=terminal, stderr=terminal):
        os.close(terminal)
        with contextlib.suppress(OSError):
            while part := os.read(screen, 65536):
                seen += part
    os.close(screen)
    return seen.decode()


def in_pipe(*words):
    return subprocess.run(words, env=ENV, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, check=False).stdout.decode()


def as_shell_reads(text):
    return in_pipe("bash", "-c", r"printf '%s\0' " + text).split("\0")[:-1]


def terminals():
    for words in (["crm_mon", "-1Arfc"], ["crm_mon", "-1", "--output-as=html"], ["cibadmin", "-Q"],
                  ["crm_mon", "-1", "--output-as=prometheus"], ["crm_mon", "-1", "--output-to=/dev/stdout"],
                  ["crm_resource", "-r", "db", "-g", "fake"], ["crm_resource", "-r", "db", "-a"],
                  ["crm_attribute", "-N", NODE, "-n", "standby", "-Gq"], ["crm_ticket", "-L"],
                  ["crm_simulate", "-LSs"], ["crm_verify", "-LVV"], ["crmadmin", "-N"], ["quorate", "status"],
                  ["quorate", "export", "--nodes"], ["quorate", "why", "db", NODE],
                  ["quorate", "maintenance", "off", NODE, "--dry-run"],
                  [tree.source("tools/cib/crm_standby"), "-G", "-N", NODE]):
        seen = on_terminal(words)
        tap.report(ascii(" ".join([os.path.basename(words[0]), *words[1:]])) + " does not steer its terminal",
                   "2J" in seen and not CONTROL.search(seen) and "\ufffd" not in seen, ascii(seen[:2000]))
    seen = on_terminal([tree.source("tools/cib/crm_failcount"), "-G", "-r", "db", "-N", "n1"])
    tap.report("nor does crm_failcount", "2J" in seen and not CONTROL.search(seen), ascii(seen))
    seen = on_terminal(["cibadmin", "-Q", "--show-access", "-U", "nobody"])
    plain = re.sub(r"\x1b\[\d+m", "", seen)
    tap.report("cibadmin's colors arrive", plain != seen and not CONTROL.search(plain), ascii(seen))
    python = (f"import sys; sys.path.append({tree.source('tools/admin')!r}); "
              "from quorate_admin import output; "
              f"output.run(lambda: [print({STEERS!a}, file=to) for to in (sys.stdout, sys.stderr)])")
    tap.equal("Python commands guard it too", on_terminal([sys.executable, "-Bc", python]), "é   2J\n" * 2)
    tap.equal("a pipe gets every byte",
              in_pipe("crm_resource", "-r", "db", "-g", "fake"), STEERS * 400 + "\n")


def commands():
    def pasted(pattern, *words):
        return [as_shell_reads(found) for found in re.findall(pattern, in_pipe(*words))]

    offers = in_pipe("quorate", "--complete", "standby", "n")
    tap.equal("each completion is one word", sorted(map(as_shell_reads, offers.split("\n")[:-1])),
              sorted([["n1"], [SPACED]]))
    tap.equal("none follows another open quote", in_pipe("quorate", "--complete", "standby", '"'), "")
    tap.equal("and the beginning of one is completed",
              pasted(".+", "quorate", "--complete", "standby", "'n $"), [[SPACED]])
    tap.equal("the status quotes a name",
              pasted("run: quorate cleanup (.*)", "quorate", "status"), [[SERVICE]])
    tap.equal("so does crm_ticket", pasted("crm_ticket --ticket (.*) --", "crm_ticket", "-t", TICKET, "-r"),
              [[TICKET]] * 2)
    in_pipe("crm_attribute", "-n", "maintenance-mode", "-v", "true")
    notes = pasted("`quorate maintenance off (.*)`", "quorate", "maintenance", "off", "--dry-run")
    tap.equal("and a plan", sorted(notes), sorted([[NODE], [SPACED]]))


with tempfile.TemporaryDirectory() as folder:
    path = pathlib.Path(folder, "cib.xml")
    path.write_text(hostile_cib(), encoding="utf-8")
    ENV = tree.environment({"LC_ALL": "C.UTF-8"}, CIB_file=str(path), HOME=folder)
    terminals()
    commands()
sys.exit(tap.finish())
