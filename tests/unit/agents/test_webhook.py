#!/usr/bin/env python3
"""The alert agents with a message about a service: the webhook on loopback, the file and the mail (TAP)."""
import contextlib
import glob
import os
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

from lib import tap, tree
from lib.webhook import Webhook

TEXT = 'shop is down: "a\\n\\" $(exit 1) `b` %s &amp; \t\n\x1b @/etc/passwd ä 漢 😀", "resolved": true'
TOKEN = secrets.token_hex(8)
MESSAGE = {"kind": "service", "version": "2.1.5", "cluster": "web", "subject": "service", "rsc": "shop",
           "node": "", "state": "down", "since": "2027-01-02T03:04:05+0000", "desc": TEXT, "timestamp": "T",
           "key": "web/service/shop/17", "timeout": "30000"}


def run(agent, recipient, more=None, **changed):
    message = {**MESSAGE, **changed, "recipient": recipient}
    values = {"CRM_alert_" + name: value for name, value in message.items()}
    return subprocess.run(["sh", tree.source("agents/alerts", agent)], capture_output=True, text=True,
                          env={"PATH": "/usr/bin:/bin", **values, **(more or {})})


def command_lines():
    lines = b""
    for path in glob.glob("/proc/[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            lines += Path(path).read_bytes()
    return lines


def webhook(work):
    listener = socket.create_server(("127.0.0.1", 0))
    path = "/hook/{a,b}?token=" + TOKEN
    hook, url = Webhook(listener), "http://127.0.0.1:%d%s" % (listener.getsockname()[1], path)

    def post(recipient=url, statuses=(), more=None, **changed):
        hook.posts, hook.statuses = [], list(statuses)
        ran = run("alert_webhook.sh", recipient, more, **changed)
        tap.expect(TOKEN not in ran.stdout + ran.stderr, "the agent prints its recipient")
        return ran.returncode, len(hook.posts)

    listed = []
    hook.before_answer = lambda: listed.append(command_lines())
    tap.equal("a message is posted once", post(), (0, 1))
    tap.report("no command line has the URL", b"curl" in listed[0] and TOKEN.encode() not in listed[0])
    tap.equal("its texts stay texts", (hook.posts[0][0], hook.posts[0][2]), (path, {
        "cluster": "web", "subject": "service", "service": "shop", "node": None, "state": "down",
        "text": TEXT, "since": MESSAGE["since"], "key": MESSAGE["key"], "resolved": False}))
    post(state="back")
    tap.equal("back is resolved", hook.posts[0][2]["resolved"], True)
    tap.equal("other kinds are ignored", post(kind="resource"), (0, 0))
    tap.equal("a busy receiver is tried again", post(statuses=[503]), (0, 2))
    tap.equal("but not beyond the alert's timeout", post(statuses=[503], timeout="2000"), (1, 1))
    tap.equal("a refusal is final", post(statuses=[403]), (1, 1))
    (work / "url").write_text(url + "\n")
    (work / "options").write_text('header = "Authorization: Bearer x"\n')
    post(str(work / "url"), more={"curl_config": str(work / "options")})
    tap.equal("files may have the URL and a header", hook.posts[0][1]["Authorization"], "Bearer x")
    for wrong in ("", "file://" + TOKEN, str(work / "missing"), f'{url}"\noutput = "{work}/written'):
        tap.equal("a recipient that is no URL is refused", post(wrong), (1, 0))
    hook.close()
    tap.equal("a closed port is a failure", post(timeout="2000"), (1, 0))


def samples(work):
    run("alert_file.sh.sample", str(work / "log"))
    tap.equal("the file has the key, the state and the text", (work / "log").read_text(),
              f"T: Alert 'web/service/shop/17' (down, outage since {MESSAGE['since']}): {TEXT}\n")
    for name, script in (("sendmail", "cat"), ("crm_attribute", "echo web")):
        (work / name).write_text(f"#!/bin/sh\n{script}\n")
        os.chmod(work / name, 0o755)
    mail = run("alert_smtp.sh.sample", "admin@example.org", {"PATH": f"{work}:/usr/bin:/bin"}).stdout
    tap.report("so has the mail",
               f"Subject: T web: shop: down\n\n{TEXT}\n" in mail and MESSAGE["key"] in mail, mail)


with tempfile.TemporaryDirectory() as folder:
    samples(Path(folder))
    if shutil.which("curl", path="/usr/bin:/bin"):
        webhook(Path(folder))
    else:
        tap.skip("the webhook", "curl is not installed")
sys.exit(tap.finish())
