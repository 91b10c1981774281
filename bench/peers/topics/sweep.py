#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Varies one property of a flood at a time, and fails if a rate is below 0.4 of its neighbour's."""

import argparse
import functools
import itertools
import pathlib
import signal
import statistics
import subprocess
import sys
from collections.abc import Callable
from typing import NamedTuple

import compare

Curve = dict[int, float]  # The deliveries a second at each value.

SHARE_MIN = 0.4
SUSPECT_RUNS = 3
COLOURS = (1, 2, 3, 4, 7)  # gnuplot's numbers, one for each route.
ROUTES = {  # The flags are those of ../mix/mix.h.
    "node": "actors=1 processes=0",
    "link": "actors=1",
    "threads": "",
    "dispatcher": "actors=1 processes=0 dispatchers=1",
    "busy": "actors=1 size=600 work_ns=5000",
}


class Axis(NamedTuple):
    values: tuple[int, ...]  # Buffers and limits fit powers of two best, so these are avoided above 2.
    flags: str = ""
    routes: tuple[str, ...] = ("node", "link", "threads")


AXES = {
    "size": Axis((24, 40, 70, 120, 200, 350, 600, 1100, 1900, 3000, 5000, 9000, 15000, 25000, 45000, 75000, 130000),
                 "publishers=3"),
    "burst": Axis((1, 2, 3, 6, 11, 20, 36, 60, 100, 180, 300, 600, 1100), "size=40", ("node", "link", "dispatcher")),
    "publishers": Axis((1, 2, 3, 5, 9, 15, 27, 50), "size=600"),
    "topics": Axis((1, 2, 3, 6, 12, 24, 45, 90, 170, 300, 600, 1100, 2100), "size=100",
                   ("node", "link", "threads", "busy")),
    "subscribers": Axis((1, 2, 3, 5, 9, 15, 27, 50), "size=100"),
    "dispatchers": Axis((1, 2, 3, 5, 7, 12), "size=100 publishers=3 subscribers=3"),
}


def cliffs(curve: Curve) -> list[tuple[int, int]]:
    """Each value whose rate is too low, with the neighbour that shows it."""
    pairs = (sorted(pair, key=curve.__getitem__) for pair in itertools.pairwise(curve))
    return [(low, high) for low, high in pairs if curve[low] == 0 or curve[low] < SHARE_MIN * curve[high]]


def measure_curve(values: tuple[int, ...], measure: Callable[[int], float]) -> Curve:
    """Both sides of a cliff are measured again. A new median can move the cliff to the next pair."""
    rates = {value: [measure(value)] for value in values}
    while True:
        curve = {value: statistics.median(runs) for value, runs in rates.items()}
        suspects = {value for pair in cliffs(curve) for value in pair if len(rates[value]) < SUSPECT_RUNS}
        if not suspects:
            return curve
        for value in sorted(suspects) * (SUSPECT_RUNS - 1):  # In turn, because the machine's speed drifts.
            rates[value].append(measure(value))


def measure_point(arguments: argparse.Namespace, axis: str, route: str, value: int) -> float:
    """A run that fails or loses a message ends its curve."""
    flags = f"{AXES[axis].flags} {ROUTES[route]} {axis}={value} time_ms={arguments.ms}"
    return compare.run_program(arguments.programs, "troupe", "mix", flags.split())["msg/s"]


def draw(curves: dict[str, dict[str, Curve]], path: pathlib.Path) -> None:
    columns, rows = min(2, len(curves)), (len(curves) + 1) // 2
    script = [f"set terminal svg size {480 * columns},{320 * rows} font 'sans,12' background 'white'",
              "set logscale xy; set grid; set border 3; set tics nomirror; set key above samplen 1",
              "set autoscale xfix; set ylabel 'deliveries a second'; set format y '%.0s %c'",
              f"set multiplot layout {rows},{columns}"]
    for axis, routes in curves.items():
        values = AXES[axis].values
        lines = [f"'-' with linespoints lc {COLOURS[list(ROUTES).index(route)]} pt 7 ps 0.4 title '{route}'"
                 for route in routes]
        script += [f"set xlabel '{axis}'; set xtics {values[::1 + len(values) // 8]}", f"plot {', '.join(lines)}"]
        for curve in routes.values():
            script += [*(f"{value} {max(rate, 1)}" for value, rate in curve.items()), "e"]
    path.write_text(subprocess.check_output(["gnuplot"], input="\n".join([*script, "unset multiplot"]), text=True))


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="scripts/bench sweep", description=__doc__)
    parser.add_argument("axes", nargs="*", metavar="AXIS", help=f"{', '.join(AXES)} (all)")
    parser.add_argument("--programs", required=True, metavar="FOLDER", help="where troupe-mix-troupe is")
    parser.add_argument("--route", choices=ROUTES, help="measure only this curve of each axis")
    parser.add_argument("--ms", type=int, default=400, help="the measured time of a point (400)")
    parser.add_argument("--plot", type=pathlib.Path, metavar="FILE", help="the chart (sweep.svg beside the programs)")
    arguments = parser.parse_args()
    for axis in arguments.axes:
        if axis not in AXES:
            parser.error(f"no axis '{axis}'; there are: {', '.join(AXES)}")
    return arguments


def main() -> int:
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # Unwinding ends the child processes.
    curves: dict[str, dict[str, Curve]] = {}
    faults = []
    print("Thousands of deliveries a second:")
    for axis in arguments.axes or AXES:
        values = AXES[axis].values
        print(f"\n{axis:<12}" + "".join(f"{value:>7}" for value in values))
        for route in [arguments.route] if arguments.route else AXES[axis].routes:
            try:
                curve = measure_curve(values, functools.partial(measure_point, arguments, axis, route))
            except compare.RunError as error:
                faults.append(f"FAILED {route}: {error}")
                continue
            curves.setdefault(axis, {})[route] = curve
            print(f"  {route:<10}" + "".join(f"{rate / 1e3:>7.0f}" for rate in curve.values()), flush=True)
            faults += [f"CLIFF {route}: {axis}={low} has {curve[low] / max(curve[high], 1):.2f} of {axis}={high}"
                       for low, high in cliffs(curve)]
    print("", *faults or [f"No point is below {SHARE_MIN} of its neighbour."], sep="\n")
    if curves:
        path = arguments.plot or pathlib.Path(arguments.programs, "sweep.svg")
        try:
            draw(curves, path)
            print(f"The curves are in {path}.")
        except (OSError, subprocess.CalledProcessError) as error:
            print(f"The curves are not drawn: {error}", file=sys.stderr)
    return int(bool(faults))


if __name__ == "__main__":
    sys.exit(main())
