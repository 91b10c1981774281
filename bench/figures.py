#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the figures of figures.tsv and says which hold.

Python (its standard library alone) rather than C: it reads a table and JSON, starts programs and
prints; nothing here is measured, and every machine that runs the checks has it.
"""

import argparse
import itertools
import json
import operator
import os
import subprocess
import sys
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.append(os.path.join(HERE, "peers", "topics"))
from compare import LAST_RELEASE  # noqa: E402

COLUMNS = ("group", "name", "command", "select", "field", "bound")
SPREAD = ("median", "min", "max")
FIELDS = (*SPREAD, "ratio", "excess", "allocs_per_msg", "lost")
COMPARISONS = {
    ">=": operator.ge,
    "<=": operator.le,
    ">": operator.gt,
    "<": operator.lt,
}
# The worst run decides, which is the lowest where at least something is asked.
WORST_RUNS = {"min": (">=", ">"), "max": ("<=", "<")}
COMMAND_SECONDS_MAX = 600
# "No allocation a message" can't be none at all: while messages flow, nodes gossip and probe each other, and
# tables still grow. That is some tens of calls a second beside millions of messages; a call that belongs to
# messages, be it to one in ten thousand, is more.
ALLOCS_TOLERANCE = 1e-5


class TableError(Exception):
    """The table of figures is malformed."""


def read_figures(path):
    """The rows of the table as dictionaries."""
    figures = []
    with open(path, encoding="utf-8") as table:
        for number, line in enumerate(table, 1):
            line = line.rstrip("\n").replace("{release}", LAST_RELEASE)
            if not line or line.startswith("#"):
                continue
            values = line.split("\t")
            figure = dict(zip(COLUMNS, values))
            if len(values) != len(COLUMNS) or figure["field"] not in FIELDS:
                raise TableError(f"{path}:{number}: not a figure")
            figure["is_judged"] = figure["bound"] != "-"
            comparison, bound = figure["bound"].split() if figure["is_judged"] else (">=", "0")
            if comparison not in COMPARISONS:
                raise TableError(f"{path}:{number}: unknown comparison")
            if comparison not in WORST_RUNS.get(figure["field"], COMPARISONS):
                raise TableError(f"{path}:{number}: the best run would decide")
            figure["comparison"], figure["bound"] = comparison, float(bound)
            figures.append(figure)
    return figures


def command_words(program: str, command: str) -> list[str]:
    """What to run for a command of the table. Some are scripts, whose programs lie beside the benchmark."""
    first, *rest = command.split()
    if first in ("cpp", "patterns"):
        return [f"{program}-{first}", *rest]
    scripts = {"peers": "peers/topics/compare.py", "nats": "peers/nats/compare.py", "edges": "edges/bystander.py",
               "python": "peers/python/compare.py", "interfaces": "peers/interfaces/compare.py"}
    if first not in scripts:
        return [program, first, *rest]
    script = os.path.join(HERE, scripts[first])
    return [sys.executable, script, "--programs", os.path.dirname(program) or ".", *rest]


def run_command(program, command, own):
    """The rows of one run of the benchmark for the figures `own`, or an error text."""
    words = [*command_words(program, command), "--json"]
    if command.startswith("peers ") and any(figure["is_judged"] and figure["field"] == "ratio" for figure in own):
        words.append("--noise")
    try:
        done = subprocess.run(
            words, stdout=subprocess.PIPE, timeout=COMMAND_SECONDS_MAX, check=False
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        return None, str(error)
    try:
        return json.loads(done.stdout), None if done.returncode == 0 else (
            f"exit status {done.returncode}"
        )
    except ValueError:
        return None, f"exit status {done.returncode}, no JSON"


def selections(select):
    """Every combination of the values that `select` names."""
    parts = [part.split("=", 1) for part in select.split()]
    for values in itertools.product(*(listed.split(",") for _, listed in parts)):
        yield {key: value for (key, _), value in zip(parts, values)}


def matches(row, wanted):
    """Whether a row was measured and has these values."""
    values = {**row["params"], "case": row["case"], "bench": row["bench"]}
    return row["runs"] > 0 and all(str(values.get(key)) == value for key, value in wanted.items())


def skip_reason(figure: dict, rows: list[dict]) -> str | None:
    """Why the figure cannot be measured on this machine, if that is so."""
    for wanted in selections(figure["select"]):
        for row in rows:
            if matches(row, wanted) and row.get("skipped"):
                return row["skipped"]
    return None


def number(value):
    """A number as people read it."""
    if value is None:
        return "-"
    if abs(value) >= 1e6:
        return f"{value / 1e6:.2f} M"
    if abs(value) >= 1e4:
        return f"{value / 1e3:.1f} k"
    return f"{value:.4g}"


def is_within_noise(figure, row):
    """Whether a ratio falls short, but by no more than one program differs from itself. A bound over the last
    release has a margin already, so that ratio is compared with 1."""
    if figure["field"] != "ratio" or not row.get("noise"):
        return False
    aim = 1 if row["params"]["peer"] == LAST_RELEASE else figure["bound"]
    is_short = not COMPARISONS[figure["comparison"]](row["ratio"], figure["bound"])
    return is_short and aim / row["noise"] <= row["ratio"] <= aim * row["noise"]


def judge(figure, rows):
    """(holds, bound, worst row) of a figure; the worst row is None when a row is missing."""
    bound = figure["bound"] + (ALLOCS_TOLERANCE if figure["field"] == "allocs_per_msg" else 0)
    compare = COMPARISONS[figure["comparison"]]
    found = []
    for wanted in selections(figure["select"]):
        own = [row for row in rows if matches(row, wanted) and row[figure["field"]] is not None]
        if not own:
            return False, bound, None
        found += own
    sign = 1 if figure["comparison"].startswith(">") else -1
    missed = [row for row in found if not compare(row[figure["field"]], bound) and not is_within_noise(figure, row)]
    return not missed, bound, min(missed or found, key=lambda row: sign * row[figure["field"]])


def limit_text(figure: dict, bound: float) -> str:
    """The bound with its comparison, or a dash for a figure that is only reported."""
    return f"{figure['comparison']} {number(bound)}" if figure["is_judged"] else "-"


def show(figure, holds, bound, worst):
    """One line of the result."""
    measured = "not measured"
    ratio = "-"
    if worst is not None:
        value = worst[figure["field"]]
        measured = number(value)
        if figure["field"] in SPREAD:
            measured += f" ({number(worst['median'])}, {number(worst['min'])}, {number(worst['max'])})"
        elif figure["field"] == "ratio":
            measured += f" [{number(worst['median'])}, {number(worst['min'])}, {number(worst['max'])}]"
        ratio = number(worst.get("ratio"))
    limit = limit_text(figure, bound)
    verdict = "holds" if holds else "FALLS SHORT"
    if not figure["is_judged"]:
        verdict = "reported"
    elif holds and is_within_noise(figure, worst):
        verdict = f"short, within the noise of {worst['noise']:.2f}"
    if figure["field"] == "ratio" and worst is not None and worst.get("spread"):
        verdict += " (rounds: {:.2f} to {:.2f})".format(*worst["spread"])
    print(f"{figure['name']:<64} {limit:>12}  {measured:<38} {ratio:>7}  {verdict}", flush=True)


def main():
    """Runs the chosen groups; 0 when all figures hold, 1 when one falls short."""
    parser = argparse.ArgumentParser(description="Runs the figures that Troupe must reach.")
    parser.add_argument("groups", nargs="*", metavar="GROUP", help="groups to run (all)")
    parser.add_argument("--program", default="troupe-bench", help="the benchmark program")
    parser.add_argument("--table", default=os.path.join(HERE, "figures.tsv"))
    parser.add_argument("--only", metavar="TEXT", help="only figures whose name has this text")
    parser.add_argument("--list", action="store_true", help="list the figures without running them")
    arguments = parser.parse_args()
    try:
        figures = read_figures(arguments.table)
    except (OSError, ValueError, TableError) as error:
        parser.error(str(error))
    groups = {figure["group"] for figure in figures}
    for group in arguments.groups:
        if group not in groups:
            parser.error(f"no group '{group}'; there are: {', '.join(sorted(groups))}")
    wanted = set(arguments.groups or groups)
    figures = [figure for figure in figures if figure["group"] in wanted]
    if arguments.only:
        figures = [figure for figure in figures if arguments.only in figure["name"]]
    if arguments.list:
        for figure in figures:
            print(f"{figure['group']:<8} {figure['name']}: {figure['field']} "
                  f"{limit_text(figure, figure['bound'])}")
        return 0
    return run_figures(arguments.program, figures)


def run_figures(program, figures):
    """Runs each command once and judges its figures. None holds of a command that failed: what it lost, or
    could not measure, may be missing in the very rows that a figure is read from."""
    start = time.monotonic()
    short = unclear = judged = 0
    print(f"{'name':<64} {'bound':>12}  {'measured (median, min, max)':<38} {'ratio':>7}")
    for command in dict.fromkeys(figure["command"] for figure in figures):
        own = [figure for figure in figures if figure["command"] == command]
        rows, error = run_command(program, command, own)
        if error:
            print(f"troupe-bench {command}: {error}", file=sys.stderr)
        for figure in own:
            if reason := skip_reason(figure, rows or []):
                print(f"{figure['name']:<64} skipped: {reason}", flush=True)
                continue
            holds, bound, worst = judge(figure, rows or [])
            holds = holds and not error
            show(figure, holds, bound, worst)
            judged += figure["is_judged"]
            short += figure["is_judged"] and not holds
            unclear += holds and is_within_noise(figure, worst)
    print(f"{judged - short - unclear} of {judged} figures hold, and {unclear} more are within the noise; "
          f"{time.monotonic() - start:.0f} s")
    return 1 if short else 0


if __name__ == "__main__":
    sys.exit(main())
