#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Ends TLS in front of a PostgreSQL server on loopback, and prints its own port.

    tls_proxy.py CERTIFICATE KEY SERVER_PORT

It sends each answer at once, so that its records have 16 KiB. Those of the server itself have at most 8."""

import contextlib
import select
import socket
import ssl
import sys
import threading

ANSWER_ENDS = (b"Z\0\0\0\5I", b"Z\0\0\0\5T", b"Z\0\0\0\5E")


def receive(source):
    data = source.recv(65536)
    if not data:
        raise ConnectionResetError
    return data


def serve(tls, plain):
    with contextlib.suppress(OSError), plain, socket.create_connection(("127.0.0.1", int(sys.argv[3]))) as server:
        plain.recv(8)  # The SSLRequest.
        plain.sendall(b"S")
        client = tls.wrap_socket(plain, server_side=True)
        while True:
            if client.pending() or client in select.select([client, server], [], [])[0]:
                server.sendall(receive(client))
                continue
            answer = receive(server)
            while not answer.endswith(ANSWER_ENDS) and select.select([server], [], [], 0.05)[0]:
                answer += receive(server)
            client.sendall(answer)


def main():
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(sys.argv[1], sys.argv[2])
    listener = socket.create_server(("127.0.0.1", 0))
    print("port", listener.getsockname()[1], flush=True)
    while True:
        threading.Thread(target=serve, args=(tls, listener.accept()[0]), daemon=True).start()


main()
