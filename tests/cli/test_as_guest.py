#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""With --seeds or --config, a command joins as a guest, and leaves in order."""

import contextlib
import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import IO

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import SLOWNESS, TOOL, Fleet, Node, are_whole, free_port, run, wait  # noqa: E402

PROGRAMS = Path(os.environ["TROUPE_BUILD_DIR"], "tests")
PATIENCE = 60 * SLOWNESS
WAIT = "--timeout=30s"
# A guest that has not said goodbye stays in the list of members.
REMEMBERS = {"cluster.stable_after_ms": 600000}
# The tool would take the seeds of a nightly run for a mistyped TROUPE_CLUSTER_SEEDS, and warn of them.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.endswith("_SEED")}


def tool(*words: str, code: int = 0, given: str = "", **variables: str) -> str:
    """Returns the output, or the complaint if the command is to fail."""
    done = subprocess.run([TOOL, *words], input=given, capture_output=True, text=True, timeout=PATIENCE,
                          env=ENVIRONMENT | variables)
    assert done.returncode == code, done
    return done.stderr if code else done.stdout


def by(node: Node) -> list[str]:
    shared = (f"--{key}={node.options[key]}" for key in REMEMBERS if key in node.options)
    return ["--seeds", node.address, WAIT, *shared]


@contextlib.contextmanager
def servers(count: int = 1, **options: object) -> Iterator[Fleet]:
    with Fleet(count, **options) as fleet:
        fleet.start()
        wait(60, "the servers are up", lambda: are_whole(fleet.nodes))
        yield fleet


@contextlib.contextmanager
def listening(*words: str) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen([TOOL, *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                          preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)) as process:
        try:
            assert "subscribed\n" in process.stderr
            yield process
        finally:
            process.send_signal(signal.SIGCONT)
            process.terminate()


def await_no_guest(server: Node) -> None:
    wait(30, "the guests are gone", lambda: all(row[1] == "up" for row in server.members().values()))
    assert "member_unreachable" not in server.log()


def the_first_publish_reaches_the_subscribers_of_servers_and_guests() -> None:
    lines = "".join(f"{number}\n" for number in range(20000))
    with servers(2) as (first, second):
        with listening("sub", "news", "--raw", "--socket", second.admin) as on_server, \
                listening("sub", "news", "--raw", *by(second)) as on_guest:
            for number in range(5):
                tool("pub", "news", str(number), *by(first))
                assert on_server.stdout.readline() == on_guest.stdout.readline() == f"{number}\n"
            assert [row["subscribers_others"] for row in json.loads(tool("topics", "--json", *by(first)))] == [2]
            assert second.address in tool("subscribers", "news", *by(first))
        with listening("sub", "bulk", "--raw", "--count=20000", "--socket", second.admin) as reader, \
                subprocess.Popen([TOOL, "pub", "bulk", "--lines", *by(first)], stdin=subprocess.PIPE) as writer:
            writer.stdin.write(lines.encode())
            writer.stdin.close()
            assert reader.stdout.read() == lines and writer.wait() == 0


def the_guest_takes_the_role_that_topics_need() -> None:
    with servers(**{"pubsub.role": "web", "cluster.roles": "web"}) as (server,):
        with listening("sub", "news", "--socket", server.admin) as subscriber:
            tool("pub", "news", "tea", "--pubsub.role=web", *by(server))
            assert subscriber.stdout.readline() == "news: tea\n"


def a_publish_waits_for_an_unreachable_member_or_fails() -> None:
    with servers(**REMEMBERS) as (server,), listening("sub", "news", *by(server)) as subscriber:
        subscriber.send_signal(signal.SIGSTOP)
        wait(30, "it is unreachable", lambda: "no" in (row[2] for row in server.members().values()))
        assert "may be lost" in tool("pub", "news", "lost", *by(server), "--timeout=2s", code=4)
        with subprocess.Popen([TOOL, "pub", "news", "tea", "--log.level=info", *by(server)], text=True,
                              stderr=subprocess.PIPE) as publisher:
            assert any("node.state state=up" in line for line in publisher.stderr)
            subscriber.send_signal(signal.SIGCONT)
            assert publisher.wait(PATIENCE) == 0 and subscriber.stdout.readline() == "news: tea\n"


def many_commands_publish_at_once() -> None:
    with servers() as (server,), listening("sub", "news", "--raw", "--count=12", *by(server)) as subscriber:
        publishers = [subprocess.Popen([TOOL, "pub", "news", str(number), *by(server)]) for number in range(12)]
        assert [publisher.wait(PATIENCE) for publisher in publishers] == [0] * 12
        assert sorted(map(int, subscriber.stdout)) == list(range(12))


