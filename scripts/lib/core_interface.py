# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Rules for the actor core: other modules use only its interface, and one header changes the message balance."""

import pathlib
import re

CORE = "src/actor/"
INTERFACE = CORE + "api/"
INTERFACE_HEADERS_MAX = 12
BALANCE = INTERFACE + "stats.h"
BALANCE_READER = CORE + "stats.c"

DISPATCHER = r"\b(?:d|dispatcher|dispatchers\[[^]]*\])->"
WRITE = r"\s*(?:\+\+|--|[-+|&^]?=(?!=))"


def private_fields() -> list[str]:
    """The fields of a dispatcher that are visible only because inline functions need them."""
    text = pathlib.Path(INTERFACE, "dispatcher.h").read_text()
    return re.findall(r"(\w+)(?:\[\w+\])?;", text.split("/* Private:")[1].split("};")[0])


def rules_for(path: str, fields: list[str]) -> list[tuple[str, str]]:
    """The patterns that a file must not contain, each with its message."""
    rules = []
    if not path.startswith(CORE) or path.startswith(INTERFACE):
        rules.append((r'#\s*include "actor/(?!api/)', f"includes a private header of the core; use {INTERFACE}"))
    if not path.startswith(CORE):
        rules.append((rf"{DISPATCHER}(?:{'|'.join(fields)})\b", "uses a private field of the dispatcher"))
        rules.append((rf"(?:\bcell|(?<![\w>])self)->(?:flags|head|tail|urgent|mail_\w+){WRITE}|\btrp_cell_set\(|"
                      rf"->flags{WRITE}[^;]*TRP_CELL_", "writes to a cell"))
    if path != BALANCE:
        access = rf"(?:{DISPATCHER}(?:counters|kept)|\b(?:balance|external)(?:\.|->)counters)\b"
        rules.append((access + (rf"\S*{WRITE}" if path == BALANCE_READER else ""),
                      f"touches the message balance; use {BALANCE}"))
    return rules


def check_core_interface(errors: list[str]) -> None:
    headers = list(pathlib.Path(INTERFACE).rglob("*.h"))
    if len(headers) > INTERFACE_HEADERS_MAX:
        errors.append(f"{INTERFACE}: {len(headers)} headers, the limit is {INTERFACE_HEADERS_MAX}")
    fields = private_fields()
    for path in sorted(path for folder in ("src", "tools", "bench") for path in pathlib.Path(folder).rglob("*.[ch]")):
        text = path.read_text()
        for pattern, message in rules_for(str(path), fields):
            for match in re.finditer(pattern, text):
                line = text.count("\n", 0, match.start()) + 1
                errors.append(f"{path}:{line}: {message}")
