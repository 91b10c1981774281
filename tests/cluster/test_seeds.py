#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""How nodes find their cluster, with real processes: seeds that start together, or anew while others
live; known peers."""

import os
import random
import signal
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, Fleet, are_whole, free_port, run, wait  # noqa: E402

TOGETHER_RUNS = 200 if FULL else 6
TOGETHER_ABREAST = 3  # Runs at a time: most of each is waiting.


def count(nodes, text):
    """How many lines of their logs have that text."""
    return sum(node.log().count(text) for node in nodes)


# ---- one cluster, never two ---------------------------------------------------------------------------


def check_one_cluster(nodes, may_lose_founder=False):
    wait(20, "one cluster", lambda: are_whole(nodes))
    assert count(nodes, "note=other_cluster") == 0, "two clusters were formed"
    # A founder that dies as the only member takes its cluster with it: who was still joining begins again.
    orphans = count(nodes, "reason=join_lost") if may_lose_founder else 0
    assert count(nodes, "node.rejoins") == orphans, "somebody had to give way"


def seeds_started_together(turn):
    """Three seeds within the same millisecond; their lists in one order or in three; the first one of
    some runs is killed and started again while the cluster forms, or afterwards."""
    dice = random.Random(turn)
    with Fleet(3) as fleet:
        addresses = [node.address for node in fleet.nodes]
        for node in fleet.nodes:
            if turn % 2 == 1:
                own = node.index
                node.seeds = addresses[own:] + addresses[:own]  # Each may found the cluster.
            elif turn % 4 == 2:
                node.seeds = addresses[::-1]
        fleet.start()
        if turn % 3 == 1:
            time.sleep(dice.uniform(0, 3))
            first = fleet.nodes[2 if turn % 4 == 2 else 0]
            first.kill()
            first.start()
        elif turn % 3 == 2:
            wait(20, "one cluster", lambda: are_whole(fleet.nodes))
            fleet[0].kill()
            fleet[0].start()
        check_one_cluster(fleet.nodes, may_lose_founder=turn % 3 == 1)


def seeds_that_start_within_one_millisecond_form_one_cluster():
    failures = []

    def work(turns):
        for turn in turns:
            try:
                seeds_started_together(turn)
            except Exception as error:  # Told below, with the turn that repeats it.
                failures.append(f"turn {turn}: {error}")

    workers = [threading.Thread(target=work, args=(range(i, TOGETHER_RUNS, TOGETHER_ABREAST),))
               for i in range(TOGETHER_ABREAST)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert not failures, "; ".join(failures)


def restart_seeds_past_paused_workers(fleet, pause):
    """The seeds are killed and started again while the workers hear and say nothing."""
    seeds, workers = fleet.nodes[:2], fleet.nodes[2:]
    wait(15, "five members", lambda: are_whole(fleet.nodes))
    before = {node.address: fleet[4].members()[node.address][0] for node in workers}
    for node in workers:
        node.signal(signal.SIGSTOP)
    for node in seeds:
        node.kill()
    for node in seeds:
        node.start()
    time.sleep(pause)
    for node in workers:
        node.signal(signal.SIGCONT)
    wait(30, "five members", lambda: are_whole(fleet.nodes))
    return before == {node.address: fleet[4].members()[node.address][0] for node in workers}


def two_seeds(**options):
    fleet = Fleet(5, **options)
    for node in fleet.nodes:
        node.seeds = [fleet[0].address, fleet[1].address]
    return fleet


def seeds_that_form_a_second_cluster_give_way_to_the_living():
    """The workers are silent for longer than a new cluster takes: two clusters meet, and the larger
    one keeps its members."""
    with two_seeds() as fleet:
        fleet.start()
        assert restart_seeds_past_paused_workers(fleet, 4), "the living had to yield"
        assert count(fleet.nodes, "note=other_cluster") > 0, "no second cluster was formed"


# ---- known peers --------------------------------------------------------------------------------------


def known_by(node):
    try:
        with open(node.options["cluster.peers_file"], encoding="utf-8") as file:
            return {line.strip() for line in file if not line.startswith("#")}
    except FileNotFoundError:
        return set()


def keep_peers(fleet):
    for node in fleet.nodes:
        node.options["cluster.peers_file"] = f"{fleet.folder}/n{node.index}.peers"


def seeds_with_known_peers_wait_for_the_paused():
    """As above, but the seeds know whom they knew: they form nothing while those may be there."""
    with two_seeds() as fleet:
        keep_peers(fleet)
        fleet.start()
        everybody = {node.address for node in fleet.nodes}
        wait(15, "the peers are in the files", lambda: all(
            known_by(node) == everybody - {node.address} for node in fleet.nodes))
        assert restart_seeds_past_paused_workers(fleet, 4), "the living had to yield"
        assert count(fleet.nodes, "note=other_cluster") == 0, "a second cluster was formed"


def a_seed_that_has_moved_finds_the_living_by_known_peers():
    """Nobody dials its new address, and its seeds are itself alone: but for the file it would form."""
    with Fleet(3) as fleet:
        keep_peers(fleet)
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        wait(5, "it knows the others", lambda: len(known_by(fleet[0])) == 2)
        fleet[0].kill()
        fleet[0].port = free_port()
        fleet[0].seeds = [fleet[0].address]
        fleet[0].start()
        wait(20, "three members", lambda: are_whole(fleet.nodes))
        assert count(fleet.nodes, "note=other_cluster") == 0, "a second cluster was formed"


def a_node_that_left_is_struck_off_and_one_that_died_is_not():
    with Fleet(3, **{"cluster.stable_after_ms": 500}) as fleet:
        keep_peers(fleet)
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        wait(5, "it knows the others", lambda: len(known_by(fleet[0])) == 2)
        fleet[1].signal(signal.SIGTERM)
        wait(10, "one is struck off", lambda: known_by(fleet[0]) == {fleet[2].address})
        fleet[2].kill()
        wait(15, "it is removed", lambda: "event=member_removed" in fleet[0].log() and
             fleet[2].address not in fleet[0].members())
        assert known_by(fleet[0]) == {fleet[2].address}
        fleet[0].kill()
        fleet[0].start()
        fleet[1].start()
        wait(12, "two seeds form a cluster without the one that is gone", lambda: are_whole(fleet.nodes[:2]))


def a_damaged_or_unwritable_file_of_peers_is_a_warning():
    with Fleet(2) as fleet:
        keep_peers(fleet)
        with open(fleet[0].options["cluster.peers_file"], "w", encoding="utf-8") as file:
            file.write("nonsense\n" * 3)
        fleet[1].options["cluster.peers_file"] = "/nowhere/peers"
        fleet.start()
        wait(10, "two members", lambda: are_whole(fleet.nodes))
        wait(5, "it is told", lambda: ".peers:1: isn't host:port" in fleet[0].log())
        wait(5, "it is told", lambda: "No such file or directory" in fleet[1].log())
        wait(5, "the file is mended", lambda: known_by(fleet[0]) == {fleet[1].address})
        assert count(fleet.nodes, "node.peers_file") == 2, "it is told more than once"


CASES = [
    seeds_that_start_within_one_millisecond_form_one_cluster,
    seeds_that_form_a_second_cluster_give_way_to_the_living,
    seeds_with_known_peers_wait_for_the_paused,
    a_seed_that_has_moved_finds_the_living_by_known_peers,
    a_node_that_left_is_struck_off_and_one_that_died_is_not,
    a_damaged_or_unwritable_file_of_peers_is_a_warning,
]


if __name__ == "__main__":
    sys.exit(run(CASES))
