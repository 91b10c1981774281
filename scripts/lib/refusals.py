# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A function that refuses a program's call logs why, with the macros of src/actor/api/runtime.h."""

import fnmatch
import pathlib
import re

SILENT = pathlib.Path("scripts/lint/silent_refusals.txt")
# A result, and not a comparison or a label.
RESULT = re.compile(r"(?<![=!]= )(?<!case )\bTROUPE_E(?:INVAL|BODY)\b")
COMMENT = re.compile(r"/\*.*?\*/", re.S)
FUNCTION = re.compile(r"^(?:#define |[a-zA-Z][^\n(]*?)\b(\w+)\(", re.M)


def check_refusals(errors: list[str]) -> None:
    patterns = [word for line in SILENT.read_text().splitlines() if not line.startswith("#") for word in line.split()]
    unused = set(patterns)
    for path in sorted(pathlib.Path("src").rglob("*.[ch]")):
        text = COMMENT.sub(lambda comment: "\n" * comment[0].count("\n"), path.read_text())
        for result in RESULT.finditer(text):
            function = ["", *FUNCTION.findall(text, 0, result.start())][-1]
            matches = {p for p in patterns if fnmatch.fnmatch(str(path) if "/" in p else function, p)}
            unused -= matches
            if not matches:
                line = text.count("\n", 0, result.start()) + 1
                errors.append(f"{path}:{line}: {function} gives {result[0]} without a reason; use TRP_REFUSE_IF, "
                              f"or list it in {SILENT}")
    errors.extend(f"{SILENT}: {pattern} matches nothing" for pattern in sorted(unused))
