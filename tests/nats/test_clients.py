# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Debian's C and Go clients and npm's client, against C actors on a node that has no listener."""

import contextlib
import functools
import json
import os
import re
import shutil
import socket
import subprocess
import threading

from harness import (ACTORS, HERE, IS_FULL, PROGRAMS, WAIT_S, Client, NatsServer, Node, block, build_go,
                     certificate, connect, equal, jetstream_server, pub, run, scratch_file, skips, start, until)

CERTIFICATE, KEY = certificate()
TLS = {"certificate_file": CERTIFICATE, "key_file": KEY}
EXAMPLE = os.path.join(HERE, "..", "..", "examples", "nats")


def c_client():
    if not os.path.exists(program := os.path.join(PROGRAMS, "troupe-nats-client")):
        raise skips.Skip("libnats is not installed")
    return program


@functools.cache
def go_client():
    return build_go(os.path.join(HERE, "programs", "client.go"), os.path.join(PROGRAMS, "troupe-nats-client-go"))


@functools.cache
def npm_script(name="client.js"):
    folder = os.path.join(PROGRAMS, "nats-npm")
    if not os.path.exists(os.path.join(EXAMPLE, "node_modules", "installed.json")):
        raise skips.Skip("npm's NATS client is not installed")
    shutil.copytree(EXAMPLE, folder, dirs_exist_ok=True)
    shutil.copy(os.path.join(HERE, "programs", "client.js"), folder)
    return skips.need("node"), os.path.join(folder, name)


def converse(actors, *command):
    """The client asks an actor, answers one, and takes a job."""
    client = start(command, stdout=subprocess.PIPE, env=os.environ | {"NODE_EXTRA_CA_CERTS": CERTIFICATE})
    equal(client.stdout.readline(), "hello\n")
    until(lambda: "questions" in actors.tool("topics"))
    equal(actors.tool("request", "c.ask", "questions").strip(), "an answer")
    actors.tool("pub", "jobs", "a job")
    equal((client.wait(WAIT_S), client.stdout.read()), (0, "no responders\nfrom C\na job\n"))
    until(lambda: not {"questions", "jobs"} & set(actors.tool("topics").split()))


def test_the_c_client(actors):
    converse(actors, c_client(), f"nats://127.0.0.1:{Node(seed=actors).port}")
    converse(actors, c_client(), f"nats://localhost:{Node(seed=actors, **TLS).port}", CERTIFICATE)


def test_the_go_client(actors):
    converse(actors, go_client(), f"nats://127.0.0.1:{Node(seed=actors).port}")


def test_the_npm_client(actors):
    for scheme, node in ("ws", Node(seed=actors)), ("wss", Node(seed=actors, **TLS)):
        converse(actors, *npm_script(), f"127.0.0.1:{node.port}", "{}")
        converse(actors, *npm_script(), f"{scheme}://127.0.0.1:{node.websocket_port}", "{}")
    converse(actors, *npm_script(), f"127.0.0.1:{Node(seed=actors, tls_first='true', **TLS).port}",
             json.dumps({"tls": {"handshakeFirst": True}}))


def test_the_example(_):
    node = Node(seed=True)
    Node(program=[os.path.join(PROGRAMS, "troupe-greeter")], seed=node, listens=False)
    until(lambda: Client(node).request("greet").body)
    equal(subprocess.check_output([*npm_script("ask.js"), "Ann", f"127.0.0.1:{node.port}"], text=True),
          "Hello, Ann! You are number 2.\n")


