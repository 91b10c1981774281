# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Durable topics as a job queue: retries, dead letters, keys and delays."""

import asyncio
import contextlib
import json
import logging
import math
import queue
import subprocess
import threading
import time
from typing import Any
from unittest.mock import patch

from harness import BUILD, PATIENCE, case, eventually, main, only_server, raises, troupe

STORE = "--store.url=queue.db", "--admin.socket=queue.sock"
DURABLE = BUILD / "troupe", "durable", "--socket", "queue.sock"


def durable(*words: str) -> str:
    return subprocess.run([*DURABLE, *words], capture_output=True, text=True, check=True).stdout


def consumer_of(topic: str) -> dict:
    return json.loads(durable(topic, "--json"))["consumers"][0]


def warnings() -> queue.Queue:
    records = queue.Queue()
    handler = logging.Handler(logging.WARNING)
    handler.emit = lambda record: records.put(record.getMessage())
    logging.getLogger("troupe").addHandler(handler)
    return records


@case
def a_consumer_takes_its_schedule_and_its_start():
    got = queue.Queue()
    with only_server(*STORE) as (address, _), troupe.Node(seeds=address) as node:
        for topic in "second", "end":
            for _ in range(2):
                node.append(topic, "")
        node.consume("second", "c", lambda entry: got.put(entry.seq), start=2, backoff=0.25, tries=math.inf)
        assert got.get(timeout=PATIENCE) == 2
        assert (consumer_of("second")["backoff_ms"], consumer_of("second")["tries_max"]) == (250, 0)
        node.consume("end", "c", lambda entry: got.put(entry.seq), start="end", tries=254)
        eventually(lambda: json.loads(durable("end", "--json"))["consumers"])
        node.append("end", "")
        assert got.get(timeout=PATIENCE) == 3
        for wrong in {"tries": 255}, {"backoff": -1}, {"backoff": math.inf}, {"start": -1}:
            with raises(troupe.Invalid, *wrong):
                node.consume("t", "c", print, **wrong)
        for wrong in {"tries": 1.5}, {"backoff": "1"}, {"start": "first"}:
            with raises(TypeError, *wrong):
                node.consume("t", "c", print, **wrong)


@case
def a_handler_chooses_the_delay_of_its_retry():
    times = queue.Queue()

    def handle(entry):
        times.put(time.monotonic())
        if entry.failures == 0:
            raise troupe.Retry(0.5)

    with only_server(*STORE) as (address, _), troupe.Node(seeds=address) as node:
        node.append("jobs", "")
        node.consume("jobs", "c", handle, backoff=3600)
        first, second = (times.get(timeout=PATIENCE) for _ in range(2))
        assert second - first >= 0.49
    for wrong in -1, 50 * 86400, math.nan:
        with raises(troupe.Invalid, "delay"):
            troupe.Retry(wrong)


@case
async def a_dead_letter_has_the_handlers_error():
    async def handle(entry):
        tries.append(entry.text)
        if entry.text == "hopeless":
            return entry.give_up("no such order")
        if entry.text == "both":
            entry.give_up()
        if entry.text == "busy":
            raise troupe.aio.Retry(0, "the bank is busy")
        raise KeyError("\xe4" * 200 if entry.text == "long" else "price")

    tries = []
    with only_server(*STORE) as (address, _):
        async with troupe.aio.Node(seeds=address) as node:
            for text in "hopeless", "both", "busy", "long":
                await node.append("jobs", text)
            node.consume("jobs", "c", handle, tries=2, backoff=0.01, window=1)
            await asyncio.to_thread(eventually, lambda: durable("jobs", "dead").count("\n") == 4)
        assert tries == ["hopeless", "both", "busy", "busy", "long", "long"]
        assert [json.loads(line)["last_error"] for line in durable("jobs", "dead", "--json").splitlines()] == [
            "no such order", "KeyError: 'price'", "the bank is busy", "KeyError: '" + "\xe4" * 122]
        assert durable("jobs", "dead").splitlines()[0] == (
            '1 consumer=c origin_seq=1 failures=1 error="no such order": hopeless')


