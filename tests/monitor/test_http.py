#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The monitor's probes, its metrics, and who may read them."""

import base64
import difflib
import os
import re
import signal
import socket
import ssl
import subprocess
import sys
import tempfile

from watched import ABSENT_SERVER, Watched, cluster, node_with_store

from fleet import TOOL, Fleet, run, wait
from gate import certificate
from skips import need

DEPLOY = os.path.join(os.environ["TROUPE_SOURCE_DIR"], "deploy")
METRICS = os.path.join(os.environ["TROUPE_SOURCE_DIR"], "spec", "metrics.md")


def a_node_is_unready_while_it_joins_while_a_check_fails_and_while_it_drains():
    with Fleet(2, Watched, **{"node.stop_timeout_ms": "60s"}) as fleet:
        node = fleet[1].start()
        wait(30, "the monitor answers", lambda: node.get("/alive") == (200, "alive\n"))
        wait(30, "it says why it waits", lambda: node.get("/ready")[1].startswith("joining: "))
        assert node.get("/ready")[0] == 503
        assert node.metrics()["troupe_node_up"] == 0
        assert node.view()["shop-2"]["state"] == "joining"
        fleet[0].start()
        wait(30, "it is ready", lambda: node.get("/ready") == (200, "ready\n") and node.has_set_up())
        node.order("unready - - 1")
        wait(30, "the check fails", lambda: node.get("/ready") == (503, "database: no connection\n"))
        node.order("block - - 30000000")
        wait(30, "a dispatcher is stuck", node.has_stuck_dispatcher)
        node.signal(signal.SIGTERM)
        wait(30, "it drains", lambda: node.get("/ready") == (503, "draining\n"))
        assert node.get("/alive")[0] == 200


def a_hung_dispatcher_makes_a_node_unready_and_the_monitor_goes_on():
    with cluster(1) as (node,):
        before = node.metrics()
        node.order("block - - 7000000")
        wait(30, "a dispatcher is stuck", node.has_stuck_dispatcher)
        during = node.metrics()
        assert all(during.get(series, value) >= value for series, value in before.items() if "_total" in series)
        assert during['troupe_actors{behavior="control"}'] == 1
        wait(30, "it is unready", lambda: "has been in one callback for" in node.get("/ready")[1])
        report = node.view()["shop-1"]["report"]
        assert [row["answers"] for row in report["dispatchers"]].count(False) == 1
        assert [row["path"] for row in report["blocking"]] == ["/user/shop"]
        wait(30, "it is ready again", lambda: node.get("/ready")[0] == 200)
        busy = [value for series, value in node.metrics().items() if series.startswith("troupe_dispatcher_busy")]
        assert max(busy) >= 6.9 and min(busy) < 6.9, busy


def a_node_with_entities_is_unready_while_all_its_user_dispatchers_hang():
    with node_with_store(**{"dispatchers.threads": 1}) as node:
        wait(30, "the singleton runs", lambda: node.metrics()['troupe_entities{kind="clock"}'] == 1)
        node.order("block - - 60000000")
        wait(30, "it is unready", lambda: node.get("/ready")[0] == 503)
        assert node.get("/ready")[1].startswith("dispatcher default-0 has been in one callback for ")
        metrics = node.metrics()
        assert metrics["troupe_store_available"] == metrics['troupe_shards_owned{kind="clock"}'] == 1
        assert metrics["troupe_store_commits_total"] > 0 and 0 < metrics["troupe_store_commit_seconds_total"] < 600
        subprocess.run([need("promtool"), "check", "metrics"], input=node.get("/metrics")[1], text=True, check=True)


def a_node_whose_store_is_away_stays_ready_and_shows_no_password():
    with node_with_store(ABSENT_SERVER) as node:
        wait(30, "the problem is told", lambda: node.view()["shop-1"]["report"]["store"]["problem"])
        assert node.get("/ready") == (200, "ready\n")
        assert node.metrics()["troupe_store_available"] == node.metrics()['troupe_shards_owned{kind="clock"}'] == 0
        assert "s3cr3t" not in node.get("/metrics")[1] + node.get("/cluster.json")[1] + node.log()


