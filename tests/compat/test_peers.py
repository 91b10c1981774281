#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The peers files of each release since 0.7.0 keep their meaning:

- a file with a guest's mark, which a guest reads and goes on writing;
- PATH.guest beside a server's file, which a guest uses instead of the server's.

    test_peers.py --record FOLDER    records the files of the build that the environment names
"""

import re
import shutil
import sys
import tempfile
from pathlib import Path

from test_stores import HERE, RELEASES

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Node, equal, run, until  # noqa: E402

RECORDS = [release / "peers" for release in RELEASES[6:]]
ADDRESS = re.compile(r"^127\.0\.0\.1:\d+$", re.M)
CLUSTER = re.compile(r"^# cluster \w+$", re.M)


def new_folder():
    return Path(tempfile.mkdtemp(dir=SCRATCH.name))


def start_server(*flags, seed=True):
    return Node(*flags, seed=seed, listens=False)


def start_guest(seed_address, path):
    return Node("--cluster.guest=true", f"--cluster.seeds={seed_address}", f"--cluster.peers_file={path}",
                listens=False)


def await_address(path, server):
    address = server.address()
    until(lambda: path.exists() and address in path.read_text().splitlines())


def start_cluster(path):
    """Returns two servers, when the first has written the address of the second to its peers file."""
    first = start_server(f"--cluster.peers_file={path}")
    second = start_server(seed=first)
    await_address(path, second)
    return first, second


def record(target):
    folder = new_folder()
    first, second = start_cluster(folder / "server")
    for given, written in ("marked", "marked"), ("server", "server.guest"):
        guest = start_guest(first.address(), folder / given)
        await_address(folder / written, second)
        guest.stop()
    shutil.copytree(folder, target, dirs_exist_ok=True)


def visit(source, given, own):
    """A guest whose seed has stopped must find the cluster through the file `own`, and add a new server to that file.

    Ports and the cluster's id are random, so those of the running cluster replace the recorded ones."""
    running = new_folder() / "server"
    server, seed = start_cluster(running)
    gone, cluster = seed.address(), CLUSTER.search(running.read_text())[0]
    seed.stop()
    folder = new_folder()
    for name in given, own:
        text = ADDRESS.sub(server.address() if name == own else gone, (source / name).read_text())
        (folder / name).write_text(CLUSTER.sub(cluster, text))

    def other_files():
        return {path.name: path.read_text() for path in folder.iterdir() if path.name != own}

    before = other_files()
    guest = start_guest(gone, folder / given)
    until(lambda: "guest" in server.tool("members"))
    await_address(folder / own, start_server(seed=server))
    guest.stop()
    equal(other_files(), before)


def test_a_guest_reads_and_writes_a_file_with_its_mark():
    for source in RECORDS:
        visit(source, given="marked", own="marked")


def test_a_guest_prefers_its_own_file_and_leaves_the_servers_alone():
    for source in RECORDS:
        visit(source, given="server", own="server.guest")


if sys.argv[1:2] == ["--record"]:
    with CLEANUP[0]:
        record(Path(sys.argv[2], "peers"))
else:
    run(globals())
