# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Jobs that outlast the library's default times, and closes that meet them."""

import asyncio
import queue
import signal
import subprocess
import threading
import time

from harness import (BUILD, PATIENCE, SEED, case, down_until_it_rejoins, eventually, join, main, only_server, raises,
                     script, second_server, troupe)

LEASE = 30  # The seconds after which the topic takes back an entry that nobody renews.
STOP = 10  # The default time of a stop's other steps.

WORKER = """
    import logging, signal, sys
    logging.basicConfig(stream=sys.stdout, format="%(message)s")
    def job(entry):
        print("begins")
        time.sleep(float(entry.text))
    async def aio_job(entry):
        print("begins")
        await asyncio.sleep(float(entry.text))
    def blocking(topic):
        with troupe.Node(seeds=SEED) as node:
            node.consume(topic, "c", job)
            node.run()
    def without_run(topic):
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(9))
        with troupe.Node(seeds=SEED) as node:
            node.consume(topic, "c", job)
            time.sleep(3600)
    async def main(topic):
        async with troupe.aio.Node(seeds=SEED) as node:
            node.consume(topic, "c", aio_job)
            await node.run()
    def in_loop(topic):
        asyncio.run(main(topic))
    """


def signal_in_a_job(kind: str, topic: str, number: int) -> subprocess.Popen[str]:
    """Returns once the worker says that it waits for its job."""
    worker = script(f"{WORKER}{kind}({topic!r})", waits=True)
    time.sleep(0.2)  # The job may begin before `run` has installed its handler.
    worker.send_signal(number)
    assert any("node.stop_waits_for_jobs" in line for line in worker.stdout)
    return worker


@case
def sigterm_waits_for_the_running_job_and_takes_no_other() -> None:
    kinds, entries = ("blocking", "in_loop"), queue.Queue()
    with join() as node:
        for kind in kinds:
            node.append(kind, STOP + 2)
            node.append(kind, 0)
        for worker in [signal_in_a_job(kind, kind, signal.SIGTERM) for kind in kinds]:
            assert "begins" not in worker.stdout.read() and worker.wait() == 0
        for kind in kinds:
            node.consume(kind, "c", entries.put, window=1)
            entry = entries.get(timeout=PATIENCE)
            assert (entry.seq, entry.failures) == (2, 0)


@case
def a_second_signal_ends_a_worker_that_waits_for_its_job() -> None:
    with join() as node:
        for kind, number in (("blocking", signal.SIGTERM), ("blocking", signal.SIGINT), ("in_loop", signal.SIGTERM),
                             ("in_loop", signal.SIGINT), ("without_run", signal.SIGTERM)):
            node.append(topic := f"{kind}{number}", 3600)
            worker = signal_in_a_job(kind, topic, number)
            worker.send_signal(number)
            assert worker.wait(PATIENCE) != 0


@case
def a_sigterm_that_arrives_twice_counts_once() -> None:
    """The worker repeats the signal itself, so that a busy machine cannot delay the second one."""
    with join() as node:
        for index, start in enumerate(("node.run()", "asyncio.run(troupe.aio.Node.run(node))")):
            node.append(topic := f"twice{index}", "")
            worker = script(f"""
                import os, signal
                def job(entry):
                    while signal.getsignal(signal.SIGTERM) == signal.SIG_DFL:
                        time.sleep(0.01)
                    os.kill(os.getpid(), signal.SIGTERM)
                    while not node._is_closing:
                        time.sleep(0.01)
                    print("finished")
                with troupe.Node(seeds=SEED) as node:
                    node.consume({topic!r}, "c", job)
                    {start}
                    signal.raise_signal(signal.SIGTERM)""")
            assert worker.stdout.read() == "finished\n" and worker.wait() == 0


