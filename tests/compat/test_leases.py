#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores of each release since 0.4.0 keep workers' leases and delays, JetStream consumers' settings, unfinished
trims and the cluster's lease.

    test_leases.py --record FOLDER    records the stores of the build that the environment names; needs libfaketime
"""

import gzip
import json
import os
import sys
import time
from pathlib import Path

from test_stores import HERE, RELEASES, TOOL, Skip, need, output, postgres, psql, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Client, Node, equal, run, scratch_file, until  # noqa: E402
from fleet import Fleet, are_whole, wait  # noqa: E402

RECORDS = [release / "leases" for release in RELEASES[3:]]
DAY_NS = 86400 * 10**9
SETTINGS = {"deliver_policy": "by_start_sequence", "opt_start_seq": 2, "ack_wait": DAY_NS + 7, "max_deliver": 4,
            "max_ack_pending": 3000, "max_waiting": 11, "description": "Sends the mail"}
MAILS = ["before the start", "done", "retried", "given up", "held", "delayed", "new"]
TRIM_SHARD = (1 << 62) + 3
SCANS_LEN = 150  # With 60,000 bytes each, their purge is a long trim.
MEMBER = ("127.0.4.1", 7104)  # The lease names its holder's address, so that is fixed.


def sql(store, script):
    if not store.endswith(".db"):
        return psql(store, script.encode())
    return output(need("sqlite3"), store, ".timeout 20000", ".dbconfig no_ckpt_on_close on", script)


def blob(store, text):
    return f"CAST('{text}' AS {'blob' if store.endswith('.db') else 'bytea'})"


def count(store, rows):
    return int(sql(store, f"SELECT count(*) FROM {rows}").split()[-1])


def trims_and_scans(store):
    return [count(store, rows) for rows in (
        f"troupe_cells WHERE shard = {TRIM_SHARD}", "troupe_log WHERE length(body) > 50000")]


def new_database(server):
    name = Path(scratch_file()).name
    psql(server, f"CREATE DATABASE {name}".encode())
    return f"{server.rpartition('/')[0]}/{name}"


def pull(client):
    return client.request("$JS.API.CONSUMER.MSG.NEXT.mail.sender", '{"batch":1,"no_wait":true}')


def lease_member(url):
    options = {"store.url": url, "cluster.split_brain": "lease", "cluster.strict_founding": "true"}
    return CLEANUP[-1].enter_context(Fleet(1, **options))[0]


# ---- Recording ----

def shifted_clock(offset):
    """The variables that shift a program's time of day."""
    library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
    if library is None:
        raise Skip("libfaketime is not installed")
    if os.environ.get("TROUPE_TEST_SANITIZER"):
        raise Skip("libfaketime cannot be loaded before a sanitizer")
    return f"LD_PRELOAD={library}", f"FAKETIME={offset}", "DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0"


def clock_of_the_future():
    return shifted_clock("+100y")


def node_after(source, seconds, store):
    """A node whose clock starts so many seconds after the recording of `source`."""
    offset = int((source / "time").read_text()) + seconds - time.time()
    return Node(f"--store.url={store}", program=("env", *shifted_clock(f"{offset:+.0f}"), TOOL, "node"))


def node_of_the_future(store, program=(TOOL, "node")):
    """A delay ends at a time of day. The writer's clock is a century ahead, so the record does not expire."""
    return Node(f"--store.url={store}", program=("env", *clock_of_the_future(), *program))


def write_topics(store, end):
    """Returns the subject that settles each pulled entry. `end` ends the node, and may return a copy of the store."""
    node = node_of_the_future(store)
    client = Client(node)
    for topic, bodies in ("mail", MAILS), ("scans", ["s" * 60000] * SCANS_LEN):
        for body in bodies:
            client.request(f"troupe.append.{topic}", body)
    client.add_consumer("mail", "sender", **SETTINGS)
    subjects = {message.body: message.reply for message in (pull(client) for _ in MAILS[1:-1])}
    client.request(subjects["delayed"], f'-NAK {{"delay":{DAY_NS}}}')
    node.stop()

    # The trim stays unfinished, because its deletions have no effect.
    if store.endswith(".db"):
        block = "CREATE TRIGGER {0}_kept BEFORE DELETE ON {0} WHEN {1} BEGIN SELECT RAISE(IGNORE); END;"
        unblock = "DROP TRIGGER troupe_log_kept; DROP TRIGGER troupe_cells_kept"
    else:
        sql(store, "CREATE FUNCTION keep() RETURNS trigger AS 'BEGIN RETURN NULL; END' LANGUAGE plpgsql")
        block = "CREATE TRIGGER kept BEFORE DELETE ON {0} FOR EACH ROW WHEN ({1}) EXECUTE FUNCTION keep();"
        unblock = "DROP FUNCTION keep CASCADE"
    sql(store, block.format("troupe_log", "true") + block.format("troupe_cells", f"OLD.shard = {TRIM_SHARD}"))
    node = node_of_the_future(store)
    node.tool("durable", "scans", "purge", "--seq", str(SCANS_LEN - 1), "--yes")
    store = end(node) or store
    sql(store, unblock)
    equal(trims_and_scans(store), [1, SCANS_LEN])
    return subjects


