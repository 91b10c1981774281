#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A ban takes effect although an outage of the backplane or of a member has lost it."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import free_port, run, wait  # noqa: E402
from hubgate import Client, Hubgate  # noqa: E402
from rawsocket import check, upgrade  # noqa: E402
from skips import need  # noqa: E402

EVE = "uses:1:eve"  # The authenticator admits her once, as if she was banned afterwards.
FORBIDDEN = "troupe:error:authorization-required"


@contextlib.contextmanager
def redis(port):
    words = [need("redis-server"), "--bind", "127.0.0.1", "--port", str(port), "--save", ""]
    with tempfile.TemporaryDirectory() as folder, \
            subprocess.Popen(words, cwd=folder, stdout=subprocess.DEVNULL) as server:
        try:
            yield
        finally:
            server.kill()


def await_log(gates, event, count):
    wait(30, event, lambda: all(gate.log().count(event) >= count for gate in gates))


def await_recheck(client):
    while (event := client.event())["action"] == "@gap":
        pass
    assert event["action"] == "@expiring" and event["data"]["ms"] <= 10000, event


def a_ban_survives_a_restart_of_redis():
    port = free_port()
    with contextlib.ExitStack() as stack:
        with redis(port):
            gates = [stack.enter_context(Hubgate({"log.level": "info"}, redis=f"127.0.0.1:{port}")) for _ in range(2)]
            await_log(gates, "backplane.connected", 1)
            admin = stack.enter_context(gates[0].client())
            ann, eve, mute = (stack.enter_context(gates[1].client(token=token)) for token in ("ann", EVE, "mute"))
        await_log(gates, "backplane.disconnected", 1)
        admin.call("test:ban", {"session": "s-eve"})
        check(eve.call("user:whoami")["user"], "eve")
        with redis(port):
            for client in ann, eve, mute:
                await_recheck(client)
            check(eve.command(f"renew:{EVE}"), "auth:failed")
            eve.call("user:whoami", error=FORBIDDEN)
            check(ann.command("renew:ann"), "auth:success")
            wait(30, "the client that does not renew is gone", lambda: gates[1].info()["connections"] == 2)
            check(ann.call("user:whoami")["user"], "ann")


def only_a_drop_that_may_hide_a_ban_rechecks_and_so_does_a_login_that_was_running():
    port = free_port()

    def publish(envelope):
        subprocess.run([need("redis-cli"), "-p", str(port), "PUBLISH", "hubgate", envelope], check=True,
                       stdout=subprocess.DEVNULL)

    with redis(port):
        wait(30, "Redis answers", lambda: subprocess.run([need("redis-cli"), "-p", str(port), "PING"],
                                                         capture_output=True).stdout.startswith(b"PONG"))
        with Hubgate(redis=f"127.0.0.1:{port}") as gate, gate.client(token="ann") as ann, Client(gate.address) as late:
            publish("no envelope")
            check(ann.event()["action"], "@gap")
            publish(json.dumps({"target": 0, "action": "next"}))
            check(ann.event()["action"], "next")
            check(ann.command("ping"), "pong")
            check(len(ann.events), 0)
            late.write(upgrade("/?token=later:3000:bob"))
            publish(json.dumps({"target": 0, "action": "@gap"}))  # Another node could not publish.
            await_recheck(ann)
            check(late.status(), 101)
            await_recheck(late)


def outlast_a_probe(client):
    for _ in range(2):
        check(client.call("test:broadcast", {"confirmed": True, "group": "none"})["error"], "TROUPE_ETIMEOUT")


def a_ban_that_may_have_missed_a_member_makes_it_recheck():
    node = {"node.bind": "127.0.0.1:0", "cluster.split_brain": "keep-all"}
    with Hubgate(node=node) as first, Hubgate(node=node | {"cluster.seeds": first.node_address}) as second, \
            first.client() as admin, second.client(token="ann") as ann, second.client(token="bob") as bob:
        admin.call("test:ban", {"session": "s-bob"})
        check(bob.closed(), 1008)
        check(admin.call("test:broadcast", {"confirmed": True})["error"], "TROUPE_OK")
        check(ann.event()["action"], "test:event")
        check((ann.command("ping"), len(ann.events)), ("pong", 0))  # Without an outage, nobody logs in again.
        second.process.send_signal(signal.SIGSTOP)
        os.waitpid(second.process.pid, os.WUNTRACED)  # On a busy machine, its threads may go on for a moment.
        try:
            admin.call("test:ban", {"session": "s-eve"})
            outlast_a_probe(admin)
        finally:
            second.process.send_signal(signal.SIGCONT)
        await_recheck(ann)


def a_missed_member_rechecks_although_the_node_of_the_ban_has_crashed_and_stays_absent():
    node = {"node.bind": "127.0.0.1:0", "cluster.split_brain": "keep-all"}
    with Hubgate(node=node) as witness, witness.client() as watcher:
        node |= {"cluster.seeds": witness.node_address}
        with Hubgate(node=node) as issuer, Hubgate(node=node) as missed, missed.client(token="ann") as ann:
            with issuer.client() as admin:
                check(admin.call("test:broadcast", {"confirmed": True})["error"], "TROUPE_OK")
                check(ann.event()["action"], "test:event")
                missed.process.send_signal(signal.SIGSTOP)
                os.waitpid(missed.process.pid, os.WUNTRACED)
                try:
                    admin.call("test:ban", {"session": "s-eve"})
                    outlast_a_probe(admin)
                    issuer.process.kill()
                    issuer.code = -signal.SIGKILL
                    outlast_a_probe(watcher)
                finally:
                    missed.process.send_signal(signal.SIGCONT)
            await_recheck(ann)


if __name__ == "__main__":
    sys.exit(run([a_ban_survives_a_restart_of_redis,
                  only_a_drop_that_may_hide_a_ban_rechecks_and_so_does_a_login_that_was_running,
                  a_ban_that_may_have_missed_a_member_makes_it_recheck,
                  a_missed_member_rechecks_although_the_node_of_the_ban_has_crashed_and_stays_absent]))
