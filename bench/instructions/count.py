#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Counts the library's instructions for one message on each hot path, and compares them with recorded.tsv.

Exits with 1 if a path has risen by more than 3 %, allocates, or takes a node-wide lock for more than one message in
20, or if a single message costs 1.3 times as much among 64 dispatchers as among two. The recorded counts are of one
compiler and architecture. With another, they are not compared.
"""

import argparse
import collections
import concurrent.futures
import dataclasses
import os
import pathlib
import re
import subprocess
import sys
import tempfile

RECORDED = pathlib.Path(__file__).with_name("recorded.tsv")
RISE_MAX = 1.03
# A cluster's own traffic goes on beside the messages, and allocates now and then.
ALLOCATIONS_MAX = 0.001
# With tracing on, a call keeps 0.9 of its rate. Each sampled span is an allocation.
CALL, CALL_TRACED = "call", "call-traced"
TRACED_RATIO_MAX = 1.11
# The library allocates through these alone. So does the simulator, whose calls do not count.
ALLOCATORS = {"trp_alloc", "trp_calloc", "trp_realloc", "trp_alloc_aligned", "trp_calloc_aligned", "trp_alloc_large",
              "trp_memdup"}
# The simulator digests each packet with this function of the library.
DIGEST = "trp_hash_stable"
LOCKS_MAX = 0.05
LOCK = re.compile(r"trp_fake_pthread_(mutex|rwlock|spin)_(try|timed|rd|wr)?lock$")
# Every lock counts as node-wide, except in the functions that lock one port, inbox, dispatcher or shared cache.
PRIVATE_LOCKERS = re.compile(r"(trp_|troupe_)?(port|inbox|letter_queue|shared_cache)_"
                             r"|trp_mutex_lock_soon|dispatcher_poll|borrow")
# These send one message at a time. Each then bears a frame's locks in the link, and much of the node's periodic work.
SINGLE_FEW, SINGLE_MANY = "single-among-2", "single-among-64"
SINGLE_RATIO_MAX = 1.3
# A thread sends its replies in short batches, which share those costs.
BATCHED, BATCHED_LOCKS_MAX = "inbox-remote-reply", 0.25


@dataclasses.dataclass
class Count:
    """Figures for one message."""

    by_function: dict[str, float]
    allocations: float
    locks_by_function: dict[str, float]

    def total(self) -> float:
        return sum(self.by_function.values())

    def locks(self) -> float:
        return sum(self.locks_by_function.values())


def output_of(*command: object) -> str:
    return subprocess.run([str(word) for word in command], check=True, stdout=subprocess.PIPE, text=True).stdout


def library_functions(build: pathlib.Path, without_files: tuple[str, ...] = ()) -> set[str]:
    symbols = output_of("nm", "-A", "--defined-only", build / "libtroupe.a")
    rows = (line.rsplit(None, 2) for line in symbols.splitlines())
    return {row[2] for row in rows
            if len(row) == 3 and row[1] in "tT" and row[0].split(":")[-2].removesuffix(".c.o") not in without_files}


def toolchain(program: pathlib.Path) -> str:
    compilers = {line.split("]", 1)[1].strip() for line in output_of("readelf", "-p", ".comment", program).splitlines()
                 if "]" in line and "Linker:" not in line}
    return " ".join([os.uname().machine, *sorted(compiler.split(")")[-1].strip() for compiler in compilers)])


def read_profile(text: str, functions: set[str], messages: int, callees: re.Pattern[str] | None = None) -> Count:
    """In callgrind's format, the cost after a line `calls=` is the callee's, and is listed there again.

    Calls that leave the library count for their caller if they match `callees`.
    """
    instructions: collections.Counter[str] = collections.Counter()
    locks: collections.Counter[str] = collections.Counter()
    allocations = 0
    function = callee = ""
    is_call = False
    for line in text.splitlines():
        key, _, value = line.partition("=")
        if key == "fn":
            function = value.split("'")[0]
        elif key == "cfn":
            callee = value.split("'")[0]
        elif key == "calls":
            is_call = True
            if function in functions and function not in ALLOCATORS and callee in ALLOCATORS:
                allocations += int(value.split()[0])
            if function in functions and LOCK.match(callee) and not PRIVATE_LOCKERS.match(function):
                locks[function] += int(value.split()[0])
        elif line[:1].isdigit():
            if not is_call and function in functions:
                instructions[function] += int(line.split()[1])
            elif function in functions and callees and callee not in functions and callees.match(callee):
                instructions[function] += int(line.split()[1])
            elif is_call and callee == DIGEST and function not in functions:
                instructions[callee] -= int(line.split()[1])
            is_call = False
    return Count({name: count / messages for name, count in instructions.items()}, allocations / messages,
                 {name: count / messages for name, count in locks.items()})


def profiles_of(*command: object) -> tuple[str, list[str]]:
    """The program's output, and a profile from each of its calls of count_begin to the next of count_end."""
    with tempfile.TemporaryDirectory() as folder:
        output = output_of("valgrind", "--quiet", "--tool=callgrind", f"--callgrind-out-file={folder}/out",
                           "--compress-strings=no", "--compress-pos=no", "--zero-before=count_begin",
                           "--dump-before=count_end", *command)
        files = sorted(pathlib.Path(folder).glob("out.*"), key=lambda file: int(file.suffix[1:]))
        return output, [file.read_text() for file in files]


