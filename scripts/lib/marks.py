# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Checks that the marks on memory use are in one table, and that no source computes a mark of its own."""

import pathlib
import re
import sys
from collections.abc import Iterator

TABLE = pathlib.Path("src/actor/api/memory.h")

FORBIDDEN = re.compile(r"""
    \bceiling\)?\s*(?:[-+*/]|>>)\s*\(?\d              # arithmetic with a number
  | \d\w*\s*\*\s*[\w.>-]*\bceiling\b
  | \bceiling\)?\s*/\s*\w+\s*\*                       # a fraction of named numbers
  | \b(?:trp_budget_(?:is_above|mark|share)|trp_mark_size)\([^()]*,\s*\d+u?\)
""", re.X)


def problems() -> Iterator[str]:
    for path in sorted(set(pathlib.Path("src").rglob("*.[ch]")) - {TABLE}):
        code = re.sub(r"/\*.*?\*/", lambda comment: "\n" * comment[0].count("\n"), path.read_text(), flags=re.S)
        for match in FORBIDDEN.finditer(code):
            line = code.count("\n", 0, match.start()) + 1
            yield f"{path}:{line}: use a mark of {TABLE}, or a named share"


if __name__ == "__main__":
    sys.exit("\n".join(problems()) or 0)