def the_metrics_count_what_happened():
    with cluster(2) as fleet:
        node = fleet[0]
        for _ in range(3):
            node.tool("pub", "nobody", "hello")
        for each in fleet:
            each.tool("call", "bank.teller.deposit", '{"cents": 1}')
        wait(30, "the drops are counted",
             lambda: node.metrics()['troupe_messages_dropped_total{kind="user",reason="no subscriber"}'] == 3)
        metrics = node.metrics()
        for series, value in {'troupe_members{state="up"}': 2, "troupe_members_unreachable": 0, "troupe_node_up": 1,
                              f'troupe_link_up{{peer="{fleet[1].address}"}}': 1, 'troupe_hub_connections{hub="hub"}': 0,
                              f'troupe_gateway_sessions{{address="127.0.0.1:{node.monitor}"}}': 1,
                              'shop_orders_total{state="paid"}': 2, r'shop_orders_total{state="\"\\\n"}': 1.5}.items():
            assert metrics[series] == value, (series, metrics[series])
        assert sum(each.metrics().get('troupe_server_calls_total{method="bank.teller.deposit"}', 0)
                   for each in fleet) == 2
        subprocess.run([need("promtool"), "check", "metrics"], input=node.get("/metrics")[1], text=True, check=True)


def a_name_keeps_its_accents_in_a_label():
    with node_with_store() as node:
        node.tool("pub", "--durable", "aufträge", "tea", "--delay", "1h")
        wait(30, "the label is the name", lambda: 'troupe_durable_delayed{topic="aufträge"}' in node.metrics())


def the_alerts_fire_when_they_should_and_use_metrics_that_exist():
    subprocess.run([need("promtool"), "test", "rules", os.path.join(os.path.dirname(__file__), "alerts.test.yml")],
                   check=True)
    with cluster(2) as fleet, node_with_store() as node, open(f"{DEPLOY}/alerts.yml", encoding="utf-8") as file:
        node.tool("call", "bank.teller.deposit", '{"cents": 1}')
        names = {series.split("{")[0] for series in fleet[0].metrics() | node.metrics()}
        used = set(re.findall(r"\btroupe_\w+", file.read()))
        assert used and used <= names, used - names


def the_list_of_metrics_has_what_nodes_serve():
    options = {"nats.address": "127.0.0.1:0", "trace.enabled": "true"}
    with cluster(2) as fleet, node_with_store(**options) as node, open(METRICS, encoding="utf-8") as file:
        node.tool("call", "bank.teller.deposit", '{"cents": 1}')
        text = fleet[0].get("/metrics")[1] + node.get("/metrics")[1]
        families = re.findall(r"^# HELP (troupe_\w+) (.*)\n# TYPE \1 (\w+)", text, re.M)
        served = sorted({f"| `{name}` | {kind} | {meaning} |\n" for name, meaning, kind in families})
        listed = [line for line in file if line.startswith("| `troupe_")]
        assert served == listed, "".join(difflib.unified_diff(listed, served, METRICS, "/metrics"))


def a_token_guards_all_but_the_probes():
    with tempfile.NamedTemporaryFile() as file:
        file.write(b"\xef\xbb\xbfs3cr3t:x\r\n")
        file.flush()
        with cluster(1, **{"monitor.token_file": file.name}) as (node,):
            assert [node.get(path)[0] for path in ("/alive", "/ready")] == [200, 200]
            assert {node.get(path)[0] for path in ("/", "/metrics", "/cluster.json", "/dashboard.js", "/no")} == {401}
            for wrong in ("", "Bearer", "Bearer s3cr3t:", "Bearer s3cr3t:xs3cr3t:x", "Basic", "Basic !", "s3cr3t:x",
                          "Basic " + "A" * 5000, "Basic " + base64.b64encode(b"s3cr3t:x").decode(), "Other s3cr3t:x"):
                assert node.get("/metrics", Authorization=wrong)[0] == 401, wrong
            for right in ("Bearer s3cr3t:x", "bearer s3cr3t:x", "Basic " + base64.b64encode(b"me:s3cr3t:x").decode()):
                assert node.get("/metrics", Authorization=right, Host="shop.example")[0] == 200, right
            assert "s3cr3t" not in node.log()


