#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Nodes that each have a network of their own (support/netns.py), while links between them are cut."""

import contextlib
import os
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, Fleet, Node, Puppets, are_whole, balanced, run, wait  # noqa: E402
from netns import Network, command, enter, why_not  # noqa: E402
from skips import Skip  # noqa: E402

SHORT_CUT_S = 3
LONG_CUT_S = 30 if FULL else 12
MESSAGES = 200


@contextlib.contextmanager
def network_of(count, kind, **options):
    if WHY_NOT is not None:
        raise Skip(f"no network namespaces: {WHY_NOT}")
    with Network(count) as network, Fleet(count, kind, **options) as fleet:
        for node, name in zip(fleet.nodes, network.names):
            node.host = network.host(node.index)
            node.prefix = ["ip", "netns", "exec", name]
            node.options["security.insecure"] = "true"
        for node in fleet.nodes:
            node.seeds = [fleet[0].address]
        fleet.start()
        wait(15, "all are members", lambda: are_whole(fleet.nodes))
        yield network, fleet


def stay_cut(seconds):
    """A cut has a length: this is no wait for something."""
    time.sleep(seconds)


def send_numbered(sender, ref):
    sender.ask(f"tell sender {ref} {MESSAGES}")
    sender.wait_event(event="sent", puppet="sender", error="TROUPE_OK")


def check_cut_is_survived(others, seconds):
    """Node 1 is cut off from others for a while; node 0 sends to it before, meanwhile and afterwards."""
    with network_of(3, Puppets) as (network, fleet):
        before = fleet[0].incarnations()
        fleet[0].ask("spawn sender")
        ref = fleet[1].ask("spawn receiver")["ref"]
        send_numbered(fleet[0], ref)
        with network.cut(1, others):
            send_numbered(fleet[0], ref)
            stay_cut(seconds)
            assert fleet[1].counts("receiver")["received"] <= MESSAGES, "nothing was cut"
        wait(20, "they see each other", lambda: are_whole(fleet.nodes))
        assert fleet[0].incarnations() == before, "somebody was removed"
        send_numbered(fleet[0], ref)
        wait(20, "all is there", lambda: fleet[1].counts("receiver")["received"] == 3 * MESSAGES)
        counts = fleet[1].counts("receiver")
        assert counts["gaps"] == 0 and counts["repeats"] == 0, counts
        for node in fleet.nodes:
            balanced(node)


# ---- cases --------------------------------------------------------------------------------------------


def a_node_that_is_cut_off_for_three_seconds_stays_and_gets_all():
    check_cut_is_survived([0, 2], SHORT_CUT_S)


def two_that_are_cut_off_from_each_other_only_stay_and_get_all():
    """The third one tells each that the other lives, for as long as it takes."""
    check_cut_is_survived([0], LONG_CUT_S)


def the_smaller_side_of_a_long_cut_gives_up_and_comes_back():
    # A node that is cut off alone first waits out a blackout, by default for longer than this cut.
    with network_of(3, Node, **{"cluster.blackout_ms": 1}) as (network, fleet):
        before = fleet[0].incarnations()
        with network.cut(1, [0, 2]):
            wait(LONG_CUT_S, "the larger side goes on", lambda: are_whole([fleet[0], fleet[2]]))
            stay_cut(LONG_CUT_S / 4)
            assert fleet[0].incarnations() == {address: row for address, row in before.items()
                                               if address != fleet[1].address}, "others have changed"
            assert fleet[1].address not in [address for address, row in fleet[1].members().items()
                                            if row[1] == "up"], "the smaller side lives on"
        wait(30, "it is back", lambda: are_whole(fleet.nodes))
        after = fleet[0].members()
        for node in fleet.nodes:
            is_same = before[node.address][0] == after[node.address][0]
            assert is_same == (node is not fleet[1]), f"node {node.index}"
        assert fleet[1].process.poll() is None and "node.rejoins" in fleet[1].log()


def a_guest_rejoins_after_its_address_has_vanished_and_returned():
    with network_of(2, Node, **{"cluster.blackout_ms": 3000}) as (network, (server, guest)):
        def is_member():
            own = guest.info()
            return own.get("state") == "up" and own["uid"] in [row[0] for row in server.members().values()]

        guest.process.terminate()
        guest.process.wait(30)
        guest.starts += 1
        with open(f"{guest.folder}/n1.{guest.starts}.log", "wb") as log:  # Unlike start(), this sets no node.bind.
            guest.launch(["--cluster.guest=true", f"--cluster.seeds={server.address}", f"--admin.socket={guest.admin}",
                          *(f"--{key}={value}" for key, value in guest.options.items())], log)
        wait(15, "the guest has joined", is_member)
        command(*guest.prefix, "ip", "addr", "flush", "dev", "eth0")
        wait(40, "the guest has given up", lambda: "node.away" in guest.log())
        wait(15, "its new node runs without a network", lambda: guest.info().get("state") == "joining")
        command(*guest.prefix, "ip", "addr", "add", f"{network.host(1)}/24", "dev", "eth0")
        wait(30, "the guest is back", is_member)


CASES = [
    a_node_that_is_cut_off_for_three_seconds_stays_and_gets_all,
    two_that_are_cut_off_from_each_other_only_stay_and_get_all,
    the_smaller_side_of_a_long_cut_gives_up_and_comes_back,
    a_guest_rejoins_after_its_address_has_vanished_and_returned,
]

enter()
WHY_NOT = why_not()
sys.exit(run(CASES))
