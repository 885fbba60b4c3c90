"""One run of a ring whose last node has a link that half works, and what the healthy nodes went through.

usage: bridges.sh python3 -m lib.bad_link SETTING upstream|quorate TOKEN-MS TOKEN-TIMES

The fault lasts for so many token times. Prints the Outcome as JSON."""
import dataclasses
import json
import re
import subprocess
import sys
import time

from lib import rings, tree

TOKEN_COEFFICIENT = 650


@dataclasses.dataclass
class Outcome:
    """Times are in seconds. Where the healthy nodes differ, the worst counts."""
    dropped: int            # how often the faulty node was left out
    healthy_dropped: int    # 1 if a healthy node lost quorum, left another one out, or failed to receive
    longest_stall: float    # without a message, during the fault
    stalled: float          # the sum of such times
    one_sided: float        # the longest time in which only one of two quorate nodes had dropped the other
    repair: float           # from the end of the fault until all were one ring
    link_ups: int = 0       # how often libknet took the link up again during the fault
    stuck: int = 0          # 1 if they did not deliver again within rings.PATIENCE


def nft(rules):
    subprocess.run(["nft", "-f", "-"], input=rules + "\n", text=True, check=True)


def lose(leg, direction, percent):
    """The bridge drops the packets, so that no sender learns of it. ARP passes."""
    sides = {"in": ["oifname"], "out": ["iifname"], "both": ["iifname", "oifname"]}[direction]
    chance = f"numgen random mod 100 < {percent}" if percent < 100 else ""
    drops = "".join(f'{side} "{leg}" {side} != @up meta protocol ip {chance} drop; ' for side in sides)
    nft("table bridge fault { set up { type ifname; flags timeout; }; "
        "chain forward { type filter hook forward priority 0; %s}; }" % drops)


def flap(leg, down, up, end, before_up):
    """The kernel ends each time in which the link is up, so that a busy machine does not prolong it."""
    lose(leg, "both", 100)
    while time.monotonic() + down + up < end:
        time.sleep(down)
        before_up()
        nft('add element bridge fault up { "%s" timeout %dms }' % (leg, up * 1000))
        time.sleep(up)


def reload(nodes):
    for node in nodes[0], nodes[-1]:
        subprocess.run([*node.enter, tree.program("tools/corosync-cfgtool"), "-R"], capture_output=True,
                       check=False)


def inject(fault, nodes, token, end):
    """fault: `50% in`, `out` or `both`; or `down 2.5 up 0.2`, in token times, perhaps `with reloads`"""
    leg = f"leg{len(nodes)}.0"
    if loss := re.fullmatch(r"(\d+)% (\w+)", fault):
        lose(leg, loss[2], int(loss[1]))
    else:
        _, down, _, up, *reloads = fault.split()
        flap(leg, float(down) * token, float(up) * token, end, lambda: reloads and reload(nodes))
    time.sleep(max(0, end - time.monotonic()))


class Watcher:
    """A client on one node."""

    def __init__(self, node):
        self.number, self.path = node.number, node.log_path + ".events"
        with open(self.path, "w", encoding="utf8") as out:
            node.spawn([*node.enter, tree.program("tests/interop/corosync/cpg_pulse")], stdout=out)

    def events(self):
        with open(self.path, encoding="utf8") as lines:
            return [line.split() for line in lines if line.endswith("\n")]

    def deliveries(self, begin, end):
        return [float(at) for at, kind, *_ in self.events() if kind == "message" and begin < float(at) < end]

    def views(self):
        """(time, whether it is quorate, members)"""
        return [(float(at), kind == "quorate", set(map(int, members)))
                for at, kind, *members in self.events() if kind != "message"]

    def views_since(self, begin):
        views = self.views()
        return [view for view in views if view[0] <= begin][-1:] + [view for view in views if view[0] > begin]

    def works_with(self, count, since):
        views = self.views()
        is_whole = views and views[-1][1] and len(views[-1][2]) == count
        return is_whole and self.deliveries(max(since, views[-1][0]), time.monotonic())


def stalls(watcher, begin, end):
    """Each node sends every second, so a gap counts from two seconds on."""
    times = [begin, *watcher.deliveries(begin, end), end]
    return [later - earlier for earlier, later in zip(times, times[1:]) if later - earlier > 2]


def times_dropped(watcher, node, begin):
    present = [node in members for _, _, members in watcher.views_since(begin)]
    return sum(before and not after for before, after in zip(present, present[1:]))


def one_sided(first, second, begin):
    """Meanwhile the first may fence the second, which has no reason to defend itself."""
    changes = sorted((at, watcher.number, quorate, members)
                     for watcher in (first, second) for at, quorate, members in watcher.views_since(begin))
    counts, since, longest = {}, None, 0.0
    for at, number, quorate, members in changes:
        counts[number] = {first.number, second.number} <= members if quorate else None
        if since is not None:
            longest = max(longest, at - since)
        is_one_sided = counts.get(first.number) is False and counts.get(second.number) is True
        since = (since or at) if is_one_sided else None
    return longest


def link_ups(nodes):
    return nodes[0].log().count(f"host: {len(nodes)} link: 0 is up")


def outcome(nodes, watchers, begin, end):
    *healthy, faulty = watchers
    numbers = {watcher.number for watcher in healthy}
    harmed = any(not quorate or not numbers <= members
                 for watcher in healthy for _, quorate, members in watcher.views_since(begin))
    return Outcome(
        dropped=max(times_dropped(watcher, faulty.number, begin) for watcher in healthy),
        healthy_dropped=int(harmed or rings.logged(nodes[:-1], "FAILED TO RECEIVE")),
        longest_stall=max(max(stalls(watcher, begin, end), default=0) for watcher in healthy),
        stalled=max(sum(stalls(watcher, begin, end)) for watcher in healthy),
        one_sided=max(one_sided(a, b, begin) for a in watchers for b in watchers if a is not b),
        repair=max(0, max(watcher.views()[-1][0] for watcher in watchers) - end))


def run(setting, is_upstream, token_ms, token_times):
    """setting: `3 nodes, FAULT`"""
    count, fault = int(setting[0]), setting.split(", ")[1]
    token = (token_ms + (count - 2) * TOKEN_COEFFICIENT) / 1000
    text = rings.configuration(count, totem=f"token: {token_ms}", quorum=f"two_node: {int(count == 2)}")
    text += "system {\nsched_rr: no\nmove_to_root_cgroup: no\n}\n"
    with rings.ring(count, text, theirs=range(1, count + 1) if is_upstream else ()) as nodes:
        watchers = [Watcher(node) for node in nodes]

        def wait_for_work(since):
            rings.wait_for("one ring that delivers",
                           lambda: all(watcher.works_with(count, since) for watcher in watchers))

        wait_for_work(time.monotonic() + 3)     # beyond Quorate's fast pings after a start
        begin, ups_before = time.monotonic(), link_ups(nodes)
        inject(fault, nodes, token, begin + token_times * token)
        end, ups, stuck = time.monotonic(), link_ups(nodes) - ups_before, 0
        nft("delete table bridge fault")
        try:
            wait_for_work(end)
        except AssertionError:
            stuck = 1
        return dataclasses.replace(outcome(nodes, watchers, begin, end), link_ups=ups, stuck=stuck)


if __name__ == "__main__":
    print(json.dumps(vars(run(sys.argv[1], sys.argv[2] == "upstream", int(sys.argv[3]), int(sys.argv[4])))))
