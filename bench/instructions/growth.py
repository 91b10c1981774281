# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Counts the instructions of adding, using, missing and removing one thing, among N and among 10 N of them.

Exits with 1 if a step costs more than 1.5 times as much at 10 N. A step with a star may grow in proportion to N, so
its bound is 15. Each count is the least of three rounds, which leaves out timers and the resizing of tables.
"""

import argparse
import concurrent.futures
import os
import pathlib
import re
import resource
import sys

from count import Count, library_functions, output_of, profiles_of, read_profile

GROWTH_MAX = 1.5
QUICK_LEN, FULL_LEN = 1000, 30000
STEPS = ("add", "use", "miss", "remove")
CASES_PER_PROCESS = 11
# With real threads, the number of a dispatcher's rounds depends on timing. The simulated cases count these files.
EVENT_LOOP = ("loop", "time_slice", "watchdog", "clock", "wheel", "channel_set")
# Functions of the C library that can hide a walk.
LIBC_WALKS = re.compile("_*(mem|str|qsort)")

Steps = dict[str, dict[int, Count]]  # By the step's name, which may end in a star, and by N.


def measure(program: pathlib.Path, functions: set[str], size: int, names: list[str]) -> dict[str, Steps]:
    cases: dict[str, Steps] = {}
    output, profiles = profiles_of(program, size, *names)
    for line, profile in zip(output.splitlines(), profiles, strict=True):
        name, step, things, operations, is_linear = line.split()
        count = read_profile(profile, functions, int(operations), LIBC_WALKS)
        least = cases.setdefault(name, {}).setdefault(step + "*" * int(is_linear), {})
        least[int(things)] = min(least.get(int(things), count), count, key=Count.total)
    return cases


def report(name: str, steps: Steps) -> bool:
    cells = dict.fromkeys(STEPS, "")
    failures = []
    for step, counts in steps.items():
        few, many = counts.values()
        ratio = many.total() / few.total()
        is_linear = step.endswith("*")
        cells[step.rstrip("*")] = f"{many.total():.0f} {ratio:5.2f}{'*' if is_linear else ' '}"
        if ratio > GROWTH_MAX * (10 if is_linear else 1):
            rises = sorted((few.by_function.get(function, 0) - cost, function)
                           for function, cost in many.by_function.items())
            failures.append(f"    FAILED: {step} grows in " + ", ".join(function for _, function in rises[:2]))
    print(f"{name:24}{max(counts):6}" + "".join(f"{cell:>17}" for cell in cells.values()), *failures, sep="\n",
          flush=True)
    return not failures


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench growth", description=__doc__)
    parser.add_argument("--build", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--full", action="store_true", help=f"10 N is {FULL_LEN:,} instead of {QUICK_LEN:,}")
    parser.add_argument("cases", nargs="*", metavar="PREFIX", help="run only the cases whose names begin so")
    options = parser.parse_args()
    descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (min(descriptors, 8192), descriptors))
    jobs = []
    for kind, left_out in (("edges", EVENT_LOOP), ("nodes", ())):
        program = options.build / "tests" / f"troupe-growth-{kind}"
        functions = library_functions(options.build, left_out)
        names = [name for name in output_of(program).split() if name.startswith(tuple(options.cases) or "")]
        jobs += [(program, functions, FULL_LEN if options.full else QUICK_LEN, names[at:at + CASES_PER_PROCESS])
                 for at in range(0, len(names), CASES_PER_PROCESS)]
    if not jobs:
        parser.error("no case has such a name")
    print(f"{'instructions, and ratio':24}{'10 N':>6}" + "".join(f"{step:>16} " for step in STEPS))
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        verdicts = [report(*case) for cases in pool.map(lambda job: measure(*job), jobs) for case in cases.items()]
    return 0 if all(verdicts) else 1


if __name__ == "__main__":
    sys.exit(main())
