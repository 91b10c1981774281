#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores of each release since 0.5.0 keep what a node needs after a crash, lost commits or a split:

- a running topic's records of unfinished entries, and their archive;
- the traces of a durable timer and of an entry, with their flags;
- the cells `stopped`, `went_back` and `resumed`;
- a freed lease that names its cluster.

    test_recovery.py --record FOLDER    records the stores of the build that the environment names; needs libfaketime
"""

import json
import re
import subprocess
import sys
from pathlib import Path
from urllib.parse import urlsplit

from test_leases import DAY_NS, new_database, node_of_the_future, restore, sql
from test_stores import BUILD, HERE, RELEASES, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Client, Node, block, equal, run, until  # noqa: E402
from fleet import Fleet, are_whole, wait  # noqa: E402
from forwarder import Forwarder  # noqa: E402

RECORDS = [release / "recovery" for release in RELEASES[4:]]
ALARMS = (BUILD / "tests" / "troupe-alarms", "--trace.enabled=true")
TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-"
FLAGS = "03"  # Sampled and random.
EARLIER_FLAGS = {"0.5.0": "01", "0.6.0": "01"}  # These releases did not store the random flag.
DELAY = f'-NAK {{"delay":{DAY_NS}}}'
BULK_LEN = 120  # So many leases need an archive.
LEASE = "key = 'lease'"


def blob(store, text):
    digits = text.encode().hex()
    return f"x'{digits}'" if store.endswith(".db") else rf"'\x{digits}'"


def count(store, table, column, start):
    """The number of rows in which the column begins with that text."""
    condition = f"substr({column}, 1, {len(start)}) = {blob(store, start)}"
    return int(sql(store, f"SELECT count(*) FROM {table} WHERE {condition}").split()[-1])


def archives_and_traces(store):
    return [count(store, "troupe_cells", "name", "C\0"), count(store, "troupe_cells", "type", "troupe.traceparent")]


def pull(client, consumer, batch=1):
    return client.request(f"$JS.API.CONSUMER.MSG.NEXT.{consumer}", json.dumps({"batch": batch, "no_wait": True}))


def lease_pair(url, second_url):
    """Two members, and their cluster's id in hexadecimal."""
    options = {"store.url": url, "cluster.split_brain": "lease", "node.rejoin": "false"}
    fleet = CLEANUP[-1].enter_context(Fleet(2, **options))
    fleet[1].options["store.url"] = second_url
    fleet.start()
    wait(60, "the lease lists both members", lambda: are_whole(fleet.nodes) and int(read_lease(url)[64:80], 16) == 2)
    return *fleet.nodes, read_lease(url)[:16]


def read_lease(url):
    return sql(url, f"SELECT encode(body, 'hex') FROM troupe_cells WHERE {LEASE}").decode().strip()


# ---- Recording ----

def fill(client, topic, bodies, **consumers):
    for body in bodies:
        client.request(f"troupe.append.{topic}", body)
    for name, settings in consumers.items():
        client.add_consumer(topic, name, ack_wait=DAY_NS, **settings)


def hold_entries(client):
    """Returns the subjects that settle some of them."""
    fill(client, "jobs", [f"job-{n}" for n in range(1, 8)], few={}, once={"max_deliver": 1})
    fill(client, "bulk", [f"bulk-{n}" for n in range(1, BULK_LEN + 2)], many={})
    pull(client, "jobs.once")
    held = [pull(client, "jobs.few"), pull(client, "jobs.few", 4), *(client.read() for _ in range(3)),
            pull(client, "jobs.few"), *(pull(client, "bulk.many") for _ in range(BULK_LEN))]
    subjects = {message.body: message.reply for message in held}
    # The verdicts on `bulk` replace records of its archive.
    verdicts = {"job-6": DELAY, "bulk-5": DELAY, "bulk-1": "+ACK", "bulk-6": "+ACK", "bulk-7": "-NAK"}
    for body, verdict in verdicts.items():
        client.request(subjects[body], verdict)
    return {body: subjects[body] for body in ("job-3", "bulk-100", "bulk-101")}


