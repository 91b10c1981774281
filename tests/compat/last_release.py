#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Real nodes of the last release form a cluster with today's, and the changelog's rolling upgrade works.

`.ci/nightly compat` builds the release and runs this. TROUPE_RELEASE_BUILD names the build of the release, and
TROUPE_BUILD_DIR today's."""

import contextlib
import itertools
import os
import random
import subprocess
import sys
from pathlib import Path

OLD, NEW = Path(os.environ["TROUPE_RELEASE_BUILD"]).resolve(), Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
os.environ.update(TROUPE_TOOL=str(NEW / "troupe"), TROUPE_PUPPET="")
from test_stores import RELEASES, output, postgres  # noqa: E402
from fleet import Fleet, Node, Puppets, are_whole, hexed, quiet, run, wait  # noqa: E402

BOTH_ORDERS = (OLD, NEW), (NEW, OLD)
# Counts and sizes. The messages share a frame, fill one, or are large bodies of one chunk or of many.
LOADS = (5000, 32), (1000, 1024), (200, 16000), (40, 100000), (6, 1 << 20), (2, 5 << 20)
TOPICS = [f"topic{index}" for index in range(12)]  # Each node owns some.


class Versioned(Node):
    build = OLD

    def launch(self, flags, log):
        self.process = subprocess.Popen([self.build / "troupe", "node", *flags], stdout=log, stderr=log)

    def command(self, *words):
        return [self.build / "troupe", *words, "--socket", self.admin, "--timeout", "30000"]

    def call(self, *words):
        return output(*self.command(*words)).decode()


class VersionedPuppets(Puppets):
    build = OLD

    def launch(self, flags, log):
        self.program = self.build / "tests" / "troupe-puppet"
        super().launch(flags, log)


def use_one_key(fleet):
    key = f"{fleet.folder}/key"
    output(OLD / "troupe", "keygen", "--out", key)
    for node in fleet.nodes:
        node.options = {**node.options, "security.secret_key_file": key, "security.allowed_keys_file": f"{key}.pub"}


def mixed_pairs(kind, **options):
    """Yields a founder and a joiner. Each release founds, and joins as a server and as a guest, with and without
    keys."""
    for builds, has_keys, is_guest in itertools.product(BOTH_ORDERS, (False, True), (False, True)):
        yield mixed_pair(Fleet(2, kind, **options), builds, has_keys, is_guest)


@contextlib.contextmanager
def mixed_pair(fleet, builds, has_keys, is_guest):
    with fleet:
        founder, joiner = fleet.nodes
        founder.build, joiner.build = builds
        founder.seeds, joiner.seeds = [], [founder.address]
        joiner.options = {**joiner.options, "cluster.guest": str(is_guest).lower()}
        if has_keys:
            use_one_key(fleet)

        founder.start()
        wait(20, "the founder is up", lambda: are_whole([founder]))
        joiner.start()
        joined = "guest" if is_guest else "up", "yes"
        wait(20, "one cluster",
             lambda: all(node.members().get(joiner.address, ())[1:] == joined for node in fleet.nodes))
        yield founder, joiner

        # A session that breaks is made anew and loses nothing, so only the log would show it.
        assert not any("link.lost" in node.log() or "link.tls.failed" in node.log() for node in fleet.nodes)


class Stream:
    """Numbered messages from an actor of one node to a subscriber on the other."""

    def __init__(self, sender, receiver):
        self.sender, self.receiver = sender, receiver
        self.topic, self.sent = hexed(f"to.{receiver.index}"), 0
        receiver.ask("spawn subscriber")
        receiver.ask(f"subscribe subscriber {self.topic} cluster")
        ack = receiver.wait_event(event="ack")
        assert (ack["error"], ack["nodes"]) == ("TROUPE_OK", 2), ack
        sender.ask("spawn publisher")

    def send_loads(self):
        for count, size in LOADS:
            self.sender.ask(f"publish publisher {self.topic} {count} {size}")
            assert self.sender.wait_event(event="sent")["error"] == "TROUPE_OK"
            self.sent += count

        wait(60, "all messages", lambda: self.receiver.counts("subscriber")["received"] >= self.sent)
        counts = self.receiver.counts("subscriber")
        assert (counts["received"], counts["gaps"], counts["repeats"]) == (self.sent, 0, 0), counts

    def link(self):
        return self.sender.links()[self.receiver.address]


