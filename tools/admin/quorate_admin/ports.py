"""Finds out whose datagrams arrive at corosync's ports, while corosync runs on no node.

Silence means a closed port only if both nodes took part at the same time, and a login can take any time. So
each node reports when it is ready, and goes on until it is told to end. The whole of this file runs there."""
import contextlib
import json
import select
import socket
import subprocess
import sys
import threading
import time
from typing import Callable, NamedTuple, Optional

LOGIN_S = 120
LISTEN_S = 5
PAUSE_S = 0.2
GREETING = b"quorate-check "

Heard = dict[str, list[str]]        # link -> senders; a link whose port could not be opened is left out


class Link(NamedTuple):
    number: str
    port: int
    addresses: dict[str, str]       # by node


# ---- on each node ----

def listen(address: str, port: int) -> Optional[socket.socket]:
    try:
        opened = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, socket.SOCK_DGRAM)
        opened.bind((address, port))
        return opened
    except (OSError, OverflowError):
        return None


def greet(node: str, sockets: dict[socket.socket, Link]) -> None:
    for opened, link in sockets.items():
        for address in link.addresses.values():
            with contextlib.suppress(OSError):
                opened.sendto(GREETING + node.encode(), (address, link.port))


def take_part(mark: str, node: str, links: list[Link]) -> None:
    """Until standard input ends. After each round it prints what it has heard so far."""
    sockets = {opened: link for link in links if (opened := listen(link.addresses[node], link.port))}
    heard: dict[str, set[str]] = {link.number: set() for link in sockets.values()}
    end = time.monotonic() + 2 * LOGIN_S
    while time.monotonic() < end and not select.select([sys.stdin], [], [], 0)[0]:
        greet(node, sockets)
        round_end = time.monotonic() + PAUSE_S
        while (left := round_end - time.monotonic()) > 0:
            for ready in select.select(list(sockets), [], [], left)[0]:
                sender = ready.recv(512).removeprefix(GREETING).decode(errors="replace")
                if sender in sockets[ready].addresses:
                    heard[sockets[ready].number].add(sender)
        print(f"\n{mark}{json.dumps({link: sorted(names) for link, names in heard.items()})}", flush=True)


# ---- on the node that asks ----

class Participant:
    def __init__(self, command: list[str], mark: str) -> None:
        self.heard: Heard = {}
        self.rounds = 0
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL, encoding="utf-8", errors="replace")
        threading.Thread(target=self.follow, args=(mark,), daemon=True).start()

    def follow(self, mark: str) -> None:
        for line in self.process.stdout or ():
            if line.startswith(mark):
                with contextlib.suppress(ValueError):
                    self.heard = json.loads(line[len(mark):])
                    self.rounds += 1

    def has_ended(self) -> bool:
        return self.process.poll() is not None

    def end(self) -> None:
        if self.process.stdin:
            self.process.stdin.close()
        try:
            self.process.wait(LISTEN_S)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()


def wait_for(condition: Callable[[], bool], seconds: float) -> None:
    end = time.monotonic() + seconds
    while not condition() and time.monotonic() < end:
        time.sleep(PAUSE_S / 2)


def listen_together(everyone: dict[str, Participant]) -> dict[str, Heard]:
    wait_for(lambda: all(p.rounds > 0 or p.has_ended() for p in everyone.values()), LOGIN_S)
    ready = {node: p for node, p in everyone.items() if p.rounds > 0}
    last_round = {node: p.rounds + LISTEN_S / PAUSE_S for node, p in ready.items()}

    def all_is_heard() -> bool:
        return all(set(ready) <= set(senders) for p in ready.values() for senders in p.heard.values())

    def has_listened(node: str) -> bool:
        return ready[node].rounds >= last_round[node]

    wait_for(lambda: all_is_heard() or all(has_listened(n) or ready[n].has_ended() for n in ready), LOGIN_S)
    return {node: p.heard for node, p in ready.items() if all_is_heard() or has_listened(node)}


def probe(argv: Callable[[str, str], list[str]], mark: str, links: list[Link]) -> dict[str, Heard]:
    """Of the nodes that took part to the end. argv: the command that runs a Python program on a node."""
    with open(__file__, encoding="utf-8") as file:
        source = file.read()
    everyone = {}
    try:
        for node in links[0].addresses:
            program = f"{source}\ntake_part({mark!r}, {node!r}, {links!r})"
            everyone[node] = Participant(argv(node, program), mark)
        return listen_together(everyone)
    finally:
        for participant in everyone.values():
            participant.end()
