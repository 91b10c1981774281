# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The results of jobs, schedules, and operating a queue."""

import asyncio
import logging
import queue
import threading
import time
from datetime import UTC, datetime, timedelta
from zoneinfo import ZoneInfo

from harness import (PATIENCE, Point, case, down_until_it_rejoins, eventually, main, need_module, only_server, raises,
                     second_server, troupe)

STORE = "--store.url=results.db"


def state_of(node, topic, seq):
    with raises(troupe.Error) as caught:
        node.result(topic, "c", seq, timeout=0)
    return caught[0].state


@case
def any_process_gets_the_value_the_error_or_the_state():
    def handle(entry):
        release.wait(PATIENCE)
        return 100 // entry.json()

    logging.disable()
    release = threading.Event()
    with only_server(STORE) as (address, restart), troupe.Node(seeds=address) as web:
        good, bad = web.append("sums", 4), web.append("sums", 0)
        with raises(troupe.Timeout, "no worker with that name has run"):
            web.result("sums", "c", good, timeout=0.1)
        with troupe.Node(seeds=address) as node:
            node.consume("sums", "c", handle, results=True, tries=2, backoff=0.01)
            eventually(lambda: state_of(web, "sums", good) == "running")
            assert [state_of(web, "sums", seq) for seq in (bad, 3)] == ["waiting", "unknown"]
            threading.Thread(target=restart, args=(release.set,)).start()
            value = web.result("sums", "c", good, timeout=PATIENCE)
            assert isinstance(value, troupe.Message) and value.json() == 25 and not value.is_request
            with raises(troupe.Failed, "ZeroDivisionError") as caught:
                web.result("sums", "c", bad, timeout=PATIENCE)
            assert caught[0].state == "dead"
        assert web.result("sums", "c", good, timeout=0).json() == 25
        with raises(troupe.Invalid):
            web.result("sums", "", 1)


@case
def a_value_is_any_body_and_a_wrong_one_fails_its_job_at_once():
    numpy = need_module("numpy")
    values = [None, "text", bytes(2**20), numpy.eye(2), Point(1, 2), bytes(2**20 + 1), object(), "\ud800"]
    logging.disable()
    with only_server(STORE) as (address, _), troupe.Node(seeds=address, types=[Point]) as node:
        node.consume("values", "c", lambda entry: values[entry.json()], results=True)
        node.append_many("values", range(len(values)))
        got = [node.result("values", "c", seq, timeout=PATIENCE) for seq in range(1, 6)]
        assert (got[0].json(), got[1].text, len(got[2].data), got[4].struct(Point).y) == (None, "text", 2**20, 2)
        assert (got[3].array() == values[3]).all()
        for seq, text in (6, "too large: it may have 1 MiB"), (7, "cannot be sent as JSON"), (8, "cannot be stored"):
            with raises(troupe.Failed, text):
                node.result("values", "c", seq, timeout=PATIENCE)
        assert [letter.failures for letter in node.dead_letters("values")] == [1, 1, 1]


@case
def results_need_the_option_and_expire():
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as node:
        node.consume("short", "c", lambda _: 1, results=2)
        node.consume("short", "plain", lambda _: object())
        assert node.result("short", "c", node.append("short", 0), timeout=PATIENCE).json() == 1
        with raises(troupe.NotFound, "results=True"):
            node.result("short", "plain", 1, timeout=PATIENCE)
        time.sleep(2)
        assert state_of(node, "short", 1) == "unknown"


@case
def a_job_that_outlasts_its_node_still_gives_its_value():
    def handle(entry):
        tries.put(entry.seq)
        release.wait(PATIENCE)
        return "late"

    tries, release = queue.Queue(), threading.Event()
    with only_server(STORE) as (address, _), second_server(address) as node:
        node.consume("late", "c", handle, results=True)
        node.append("late", 0)
        tries.get(timeout=PATIENCE)
        down_until_it_rejoins(node)
        release.set()
        assert node.result("late", "c", 1, timeout=PATIENCE).text == "late" and tries.empty()


@case
def dead_letters_are_read_resent_and_purged():
    def handle(entry):
        return "mended" if is_mended else entry.give_up(f"no {entry.text}")

    is_mended = False
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as node:
        assert node.lag("dead") == {} and node.dead_letters("dead") == []
        with raises(troupe.NotFound):
            node.resend("dead")
        with node.consume("dead", "c", handle, results=True, window=1):
            node.append_many("dead", ["tea", "jam", "ham"], ids="a b c".split(), keys=3 * ["k"])
            eventually(lambda: node.lag("dead") == {"c": 0})
            letter, = node.dead_letters("dead", start=2, count=1)
            assert (letter.seq, letter.origin_seq, letter.consumer, letter.error, letter.id, letter.key,
                    letter.text) == (2, 2, "c", "no jam", "b", "k", "jam")
            assert abs(letter.time - datetime.now(UTC)) < timedelta(minutes=5)
            node.purge_dead("dead", 1)
            node.remove_finished("dead")
            is_mended = True
            node.resend("dead", "c")
            assert node.result("dead", "c", 3, timeout=PATIENCE).text == "mended"
        assert state_of(node, "dead", 1) == "dead" and node.dead_letters("dead") == []


