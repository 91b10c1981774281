#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The shell sessions of the manual print what their pages show. Arguments select pages by a part of their names.

    <!-- file: NAME -->       The fenced block below is saved as NAME.
    <!-- files: PAGE -->      The files of that page, which is in the same folder, are saved too.
    <!-- session -->          The indented block below has commands, each behind `$ ` and followed by its output.
    <!-- session: retry -->   The same, but each command is repeated until its output matches.

A page has one folder and one shell. Its ports on 127.0.0.1 and its paths in /tmp are replaced. In the output, `...`
stands for any text, and the amount of white space does not matter. A command must succeed, or be followed by
`$ echo $?`. The output of a command that ends in `&` is awaited, and may go on. A line that ends in a backslash
continues below. A session that is marked `<!-- session: hidden` and ends in `-->` runs, but readers do not see it.
"""

import contextlib
import functools
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

SOURCE = Path(os.environ["TROUPE_SOURCE_DIR"])
BUILD = Path(os.environ["TROUPE_BUILD_DIR"])
sys.path.insert(0, str(SOURCE / "tests/support"))
from fleet import SLOWNESS, free_port, run  # noqa: E402
from skips import Skip  # noqa: E402

FILE = re.compile(r"^<!-- file: (\S+) -->\n+```\w*\n(.*?)^```", re.M | re.S)
FILES = re.compile(r"^<!-- files: (\S+) -->$", re.M)
SESSION = re.compile(r"^<!-- session(: retry|: hidden)?(?: -->)?\n((?:    .*\n|\n)+)", re.M)
COMMAND = re.compile(r"^    \$ ((?:.*\\\n)*.*)\n((?:(?!    \$ ).*\n)*)", re.M)
PATIENCE_S = 40 * SLOWNESS


def localized(text: str, folder: Path) -> str:
    text = text.replace("/tmp/", f"{folder}/")
    shown = sorted(set(re.findall(r"127\.0\.0\.1[: ](\d{4})\b", text)))
    ports = dict(zip(shown, sorted(str(free_port()) for _ in shown)))  # Lists of members keep their order.
    return re.sub(r"\b\d{4}\b", lambda number: ports.get(number[0], number[0]), text)


def matches(shown: str, printed: str) -> bool:
    pattern = ".*".join(re.escape(" ".join(part.split())) for part in shown.split("..."))
    return re.fullmatch(pattern, " ".join(printed.split())) is not None


@contextlib.contextmanager
def shell_in(folder: Path) -> Iterator[subprocess.Popen[str]]:
    """In this shell, `pkg-config` and PATH lead to the build. All that the shell has started ends with it."""
    sanitizer = os.environ.get("TROUPE_TEST_SANITIZER")
    flags = f"{os.environ.get('TROUPE_TEST_WERROR', '')} {f'-fsanitize={sanitizer}' if sanitizer else ''}"
    # The shell splits the output of `$(pkg-config ...)` at each space, so the build is named by a link.
    (libraries := folder / ".build").symlink_to(BUILD)
    (folder / "troupe.pc").write_text(
        f"Name: troupe\nDescription: the build\nVersion: 0\nLibs: -L{libraries} -ltroupe -Wl,-rpath,{libraries}\n"
        f"Cflags: -I{SOURCE}/include -Wall -Wextra -Wno-unused-parameter {flags}\n")
    environment = {"PATH": f"{BUILD}:{os.environ['PATH']}", "PKG_CONFIG_PATH": str(folder), "HOME": str(folder),
                   "XDG_RUNTIME_DIR": str(folder), "LC_ALL": "C.UTF-8", "PYTHONPATH": str(BUILD / "python")}
    with subprocess.Popen(["bash"], stdin=subprocess.PIPE, cwd=folder, env=environment, text=True,
                          start_new_session=True) as shell:
        try:
            yield shell
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)


def eventually(condition: Callable[[], bool]) -> bool:
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.02)
    return True


def succeeds(shell: subprocess.Popen[str], command: str, shown: str, output: Path, may_fail: bool) -> bool:
    """Runs the command once. The shell's `$?` is the command's afterwards."""
    status = output.with_suffix(".status")
    status.write_text("")
    print(f"{{ {command}\n}} </dev/null >{output} 2>&1; last=$?; echo $last >{status}; (exit $last)",
          file=shell.stdin, flush=True)
    if not eventually(lambda: status.read_text() != ""):
        return False
    if command.endswith("&"):
        return eventually(lambda: matches(shown + "...", output.read_text(errors="replace")))
    return (may_fail or status.read_text() == "0\n") and matches(shown, output.read_text(errors="replace"))


def check(page: Path) -> None:
    if not all((BUILD / name).exists() for name in ("troupe", "troupec", "libtroupe.so", "libtroupe-sqlite.so")):
        raise Skip("this build lacks a program or a library that the manual uses")
    with tempfile.TemporaryDirectory() as scratch, shell_in(folder := Path(scratch)) as shell:
        text = localized(page.read_text(), folder)
        others = "".join((page.parent / name).read_text() for name in FILES.findall(text))
        for name, content in FILE.findall(others + text):
            (folder / name).write_text(content)
        if "\nimport troupe" in text:
            if os.environ.get("TROUPE_TEST_SANITIZER"):
                raise Skip("Python is not built with the sanitizer")
            if not (BUILD / "python/troupe/_native.abi3.so").exists():
                raise Skip("python3-dev is not installed")
        if 'from "@nats-io/' in text:
            if not (packages := SOURCE / "examples/nats/node_modules").joinpath("installed.json").exists():
                raise Skip("npm's NATS client is not installed")
            (folder / "node_modules").symlink_to(packages)
        steps = [(kind, *step) for kind, block in SESSION.findall(text) for step in COMMAND.findall(block)]
        assert steps and text.count("<!-- session") == len(SESSION.findall(text)), "a session is malformed"
        for index, (kind, command, shown) in enumerate(steps):
            may_fail = index + 1 < len(steps) and steps[index + 1][1] == "echo $?"
            attempt = functools.partial(succeeds, shell, command, shown, folder / f"{index:02}.out", may_fail)
            if not (eventually(attempt) if kind == ": retry" else attempt()):
                for number, step in enumerate(steps[:index + 1]):
                    print(f"$ {step[1]}\n{(folder / f'{number:02}.out').read_text(errors='replace')}", end="")
                raise AssertionError(f"`{command}` has failed, or has not printed:\n{shown}")


def case_of(page: Path) -> Callable[[], None]:
    def case() -> None:
        check(page)
    case.__name__ = str(page.relative_to(SOURCE))
    return case


if __name__ == "__main__":
    sys.exit(run([case_of(page) for page in sorted(SOURCE.glob("docs/**/*.md")) if "<!-- session" in page.read_text()]))
