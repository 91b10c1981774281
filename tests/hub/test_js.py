#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The JavaScript client in Node: its own tests (clients/js/test), their coverage, and the package as a stranger gets it."""

import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import run  # noqa: E402
from gate import PATIENCE  # noqa: E402
from hubgate import Hubgate  # noqa: E402
from skips import Skip, need  # noqa: E402

SOURCE = pathlib.Path(os.environ["TROUPE_SOURCE_DIR"]).resolve()
CLIENT = SOURCE / "clients" / "js"
MODULES = "/usr/share/nodejs"
COVERAGE_MIN = 95  # Percent, of lines and of blocks.

PROGRAM = """
import { HubClient } from "troupe-hub-client";

const hub = new HubClient({ url: process.argv[2], token: "ann" });
console.log((await hub.request("user:whoami")).user);
hub.dispose();
"""


def execute(tool, *words, folder=CLIENT, **environment):
    try:
        return subprocess.run([need(tool), *words], cwd=folder, env=os.environ | {"NODE_PATH": MODULES} | environment,
                              capture_output=True, text=True, check=True, timeout=3 * PATIENCE).stdout
    except subprocess.SubprocessError as error:
        raise AssertionError(f"{error}\n{error.stdout}\n{error.stderr}") from None


def run_node_tests(*words, **environment):
    report = execute("node", *words, **environment)
    passed = re.search(r"\bpass ([1-9]\d*)", report)
    assert passed, report
    print(f"{words[0]}: {passed[1]} passed")


def need_ws():
    if not os.path.isdir(f"{MODULES}/ws"):
        raise Skip("node-ws is not installed")


def coverage_of(path, script):
    """Whether each line of code has run as a whole, by its place, and whether each block that V8 counts has."""
    text = path.read_text(encoding="ascii")  # So that offsets are the same here and there.
    blocks = [block for function in script["functions"] for block in function["ranges"]]
    counts = [0] * len(text)
    for block in sorted(blocks, key=lambda block: block["startOffset"] - block["endOffset"]):  # Inner ones last.
        start, end = block["startOffset"], block["endOffset"]
        counts[start:end] = [block["count"]] * (end - start)
    lines = {(path.name, text.count("\n", 0, line.start()) + 1): all(counts[line.start(1):line.end(1)])
             for line in re.finditer(r"^ *(?![ /])(.*\w.*)", text, re.M)}
    return lines, [block["count"] > 0 for block in blocks]


def scripted_peers_try_nearly_all_of_the_client():
    run_node_tests("test/scripted.js", NODE_V8_COVERAGE=str(SCRATCH / "coverage"))
    report, = (SCRATCH / "coverage").iterdir()
    scripts = {script["url"].rpartition("/src/")[2]: script for script in json.loads(report.read_text())["result"]}
    lines, blocks = {}, []
    for path in (CLIENT / "src").iterdir():
        its_lines, its_blocks = coverage_of(path, scripts[path.name])
        lines |= its_lines
        blocks += its_blocks
    print("lines that have not run as a whole:", [place for place, has_run in lines.items() if not has_run])
    for what, marks in (("lines", lines.values()), ("blocks", blocks)):
        percent = 100 * sum(marks) / len(marks)
        print(f"{percent:.1f} % of {len(marks)} {what}")
        assert percent >= COVERAGE_MIN, f"less than {COVERAGE_MIN} % of the {what} have run"


def the_client_works_with_a_real_node():
    need_ws()
    with Hubgate() as gate:
        run_node_tests("test/live-in-node.js", gate.url, "ws")
        assert gate.settled()["floods"] == 0


def it_does_so_with_the_websocket_that_node_has_itself():
    with Hubgate() as gate:
        run_node_tests("test/live-in-node.js", gate.url, "own")


@functools.cache
def project():
    """An empty one, into which the package was installed; the copy that it was packed from is gone."""
    copy, folder = SCRATCH / "copy", SCRATCH / "project"
    offline = ["--offline", "--no-audit", "--no-update-notifier", f"--cache={SCRATCH}/cache"]
    need("npm")
    shutil.copytree(CLIENT, copy, ignore=shutil.ignore_patterns("node_modules", "*.tgz"))
    folder.mkdir()
    (folder / "package.json").write_text('{"type": "module"}')
    archive = execute("npm", "pack", *offline, folder=copy).split()[-1]
    execute("npm", "install", *offline, copy / archive, folder=folder)
    shutil.rmtree(copy)
    return folder


def the_package_has_what_it_needs_and_the_version_of_the_library():
    package, = (project() / "node_modules").glob("[!.]*")
    assert sorted(os.listdir(package)) == ["LICENSE", "README.md", "index.d.ts", "package.json", "src"]
    numbers = re.findall(r"#define TROUPE_VERSION_\w+ (\d+)\n", (SOURCE / "include/troupe/version.h").read_text())
    assert json.loads((package / "package.json").read_text())["version"] == ".".join(numbers)


def a_program_with_the_package_runs_and_ends_by_itself():
    need_ws()
    (project() / "main.js").write_text(PROGRAM)
    with Hubgate() as gate:
        assert execute("node", "main.js", gate.url, folder=project()) == "ann\n"


def the_types_of_the_package_allow_what_is_right_and_no_more():
    shutil.copy(CLIENT / "test" / "usage.ts", project())
    options = {"strict": True, "noEmit": True, "target": "es2020", "module": "nodenext", "types": [],
               "lib": ["es2015", "dom"], "skipDefaultLibCheck": True}
    (project() / "tsconfig.json").write_text(json.dumps({"compilerOptions": options, "files": ["usage.ts"]}))
    execute("tsc", folder=project())


CASES = [
    scripted_peers_try_nearly_all_of_the_client,
    the_client_works_with_a_real_node,
    it_does_so_with_the_websocket_that_node_has_itself,
    the_package_has_what_it_needs_and_the_version_of_the_library,
    a_program_with_the_package_runs_and_ends_by_itself,
    the_types_of_the_package_allow_what_is_right_and_no_more,
]

with tempfile.TemporaryDirectory(prefix="troupe-js-") as scratch:
    SCRATCH = pathlib.Path(scratch)
    sys.exit(run(CASES))
