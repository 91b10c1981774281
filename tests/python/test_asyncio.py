# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""troupe.aio: the same calls, cancellation and fairness."""

import asyncio
import itertools
import logging.handlers
import resource
import time
import unittest.mock

from harness import COUNTER, PATIENCE, SEED, Count, case, descriptors, main, raises, script, troupe


class AsyncCount(Count):
    async def receive(self, message):
        if message.text == "cancelled":
            raise asyncio.CancelledError
        return super().receive(message)


@case
async def each_call_works_in_a_loop():
    async with troupe.aio.Node(seeds=SEED) as node:
        actor, entity = await node.spawn("n", AsyncCount, topic="count"), node.entity("cart", "ann")
        await actor.tell()
        assert [(await actor.ask()).json(), (await node.request("count")).json()] == [2, 3]
        for word in "boom", "cancelled":
            with raises(troupe.Failed):
                await actor.ask(word)
            assert (await actor.ask()).json() == 1
        await entity.tell("add")
        assert (await entity.ask("get")).json() == 1
        replies = await asyncio.gather(*(node.call("bank.teller.deposit", {"cents": 1}) for _ in range(500)))
        assert sorted(reply["cents"] for reply in replies) == list(range(1, 501))
        assert await node.append("d", "tea") == 1
        entries = asyncio.Queue()
        await node.consume("d", "c", entries.put)
        assert (await entries.get()).text == "tea"
        subscription = await node.subscribe("t")
        with raises(troupe.Timeout):
            await subscription.receive(0.01)
        await node.publish("t", [1], headers={"a": "b"})
        assert (await subscription.receive(PATIENCE)).headers == {"a": "b"}
        waiting = [asyncio.create_task(call) for call in (subscription.receive(), entity.ask("silent"))]
        await asyncio.sleep(0)
    for call in *waiting, node.publish("t"), actor.ask(), entity.ask():
        with raises(troupe.Stopped):
            await call


@case
async def a_cancellation_loses_nothing():
    async with troupe.aio.Node(seeds=SEED) as node:
        subscription, got, cancelled = await node.subscribe("c"), [], 0
        script("node = troupe.Node(seeds=SEED)\nfor i in range(2000): node.publish('c', i); time.sleep(0.001)")
        delays = itertools.cycle([0, 0.0001, 0.001])
        while 1999 not in got[-1:]:
            try:
                async with asyncio.timeout(next(delays)):
                    got.append((await subscription.receive()).json())
            except TimeoutError:
                cancelled += bool(got)
        assert got == list(range(2000)) and cancelled > 0
        tasks = [asyncio.create_task(node.actor(COUNTER).ask(i, timeout=PATIENCE)) for i in range(4000)]
        await tasks[1]
        for task in tasks[::2]:
            task.cancel()
        assert [m.json() for m in await asyncio.gather(*tasks[1::2])] == list(range(1, 4000, 2))


@case
async def a_flood_leaves_time_for_other_tasks():
    async def flood():
        for _ in range(200000):
            await node.publish("c", b"x")

    async with troupe.aio.Node() as node:
        await node.subscribe("c", lambda message: None)
        task = asyncio.create_task(flood())
        while not task.done():
            began = time.thread_time()
            await asyncio.sleep(0)
            assert time.thread_time() - began < 0.1
        await task
        await node.close(PATIENCE)


@case
async def an_actor_costs_two_descriptors():
    resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
    async with troupe.aio.Node() as node:
        before = descriptors()
        actors = [await node.spawn(f"a{i}", AsyncCount) for i in range(1000)]
        assert {m.json() for m in await asyncio.gather(*(actor.ask() for actor in actors))} == {1}
        assert descriptors() - before <= 2010
        resource.setrlimit(resource.RLIMIT_NOFILE, (100, 4096))
        with raises(troupe.Error, "descriptor"):
            await node.subscribe("one too many")


@case
async def a_close_lets_other_tasks_read_to_the_end():
    async def read(subscription):
        return [await asyncio.sleep(0.01, message.json()) async for message in subscription]

    async with troupe.aio.Node() as node:
        reader = asyncio.create_task(read(await node.subscribe("t")))
        await asyncio.sleep(0)
        for i in range(20):
            await node.publish("t", i)
    assert await reader == list(range(20))


@case
async def a_close_waits_for_a_readers_job_and_an_actors_close():
    class Slow(Count):
        async def close(self):
            done.append(await asyncio.sleep(2, "close"))

    async def read(subscription):
        async for _ in subscription:
            await asyncio.sleep(2)
            await node.publish("done")
            done.append("job")
            break
        await asyncio.sleep(PATIENCE)

    done = []
    async with troupe.aio.Node() as node:
        await node.spawn("slow", Slow)
        reader = asyncio.create_task(read(await node.subscribe("t")))
        await asyncio.sleep(0)
        await node.publish("t")
    assert done == ["job", "close"] and reader.cancel()


