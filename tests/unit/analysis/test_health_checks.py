#!/usr/bin/env python3
"""What the diagnosis says about a health check, by its value and by the record of the node. TAP."""
import sys
import tempfile

from lib import tap
from lib.cibs import clone, group, primitive
from lib.sched.health import URL, checked, recorded, shop
from diagnosed import diagnose

WELL = "shop is running on a."
BUT = "shop is degraded: shop runs on a, but "


def says(what, text, wanted, subject="shop"):
    with tempfile.NamedTemporaryFile("w") as f:
        f.write(text)
        f.flush()
        tap.equal(what, diagnose(f.name).find(f"finding[@id='{subject}']").get("text"), wanted)


def records():
    says("a check that passes", checked(shop(), recorded("passing")), WELL)
    says("one that fails", checked(shop(), recorded("failing")), BUT + "/healthz has answered 500 for 15 s.")
    says("one that has never passed", checked(shop(), recorded("unproven", seconds=600)),
         BUT + "/healthz has answered 500 for 10 min, and its health check has not passed yet.")
    says("one that cannot be tried", checked(shop(), recorded("unable", fault="it is so")),
         BUT + "its health check cannot be tried: it is so.")
    says("no record yet", checked(shop(), recorded(None)), WELL)
    says("the record of an earlier check", checked(shop(), recorded("failing", URL + "2")), WELL)
    says("the record of a check that was deleted", checked(primitive("shop"), recorded("failing")), WELL)


def who_checks():
    failing = recorded("failing")
    says("no monitor", checked(shop(ops=""), failing), WELL)
    says("a node of upstream", checked(shop(), failing, transient={"a": {"#feature-set": "3.16.1"}}), WELL)
    says("maintenance", checked(shop(maintenance="true"), failing),
         "shop is running, but is not managed: it has maintenance=true.")
    says("a member of a group", checked(group("site", shop()), failing),
         "site is degraded: shop runs on a, but /healthz has answered 500 for 15 s.", "site")
    says("an instance of a clone", checked(clone("all", shop(), clone_max=1), failing),
         "all is degraded: shop runs on a, but /healthz has answered 500 for 15 s.", "all")


def values():
    ignored = BUT + "its health check is ignored, because "
    says("a malformed value, which is not quoted", checked(shop("ftp://me:secret@localhost"), recorded(None)),
         ignored + "it does not begin with http://, https:// or tcp://.")
    says("a malformed timeout", checked(shop(**{"health-check-timeout": "soon"}), recorded("passing")),
         ignored + "health-check-timeout is no time of at least 1s.")
    for value in "none", "", "****":
        says(f"'{value}' is no check", checked(shop(value), recorded("failing")), WELL)


for part in records, who_checks, values:
    part()
sys.exit(tap.finish())
