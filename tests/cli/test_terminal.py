# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A peer's bytes never control the terminal of a command."""

import contextlib
import os
import subprocess
import sys
import tty

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import TOOL, Fleet, Puppets, run  # noqa: E402

TEXT = "Köln\t\x1b[2J\x9b\r.\r\n".encode()
SHOWN = "Köln\t\\x1b[2J\\xc2\\x9b\\x0d.\r\n".encode()


@contextlib.contextmanager
def on_terminal(command, expected):
    screen, terminal = os.openpty()
    tty.setraw(terminal)
    with subprocess.Popen(command, stdout=terminal, stderr=subprocess.PIPE) as process:
        os.close(terminal)
        yield process
        shown = b""
        with contextlib.suppress(OSError):  # A terminal ends with EIO.
            while more := os.read(screen, 4096):
                shown += more
    os.close(screen)
    assert shown == expected, (command, shown)


def a_terminal_gets_escapes_and_a_pipe_gets_the_bytes():
    with Fleet(1, Puppets) as (node,):
        node.start().wait_event(event="up")
        node.ask("spawn echo")

        def tool(words, *body):
            return [TOOL, *words.split(), *body, "--socket", node.admin, "--timeout", "30000"]

        for body, shown in ((TEXT, SHOWN), (TEXT + b"\xc3", SHOWN + b"\\xc3")):
            request = tool("request greet --type troupe.bytes", body)
            with on_terminal(tool("reply greet --raw --count 2"), 2 * (shown + b"\n")) as replier, \
                    on_terminal(tool("sub greet --no-newline --count 2"), 2 * shown) as subscriber:
                assert replier.stderr.readline() == subscriber.stderr.readline() == b"subscribed\n"
                with on_terminal(request, shown + b"\n"):
                    assert subprocess.check_output(request) == body + b"\n"
        with on_terminal(tool("ask /user/echo", TEXT), SHOWN + b"\n"):
            pass


if __name__ == "__main__":
    sys.exit(run([a_terminal_gets_escapes_and_a_pipe_gets_the_bytes]))
