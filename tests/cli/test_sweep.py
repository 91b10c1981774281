#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The sweep tells cliffs from noise, and the comparison counts leads correctly. No real speed is judged."""

import contextlib
import io
import itertools
import json
import os
import subprocess
import sys
from unittest import mock

SOURCE = os.environ["TROUPE_SOURCE_DIR"]
sys.path[:0] = [os.path.join(SOURCE, "tests", "support"), os.path.join(SOURCE, "bench", "peers", "topics")]
sys.path.append(os.path.join(SOURCE, "bench"))
import compare  # noqa: E402
import report  # noqa: E402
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


def paced_frames_are_read_whole_and_timed():
    folder = os.path.dirname(os.environ["TROUPE_BENCH"])
    flags = "processes=3 size=100001 rate=100 read_all=1 time_ms=60".split()
    results = compare.run_program(folder, "troupe", "mix", flags)
    assert results["lost"] == 0 and results["p99-us"] >= results["p50-us"] > 0, results


def independent_publishers_deliver_every_message():
    for load in ("beside-slow", "by-handle"):
        assert compare.run_program(os.path.dirname(os.environ["TROUPE_BENCH"]), "troupe", "cores", [load])["lost"] == 0


def rounds_alternate_and_the_manual_shows_their_spread():
    last = compare.LAST_RELEASE
    rates = [("troupe", 8), (last, 10), (last, 20), ("troupe", 14), ("troupe", 36), (last, 30)]

    def run_program(_folder, system, _harness, _flags):
        expected, rate = rates.pop(0)
        assert system == expected
        return {"msg/s": rate}

    with mock.patch.multiple(compare, run_program=run_program, is_installed=lambda *_: True):
        rows = list(compare.json_rows("asks", compare.measure("", compare.CASES["asks"], 3)))
    listed = report.figures.read_figures(os.path.join(SOURCE, "bench", "figures.tsv"))
    figure = next(figure for figure in listed if figure["select"].startswith("case=asks "))
    line, = report.lines_of([figure], {figure["command"]: rows})
    table = report.tables([line._replace(name=f"asks, over {peer}") for peer in ("Zenoh", "NATS")])
    assert table.endswith("|\n| asks | 14 | 20 (×0.8, 0.7–1.2) | 20 (×0.8, 0.7–1.2) |"), table
    assert report.own_results([line]).endswith("| one node, asks | 14 |"), "the manual names no earlier release"


def a_shortfall_within_the_noise_is_no_miss():
    last = compare.LAST_RELEASE
    listed = report.figures.read_figures(os.path.join(SOURCE, "bench", "figures.tsv"))

    def result(case, rates, **changes):
        figure = next(figure for figure in listed
                      if figure["is_judged"] and figure["select"].startswith(f"case={case} ")) | changes
        with mock.patch.multiple(compare, run_program=lambda _, system, *__: {"msg/s": rates[system]},
                                 is_installed=lambda _, system, __: system in rates):
            rows = list(compare.json_rows(case, compare.measure("", compare.CASES[case], 1, with_noise=True)))
        with contextlib.redirect_stdout(io.StringIO()) as output:
            report.figures.show(figure, *report.figures.judge(figure, rows))
        return output.getvalue()

    for again in 80, 125:
        for own, text in (96, "holds"), (81, "within the noise of 1.25"), (79, "FALLS SHORT"):
            assert text in result("asks", {"troupe": own, last: 100, f"{last}:again": again})
    for again, text in (100, "within the noise of 1.30"), (129, "FALLS SHORT"):
        assert text in result("keys-mix-actors", {"troupe": 130, "zenoh": 100, "troupe:again": again}, bound=1.4)


CASES = [
    a_shortfall_within_the_noise_is_no_miss,
    paced_frames_are_read_whole_and_timed,
    independent_publishers_deliver_every_message,
    rounds_alternate_and_the_manual_shows_their_spread,
    the_mix_delivers_every_message,
    steps_are_small_and_avoid_powers_of_two,
    a_cliff_is_found_in_both_directions,
    one_slow_run_is_no_cliff,
    a_cliff_that_moves_is_measured_again,
    a_lead_counts_only_over_both_peers,
]

if __name__ == "__main__":
    sys.exit(run(CASES))
