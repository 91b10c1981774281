#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Clients that say all they have to say, end their side, and wait for answers that come later: netcat, socat, and
Python's sockets with and without TLS."""

import contextlib
import os
import socket
import ssl
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import run, wait  # noqa: E402
from gate import PATIENCE, Gate, certificate  # noqa: E402
from skips import need  # noqa: E402

QUESTIONS = b"one\ntwo\nthree\n"
LATE = {"lines": 1, "later_ms": 300, "half_closed_ms": 600000}


def ask_with(*words):
    """A client that reads its questions from a pipe and prints the answers."""
    need(words[0])
    with Gate(**LATE) as gate:
        host, port = gate.address
        line = [word.format(host=host, port=port) for word in words]
        got = subprocess.run(line, input=QUESTIONS, capture_output=True, check=False, timeout=PATIENCE)
        assert got.stdout == QUESTIONS, got
        assert gate.info()["by client"] == 1, gate.info()


def netcat_gets_answers_that_come_later():
    ask_with("nc", "-N", "{host}", "{port}")


def socat_gets_answers_that_come_later():
    ask_with("socat", "-t", str(PATIENCE), "-", "TCP:{host}:{port}")


def take_all(connection):
    got = b""
    while piece := connection.recv(4096):
        got += piece
    return got


def a_socket_that_was_shut_gets_answers_that_come_later():
    with Gate(**LATE) as gate, socket.create_connection(gate.address, PATIENCE) as connection:
        connection.sendall(QUESTIONS)
        connection.shutdown(socket.SHUT_WR)
        assert take_all(connection) == QUESTIONS


def slow_readers_get_all_output_of_sessions_that_have_ended():
    """One client's output waits in the node. The other's waits in the kernel, where input after a close resets it."""
    block = b"x" * 9999 + b"\n"
    with Gate(lines=1) as gate, socket.socket() as silent, socket.socket() as talker, socket.socket() as stalled:
        for client, count in (silent, 1000), (talker, 200), (stalled, 1000):
            client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 32768)
            client.settimeout(PATIENCE)
            client.connect(gate.address)
            client.sendall(block * count + b"fail\n")
        sizes, end = [0, 0], time.monotonic() + 13
        while time.monotonic() < end:
            talker.sendall(b"progress\n")
            sizes = [size + len(client.recv(10000)) for size, client in zip(sizes, (silent, talker))]
            time.sleep(0.1)
        for size, client, count in zip(sizes, (silent, talker), (1000, 200)):
            assert size + sum(map(len, iter(lambda: client.recv(1 << 20), b""))) == count * len(block)
            client.close()
        wait(30, "the stalled client is gone", lambda: gate.info()["connections"] == 0)


class Sealed:
    """TLS of which only our side can be ended: Python's own sockets know no such thing."""

    def __init__(self, raw):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        self.raw = raw
        self.came, self.leaves = ssl.MemoryBIO(), ssl.MemoryBIO()
        self.tls = context.wrap_bio(self.came, self.leaves)
        self.call(self.tls.do_handshake)

    def call(self, function, *arguments):
        """What the function returns, with all the bytes that it needs and makes."""
        while True:
            try:
                return function(*arguments)
            except ssl.SSLWantReadError:
                self.flush()
                piece = self.raw.recv(1 << 16)
                self.came.write(piece) if piece else self.came.write_eof()
            finally:
                self.flush()

    def flush(self):
        if self.leaves.pending:
            self.raw.sendall(self.leaves.read())

    def say_good_bye(self):
        """close_notify, without waiting for the server's."""
        with contextlib.suppress(ssl.SSLWantReadError):
            self.tls.unwrap()
        self.flush()


def a_client_of_tls_gets_answers_after_its_good_bye():
    with certificate() as paths, Gate(**LATE, **paths) as gate, \
            socket.create_connection(gate.address, PATIENCE) as raw:
        client = Sealed(raw)
        client.call(client.tls.write, QUESTIONS)
        client.say_good_bye()
        got = b""
        while len(got) < len(QUESTIONS):
            got += client.call(client.tls.read, 4096)
        assert got == QUESTIONS
        try:
            raise AssertionError(f"more than the answers: {client.call(client.tls.read, 4096)}")
        except ssl.SSLZeroReturnError:
            pass  # The server's own good-bye.


CASES = [
    netcat_gets_answers_that_come_later,
    socat_gets_answers_that_come_later,
    a_socket_that_was_shut_gets_answers_that_come_later,
    a_client_of_tls_gets_answers_after_its_good_bye,
    slow_readers_get_all_output_of_sessions_that_have_ended,
]

sys.exit(run(CASES))