def count_path(program: pathlib.Path, functions: set[str], path: str) -> Count:
    messages, profiles = profiles_of(program, path)
    return read_profile(profiles[0], functions, int(messages))


def report(counts: dict[str, Count], recorded: dict[str, str], is_comparable: bool) -> bool:
    holds = True
    print(f"{'path':28}{'instructions':>14}{'recorded':>10}{'mallocs':>9}{'locks':>8}")
    for path, count in counts.items():
        verdict = ""
        is_flood = path not in (SINGLE_FEW, SINGLE_MANY, CALL_TRACED, BATCHED)
        if is_flood and count.allocations > ALLOCATIONS_MAX:
            verdict = "  FAILED: it allocates"
        elif (is_flood and count.locks() > LOCKS_MAX) or (path == BATCHED and count.locks() > BATCHED_LOCKS_MAX):
            verdict = "  FAILED: it locks in " + max(count.locks_by_function, key=count.locks_by_function.__getitem__)
        elif is_comparable and count.total() > float(recorded.get(path, 0)) * RISE_MAX:
            verdict = "  FAILED: more than 3 % above the record"
        print(f"{path:28}{count.total():14.1f}{recorded.get(path, '-'):>10}{count.allocations:9.3f}"
              f"{count.locks():8.3f}{verdict}")
        holds = holds and not verdict
    ratios = [("A single message among 64 dispatchers over 2", SINGLE_MANY, SINGLE_FEW, SINGLE_RATIO_MAX),
              ("A call with one trace in 100 sampled over one without tracing", CALL_TRACED, CALL, TRACED_RATIO_MAX)]
    for title, more, less, ratio_max in ratios:
        if more in counts and less in counts:
            ratio = counts[more].total() / counts[less].total()
            is_judged = is_comparable or less != CALL  # Another compiler may not vectorize the header's check.
            verdict = f"  FAILED: more than {ratio_max}" if is_judged and ratio > ratio_max else ""
            print(f"{title}: {ratio:.2f}{verdict}")
            holds = holds and not verdict
    return holds


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/bench instructions", description=__doc__)
    parser.add_argument("--build", type=pathlib.Path, required=True, help=argparse.SUPPRESS)
    parser.add_argument("--record", action="store_true", help="write the counts to recorded.tsv")
    parser.add_argument("--functions", action="store_true", help="also list each path's functions")
    parser.add_argument("paths", nargs="*", metavar="PATH", help="count only these")
    options = parser.parse_args()
    program = options.build / "tests" / "troupe-bench-paths"
    known = output_of(program).split()
    if not set(options.paths) <= set(known):
        parser.error("the paths are " + ", ".join(known))
    paths = options.paths or known
    functions = library_functions(options.build)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        counts = dict(zip(paths, pool.map(lambda path: count_path(program, functions, path), paths)))
    for path, count in counts.items() if options.functions else ():
        print(path)
        for cost, name in sorted(((cost, name) for name, cost in count.by_function.items()), reverse=True):
            if cost >= 1:
                print(f"{cost:10.1f}  {name}")
        for name, locks in count.locks_by_function.items():
            print(f"{locks:10.3f}  locks in {name}")
    recorded = dict(line.split("\t") for line in RECORDED.read_text().splitlines())
    if options.record:
        recorded |= {"toolchain": toolchain(program)} | {path: f"{count.total():.1f}" for path, count in counts.items()}
        RECORDED.write_text("".join(f"{key}\t{value}\n" for key, value in recorded.items()))
    is_comparable = recorded["toolchain"] == toolchain(program)
    if not is_comparable:
        print(f"The record is of {recorded['toolchain']}, not {toolchain(program)}: instructions are not judged.")
    return 0 if report(counts, recorded, is_comparable) else 1


if __name__ == "__main__":
    sys.exit(main())
