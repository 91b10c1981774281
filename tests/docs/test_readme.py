#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Types the README from top to bottom into one shell, and looks for the output that it shows.

In an indented block that begins with `$ `, the other lines are output. Any other indented block has only commands. A
fenced block is saved under the last file name before it, if there is one. The commands that would build Troupe again
are left out, and this build is installed instead. The ports are replaced, and the benchmark's runs are shorter.
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

from test_sessions import BUILD, SLOWNESS, SOURCE, Skip, localized, run, shell_in
from skips import tell_skip

BLOCK = re.compile(r"^```\w+\n(?P<program>(?s:.*?))^```|(?P<lines>(?:^    .*\n)+)", re.M)
BUILDING = re.compile(r"scripts/|cmake --(preset|build) ")


def steps(text):
    """Yields each command with the lines that it prints."""
    for block in BLOCK.finditer(text):
        if block["program"]:
            if names := re.findall(r"`(\w+\.(?:c|py))`", text[:block.start()]):
                yield f"cat >{names[-1]} <<'END'\n{block['program']}END", []
        elif block["lines"].startswith("    $ "):
            for step in block["lines"].split("    $ ")[1:]:
                command, *shown = step.splitlines()
                yield command, shown
        else:
            yield from ((line.strip(), []) for line in block["lines"].splitlines())


def without_figures(line):
    return " ".join(re.sub(r"[\d.]+(?= (million|times|us)\b)", "N", line).split())


def the_readme_runs_in_order():
    if not all((BUILD / name).exists() for name in ("troupe-bench", "libtroupe.so")):
        raise Skip("this build lacks a program or a library that the README uses")
    with tempfile.TemporaryDirectory() as scratch, shell_in(folder := Path(scratch)) as shell:
        (folder / "build").mkdir()
        (folder / "build/install").symlink_to(BUILD)
        script, expected = ["exec >>printed 2>&1 </dev/null", "set -e", "PATH=${PATH#*:}"], []
        for command, shown in steps(localized((SOURCE / "README.md").read_text(), folder)):
            if command.startswith("python3") and not (BUILD / "python/troupe/_native.abi3.so").exists():
                tell_skip("the README's Python program", "python3-dev is not installed")
            elif not BUILDING.match(command):
                script.append(command + " --seconds 0.05 --runs 1" * command.startswith("troupe bench"))
                expected += shown
        (folder / "script").write_text("\n".join([*script, "wait", ""]))
        try:
            shell.communicate("source ./script\n", timeout=150 * SLOWNESS)
        except subprocess.TimeoutExpired:
            pass
        printed = (folder / "printed").read_text().splitlines()
        printed = [line for line in printed if not line.startswith("-- ")]  # CMake lists what it installs.
        print("\n".join(printed))
        assert shell.returncode == 0, "a command has failed, or has not ended"
        missing = set(map(without_figures, expected)) - set(map(without_figures, printed))
        assert expected and not missing, f"not printed: {missing}"
        benchmark = next(index for index, line in enumerate(printed) if line.startswith("pubsub "))
        assert max(map(len, printed[benchmark:])) <= 100, "the benchmark's table is too wide"


if __name__ == "__main__":
    sys.exit(run([the_readme_runs_in_order]))
