#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A hub on a guest keeps its clients in an outage. At its return it closes them, because
they have missed broadcasts and bans. They log in again, and the hub works with other hubs as before."""

import contextlib
import http.client
import json
import os
import signal
import subprocess
import sys
import tempfile
from urllib.parse import urlsplit

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import TOOL, free_port, run, wait  # noqa: E402
from hubgate import Hubgate  # noqa: E402
from rawsocket import CLOSE, check  # noqa: E402

GROUP = {"group": "presence:lobby"}
SCRATCH = tempfile.TemporaryDirectory(prefix="troupe-hub-")
GUEST_SOCKET = f"{SCRATCH.name}/guest.sock"


@contextlib.contextmanager
def guest_of(address):
    with Hubgate({"cluster.seeds": address, "cluster.guest": "true",
                  "admin.socket": GUEST_SOCKET}) as guest:
        yield guest
        check(guest.log().count("node.back"), 1, "reconnects")
    # Unlike troupe_main, this program exits with 0 after a stop that has timed out, so the log must tell.
    check([event for event in ("node.tells_lost", "node.jobs_lost", "node.stop_cut_short") if event in guest.log()], [])


@contextlib.contextmanager
def member(gate, user):
    with gate.client(user) as client:
        client.call("@join", GROUP)
        yield client


def await_presence(client, *users):
    wait(30, f"{users} are present",
         lambda: sorted(each["user"] for each in client.call("@presence", GROUP)["members"]) == sorted(users))


def await_acknowledgements():
    """An outage counts the guest's unacknowledged messages as lost, even if they have arrived."""
    command = [TOOL, "links", "--json", "--socket", GUEST_SOCKET]
    wait(30, "the guest's link is empty",
         lambda: not any(link["queue_bytes"] for link in json.loads(subprocess.check_output(command))))


def health_of(gate):
    with contextlib.closing(http.client.HTTPConnection(urlsplit(gate.url).netloc, timeout=30)) as connection:
        connection.request("GET", "/healthz")
        return connection.getresponse().status


def await_dismissal(client):
    while (frame := client.read())[0] != CLOSE:
        pass
    check(frame[1], (1001).to_bytes(2, "big") + b"the node has rejoined its cluster")
    # Each dispatcher closes its own clients when it hears of the return, so a client that is back at once can be closed
    # again. This command waits for every dispatcher.
    subprocess.check_output([TOOL, "stats", "--socket", GUEST_SOCKET])


def check_together(**clients):
    """All see each other, and each one's broadcast reaches all and is confirmed."""
    for client in clients.values():
        await_presence(client, *clients)
    for user, sender in clients.items():
        receipt = sender.call("test:broadcast", GROUP | {"data": user, "confirmed": True})
        check(receipt, {"connections": len(clients), "error": "TROUPE_OK"}, user)
        for client in clients.values():
            check(next(event["data"] for event in iter(client.event, None) if event["action"] != "@presence"), user)


def a_hub_goes_on_after_a_pause_has_downed_its_guest():
    with Hubgate({"node.bind": "127.0.0.1:0"}) as server, guest_of(server.node_address) as guest:
        with member(server, "ann") as ann, member(guest, "bob") as bob:
            check_together(ann=ann, bob=bob)
            await_acknowledgements()
            guest.process.send_signal(signal.SIGSTOP)
            wait(60, "the guest is removed", lambda: "member_removed" in server.log())
            await_presence(ann, "ann")
            with member(server, "cat") as cat:
                guest.process.send_signal(signal.SIGCONT)
                await_dismissal(bob)
                with member(guest, "bob") as bob_again:
                    check_together(ann=ann, bob=bob_again, cat=cat)


def a_hub_goes_on_after_its_server_has_restarted():
    options = {"node.bind": f"127.0.0.1:{free_port()}"}
    with contextlib.ExitStack() as servers:
        server = servers.enter_context(Hubgate(options))
        with guest_of(server.node_address) as guest, member(guest, "bob") as bob:
            with member(server, "ann") as ann:
                check_together(ann=ann, bob=bob)
            with guest.client("cat") as cat:
                await_acknowledgements()
                servers.close()
                wait(30, "the guest is away", lambda: "node.away" in guest.log())
                check(health_of(guest), 503, "the status for new clients")
                # No other node hears of this join. That is no lost message, so the guest's stop must succeed.
                cat.call("@join", GROUP)
                with member(servers.enter_context(Hubgate(options)), "dan") as dan:
                    await_dismissal(bob)
                    await_dismissal(cat)
                    with member(guest, "cat") as cat_again:
                        check_together(cat=cat_again, dan=dan)


sys.exit(run([
    a_hub_goes_on_after_a_pause_has_downed_its_guest,
    a_hub_goes_on_after_its_server_has_restarted,
]))
