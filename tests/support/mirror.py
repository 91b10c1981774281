# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Starts the node of tests/contracts/mirror/mirror.c."""

import contextlib
import os
import subprocess
import tempfile
from typing import Iterator

from gate import PATIENCE

MIRROR = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-mirror")


@contextlib.contextmanager
def mirror(hub_address: str, *options: str) -> Iterator[None]:
    """The node listens when the block begins, and stops in order when it ends."""
    with tempfile.TemporaryDirectory() as folder:
        command = [MIRROR, f"--admin.socket={folder}/admin", "--dispatchers.threads=1", "--log.level=warn", *options,
                   "--", hub_address]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
            try:
                assert process.stdout.readline() == "ready\n"
                yield
                process.terminate()
                assert process.wait(2 * PATIENCE) == 0
            finally:
                process.kill()
