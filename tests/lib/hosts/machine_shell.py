"""Runs a command on a machine of the lab, from the hub's network: machine_shell.py ADDRESS PORT COMMAND...

Standard input goes to the command, and all its output comes to standard output. The exit status is the
command's, or 255 if the machine cannot be reached or goes down."""
import contextlib
import os
import shlex
import socket
import sys
import threading

LOST = 255
STATUS_DIGITS = 3


def connect(address, port):
    s = socket.create_connection((address, port), 5)
    s.settimeout(None)
    s.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)     # nothing else ends it after a power cut
    for option, value in ((socket.TCP_KEEPIDLE, 3), (socket.TCP_KEEPINTVL, 3), (socket.TCP_KEEPCNT, 10),
                          (socket.TCP_USER_TIMEOUT, 30000)):
        s.setsockopt(socket.IPPROTO_TCP, option, value)
    return s


def pass_input(s):
    with contextlib.suppress(OSError):
        while data := os.read(0, 65536):
            s.sendall(data)
        s.shutdown(socket.SHUT_WR)


def run(s, command):
    """The status follows a mark, since a process that the command leaves behind keeps the connection open."""
    mark, held = os.urandom(8).hex().encode(), b""
    # The rest of the input is read, or the machine would reset the connection and lose the output
    s.sendall(b'{ %s; printf %s%%03d $?; exec cat >/dev/null; }\n' % (shlex.join(command).encode(), mark))
    threading.Thread(target=pass_input, args=(s,), daemon=True).start()
    while data := s.recv(65536):
        held += data
        output, found, rest = held.partition(mark)
        if found and len(rest) >= STATUS_DIGITS:
            sys.stdout.buffer.write(output)
            return int(rest[:STATUS_DIGITS])
        keep = len(mark) + STATUS_DIGITS
        sys.stdout.buffer.write(held[:-keep])
        sys.stdout.flush()
        held = held[-keep:]
    raise ConnectionError("the connection has ended")


def main(address, port, *command):
    try:
        return run(connect(address, int(port)), command)
    except OSError as error:
        print("machine %s: %s" % (address, error))
        return LOST


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
