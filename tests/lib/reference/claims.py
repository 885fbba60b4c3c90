"""What doc/reference says of each example, as a function that gets a Cluster with the example loaded.

Some go on to change an attribute, and check its row of the table. The scheduler does not read alerts and
fencing levels, so their functions only show that every form gives the same valid configuration."""
from lib import cibs
from lib.reference.examples import NODES

CLAIMS = {}


def example(name):
    return lambda function: CLAIMS.setdefault(name, function)


def only_on(rsc, node):
    return [cibs.ban(rsc, other) for other in NODES if other != node]


@example("cluster-options: Cluster options")
def stop_all(c):
    assert c.run().nodes("web") == c.run().nodes("db") == []


# ---- resources ----

@example("resources: Primitives")
def primitive(c):
    c = c.run()
    assert c.node("vip") and c.given("vip_start_0")["ip"] == "192.168.1.100"
    changed = c.edited("primitive[@id='vip']//nvpair[@name='ip']", value="192.168.1.101").run()
    assert changed.waits("vip_start_0", "vip_stop_0")


@example("resources: Groups")
def group(c):
    c = c.run()
    assert c.node("spool") == c.node("mailer") and c.waits("mailer_start_0", "spool_start_0")
    shared = c.edited("group", cibs.pairs("instance_attributes", "shared", {"fake": "inherited"}))
    assert shared.run().given("mailer_start_0")["fake"] == "inherited"
    assert c.disabled("spool").run().waits("spool_stop_0", "mailer_stop_0")


@example("resources: Clones")
def clone(c):
    c = c.run()
    first, second = c.nodes("store", "Unpromoted")
    c = c.attribute(first, "master-store", "5").attribute(second, "master-store", "10").run()
    assert c.nodes("store", "Promoted") == [second] and c.nodes("store", "Unpromoted") == [first]
    moved = c.constrained(cibs.ban("store-clone", second, role="Promoted")).run()
    assert moved.nodes("store", "Promoted") == [first] and moved.nodes("store", "Unpromoted") == [second]
    needs = cibs.element("rsc_ticket", id="needs", ticket="shop", rsc="store-clone", rsc_role="Promoted")
    assert c.constrained(needs).run().nodes("store", "Unpromoted") == [first, second]


@example("resources: Templates")
def template(c):
    started = c.constrained(*only_on("worker", "gamma")).run()
    assert started.node("worker1") == "gamma" and started.actions("worker1_monitor_30000")
    assert not started.nodes("worker")
    monitor = cibs.element("operations", cibs.op("worker1", "monitor", "5s"))
    own = c.edited("primitive[@id='worker1']", monitor).run()
    assert own.actions("worker1_monitor_5000") and not own.actions("worker1_monitor_30000")


@example("resources: Tags")
def tag(c):
    assert [ref.get("id") for ref in c.cib.find(".//tag[@id='shop']")] == ["web", "db"]
    c = c.run("--node-down", "beta", "--node-down", "gamma")
    assert c.nodes("web") == c.nodes("db") == [] and c.node("backup") == "alpha"


@example("resources: Defaults")
def defaults(c):
    c = c.run("--node-down", "beta", "--node-down", "gamma")
    assert c.given("web_start_0")["CRM_meta_timeout"] == "60000"
    back = c.constrained(cibs.location("web", "beta", "199"))
    assert back.run("--node-up", "beta").node("web") == "alpha"
    assert back.meta("web", resource_stickiness="0").run("--node-up", "beta").node("web") == "beta"


@example("meta-attributes: Meta-attributes of resources")
def threshold(c):
    c = c.constrained(cibs.location("web", "beta", "100"))
    assert c.run().fail("web").node("web") == "beta"
    assert c.run().fail("web").fail("web").node("web") != "beta"
    pair = c.constrained(cibs.colocation("web", "db"), cibs.location("db", "beta", "100"))
    both = pair.run().fail("web").fail("web")
    assert both.node("web") == both.node("db") != "beta"
    alone = pair.meta("web", critical="false").run().fail("web").fail("web")
    assert alone.node("db") == "beta" and not alone.nodes("web")


@example("operations: Operations of resources")
def operation(c):
    c = c.run()
    assert c.given("queue_monitor_10000")["CRM_meta_timeout"] == "30000"
    assert not c.fail("queue").nodes("queue")


# ---- constraints ----

@example("constraints: Location")
def location(c):
    away = c.edited("rsc_location", score="INFINITY").run("--node-down", "beta")
    assert away.node("web") != "beta" and c.run().node("web") == "beta"
    assert not c.edited("rsc_location", score="-1").constrained(*only_on("web", "beta")).run().nodes("web")
    others = c.edited("rsc_location", rsc=None, rsc_pattern="!^w", node="gamma").run()
    assert others.node("db") == others.node("backup") == "gamma" != others.node("web")
    exclusive = c.edited("rsc_location", resource_discovery="exclusive").run("--node-down", "beta")
    assert not exclusive.nodes("web") and not exclusive.actions("web_monitor_0")


