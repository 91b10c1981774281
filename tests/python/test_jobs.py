# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Jobs that are long, fail or are cancelled."""

import asyncio
import contextlib
import gc
import os
import queue
import signal
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from harness import (BUILD, PATIENCE, SEED, SOURCE, Count, case, descriptors, down_until_it_rejoins, eventually, freeze,
                     join, main, need_module, only_server, raises, script, second_server, take, troupe)


def has_ended(node, topic):
    with raises(troupe.Error) as caught:
        node.request(topic, timeout=0.2)
    return isinstance(caught[0], troupe.NotFound)


@case
def an_interrupted_loop_ends_the_subscription_that_only_it_holds():
    def interrupt(_, frame):
        mine = "stays"  # noqa: F841
        if frame.f_globals["__name__"] == "troupe._blocking" and frame.f_code.co_name == "receive":
            signal.setitimer(signal.ITIMER_REAL, 0)
            raise KeyboardInterrupt

    def loop():
        for _ in node.subscribe("t"):
            pass

    def fail_in_body():
        for _ in fed(node.subscribe("t")):
            raise KeyboardInterrupt

    def fed(subscription):
        node.publish("t")
        return subscription

    gc.disable()
    signal.signal(signal.SIGALRM, interrupt)
    with troupe.Node() as node:
        for wait in fail_in_body, loop, lambda: node.subscribe("t").receive():
            signal.setitimer(signal.ITIMER_REAL, 0 if wait is fail_in_body else 0.1, 0.1)
            with raises(KeyboardInterrupt) as kept:
                wait()
            eventually(lambda: has_ended(node, "t"))
        last = kept[0].__traceback__
        while last.tb_next:
            last = last.tb_next
        assert last.tb_frame.f_locals["mine"] == "stays"
        with raises(troupe.Timeout) as kept:
            node.subscribe("t").receive(0)
        eventually(lambda: has_ended(node, "t"))
        held = node.subscribe("t")
        signal.setitimer(signal.ITIMER_REAL, 0.1, 0.1)
        with raises(KeyboardInterrupt):
            list(held)
        node.publish("t", "tea")
        assert next(iter(held)).text == "tea"


@case
async def a_cancelled_loop_ends_the_subscription_that_only_it_holds():
    async def subscribe(is_fed=False):
        subscription = await node.subscribe("t")
        if is_fed:
            await node.publish("t")
        else:
            waits.set()
        return subscription

    async def in_wait():
        async for _ in await subscribe():
            pass

    async def in_body():
        async for _ in await subscribe(is_fed=True):
            waits.set()
            await asyncio.Event().wait()

    async def in_receive(timeout=None):
        await (await subscribe()).receive(timeout)

    async def events():
        with await subscribe(is_fed=True) as subscription:
            async for message in subscription:
                yield message

    async def in_a_generators_reader():
        cycle = [events()]
        cycle.append(cycle)
        await anext(cycle[0])
        waits.set()
        await asyncio.Event().wait()

    async def keep_error(work):
        try:
            await work()
        except asyncio.CancelledError as error:
            kept.append(error)

    gc.disable()
    kept = []
    async with troupe.aio.Node(seeds=SEED) as node:
        with join() as other:
            for work in in_wait, in_body, in_receive, lambda: in_receive(PATIENCE), in_a_generators_reader:
                waits = asyncio.Event()
                task = asyncio.create_task(work() if work is in_a_generators_reader else keep_error(work))
                await waits.wait()
                task.cancel()
                await asyncio.wait([task])
                del task
                await asyncio.to_thread(eventually, lambda: has_ended(other, "t"))
    assert len(kept) == 4


