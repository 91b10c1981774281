#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""old_tests/run.py leaves out a test only if a later release has it unchanged, with all that it uses."""

import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent / "support"), str(HERE / "old_tests")]
from fleet import run  # noqa: E402
from inputs import Finder  # noqa: E402
from run import Plan, without_duplicates  # noqa: E402

# Each name of a file that no test uses contains "unused".
FILES = {
    "tests/a/test_unit.c": '#include "support/outer.h" /* unused.h */\nconst char *page = DIR "/docs/page.md";',
    "tests/a/test_shell.sh": '# unused.h\n. "$here/../b/common.sh"\n"$build/troupe-shift-$1" old\n'
                             'cat "$top"/docs/{one,two}.md "$top"/tests/b/*.troupe',
    "tests/a/test_module.py": '"""unused.h"""\nimport os, helper\nos.path.join(top, "clients", "js")',
    "tests/a/test_unused.py": "", "tests/a/data/table": "",
    "tests/b/common.sh": "", "tests/b/shift.c": "", "tests/b/unused.c": "", "tests/b/gate.c": "",
    "tests/b/shift.troupe": 'import "money.troupe";', "tests/c/money.troupe": "", "tests/unused/common.sh": "",
    "tests/support/outer.h": '#include "inner.h"', "tests/support/inner.h": "", "tests/support/unused.h": "",
    "tests/support/helper.py": 'os.environ["TROUPE_GATE"]', "clients/js/src/client.js": "",
    "docs/page.md": "unused.h", "docs/one.md": "", "docs/two.md": ""}
NINJA = """build unit.o: CC {0}/tests/a/test_unit.c
build tests/test_a_unit: LINK unit.o
build shift.troupe.c | {0}/shift.troupe.c: CUSTOM {0}/tests/b/shift.troupe
build tests/troupe-shift-old: LINK {0}/tests/b/shift.c || shift.troupe.c
build tests/troupe-shift-new: LINK {0}/tests/b/unused.c
build tests/troupe-gate: LINK {0}/tests/b/gate.c
"""
CTEST = """add_test([=[a.unit]=] "{0}/build/tests/test_a_unit")
add_test(a.shell "bash" "{0}/tests/a/test_shell.sh")
add_test([=[a.module]=] "python3" "{0}/tests/a/test_module.py")
"""


def inputs_of(test):
    """Returns the names of the files, and the targets."""
    with tempfile.TemporaryDirectory() as folder:
        build = {"build/build.ninja": NINJA.format(folder), "build/CTestTestfile.cmake": CTEST.format(folder)}
        for name, text in (FILES | build).items():
            Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
            Path(folder, name).write_text(text)
        files, targets = Finder(Path(folder), Path(folder, "build"), FILES).inputs(test)
    assert not [file for file in files if "unused" in file], files
    return " ".join(sorted(Path(file).name for file in files)), targets


def a_c_test_uses_its_headers_and_pages():
    assert inputs_of("a.unit") == ("inner.h outer.h page.md test_unit.c", {"tests/test_a_unit"})


def a_shell_script_uses_its_programs_contracts_and_data():
    assert inputs_of("a.shell") == ("common.sh money.troupe one.md shift.c shift.troupe table test_shell.sh two.md",
                                    {"tests/troupe-shift-old"})


def a_python_script_uses_its_modules_their_programs_and_packages():
    assert inputs_of("a.module") == ("client.js gate.c helper.py table test_module.py", {"tests/troupe-gate"})


def only_the_latest_of_equal_tests_runs():
    old = Plan("old", "a.b", {("test", 1), ("data", 1)}, set(), set())

    def kept(first, **changes):
        return [plan.release for plan in without_duplicates([first, first._replace(release="new", **changes)])]

    assert kept(old) == kept(old, files=old.files | {("added", 1)}) == ["new"]
    for changes in ({"name": "a.c"}, {"files": {("test", 1), ("data", 2)}}, {"files": {("test", 1)}},
                    {"terms": {(True, "a_case")}}):
        assert kept(old, **changes) == ["old", "new"], changes
    assert kept(old._replace(name="hub.js")) == ["old", "new"]


sys.exit(run([a_c_test_uses_its_headers_and_pages, a_shell_script_uses_its_programs_contracts_and_data,
              a_python_script_uses_its_modules_their_programs_and_packages, only_the_latest_of_equal_tests_runs]))
