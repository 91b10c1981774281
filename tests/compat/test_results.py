#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores and backups of each release since 0.10.0 keep results and schedules, and so do those of this build. The
consumer `work` of the topic `jobs` has these jobs:

    1    done, with a value
    2    dead
    3    resent as 5, and then done
    4    done

Results expire and schedules fall due, so a release's record is written by a server whose clock is a century ahead.

    test_results.py --record FOLDER    records the stores of the build that the environment names
"""

import json
import os
import subprocess
import sys
from pathlib import Path

from test_leases import clock_of_the_future, new_database, restore, sql
from test_stores import HERE, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, TOOL, Node, equal, run, until  # noqa: E402
from skips import SYSTEM_PYTHON, Skip  # noqa: E402

RECORDS = sorted(HERE.glob("*/results"))
PACKAGE = Path(os.environ["TROUPE_BUILD_DIR"], "python")
RESULTS_SHARD = (1 << 62) + 6
WRITER = """
import sys, time, troupe
with troupe.Node(seeds=sys.argv[1]) as node:
    node.consume("jobs", "work", lambda job: job.give_up("no " + job.text) if job.seq in (2, 3) else job.text.upper(),
                 results=True, window=1)
    node.result("jobs", "work", node.append_many("jobs", ["tea", "jam", "ham", "egg"])[-1], timeout=60)
    node.purge_dead("jobs", 1)
    node.resend("jobs")
    node.result("jobs", "work", 3, timeout=60)
    node.schedule("jobs", "night", "n", cron="30 4 * * *", zone="Europe/Berlin", key="k")
    node.schedule("jobs", "hour", "h", every=3600)
    node.schedule("jobs", "launch", "l", at=9102444800)
    node.schedule("spent", "once", "o", delay=0)
    while node.schedules("spent"):
        time.sleep(0.05)
"""


def write(store: str, clock: tuple[str, ...]) -> Node:
    if not (PACKAGE / "troupe/_native.abi3.so").exists() or os.environ.get("TROUPE_TEST_SANITIZER"):
        raise Skip("the writer needs the Python package, without a sanitizer")
    node = Node(f"--store.url={store}", seed=True, listens=False, program=("env", *clock, TOOL, "node"))
    output("env", f"PYTHONPATH={PACKAGE}", SYSTEM_PYTHON, "-c", WRITER, node.address())
    return node


def record(target: Path, server: str, clock: tuple[str, ...] = ()) -> None:
    folder, url = SCRATCH.name, new_database(server)
    node = write(f"{folder}/crashed.db", clock)
    node.tool("backup", f"{folder}/backup.db")
    node.crash()
    sql(f"{folder}/backup.db", "PRAGMA wal_checkpoint(TRUNCATE)")
    write(url, clock).stop()
    output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
    target.parent.mkdir(exist_ok=True)
    save(folder, ["backup.db", "postgres.sql"], target)


def result(node: Node, seq: int) -> tuple[int, str]:
    command = node.command("durable", "jobs", "result", "--consumer", "work", "--seq", str(seq), "--timeout", "30000")
    ended = subprocess.run(command, capture_output=True, text=True)
    return ended.returncode, (ended.stdout + ended.stderr).strip()


def check(source: Path, name: str, server: str | None = None) -> None:
    node = Node(f"--store.url={(url := restore(source, name, server))}", listens=False)
    equal([result(node, seq) for seq in (1, 2, 3)],
          [(0, "TEA"), (1, "troupe: durable: the job is a dead letter: no jam"), (0, "HAM")])

    # This worker asks for no results, so the stored option decides.
    node.tool("pub", "--durable", "jobs", "oil")
    node.tool("sub", "jobs", "--consumer", "work", "--count", "1")
    equal(result(node, 6)[0], 0)

    schedules = json.loads(node.tool("durable", "jobs", "schedules", "--json"))["schedules"]
    equal([(it["name"], it["body"], it["zone"]) for it in schedules],
          [("hour", "h", ""), ("launch", "l", ""), ("night", "n", "Europe/Berlin")])
    again = node.tool("durable", "jobs", "schedule", "hour", "h", "--every", "1h", "--json")
    equal(json.loads(again)["next_ms"], schedules[0]["next_ms"])
    equal(json.loads(node.tool("durable", "spent", "--json"))["entries"], 1)
    node.tool("durable", "jobs", "delete", "--consumer", "work", "--yes")
    until(lambda: int(sql(url, f"SELECT count(*) FROM troupe_cells WHERE shard = {RESULTS_SHARD}").split()[-1]) == 0)
    node.stop()


def test_both_engines_keep_results_and_schedules_also_from_this_build() -> None:
    server, fresh = CLEANUP[-1].enter_context(postgres()), Path(SCRATCH.name, "results")
    record(fresh, server)
    for source in *RECORDS, fresh:
        check(source, "backup.db")
        check(source, "postgres.sql", server)
    check(fresh, "backup.db", server)


if sys.argv[1:2] == ["--record"]:
    with postgres() as recording_server, CLEANUP[0]:
        record(Path(sys.argv[2], "results"), recording_server, clock_of_the_future())
else:
    run(globals())
