#!/usr/bin/env python3
"""A name server on the loopback address that is silent until a file exists; then every name is 127.0.0.2.

    name_server.py FILE

It prints a line when it listens.
"""
import os
import socket
import sys
import time

HEADER = 12
TYPE_A = b"\0\1"
RECORD = b"\xc0\x0c" + TYPE_A + b"\0\1" + bytes(4) + b"\0\4" + socket.inet_aton("127.0.0.2")


def answer(query):
    end = query.index(0, HEADER) + 5
    record = RECORD if query[end - 4:end - 2] == TYPE_A else b""
    counts = b"\0\1\0" + bytes([bool(record)]) + bytes(4)
    return query[:2] + b"\x85\x80" + counts + query[HEADER:end] + record


def main():
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))
    print("listening", flush=True)
    while not os.path.exists(sys.argv[1]):
        time.sleep(0.05)
    while True:
        query, peer = server.recvfrom(512)
        server.sendto(answer(query), peer)


if __name__ == "__main__":
    main()
