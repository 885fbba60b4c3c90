#!/usr/bin/env python3
"""Daemons on links that lose large packets or one direction or hang, link_mode at a reload, and the links of
a lone node; and, on both stacks, the ordinary cases beside Quorate's own rules for quorum and reloads. Each
daemon has its own network namespace; two bridges join them, and nothing leaves these.

Speaks TAP. ONLY in the environment chooses the tests whose functions match it."""
import functools
import re
import subprocess
import sys
import time

from lib import tree
from lib.rings import (NO_UPSTREAM, configuration, has_upstream, logged, main, on_both_stacks, ring, traffic,
                       wait_for, write)

MESSAGE_LENGTHS = "meta length 170-400"     # encrypted: more than a token, less than a probe of the MTU
# Longer than a test, but less than the uptime: on a new machine, libknet can miss its first search otherwise.
ONE_MTU_SEARCH = "knet_pmtud_interval: 300"


def knows_all_mtus(node, links):
    """The first search may end before the last peer has joined."""
    found = re.findall(r"PMTUD link change for host: (\d+) link: (\d+) from \d+ to \d{4}", node.log())
    last = re.findall(r"Global data MTU changed to: (\d+)", node.log())[-1:]
    return len(set(found)) == 2 * links and any(int(mtu) > 900 for mtu in last)


def large_packets_vanish(links):
    # libknet would find the new MTU by itself in the end, and hide a failure
    with ring(3, configuration(3, links, ONE_MTU_SEARCH)) as nodes:
        wait_for("libknet's MTU", lambda: all(knows_all_mtus(node, links) for node in nodes))
        rings = [node.log().count("A new membership") for node in nodes]
        nodes[1].drop("iifname eth0 meta length gt 900")
        traffic(nodes)
        assert logged(nodes, "Link 0 to node 2 loses packets"), "the log names link and peer"
        assert not logged(nodes, "to node 1 loses") and not logged(nodes, "to node 3 loses"), "and no other"
        nodes[1].heal()
        wait_for("the link is sound", lambda: logged(nodes, "Link 0 to node 2 carries packets"))
        traffic(nodes)
        assert rings == [node.log().count("A new membership") for node in nodes], "the ring stays"


def test_one_of_two_links():
    """large packets vanish on one of two links, and pass again"""
    large_packets_vanish(2)


def test_single_link():
    """large packets vanish on the only link, and pass again"""
    large_packets_vanish(1)


def test_udpu():
    """udpu forms a ring and delivers on a path with an MTU of 1400"""
    with ring(3, configuration(3, totem="transport: udpu"), drop="iifname eth0 meta length gt 1400") as nodes:
        traffic(nodes)
        assert logged(nodes, "loses packets")


def test_cannot_send():
    """a node of a large ring that cannot send gives up the ring early, as the others do"""
    times = "detect_silent_nodes: yes\ntoken: 1000\ntoken_coefficient: 1000"
    with ring(3, configuration(3, totem=times, absent=60)) as nodes:
        # only pings reach it, as when libknet has taken the link down, which is slow on a new link
        nodes[2].drop("iifname eth0 meta length gt 80")
        for node in nodes[:2]:
            node.drop("ip saddr 10.90.0.3")
        # the full times are longer than PATIENCE
        wait_for("two partitions", lambda: [node.members() for node in nodes] == [[1, 2], [1, 2], [3]])


def refused_packets(node):
    return int(re.findall(r"dropped (\d+)", node.run("tc", "-s", "qdisc", "show", "dev", "eth1"))[0])


def hang_spare_card(victim):
    wait_for("libknet's MTUs", lambda: knows_all_mtus(victim, 2))
    for peer in (1, 2):     # an address that is forgotten would end the retries
        victim.run("ip", "neigh", "change", f"10.91.0.{peer}", "dev", "eth1", "nud", "permanent")
    victim.drop("iifname eth1")
    victim.run("tc", "qdisc", "add", "dev", "eth1", "root", "pfifo", "limit", "0")
    wait_for("retries", lambda: refused_packets(victim) > 100)


def test_hung_card():
    """while libknet retries on a spare link's card, the ring goes on and commands are answered"""
    # libknet's own search for the MTU would stop all sending, on any stack
    totem = "detect_silent_nodes: yes\n" + ONE_MTU_SEARCH
    with ring(3, configuration(3, 2, totem, absent=1)) as nodes:
        victim = nodes[2]
        rings = [node.log().count("A new membership") for node in nodes]
        hang_spare_card(victim)
        assert victim.link_counter(1, 0, "connected")
        assert "10.91.0.3" in victim.tool("corosync-cfgtool", "-s")
        assert "Quorate:          Yes" in victim.tool("corosync-quorumtool", "-s")
        victim.tool("corosync-cmapctl", "-m", "stats", "-C", "knet")
        write(victim.conf, configuration(3, 2, totem + "\nlink_mode: active", absent=1))
        victim.tool("corosync-cfgtool", "-R")
        traffic(nodes)
        victim.run("tc", "qdisc", "del", "dev", "eth1", "root")
        victim.heal()
        wait_for("the reload takes effect", lambda: victim.link_counter(1, 1, "tx_data_packets") > 20)
        assert rings == [node.log().count("A new membership") for node in nodes], "the ring stays"


