#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""/ready, the service manager and `troupe ready` agree on whether a node is ready. /healthz speaks for one listener."""

import contextlib
import http.client
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO, Any

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import SLOWNESS, TOOL, Fleet, Node, free_ports, run, wait  # noqa: E402
from skips import Skip  # noqa: E402

PROGRAMS = Path(os.environ["TROUPE_BUILD_DIR"], "tests")
UPGRADE = {"Upgrade": "websocket", "Connection": "Upgrade", "Sec-WebSocket-Version": "13",
           "Sec-WebSocket-Key": "A" * 22 + "=="}


def get(port: int, path: str, **headers: str) -> tuple[int, str]:
    """The status is 0 if nobody listens."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=20 * SLOWNESS)) as connection:
        try:
            connection.request("GET", path, headers=headers)
            response = connection.getresponse()
        except ConnectionError:
            return 0, ""
        return response.status, response.read().decode().strip()


class Edge(Node):
    """Runs edge.c, and plays its service manager. The first node of a fleet runs the example `orders` instead."""

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self.monitor, self.hub, self.plain_hub = free_ports(3)
        self.options = {"monitor.address": f"127.0.0.1:{self.monitor}", "dispatchers.threads": 1,
                        "store.url": f"{self.folder}/{self.index}.db"}
        self.plain_address = f"127.0.0.1:{self.plain_hub}"
        self.seeds = self.seeds[:1]
        self.flag = Path(self.folder, "unready")
        self.manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.manager.bind(f"{self.folder}/notify{self.index}")
        self.manager.settimeout(20 * SLOWNESS)
        self.heard: list[str] = []

    def launch(self, flags: list[str], log: IO[bytes]) -> None:
        command = [PROGRAMS / "troupe-edge", *flags, "--", f"127.0.0.1:{self.hub}", self.plain_address,
                   self.flag] if self.index > 0 else [PROGRAMS / "troupe-orders", *flags]
        self.process = subprocess.Popen(command, env={**os.environ, "NOTIFY_SOCKET": self.manager.getsockname()},
                                        bufsize=0, stdin=subprocess.PIPE, stderr=log)

    def end_setup(self) -> None:
        self.process.stdin.write(b"x")

    def hear(self, start: str) -> None:
        for _ in range(40):
            self.heard.append(self.manager.recv(4096).decode())
            if self.heard[-1].startswith(start):
                return
        raise AssertionError(f"no {start} in {self.heard}")

    def tool(self, *words: str) -> tuple[int, str]:
        done = subprocess.run([TOOL, *words, "--socket", self.admin], capture_output=True, text=True, timeout=90)
        return done.returncode, done.stdout.strip()

    def await_obstacle(self, start: str) -> None:
        def all_agree() -> bool:
            status, reason = get(self.monitor, "/ready")
            return status == 503 and reason.startswith(start) and self.tool("ready") == (1, reason)
        wait(20, f"all say {start}", all_agree)

    def await_ready(self) -> None:
        assert self.tool("ready", "--wait", "60s") == (0, "ready")
        assert get(self.monitor, "/ready") == (200, "ready") and get(self.hub, "/healthz") == (200, "ok")
        self.hear("READY=1")


def a_joining_edge_is_unready_and_turns_clients_away() -> None:
    with Fleet(2, Edge) as fleet:
        seed, edge = fleet.nodes
        del edge.options["store.url"]
        assert edge.tool("ready")[0] == edge.tool("ready", "--wait", "1")[0] == 3
        edge.start().end_setup()
        edge.await_obstacle("joining: ")
        for hub in edge.hub, edge.plain_hub:
            wait(20, "the hub listens", lambda hub=hub: get(hub, "/", **UPGRADE)[0] == 503)
            assert get(hub, "/healthz") == (503, "this node is out of touch with its cluster")
        seed.start()
        edge.await_ready()
        seed.tool("leave")
        assert seed.process.wait(20 * SLOWNESS) == 0
        assert get(edge.hub, "/", **UPGRADE)[0] == 101  # A member takes clients also while nobody serves.


def is_refused(port: int) -> bool:
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) != 0


def listeners_refuse_clients_while_their_node_stays_without_its_cluster() -> None:
    with Fleet(2, Edge) as fleet:
        seed, edge = fleet.nodes
        del edge.options["store.url"]
        edge.options |= {"nats.address": "127.0.0.1:0", "dispatchers.threads": 8}
        edge.plain_address = f"unix:{edge.folder}/hub"
        edge.start().end_setup()
        edge.await_obstacle("joining: ")
        nats = int(re.search(r"nats.*127\.0\.0\.1:(\d+)", edge.log())[1])

        with socket.create_connection(("127.0.0.1", nats)) as tcp, socket.socket(socket.AF_UNIX) as local:
            local.connect(f"{edge.folder}/hub")
            for client in tcp, local:
                client.settimeout(20 * SLOWNESS)
                with contextlib.suppress(ConnectionResetError):
                    assert client.recv(1) == b""
        time.sleep(SLOWNESS)
        assert is_refused(nats), "one client closes the sockets of all dispatchers"
        wait(20, "a connect check fails", lambda: is_refused(edge.hub))

        seed.start()
        wait(60, "they listen again", lambda: not is_refused(nats) and not is_refused(edge.hub))
        edge.await_ready()
        with socket.create_connection(("127.0.0.1", nats), 20 * SLOWNESS) as tcp:
            assert tcp.recv(4) == b"INFO"


def an_own_name_that_leads_to_loopback_fails_the_check_and_the_start() -> None:
    with tempfile.NamedTemporaryFile("w") as hosts:
        hosts.write("127.0.0.1 localhost\r\n#10.0.0.1 alpha\n127.0.1.1\talpha.example Alpha # Debian\n10.0.0.2 beta\n")
        hosts.flush()

        def node(*words: str) -> tuple[int, bool]:
            done = subprocess.run(["unshare", "--mount", "--net", "--map-root-user", "sh", "-c",
                                   'mount --bind "$0" /etc/hosts && exec "$@"', hosts.name, *words],
                                  capture_output=True, text=True, timeout=60)
            return done.returncode, "127.0.1.1" in done.stderr

        if node("true")[0] != 0:
            raise Skip("no mount namespace")
        start = [TOOL, "node", "--security.insecure=true", "--admin.socket=none"]
        for bind in "alpha:7001", "10.0.0.1:7001":
            flags = [f"--node.bind={bind}", "--cluster.seeds=alpha:7001,beta:7001"]
            assert node(*start, *flags) == (1, True)
            assert node(*start, *flags, "--check") == (2, True)
        assert node(*start, "--node.bind=alpha:7002", "--cluster.seeds=alpha:7001", "--check") == (0, True)
        assert node(*start, "--node.bind=0.0.0.0:7001", "--node.advertise=alpha:7001",
                    "--cluster.seeds=alpha:7001,beta:7001", "--check") == (0, False)


def an_edge_is_unready_and_lets_clients_wait_until_its_setup_has_returned() -> None:
    with Fleet(2, Edge) as fleet, ThreadPoolExecutor() as pool:
        edge = fleet[1]
        edge.seeds = [edge.address]
        edge.start().await_obstacle("the program's setup has not returned")
        client = pool.submit(get, edge.plain_hub, "/", **UPGRADE)
        with contextlib.suppress(TimeoutError):
            client.result(0.3)
        was_waiting = not client.done()
        edge.end_setup()
        edge.await_ready()
        assert was_waiting and client.result()[0] == 101


def a_node_that_is_refused_its_store_is_up_but_not_ready() -> None:
    with Fleet(2, Edge) as fleet:
        seed, edge = fleet.nodes
        assert seed.start().tool("ready", "--wait", "60s")[0] == 0
        edge.start().end_setup()
        edge.await_obstacle("store: the database has lost commits, is corrupt, or is not this cluster's")
        assert edge.tool("ping", "--up")[0] == 0
        code, answer = edge.tool("ready", "--wait", "1", "--json")
        assert code == 4 and json.loads(answer)["ready"] is False
        edge.hear("STATUS=up, but store: the database")
        edge.hear("EXTEND_TIMEOUT_USEC=")
        assert "READY=1" not in edge.heard, edge.heard
        assert get(edge.hub, "/healthz") == (200, "ok") and get(edge.hub, "/", **UPGRADE)[0] == 101
        code, answer = edge.tool("resume", "store", "--timeout", "500")
        assert code == 1 and "still does not work:\nan older member" in answer
        assert seed.tool("resume", "store") == (0, "this node had not stopped; any member that had was told to go on")


def an_outage_of_the_database_and_a_failing_check_leave_an_edge_in_service() -> None:
    with Fleet(2, Edge) as fleet:
        edge = fleet[1]
        edge.seeds = [edge.address]
        edge.options["store.url"] = f"postgresql:///shop?host={edge.folder}"  # No server has its socket there.
        edge.flag.touch()
        edge.start().end_setup()
        edge.hear("READY=1")
        assert get(edge.hub, "/healthz") == (200, "ok")
        assert get(edge.monitor, "/ready") == (503, "file: the file exists")
        assert edge.tool("ready") == (1, "file: the file exists")
        edge.flag.unlink()
        assert edge.tool("ready") == (0, "ready")


CASES = [
    a_joining_edge_is_unready_and_turns_clients_away,
    listeners_refuse_clients_while_their_node_stays_without_its_cluster,
    an_own_name_that_leads_to_loopback_fails_the_check_and_the_start,
    an_edge_is_unready_and_lets_clients_wait_until_its_setup_has_returned,
    a_node_that_is_refused_its_store_is_up_but_not_ready,
    an_outage_of_the_database_and_a_failing_check_leave_an_edge_in_service,
]

if __name__ == "__main__":
    sys.exit(run(CASES))
