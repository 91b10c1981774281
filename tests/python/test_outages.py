#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Guests whose only server crashes."""

import asyncio
import logging
import os
import queue
import signal
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from harness import BUILD, PATIENCE, Count, case, eventually, free_port, freeze, main, raises, script, take, troupe


class Server:
    """A C node that restarts at its address. The harness kills it with the case."""

    def __init__(self):
        self.address = f"127.0.0.1:{free_port()}"
        self.counter = f"troupe://{self.address}/user/counter"
        self.start()

    def start(self):
        self.process = subprocess.Popen([BUILD / "tests/troupe-python-peer", f"--node.bind={self.address}",
                                         "--admin.socket=none", "--log.level=error", "--store.url=own.db"])

    def crash(self):
        self.process.kill()
        self.process.wait()


def sends_of(node, server):
    """Each takes a timeout. The last two are tells, which count as lost if a crash comes before their receipt."""
    counter, cart = node.actor(server.counter), node.entity("cart", "ann")
    return [lambda t: node.publish("news", b"x", timeout=t), lambda t: node.request("count", "", timeout=t),
            lambda t: counter.ask("get", timeout=t), lambda t: cart.ask("get", timeout=t),
            lambda t: node.append("log", "", timeout=t),
            lambda t: counter.tell("add", timeout=t), lambda t: cart.tell("add", timeout=t)]


def logged(level):
    texts, handler = [], logging.Handler(level)
    handler.emit = lambda record: texts.append(record.getMessage())
    logging.getLogger("troupe").addHandler(handler)
    return texts


def is_away(node):
    """The publish cannot be lost, because this node has its only subscriber."""
    return not node._native.publish("probe", b"", None, None)


@case
def sends_wait_for_a_server_and_all_receivers_stay():
    server, entries, errors = Server(), queue.Queue(), logged(logging.ERROR)
    with troupe.Node(seeds=server.address) as node, ThreadPoolExecutor(8) as pool:
        news, count, sends = node.subscribe("news"), node.spawn("count", Count, topic="count"), sends_of(node, server)
        node.subscribe("probe", lambda _: None)
        node.consume("log", "c", entries.put)
        for send in sends[:-2]:
            send(PATIENCE)
        assert entries.get(timeout=PATIENCE).seq == 1 and node.call("bank.teller.deposit", {"cents": 1})
        assert not is_away(node)
        server.crash()
        eventually(lambda: is_away(node))
        waiting = [pool.submit(send, PATIENCE) for send in sends]  # They begin with the old server's reference.
        eventually(lambda: node.state == "joining")
        began, used = time.monotonic(), time.process_time()
        for send in sends:
            with raises(troupe.Timeout, "no server"):
                send(0.15)
        assert 1 < time.monotonic() - began < 5 and time.process_time() - used < 0.3
        with raises(troupe.NotFound):
            node.call("bank.teller.deposit", {"cents": 1})
        with raises(KeyboardInterrupt):
            threading.Timer(0.1, os.kill, [os.getpid(), signal.SIGINT]).start()
            node.publish("news", timeout=3600)
        node.subscribe("late", lambda _: "here")
        failing = node.spawn("failing", Count)
        failing.tell("boom")
        assert failing.ask("").json() == 1 and count.ask("").json() == 2
        server.start()
        assert [future.result() for future in waiting][1].json() == 3 and take(news, 2)
        assert node.actor(server.counter).ask("get").text == node.entity("cart", "ann").ask("get").text == "1"
        eventually(lambda: entries.get(timeout=PATIENCE).seq == 2)
        assert node.call("bank.teller.deposit", {"cents": 2}) == {"cents": 2}
        with troupe.Node(seeds=server.address) as other:
            assert other.request("late").text == "here" and other.request("count", "").json() == 4
    assert errors == ["the handler of failing has raised"], errors


