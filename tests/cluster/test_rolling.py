#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Three nodes are replaced one at a time, as in a rolling upgrade, while all of them publish.

Every process publishes numbered messages to each of the two others. Such a stream has its own topic and one
subscriber, so a publish has exactly one outcome. A node leaves while streams run to it and from it. Its counters are
read after it has left and before its process ends, because a stopped node has none to read.

"Accounted for" means all of this, over the six processes:

1. A subscriber gets its stream from the first message on, in order, without a gap or a repeat. Only the end of a
   stream can be missing.
2. A message arrives if it was published before either of its two nodes was asked to leave. So the streams between
   the new nodes are complete.
3. The counters of each process balance. The new nodes end with nothing in flight. A node that has left can no longer
   send, so its links keep what it still publishes. Its counters show these messages as in flight, and they end with
   the process. They are called stranded here, and cannot be more than that node published after it was asked to leave.
   Such a node refuses to publish, which ends its streams.
4. The links received all that they handed over. They may have received more, but no more than is stranded or counted
   as `link lost`: those messages arrived, and their acknowledgements did not.
5. published = delivered + dropped + stranded - (received - handed over), exactly. Publishers and subscribers count the
   first two terms, and the nodes count the others.

The nodes count no single peer's messages. So one loss could hide in the range of rule 4: the very end of a stream that
a leaving node's link acknowledges and never counts as received."""

import concurrent.futures
import copy
import dataclasses
import itertools
import subprocess
import sys
import threading
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
from fleet import TOOL, Fleet, Puppets, are_whole, hexed, is_balanced, quiet, run, wait  # noqa: E402

BATCH = 100
MESSAGES_PER_STEP = 3000  # For each stream, between two changes of the cluster.


class SharedPuppets(Puppets):
    """Takes commands from several threads."""

    lock = threading.Lock()

    def tell(self, command):
        with self.lock:
            return super().tell(command)


@dataclasses.dataclass
class Record:
    """The final counts of a stream."""
    name: str
    published: int = 0
    due: int = 0  # Published before one of its nodes was asked to leave.
    delivered: int = 0
    gaps: int = 0
    repeats: int = 0


class Stream:
    def __init__(self, sender, receiver, pool):
        self.sender, self.receiver = sender, receiver
        self.name = f"{sender.index}v{sender.starts}-{receiver.index}v{receiver.starts}"
        self.record = Record(self.name)
        self.is_sender_leaving = False
        self.is_over = threading.Event()
        receiver.ask(f"spawn {self.name}")
        receiver.ask(f"subscribe {self.name} {hexed(self.name)} cluster")
        ack = receiver.wait_event(event="ack", puppet=self.name)
        assert (ack["error"], ack["nodes"]) == ("TROUPE_OK", 3), ack
        sender.ask(f"spawn {self.name}")
        self.load = pool.submit(self.publish)

    def publish(self):
        while not self.is_over.wait(0.002):
            self.sender.ask(f"publish {self.name} {hexed(self.name)} {BATCH}")
            sent = self.sender.wait_event(event="sent", puppet=self.name)
            if self.is_sender_leaving and sent["error"] == "TROUPE_ESTOPPED":
                self.record.published += BATCH - sent["left"]
                return
            assert sent["error"] == "TROUPE_OK", sent
            self.record.published += BATCH

    def has_delivered(self, count):
        if self.load.done():
            self.load.result()  # Raises what the publisher's thread raised.
        return self.receiver.counts(self.name)["received"] >= count

    def stop(self):
        self.is_over.set()
        self.load.result()
        assert self.sender.counts(self.name)["sent"] == self.record.published

    def read(self):
        counts = self.receiver.counts(self.name)
        return dataclasses.replace(self.record, delivered=counts["received"], gaps=counts["gaps"],
                                   repeats=counts["repeats"])


def faults(records, counters):
    """What breaks the five rules above."""
    found = [f"a gap or a repeat: {record}" for record in records if record.gaps or record.repeats]
    found += [f"incomplete: {record}" for record in records if not record.due <= record.delivered <= record.published]
    found += [f"unbalanced: {stats}" for stats in counters if not is_balanced(stats)]
    found += [f"too much in flight: {stats}" for stats in counters if stats["in_flight"] > stats.get("late", 0)]
    stranded = sum(stats["in_flight"] for stats in counters)
    unacknowledged = sum(stats["received"] - stats["handed_over"] for stats in counters)
    if not 0 <= unacknowledged <= stranded + sum(stats["reasons"].get("link lost", 0) for stats in counters):
        found.append(f"received - handed over = {unacknowledged}")
    missing = sum(record.published - record.delivered for record in records)
    counted = sum(stats["dropped"] for stats in counters) + stranded - unacknowledged
    if missing != counted:
        found.append(f"{missing} messages did not arrive, and {counted} are counted as dropped or stranded")
    return found


