#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Clients that mean harm, or that harm befalls, at a front door of its own process. In each case neighbours talk
to the server all the while and must be answered soon; what the server takes stays bounded at any moment, and what
it counts says what has happened."""

import contextlib
import os
import random
import selectors
import socket
import ssl
import struct
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, SLOWNESS, run, wait  # noqa: E402
from gate import PATIENCE, Gate, certificate, connect, echo, frame, reset, take  # noqa: E402
from neighbours import NEIGHBOURS, Neighbours  # noqa: E402
from netns import Network, why_not  # noqa: E402
from skips import Skip  # noqa: E402

CROWD = 1000 if FULL else 300
CHANCE = random.Random(1)
SCANS = 20000 if FULL else 2000
SCAN_ROUNDS = 20
FLOOD_SIZE = 16 * 1024
FLOOD_LEN = (1 << 30 if FULL else 1 << 27) // FLOOD_SIZE
FLOOD_EACH = 1024  # What a client must be sent at least so that the kernels can't hold it.
SEND_SIZE = 4 << 20
OUTPUT_SIZE = 32 << 20
MAILBOX_SIZE = 64 << 20  # What an actor's mailbox may hold, while its thread waits for a processor.
A_SESSION = 16 * 1024  # Bytes that a harmful client may cost at most, beside the kernel's.
A_SCAN = 128  # And one more of those that came and went before: less than the smallest thing made for it.
SLACK = int(8 * SLOWNESS) << 20  # What the allocator and the pools may have on top of that; sanitizers want more.
POOL_SLACK = 4 << 20  # What the node's own pools may, by their own count.
# ThreadSanitizer keeps a shadow of the memory that is in use, which is several times as large: what is resident says
# nothing there. The pools' own count does everywhere.
IS_MEASURED = "thread" not in os.environ.get("TROUPE_TEST_SANITIZER", "")

# What 99 of 100 answers to the neighbours took at most, as a multiple of that in the quiet before the attack. The
# quiet says how fast the machine is, but not who else comes to it: on two cores with a dozen other busy threads an
# answer, for which three threads in a row wait for their turn, takes 30 ms instead of 0.3, and 100 ms if the attack
# makes work. So less than HASTE_SECONDS is always good. A server that waits for an attacker takes longer.
DELAY_MAX = 10
HASTE_SECONDS = 0.25 * SLOWNESS


def check_resident(grown, most):
    assert grown < most or not IS_MEASURED, f"{grown >> 10} KiB more at its peak, not {most >> 10}"


# ---- clients -------------------------------------------------------------------------------------------


def arrivals(gate, count, crowd, **options):
    """Connects each only when the one before has spoken: deadlines run from then, however long a crowd takes."""
    for _ in range(count):
        crowd.append(connect(gate, **options))
        yield crowd[-1]


def all_end(connections, piece=None):
    """Waits until the server has ended each; meanwhile each sends a piece now and then."""
    left = set(connections)
    watch = selectors.DefaultSelector()
    for connection in left:
        connection.setblocking(False)
        watch.register(connection, selectors.EVENT_READ)
    deadline = time.monotonic() + PATIENCE
    while left:
        assert time.monotonic() < deadline, f"{len(left)} connections stand"
        for key, _ in watch.select(0.1):
            try:
                has_ended = key.fileobj.recv(4096) == b""
            except (ConnectionResetError, BrokenPipeError):
                has_ended = True
            except (BlockingIOError, ssl.SSLWantReadError):
                has_ended = False
            if has_ended:
                watch.unregister(key.fileobj)
                left.discard(key.fileobj)
        for connection in left if piece is not None else ():
            with contextlib.suppress(OSError):
                connection.send(piece)
    for connection in connections:
        connection.close()


@contextlib.contextmanager
def siege(count, size_each=A_SESSION, is_flood=False, **options):
    """A server with neighbours, who must not be delayed; afterwards nothing of `count` harmful clients may be left.
    A flood may wait in mailboxes, in memory that the pools keep and tell of."""
    with Gate(**options) as gate, Neighbours(gate) as neighbours:
        calm = neighbours.pace()
        before, memory, files = gate.stats(), gate.memory(), gate.files()
        yield gate
        besieged = neighbours.pace()
        assert besieged < max(calm * DELAY_MAX, HASTE_SECONDS), f"{besieged:.4f} s, not {calm:.4f}"
        wait(PATIENCE, f"all are gone: {gate.info()}", lambda: gate.info()["connections"] == NEIGHBOURS)
        wait(PATIENCE, "their descriptors are closed", lambda: gate.files() <= files)
        after = gate.stats()
        waited = after["pool_kept_bytes"] - before["pool_kept_bytes"] if is_flood else 0
        check_resident(gate.peak() - memory, waited + count * size_each + SLACK)
        grown = after["pool_bytes"] - before["pool_bytes"]
        assert grown < count * size_each + POOL_SLACK, f"{grown >> 10} KiB more in pools"


# ---- too slow ------------------------------------------------------------------------------------------


def a_crowd_that_drips_frames_is_sent_away():
    with siege(CROWD, frame_ms=2000) as gate:
        crowd = [connect(gate) for _ in range(CROWD)]
        for connection in crowd:
            connection.sendall(struct.pack(">I", 100000))
        all_end(crowd, b"x")
        assert gate.info()["frame too slow"] == CROWD


def a_crowd_that_drips_hellos_is_sent_away():
    with certificate() as paths, siege(CROWD, 128 * 1024, handshake_ms=2000, **paths) as gate:
        crowd = []
        for connection in arrivals(gate, CROWD, crowd, is_plain=True):
            connection.sendall(b"\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03")
        all_end(crowd, b"x")
        info = gate.info()
        assert (info["handshakes_failed"], info["opened"]) == (CROWD, NEIGHBOURS), info


def a_crowd_that_drips_frames_within_tls_is_sent_away():
    count = CROWD // 5
    with certificate() as paths, siege(count, 128 * 1024, frame_ms=2000, **paths) as gate:
        crowd = [connect(gate) for _ in range(count)]
        for connection in crowd:
            connection.sendall(struct.pack(">I", 100000))
        all_end(crowd, b"x")
        info = gate.info()
        assert info["opened"] == count + NEIGHBOURS, info


def greet():
    """A client's side of TLS without a socket: what has come to it, what leaves it, and itself."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    came, leaves = ssl.MemoryBIO(), ssl.MemoryBIO()
    return came, leaves, context.wrap_bio(came, leaves)


