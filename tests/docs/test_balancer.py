#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""HAProxy with deploy/haproxy-guests.cfg carries guests through a server's restart, and past a frozen server.

Three servers, the balancer and two guests each have a network namespace. The guests reach only the balancer."""

import contextlib
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

SOURCE = Path(os.environ["TROUPE_SOURCE_DIR"])
sys.path.insert(0, str(SOURCE / "tests/support"))
from fleet import TOOL, Fleet, Puppets, are_whole, hexed, run, wait  # noqa: E402
from netns import Network, command, enter, why_not  # noqa: E402
from skips import Skip, need  # noqa: E402

SERVERS, BALANCER, GUESTS = [0, 1, 2], 3, [4, 5]
JOBS = hexed("jobs")
JOBS_PER_PHASE = 160  # At 20 a second, a phase is longer than servers take to down a guest that has crashed.


@contextlib.contextmanager
def balancer(network, folder):
    shown = (SOURCE / "deploy/haproxy-guests.cfg").read_text()
    for index in [*SERVERS, BALANCER]:
        shown = shown.replace(f"10.0.0.{index + 1}:", f"{network.host(index)}:")
    (config := Path(folder, "haproxy.cfg")).write_text(shown)
    words = ["ip", "netns", "exec", network.names[BALANCER], need("haproxy"), "-db", "-f", config]
    with subprocess.Popen(words) as process:
        try:
            yield
        finally:
            process.kill()


@contextlib.contextmanager
def cluster():
    if (reason := why_not()) is not None:
        raise Skip(f"no network namespaces: {reason}")
    with Network(6) as network, Fleet(5, Puppets) as fleet, contextlib.ExitStack() as stack:
        key = f"{fleet.folder}/cluster.key"
        command(TOOL, "keygen", "--out", key)
        for node, index in zip(fleet.nodes, SERVERS + GUESTS):
            node.host, node.port = network.host(index), 7001
            node.prefix = ["ip", "netns", "exec", network.names[index]]
            node.options = {"security.secret_key_file": key, "security.allowed_keys_file": f"{key}.pub",
                            "link.direct": "true"}
        servers, guests = fleet.nodes[:3], fleet.nodes[3:]
        (token := Path(fleet.folder, "monitor.token")).touch(0o600)
        token.write_text("0123456789abcdef" * 4)
        for server in servers:
            server.options |= {"monitor.address": f"{server.host}:9600", "monitor.token_file": str(token)}
            server.seeds = [each.address for each in servers]
            server.start()
        wait(30, "the servers are a cluster", lambda: are_whole(servers))
        stack.enter_context(balancer(network, fleet.folder))
        for guest, index in zip(guests, GUESTS):
            stack.enter_context(network.cut(index, set(SERVERS + GUESTS) - {index}))
            guest.seeds = [f"{network.host(BALANCER)}:7000"]
            guest.options |= {"cluster.guest": "true"}
            guest.start()
        wait(30, "the guests have joined", lambda: all(len(node.members()) == 5 for node in fleet.nodes))
        yield servers, guests


def send_jobs(producer, worker):
    expected = worker.counts("worker")["received"] + JOBS_PER_PHASE
    for _ in range(JOBS_PER_PHASE):
        producer.ask(f"publish-to-groups producer {JOBS} 1")
        producer.wait_event(event="sent", puppet="producer", error="TROUPE_OK")
        time.sleep(0.05)
    wait(30, "every job has arrived once", lambda: worker.counts("worker")["received"] == expected)


def relay_of(guest, servers):
    links = guest.links()
    return next((server for server in servers if "reverse" in links.get(server.address, {}).values()), None)


def guests_stay_members_and_lose_no_job_while_their_server_restarts():
    with cluster() as (servers, (producer, worker)):
        producer.ask("spawn producer")
        worker.ask("spawn worker")
        worker.ask(f"subscribe worker {JOBS} group={hexed('pool')} cluster timeout=20000 tag=1")
        worker.wait_event(event="ack", puppet="worker", tag=1, error="TROUPE_OK")
        uids = {guest.info()["uid"] for guest in (producer, worker)}

        for guest in (producer, worker):
            relay = relay_of(guest, servers)
            relay.tell("quit")
            send_jobs(producer, worker)
            assert relay.process.wait(30) == 0
            relay.start()
            send_jobs(producer, worker)

        wait(30, "all servers reach the same guests as before", lambda: all(
            uids <= {uid for uid, _, reachable in server.members().values() if reachable == "yes"}
            for server in servers))
        assert "node.away" not in producer.log() + worker.log()
        assert [producer.quit(), worker.quit()] == [0, 0]


def a_guest_leaves_a_frozen_server():
    with cluster() as (servers, (guest, _)):
        wait(30, "the guest has a server", lambda: relay_of(guest, servers))
        frozen = relay_of(guest, servers)
        others = [server for server in servers if server is not frozen]
        frozen.process.send_signal(signal.SIGSTOP)
        wait(60, "the guest is connected to another server", lambda: relay_of(guest, others))
        frozen.process.kill()


enter()
sys.exit(run([guests_stay_members_and_lose_no_job_while_their_server_restarts, a_guest_leaves_a_frozen_server]))