@example("constraints: Colocation")
def colocation(c):
    started = c.constrained(cibs.location("web", "gamma", "100")).run()
    assert started.node("web") == started.node("db") == "gamma"
    assert not started.waits("web_start_0", "db_start_0")
    assert not c.disabled("db").run().nodes("web") and c.disabled("web").run().nodes("db")
    assert c.edited("rsc_colocation", score=None).disabled("db").run().nodes("web")
    banned = started.constrained(cibs.ban("web", "gamma", id="leave"))
    assert banned.run().node("db") != "gamma"
    assert banned.edited("rsc_colocation", influence="false").run().node("db") == "gamma"
    racks = c.edited("rsc_colocation", node_attribute="rack").attribute("alpha", "rack", "1")
    racks = racks.attribute("gamma", "rack", "1").constrained(*only_on("db", "alpha"))
    assert racks.constrained(cibs.ban("web", "alpha")).run().node("web") == "gamma"


@example("constraints: Order")
def order(c):
    started = c.run()
    assert started.waits("web_start_0", "db_start_0") and started.node("web") != started.node("db")
    assert started.disabled("db").run().waits("db_stop_0", "web_stop_0")
    assert started.fail("db").actions("web_stop_0")
    for kind in "Optional", "Serialize":
        loose = c.edited("rsc_order", kind=kind)
        assert loose.run().waits("web_start_0", "db_start_0") and loose.disabled("db").run().nodes("web")


@example("constraints: Sets in an order")
def order_sets(c):
    started = c.run()
    assert started.waits("web_start_0", "db_start_0") and started.waits("backup_start_0", "db_start_0")
    assert not started.waits("web_start_0", "backup_start_0")
    assert not started.waits("backup_start_0", "web_start_0")
    assert c.edited("resource_set[2]", sequential=None).run().waits("backup_start_0", "web_start_0")
    last = cibs.element("resource_set", cibs.element("resource_ref", id="bmc"), id="last")
    longer = c.edited("rsc_order", last).disabled("web")
    assert not longer.run().nodes("bmc")
    assert longer.edited("resource_set[2]", require_all="false").run().nodes("bmc")


@example("constraints: Sets in a colocation")
def colocation_sets(c):
    started = c.run()
    assert started.node("web") == started.node("backup") == started.node("db")
    assert c.disabled("web").run().nodes("backup") and c.disabled("backup").run().nodes("web")
    assert not c.disabled("db").run().nodes("web")
    chain = c.edited("resource_set", sequential=None)
    assert not chain.disabled("web").run().nodes("backup") and chain.disabled("backup").run().nodes("web")
    assert not chain.edited("resource_set", ordering="listed").disabled("backup").run().nodes("web")


# ---- rules ----

@example("rules: Node attributes")
def attribute_rule(c):
    assert not c.attribute("alpha", "site", "west").run().nodes("web")
    assert c.attribute("gamma", "site", "East").run().node("web") == "gamma"
    assert c.edited("expression", operation="lt").run().nodes("web")
    by_meta = c.edited("expression", value="home", value_source="meta").meta("web", home="west")
    assert by_meta.attribute("gamma", "site", "west").run().node("web") == "gamma"


@example("rules: Dates")
def date_rule(c):
    runs = [bool(c.run(at="2030-06-01 " + time).nodes("backup"))
            for time in ("07:59:59", "08:00:00", "12:00:00", "12:00:01")]
    assert runs == [True, False, False, True]
    assert c.run(at="2030-06-01 07:00:00").graph.get("recheck-by") == "1906531200"


@example("rules: Recurring times")
def recurring_rule(c):
    times = "03 07:59:59", "03 08:00:00", "07 17:59:59", "07 18:00:00", "08 10:00:00"   # from a Monday
    runs = [bool(c.run(at="2030-06-" + time).nodes("backup")) for time in times]
    assert runs == [True, False, False, True, True]
    assert c.edited("date_spec", hours="22-5").run(at="2030-06-03 23:00:00").nodes("backup")


@example("rules: Moving back at set times")
def weekend_rule(c):
    friday, saturday, monday = "2030-06-07 23:59:59", "2030-06-08 00:00:00", "2030-06-10 00:00:00"
    away = c.run("--node-down", "alpha", at=friday)
    back = away.run("--node-up", "alpha", at=friday)
    assert back.node("web") == away.node("web") != "alpha"
    home = back.run(at=saturday)
    assert home.node("web") == home.run(at=monday).node("web") == "alpha"


@example("rules: Rules in sets of values")
def parameter_rule(c):
    for node, nic in ("gamma", "eth1"), ("beta", "eth0"):
        given = c.constrained(*only_on("vip", node)).run().given("vip_start_0")
        assert (given["nic"], given["ip"]) == (nic, "192.168.1.100")


