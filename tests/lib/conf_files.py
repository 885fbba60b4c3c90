"""Generated corosync.conf files: a sound file of node1 for each transport, and edits of it.

An edit is `SECTION: LINE; LINE...`. The lines are added at the end of the section, where they override
earlier ones, and `-KEY` removes a key. The section `own` is node1's, `peer` that of the last node, `nodes`
all of them, and `top` the file."""
import random

TRANSPORTS = ("knet", "udpu", "udp")
KEY = "key: " + "k" * 128
CIPHER = f"crypto_cipher: aes256; crypto_hash: sha256; {KEY}"


def values(section, key, *texts):
    return [f"{section}: {key}: {text}" for text in texts]


def interface(*lines):
    return [f"totem: interface {{; {line}; }}" for line in lines]


EDITS = [
    "totem: -version", "totem: -cluster_name", "totem: -transport", "totem: -transport & nodes: -nodeid",
    *values("totem", "version", 1, "two"),
    *values("totem", "cluster_name", "other"),
    *values("totem", "transport", *TRANSPORTS, "pigeon"),
    f"totem: transport: knet; {CIPHER}", "totem: transport: knet & nodes: ring1_addr: 10.91.0.N",
    f"totem: {CIPHER}", "totem: crypto_cipher: aes256", "totem: crypto_cipher: des", "totem: secauth: on",
    "totem: crypto_hash: sha1; key: short", "totem: crypto_model: rot13",
    *values("totem", "link_mode", "active", "pasive", "x" * 70),
    *values("totem", "netmtu", 0, 100, 150, 1400, 65540, 100000),
    *values("totem", "config_version", 7, -1, "1.5", ""),
    *values("totem", "ip_dscp", "ef", "EF", "Af11", "0x2e", "010", 64, "best"),
    *values("totem", "ip_version", "ipv4", "ipv6", "ipv5"),
    *values("totem", "token", 0, 10, 100, 5000, -1, "5s", "0x1000", ""),
    *values("totem", "token_warning", 101), *values("totem", "token_retransmit", 10),
    *values("totem", "token_retransmits_before_loss_const", 1000),
    *values("totem", "consensus", 40, 1000), *values("totem", "join", 10), *values("totem", "hold", 5),
    *values("totem", "merge", 10), *values("totem", "downcheck", 10),
    *values("totem", "max_network_delay", 10),
    *values("totem", "window_size", 1, 20000), *values("totem", "max_messages", 1000),
    *values("totem", "threads", 4), *values("totem", "nodeid", 9), *values("totem", "rrp_mode", "active"),
    *values("totem", "knet_compression_model", "zlib", "zip"), *values("totem", "knet_mtu", 100, 70000),
    *values("totem", "knet_pmtud_interval", 100000), *values("totem", "block_unlisted_ips", "perhaps"),
    "totem: : nameless", "top: : nameless", "own: : nameless", "totem: unknown: 1", "totem: a b: 1",
    *interface("knet_link_priority: 0", "knet_link_priority: 5", "ttl: 0", "ttl: 3", "mcastport: 0",
               "mcastport: 5500", "mcastaddr: 10.0.0.1", "mcastaddr: ff15::1", "broadcast: yes",
               "bindnetaddr: 10.90.0.0", "knet_transport: tcp", "knet_transport: sctp", "knet_pong_count: 0",
               "knet_ping_interval: 500", "knet_ping_timeout: 100", "knet_ping_precision: 0",
               "linknumber: 1", "linknumber: 1; mcastport: 5500", "linknumber: 1; knet_link_priority: 5",
               "linknumber: 1; bindnetaddr: 10.91.0.0", "linknumber: 8; ttl: 1", "ringnumber: 0"),
    "nodes: -nodeid", "nodes: -name", "peer: -nodeid", "peer: -ring0_addr", "own: -ring0_addr",
    "nodes: ring1_addr: 10.91.0.N", "nodes: ring1_addr: 10.91.0.N; -name", "own: ring1_addr: 10.91.0.1",
    "peer: ring1_addr: 10.91.0.9", "nodes: ring8_addr: 10.91.0.N", "nodes: ring1_addr: 10.90.0.N",
    *values("peer", "nodeid", 0, 1, 70000),
    *values("peer", "ring0_addr", "fd00::9", "10.90.0.1", "10.90.0.256"),
    *values("peer", "name", "node1"), *values("peer", "quorum_votes", 0, 3, -1),
    *values("own", "ring0_addr", "10.90.0.77", "10.77.0.1"),
    "own: attributes {; site: a; }",
    "quorum: -provider", *values("quorum", "provider", "corosync_ykd", "other"),
    *values("quorum", "expected_votes", 0, 1, 9), *values("quorum", "two_node", 1, "yes"),
    "quorum: auto_tie_breaker: 1; last_man_standing: 1", "quorum: two_node: 1; device {; model: net; }",
    "quorum: auto_tie_breaker: 1; auto_tie_breaker_node: nobody", "quorum: device {; model: net; votes: 1; }",
    *values("logging", "debug", "yes"), *values("logging", "timestamp", "yes"),
    *values("logging", "to_logfile", "perhaps", "yes"), *values("logging", "syslog_facility", "none"),
    *values("logging", "logfile_priority", "loud"), *values("logging", "blackbox", "no"),
    "logging: to_logfile: yes; logfile: /run/missing/log", "logging: logfile: /run/missing/log",
    "logging: logger_subsys {; debug: on; }", "logging: logger_subsys {; subsys: NONE; debug: yes; }",
    *values("system", "priority", "", "max", "high", "5x"), *values("system", "sched_rr", "on"),
    *values("system", "state_dir", "/run/missing"), *values("system", "qb_ipc_type", "socket", "pipe"),
    "top: uidgid {; uid: nobody; }", "top: uidgid {; uid: no-such-user; }", "top: uidgid {; gid: -1; }",
    "top: nozzle {; name: noz0; }", "top: resources {; watchdog_timeout: soon; }",
    "top: resources {; system {; memory_used {; poll_period: -1; }; }; }",
    "top: }", "top: open {", "top: word",
]


