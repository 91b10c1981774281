#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The command line and the metrics show the state of the lease, on real PostgreSQL."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator

from watched import Watched, node_with_store

from fleet import run, wait
from skips import need

SCRIPT = os.path.join(os.environ["TROUPE_SOURCE_DIR"], "examples/orders/postgres.sh")
AGE = "troupe_cluster_lease_age_seconds"


@contextlib.contextmanager
def database() -> Iterator[tuple[str, str]]:
    need("psql")
    # The user `postgres` may be unable to reach TMPDIR.
    with tempfile.TemporaryDirectory(prefix="troupe-postgres-", dir="/tmp") as folder:
        try:
            yield subprocess.check_output([SCRIPT, "start", folder], text=True, timeout=120).strip(), folder
        finally:
            subprocess.run([SCRIPT, "stop", folder], check=False, timeout=120)


def sql(url: str, text: str) -> str:
    plain = {name: value for name, value in os.environ.items() if not name.startswith("PG")}
    return subprocess.check_output(["psql", "-XAtq", url, "-c", text], text=True, timeout=30, env=plain).strip()


def lease(node: Watched) -> dict:
    return json.loads(node.tool("entities", "--json"))["lease"]


def a_lease_that_cannot_be_written_or_read_is_shown() -> None:
    with database() as (url, folder), node_with_store(url, **{"cluster.split_brain": "lease"}) as node:
        wait(30, "the lease is held", lambda: lease(node)["state"] == "held")
        assert lease(node)["holder"] == node.address
        name = f"troupe-lease-{node.members()[node.address][0]}"
        wait(30, "the lease's connection has a name",
             lambda: sql(url, f"SELECT count(*) FROM pg_stat_activity WHERE application_name = '{name}'") == "1")

        sql(url, "ALTER TABLE troupe_cells ADD CONSTRAINT no_lease CHECK (key <> 'lease') NOT VALID")
        wait(30, "the age grows", lambda: node.metrics()[AGE] > 3)
        shown = node.tool("entities").split("Lease")[1]
        assert "unwritable" in shown and "no_lease" in shown, shown
        assert node.metrics()["troupe_store_available"] == 1
        sql(url, "ALTER TABLE troupe_cells DROP CONSTRAINT no_lease")
        wait(30, "the lease is renewed", lambda: lease(node)["state"] == "held" and node.metrics()[AGE] < 3)
        assert lease(node)["problem"] == ""

        subprocess.run([SCRIPT, "crash", folder], check=True, timeout=120)
        wait(30, "the outage is shown", lambda: lease(node)["state"] == "unreadable")
        subprocess.run([SCRIPT, "start", folder], check=True, timeout=120, stdout=subprocess.DEVNULL)
        wait(30, "the lease is held again", lambda: lease(node)["state"] == "held")

        node.signal(signal.SIGTERM)
        assert node.process.wait(60) == 0
        cluster_id = "SELECT encode(substr(body, 1, 8), 'hex') FROM troupe_cells WHERE key = 'lease'"
        assert int(sql(url, cluster_id), 16) == 0, "the last member frees the lease"


def another_strategy_shows_no_lease() -> None:
    with node_with_store() as node:
        assert "Lease" not in node.tool("entities") and node.metrics()[AGE] == 0


if __name__ == "__main__":
    sys.exit(run([a_lease_that_cannot_be_written_or_read_is_shown, another_strategy_shows_no_lease]))
