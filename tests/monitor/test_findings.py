#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Trouble with the store, with jobs and with actors, as the page in Chromium and `troupe top` tell of it."""

import contextlib
import json
import re
import signal
import subprocess
import sys
import time

from test_lease import SCRIPT, database
from watched import Watched, cluster, join

from fleet import TOOL, Fleet, run, wait
from views import HEALTHY, SHARED, Views

NO_WORKER = 'troupe_durable_jobs_without_worker{topic="jobs",consumer="billing"}'


@contextlib.contextmanager
def running(*command):
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            yield process
        finally:
            process.kill()


@contextlib.contextmanager
def cluster_with_one_store(count):
    """Only the last server has a store."""
    with Fleet(count, Watched) as fleet:
        fleet[-1].options["store.url"] = f"{fleet.folder}/shop.db"
        join(fleet)
        yield fleet


def append(node, topic, count):
    node.tool("pub", topic, "--durable", "--lines", "job\n" * count)


def work(node, topic, count, consumer="billing"):
    node.tool("sub", topic, "--consumer", consumer, "--count", str(count))


# ---- the store and its jobs -------------------------------------------------------------------------------


def jobs_without_a_worker_are_named_until_one_comes():
    with cluster_with_one_store(1) as (node,):
        views = Views(node)
        append(node, "jobs", 50)
        views.expect_row("consumers", Topic="jobs", State="no consumer", Lag="50")
        assert re.search(r"without a consumer\n.*\nshop-1 +50 +jobs\n", node.tool("top"))
        views.expect(HEALTHY)  # A log that is only read needs no consumer.
        node.tool("durable", "jobs", "remove-finished", "on", "--yes")
        views.expect("! The durable topic jobs has no worker for any consumer. Jobs that wait: 50.")
        work(node, "jobs", 50)
        views.expect(HEALTHY)
        append(node, "jobs", 549)
        views.expect("! The durable topic jobs has no worker for billing. Jobs that wait: 549.")
        views.expect_row("consumers", Consumer="billing", State="no worker", Lag="549")
        assert node.metrics()[NO_WORKER] == 549
        views.look("jobs")
        work(node, "jobs", 549)
        views.expect(HEALTHY)
        assert NO_WORKER not in node.metrics()


def a_worker_in_a_long_job_is_still_a_worker():
    with cluster_with_one_store(1) as (node,):
        append(node, "jobs", 20)
        node.order("worker billing jobs 14000000")
        views = Views(node)
        views.expect_row("consumers", Consumer="billing", State="", Lag="20")

        def has_finished_one():
            metrics = node.metrics()
            assert NO_WORKER not in metrics
            return metrics[NO_WORKER.replace("jobs_without_worker", "consumer_lag")] < 20

        wait(60, "the first job is done", has_finished_one)
        views.expect(HEALTHY)


def a_queue_that_finishes_nothing_is_named():
    with cluster_with_one_store(1) as (node,):
        for topic in "jobs", "reports", "mail":
            append(node, topic, 20)
        node.order("retrier billing jobs 0")
        node.order("worker printer reports 600000000")
        node.order("worker sender mail 0")
        views = Views(node)
        views.expect(r"! The jobs of billing in the durable topic jobs fail, and none has finished for \d+ s\.",
                     r"The workers of printer in the durable topic reports have finished no job for \d+ s\.",
                     seconds=90)
        assert "sender" not in str(views.lines())


def the_loss_of_the_only_store_is_named_on_the_other_nodes():
    with cluster_with_one_store(3) as fleet:
        views = Views(fleet[0])
        append(fleet[0], "jobs", 1)
        views.expect(HEALTHY)
        fleet[2].signal(signal.SIGTERM)
        assert fleet[2].process.wait(60) == 0
        views.expect("! The store is gone", "!", "shop-3 left the cluster")
        views.expect_row("stores", Node="shop-1", State="gone")
        assert views.page.texts("#consumers-panel:not([hidden]) p") == ["Not known without the store"]
        fleet[2].start()
        views.expect(HEALTHY)  # After some seconds, a note says that the topic has no consumer.
        assert not any(line.startswith("!") for lines in views.lines() for line in lines)