@case
async def progress_keeps_a_long_job_with_its_worker():
    async def handle(entry):
        entries.append(entry)
        for _ in range(50):
            await asyncio.sleep(0.1)
            entry.progress()

    entries = []
    with only_server(*STORE) as (address, _):
        async with troupe.aio.Node(seeds=address) as node:
            await node.append("jobs", "")
            for _ in range(2):
                node.consume("jobs", "c", handle, timeout=2)
            await asyncio.to_thread(eventually, lambda: entries and consumer_of("jobs")["lag"] == 0)
        assert len(entries) == 1
        entries[0].progress()


@case
def an_entry_counts_the_missed_ones_before_it():
    got = queue.Queue()
    with only_server(*STORE) as (address, _), troupe.Node(seeds=address) as node:
        node.append("jobs", "")
        with node.consume("jobs", "c", lambda entry: got.put((entry.seq, entry.missed))):
            assert got.get(timeout=PATIENCE) == (1, 0)
        eventually(lambda: consumer_of("jobs")["lag"] == 0)
        for _ in range(3):
            node.append("jobs", "")
        durable("jobs", "purge", "--seq", "3", "--yes")
        node.consume("jobs", "c", lambda entry: got.put((entry.seq, entry.missed)))
        assert got.get(timeout=PATIENCE) == (4, 2)


@case
def a_close_without_an_acknowledgement_is_logged():
    def close_while_away():
        eventually(lambda: node.state == "joining")
        may_end.set()
        with raises(troupe.Timeout, "lost"):
            node.close()

    begun, may_end, records = threading.Event(), threading.Event(), warnings()
    with only_server("--store.url=only.db") as (address, restart):
        node = troupe.Node(seeds=address)
        node.append("jobs", "")
        node.consume("jobs", "c", lambda _: (begun.set(), may_end.wait()))
        assert begun.wait(PATIENCE)
        restart(close_while_away)
    while "consumer.unacknowledged" not in records.get(timeout=PATIENCE):
        pass


@case
def the_entries_of_a_key_run_in_turn_beside_other_keys():
    got, may_end = queue.Queue(), threading.Event()
    with only_server(*STORE) as (address, _), troupe.Node(seeds=address) as node:
        for key, text in ("a", "first"), ("a", "second"), ("b", "other"):
            node.append("jobs", text, key=key, headers={"zone": "utc"})
        for _ in range(3):
            node.consume("jobs", "c", lambda e: (got.put((e.key, e.text)), e.text == "first" and may_end.wait()))
        assert sorted(got.get(timeout=PATIENCE) for _ in range(2)) == [("a", "first"), ("b", "other")]
        assert consumer_of("jobs")["blocked"] == 1 and got.empty()
        may_end.set()
        assert got.get(timeout=PATIENCE) == ("a", "second")
        with raises(troupe.Invalid, "key must have at most 255 bytes"):
            node.append("jobs", "", key="k" * 256)


@case
async def a_delayed_entry_has_no_number_and_never_comes_early():
    got = asyncio.Queue()
    with only_server(*STORE) as (address, _):
        async with troupe.aio.Node(seeds=address) as node:
            began = time.monotonic()
            assert await node.append("jobs", "next week", delay=7 * 86400) is None
            assert await node.append("jobs", "soon", delay=0.5, key="k") is None
            node.consume("jobs", "c", got.put)
            entry = await asyncio.wait_for(got.get(), PATIENCE)
            assert (entry.seq, entry.text, entry.key) == (1, "soon", "k") and time.monotonic() - began >= 0.5
            assert await node.append("jobs", "now", delay=0) == 2
            assert json.loads(durable("jobs", "--json"))["delayed"] == 1
            assert await node.append("jobs", "overdue", delay=-0.01) == 3
            for wrong in math.nan, 367 * 86400:
                with raises(troupe.Invalid, "delay must be from 0 to 31622400 seconds"):
                    await node.append("jobs", "", delay=wrong)


