#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores and backups of each release since 0.9.0 keep a job queue, and so do those of this build. Each topic has
one subject:

    jobs     entries with keys, and the removal of finished entries
    leased   the leases of entries with keys that a worker has taken in a batch, and has not kept
    later    delayed entries with their due times, ids, keys and types, and the timer that starts their topic
    reborn   the era of a deleted topic, which voids a delayed entry from before the deletion
    held     a delayed entry that still waits in an entity's outbox
    retried  a retry whose delay the handler has chosen
    dead     a dead letter's error
    skipped  the entries that a consumer has skipped by its start

    test_queue.py --record FOLDER    records the stores of the build that the environment names
"""

import json
import sys
import time
from collections.abc import Callable
from pathlib import Path

from test_leases import blob, count, new_database, restore, sql
from test_stores import HERE, OUTBOX_SHARD, compile_program, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Client, Node, block, equal, run, until  # noqa: E402
from fleet import wait  # noqa: E402

RECORDS = sorted(HERE.glob("*/queue"))
SOON_S, RETRY_S, YEAR_S = 3, 49 * 86400, 366 * 86400  # The last two are as in programs/jobs.c.
DELAYED_SHARD = (1 << 62) + 4
CELL = "shard, key, name, seq, time_ms, type, version, body"


def pull(client: Client, topic: str):
    return client.request(f"$JS.API.CONSUMER.MSG.NEXT.{topic}.work", '{"batch":1,"no_wait":true}')


def describe(node: Node, topic: str) -> dict:
    return json.loads(node.tool("durable", topic, "--json"))


def bodies(node: Node, topic: str) -> list[str]:
    return [json.loads(line)["body"] for line in node.tool("durable", topic, "read", "--json").splitlines()]


# ---- Recording ----

def write_entries(store: str) -> None:
    """Leaves the table `spare` with the cell of a delayed entry whose topic has been deleted since."""
    node = Node(f"--store.url={store}")
    client = Client(node)
    node.tool("durable", "jobs", "remove-finished", "on", "--yes")
    for key, body in ("a", "bad"), ("a", "first"), ("a", "second"), ("b", "other"):
        client.request("troupe.append.jobs", body, block(f"Troupe-Order-Key: {key}"))
    client.add_consumer("jobs", "work")
    client.request(pull(client, "jobs").reply, "+TERM")
    for body in "a1", "a2", "b1":
        node.tool("pub", "--durable", "leased", body, "--key", body[0])
    for topic in "skipped", "dead", "retried", "held":
        node.tool("pub", "--durable", topic, "first")
    client.add_consumer("skipped", "work", deliver_policy="new")

    delayed = f"troupe_cells WHERE shard = {DELAYED_SHARD}"
    node.tool("pub", "--durable", "reborn", "void", "--delay", f"{YEAR_S}s")
    sql(store, f"CREATE TABLE spare AS SELECT {CELL} FROM {delayed}")
    node.tool("durable", "reborn", "delete", "--yes")
    until(lambda: count(store, delayed) == 0)
    node.tool("pub", "--durable", "reborn", "fresh", "--delay", f"{YEAR_S}s")
    node.stop()


def write_queue(program: str, store: str, end: Callable[[Node], str | None]) -> None:
    """`end` ends the server while the guest still has its batch, and may return a copy of the store."""
    write_entries(store)
    # While `held` has an unreadable cell, its new entries stay in the outbox.
    held = f"troupe_cells WHERE key = {blob(store, 'held')} AND name = "
    sql(store, f"INSERT INTO troupe_cells ({CELL}) SELECT shard, key, {blob(store, 'x')}, 0, 0, type, 0, body "
               f"FROM {held}{blob(store, 's')}")
    server = Node(f"--store.url={store}", program=[program], seed=True, listens=False)
    guest = Node("--cluster.guest=true", program=[program], seed=server, listens=False)

    def workers_have(topic: str, figure: str, number: int) -> bool:
        return [consumer[figure] for consumer in describe(server, topic)["consumers"]] == [number]

    until(lambda: workers_have("leased", "in_flight", 2) and workers_have("retried", "retrying", 1))
    until(lambda: describe(server, "dead")["dead_letters"] == 1)
    until(lambda: count(store, f"troupe_cells WHERE shard = {OUTBOX_SHARD}") > 0)
    server.tool("pub", "--durable", "leased", "later")
    server.tool("pub", "--durable", "later", "next year", "--delay", f"{YEAR_S}s")
    server.tool("pub", "--durable", "later", "soon", "--delay", f"{SOON_S}s", "--id", "reminder", "--key", "ann",
                "--type", "troupe.bytes")
    store = end(server) or store
    guest.crash()
    # The void cell comes back, as if the writer had ended before it could remove that cell.
    sql(store, f"DELETE FROM {held}{blob(store, 'x')}; INSERT INTO troupe_cells ({CELL}) SELECT * FROM spare; "
               "DROP TABLE spare")


def record(target: Path, server: str) -> None:
    def back_up(node: Node) -> str:
        node.tool("backup", f"{folder}/backup.db")
        node.crash()
        return f"{folder}/backup.db"

    folder, url = SCRATCH.name, new_database(server)
    program = compile_program("jobs", folder)
    write_queue(program, f"{folder}/crashed.db", Node.crash)
    write_queue(program, f"{folder}/live.db", back_up)
    sql(f"{folder}/backup.db", "PRAGMA wal_checkpoint(TRUNCATE)")
    write_queue(program, url, Node.crash)
    output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
    target.parent.mkdir(exist_ok=True)
    save(folder, ["crashed.db", "crashed.db-wal", "backup.db", "postgres.sql"], target)
    (target / "time").write_text(f"{time.time():.0f}\n")


# ---- Checking ----

def check_jobs(node: Node, client: Client) -> None:
    first, other = pull(client, "jobs"), pull(client, "jobs")
    equal([first.body, other.body, pull(client, "jobs").body], ["first", "other", ""])
    equal(node.metric('durable_consumer_blocked{topic="jobs",consumer="work"}'), 1)
    for entry in first, other:
        client.request(entry.reply, "+ACK")
    equal((second := pull(client, "jobs")).body, "second")
    client.request(second.reply, "+ACK")
    until(lambda: describe(node, "jobs")["entries"] == 0)
    for topic, letter in ("jobs", ["bad", "given_up"]), ("dead", ["first", "no price in €"]):
        found = json.loads(node.tool("durable", topic, "dead", "--json"))
        equal([found["body"], found["last_error"]], letter)
    equal(describe(node, "skipped")["skipped"], 1)


def check_due_entry(node: Node, store: str) -> None:
    """The entry comes before anybody has asked for its topic."""
    until(lambda: count(store, f"troupe_log WHERE key = {blob(store, 'later')}") > 0)
    entry = json.loads(node.tool("durable", "later", "read", "--json").splitlines()[0])
    equal([entry["body"], entry["id"], entry["type"], entry["headers"]],
          ["soon", "reminder", "troupe.bytes", [{"name": "Troupe-Order-Key", "value": "ann"}]])


def check_delays(node: Node, client: Client, age_s: float) -> None:
    for topic, last, total in ("later", "next year", 2), ("reborn", "fresh", 1), ("held", "next year", 3):
        until(lambda: (state := describe(node, topic))["entries"] + state["delayed"] == total)
        if age_s > YEAR_S:
            until(lambda: bodies(node, topic)[-1:] == [last])
        else:
            assert last not in bodies(node, topic), topic
    equal(pull(client, "retried").body, "first" if age_s > RETRY_S else "")


def check_leases(client: Client) -> None:
    """The guest never returns, so its entries come again, without a failure. The next entry of a key still waits."""
    entries = []

    def take() -> bool:
        if (entry := pull(client, "leased")).body:
            entries.append((entry.body, int(entry.reply.split(".")[6])))
        return len(entries) == 2

    wait(60, "the leased entries come", take)
    equal([entries, pull(client, "leased").body], [[("a1", 1), ("b1", 1)], ""])


def check_queues(sources: list[Path], names: list[str], server: str | None = None) -> None:
    """Which entries are due depends on the day of the test. A clock may even be behind that of the recording."""
    clients = []
    for source in sources:
        age_s = time.time() - int((source / "time").read_text())
        for name in names:
            store = restore(source, name, server)
            node = Node(f"--store.url={store}")
            clients.append(client := Client(node))
            equal([pull(client, "leased").body, pull(client, "leased").body], ["later", ""])
            if age_s > -SOON_S:
                check_due_entry(node, store)
            check_jobs(node, client)
            check_delays(node, client, age_s)
    for client in clients:  # All nodes wait at once.
        check_leases(client)


def test_sqlite_keeps_a_job_queue() -> None:
    check_queues(RECORDS, ["crashed.db", "backup.db"])


def test_postgres_and_an_imported_backup_keep_it_also_from_this_build() -> None:
    server, fresh = CLEANUP[-1].enter_context(postgres()), Path(SCRATCH.name, "queue")
    record(fresh, server)
    check_queues([*RECORDS, fresh], ["postgres.sql", "backup.db"], server)


if sys.argv[1:2] == ["--record"]:
    with postgres() as recording_server, CLEANUP[0]:
        record(Path(sys.argv[2], "queue"), recording_server)
else:
    run(globals())
