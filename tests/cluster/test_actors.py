#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Actors of real processes: mailboxes at their bounds, producers and consumers that come and go,
what dead letters say."""

import contextlib
import os
import random
import re
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, Fleet, Puppets, balanced, hexed, quiet, run, wait  # noqa: E402
from forwarder import Forwarder  # noqa: E402
from fresh_seed import FRESH_SEED  # noqa: E402

MIB = 1 << 20

# ---- nodes --------------------------------------------------------------------------------------------


def begin(node):
    node.start()
    assert node.wait_event(event="up")["error"] == "TROUPE_OK", "not up"


@contextlib.contextmanager
def two_nodes(**options):
    """`a` founds the cluster, `b` joins it. Who is older stays when they lose each other."""
    with Fleet(2, Puppets, **options, **{"cluster.split_brain": "keep-oldest"}) as fleet:
        a, b = fleet.nodes
        a.seeds, b.seeds = [], [a.address]
        begin(a)
        begin(b)
        yield a, b


def spawn(node, name, more=""):
    return node.ask(f"spawn {name} {more}")["ref"]


def received(node, name):
    return node.counts(name)["received"]


def send(node, name, ref, count, size=16):
    node.ask(f"tell {name} {ref} {count} {size}")


def wait_sent(node, name, seconds=60):
    return node.wait_event(seconds, event="sent", puppet=name)


# ---- mailboxes ----------------------------------------------------------------------------------------


def flood_one_that_takes_nothing(sender, receiver, more, count, size, kept):
    """It holds, so that its mailbox fills: just `kept` stay, the others are counted."""
    ref = spawn(receiver, "r", more)
    spawn(sender, "s")
    receiver.ask("hold r - 600000")
    before = receiver.memory()
    send(sender, "s", ref, count, size)
    assert wait_sent(sender, "s")["error"] == "TROUPE_OK"
    wait(60, "the others are dropped", lambda: receiver.stats()["dropped"] == count - kept)
    stats = balanced(receiver, in_flight=kept)
    assert stats["reasons"] == {"mailbox full": count - kept}, stats
    assert received(receiver, "r") == 0
    assert "mailbox.full" in receiver.log() and "path=/user/r" in receiver.log()
    return receiver.memory() - before


def a_mailbox_is_bounded_by_count():
    with two_nodes() as (a, _b):
        flood_one_that_takes_nothing(a, a, "mailbox=1000", 200000, 16, 1000)


def a_mailbox_is_bounded_by_bytes():
    with two_nodes() as (a, _b):
        count = 2000  # 2 GB
        grown = flood_one_that_takes_nothing(a, a, f"mailbox-size={16 * MIB}", count, MIB, 16)
        assert grown < 64 * MIB, f"{grown >> 20} MiB"


def a_mailbox_is_bounded_across_a_link():
    with two_nodes() as (a, b):
        before = a.memory()
        flood_one_that_takes_nothing(a, b, "mailbox=1000", 200000, 1000, 1000)
        assert a.memory() - before < 48 * MIB
        assert quiet(a)["handed_over"] >= 200000


def large_bodies_fill_a_mailbox_across_a_link_no_further():
    with two_nodes() as (a, b):
        grown = flood_one_that_takes_nothing(a, b, f"mailbox-size={16 * MIB}", 500, MIB, 16)
        # 64 MiB may wait on each side of the link before the sender is parked.
        assert grown < 160 * MIB, f"{grown >> 20} MiB"
        quiet(a)


def who_sends_to_a_dispatcher_that_hangs_is_parked_and_nothing_is_lost():
    count = 100000
    with two_nodes(**{"link.stall_ms": 600000, "dispatchers.threads": 1}) as (a, b):
        ref = spawn(b, "r")
        spawn(a, "s")
        before = [node.memory() for node in (a, b)]
        b.ask("block r")
        send(a, "s", ref, count, 1000)
        wait(20, "the sender is parked", lambda: a.stats()["parked"] == 1)
        assert a.counts("s")["sent"] < count
        for node, was in zip((a, b), before):
            assert node.memory() - was < 64 * MIB
        b.ask("unblock r")
        assert wait_sent(a, "s")["error"] == "TROUPE_OK"
        wait(60, "all have come", lambda: received(b, "r") == count)
        counts = b.counts("r")
        assert counts["gaps"] == 0 and counts["repeats"] == 0, counts
        assert quiet(a)["dropped"] == 0 and quiet(b)["dropped"] == 0


# ---- coming and going ---------------------------------------------------------------------------------


class Duet:
    """A producer and a consumer, each reached through a forwarder; one of them dies, or the link breaks."""

    def __init__(self, producer, consumer, forwarders):
        self.nodes = {"producer": producer, "consumer": consumer}
        self.forwarders = forwarders
        self.names = {}
        self.streams = 0

    def other(self, name):
        return self.nodes["consumer" if name == "producer" else "producer"]

    def kill(self, name):
        node = self.nodes[name]
        node.kill()
        node.seeds = [self.other(name).options["node.advertise"]]
        begin(node)

    def cut(self, _name):
        for forwarder in self.forwarders:
            forwarder.cut()

    def stop_actor(self, name):
        actor = self.names.get(name)
        if actor is not None:
            self.nodes[name].ask(f"stop {actor}", error=None)

    def stream(self, count):
        """Begins a stream that nobody waits for, to be interrupted."""
        self.streams += 1
        self.names = {"producer": f"s{self.streams}", "consumer": f"r{self.streams}"}
        self.ref = spawn(self.nodes["consumer"], self.names["consumer"])
        spawn(self.nodes["producer"], self.names["producer"])
        self.nodes["producer"].ask(f"watch {self.names['producer']} {self.ref}")
        send(self.nodes["producer"], self.names["producer"], self.ref, count, 100)

    def check(self):
        """A whole stream arrives, in order."""
        self.stream(1000)
        consumer, name = self.nodes["consumer"], self.names["consumer"]
        wait(30, "a whole stream", lambda: received(consumer, name) == 1000)
        counts = consumer.counts(name)
        assert counts["gaps"] == 0 and counts["repeats"] == 0, counts
        for node in self.nodes.values():
            assert node.process.poll() is None, f"node {node.index} has died"


def producers_and_consumers_may_die_and_come_back_at_any_moment():
    turns = 1000 if FULL else 50
    print(f"TROUPE_TEST_SEED={FRESH_SEED}")
    chance = random.Random(FRESH_SEED)
    with Forwarder(0) as to_a, Forwarder(0) as to_b, Fleet(2, Puppets) as fleet:
        for node, forwarder in zip(fleet.nodes, (to_a, to_b)):
            forwarder.target = ("127.0.0.1", node.port)
            node.options["node.advertise"] = forwarder.address
            node.options["cluster.split_brain"] = "keep-oldest"
        a, b = fleet.nodes
        a.seeds, b.seeds = [], [to_a.address]
        begin(a)
        begin(b)
        duet = Duet(a, b, (to_a, to_b))
        for _ in range(turns):
            duet.stream(50000)
            if chance.random() < 0.5:
                time.sleep(chance.random() * 0.05)  # Any moment of the stream.
            what = chance.choice((duet.kill, duet.kill, duet.cut, duet.stop_actor))
            what(chance.choice(("producer", "consumer")))
            duet.check()
        for node in duet.nodes.values():
            quiet(node)
        for node in duet.nodes.values():
            assert node.quit(60) == 0, "it did not end in order"


# ---- dead letters -------------------------------------------------------------------------------------


def dead_letters(node):
    """[(reason, target, text)], and how many records were left out."""
    text = node.log()
    found = re.findall(r'dead_letter reason="([^"]*)" target=(\S+) type=\S+ text=(\S+)', text)
    left_out = sum(int(n) for n in re.findall(r"dead_letter .*suppressed=(\d+)", text))
    return found, left_out


def dead_letters_name_target_topic_and_reason_and_do_not_flood_the_log():
    count = 50000
    with two_nodes() as (a, b):
        gone = spawn(a, "gone")
        far = spawn(b, "far")
        spawn(a, "s")
        a.ask("stop gone")
        b.ask("stop far")
        for ref in (gone, far):
            a.ask(f"watch s {ref}")
            a.wait_event(event="terminated", who=ref)
        assert dead_letters(a) == ([], 0)
        send(a, "s", gone, count)
        wait_sent(a, "s")
        a.ask(f"publish s {hexed('no/body')} {count}")
        wait_sent(a, "s")
        send(a, "s", far, count)
        wait_sent(a, "s")
        stats = quiet(a)
        assert stats["reasons"] == {"stale incarnation": count, "no subscriber": count}, stats
        wait(20, "the far ones are counted",
             lambda: b.stats()["reasons"] == {"stale incarnation": count})
        quiet(b)
        assert dead_letters(b)[0][0][:2] == ("stale incarnation", far)

        def topic_is_named():  # Once the limit lets another one through.
            before = len(dead_letters(a)[0])
            a.ask(f"publish s {hexed('no/body')} 1")
            wait_sent(a, "s")
            shown = dead_letters(a)[0]
            last = shown[-1]
            return len(shown) > before and last[0] == "no subscriber" and "no/body" in last[2]

        wait(10, "a dead letter names its topic", topic_is_named)
        shown, left_out = dead_letters(a)
        assert shown[0][:2] == ("stale incarnation", gone), shown[0]
        assert len(shown) < 100, f"{len(shown)} lines"
        assert len(shown) + left_out == a.stats()["dropped"], "the log's count is not exact"


CASES = [
    a_mailbox_is_bounded_by_count,
    a_mailbox_is_bounded_by_bytes,
    a_mailbox_is_bounded_across_a_link,
    large_bodies_fill_a_mailbox_across_a_link_no_further,
    who_sends_to_a_dispatcher_that_hangs_is_parked_and_nothing_is_lost,
    producers_and_consumers_may_die_and_come_back_at_any_moment,
    dead_letters_name_target_topic_and_reason_and_do_not_flood_the_log,
]

if __name__ == "__main__":
    sys.exit(run(CASES))
