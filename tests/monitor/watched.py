# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Nodes that run watched.c, each with a monitor."""

import contextlib
import http.client
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import SLOWNESS, TOOL, Fleet, Node, are_whole, free_port, wait  # noqa: E402
from skips import SYSTEM_PYTHON, Skip  # noqa: E402

PROGRAM = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-watched")
ABSENT_SERVER = "postgresql://ann:s3cr3t@/shop?host={folder}"  # No server has its socket in that folder.


class Watched(Node):
    def __init__(self, folder, index, ports, **options):
        self.monitor = free_port()
        own = {"monitor.address": f"127.0.0.1:{self.monitor}", "node.name": f"shop-{index + 1}",
               "dispatchers.threads": 2}
        super().__init__(folder, index, ports, **own | options)

    def launch(self, flags, log):
        self.process = subprocess.Popen([*self.prefix, PROGRAM, *flags], stdout=log, stderr=log)

    def get(self, path, method="GET", context=None, **headers):
        """The status and the body. The status is 0 if nobody listens."""
        where = ("127.0.0.1", self.monitor)
        connection = (http.client.HTTPSConnection(*where, timeout=20 * SLOWNESS, context=context) if context
                      else http.client.HTTPConnection(*where, timeout=20 * SLOWNESS))
        with contextlib.closing(connection):
            try:
                connection.request(method, path, headers=headers)
                response = connection.getresponse()
            except ConnectionError:
                return 0, ""
            return response.status, response.read().decode()

    def metrics(self):
        status, text = self.get("/metrics")
        assert status == 200, text
        lines = [line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#")]
        assert len(dict(lines)) == len(lines), "a series is there twice"
        return {series: float(value) for series, value in lines}

    def view(self):
        """{name: member} of the cluster view."""
        return {member["name"]: member for member in json.loads(self.get("/cluster.json")[1])["members"]}

    def tool(self, *words, check=True):
        return subprocess.run([TOOL, *words, "--socket", self.admin], capture_output=True, text=True, check=check,
                              timeout=30 * SLOWNESS).stdout

    def order(self, command):
        self.tool("tell", "/user/shop", command)

    def has_stuck_dispatcher(self):
        return any(value for series, value in self.metrics().items() if series.startswith("troupe_dispatcher_stuck"))

    def has_set_up(self):
        return "/user/shop" in self.tool("tree", check=False)


def join(fleet):
    fleet.start()
    wait(30, "the cluster is whole", lambda: are_whole(fleet.nodes) and all(n.has_set_up() for n in fleet.nodes))


@contextlib.contextmanager
def cluster(count, **options):
    with Fleet(count, Watched, **options) as fleet:
        join(fleet)
        yield fleet


@contextlib.contextmanager
def node_with_store(url="{folder}/shop.db", **options):
    """One node. In the URL, {folder} stands for an empty folder."""
    with tempfile.TemporaryDirectory() as folder:
        with cluster(1, **{"store.url": url.format(folder=folder)} | options) as (node,):
            yield node


@contextlib.contextmanager
def python_guest(server: Watched, name: str, code: str) -> Iterator[subprocess.Popen[bytes]]:
    """A guest that runs the code, in which `node` has joined. It is ready when the code has ended or printed a line."""
    package = os.path.join(os.environ["TROUPE_BUILD_DIR"], "python")
    if not os.path.exists(f"{package}/troupe/_native.abi3.so") or os.environ.get("TROUPE_TEST_SANITIZER"):
        raise Skip("this needs the Python package, built without a sanitizer")

    program = (f"import asyncio, logging, time, troupe, troupe.aio\nlogging.disable()\nSEED = {server.address!r}\n"
               f"node = troupe.Node({{'node.name': {name!r}}}, seeds=SEED)\n{code}\nprint(flush=True)\ntime.sleep(600)")
    with subprocess.Popen([SYSTEM_PYTHON, "-c", program], env=os.environ | {"PYTHONPATH": package},
                          stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout is not None and process.stdout.readline(), "the guest has not started"
            yield process
        finally:
            process.kill()


def overload(fleet, topic="orders"):
    """The first node publishes. Of the subscribers, only `billing` on the last node is slow."""
    fleet[1].order(f"subscriber audit {topic} 0")
    fleet[1].order("subscriber ticker prices 0")
    fleet[-1].order(f"subscriber billing {topic} 1000")
    wait(30, "the subscriptions are known", lambda: sorted(
        row["subscribers_others"] for row in json.loads(fleet[0].tool("topics", "--json"))
        if row["topic"] in (topic, "prices")) == [1, 2])
    fleet[0].order(f"publisher checkout {topic} 0")
    fleet[0].order("publisher feed prices 0")