class Program(Node):
    """The first node runs the example `orders`, and the second is a guest with the gauge."""

    def launch(self, flags: list[str], log: IO[bytes]) -> None:
        own = (["troupe-orders", f"--store.url={self.folder}/db"], ["troupe-gauge-old", "--cluster.guest"])[self.index]
        self.process = subprocess.Popen([PROGRAMS / own[0], *own[1:], *flags], stdout=log, stderr=log)


def requests_calls_types_and_durable_topics_work() -> None:
    alert = '{"celsius":95}'
    with Fleet(2, Program) as (shop, gauge):
        for node in shop, gauge:
            node.seeds = [shop.address]
            tool("ready", "--wait=60s", "--socket", node.start().admin)
        with listening("reply", "time", "12:00", "--count=1", *by(shop)) as replier:
            assert tool("request", "time", "now", *by(shop)) == "12:00\n" and replier.wait(PATIENCE) == 0
        assert "nobody is subscribed" in tool("request", "time", "now", *by(shop), code=1)
        actor = f"troupe://{gauge.address}/user/gauge"
        assert tool("ask", actor, alert, "--type=fleet.alert", *by(shop)) == alert + "\n"
        with listening("sub", "seen", "--count=2", *by(shop)) as subscriber:
            tool("tell", actor, alert, "--type=fleet.alert", *by(shop))
            tool("replay", *by(shop), given=json.dumps({"topic": "alerts", "type": "fleet.alert", "json": alert}))
            assert subscriber.stdout.read() == f"seen: {alert}\n" * 2
        assert "shop.orders" in tool("services", *by(shop))
        tool("call", "shop.orders.place", '{"cents": 5}', "--key=ann", *by(shop))
        assert tool("pub", "jobs", "tea", "--durable", *by(shop)) == "stored as 1\n"
        assert json.loads(tool("durable", "jobs", "--json", *by(shop)))["entries"] == 1
        assert tool("sub", "jobs", "--consumer=cook", "--count=1", *by(shop)) == "jobs: tea\n"
        assert "needs a key" in tool("call", "shop.orders.place", '{"cents": 5}', *by(shop), code=1)


def stored_entities_and_durable_topics_are_listed_as_on_the_server() -> None:
    with Fleet(1, Program) as (shop,):
        tool("ready", "--wait=60s", "--socket", shop.start().admin)
        for key in "ann", "anna", "bob":
            tool("call", "shop.orders.place", '{"cents": 5}', "--key", key, "--socket", shop.admin)
        tool("pub", "jobs", "tea", "--durable", "--socket", shop.admin)
        wait(30, "the orders' timers have fired",
             lambda: '"slot":0' not in tool("entities", "shop.orders", "--states", "--socket", shop.admin))
        for words in "--keys", "an --keys", "--states", "--states --limit=2", "ann --show", "ann --show --json":
            command = ["entities", "shop.orders", *words.split()]
            assert tool(*command, *by(shop)) == tool(*command, "--socket", shop.admin), words
        assert tool("entities", "shop.orders", "--states", *by(shop)).count('"cents":5') == 3
        assert "\njobs " in tool("durable", *by(shop))
        assert ["shop.orders", "durable", "1"] in map(str.split, tool("entities", *by(shop)).splitlines())
        assert shop.address in tool("entities", "shop.orders", "ann", *by(shop))
        tool("entities", "shop.orders", "ann", "--delete", "--yes", *by(shop))
        assert '"ann"' not in tool("entities", "shop.orders", "--states", *by(shop))
        assert "no such kind" in tool("entities", "shop.odrers", "--keys", *by(shop), code=1)
    with servers() as (server,):
        for words in ["durable"], ["entities", "cart", "--keys"]:
            assert "store.url" in tool(*words, *by(server), code=1)


def members_and_top_name_programs_and_leave_out_the_command() -> None:
    with servers() as (server,), listening("sub", "news", *by(server)):
        rows = json.loads(tool("members", "--json", *by(server)))
        assert sorted((row["state"], row["program_name"]) for row in rows) == [("guest", "troupe"), ("up", "troupe")]
        guest, = (row["address"] for row in rows if row["state"] == "guest")
        view = json.loads(tool("top", "--json", *by(server)))["members"]
        assert {row["address"]: "report" in row for row in view} == {server.address: True, guest: True}
        assert f"\ntroupe@{guest} " in tool("top", "--socket", server.admin)
        assert tool("ping", server.address, *by(server)).startswith(f"{server.address} up")


def leave_and_down_outlast_their_guest() -> None:
    with servers(3, **REMEMBERS, **{"node.rejoin": "false"}) as (first, second, third):
        tool("down", third.address, *by(first))
        assert third.process.wait(PATIENCE) == 6
        tool("leave", "--node", second.address, *by(first))
        assert second.process.wait(PATIENCE) == 0


