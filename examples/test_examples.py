#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Uses an example as its header comment says. The CMakeLists.txt of each example calls this script, for ctest:

    test_examples.py EXAMPLE [TROUPE] PROGRAM...

Every process must end with the exit code 0. CTest's PASS_REGULAR_EXPRESSION would ignore that code."""

import contextlib
import json
import re
import signal
import socket
import struct
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from typing import Any

ANY_PORT = "127.0.0.1:0"
DEADLINE_S = 50  # For a whole test, so no single wait needs a timeout.


def check(actual: object, expected: object) -> None:
    assert actual == expected, f"{actual!r} instead of {expected!r}"


def output(*command: str) -> str:
    return subprocess.check_output(command, text=True)


class Process:
    def __init__(self, popen: "subprocess.Popen[str]") -> None:
        assert popen.stdin and popen.stdout
        self.input, self.output = popen.stdin, popen.stdout

    def type(self, line: str) -> None:
        print(line, file=self.input, flush=True)

    def expect(self, *lines: str) -> None:
        for line in lines:
            check(self.output.readline(), line + "\n")


@contextlib.contextmanager
def running(*command: str, needs_signal: bool = False) -> Iterator[Process]:
    """At the end, the process gets SIGTERM if it needs that, or else the end of its input."""
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as popen:
        try:
            process = Process(popen)
            yield process
            if needs_signal:
                popen.terminate()
            else:
                process.input.close()
            assert popen.wait() == 0, f"{command[0]} has ended with {popen.returncode}"
        finally:
            popen.kill()


class Server:
    """A program on troupe_main, or `troupe node`."""

    def __init__(self, troupe: str, admin_socket: str, process: Process) -> None:
        self.troupe, self.admin_socket, self.process = troupe, admin_socket, process

    def tool(self, *words: str) -> str:
        return output(self.troupe, *words, "--socket", self.admin_socket, "--timeout", "30s")

    def address(self) -> str:
        return str(json.loads(self.tool("info", "--json"))["address"])

    def listener(self) -> tuple[str, int]:
        host, port = json.loads(self.tool("stats", "--json"))["listeners"][0]["address"].split(":")
        return host, int(port)


@contextlib.contextmanager
def serving(troupe: str, *command: str) -> Iterator[Server]:
    with tempfile.TemporaryDirectory() as folder:
        flags = f"--node.bind={ANY_PORT}", f"--admin.socket={folder}/admin", "--log.level=warn"
        with running(*command, *flags, needs_signal=True) as process:
            server = Server(troupe, f"{folder}/admin", process)
            server.tool("ready", "--wait", "30s")
            yield server