@case
async def whatever_the_program_holds_survives_a_cancellation():
    async def events():
        async for message in await node.subscribe("t"):
            yield message

    async def read_one_and_hang():
        await anext(generator)
        has_read.set()
        await asyncio.Event().wait()

    async with troupe.aio.Node() as node:
        held, iterator = await node.subscribe("t"), aiter(await node.subscribe("t"))
        for source in held, iterator:
            with raises(TimeoutError):
                await asyncio.wait_for(anext(source), 0.01)
        await node.publish("t", "tea")
        assert [(await anext(source)).text for source in (held, iterator)] == ["tea", "tea"]
        generator, has_read, has_collected = events(), asyncio.Event(), asyncio.Event()
        task = asyncio.create_task(read_one_and_hang())
        while not has_read.is_set():
            await node.publish("t", "early")
            await asyncio.sleep(0.01)
        gc.disable()
        gc.callbacks.append(lambda *_: has_collected.set())
        task.cancel()
        await asyncio.wait_for(has_collected.wait(), PATIENCE)
        await node.publish("t", "late")
        while (await anext(generator)).text != "late":
            pass


@case
async def loops_that_are_cancelled_together_share_a_collection():
    async def events(subscription):
        async for message in subscription:
            yield message

    async def read_one_and_hang(generator):
        await anext(generator)
        await have_read.wait()
        await asyncio.Event().wait()

    async with troupe.aio.Node() as node:
        generators = [events(await node.subscribe("t")) for _ in range(50)]
        have_read, phases = asyncio.Barrier(len(generators) + 1), []
        tasks = [asyncio.create_task(read_one_and_hang(generator)) for generator in generators]
        await node.publish("t")
        await have_read.wait()
        gc.disable()
        gc.callbacks.append(lambda phase, _: phases.append(phase))
        for task in tasks:
            task.cancel()
        await asyncio.wait(tasks)
        await asyncio.sleep(1.5)  # The loop runs its earlier timers first.
        assert 1 <= phases.count("start") < 10, phases.count("start")


@case
def a_drained_subscription_works_off_its_jobs_and_takes_no_more():
    done, is_released = queue.Queue(), threading.Event()
    with join() as boss, join() as node:
        handled = node.subscribe("jobs", lambda m: (is_released.wait(), done.put(m.json())), group="w")
        read = node.subscribe("o.*")
        for job in range(100):
            boss.publish("jobs", job, key=7)
            boss.publish("o.eu", job)
        for subscription in handled, read, read:
            subscription.drain()
        is_released.set()
        assert [message.json() for message in read] == list(range(100))
        assert [done.get(timeout=PATIENCE) for _ in range(100)] == list(range(100))
        eventually(lambda: not any(thread.name == "troupe jobs" for thread in threading.enumerate()))
        assert has_ended(boss, "jobs") and has_ended(boss, "o.eu")


@case
async def a_drain_ends_a_loop_that_waits():
    async with troupe.aio.Node() as node:
        subscription = await node.subscribe("t", queue="w")
        asyncio.get_running_loop().call_later(0.05, subscription.drain)
        await node.publish("t", "tea")
        assert [message.text async for message in subscription] == ["tea"]


@case
def every_kind_of_stop_obeys_the_option():
    """The default would give these jobs 8 s."""
    head = """
        options = {"node.stop_timeout_ms": 60000}
        def job(_):
            print()
            time.sleep(11)
            node.publish("done")
        async def aio_job(_):
            print()
            await asyncio.sleep(11)
            await node.publish("done")
        async def main(topic):
            global node
            async with troupe.aio.Node(options, seeds=SEED) as node:
                node.consume(topic, "c", aio_job) if topic == "aio" else await node.subscribe(topic, aio_job)
                await (node.append if topic == "aio" else node.publish)(topic, "")
                await node.run()
        """
    start = "node = troupe.Node(options, seeds=SEED); node.subscribe('{0}', job); node.publish('{0}'); node.run()"
    ends = [start.format("exit"), start.format("close") + "; node.close()", "asyncio.run(main('aio'))",
            "asyncio.run(main('task'))", "with troupe.Node(options, seeds=SEED) as node: "
            "node.append('sync', ''); node.consume('sync', 'c', job); node.run()"]
    with join() as node:
        done = node.subscribe("done")
        processes = [script(head + end, waits=True) for end in ends]
        for process in processes:
            eventually(lambda: catches_sigterm(process))
            process.terminate()
        assert [process.wait() for process in processes] == [0] * len(ends) and take(done, len(ends))
        entries = queue.Queue()
        for topic in "sync", "aio":  # The job was acknowledged, so the next one comes first.
            node.append(topic, "next")
            node.consume(topic, "c", entries.put, window=1)
            assert entries.get(timeout=PATIENCE).text == "next"