def stored_jobs_and_dead_letters_show_as_soon_as_their_node_is_up():
    with cluster_with_one_store(1) as (node,):
        append(node, "jobs", 3)
        node.order("rejecter billing jobs 0")
        dead = "! The durable topic jobs has dead letters: 3."
        Views(node).expect(dead)
        append(node, "mail", 80)
        work(node, "mail", 1)
        node.kill()
        node.start()
        wait(60, "it is up", lambda: node.get("/ready")[0] == 200)
        views = Views(node)
        views.expect(dead, seconds=8)
        views.expect_row("consumers", seconds=8, Topic="mail", Lag="79")
        views.expect("! The durable topic mail has no worker for billing")


def an_outage_of_postgresql_is_named_and_blames_no_worker():
    with database() as (url, folder), cluster(2, **{"store.url": url}) as fleet:
        views = Views(fleet[0])
        append(fleet[0], "jobs", 400)
        fleet[1].order("worker billing jobs 500000")
        views.expect_row("consumers", Consumer="billing", State="")
        views.expect(HEALTHY)
        subprocess.run([SCRIPT, "crash", folder], check=True, timeout=120)
        views.expect("! The store of shop-1 is failing: ")
        outage = "! The store of shop-1 is unavailable: ", "! The store of shop-2 is unavailable: "
        views.expect(*outage)
        time.sleep(12)  # The length of the outage: longer than a worker may be silent.
        views.expect(*outage)
        assert "no worker" not in str(views.lines())
        views.look("outage")
        subprocess.run([SCRIPT, "start", folder], check=True, timeout=120, stdout=subprocess.DEVNULL)
        views.expect(HEALTHY, seconds=60)


# ---- names ------------------------------------------------------------------------------------------------


def a_slow_subscriber_is_blamed_for_its_busy_topic_only():
    with cluster(2) as fleet:
        idle = [f"idle.{name}.with-a-name-of-some-length" for name in "abcdef"]
        fleet[1].order(f"subscriber café {','.join(['orders', *idle])} 20000")
        fleet[0].order("ticker checkout orders 7")
        views = Views(fleet[0])
        views.expect(r"! /user/shop/café on shop-2 (does not keep up|is at least \d+ ms behind) with orders: ")
        views.expect_row("mailboxes", Actor="/user/shop/café", Mail_from="orders",
                         Subscriptions=", ".join(reversed(idle[2:])) + " and 3 more")
        fleet[1].tool("tell", "/user/shop/café", "the shown path is valid")
        views.look("slow")


def a_screen_that_keeps_the_latest_is_no_finding_and_no_alert():
    with cluster(2) as fleet:
        fleet[1].order("screen prices px.> 5000")
        fleet[0].order("market feed px 5000")
        views = Views(fleet[1])
        views.expect_row("mailboxes", Actor="/user/shop/prices", State="skipping")
        wait(30, "its drops are counted", lambda: "subscriber too slow" in fleet[1].tool("top"))
        views.expect(HEALTHY)
        assert not any(value for name, value in fleet[1].metrics().items() if name.startswith("troupe_slow_receivers"))


def a_backlog_of_tells_is_not_blamed_on_an_idle_topic():
    with cluster(1) as (node,):
        node.order("subscriber billing orders 300000")
        views = Views(node)
        for _ in range(60):
            node.tool("tell", "/user/shop/billing", "x", check=False)
        views.expect(r"! /user/shop/billing on shop-1 .* with its mail: ")


def long_topics_keep_their_own_rows_and_their_rates_in_view():
    with cluster(1) as (node,):
        head, tail = "a" * 100, "z" * 100
        topics = [f"{head}{'b' * 80}.first", f"{head}{'b' * 80}.2nd", f"{head}.1.{tail}", f"{head}.2.{tail}"]
        for number, topic in enumerate(topics):
            node.order(f"subscriber s{number} {topic} 0")
            node.order(f"ticker t{number} {topic} 25")
        views = Views(node)
        wait(30, "each has a row", lambda: len([row for row in views.rows("topics") if "..." in row["Topic"]]) == 4)
        shown = re.findall(r"shop-1 +\d+ +a+\.\.\.(\S+) #\w{8}\n", node.tool("top"))
        assert sorted(name[-4:] for name in shown) == [".2nd", "irst", "zzzz", "zzzz"], shown
        views.look("long")


