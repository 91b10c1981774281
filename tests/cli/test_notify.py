#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""What `troupe node` and troupe_main tell a service manager. The test plays the manager, with a real socket."""

import contextlib
import os
import re
import select
import signal
import socket
import subprocess
import sys

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import SLOWNESS, TOOL, Fleet, Node, run, wait  # noqa: E402

BLOCKER = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-blocker")
TIMEOUT_US = 80000
QUIET_SECONDS = 2 * TIMEOUT_US / 1e6  # Eight probes.
STUCK = "STATUS=up, but a dispatcher does not answer"


class Service(Node):
    """A node, and the socket of its manager."""

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.seeds = []
        self.command = [TOOL, "node"]
        self.variables = {"WATCHDOG_USEC": str(TIMEOUT_US)}
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.settimeout(20 * SLOWNESS)
        self.heard = []

    def listen(self, name=None):
        name = self.variables["NOTIFY_SOCKET"] = name or f"{self.folder}/notify{self.index}"
        self.socket.bind(name.replace("@", "\0"))
        return self

    def launch(self, flags, log):
        inherited = {key: value for key, value in os.environ.items() if not key.startswith(("NOTIFY_", "WATCHDOG_"))}
        self.process = subprocess.Popen([*self.command, *flags], env={**inherited, **self.variables}, bufsize=0,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)

    def hear(self, line, times=1):
        """Reads datagrams until the line has come so often."""
        wanted = self.heard.count(line) + times
        for _ in range(1000):
            self.heard += self.socket.recv(4096).decode().split("\n")
            if self.heard.count(line) == wanted:
                return
        raise AssertionError(f"no {line} in {set(self.heard)}")

    def is_silent(self):
        return not select.select([self.socket], [], [], QUIET_SECONDS)[0]

    def tool(self, *words):
        subprocess.run([TOOL, *words, "--socket", self.admin], check=True, stdout=subprocess.DEVNULL, timeout=60)

    def block(self, group):
        """The command's own answer may wait for the blocked dispatcher."""
        with subprocess.Popen([TOOL, "tell", f"/user/{group}", "block", "--socket", self.admin],
                              stdout=subprocess.DEVNULL) as tell:
            assert select.select([self.process.stdout], [], [], 20 * SLOWNESS)[0]
            assert self.process.stdout.readline() == b"blocked\n"
            tell.kill()

    def stop(self):
        self.signal(signal.SIGTERM)
        assert self.process.wait(20 * SLOWNESS) == 0


def a_node_reports_to_a_path_and_to_an_abstract_name():
    for name in (None, f"@troupe-notify-{os.getpid()}"):
        with Fleet(1, Service) as fleet:
            node = fleet[0].listen(name).start()
            node.hear("READY=1")
            assert "STATUS=up" in node.heard and node.info()["state"] == "up"
            node.signal(signal.SIGHUP)
            node.hear("WATCHDOG=1", 3)
            node.signal(signal.SIGTERM)
            node.hear("STOPPING=1")
            assert node.process.wait(20 * SLOWNESS) == 0
            assert node.heard.count("READY=1") == 1 and node.heard[-1] == "STATUS=stopping", node.heard


def a_node_is_ready_once_it_has_joined_and_is_not_stopping_when_it_rejoins():
    with Fleet(2, Service) as fleet:
        seed, node = fleet.nodes
        node.seeds = [seed.address]
        node.listen().start().hear("WATCHDOG=1", 3)
        assert "STATUS=joining" in node.heard and "READY=1" not in node.heard, node.heard
        seed.start()
        node.hear("READY=1")
        seed.tool("down", node.address)
        node.hear("STATUS=down")
        node.hear("STATUS=up")
        node.hear("WATCHDOG=1", 2)
        assert "STOPPING=1" not in node.heard, node.heard
        node.tool("leave")
        node.hear("STOPPING=1")


