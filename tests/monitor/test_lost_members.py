#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Crashes and splits, as the page in Chromium and `troupe top` tell of them."""

import signal
import sys

from watched import Watched, cluster, join

import netns
from browser import chromium
from fleet import Fleet, are_whole, run, wait
from skips import Skip
from views import HEALTHY, SHARED, Views


def a_crash_loop_is_red_also_while_its_server_is_back():
    with cluster(3) as fleet:
        views = Views(fleet[0])
        views.expect(HEALTHY)
        for _ in range(3):
            fleet[2].kill()
            fleet[2].start()
            wait(60, "it is back", lambda: are_whole(fleet.nodes))
        loop = r"! shop-3 crashed or was cut off 3 times, most recently \d+ s ago, and is back\.$"
        views.expect(loop, ".")
        Views(fleet[2]).expect(loop, ".")


def a_server_is_back_under_another_name():
    with cluster(3) as fleet:
        views = Views(fleet[0])
        fleet[2].kill()
        views.expect(r"! shop-3 crashed or was cut off \d+ s ago, and is not back\.")
        fleet[2].options["node.name"] = "renamed"
        fleet[2].start()
        views.expect(HEALTHY, r"shop-3 crashed or was cut off \d+ s ago, and is back\.")


def killed_and_frozen_guests_are_remembered_but_not_one_that_leaves():
    with cluster(1) as (server,), Fleet(3, Watched, seeds=[server.address], **{"cluster.guest": "true"}) as guests:
        killed, frozen, leaving = guests.nodes
        killed.options["node.name"], frozen.options["node.name"], leaving.options["node.name"] = "", "mail", "tidy"
        guests.start()
        wait(30, "the guests are there", lambda: len(server.members()) == 4 and leaving.has_set_up())
        views = Views(server)
        leaving.signal(signal.SIGTERM)
        wait(30, "it has left", lambda: len(server.members()) == 3)
        views.expect(HEALTHY, ".")
        killed.kill()
        frozen.signal(signal.SIGSTOP)
        wait(60, "both are removed", lambda: len(server.members()) == 1)
        lost = (f"! The guest troupe-watched@{killed.address} crashed or was cut off",
                "! The guest mail crashed or was cut off")
        views.expect(*lost)
        frozen.signal(signal.SIGCONT)
        wait(60, "it is back", lambda: len(server.members()) == 2)
        views.expect(*lost)
        assert server.metrics()["troupe_members_lost_total"] == 0, "a guest raises no critical alert"


def the_survivor_of_three_names_both_and_remembers_them():
    with cluster(3) as fleet:
        views = Views(fleet[0])
        fleet[1].kill()
        fleet[2].kill()
        views.expect("! shop-1 is not up: its state is joining", "! shop-2 crashed .* not back",
                     "! shop-3 crashed .* not back", seconds=90)
        fleet[1].start()
        fleet[2].start()
        views.expect(HEALTHY, "shop-2 crashed .* is back", "shop-3 crashed .* is back", seconds=90)
        views.expect_row("incidents", Member_or_actor="shop-2", State="back", Seen_by="shop-1")


def each_side_of_a_split_names_the_other():
    if (why := netns.why_not()) is not None:
        raise Skip(f"no network namespaces: {why}")
    with netns.Network(3) as network, Fleet(3, Watched, **{"security.insecure": "true"}) as fleet:
        for node, name in zip(fleet.nodes, network.names):
            node.host, node.prefix = network.host(node.index), ["ip", "netns", "exec", name]
            node.seeds = [f"{network.host(0)}:{fleet[0].port}"]
        join(fleet)
        with network.inside(0), chromium() as browser:
            majority = Views(fleet[0], browser)
            majority.expect(HEALTHY)
            with network.cut(2, [0, 1]):
                majority.expect("! shop-3 crashed or was cut off .* not back", ".", seconds=60)
                with network.inside(2), chromium() as other:
                    Views(fleet[2], other).expect("! shop-3 is not up", "! shop-1 crashed or was cut off .* not back",
                                                  "! shop-2 crashed or was cut off .* not back", seconds=90)
            majority.expect(HEALTHY, "shop-3 crashed or was cut off [0-9]+ s ago, and is back",
                            "shop-1 crashed or was cut off from shop-3 .* is back", seconds=90)
            with network.cut(2, [0, 1]), network.inside(2):
                wait(90, "it has lost again", lambda: len(fleet[2].members()) <= 1)
            majority.expect("! shop-3 crashed or was cut off 2 times, .* is back",
                            "shop-1 crashed or was cut off from shop-3 .* is back", seconds=90)


with SHARED:
    sys.exit(run([
        a_crash_loop_is_red_also_while_its_server_is_back,
        a_server_is_back_under_another_name,
        killed_and_frozen_guests_are_remembered_but_not_one_that_leaves,
        the_survivor_of_three_names_both_and_remembers_them,
        each_side_of_a_split_names_the_other,
    ]))
