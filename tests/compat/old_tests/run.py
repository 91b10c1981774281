#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Runs the unchanged tests of earlier releases against today's library and tools, which it builds in build/strict.

The failures must be exactly those of differences.txt. Each test's output goes to build/old-tests/RELEASE/logs."""

import argparse
import concurrent.futures
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import differences

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[2]
TODAY = SOURCE / "build" / "strict"
RELEASES = [path.parent.name for path in sorted(HERE.parent.glob("*/commit"))][2:]  # From 0.3.0 on.
PROCESSORS = len(os.sched_getaffinity(0))
TOOLS = ["troupe", "troupec", "troupe-bench"]

LEFT_OUT = re.compile("|".join([
    r"(sim|store|unit\.(base|cluster|link|sim))\..*",  # Their subjects are internal parts.
    r"simulator\.(regressions|replay|seeds|symbols)",  # So is the program of scripts/sim.
    r"(docs|install)\..*|cli\.(figures|scripts|sweep)",  # They test the release's own pages, build and scripts.
    r"(compat|examples)\..*"]))  # The other checks of `.ci/nightly compat` do their work.
UNUSED_PROGRAMS = re.compile(r"troupe-(sim|postgres-cases|bench-.*|growth-.*|ledger|footprint|keyed|stored|entries)")
# A test of the public API may use these internal names as tools. With any other one, it is a test of internals.
HELPERS = re.compile(r"trp_((clock|memory|random|sockaddr|text|view)_\w+|c?alloc|free|id_make|runtime_options_t"
                     r"|min|max|or|(load|store)_[lb]e\d+|shard_(first_id|of_key|rank)|durable_report(_t)?)")
HELPER_HEADERS = re.compile(r"(base|simulator|support|unit)/.*|.*/(durable|rows|sockaddr)\.h")
# These fixtures build nodes from internal parts, so they have to follow today's internals.
FIXTURES = ["support/runtime.[ch]", "puppet/silence.c", "unit/rpc/nodes.[ch]", "unit/pubsub/town.[ch]",
            "unit/gateway/lobby.h", "unit/gateway/udp.h", "unit/protocol/pipe.h", "unit/contract/breed.[ch]"]


def output(*command, data=None):
    done = subprocess.run(command, input=data, capture_output=True, cwd=SOURCE, check=False)
    if done.returncode != 0:
        sys.exit(f"failed: {' '.join(map(str, command))[:200]}\n{(done.stdout + done.stderr).decode()[-8000:]}")
    return done.stdout


def link(path, target):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    path.symlink_to(target)


def export(release, tree):
    """Overwrites any edit. The tree gets no source of the release's library or tools, so no test can use them."""
    commit = (HERE.parent / release / "commit").read_text().strip()
    tree.mkdir(parents=True, exist_ok=True)
    output("tar", "-xC", tree, data=output("git", "archive", commit, "--", ".", ":!src", ":!include", ":!tools"))
    for name in "cmake/TroupeFuzzers.cmake", "cmake/TroupeHeaders.cmake", "src/testkit/store/memory_store.c":
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        (tree / name).write_text("")  # Only tests that are left out need them.
    shutil.copy2(HERE / "CMakeLists.txt", tree)
    link(tree / "include", SOURCE / "include")
    for pattern in FIXTURES:
        for path in SOURCE.glob(f"tests/{pattern}"):
            shutil.copy2(path, tree / path.relative_to(SOURCE))
    shutil.copytree(tree / "clients/js", tree / "todays-client", dirs_exist_ok=True)
    shutil.copytree(SOURCE / "clients/js/src", tree / "todays-client/src", dirs_exist_ok=True)


def install_npm_packages(tree, build):
    """The tests cannot reach a registry. Those of 0.3.0 expect the packages in the build folder."""
    example = tree / "examples/nats"
    output("bash", "-c", '. scripts/lib/common.sh && npm_install "$0"', example)
    shutil.copytree(example, build / "tests/nats-npm", dirs_exist_ok=True)
    shutil.copy(example / "package-lock.json", build / "tests/nats-npm/installed.json")


def use_todays_python_package(build):
    """Replaces the links to the release's own modules, which its CMake files have made."""
    package = build / "python/troupe"
    if package.exists():
        shutil.rmtree(package)
        for path in TODAY.glob("python/troupe/*.*"):
            link(package / path.name, path)


def c_source(tree, name):
    *folders, subject = name.removesuffix(".direct").split(".")
    return tree.joinpath("tests", *folders, f"test_{subject}.c")


def is_public(tree, name):
    path = c_source(tree, name)
    text = path.read_text() if path.exists() else ""
    return (not LEFT_OUT.fullmatch(name)
            and all(HELPERS.fullmatch(word) for word in re.findall(r"\btrp_\w+", text))
            and all(HELPER_HEADERS.fullmatch(header) for header in re.findall(r'#include "(.*/.*)"', text))
            and not re.search(r"node\.runtime|->runtime", text))


def listed_tests(build):
    return json.loads(output("ctest", "--test-dir", build, "--show-only=json-v1"))["tests"]


