#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores and backups of each release since 0.10.0 keep what depends on the time of day, and so do those of this
build. Each store is opened half an hour after its recording, and again after three hours. Each topic has one subject:

    brief    a result that expires after 20 minutes
    timed    two schedules that fall due after 20 minutes, and a spent one
    zoned    an hourly schedule in a zone that is 5:45 ahead of UTC
    ids      a spilled id, and an id in a block
    later    the id of a delayed entry

    test_timed.py --record FOLDER    records the stores of the build that the environment names
"""

import json
import os
import subprocess
import sys
import time
from pathlib import Path

from test_leases import blob, count, new_database, node_after, restore, sql
from test_stores import BUILD, HERE, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Node, equal, run, until  # noqa: E402
from skips import SYSTEM_PYTHON, Skip  # noqa: E402

RECORDS = sorted(HERE.glob("*/timed"))
SPILLED_SHARD, RESULTS_SHARD = (1 << 62) + 5, (1 << 62) + 6
IDS_IN_MEMORY = 294912
MINUTE_S, HOUR_S = 60, 3600
WRITER = f"""
import sys, troupe
with troupe.Node(seeds=sys.argv[1]) as node:
    node.consume("brief", "work", lambda job: job.text.upper(), results={20 * MINUTE_S})
    node.result("brief", "work", node.append("brief", "tea"), timeout=60)
    fillers = list(map(str, range({IDS_IN_MEMORY - 1})))
    node.append_many("ids", fillers, ids=fillers, timeout=60)
