#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Contracts at random, each from its seed: they are taken; formatted they mean the same, and stay as they are; the
generated code is the same each time, compiles, brings random messages back unchanged, and is left alone by
clang-format; and whether a message's new field can be rolled out is judged right."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from author import Author
from values import Values

sys.path.insert(0, str(pathlib.Path(__file__).parent.parent / "support"))
from fresh_seed import FRESH_SEED  # noqa: E402
from skips import tell_skip  # noqa: E402

TROUPEC = os.environ["TROUPEC"]
SOURCE = pathlib.Path(os.environ["TROUPE_SOURCE_DIR"])
FULL = os.environ.get("TROUPE_TEST_FULL", "") not in ("", "0")
WERROR = os.environ.get("TROUPE_TEST_WERROR", "").split()
SEEDS = 1000 if FULL else 40
COMPILED = 10  # Of so many one is compiled.
TRIPS = 20  # Of each message of these.
BUILD = os.environ["TROUPE_BUILD_DIR"]
HAS_LIBRARY = not os.environ.get("TROUPE_TEST_SANITIZER")  # With sanitizers no shared one is built.


def run(*command, text=None):
    """The standard output of a program that must end well."""
    done = subprocess.run(command, input=text, capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{command} ended with {done.returncode}: {done.stderr}"
    return done.stdout


def try_text(author, folder):
    path = folder / "random.troupe"
    text = author.write()
    path.write_text(text, newline="")
    meaning = run(TROUPEC, "json", path)
    tidy = run(TROUPEC, "fmt", "-", text=text)
    path.write_text(tidy)
    assert run(TROUPEC, "json", path) == meaning, "formatted it means something else"
    run(TROUPEC, "fmt", "--check", path)
    lost = [remark for remark in author.remarks if remark not in tidy]
    assert not lost, f"remarks were lost: {lost}"
    return path


def try_code(path, is_compiled):
    run(TROUPEC, "c", path)
    header, source = (path.with_name(path.name + suffix) for suffix in (".h", ".c"))
    before = header.read_text() + source.read_text()
    run(TROUPEC, "c", path)
    assert header.read_text() + source.read_text() == before, "the same contract gives other code"
    if shutil.which("clang-format"):
        run("clang-format", f"--style=file:{SOURCE}/.clang-format", "--dry-run", *WERROR, header, source)
    if is_compiled:
        run("cc", "-std=c11", "-fsyntax-only", "-Wall", "-Wextra", "-Wpedantic", "-Wconversion", *WERROR,
            f"-I{SOURCE}/include", f"-I{path.parent}", source)


def try_trips(path, seed):
    """How many messages have gone through the generated code."""
    values = Values(seed, json.loads(run(TROUPEC, "json", path)))
    prefixes = {name: name.replace(".", "_") for name in values.messages}
    program = path.with_name("trip")
    run("cc", "-std=c11", f"-I{SOURCE}/include", "-include", f"{path}.h",
        "-DMESSAGES=" + " ".join(f"TRIP({prefix})" for prefix in prefixes.values()),
        SOURCE / "tests/contracts/trip/trip.c", f"{path}.c", f"{BUILD}/libtroupe.so", f"-Wl,-rpath,{BUILD}", "-o", program)
    sent = [(prefix, values.value(name)) for name, prefix in prefixes.items() for _ in range(TRIPS)]
    lines = run(program, text="".join(f"{prefix} {json.dumps(value)}\n" for prefix, value in sent)).splitlines()
    for (prefix, value), line in zip(sent, lines, strict=True):
        assert json.loads(line) == value, f"{prefix} {json.dumps(value)} came back as {line}"
    return len(sent)


def try_change(path, seed):
    """One more field in a message: whoever may leave it out understands the others."""
    text = path.read_text()
    messages = list(re.finditer(r"^message [^{]*\{", text, re.M))
    if not messages:
        return
    at = messages[seed % len(messages)].end()
    changed = path.with_name("changed.troupe")
    number = next(number for number in range(65535, 0, -1) if str(number) not in text)
    for field, code in (("u16?", 0), ("[text]", 0), ("i8 = -3", 0), ("u16", 1)):
        changed.write_text(f"{text[:at]} {number} added: {field}; {text[at:]}")
        done = subprocess.run([TROUPEC, "check", path, changed], capture_output=True, text=True, check=False)
        assert done.returncode == code, f"a new field {field} is judged {done.returncode}: {done.stdout}{done.stderr}"
        assert "added" in done.stdout, f"a new field is not named: {done.stdout}"


def main():
    failed = trips = 0
    if not shutil.which("clang-format"):
        tell_skip("the layout of generated code", "clang-format is not installed")
    if not HAS_LIBRARY:
        tell_skip("round trips through generated code", "this build has no shared library")
    with tempfile.TemporaryDirectory() as name:
        for seed in range(FRESH_SEED, FRESH_SEED + SEEDS):
            try:
                path = try_text(Author(seed, words_max=1 + seed % 3), pathlib.Path(name))
                try_code(path, seed % COMPILED == 0)
                if HAS_LIBRARY and seed % COMPILED == 0:
                    trips += try_trips(path, seed)
                try_change(path, seed)
            except AssertionError as error:
                print(f"TROUPE_TEST_SEED={seed}: {error}")
                failed += 1
    print(f"{SEEDS} contracts, {trips} round trips, {failed} failed")
    return 1 if failed else 0


sys.exit(main())
