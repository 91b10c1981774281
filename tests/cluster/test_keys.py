#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The procedures of docs/operate/cluster.md for adding, rotating and revoking keys, with real processes."""

import contextlib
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


def command(node, *words):
    return subprocess.run([TOOL, *words, "--socket", node.admin], capture_output=True, text=True, timeout=60).stdout


def start_guest(fleet, guest, keys, **options):
    """Starts a guest that lists only those keys."""
    with open(f"{fleet.folder}/allowed{guest.index}", "w", encoding="ascii") as file:
        file.writelines(keys)
    guest.options |= {"cluster.guest": "true", "security.allowed_keys_file": file.name, **options}
    guest.start()
    wait(20, "the guest has joined", lambda: guest.info().get("state") == "up")


def hears(listener, speaker):
    with subprocess.Popen([TOOL, "sub", "jobs", "--raw", "--count", "1", "--socket", listener.admin],
                          stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as subscriber:
        for _ in range(10):
            command(speaker, "pub", "jobs", "tea")
            with contextlib.suppress(subprocess.TimeoutExpired):
                return b"tea" in subscriber.communicate(timeout=0.2)[0]
        subscriber.kill()
        return False


def only_the_servers_need_the_list_of_keys():
    with Fleet(5) as fleet:
        keys = start_secured(fleet, 3)
        *servers, worker, laptop = fleet.nodes
        for guest in worker, laptop:
            allow(fleet, keys[:guest.index + 1])
            reload(servers)
            start_guest(fleet, guest, keys[:3], **{"security.trust_servers": "true"})
        wait(10, "the guests hear each other", lambda: hears(worker, laptop) and hears(laptop, worker))
        reload([worker])
        assert hears(worker, laptop) and "link.refused" not in worker.log() + laptop.log()

        for server in servers:
            server.kill()
        for server in servers:
            server.start()
        wait(60, "the guests have reconnected", lambda: len(servers[0].members()) == 5 and hears(worker, laptop))

        allow(fleet, keys[:4])
        reload(servers)
        assert not hears(worker, laptop), "a revoked guest is still heard"
        wait(30, "the revoked guest is removed", lambda: len(worker.members()) == 4 and hears(worker, servers[1]))


def top_shows_a_guest_that_refuses_another():
    with Fleet(3) as fleet:
        keys = start_secured(fleet, 1)
        server, worker, laptop = fleet.nodes
        allow(fleet, keys)
        reload([server])
        start_guest(fleet, worker, keys[:1])
        start_guest(fleet, laptop, keys)
        finding = f"{worker.address} has no link to the guest {laptop.address}"
        wait(20, "a finding", lambda: finding in command(server, "top"))
        with open(worker.options["security.allowed_keys_file"], "a", encoding="ascii") as file:
            file.write(keys[2])
        reload([worker])
        wait(30, "no finding", lambda: hears(worker, laptop) and "has no link" not in command(server, "top"))


def the_logs_name_the_member_that_has_asked():
    with Fleet(3) as fleet:
        fleet[0].options = {**fleet[0].options, "store.url": f"{fleet.folder}/store"}
        keys = start_secured(fleet, 1)
        server, worker, laptop = fleet.nodes
        allow(fleet, keys)
        reload([server])
        for guest in worker, laptop:
            start_guest(fleet, guest, keys)
        command(laptop, "pub", "--durable", "orders", "tea")
        for words, event in ((["durable", "orders", "purge", "--yes"], "topic.asked_to_purge"),
                             (["down", worker.address], "node.asked_to_down"),
                             (["leave", "--node", server.address], "node.asked_to_leave")):
            command(laptop, *words)
            wait(10, event, lambda: f"{event} by={laptop.address}" in server.log())


def a_seed_of_another_cluster_with_other_keys_does_not_prevent_a_founding():
    with Fleet(3) as fleet:
        first, second, stranger = fleet.nodes
        for name in "ours", "theirs":
            make_key(f"{fleet.folder}/{name}")
        for node, name in (first, "ours"), (second, "ours"), (stranger, "theirs"):
            node.options = {"security.secret_key_file": f"{fleet.folder}/{name}",
                            "security.allowed_keys_file": f"{fleet.folder}/{name}.pub"}
        stranger.seeds = [stranger.address]
        stranger.start()
        wait(30, "the other cluster", lambda: are_whole([stranger]))
        first.start()
        wait(60, "a warning", lambda: any("cluster.waiting" in line and "not among this node's allowed keys" in line
                                          for line in first.log().splitlines()))
        second.start()
        wait(60, "a cluster", lambda: are_whole([first, second]))
        assert are_whole([stranger]) and "is not in the allow-list" in stranger.log()


sys.exit(run([keys_are_added_rotated_and_revoked_without_a_restart, a_bad_file_leaves_the_old_keys_in_force,
              only_the_servers_need_the_list_of_keys, top_shows_a_guest_that_refuses_another,
              the_logs_name_the_member_that_has_asked,
              a_seed_of_another_cluster_with_other_keys_does_not_prevent_a_founding]))
