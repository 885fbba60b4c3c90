"""A headless Chromium in the lab's network, driven through WebDriver.

Needs Debian's packages chromium and chromium-driver."""
import base64
import contextlib
import http.client
import json
import os
import shutil
import signal
import subprocess
import tempfile
import textwrap
import time

from lib.hosts import lab as L

ELEMENT = "element-6066-11e4-a52e-4f735466cecf"       # WebDriver's name for the id of an element
KEYS = {"Escape": "\ue00c", "Enter": "\ue007", "Down": "\ue015", "Tab": "\ue004", "Right": "\ue014",
        "End": "\ue010", "Up": "\ue013"}
# Notes whether the next click reaches the element a[0], and keeps it from doing anything to another one.
AIM = """window.hit = false, window.aim = new AbortController(), addEventListener("click", event => {
    window.hit = a[0].contains(event.target);
    if (!window.hit) { event.preventDefault(); event.stopPropagation(); }
}, {capture: true, once: true, signal: window.aim.signal})"""


class Browser:
    def __init__(self, the_lab, port=9515):
        self.hub, self.port = the_lab.hub, port
        self.folder = tempfile.mkdtemp(prefix="quorate-browser-")
        with open(os.path.join(self.folder, "log"), "wb") as log:
            self.driver = subprocess.Popen(
                ["ip", "netns", "exec", self.hub, "chromedriver", "--port=%d" % port],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True,
                env=dict(os.environ, HOME=self.folder, TMPDIR=self.folder))
        self.session = ""
        try:
            L.wait_until(self.ready, 30, "chromedriver to answer; its log: %s/log" % self.folder)
            arguments = ["--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
                         "--disable-background-networking", "--disable-component-update", "--no-first-run",
                         "--ignore-certificate-errors", "--hide-scrollbars",
                         "--host-resolver-rules=" + ",".join("MAP %s %s" % (host.name, host.addresses[0])
                                                             for host in the_lab.hosts())]
            answer = self.call("POST", "/session", {"capabilities": {"alwaysMatch": {
                "acceptInsecureCerts": True, "goog:chromeOptions": {"args": arguments}}}})
            self.session = "/session/" + answer["sessionId"]
        except BaseException:
            self.close()
            raise
        the_lab.cleanup.callback(self.close)

    def request(self, method, path, body=None):
        with L.network_of(self.hub):
            connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
            connection.connect()
        connection.request(method, path, None if body is None else json.dumps(body))
        return json.loads(connection.getresponse().read())["value"]

    def ready(self):
        try:
            return self.request("GET", "/status")["ready"]
        except OSError:
            return False

    def call(self, method, path, body=None):
        value = self.request(method, self.session + path, body)
        if isinstance(value, dict) and "error" in value:
            raise L.LabError("%s: %s" % (value["error"], value["message"].splitlines()[0]))
        return value

    def open(self, url):
        self.call("POST", "/url", {"url": url})

    def script(self, text, *args):
        """The value of a JavaScript expression; its arguments are a[0], a[1]..."""
        return self.call("POST", "/execute/sync", {"script": "const a = arguments; return " + text,
                                                   "args": list(args)})

    def text(self, selector="body"):
        return self.script("document.querySelector(a[0])?.innerText ?? ''", selector)

    def said(self):
        """The address and the text of the page, dense: only the first lines of a failure are shown."""
        lines = [" ".join(line.split()) for line in self.text().splitlines() if line.strip()]
        return "the page %r says:\n%s" % (self.script("location.hash"), textwrap.fill(" | ".join(lines), 180))

    def find(self, selector):
        return self.call("POST", "/element", {"using": "css selector", "value": selector})[ELEMENT]

    def hits(self, element):
        """Click; false if the page has moved or replaced the element between the aim and the click."""
        self.script(AIM, element)
        try:
            self.call("POST", "/element/%s/click" % element[ELEMENT], {})
        finally:
            self.script("window.aim?.abort()")
        return self.script("window.hit")

    def click(self, selector, text=None):
        """The first such element (with exactly this text), as soon as the page has one."""
        def clicked():
            found = self.script("[...document.querySelectorAll(a[0])]"
                                ".find(e => a[1] === null || e.innerText.trim() === a[1])", selector, text)
            return found and self.hits(found)
        L.wait_until(clicked, 30, lambda: "a click on %s %r; %s" % (selector, text or "", self.said()),
                     interval=0.1)

    def type(self, selector, text):
        self.call("POST", "/element/%s/value" % self.find(selector), {"text": text})

    def press(self, key):
        key = KEYS.get(key, key)
        self.call("POST", "/actions", {"actions": [{"type": "key", "id": "keyboard", "actions": [
            {"type": "keyDown", "value": key}, {"type": "keyUp", "value": key}]}]})

    def wait(self, condition, what, timeout=30):
        """Until the JavaScript expression is true."""
        return L.wait_until(lambda: self.script(condition), timeout,
                            lambda: "%s; %s" % (what, self.said()), interval=0.1)

    def look(self, width, height, dark=False):
        self.call("POST", "/goog/cdp/execute", {"cmd": "Emulation.setDeviceMetricsOverride", "params": {
            "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600}})
        self.call("POST", "/goog/cdp/execute", {"cmd": "Emulation.setEmulatedMedia", "params": {
            "features": [{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}]}})

    def set_zone(self, name):
        self.call("POST", "/goog/cdp/execute", {"cmd": "Emulation.setTimezoneOverride",
                                                "params": {"timezoneId": name}})

    def screenshot(self, path):
        with open(path, "wb") as f:
            f.write(base64.b64decode(self.call("GET", "/screenshot")))

    def close(self):
        if self.session:
            with contextlib.suppress(OSError, L.LabError):
                self.call("DELETE", "")
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.driver.pid, signal.SIGTERM)
        self.driver.wait()
        for _ in range(50):           # the browser may still be writing
            shutil.rmtree(self.folder, ignore_errors=True)
            if not os.path.exists(self.folder):
                break
            time.sleep(0.1)
