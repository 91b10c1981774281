#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A server that was killed, and all of its clients, who want back in."""

import os
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, free_port, run, wait  # noqa: E402
from gate import Gate  # noqa: E402

CROWD = 2000 if FULL else 500
ACCEPTS = CROWD // 5  # A second.
FAILURES = 6  # Of each client, on average, while the server is away.
SECONDS_MIN = 1.5  # That these take at least: 4 as it is, and half of one without a back-off that grows.


def all_are_answered(clients):
    wait(30, f"all {CROWD} are answered", lambda: clients.order("crowd")["answered"] == CROWD)


def the_clients_of_a_killed_server_come_back_within_thirty_seconds_and_no_storm():
    port = free_port()
    with Gate() as clients:
        with Gate(port=port) as server:
            assert clients.order(f"dial 127.0.0.1:{port} {CROWD}")["error"] == "TROUPE_OK"
            all_are_answered(clients)
            before = clients.order("crowd")
            lost = time.monotonic()
            server.kill()
        wait(60, "all have tried again and again",
             lambda: clients.order("crowd")["failures"] >= before["failures"] + FAILURES * CROWD)
        seconds = time.monotonic() - lost
        assert seconds > SECONDS_MIN, f"{FAILURES} attempts each in {seconds:.2f} s"

        begin = time.monotonic()
        with Gate(port=port, accepts=ACCEPTS) as server:
            all_are_answered(clients)
            info, seconds = server.info(), time.monotonic() - begin
            assert info["accepted"] == info["connections"] == CROWD, info
            assert CROWD <= ACCEPTS * (seconds + 1), f"{CROWD} were let in within {seconds:.2f} s"


CASES = [the_clients_of_a_killed_server_come_back_within_thirty_seconds_and_no_storm]

sys.exit(run(CASES))
