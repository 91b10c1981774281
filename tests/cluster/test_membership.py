#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Membership with real processes on loopback: joining, dying, coming back, pausing, leaving.

Each case starts its own nodes and looks at them through `troupe members --json`."""

import os
import signal
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, SLOWNESS, Fleet, are_whole, run, wait  # noqa: E402

# ---- cases --------------------------------------------------------------------------------------------


def three_nodes_join():
    with Fleet(3) as fleet:
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))


def a_node_killed_and_restarted_at_its_port_is_back_within_ten_seconds():
    with Fleet(3) as fleet:
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        for turn in range(50 if FULL else 20):
            node = fleet[turn % 3]
            node.kill()
            node.start()
            wait(10, f"node {node.index} is back, turn {turn}", lambda: are_whole(fleet.nodes))


def a_node_paused_for_long_comes_back_with_a_new_uid():
    with Fleet(3) as fleet:
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        before = fleet[0].members()[fleet[2].address][0]
        fleet[2].signal(signal.SIGSTOP)
        wait(15, "it is removed", lambda: are_whole(fleet.nodes[:2]))
        fleet[2].signal(signal.SIGCONT)
        wait(20, "it is back", lambda: are_whole(fleet.nodes))
        assert fleet[0].members()[fleet[2].address][0] != before, "the uid is the old one"


def a_node_that_is_told_to_end_leaves():
    with Fleet(3) as fleet:
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        fleet[1].signal(signal.SIGTERM)
        wait(3, "two members", lambda: are_whole([fleet[0], fleet[2]]))
        assert fleet[1].process.wait(10) == 0, "it did not end well"
        assert "member_down" not in fleet[0].log(), "it was taken for dead"
        for node in fleet.nodes:
            assert "registry.refused" not in node.log(), "who joined was taken for a stranger"
            assert "warn link link.lost" not in node.log(), "a good-bye is no reason for a warning"


def the_seed_may_stop_and_others_still_join():
    with Fleet(4) as fleet:
        for node in fleet.nodes[:3]:
            node.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes[:3]))
        fleet[0].signal(signal.SIGTERM)
        wait(10, "two members", lambda: are_whole(fleet.nodes[1:3]))
        fleet[3].start()
        wait(10, "three members", lambda: are_whole(fleet.nodes[1:]))
        assert fleet[0].process.wait(10) == 0, "it did not end well"
        fleet[0].start()
        wait(10, "four members", lambda: are_whole(fleet.nodes))


def nodes_join_within_five_seconds_of_an_absent_seed():
    with Fleet(3) as fleet:
        fleet[1].start()
        fleet[2].start()
        time.sleep(4)
        assert all(row[1] != "up" for row in fleet[1].members().values()), "up without a seed"
        fleet[0].start()
        wait(5, "three members", lambda: are_whole(fleet.nodes))


def a_cluster_killed_as_a_whole_serves_again_within_ten_seconds():
    with Fleet(3) as fleet:
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        for node in fleet.nodes:
            node.kill()
        fleet[0].start()
        fleet[1].start()
        wait(10, "two members", lambda: are_whole(fleet.nodes[:2]))
        fleet[2].start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))


def seeds_that_all_restart_find_the_living():
    with Fleet(4) as fleet:
        seeds = [node.address for node in fleet.nodes[:2]]
        for node in fleet.nodes:
            node.seeds = seeds
        fleet.start()
        wait(10, "four members", lambda: are_whole(fleet.nodes))
        before = fleet[3].members()[fleet[3].address][0]
        for node in fleet.nodes[:2]:
            node.kill()
        for node in fleet.nodes[:2]:
            node.start()
        wait(15, "four members", lambda: are_whole(fleet.nodes))
        assert fleet[3].members()[fleet[3].address][0] == before, "the living had to yield"


def a_wrong_cluster_name_is_refused():
    with Fleet(2) as fleet:
        fleet[0].seeds = [fleet[0].address]
        fleet[0].start()
        wait(10, "one member", lambda: are_whole(fleet.nodes[:1]))
        fleet[1].options["cluster.name"] = "other"
        fleet[1].start()
        assert fleet[1].process.wait(5 * SLOWNESS) == 5, "another exit code"
        assert "node.refused" in fleet[1].log() and "ECLUSTER" in fleet[1].log()
        wait(5, "the member tells, too", lambda: "ECLUSTER" in fleet[0].log())
        assert are_whole(fleet.nodes[:1])


CASES = [
    three_nodes_join,
    a_node_killed_and_restarted_at_its_port_is_back_within_ten_seconds,
    a_node_paused_for_long_comes_back_with_a_new_uid,
    a_node_that_is_told_to_end_leaves,
    the_seed_may_stop_and_others_still_join,
    nodes_join_within_five_seconds_of_an_absent_seed,
    a_cluster_killed_as_a_whole_serves_again_within_ten_seconds,
    seeds_that_all_restart_find_the_living,
    a_wrong_cluster_name_is_refused,
]


sys.exit(run(CASES))
