# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""tidy_commands.py BUILD: prints that build's compile commands for clang-tidy, with exactly one for each source.

clang-tidy checks a file once for every command. A quick build has no command for the files that it joins into one."""

import json
import re
import shlex
import sys
from pathlib import Path


def sources_of(file: str) -> list[str]:
    if Path(file).parent.name != "Unity":
        return [file]
    return re.findall(r'^#include "(.*)"', Path(file).read_text(), re.M)


def main() -> None:
    commands: dict[str, object] = {}
    for entry in json.loads(Path(sys.argv[1], "compile_commands.json").read_text()):
        *options, _ = shlex.split(entry["command"])  # CMake names the file last.
        for source in sources_of(entry["file"]):
            command = {"directory": entry["directory"], "file": source, "arguments": [*options, source]}
            commands.setdefault(source, command)
    json.dump(list(commands.values()), sys.stdout)


if __name__ == "__main__":
    main()