@case
def schedules_are_set_listed_run_and_cancelled():
    with only_server(STORE) as (address, restart), troupe.Node(seeds=address) as node:
        night = node.schedule("plans", "night", {"a": 1}, cron="30 4 * * *", zone="America/New_York")
        assert f"{night.astimezone(ZoneInfo('America/New_York')):%H:%M}" == "04:30"
        hour = node.schedule("plans", "hour", every=3600)
        day = datetime.now(UTC).replace(microsecond=0) + timedelta(days=1)
        assert node.schedule("plans", "day", at=day) == day and node.schedule("plans", "old", at=1) is None
        restart()
        assert eventually(lambda: node.schedule("plans", "hour", every=3600)) == hour
        assert node.schedule("plans", "night", {"a": 1}, cron="30 4 * * *", zone=ZoneInfo("America/New_York")) == night
        assert [(it.name, it.at, it.every, it.zone, it.next, it.last, it.data) for it in node.schedules("plans")] == [
            ("day", day, None, None, day, None, b""), ("hour", None, 3600, None, hour, None, b""),
            ("night", None, None, "America/New_York", night, None, b'{"a": 1}')]
        assert [node.cancel("plans", "day") for _ in range(2)] == [True, False]
        node.consume("plans", "c", (got := queue.Queue()).put)
        node.schedule("plans", "once", "once", delay=0, key="k")
        assert ((entry := got.get(timeout=PATIENCE)).text, entry.key) == ("once", "k")
        node.schedule("plans", "hour", "often", every=0.05)
        assert [got.get(timeout=PATIENCE).text for _ in range(3)] == 3 * ["often"]
        for text, options in {"exactly one": {}, "hour is \"24\"": {"cron": "0 24 * * *"}, "above 0": {"every": 0},
                              "zone \"Berlin\"": {"cron": "@daily", "zone": "Berlin"}, "delay must": {"delay": -1},
                              "only for a cron": {"every": 1, "zone": "UTC"},
                              "needs a time zone": {"at": datetime.now()}}.items():
            with raises(troupe.Invalid, text):
                node.schedule("plans", "wrong", **options)


@case
def a_schedule_counts_skipped_times_and_its_entry_has_a_time() -> None:
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as node:
        node.remove_finished("digests")
        first = node.schedule("digests", "digest", every=0.05)
        eventually(lambda: node.schedules("digests")[0].skipped >= 3)
        [schedule] = node.schedules("digests")
        node.cancel("digests", "digest")

        node.follow("digests", (got := queue.Queue()).put)
        followed = got.get(timeout=PATIENCE)
        node.consume("digests", "c", got.put)
        assert followed.seq == 1 and first <= schedule.last == followed.time == got.get(timeout=PATIENCE).time


@case
def a_topic_without_room_for_a_schedule_raises_no_timeout() -> None:
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as node:
        with raises(troupe.Error, "64 MiB") as caught:
            for number in range(70):
                node.schedule("large", str(number), bytes(1_000_000), every=3600, timeout=PATIENCE)
        assert not isinstance(caught[0], troupe.Timeout)


@case
async def many_tasks_wait_without_threads():
    async def double(entry):
        return 2 * entry.json() if entry.json() != 7 else entry.give_up("seven")

    with only_server(STORE) as (address, _):
        async with troupe.aio.Node(seeds=address) as node:
            seqs = await node.append_many("tasks", range(500))
            waits = asyncio.gather(*(node.result("tasks", "c", seq, timeout=PATIENCE) for seq in seqs),
                                   return_exceptions=True)
            await asyncio.sleep(0.1)
            assert threading.active_count() < 10
            node.consume("tasks", "c", double, results=True, workers=4)
            values = await waits
            assert str(values.pop(7)) == "seven"
            assert [value.json() for value in values] == [2 * number for number in range(500) if number != 7]
            assert await node.lag("tasks") == {"c": 0} and len(await node.dead_letters("tasks")) == 1
            await node.purge_dead("tasks")
            await node.resend("tasks")
            await node.remove_finished("tasks")
            due = await node.schedule("tasks", "night", 1, cron="@daily")
            assert [it.next for it in await node.schedules("tasks")] == [due] and await node.cancel("tasks", "night")


if __name__ == "__main__":
    main()
