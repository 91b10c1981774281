#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""loopback.py COMMAND...: runs the command in a network namespace that has only loopback.

The command keeps its user. If the system allows no such namespace, it runs on the host's network."""

import ctypes
import fcntl
import os
import signal
import socket
import struct
import sys
from pathlib import Path

CLONE_NEWUSER = 0x10000000
CLONE_NEWNET = 0x40000000
SIOCSIFFLAGS = 0x8914
IFF_UP = 1


def enter() -> None:
    user, group = os.geteuid(), os.getegid()
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET | (CLONE_NEWUSER if user != 0 else 0)) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    if user != 0:
        for name, text in ("setgroups", "deny"), ("uid_map", f"{user} {user} 1"), ("gid_map", f"{group} {group} 1"):
            Path("/proc/self", name).write_text(text, encoding="ascii")
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))


def can_enter() -> bool:
    """A child tries it first. Some systems grant the namespace but no rights in it, and there is no way back."""
    if os.fork() == 0:
        try:
            enter()
        except OSError as error:
            print(f"No network namespace ({error.strerror}), so the tests use the host's loopback.", flush=True)
            os._exit(1)
        os._exit(0)
    return os.wait()[1] == 0


if can_enter():
    enter()
for ignored_by_python in signal.SIGPIPE, signal.SIGXFSZ:
    signal.signal(ignored_by_python, signal.SIG_DFL)
os.execvp(sys.argv[1], sys.argv[1:])
