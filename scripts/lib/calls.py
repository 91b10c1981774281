# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Checks which source file calls which, from the symbols of the library's object files.

    calls.py OBJECT_FOLDER [--cycles]

A call must follow the layers, even if it is declared in a public header, where the check of includes cannot see it.
No more than CYCLE_FILES_MAX files may call one another in a cycle. --cycles lists all cycles.
Inline functions count too. A header belongs to the source of the same name, or else is a file of its own.
"""

import argparse
import pathlib
import re
import subprocess
import sys

from layers import BELOW, MODULE_TABLE, find_cycles, layer_of

CYCLE_FILES_MAX = 8
# Delivery, supervision and flow control call one another by nature (src/actor/README.md).
CORE_CYCLE_FILES_MAX = 37
# A failed connection ends its session, which has the dialler open the next connection. A tunnel is a session
# whose frames travel in another session, so sending and receiving belong to that cycle too.
LINK_CYCLE_FILES_MAX = 16
MODULE_CYCLE_FILES_MAX = {"actor": CORE_CYCLE_FILES_MAX, "net/link": LINK_CYCLE_FILES_MAX}
OTHER_LIBRARIES = ("src/testkit/", "src/layers/store/engine.c", "src/layers/store/sqlite/",
                   "src/layers/store/postgres/")

INLINE_FUNCTION = re.compile(r"^static [^;{=]*?(\w+)\([^;{]*\n\{\n(.*?)^\}", re.M | re.S)

# For each file: the files that it calls, each with one of the symbols that it uses there.
Calls = dict[str, dict[str, str]]


def read_calls(folder: pathlib.Path) -> Calls:
    sources = {f"{folder / source}.o": str(source) for source in sorted(pathlib.Path("src").rglob("*.c"))
               if not str(source).startswith(OTHER_LIBRARIES)}
    missing = [path for path in sources if not pathlib.Path(path).exists()]
    if missing:
        sys.exit(f"{missing[0]} is missing: build the whole library first")
    table = subprocess.run(["nm", "--portability", "--print-file-name", "--extern-only", *sources],
                           check=True, stdout=subprocess.PIPE, text=True).stdout
    owners: dict[str, str] = {}
    uses: list[tuple[str, str]] = []
    for line in table.splitlines():
        path, entry = line.rsplit(": ", 1)
        symbol, kind = entry.split()[:2]
        if kind in ("U", "w"):
            uses.append((sources[path], symbol))
        else:
            owners[symbol] = sources[path]
    calls: Calls = {source: {} for source in sources.values()}
    for source, symbol in uses:
        if symbol in owners:
            calls[source].setdefault(owners[symbol], symbol)
    add_inline_calls(calls, owners)
    return calls


def add_inline_calls(calls: Calls, owners: dict[str, str]) -> None:
    """Adds the calls to and from inline functions, which leave no symbol in an object file."""
    bodies = {source: read_code(pathlib.Path(source)) for source in calls}
    inlines: dict[str, str] = {}
    for header in sorted(pathlib.Path("src").rglob("*.h")):
        if str(header).startswith(OTHER_LIBRARIES):
            continue
        source = str(header.with_suffix(".c"))
        owner = source if source in calls else str(header)
        for name, body in INLINE_FUNCTION.findall(read_code(header)):
            inlines[name] = owner
            bodies[owner] = bodies.get(owner, "") + body
    functions = owners | inlines
    for source, body in bodies.items():
        targets = calls.setdefault(source, {})
        for name in re.findall(r"(\w+)\(", body):
            if functions.get(name, source) != source:
                targets.setdefault(functions[name], name)


def read_code(path: pathlib.Path) -> str:
    return re.sub(r'/\*.*?\*/|"(?:\\.|[^"\\\n])*"', "", path.read_text(), flags=re.S)


def layer_errors(calls: Calls) -> list[str]:
    errors = []
    for source, targets in calls.items():
        layer = "modules" if source == MODULE_TABLE else layer_of(source) or ""
        for target, symbol in targets.items():
            if layer_of(target) not in (layer, *BELOW.get(layer, [])):
                errors.append(f"{source}: {layer} must not call {layer_of(target)} ({symbol})")
    return errors


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("folder", type=pathlib.Path)
    parser.add_argument("--cycles", action="store_true")
    arguments = parser.parse_args()
    calls = read_calls(arguments.folder)
    errors = layer_errors(calls)
    cycles = find_cycles({source: set(targets) for source, targets in calls.items()})
    print(f"house: {sum(map(len, cycles))} of {len(calls)} files in call cycles, "
          f"the largest of {max(map(len, cycles), default=0)}")
    for cycle in cycles:
        limit = MODULE_CYCLE_FILES_MAX.get(layer_of(cycle[0]) or "", CYCLE_FILES_MAX)
        if len(cycle) > limit:
            errors.append(f"{len(cycle)} files call one another, the limit is {limit}: {' '.join(cycle)}")
        elif arguments.cycles:
            print(" ".join(cycle))
    for error in errors:
        print(error)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main())