def only_a_stuck_dispatcher_of_the_default_group_starves_the_watchdog():
    with Fleet(1, Service, **{"dispatchers.threads": 2, "dispatchers.groups": "blocking=1"}) as fleet:
        node = fleet[0]
        node.command = [BLOCKER]
        node.listen().start().hear("READY=1")
        node.block("blocking")
        while select.select([node.socket], [], [], 0)[0]:
            node.socket.recv(4096)  # These may be from before.
        node.hear("WATCHDOG=1", 3)
        node.process.stdin.write(b"x")
        node.block("default")
        # On a busy machine, an earlier probe may have been late too.
        wait(20, "silence after the status", lambda: node.hear(STUCK) or node.is_silent())
        node.process.stdin.write(b"x")
        node.hear("WATCHDOG=1")
        node.hear("STATUS=up")
        node.stop()


@contextlib.contextmanager
def blocker(variables=(), **options):
    with Fleet(1, Service, **{"dispatchers.groups": "blocking=1"}, **options) as fleet:
        node = fleet[0]
        node.command = [BLOCKER]
        node.variables.update(variables)
        node.listen().start().hear("READY=1")
        yield node


def a_stop_that_has_given_up_ends_the_process_although_a_callback_is_blocked():
    with blocker(**{"node.stop_timeout_ms": 1000}) as node:
        node.block("blocking")
        node.signal(signal.SIGTERM)
        node.hear("STOPPING=1")
        assert node.process.wait(60 * SLOWNESS) == 4 and "node.stop_given_up" in node.log()


def a_signal_ends_a_setup_that_waits():
    with Fleet(2, Service, **{"node.stop_timeout_ms": 1000}) as fleet:
        seed, node = fleet.nodes
        seed.seeds = node.seeds = [seed.address]
        for program, code in (node, 0), (seed, 4):  # The first waits for its seed, and the second for a byte.
            program.command = [BLOCKER]
            program.variables["BLOCKER_IN_SETUP"] = "1"
            assert program.listen().start().process.stdout.readline() == b"setup\n"
            if program is seed:
                wait(20, "the seed is up", lambda: "node.up" in seed.log() or "state=up" in seed.log())
            program.signal(signal.SIGTERM)
            assert program.process.wait(20 * SLOWNESS) == code, program.log()


def stop_until_cut_short(node):
    """Releases the program's callbacks only when the stop has given up on its actors. Returns the exit code."""
    node.socket.setblocking(False)
    node.signal(signal.SIGTERM)

    def is_cut_short():
        with contextlib.suppress(BlockingIOError):
            while True:
                node.heard += node.socket.recv(4096).decode().split("\n")
        return "step=users" in node.log()

    wait(60, "the stop is cut short", is_cut_short)
    node.process.stdin.close()
    return node.process.wait(60 * SLOWNESS)


def a_server_whose_stop_has_lost_mail_exits_with_4():
    with blocker(**{"node.stop_timeout_ms": 1000}) as node:
        node.block("blocking")
        node.tool("tell", "/user/blocking", "never read")
        assert stop_until_cut_short(node) == 4


def a_stop_that_gives_up_on_a_stop_callback_exits_with_4():
    with blocker({"BLOCKER_AT_STOP": "1"}, **{"node.stop_timeout_ms": 1000}) as node:
        assert stop_until_cut_short(node) == 4


def a_guest_that_meets_another_cluster_after_an_outage_exits_with_5():
    with Fleet(2, Service, **{"dispatchers.groups": "blocking=1"}) as fleet:
        server, guest = fleet.nodes
        guest.command, guest.seeds = [BLOCKER], [server.address]
        guest.options = {**guest.options, "cluster.guest": "true"}
        server.start()
        guest.listen().start().hear("READY=1")
        server.stop()
        server.options = {"cluster.name": "another"}
        server.start()
        assert guest.process.wait(60 * SLOWNESS) == 5 and "node.away" in guest.log()


def a_setup_that_waits_for_a_cluster_that_refuses_it_exits_with_5():
    with Fleet(2, Service) as fleet:
        server, guest = fleet.nodes
        server.options = {"cluster.name": "another"}
        server.start()
        guest.command, guest.seeds = [BLOCKER], [server.address]
        guest.options = {**guest.options, "cluster.guest": "true"}
        guest.variables["BLOCKER_IN_SETUP"] = "1"
        assert guest.start().process.wait(60 * SLOWNESS) == 5, guest.log()
        assert "the cluster refused this node" in guest.log()


