# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A node in a process: signals, exits, forks, pauses, and other libraries."""

import _imp
import asyncio
import contextlib
import ctypes
import http.client
import logging
import multiprocessing
import os
import queue
import signal
import socket
import subprocess
import sys
import threading
import time
import types
from pathlib import Path

from harness import (COUNTER, PATIENCE, SEED, case, eventually, freeze, join, main, need_module, only_server, raises,
                     script, take, troupe)


def interrupt(wait):
    """Each of these waits would take 5 s or more. The bound leaves room for a busy machine."""
    threading.Timer(0.3, os.kill, (os.getpid(), signal.SIGINT)).start()
    began = time.monotonic()
    with raises(KeyboardInterrupt):
        wait()
    assert time.monotonic() - began < 2.5


@case
def ctrl_c_ends_every_wait():
    def flood():
        while True:
            node.publish("full", bytes(60000))

    async def receive():
        async with troupe.aio.Node() as own:
            await (await own.subscribe("x")).receive()

    with join() as node, socket.create_server(("127.0.0.1", 0)) as mute:
        with node.subscribe("x") as silent, node.subscribe("full"):
            for wait in (silent.receive, lambda: node.request("x"), lambda: node.actor(COUNTER).ask("silent"),
                         lambda: node.entity("cart", "a").ask("silent"), flood, lambda: asyncio.run(receive()),
                         lambda: troupe.Node(seeds=f"127.0.0.1:{mute.getsockname()[1]}")):
                interrupt(wait)
        for wait in lambda: node.call("bank.teller.echo"), lambda: node.subscribe("y"), lambda: node.append("d", ""):
            freeze(int(os.environ["PEER_PID"]))
            interrupt(wait)
            os.kill(int(os.environ["PEER_PID"]), signal.SIGCONT)
            assert node.actor(COUNTER).ask("hi").text == "hi"
        release = threading.Event()
        node.subscribe("stuck", lambda m: release.wait())
        node.publish("stuck")
        interrupt(node.close)
        release.set()


@case
def a_close_that_is_cut_short_raises():
    node, has_begun = troupe.Node(), threading.Event()
    node.subscribe("stuck", lambda m: (has_begun.set(), threading.Event().wait()))
    node.publish("stuck")
    has_begun.wait()
    with raises(troupe.Timeout, "cut short"):
        node.close(0.2)


@case
def a_handler_of_a_message_or_a_signal_may_close_the_node():
    with troupe.Node() as node:
        node.subscribe("quit", lambda m: node.close())
        node.publish("quit")
        node.run()
    with troupe.Node() as node:
        subscription = node.subscribe("t")
        signal.signal(signal.SIGALRM, lambda *_: node.close())
        signal.setitimer(signal.ITIMER_REAL, 0.1)
        assert list(subscription) == [] and node.state == "stopped"


@case
def an_exit_without_a_close_delivers_everything():
    with join() as node:
        subscription = node.subscribe("e")
        for end, code in (("", 0), ("1 / 0", 1), ("raise SystemExit(3)", 3), ("del node; import gc; gc.collect()", 0),
                          ("threading.Thread(target=list, args=[node.subscribe('z')], daemon=True).start()", 0)):
            process = script("node = troupe.Node(seeds=SEED); node.subscribe('h', print)\n"
                             "for i in range(1000): node.publish('e', i)\n" + end)
            assert process.wait() == code and take(subscription, 1000)[-1].json() == 999


@case
def sigterm_lets_the_handlers_finish():
    blocking = """
        node = troupe.Node(seeds=SEED)
        node.subscribe("job", lambda m: (time.sleep(0.05), node.publish("done")))
        print()
        node.run()"""
    in_loop = """
        async def main():
            async def work(message):
                await asyncio.sleep(0.05)
                await node.publish("done")
            async with troupe.aio.Node(seeds=SEED) as node:
                await node.subscribe("job", work)
                print()
                await node.run()
        asyncio.run(main())"""
    with join() as node:
        done = node.subscribe("done")
        for code in blocking, in_loop:
            process = script(code, waits=True)
            for _ in range(20):
                node.publish("job")
            take(done, 2)
            process.terminate()
            assert process.wait() == 0 and take(done, 18)


def publish_pid():
    join().publish("m", os.getpid())