def a_crowd_that_stalls_after_its_hello_is_sent_away():
    """It was answered, with a certificate and all: that cost the server more than any other part of a handshake."""
    count = CROWD // 5
    with certificate() as paths, siege(count, 128 * 1024, handshake_ms=2000, **paths) as gate:
        crowd = []
        for connection in arrivals(gate, count, crowd, is_plain=True):
            _, leaves, session = greet()
            with contextlib.suppress(ssl.SSLWantReadError):
                session.do_handshake()
            connection.sendall(leaves.read())
        for connection in crowd:
            assert take(connection, 1) == b"\x16", "no hello came back"
        all_end(crowd)
        info = gate.info()
        assert (info["handshakes_failed"], info["opened"]) == (count, NEIGHBOURS), info


def seal(raw, body):
    """Shakes hands over a plain socket, and returns the record with a frame that is yet to be sent."""
    came, leaves, session = greet()
    while True:
        try:
            session.do_handshake()
            break
        except ssl.SSLWantReadError:
            raw.sendall(leaves.read())
            came.write(raw.recv(1 << 16))
    raw.sendall(leaves.read())
    session.write(frame(body))
    return leaves.read()


def a_crowd_that_drips_records_is_sent_away():
    """Nothing of a record can be read before its last byte is there."""
    count = CROWD // 5
    with certificate() as paths, siege(count, 128 * 1024, frame_ms=2000, **paths) as gate:
        crowd = []
        for i, connection in enumerate(arrivals(gate, count, crowd, is_plain=True)):
            record = seal(connection, b"x" * 5000)
            connection.sendall(record[:(1, 5, 100)[i % 3]])
        all_end(crowd[1::3] + crowd[2::3], b"x")
        all_end(crowd[::3])  # Half a head; an "x" would make it a bad one.
        info = gate.info()
        assert info["frame too slow"] == count, info


def a_crowd_that_says_nothing_is_sent_away():
    """But for the neighbours, who talk."""
    with siege(CROWD, idle_ms=2000) as gate:
        all_end([connect(gate) for _ in range(CROWD)])
        assert gate.info()["idle"] == CROWD