def test_keys_beside_hung_card():
    """a node that cannot load new keys drops out, and takes no healthy node's place"""
    def text(cipher):
        return configuration(3, 2, f"{ONE_MTU_SEARCH}\ncrypto_hash: sha256\n"
                                   f"crypto_cipher: {cipher}\nkey: {'k' * 128}")

    with ring(3, text("aes128")) as nodes:
        hang_spare_card(nodes[2])
        before = [len(node.log()) for node in nodes]
        write(nodes[0].conf, text("aes256"))
        nodes[0].spawn([*nodes[0].enter, tree.program("tools/corosync-cfgtool"), "-R"],
                       stdout=subprocess.DEVNULL)
        wait_for("a ring without node 3", lambda: nodes[0].members() == nodes[1].members() == [1, 2])
        for node, begin in zip(nodes[:2], before):
            # The healthy nodes may part for a moment, on either stack [key-change-splits].
            rings = re.findall(r"\] (?:Sync m|M)embers\[\d+\]: ([ \d]*)", node.log()[begin:])
            assert not any("3" in members for members in rings), rings


def test_keys_and_lost_packet():
    """on both stacks one lost packet during a change of the keys splits the ring [key-change-splits]"""
    def text(key):
        return configuration(2, totem="token: 1000\ncrypto_cipher: aes256\ncrypto_hash: sha256\n"
                                      f"key: {key * 128}")

    def case(nodes):
        traffic(nodes)
        wait_for("the last message", lambda: "group" not in nodes[1].tool("corosync-cpgtool"))
        write(nodes[0].conf, text("b"))
        nodes[1].drop(f"{MESSAGE_LENGTHS} numgen inc mod 1000000 eq 0")
        nodes[0].tool("corosync-cfgtool", "-R")
        wait_for("two rings", lambda: [node.members() for node in nodes] == [[1], [2]])
        assert "reload requested" not in nodes[1].log()
        nodes[1].tool("corosync-cfgtool", "-R")
        wait_for("one ring", lambda: all(node.members() == [1, 2] for node in nodes))

    return on_both_stacks(2, text("a"), case)


def test_upstream_member():
    """an upstream member ignores promises and probes"""
    if not has_upstream():
        return NO_UPSTREAM
    with ring(3, configuration(3, totem="detect_silent_nodes: yes", absent=13), theirs=[2]) as nodes:
        wait_for("libknet's MTU", lambda: re.findall(r"Global data MTU changed to: (\d{4})", nodes[0].log()))
        nodes[2].drop("ip saddr 10.90.0.1 meta length gt 900")
        nodes[0].drop("ip saddr 10.90.0.3 meta length gt 900")
        traffic(nodes)
        assert not re.search(r"(?i)\[TOTEM *\].*(ignoring|invalid|wrong|too short)", nodes[1].log())
    return ""


# [reload-token]
def test_link_mode():
    """link_mode takes effect at a reload"""
    with ring(2, configuration(2, 2)) as nodes:
        wait_for("both links", lambda: all(nodes[0].link_counter(2, link, "connected") for link in (0, 1)))
        write(nodes[0].conf, configuration(2, 2, "link_mode: active"))
        nodes[0].tool("corosync-cfgtool", "-R")
        before = [nodes[0].link_counter(2, link, "tx_data_packets") for link in (0, 1)]
        wait_for("data on both links", lambda: all(
            nodes[0].link_counter(2, link, "tx_data_packets") > before[link] + 20 for link in (0, 1)))


def pings_pause(node, seconds):
    before = node.link_counter(2, 0, "rx_pong_packets")
    time.sleep(seconds)
    return node.link_counter(2, 0, "rx_pong_packets") == before


def test_shorter_token():
    """a reload with a much shorter token time takes no link down, and is not taken for a pause"""
    with ring(2, configuration(2, totem="token: 100000")) as nodes:
        wait_for("an answer that is older than the new ping timeout", lambda: pings_pause(nodes[0], 2.5))
        write(nodes[0].conf, configuration(2, totem="token: 4000"))
        nodes[0].tool("corosync-cfgtool", "-R")
        answers = nodes[0].link_counter(2, 0, "rx_pong_packets")
        wait_for("pings", lambda: nodes[0].link_counter(2, 0, "rx_pong_packets") >= answers + 2)
        rings = nodes[0].log().count("A new membership")
        nodes[0].tool("corosync-cmapctl", "-s", "runtime.force_gather", "str", "yes")
        wait_for("a new ring", lambda: nodes[0].log().count("A new membership") > rings)
        assert not logged(nodes, "is down"), "the links stay up"
        assert not logged(nodes, "Process pause"), "no pause"