@case
def a_forked_child_needs_a_node_of_its_own():
    with join() as node:
        subscription, ref = node.subscribe("m"), node.actor(COUNTER)
        view = ref.ask(bytes(100000))
        node.append("d", node.call("bank.teller.echo"))
        if (pid := os.fork()) == 0:
            for use in (lambda: node.publish("m"), lambda: list(subscription), ref.ask, view.reply, node.run,
                        lambda: node.append("d", ""), lambda: node.call("bank.teller.echo")):
                with raises(troupe.Stopped, "fork"):
                    use()
            subscription.close()
            sys.exit(0)
        assert os.waitpid(pid, 0)[1] == 0
        for how in "fork", "spawn", "forkserver":
            process = multiprocessing.get_context(how).Process(target=publish_pid)
            process.start()
            process.join()
            assert subscription.receive(PATIENCE).json() == process.pid and process.exitcode == 0


@case
def a_fork_in_c_is_noticed_too() -> None:
    with join() as node:
        subscription = node.subscribe("m")
        for runs_hooks in False, True:  # uWSGI can run the child's hooks, but never the parent's.
            _imp.acquire_lock()  # From Python 3.13 on, PyOS_AfterFork_Child aborts unless it can release this lock.
            if (pid := ctypes.PyDLL(None).fork()) == 0 and runs_hooks:
                sys.unraisablehook = lambda _: os._exit(1)
                ctypes.pythonapi.PyOS_AfterFork_Child()
            else:
                _imp.release_lock()

            if pid == 0:
                for use in lambda: node.publish("m"), lambda: list(subscription), node.run:
                    with raises(troupe.Stopped, "fork"):
                        use()
                assert node.state == "stopped"
                sys.exit(0)
            assert os.waitpid(pid, 0)[1] == 0
        node.publish("m", 1)
        assert subscription.receive(PATIENCE).json() == 1


@case
def a_gil_that_is_held_for_15_s_costs_neither_mail_nor_membership():
    with join() as node:
        subscription, address = node.subscribe("g"), node.address
        script("node = troupe.Node(seeds=SEED); print()\nfor i in range(1000): node.publish('g', i); time.sleep(0.01)",
               waits=True)
        ctypes.PyDLL(None).sleep(15)
        assert take(subscription, 1000) and (node.state, node.address) == ("up", address)


@case
def the_log_reaches_logging_and_counts_what_it_drops():
    records, release = queue.Queue(), threading.Event()
    handler = logging.Handler()
    handler.emit = lambda record: (release.wait(), records.put(record))
    with join({"log.level": "debug"}) as node:
        logging.basicConfig(handlers=[handler], level=logging.DEBUG)
        node._wake.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1)
        assert script("for _ in range(5): troupe.Node(seeds=SEED).close()").wait() == 0
        release.set()
        assert records.get(timeout=PATIENCE).name.startswith("troupe.")
        while not (record := records.get(timeout=PATIENCE)).getMessage().startswith("log.dropped"):
            pass
        assert int(record.troupe["records"]) > 0


@case
async def a_name_neither_forges_a_line_of_the_log_nor_steers_a_terminal():
    name, shown = "a\x1b[2J\nERROR:forged\u202e\u2028é", r"a\x1b[2J\nERROR:forged\u202e\u2028é"
    logging.basicConfig(filename="log", encoding="utf-8", format="%(levelname)s:%(threadName)s:%(message)s")

    def fail(*_):
        raise ValueError(name)

    def count_failures():
        return Path("log").read_text(encoding="utf-8").count("\nValueError: a")

    async with troupe.aio.Node(seeds=SEED) as other:
        with join() as node:
            node.subscribe("chat.*", fail)
            await other.subscribe("chat.*", fail)
            node.watch_presence("online." + name, fail)
            await other.watch_presence("online." + name, fail)
            node.spawn(name, lambda: types.SimpleNamespace(receive=fail)).tell()
            node.consume(name, name, fail, tries=1)
            node.follow(name, fail)

            node.publish("chat." + name)
            node.append(name, "", id=name, key=name)
            with node.subscribe("online." + name):
                await asyncio.to_thread(eventually, lambda: count_failures() >= 7)

    text = Path("log").read_text(encoding="utf-8")
    assert all(line.isprintable() for line in text.split("\n")) and "\nERROR:forged" not in text, text
    assert f"the handler of chat.{shown} has raised" in text and f"id='{shown}' key='{shown}'" in text, text


def is_gone(node, address):
    with raises(troupe.Error) as caught:
        node.actor(f"troupe://{address}/user/none").ask(timeout=0.2)
    return caught[0].code == 9  # TROUPE_ENODE


@case
def an_actor_that_publishes_keeps_its_backlog_when_the_only_server_restarts():
    done, is_released = [], threading.Event()

    class Worker:
        def receive(self, message):
            is_released.wait()
            node.publish("results")
            done.append(message.json())

    def release_without_server():
        eventually(lambda: node.state == "joining")
        is_released.set()

    with only_server() as (address, restart), troupe.Node(seeds=address) as node:
        node.spawn("worker", Worker, topic="jobs")
        for job in range(50):
            node.publish("jobs", job)
        restart(release_without_server)
        eventually(lambda: 49 in done)
        assert done[-49:] == list(range(1, 50))  # The job in hand may fail.


