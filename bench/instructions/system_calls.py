# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Counts the system calls of both nodes for a single message, from a port to an inbox on another node.

Exits with 1 if a path takes more than its limit. Each count is the fifth percentile of 100 messages. That leaves out
the opening of lanes, acks, pings and contended locks, which meet most messages on a busy machine.
"""

import argparse
import collections
import concurrent.futures
import pathlib
import re
import subprocess
import sys

LIMITS = {"libzmq": 28, "direct": 4}
TOPICS = ("ordinary", "priority")
SERIES_MARK, MESSAGE_MARK = "getpgrp", "getppid"
# The program's own pauses; clocks, which are system calls only under Valgrind; and a thread's look at its priority,
# which happens every 16 ms.
IGNORED = {"clock_nanosleep", "nanosleep", "clock_gettime", "gettimeofday", "time", "getpriority", "sched_getscheduler"}
# A blocking call has a second line for its result, in which "..." stands for the name.
CALL = re.compile(r"SYSCALL\[\d+,\d+\]\(\d+\) (?:sys_)?(\w+)")
LOOPBACK = pathlib.Path(__file__).resolve().parents[2] / "scripts" / "lib" / "loopback.py"

Calls = collections.Counter[str]


def count_lane(program: pathlib.Path, lane: str) -> dict[str, Calls]:
    """Valgrind sees the calls of every thread and library, and needs no right to trace."""
    trace = subprocess.run([sys.executable, LOOPBACK, "valgrind", "--quiet", "--tool=none", "--trace-syscalls=yes",
                            "--log-fd=1", program, lane], check=True, stdout=subprocess.PIPE, errors="replace").stdout
    series: list[list[Calls]] = []
    message = Calls()
    for name in CALL.findall(trace):
        if name == SERIES_MARK:
            series.append([])
        elif name == MESSAGE_MARK and series:
            message = Calls()
            series[-1].append(message)
        elif name not in IGNORED:
            message[name] += 1
    typical = [sorted(messages, key=collections.Counter.total)[len(messages) // 20] for messages in series if messages]
    if len(typical) < len(TOPICS) or not all(typical):
        sys.exit("Valgrind's trace shows no calls for the messages. Its format may have changed.")
    return dict(zip(TOPICS, typical[-len(TOPICS):]))


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench system-calls", description=__doc__)
    parser.add_argument("--build", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    program = parser.parse_args().build.resolve() / "tests" / "troupe-bench-system-calls"
    with concurrent.futures.ThreadPoolExecutor() as pool:
        lanes = dict(zip(LIMITS, pool.map(lambda lane: count_lane(program, lane), LIMITS)))
    holds = True
    print(f"{'single message':28}{'system calls':>14}{'limit':>10}")
    for lane, topics in lanes.items():
        for topic, calls in topics.items():
            verdict = "FAILED: " if calls.total() > LIMITS[lane] else ""
            names = ", ".join(f"{count} {name}" for name, count in sorted(calls.items()))
            print(f"{f'{lane}, {topic} topic':28}{calls.total():14}{LIMITS[lane]:10}  {verdict}{names}")
            holds = holds and not verdict
    return 0 if holds else 1


if __name__ == "__main__":
    sys.exit(main())