def record(target, server):
    def back_up(node):
        node.tool("backup", f"{folder}/backup.db")
        node.stop()
        return f"{folder}/backup.db"

    folder, urls = SCRATCH.name, {name: new_database(server) for name in ("postgres.sql", "held.sql", "freed.sql")}
    subjects = {"closed.db": write_topics(f"{folder}/closed.db", Node.stop),
                "crashed.db": write_topics(f"{folder}/crashed.db", Node.crash),
                "backup.db": write_topics(f"{folder}/live.db", back_up),
                "postgres.sql": write_topics(urls["postgres.sql"], Node.stop)}
    for name in "closed.db", "backup.db":
        sql(f"{folder}/{name}", "PRAGMA wal_checkpoint(TRUNCATE)")
    for name, signal in ("held.sql", 9), ("freed.sql", 15):
        node = lease_member(urls[name])
        node.host, node.port = MEMBER
        node.seeds = [node.address]
        node.start()
        until(lambda: are_whole([node]))
        node.signal(signal)
        node.process.wait()
    for name, url in urls.items():
        output("pg_dump", "--no-owner", "--file", f"{folder}/{name}", url)
    save(folder, {*subjects, *urls, "crashed.db-wal"}, target)
    (target / "subjects.json").write_text(json.dumps(subjects, indent=1) + "\n")


# ---- Checking ----

def restore(source, name, server=None):
    """A copy of a recorded store. With a server, a SQLite file is imported there."""
    path = scratch_file() + name
    for file in source.glob(f"{name}*.gz"):
        Path(path + file.stem.removeprefix(name)).write_bytes(gzip.decompress(file.read_bytes()))
    if server is None:
        return path
    url = new_database(server)
    if name.endswith(".sql"):
        psql(url, Path(path).read_bytes())
    else:
        output(TOOL, "store", "import", path, f"--store.url={url}")
    return url


def check_consumer(node, subjects):
    client = Client(node)
    info = client.api("CONSUMER.INFO.mail.sender")
    equal({key: info["config"].get(key) for key in SETTINGS}, SETTINGS)
    equal([info["num_ack_pending"], pull(client).body, pull(client).body], [5, "new", ""])
    for body, verdict in ("done", "+ACK"), ("given up", "+TERM"), ("retried", "-NAK"):
        client.request(subjects[body], verdict)
    again = pull(client)
    equal([again.body, again.reply.split(".")[6], pull(client).body], ["retried", "2", ""])
    equal(client.api("CONSUMER.INFO.mail.sender")["num_ack_pending"], 4)
    assert "given up" in node.tool("durable", "mail", "dead")


def check_topics(names, server=None):
    stores = []
    for source in RECORDS:
        for name in names:
            stores.append(restore(source, name, server))
            equal(trims_and_scans(stores[-1]), [1, SCANS_LEN])
            node = Node(f"--store.url={stores[-1]}")
            check_consumer(node, json.loads((source / "subjects.json").read_text())[name])
            equal(sum("sss" in line for line in node.tool("durable", "scans", "read").splitlines()), 1)
            equal(json.loads(Client(node).request("troupe.append.scans", "next").body)["seq"], SCANS_LEN + 1)
    wait(60, "the trims are finished", lambda: all(trims_and_scans(store) == [0, 1] for store in stores))


def test_sqlite_keeps_leases_settings_and_trims():
    check_topics(["closed.db", "crashed.db", "backup.db"])


def test_postgres_keeps_them_and_the_lease_of_the_cluster():
    server = CLEANUP[-1].enter_context(postgres())
    for source in RECORDS:
        successor, stranger = (lease_member(restore(source, name, server)) for name in ("held.sql", "freed.sql"))
        successor.host, successor.port = MEMBER
        for node in successor, stranger:
            node.seeds = ["127.0.4.2:7104"]  # Nobody is there, so only the lease allows a founding.
            node.start()
        wait(60, "both take their lease", lambda: are_whole([successor]) and are_whole([stranger]))
        successor.end()
    check_topics(["postgres.sql", "backup.db"], server)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--record"]:
        with postgres() as recording_server, CLEANUP[0]:
            record(Path(sys.argv[2], "leases"), recording_server)
    else:
        run(globals())
