"""One roll at a time in the whole cluster.

The lock is a set of properties in the CIB, which only one request can create. It also says what the roll has
changed, so that any node can undo that. The command is not in it: it may contain a password."""
import dataclasses
import json
import xml.etree.ElementTree as ET
from dataclasses import dataclass
from typing import Optional

from quorate_admin import records, view
from quorate_admin.roll_state import Changes
from quorate_admin.view import Surprise

NAME = "quorate-roll"
SET = f"cluster_property_set[@id='{NAME}']"


@dataclass
class Lock:
    id: str
    home: str           # the node on which the roll runs
    changes: Changes

    def pair(self) -> ET.Element:
        """Its id is the roll's own, so a request for it cannot touch the lock of another roll."""
        return ET.Element("nvpair", id=f"{NAME}-{self.id}", name=NAME,
                          value=json.dumps(dataclasses.asdict(self)))

    def refusal(self) -> Surprise:
        return Surprise(f"a roll that was begun on {self.home} has not ended. If it was stopped, type "
                        "`quorate-roll --continue` there, or `quorate-roll --abandon` on any node")

    def take(self) -> None:
        properties = ET.Element("cluster_property_set", id=NAME)
        properties.append(self.pair())
        try:
            send("--create", properties)
        except Surprise:
            if other := read():
                raise other.refusal() from None
            raise

    def renew(self) -> None:
        """Records the changes, and fails unless the lock is still this roll's."""
        try:
            send("--modify", self.pair())
        except Surprise:
            if not is_held_by(self.id):
                raise Surprise("the cluster no longer has this roll's lock") from None
            raise

    def release(self) -> None:
        view.tool("cibadmin", "--delete", "--xpath", f"//{SET}[nvpair/@id='{NAME}-{self.id}']")


def send(request: str, element: ET.Element) -> None:
    view.tool("cibadmin", request, "--scope", "crm_config", "--xml-text",
              ET.tostring(element, encoding="unicode"))


def read() -> Optional[Lock]:
    properties = view.configuration().find("crm_config/" + SET)
    if properties is None:
        return None
    pair = properties.find(f"nvpair[@name='{NAME}']")
    try:
        if pair is None:
            raise ValueError("it is empty")
        lock = records.record(Lock, json.loads(pair.get("value", "")))
        lock.changes.validate()
        if pair.get("id") != lock.pair().get("id"):
            raise ValueError("it has the id of another roll")
    except (ValueError, RecursionError) as error:
        raise Surprise(f"the lock of a roll in the CIB is damaged: {error}. Look at the standby and the "
                       "fencing levels of the nodes, and type: "
                       f'cibadmin --delete --xpath "//{SET}"') from None
    return lock


def is_held_by(roll_id: str) -> bool:
    lock = read()
    return lock is not None and lock.id == roll_id
