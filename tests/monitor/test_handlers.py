#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""`top`, `tree`, the dashboard's data and the log name the entities whose handlers wait, and what they wait for."""

import contextlib
import json
import os
import re
import subprocess
import sys

from watched import Watched

from fleet import Fleet, are_whole, run, wait

RING = 10  # A node reports this many handlers.


class Waiting(Watched):
    def launch(self, flags, log):
        program = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-waiting")
        self.process = subprocess.Popen([program, *flags], stdout=log, stderr=log)

    def echo(self, key, value, *flags):
        return self.tool("call", "load.mirror.echo", json.dumps({"value": value}), "--key", key, *flags, check=False)

    def handlers(self):
        return {row["entity"]: row | {"node": name} for name, member in self.view().items()
                for row in member.get("report", {}).get("handlers", []) if row["entity"]}


@contextlib.contextmanager
def cluster(count):
    def have_shards():
        kinds = [kind for member in fleet[0].view().values() for kind in member.get("report", {}).get("kinds", [])]
        return len(kinds) == count and sum(kind["shards"] for kind in kinds) == 1024 and all(
            0 < kind["shards"] == kind["shards_wanted"] for kind in kinds)

    with Fleet(count, Waiting, **{"services.slow_ms": 50}) as fleet:
        fleet.start()
        wait(30, "all nodes have their shards", lambda: are_whole(fleet.nodes) and have_shards())
        yield fleet


def a_cycle_of_calls_can_be_read_across_nodes():
    with cluster(2) as (node, _):
        assert node.echo("1", RING)
        ring = {f"load.mirror/{key}": f"load.mirror/{key % RING + 1} (echo)" for key in range(1, RING + 1)}
        wait(30, "the ring is listed", lambda: {name: row["awaits"] for name, row in node.handlers().items()} == ring)
        assert node.handlers()["load.mirror/1"]["mail"] == 1
        top = node.tool("top")
        assert re.search(r"load.mirror/2 +load.mirror.echo +\d+ +0 +load.mirror/3 \(echo\)", top), top
        assert not node.echo("7", RING, "--timeout", "200")
        wait(30, "the caller's log has the key", lambda: re.search(r"call.slow .*side=caller .*key=7", node.log()))


def asks_of_actors_and_entities_have_their_targets():
    with cluster(1) as (node,):
        assert node.echo("0", 0) and node.echo("a\nb", -1)
        wait(30, "both are listed", lambda: len(node.handlers()) == 2 and
             node.handlers()["load.mirror/0"]["awaits"] == node.handlers()["load.mirror/0"]["ref"])
        tree = {row["entity"]: row for row in json.loads(node.tool("tree", "--json")) if "awaits" in row}
        assert tree["load.mirror/a\\x0ab"]["awaits"] == "load.mirror/0", tree
        assert re.search(r"held +load.mirror/0 +\d+ +#", node.tool("tree"))


sys.exit(run([a_cycle_of_calls_can_be_read_across_nodes, asks_of_actors_and_entities_have_their_targets]))
