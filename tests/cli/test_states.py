#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""`troupe entities KIND --states`, on SQLite and on a cluster with PostgreSQL."""

import contextlib
import glob
import json
import os
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import IO, Any

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import TOOL, Fleet, Node, run, wait  # noqa: E402
from skips import Skip  # noqa: E402

ORDERS = Path(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-orders")
POSTGRES = Path(os.environ["TROUPE_SOURCE_DIR"], "examples", "orders", "postgres.sh")
STATES = ("entities", "shop.orders", "--states")
CENTS = 2**53 + 1  # A double cannot hold it.
MANY = 10001  # More than the default limit of other listings.


class Shop(Node):
    def launch(self, flags: list[str], log: IO[bytes]) -> None:
        self.process = subprocess.Popen([ORDERS, *flags], stdout=log, stderr=log)

    def command(self, *words: str) -> list[str]:
        return [TOOL, *words, "--socket", self.admin, "--timeout", "30s"]

    def tool(self, *words: str, code: int = 0) -> str:
        done = subprocess.run(self.command(*words), capture_output=True, text=True, timeout=120)
        assert done.returncode == code, done
        return done.stdout if code == 0 else done.stderr

    def await_ready(self) -> None:
        self.tool("ready", "--wait", "60s")

    def place(self, key: str) -> None:
        self.tool("call", "shop.orders.place", json.dumps({"cents": CENTS}), "--key", key)

    def states(self, *words: str) -> dict[str, Any]:
        rows = [json.loads(line) for line in self.tool(*STATES, *words).splitlines()]
        by_key = {row.get("key", row.get("key_hex")): row for row in rows}
        assert len(by_key) == len(rows)
        return by_key


def all_kinds_of_states_are_printed_at_the_readers_pace() -> None:
    with Fleet(1, Shop) as fleet:
        shop = fleet[0]
        path = shop.options["store.url"] = f"{shop.folder}/shop.db"
        shop.start().await_ready()
        assert shop.states() == {}
        shop.place("ann")
        shop.place("gone")
        shop.tool("entities", "shop.orders", "gone", "--delete", "--yes")
        shop.kill()
        rows = [(b"text", b"troupe.text", "t\u00e9a\n".encode()), (b"\xff", b"troupe.bytes", b"\0" * 2**20),
                (b"tombstone", b"", b""), *((b"many%d" % i, b"troupe.text", b"x" * 200) for i in range(MANY))]
        with contextlib.closing(sqlite3.connect(path)) as database, database:
            shard, = database.execute("SELECT shard FROM troupe_cells WHERE key = ?", [b"ann"]).fetchone()
            database.executemany(f"INSERT INTO troupe_cells (shard, key, name, seq, time_ms, type, version, body) "
                                 f"VALUES ({shard}, ?, x'', 0, 0, ?, 0, ?)", rows)
        shop.start().await_ready()
        states = shop.states()
        assert len(states) == MANY + 3
        assert int(states["ann"]["json"]["cents"]) == CENTS and states["ann"]["type"] == "shop.order"
        assert states["text"]["body"] == "t\u00e9a\n" and states["ff"]["body_hex"] == "00" * 2**20
        assert len(shop.tool("entities", "shop.orders", "many", "--keys").splitlines()) == MANY
        assert len(shop.states("many499")) == 11 and len(shop.states("--limit", "7")) == 7

        def reads() -> int:
            return json.loads(shop.tool("entities", "--json"))["store"]["reads"]

        before = reads()
        with subprocess.Popen(shop.command(*STATES, "many"), stdout=subprocess.PIPE, stderr=subprocess.PIPE) as head:
            head.stdout.readline()
            shop.place("bob")
            assert reads() - before < 2 * MANY  # Each key takes two reads.
            head.stdout.close()
            assert head.stderr.read() == b"" and head.wait() == 1
        assert "no such kind" in shop.tool("entities", "shop.odrers", "--states", code=1)
        assert "at most 255 bytes" in shop.tool(*STATES, "x" * 256, code=1)
        assert "give a KIND" in shop.tool("entities", "--states", code=2)
        assert "only one of" in shop.tool(*STATES, "--keys", code=2)


def any_node_prints_the_states_of_the_whole_cluster() -> None:
    if not glob.glob("/usr/lib/postgresql/*/bin/initdb"):
        raise Skip("postgresql is not installed")
    # The user `postgres` may be unable to reach TMPDIR.
    with tempfile.TemporaryDirectory(dir="/tmp") as server, contextlib.ExitStack() as stack:
        url = subprocess.check_output([POSTGRES, "start", server], text=True).strip()
        stack.callback(subprocess.check_call, [POSTGRES, "stop", server])
        fleet = stack.enter_context(Fleet(2, Shop, **{"store.url": url}))
        fleet.start()
        wait(60, "both own shards", lambda: all(
            node.info().get("state") == "up" and
            any(kind["kind"] == "shop.orders" and 0 < kind["shards"] == kind["shards_wanted"] < 1024
                for kind in json.loads(node.tool("entities", "--json"))["kinds"]) for node in fleet.nodes))
        keys = {str(number) for number in range(40)}
        for key in sorted(keys):
            fleet[0].place(key)
        for node in fleet.nodes:
            assert {key for key, row in node.states().items() if int(row["json"]["cents"]) == CENTS} == keys


CASES = [all_kinds_of_states_are_printed_at_the_readers_pace, any_node_prints_the_states_of_the_whole_cluster]

if __name__ == "__main__":
    sys.exit(run(CASES))
