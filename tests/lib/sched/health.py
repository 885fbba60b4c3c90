"""Clusters whose resource shop has a health check, and the records that nodes keep of it."""
import hashlib

from lib.cibs import DUMMY, NOW, agent_attributes, element, entry, op, primitive
from lib.sched.small import TWO, cluster

URL = "http://127.0.0.1:8080/healthz"


def shop(url=URL, ops=op("shop", "monitor", "10s"), **meta):
    return primitive("shop", meta={"health-check": url, **meta}, ops=ops)


def recorded(state, url=URL, fault="/healthz has answered 500", seconds=15):
    """The history of a running shop; state None: it has no record."""
    digest = hashlib.sha256(url.encode()).hexdigest()[:6]
    record = {"health": state, "health_of": digest, "health_fault": fault, "health_since": NOW - seconds}
    return element("lrm_resource", entry("shop", "start") + entry("shop", "monitor", 6, interval=10000),
                   id="shop", **agent_attributes(DUMMY), **(record if state else {}))


def checked(resources, history, **more):
    """shop runs on the node a."""
    return cluster(TWO, resources, running={"a": history}, execution_date=NOW, **more)
