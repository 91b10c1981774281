#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Links over distance, through filters and with few descriptors, and what they log."""

import contextlib
import os
import queue
import signal
import socket
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import TOOL, Fleet, Puppets, are_whole, free_port, hexed, run, wait  # noqa: E402

ORDINARY_WELCOME = b"TRP\x01\x02\x01"


class Line:
    """Stands before a node. It delays all bytes, and swallows a connection from the bytes in `blocked` on."""

    def __init__(self, node, delay=0.0):
        self.target = ("127.0.0.1", free_port())
        self.delay = delay
        self.blocked = None
        self.listener = socket.create_server(("127.0.0.1", node.port), backlog=64)
        node.bind = f"127.0.0.1:{self.target[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.listener.close()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.connect, args=self.listener.accept()[:1], daemon=True).start()

    def connect(self, near):
        time.sleep(2 * self.delay)  # TCP's own handshake.
        try:
            far = socket.create_connection(self.target)
        except OSError:
            near.close()
            return
        for source, target in ((near, far), (far, near)):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            waiting = queue.SimpleQueue()
            threading.Thread(target=self.read, args=(source, waiting), daemon=True).start()
            threading.Thread(target=self.write, args=(target, waiting), daemon=True).start()

    def read(self, source, waiting):
        is_swallowed = False
        with contextlib.suppress(OSError):
            for data in iter(lambda: source.recv(1 << 16), b""):
                is_swallowed = is_swallowed or (self.blocked is not None and self.blocked in data)
                if not is_swallowed:
                    waiting.put((time.monotonic() + self.delay, data))
        waiting.put(None)

    @staticmethod
    def write(target, waiting):
        with contextlib.suppress(OSError):
            for due, data in iter(waiting.get, None):
                time.sleep(max(0.0, due - time.monotonic()))
                target.sendall(data)
            target.shutdown(socket.SHUT_RDWR)


def link_warnings(node):
    return [line for line in node.log().splitlines() if " warn link " in line or " error link " in line]


def subscribe(node):
    node.ask("spawn listener")
    node.ask(f"subscribe listener {hexed('news')} cluster tag=1")
    node.wait_event(event="ack", puppet="listener", tag=1, error="TROUPE_OK")


def publish(node):
    node.ask("spawn sender")
    node.ask(f"publish sender {hexed('news')} 100")
    node.wait_event(event="sent", puppet="sender", error="TROUPE_OK")


def nodes_with_keys_join_over_a_round_trip_of_500_ms():
    with Fleet(2, Puppets) as fleet, Line(fleet[0], 0.25), Line(fleet[1], 0.25):
        keys = []
        for node in fleet.nodes:
            path = f"{fleet.folder}/key{node.index}"
            subprocess.run([TOOL, "keygen", "--out", path], check=True, capture_output=True)
            with open(f"{path}.pub", encoding="ascii") as file:
                keys.append(file.read())
            node.seeds = [fleet[0].address]
            node.options = {"security.secret_key_file": path, "security.allowed_keys_file": f"{fleet.folder}/allowed"}
        with open(f"{fleet.folder}/allowed", "w", encoding="ascii") as file:
            file.writelines(keys)
        fleet.start()
        wait(40, "two members", lambda: are_whole(fleet.nodes))
        subscribe(fleet[0])
        publish(fleet[1])
        wait(15, "all messages", lambda: fleet[0].counts("listener")["received"] == 100)
        # The default probes are shorter than the round trip, so a member is suspected now and then, and refutes it.
        assert not any(word in node.log() for node in fleet.nodes for word in ("link.lost", "EAUTH", "unreachable"))


def a_blocked_data_lane_gives_one_stable_state_and_loses_nothing():
    with Fleet(2, Puppets) as fleet, Line(fleet[0]) as line:
        line.blocked = ORDINARY_WELCOME
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        fleet.start()
        wait(15, "two members", lambda: are_whole(fleet.nodes))
        members = fleet[0].members()
        subscribe(fleet[0])
        publish(fleet[1])
        wait(20, "the silence is noticed", lambda: "ordinary lane" in fleet[1].log())
        wait(30, "the lane is reported as blocked", lambda: "link.stalled" in fleet[1].log())
        line.blocked = None
        wait(30, "all messages", lambda: fleet[0].counts("listener")["received"] == 100)
        wait(20, "the lane has resumed", lambda: "link.resumed" in fleet[1].log())
        assert len(link_warnings(fleet[1])) == 2 and not link_warnings(fleet[0]), "more than one warning of each kind"
        assert fleet[0].members() == members and "event=unreachable" not in fleet[0].log() + fleet[1].log()


def a_healthy_start_and_an_orderly_leave_log_no_warning_of_the_link():
    with Fleet(4) as fleet:
        for node in fleet.nodes[1:]:
            node.start()
        wait(10, "they miss the first seed", lambda: all(node.info() for node in fleet.nodes[1:]))
        fleet[0].start()
        wait(15, "four members", lambda: are_whole(fleet.nodes))
        for count in (3, 2, 1, 0):
            fleet[3 - count].signal(signal.SIGTERM)
            fleet[3 - count].process.wait(30)
            wait(10, "it has left", lambda: are_whole(fleet.nodes[4 - count:]))
        assert not [line for node in fleet.nodes for line in link_warnings(node)]


def a_refusal_that_repeats_is_logged_a_few_times():
    with Fleet(2) as fleet:
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        fleet[0].options = {"log.levels": "link=debug"}
        fleet[1].options = {"cluster.name": "other", "node.exit_when_refused": "false"}
        fleet.start()
        wait(20, "many refusals", lambda: fleet[0].log().count("link.refused") >= 10)
        assert [len(link_warnings(node)) for node in fleet.nodes] == [3, 3]
        assert fleet[1].log().count("node.refused") <= 3


def a_shortage_of_descriptors_is_named():
    with Fleet(2) as fleet:
        fleet[1].seeds = [fleet[0].address] + [f"127.0.0.{host}:{fleet[1].port}" for host in range(2, 40)]
        fleet[1].prefix = ["prlimit", "--nofile=64:64"]
        fleet[1].start()
        wait(10, "a warning", lambda: any("file descriptors" in line for line in link_warnings(fleet[1])))


CASES = [
    nodes_with_keys_join_over_a_round_trip_of_500_ms,
    a_blocked_data_lane_gives_one_stable_state_and_loses_nothing,
    a_healthy_start_and_an_orderly_leave_log_no_warning_of_the_link,
    a_refusal_that_repeats_is_logged_a_few_times,
    a_shortage_of_descriptors_is_named,
]


sys.exit(run(CASES))
