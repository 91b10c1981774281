# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Loopback proxies between the nodes of a test, and between them and PostgreSQL."""

import contextlib
import glob
import os
import socket
import threading

DATABASE = "database"
VALUE = b"value-"  # Only a batch with events carries this to the database.
SYNC = b"S\0\0\0\4"  # The last message of a batch.
READY = (b"Z\0\0\0\5I", b"Z\0\0\0\5E")  # The last message of its answer; the second, if it fails behind a pooler.
REFUSED = b"division by zero"


def owns_port(process, port):
    """Whether the process has the TCP socket with that local port."""
    sockets = set()
    for path in glob.glob(f"/proc/{process.pid}/fd/*"):
        with contextlib.suppress(OSError):
            sockets.add(os.readlink(path))
    for path in glob.glob("/proc/net/tcp*"):
        with open(path, encoding="ascii") as table:
            for row in map(str.split, table):
                if row[1].endswith(f":{port:04X}") and f"socket:[{row[9]}]" in sockets:
                    return True
    return False


class Network:
    """A cut holds data back and tells nobody. When it heals, the data arrives late, as with TCP's retransmissions."""

    def __init__(self, nodes):
        self.nodes = nodes
        self.listeners = []
        self.changed = threading.Condition()
        self.cuts = set()  # Each is the set of a connection's two ends: nodes, or DATABASE.
        self.answers_to_drop = 0  # Answers to commits with events. The connection closes instead.
        self.node_to_stall = None  # Its next request with `stall_mark` is cut off before the Sync.
        self.stall_mark = VALUE

    def close(self):
        self.heal()
        for listener in self.listeners:
            listener.shutdown(socket.SHUT_RDWR)
            listener.close()

    def cut(self, node, others):
        with self.changed:
            self.cuts |= {frozenset((node, other)) for other in others}

    def heal(self):
        with self.changed:
            self.cuts = set()
            self.changed.notify_all()

    def proxy(self, target, port, source=None):
        """Returns a port that leads to the target's. Without `source`, any node may connect."""
        listener = socket.create_server(("127.0.0.1", 0))
        self.listeners.append(listener)

        def accept():
            with contextlib.suppress(OSError):
                while True:
                    near, _ = listener.accept()
                    threading.Thread(target=self.serve, args=(near, source, target, port), daemon=True).start()

        threading.Thread(target=accept, daemon=True).start()
        return listener.getsockname()[1]

    def wait_for_path(self, ends):
        with self.changed:
            self.changed.wait_for(lambda: ends not in self.cuts)

    def serve(self, near, source, target, port):
        with near, contextlib.suppress(OSError):
            source = source or next((node for node in self.nodes
                                     if node.process and owns_port(node.process, near.getpeername()[1])), None)
            if source is None:
                return
            ends = frozenset((source, target))
            self.wait_for_path(ends)
            with socket.create_connection(("127.0.0.1", port)) as far:
                filters = self.database_filters(source) if target is DATABASE else (None, None)
                back = threading.Thread(target=self.pump, args=(far, near, ends, filters[1]), daemon=True)
                back.start()
                self.pump(near, far, ends, filters[0])
                back.join()

    def pump(self, source, sink, ends, split):
        """Forwards one direction. `split` yields the parts of the data that are to pass."""
        with contextlib.suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 18):
                for part in split(data) if split else (data,):
                    self.wait_for_path(ends)
                    sink.sendall(part)
        self.wait_for_path(ends)
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def database_filters(self, node):
        """Returns the `split` functions of one connection: for requests, and for answers."""
        answer = None  # The part that has arrived of the answer to a batch with events.

        def requests(data):
            nonlocal answer
            if VALUE in data and answer is None:  # An error can come before the last part of a large batch.
                answer = b""
            if self.stall_mark in data and data.endswith(SYNC) and self.node_to_stall is node:
                yield data[:-len(SYNC)]
                self.cut(node, [DATABASE])
                self.node_to_stall = None
                data = SYNC
            yield data

        def answers(data):
            nonlocal answer
            if answer is not None:
                answer += data
                if not answer.endswith(READY):
                    return
                data, answer = answer, None
                with self.changed:
                    if self.answers_to_drop > 0 and REFUSED not in data:
                        self.answers_to_drop -= 1
                        raise ConnectionAbortedError
            yield data

        return requests, answers
