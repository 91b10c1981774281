#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""failures.py JUNIT_FILE: the slowest tests and, of every test that failed, the lines that say why.

They stand in the midst of what all tests printed, which is long, and of which a digest keeps only the end."""

import re
import sys
import xml.etree.ElementTree as ElementTree

LINES_MAX = 15  # Of one test.
TESTS_MAX = 10

# CUnit's and the scripts' own marks, the sanitizers', an assertion's.
TELLING = re.compile(r"FAILED|^ +\d+\. |^failed |ERROR|SUMMARY|WARNING: Thread|runtime error|[Aa]ssert(ion)? ")


def reason(output):
    lines = [line.rstrip() for line in output.splitlines() if line.strip()]
    telling = [line for line in lines if TELLING.search(line)]
    return telling[:LINES_MAX] or lines[-LINES_MAX:]


def main():
    cases = ElementTree.parse(sys.argv[1]).getroot()
    times = sorted(((float(case.get("time", 0)), case.get("name")) for case in cases), reverse=True)
    print("Slowest:", ", ".join(f"{name} {seconds:.0f} s" for seconds, name in times[:TESTS_MAX]))
    failed = [case for case in cases if case.get("status") == "fail"]
    for case in failed[:TESTS_MAX]:
        print(f"{case.get('name')} failed:")
        for line in reason(case.findtext("system-out") or ""):
            print(f"    {line.strip()[:300]}")
    if len(failed) > TESTS_MAX:
        print(f"and {len(failed) - TESTS_MAX} more")


main()