@case
async def tasks_wait_too_with_the_option_from_the_environment():
    import troupe.aio
    os.environ["TROUPE_NODE_RECONNECT"] = "true"
    server = Server()
    async with troupe.aio.Node(seeds=server.address) as node:
        news, sends = await node.subscribe("news"), sends_of(node, server)
        await node.spawn("count", Count, topic="count")
        await node.subscribe("probe", lambda _: None)
        for send in sends[:-2]:
            await send(PATIENCE)
        server.crash()
        await asyncio.to_thread(eventually, lambda: is_away(node))
        waiting = asyncio.gather(*(send(PATIENCE) for send in sends))
        await asyncio.to_thread(eventually, lambda: node.state == "joining")
        for send in sends:
            with raises(troupe.Timeout):
                await send(0.1)
        server.start()
        assert (await waiting)[1].json() == 2 and await news.receive(PATIENCE) and await news.receive(PATIENCE)
        assert (await node.actor(server.counter).ask("get")).text == "1"


@case
def a_job_that_ends_in_an_outage_is_acknowledged_afterwards():
    server, entries, may_end = Server(), queue.Queue(), threading.Event()
    with troupe.Node(seeds=server.address) as node:
        node.consume("jobs", "c", lambda entry: (entries.put(entry.seq), may_end.wait()), timeout=3600, window=1)
        assert node.append("jobs", "") == entries.get(timeout=PATIENCE)
        server.process.terminate()
        server.process.wait()
        eventually(lambda: node.state == "joining")
        may_end.set()
        time.sleep(1)  # Longer than one run of an idle consumer.
        server.start()
        assert node.append("jobs", "", timeout=PATIENCE) == entries.get(timeout=PATIENCE) == 2


@case
def a_handler_hears_of_the_outage_so_its_loss_fails_no_close():
    server, outages = Server(), queue.Queue()
    told, untold = (troupe.Node(seeds=server.address) for _ in range(2))
    told.on_outage(outages.put)
    for node in told, untold:
        assert node.actor(server.counter).ask("get") and node.is_ready
    freeze(server.process.pid)
    for node in told, untold:
        node.actor(server.counter).tell("add")
    server.crash()
    assert outages.get(timeout=PATIENCE) == troupe.Outage(True, False, seconds=0, lost=0, lost_total=0)
    eventually(lambda: not told.is_ready and not untold.is_ready)
    server.start()
    back = outages.get(timeout=PATIENCE)
    assert not back.is_away and back.has_rejoined and back.lost == back.lost_total == 1, back
    assert 0 < back.seconds < PATIENCE, back
    eventually(lambda: told.is_ready and untold.is_ready)
    told.close()
    assert not told.is_ready
    with raises(troupe.Timeout):
        untold.close()


@case
async def a_task_hears_of_the_outage():
    import troupe.aio
    server, outages = Server(), asyncio.Queue()
    async with troupe.aio.Node(seeds=server.address) as node, troupe.aio.Node() as local:
        await node.on_outage(outages.put)
        await local.on_outage(outages.put)
        with raises(TypeError):
            await node.on_outage(None)
        server.crash()
        assert (await outages.get()).is_away
        server.start()
        assert not (await outages.get()).is_away and outages.empty()


@case
def a_guest_keeps_its_running_job_through_a_crash():
    server, entries, may_end = Server(), queue.Queue(), threading.Event()
    with troupe.Node(seeds=server.address) as node:
        for _ in range(2):
            node.consume("jobs", "c", lambda entry: (entries.put(entry.seq), may_end.wait()), timeout=3600, window=1)
        assert node.append("jobs", "") == entries.get(timeout=PATIENCE)
        time.sleep(0.2)  # The next commit then has the lease.
        node.append("jobs", "")
        server.crash()
        server.start()
        try:
            with raises(queue.Empty):
                entries.get(timeout=16)  # The topic gives a guest 10 s to return.
        finally:
            may_end.set()
        assert entries.get(timeout=PATIENCE) == 2


@case
def a_job_that_ends_just_before_a_rejoin_runs_once():
    server, entries, may_end = Server(), queue.Queue(), threading.Event()
    with troupe.Node(seeds=server.address) as node:
        node.consume("jobs", "c", lambda entry: (entries.put(entry.seq), may_end.wait()), timeout=3600, window=1)
        assert node.append("jobs", "") == entries.get(timeout=PATIENCE)
        node.append("jobs", "")
        server.crash()
        may_end.set()
        time.sleep(0.5)
        server.start()
        assert entries.get(timeout=PATIENCE) == 2