@case
def a_job_that_outlasts_the_command_leave_is_not_cut_off():
    with join(), tempfile.TemporaryDirectory() as folder:
        options = {"admin.socket": folder + "/admin", "cluster.leave_timeout_ms": 300}
        process = script(f"""
            def job(_):
                print()
                time.sleep(4)
                open({folder + "/done"!r}, "w").close()
            node = troupe.Node({options}, seeds=SEED)
            node.append("left", "")
            node.consume("left", "c", job)
            node.run()
            """, waits=True)
        subprocess.run([BUILD / "troupe", "leave", "--socket", options["admin.socket"]], capture_output=True)
        process.wait()
        assert Path(folder, "done").exists()


@case
def a_job_that_raises_during_the_command_leave_holds_up_no_other():
    with join(), tempfile.TemporaryDirectory() as folder:
        options = {"admin.socket": folder + "/admin", "cluster.leave_timeout_ms": 3000}
        process = script(f"""
            def job(message):
                print(message.text, node.state)
                while node.state == "up":
                    time.sleep(0.01)
                assert message.text != "bad"
            with troupe.Node({options}, seeds=SEED) as node:
                node.subscribe("leave", job)
                node.publish("leave", "bad")
                node.publish("leave", "good")
                node.run()
            """, waits=True)
        subprocess.run([BUILD / "troupe", "leave", "--socket", options["admin.socket"]], capture_output=True)
        assert (process.stdout.read(), process.wait()) == ("good leaving\n", 0)


def catches_sigterm(process):
    mask = Path(f"/proc/{process.pid}/status").read_text().split("SigCgt:")[1].split()[0]
    return int(mask, 16) >> (signal.SIGTERM - 1) & 1


@case
def an_explicit_timeout_overrides_the_option():
    def start(stop_ms, job):
        node, has_begun = troupe.Node({"node.stop_timeout_ms": stop_ms}), threading.Event()
        node.subscribe("t", lambda _: (has_begun.set(), job()))
        node.publish("t")
        has_begun.wait()
        return node

    start(100, lambda: time.sleep(1.5)).close(10)
    with raises(troupe.Timeout, "cut short"):
        start(100, lambda: time.sleep(5)).close()


@case
def a_consumer_takes_its_timeout_and_window():
    got, is_over = queue.Queue(), threading.Event()
    with join() as node:
        node.append("slow", "")
        for _ in "12":
            node.consume("slow", "c", lambda e: (got.put(e.failures), e.failures or is_over.wait()), timeout=0.3)
        assert [got.get(timeout=20) for _ in "12"] == [0, 1]  # By default, it would never come again.
        is_over.set()
        for i in range(3):
            node.append("ordered", i)
        node.consume("ordered", "c", lambda e: (got.put(e.json()), 1 / (e.json() + e.failures)), window=1)
        assert [got.get(timeout=PATIENCE) for _ in range(4)] == [0, 0, 1, 2]
        for wrong in {"window": 1025}, {"window": -1}, {"timeout": -1}:
            with raises(troupe.Invalid, *wrong):
                node.consume("t", "c", print, **wrong)


def usage():
    return descriptors(), len(os.listdir("/proc/self/task"))


