# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Last values: `retain`, `clear` and `last`, from threads and from asyncio."""

import asyncio
import logging.handlers
import queue

from harness import (PATIENCE, SEED, SOURCE, Point, case, down_until_it_rejoins, freeze, join, main, only_server,
                     raises, script, second_server, troupe)


def until_marker(subscription):
    """Returns the newest message of each topic."""
    view = {}
    while not (message := subscription.receive(PATIENCE)).is_caught_up:
        view[message.topic] = message
    assert not message.missed and not message.is_cleared
    return view


def values(node, pattern, **options):
    with node.subscribe(pattern, last=True, **options) as subscription:
        return {topic: message.json() for topic, message in until_marker(subscription).items()}


def settle(node):
    """Returns when the node has handled its earlier publishes, which are only queued when they return."""
    with node.subscribe("settled") as subscription:
        node.publish("settled")
        subscription.receive(PATIENCE)


def take(events, count):
    return [events.get(timeout=PATIENCE) for _ in range(count)]


@case
def a_late_loop_gets_each_value_then_the_marker_then_live_messages():
    with join() as feed, join() as screen:
        for price in 1, 2:
            feed.publish("px.tea", price, retain=True)
        feed.publish("px.jam", b"3", retain=True, never_wait=True)
        feed.publish("px.oil", 4, retain=True, groups=False)
        feed.publish("px.tea", 5)
        feed.publish("px.rye", 6, never_wait=True)
        settle(feed)

        expected = {"px.tea": 2, "px.jam": 3, "px.oil": 4}
        for keep in 0, 1, "latest":
            assert values(screen, "px.>", keep=keep) == expected
        assert values(feed, "px.*") == expected and values(screen, "px.tea") == {"px.tea": 2}

        with screen.subscribe("none.*", last=True) as subscription:
            marker = next(iter(subscription))
            assert marker.is_caught_up and marker.missed is False and marker.topic == "none.*"
            with raises(troupe.Invalid, "is_caught_up"):
                marker.json()
            feed.publish("none.yet", 7)
            live = subscription.receive(PATIENCE)
            assert live.json() == 7 and not (live.is_caught_up or live.missed or live.is_cleared)


@case
def a_value_keeps_its_type_its_headers_and_any_size():
    options = {"types": [Point], "contracts": SOURCE / "examples/quotes/market.troupe"}
    with join(**options) as feed, join(**options) as screen:
        feed.publish("v.quote", {"cents": 250, "tick": 1}, type="market.quote", headers={"venue": "x"}, retain=True)
        feed.publish("v.point", Point(1, 2), retain=True)
        feed.publish("v.large", bytes(2 << 20), retain=True)
        feed.publish("v.empty", retain=True)
        settle(feed)

        view = until_marker(screen.subscribe("v.*", last=True))
        assert view["v.quote"].json() == {"cents": 250, "tick": 1} and view["v.quote"].headers == {"venue": "x"}
        assert view["v.point"].struct(Point).y == 2 and len(view["v.large"].data) == 2 << 20
        assert view["v.empty"].data == b"" and not view["v.empty"].is_cleared


@case
def only_a_subscription_with_last_gets_a_clear():
    with join() as feed, join() as screen:
        feed.publish("px.tea", 1, retain=True)
        settle(feed)
        handled = queue.Queue()
        screen.subscribe("px.*", handled.put)
        plain, last = screen.subscribe("px.*"), screen.subscribe("px.*", last=True)
        assert list(until_marker(last)) == ["px.tea"]

        feed.clear("px.tea")
        feed.clear("px.jam", never_wait=True)
        feed.publish("px.end", 2)
        for topic in "px.tea", "px.jam":
            message = last.receive(PATIENCE)
            assert message.is_cleared and message.topic == topic
        assert plain.receive(PATIENCE).topic == take(handled, 1)[0].topic == "px.end"
        assert values(screen, "px.*") == {}


@case
def a_handler_gets_no_marker_and_still_answers():
    events = queue.Queue()
    with join() as feed, join() as screen:
        feed.publish("px.tea", "1", retain=True)
        settle(feed)
        with screen.subscribe("px.*", lambda message: events.put(message.text), last=True, keep="latest",
                              on_caught_up=events.put):
            assert take(events, 2) == ["1", False]

        screen.subscribe("px.*", lambda message: events.put(message.text) or "yes", last=True)
        assert take(events, 1) == ["1"] and feed.request("px.ask", "2", timeout=PATIENCE).text == "yes"
        assert take(events, 1) == ["2"]