def settled(node):
    """The counters of a node that has left, once they balance and no longer change."""
    looks = [None]

    def is_settled():
        looks.append({**node.stats(), "id": 0, "pool_bytes": 0})
        return is_balanced(looks[-1]) and looks[-1] == looks[-2]

    try:
        wait(30, "the counters settle", is_settled)
    except AssertionError as error:
        raise AssertionError(f"{error}: {looks[-2:]}") from None
    return looks[-1]


class Upgrade:
    def __init__(self, nodes, pool):
        self.nodes, self.pool = nodes, pool
        self.streams, self.records, self.counters = [], [], []
        self.uids = {}

    def admit(self, newcomers):
        """Waits until the three are one cluster, in which no process has changed its uid, and starts new streams."""
        for node in newcomers:
            assert node.wait_event(event="up")["error"] == "TROUPE_OK"
            subprocess.run([TOOL, "ready", "--wait", "30s", "--socket", node.admin], check=True,
                           stdout=subprocess.DEVNULL)
        wait(30, "one cluster", lambda: are_whole(self.nodes))
        members = self.nodes[0].members()
        for node in self.nodes:
            uid = members[node.address][0]
            assert self.uids.setdefault(node.process, uid) == uid
        for sender, receiver in itertools.permutations(self.nodes, 2):
            if sender in newcomers or receiver in newcomers:
                self.streams.append(Stream(sender, receiver, self.pool))
        self.flow()

    def flow(self):
        for stream, count in [(stream, stream.record.published + MESSAGES_PER_STEP) for stream in self.streams]:
            wait(60, f"{count} messages of {stream.name}", lambda: stream.has_delivered(count))

    def retire(self, node):
        others = [other for other in self.nodes if other is not node]
        ending = [stream for stream in self.streams if node in (stream.sender, stream.receiver)]
        for stream in ending:
            stream.record.due = stream.record.published
            stream.is_sender_leaving = stream.sender is node
        node.ask("leave")
        wait(30, "the node has left", lambda: node.info().get("state") == "left" and are_whole(others))
        for stream in ending:
            stream.stop()
            self.streams.remove(stream)
        self.flow()
        late = sum(stream.record.published - stream.record.due for stream in ending if stream.sender is node)
        self.counters.append({**settled(node), "late": late})
        self.records += [stream.read() for stream in ending]
        assert node.quit() == 0

    def finish(self):
        for stream in self.streams:
            stream.stop()
            stream.record.due = stream.record.published
        for stream in self.streams:
            wait(30, f"the end of {stream.name}", lambda: stream.has_delivered(stream.record.due))
        self.counters += [quiet(node) for node in self.nodes]
        self.records += [stream.read() for stream in self.streams]


def a_rolling_upgrade_keeps_one_cluster_and_accounts_for_every_message():
    with Fleet(3, SharedPuppets) as fleet, concurrent.futures.ThreadPoolExecutor(6) as pool:
        upgrade = Upgrade(fleet.nodes, pool)
        try:
            fleet.start()
            upgrade.admit(fleet.nodes)
            for node in fleet.nodes:  # The first seed goes first: it must join, and not found a second cluster.
                upgrade.retire(node)
                node.start()
                upgrade.admit([node])
            upgrade.finish()
        finally:
            for stream in upgrade.streams:
                stream.is_over.set()
        records, counters = upgrade.records, upgrade.counters
        print(f"published {sum(record.published for record in records)},",
              f"delivered {sum(record.delivered for record in records)},",
              f"stranded {[stats['in_flight'] for stats in counters]},",
              f"dropped {[stats['reasons'] for stats in counters]}")
        assert not faults(records, counters), (faults(records, counters), records, counters)
    # The rules must notice if any subscriber gets one message less, and no counter shows it.
    for index in range(len(records)):
        fewer = copy.deepcopy(records)
        fewer[index].delivered -= 1
        assert faults(fewer, counters), fewer[index]


if __name__ == "__main__":
    sys.exit(run([a_rolling_upgrade_keeps_one_cluster_and_accounts_for_every_message]))