def a_stuck_troupe_sub_is_named_with_its_process():
    with cluster(1) as (node,), running(TOOL, "sub", "mail", "--socket", node.admin) as sub:
        wait(30, "it has subscribed", lambda: json.loads(node.tool("subscribers", "mail", "--json")))
        node.tool("pub", "mail", "--lines", ("x" * 40 + "\n") * 3000)  # Nobody reads the pipe.
        Views(node).expect(f"! /user/troupe-sub-{sub.pid} on shop-1 .* with mail: ")


# ---- the page ---------------------------------------------------------------------------------------------


def many_findings_can_be_opened_and_hide_no_other_kind():
    with cluster_with_one_store(1) as (node,):
        for number in range(11):
            node.order(f"subscriber crème{number} orders 0")
        append(node, "jobs", 3)
        node.order("rejecter billing jobs 0")
        node.tool("pub", "orders", "bad")
        views = Views(node)
        dead = "The durable topic jobs has dead letters: 3."
        views.expect(f"! {dead}")
        assert [line.startswith(dead) for line in views.page.texts("#findings li")] == [False] * 3 + [True]
        assert views.page.texts("#more-count") == ["And 5 more of the same kinds"]
        views.page.click("#more-count")
        assert views.page.call("() => [...folded.children].map((line) => line.checkVisibility())") == [True] * 5
        for lines in views.lines():
            assert len([line for line in lines if line.startswith("! /user/shop/crème")]) == 8, lines
        views.look("many")


def a_selection_outlasts_updates_but_hides_no_change():
    def select(selector):
        return page.call("""(selector) => {
            getSelection().selectAllChildren(document.querySelector(selector));
            return getSelection().toString();
        }""", selector)

    def await_updates():
        before = page.texts("#balance td")
        wait(30, "the page has changed", lambda: page.texts("#balance td") != before)

    with cluster(1) as (node,):
        node.order("subscriber billing orders 0")
        node.order("ticker checkout orders 10")
        views = Views(node)
        page = views.page
        views.expect(HEALTHY)
        select("#findings li")
        node.tool("pub", "orders", "bad")
        views.expect("! /user/shop/billing on shop-1 failed", ".")
        for selector in ("#findings li", "#incidents tbody tr"):
            selected = select(selector)
            await_updates()
            await_updates()
            assert "/user/shop/billing" in selected and page.call("() => getSelection().toString()") == selected


def stale_data_shows_its_age_and_a_new_token_is_asked_for():
    def first_line(pattern):
        wait(30, pattern, lambda: re.fullmatch(pattern, "".join(page.texts("#findings li"))))

    with cluster(1, **{"monitor.token": "old"}) as (node,):
        page = Views(node, login="me:old@").page
        first_line(f"{HEALTHY}.*")
        node.signal(signal.SIGTERM)
        node.process.wait(60)
        first_line(r"The node does not answer\. The data below is [2-9] s old\.")
        node.options["monitor.token"] = "n3w"
        node.start()
        first_line(r"The node does not accept the token\. Enter the current one\. The data below is \d+ s old\.")
        page.enter("#token", "n3w")
        first_line(f"{HEALTHY}.*")
        assert page.call("() => login.hidden && !document.querySelector('.stale')")


with SHARED:
    sys.exit(run([
        jobs_without_a_worker_are_named_until_one_comes,
        a_worker_in_a_long_job_is_still_a_worker,
        a_queue_that_finishes_nothing_is_named,
        the_loss_of_the_only_store_is_named_on_the_other_nodes,
        stored_jobs_and_dead_letters_show_as_soon_as_their_node_is_up,
        an_outage_of_postgresql_is_named_and_blames_no_worker,
        a_slow_subscriber_is_blamed_for_its_busy_topic_only,
        a_screen_that_keeps_the_latest_is_no_finding_and_no_alert,
        a_backlog_of_tells_is_not_blamed_on_an_idle_topic,
        long_topics_keep_their_own_rows_and_their_rates_in_view,
        a_stuck_troupe_sub_is_named_with_its_process,
        many_findings_can_be_opened_and_hide_no_other_kind,
        a_selection_outlasts_updates_but_hides_no_change,
        stale_data_shows_its_age_and_a_new_token_is_asked_for,
    ]))