"""


def count_cells(store: str, shard: int) -> int:
    return count(store, f"troupe_cells WHERE shard = {shard}")


def append(node: Node, topic: str, body: str, *flags: str) -> dict | None:
    """Returns None if the topic refuses the entry."""
    ended = subprocess.run(node.command("pub", "--durable", topic, body, "--json", *flags), capture_output=True)
    return json.loads(ended.stdout) if ended.returncode == 0 else None


def remind(node: Node) -> dict:
    return append(node, "later", "remind", "--delay", "300d", "--id", "reminder")


def schedule_spent(node: Node, at_s: int) -> None:
    node.tool("durable", "timed", "schedule", "spent", "spent", "--at", time.strftime("%FT%TZ", time.gmtime(at_s)))


def entries(node: Node, topic: str) -> dict[str, dict]:
    found = [json.loads(line) for line in node.tool("durable", topic, "read", "--json").splitlines()]
    by_body = {entry["body"]: entry for entry in found}
    equal(len(by_body), len(found))
    return by_body


def schedules(node: Node, topic: str) -> dict[str, dict]:
    return {it["name"]: it for it in json.loads(node.tool("durable", topic, "schedules", "--json"))["schedules"]}


# ---- Recording ----

def write(store: str, begun_s: int) -> Node:
    if not (BUILD / "python/troupe/_native.abi3.so").exists() or os.environ.get("TROUPE_TEST_SANITIZER"):
        raise Skip("the writer needs the Python package, without a sanitizer")
    node = Node(f"--store.url={store}", seed=True, listens=False)

    append(node, "ids", "tea", "--id", "first")
    output("env", f"PYTHONPATH={BUILD / 'python'}", SYSTEM_PYTHON, "-c", WRITER, node.address())
    append(node, "ids", "tea", "--id", "last")
    equal(count_cells(store, SPILLED_SHARD), 256)  # The pages of one run.
    node.tool("durable", "ids", "purge", "--seq", str(IDS_IN_MEMORY), "--yes")
    until(lambda: count(store, f"troupe_log WHERE key = {blob(store, 'ids')}") == 1)
    remind(node)

    schedule_spent(node, begun_s)
    until(lambda: not schedules(node, "timed"))
    node.tool("durable", "timed", "schedule", "due", "due", "--delay", "20m")
    node.tool("durable", "timed", "schedule", "often", "often", "--every", "20m", "--key", "ann",
              "--type", "troupe.bytes")
    node.tool("durable", "zoned", "schedule", "hourly", "hourly", "--cron", "0 * * * *", "--zone", "Asia/Kathmandu")
    return node


def remove_fillers(store: str) -> None:
    """Their blocks would take 10 MB in each file. The blocks that stay have one id of 32 bytes."""
    sql(store, f"DELETE FROM troupe_cells WHERE substr(name, 1, 1) = {blob(store, 'I')} AND length(body) > 32; VACUUM")


def record(target: Path, server: str) -> None:
    folder, url, begun_s = SCRATCH.name, new_database(server), int(time.time())
    node = write(f"{folder}/crashed.db", begun_s)
    node.tool("backup", f"{folder}/backup.db")
    node.crash()
    remove_fillers(f"{folder}/backup.db")
    sql(f"{folder}/backup.db", "PRAGMA wal_checkpoint(TRUNCATE)")

    write(url, begun_s).crash()
    remove_fillers(url)
    output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)

    target.parent.mkdir(exist_ok=True)
    save(folder, ["backup.db", "postgres.sql"], target)
    (target / "time").write_text(f"{begun_s}\n")


# ---- Checking ----

def check_schedules(node: Node, begun_s: int) -> None:
    schedule_spent(node, begun_s)
    until(lambda: list(schedules(node, "timed")) == ["often"])
    found = entries(node, "timed")
    equal(sorted(found), ["due", "often", "spent"])
    equal([found["often"]["type"], found["often"]["headers"]],
          ["troupe.bytes", [{"name": "Troupe-Order-Key", "value": "ann"}]])


def check_ids(node: Node) -> None:
    last_seq = json.loads(node.tool("durable", "ids", "--json"))["last_seq"]
    assert last_seq > 262144, last_seq
    for name, seq in ("first", 1), ("last", last_seq):
        again = append(node, "ids", "tea", "--id", name)
        equal([again["duplicate"], again["seq"], append(node, "ids", "gin", "--id", name)], [True, seq, None])
    equal([remind(node)["duplicate"], json.loads(node.tool("durable", "later", "--json"))["delayed"]], [True, 1])


def check(source: Path, name: str, server: str | None = None) -> None:
    """Each node is watched in the store first, because its timers must start the topics without a request."""
    store = restore(source, name, server)
    equal([count_cells(store, RESULTS_SHARD), count_cells(store, SPILLED_SHARD) > 0], [1, True])

    node = node_after(source, 30 * MINUTE_S, store)
    until(lambda: count(store, f"troupe_log WHERE key = {blob(store, 'timed')}") > 1)
    until(lambda: count_cells(store, RESULTS_SHARD) == 0)
    check_schedules(node, int((source / "time").read_text()))
    check_ids(node)
    node.stop()

    node = node_after(source, 3 * HOUR_S, store)
    until(lambda: count_cells(store, SPILLED_SHARD) == 0)
    later_ms = (int((source / "time").read_text()) + 3 * HOUR_S - MINUTE_S) * 1000
    until(lambda: schedules(node, "zoned")["hourly"]["next_ms"] > later_ms)
    equal(schedules(node, "zoned")["hourly"]["next_ms"] // 1000 % HOUR_S, 15 * MINUTE_S)
    node.stop()


def test_both_engines_keep_ids_and_run_their_timers() -> None:
    server = CLEANUP[-1].enter_context(postgres())
    for source in RECORDS:
        check(source, "backup.db")
        check(source, "postgres.sql", server)


def test_so_do_the_stores_of_this_build_and_an_imported_backup() -> None:
    server, fresh = CLEANUP[-1].enter_context(postgres()), Path(SCRATCH.name, "timed")
    record(fresh, server)
    check(fresh, "postgres.sql", server)
    check(fresh, "backup.db", server)


if sys.argv[1:2] == ["--record"]:
    with postgres() as recording_server, CLEANUP[0]:
        record(Path(sys.argv[2], "timed"), recording_server)
else:
    run(globals())
