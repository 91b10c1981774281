#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The procedures of docs/operate/cluster.md for adding, rotating and revoking keys, with real processes."""

import os
import signal
import subprocess
import sys

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import TOOL, Fleet, are_whole, run, wait  # noqa: E402


def make_key(path):
    subprocess.run([TOOL, "keygen", "--out", path], check=True, capture_output=True)
    with open(f"{path}.pub", encoding="ascii") as file:
        return file.read()


def allow(fleet, keys):
    with open(f"{fleet.folder}/allowed.new", "w", encoding="ascii") as file:
        file.writelines(keys)
    os.replace(f"{fleet.folder}/allowed.new", f"{fleet.folder}/allowed")


def reload(nodes, event="node.keys_reloaded"):
    for node in nodes:
        before = node.log().count(event)
        node.signal(signal.SIGHUP)
        wait(5, event, lambda: node.log().count(event) > before)


def start_secured(fleet, count):
    """Gives each node a key, and starts the first ones. Returns the public keys of all."""
    keys = [make_key(f"{fleet.folder}/key{node.index}") for node in fleet.nodes]
    allow(fleet, keys[:count])
    for node in fleet.nodes:
        node.seeds = [fleet[0].address]
        node.options = {**node.options, "security.secret_key_file": f"{fleet.folder}/key{node.index}",
                        "security.allowed_keys_file": f"{fleet.folder}/allowed"}
    for node in fleet.nodes[:count]:
        node.start()
    wait(15, "a cluster", lambda: are_whole(fleet.nodes[:count]))
    return keys


def keys_are_added_rotated_and_revoked_without_a_restart():
    with Fleet(4) as fleet:
        keys = start_secured(fleet, 3)
        allow(fleet, keys)
        reload(fleet.nodes[:3])
        fleet[3].start()
        wait(10, "the new node has joined", lambda: are_whole(fleet.nodes))
        members = fleet[0].members()

        new_key = make_key(f"{fleet.folder}/next")
        allow(fleet, [*keys, new_key])
        reload(fleet.nodes)
        os.replace(f"{fleet.folder}/next", f"{fleet.folder}/key0")
        reload(fleet.nodes[:1])
        wait(10, "the links are back", lambda: [row["state"] for row in fleet[0].links().values()] == ["up"] * 3)
        keys[0] = new_key
        allow(fleet, keys)
        reload(fleet.nodes)
        wait(10, "the same members", lambda: are_whole(fleet.nodes) and fleet[0].members() == members)
        assert not any(" warn link " in node.log() for node in fleet.nodes), "a rotation is no reason for a warning"

        allow(fleet, keys[:3])
        reload(fleet.nodes[:3])
        for node in fleet.nodes[:3]:
            assert node.links().get(fleet[3].address, {}).get("state") != "up", "a revoked peer is still linked"
        wait(20, "the revoked node is removed", lambda: are_whole(fleet.nodes[:3]))


def a_bad_file_leaves_the_old_keys_in_force():
    with Fleet(2) as fleet:
        keys = start_secured(fleet, 2)
        for lines in ([], [keys[0], "no key\n"]):
            allow(fleet, lines)
            reload(fleet.nodes[:1], "node.keys_not_reloaded")
        allow(fleet, keys[:1])
        os.chmod(f"{fleet.folder}/key0", 0o644)
        reload(fleet.nodes[:1], "node.keys_not_reloaded")
        log = fleet[0].log()
        assert "security.allowed_keys_file" in log and "chmod 600" in log and "link.lost" not in log, log
        allow(fleet, keys)
        fleet[1].signal(signal.SIGTERM)
        fleet[1].process.wait(30)
        fleet[1].start()
        wait(15, "the old keys still work", lambda: are_whole(fleet.nodes))


sys.exit(run([keys_are_added_rotated_and_revoked_without_a_restart, a_bad_file_leaves_the_old_keys_in_force]))
