"""Steps in a browser for the charts of incidents. The test writes the record, so that it knows every time."""
import xml.etree.ElementTree as ET

from lib.hosts.web import HOSTILE
from lib.tap import expect

FOLDER = "/srv/incidents"
NIGHT = 1790046840
LONG = "a-very-long-name-" * 12
# the charts, from the top
FAILOVER, UNFENCED, INSTANT, REPEATED, MANY = range(5)
CHART = "document.querySelectorAll('.chart')[a[0]]"


def failover():
    yield "lost", 4, dict(node="node2")
    yield "down", 4, dict(node="node2", resource="postgres", role="promoted")
    for name in "db-address", "shop":
        yield "down", 4, dict(node="node2", resource=name)
    yield "fencing", 11, dict(node="node2", action="reboot", by="node1", asked=NIGHT + 5)
    yield "done", 11, dict(node="node1", resource="postgres", task="promote", took=4000)
    yield "up", 15, dict(node="node1", resource="postgres", role="promoted")
    yield "done", 16, dict(node="node1", resource="db-address", task="start", took=1000)
    yield "up", 17, dict(node="node1", resource="db-address")
    yield "failed", 17, dict(node="node3", resource="shop", task="start", took=3000, result="error",
                             reason="No space left on device")
    yield "done", 21, dict(node="node3", resource="shop", task="stop", took=1000)
    yield "done", 22, dict(node="node1", resource="shop", task="start", took=4000)
    yield "up", 26, dict(node="node1", resource="shop")
    yield "joined", 28, dict(node="node2")


def unfenced():
    yield "lost", 0, dict(node=HOSTILE)
    yield "down", 0, dict(node=HOSTILE, resource=LONG)
    yield "done", 1, dict(node="node1", resource="mail", task="start", took=1000)
    yield "fencing", 8, dict(node=HOSTILE, action="off", failed="true")
    yield "failed", 9, dict(node="node1", resource="mail", task="monitor")
    yield "down", 9, dict(node="node1", resource="mail", well=NIGHT - 86400 + 2)
    yield "done", 10, dict(node="node1", resource="mail", task="stop")
    yield "failed", 11, dict(node="node1", resource="never", task="start")
    yield "down", 11, dict(node="node1", resource="never")
    yield "done", 11, dict(node="node1", resource="never", task="stop")
    yield "failed", 11, dict(node="node1", resource="unstopped", task="monitor")
    yield "down", 11, dict(node="node1", resource="unstopped")
    yield "lost", 12, dict(node="node3")
    yield "down", 12, dict(node="node3", resource="bound")
    yield "fencing", 16, dict(node="node3", action="off")


def restart(name, at, seconds):
    yield "failed", at, dict(node="node1", resource=name, task="monitor", call=at)
    yield "down", at, dict(node="node1", resource=name)
    yield "done", at + seconds, dict(node="node1", resource=name, task="start", call=at + 1)
    yield "up", at + seconds, dict(node="node1", resource=name)


def many():
    yield "fencing", 0, dict(node="node3", action="off", client="stonith_admin.1", origin="node1")
    yield "lost", 1, dict(node="node3")
    for i in range(100):
        yield "down", 1, dict(node="node3", resource="vm%d" % i)
    for i in range(100):
        yield "done", 2 + i, dict(node="node1", resource="vm%d" % i, task="start", took=1000)
        yield "up", 3 + i, dict(node="node1", resource="vm%d" % i)


def record():
    """An incident each night"""
    nights = [failover(), unfenced(), restart("dns", 0, 0), [*restart("ntp", 0, 2), *restart("ntp", 8, 2)],
              many()]
    lines = [ET.Element(kind, {name: str(value) for name, value in more.items()},
                        at=str(NIGHT - 86400 * ago + at))
             for ago in reversed(range(len(nights))) for kind, at, more in nights[ago]]
    return "".join(ET.tostring(line, encoding="unicode") + "\n" for line in lines)


def same(found, wanted):
    expect(found == wanted, "%r instead of %r" % (found, wanted))


