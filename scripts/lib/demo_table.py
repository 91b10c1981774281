# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Prints the JSON of `troupe bench pubsub --case clients`, from standard input, as the table of scripts/demo."""

import json
import sys

LOADS = {"oneway": "one-way", "pingpong": "with replies"}
COLUMNS = "{:<13}{:>8}{:>15}{:>15}{:>15}{:>15}{:>7}"
LEGEND = """
clients      Each is a publishing actor and a subscribing actor, with a topic of their own.
messages/s   For all clients together, with 32-byte messages sent as fast as possible.
vs ZeroMQ    That rate divided by the rate of plain ZeroMQ sockets, which send one by one.
latency      From publish to receipt at 5,000 messages/s: the median, and the 99th percentile."""


def main() -> None:
    rows = json.load(sys.stdin)

    def latency(case: str, params: object) -> str:
        found = [row["median"] for row in rows if row["case"] == case and row["params"] == params]
        return f"{found[0] / 1e3:,.0f} us" if found else "-"

    print(COLUMNS.format("load", "clients", "messages/s", "vs ZeroMQ", "latency p50", "latency p99", "lost"))
    for row in rows:
        if row["case"] in LOADS:
            rate = f"{row['median'] / 1e6:.1f} million" if row["runs"] else "-"
            ratio = f"{row['ratio']:.1f} times" if row["ratio"] else "-"
            print(COLUMNS.format(LOADS[row["case"]], row["params"]["clients"], rate, ratio,
                                 latency("latency-p50", row["params"]), latency("latency-p99", row["params"]),
                                 row["lost"]))
    print(LEGEND)


if __name__ == "__main__":
    main()
