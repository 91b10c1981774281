# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Keeps the marks on memory use in one table.

    marks.py            checks that no source computes a mark of its own, and that the manual has the current table
    marks.py --write    renews the manual's table
"""

import pathlib
import re
import sys
from collections.abc import Iterator

TABLE = pathlib.Path("src/actor/api/marks.h")
PAGE = pathlib.Path("docs/reference/flow-control.md")
HEAD = "| Use of `limits.memory` | Effect |\n|---|---|\n"

FORBIDDEN = re.compile(r"""
    \bceiling\)?\s*(?:[-+*/]|>>)\s*\(?\d              # arithmetic with a number
  | \d\w*\s*\*\s*[\w.>-]*\bceiling\b
  | \bceiling\)?\s*/\s*\w+\s*\*                       # a fraction of named numbers
  | \b(?:trp_budget_(?:is_above|mark|share)|trp_mark_size)\([^()]*,\s*\d+u?\)
""", re.X)


def current_page() -> str:
    marks = re.findall(r'X\(\w+, +(\d+), +(\d+), "(.*)"\)', TABLE.read_text())
    rows = "".join(f"| {'all' if parts == whole else f'above {parts}/{whole}'} | {effect} |\n"
                   for parts, whole, effect in marks)
    before, after = PAGE.read_text().split(HEAD)
    return before + HEAD + rows + re.sub(r"\A(\|.*\n)*", "", after)


def problems() -> Iterator[str]:
    for path in sorted(set(pathlib.Path("src").rglob("*.[ch]")) - {TABLE}):
        code = re.sub(r"/\*.*?\*/", lambda comment: "\n" * comment[0].count("\n"), path.read_text(), flags=re.S)
        for match in FORBIDDEN.finditer(code):
            line = code.count("\n", 0, match.start()) + 1
            yield f"{path}:{line}: use a mark of {TABLE}, or a named share"
    if PAGE.read_text() != current_page():
        yield f"{PAGE} is out of date; run python3 scripts/lib/marks.py --write"


if __name__ == "__main__":
    if sys.argv[1:] == ["--write"]:
        PAGE.write_text(current_page())
    sys.exit("\n".join(problems()) or 0)
