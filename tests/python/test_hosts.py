# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The programs and commands of docs/guide/python.md, while clients leave and web servers restart."""

import contextlib
import http.client
import itertools
import json
import os
import re
import signal
import socket
import sqlite3
import subprocess
import sys
import threading
from pathlib import Path

from harness import PATIENCE, SEED, SOURCE, case, eventually, free_port, join, main, need_module, raises, take, troupe


class Page:
    """Saves the page's files, and starts its commands."""

    def __init__(self):
        self.port = free_port()
        self.text = (SOURCE / "docs/guide/python.md").read_text()
        self.text = re.sub(r"\b8000\b", str(self.port), self.text).replace("127.0.0.1:7001", SEED)
        self.save("")

    def save(self, folder):
        files = re.findall(r"^<!-- (?:project )?file: (\S+) -->\n```python\n(.*?)^```", self.text, re.M | re.S)
        for name, code in files:
            if name.startswith(folder):
                Path(name).parent.mkdir(parents=True, exist_ok=True)
                Path(name).write_text(code)

    def start(self, word, without=None):
        words = re.search(f"^    python3 (.*{word}.*)", self.text, re.M)[1].split()
        return subprocess.Popen([sys.executable, *(word for word in words if word != without)], text=True,
                                stdout=subprocess.PIPE if "ship" in word else subprocess.DEVNULL,
                                env={**os.environ, "HOME": os.getcwd()})

    def post(self, order):
        """False: there was no answer."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE)) as connection:
            try:
                connection.request("POST", "/orders", json.dumps(order), {"Content-Type": "application/json"})
                response = connection.getresponse()
                body = response.read()
            except (ConnectionError, http.client.IncompleteRead):
                return False
        assert response.status == 200, body
        return True

    def watch(self):
        """Returns a client of the stream, once it has a subscription."""
        client = socket.create_connection(("127.0.0.1", self.port), PATIENCE)
        client.sendall(b"GET /shipped HTTP/1.0\r\n\r\n")
        with client:
            lines = client.makefile("rb")
        assert any(b"subscribed" in line for line in lines)
        return lines


def stop(process):
    """Newer releases of uvicorn raise the signal again after their shutdown."""
    process.terminate()
    assert process.wait(PATIENCE) in ((0, -signal.SIGTERM) if "uvicorn" in process.args else (0,))


@contextlib.contextmanager
def steady_orders(page, worker="shipper"):
    """Yields a function that waits for further orders. At the end, each order must have been shipped exactly once."""
    def post():
        for number in itertools.count():
            eventually(lambda: page.post({"id": str(number), "seconds": 0}))
            taken.append(str(number))
            if is_over.wait(0.01):
                return

    def go_on():
        wanted = len(taken) + 20
        eventually(lambda: len(taken) >= wanted)

    taken, is_over, ledger = [], threading.Event(), []
    with join() as node:
        node.subscribe("shipped", lambda message: ledger.append(message.json()["id"]))
        shipper, client = page.start(worker), threading.Thread(target=post, daemon=True)
        client.start()
        go_on()
        assert page.post({"id": "long", "seconds": 2}) and "shipping long\n" in shipper.stdout
        stop(shipper)
        shipper = page.start(worker)
        yield go_on
        go_on()
        is_over.set()
        client.join()
        eventually(lambda: set(ledger) >= set(taken))
        stop(shipper)
    assert sorted(ledger) == sorted([*taken, "long"])


@case
def fastapi_loses_no_order_while_it_and_its_worker_restart():
    need_module("fastapi"), need_module("uvicorn")
    page = Page()
    server = page.start("uvicorn")
    with steady_orders(page) as go_on:
        for _ in range(5):
            with page.watch() as lines:
                assert any(line.startswith(b'data: {"id"') for line in lines)
        stop(server)
        server = page.start("uvicorn")
        go_on()
    stop(server)


@case
def clients_that_leave_a_stream_hold_up_nobody():
    def has_no_subscriber():
        with raises(troupe.Error) as caught:
            node.request("shipped", timeout=0.2)
        return isinstance(caught[0], troupe.NotFound)

    need_module("fastapi"), need_module("uvicorn")
    page = Page()
    shown = Path("api.py").read_text()
    # Without `with` and `keep`, and without a collection that happens to help.
    careless = "import gc; gc.disable()\n" + re.sub(r"with await .*\n.*\n +async for message in shipped:",
                                                    'async for message in await app.state.node.subscribe("shipped"):',
                                                    shown)
    assert "keep" not in careless
    with join() as node:
        for code, is_behind in (shown, False), (careless, False), (careless, True):
            Path("api.py").write_text(code)
            server = page.start("uvicorn")
            eventually(lambda: page.post({"id": "first"}))
            with contextlib.ExitStack() as stack:
                for _ in range(5):
                    is_subscribed = threading.Event()
                    feeder = threading.Thread(target=feed, args=(node, is_subscribed))
                    feeder.start()
                    stack.enter_context(page.watch())
                    is_subscribed.set()
                    feeder.join()
                for _ in range(200 if is_behind else 0):  # The server is then cancelled in a send.
                    node.publish("shipped", "x" * 60000)
                assert is_behind or not has_no_subscriber()
            eventually(has_no_subscriber)
            with node.subscribe("shipped") as healthy:
                for _ in range(1500):
                    node.publish("shipped", bytes(60000), timeout=5)  # A stall takes 10 s.
                    healthy.receive(5)
            stop(server)


def feed(node, is_over):
    while not is_over.wait(0.02):
        node.publish("shipped", "subscribed")


def run_gunicorn(without):
    def workers():
        return set(Path(f"/proc/{server.pid}/task/{server.pid}/children").read_text().split())

    need_module("gunicorn")
    page = Page()
    server = page.start("gunicorn", without)
    with steady_orders(page) as go_on:
        old = workers()
        server.send_signal(signal.SIGHUP)
        eventually(lambda: not workers() & old)
        go_on()
        stop(server)
        server = page.start("gunicorn", without)
    stop(server)


@case
def gunicorn_loses_no_order_with_preload():
    run_gunicorn(None)


@case
def gunicorn_loses_no_order_without_preload():
    run_gunicorn("--preload")


@case
def gunicorn_outlasts_a_cluster_that_is_away_when_a_worker_starts():
    need_module("gunicorn")
    page, peer = Page(), int(os.environ["PEER_PID"])
    os.kill(peer, signal.SIGSTOP)
    server = page.start("gunicorn")
    with raises(subprocess.TimeoutExpired):
        server.wait(25)  # By default, a node waits for 20 s.
    os.kill(peer, signal.SIGCONT)
    eventually(lambda: page.post({"id": "first"}))
    stop(server)


@case
def django_loses_no_order_while_it_and_its_worker_restart():
    need_module("django"), need_module("gunicorn")
    page = Page()
    os.mkdir("project")
    os.chdir("project")
    assert page.start("startproject").wait() == 0
    page.save("shop/")
    with open("shop/settings.py", "a") as settings:
        settings.write('INSTALLED_APPS += ["shop"]\n')
    assert page.start("makemigrations").wait() == page.start("migrate").wait() == 0
    server = page.start("shop.wsgi")
    with steady_orders(page, "manage.py ship") as go_on:
        stop(server)
        server = page.start("shop.wsgi")
        go_on()
    stop(server)
    with contextlib.closing(sqlite3.connect("db.sqlite3")) as database:
        orders, shipped = database.execute("SELECT count(*), sum(is_shipped) FROM shop_order").fetchone()
    assert orders == shipped > 60


@case
def a_pool_that_is_joined_delivers_every_publish():
    page = Page()
    with join() as node:
        squares = node.subscribe("squares")
        for _ in range(3):
            assert page.start("pool").wait() == 0
            assert sorted(message.json() for message in take(squares, 300)) == [n * n for n in range(300)]


if __name__ == "__main__":
    main()