class Page:
    """Talks to a hub as a page does (spec/hub.md), with as little of WebSocket as short texts need."""

    def __init__(self, server: Server, token: str = "") -> None:
        with socket.create_connection(server.listener()) as connection:
            self.stream = connection.makefile("rwb")
        self.broadcasts: list[str] = []
        target = f"/hub?token={token}" if token else "/hub"
        self.write(f"GET {target} HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                   f"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: {'A' * 22}==\r\n\r\n".encode())
        check(self.stream.readline().split()[1], b"101")
        while self.stream.readline().strip():
            pass

    def close(self) -> None:
        self.stream.close()

    def write(self, data: bytes) -> None:
        self.stream.write(data)
        self.stream.flush()

    def receive(self) -> Any:
        kind, size = self.stream.read(2)
        check(kind, 0x81)  # A whole text.
        if size == 126:
            size, = struct.unpack(">H", self.stream.read(2))
        return json.loads(self.stream.read(size))

    def call(self, action: str, data: object, error: str | None = None) -> None:
        body = json.dumps({"id": "1", "action": action, "data": data}).encode()
        assert len(body) < 126
        self.write(bytes([0x81, 0x80 | len(body), 0, 0, 0, 0]) + body)  # A mask of zeros changes nothing.
        while (answer := self.receive())["id"] == "@":
            self.broadcasts.append(json.dumps(answer))
        check(answer.get("error"), error)

    def hear(self, words: str) -> None:
        while not any(words in broadcast for broadcast in self.broadcasts):
            self.broadcasts.append(json.dumps(self.receive()))


def hello(program: str) -> None:
    check(output(program), "Hello, moon! You are number 1.\nHello, world! You are number 2.\n")


def workers(program: str) -> None:
    check(output(program), "100 jobs done, 10 failures survived\n")


def cpp(program: str) -> None:
    check(output(program), "actor: one who acts\nthread is unknown\n")


def chat(troupe: str, program: str) -> None:
    with serving(troupe, troupe, "node") as server:
        seed = server.address()
        with running(program, seed, "ada") as ada, running(program, seed, "ben") as ben:
            for person in ada, ben:
                person.expect("You are in the room. Type, and end with Ctrl-D.")
            for speaker, name, words in (ada, "ada", "Good evening."), (ben, "ben", "Hi."), (ada, "ada", "Good night."):
                speaker.type(words)
                for person in ada, ben:
                    person.expect(f"<{name}> {words}")


def lobby(troupe: str, program: str) -> None:
    with tempfile.TemporaryDirectory() as folder, serving(troupe, troupe, "node", f"--store.url={folder}/db") as server:
        with running(program, server.address(), "ada") as ada:
            ada.expect("ada is online.")
            server.tool("pub", "--durable", "lobby.notice", "Double points")
            ada.expect("Notice: Double points")
            with running(program, server.address(), "ben.*") as ben:
                ada.expect("ben.* is online.")
                check(sorted(ben.output.readline() for _ in range(3)),
                      ["Notice: Double points\n", "ada is online.\n", "ben.* is online.\n"])
            ada.expect("ben.* has left.")


def rejoin(troupe: str, program: str) -> None:
    def await_publisher() -> str:
        """Returns the address of the other member, once its worker has published."""
        server.tool("sub", "who.serves", "--count", "1")
        members = json.loads(server.tool("members", "--json"))
        address, = {member["address"] for member in members if member["state"] != "down"} - {server.address()}
        return str(address)

    with serving(troupe, troupe, "node", "--cluster.name=rejoin") as server:
        with running(program, ANY_PORT, server.address()) as service:
            service.expect("Node 1 serves.")
            server.tool("down", await_publisher())
            service.expect("The others have given node 1 up.", "Node 2 serves.")
            server.tool("leave", "--node", await_publisher())
            service.expect("Node 2 was told to leave.")


def bank(troupe: str, program: str, customer: str) -> None:
    with serving(troupe, program) as server:
        for _ in range(2):  # The second customer does not get the session of the first.
            check(output(customer, server.address()), "sign in first\n3000 left\n4000 missing\n")


def quotes(troupe: str, program: str, screen: str) -> None:
    with serving(troupe, program) as server:
        paces: list[list[str]] = [[], ["slow"]]
        for pace in paces:
            before, live = output(screen, server.address(), *pace).split("That is every share.\n")
            check({line.split()[0] for line in before.splitlines()}, {"quotes.JAM", "quotes.OIL", "quotes.TEA"})
            assert "quotes.JAM 4200 at tick 0\n" in before, before
            for share in "TEA", "OIL":
                ticks = [int(tick) for tick in re.findall(rf"{share} \d+ at tick (\d+)", before + live)]
                assert ticks == sorted(ticks) and share in live, before + live


def ticker(troupe: str, program: str, watcher: str) -> None:
    with serving(troupe, program) as server:
        lines = output(watcher, server.address()).splitlines()
        check((lines[0], len(lines)), ("TRP 10001", 5))
        server.process.expect("nobody listens to TRP any more")


def protocol(troupe: str, program: str) -> None:
    frames = [{"type": "say", "text": "too early"}, {"type": "login", "name": "ada"},
              {"type": "say", "text": "hello"}, {"type": "say", "text": "good-bye"}]
    with serving(troupe, program, f"--protocol.listen={ANY_PORT}") as server:
        with socket.create_connection(server.listener()) as client:
            client.sendall("".join(json.dumps(frame) + "\n" for frame in frames).encode())
            client.shutdown(socket.SHUT_WR)  # The session answers what came before, and ends.
            check([json.loads(line)["type"] for line in client.makefile()], ["error", "welcome", "heard", "heard"])
        server.process.expect("ada said 2 things")


def telemetry(troupe: str, program: str) -> None:
    with serving(troupe, program, f"--telemetry.listen={ANY_PORT}") as server, contextlib.ExitStack() as stack:
        devices = [stack.enter_context(socket.socket(type=socket.SOCK_DGRAM)) for _ in range(3)]
        address = server.listener()
        readings = [f"temperature {18 + number % 50 / 10}" for number in range(300)] + ["humidity 64"]
        for number, reading in enumerate(readings):
            device = devices[number % len(devices)]
            device.sendto(reading.encode(), address)
            check(device.recv(32), b"ok")
        totals = server.tool("ask", "/user/collector", "totals")
        assert re.search(r"temperature +300 readings, 18 to 22\.9,.*\nhumidity +1 readings", totals), totals


def hubclient(troupe: str, hub: str, program: str) -> None:
    with serving(troupe, hub, f"--talk.listen={ANY_PORT}") as server:
        host, port = server.listener()
        check(output(program, f"ws://{host}:{port}/"), "1 bob: hello\n2 bob: are you there?\n")


def webchat(troupe: str, program: str) -> None:
    command = program, f"--webchat.listen={ANY_PORT}"
    with (tempfile.TemporaryDirectory() as folder, serving(troupe, *command, f"--store.url={folder}/chat.db") as one,
          serving(troupe, *command, f"--cluster.seeds={one.address()}") as two):
        with contextlib.closing(Page(one, "ada")) as ada:
            ada.call("@join", {"group": "lobby"})
            ada.call("chat:follow", {"room": "lobby"})
            ada.call("chat:say", {"room": "attic", "text": "Hello?"}, "chat:error:no-such-room")
            ada.call("chat:say", {"room": "lobby", "text": 7}, "troupe:error:invalid-request")
            ada.call("chat:say", {"room": "lobby", "text": " \t"}, "chat:error:blank")
            ada.call("chat:say", {"room": "lobby", "text": "Good evening."})
            ada.hear("Good evening.")
            with contextlib.closing(Page(two, "ben")) as ben:
                ben.call("@join", {"group": "lobby"})
                ben.call("chat:follow", {"room": "lobby"})
                ben.hear("Good evening.")  # From the store.
                ada.hear("ben")  # That he is there.


def dashboard(troupe: str, program: str) -> None:
    """The input stays open, so the signal finds the thread waiting for a line."""
    with serving(troupe, program, f"--dashboard.listen={ANY_PORT}") as server:
        with contextlib.closing(Page(server)) as early:
            early.call("@join", {"group": "stress", "last": 1})
            server.process.type("pubsub oneway, shape node (1 node), by handle, placement default")
            server.process.type("5 10 4000 20000 2000000 1900000 2100000 10.00 8 8 10.4 40.4 52.8 - 9.3 0")
            early.hear('"clients": 5')
        with contextlib.closing(Page(server)) as late:
            late.call("@join", {"group": "stress", "last": 1})
            late.hear('"clients": 5')


def time_out(*_: object) -> None:
    """Unlike a kill by ctest, an exception shows the line that waits, and ends the test's processes."""
    raise TimeoutError(f"the test has taken {DEADLINE_S} s")


TESTS: list[Callable[..., None]] = [hello, workers, cpp, chat, lobby, rejoin, bank, quotes, ticker, protocol,
                                    telemetry, hubclient, webchat, dashboard]

if __name__ == "__main__":
    signal.signal(signal.SIGALRM, time_out)
    signal.alarm(DEADLINE_S)
    {test.__name__: test for test in TESTS}[sys.argv[1]](*sys.argv[2:])