def frames_in_segments_of_one_byte_are_frames():
    with siege(1) as gate:
        connection = connect(gate)
        for i in range(50):
            body = bytes([i]) * i
            for byte in frame(body):
                connection.sendall(bytes([byte]))
            assert take(connection, 4 + i) == frame(body)
        connection.close()


# ---- broken off ----------------------------------------------------------------------------------------


def resets_in_the_middle_of_a_frame_leave_nothing():
    with siege(CROWD) as gate:
        for i in range(CROWD):
            connection = connect(gate)
            connection.sendall(frame(b"whole") + b"\x00\x00\x10\x00" + b"part" * (i % 50))
            take(connection, 9)
            reset(connection)
        wait(PATIENCE, "all are lost", lambda: gate.info()["lost"] == CROWD)


def resets_in_the_middle_of_a_handshake_leave_nothing():
    with certificate() as paths, siege(CROWD, 128 * 1024, **paths) as gate:
        for _ in range(CROWD):
            connection = connect(gate, is_plain=True)
            connection.sendall(b"\x16\x03\x01\x02\x00\x01")
            reset(connection)
        # The kernel does not tell of some that were reset before they were accepted.
        wait(PATIENCE, "none is left", lambda: gate.info()["connections"] == NEIGHBOURS)
        assert gate.info()["opened"] == NEIGHBOURS


def scan(gate):
    """Returns the bytes that the server has once they are gone."""
    for i in range(SCANS):
        connection = socket.create_connection(gate.address, PATIENCE)
        (reset if i % 2 else socket.socket.close)(connection)
    wait(PATIENCE, "all are gone", lambda: gate.info()["connections"] == NEIGHBOURS)
    return {"memory": gate.memory(), "pool": gate.stats()["pool_bytes"]}


def check_next_scans_take_nothing(gate):
    """Caches may grow with the largest crowd so far; what is lost at each scan is lost in every round."""
    before = scan(gate)
    for _ in range(SCAN_ROUNDS):
        after = scan(gate)
        grown = {what: after[what] - before[what] for what in after}
        if max(grown.values()) < SCANS * A_SCAN:
            return
        before = after
    raise AssertionError(f"each round takes more, the last one {grown}")


def scans_leave_nothing():
    for is_encrypted in (False, True):
        with contextlib.ExitStack() as stack:
            paths = stack.enter_context(certificate()) if is_encrypted else {}
            gate = stack.enter_context(siege(SCANS, 0, **paths))
            check_next_scans_take_nothing(gate)


