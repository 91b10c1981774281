# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The backplane of examples/nats_backplane, between two processes and a real nats-server."""

import contextlib
import os
import queue
import signal
import socket
import subprocess
import sys
import threading

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, free_port, run  # noqa: E402
from gate import PATIENCE  # noqa: E402
from skips import Skip, need  # noqa: E402

WALL = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-wall")
GAP = '{"id":"@","action":"@gap"}'


def said(number):
    return f'{{"id":"@","action":"wall:said","data":{number}}}'


class Wall:
    def __init__(self, process):
        self.process = process
        self.lines = queue.Queue()
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        for line in self.process.stdout:
            self.lines.put(line.strip())

    def say(self, number):
        print(number, file=self.process.stdin, flush=True)

    def expect(self, *lines):
        """These come next, in any order; further gaps may come between them."""
        missing = set(lines)
        while missing:
            line = self.lines.get(timeout=PATIENCE)
            assert line in missing or line == GAP, f"{line} instead of {missing}"
            missing.discard(line)


class Scene(contextlib.ExitStack):
    """Two walls that were there before their server."""

    def start(self, *words, **pipes):
        process = subprocess.Popen(words, text=True, **pipes)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def open(self):
        if not os.path.exists(WALL):
            raise Skip("libnats is not installed")
        self.port = free_port()
        url = f"nats://127.0.0.1:{self.port}"
        self.walls = [Wall(self.start(WALL, url, stdin=subprocess.PIPE, stdout=subprocess.PIPE)) for _ in range(2)]
        self.expect("ready", "disconnected")
        self.start_server()

    def start_server(self):
        self.server = self.start(need("nats-server"), "-a", "127.0.0.1", "-p", str(self.port), stderr=subprocess.DEVNULL)
        self.expect("connected", GAP)

    def expect(self, *lines):
        for wall in self.walls:
            wall.expect(*lines)

    def talk(self, count):
        for wall in self.walls:
            for number in range(count):
                wall.say(number)
            for number in range(count):
                self.expect(said(number))

    def finish(self):
        for wall in self.walls:
            wall.process.stdin.close()
            assert wall.process.wait(PATIENCE) == 0


def broadcasts_of_nodes_and_foreigners_arrive_once_and_in_order():
    with Scene() as scene:
        scene.open()
        scene.talk(200)
        envelope = b'{"target":0,"action":"wall:said","data":7}'
        with socket.create_connection(("127.0.0.1", scene.port)) as foreigner:
            foreigner.sendall(b"CONNECT {}\r\nPUB wall %d\r\n%s\r\n" % (len(envelope), envelope))
            scene.expect(said(7))
        scene.finish()


def each_restart_is_a_gap_and_local_delivery_goes_on():
    with Scene() as scene:
        scene.open()
        for _ in range(10 if FULL else 2):
            scene.server.kill()
            scene.server.wait()
            scene.expect("disconnected")
            scene.walls[0].say(-1)
            scene.walls[0].expect(said(-1))
            scene.start_server()
            scene.talk(5)
        scene.finish()


def a_paused_server_is_noticed():
    with Scene() as scene:
        scene.open()
        scene.server.send_signal(signal.SIGSTOP)
        scene.expect("disconnected")
        scene.server.send_signal(signal.SIGCONT)
        scene.expect("connected", GAP)
        scene.talk(5)
        scene.finish()


sys.exit(run([broadcasts_of_nodes_and_foreigners_arrive_once_and_in_order,
              each_restart_is_a_gap_and_local_delivery_goes_on, a_paused_server_is_noticed]))