def the_jobs_that_an_outside_client_has_left_fail_no_later_leave():
    with Fleet(1, Service, **{"nats.address": "127.0.0.1:0"}) as fleet:
        node = fleet[0].start()
        node.tool("ready", "--wait=60s")

        def publish(topic):
            subprocess.run([TOOL, "replay", "--socket", node.admin], check=True, stdout=subprocess.DEVNULL, timeout=60,
                           input=b'{"topic":"%s","body":"job"}\n' % topic * 20)

        with subprocess.Popen([TOOL, "sub", "jobs", "--group=workers", "--count=1", "--socket", node.admin],
                              stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as command:
            assert command.stderr.readline() == b"subscribed\n"
            command.send_signal(signal.SIGSTOP)
            publish(b"jobs")
            command.send_signal(signal.SIGCONT)

        port = int(re.search(r"nats.*127\.0\.0\.1:(\d+)", node.log())[1])
        with socket.create_connection(("127.0.0.1", port), 60) as client, client.makefile("rb") as lines:
            client.sendall(b'CONNECT {"verbose":false}\r\nSUB tasks workers 1\r\nUNSUB 1 1\r\nPING\r\n')
            assert b"PONG\r\n" in iter(lines.readline, b"")
            client.sendall(b"PUB tasks 0\r\n\r\n" * 20)
            assert lines.readline().startswith(b"MSG tasks")

        node.tool("leave")
        assert node.process.wait(60 * SLOWNESS) == 0 and "node.jobs_lost" in node.log(), node.log()


def the_watchdog_of_another_process_is_not_fed():
    with Fleet(1, Service) as fleet:
        node = fleet[0]
        node.variables["WATCHDOG_PID"] = str(os.getpid())
        node.listen().start().hear("READY=1")
        assert node.is_silent() and "WATCHDOG=1" not in node.heard


def readiness_is_repeated_if_the_managers_queue_was_full():
    with Fleet(1, Service) as fleet, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as other:
        node = fleet[0].listen()
        del node.variables["WATCHDOG_USEC"]
        with contextlib.suppress(BlockingIOError):
            while True:
                other.sendto(b"FILLER=1", socket.MSG_DONTWAIT, node.variables["NOTIFY_SOCKET"])
        node.start().tool("ping", "--up")
        node.hear("READY=1")


def wrong_variables_are_logged_and_stop_nothing():
    for name, value in (("NOTIFY_SOCKET", "relative"), ("NOTIFY_SOCKET", "/" + "x" * 200), ("WATCHDOG_USEC", "soon")):
        with Fleet(1, Service) as fleet:
            node = fleet[0].listen()
            node.variables[name] = value
            node.start().tool("ping", "--up")
            node.stop()
            assert "node.notify" in node.log() and name in node.log()


CASES = [
    a_node_reports_to_a_path_and_to_an_abstract_name,
    a_node_is_ready_once_it_has_joined_and_is_not_stopping_when_it_rejoins,
    only_a_stuck_dispatcher_of_the_default_group_starves_the_watchdog,
    a_stop_that_has_given_up_ends_the_process_although_a_callback_is_blocked,
    a_signal_ends_a_setup_that_waits,
    a_server_whose_stop_has_lost_mail_exits_with_4,
    a_stop_that_gives_up_on_a_stop_callback_exits_with_4,
    a_guest_that_meets_another_cluster_after_an_outage_exits_with_5,
    a_setup_that_waits_for_a_cluster_that_refuses_it_exits_with_5,
    the_jobs_that_an_outside_client_has_left_fail_no_later_leave,
    the_watchdog_of_another_process_is_not_fed,
    readiness_is_repeated_if_the_managers_queue_was_full,
    wrong_variables_are_logged_and_stop_nothing,
]

if __name__ == "__main__":
    sys.exit(run(CASES))
