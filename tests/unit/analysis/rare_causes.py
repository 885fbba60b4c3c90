"""A small state for each code of a cause that the generated states do not have: code -> (CIB, what the
daemons know; see diagnosis_probe.c)."""
import time

from lib.cibs import REMOTE, UP, ban, changed, clone, entry, group, history, op, order, primitive
from lib.sched.health import checked, recorded, shop
from lib.sched.small import DB, THREE, TWO, cluster, dummy, failed, lost, meta, started

NOTHING = "<live/>"
VIP = dummy("vip")
NO_QUORUM = cluster(THREE, VIP, have_quorum=0)
LOST = lost(cluster(THREE, VIP, running={"a": started("vip", 1)}), "a")
NOW = int(time.time())


def orders(*links):
    return "".join(order(first, then) for first, then in links)


FAILED_CONNECTION = failed("far", "monitor", 1, agent=REMOTE, interval=9000)
DEACTIVATING = history("shop", entry("shop", "start") +
                       entry("shop", "monitor", 6, rc=193, status=-1, interval=3000), "systemd:shop")
CHAIN = ["r%d" % k for k in range(420)]
STATES = {
    "circle": (cluster(TWO, dummy("x") + dummy("y"), orders("xy", "yx")), NOTHING),
    "claim": (lost(cluster(THREE, VIP, status="<claims dc='1'><claim id='c' rsc='vip' node='c' "
                           "transition='5'/></claims>"), "c"), NOTHING),
    "left-running": (changed(cluster(TWO, VIP, status="<claims dc='1'/>"), "</nodes>",
                             "<node id='9' uname='z'><instance_attributes id='z'><nvpair id='left' "
                             "name='left-running-vip' value='Started'/></instance_attributes></node>"
                             "</nodes>"), NOTHING),
    "cib-unreplicated": (changed(cluster(TWO, VIP), '<lrm id="1">',
                                 '<cib_unreplicated nodes="b"/><lrm id="1">'), NOTHING),
    "long-chain": (cluster(TWO, meta("r0", "target-role", "Stopped") + "".join(map(dummy, CHAIN[1:])),
                           orders(*zip(CHAIN, CHAIN[1:]))), NOTHING),
    "on-fail-fence": (cluster(TWO, primitive("vip", ops=op("vip", "start", on_fail="fence")),
                              running={"b": failed("vip", "start", 1)}), NOTHING),
    "empty": (cluster(TWO, group("none")), NOTHING),
    "no-instances": (cluster(TWO, clone("none", VIP, clone_max=0)), NOTHING),
    "no-nodes": (cluster([], VIP), NOTHING),
    "leftover-ban": (cluster(["a"], VIP, ban("vip", "a", id="cli-ban-vip-on-a")), NOTHING),
    "drbd-fence": (cluster(["a"], VIP, ban("vip", "a", id="drbd-fence-by-handler-r0-vip")), NOTHING),
    "ticket-standby": (cluster(TWO, VIP, "<rsc_ticket id='t' rsc='vip' ticket='site'/>",
                               status="<tickets><ticket_state id='site' granted='true' "
                               "standby='true'/></tickets>"), NOTHING),
    "reconnect": (cluster(TWO, primitive("far", REMOTE, {"reconnect_interval": "60s"}), "",
                          {"a": {"fail-count-far#monitor_9000": 1}}, running={"a": FAILED_CONNECTION}),
                  NOTHING),
    "probe": (cluster(TWO, DB, "", {"a": {"master-db": 5}}, running={"a": started("db", 1)},
                      states={"b": dict(UP, join="pending")}), NOTHING),
    "keeps-failing": (cluster(["a"], VIP, "", {"a": {"fail-count-vip#monitor_9000": 9,
                                                     "last-failure-vip#monitor_9000": NOW}},
                              running={"a": started("vip", 1)}, execution_date=NOW), NOTHING),
    "awaited-action": (cluster(TWO, VIP), "<live><awaited task='stonith' node='b' holds-all='true'/></live>"),
    "unit-in-transition": (cluster(["a"], primitive("shop", "systemd:shop"), running={"a": DEACTIVATING}),
                           NOTHING),
    "health-check-failing": (checked(shop(), recorded("failing")), NOTHING),
    "health-check-not-passed": (checked(shop(), recorded("unproven")), NOTHING),
    "health-check-malformed": (checked(shop("8080"), recorded(None)), NOTHING),
    "dc-idle": (cluster(TWO, VIP), "<live idle='true'/>"),
    "fencing-failed": (LOST, "<live failed-fencings='6' words='no such plug'/>"),
    "votes": (NO_QUORUM, "<live needed='2'/>"),
    "link-down": (NO_QUORUM, "<live needed='2'/>"),
    "wait-for-all": (NO_QUORUM, "<live needed='1' waits='true' two-node='true'/>"),
    "quorum-device": (NO_QUORUM, "<live needed='2' device='true'/>"),
    "other-key": (NO_QUORUM, "<live needed='2' rejects='true'/>"),
    "config-version": (NO_QUORUM, "<live needed='2' peer-version='7'/>"),
    "loopback-address": (NO_QUORUM, "<live needed='2' loopback='alpha'/>"),
}
