"""A small state for each code of a cause that the generated states do not have: code -> (CIB, what the
daemons know; see diagnosis_probe.c)."""
import time

from test_diagnosis import DB, THREE, TWO, ban, cluster, dummy, failed, lost, meta, pairs, started

NOTHING = "<live/>"
VIP = dummy("vip")
NO_QUORUM = cluster(THREE, VIP).replace("have-quorum='1'", "have-quorum='0'")
LOST = lost(cluster(THREE, VIP, running={"a": started("vip", 1)}), "a")
NOW = int(time.time())


def in_status(text, more):
    return text.replace("</status>", more + "</status>")


def connection(name, **params):
    return "<primitive id='%s' class='ocf' provider='pacemaker' type='remote'>%s</primitive>" % (
        name, pairs("instance_attributes", name + "-p", params))


def orders(*links):
    return "".join("<rsc_order id='%s-%s' first='%s' then='%s'/>" % (a, b, a, b) for a, b in links)


FAILED_CONNECTION = failed("far", "monitor", 1).replace("Dummy", "remote").replace("interval='0'",
                                                                                   "interval='9000'") \
    .replace("1:1:7:", "1:1:0:")
CHAIN = ["r%d" % k for k in range(420)]
STATES = {
    "circle": (cluster(TWO, dummy("x") + dummy("y"), orders("xy", "yx")), NOTHING),
    "claim": (in_status(lost(cluster(THREE, VIP), "c"), "<claims dc='1'><claim id='c' rsc='vip' node='c' "
                        "transition='5'/></claims>"), NOTHING),
    "cib-unreplicated": (cluster(TWO, VIP).replace("<lrm id='1'>",
                                                   "<cib_unreplicated nodes='b'/><lrm id='1'>"),
                         NOTHING),
    "long-chain": (cluster(TWO, meta("r0", "target-role", "Stopped") + "".join(map(dummy, CHAIN[1:])),
                           orders(*zip(CHAIN, CHAIN[1:]))), NOTHING),
    "empty": (cluster(TWO, "<group id='none'/>"), NOTHING),
    "no-instances": (cluster(TWO, "<clone id='none'>%s%s</clone>" % (
        pairs("meta_attributes", "m", {"clone-max": 0}), VIP)), NOTHING),
    "no-nodes": (cluster([], VIP), NOTHING),
    "leftover-ban": (cluster(["a"], VIP, ban("cli-ban-vip-on-a", "vip", "a")), NOTHING),
    "drbd-fence": (cluster(["a"], VIP, ban("drbd-fence-by-handler-r0-vip", "vip", "a")), NOTHING),
    "ticket-standby": (in_status(cluster(TWO, VIP, "<rsc_ticket id='t' rsc='vip' ticket='site'/>"),
                                 "<tickets><ticket_state id='site' granted='true' "
                                 "standby='true'/></tickets>"),
                       NOTHING),
    "reconnect": (cluster(TWO, connection("far", reconnect_interval="60s"), "",
                          {"a": {"fail-count-far#monitor_9000": 1}}, running={"a": FAILED_CONNECTION}),
                  NOTHING),
    "probe": (cluster(TWO, DB, "", {"a": {"master-db": 5}}, running={"a": started("db", 1)}).replace(
        "uname='b' in_ccm='true' crmd='online' join='member'",
        "uname='b' in_ccm='true' crmd='online' join='pending'"),
        NOTHING),
    "keeps-failing": (cluster(["a"], VIP, "", {"a": {"fail-count-vip#monitor_9000": 9,
                                                     "last-failure-vip#monitor_9000": NOW}},
                              running={"a": started("vip", 1)}).replace("<cib ",
                                                                        "<cib execution-date='%d' " % NOW),
                      NOTHING),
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