def test_lone_node():
    """a lone node shows its address on each link"""
    with ring(1, configuration(1, 2)) as nodes:
        shown = nodes[0].tool("corosync-cfgtool", "-s")
        assert re.findall(r"addr\s*= (\S+)", shown) == ["10.90.0.1", "10.91.0.1"], shown


def split_in_halves(nodes):
    """Whether each node has quorum afterwards."""
    half = len(nodes) // 2
    for ours, theirs in ((nodes[:half], nodes[half:]), (nodes[half:], nodes[:half])):
        for node in ours:
            node.drop("ip saddr { %s }" % ", ".join(f"10.90.0.{other.number}" for other in theirs))
    wait_for("two halves", lambda: all(len(node.members()) == half for node in nodes))
    return [node.is_quorate() for node in nodes]


def test_tie_breaker():
    """on both stacks auto_tie_breaker gives an even split to the half with the lowest node"""
    def case(nodes):
        assert split_in_halves(nodes) == [True, True, False, False]

    return on_both_stacks(4, configuration(4, totem="token: 1000", quorum="auto_tie_breaker: 1"), case)


def test_tie_breaker_at_a_cold_start():
    """on both stacks half of the nodes wait after a cold start, unless a list names the tie breaker"""
    def case(nodes, has_quorum):
        for node in nodes:
            node.kill()
        half = [nodes[0], nodes[3]]
        for node in half:
            node.start(node.is_upstream)
        wait_for("a ring of two", lambda: all(node.members() == [1, 4] for node in half))
        time.sleep(1)
        assert [node.is_quorate() for node in half] == [has_quorum] * 2, f"upstream: {half[0].is_upstream}"
        nodes[1].start(nodes[1].is_upstream)
        wait_for("quorum with three", lambda: all(node.is_quorate() for node in half))

    skipped = ""
    for breaker, has_quorum in (("lowest", False), ("highest", False), ("1", True)):
        quorum = f"auto_tie_breaker: 1\nauto_tie_breaker_node: {breaker}"
        skipped = on_both_stacks(4, configuration(4, totem="token: 1000", quorum=quorum),
                                 functools.partial(case, has_quorum=has_quorum))
    return skipped


def test_downscale():
    """on both stacks allow_downscale does not lower the quorum for nodes that are lost"""
    def case(nodes):
        assert split_in_halves(nodes) == [False] * 4

    quorum = "allow_downscale: 1\nexpected_votes: 3"
    return on_both_stacks(4, configuration(4, totem="token: 1000", quorum=quorum), case)


def test_new_nodeid():
    """on both stacks a reload gives a new id to a node that does not run"""
    text = configuration(2, absent=1)

    def case(nodes):
        write(nodes[0].conf, text.replace("nodeid: 3", "nodeid: 7"))
        nodes[0].tool("corosync-cfgtool", "-R")
        wait_for("the new id", lambda: all("stats.knet.node7." in node.tool("corosync-cmapctl", "-m", "stats")
                                           for node in nodes))
        traffic(nodes)

    return on_both_stacks(2, text, case)


def test_new_key_and_slow_name():
    """on both stacks a node takes a new key although it needs some seconds to resolve a new node's name"""
    def text(key, absent):
        totem = (f"token: 20000\nip_version: ipv4\ncrypto_cipher: aes256\ncrypto_hash: sha256\n"
                 f"key: {key * 128}\n"
                 "interface {\nknet_ping_interval: 300\nknet_ping_timeout: 10000\n}")
        return configuration(2, totem=totem, absent=absent).replace("10.90.0.3", "new.test")

    def case(nodes):
        write(nodes[0].conf, text("b", 1))
        for node in nodes:
            node.run("sh", "-c", "echo nameserver 127.0.0.1 >/run/dns; mount -B /run/dns /etc/resolv.conf")
            server = [sys.executable, tree.source("tests/interop/corosync/name_server.py"), "/run/answer"]
            node.spawn([*node.enter, *server], stdout=subprocess.PIPE).stdout.readline()
        nodes[0].run("touch", "/run/answer")
        nodes[0].spawn([*nodes[0].enter, tree.program("tools/corosync-cfgtool"), "-R"],
                       stdout=subprocess.DEVNULL)
        wait_for("the reload", lambda: "reload requested" in nodes[1].log())
        time.sleep(2)
        nodes[1].run("touch", "/run/answer")
        assert "new.test" in nodes[1].tool("corosync-cmapctl", "nodelist."), "the file is taken"
        traffic(nodes)

    return on_both_stacks(2, text("a", 0), case)


sys.exit(main(globals()))
