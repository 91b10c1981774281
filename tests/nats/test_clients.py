# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Debian's C and Go clients and npm's client, against C actors on a node that has no listener."""

import filecmp
import functools
import json
import os
import shutil
import subprocess

from harness import ACTORS, HERE, PROGRAMS, WAIT_S, Client, Node, certificate, equal, run, skips, start, until

CERTIFICATE, KEY = certificate()
TLS = {"certificate_file": CERTIFICATE, "key_file": KEY}
EXAMPLE = os.path.join(HERE, "..", "..", "examples", "nats")


def c_client():
    if not os.path.exists(program := os.path.join(PROGRAMS, "troupe-nats-client")):
        raise skips.Skip("libnats is not installed")
    return program


@functools.cache
def go_client():
    if not os.path.exists("/usr/share/gocode/src/github.com/nats-io/nats.go"):
        raise skips.Skip("the Go client is not installed")
    program = os.path.join(PROGRAMS, "troupe-nats-client-go")
    subprocess.run([skips.need("go"), "build", "-o", program, os.path.join(HERE, "programs", "client.go")], check=True,
                   env=os.environ | {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "GOCACHE": program + ".d"})
    return program


@functools.cache
def npm_script(name="client.js"):
    folder = os.path.join(PROGRAMS, "nats-npm")
    lock, installed = os.path.join(EXAMPLE, "package-lock.json"), os.path.join(folder, "installed.json")
    shutil.copytree(EXAMPLE, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("node_modules"))
    shutil.copy(os.path.join(HERE, "programs", "client.js"), folder)
    if not os.path.exists(installed) or not filecmp.cmp(lock, installed):
        subprocess.run([skips.need("npm"), "ci", "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error"],
                       cwd=folder, check=True)
        shutil.copy(lock, installed)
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


def actors_node():
    node = Node(program=ACTORS, seed=True, listens=False)
    until(lambda: subprocess.run(node.command("request", "c.echo", "x"), capture_output=True).returncode == 0)
    return [node]


run(globals(), actors_node)