async def resolved(result: Any) -> Any:
    return await result if asyncio.iscoroutine(result) else result


@case
async def an_append_tells_a_duplicate_from_another_entry_with_its_id() -> None:
    with only_server(*STORE) as (address, _), troupe.Node(seeds=address) as blocking:
        async with troupe.aio.Node(seeds=address) as in_loop:
            for topic, node in ("blocking", blocking), ("in_loop", in_loop):
                for id, delay, seq in ("now", None, 1), ("later", 3600, None):
                    assert await resolved(node.append(topic, "tea", id=id, delay=delay, duplicate_ok=False)) == seq
                    assert await resolved(node.append(topic, "tea", id=id, delay=delay)) == seq
                    with raises(troupe.Duplicate, id) as caught:
                        await resolved(node.append(topic, "tea", id=id, delay=delay, duplicate_ok=False))
                    assert caught[0].seq == seq
                    with raises(troupe.IdInUse, f"a different entry of {topic} has had the id '{id}' in the last hour"):
                        await resolved(node.append(topic, "gin", id=id, delay=delay))
                assert await resolved(node.append(topic, "gin")) == 2


@case
async def an_append_that_times_out_says_that_it_may_be_stored() -> None:
    with troupe.Node() as blocking:
        async with troupe.aio.Node() as in_loop:
            for node in blocking, in_loop:
                with raises(troupe.Timeout, "store.url; the entry may still be stored"):
                    await resolved(node.append("jobs", "", timeout=0.1))
                # Python's own timeout comes only if the library's is late.
                with patch("troupe._blocking.GRACE", -0.9), patch("troupe.aio.GRACE", -0.9):
                    with patch.object(node, "_check_offered"):
                        with raises(troupe.Timeout, "within 1 s; the entry may still be stored"):
                            await resolved(node.append("jobs", "", timeout=1))
                with contextlib.suppress(troupe.Timeout):  # The entries are still queued.
                    await resolved(node.close(0))


@case
async def the_log_of_a_failure_names_the_job() -> None:
    async def cancelled(_: troupe.Entry) -> None:
        raise asyncio.CancelledError

    records = warnings()
    with only_server(*STORE) as (address, _):
        async with troupe.aio.Node(seeds=address) as node:
            await node.append("jobs", "", id="bill-7", key="order-7")
            for name, handler in ("raises", lambda _: 1 / 0), ("cancelled", cancelled):
                node.consume("jobs", name, handler, tries=2, backoff=0.01)
                for number in 1, 2:
                    assert await asyncio.to_thread(records.get, timeout=PATIENCE) == (
                        f"the consumer {name} of jobs has raised: seq=1 id='bill-7' key='order-7' try={number}")


@case
def an_idle_worker_sleeps_until_it_is_closed() -> None:
    def is_running() -> bool:
        return any(thread.name == "troupe jobs" for thread in threading.enumerate())

    with only_server(*STORE) as (address, _), troupe.Node(seeds=address) as node:
        with patch.object(troupe.Consumer, "_is_over", autospec=True, side_effect=troupe.Consumer._is_over) as looks:
            worker = node.consume("jobs", "c", print)
            eventually(lambda: looks.call_count)
            time.sleep(3)
            assert looks.call_count <= 2 and consumer_of("jobs")["waiting"] == 1
        began = time.monotonic()
        worker.close()
        eventually(lambda: not is_running())
        assert time.monotonic() - began < 1
        node.append("jobs", "")
        worker = node.consume("jobs", "c", lambda _: (time.sleep(0.1), worker.close()))
        eventually(lambda: not is_running() and consumer_of("jobs")["lag"] == 0)


if __name__ == "__main__":
    main()