@case
def a_close_reports_the_tells_that_no_server_has_taken():
    with only_server() as (address, restart):
        node = troupe.Node(seeds=address)
        node.entity("unoffered", "a").tell()
        restart(lambda: eventually(lambda: node.state == "joining"))
        eventually(lambda: node.state == "up")
        with raises(troupe.Timeout, "may be lost"):
            node.close(1)


@case
def a_node_that_was_downed_rejoins_with_its_subscriptions_and_actors():
    processes = [script(code, waits=True) for code in ("""
        class Count:
            count = 0
            def receive(self, message):
                self.count += 1
                node.append("d", node.call("bank.teller.echo"))
                return [node.address, self.count]
        node = troupe.Node(seeds=SEED)
        node.spawn("count", Count, topic="p")
        print()
        node.run()""", """
        async def main():
            async with troupe.aio.Node(seeds=SEED) as node:
                subscription = await node.subscribe("q")
                print()
                async for message in subscription:
                    await message.reply((await node.entity("cart", "a").ask(node.address)).text)
        asyncio.run(main())""", """
        node = troupe.Node({"node.rejoin": False}, seeds=SEED)
        node.subscribe("r", lambda _: node.address)
        print()
        node.run()""")]

    with join() as node:
        addresses = [node.request("p").json()[0], node.request("q").text, node.request("r").text]
        for process in reversed(processes):
            process.send_signal(signal.SIGSTOP)
        eventually(lambda: all(is_gone(node, address) for address in addresses))
        for process in processes[:2]:
            process.send_signal(signal.SIGCONT)
        assert eventually(lambda: node.request("p")).json()[1] == 2 and eventually(lambda: node.request("q"))
        processes[2].send_signal(signal.SIGCONT)
        assert processes[2].wait(PATIENCE) == 1


@case
def killed_scripts_do_not_harm_a_lone_server():
    start = "node = troupe.Node(seeds=SEED); node.subscribe('w', lambda m: 2, queue='q')\n"
    pool = "import concurrent.futures as f; pool = f.ProcessPoolExecutor(2); pool.submit(int).result()\n"
    with join() as node:
        node.subscribe("w", lambda m: 1, queue="q")
        node.actor(COUNTER).tell("add")
        processes = [script(code + "print(node.address); node.run()") for code in (start, start + pool)]
        addresses = [process.stdout.readline().strip() for process in processes]
        for process in processes:
            process.kill()
        eventually(lambda: all(is_gone(node, address) for address in addresses))
        eventually(lambda: all(node.request("w", timeout=1).json() == 1 for _ in range(20)))
        with join(timeout=PATIENCE) as late:
            assert late.actor(COUNTER).ask("get").json() == 1


@case
def the_package_works_beside_other_users_of_its_libraries():
    need_module("zmq")
    for order in "zmq, ssl, sqlite3, troupe", "troupe, ssl, sqlite3, zmq":
        subprocess.run([sys.executable, "-c", f"""import {order}
a, b = zmq.Context().socket(zmq.PAIR), zmq.Context().socket(zmq.PAIR)
b.connect("tcp://127.0.0.1:%d" % a.bind_to_random_port("tcp://127.0.0.1"))
b.send(b"x"), a.recv(), ssl.create_default_context()
public, secret = zmq.curve_keypair()
options = {{"security.secret_key": secret.decode(), "security.allowed_keys": public.decode(), "link.direct": True}}
server = troupe.Node(options, bind="127.0.0.1:0")
server.subscribe("x", lambda m: 1)
assert troupe.Node(options, seeds=server.address).request("x").json() == 1"""], check=True)


@case
def gunicorns_workers_have_nodes_of_their_own():
    def get():
        with contextlib.closing(http.client.HTTPConnection(*listener.getsockname(), timeout=PATIENCE)) as connection:
            connection.request("GET", "/")
            return connection.getresponse().read().decode()

    need_module("gunicorn")
    Path("web.py").write_text(f"""import os, troupe
node = troupe.Node(seeds={SEED!r})
def app(environment, start):
    start("200 OK", [])
    try:
        return [node.actor({COUNTER!r}).ask(os.getpid()).data]
    except troupe.Stopped as error:
        return [str(error).encode()]""")
    for flags in [], ["--preload"]:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            server = subprocess.Popen([sys.executable, "-m", "gunicorn", f"-bfd://{listener.fileno()}", *flags,
                                       "web:app"], pass_fds=[listener.fileno()], env={**os.environ, "HOME": "."})
            if flags:
                assert "fork" in get()
            else:
                first = int(get())
                server.send_signal(signal.SIGHUP)
                eventually(lambda: int(get()) != first)
            server.terminate()
            assert server.wait() == 0


