"""quorate-web under load, on lab hosts: how long the first page takes, and whether a failover is slower while
browsers watch it. Needs root.

usage: web_load.py --build DIR [--browsers N] [--rounds N]

first page: a new connection, all files of the page one after another, then the cluster's state.
power cut to service: until it is up on another host; the browsers are connected to a host that stays.
power cut to last browser: until the last one has been told that the node is offline.
"""
import argparse
import http.client
import multiprocessing
import os
import re
import ssl
import statistics
import sys
import threading
import time

from lib.hosts import cluster, web
from lib.hosts import lab as L

import failover

USERS = ["ada", "bob", "joe", "zoe"]
PAGES = 30
SETTLE_SECONDS = 3
STAYS = '<rsc_location id="stays" rsc="flag" node="node1" score="-INFINITY"/>'


def connect(client):
    context = ssl._create_unverified_context()
    connection = http.client.HTTPSConnection(client.host, web.PORT, timeout=60, context=context)
    with L.network_of(client.lab.hub):
        connection.connect()
    return connection


def get(connection, client, path):
    connection.request("GET", path, headers={"Cookie": client.cookie})
    return connection.getresponse()


class Viewer(threading.Thread):
    """An open page: it takes the cluster's state and what changes."""

    def __init__(self, client, name):
        super().__init__(daemon=True)
        self.stream = get(connect(client), client, "/events")
        self.offline = re.compile(b'<node name="%s"[^>]* online="false"' % name.encode())
        self.told = threading.Event()
        self.start()

    def run(self):
        while line := self.stream.readline():
            if self.offline.search(line):
                self.told.set()


def watch(clients, n, name, pipe):
    """In a process of its own: browsers run elsewhere, and the cluster comes first."""
    os.nice(19)
    viewers = [Viewer(clients[i % len(clients)], name) for i in range(n)]
    pipe.send("open")
    told = [viewer.told.wait(failover.LIMIT) for viewer in viewers]
    pipe.send(time.monotonic() if all(told) else 0)


def first_page(client):
    begin = time.monotonic()
    connection = connect(client)
    page = get(connection, client, "/").read().decode()
    for path in re.findall(r'(?:href|src)="(/[^"]+)"', page) + ["/session"]:
        get(connection, client, path).read()
    stream = get(connection, client, "/events")
    while stream.readline().strip() != b"event: all":
        pass
    while stream.readline().strip():
        pass
    took = time.monotonic() - begin
    connection.close()
    return took


class Load(failover.Run):
    def prepare(self):
        one = self.c.hosts[0]
        self.first_start()
        one.run("cibadmin", "--create", "--scope", "constraints", "--xml-text", STAYS)
        for user in USERS:
            one.run("useradd", "-G", "haclient", user)
            one.sh("echo %s:secret | chpasswd" % user)
        one.run("systemctl", "start", "quorate-web")
        self.clients = [web.Client(self.lab, one.addresses[0]) for _ in USERS]
        L.wait_until(lambda: self.clients[0].log_in(USERS[0], "secret")[0] == 200, 30, "a login")
        for client, user in zip(self.clients[1:], USERS[1:]):
            client.log_in(user, "secret")

    def lose_node(self, browsers):
        """Seconds until the service is elsewhere, and until the last browser knows."""
        failover.seconds_until(lambda: self.c.complete() and self.owner() not in ("", "node1"),
                               time.monotonic())
        self.c.wait_rest()
        host = self.c.by_name(self.owner())
        ours, theirs = multiprocessing.Pipe()
        watcher = multiprocessing.Process(target=watch, args=(self.clients, browsers, host.name, theirs))
        watcher.start()
        ours.recv()
        time.sleep(SETTLE_SECONDS)
        begin = time.monotonic()
        host.power_off()
        moved = failover.seconds_until(lambda: self.owner() not in ("", host.name), begin)
        told = ours.recv()
        watcher.join()
        if not told:
            raise L.LabError("a browser was not told that %s is offline" % host.name)
        host.start()
        host.wait_booted()
        cluster.Cluster.start_stack([host])
        return moved, told - begin


def main():
    ap = argparse.ArgumentParser()
    ap.add_argument("--build", required=True)
    ap.add_argument("--browsers", type=int, default=200)
    ap.add_argument("--rounds", type=int, default=5)
    args = ap.parse_args()
    load = Load("ours", args.build, "b-web")
    try:
        load.prepare()
        pages = sorted(first_page(load.clients[0]) for _ in range(PAGES))
        rounds = [(load.lose_node(0)[0], load.lose_node(args.browsers)) for _ in range(args.rounds)]
    finally:
        load.lab.down()
    print("first page: median %.0f ms, longest of %d %.0f ms" % (
        statistics.median(pages) * 1000, PAGES, pages[-1] * 1000))
    for name, figures in (("power cut to service, no browser", [alone for alone, _ in rounds]),
                          ("power cut to service, %d browsers" % args.browsers, [w[0] for _, w in rounds]),
                          ("power cut to last browser", [w[1] for _, w in rounds])):
        print("%-40s median %.2f s (%s)" % (name, statistics.median(figures),
                                            " ".join("%.2f" % f for f in figures)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