def text(transport, nodes, edits=()):
    sections = {
        "totem": ["version: 2", "cluster_name: test", f"transport: {transport}"],
        "quorum": ["provider: corosync_votequorum"],
        "logging": ["to_syslog: no"],
        "system": ["sched_rr: no", "move_to_root_cgroup: no"],
    }
    listed = [[f"name: node{n}", f"nodeid: {n}", f"ring0_addr: 10.90.0.{n}"] for n in range(1, nodes + 1)]
    top = []
    places = {"own": listed[:1], "peer": listed[-1:], "nodes": listed, "top": [top],
              **{name: [lines] for name, lines in sections.items()}}
    for edit in (part for whole in edits for part in whole.split(" & ")):
        place, _, changes = edit.partition(": ")
        for number, lines in enumerate(places[place], 1):
            for change in changes.replace(".N", f".{number}").split("; "):
                if change.startswith("-"):
                    lines[:] = [line for line in lines if not line.startswith(change[1:] + ":")]
                else:
                    lines.append(change)
    sections["nodelist"] = [line for node in listed for line in ("node {", *node, "}")]
    written = [line for name, lines in sections.items() for line in (name + " {", *lines, "}")]
    return "\n".join([*written, *top, ""])


def singles():
    """(transport, edits): each edit that concerns the transport with each of them, and the rest with udpu"""
    def transports(edit):
        return TRANSPORTS if edit.startswith(("totem", "own", "peer", "nodes")) else ("udpu",)

    return [(transport, (edit,)) for edit in EDITS for transport in transports(edit)]


def pairs(seed, count):
    dice = random.Random(seed)
    return [(dice.choice(TRANSPORTS), tuple(dice.sample(EDITS, 2))) for _ in range(count)]