@case
async def a_child_does_not_inherit_the_handler_of_run():
    def end_children(_):
        eventually(lambda: signal.getsignal(signal.SIGTERM) != signal.SIG_DFL)
        for _ in range(5):
            (child := multiprocessing.get_context("fork").Process(target=time.sleep, args=(2,))).start()
            child.terminate()
            child.join()
            codes.append(child.exitcode)
        os.kill(os.getpid(), signal.SIGTERM)

    codes = []
    with troupe.Node() as node:
        node.subscribe("t", end_children)
        node.publish("t")
        node.run()
    async with troupe.aio.Node() as node:
        await asyncio.gather(node.run(), asyncio.to_thread(end_children, None))
    assert codes == [-signal.SIGTERM] * 10, codes


@case
def a_close_waits_for_the_job_of_a_thread_that_iterates():
    def read(jobs):
        for _ in jobs:
            time.sleep(2)
            node.publish("done")

    with join() as other:
        done = other.subscribe("done")
        with join() as node:
            threading.Thread(target=read, args=(node.subscribe("t"),)).start()
            node.publish("t")
            time.sleep(0.5)
        done.receive(5)


@case
def an_exit_or_a_coroutine_is_a_failure_of_the_handler():
    with join() as node:
        node.subscribe("t", lambda message: sys.exit(1))
        for _ in range(2):
            with raises(troupe.Failed, "SystemExit"):
                node.request("t")
        tries = queue.Queue()
        node.append("d", "tea")
        node.consume("d", "c", lambda entry: asyncio.sleep(0, tries.put(entry.failures)))
        assert [tries.get(timeout=PATIENCE) for _ in range(2)] == [0, 1]


@case
def a_reply_that_cannot_leave_does_not_restart_the_actor():
    class Late:
        def __init__(self):
            events.put("new")

        def receive(self, message):
            eventually(lambda: node.state != "up")
            return 1

    events = queue.Queue()
    with join() as node:
        node.spawn("late", Late, topic="late")
        with join() as other, raises(troupe.Timeout):
            other.request("late", timeout=0.5)
        os.kill(int(os.environ["PEER_PID"]), signal.SIGKILL)
        eventually(lambda: node.state == "joining")
        time.sleep(0.5)
        assert events.qsize() == 1


@case
def a_cancellation_in_a_blocking_handler_is_only_a_failure():
    def cancel(*_):
        raise asyncio.CancelledError  # As asyncio.run does. It is not an Exception.

    class Cancelled:
        receive = close = cancel

    tries = queue.Queue()
    with join() as node:
        node.subscribe("handler", cancel)
        node.spawn("actor", Cancelled, topic="actor")
        for topic in ["handler", "actor"] * 2:
            with raises(troupe.Failed, "CancelledError"):
                node.request(topic)
        node.append("d", "tea")
        node.consume("d", "c", lambda entry: cancel(tries.put(entry.failures)))
        assert [tries.get(timeout=PATIENCE) for _ in range(2)] == [0, 1]


@case
def a_guest_avoids_its_servers_admin_socket():
    options = {"admin.socket": os.path.abspath("a.sock")}
    with troupe.Node(options, bind="127.0.0.1:0") as server, troupe.Node(options, seeds=server.address):
        assert Path("a.sock.2").is_socket()
        with raises(troupe.Error, "in use"):
            troupe.Node(options)


@case
async def a_guest_waits_for_a_route_to_its_seed():
    from troupe import aio
    seeds, options, records = Path("seeds"), {"cluster.seeds_file": "seeds"}, []
    seeds.write_text("127.255.255.255:1")  # No socket can connect to the broadcast address of loopback.
    logging.getLogger("troupe.node").addFilter(lambda record: records.append(record.getMessage()))
    with raises(troupe.Invalid, "no seed can be reached"):
        troupe.Node(options, timeout=1.2)
    assert sum("node.waits_for_seed" in record for record in records) == 1
    threading.Timer(0.5, os.kill, (os.getpid(), signal.SIGINT)).start()
    signal.signal(signal.SIGINT, signal.default_int_handler)
    with raises(KeyboardInterrupt):
        troupe.Node(options, timeout=PATIENCE)
    node = aio.Node(options, timeout=PATIENCE)
    assert node.state == "joining"
    with raises(troupe.Stopped):
        await node.publish("early", "tea")
    Path("new").write_text(SEED)
    Path("new").replace(seeds)
    async with node:
        assert node.state == "up"


if __name__ == "__main__":
    main()
