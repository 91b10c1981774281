# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A guest that loses its cluster confirms nothing, closes its clients, and serves them again when it is back."""

import json
import subprocess

from harness import Client, Message, Node, equal, pub, run, sync, until

from fleet import free_port


def subscriber(node, name):
    client = Client(node)
    equal(client.flush(f"SUB {name} 1\r\nSUB {name}.jobs pool 2\r\nSUB _INBOX.{name}.* 3\r\n"), [])
    return client


def next_message(client):
    """A change of the members also sends an INFO."""
    while not isinstance(item := client.read(), Message):
        assert item.startswith("INFO "), item
    return item


def check_both_ways(server, ann, guest, bob):
    sync(server, guest)
    sync(guest, server)
    for sender, own, receiver, other in ((ann, "ann", bob, "bob"), (bob, "bob", ann, "ann")):
        for subject in (other, f"{other}.jobs"):
            sender.send(pub(subject, "news"))
            equal(next_message(receiver).body, "news")
            sender.send(pub(subject, "question", f"_INBOX.{own}.1"))
            receiver.send(pub(next_message(receiver).reply, "answer"))
            equal(next_message(sender).body, "answer")


def is_ready(node):
    return subprocess.run(node.command("ready"), capture_output=True).returncode == 0


def check_closed(client):
    while (item := client.read()) != "EOF":
        assert item.startswith(("INFO ", "-ERR")), item


def cluster():
    server = Node(f"--node.bind=127.0.0.1:{free_port()}")
    guest = Node("--cluster.guest=true", seed=server)
    ann, bob = subscriber(server, "ann"), subscriber(guest, "bob")
    check_both_ways(server, ann, guest, bob)
    # An outage counts unacknowledged publishes as lost, even if they have arrived, and the guest then exits with 4.
    until(lambda: not any(link["queue_bytes"] for link in json.loads(guest.tool("links", "--json"))))
    return server, ann, guest, bob


def test_publishes_and_requests_go_on_after_the_guest_was_downed():
    server, ann, guest, bob = cluster()
    server.tool("down", guest.address())
    guest.find(r"(node\.back)")
    check_closed(bob)
    check_both_ways(server, ann, guest, subscriber(guest, "bob"))


def test_publishes_and_requests_go_on_after_the_server_has_restarted():
    server, _, guest, bob = cluster()
    address = server.address()
    server.process.kill()
    server.exit_code = server.process.wait()
    until(lambda: not is_ready(guest))
    bob.send(pub("ann", "news") + "PING\r\n")
    check_closed(bob)
    server = Node(f"--node.bind={address}")
    guest.find(r"(node\.back)")
    check_both_ways(server, subscriber(server, "ann"), guest, subscriber(guest, "bob"))


run(globals())
