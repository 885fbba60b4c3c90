#!/usr/bin/env python3
"""quorate-health-checker against servers of this test on the loopback interface. The lab has the
addresses of other nodes. TAP."""
import base64
import contextlib
import http.server
import os
import shutil
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import threading

from lib import tap, tree

PASSED, BAD_STATUS, REFUSED, SILENT, NO_TLS, BROKEN, FOREIGN, UNABLE = range(8)
PATIENT_MS = 60000
seen = []
released = threading.Event()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        seen.append((self.path, self.headers.get("Authorization")))
        if self.path == "/hangs":
            released.wait()
        elif self.path == "/garbage":
            self.wfile.write(b"+OK\r\n")
        elif self.path not in ("/closes", "/resets"):
            self.send_response(int(self.path[1:4]) if self.path[1:4].isdigit() else 200)
            self.send_header("Location", "/500")
            self.end_headers()
            with contextlib.suppress(OSError):
                self.wfile.write(b"7 0 200\n")
                while self.path == "/endless":
                    self.wfile.write(b"x" * 65536)
        if self.path.endswith("resets"):
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            os.close(self.connection.detach())

    def log_message(self, *_):
        pass


class Server(http.server.ThreadingHTTPServer):
    request_queue_size = 512

    def handle_error(self, *_):
        pass


def serve(context=None):
    server = Server(("127.0.0.1", 0), Handler)
    if context:
        server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.server_port


def self_signed():
    with tempfile.NamedTemporaryFile() as f:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                        "-nodes", "-subj", "/CN=other", "-keyout", f.name, "-out", f.name],
                       check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f.name)
        return context


def ask(*urls, limit_ms=PATIENT_MS):
    checker.stdin.write("".join(f"{ticket} {limit_ms} {url}\n" for ticket, url in enumerate(urls, 1)))
    checker.stdin.flush()


def answer():
    return tuple(map(int, checker.stdout.readline().split()))


def gives(what, url, outcome, status=0, **more):
    ask(url, **more)
    tap.equal(what, answer(), (1, outcome, status))


def outcomes():
    gives("200 passes", PAGE + "/200", PASSED, 200)
    gives("400 does not", PAGE + "/400", BAD_STATUS, 400)
    gives("a redirect passes", PAGE + "/302", PASSED, 302)
    tap.equal("and is not followed; no proxy was asked", [path for path, _ in seen], ["/200", "/400", "/302"])
    gives("localhost", f"http://LocalHost:{PORT}", PASSED, 200)
    gives("a closed port", f"http://localhost:{CLOSED}/", REFUSED)
    gives("no answer", PAGE + "/hangs", SILENT, limit_ms=200)
    gives("a closed connection", PAGE + "/closes", BROKEN)
    gives("a reset", PAGE + "/resets", BROKEN)
    gives("a reset after the body", PAGE + "/200-resets", PASSED, 200)
    gives("a reset after an error page", PAGE + "/503-resets", BAD_STATUS, 503)
    gives("another protocol", PAGE + "/garbage", BROKEN)
    gives("a body without an end", PAGE + "/endless", PASSED, 200)
    if shutil.which("openssl"):
        gives("https with any certificate", f"https://127.0.0.1:{serve(self_signed())}/", PASSED, 200)
    else:
        tap.skip("https with any certificate", "no openssl")
    gives("tcp", f"tcp://127.0.0.1:{PORT}", PASSED)
    gives("tcp to a closed port", f"tcp:{CLOSED}", REFUSED)
    gives("a malformed URL", "file:///dev/null", UNABLE)
    gives("credentials", f"http://me:p%40ss:w@127.0.0.1:{PORT}/200?a=%20", PASSED, 200)
    tap.equal("are decoded", seen[-1], ("/200?a=%20", "Basic " + base64.b64encode(b"me:p@ss:w").decode()))


def many():
    ask(PAGE + "/hangs", *[PAGE + "/200", f"tcp:{PORT}"] * 100)
    tap.equal("one that hangs holds up no other", {answer()[1] for _ in range(200)}, {PASSED})
    released.set()
    tap.equal("and gets its own answer", answer(), (1, BROKEN, 0))


def rights():
    if os.geteuid() != 0:
        tap.skip("it gives up root's rights", "not run as root")
        return
    with open(f"/proc/{checker.pid}/status") as f:
        status = {name: value.split() for name, _, value in (line.partition(":") for line in f)}
    tap.equal("it gives up root's rights",
              ("0" in status["Uid"] + status["Gid"], status["Groups"], int(status["CapPrm"][0], 16),
               status["NoNewPrivs"]), (False, [], 0, ["1"]))


with socket.socket() as unused:
    unused.bind(("127.0.0.1", 0))
    PORT, CLOSED = serve(), unused.getsockname()[1]
    PAGE = f"http://127.0.0.1:{PORT}"
    with subprocess.Popen([tree.program("lrmd/quorate-health-checker")], stdin=subprocess.PIPE, text=True,
                          stdout=subprocess.PIPE, env={"http_proxy": PAGE, "all_proxy": PAGE}) as checker:
        outcomes()
        many()
        rights()
        checker.stdin.close()
        tap.equal("it ends with its input", checker.wait(), 0)
sys.exit(tap.finish())
