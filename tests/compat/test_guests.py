#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""These files of each release since 0.8.0 keep their meaning:

- stores with a guest's leases, for which the topic's next owner waits: single ones, a run, and an archive;
- stores with an entry that a guest's worker has taken alone and not kept, which is a lease too;
- a guest's configuration with `node.reconnect` and `security.trust_servers`.

    test_guests.py --record FOLDER    records the stores of the build that the environment names
"""

import subprocess
import sys
from pathlib import Path

from test_leases import new_database, restore, sql
from test_stores import HERE, RELEASES, TOOL, compile_program, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Client, Node, equal, run, scratch_file, start, until  # noqa: E402
from fleet import free_port, wait  # noqa: E402

RECORDS = [release / "guests" for release in RELEASES[7:]]
HELD_LEN = {"alone": 1, "kept": 1, "run": 8, "many": 80}  # As in programs/holder.c.


# ---- Recording ----

def count_cells(store, **patterns):
    """The number of cells whose columns, in hexadecimal, match those patterns of SQL."""
    digits = "hex({})" if store.endswith(".db") else "encode({}, 'hex')"
    condition = " AND ".join(f"{digits.format(column)} LIKE '{pattern}'" for column, pattern in patterns.items())
    return int(sql(store, f"SELECT count(*) FROM troupe_cells WHERE {condition}").split()[-1])


def write_leases(holder, store, end):
    """`end` ends the server while the guest still holds its entries."""
    server = Node(f"--store.url={store}", seed=True, listens=False)
    for topic, count in HELD_LEN.items():
        server.tool("pub", "--durable", topic, "--lines", "--timeout", "50000", stdin="held\n" * count)
    guest = Node("--cluster.guest=true", "--node.reconnect=true", program=[holder], seed=server, listens=False)
    until(lambda: guest.log().count("has ended") == len(HELD_LEN) - 1 and "has begun" in guest.log())
    for topic in HELD_LEN:
        server.tool("pub", "--durable", topic, "later")
    # The entry of `alone` becomes a lease only after a while. Its record then ends with the flags 4.
    until(lambda: count_cells(store, key=b"alone".hex() + "%", name=b"cwork".hex(), type="%04"))
    equal(count_cells(store, name=b"C\0".hex() + "%"), 1)  # The archive of `many`.
    end(server)
    guest.crash()


def record(target, server):
    def back_up(node):
        node.tool("backup", f"{folder}/backup.db")
        node.crash()

    folder, url = SCRATCH.name, new_database(server)
    holder = compile_program("holder", folder)
    write_leases(holder, f"{folder}/closed.db", Node.stop)
    write_leases(holder, f"{folder}/crashed.db", Node.crash)
    write_leases(holder, f"{folder}/live.db", back_up)
    write_leases(holder, url, Node.crash)
    output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
    save(folder, ["closed.db", "crashed.db", "crashed.db-wal", "backup.db", "postgres.sql"], target)


# ---- Checking ----

def available(client, topic):
    """Pulls all entries that the consumer gives. Returns the body of each, and the number of its delivery."""
    entries = []
    while (entry := client.request(f"$JS.API.CONSUMER.MSG.NEXT.{topic}.work", '{"batch":1,"no_wait":true}')).body:
        entries.append((entry.body, int(entry.reply.split(".")[6])))
    return entries


def check_leases(names, server=None):
    """The guest never returns, so its entries come after a later one, and without a failure. All nodes wait at once."""
    clients = []
    for source in RECORDS:
        for name in names:
            clients.append(Client(Node(f"--store.url={restore(source, name, server)}")))
            for topic in HELD_LEN:
                equal((topic, available(clients[-1], topic)), (topic, [("later", 1)]))
    for client in clients:
        for topic, count in HELD_LEN.items():
            entries = []
            wait(60, "the held entries come", lambda: entries.extend(available(client, topic)) or len(entries) >= count)
            equal(entries, [("held", 1)] * count)


def test_sqlite_keeps_the_leases_of_a_guest():
    check_leases(["closed.db", "crashed.db", "backup.db"])


def test_postgres_and_an_imported_backup_keep_them():
    check_leases(["postgres.sql", "backup.db"], CLEANUP[-1].enter_context(postgres()))


def start_with_key(key, allowed_keys, *flags):
    allowed = scratch_file("".join(Path(f"{path}.pub").read_text() for path in allowed_keys))
    return Node(f"--security.secret_key_file={key}", f"--security.allowed_keys_file={allowed}", *flags, listens=False)


def test_guests_with_a_configuration_trust_their_server_and_outlive_it():
    """Only the server lists the keys of the guests."""
    address, keys = f"127.0.0.1:{free_port()}", [f"{scratch_file()}.key" for _ in range(3)]
    for key in keys:
        output(TOOL, "keygen", "--out", key)
    config = scratch_file((HERE / "0.8.0" / "guest.yaml").read_text().replace("127.0.0.1:7001", address))
    server = start_with_key(keys[0], keys, f"--node.bind={address}")
    speaker, listener = (start_with_key(key, keys[:1], "--config", config) for key in keys[1:])
    subscriber = start(listener.command("sub", "news", "--count", "1", "--timeout", "60000"), stdout=subprocess.DEVNULL)

    def is_heard():
        subprocess.run(speaker.command("pub", "news", "tea"), capture_output=True, check=False)
        return subscriber.poll() == 0

    wait(20, "one guest hears the other", is_heard)

    server.stop()
    start_with_key(keys[0], keys, f"--node.bind={address}")
    for guest in speaker, listener:
        guest.find("(node.back)")
        guest.crash()


if sys.argv[1:2] == ["--record"]:
    with postgres() as recording_server, CLEANUP[0]:
        record(Path(sys.argv[2], "guests"), recording_server)
else:
    run(globals())
