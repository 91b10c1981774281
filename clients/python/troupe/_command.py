# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Runs the programs that the wheel of scripts/portable has. Other builds have neither them nor their entry points."""

import os
import signal
import sys
from typing import NoReturn


def bundled(name: str) -> str:
    return os.path.join(os.path.dirname(__file__), "bin", name)


def become(name: str) -> NoReturn:
    for ignored_by_python in signal.SIGPIPE, signal.SIGXFSZ:  # The program would inherit that.
        signal.signal(ignored_by_python, signal.SIG_DFL)
    try:
        os.execv(bundled(name), sys.argv)
    except OSError as error:
        sys.exit(f"{name}: cannot run {bundled(name)}: {error.strerror}")


def troupe() -> NoReturn:
    become("troupe")


def troupec() -> NoReturn:
    become("troupec")
