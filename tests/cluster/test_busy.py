#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Membership on a machine whose processors are all busy. This test runs alone."""

import contextlib
import os
import signal
import subprocess
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, Fleet, are_whole, run, wait  # noqa: E402


@contextlib.contextmanager
def busy_processors():
    """Every processor has somebody else to run all the time."""
    hogs = [subprocess.Popen([sys.executable, "-c", "while True: pass"])
            for _ in range(os.cpu_count())]
    try:
        yield
    finally:
        for hog in hogs:
            hog.kill()
            hog.wait()


def worst_score(node, seconds):
    """How much it mistrusts itself at most meanwhile."""
    worst = 0
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        worst = max(worst, node.info().get("health_score", 0))
        time.sleep(0.05)
    return worst


def pauses_of_two_seconds_on_busy_processors_remove_nobody():
    with Fleet(3) as fleet:
        fleet.start()
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        before = fleet[0].incarnations()
        worst = 0
        with busy_processors():
            for _ in range(6 if FULL else 2):
                fleet[2].signal(signal.SIGSTOP)
                time.sleep(2)
                fleet[2].signal(signal.SIGCONT)
                worst = max(worst, worst_score(fleet[2], 8 if FULL else 3))
        wait(10, "three members", lambda: are_whole(fleet.nodes))
        assert fleet[0].incarnations() == before, "somebody was removed"
        wait(5, "it knows that it didn't run", lambda: "note=starved" in fleet[2].log())
        assert worst > 0, "it trusts itself as if nothing had been"
        wait(30, "it trusts itself again", lambda: fleet[2].info().get("health_score") == 0)


sys.exit(run([pauses_of_two_seconds_on_busy_processors_remove_nobody]))
