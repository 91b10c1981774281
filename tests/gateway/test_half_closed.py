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

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import run  # noqa: E402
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
]

sys.exit(run(CASES))
