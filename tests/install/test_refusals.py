# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Calls every public function that takes a node or a handle of it, with wrong arguments. A refusal must be logged."""

import fnmatch
import os
import pathlib
import re
import subprocess
import sys
import tempfile

HERE = pathlib.Path(__file__).parent
INCLUDE = HERE.parent.parent / "include"
BUILD = pathlib.Path(os.environ["TROUPE_BUILD_DIR"])
HANDLE = re.compile(r"(?:const )?troupe_(node|actor|inbox|port|hub|hub_probe)_t \*\w+")
# The arguments besides the handles: all zero; outputs and texts; also unlikely numbers and blank structs.
ZERO, PLAIN, ODD = range(3)
REFUSALS_MIN = 400
# Blank memory cannot stand for these. A problem would get the reason instead of the log.
OPAQUE = re.compile(r"troupe_(hub_client|audience|protocol|body|config|layout|service|problem)_t \*\w")
# These pass their arguments on to another public function, and the record names that one.
PASSED_ON = {"troupe_inbox_ask_with": "troupe_inbox_ask", "troupe_reply_error": "troupe_ask_refuse",
             "troupe_cluster_self": "troupe_cluster_member", "troupe_local_type": "troupe_type_register",
             "troupe_inbox_receive": "troupe_inbox_receive_many",
             "troupe_inbox_history_subscribe": "troupe_history_subscribe",
             "troupe_port_history_append": "troupe_history_append",
             "troupe_port_publish_confirmed": "troupe_body_create"}

if not (BUILD / "libtroupe.so").exists() or os.environ.get("TROUPE_TEST_SANITIZER"):
    print("skipped: this needs a shared library without a sanitizer")
    sys.exit(77)


def functions():
    for header in sorted((INCLUDE / "troupe").glob("*.h")):
        text = re.sub(r"/\*.*?\*/", "", header.read_text(), flags=re.S)
        for name, parameters in re.findall(r"TROUPE_API\s+troupe_err_t\s+(\w+)\((.*?)\);", text, re.S):
            parameters = re.split(r", (?![^(]*\))", " ".join(parameters.split()))
            if any(HANDLE.fullmatch(parameter) for parameter in parameters):
                yield name, parameters


def argument(parameter, kind):
    if handle := HANDLE.fullmatch(parameter):
        return f"handles->{handle[1]}"
    if kind != ZERO and re.fullmatch(r"const char \*\w+", parameter):
        return '"a"' if kind == PLAIN else '""'
    if "(" in parameter or "_fn " in parameter or OPAQUE.search(parameter):
        return "NULL"
    if "*" in parameter or "[" in parameter:
        is_blank = kind == ODD or (kind == PLAIN and "ret_" in parameter)
        return "(void *)(max_align_t[256]){0}" if is_blank else "NULL"
    if kind == ODD and re.match(r"troupe_type_t ", parameter):
        return "TROUPE_TYPE_EVENT"
    if re.match(r"u?int\d+_t |size_t ", parameter):
        return str(kind)
    return f"({parameter.rsplit(' ', 1)[0]}){{0}}"


def write_source(path, attempts):
    lines = ['#include "refusals.h"']
    for i, (name, arguments) in enumerate(attempts):
        lines.append(f"static troupe_err_t run_{i}(const handles_t *handles) {{ return {name}({arguments}); }}")
    rows = (f"{{run_{i}, {int('->actor' in arguments)}}}" for i, (_, arguments) in enumerate(attempts))
    path.write_text("\n".join([*lines, f"const attempt_t attempts[] = {{{', '.join(rows)}}};\n"]))


def is_explained(name, warnings):
    """A check that several functions share gives a pattern for their names, or names the operation in words."""
    calls = re.findall(r'api\.refused call=("[^"]*"|\S+) ', warnings)
    return ".options " in warnings or "schedule.refused " in warnings or any(
        call[0] == '"' or fnmatch.fnmatch(name, call) or call == PASSED_ON.get(name) for call in calls)


def main():
    attempts = sorted({(name, ", ".join(argument(parameter, kind) for parameter in parameters))
                       for name, parameters in functions() for kind in (ZERO, PLAIN, ODD)})
    failures = []
    refusals = 0
    with tempfile.TemporaryDirectory() as folder:
        source, program = pathlib.Path(folder, "attempts.c"), pathlib.Path(folder, "attempts")
        write_source(source, attempts)
        subprocess.run(["cc", f"-I{INCLUDE}", f"-I{HERE}", source, HERE / "refusals.c", "-o", program, f"-L{BUILD}",
                        f"-Wl,-rpath,{BUILD}", "-ltroupe"], check=True)
        for i, (name, arguments) in enumerate(attempts):
            run = subprocess.run([program, str(i)], capture_output=True, text=True, timeout=60, cwd=folder)
            warnings, _, result = run.stdout.rstrip().rpartition("\n")
            is_refused = result in ("TROUPE_EINVAL", "TROUPE_EBODY")
            refusals += is_refused
            if run.returncode != 0 or (is_refused and not is_explained(name, warnings)):
                failures.append(f"{name}({arguments}): exit code {run.returncode}, {result}, log: {warnings}")
    print(*failures, f"{refusals} of {len(attempts)} calls were refused", sep="\n")
    return 1 if failures or refusals < REFUSALS_MIN else 0


sys.exit(main())
