#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A server that is kept busy for long, by clients of all kinds at its three front doors at once. After each round
all have gone; then nothing of them may be left, and what was counted must balance.

TROUPE_SOAK_SECONDS is for how long; TROUPE_TEST_SEED repeats the choices of a run, though not its timing."""

import contextlib
import os
import random
import socket
import ssl
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, SLOWNESS, is_balanced, run, wait  # noqa: E402
from fresh_seed import FRESH_SEED  # noqa: E402
from gate import PATIENCE, Gate, certificate, dial, echo, frame, reset  # noqa: E402

SECONDS = float(os.environ.get("TROUPE_SOAK_SECONDS", "600" if FULL else "15"))
ROUND_SECONDS = 10 if FULL else 2
WARM_UP = 5 if FULL else 2  # Rounds until pools and tables have the size that this load needs.
CLIENTS = 12  # At the same time, beside those that will be killed.
VICTIMS = 20
BODY_SIZE_MAX = 5000
UNREAD_SIZE = 4 << 20
SEND_SIZE = 1 << 20

# What may be more after all rounds than after the warm-up: some for the allocator's moods and for the magazines that
# each thread keeps, and less for each client than the smallest thing that could be forgotten of one.
MEMORY_SLACK = 6 << 20  # With a huge page of which the pools have had only a part.
POOL_SLACK = 2 << 20
A_CLIENT = 64

CLIENT_MS = int(3000 * SLOWNESS)  # Those who drip wait for it in each round; others must be faster.
STREAM = {"frame_ms": CLIENT_MS, "handshake_ms": CLIENT_MS, "send_size": SEND_SIZE}
DATAGRAMS = {"datagram": 1, "idle_ms": 500}


# ---- clients of streams ----------------------------------------------------------------------------------


def talk(connection, chance, count=20):
    for _ in range(count):
        echo(connection, chance.randbytes(chance.randrange(BODY_SIZE_MAX)))


def read_to_the_end(connection):
    """Until the server has ended the connection, in whatever way."""
    with contextlib.suppress(ConnectionResetError, BrokenPipeError, ssl.SSLError):
        while connection.recv(1 << 16):
            pass


def goes_in_order(connection, chance):
    talk(connection, chance)
    if isinstance(connection, ssl.SSLSocket):
        connection = connection.unwrap()
    connection.shutdown(socket.SHUT_WR)
    read_to_the_end(connection)
    connection.close()


def breaks_off(connection, chance):
    talk(connection, chance)
    connection.sendall(frame(b"x" * 1000)[:chance.randrange(1004)])
    reset(connection)


def is_killed_within(connection, chance):
    """Its session is ended by another actor, or by its own failure, with frames behind the last."""
    talk(connection, chance)
    with contextlib.suppress(OSError):
        connection.sendall(frame(chance.choice((b"kill", b"fail"))) + frame(b"late") * chance.randrange(50))
    read_to_the_end(connection)
    connection.close()


def stops_reading(connection, chance):
    """Asks until the server takes no more questions, and goes without having taken an answer."""
    talk(connection, chance, 1)
    connection.settimeout(0.2)
    questions = frame(b"x" * 16380) * 4
    with contextlib.suppress(OSError):
        for _ in range(UNREAD_SIZE // len(questions)):
            connection.sendall(questions)
    reset(connection)


def drips(connection, chance):
    """Until it is sent away."""
    talk(connection, chance)
    connection.sendall(frame(b"x" * 1000)[:10])
    connection.settimeout(0.1)
    deadline = time.monotonic() + PATIENCE
    while True:
        assert time.monotonic() < deadline, "a client may drip for ever"
        try:
            connection.sendall(b"x")
            if connection.recv(1) == b"":
                break
        except TimeoutError:
            continue
        except OSError:
            break
    connection.close()


STREAM_CLIENTS = (goes_in_order, breaks_off, is_killed_within, stops_reading, drips)


# ---- others ----------------------------------------------------------------------------------------------


def talks_nonsense(address, chance):
    """To the door with TLS; no session begins."""
    connection = dial(address)
    with contextlib.suppress(OSError):
        connection.sendall(b"\x16\x03\x01\x02\x00" if chance.random() < 0.5 else b"GET / HTTP/1.1\r\n\r\n")
    read_to_the_end(connection)
    connection.close()


def ask_by_datagram(client, body):
    """Datagrams may be lost, those to a session that ends most of all: it asks again."""
    for _ in range(int(PATIENCE)):
        client.send(body)
        with contextlib.suppress(TimeoutError):
            while client.recv(1 << 16) != body:
                pass  # An answer to what was asked before, and asked again.
            return
    raise AssertionError("no answer to datagrams")


def sends_datagrams(address, chance):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.connect(address)
        client.settimeout(1)
        for _ in range(50):
            if chance.random() < 0.05:
                client.send(b"kill")  # The next one begins another session.
            ask_by_datagram(client, chance.randbytes(chance.randrange(5, BODY_SIZE_MAX)))


VICTIM = f"""
import socket, struct, sys
held = [socket.create_connection((sys.argv[1], int(sys.argv[2]))) for _ in range({VICTIMS})]
print("held", flush=True)
while True:
    for one in held:
        one.sendall(struct.pack(">I", 30000) + b"x" * 30000)
    for one in held:
        one.recv(20000)
