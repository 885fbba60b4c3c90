"""Which of the cluster's services are active on an empty node, found without leaving one started.

An agent's probe may connect to a socket, and so activate a unit that is another resource: VirtualDomain does
that to libvirtd. So systemd is asked first, which starts nothing, and an agent whose resource starts after a
unit is not run. The configuration may lack that ordering, so systemd is asked again after the agents."""
from typing import Callable

from quorate_admin import roll_monitor, view
from quorate_admin.roll_host import Host


def configured_id(name: str) -> str:
    """In the status, an instance of a unique clone has a number."""
    return name.split(":")[0]


class Probe:
    def __init__(self, host: Host, say: Callable[[str], None], seconds: int) -> None:
        self.host, self.say, self.seconds = host, say, seconds
        cib = view.read_cib([host.name])
        self.services = cib.services
        self.resources = {resource.id: resource for resource in cib.nodes[host.name].resources}
        self.known = set(roll_monitor.known_on(host.name))
        self.undiscovered = set(self.services) - set(map(configured_id, self.known))
        self.units = {service.unit for service in self.services.values() if service.unit}
        self.running = host.running(self.units)

    def unit_of(self, name: str) -> str:
        service = self.services.get(configured_id(name))
        return service.unit if service is not None else ""

    def is_only_unit(self, name: str) -> bool:
        """One of the class service may be an init script, which systemd need not know of."""
        service = self.services.get(configured_id(name))
        return service is not None and service.standard == "systemd"

    def follows_unit(self, name: str) -> bool:
        resource = self.resources.get(configured_id(name))
        return resource is not None and bool(resource.after_unit)

    def undiscovered_units(self) -> dict[str, str]:
        """Resource -> its running unit, of those that the cluster neither probes nor stops on the node."""
        return {name: self.unit_of(name) for name in self.undiscovered if self.unit_of(name) in self.running}

    def not_checked(self, names: set[str], why: str) -> None:
        if names:
            self.say(f"not checked whether active here, since {why}: {view.listed(names)}")

    def active(self) -> set[str]:
        """Of the resources that the cluster probes on the node. Names all that it cannot check."""
        found = {name for name in self.known if self.unit_of(name) in self.running}
        open_ones = {name for name in self.known - found if not self.is_only_unit(name)}
        followers = set(filter(self.follows_unit, open_ones))
        results = {name: self.run_agent(name) for name in sorted(open_ones - followers)}
        self.stop_activated()
        found |= {name for name, result in results.items() if result in roll_monitor.ACTIVE}
        self.not_checked({name for name in results if results[name] != roll_monitor.NOT_RUNNING} - found,
                         "its probe failed")
        self.not_checked(followers, "it starts after a unit, which its probe might activate")
        self.not_checked({name for name in self.undiscovered - set(self.undiscovered_units())
                          if not self.is_only_unit(name)}, "the cluster does not probe it here")
        return found

    def run_agent(self, name: str) -> int:
        resource = self.resources.get(configured_id(name))
        return self.host.probe(name, resource.environment if resource is not None else {}, self.seconds)

    def stop_activated(self) -> None:
        if activated := self.host.running(self.units - self.running):
            self.say(f"{view.listed(activated)} became active while the roll ran the agents' probes, and the "
                     "roll stops it again. If an agent needs that unit, order its resource after the unit's")
            self.host.stop(activated, self.seconds)