@case
async def an_actor_restarts_although_its_close_awaits_a_cancelled_task():
    class Ticking(Count):
        async def close(self):
            ticker = asyncio.create_task(asyncio.sleep(PATIENCE))
            ticker.cancel()
            await ticker

    async with troupe.aio.Node() as node:
        actor = await node.spawn("n", Ticking)
        with raises(troupe.Failed):
            await actor.ask("boom")
        assert (await actor.ask()).json() == 1


@case
async def a_cancelled_handler_is_logged_and_gets_the_next_message():
    class Job:
        async def receive(self, message):
            if message.json() % 2:
                running.put_nowait(asyncio.current_task())
                await asyncio.Event().wait()
            return message.json()

    async def revoke():
        (task := await asyncio.wait_for(running.get(), 10)).cancel()
        with raises(asyncio.CancelledError):
            await task

    running, records = asyncio.Queue(), logging.handlers.BufferingHandler(100)
    records.setLevel(logging.ERROR)
    logging.getLogger("troupe").addHandler(records)
    for rejoin in False, True:
        async with troupe.aio.Node({"node.rejoin": rejoin}, seeds=SEED) as node:
            await node.subscribe("handler", Job().receive, queue="q")
            await node.spawn("actor", Job, topic="actor")
            for topic in "handler", "actor":
                asks = asyncio.gather(*(node.request(topic, number) for number in range(7)), return_exceptions=True)
                for _ in range(3):
                    await revoke()
                answers = await asks
                assert sum(answer.json() for answer in answers[::2]) == 12
                assert all(isinstance(answer, troupe.Failed) for answer in answers[1::2])
            await node.append("jobs", 1)
            with node.consume("jobs", "c", Job().receive):
                task = await running.get()
            task.cancel()
    assert [record.exc_info[0] for record in records.buffer] == [asyncio.CancelledError] * 14


@case
def a_shutdown_ends_running_and_idle_handlers():
    for in_job, in_main, code in (("pass", "pass", 0), ("raise SystemExit(7)", "await forever()", 7),
                                  ("os.kill(os.getpid(), 2)", "await forever()", -2),
                                  ("pass", "for t in others: t.cancel(); await asyncio.wait([t])", 0),
                                  ("pass", "[t.cancel() for t in others]; await node.close()", 0)):
        process = script(f"""
            async def forever():
                await asyncio.Event().wait()
            async def main():
                async def job(_):
                    has_begun.set()
                    {in_job}
                    await forever()
                node, has_begun = troupe.aio.Node({{"node.stop_timeout_ms": 600000}}), asyncio.Event()
                await node.subscribe("idle", job)
                await node.subscribe("busy", job)
                ask = asyncio.create_task(node.request("busy"))
                await has_begun.wait()
                others = asyncio.all_tasks() - {{asyncio.current_task()}}
                {in_main}
            asyncio.run(main())""")
        assert process.wait(PATIENCE) == code, (in_job, in_main)


@case
async def a_receive_with_a_timeout_sets_a_timer_only_while_it_waits():
    loop, timers = asyncio.get_running_loop(), []
    async with troupe.aio.Node() as node:
        messages = await node.subscribe("t")
        for timeout in 0, 0.01:
            with raises(troupe.Timeout, f"no message on t within {timeout} s"):
                await messages.receive(timeout)

        call_at = loop.call_at
        loop.call_at = lambda *args, **keywords: timers.append(call_at(*args, **keywords)) or timers[-1]
        waiting = asyncio.create_task(messages.receive(PATIENCE))
        while not timers:
            await asyncio.sleep(0)
        await node.publish("t", "first")
        assert (await waiting).text == "first" and all(timer.cancelled() for timer in timers)

        with raises(troupe.Timeout):
            await messages.receive(0)
        await node.publish("t", "second")
        await messages._poll(messages._inbox).wait()
        timers.clear()
        assert (await messages.receive(PATIENCE)).text == "second" and not timers


@case
async def a_subscribe_starts_no_thread():
    with troupe.Node(seeds=SEED) as blocking:
        async with troupe.aio.Node(seeds=SEED) as node:
            with unittest.mock.patch("threading.Thread.start", side_effect=AssertionError("a thread starts")):
                subscriptions = await asyncio.gather(*(node.subscribe(f"t.{i}") for i in range(100)))
                pattern = blocking.subscribe("t.*")
                with raises(troupe.Invalid, "a.>.b"):
                    await node.subscribe("a.>.b")

            blocking.publish("t.99", "tea")
            assert (await subscriptions[99].receive(PATIENCE)).text == pattern.receive(PATIENCE).text == "tea"


if __name__ == "__main__":
    main()
