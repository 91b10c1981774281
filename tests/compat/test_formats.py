#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""These files of each release since 0.6.0 keep their meaning:

- stores with an entry's `tracestate`, bodies of the type `troupe.bulk`, and an entry that a command has made from JSON;
- a recording of `troupe sub --json`;
- the output of `troupec describe`;
- a guest's configuration, which shares the servers' store.url;
- a NATS users file with a line `certificate URI:`.

    test_formats.py --record FOLDER    records the files of the build that the environment names
"""

import json
import ssl
import subprocess
import sys
import time
from pathlib import Path

from test_leases import new_database, restore
from test_stores import BUILD, HERE, RELEASES, TOOL, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import (CLEANUP, SCRATCH, Client, Node, certificate, connect, equal, pub, run, scratch_file,  # noqa: E402
                     start, until)

RECORDS = [release / "formats" for release in RELEASES[5:]]
PROGRAM = BUILD / "tests" / "troupe-formats"
TRACE = "traceparent=00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
STATE = "tracestate=shop=7,bank=x"
ORDER = '{"item":"thé","count":1,"id":"18446744073709551615","price":{"cents":-5,"unit":"usd"},"tags":["a","b"]}'
ORDER_WITHOUT_DEFAULT = ORDER.replace('"count":1,', "")
PUBLISHES = [("troupe.text", '"tea" \\ é'.encode(), "by=ann", "by=bob"), ("troupe.bytes", b"\0\xff\1"),
             ("troupe.text", b""), ("troupe.blob", bytes(range(256)) * 800), ("troupe.bulk", bytes(range(256)) * 6000)]
PAUSE_S = 2


class Program(Node):
    def __init__(self, mode, *flags):
        self.printed = Path(scratch_file())
        super().__init__(*flags, program=("sh", "-c", 'exec "$@" >"$0"', self.printed, PROGRAM, mode), seed=True,
                         listens=False)
        if mode == "listen":
            self.find("(has subscribed)")

    def lines(self, count):
        until(lambda: self.printed.read_bytes().count(b"\n") >= count)
        return self.printed.read_text("utf-8").splitlines()


# ---- Recording ----

def write_store(store, backup=None):
    node = Program("write", f"--store.url={store}", "--trace.enabled=true")
    node.tool("pub", "--durable", "go", "x", "--header", TRACE, "--header", STATE, "--timeout", "50000")
    node.tool("sub", "kept", "--consumer", "recorder", "--count", "1", "--json")
    plain = Node("--cluster.guest=true", seed=node, listens=False)
    plain.tool("pub", "--durable", "kept", ORDER_WITHOUT_DEFAULT, "--type", "shop.order")
    plain.stop()
    if backup:
        node.tool("backup", backup)
    node.crash()


def write_recording(path):
    node = Program("listen")
    with open(path, "w") as file:
        recorder = start(node.command("sub", "fleet", "--json", f"--count={len(PUBLISHES) + 1}"), stdout=file,
                         stderr=subprocess.PIPE)
    recorder.stderr.readline()
    for name, body, *headers in PUBLISHES:
        source = Path(scratch_file())
        source.write_bytes(body)
        node.tool("pub", "fleet", "--type", name, "--file", source, *(f"--header={header}" for header in headers))
    time.sleep(PAUSE_S)
    node.tool("pub", "fleet", ORDER_WITHOUT_DEFAULT, "--type", "shop.order")
    equal(recorder.wait(30), 0)
    node.stop()


def record(target):
    folder = SCRATCH.name
    write_store(f"{folder}/crashed.db")
    write_store(f"{folder}/live.db", f"{folder}/backup.db")
    with postgres() as server:
        url = new_database(server)
        write_store(url)
        output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
    write_recording(f"{folder}/recording.jsonl")
    Path(folder, "description").write_bytes(output(BUILD / "troupec", "describe", HERE / "programs" / "shop.troupe"))
    save(folder, ["crashed.db", "crashed.db-wal", "backup.db", "postgres.sql", "recording.jsonl", "description"],
         target)


# ---- Checking ----

def restored(name, server=None):
    return [restore(source, name, server) for source in RECORDS]


def check_store(store):
    node = Program("read", f"--store.url={store}", "--trace.enabled=true")
    equal(node.lines(4), [f"loaded troupe.bulk {b'saved'.hex()}", f"loaded troupe.bulk {b'appended'.hex()}",
                          f"entry troupe.bulk {b'published'.hex()} {STATE}", f"entry shop.order {ORDER} tracestate="])
    node.stop()


def test_sqlite_keeps_tracestate_bulk_bodies_and_entries_from_json():
    for store in restored("crashed.db") + restored("backup.db"):
        check_store(store)


def test_postgres_and_an_imported_backup_keep_them():
    with postgres() as server:
        for store in restored("postgres.sql", server) + restored("backup.db", server):
            check_store(store)


def test_a_recording_replays_with_its_pauses_and_also_from_its_bytes_alone():
    expected = [" ".join(["heard", name, body.hex(), *headers]) for name, body, *headers in PUBLISHES]
    expected.append(f"heard shop.order {ORDER}")
    for path in restored("recording.jsonl"):
        node = Program("listen")
        begin = time.monotonic()
        node.tool("replay", path)
        assert time.monotonic() - begin > PAUSE_S * 0.75
        lines = [json.loads(line) for line in Path(path).read_bytes().splitlines()]
        del lines[-1]["json"]
        node.tool("replay", "--fast", stdin="".join(json.dumps(line) + "\n" for line in lines))
        equal(node.lines(2 * len(expected)), 2 * expected)


def test_a_description_agrees_with_generated_code():
    for path in restored("description"):
        equal(output(PROGRAM, "load", ORDER_WITHOUT_DEFAULT, data=Path(path).read_bytes()).decode(), ORDER)


def test_a_guest_joins_and_leaves_the_servers_store_alone():
    server = Node(seed=True, listens=False)
    config = scratch_file((HERE / "0.6.0" / "guest.yaml").read_text().replace("127.0.0.1:7001", server.address()))
    Node("--config", config, program=("env", "-C", SCRATCH.name, Path(TOOL).resolve(), "node"), listens=False)
    until(lambda: "guest" in server.tool("members"))
    assert not Path(SCRATCH.name, "shop.db").exists()


def test_a_users_file_admits_only_the_named_workload():
    own = certificate()
    till, other = (certificate("/O=SPIRE", f"URI:spiffe://shop/{name}") for name in ("till", "other"))
    for workload, answers in (till, []), (other, ["-ERR 'Authorization Violation'", "EOF"]):
        node = Node(users_file=scratch_file((HERE / "0.6.0" / "users.txt").read_text()), certificate_file=own[0],
                    key_file=own[1], ca_file=workload[0])
        tls = ssl.create_default_context(cafile=own[0])
        tls.load_cert_chain(*workload)
        equal(Client(node, tls, connects=False).flush(connect() + pub("sales")), answers)


if sys.argv[1:2] == ["--record"]:
    with CLEANUP[0]:
        record(Path(sys.argv[2], "formats"))
else:
    run(globals())