def check_messages(is_ready, **options):
    """A lane may open only under load, so each stream goes on until its link `is_ready`, and then sends once more."""
    total = 0
    for pair in mixed_pairs(VersionedPuppets, **options):
        with pair as nodes:
            for stream in Stream(*nodes), Stream(*reversed(nodes)):
                wait(30, "the link is ready", lambda: stream.send_loads() or is_ready(stream.link()))
                stream.send_loads()
                total += stream.sent
            assert [quiet(node)["dropped"] for node in nodes] == [0, 0]
    print(f"{total} messages arrived once and in order")


def the_old_build_is_the_last_release():
    assert output(OLD / "troupe", "--version").decode().split()[-1] == RELEASES[-1].name


def every_message_arrives_with_default_options():
    check_messages(lambda link: True)


def every_message_arrives_over_direct_lanes():
    check_messages(lambda link: link["lane"] == "direct", **{"link.direct": "true"})


def every_message_arrives_in_chunks():
    check_messages(lambda link: link["bodies_chunked"] > 0, **{"link.shared_memory": "false"})


def every_message_arrives_in_chunks_if_both_ask_for_shared_memory():
    """The last release lends its memory by other rules, so the two share none."""
    check_messages(lambda link: link["bodies_chunked"] > 0 and link["bodies_shared"] == 0,
                   **{"link.shared_memory": "true"})


def check_bytes(sender, receiver):
    bodies = [random.Random(size).randbytes(size) for _, size in LOADS]
    topic, path = f"to.{receiver.index}", Path(receiver.folder, "bodies")
    subscribe = receiver.command("sub", topic, "--no-newline", "--count", str(len(bodies)))
    with path.open("wb") as file, subprocess.Popen(subscribe, stdout=file) as subscriber:
        for body in bodies:
            output(*sender.command("pub", topic, "--type", "troupe.bulk", "--wait", "20000", "--confirm"), data=body)
    assert subscriber.returncode == 0 and path.read_bytes() == b"".join(bodies)


def bodies_of_every_size_keep_their_bytes():
    for is_direct in "false", "true":
        for pair in mixed_pairs(Versioned, **{"link.direct": is_direct}):
            with pair as nodes:
                check_bytes(*nodes)
                check_bytes(*reversed(nodes))


def the_command_serves_an_old_node():
    """An upgrade of the packages leaves the old node running."""
    with Fleet(1, Versioned) as fleet:
        node = fleet[0].start()
        wait(20, "the node is up", lambda: are_whole(fleet.nodes))

        node.build = NEW
        for words in ["pub", "news", "tea"], ["pub", "news", "tea", "--subscribers"], ["stats"], ["links"], ["ready"]:
            node.call(*words)


def check_topics(fleet, number):
    """Every topic gets that number next, and its consumer exactly that entry."""
    wait(60, "one cluster", lambda: are_whole(fleet.nodes))
    for index, topic in enumerate(TOPICS):
        said = fleet[index % 3].call("pub", "--durable", topic, f"entry{number}")
        assert said.split()[-1] == str(number), (topic, said)
        heard = fleet[index // 4].call("sub", topic, "--consumer", "audit", "--count", "1", "--raw")
        assert heard.split() == [f"entry{number}"], (topic, heard)


def a_rolling_upgrade_and_its_roll_back_keep_the_durable_topics():
    with postgres() as url, Fleet(3, Versioned, **{"store.url": url}) as fleet:
        use_one_key(fleet)
        check_topics(fleet.start(), 1)

        for number, (build, node) in enumerate(itertools.product((NEW, OLD), fleet.nodes), 2):
            node.process.terminate()
            assert node.process.wait(60) == 0
            node.build = build
            node.start()
            check_topics(fleet, number)


sys.exit(run([
    the_old_build_is_the_last_release,
    every_message_arrives_with_default_options,
    every_message_arrives_over_direct_lanes,
    every_message_arrives_in_chunks,
    every_message_arrives_in_chunks_if_both_ask_for_shared_memory,
    bodies_of_every_size_keep_their_bytes,
    the_command_serves_an_old_node,
    a_rolling_upgrade_and_its_roll_back_keep_the_durable_topics,
]))