@case
def the_marker_says_that_a_silent_feed_was_missed():
    feed = script("""
        node = troupe.Node(seeds=SEED)
        node.publish("px.tea", 1, retain=True)
        node.subscribe("px.tea", last=True).receive()
        print("ready")
        node.run()""", waits=True)
    events = queue.Queue()
    try:
        with join() as screen:
            assert values(screen, "px.*") == {"px.tea": 1}
            freeze(feed.pid)
            screen.subscribe("px.>", events.put, last=True, on_caught_up=events.put)
            assert take(events, 1) == [True]
            feed.kill()
    finally:
        feed.kill()
        feed.wait()


@case
def a_full_bound_refuses_a_new_topic_until_another_is_cleared():
    with troupe.Node({"limits.memory": "64MiB"}) as node:
        with raises(troupe.Error, "no room for the last value of 'big.") as caught:
            for i in range(200):
                node.publish(f"big.{i}", bytes(60000), retain=True)
                settle(node)
        assert "limits.memory" in str(caught[0])
        node.publish("big.0", bytes(60000), retain=True)

        node.clear("big.1")
        settle(node)
        node.publish("big.new", bytes(60000), retain=True)


@case
def misuse_is_refused_with_the_reason():
    async def coroutine(missed):
        pass

    with troupe.Node() as node:
        for options in {"groups": True}, {"key": 0}:
            with raises(troupe.Invalid, "retain does not go with"):
                node.publish("a", retain=True, **options)
        for options in {"queue": "q"}, {"group": "g"}:
            with raises(troupe.Invalid, "last does not go with"):
                node.subscribe("a", last=True, **options)
        with raises(troupe.Invalid, "needs last=True"):
            node.subscribe("a", print, on_caught_up=print)
        with raises(troupe.Invalid, "is_caught_up"):
            node.subscribe("a", last=True, on_caught_up=print)
        with raises(TypeError, "troupe.aio"):
            node.subscribe("a", print, last=True, on_caught_up=coroutine)
        with raises(troupe.Invalid):
            node.clear("")


@case
def a_server_that_rejoins_gets_the_values_again_and_loses_its_own():
    events, records = queue.Queue(), queue.Queue()
    logging.getLogger("troupe.node").addHandler(logging.handlers.QueueHandler(records))
    with only_server() as (address, _), troupe.Node(seeds=address) as feed, second_server(address) as node:
        feed.publish("px.tea", "1", retain=True)
        node.publish("own", 1, retain=True)
        settle(feed)
        node.subscribe("px.*", lambda message: events.put(message.text), last=True, on_caught_up=events.put)
        assert take(events, 2) == ["1", False]
        start = node._start

        def change_meanwhile():
            feed.publish("px.tea", "2", retain=True)
            settle(feed)
            start()

        node._start = change_meanwhile
        down_until_it_rejoins(node)
        again = []  # If the feed's link is not yet open, the value follows a marker that has `missed`.
        while "2" not in again or not any(isinstance(event, bool) for event in again):
            again += take(events, 1)
        assert "1" not in again and again[0] is not False, again
        feed.publish("px.tea", "3", retain=True)
        while (event := take(events, 1)[0]) != "3":
            assert event == "2"  # The newest message may come twice.

        while not take(records, 1)[0].getMessage().startswith("retained.lost"):
            pass
        with node.subscribe("own", last=True) as own:
            assert own.receive(PATIENCE).is_caught_up


@case
async def asyncio_retains_clears_and_catches_up():
    events = asyncio.Queue()
    async with troupe.aio.Node(seeds=SEED) as feed, troupe.aio.Node(seeds=SEED) as screen, asyncio.timeout(PATIENCE):
        with await feed.subscribe("px.tea") as echo:
            await feed.publish("px.tea", b"1", retain=True)
            await echo.receive()

        await screen.subscribe("px.*", events.put, last=True, on_caught_up=events.put)
        assert (await events.get()).data == b"1" and await events.get() is False
        plain, last = await screen.subscribe("px.*"), await screen.subscribe("px.*", last=True, keep="latest")
        assert (await anext(last)).data == b"1" and (await anext(last)).is_caught_up

        await feed.clear("px.tea")
        await feed.publish("px.end")
        assert (await events.get()).is_cleared and (await anext(last)).is_cleared
        assert (await anext(plain)).topic == "px.end"


if __name__ == "__main__":
    main()
