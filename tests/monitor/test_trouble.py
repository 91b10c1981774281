#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Trouble shows in the log, in the commands, in the metrics, and in a real Prometheus."""

import contextlib
import fcntl
import json
import os
import pty
import re
import signal
import struct
import subprocess
import sys
import tempfile
import termios
import urllib.parse
import urllib.request

from watched import cluster, node_with_store

from fleet import TOOL, free_port, run, wait
from skips import need

DEPLOY = os.path.join(os.environ["TROUPE_SOURCE_DIR"], "deploy")


@contextlib.contextmanager
def running(*command, **options):
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def prometheus(nodes):
    """Yields a function that answers a query."""
    def ask(query):
        url = f"http://{address}/api/v1/query?" + urllib.parse.urlencode({"query": query})
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=10) as response:
                return json.load(response)["data"]["result"]
        except OSError:
            return []

    address = f"127.0.0.1:{free_port()}"
    with tempfile.TemporaryDirectory() as folder:
        with open(f"{folder}/prometheus.yml", "w", encoding="ascii") as file:
            targets = [f"127.0.0.1:{node.monitor}" for node in nodes]
            json.dump({"global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
                       "rule_files": [f"{DEPLOY}/alerts.yml"],
                       "scrape_configs": [{"job_name": "troupe", "static_configs": [{"targets": targets}]}]}, file)
        with running(need("prometheus"), f"--config.file={folder}/prometheus.yml", "--log.level=warn",
                     f"--storage.tsdb.path={folder}/data", f"--web.listen-address={address}"):
            yield ask


def subscribers(node, *topic):
    return [(row["topic"], row["group"], row["node"], row["reached"])
            for row in json.loads(node.tool("subscribers", *topic, "--json"))]


def a_crash_and_a_stopped_actor_stay_visible_and_grafana_gets_answers():
    with cluster(3) as fleet, node_with_store() as stored, prometheus([*fleet, stored]) as ask:
        node = fleet[0]
        stored.tool("call", "bank.teller.deposit", '{"cents": 1}')
        node.order("subscriber billing orders 0")
        wait(30, "it has subscribed", lambda: subscribers(node, "orders"))
        fleet[2].kill()
        node.tool("pub", "orders", "--lines", "bad\n" * 11)
        wait(30, "the log has an error", lambda: re.search(r"(?i)error .*actor.stopped.*/shop/billing", node.log()))
        assert re.search(r"(?i)warn .*actor.failed.*/shop/billing", node.log())
        assert [node.metrics()[f"troupe_{name}_total"] for name in (
            "actor_failures", "actor_restarts", "actors_stopped_by_failure")] == [11, 10, 1]
        wait(30, "the member is removed", lambda: "shop-3" not in node.view())
        top = fleet[1].tool("top")
        assert top.count("! shop-3 crashed") == top.count("! /user/shop/billing on shop-1 was stopped") == 1, top
        wait(60, "the alerts fire", lambda: {"TroupeMemberLost", "TroupeActorStopped", "TroupeActorsFailing"} <= {
            row["metric"]["alertname"] for row in ask('ALERTS{alertstate="firing"}')})
        with open(f"{DEPLOY}/grafana.json", encoding="ascii") as file:
            panels = json.loads(file.read().replace("$instance", ".*").replace("$__rate_interval", "1m"))["panels"]
        for query in (target["expr"] for panel in panels for target in panel["targets"]):
            wait(30, query, lambda query=query: ask(query) or node.tool("pub", "nobody", "a drop") is None)


def a_member_that_leaves_is_not_lost():
    with cluster(2) as fleet:
        fleet[1].signal(signal.SIGTERM)
        wait(30, "the member is removed", lambda: "shop-2" not in fleet[0].view())
        assert fleet[0].metrics()["troupe_members_lost_total"] == 0