def write_topics(store, backup=None):
    node = node_of_the_future(store)
    client = Client(node)
    fill(client, "poison", ["bad"], doomed={})
    bad = pull(client, "poison.doomed")
    node.stop()
    # An entry that is given up becomes a dead letter as soon as its body is read, so its row is hidden meanwhile.
    sql(store, "CREATE TABLE hidden AS SELECT * FROM troupe_log; DELETE FROM troupe_log")

    node = node_of_the_future(store, ("HOLD_A_TASK=1", *ALARMS))
    client = Client(node)
    client.request(bad.reply, "+TERM")
    fill(client, "tasks", ["task"])
    client.request("troupe.append.alarms", "wake", block(f"traceparent: {TRACE}00f067aa0ba902b7-{FLAGS}"))
    subjects = hold_entries(client)
    until(lambda: "holds a task" in node.log() and count(store, "troupe_log", "key", "traced"))
    if backup:
        node.tool("backup", backup)
        store = backup
    node.crash()
    assert "gave_up" not in node.log()

    century_ms = 36600 * DAY_NS // 10**6  # This makes the timer due. The `version` of its trace is its time.
    sql(store, f"""INSERT INTO troupe_log SELECT * FROM hidden; DROP TABLE hidden;
        UPDATE troupe_cells SET time_ms = time_ms - {century_ms} WHERE body = {blob(store, "ring")};
        UPDATE troupe_cells SET version = version - {century_ms} WHERE type = {blob(store, "troupe.traceparent")}""")
    equal(archives_and_traces(store), [1, 1])
    return subjects


def write_loss(url, resumes):
    """Restores a dump under a running node, while a worker holds an entry."""
    node = Node(f"--store.url={url}")
    client = Client(node)
    fill(client, "jobs", ["job"], work={"max_deliver": 1})  # A last try is stored at once.
    subjects = {"before": pull(client, "jobs.work").reply}
    dump = output("pg_dump", "--data-only", url).decode()
    fill(client, "other", ["lost"])
    sql(url, f"BEGIN; TRUNCATE troupe_writers, troupe_meta, troupe_shards, troupe_cells, troupe_log;\n{dump}\nCOMMIT")
    until(lambda: count(url, "troupe_cells", "key", "loss") == 2)
    if resumes:
        node.tool("resume", "store")
        until(lambda: count(url, "troupe_cells", "key", "loss") == 3)
        await_topic(node, "jobs")
        subjects["after"] = pull(client, "jobs.work").reply
    node.crash()
    return subjects


def write_freed_lease(url):
    first, second, cluster = lease_pair(url, url)
    for node in second, first:
        node.process.terminate()
        equal(node.process.wait(), 0)
    return {"cluster": cluster, "body": read_lease(url)}


def record(target, server):
    folder, urls = SCRATCH.name, {name: new_database(server) for name in ("postgres.sql", "stopped.sql", "resumed.sql")}
    subjects = {"crashed.db": write_topics(f"{folder}/crashed.db"),
                "backup.db": write_topics(f"{folder}/live.db", f"{folder}/backup.db"),
                "postgres.sql": write_topics(urls["postgres.sql"]),
                "stopped.sql": write_loss(urls["stopped.sql"], resumes=False),
                "resumed.sql": write_loss(urls["resumed.sql"], resumes=True)}
    sql(f"{folder}/backup.db", "PRAGMA wal_checkpoint(TRUNCATE)")
    for name, url in urls.items():
        output("pg_dump", "--no-owner", "--file", f"{folder}/{name}", url)
    save(folder, {*subjects, "crashed.db-wal"}, target)
    for name, value in ("subjects.json", subjects), ("freed.json", write_freed_lease(new_database(server))):
        (target / name).write_text(json.dumps(value, indent=1) + "\n")


# ---- Checking ----

def restored(name, server=None):
    """Yields a copy of each release's store, and the subjects that settle its held entries."""
    for source in RECORDS:
        yield restore(source, name, server), json.loads((source / "subjects.json").read_text())[name]


def restored_topics(name, server=None):
    """Also yields the flags of the store's traces."""
    for source, (store, subjects) in zip(RECORDS, restored(name, server)):
        yield store, subjects, EARLIER_FLAGS.get(source.parent.name, FLAGS)


def await_topic(node, topic):
    node.tool("durable", topic, "read", "--timeout", "50000")


def succeeds(node, *words):
    return subprocess.run(node.command(*words), capture_output=True, check=False).returncode == 0


def available(client, consumer):
    """Pulls all entries that the consumer gives. Returns the number of each one's delivery."""
    deliveries = {}
    while (entry := pull(client, consumer)).body:
        deliveries[entry.body] = int(entry.reply.split(".")[6])
    return deliveries


def unacknowledged(client, consumer):
    return client.api(f"CONSUMER.INFO.{consumer}")["num_ack_pending"]


