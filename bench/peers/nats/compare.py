# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Loads `troupe node` and nats-server in turn with the same client. Each run has a new server with default options.
The cases `typed-*` compare a node's publish of a contract's message with that of its JSON as a text."""

import argparse
import json
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile

CASES = {
    "one": ("fan 1 2000000", "ns of processor time for a message to 1 subscriber"),
    "ten": ("fan 10 400000", "ns of processor time for a delivery to 1 of 10"),
    "requests": ("request 64 100000", "ns of processor time for a request, 64 in flight"),
    "turns": ("request 1 10000", "ns of processor time for a request, one at a time"),
    "trip": ("trip 1 5000", "ns for the round trip of a request, p50"),
    "connect": ("connect 11 4000", "ns of processor time to connect and subscribe 11 times"),
    "idle": ("idle 1 10000", "bytes for each of 10,000 idle clients"),
    # With smaller batches, libnats itself limits the rate for both servers.
    "pull": ("500 200000", "entries a second for a pull consumer, 500 at a time"),
    "typed-one": ("1 100000", "ns of processor time for a typed publish to 1 client"),
    "typed-hundred": ("100 3000", "ns of processor time for a typed publish to 100"),
}


def run_once(command: list[str], load: str, case: str) -> float:
    """Starts a server, and returns the figure of one load."""
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as server:
        try:
            log = ""
            for line in server.stderr or []:
                log += line
                if "state=up" in line or "Server is ready" in line:
                    break
            port = re.findall(r"(?:nats://|connections on )127.0.0.1:(\d+)", log)[0]
            return float(subprocess.check_output([load, str(server.pid), port, *CASES[case][0].split()]))
        finally:
            server.kill()


def run_case(commands: list[list[str]], programs: str, case: str) -> list[float]:
    """Returns a figure for each server. Their stores lie in the build folder, because /tmp may be in memory."""
    if case.startswith("typed-"):
        figures = subprocess.check_output([os.path.join(programs, "troupe-bench-typed"), *CASES[case][0].split()])
        return [float(figure) for figure in figures.split()]
    if case != "pull":
        return [run_once(command, os.path.join(programs, "troupe-bench-nats"), case) for command in commands]
    with tempfile.TemporaryDirectory(dir=programs) as folder:
        stores = [[f"--store.url={folder}/troupe.db"], ["-js", "-sd", folder]]
        return [run_once(command + store, os.path.join(programs, "troupe-bench-pull"), case)
                for command, store in zip(commands, stores)]


def main() -> None:
    """Prints the medians and their ratio. A run that fails ends the program."""
    listed = "Cases:\n" + "".join(f"  {case:10} {summary}\n" for case, (_, summary) in CASES.items())
    parser = argparse.ArgumentParser(description=__doc__, epilog=listed, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--programs", required=True, help="the build folder")
    parser.add_argument("--case", metavar="NAME,...", default=",".join(CASES))
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--json", action="store_true")
    arguments = parser.parse_args()
    cases = arguments.case.split(",")
    if not set(cases) <= set(CASES):
        parser.error(f"the cases are: {', '.join(CASES)}")
    reference = shutil.which("nats-server", path=os.environ["PATH"] + ":/usr/sbin")
    if reference is None:
        sys.exit("nats-server is not installed: run scripts/bootstrap")
    descriptors = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors))
    troupe = os.path.join(arguments.programs, "troupe")
    commands = [[troupe, "node", "--nats.address=127.0.0.1:0", "--admin.socket=none"],
                [reference, "-a", "127.0.0.1", "-p", "-1"]]
    rows = []
    for case in cases:
        own, other = zip(*(run_case(commands, arguments.programs, case) for _ in range(arguments.runs)))
        median, baseline = statistics.median(own), statistics.median(other)
        rows.append({"bench": "nats", "case": case, "params": {}, "runs": len(own), "median": median, "min": min(own),
                     "max": max(own), "ratio": median / baseline})
        if not arguments.json:
            name = "as a text" if case.startswith("typed-") else "nats-server"
            print(f"{CASES[case][1]:55} Troupe {median:7,.0f}  {name:11} {baseline:7,.0f}  {median / baseline:5.2f}")
    if arguments.json:
        print(json.dumps(rows))


if __name__ == "__main__":
    main()