def slow_calls_requests_and_mailboxes_show_in_the_next_scrape():
    def slow(name, label=""):
        metrics = node.metrics()
        below, count = (metrics[f'troupe_{name}_seconds_bucket{{{label}le="{le}"}}'] for le in ("0.033554432", "+Inf"))
        return count - below

    with cluster(1) as (node,):
        node.order("subscriber billing orders 50000")
        wait(30, "it has subscribed", lambda: subscribers(node, "orders"))
        assert slow("request") == 0
        node.tool("request", "orders", "x")
        node.tool("call", "bank.teller.deposit", '{"cents": 50000}')
        method = 'method="bank.teller.deposit",'
        assert slow("request") == slow("server_call", method) == slow("client_call", method) == 1
        before = slow("mailbox_wait", 'behavior="subscriber",')
        node.tool("pub", "orders", "--lines", "x\n" * 8)
        node.tool("request", "orders", "x")
        wait(30, "the wait is counted", lambda: slow("mailbox_wait", 'behavior="subscriber",') > before)


def memory_and_the_backlog_of_a_thread_are_explained():
    with cluster(1) as (node,), running(TOOL, "sub", "mail", "--socket", node.admin, stdout=subprocess.PIPE):
        node.order("hoard - - 2000")
        wait(30, "the carts exist", lambda: node.metrics().get('troupe_actors{behavior="cart"}') == 2000)
        metrics = node.metrics()
        assert 2000 * 4096 < metrics['troupe_actor_memory_bytes{behavior="cart"}'] < metrics[
            "troupe_process_memory_bytes"]
        assert node.view()["shop-1"]["report"]["behaviors"][0]["behavior"] == "cart"
        wait(30, "it has subscribed", lambda: subscribers(node, "mail"))
        node.tool("pub", "mail", "--lines", ("x" * 40 + "\n") * 3000)  # Nobody reads the pipe.
        wait(30, "the inbox is named", lambda: re.search(r"! /user/.* with mail: \d+ messages", node.tool("top")))


def subscribers_tells_whom_a_publish_reaches():
    with cluster(2) as (first, second), contextlib.ExitStack() as stack:
        for words in ("jobs.* --group workers", "jobs.*.done", "jobs.>", "Jobs.eu", "jobs.eu",
                      "jobs.eu --group troupe.queue.a", "unrelated"):
            stack.enter_context(running(TOOL, "sub", *words.split(), "--socket", second.admin))
        wait(30, "all are known", lambda: len(subscribers(first, "jobs.eu") + subscribers(first, "unrelated")) == 7)
        for node in (first, second):
            assert subscribers(node, "jobs.eu") == [
                ("Jobs.eu", "", "shop-2", "no: the name differs"),
                ("jobs.*", "workers", "shop-2", "one of the group"),
                ("jobs.*.done", "", "shop-2", "no: the pattern does not match"),
                ("jobs.>", "", "shop-2", "yes"),
                ("jobs.eu", "", "shop-2", "yes"),
                ("jobs.eu", "troupe.queue.a", "shop-2", "one of the group")]
            assert "jobs.*.done" in node.tool("topics")
        assert len(set(subscribers(first))) == len(subscribers(first))  # The hub subscribes on each dispatcher.
        assert "unrelated" in second.tool("tree")
        for words in (["subscribers", ""], ["log", "loud"], ["sub", "a*", "--pattern"], ["down", "::"]):
            assert subprocess.run([TOOL, *words, "--socket", first.admin], check=False).returncode == 2, words


def top_fits_its_terminal_and_quits_on_q():
    def page(number):
        text = ""
        while not (match := re.search(rf"\[\?7l([^\x1b]*\n{number}/[^\x1b]*)\x1b", text)):
            text += os.read(master, 65536).decode()
        return match[1].splitlines()

    master, slave = pty.openpty()
    fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("HHHH", 8, 40, 0, 0))
    mode = termios.tcgetattr(slave)
    with cluster(1) as (node,), running(TOOL, "top", "--socket", node.admin, stdin=slave, stdout=slave) as top:
        lines = page(1)
        assert len(lines) == 8 and max(map(len, lines)) == 40 and lines[2].startswith("NODE"), lines
        os.write(master, b" ")
        assert page(2)[0] != lines[0]
        os.write(master, b"q")
        assert top.wait(30) == 0 and termios.tcgetattr(slave) == mode


sys.exit(run([
    a_crash_and_a_stopped_actor_stay_visible_and_grafana_gets_answers,
    a_member_that_leaves_is_not_lost,
    slow_calls_requests_and_mailboxes_show_in_the_next_scrape,
    memory_and_the_backlog_of_a_thread_are_explained,
    subscribers_tells_whom_a_publish_reaches,
    top_fits_its_terminal_and_quits_on_q,
]))