def peers_that_vanish_are_noticed():
    """Their packets are dropped from one moment on: they are lost within stall_ms, whether something is sent to
    them or not."""
    reason = why_not()
    if reason is not None:
        raise Skip(f"no network namespaces: {reason}")
    holder = ("import socket, sys\n"
              "held = [socket.create_connection((sys.argv[1], int(sys.argv[2]))) for _ in range(100)]\n"
              "print('held', flush=True)\n"
              "sys.stdin.read()\n")
    with Network(2) as network:
        enter = [["ip", "netns", "exec", name] for name in network.names]
        for is_sent_to in (True, False):
            with Gate(network.host(0), enter[0], stall_ms=3000) as gate, subprocess.Popen(
                    [*enter[1], sys.executable, "-c", holder, gate.address[0], str(gate.address[1])],
                    stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as peers:
                assert peers.stdout.readline() == "held\n"
                wait(PATIENCE, "all are open", lambda: gate.info()["opened"] == 100)
                with network.cut(0, [1]):
                    if is_sent_to:
                        assert gate.order("flood 1000 1")["error"] == "TROUPE_OK"
                    wait(PATIENCE, "all are lost", lambda: gate.info()["lost"] == 100)
                    wait(PATIENCE, "all are gone", lambda: gate.info()["connections"] == 0)
                peers.stdin.close()


# ---- nonsense ------------------------------------------------------------------------------------------


def a_length_of_four_gigabytes_ends_the_session_and_takes_no_memory():
    with siege(CROWD) as gate:
        crowd = [connect(gate) for _ in range(CROWD)]
        for connection in crowd:
            connection.sendall(b"\xff\xff\xff\xff" + b"x" * 100)
        all_end(crowd)
        info = gate.info()
        assert sum(info[name] for name in info if "large" in name) == CROWD, info


def garbage_before_a_handshake_is_no_session():
    with certificate() as paths, siege(CROWD, 128 * 1024, **paths) as gate:
        crowd = [connect(gate, is_plain=True) for _ in range(CROWD)]
        for i, connection in enumerate(crowd):
            connection.sendall((b"GET / HTTP/1.1\r\n\r\n", b"\x80\x2e\x01\x00\x02", CHANCE.randbytes(300) + b"\xff" * 300,
                                frame(b"hello"))[i % 4])
            with contextlib.suppress(OSError):  # The server may have reset the connection already.
                connection.shutdown(socket.SHUT_WR)
        all_end(crowd)
        info = gate.info()
        assert (info["opened"], info["handshakes_failed"]) == (NEIGHBOURS, CROWD), info


def garbage_after_a_handshake_ends_the_session_alone():
    count = CROWD // 5
    with certificate() as paths, siege(count, 128 * 1024, **paths) as gate:
        raw = []
        for _ in range(count):
            connection = connect(gate)
            echo(connection, b"hello")
            raw.append(socket.socket(fileno=connection.detach()))
            raw[-1].sendall(CHANCE.randbytes(50) + b"\xff" * 100)
        all_end(raw)
        assert gate.info()["lost"] == count, gate.info()


def who_asks_for_another_handshake_gets_none():
    """OpenSSL's own client, with the older version, which could renegotiate."""
    with certificate() as paths, siege(1, 128 * 1024, **paths) as gate:
        client = subprocess.run(["openssl", "s_client", "-tls1_2", "-legacy_renegotiation", "-connect",
                                 f"127.0.0.1:{gate.address[1]}"], input=b"R\n", capture_output=True,
                                check=False, timeout=PATIENCE)
        assert b"RENEGOTIATING" in client.stdout + client.stderr, client
        assert b"no renegotiation" in client.stderr, client.stderr


# ---- too much ------------------------------------------------------------------------------------------


def without_descriptors_others_wait_and_the_neighbours_are_served():
    with Gate(files=64) as gate, Neighbours(gate) as neighbours:
        neighbours.look()
        crowd = [connect(gate) for _ in range(200)]
        wait(PATIENCE, "only the reserve of descriptors is left", lambda: gate.files() >= 48)
        neighbours.look()
        assert gate.files() <= 52, "clients have taken the reserve"
        for connection in crowd:
            connection.close()
        wait(PATIENCE, "all came and went", lambda: gate.info()["connections"] == NEIGHBOURS)
        late = connect(gate)
        echo(late, b"hello")
        late.close()


class Reader(threading.Thread):
    """Takes all frames that come; `frames` is how many."""

    def __init__(self, connection):
        super().__init__()
        self.connection = connection
        self.size = 0
        self.start()

    @property
    def frames(self):
        return self.size / (4 + FLOOD_SIZE)

    def run(self):
        with contextlib.suppress(OSError):
            while piece := self.connection.recv(1 << 20):
                self.size += len(piece)


def clients_that_read_slowly_or_never_delay_nobody_else():
    """Each is sent far more than the kernels hold for it."""
    count = 30
    with siege(count, is_flood=True, send_size=SEND_SIZE, output=OUTPUT_SIZE) as gate:
        crowd = [connect(gate) for _ in range(count)]
        for connection in crowd:
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        wait(PATIENCE, "all are there", lambda: gate.info()["opened"] == count + NEIGHBOURS)
        flood = threading.Thread(target=gate.order, args=("flood 2048 4096",))
        flood.start()
        while flood.is_alive():
            for connection in crowd[::2]:
                with contextlib.suppress(OSError):
                    connection.recv(1000, socket.MSG_DONTWAIT)
            time.sleep(0.01)
        wait(PATIENCE, "some are sent away", lambda: gate.info()["reads too slowly"] > 0)
        for connection in crowd:
            connection.close()


def a_client_that_stops_reading_costs_what_it_may_and_all_is_accounted_for():
    with Gate(send_size=SEND_SIZE) as gate:
        stopped, reader = connect(gate), Reader(connect(gate))
        wait(PATIENCE, "both are there", lambda: gate.info()["opened"] == 2)
        pool, memory = gate.stats()["pool_bytes"], gate.memory()
        gate.order(f"flood {FLOOD_SIZE} {FLOOD_LEN}")
        check_resident(gate.peak() - memory, 2 * (SEND_SIZE + MAILBOX_SIZE) + SLACK)
        wait(PATIENCE, "only what waits for the one that stopped is kept",
             lambda: gate.stats()["pool_bytes"] - pool < SEND_SIZE + POOL_SLACK)
        late = Reader(stopped)

        def arrived():
            return reader.frames + late.frames + gate.info()["sends_refused"]

        wait(PATIENCE, f"{arrived()} of {2 * FLOOD_LEN}", lambda: arrived() == 2 * FLOOD_LEN)
        assert reader.frames > late.frames, "the one that reads gets no more than the one that doesn't"
        assert gate.info()["sends_refused"] > 0
        for one in (reader, late):
            with contextlib.suppress(OSError):
                one.connection.shutdown(socket.SHUT_RDWR)
            one.join()
            one.connection.close()


def check_crowd_that_stops_reading(size_each, **options):
    with Gate(send_size=SEND_SIZE, output=OUTPUT_SIZE, **options) as gate:
        reader = Reader(connect(gate))
        crowd = [connect(gate) for _ in range(30)]
        wait(PATIENCE, "all are there", lambda: gate.info()["opened"] == 31)
        pool, memory, kept = gate.stats()["pool_bytes"], gate.memory(), gate.stats()["pool_kept_bytes"]
        gate.order(f"flood {FLOOD_SIZE} {FLOOD_EACH}")
        wait(PATIENCE, "some are sent away", lambda: gate.info()["reads too slowly"] > 0)
        # Not before the mailboxes are empty, which are no output.
        wait(PATIENCE, "no more waits than may",
             lambda: gate.stats()["pool_bytes"] - pool < OUTPUT_SIZE + POOL_SLACK)
        # What had waited in mailboxes is kept for messages to come, and told of.
        check_resident(gate.peak() - memory, gate.stats()["pool_kept_bytes"] - kept + 31 * size_each + SLACK)
        assert gate.info()["crowded"] >= gate.info()["reads too slowly"]
        assert reader.is_alive(), "the one that reads was sent away"
        for connection in crowd:
            connection.close()
        reader.connection.shutdown(socket.SHUT_RDWR)
        reader.join()
        reader.connection.close()
        wait(PATIENCE, "all have gone", lambda: gate.info()["connections"] == 0)


def a_crowd_that_stops_reading_costs_what_all_may_together():
    check_crowd_that_stops_reading(0)


def nor_does_it_cost_more_by_tls():
    with certificate() as paths:
        check_crowd_that_stops_reading(128 * 1024, **paths)


def a_crowd_that_floods_with_datagrams_costs_what_its_sessions_may():
    """From more addresses than may have a session; nobody takes the answers."""
    door = {"datagram": 1, "connections": CROWD, "idle_ms": 1000}
    with siege(CROWD, is_flood=True, others=[door]) as gate, contextlib.ExitStack() as stack:
        crowd = [stack.enter_context(socket.socket(socket.AF_INET, socket.SOCK_DGRAM))
                 for _ in range(CROWD + CROWD // 5)]
        for client in crowd:
            client.connect(gate.addresses[1])
        for _ in range(50):
            for client in crowd:
                client.send(b"x" * 1000)
        wait(PATIENCE, "their sessions have ended", lambda: gate.info()["idle"] >= CROWD)


CASES = [
    a_crowd_that_drips_frames_is_sent_away,
    a_crowd_that_drips_hellos_is_sent_away,
    a_crowd_that_stalls_after_its_hello_is_sent_away,
    a_crowd_that_drips_frames_within_tls_is_sent_away,
    a_crowd_that_drips_records_is_sent_away,
    a_crowd_that_says_nothing_is_sent_away,
    frames_in_segments_of_one_byte_are_frames,
    resets_in_the_middle_of_a_frame_leave_nothing,
    resets_in_the_middle_of_a_handshake_leave_nothing,
    scans_leave_nothing,
    peers_that_vanish_are_noticed,
    a_length_of_four_gigabytes_ends_the_session_and_takes_no_memory,
    garbage_before_a_handshake_is_no_session,
    garbage_after_a_handshake_ends_the_session_alone,
    who_asks_for_another_handshake_gets_none,
    without_descriptors_others_wait_and_the_neighbours_are_served,
    clients_that_read_slowly_or_never_delay_nobody_else,
    a_client_that_stops_reading_costs_what_it_may_and_all_is_accounted_for,
    a_crowd_that_stops_reading_costs_what_all_may_together,
    nor_does_it_cost_more_by_tls,
    a_crowd_that_floods_with_datagrams_costs_what_its_sessions_may,
]

sys.exit(run(CASES))