class Charts:
    """For a Web whose browser shows the page of self.viewed."""

    def lanes(self, chart, selector):
        """{lane: [(kind, left, right)]}, in pixels"""
        return self.browser.script("""Object.fromEntries([...%s.querySelectorAll('.lane')].map(lane =>
            [lane.ariaLabel, [...lane.querySelectorAll(a[1])].map(e =>
                [e.dataset.kind, e.getBoundingClientRect().left, e.getBoundingClientRect().right])]))"""
                                   % CHART, chart, selector)

    def drawn(self, chart, lane):
        """Each mark's kind and second, then each band's kind and beginning, as read off the axis."""
        ticks = self.browser.script("[...%s.querySelectorAll('.tick')].slice(0, 2)"
                                    ".map(e => [e.textContent, e.getBoundingClientRect().left])" % CHART,
                                    chart)
        (t0, x0), (t1, x1) = (((int(text[-2:]) + 30) % 60 - 30, x) for text, x in ticks)
        places = [(kind, (left + right) / 2) for kind, left, right in self.lanes(chart, ".mark")[lane]]
        places += [(kind, left) for kind, left, _ in self.lanes(chart, ".band:not(.before)")[lane]]
        return ", ".join("%s %d" % (kind, round(t0 + (x - x0) * (t1 - t0) / (x1 - x0))) for kind, x in places)

    def chart_of_failover(self):
        b = self.browser
        self.viewed.write(FOLDER + "/events-v1", record())
        self.viewed.run("touch", "--date=1 hour", FOLDER + "/complete-v1")
        self.viewed.write("/etc/default/quorate-web", "QUORATE_INCIDENTS_DIR=%s\n" % FOLDER)
        b.open("about:blank")
        self.viewed.run("systemctl", "restart", "quorate-web")
        b.look(1100, 820)
        self.open_page(self.viewed)
        b.click("nav a", "What happened")
        self.wait_in(".chart", "postgres")
        self.picture("incident")
        same({lane: self.drawn(FAILOVER, lane) for lane in self.lanes(FAILOVER, ".part")}, {
            "node1": "promote 15, start 17, start 26",
            "node2": "lost 4, fenced 11, joined 28, maybe 4, away 11",
            "node3": "failed 20, stop 22",
            "postgres, promoted role": "outage 4, leads 15",
            "db-address": "outage 4, runs 17",
            "shop": "failed 20, outage 4, runs 26"})
        times = b.script("[...document.querySelector('.chart + .lines').querySelectorAll('time')]"
                         ".map(e => Number(e.innerText.slice(-2)))")
        same(times, [4, 11, 15, 17, 20, 26, 28])

    def chart_by_keyboard(self):
        b = self.browser
        b.script("document.querySelector('.choices button:last-child').focus()")
        for keys, words in ((["Tab"], "node2 was lost"), (["Right", "Right"], "node2 was fenced"),
                            (["Down"], "No space left"), (["Down", "Down", "End"], "shop ran on node1")):
            for key in keys:
                b.press(key)
            expect(words in b.text("figcaption"), "after %s: %s" % (keys, b.text("figcaption")))
        b.press("Tab")
        expect(not b.script("document.activeElement.closest('.chart')"), "Tab does not leave the chart")

    def unusual_charts(self):
        b = self.browser
        same(self.drawn(UNFENCED, HOSTILE), "lost 0, fencing-failed 8, maybe 0")
        same(self.drawn(UNFENCED, LONG), "maybe 0")
        same(self.drawn(UNFENCED, "bound"), "maybe 12, outage 16")
        same(self.drawn(UNFENCED, "mail"), "failed 9, runs 2, outage 9")
        for name, band in ("never", "outage"), ("unstopped", "maybe"):
            same([kind for kind, *_ in self.lanes(UNFENCED, ".band")[name]], [band])
        expect(not b.script("document.querySelector('main img')"), "a name has become an element of the page")
        same(self.drawn(INSTANT, "dns"), "failed 0, outage 0, runs 0")
        same(self.drawn(REPEATED, "ntp"), "failed 0, repeated 0, runs 10")
        same([kind for kind, *_ in self.lanes(MANY, ".mark")["node3"]], ["fenced", "offline"])
        height = b.script(CHART + ".closest('.event').offsetHeight", MANY)
        expect(height < 950, "100 services take %d pixels" % height)
        b.click(".chart button", "Show 92 more services")
        same(len(self.lanes(MANY, ".band")), 102)
        b.click(".lines button")
        same(b.text("main").count("moved from node3 to node1"), 100)

    def charts_on_a_phone(self):
        b = self.browser
        colour = "getComputedStyle(document.querySelector('.band[data-kind=runs]')).backgroundColor"
        light = b.script(colour)
        b.look(360, 800, dark=True)
        b.script("scrollTo(0, 0)")
        self.picture("incident-phone")
        expect(b.script(colour) != light, "the chart ignores the dark theme")
        same(b.script("document.documentElement.scrollWidth"), 360)
        for chart in FAILOVER, UNFENCED, INSTANT, REPEATED, MANY:
            for lane, parts in self.lanes(chart, ".part").items():
                expect(all(0 <= left < right <= 360 for _, left, right in parts), "%s: %s" % (lane, parts))
            for lane, marks in self.lanes(chart, ".mark").items():
                expect(all(one[2] <= other[1] + 1 for one, other in zip(marks, marks[1:])),
                       "marks of %s cover each other: %s" % (lane, marks))
        b.look(1300, 850)