@case
def a_job_sees_followed_values_while_its_node_closes() -> None:
    begun, values, seen = threading.Event(), queue.Queue(), []

    def job(_: troupe.Entry) -> None:
        begun.set()
        eventually(lambda: any("node.stop_waits_for_jobs" in problem for problem in node._problems.copy()))
        for value in "a", "b", "c":
            other.append("limits", value)
            seen.append(values.get(timeout=PATIENCE).text)

    with join() as other, join() as node:
        node.follow("limits", values.put)
        node.append("followed", "")
        node.consume("followed", "c", job)
        assert begun.wait(PATIENCE)
    assert seen == ["a", "b", "c"]


@case
async def jobs_outlast_their_leases_and_a_close_even_after_an_outage() -> None:
    def job(entry: troupe.Entry) -> None:
        begun.put(entry.text)
        may_end.wait()

    async def aio_job(entry: troupe.Entry) -> None:
        await asyncio.to_thread(job, entry)

    begun, may_end = queue.Queue(), threading.Event()
    with only_server("--store.url=long.db") as (address, restart), troupe.Node(seeds=address) as rejoined:
        rejoined.append("early", "early")
        rejoined.consume("early", "c", job)
        assert begun.get(timeout=PATIENCE) == "early"
        restart(lambda: eventually(lambda: rejoined.state == "joining"))
        eventually(lambda: rejoined.append("probe", "", timeout=1))
        async with troupe.aio.Node(seeds=address) as node:
            await node.append("late", "late")
            node.consume("late", "c", aio_job)
            assert await asyncio.to_thread(begun.get, timeout=PATIENCE) == "late"
            for topic in "early", "late":
                node.consume(topic, "c", lambda entry: begun.put(entry.text))
            threading.Timer(LEASE + 5, may_end.set).start()
            await asyncio.to_thread(rejoined.close)
    assert begun.empty()


@case
def a_close_waits_for_a_job_that_began_before_its_server_was_downed() -> None:
    begun, may_end = threading.Event(), threading.Event()
    with only_server("--store.url=down.db") as (address, _), second_server(address) as node:
        node.append("jobs", "")
        node.consume("jobs", "c", lambda _: (begun.set(), may_end.wait()))
        assert begun.wait(PATIENCE)
        down_until_it_rejoins(node)
        threading.Timer(STOP + 2, may_end.set).start()


@case
def a_close_raises_if_a_job_has_outlived_its_node() -> None:
    begun = threading.Event()
    with only_server("--store.url=down.db") as (address, _):
        node = second_server(address, {"node.rejoin": False})
        node.append("jobs", "")
        node.consume("jobs", "c", lambda _: (begun.set(), eventually(lambda: node.state == "stopped")))
        assert begun.wait(PATIENCE)
        subprocess.run([BUILD / "troupe", "down", node.address, "--socket", "only.sock"], check=True)
        eventually(lambda: node.state == "stopped")
        with raises(troupe.Timeout, "the acknowledgement of a job was lost"):
            node.close()


@case
def a_chosen_time_bounds_the_wait_for_a_job() -> None:
    begun, may_end = threading.Event(), threading.Event()
    node = join()
    node.append("jobs", "")
    node.consume("jobs", "c", lambda _: (begun.set(), may_end.wait()))
    assert begun.wait(PATIENCE)
    began = time.monotonic()
    with raises(troupe.Timeout, "node.entries_unfinished"):
        node.close(3)
    assert 3 <= time.monotonic() - began < 6
    may_end.set()


@case
async def a_handler_may_close_its_node() -> None:
    with join() as blocking:
        blocking.append("jobs", 1)
        blocking.consume("jobs", "c", lambda _: blocking.close())
        blocking.run()
    async with troupe.aio.Node(seeds=SEED) as node:
        await node.append("jobs", 2)
        node.consume("jobs", "c", lambda _: node.close())
        await node.run()
    with join() as other:
        entries = queue.Queue()
        other.append("jobs", 3)
        other.consume("jobs", "c", entries.put, window=1)
        assert entries.get(timeout=PATIENCE).json() == 3


if __name__ == "__main__":
    main()
