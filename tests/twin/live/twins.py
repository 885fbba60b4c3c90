"""The two clusters, side by side."""
import concurrent.futures
import time

from lib.hosts import lab as L

import compare
from side import Side

LAG = 5 * L.PATIENCE        # seconds in which a cluster that seemed to rest may still catch up


class Twins:
    def __init__(self, lab_name, build, side=Side):
        self.upstream = side("upstream", lab_name + "-u", ("debian", "debian-remote"))
        self.quorate = side("Quorate", lab_name + "-q", ("ours+shells", "ours+shells"), build)
        self.sides = self.upstream, self.quorate
        self.first_view = None

    def on_both(self, action, *arguments):
        with concurrent.futures.ThreadPoolExecutor(len(self.sides)) as pool:
            return list(pool.map(lambda side: action(side, *arguments), self.sides))

    def create(self):
        self.on_both(Side.create)
        self.start_afresh()
        self.first_view = self.upstream.view

    def start_afresh(self):
        self.on_both(Side.start_afresh)

    def at_baseline(self):
        def facts(view):
            return view.configuration(), view.running, view.nodes(), view.failed()
        return all(facts(side.view) == facts(self.first_view) for side in self.sides)

    def type(self, step):
        """The two outcomes, and what differs between them for good."""
        outcomes = self.on_both(Side.type, step)
        end = time.monotonic() + LAG
        while True:
            found = compare.differences(*outcomes)
            final = "exit status" in found or not all(outcome.rests for outcome in outcomes)
            if not found or final or compare.allowed_by(step, found, outcomes[0]) or time.monotonic() > end:
                return outcomes, found
            outcomes = self.on_both(Side.outcome)
