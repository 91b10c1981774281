#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""What one connection may cost a hub and the others: bounded work, floods, clients that don't read, and the end of
a node."""

import concurrent.futures
import contextlib
import os
import random
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, SLOWNESS, run, wait  # noqa: E402
from gate import certificate, reset  # noqa: E402
from hubgate import Hubgate, request, sharing  # noqa: E402
from rawsocket import CLOSE, PING, PONG, TEXT, RawSocket, check, close_frame, frame, upgrade  # noqa: E402

RUNNING, WAITING, COMMANDS, INTAKE = 16, 16, 4, 256
FOREVER_MS = 3600000
BUFFER_SIZE = 65536
BUSY, FAILED = "troupe:error:busy", "troupe:error:request-failed"


def requests(count, action, data=None):
    return b"".join(request(each, action, data) for each in range(count))


SATURATION = request("never", "test:never") * RUNNING


def close_code(client):
    """Behind whatever else comes."""
    while (got := client.read())[0] != CLOSE:
        pass
    return int.from_bytes(got[1][:2], "big")


# ---- bounded work, at a hub for which no wait is too long ------------------------------------------------


def sixteen_run_at_once_and_none_is_lost(gate):
    count = 20000 if FULL else 1000  # More than the intake holds: reading pauses, and goes on.
    with gate.client() as client:
        client.write(requests(count, "test:delay", {"ms": 2}))
        answers = sorted((client.answer() for _ in range(count)), key=lambda answer: int(answer["id"]))
        check(answers, [{"id": str(each), "data": {"ms": 2}} for each in range(count)])
        check(client.call("test:stats")["running_max"], RUNNING)


def those_that_wait_begin_in_order(gate):
    with gate.client() as client:
        client.write(request("never", "test:never") * (RUNNING - 1), request("last", "test:delay", {"ms": 50}),
                     requests(600, "test:echo"))
        check([client.answer()["id"] for _ in range(601)], ["last", *map(str, range(600))])


def pings_are_answered_while_all_places_are_taken(gate):
    with gate.client() as client:
        client.write(SATURATION, requests(WAITING + INTAKE // 2, "test:echo"), frame(TEXT, "logout") * COMMANDS)
        for _ in range(3):
            check(client.command("ping"), "pong")
            client.write(frame(PING, "there?"))
            check(client.read(), (PONG, b"there?"))
        client.write(close_frame(1000))
        check(client.closed(), 1000)
    gate.settled()


def cancelled_requests_end_and_free_their_places(gate):
    before = gate.settled()["abandoned"]
    with gate.client() as client:
        client.write(request("ended", "@cancel"), requests(RUNNING, "test:never"), request("waits", "test:never"),
                     request("next", "test:echo"), request("waits", "@cancel"), request(3, "@cancel"))
        check([client.next() for _ in range(3)],
              [{"id": "waits", "error": BUSY}, {"id": "3", "error": FAILED}, {"id": "next"}])
        check(gate.info()["abandoned"], before + 1)
    gate.settled()


def cancelling_does_not_start_unbounded_work(gate):
    with gate.client() as client:
        begin = time.monotonic()
        client.write((request(1, "test:never") + request(1, "@cancel")) * 500)
        ran = [client.next()["error"] for _ in range(500)].count(FAILED)
        assert ran <= RUNNING * (3 + time.monotonic() - begin), ran


def pings_share_a_pong(gate):
    with gate.client() as client:
        client.write(frame(TEXT, "ping") * 5000, request("end", "test:echo"))
        pongs = list(iter(client.answer, {"id": "end"}))
        assert set(pongs) == {"pong"} and len(pongs) < 500, len(pongs)
        check(client.command("ping"), "pong")


def a_fifth_command_that_waits_is_a_flood(gate):
    before = gate.info()["floods"]
    with gate.client() as client:
        client.write(frame(TEXT, "logout") * 50)
        check({client.answer() for _ in range(50)}, {"logout:success"}, "commands that need not wait")
        client.write(frame(TEXT, "auth:never"), frame(TEXT, "logout") * COMMANDS)
        check(client.command("ping"), "pong")
        client.send("auth:ann")
        check(client.closed(), 1008)
    check(gate.settled()["floods"], before + 1)


def a_full_intake_is_not_read(gate):
    """Be it full of many or of large ones."""
    for size in (100, 200000):
        with gate.client(buffer_size=BUFFER_SIZE) as client, gate.client() as neighbour:
            client.write(SATURATION)
            client.socket.settimeout(0.3)
            with contextlib.suppress(TimeoutError):
                for _ in range(60):
                    client.write(request(1, "test:echo", "a" * size) * (200000 // size))
                raise AssertionError("the hub has taken 12 MB")
            check(neighbour.call("test:echo", 1), 1)
            reset(client.socket)
    gate.post()  # That they have gone shows when they are written to.
    gate.settled()


def whatever_clients_do_and_whenever_they_go_all_is_accounted_for(gate):
    """Most leave with requests, joins and an authentication under way."""
    groups = ("red", "room:1", "history:1", "presence:1")
    deeds = [request(1, action, {"group": group, "last": 3, "confirmed": group == "red"})
             for action in ("@join", "@leave", "@presence", "test:broadcast") for group in groups]
    deeds += [frame(TEXT, text) for text in ("ping", "logout", "auth:ann,room:1", "auth:later:1:bob,red", "auth:bad")]
    deeds += [request(1, "test:delay", {"ms": 1}), request(1, "test:close"), close_frame(1000),
              request(1, "test:refresh", {"session": "s-ann", "groups": groups})]
    dice, crowd = random.Random(1), []
    for _ in range(5000 if FULL else 150):
        headers = {"Sec-WebSocket-Protocol": dice.choice(("troupe.json", "troupe.msgpack"))}
        crowd.append(gate.client(dice.choice((None, "ann,presence:1", "later:1:bob,room:1")), headers))
        for client in dice.choices(crowd, k=3):
            with contextlib.suppress(ConnectionError):
                client.write(*dice.choices(deeds, k=4))
        if len(crowd) > 8:
            crowd.pop(dice.randrange(len(crowd))).close()
    for client in crowd:
        client.close()
    check(gate.settled()["dropped"], 0)
    with gate.client("cat,room:1") as client:
        wait(30, "nobody else is present", lambda: client.call("@presence", {"group": "room:1"})["count"] == 1)


# ---- time ------------------------------------------------------------------------------------------------


def what_waits_too_long_is_busy_and_what_runs_too_long_has_failed():
    with Hubgate(wait_ms=200) as gate, gate.client() as client:
        begin = time.monotonic()
        client.write(SATURATION, requests(3 * WAITING, "test:notify"))
        for each in range(3 * WAITING):
            check(client.next(), {"id": str(each), "error": BUSY})
        assert time.monotonic() - begin > 0.15
        check(gate.info()["errors"]["busy"], 3 * WAITING)
    with Hubgate(actions_max=1, action_ms=50, wait_ms=FOREVER_MS) as gate, gate.client() as client:
        client.write(request(1, "test:never"), request(2, "test:echo"), frame(TEXT, "auth:never"))
        check([client.next() for _ in range(2)], [{"id": "1", "error": FAILED}, {"id": "2"}])
        check(client.closed(), 1013)
        assert "test:never" in gate.log()


def an_intake_that_stays_full_is_a_flood():
    with Hubgate(wait_ms=int(300 * SLOWNESS)) as gate:
        with gate.client() as client:
            client.write(SATURATION, requests(4 * INTAKE, "test:echo"))
            check(close_code(client), 1008)
        info = gate.settled()
        check((info["floods"], info["succeeded"]), (1, 0))


# ---- clients that don't read -----------------------------------------------------------------------------


def broadcast_and_read(gate, reader, count, size):
    for first in range(0, count, 8):
        gate.post(count=8, first=first, size=size)
        check([reader.event()["data"]["n"] for _ in range(8)], list(range(first, first + 8)))


def stalled_sockets_are_cut_together_and_delay_nobody():
    deadline, count = 2 * SLOWNESS, 8
    with Hubgate(broadcast_ms=int(deadline * 1000), socket_buffer_size=BUFFER_SIZE) as gate, gate.client() as reader:
        stalled = [gate.client(buffer_size=BUFFER_SIZE) for _ in range(count)]
        begin = time.monotonic()
        broadcast_and_read(gate, reader, 16, 65536)
        check(gate.info()["cut"], 0, "cut when the reader has it all")
        first = wait(30, "one is cut", lambda: gate.info()["cut"] > 0)
        last = wait(30, "all are cut", lambda: gate.info()["hub"]["connections"] == 1)
        assert first - begin > 0.9 * deadline and last - first < deadline, (first - begin, last - first)
        broadcast_and_read(gate, reader, 8, 1)
        check(gate.info()["cut"], len(stalled))


def too_much_for_a_stalled_socket_cuts_it_sooner():
    with Hubgate(broadcast_ms=FOREVER_MS) as gate, gate.client() as reader, gate.client(buffer_size=BUFFER_SIZE):
        before = gate.peak()
        broadcast_and_read(gate, reader, (1024 if FULL else 24) * 16, 65536)
        wait(30, "it is cut", lambda: gate.info()["cut"] == 1)
        assert gate.peak() - before < 128 << 20


def a_burst_of_large_answers_waits_for_its_client():
    with Hubgate(send_size_max=400000, socket_buffer_size=BUFFER_SIZE, wait_ms=FOREVER_MS) as gate, \
            gate.client(buffer_size=BUFFER_SIZE) as client:
        client.write(requests(16, "test:echo", "a" * 65000))
        wait(30, "all are read", lambda: gate.info()["requests"] == 16)
        check([client.answer()["id"] for _ in range(16)], [*map(str, range(16))])


def the_answers_of_all_running_requests_fit_beside_a_broadcast() -> None:
    for count in RUNNING, 24:
        with Hubgate(actions_max=count, socket_buffer_size=BUFFER_SIZE, broadcast_ms=FOREVER_MS) as gate, \
                gate.client(buffer_size=BUFFER_SIZE) as client:
            client.write(requests(count, "test:delay", {"ms": 300, "pad": "a" * 1040000}))
            wait(30, "all are answered", lambda: (info := gate.info())["succeeded"] == count or info["cut"])
            gate.post(count=1, size=1040000)
            check(sorted(int(client.answer()["id"]) for _ in range(count)), list(range(count)))
            check(client.event()["data"]["n"], 0)


def a_broadcast_may_wait_behind_answers_that_are_being_read():
    with Hubgate(broadcast_ms=int(700 * SLOWNESS), socket_buffer_size=BUFFER_SIZE) as gate, \
            gate.client(buffer_size=BUFFER_SIZE) as client:
        client.write(requests(60, "test:echo", "a" * 65000))
        for each in range(60):
            check(client.answer()["id"], str(each))
            gate.post(count=1, first=each, size=1)
            time.sleep(0.04 * SLOWNESS)
        check([client.event()["data"]["n"] for _ in range(60)], list(range(60)))


def rights_that_are_taken_during_a_login_stay_taken():
    delay = int(1500 * SLOWNESS)
    with Hubgate() as gate, gate.client("boss") as boss, gate.client() as ann, gate.client() as bob, \
            gate.client() as cat, gate.client() as dan:
        for name, client in ("ann", ann), ("bob", bob), ("cat", cat):
            client.send(f"auth:later:{delay}:{name},red")
            check(client.command("ping"), "pong")
        for name, group in ("ann", "red"), ("ann", "blue"), ("dan", "blue"):
            boss.write(request(1, "test:refresh", {"session": f"s-{name}", "groups": [group]}))
            boss.answer()
        boss.call("test:ban", {"session": "s-bob"})
        check([dan.command("auth:dan,red"), ann.answer(), cat.answer()], ["auth:success"] * 3)
        for group in "red", "blue":
            gate.post(group=group, action=group)
        check([client.event()["action"] for client in (ann, cat, dan)], ["blue", "red", "red"])
        check(bob.closed(), 1008)


def who_does_not_read_its_answers_is_cut():
    with Hubgate(send_size_max=2 << 20) as gate, gate.client(buffer_size=BUFFER_SIZE) as client:
        with contextlib.suppress(ConnectionError):
            client.write(request(1, "test:echo", "a" * 65536) * 200)
        check(gate.settled()["cut"], 1)


# ---- order -----------------------------------------------------------------------------------------------


def talk_and_listen(client, name, names, rounds):
    """Sizes vary, so that some frames are copied and some shared, and the socket takes parts of them."""
    sizes = [(10, 300, 5000, 70000)[each % 4] for each in range(rounds)]
    for at, size in enumerate(sizes):
        order = {"group": "red", "action": name, "count": 2, "first": 2 * at, "size": size}
        client.write(request("b", "test:broadcast", order), request(at, "test:echo", name * size))
    for at, size in enumerate(sizes):
        check([client.answer(), client.answer()], [{"id": "b"}, {"id": str(at), "data": name * size}])
    events = [client.event() for _ in range(2 * rounds * len(names))]
    for sender in names:
        check([event["data"] for event in events if event["action"] == sender],
              [{"n": n, "pad": " " * sizes[n // 2]} for n in range(2 * rounds)], sender)


def answers_and_broadcasts_keep_their_frames_and_order():
    names = "abc"
    with certificate() as papers, concurrent.futures.ThreadPoolExecutor() as pool:
        for options in ({}, papers):
            with Hubgate(socket_buffer_size=BUFFER_SIZE, broadcast_ms=FOREVER_MS, **options) as gate:
                clients = [gate.client(f"{name},red", buffer_size=BUFFER_SIZE) for name in names]
                for _ in range(50 if FULL else 1):
                    list(pool.map(lambda client, name: talk_and_listen(client, name, names, 24), clients, names))
                for client in clients:
                    client.close()


# ---- the end ---------------------------------------------------------------------------------------------


def a_node_that_stops_answers_what_has_come_and_says_1001():
    with Hubgate({"gateway.drain_ms": 20000}) as gate, gate.client() as busy, gate.client() as idle, \
            gate.echo() as plain, RawSocket(gate.address) as late:
        late.write(upgrade()[:20])
        busy.write(requests(3 * RUNNING, "test:delay", {"ms": 100}), frame(TEXT, "ping"))
        answers = list(iter(busy.answer, "pong"))
        gate.stop()
        answers += [busy.answer() for _ in range(3 * RUNNING - len(answers))]
        check({int(answer["id"]) for answer in answers if "error" not in answer}, set(range(3 * RUNNING)))
        check([client.event()["data"] for client in (busy, idle)], [{"read": 3 * RUNNING + 1}, {"read": 0}])
        check([client.closed() for client in (busy, idle, plain)], [1001] * 3)


def a_drain_does_not_wait_to_read_a_backlog():
    with Hubgate({"gateway.drain_ms": int(1000 * SLOWNESS)}, wait_ms=FOREVER_MS) as gate, gate.client() as client:
        client.write(SATURATION, requests(5 * INTAKE, "test:echo"))
        wait(30, "the intake is full", lambda: gate.info()["requests"] >= RUNNING + WAITING + INTAKE)
        gate.stop()
        assert RUNNING + WAITING + INTAKE <= client.event()["data"]["read"] < 5 * INTAKE


def a_request_without_an_end_does_not_keep_a_node():
    with Hubgate({"gateway.drain_ms": 100}) as gate, gate.client() as client, RawSocket(gate.address) as unadmitted:
        unadmitted.write(upgrade("/?token=never"))
        client.write(SATURATION, requests(WAITING, "test:echo"))
        check(client.command("ping"), "pong")
        gate.stop()
        wait(8, "the node has ended", lambda: gate.process.poll() is not None)


SHARED = [
    sixteen_run_at_once_and_none_is_lost,
    those_that_wait_begin_in_order,
    pings_are_answered_while_all_places_are_taken,
    cancelled_requests_end_and_free_their_places,
    cancelling_does_not_start_unbounded_work,
    pings_share_a_pong,
    a_fifth_command_that_waits_is_a_flood,
    a_full_intake_is_not_read,
    whatever_clients_do_and_whenever_they_go_all_is_accounted_for,
]
CASES = [
    what_waits_too_long_is_busy_and_what_runs_too_long_has_failed,
    an_intake_that_stays_full_is_a_flood,
    stalled_sockets_are_cut_together_and_delay_nobody,
    too_much_for_a_stalled_socket_cuts_it_sooner,
    a_burst_of_large_answers_waits_for_its_client,
    the_answers_of_all_running_requests_fit_beside_a_broadcast,
    a_broadcast_may_wait_behind_answers_that_are_being_read,
    rights_that_are_taken_during_a_login_stay_taken,
    who_does_not_read_its_answers_is_cut,
    answers_and_broadcasts_keep_their_frames_and_order,
    a_node_that_stops_answers_what_has_come_and_says_1001,
    a_drain_does_not_wait_to_read_a_backlog,
    a_request_without_an_end_does_not_keep_a_node,
]

if __name__ == "__main__":
    with Hubgate(wait_ms=FOREVER_MS, socket_buffer_size=BUFFER_SIZE) as patient:
        outcome = run([*sharing(patient, SHARED), *CASES])
    sys.exit(outcome)