def test_a_rolling_restart_moves_clients_and_loses_no_request(actors):
    """The clients know only the first node, and exit with an error if a request fails."""
    node = Node(seed=actors)
    commands = [(go_client(), f"127.0.0.1:{node.port}"), (*npm_script(), f"127.0.0.1:{node.port}", "{}"),
                (*npm_script(), f"ws://127.0.0.1:{node.websocket_port}", "{}")]
    clients = [start([*command, "roll"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) for command in commands]
    for has_next in True, True, False:
        equal([client.stdout.readline() for client in clients],
              [f"127.0.0.1:{port}\n" for port in (node.port, node.port, node.websocket_port)])
        if has_next:
            old, node = node, Node(seed=actors)
            until(lambda: f"127.0.0.1:{node.port}" in Client(old, connects=False).info["connect_urls"])
            old.stop()
    for client in clients:
        client.stdin.close()
        equal(client.wait(2 * WAIT_S), 0)


def libraries(server):
    address = f"127.0.0.1:{server.port}"
    return {"c": (c_client(), address), "go": (go_client(), address), "npm": (*npm_script(), address, "{}")}


def test_pull_consumers_work_as_with_jetstream(_):
    node = Node(f"--store.url={scratch_file()}.db")
    for server in jetstream_server(), node:
        for name, command in libraries(server).items():
            lines = "1 false", "1 true", "2 false", "billing a 1 1", "billing a 1 2", "billing b 2 1"
            equal(subprocess.check_output([*command, "pull"], text=True, timeout=3 * WAIT_S).splitlines(),
                  [f"{name} {line}" for line in lines])
    equal(subprocess.check_output([*npm_script("work.js"), f"127.0.0.1:{node.port}"], text=True), "1: two coffees\n")


class Workers:
    """One worker for each library, and the jobs that they have done."""

    def __init__(self, server, ack_wait_s):
        client = Client(server)
        client.api("STREAM.CREATE.jobs", name="jobs", subjects=["troupe.append.jobs"])
        client.add_consumer("jobs", "workers", ack_wait=ack_wait_s * 10**9)
        client.close()
        self.sent, self.done, self.processes = 0, [], {}
        self.start(server, *libraries(server))

    def start(self, server, *names):
        for name in names:
            self.processes[name] = process = start([*libraries(server)[name], "work"], stdout=subprocess.PIPE)
            equal(process.stdout.readline(), "ready\n")
            threading.Thread(target=self.listen, args=(name, os.dup(process.stdout.fileno())), daemon=True).start()

    def listen(self, name, descriptor):
        with open(descriptor) as lines:
            for line in lines:
                self.done.append((name, int(line)))

    def feed(self, server):
        """Appends jobs until each worker has done one more."""
        before = len(self.done)

        def are_busy():
            with contextlib.closing(Client(server)) as client:
                jobs = range(self.sent, self.sent + 30)
                client.send("SUB _INBOX.feed 1\r\n" + "".join(pub("troupe.append.jobs", str(job), "_INBOX.feed")
                                                              for job in jobs))
                assert all("seq" in json.loads(client.read().body) for _ in jobs)
            self.sent = jobs.stop
            return {name for name, _ in self.done[before:]} == set(self.processes)
        until(are_busy)

    def finish(self, server):
        with contextlib.closing(Client(server)) as client:
            until(lambda: {client.api("CONSUMER.INFO.jobs.workers").get(key)
                           for key in ("num_pending", "num_ack_pending")} == {0})
        until(lambda: {job for _, job in self.done} == set(range(self.sent)))


def test_no_entry_is_lost_when_workers_and_nodes_crash(_):
    store = f"--store.url={scratch_file()}.db"
    owner = Node(store, seed=True, listens=False)
    first, second = Node(seed=owner), Node(seed=owner)
    for server in [jetstream_server(), first] if IS_FULL else [first]:
        workers = Workers(server, ack_wait_s=1)
        for name in ["c", "go", "npm"] * 3 if IS_FULL else ["go"]:
            workers.feed(server)
            workers.processes.pop(name).kill()
            workers.finish(server)
            workers.start(server, name)
    workers.feed(first)
    owner.crash()
    Node(store, seed=second, listens=False)
    until(lambda: "config" in Client(second).api("CONSUMER.INFO.jobs.workers"))
    workers.feed(second)
    first.crash()
    workers.feed(second)
    workers.finish(second)


def test_a_restart_of_the_workers_node_repeats_no_entry(_):
    owner = Node(f"--store.url={scratch_file()}.db", seed=True)
    edge = Node(seed=owner)
    workers = Workers(edge, ack_wait_s=600)
    workers.feed(owner)
    edge.process.terminate()
    workers.feed(owner)
    edge.process.wait(WAIT_S)
    workers.feed(owner)
    workers.finish(owner)
    equal(len(workers.done), workers.sent)


# By the reason of each error: what a client sends to get it.
CAUSES = {
    "unknown operation": "HELLO\r\n",
    "malformed": "PUB a b c d 0\r\n\r\n",
    "line too long": pub("x" * 5000),
    "payload too large": "PUB a 2000000\r\n",
    "bad headers": pub("a", headers=block("A: " + "x" * 9000)),
    "invalid subscription": "SUB a..b 9\r\n",
    "unsupported subscription": "SUB a*.* 9\r\n",
    "invalid publish": connect(pedantic=True) + pub("a.*"),
    "subject too long": pub("x" * 3000),
    "publish denied": pub("troupe.a"),
    "reply subject denied": pub("a", "", "troupe.a"),
    "subscription denied": "SUB troupe.a 9\r\n",
    "type denied": connect(troupe_types=True) + pub("a", headers=block("Troupe-Type: troupe.call")),
    "bad typed message": connect(troupe_types=True) + pub("a", headers=block("Troupe-Type: no.such")),
}
# The other errors take long to cause, so the relay says the node's words, and closes.
WORDS = {
    "not authorized": "-ERR 'Authorization Violation'\r\n",
    "no connect": "-ERR 'Authentication Timeout'\r\n",
    "stale": "-ERR 'Stale Connection'\r\n",
    "too many subscriptions": "-ERR 'Permissions Violation for Subscription to \"a\": too many subscriptions'\r\n",
    **dict.fromkeys(["slow consumer", "overload", "node not up"], ""),
}


class Relay:
    """Stands between a client and `server`, so that a test can speak for either."""

    def __init__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]
        self.server, self.pairs = None, []
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            self.pairs.append((self.listener.accept()[0], socket.create_connection(("127.0.0.1", self.server.port))))
            for pair in self.pairs[-1], self.pairs[-1][::-1]:
                pair[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self.copy, args=pair, daemon=True).start()

    def copy(self, source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
        self.close_output(target)

    @staticmethod
    def close_output(target):
        with contextlib.suppress(OSError):  # The other side may have closed the connection already.
            target.shutdown(socket.SHUT_WR)

    def survives(self, client, server, reason):
        self.server = server
        print(file=client.stdin, flush=True)
        equal(client.stdout.readline(), "ready\n")
        to_client, to_server = self.pairs[-1]
        if reason in CAUSES:
            to_server.sendall(CAUSES[reason].encode())
        else:
            to_client.sendall(WORDS[reason].encode())
            self.close_output(to_client)
        print(file=client.stdin, flush=True)
        return client.stdout.readline() == "open\n"


def test_no_error_ends_a_client_for_good_where_nats_server_does_not(_):
    node, reference, relay = Node(), NatsServer(), Relay()
    equal(set(re.findall(r'nats_errors_total{reason="(.*)"', node.get("metrics"))), {*CAUSES, *WORDS})
    for command in (c_client(), relay.address), (go_client(), relay.address), (*npm_script(), relay.address, "{}"):
        client = start([*command, "watch"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        for reason in CAUSES:
            assert relay.survives(client, node, reason) or not relay.survives(client, reference, reason), reason
        for reason in WORDS:  # A library always sends CONNECT.
            assert relay.survives(client, node, reason) or reason == "no connect", reason
    equal({reason: node.errors(reason) for reason in CAUSES}, dict.fromkeys(CAUSES, 3))


def actors_node():
    node = Node(program=ACTORS, seed=True, listens=False)
    until(lambda: subprocess.run(node.command("request", "c.echo", "x"), capture_output=True).returncode == 0)
    return [node]


run(globals(), actors_node)
