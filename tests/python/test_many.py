# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Many entries in one append, and many workers in one consume."""

import asyncio
import collections
import contextvars
import logging
import queue
import threading

from harness import PATIENCE, case, eventually, main, only_server, raises, troupe

STORE = "--store.url=many.db"


def error_of(call):
    try:
        call()
    except troupe.Error as error:
        return error
    raise AssertionError("nothing was raised")


@case
def many_entries_are_stored_in_order_and_once():
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as node:
        ids, got = [f"id{number}" for number in range(5000)], queue.Queue()
        for _ in range(2):
            seqs = node.append_many("order", range(5000), ids=ids, keys=ids, headers={"zone": "utc"})
            assert seqs == list(range(1, 5001))
        with node.consume("order", "c", got.put):
            entries = [got.get(timeout=PATIENCE) for _ in ids]
        assert [(e.json(), e.id, e.key, e.headers["zone"]) for e in entries] == [
            (number, id, id, "utc") for number, id in enumerate(ids)]
        assert node.append_many("order", []) == [] and node.append_many("order", "ab".split(), delay=60) == [None]
        assert len(node.append_many("large", [bytes(2**20)] * 70)) == 70  # More than a producer holds.


@case
def an_error_says_which_entries_are_stored():
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as node:
        for wrong in "text", b"bytes", {"a": 1}, 7:
            with raises(TypeError):
                node.append_many("errors", wrong)
        with raises(troupe.Invalid):
            node.append_many("errors", [1, 2], ids=["a"])
        with raises(TypeError):
            node.append_many("errors", [1, object()])
        assert node.append("errors", 0, id="b") == 1
        error = error_of(lambda: node.append_many("errors", [1, 2, 3], ids=["a", "b", "c"]))
        assert isinstance(error, troupe.IdInUse) and "at [1], and the others are stored" in str(error)
        error = error_of(lambda: node.append_many("errors", [4, 5, bytes(2**20 + 1), 6]))
        assert str(error).endswith("; the first 2 of 4 entries are stored") and node.append("errors", 7) == 6
    with only_server() as (address, _), troupe.Node(seeds=address) as node:
        error = error_of(lambda: node.append_many("errors", [8, 9], timeout=0.2))
        assert isinstance(error, troupe.Timeout) and "no member has a working store" in str(error)
        assert str(error).endswith("the first 0 of 2 entries are stored, and the next 2 may still be stored")


@case
def workers_run_their_jobs_at_once_and_close_together():
    with only_server(STORE) as (address, _), troupe.Node(seeds=address) as node:
        for wrong in 0, 1025:
            with raises(troupe.Invalid):
                node.consume("threads", "c", print, workers=wrong)
        barrier = threading.Barrier(9, timeout=PATIENCE)
        with node.consume("threads", "c", lambda _: barrier.wait(), workers=8):
            node.append_many("threads", range(8))
            barrier.wait()
        eventually(lambda: all(thread.name != "troupe threads" for thread in threading.enumerate()))


@case
async def tasks_run_their_jobs_at_once():
    with only_server(STORE) as (address, _):
        async with troupe.aio.Node(seeds=address) as node:
            barrier = asyncio.Barrier(65)
            node.consume("tasks", "c", lambda _: barrier.wait(), workers=64)
            assert await node.append_many("tasks", range(64)) == list(range(1, 65))
            await asyncio.wait_for(barrier.wait(), PATIENCE)


@case
async def each_entry_of_a_batch_gets_its_own_verdict_and_context():
    async def handle(entry):
        inherited.add(tenant.get(None))
        tenant.set(entry.seq)
        tries[entry.json()].append(entry.failures)
        if entry.json() == 3:
            entry.give_up()
        elif entry.json() == 5 and not entry.failures:
            raise ValueError
        elif entry.json() == 7 and not entry.failures:
            raise troupe.Retry(0.01)
        elif entry.json() == 9 and len(tries[9]) == 1:
            asyncio.current_task().cancel()
            await asyncio.sleep(PATIENCE)
        elif entry.json() == 11:
            asyncio.current_task().cancel()  # Too late for this job, and not meant for the next.
        elif entry.json() == 12:
            await asyncio.sleep(0)

    tenant, inherited, tries = contextvars.ContextVar("tenant"), set(), collections.defaultdict(list)
    logging.disable()
    with only_server(STORE) as (address, _):
        async with troupe.aio.Node(seeds=address) as node:
            await node.append_many("verdicts", range(200))
            node.consume("verdicts", "c", handle, batch=100, backoff=0.01)
            await asyncio.to_thread(eventually, lambda: sum(map(len, list(tries.values()))) >= 203)
            await asyncio.to_thread(eventually, lambda: node._read_lag("verdicts", PATIENCE) == {"c": 0})
    logging.disable(logging.NOTSET)
    assert {number: seen for number, seen in tries.items() if seen != [0]} == {5: [0, 1], 7: [0, 1], 9: [0, 1]}
    assert len(tries) == 200 and inherited == {None}


if __name__ == "__main__":
    main()
