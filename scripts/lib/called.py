# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Fails if no C file under tests/ calls one of the public functions. Comments and strings do not count."""

import re
import sys
from collections.abc import Iterable
from pathlib import Path

NOT_CODE = re.compile(r"""/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'""", re.S)


def find(pattern: str, paths: Iterable[Path]) -> set[str]:
    return {name for path in paths for name in re.findall(pattern, NOT_CODE.sub(" ", path.read_text("utf-8")))}


def main() -> int:
    exported = set(Path("cmake/symbols.txt").read_text("ascii").split())
    # The test kit and the store's engines are libraries of their own.
    exported |= find(r"TROUPE_API[^;(]*\b(troupe_\w+)\(", Path("include/troupe").glob("*.h"))
    public = {name for name in exported if not name.startswith("troupe_detail_")}  # Only macros call the others.
    uncalled = public - find(r"\b(troupe_\w+)\(", Path("tests").rglob("*.[ch]"))
    for name in sorted(uncalled):
        print(f"{name} is exported, but no test calls it")
    return 1 if uncalled else 0


if __name__ == "__main__":
    sys.exit(main())
