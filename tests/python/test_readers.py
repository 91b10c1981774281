# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Each kind of message and of answer, from the C peer to each kind of reader."""

import contextlib
import socket
import subprocess
from pathlib import Path

from harness import (BUILD, COUNTER, PATIENCE, SEED, case, eventually, free_port, join, main, only_server, raises, take,
                     troupe)

MONEY = b'{"cents":42}'
# The peer sends these in this order. The NATS client and `troupe sub` must show each body as it stands here.
KINDS = {
    "kind.text": b"tea",
    "kind.bytes": b"jam",
    "kind.typed": MONEY,
    "kind.retained": MONEY,
    "kind.appended.text": b"tea",
    "kind.appended.typed": MONEY,
}


class NatsClient:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.file = self.socket.makefile("rb")
        self.send(b'CONNECT {"verbose":false,"headers":true}')

    def send(self, line):
        self.socket.sendall(line + b"\r\nPING\r\n")

    def subscribe(self, subject):
        self.file.readline()
        assert self.file.readline() == b"PONG\r\n"
        self.send(b"SUB " + subject + b" 1")
        assert self.file.readline() == b"PONG\r\n"

    def receive(self):
        """Returns the subject, and the headers and the body in one piece."""
        while (words := self.file.readline().split())[0] not in (b"MSG", b"HMSG"):
            pass
        return words[1].decode(), self.file.read(int(words[-1]) + 2)[:-2]


def command(*words):
    return subprocess.run([BUILD / "troupe", *words, "--socket", "only.sock"], capture_output=True, text=True)


@contextlib.contextmanager
def edge():
    """Yields a NATS client of a server that has no contract. The commands use that server too."""
    port = free_port()
    with only_server(f"--cluster.seeds={SEED}", f"--nats.address=127.0.0.1:{port}"):
        assert command("ready", "--wait", f"{PATIENCE}s").returncode == 0
        client = NatsClient(port)
        with client.socket, client.file:
            yield client


@case
def each_reader_gets_each_kind_of_message():
    words = [BUILD / "troupe", "sub", "kind.>", "--count", str(len(KINDS)), "--socket", "only.sock"]
    with edge() as client, join() as node, node.subscribe("kind.>") as subscription:
        client.subscribe(b"kind.>")
        with subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as sub:
            assert b"subscribed" in sub.stderr.readline()
            node.actor(COUNTER).tell("kinds")
            lines = sub.communicate(timeout=PATIENCE)[0].splitlines()

        assert [client.receive() for _ in KINDS] == list(KINDS.items())
        for (topic, body), message, line in zip(KINDS.items(), take(subscription, len(KINDS)), lines, strict=True):
            assert line.endswith(body) and topic.encode() in line, line
            assert message.topic == topic
            assert message.json() == {"cents": 42} if body == MONEY else message.data == body


@case
def each_asker_gets_the_text_of_a_refusal():
    with edge() as client, join() as node:
        node.actor(COUNTER).tell("subscribe")
        eventually(lambda: command("request", "counter", "get").returncode == 0)

        for words in (("request", "counter"), ("ask", COUNTER), ("ask", "cart", "--key", "ann")):
            result = command(*words, "refuse")
            assert result.returncode == 1 and "out of stock" in result.stderr, result
        with raises(troupe.Error, "out of stock"):
            node.request("counter", "refuse")

        client.subscribe(b"answer")
        client.send(b"PUB counter answer 6\r\nrefuse")
        assert b"out of stock" in client.receive()[1]


@case
def a_contract_that_only_python_has_serves_clients_and_commands():
    Path("shop.troupe").write_text("contract shop; message order { 1 id: u32; } message cancel { 1 id: u32; }")
    with edge() as client, join(contracts=["shop.troupe"]) as node, node.subscribe("orders") as orders:
        eventually(lambda: command("pub", "orders", "--confirm", "first").returncode == 0)
        assert "shop.order" in command("topics", "--types").stdout

        assert command("pub", "orders", "--type", "shop.order", '{"id":7}').returncode == 0
        client.send(b'CONNECT {"verbose":false,"headers":true,"troupe_types":true}')
        client.send(b'HPUB orders 38 46\r\nNATS/1.0\r\nTroupe-Type: shop.cancel\r\n\r\n{"id":8}')
        got = {message.type: message.json() for message in take(orders, 3) if message.data != b"first"}
        assert got == {"shop.order": {"id": 7}, "shop.cancel": {"id": 8}}


main()