@example("rules: Defaults for some resources")
def default_rule(c):
    c = c.run()
    assert c.given("web_start_0")["CRM_meta_timeout"] == "20000"
    c = c.disabled("web").disabled("bmc").run()
    assert [c.given(rsc + "_stop_0")["CRM_meta_timeout"] for rsc in ("web", "bmc")] == ["120000", "20000"]


# ---- nodes ----

@example("nodes: Attributes")
def standby(c):
    assert c.constrained(cibs.location("web", "alpha", "INFINITY")).run().node("web") != "alpha"
    assert c.edited("node[@uname='gamma']", score="10").run().node("web") == "gamma"
    assert c.attribute("beta", "terminate", "true").run().fenced() == ["beta"]


@example("nodes: Health")
def health(c):
    c = c.constrained(cibs.location("web", "beta", "100"))
    assert c.attribute("beta", "#health-disk", "yellow").run().node("web") == "beta"
    red = c.attribute("beta", "#health-disk", "red")
    assert red.run().node("web") != "beta"
    assert red.meta("web", allow_unhealthy_nodes="true").run().node("web") == "beta"


@example("nodes: Utilization")
def utilization(c):
    assert c.run().node("cache") == "beta" and not c.run("--node-down", "beta").nodes("cache")
    full = c.edited("primitive[@id='backup']", cibs.pairs("utilization", "big", {"memory": "8000"}))
    for winner, loser in ("cache", "backup"), ("backup", "cache"):
        placed = full.meta(winner, priority="1").run()
        assert placed.nodes(winner) and not placed.nodes(loser)


# ---- the others ----

@example("bundles: Example")
def bundle(c):
    c = c.run()
    assert c.host("site-docker-0_start_0") != c.host("site-docker-1_start_0")
    for replica, address in enumerate(("192.168.1.110", "192.168.1.111")):
        assert c.host(f"site-ip-{address}_start_0") == c.host(f"site-docker-{replica}_start_0")
        options = c.given(f"site-docker-{replica}_start_0")["run_opts"]
        assert f"-p {address}:80:80" in options and "-v /srv/site:/www:ro" in options
    inside = c.edited("bundle", cibs.primitive("app")).run()
    assert inside.given("site-0_start_0")["addr"] == "192.168.1.110"
    assert inside.given("site-docker-0_start_0")["run_cmd"] == "/usr/sbin/pacemaker-remoted"


@example("tickets: Tickets")
def ticket(c):
    assert not c.run().nodes("db")
    c = c.run("--ticket-grant", "shop")
    host = c.node("db")
    outcomes = {"stop": ([], []), "demote": ([], []), "fence": ([], [host]), "freeze": ([host], [])}
    for policy, outcome in outcomes.items():
        revoked = c.edited("rsc_ticket", loss_policy=policy).run("--ticket-revoke", "shop")
        assert (revoked.nodes("db"), revoked.fenced()) == outcome, policy
    standby_ticket = c.edited("rsc_ticket", loss_policy="fence").run("--ticket-standby", "shop")
    assert not standby_ticket.nodes("db") and not standby_ticket.fenced()


@example("acls: Access control lists")
def acl(c):
    def may(*arguments):
        return c.tool("cibadmin", "--user", "helper", *arguments, check=False)[0].returncode == 0

    assert may("--query")
    assert [may("--modify", "--xml-text", f'<primitive id="{rsc}" description="new"/>')
            for rsc in ("web", "db")] == [True, False]


@example("fence-parameters: Fence devices")
def device(c):
    given = c.run().given("power-beta_start_0")
    assert (given["ip"], given["pcmk_host_list"]) == ("192.168.9.2", "beta")


@example("fencing-levels: Fencing levels")
def levels(c):
    found = [(level.get("target"), level.get("index"), level.get("devices"))
             for level in c.run().cib.iter("fencing-level")]
    assert found == [("alpha", "1", "bmc"), ("alpha", "2", "strip-a,strip-b")]


@example("alerts: Alerts")
def alert(c):
    found, = c.run().cib.iter("alert")
    assert found.get("path") == "/usr/local/bin/alert_file.sh"
    assert [one.get("value") for one in found.iter("recipient")] == ["/var/log/pacemaker/events.log"]


@example("alerts: Alerts about services")
def service_alert(c):
    found, = c.run().cib.iter("alert")
    assert {pair.get("name"): pair.get("value") for pair in found.find("meta_attributes")} == {
        "service-alerts": "only", "service-alert-delay": "2min"}


@example("alerts: Selecting events")
def selection(c):
    select, = c.run().cib.iter("select")
    assert sorted(kind.tag for kind in select) == ["select_attributes", "select_fencing"]
    assert [one.get("name") for one in select.iter("attribute")] == ["pingd"]