def signals_and_a_closed_pipe_end_in_an_orderly_leave() -> None:
    with servers(**REMEMBERS) as (server,):
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
            with listening("sub", "news", *by(server)) as subscriber:
                subscriber.send_signal(number)
                subscriber.send_signal(number)  # As `timeout` does.
                assert (subscriber.wait(PATIENCE), subscriber.stderr.read()) == (-number, "")
            await_no_guest(server)
        for is_closed in True, False:
            with listening("sub", "news", "--raw", *by(server)) as subscriber:
                if is_closed:
                    subscriber.stdout.close()
                tool("pub", "news", "--lines", "--socket", server.admin, given=("x" * 1000 + "\n") * 500)
                if not is_closed:  # It cannot write, because nobody reads.
                    subscriber.terminate()
                assert subscriber.wait(PATIENCE) == (1 if is_closed else -signal.SIGTERM)
            await_no_guest(server)


def a_subscriber_says_that_its_cluster_is_gone() -> None:
    with servers() as (server,), listening("sub", "news", "--seeds", server.address) as patient, \
            listening("sub", "news", "--node.rejoin=false", "--seeds", server.address) as ending:
        server.process.terminate()
        assert ending.wait(PATIENCE) == 3 and "has lost its cluster" in ending.stderr.read()
        assert any("node.away" in line for line in patient.stderr) and patient.poll() is None


@contextlib.contextmanager
def running(*words: str) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen([TOOL, *words], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          text=True, bufsize=1, env=ENVIRONMENT) as process:
        try:
            yield process
        finally:
            process.kill()


def suspend_until_downed(process: subprocess.Popen[str], server: Node) -> None:
    def guests() -> int:
        return [row[1] for row in server.members().values()].count("guest")

    wait(30, "the command has joined", guests)
    process.send_signal(signal.SIGSTOP)
    wait(60, "the command is downed", lambda: guests() == 0)
    process.send_signal(signal.SIGCONT)


def without_rejoin_top_ends_after_a_sleep_and_pub_calls_nothing_sent() -> None:
    with servers() as (server,):
        with running("top", "--count=1000", "--node.rejoin=false", *by(server)) as top:
            assert top.stdout.readline()
            suspend_until_downed(top, server)
            assert "has lost its cluster" in top.communicate(timeout=PATIENCE)[1] and top.returncode == 3
        with listening("sub", "news", "--raw", "--socket", server.admin) as subscriber, \
                running("pub", "news", "--lines", "--node.rejoin=false", *by(server)) as publisher:
            publisher.stdin.write("tea\n")
            assert subscriber.stdout.readline() == "tea\n"
            suspend_until_downed(publisher, server)
            with contextlib.suppress(BrokenPipeError):
                wait(60, "it ends", lambda: not publisher.stdin.write("gin\n") or publisher.poll() is not None)
            complaint = publisher.stderr.read()
            assert publisher.wait() != 0 and "stopped at line" in complaint and "were sent" not in complaint, complaint
            with contextlib.suppress(BrokenPipeError):
                publisher.stdin.close()


def lines_wait_for_the_server() -> None:
    with servers() as (server,), running("pub", "news", "--lines", *by(server)) as publisher:
        publisher.stdin.write("milk\n")
        wait(30, "the command has joined", lambda: "guest" in (row[1] for row in server.members().values()))
        server.process.terminate()
        assert any("node.away" in line for line in publisher.stderr) and server.process.wait(PATIENCE) == 0
        publisher.stdin.write("tea\n")
        with contextlib.suppress(subprocess.TimeoutExpired):
            publisher.wait(1)
        server.start()
        assert any("node.back" in line for line in publisher.stderr)
        publisher.stdin.close()
        assert publisher.wait(PATIENCE) == 0, publisher.stderr.read()


class Configured(Node):
    def launch(self, flags: list[str], log: IO[bytes]) -> None:
        self.process = subprocess.Popen([TOOL, "node", "--config", f"{self.folder}/shop.yaml"], stdout=log, stderr=log)