@case
def an_idle_worker_closes_without_an_error_after_a_crash():
    server = Server()
    workers = [script(f"""
        with troupe.Node(seeds={server.address!r}) as node:
            node.consume("orders", "shipping", print)
            node.subscribe("prices", print, queue="q")
            print(node.append("other", ""))
            node.run()""", waits=True) for _ in range(4)]
    node = troupe.Node(seeds=server.address)
    server.crash()
    time.sleep(0.5)  # Each consumer sends to the dead server.
    for worker in workers[:2]:
        worker.terminate()
    eventually(lambda: node.state == "joining")
    for worker in workers[2:]:
        worker.terminate()
    codes = [worker.wait(PATIENCE) for worker in workers]
    assert codes == [0] * 4, codes
    with ThreadPoolExecutor() as pool:
        waiting = [pool.submit(send, 3600) for send in sends_of(node, server)]
        node.close()
        assert all(isinstance(future.exception(PATIENCE), troupe.Stopped) for future in waiting), waiting


@case
def a_close_reports_a_publish_that_was_lost_in_an_outage():
    address = f"127.0.0.1:{free_port()}"
    server = script(f"node = troupe.Node(bind={address!r}); print(node.subscribe('t', print)); node.run()", waits=True)
    node = troupe.Node(seeds=address)
    freeze(server.pid)
    node.publish("t", "lost")
    server.kill()
    eventually(lambda: node.state == "joining")
    with raises(troupe.Timeout, "may be lost"):
        node.close()


@case
async def before_the_first_join_a_publish_is_refused():
    import troupe.aio
    node = troupe.aio.Node(seeds=f"127.0.0.1:{free_port()}")
    with raises(troupe.Stopped):
        await node.publish("t", b"")
    await node.close()


@case
async def appends_with_ids_go_on_through_a_restart_and_a_crash():
    import troupe.aio

    async def produce(topic, append):
        seqs = []
        while not is_over:
            seqs.append(await append(topic, "", id=str(len(seqs)), timeout=PATIENCE))
            await asyncio.sleep(0.01)
        seqs.append(await append(topic, "", id="last", timeout=PATIENCE))
        assert seqs == list(range(1, len(seqs) + 1))

    server = Server()
    blocking = troupe.Node(seeds=server.address)
    async with troupe.aio.Node(seeds=server.address) as node:
        appends = [node.append, partial(asyncio.to_thread, blocking.append)]
        for end in signal.SIGTERM, signal.SIGKILL:
            is_over = False
            producers = asyncio.gather(*(produce(f"{end}-{i}", append) for i, append in enumerate(appends)))
            await asyncio.sleep(0.3)
            server.process.send_signal(end)
            await asyncio.to_thread(server.process.wait)
            server.start()
            is_over = True
            await producers
    blocking.close()


@case
def a_handlers_append_goes_on_through_a_restart():
    def store(message):
        has_ended.wait()
        seqs.put(node.append("log", "", id=message.text))

    server, seqs, has_ended = Server(), queue.Queue(), threading.Event()
    with troupe.Node(seeds=server.address) as node:
        node.subscribe("orders", store)
        for number in range(5):
            node.publish("orders", number)
        server.process.terminate()
        server.process.wait()
        has_ended.set()
        server.start()
        assert [seqs.get(timeout=20) for _ in range(5)] == [1, 2, 3, 4, 5]


@case
def an_append_waits_until_its_timeout_or_a_close():
    server = Server()
    node = troupe.Node(seeds=server.address)
    server.process.terminate()
    eventually(lambda: node.state == "joining")
    with ThreadPoolExecutor() as pool:
        waiting, began = pool.submit(node.append, "log", "", id="a", timeout=3600), time.monotonic()
        for id in "", "b":
            with raises(troupe.Timeout):
                node.append("log", "", id=id, timeout=0.25)
        waited = time.monotonic() - began
        node.close()
        assert isinstance(waiting.exception(PATIENCE), troupe.Stopped) and 0.4 < waited < 5


main()
