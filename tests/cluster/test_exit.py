#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Processes that end with their queues full: within their bound and with the right exit code,
whether the other node is dead, stopped or well."""

import contextlib
import os
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, SLOWNESS, Fleet, Node, PatientPuppets, Puppets, are_whole, run, wait  # noqa: E402

RUNS = 100 if FULL else 5
QUARTER = RUNS // 4 if FULL else 1  # Of the slow ones, some seconds each.
DEAD_RUNS = 100 if FULL else 1  # Links to a dead peer may break at any moment of the end: these are worth the time.
# Leaving may take a share of the time to stop (10 s), then links flush for a second; see node.stop_timeout_ms.
STOP_S = 10 + 1 + 0.5
FOR_EVER = {"cluster.stable_after_ms": 3600000}  # The other one is not declared dead meanwhile.


def begin(node):
    node.start()
    assert node.wait_event(event="up")["error"] == "TROUPE_OK", "not up"


@contextlib.contextmanager
def full_queues(fate, **options):
    """Node a, whose queue to b is full as b was stopped; with SIGKILL it is dead in the end."""
    with Fleet(2, PatientPuppets, **options, **{"link.stall_ms": 200}) as fleet:
        a, b = fleet.nodes
        a.seeds, b.seeds = [], [a.address]
        begin(a)
        begin(b)
        ref = b.ask("spawn r")["ref"]
        for name in ("s", "large"):
            a.ask(f"spawn {name}")
        b.signal(signal.SIGSTOP)
        a.ask(f"tell s {ref} 100000 1000")
        a.ask(f"tell large {ref} 8 {16 << 20}")
        for name in ("s", "large"):
            a.wait_event(event="sent", puppet=name)
        stats = a.stats()
        assert stats["reasons"].get("link queue full", 0) > 0 and stats["in_flight"] > 0, stats
        if fate == signal.SIGKILL:
            b.kill()
        yield a, b


def ends_well(process, seconds, code=0):
    begin_s = time.monotonic()
    got = process.wait((seconds + 10) * SLOWNESS)
    took = time.monotonic() - begin_s
    assert got == code, f"exit code {got}"
    assert took < seconds * SLOWNESS, f"{took:.1f} s"
    return took


def quit_with_full_queues(fate, runs):
    for _ in range(runs):
        with full_queues(fate, **FOR_EVER) as (a, _b):
            a.tell("quit")
            ends_well(a.process, STOP_S)


def a_program_with_full_queues_to_a_stopped_peer_ends():
    quit_with_full_queues(signal.SIGSTOP, QUARTER)


def a_program_with_full_queues_to_a_dead_peer_ends():
    quit_with_full_queues(signal.SIGKILL, DEAD_RUNS)


def a_program_hands_over_what_a_living_peer_takes_before_it_ends():
    with Fleet(2, Puppets) as fleet:
        a, b = fleet.nodes
        a.seeds, b.seeds = [], [a.address]
        begin(a)
        begin(b)
        for turn in range(RUNS):
            ref = b.ask(f"spawn r{turn}")["ref"]
            a.ask("spawn s")
            a.ask(f"tell s {ref} 10000 100")
            a.wait_event(event="sent", puppet="s")
            a.tell("quit")
            ends_well(a.process, STOP_S)
            wait(10, "all that was sent before the end", lambda: b.counts(f"r{turn}")["received"] == 10000)
            a.seeds = [b.address]
            begin(a)


def a_peer(fleet):
    """Two nodes of the command line that are members of each other."""
    a, b = fleet.nodes
    a.seeds, b.seeds = [], [a.address]
    a.start()
    wait(10, "it is up", lambda: "state=up reason" in a.log())
    b.start()
    wait(10, "it has joined", lambda: len(a.members()) == 2 and len(b.members()) == 2)
    return a, b


def ends_at(number, fate, seconds=STOP_S):
    """`troupe node` is told to end while the other member is stopped or dead."""
    with Fleet(2, Node, **FOR_EVER) as fleet:
        a, b = a_peer(fleet)
        b.signal(fate)
        if fate == signal.SIGKILL:
            b.process.wait()
        a.signal(number)
        ends_well(a.process, seconds)
        assert "state=stopped" in a.log(), "it was not stopped in order"


def a_node_ends_at_sigterm_though_its_peer_is_stopped():
    for _ in range(QUARTER):
        ends_at(signal.SIGTERM, signal.SIGSTOP)


def a_node_ends_at_sigint_though_its_peer_is_dead():
    for _ in range(QUARTER):
        ends_at(signal.SIGINT, signal.SIGKILL)


def a_node_ends_soon_at_either_signal_when_all_is_well():
    for turn in range(RUNS):
        with Fleet(2, Node) as fleet:
            a, _b = a_peer(fleet)
            a.signal(signal.SIGTERM if turn % 2 == 0 else signal.SIGINT)
            ends_well(a.process, 3)
            assert "state=stopped" in a.log(), "it was not stopped in order"


@contextlib.contextmanager
def busy_machine():
    """More to do than there are processors: what happens at the same time otherwise happens apart."""
    loops = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(5)]
    try:
        yield
    finally:
        for loop in loops:
            loop.kill()
            loop.wait()


def the_others_stay_members_when_a_node_ends_on_a_busy_machine():
    with busy_machine(), Fleet(3, Node) as fleet:
        fleet.start()
        wait(30, "all are up", lambda: are_whole(fleet.nodes))
        rest = fleet.nodes[:2]
        for turn in range(RUNS):
            last = fleet.nodes[2]
            last.signal([signal.SIGTERM, signal.SIGINT, signal.SIGKILL][turn % 3])
            last.process.wait(STOP_S * SLOWNESS)
            last.start()
            wait(30, f"all are up again, turn {turn}", lambda: are_whole(fleet.nodes))
        for node in rest:
            assert "cluster.stopped" not in node.log(), f"node {node.index} took itself for removed"


CASES = [
    a_program_with_full_queues_to_a_stopped_peer_ends,
    a_program_with_full_queues_to_a_dead_peer_ends,
    a_program_hands_over_what_a_living_peer_takes_before_it_ends,
    a_node_ends_at_sigterm_though_its_peer_is_stopped,
    a_node_ends_at_sigint_though_its_peer_is_dead,
    a_node_ends_soon_at_either_signal_when_all_is_well,
    the_others_stay_members_when_a_node_ends_on_a_busy_machine,
]

if __name__ == "__main__":
    sys.exit(run(CASES))
