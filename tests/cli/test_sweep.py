#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The sweep tells cliffs from noise, and the comparison counts leads correctly. No real speed is judged."""

import itertools
import json
import os
import subprocess
import sys

SOURCE = os.environ["TROUPE_SOURCE_DIR"]
sys.path[:0] = [os.path.join(SOURCE, "tests", "support"), os.path.join(SOURCE, "bench", "peers", "topics")]
import compare  # noqa: E402
import sweep  # noqa: E402
from fleet import run  # noqa: E402


def cliffs_of(runs):
    """Each value's list has the rates of exactly the runs that the sweep must make."""
    curve = sweep.measure_curve(tuple(runs), lambda value: runs[value].pop(0))
    assert not any(runs.values()), runs
    return sweep.cliffs(curve)


def steps_are_small_and_avoid_powers_of_two():
    for name, axis in sweep.AXES.items():
        for low, high in itertools.pairwise(axis.values):
            assert low < high <= 2 * low and (high == 2 or high & (high - 1)), (name, high)


def a_cliff_is_found_in_both_directions():
    assert cliffs_of({3: [100] * 3, 5: [39] * 3, 9: [100] * 3, 15: [41]}) == [(5, 3), (5, 9)]
    assert cliffs_of({3: [0] * 3, 5: [0] * 3})


def one_slow_run_is_no_cliff():
    assert not cliffs_of({3: [100] * 3, 5: [10, 90, 80]})


def a_cliff_that_moves_is_measured_again():
    assert cliffs_of({3: [100] * 3, 5: [10, 90, 90], 9: [10] * 3}) == [(9, 5)]


def a_lead_counts_only_over_both_peers():
    runs = {"troupe": [{"ring": 1, "big": 1}], "caf": [{"ring": 9, "big": 2}]}
    assert compare.lead_row("savina", runs)["skipped"]
    assert compare.lead_row("savina", {**runs, "erlang": [{"ring": 1.9, "big": 3}]})["median"] == 1


def the_mix_delivers_every_message():
    program = compare.program_path(os.path.dirname(os.environ["TROUPE_BENCH"]), "troupe", "mix")
    flags = "processes=0 topics=20 size=0 headers=1 groups=1 publishers=2 subscribers=2 time_ms=20".split()
    for kind in ("actors=0", "actors=1"):
        assert json.loads(subprocess.check_output([program, *flags, kind]))["lost"] == 0


CASES = [
    the_mix_delivers_every_message,
    steps_are_small_and_avoid_powers_of_two,
    a_cliff_is_found_in_both_directions,
    one_slow_run_is_no_cliff,
    a_cliff_that_moves_is_measured_again,
    a_lead_counts_only_over_both_peers,
]

if __name__ == "__main__":
    sys.exit(run(CASES))