"""


@contextlib.contextmanager
def victims(address):
    """Clients in a process of their own, which is killed while they talk."""
    with subprocess.Popen([sys.executable, "-c", VICTIM, address[0], str(address[1])],
                          stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout.readline() == "held\n"
            yield
            assert process.poll() is None, "the server has ended clients that did nothing wrong"
        finally:
            process.kill()


# ---- rounds ----------------------------------------------------------------------------------------------


class Crowd:
    """Threads that are one client after the other until the time is over."""

    def __init__(self, gate, seed):
        self.plain, self.sealed, self.datagrams = gate.addresses
        self.error = None
        self.count = 0
        self.threads = [threading.Thread(target=self.live, args=(random.Random(seed + i),))
                        for i in range(CLIENTS)]

    def be_one(self, chance):
        door = chance.randrange(10)
        if door == 0:
            talks_nonsense(self.sealed, chance)
        elif door < 3:
            sends_datagrams(self.datagrams, chance)
        else:
            is_encrypted = door < 6
            connection = dial(self.sealed if is_encrypted else self.plain, is_encrypted)
            chance.choice(STREAM_CLIENTS)(connection, chance)

    def live(self, chance):
        try:
            while time.monotonic() < self.end and self.error is None:
                self.be_one(chance)
                self.count += 1
        except (OSError, AssertionError) as error:
            self.error = error

    def run(self, seconds):
        self.end = time.monotonic() + seconds
        for thread in self.threads:
            thread.start()
        for thread in self.threads:
            thread.join()
        assert self.error is None, f"a client: {self.error!r}"


def flows_of(stats):
    """Of users' messages, with those of the system within."""
    user, system = ({**stats[kind], "dropped": sum(stats[kind]["dropped"].values())}
                    for kind in ("user", "system"))
    return {**user, "system": system}


def is_quiet(stats):
    """All clients have gone, and all messages are accounted for."""
    flows = flows_of(stats)
    return (all(row["sessions"] == 0 for row in stats["listeners"]) and is_balanced(flows) and
            flows["in_flight"] == flows["system"]["in_flight"] == 0)


def settle(gate):
    """Waits until it is quiet; returns the counters. They are read one after the other: in the first quiet look
    some may be from before the last client went."""
    looks = []

    def look():
        looks.append(gate.stats())
        return len(looks) > 1 and is_quiet(looks[-2]) and is_quiet(looks[-1])

    try:
        wait(60, "the server is quiet", look)
    except AssertionError as error:
        raise AssertionError(f"{error}: {looks[-1]}") from None
    return looks[-1]


def check_counters(stats, obeyed):
    """Whoever came has left for one reason, and each frame was answered, refused, obeyed, or dropped for a
    reason that is counted."""
    for row in stats["listeners"]:
        assert row["accepted"] == row["handshakes_failed"] + sum(row["ended"].values()), row
        assert row["waiting"] == 0, row
    came, left, refused = (sum(row[key] for row in stats["listeners"])
                           for key in ("frames_in", "frames_out", "frames_refused"))
    flow = flows_of(stats)
    assert came == flow["received"], stats
    assert 0 <= came - left - refused - obeyed <= flow["dropped"], (obeyed, stats)


def play(gate, index):
    """A round; returns how many clients there were."""
    crowd = Crowd(gate, FRESH_SEED + index * CLIENTS)
    with victims(gate.addresses[0]):
        crowd.run(ROUND_SECONDS)
    return crowd.count + VICTIMS


def check_flat(sizes, clients, slack, what):
    grown = sizes[-1] - sizes[WARM_UP - 1]
    assert grown < slack + clients * A_CLIENT, \
        f"{what}: {grown >> 10} KiB more after {clients} clients: {[size >> 10 for size in sizes]}"


def memory_and_descriptors_are_flat_and_all_is_accounted_for():
    print(f"TROUPE_TEST_SEED={FRESH_SEED}", flush=True)
    with certificate() as paths, Gate(**STREAM, others=({**STREAM, **paths}, DATAGRAMS)) as gate:
        actors, files = settle(gate)["actors"], gate.files()
        end, clients, memory, pools = time.monotonic() + SECONDS, [], [], []
        while time.monotonic() < end or len(clients) <= WARM_UP:
            clients.append(play(gate, len(clients)))
            stats = settle(gate)
            check_counters(stats, gate.info()["obeyed"])
            assert stats["actors"] == actors, stats
            wait(PATIENCE, f"only {files} descriptors are open", lambda: gate.files() <= files)
            # Pools keep what they needed at the busiest moment, in whichever round that is; what is in use of it
            # is checked apart.
            memory.append(gate.memory() - stats["pool_kept_bytes"])
            pools.append(stats["pool_bytes"])
        if os.environ.get("TROUPE_TEST_SANITIZER"):
            print("resident memory is not judged: most of it is the sanitizer's own")
        else:
            check_flat(memory, sum(clients[WARM_UP:]), MEMORY_SLACK, "resident")
        # Every 10 s the dispatchers return their caches, and a sample right after that is no baseline.
        pools[WARM_UP - 1] = max(pools[:WARM_UP])
        check_flat(pools, sum(clients[WARM_UP:]), POOL_SLACK, "in pools")
        print(f"{sum(clients)} clients in {len(clients)} rounds; {memory[-1] >> 10} KiB resident beside pools, "
              f"{pools[-1] >> 10} KiB in use of {stats['pool_kept_bytes'] >> 10} KiB in pools")


CASES = [memory_and_descriptors_are_flat_and_all_is_accounted_for]

sys.exit(run(CASES))
