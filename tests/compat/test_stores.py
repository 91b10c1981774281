#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores that each release wrote with programs/stored.c open whole, and take new writes.

    test_stores.py --record PROGRAM FOLDER    records the stores of a release
"""

import contextlib
import gzip
import os
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
BUILD = Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
sys.path.insert(0, str(HERE.parent / "support"))
from fleet import run  # noqa: E402
from skips import Skip  # noqa: E402

PROGRAM = os.environ.get("TROUPE_STORED", BUILD / "tests" / "troupe-stored")
RELEASES = [path.parent for path in sorted(HERE.glob("*/commit"))[1:]]  # 0.1.0 has no store.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("PG")}


def output(*command, data=None):
    return subprocess.run(command, input=data, stdout=subprocess.PIPE, check=True, env=ENVIRONMENT).stdout


@contextlib.contextmanager
def postgres():
    if not list(Path("/usr/lib/postgresql").glob("*/bin/initdb")):
        raise Skip("postgresql is not installed")
    script = HERE.parents[1] / "examples" / "orders" / "postgres.sh"
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:  # The user `postgres` may be unable to reach TMPDIR.
        try:
            yield output(script, "start", folder).decode().strip()
        finally:
            output(script, "stop", folder)


def record(program, release):
    with tempfile.TemporaryDirectory() as folder, postgres() as url:
        output(program, "write", f"{folder}/closed.db")
        output(program, "crash", f"{folder}/crashed.db")
        output(program, "write", url)
        output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
        for name in ("closed.db", "crashed.db", "crashed.db-wal", "postgres.sql"):
            data = Path(folder, name).read_bytes()
            if name.endswith(".sql"):  # An older psql does not know these commands.
                data = b"\n".join(line for line in data.split(b"\n")
                                  if not line.startswith((b"\\restrict", b"\\unrestrict")))
            Path(release, f"{name}.gz").write_bytes(gzip.compress(data, mtime=0))


def check_sqlite(*names):
    for release in RELEASES:
        with tempfile.TemporaryDirectory() as folder:
            for name in names:
                Path(folder, name).write_bytes(gzip.decompress((release / f"{name}.gz").read_bytes()))
            output(PROGRAM, "check", f"{folder}/{names[0]}")


def a_closed_sqlite_file_opens_whole():
    check_sqlite("closed.db")


def a_sqlite_file_opens_whole_after_a_crash():
    check_sqlite("crashed.db", "crashed.db-wal")


def a_postgres_database_opens_whole():
    for release in RELEASES:
        with postgres() as url:
            dump = gzip.decompress((release / "postgres.sql.gz").read_bytes())
            output("psql", "--no-psqlrc", "--set", "ON_ERROR_STOP=1", url, data=dump)
            output(PROGRAM, "check", url)


CASES = [a_closed_sqlite_file_opens_whole, a_sqlite_file_opens_whole_after_a_crash, a_postgres_database_opens_whole]

if __name__ == "__main__":
    sys.exit(record(*sys.argv[2:]) if sys.argv[1:2] == ["--record"] else run(CASES))
