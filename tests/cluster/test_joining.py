#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Joining in trouble, with real processes: while others can't be reached, when the joiner thinks better
of it, many at once, and who is dialled no more."""

import os
import signal
import socket
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, SLOWNESS, Fleet, are_whole, run, wait  # noqa: E402

PATIENCE = {"cluster.stable_after_ms": 60000}  # Who can't be reached is not downed meanwhile.
CROWD = 20 if FULL else 6


def row_of(viewer, node):
    """What a node shows of another: (uid, state, reachable), or three times None."""
    return viewer.members().get(node.address, (None, None, None))


# ---- cases --------------------------------------------------------------------------------------------


def a_restarted_node_is_let_in_while_another_can_not_be_reached():
    with Fleet(3, **PATIENCE) as fleet:
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        before = fleet[0].members()
        fleet[1].kill()
        fleet[2].kill()
        wait(20, "the third can't be reached", lambda: row_of(fleet[0], fleet[2])[2] == "no")
        fleet[1].start()
        for viewer in fleet.nodes[:2]:
            wait(15, "the second is let in", lambda: row_of(viewer, fleet[1])[0] not in
                 (None, before[fleet[1].address][0]) and
                 row_of(viewer, fleet[1])[1] in ("up", "weakly_up"))
        assert row_of(fleet[0], fleet[2])[0] == before[fleet[2].address][0], "the third is gone"
        assert row_of(fleet[0], fleet[2])[2] == "no"
        fleet[2].start()
        wait(15, "three members", lambda: are_whole(fleet.nodes))


def a_seed_that_pauses_is_reachable_again_for_all_and_others_join():
    with Fleet(4, **PATIENCE) as fleet:
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        for node in fleet.nodes[:3]:
            node.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes[:3]))
        before = fleet[1].incarnations()
        fleet[0].signal(signal.SIGSTOP)
        others = fleet.nodes[1:3]
        wait(20, "it can't be reached", lambda: all("event=member_unreachable" in node.log()
                                                    for node in others))
        fleet[0].signal(signal.SIGCONT)
        wait(15, "all hear that it can", lambda: all("event=member_reachable" in node.log()
                                                     for node in others))
        wait(10, "three members", lambda: are_whole(fleet.nodes[:3]))
        assert fleet[1].incarnations() == before, "somebody was removed"
        fleet[3].start()
        wait(10, "four members", lambda: are_whole(fleet.nodes))


def a_joiner_does_not_wait_for_ever_for_the_topics_of_a_silent_member():
    with Fleet(3, **PATIENCE, **{"cluster.suspicion_ms": 60000}) as fleet:  # It stays reachable.
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        for node in fleet.nodes[:2]:
            node.start()
        wait(10, "two members", lambda: are_whole(fleet.nodes[:2]))
        assert "node.topics_late" not in fleet[1].log(), "it was late though all answer"
        fleet[1].signal(signal.SIGSTOP)
        fleet[2].start()
        wait(15, "it says that it goes on", lambda: "node.topics_late" in fleet[2].log())
        fleet[1].signal(signal.SIGCONT)
        wait(15, "three members", lambda: are_whole(fleet.nodes))


def a_restarted_seed_lets_others_join():
    with Fleet(3) as fleet:
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        for node in fleet.nodes[:2]:
            node.start()
        wait(10, "two members", lambda: are_whole(fleet.nodes[:2]))
        fleet[0].kill()
        fleet[0].start()
        fleet[2].start()
        wait(15, "three members", lambda: are_whole(fleet.nodes))
        assert "note=other_cluster" not in fleet[1].log(), "the seed formed a second cluster"


def a_node_that_seeks_in_vain_can_leave():
    with Fleet(2) as fleet:
        fleet[1].start()
        wait(5, "it seeks", lambda: "state=joining" in fleet[1].log())
        fleet[1].signal(signal.SIGTERM)
        assert fleet[1].process.wait(5 * SLOWNESS) == 0, "it did not end well"


def a_member_that_is_still_joining_can_leave():
    with Fleet(2, **{"cluster.members_min": 3}) as fleet:
        fleet.start()
        wait(15, "both are joining", lambda: all(row_of(viewer, node)[1] == "joining"
                                                 for viewer in fleet.nodes for node in fleet.nodes))
        fleet[1].signal(signal.SIGTERM)
        assert fleet[1].process.wait(12 * SLOWNESS) == 0, "it did not end well"
        wait(10, "it is gone", lambda: fleet[1].address not in fleet[0].members())
        assert "member_down" not in fleet[0].log(), "it was taken for dead"


def many_that_start_at_once_all_become_up():
    with Fleet(CROWD) as fleet:
        for node in fleet.nodes:
            node.seeds = [seed.address for seed in fleet.nodes[:3]]
        fleet.start()
        wait(30, f"{CROWD} members", lambda: are_whole(fleet.nodes))
        assert sum(node.log().count("note=other_cluster") for node in fleet.nodes) == 0


def accepts(listener):
    """How many connections wait there; they are closed."""
    count = 0
    try:
        while True:
            listener.accept()[0].close()
            count += 1
    except BlockingIOError:
        return count


def a_removed_address_is_dialled_no_more():
    with Fleet(3, **{"cluster.stable_after_ms": 1000}) as fleet:
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        fleet[2].kill()
        with socket.create_server(("127.0.0.1", fleet[2].port)) as listener:
            listener.setblocking(False)
            wait(10, "they try again", lambda: accepts(listener) > 0)
            wait(15, "it is removed", lambda: are_whole(fleet.nodes[:2]))
            wait(10, "attempts under way have ended", lambda: is_silent(listener, 1))
            assert is_silent(listener, 5), "the removed address is still dialled"


def is_silent(listener, seconds):
    """Nobody connects for that long."""
    accepts(listener)
    until = time.monotonic() + seconds
    while time.monotonic() < until:
        if accepts(listener) > 0:
            return False
        time.sleep(0.05)
    return True


CASES = [
    a_restarted_node_is_let_in_while_another_can_not_be_reached,
    a_seed_that_pauses_is_reachable_again_for_all_and_others_join,
    a_joiner_does_not_wait_for_ever_for_the_topics_of_a_silent_member,
    a_restarted_seed_lets_others_join,
    a_node_that_seeks_in_vain_can_leave,
    a_member_that_is_still_joining_can_leave,
    many_that_start_at_once_all_become_up,
    a_removed_address_is_dialled_no_more,
]


sys.exit(run(CASES))
