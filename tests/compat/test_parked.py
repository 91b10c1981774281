#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores and backups of each release since 0.10.0 keep parked entries, and so do those of this build. The
topic `jobs` has these entries:

    1            a parked retry with a key
    2 to 1101    parked behind that key
    1102         finished, with an id

    test_parked.py --record FOLDER    records the stores of the build that the environment names
"""

import json
import sys
import time
from pathlib import Path

from test_leases import new_database, node_after, restore, sql
from test_stores import HERE, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Client, Node, block, equal, run, until  # noqa: E402

RECORDS = sorted(HERE.glob("*/parked"))
BLOCKED = 1100
RETRY_S = 49 * 86400


def pull(client: Client, wait_s: int = 4):
    return client.request("$JS.API.CONSUMER.MSG.NEXT.jobs.work", json.dumps({"batch": 1, "expires": wait_s * 10**9}))


def append(client: Client, body: str, header: str) -> dict:
    return json.loads(client.request("troupe.append.jobs", body, block(header)).body)


def consumer(node: Node) -> dict:
    return json.loads(node.tool("durable", "jobs", "--json"))["consumers"][0]


def write(store: str) -> Node:
    node = Node(f"--store.url={store}")
    client = Client(node)
    for number in range(1, BLOCKED + 2):
        append(client, str(number), "Troupe-Order-Key: ann")
    append(client, "free", "Nats-Msg-Id: free")
    client.add_consumer("jobs", "work")
    client.request(pull(client).reply, f'-NAK {{"delay":{RETRY_S * 10**9}}}')
    equal((entry := pull(client)).body, "free")
    client.request(entry.reply, "+ACK")
    return node


def record(target: Path, server: str) -> None:
    folder, url = SCRATCH.name, new_database(server)
    node = write(f"{folder}/crashed.db")
    node.tool("backup", f"{folder}/backup.db")
    node.crash()
    sql(f"{folder}/backup.db", "PRAGMA wal_checkpoint(TRUNCATE)")
    write(url).stop()
    output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
    target.parent.mkdir(exist_ok=True)
    save(folder, ["backup.db", "postgres.sql"], target)
    (target / "time").write_text(f"{time.time():.0f}\n")


def check(source: Path, name: str, server: str | None = None) -> None:
    node = Node(f"--store.url={restore(source, name, server)}")
    client = Client(node)
    equal([consumer(node)[figure] for figure in ("lag", "next_seq", "retrying")], [BLOCKED + 1, 1, 1])
    node.tool("durable", "jobs", "purge", "--seq", "1", "--yes")
    for number in range(2, BLOCKED + 2):
        equal((entry := pull(client)).body, str(number))
        client.request(entry.reply, "+ACK")
    until(lambda: consumer(node)["lag"] == 0)
    node.stop()


def check_due_time(source: Path, name: str, server: str | None = None) -> None:
    store = restore(source, name, server)
    node = node_after(source, RETRY_S - 60, store)
    equal(pull(Client(node), wait_s=1).body, "")
    node.stop()

    node = node_after(source, RETRY_S + 60, store)
    entry = pull(Client(node))
    equal([entry.body, entry.reply.split(".")[6]], ["1", "2"])
    node.stop()


def test_both_engines_keep_parked_entries_also_from_this_build() -> None:
    server, fresh = CLEANUP[-1].enter_context(postgres()), Path(SCRATCH.name, "parked")
    record(fresh, server)
    for source in *RECORDS, fresh:
        check(source, "backup.db")
        check(source, "postgres.sql", server)


def test_a_parked_retry_keeps_its_due_time_and_its_failures() -> None:
    server = CLEANUP[-1].enter_context(postgres())
    for source in RECORDS:
        check_due_time(source, "backup.db")
        check_due_time(source, "postgres.sql", server)


if sys.argv[1:2] == ["--record"]:
    with postgres() as recording_server, CLEANUP[0]:
        record(Path(sys.argv[2], "parked"), recording_server)
else:
    run(globals())
