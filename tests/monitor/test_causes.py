#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Green means healthy, and red names its cause: the page in Chromium and `troupe top`, with actors in C and Python."""

import json
import signal
import sys
import time

from watched import cluster, python_guest

from fleet import run, wait
from views import HEALTHY, SHARED, Views

BILLING = """
class Billing:
    def receive(self, message):
        raise KeyError("price")
"""


def a_python_actor_that_raises_is_named_with_its_exception() -> None:
    programs = [BILLING + "actor = node.spawn('billing', Billing, topic='orders')", BILLING + """
async def main():
    async with troupe.aio.Node({"node.name": "loop"}, seeds=SEED) as other:
        actor = await other.spawn("tax", Billing, topic="orders")
        print(flush=True)
        await asyncio.sleep(600)
asyncio.run(main())"""]
    with cluster(1) as (node,), python_guest(node, "py", programs[0]), python_guest(node, "idle", programs[1]):
        views = Views(node)
        views.expect(HEALTHY)
        node.order("ticker checkout orders 200")
        views.expect(r"! /user/billing on py failed \d+ s ago: KeyError: 'price'\. Failures so far: \d+\.",
                     r"! /user/tax on loop failed \d+ s ago: KeyError: 'price'\.")
        views.look("python")


def a_python_subscription_is_named_after_its_topic() -> None:
    program = """
slow = node.subscribe("orders.>", lambda message: time.sleep(0.2))
broken = node.subscribe("prices", lambda message: 1 / 0)
watch = node.watch_presence("prices", lambda topic, subscribers: {}[topic])"""
    with cluster(1) as (node,), python_guest(node, "py", program):
        node.order("ticker checkout orders.new 20")
        node.tool("pub", "prices", "7")
        Views(node).expect(r"! /user/sub-\d+-orders\.> on py is at least \d+ ms behind with orders\.>: ",
                           r"! /user/sub-\d+-prices on py failed \d+ s ago: ZeroDivisionError: division by zero\.",
                           r"! /user/sub-\d+-prices on py failed \d+ s ago: KeyError: 'prices'\.")


def a_paused_subscriber_is_named_and_so_is_its_topic() -> None:
    with cluster(1) as (node,), python_guest(node, "py", "sub = node.subscribe('orders', id)") as guest:
        node.order("ticker checkout orders 200")
        views = Views(node)
        views.expect(HEALTHY)
        guest.send_signal(signal.SIGSTOP)
        views.expect(r"! shop-1 drops \d+ messages a second: no subscriber\. A topic that loses them: orders\.",
                     r"! The guest py crashed or was cut off ", seconds=90)
        views.expect_row("drops", Reason="no subscriber", Topic="orders")
        views.look("paused")


def a_server_that_has_left_is_noted_until_it_is_back() -> None:
    with cluster(3) as fleet:
        views = Views(fleet[0])
        fleet[2].signal(signal.SIGTERM)
        assert fleet[2].process.wait(60) == 0
        views.expect(HEALTHY, r"shop-3 left the cluster \d+ s ago, and is not back\.")
        views.look("left")
        fleet[2].start()
        wait(60, "the note goes", lambda: "shop-3" not in str(views.lines()))


def a_crash_that_is_over_names_no_bystander() -> None:
    with cluster(3) as fleet, python_guest(fleet[0], "feeder", ""):
        views = Views(fleet[0])
        fleet[2].kill()
        views.expect("! shop-3 crashed", seconds=60)
        fleet[2].start()
        views.expect(HEALTHY, r"shop-3 crashed or was cut off \d+ s ago, and is back\.", seconds=60)


def a_backlog_from_before_the_first_look_names_its_topic() -> None:
    with cluster(1) as (node,):
        node.order("subscriber audit prices 0")
        node.order("subscriber <billing> orders,prices 200000")
        wait(30, "it has subscribed", lambda: json.loads(node.tool("subscribers", "orders", "--json")))
        node.order("ticker feed prices 2000")
        node.tool("pub", "orders", "--lines", "order\n" * 600)
        time.sleep(12)  # Nobody looks for longer than the node keeps its samples of topics.
        Views(node).expect(r"! /user/shop/<billing> on shop-1 .* with orders: ")
        node.tool("tell", "/user/shop/<billing>", "the shown path is valid")


def many_quiet_topics_show_by_their_prefix() -> None:
    program = """
while True:
    for number in range(5000):
        node.publish(f"px.eu.{number}", "7")
    time.sleep(1)"""
    with cluster(2) as fleet:
        fleet[1].order("screen prices px.> 0")
        fleet[1].order("subscriber audit orders.new 0")
        fleet[0].order("ticker checkout orders.new 200")
        with python_guest(fleet[0], "feed", "print(flush=True)" + program):
            views = Views(fleet[0])
            wait(30, "the prefix is first", lambda: [row["Topic"] for row in views.rows("topics")][:1] == ["px.eu.>"])
            wait(30, "top has it too", lambda: " px.eu.>\n" in fleet[0].tool("top"))
            assert "orders.>" not in str(views.rows("topics"))


def a_phone_shows_all_members_and_whole_names() -> None:
    with cluster(5) as fleet:
        topic = "plant." * 20 + "pressure"
        fleet[1].order(f"subscriber gauge {topic} 0")
        fleet[0].order(f"ticker sensor {topic} 25")
        views = Views(fleet[0])
        views.expect_row("topics", Topic=topic, On="shop-2")
        views.look("five")
        views.page.resize(375, 2400)
        assert views.page.call("() => members.scrollHeight <= members.clientHeight")
        assert views.page.call("""() => {
            const range = new Range();
            range.selectNodeContents(topics.querySelector("td:last-child"));
            return range.getClientRects().length;
        }""") == 1, "the node's name is on one line"


with SHARED:
    sys.exit(run([
        a_python_actor_that_raises_is_named_with_its_exception,
        a_python_subscription_is_named_after_its_topic,
        a_paused_subscriber_is_named_and_so_is_its_topic,
        a_server_that_has_left_is_noted_until_it_is_back,
        a_crash_that_is_over_names_no_bystander,
        a_backlog_from_before_the_first_look_names_its_topic,
        many_quiet_topics_show_by_their_prefix,
        a_phone_shows_all_members_and_whole_names,
    ]))
