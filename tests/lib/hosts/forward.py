"""A port of this machine's loopback that leads into a lab: to the first host that answers there.

usage: python3 -m lib.hosts.forward LAB PORT    runs until the lab is gone or stop() ends it"""
import contextlib
import os
import signal
import socket
import subprocess
import sys
import threading

from lib import tree
from lib.hosts import lab as L


def reach(the_lab, port):
    for host in the_lab.hosts():
        with contextlib.suppress(OSError), L.network_of(the_lab.hub):
            return socket.create_connection((host.addresses[0], port), timeout=1)
    return None


def pump(source, target):
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    for end in (source, target):
        with contextlib.suppress(OSError):
            end.shutdown(socket.SHUT_RDWR)


def serve(client, the_lab, port):
    with client:
        server = reach(the_lab, port)
        if server:
            with server:
                server.settimeout(None)
                back = threading.Thread(target=pump, args=(server, client))
                back.start()
                pump(client, server)
                back.join()


def main():
    the_lab, port = L.Lab(sys.argv[1]), int(sys.argv[2])
    with socket.create_server(("127.0.0.1", port)) as listener:
        listener.settimeout(5)
        while the_lab.exists():
            with contextlib.suppress(TimeoutError):
                client = listener.accept()[0]
                client.settimeout(None)
                threading.Thread(target=serve, args=(client, the_lab, port), daemon=True).start()


def pid_file(the_lab):
    return os.path.join(the_lab.dir, "forward.pid")


def start(the_lab, port):
    p = subprocess.Popen([sys.executable, "-m", __name__, the_lab.name, str(port)], cwd=tree.source("tests"),
                         start_new_session=True, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                         stderr=subprocess.DEVNULL)
    with open(pid_file(the_lab), "w") as f:
        f.write(str(p.pid))


def stop(the_lab):
    with contextlib.suppress(OSError, ValueError):
        with open(pid_file(the_lab)) as f:
            pid = int(f.read())
        with open("/proc/%d/cmdline" % pid, "rb") as f:
            if __name__.encode() in f.read():
                os.kill(pid, signal.SIGTERM)


if __name__ == "__main__":
    main()
