"""What is typed on both clusters, and what comes of it on one."""
import dataclasses

from view import View

DC = "DC"       # in place of a node's name: the DC, which may be another node in each cluster
LAB = "lab"     # in place of a node's name: "power-off NODE", "power-on NODE" or "clock NODE SECONDS"


@dataclasses.dataclass
class Step:
    """Commands that follow each other without a rest."""
    kind: str
    commands: list          # (node, shell command)
    ties: bool = False      # nodes join in any order, so a sticky resource may end on any of them

    def __str__(self):
        return "\n".join("%s# %s" % command for command in self.commands)


@dataclasses.dataclass
class Outcome:
    statuses: list
    said: str
    rests: bool             # the commands ended, and the cluster came to rest
    view: View
    calls: list             # the lines that the agents have recorded
    disturbed: set          # (service, node, action): a stop, demotion or reload of what ran before the step
    fenced: list
    ran_before: dict        # View.running
