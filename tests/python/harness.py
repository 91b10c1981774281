# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Runs each case in a process of its own, beside a C node of its own (programs/peer.c).

TROUPE_TEST_PYTHON names the interpreter for the cases. The default is the system's, for which NumPy is installed.
"""

import asyncio
import contextlib
import ctypes
import os
import signal
import subprocess
import sys
import tempfile
import textwrap
import time
from pathlib import Path

SOURCE = Path(os.environ["TROUPE_SOURCE_DIR"])
BUILD = Path(os.environ["TROUPE_BUILD_DIR"])
sys.path.insert(0, str(SOURCE / "tests/support"))
from fleet import free_port, run  # noqa: E402, F401
from skips import NOTHING_RAN, SYSTEM_PYTHON, Skip, need_module  # noqa: E402, F401

SANITIZER = os.environ.get("TROUPE_TEST_SANITIZER", "")
SEED = os.environ.get("PEER_ADDRESS")  # Set in a case's process.
COUNTER = f"troupe://c@{SEED}/user/counter"
PATIENCE = 40
cases = {}
troupe = __import__("troupe") if SEED else None


class Point(ctypes.LittleEndianStructure):
    _name_, _fields_ = "demo.point", [("x", ctypes.c_double), ("y", ctypes.c_double)]


class Count:
    def __init__(self, count=0):
        self.count = count

    def receive(self, message):
        if message.text == "boom":
            raise KeyError("tea")
        self.count += 1
        return self.count


def case(function):
    cases[function.__name__] = function
    return function


def join(*args, **keywords):
    return troupe.Node(*args, seeds=SEED, **keywords)


def script(code, waits=False):
    """Starts a program. With `waits`, returns when it has printed a line."""
    head = f"import asyncio, os, threading, time, troupe, troupe.aio\nSEED = {SEED!r}\n"
    process = subprocess.Popen([sys.executable, "-uc", head + textwrap.dedent(code)], stdout=subprocess.PIPE, text=True)
    assert not waits or process.stdout.readline()
    return process


@contextlib.contextmanager
def raises(cls, text=""):
    caught = []
    try:
        yield caught
    except cls as error:
        assert text in "\n".join([str(error), *getattr(error, "__notes__", [])]), error
        caught.append(error)
    assert caught, f"no {cls}"


def take(subscription, count):
    return [subscription.receive(PATIENCE) for _ in range(count)]


def eventually(condition):
    end = time.monotonic() + PATIENCE
    while True:
        with contextlib.suppress(troupe.Error):
            if result := condition():
                return result
        assert time.monotonic() < end, "the condition has not come true"
        time.sleep(0.02)


@contextlib.contextmanager
def only_server(*flags):
    """Yields its address, and a function that restarts it."""
    address = f"127.0.0.1:{free_port()}"
    command = [BUILD / "troupe", "node", f"--node.bind={address}", "--admin.socket=only.sock", "--log.level=error",
               *flags]
    servers = [subprocess.Popen(command)]

    def restart(meanwhile=lambda: None):
        servers[-1].terminate()
        servers[-1].wait()
        meanwhile()
        servers.append(subprocess.Popen(command))

    try:
        yield address, restart
    finally:
        servers[-1].kill()
        servers[-1].wait()


def second_server(address, options=()):
    return troupe.Node({"cluster.guest": False, **dict(options)}, bind="127.0.0.1:0", seeds=address)


def down_until_it_rejoins(node):
    """`node` is a second_server beside only_server."""
    old = node.address
    subprocess.run([BUILD / "troupe", "down", old, "--socket", "only.sock"], check=True)
    eventually(lambda: node.address not in ("", old) and node.state == "up")


def freeze(pid):
    """Returns when all threads have stopped. Until one of them has taken the signal, the others go on."""
    os.kill(pid, signal.SIGSTOP)
    tasks = Path(f"/proc/{pid}/task")
    eventually(lambda: all(path.read_text().rpartition(")")[2].split()[0] == "T" for path in tasks.glob("*/stat")))


def resident_kib():
    return int(Path("/proc/self/statm").read_text().split()[1]) * os.sysconf("SC_PAGESIZE") // 1024


def descriptors():
    return len(os.listdir("/proc/self/fd"))


def environment_of(peer, folder):
    environment = {**os.environ, "PEER_ADDRESS": peer.stdout.readline().strip(), "PEER_PID": str(peer.pid),
                   "PYTHONPATH": str(BUILD / "python"), "PYTHONFAULTHANDLER": "1", "TMPDIR": folder,
                   "PATH": f"{BUILD}:{os.environ['PATH']}"}
    assert environment["PEER_ADDRESS"], "the peer has not started"
    if SANITIZER:  # The interpreter is not built with it, and never frees much of its own memory.
        runtimes = [subprocess.check_output(["cc", f"-print-file-name={name}"], text=True).strip()
                    for name in ("libasan.so", "libstdc++.so")]
        environment |= {"LD_PRELOAD": " ".join(runtimes), "PYTHONMALLOC": "malloc", "ASAN_OPTIONS": "detect_leaks=0"}
    return environment


def in_process(name):
    def run_case():
        if not (BUILD / "python/troupe/_native.abi3.so").exists():
            raise Skip("python3-dev is not installed")
        if "thread" in SANITIZER:
            raise Skip("ThreadSanitizer needs an interpreter that is built with it")
        with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
            peer = stack.enter_context(subprocess.Popen(
                [BUILD / "tests/troupe-python-peer", "--node.bind=127.0.0.1:0", "--admin.socket=none",
                 "--log.level=off", f"--store.url={folder}/store.db"], stdout=subprocess.PIPE, text=True))
            stack.callback(peer.kill)
            output = stack.enter_context(open(f"{folder}/output", "w+"))
            python = os.environ.get("TROUPE_TEST_PYTHON", SYSTEM_PYTHON)
            process = subprocess.Popen([python, os.path.abspath(sys.argv[0]), name], env=environment_of(peer, folder),
                                       cwd=folder, stdout=output, stderr=output, start_new_session=True)
            try:
                process.wait(4 * PATIENCE)
            except subprocess.TimeoutExpired:
                process.send_signal(signal.SIGABRT)  # Prints the stacks.
                process.wait()
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            text = Path(output.name).read_text(errors="replace")
            if process.returncode == NOTHING_RAN:
                raise Skip(text.splitlines()[-1])
            is_clean = not any(word in text for word in ("Sanitizer", "runtime error", "Exception in ", "Fatal Python"))
            assert process.returncode == 0 and is_clean, f"exit code {process.returncode}\n{text[-3000:]}"
    run_case.__name__ = name
    return run_case


def main():
    if not SEED:
        sys.exit(run([in_process(name) for name in cases]))
    signal.signal(signal.SIGINT, signal.default_int_handler)  # A background job inherits it as ignored.
    try:
        if asyncio.iscoroutine(result := cases[sys.argv[1]]()):
            asyncio.run(result)
    except Skip as why:
        print(why)
        sys.exit(NOTHING_RAN)
