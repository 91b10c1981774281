#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Every C example of the manual compiles.

An example may use the earlier examples of its page, and the names of context.h. test_documents.sh runs
whole programs.
"""

import os
import pathlib
import re
import subprocess
import sys
import tempfile

SOURCE = pathlib.Path(os.environ["TROUPE_SOURCE_DIR"])
sys.path.insert(0, str(SOURCE / "tests/support"))
from fleet import run  # noqa: E402

# A paragraph of an example that belongs outside a function.
DEFINITION = re.compile(r"(/\*.*?\*/\s*)*(#|static |typedef |enum |\w+ \w+\(.*?\)\n\{)", re.S)
OWN_CONTRACT = re.compile(r"^<!-- file: (\w+\.troupe) -->\n```\n(.*?)^```", re.M | re.S)
CONTRACTS = {
    "contracts.md": ["tests/contracts/bank.troupe", "tests/contracts/market.troupe"],
    "durable-topics.md": ["examples/orders/shop.troupe"],
    "hub.md": ["examples/bank/bank.troupe", "examples/hubclient/talk.troupe"],
    "services.md": ["examples/bank/bank.troupe", "examples/ticker/market.troupe"],
}


def program_of(page):
    """Each example's statements get a block inside that of the example before."""
    text = page.read_text()
    definitions, statements = "", ""
    examples = [found for found in re.finditer(r"^```c\n(.*?)^```", text, re.M | re.S) if "int main(" not in found[1]]
    for example in examples:
        statements += "{\n"
        line = text.count("\n", 0, example.start(1)) + 1
        for paragraph in re.split(r"\n\n(?=\S)", example[1]):
            placed = f'#line {line} "{page}"\n{paragraph}\n'
            if DEFINITION.match(paragraph):
                definitions += placed
            else:
                statements += placed
            line += paragraph.count("\n") + 2
    statements += "}" * len(examples)
    return examples and f"{definitions}troupe_err_t examples(void) {{\n{statements} return err; }}\n"


def compiles(page, program):
    contracts = [SOURCE / name for name in CONTRACTS.get(page.name, [])]
    with tempfile.TemporaryDirectory() as folder:
        for name, text in OWN_CONTRACT.findall(page.read_text()):
            contracts.append(pathlib.Path(folder, name))
            contracts[-1].write_text(text)
        if contracts:
            subprocess.run([os.environ["TROUPEC"], "c", "--out", folder, *contracts], check=True)
        headers = ["context.h", *(f"{contract.name}.h" for contract in contracts)]
        command = ["cc", "-std=c11", "-Wall", "-Wno-unused", "-Werror", "-fsyntax-only", f"-I{SOURCE}/include",
                   f"-I{SOURCE}/tests/docs", f"-I{folder}", "-x", "c", "-"]
        includes = "".join(f'#include "{header}"\n' for header in headers)
        return subprocess.run(command, input=includes + program, text=True, check=False).returncode == 0


def every_example_compiles():
    programs = {page: program for page in sorted(SOURCE.glob("docs/*/*.md")) if (program := program_of(page))}
    assert CONTRACTS.keys() <= {page.name for page in programs}, programs.keys()
    failed = [page.name for page, program in programs.items() if not compiles(page, program)]
    assert not failed, failed


if __name__ == "__main__":
    sys.exit(run([every_example_compiles]))
