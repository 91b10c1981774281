# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Compares the Python package with pyzmq, between two processes on loopback.

The measure is the processor time for a message, in all threads of both processes. The systems take turns in each round.

Cases:
  flood          messages of 64 bytes, one way
  flood-asyncio  the same with asyncio
  trip           requests of 64 bytes, one at a time
  trip-asyncio   the same with asyncio
  array          requests with an array of 4 MiB, of which the receiver reads each page
  flood-headers          a flood with two headers, which the receiver reads, beside one without
  flood-asyncio-timeout  `receive` with a timeout, beside one without; only the receiver counts
  subscribe              a guest subscribes and waits for its server, beside a C thread that does not wait for it
  subscribe-asyncio      the same with asyncio

The last four have another of Troupe's own paths as their baseline.
"""

import argparse
import contextlib
import json
import os
import statistics
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

# The number of messages, and the options that are measured beside the defaults.
CASES: dict[str, tuple[int, list[str]]] = {
    "flood": (500000, []), "flood-asyncio": (100000, []), "trip": (5000, ["link.direct"]),
    "trip-asyncio": (3000, ["link.direct"]), "array": (300, ["link.shared_memory"]),
    "flood-headers": (200000, []), "flood-asyncio-timeout": (100000, []), "subscribe": (2000, []),
    "subscribe-asyncio": (2000, [])}
# The case and the system of each baseline that is not pyzmq.
BASELINES = {"flood-headers": ("flood", "defaults"), "flood-asyncio-timeout": ("flood-asyncio", "defaults"),
             "subscribe": ("subscribe", "c"), "subscribe-asyncio": ("subscribe", "c")}
SETTLE_S = 0.3  # For direct lanes and shared memory to be set up.


def processor_time(sides: list[Any]) -> float:
    return sum(time.clock_gettime((~side.pid << 3) | 2) for side in sides)  # As clock_getcpuclockid.


def read_line(side: Any) -> str:
    line: str = side.stdout.readline()
    if not line:
        sys.exit(f"{' '.join(side.args)} has failed")
    return line.strip()


def measure(python: str, case: str, load: str, system: str) -> float:
    """Runs the case, or the load of its baseline. Returns microseconds."""
    command = [python, str(Path(__file__).with_name("side.py")), load, system, str(CASES[case][0])]
    sides: list[Any] = []
    with contextlib.ExitStack() as stack:
        for _ in "server", "client":
            sides.append(stack.enter_context(
                subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)))
            stack.callback(sides[-1].kill)
            command = [*command, read_line(sides[-1])]
        time.sleep(SETTLE_S)
        counted = sides[:1] if case.endswith("timeout") else sides
        began = processor_time(counted)
        for side in sides:
            print(file=side.stdin, flush=True)
        for side in sides:
            read_line(side)
        used = processor_time(counted) - began
    return used / CASES[case][0] * 1e6


def compare(python: str, case: str, runs: int) -> list[dict[str, Any]]:
    systems = ["defaults", *CASES[case][1]]
    loads = {"baseline": BASELINES.get(case, (case, "pyzmq")), **{system: (case, system) for system in systems}}
    rounds = [{name: measure(python, case, *load) for name, load in loads.items()} for _ in range(runs)]
    rows = []
    for system in systems:
        own, ratios = [one[system] for one in rounds], [one[system] / one["baseline"] for one in rounds]
        rows.append({"bench": "python", "case": case, "params": {"options": system, "metric": "cpu-us"}, "runs": runs,
                     "median": statistics.median(own), "min": min(own), "max": max(own),
                     "baseline": statistics.median(one["baseline"] for one in rounds),
                     "ratio": statistics.median(ratios), "spread": [min(ratios), max(ratios)]})
    return rows


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", required=True, help="the build, which has the package in python/")
    parser.add_argument("--python", default="/usr/bin/python3", help="an interpreter that has pyzmq and NumPy")
    parser.add_argument("--case", choices=CASES, action="append")
    parser.add_argument("--runs", type=int, default=5, choices=range(1, 100), metavar="N")
    parser.add_argument("--json", action="store_true")
    arguments = parser.parse_args()
    os.environ.update(PYTHONPATH=f"{arguments.programs}/python", OPENBLAS_NUM_THREADS="1")
    rows = [row for case in arguments.case or CASES for row in compare(arguments.python, case, arguments.runs)]
    if arguments.json:
        return print(json.dumps(rows))
    for row in rows:
        print(f"{row['case']:21} {row['params']['options']:19} {row['median']:9.2f} us, "
              f"baseline {row['baseline']:9.2f} us, ratio {row['ratio']:.2f} "
              f"({row['spread'][0]:.2f} to {row['spread'][1]:.2f})")


if __name__ == "__main__":
    main()