@case
def a_guest_returns_beside_a_running_job_which_runs_once():
    def job(entry):
        begun.put(entry.json())
        may_end.acquire()
        if entry.json() != 1:
            node.append("results", entry.json())

    def rejoin(meanwhile=lambda: None):
        restart(lambda: (eventually(lambda: node.state == "joining"), meanwhile()))
        eventually(lambda: node.append("probe", "", timeout=1))

    begun, may_end, before = queue.Queue(), threading.Semaphore(0), usage()
    with only_server("--store.url=only.db") as (address, restart):
        node = troupe.Node({"cluster.leave_timeout_ms": 1000}, seeds=address)
        for number in range(4):
            node.append("jobs", number)
        node.consume("jobs", "c", job, timeout=3600, window=1)
        assert begun.get(timeout=PATIENCE) == 0
        rejoin()
        rejoin()
        may_end.release()
        assert begun.get(timeout=PATIENCE) == 1
        rejoin(may_end.release)
        assert begun.get(timeout=PATIENCE) == 2
        rejoin()
        threading.Timer(1, may_end.release).start()
        node.close(PATIENCE)  # It waits for the job.
        with troupe.Node(seeds=address) as node:
            assert node.append("results", "") == 3
            node.consume("jobs", "c", lambda entry: begun.put(entry.json()))
            assert begun.get(timeout=PATIENCE) == 3
    eventually(lambda: usage() == before)


@case
def a_close_without_servers_waits_for_no_acknowledgement():
    def close_while_away():
        eventually(lambda: node.state == "joining")
        may_end.set()
        with raises(troupe.Timeout, "lost"):
            node.close(PATIENCE)

    begun, may_end = threading.Event(), threading.Event()
    with only_server("--store.url=away.db") as (address, restart):
        node = troupe.Node(seeds=address)
        node.append("jobs", "")
        node.consume("jobs", "c", lambda _: (begun.set(), may_end.wait()))
        assert begun.wait(PATIENCE)
        restart(close_while_away)


@case
def requests_that_failed_before_an_outage_fail_no_later_close():
    with only_server() as (address, restart):
        peer = script(f"n = troupe.Node(seeds={address!r}); n.subscribe('q', lambda _: 1); print(); n.run()",
                      waits=True)
        with troupe.Node(seeds=address) as node:
            node.request("q")
            freeze(peer.pid)
            with raises(troupe.Timeout):
                node.request("q", timeout=0.1)
            restart(lambda: eventually(lambda: node.state == "joining"))
            eventually(lambda: node.state == "up")
        peer.kill()
        peer.wait()


@case
def a_voter_rejoins_beside_a_running_job():
    process = script("""
        node = troupe.Node({"cluster.guest": False}, bind="127.0.0.1:0", seeds=SEED)
        node.subscribe("address", lambda _: node.address)
        node.consume("jobs", "c", lambda _: (print(), threading.Event().wait()), timeout=3600)
        node.append("jobs", "")
        node.run()""", waits=True)
    with join({"cluster.guest": False}, bind="127.0.0.1:0") as node:
        eventually(lambda: node.request("address"))
        freeze(process.pid)
        eventually(lambda: has_ended(node, "address"))
        taken = queue.Queue()
        node.consume("jobs", "c", taken.put)
        taken.get(timeout=PATIENCE)  # The job moves when its node is down.
        process.send_signal(signal.SIGCONT)
        eventually(lambda: node.request("address", timeout=1))


@case
def errors_during_a_rejoin_say_so():
    def repeat(call):
        while not is_over.is_set():
            try:
                call()
                time.sleep(0.001)
            except troupe.Stopped as error:
                texts.add(str(error))
            except troupe.Error:
                pass

    texts, is_over = set(), threading.Event()
    with only_server() as (address, _):
        node = second_server(address)
        node.subscribe("echo", lambda _: "")
        calls = [lambda: node.publish("t"), lambda: node.subscribe("z"), lambda: node.request("echo", timeout=1),
                 lambda: node.append("d", "", timeout=1), lambda: node.entity("a", "b").ask(timeout=1)]
        threads = [threading.Thread(target=repeat, args=[call]) for call in calls]
        for thread in threads:
            thread.start()
        down_until_it_rejoins(node)
        is_over.set()
        for thread in threads:
            thread.join()
        with contextlib.suppress(troupe.Timeout):
            node.close(1)
    assert texts and all("rejoin" in text for text in texts), texts
    with raises(troupe.Stopped, "closed"):
        node.publish("t")


