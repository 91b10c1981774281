#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""An operator sees that a guest is away, and a supervisor sees that a guest has lost messages."""

import contextlib
import signal
import sys

from watched import Watched

from fleet import SLOWNESS, Fleet, run, wait


@contextlib.contextmanager
def server_and_guest(**options):
    with Fleet(2, Watched) as fleet:
        server, guest = fleet.nodes
        server.seeds = guest.seeds = [server.address]
        guest.options |= {"cluster.guest": "true"} | options
        fleet.start()
        wait(30, "both are ready", lambda: all(node.get("/ready")[0] == 200 and node.has_set_up() for node in fleet))
        yield server, guest


def stop(node):
    node.signal(signal.SIGTERM)
    return node.process.wait(30 * SLOWNESS)


def shown(guest):
    metrics = guest.metrics()
    return (guest.get("/ready")[0], guest.view().get("shop-2", {}).get("state"), metrics["troupe_node_away"],
            metrics["troupe_node_reconnects_total"])


def readiness_the_dashboard_and_the_metrics_show_that_a_guest_is_away():
    with server_and_guest() as (server, guest):
        wait(15, "it shows as a member", lambda: shown(guest) == (200, "guest", 0, 0))
        assert stop(server) == 0
        wait(30, "it has given up its cluster", lambda: "node.away" in guest.log())
        wait(15, "it shows as away", lambda: shown(guest) == (503, "away", 1, 0))
        assert "away" in guest.tool("top")
        assert guest.get("/alive")[0] == 200
        server.start()
        wait(30, "it shows as a member again", lambda: shown(guest) == (200, "guest", 0, 1))
        assert stop(guest) == 0


@contextlib.contextmanager
def guest_that_drops_publishes():
    with server_and_guest() as (server, guest):
        server.order("subscriber worker jobs 0")
        guest.tool("pub", "jobs", "first", "--confirm", "--wait", "20s")
        assert stop(server) == 0
        wait(30, "it is away", lambda: "node.away" in guest.log())
        guest.order("ticker feed jobs 10")
        wait(15, "it drops publishes", lambda: any(
            value for series, value in guest.metrics().items() if "dropped" in series and "unreachable" in series))
        yield server, guest


def bring_back(server, guest):
    server.start()
    wait(30, "it is back", lambda: "node.back" in guest.log())
    assert "dropped=0" not in guest.log()


def a_signal_after_an_outage_that_the_log_has_reported_exits_with_0():
    with guest_that_drops_publishes() as (server, guest):
        bring_back(server, guest)
        assert stop(guest) == 0 and "node.tells_lost" not in guest.log(), guest.log()


def a_signal_during_an_outage_that_drops_publishes_exits_with_4():
    with guest_that_drops_publishes() as (_, guest):
        assert stop(guest) == 4 and "node.tells_lost" in guest.log()


def a_leave_after_an_outage_that_has_dropped_publishes_exits_with_4():
    with guest_that_drops_publishes() as (server, guest):
        bring_back(server, guest)
        guest.tool("leave")
        assert guest.process.wait(30 * SLOWNESS) == 4 and "node.tells_lost" in guest.log()


def a_guest_whose_stop_leaves_jobs_undone_exits_with_4():
    with server_and_guest(**{"node.stop_timeout_ms": 500}) as (server, guest):
        guest.order("subscriber worker jobs 100000")
        server.tool("pub", "jobs", "first", "--confirm", "--wait", "20s")
        server.order("publisher feed jobs 0")
        wait(30, "the worker has a backlog", lambda: "/user/shop/worker" in guest.tool("top"))
        assert stop(guest) == 4


def a_subscriber_whose_stop_only_waits_in_vain_for_its_server_exits_with_0():
    with server_and_guest(**{"node.stop_timeout_ms": 1500}) as (server, guest):
        guest.order("subscriber worker jobs 0")
        server.tool("pub", "jobs", "first", "--confirm", "--wait", "20s")
        server.signal(signal.SIGSTOP)
        code = stop(guest)
        server.signal(signal.SIGCONT)
        assert code == 0 and "step=publishes" in guest.log(), guest.log()


sys.exit(run([
    a_subscriber_whose_stop_only_waits_in_vain_for_its_server_exits_with_0,
    readiness_the_dashboard_and_the_metrics_show_that_a_guest_is_away,
    a_signal_after_an_outage_that_the_log_has_reported_exits_with_0,
    a_signal_during_an_outage_that_drops_publishes_exits_with_4,
    a_leave_after_an_outage_that_has_dropped_publishes_exits_with_4,
    a_guest_whose_stop_leaves_jobs_undone_exits_with_4,
]))
