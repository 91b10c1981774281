# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Cases that can't be run here, for want of rights or of a tool: they are neither passed nor failed, and the
end of the whole run names them (run_tests in scripts/lib/common.sh)."""

import importlib.util
import os
import shutil
import sys

NOTHING_RAN = 77  # Exit code of a program that had nothing but skipped cases; ctest knows it.
SYSTEM_PYTHON = "/usr/bin/python3"


class Skip(Exception):
    """Raised by a case; says what is missing. The gate fails if the reason has the words "is not installed"."""


def need(tool):
    """Where the program is; a case that needs it is skipped without it."""
    path = shutil.which(tool) or shutil.which(tool, path="/usr/sbin:/usr/local/bin")
    if path is None:
        raise Skip(f"{tool} is not installed")
    return path


def need_module(name):
    """The module; a case that needs it is skipped without it."""
    try:
        return importlib.import_module(name)
    except ImportError as error:
        raise Skip(f"Python's {name} is not installed") from error


def prefer_python_with(*modules):
    """Begins anew with the system's Python, which its packages are for, if this is another that lacks one."""
    if sys.executable != SYSTEM_PYTHON and os.path.exists(SYSTEM_PYTHON):
        if not all(importlib.util.find_spec(name) for name in modules):
            os.execv(SYSTEM_PYTHON, [SYSTEM_PYTHON, *sys.argv])


def tell_skip(case, why):
    print(f"skipped           {case}: {why}", flush=True)
    with open(os.path.join(os.environ["TROUPE_BUILD_DIR"], "skipped.txt"), "a", encoding="utf-8") as file:
        file.write(f"{case}: {why}\n")


def exit_code(passed, failed, skipped):
    if failed or passed + skipped == 0:
        return 1
    return NOTHING_RAN if skipped and not passed else 0
