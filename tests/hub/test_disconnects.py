#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Whom the server disconnects, and what it tells the client and the log."""

import os
import re
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import SLOWNESS, run, wait  # noqa: E402
from gate import certificate  # noqa: E402
from hubgate import Hubgate, request  # noqa: E402
from rawsocket import BINARY, CLOSE, PING, TEXT, check, frame  # noqa: E402

BEAT_MS = int(500 * SLOWNESS)
MESSAGE = bytes(20000)
MESSAGES = 100


def is_logged(gate, pattern):
    wait(20, f"the log has {pattern}",
         lambda: re.search(r"client.disconnected peer=127.0.0.1:\d+ .*" + pattern, gate.log()))


def reads_slowly(**papers):
    with Hubgate(ping_ms=BEAT_MS, **papers) as gate, gate.echo(buffer_size=16384) as client:
        client.write(frame(BINARY, MESSAGE) * MESSAGES)
        for _ in range(MESSAGES):  # For five times the heartbeat's interval.
            check(client.receive(), MESSAGE)
            time.sleep(5 * BEAT_MS / 1000 / MESSAGES)
        client.send("still there")
        check(client.receive(), "still there")


def a_slow_client_that_reads_steadily_stays():
    reads_slowly()


def a_slow_client_that_reads_steadily_stays_over_tls():
    with certificate() as papers:
        reads_slowly(**papers)


def a_client_that_stops_reading_behind_a_backlog_goes():
    with Hubgate(ping_ms=200) as gate, gate.echo(buffer_size=16384) as client:
        client.write(frame(BINARY, MESSAGE) * MESSAGES)
        is_logged(gate, 'reason="no answer"')


def each_disconnect_has_a_close_frame_and_a_logged_reason():
    with Hubgate({"log.level": "debug"}, message_size_max=1000) as gate:
        for sent, code, pattern in ((frame(TEXT, "!close 4000 banned"), 4000, "close code 4000: banned"),
                                    (frame(TEXT, "!fail"), 1011, "the actor has failed"),
                                    (frame(TEXT, b"\xff"), 1007, "close code 1007: no UTF-8"),
                                    (frame(TEXT, "a" * 1001), 1009, 'reason="frame too large"')):
            with gate.echo() as client:
                client.write(sent)
                check(client.closed(), code)
            is_logged(gate, pattern)
    with Hubgate(ping_ms=100) as gate, gate.echo() as client:
        check((client.read()[0], client.closed()), (PING, 1001))
        is_logged(gate, 'reason="no answer"')
    with Hubgate() as gate, gate.client(token="bob") as client, gate.client() as boss:
        boss.call("test:ban", {"session": "s-bob"})
        check(client.read(), (CLOSE, (1008).to_bytes(2, "big") + b"revoked"))


def a_client_that_a_drain_cuts_off_gets_its_close_frame():
    with Hubgate({"gateway.drain_ms": 100}) as gate, gate.client() as client:
        client.write(frame(TEXT, '{"id":"1","action":"test:never"}'))
        client.call("test:echo")
        gate.stop()
        check(client.event(), {"id": "@", "action": "@drain", "data": {"read": 2}})
        check(client.closed(), 1001)
        is_logged(gate, "reason=drained")
        gate.code = gate.process.wait()


def a_drain_answers_a_paused_backlog():
    with Hubgate({"gateway.drain_ms": 20000}, actions_max=1, intake_max=2, action_ms=3) as gate:
        with gate.client() as client:
            client.write(b"".join(request(i, "test:never") for i in range(100)))
            client.answer()
            gate.stop()
            check(len({client.answer()["id"] for _ in range(99)}), 99)
            check((client.event()["data"], client.closed()), ({"read": 100}, 1001))


def a_backlog_that_outlasts_a_drain_is_reported():
    with Hubgate({"gateway.drain_ms": 2 * BEAT_MS}, actions_max=1, intake_max=2) as gate, gate.client() as client:
        client.write(request("first", "test:echo") + b"".join(request(i, "test:never") for i in range(500)))
        client.answer()
        gate.stop()
        while (said := client.next())["id"] != "@":
            pass
        assert said["data"]["read"] < 500, said
        gate.code = gate.process.wait()


if __name__ == "__main__":
    sys.exit(run([
        a_slow_client_that_reads_steadily_stays, a_slow_client_that_reads_steadily_stays_over_tls,
        a_client_that_stops_reading_behind_a_backlog_goes, each_disconnect_has_a_close_frame_and_a_logged_reason,
        a_client_that_a_drain_cuts_off_gets_its_close_frame, a_drain_answers_a_paused_backlog,
        a_backlog_that_outlasts_a_drain_is_reported]))