def prepare(release, pattern):
    """Builds the selected tests, and returns ctest's descriptions of them."""
    tree, build = (TODAY.parent / "old-tests" / release / name for name in ("source", "build"))
    export(release, tree)
    for path in [*(TODAY / tool for tool in TOOLS), *TODAY.glob("libtroupe*"), *TODAY.glob("*.pc")]:
        link(build / path.name, path)
    output("cmake", "-S", tree, "-B", build, "-G", "Ninja", f"-DTODAY_SOURCE={SOURCE}", f"-DTODAY_BUILD={TODAY}")
    use_todays_python_package(build)
    names = [test["name"] for test in listed_tests(build)
             if re.search(pattern, test["name"]) and is_public(tree, test["name"])]
    targets = ["test_" + name.removesuffix(".direct").replace(".", "_")
               for name in names if c_source(tree, name).exists()]
    if len(targets) < len(names):  # Scripts drive programs.
        known = output("ninja", "-C", build, "-t", "targets", "all").decode()
        programs = re.findall(r"^tests/(troupe-\S+):", known, re.M)
        targets += [name for name in programs if not UNUSED_PROGRAMS.fullmatch(name)]
    if any(name.startswith("nats.") for name in names):
        install_npm_packages(tree, build)
    if targets:
        output("ninja", "-C", build, "--quiet", "-k", "0", "-j", str(PROCESSORS), *targets)
    (build / "skipped.txt").unlink(missing_ok=True)
    return [{"release": release, **test, **{entry["name"]: entry["value"] for entry in test["properties"]}}
            for test in listed_tests(build) if test["name"] in names]


def check_origin(build):
    """No other Troupe, such as an installed one, may get into the programs: by the linker, or by the loader."""
    commands = output("ninja", "-C", build, "-t", "commands").decode()
    libraries = set(re.findall(r"\S*(?:libtroupe(?:-sim|_testing)?\.\S+|-ltroupe(?:-sim)? )", commands))
    assert {Path(name).parent for name in libraries} == {TODAY}, libraries
    for tool in TOOLS:
        assert (build / tool).samefile(TODAY / tool), tool
    for program in (build / name for name in re.findall(r" -o (tests/\S+)", commands)):
        if program.exists():
            assert f"path: [{TODAY}" in output("readelf", "-d", program).decode(), f"{program} loads other engines"


def run_test(test):
    """Runs it in a network of its own. Returns the exit status and the log."""
    log = Path(test["WORKING_DIRECTORY"]).with_name("logs") / f"{test['name']}.log"
    log.parent.mkdir(exist_ok=True)
    environment = os.environ | dict(setting.split("=", 1) for setting in test["ENVIRONMENT"])
    with log.open("w") as file, subprocess.Popen(
            [sys.executable, SOURCE / "scripts/lib/loopback.py", *test["command"]], cwd=test["WORKING_DIRECTORY"],
            env=environment, stdin=subprocess.DEVNULL, stdout=file, stderr=file, start_new_session=True) as process:
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(test["TIMEOUT"] * 3)  # The limits were made for an optimized build.
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
    return process.returncode, log


def judge(test, entries):
    begin = time.monotonic()
    status, log = run_test(test)
    own = [entry for entry in entries if test["release"] in entry.releases and entry.test == test["name"]]
    problems = differences.compare(own, status, log.read_text(errors="replace"))
    result = "FAILED" if problems else {0: "passed", differences.SKIPPED: "skipped"}.get(status, "as listed")
    lines = [f"{result:9} {time.monotonic() - begin:5.1f} s  {test['release']} {test['name']}"]
    if problems:
        lines += [f"    {line}" for line in (*problems, f"see {log.relative_to(SOURCE)}")]
        lines += [f"replay: {HERE.relative_to(SOURCE)}/run.py --release {test['release']} '^{test['name']}$'"]
    print("\n".join(lines) + "\n", end="", flush=True)
    return result


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--release", choices=RELEASES, help="only the tests of this release")
    parser.add_argument("name", nargs="?", default="", help="only the tests whose name matches this regular expression")
    arguments = parser.parse_args()
    for name in "LD_LIBRARY_PATH", "TROUPE_TEST_SEED", "TROUPE_SIM_SEED", "TROUPE_TEST_FULL", "TROUPE_TEST_CASES":
        os.environ.pop(name, None)  # The list holds for today's libraries, and the tests' own seeds and counts.
    entries = differences.read((HERE / "differences.txt").read_text())
    output("bash", "-c", '. scripts/lib/common.sh && configure_and_build strict "$0" "$@"', TODAY,
           *TOOLS, "troupe_shared", "troupe_sim", "troupe_testing", "troupe-python")
    releases = [arguments.release] if arguments.release else RELEASES
    tests = [test for release in releases for test in prepare(release, arguments.name)]
    if not tests:
        sys.exit("no test of the public interface has such a name")
    for build in {test["WORKING_DIRECTORY"] for test in tests}:
        check_origin(Path(build))
    unknown = {(release, entry.test) for entry in entries for release in entry.releases
               if arguments.release in (None, release) and re.search(arguments.name, entry.test)}
    unknown -= {(test["release"], test["name"]) for test in tests}
    if unknown:
        sys.exit(f"differences.txt names tests that do not run: {sorted(unknown)}")

    tests.sort(key=lambda test: -test["TIMEOUT"])  # The long ones begin first. Most tests wait more than they work.
    alone = [test for test in tests if test.get("RUN_SERIAL") or test.get("PROCESSORS", 1) > 1]
    with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("TROUPE_TEST_JOBS", 4 * PROCESSORS))) as pool:
        results = list(pool.map(lambda test: judge(test, entries), [test for test in tests if test not in alone]))
    results += [judge(test, entries) for test in alone]
    print(", ".join(f"{results.count(name)} {name.lower()}" for name in ("passed", "as listed", "skipped", "FAILED")))
    return int("FAILED" in results)


if __name__ == "__main__":
    sys.exit(main())
