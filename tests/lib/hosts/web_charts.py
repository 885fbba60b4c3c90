"""Steps in a browser for the charts of incidents. The test writes the record, so that it knows every time."""
from lib.hosts.web import HOSTILE
from lib.incident_record import Record
from lib.tap import expect

FOLDER = "/srv/incidents"
NIGHT = 1790046840
LONG = "a-very-long-name-" * 12
# the charts, from the top
FAILOVER, UNFENCED, INSTANT, REPEATED, MANY = range(5)
CHART = "document.querySelectorAll('.chart')[a[0]]"


def failover(r):
    r.holds(-50, "node2", "postgres", "promoted", clone=True).holds(-50, "node1", "postgres", clone=True)
    r.holds(-50, "node2", "db-address").holds(-50, "node2", "shop")
    r.lost(4, "node2").fenced(11, "node2", asked=5, by="node1")
    r.done(11, "node1", "postgres", "promote", took=4000, clone=True)
    r.done(16, "node1", "db-address", "start", took=1000)
    r.failed(17, "node3", "shop", "start", took=3000, reason="No space left on device")
    r.done(21, "node3", "shop", "stop", took=1000).done(22, "node1", "shop", "start", took=4000)
    r.joined(28, "node2")


def unfenced(r):
    """One change of the ring and one transition make this one incident."""
    r.holds(-50, HOSTILE, LONG).holds(-50, HOSTILE, "never").holds(-50, "node3", "bound")
    r.lost(0, HOSTILE, members="node1").lost(0, "node3", members="node1")
    r.done(1, "node1", "never", "start", transition="1:a")
    r.done(1, "node1", "mail", "start", took=1000, transition="1:a")
    r.fenced(8, HOSTILE, action="off", failed=True)
    r.failed(9, "node1", "mail", "stop", transition="1:a").fenced(16, "node3", action="off")


def restart(r, name, at, seconds):
    r.failed(at, "node1", name).done(at + seconds, "node1", name, "start")


def many(r):
    for i in range(100):
        r.holds(-50, "node3", "vm%d" % i)
    r.fenced(0, "node3", action="off", client="stonith_admin.1", origin="node1")
    r.lost(1, "node3", offline=True, written_off=True)
    for i in range(100):
        r.done(2 + i, "node1", "vm%d" % i, "start", took=1000)
    r.joined(900, "node3")


def write_record(host):
    """An incident each night"""
    r = Record("node1", "node1 node2 node3")
    nights = [failover, unfenced, lambda r: restart(r, "dns", 0, 0),
              lambda r: (restart(r, "ntp", 0, 2), restart(r, "ntp", 8, 2)), many]
    for ago in reversed(range(len(nights))):
        r.base, r.count = NIGHT - 86400 * ago, 0
        nights[ago](r)
    for name, text in r.files().items():
        host.write(FOLDER + "/" + name, text)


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
        write_record(self.viewed)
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
        same(self.drawn(UNFENCED, "bound"), "maybe 0, outage 16")
        same(self.drawn(UNFENCED, "mail"), "failed 9, runs 2, maybe 9")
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
