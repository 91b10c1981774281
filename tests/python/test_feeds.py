# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Presence, and following a durable topic."""

import asyncio
import queue

from harness import (PATIENCE, case, down_until_it_rejoins, eventually, main, only_server, raises, second_server,
                     troupe)

STORE = "--store.url=feeds.db"


def take(events, count):
    return [events.get(timeout=PATIENCE) for _ in range(count)]


@case
def a_watcher_hears_of_the_present_topics_and_of_each_change():
    events = queue.Queue()
    with only_server() as (address, _), troupe.Node(seeds=address) as node:
        with troupe.Node(seeds=address) as other:
            names = ["*", "a.b", "Zoë > 100%"]
            sessions = [other.subscribe("online." + troupe.escape(name)) for name in names]
            sessions += other.subscribe("online.>"), other.subscribe("online.ann", group="g")
            assert {troupe.unescape(topic): count for topic, count in node.presence("online.*").items()} == \
                dict.fromkeys(names, 1)
            assert node.presence("online.%2A") == {"online.%2A": 1} and node.presence("online.ann") == {}
            node.watch_presence("online.*", lambda *change: events.put(change), on_caught_up=lambda: events.put("all"))
            assert take(events, 4)[-1] == "all"
            with node.subscribe("online.%2A"):
                assert take(events, 1) == [("online.%2A", 2)]
            assert take(events, 1) == [("online.%2A", 1)]
        assert [count for _, count in take(events, 3)] == [0, 0, 0]


@case
def wrong_arguments_are_refused():
    with troupe.Node() as node:
        for call in node.presence, lambda pattern: node.watch_presence(pattern, print):
            with raises(troupe.Invalid, "stand alone"):
                call("online.a*")
        with raises(TypeError, "handler"):
            node.watch_presence("a", None)
        with raises(troupe.Invalid, "last"):
            node.follow("flags", print, -1)
        with raises(troupe.Invalid, "zero"):
            troupe.escape("a" * 3000)
        with raises(troupe.Invalid):
            troupe.unescape("online.%")
        with raises(troupe.Timeout, "store.url"):
            node.follow("flags", print, timeout=0.2)


@case
def a_follower_gets_each_entry_once_through_a_restart_and_its_own_failure():
    events = queue.Queue()

    def handle(entry):
        events.put((entry.seq, entry.json(), entry.headers))
        assert entry.seq != 3

    with only_server(STORE) as (address, restart), troupe.Node(seeds=address) as node:
        for value in 1, 2:
            node.append("flags", value, headers={"by": "ann"})
        with node.follow("flags", handle, on_caught_up=lambda *marker: events.put(marker)):
            assert take(events, 2) == [(2, 2, {"by": "ann"}), (2, 0)]
            node.append("flags", 3)
            restart()
            eventually(lambda: node.append("flags", 4, id="4"))
            assert take(events, 2) == [(3, 3, {}), (4, 4, {})]
        node.follow("flags", lambda entry: events.put(entry.seq), after=2)
        assert take(events, 2) == [3, 4] and events.empty()
        node.follow("flags", lambda entry: events.put(entry.seq), after=0)
        assert take(events, 4) == [1, 2, 3, 4]


@case
def a_server_that_rejoins_goes_on_with_its_view_and_its_position():
    changes, entries = queue.Queue(), queue.Queue()
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as guest, second_server(address) as node:
        stays, leaves = guest.subscribe("online.ann"), guest.subscribe("online.ben")
        node.watch_presence("online.*", lambda *change: changes.put(change))
        node.follow("chat", lambda entry: entries.put(entry.text), on_caught_up=lambda *_: entries.put("all"))
        assert dict(take(changes, 2)) == {"online.ann": 1, "online.ben": 1} and take(entries, 1) == ["all"]
        start = node._start

        def change_meanwhile():
            leaves.close()
            for text in "one", "two":
                guest.append("chat", text)
            start()

        node._start = change_meanwhile
        down_until_it_rejoins(node)
        assert take(entries, 2) == ["one", "two"] and take(changes, 1) == [("online.ben", 0)]
        stays.close()
        assert take(changes, 1) == [("online.ann", 0)] and entries.empty()


@case
def asyncio_watches_and_follows():
    async def run(address):
        events = asyncio.Queue()

        async def on_change(topic, subscribers):
            await events.put((topic, subscribers))

        async with troupe.aio.Node(seeds=address) as node, asyncio.timeout(PATIENCE):
            await node.append("flags", "on")
            await node.follow("flags", lambda entry: events.put(entry.text))
            assert await events.get() == "on"
            await node.watch_presence("online.*", on_change)
            with await node.subscribe("online.ann"):
                assert await events.get() == ("online.ann", 1) and node.presence("*.ann") == {"online.ann": 1}
            assert await events.get() == ("online.ann", 0)

    with only_server(STORE) as (address, _):
        asyncio.run(run(address))


if __name__ == "__main__":
    main()
