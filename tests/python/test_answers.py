# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Requests that a program answers later, or never."""

import logging.handlers
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness import (PATIENCE, case, down_until_it_rejoins, eventually, join, main, only_server, raises, script,
                     second_server, troupe)

# Each program takes ten requests, and keeps them. It answers only after its node has begun to leave.
WORKER = """
    options, kept = {"node.stop_timeout_ms": 600000, "node.reconnect": %r, "admin.socket": "admin"}, []
    def work(message):
        while node.state == "up":
            time.sleep(0.02)
        time.sleep(0.3)
        message.reply(2 * message.json()) if message.json() else message.refuse("zero")
    def defer(message):
        kept.append(message)
        threading.Thread(target=work, args=[message], daemon=True).start()
    def start(handler):
        global node
        node = troupe.Node(options, seeds=SEED)
        print(subscription := node.subscribe("double", handler, queue="q"))
        while handler and len(kept) < 10:
            time.sleep(0.02)
        return subscription
    async def aio_work(message):
        while node.state == "up":
            await asyncio.sleep(0.02)
        await asyncio.sleep(0.3)
        await message.reply(2 * message.json()) if message.json() else message.refuse("zero")
    async def main():
        global node
        async with troupe.aio.Node(options, seeds=SEED) as node:
            print(await node.subscribe("double", lambda m: kept.append(asyncio.create_task(aio_work(m))), queue="q"))
            while len(kept) < 10:
                await asyncio.sleep(0.02)
    """


def check_answers(program, meanwhile=lambda _: None):
    with join() as node, ThreadPoolExecutor(10) as pool:
        for reconnect in False, True:
            worker = script(WORKER % reconnect + program, waits=True)
            zero, *others = [pool.submit(node.request, "double", number) for number in range(10)]
            meanwhile(worker)
            assert sum(future.result().json() for future in others) == 90
            assert isinstance(zero.exception(), troupe.Failed) and worker.wait(PATIENCE) == 0


@case
def a_close_waits_for_the_answers_of_tasks():
    check_answers("asyncio.run(main())")


@case
def a_close_waits_for_the_answers_that_a_loop_has_deferred():
    check_answers("jobs = start(None); [defer(jobs.receive()) for _ in range(10)]; node.close()")


@case
def the_exit_waits_for_the_answers_of_threads():
    check_answers("start(defer)")


@case
def the_command_leave_waits_for_answers():
    def leave(worker):
        worker.stdout.readline()
        subprocess.run(["troupe", "leave", "--socket", "admin"], capture_output=True)

    check_answers("start(defer); print(); node.run()", leave)


@case
def a_node_without_links_waits_too():
    with ThreadPoolExecutor() as pool:
        with troupe.Node() as node:
            jobs = node.subscribe("slow")
            answer = pool.submit(node.request, "slow")
            threading.Timer(2, jobs.receive(PATIENCE).reply, [7]).start()
        assert answer.result().json() == 7


def ask_in_vain(node, handler):
    has_run = threading.Event()
    node.subscribe("silent", lambda message: handler(message) or has_run.set())
    with raises(troupe.Timeout):
        node.request("silent", timeout=0.2)
    assert has_run.wait(PATIENCE)


@case
def a_request_that_is_never_answered_is_logged_and_fails_no_close():
    kept, records = [], logging.handlers.BufferingHandler(100)
    logging.getLogger("troupe").addHandler(records)
    with ThreadPoolExecutor() as askers:
        for count, timeout in enumerate([0.9, 2], 1):
            (node := troupe.Node()).subscribe("silent", kept.append)
            askers.submit(node.request, "silent", timeout=4 * PATIENCE)
            eventually(lambda: len(kept) == count)
            node.close(timeout)
        with troupe.Node() as node:
            node.subscribe("silent", lambda message: kept.append(message) or node.close(2))
            askers.submit(node.request, "silent", timeout=4 * PATIENCE)
            node.run()
    logged = [record.getMessage() for record in records.buffer if "unanswered" in record.getMessage()]
    assert logged == ["node.unanswered requests=1"] * 3, logged


@case
def a_kept_request_whose_asker_has_given_up_delays_no_close():
    kept = []
    ask_in_vain(node := troupe.Node(), kept.append)
    began = time.monotonic()
    node.close(2 * PATIENCE)
    assert len(kept) == 1 and time.monotonic() - began < PATIENCE / 2


@case
def a_kept_request_that_another_node_has_answered_delays_no_close():
    kept = []
    with join() as server, join() as client:
        server.subscribe("prices", lambda _: "1.50")
        auditor = join()
        for _ in range(2):
            auditor.subscribe("prices", kept.append)
        for _ in range(300):
            assert client.request("prices", timeout=4 * PATIENCE).text == "1.50"
        eventually(lambda: len(kept) == 600)
        began = time.monotonic()
        auditor.close(2 * PATIENCE)
        assert time.monotonic() - began < PATIENCE / 2


@case
def a_dropped_request_delays_no_close():
    ask_in_vain(node := troupe.Node(), lambda _: None)
    began = time.monotonic()
    node.close(2 * PATIENCE)
    assert time.monotonic() - began < PATIENCE


@case
def a_kept_request_delays_neither_a_rejoin_nor_the_close_after_it():
    with only_server() as (address, _):
        node = second_server(address, {"cluster.leave_timeout_ms": 600000})
        kept, began = [], time.monotonic()
        ask_in_vain(node, kept.append)
        down_until_it_rejoins(node)
        node.close(2 * PATIENCE)
        assert time.monotonic() - began < PATIENCE


if __name__ == "__main__":
    main()
