# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Measures what a bad client costs a bystander on the same node, at each edge.

The bystander reads a feed of up to 8 MB/s, and makes up to 100 calls a second, one at a time. Neither catches up after
a delay. Each rate beside the bad client is divided by the rate just before, and a figure is the lower ratio."""

import argparse
import asyncio
import contextlib
import json
import multiprocessing
import statistics
import time
from multiprocessing.synchronize import Event
from pathlib import Path

from edge_clients import EDGES, LONG_MS, Client, Nats
from edge_cluster import Cluster, certificates, running

CALL_PERIOD_S = 0.01
ALONE_S = 0.6
ONSET_S = 0.4  # The time for buffers to fill, in which a bad client has no effect yet.


# ---- Bad clients. One that is closed connects again. ----

async def read_at(bob: Client, rate: float) -> None:
    bob.watch()
    bob.fall_behind(rate)
    await bob.reading


async def flood(bob: Client, method: str, work_us: int) -> None:
    bob.watch()
    while not bob.writer.is_closing():
        bob.send(method, work_us, count=500)
        await bob.writer.drain()
        await asyncio.sleep(0)


async def flood_keys(bob: Client) -> None:
    bob.watch()
    while not bob.writer.is_closing():
        for key in range(1000):
            bob.send("report", 5, key=f"truck{key}")
        await bob.writer.drain()
        await asyncio.sleep(0)


async def abandon(bob: Client) -> None:
    for _ in range(10):
        calls = bob.send("wait", LONG_MS, count=100)
        await asyncio.sleep(0.01)
        bob.cancel(calls[:50])


async def churn(bob: Client, cluster: Cluster) -> None:
    await bob.call("add")
    if isinstance(bob, Nats):
        guest = await cluster.dial("guest")
        assert isinstance(guest, Nats)
        guest.send_login("wrong")
        await guest.reader.readline()
        guest.close()


CASES = {
    "slow": "reads the feed at 200 kB/s",
    "stuck": "asks for the feed, and reads nothing",
    "requests": "reads the feed, and sends calls as fast as it can",
    "one-way": "the same with one-way calls",
    "keys": "the same with one-way calls to 1,000 keys, whose handlers await 5 ms",
    "costly": "the same with calls that occupy the shared servant for 1 ms",
    "abandon": "begins 1,000 long calls, cancels half of them, and disconnects",
    "churn": "connects, opens a session and disconnects; over NATS it also tries a password",
}
FLOODS = {"requests": ("work", 0), "one-way": ("note", 0), "costly": ("work", 1000)}


async def misbehave(cluster: Cluster, case: str, has_begun: Event) -> None:
    while True:
        bob = await cluster.connect("bob")
        has_begun.set()
        with contextlib.closing(bob), contextlib.suppress(ConnectionError):
            if case in FLOODS:
                await flood(bob, *FLOODS[case])
            elif case == "keys":
                await flood_keys(bob)
            elif case == "abandon":
                await abandon(bob)
            elif case == "churn":
                await churn(bob, cluster)
            else:
                await read_at(bob, 200_000 if case == "slow" else 0)


# ---- The bystander ----

async def rates(client: Client, seconds: float) -> tuple[float, float]:
    """Messages of the feed, and answered calls, in a second."""
    begin, feed_len, answered = time.monotonic(), client.feed_len, 0
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            while True:
                answer, _ = await asyncio.gather(client.call("work"), asyncio.sleep(CALL_PERIOD_S))
                answered += answer == "done"
    elapsed = time.monotonic() - begin
    return (client.feed_len - feed_len) / elapsed, answered / elapsed


async def measure(programs: Path, keys: Path, edge: str, case: str, seconds: float) -> tuple[float, float]:
    """The ratios of the feed and of the calls. The bad client has a process of its own."""
    async with asyncio.timeout(seconds + 60), running(programs, keys, edge) as cluster:
        client = await cluster.connect("bystander")
        client.watch()
        await client.call("publish", 1 << 30)
        while client.feed_len < 20:
            await asyncio.sleep(0.01)
        alone = await rates(client, ALONE_S)
        context = multiprocessing.get_context("fork")
        has_begun = context.Event()
        bad = context.Process(target=lambda: asyncio.run(misbehave(cluster, case, has_begun)), daemon=True)
        bad.start()
        await asyncio.sleep(ONSET_S)
        assert has_begun.is_set(), "the bad client has not connected"
        beside = await rates(client, seconds)
        assert bad.is_alive(), "the bad client has failed"
        bad.kill()
        bad.join()
        return beside[0] / alone[0], beside[1] / alone[1]


def main() -> None:
    listed = "Cases:\n" + "".join(f"  {case:10} {summary}\n" for case, summary in CASES.items())
    parser = argparse.ArgumentParser(description=__doc__, epilog=listed, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--programs", required=True, type=Path, help="the build folder")
    parser.add_argument("--case", metavar="NAME,...", default=",".join(CASES))
    parser.add_argument("--edge", metavar="NAME,...", default=",".join(EDGES))
    parser.add_argument("--seconds", type=float, default=2.5, help="the time beside the bad client")
    parser.add_argument("--runs", type=int, default=1)
    parser.add_argument("--json", action="store_true")
    arguments = parser.parse_args()
    cases, edges = arguments.case.split(","), arguments.edge.split(",")
    if not set(cases) <= set(CASES) or not set(edges) <= set(EDGES):
        parser.error(f"the cases are {', '.join(CASES)}; the edges are {', '.join(EDGES)}")
    if arguments.runs < 1 or not arguments.seconds > 0:
        parser.error("--runs and --seconds must be positive")
    rows = []
    with certificates() as keys:
        for case, edge in ((case, edge) for case in cases for edge in edges):
            runs = [asyncio.run(measure(arguments.programs, keys, edge, case, arguments.seconds))
                    for _ in range(arguments.runs)]
            ratios = [min(run) for run in runs]
            median = statistics.median(ratios)
            rows.append({"bench": "edges", "case": case, "params": {"edge": edge}, "runs": len(runs), "median": median,
                         "min": min(ratios), "max": max(ratios), "ratio": median})
            if not arguments.json:
                feed, calls = map(statistics.median, zip(*runs))
                print(f"{case:10}{edge:10}feed {feed:4.2f}  calls {calls:4.2f}", flush=True)
    if arguments.json:
        print(json.dumps(rows))


if __name__ == "__main__":
    main()
