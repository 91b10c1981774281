#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores and backups of each release since 0.10.0 keep two causes of dead letters. Each topic has one:

    leased   an entry whose workers have lost their nodes four times, so that the next loss makes it a dead letter
    held     a dead letter from an entity's outbox, whose id was in use, and which has no consumer

    test_letters.py --record FOLDER    records the stores of the build that the environment names
"""

import json
import sys
from pathlib import Path

from test_leases import new_database, restore, sql
from test_stores import HERE, compile_program, output, postgres, save

sys.path.insert(0, str(HERE.parent / "nats"))
from harness import CLEANUP, SCRATCH, Node, equal, run, until  # noqa: E402
from fleet import wait  # noqa: E402

RECORDS = sorted(HERE.glob("*/letters"))
LOSSES_MAX = 5


def describe(node: Node, topic: str) -> dict:
    return json.loads(node.tool("durable", topic, "--json"))


def dead_letter(node: Node, topic: str) -> list[str]:
    letter = json.loads(until(lambda: node.tool("durable", topic, "dead", "--json")))
    return [letter["body"], letter["last_error"]]


def have_in_flight(servers: list[Node], count: int) -> bool:
    return all([it["in_flight"] for it in describe(server, "leased")["consumers"]] == [count] for server in servers)


def start_workers(program: str, servers: list[Node]) -> list[Node]:
    return [Node("--cluster.guest=true", program=[program], seed=server, listens=False) for server in servers]


def lose_workers(program: str, servers: list[Node]) -> None:
    """A server takes seconds to give its guest up, so all servers do that at once."""
    guests = start_workers(program, servers)
    wait(60, "the workers have the entry", lambda: have_in_flight(servers, 1))

    for guest in guests:
        guest.crash()


def record(target: Path, server: str) -> None:
    folder, url = SCRATCH.name, new_database(server)
    program = compile_program("jobs", folder)
    stores = [f"{folder}/crashed.db", url]
    for store in stores:
        node = Node(f"--store.url={store}", listens=False)
        node.tool("pub", "--durable", "leased", "poison")
        node.tool("pub", "--durable", "held", "first", "--id", "notice")  # The entity of the program uses that id too.
        node.stop()

    nodes = [Node(f"--store.url={store}", program=[program], seed=True, listens=False) for store in stores]
    until(lambda: all(describe(node, "held")["dead_letters"] == 1 for node in nodes))
    for _ in range(LOSSES_MAX - 1):
        lose_workers(program, nodes)
        # While no other worker waits, a topic looks for lost ones only once a minute.
        wait(120, "the losses are counted", lambda: have_in_flight(nodes, 0))

    nodes[0].tool("backup", f"{folder}/backup.db")
    for node in nodes:
        node.crash()
    sql(f"{folder}/backup.db", "PRAGMA wal_checkpoint(TRUNCATE)")
    output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
    save(folder, ["backup.db", "postgres.sql"], target)


def check_outbox_letter(node: Node) -> None:
    equal(dead_letter(node, "held"), ["now", "id_in_use"])
    node.tool("durable", "held", "resend", "--yes")
    equal(json.loads(node.tool("durable", "held", "read", "--json").splitlines()[-1])["body"], "now")


def test_both_engines_and_an_imported_backup_keep_lost_nodes_and_letters_from_the_outbox() -> None:
    server = CLEANUP[-1].enter_context(postgres())
    places = ("backup.db", None), ("postgres.sql", server), ("backup.db", server)
    nodes = [Node(f"--store.url={restore(source, *place)}", seed=True, listens=False)
             for source in RECORDS for place in places]
    equal([describe(node, "leased")["dead_letters"] for node in nodes], [0] * len(nodes))

    program = compile_program("jobs", SCRATCH.name)
    lose_workers(program, nodes)
    successors = start_workers(program, nodes)
    for node in nodes:
        equal(dead_letter(node, "leased"), ["poison", "node_lost"])
        check_outbox_letter(node)
    for guest in successors:
        guest.crash()


if sys.argv[1:2] == ["--record"]:
    with postgres() as recording_server, CLEANUP[0]:
        record(Path(sys.argv[2], "letters"), recording_server)
else:
    run(globals())