def a_client_certificate_guards_all_but_the_probes():
    def client(paths=None):
        context = ssl.create_default_context(cafile=own["certificate"])
        context.check_hostname = False
        if paths:
            context.load_cert_chain(paths["certificate"], paths["key"])
        return context

    with certificate() as own, certificate() as trusted, cluster(1, **{
            "monitor.certificate_file": own["certificate"], "monitor.key_file": own["key"],
            "monitor.ca_file": trusted["certificate"]}) as (node,):
        assert node.get("/ready", context=client())[0] == 200
        assert node.get("/metrics", context=client())[0] == 403
        assert node.get("/metrics", context=client(trusted))[0] == 200
        try:
            assert node.get("/metrics", context=client(own))[0] == 0
        except ssl.SSLError:
            pass


def options_that_would_expose_the_node_or_cannot_work_are_refused():
    def check(*flags):
        done = subprocess.run([TOOL, "node", "--check", *flags], capture_output=True, text=True, check=False)
        return done.stderr if done.returncode != 0 else "good"

    everywhere = "--monitor.address=0.0.0.0:9600"
    assert "beyond loopback" in check(everywhere)
    assert check(everywhere, "--security.insecure=true") == check(everywhere, "--monitor.token=abc") == "good"
    assert "one word" in check(everywhere, "--monitor.token=a b")
    assert "/no/token" in check(everywhere, "--monitor.token_file=/no/token")
    assert "IP address" in check("--monitor.address=shop.example:9600")
    assert "monitor.key_file" in check(everywhere, "--monitor.ca_file=ca.pem")
    assert "/no/key" in check("--monitor.address=[::1]:0", "--monitor.certificate_file=/no/key",
                              "--monitor.key_file=/no/key")
    with tempfile.NamedTemporaryFile() as empty, certificate() as own:
        assert "one word" in check(everywhere, f"--monitor.token_file={empty.name}")
        assert "beyond loopback" in check(everywhere, f"--monitor.certificate_file={own['certificate']}",
                                          f"--monitor.key_file={own['key']}")


def odd_requests_get_an_answer_and_drop_no_message():
    def raw(*pieces):
        with socket.create_connection(("127.0.0.1", node.monitor), timeout=30) as connection:
            try:
                for piece in pieces:
                    connection.sendall(piece)
                connection.shutdown(socket.SHUT_WR)
                return connection.makefile("rb").read()
            except OSError:
                return b""

    with cluster(1) as (node,):
        assert node.get("/metrics", "POST")[0] == 405
        assert node.get("/metrics", "HEAD") == (200, "")
        assert node.get("/../etc/passwd")[0] == 404
        assert node.get("/ready?verbose=%zz")[0] == 200
        assert node.get("/metrics", Host="evil.example:80")[0] == 403
        assert node.get("/metrics", Host="localhost:80")[0] == node.get("/", Host="[::1]:80")[0] == 200
        assert raw(b"GET /metrics HTTP/1.0\r\n\r", b"\n").startswith(b"HTTP/1.1 200")
        assert raw(b"GET /metrics HTTP/1.1\r\n\r\n" * 3).count(b"HTTP/1.1 ") == 1
        assert raw(b"\0\xff\r\n\r\n").startswith(b"HTTP/1.1 400")
        assert raw() == raw(b"GET /") == raw(b"GET /" + b"a" * 100000 + b" HTTP/1.1\r\n\r\n") == b""
        assert not any(value for series, value in node.metrics().items() if "messages_dropped" in series)


sys.exit(run([
    a_node_is_unready_while_it_joins_while_a_check_fails_and_while_it_drains,
    a_hung_dispatcher_makes_a_node_unready_and_the_monitor_goes_on,
    a_node_with_entities_is_unready_while_all_its_user_dispatchers_hang,
    a_node_whose_store_is_away_stays_ready_and_shows_no_password,
    the_metrics_count_what_happened,
    a_name_keeps_its_accents_in_a_label,
    the_alerts_fire_when_they_should_and_use_metrics_that_exist,
    the_list_of_metrics_has_what_nodes_serve,
    a_token_guards_all_but_the_probes,
    a_client_certificate_guards_all_but_the_probes,
    options_that_would_expose_the_node_or_cannot_work_are_refused,
    odd_requests_get_an_answer_and_drop_no_message,
]))
