#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Broadcasts to each kind of target, from each of three processes that are a cluster."""

import contextlib
import os
import sys

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, free_ports, run, wait  # noqa: E402
from hubgate import Hubgate, request, sharing  # noqa: E402
from rawsocket import check  # noqa: E402

# The digit is the client's node. Ann has one session on two of them.
TOKENS = {"ann0": "ann,red", "bob0": "bob,red,blue", "ann1": "ann,red", "cat1": "cat,blue", "dan2": "dan,red,blue",
          "nobody2": None}


class Scene:
    def __init__(self, stack):
        addresses = [f"127.0.0.1:{port}" for port in free_ports(3)]
        self.gates = [stack.enter_context(Hubgate({"node.bind": each, "cluster.seeds": addresses[0]}))
                      for each in addresses]
        self.clients = {name: stack.enter_context(self.gates[int(name[-1])].client(token))
                        for name, token in TOKENS.items()}
        self.ids = {name: client.call("test:whoami")["connection"] for name, client in self.clients.items()}
        self.senders = [self.clients[name] for name in ("ann0", "cat1", "nobody2")]

    def hearers(self):
        """Who has got something before the broadcast `end`, as often as it has."""
        return [name for name, client in self.clients.items()
                for _ in iter(client.event, {"id": "@", "action": "end"})]

    def reaches(self, names, **target):
        """From an actor and from a thread of each node."""
        for gate, sender in zip(self.gates, self.senders):
            receipt = sender.call("test:broadcast", target | {"confirmed": True})
            sender.call("test:broadcast", {"action": "end"})
            check(self.hearers(), names.split(), target)
            check(receipt, {"connections": len(names.split()), "error": "TROUPE_OK"}, target)
            gate.post(**target)
            gate.post(action="end")
            check(self.hearers(), names.split(), target)


def everybody_is_reached(scene):
    scene.reaches("ann0 bob0 ann1 cat1 dan2 nobody2")
    scene.reaches("bob0 cat1 nobody2", except_session="s-ann", except_connection=scene.ids["dan2"])


def a_connection_is_reached(scene):
    for name, connection in scene.ids.items():
        scene.reaches(name, connection=connection)
    scene.reaches("", connection="no such one")


def a_session_is_reached(scene):
    scene.reaches("ann0 ann1", session="s-ann")
    scene.reaches("ann1", session="s-ann", except_connection=scene.ids["ann0"])
    scene.reaches("", session="red")


def a_group_is_reached(scene):
    scene.reaches("ann0 bob0 ann1 dan2", group="red")
    scene.reaches("bob0 dan2", group="red", except_session="s-ann")
    scene.reaches("", group="s-ann")


def a_union_of_groups_is_reached_once(scene):
    scene.reaches("ann0 bob0 ann1 cat1 dan2", groups=["red", "blue", "red", "empty"])
    scene.reaches("cat1 dan2", groups=["red", "blue"], except_session="s-ann", except_connection=scene.ids["bob0"])


def targets_follow_the_session(scene):
    client = scene.clients["nobody2"]
    check(client.command("auth:cat,green"), "auth:success")
    scene.reaches("cat1 nobody2", session="s-cat")
    scene.reaches("nobody2", group="green")
    client.call("test:refresh", {"session": "s-cat", "groups": ["pink"]})
    wait(30, "it has other groups", lambda: client.call("test:whoami")["groups"] == ["pink"])
    scene.reaches("", group="green")
    scene.reaches("nobody2", group="pink")
    check(client.command("logout"), "logout:success")
    scene.reaches("", group="pink")
    scene.reaches("cat1", session="s-cat")


def each_sender_keeps_its_order_over_all_kinds_of_target(scene):
    targets = [{}, {"connection": scene.ids["dan2"]}, {"session": "s-dan"}, {"group": "red"},
               {"groups": ["red", "blue"]}] * (400 if FULL else 20)
    for name, sender in zip("abc", scene.senders):
        sender.write(*(request(at, "test:broadcast", target | {"action": name, "first": 5 * at, "count": 5})
                       for at, target in enumerate(targets)), request("end", "test:broadcast", {"action": "end"}))
    for sender in scene.senders:
        assert not any("error" in answer for answer in iter(sender.answer, {"id": "end"}))
    for who, client in scene.clients.items():
        events = [event for _ in scene.senders for event in iter(client.event, {"id": "@", "action": "end"})]
        for name in "abc":
            numbers = [event["data"]["n"] for event in events if event["action"] == name]
            check(numbers, list(range(5 * len(targets))) if who == "dan2" else sorted(set(numbers)), who)
    check([(info["dropped"], info["undelivered"]) for info in map(Hubgate.info, scene.gates)], [(0, 0)] * 3)


def the_others_go_on_when_a_node_has_left(scene):
    leaver = scene.gates.pop()
    leaver.stop()
    for name in ("dan2", "nobody2"):
        with scene.clients.pop(name) as client:
            check((client.event()["action"], client.closed()), ("@drain", 1001))
    wait(30, "it has ended", lambda: leaver.process.poll() is not None)
    scene.gates[0].post(group="red")
    scene.gates[0].post(action="end")
    check(scene.hearers(), ["ann0", "bob0", "ann1"])


CASES = [
    everybody_is_reached,
    a_connection_is_reached,
    a_session_is_reached,
    a_group_is_reached,
    a_union_of_groups_is_reached_once,
    targets_follow_the_session,
    each_sender_keeps_its_order_over_all_kinds_of_target,
    the_others_go_on_when_a_node_has_left,
]

if __name__ == "__main__":
    with contextlib.ExitStack() as all_of_it:
        outcome = run(sharing(Scene(all_of_it), CASES))
    sys.exit(outcome)