@case
async def a_timeout_names_a_missing_kind_or_store():
    with join() as node:
        with raises(troupe.Timeout, "no member offers the kind 'kart'"):
            node.entity("kart", "ann").ask(timeout=0.2)
        node.entity("cart", "ann").ask()
        with raises(troupe.Timeout) as caught:
            node.entity("cart", "ann").ask("silent", timeout=0.2)
        assert "offers" not in str(caught[0])
    node = troupe.aio.Node()
    with raises(troupe.Timeout, "store.url"):
        await node.append("d", "", timeout=0.2)


@case
def a_node_reloads_its_keys():
    def options(name):
        return {"security.secret_key_file": name, "security.allowed_keys_file": "allowed"}

    for name in "ab":
        subprocess.run(["troupe", "keygen", "--out", name], check=True, capture_output=True)
    Path("allowed").write_text(Path("a.pub").read_text())
    with troupe.Node(options("a"), bind="127.0.0.1:0") as server:
        server.subscribe("ping", lambda _: "ok")
        Path("allowed").write_text(Path("a.pub").read_text() + Path("b.pub").read_text())
        with raises(troupe.Error):
            troupe.Node(options("b"), seeds=server.address, timeout=1)
        server.reload_keys()
        Path("allowed").rename("good")
        with raises(troupe.Invalid, "old keys stay"):
            server.reload_keys()
        Path("good").rename("allowed")
        with troupe.Node(options("b"), seeds=server.address) as node:
            assert node.request("ping").text == "ok"
    with raises(troupe.Stopped, "closed"):
        server.reload_keys()


@case
def the_guides_handler_of_sighup_survives_a_wrong_key_file():
    item = (SOURCE / "docs/guide/python.md").read_text().split("## Options and keys")[1]
    code = item.split("```")[1].removeprefix("python")
    subprocess.run(["troupe", "keygen", "--out", "a"], check=True, capture_output=True)
    with troupe.Node({"security.secret_key_file": "a", "security.allowed_keys_file": "a.pub"},
                     bind="127.0.0.1:0") as node:
        exec(code, {"contextlib": contextlib, "node": node, "signal": signal, "troupe": troupe})
        Path("a.pub").unlink()
        with raises(troupe.Invalid):
            node.reload_keys()
        signal.raise_signal(signal.SIGHUP)


class Picky(Count):
    """Cannot start while `problems` has one."""

    def __init__(self, problems):
        super().__init__()
        if problems:
            raise problems.pop()

    def receive(self, message):
        if message.text == "gin":
            return message.refuse("no gin\0" + "!" * 100000)
        return super().receive(message)


@case
async def a_refusal_keeps_the_state_and_a_failed_start_is_tried_again():
    async def ask(body=""):
        answer = actor.ask(body)
        return (await answer if asyncio.iscoroutine(answer) else answer).json()

    problems = []
    async with troupe.aio.Node(seeds=SEED) as in_loop:
        with join() as blocking:
            for actor in blocking.spawn("a", Picky, problems), await in_loop.spawn("a", Picky, problems):
                assert await ask() == 1
                with raises(troupe.Failed, "no gin!"):
                    await ask("gin")
                if (told := actor.tell("gin")) is not None:
                    await told
                assert await ask() == 2
                problems += OSError("third"), OSError("second"), OSError("first")
                for body, text in ("boom", "tea"), ("", "second"), ("", "third"):
                    with raises(troupe.Failed, text):
                        await ask(body)
                assert await ask() == 1


@case
def under_gevent_a_handler_gets_a_warning_and_still_runs():
    need_module("gevent")
    for patches_threads, warnings in (True, 1), (False, 0):
        done = subprocess.run([sys.executable, "-W", "error::RuntimeWarning", "-c", f"""
from gevent import monkey
monkey.patch_all(thread={patches_threads})
import os, troupe
node = troupe.Node()
def publish():
    while True:
        node.publish("u")
        monkey.get_original("time", "sleep")(0.05)
monkey.get_original("_thread", "start_new_thread")(publish, ())
node.subscribe("u", lambda _: os._exit(7))
node.run()"""], stderr=subprocess.PIPE, text=True, timeout=PATIENCE)
        assert (done.returncode, done.stderr.count("gevent has patched")) == (7, warnings), done


if __name__ == "__main__":
    main()
