#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Checks that each fuzzer's corpus reaches the functions that the fuzzer is for, and then runs libFuzzer.

A fuzzer names those functions at the head of its source, in a comment `/* Must reach: NAME... */`. The check replays
only the committed corpus, without mutations. It needs llvm-symbolizer.

New inputs are kept in BUILD/corpus, and those that fail in BUILD/found. TROUPE_TEST_SEED is libFuzzer's seed."""

import argparse
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

HERE = Path(__file__).resolve().parent
LIMITS = ["-timeout=10", "-rss_limit_mb=2048"]


class Failure(Exception):
    pass


def run_libfuzzer(build: Path, name: str, *arguments: str | Path) -> str:
    """Returns libFuzzer's log."""
    program = build / "fuzz" / f"fuzz_{name}"
    (build / "found").mkdir(exist_ok=True)
    result = subprocess.run([program, *LIMITS, f"-artifact_prefix={build}/found/{name}-", *arguments],
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
    if result.returncode == 0:
        return result.stdout
    report = [line[:300] for line in result.stdout.splitlines() if not re.match(r"#\d|\w*COVERED_| +UNCOVERED_", line)]
    replays = [f"replay: {program} {path} # After the fix, add the input to tests/fuzz/corpus/{name}."
               for path in re.findall(r"Test unit written to (.*)", result.stdout)]
    raise Failure("\n".join([f"libFuzzer ended with status {result.returncode}", *report[-100:], *replays]))


def check_reach(build: Path, name: str) -> None:
    comment = re.search(r"/\* Must reach:(.*?)\*/", (HERE / f"fuzz_{name}.c").read_text(), re.DOTALL)
    functions = comment[1].replace("*", " ").split() if comment else []
    if not functions:
        raise Failure("the fuzzer names no function; add a comment /* Must reach: NAME... */")
    log = run_libfuzzer(build, name, "-runs=0", "-print_coverage=1", HERE / "corpus" / name)
    reached = set(re.findall(r"^COVERED_FUNC: hits: \d+ edges: \S+ (\w+) ", log, re.MULTILINE))
    unreached = set(re.findall(r"^UNCOVERED_FUNC: hits: \d+ edges: \S+ (\w+) ", log, re.MULTILINE))
    if not reached:
        raise Failure("libFuzzer reports no function; is llvm-symbolizer installed?")
    problems = [f"the corpus does not reach {function}" if function in unreached else f"there is no function {function}"
                for function in functions if function not in reached]
    if problems:
        raise Failure("; ".join(problems))


def fuzz(build: Path, name: str, seconds: int) -> None:
    grown = build / "corpus" / name
    grown.mkdir(parents=True, exist_ok=True)
    run_libfuzzer(build, name, f"-seed={os.environ.get('TROUPE_TEST_SEED', 0)}", f"-max_total_time={seconds}",
                  grown, HERE / "corpus" / name)


def passes(build: Path, name: str, seconds: int) -> bool:
    outcome = "the corpus reaches its functions"
    try:
        check_reach(build, name)
        if seconds > 0:
            fuzz(build, name, seconds)
            outcome += f"; nothing found in {seconds} s"
    except (Failure, OSError) as failure:
        print(f"{name}: FAILED: {failure}", flush=True)
        return False
    print(f"{name}: {outcome}", flush=True)
    return True


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", metavar="BUILD", type=Path, help="a build of the preset fuzz, with the target fuzzers")
    parser.add_argument("names", metavar="NAME", nargs="*", help="such as link_guest (default: all fuzzers)")
    parser.add_argument("--seconds", type=int, default=0, help="of fresh input for each fuzzer (default: only check)")
    options = parser.parse_intermixed_args()
    names = options.names or sorted(path.stem.removeprefix("fuzz_") for path in HERE.glob("fuzz_*.c"))
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = list(pool.map(lambda name: passes(options.build, name, options.seconds), names))
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
