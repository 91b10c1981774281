#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""What an operator sees while nodes found a cluster, wait for one, or differ in their settings."""

import os
import signal
import subprocess
import sys

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import TOOL, Fleet, are_whole, run, wait  # noqa: E402

KEEP_ALL = {"cluster.split_brain": "keep-all"}


def tool(node, *words):
    return subprocess.run([TOOL, *words, "--socket", node.admin], capture_output=True, text=True, timeout=30,
                          check=False)


def seed_results(node):
    return {row["seed"]: row["result"] for row in node.info().get("seeds", [])}


def waits_after_a_split(node):
    return "lost a split" in node.info().get("waiting", "")


def a_lost_split_is_remembered_until_an_operator_says_found():
    with Fleet(3, **{"cluster.stable_after_ms": 300}) as fleet:
        first = fleet[0]
        first.options["cluster.peers_file"] = f"{fleet.folder}/peers"
        fleet.start()
        wait(15, "three members", lambda: are_whole(fleet.nodes))
        assert "already" in tool(first, "found").stderr
        fleet[1].kill()
        fleet[2].kill()
        wait(30, "the next incarnation waits", lambda: waits_after_a_split(first))
        first.kill()
        first.start()
        wait(10, "the next process waits", lambda: waits_after_a_split(first))
        assert tool(first, "found").returncode == 0
        wait(15, "a cluster of one", lambda: are_whole([first]))
        first.signal(signal.SIGTERM)
        first.process.wait(30)
        with open(first.options["cluster.peers_file"], encoding="utf-8") as file:
            assert "lost-split" not in file.read()


def a_foreign_seed_ends_no_join_and_is_named():
    with Fleet(3) as fleet:
        foreign, late, newcomer = fleet.nodes
        foreign.options["cluster.name"] = "other"
        foreign.seeds = late.seeds = []
        newcomer.seeds = [late.address, foreign.address]
        foreign.start()
        newcomer.start()
        wait(10, "the refusal is shown", lambda: "other" in seed_results(newcomer).get(foreign.address, ""))
        assert f"{foreign.address}: this cluster is other" in tool(newcomer, "info").stdout
        assert newcomer.info()["state"] == "joining"
        late.start()
        wait(15, "two members", lambda: are_whole([late, newcomer]))
        assert seed_results(newcomer)[late.address] == "member"


def keep_all_outlives_a_crash_and_finds_the_restarted_seed():
    with Fleet(3, **KEEP_ALL, **{"cluster.stable_after_ms": 100}) as fleet:
        seed, survivor, newcomer = fleet.nodes
        seed.seeds = []
        survivor.seeds = [seed.address]
        newcomer.seeds = [survivor.address]
        seed.start()
        survivor.start()
        wait(15, "two members", lambda: are_whole([seed, survivor]))
        uid = survivor.info()["uid"]
        seed.kill()
        wait(20, "the crash is seen", lambda: survivor.members()[seed.address][2] == "no")
        newcomer.start()
        wait(20, "the newcomer is up", lambda: newcomer.info().get("state") == "up")
        seed.start()
        wait(20, "three members", lambda: are_whole(fleet.nodes))
        assert survivor.info()["uid"] == uid
        assert all("node.rejoins" not in node.log() for node in fleet.nodes)


def settings_that_differ_are_refused_or_logged_with_both_values():
    with Fleet(3) as fleet:
        seed, slow, available = fleet.nodes
        seed.seeds = []
        slow.seeds = available.seeds = [seed.address]
        slow.options["cluster.stable_after_ms"] = 9000
        available.options.update(KEEP_ALL)
        fleet.start()
        assert available.process.wait(30) == 5
        assert "cluster.split_brain keep-majority, and yours is keep-all" in available.log()
        wait(15, "two members", lambda: are_whole([seed, slow]))
        assert f"key=cluster.stable_after_ms here=3000 there=9000 peer={slow.address}" in seed.log()


def a_healthy_start_and_an_orderly_leave_log_no_warning():
    with Fleet(4) as fleet:
        for node in reversed(fleet.nodes):
            node.start()
        wait(15, "four members", lambda: are_whole(fleet.nodes))
        for node in fleet.nodes:
            node.signal(signal.SIGTERM)
            assert node.process.wait(30) == 0
        lines = [line for node in fleet.nodes for line in node.log().splitlines()]
        warnings = [line for line in lines if " warn " in line or " error " in line]
        # These two report a busy machine.
        assert [line for line in warnings if "note=starved" not in line and "slow" not in line] == [], warnings


CASES = [
    a_lost_split_is_remembered_until_an_operator_says_found,
    a_foreign_seed_ends_no_join_and_is_named,
    keep_all_outlives_a_crash_and_finds_the_restarted_seed,
    settings_that_differ_are_refused_or_logged_with_both_values,
    a_healthy_start_and_an_orderly_leave_log_no_warning,
]


if __name__ == "__main__":
    sys.exit(run(CASES))