def a_servers_file_works_on_its_own_host_and_wrong_keys_do_not() -> None:
    with Fleet(1, Configured) as (server,):
        folder, file = Path(server.folder), Path(server.folder, "shop.yaml")
        for name in "key", "other":
            tool("keygen", "--out", f"{folder}/{name}")
        (folder / "url").touch(0o600)
        (folder / "url").write_text(f"{folder}/db\n")
        file.write_text(json.dumps({
            "node": {"bind": server.address, "name": "shop-1"}, "admin.socket": server.admin,
            "cluster": {"name": "shop", "peers_file": f"{folder}/peers", "guest": False},
            "security": {"secret_key_file": f"{folder}/key", "allowed_keys_file": f"{folder}/key.pub"},
            "link": {"direct": True, "direct_port": free_port()}, "store.url_file": f"{folder}/url",
            "log": {"file": f"{folder}/log", "level": "debug"},
            **{f"{name}.address": f"127.0.0.1:{free_port()}" for name in ("monitor", "nats", "endpoint")}}))
        server.start()
        tool("ready", "--wait=60s", "--socket", server.admin)
        wait(30, "the peers file is written", (folder / "peers").exists)
        (folder / "url").unlink()
        (folder / "log").unlink()
        file.write_text(json.dumps(json.loads(file.read_text()) | {"shop": {"currency": "EUR"}}))
        before = set(folder.iterdir())
        config = ("--config", str(file), WAIT)
        with listening("sub", "news", "--count=1", *config) as subscriber:
            assert set(folder.iterdir()) == before
            rows = json.loads(tool("members", "--json", *config, TROUPE_NODE_BIND=server.address))
            assert sorted(row["name"] for row in rows) == ["", "shop-1"]
            tool("pub", "news", "tea", *by(server), TROUPE_CONFIG=str(file))
            assert subscriber.communicate(timeout=PATIENCE) == ("news: tea\n", "")
        assert set(folder.iterdir()) == before
        for words, variables, warning in (
                (config, {}, "shop: this guest does not know the section"),
                ((), {"TROUPE_CONFIG": str(file), "TROUPE_ADMIN_SOCKET": server.admin}, "ignores TROUPE_CONFIG")):
            done = subprocess.run([TOOL, "members", *words], capture_output=True, text=True,
                                  env=ENVIRONMENT | variables)
            assert done.returncode == 0 and warning in done.stderr, done

        keyless = subprocess.run([TOOL, "members", "--seeds", server.address], capture_output=True, text=True)
        assert keyless.returncode == 5 and "requires a key" in keyless.stderr, keyless
        assert "this cluster is shop" in tool("members", *config, "--cluster.name=bank", code=5)
        assert "does not allow" in tool("members", *config, f"--security.secret_key_file={folder}/other", code=5)
        assert server.address in tool("members", *config, f"--security.allowed_keys_file={folder}/other.pub",
                                      "--timeout=100", code=3)
        assert "no such file" in tool("members", *config, f"--security.secret_key_file={folder}/none", code=2)


def dead_seeds_and_wrong_arguments_are_explained() -> None:
    dead = f"127.0.0.1:{free_port()}"
    for words in ["members"], ["ping", dead, "--up"]:
        complaint = tool(*words, "--seeds", dead, "--timeout=1000", code=3)
        assert complaint.startswith(f"troupe: cannot join the cluster; seed {dead}: ") and complaint.count("\n") == 1
    for words, text in (
            *((name, "about one node") for name in ("info", "links", "stats", "sessions", "tree", "ready", "dump",
                                                    "backup x", "resume store", "found", "log warn")),
            ("ping", "name a MEMBER"), ("leave", "name a MEMBER"), ("tell /user/a b", "troupe://"),
            ("members --socket=a", "do not go with"), ("top --via=a", "do not go with"),
            ("services --at=troupe+tcp://127.0.0.1:1", "do not go with"), ("members --config=/none", "can't be read"),
            ("members --cluster.guest=false", "only as a guest"), ("members --cluster.nam=a", "cluster.name?")):
        assert text in tool(*words.split(), "--seeds", dead, code=2), words
    assert "--timeout" in tool("pub", "--seeds", dead, "--timeout=100", "--security.insecure", "news", "tea", code=3)
    for words, text in (("--seeds=", "names no server"), ("--config=/dev/null", "names no server"),
                        ("--seeds=nonsense", "is no address"), ("--seeds=a..invalid:1", "no seed can be reached"),
                        ("--cluster.name=shop", "only with --seeds")):
        assert text in tool("members", words, code=2), words


if __name__ == "__main__":
    sys.exit(run([
        the_first_publish_reaches_the_subscribers_of_servers_and_guests,
        the_guest_takes_the_role_that_topics_need,
        a_publish_waits_for_an_unreachable_member_or_fails,
        many_commands_publish_at_once,
        requests_calls_types_and_durable_topics_work,
        stored_entities_and_durable_topics_are_listed_as_on_the_server,
        members_and_top_name_programs_and_leave_out_the_command,
        leave_and_down_outlast_their_guest,
        signals_and_a_closed_pipe_end_in_an_orderly_leave,
        a_subscriber_says_that_its_cluster_is_gone,
        without_rejoin_top_ends_after_a_sleep_and_pub_calls_nothing_sent,
        lines_wait_for_the_server,
        a_servers_file_works_on_its_own_host_and_wrong_keys_do_not,
        dead_seeds_and_wrong_arguments_are_explained,
    ]))