def check_topics(store, subjects, flags):
    equal(archives_and_traces(store), [1, 1])
    node = Node(f"--store.url={store}", program=("env", "SHOW_TRACED=1", *ALARMS))
    client = Client(node)
    equal(available(client, "jobs.few"), {"job-7": 1})
    client.request(subjects["job-3"], "-NAK")  # It lies in the middle of a run.
    equal(available(client, "jobs.few"), {"job-3": 2})
    equal(available(client, "jobs.once"), {f"job-{n}": 1 for n in range(2, 8)})
    equal(available(client, "tasks.own"), {"task": 2})  # Its worker has crashed with the node.
    equal(available(client, "poison.doomed"), {})
    equal(node.find(r"gave_up.* reason=(\w+)"), "given_up")
    assert "bad" in node.tool("durable", "poison", "dead")

    equal(unacknowledged(client, "bulk.many"), BULK_LEN - 2)
    equal(available(client, "bulk.many"), {"bulk-7": 2, f"bulk-{BULK_LEN + 1}": 1})
    client.request(subjects["bulk-100"], "-NAK")
    client.request(subjects["bulk-101"], "+ACK")
    equal(available(client, "bulk.many"), {"bulk-100": 2})
    node.tool("durable", "bulk", "delete", "--yes")

    client.add_consumer("traced", "reader")
    traces = {"header": re.search(r"traceparent: (\S+)", pull(client, "traced.reader").headers)[1]}
    traces |= {name: node.find(rf"the {name} has the trace (\S+)\n") for name in ("entry", "timer")}
    for name, trace in traces.items():
        assert re.fullmatch(f"{TRACE}[0-9a-f]{{16}}-{flags}", trace), f"the {name} has the trace {trace}"
    node.stop()
    equal(archives_and_traces(store), [0, 0])


def test_sqlite_keeps_unfinished_entries_and_traces(_server):
    for recorded in *restored_topics("crashed.db"), *restored_topics("backup.db"):
        check_topics(*recorded)


def test_postgres_and_an_imported_backup_keep_them(server):
    for recorded in *restored_topics("postgres.sql", server), *restored_topics("backup.db", server):
        check_topics(*recorded)


def test_the_stop_after_lost_commits_holds_until_a_resume(server):
    for url, subjects in restored("stopped.sql", server):
        node = Node(f"--store.url={url}")
        node.find("(store.commits_lost)")
        assert not succeeds(node, "ready")
        assert not succeeds(node, "pub", "--durable", "other", "refused", "--timeout", "2000")
        node.tool("resume", "store")
        await_topic(node, "jobs")
        client = Client(node)
        client.request(subjects["before"], "+ACK")  # The work behind it may be lost, so it does not count.
        equal(available(client, "jobs.work"), {"job": 1})
        node.stop()
        Node(f"--store.url={url}").tool("ready", "--wait", "50s")


def test_a_resumed_store_honors_only_leases_from_after_the_loss(server):
    for url, subjects in restored("resumed.sql", server):
        node = Node(f"--store.url={url}")
        node.tool("ready", "--wait", "50s")
        await_topic(node, "jobs")
        client = Client(node)
        equal(available(client, "jobs.work"), {})
        for lease, left in ("before", 1), ("after", 0):
            client.request(subjects[lease], "+ACK")
            equal(unacknowledged(client, "jobs.work"), left)


def test_a_freed_lease_stops_a_member_that_has_never_read_the_lease(server):
    """A cluster's id is random, so the running cluster's id replaces the recorded one."""
    port = urlsplit(server).port
    for source in RECORDS:
        freed, url = json.loads((source / "freed.json").read_text()), new_database(server)
        forwarder = CLEANUP[-1].enter_context(Forwarder(port))
        forwarder.is_refusing = True
        winner, loser, cluster = lease_pair(url, url.replace(f":{port}/", f":{forwarder.port}/"))
        winner.kill()
        body = freed["body"].replace(freed["cluster"], cluster)
        sql(url, rf"UPDATE troupe_cells SET seq = 1, body = '\x{body}' WHERE {LEASE}")
        forwarder.is_refusing = False
        equal(loser.process.wait(25), 6)  # Without a verdict, a node holds out for at least 30 s.


if sys.argv[1:2] == ["--record"]:
    with postgres() as recording_server, CLEANUP[0]:
        record(Path(sys.argv[2], "recovery"), recording_server)
else:
    run(globals(), lambda: [CLEANUP[0].enter_context(postgres())])
