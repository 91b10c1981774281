#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The stores that each release wrote with programs/stored.c and programs/entries.c open whole, and take new writes.

    test_stores.py --record FOLDER    records the stores of the build that the environment names
"""

import contextlib
import functools
import gzip
import os
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
BUILD = Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
sys.path.insert(0, str(HERE.parent / "support"))
from fleet import TOOL, run  # noqa: E402
from skips import Skip, need  # noqa: E402

STORED = os.environ.get("TROUPE_STORED", BUILD / "tests" / "troupe-stored")
ENTRIES = os.environ.get("TROUPE_ENTRIES", BUILD / "tests" / "troupe-entries")
RELEASES = sorted((path.parent for path in HERE.glob("*/commit")), key=lambda path: [*map(int, path.name.split("."))])
OUTBOX_SHARD = (1 << 62) + 1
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


def psql(url, script):
    return output("psql", "--no-psqlrc", "-Atq", "--set", "ON_ERROR_STOP=1", url, data=script)


def compile_program(name, folder):
    """Links a program of programs/ with the build's shared library, which may be that of a release."""
    output("cc", "-pthread", "-o", f"{folder}/{name}", HERE / "programs" / f"{name}.c", f"-I{HERE.parents[1]}/include",
           f"-L{BUILD}", f"-Wl,-rpath,{BUILD}", "-ltroupe")
    return f"{folder}/{name}"


# ---- Recording ----

def write_stored(mode, store):
    output(STORED, mode, store)


def write_entries(mode, store, *backup):
    """While the program runs, the topic "held" has an unreadable cell, so its entries stay in the outbox."""
    def sql(place, script):
        if not place.endswith(".db"):
            return psql(place, script.replace("blob", "bytea").encode())
        return output(need("sqlite3"), place, f".dbconfig no_ckpt_on_close {int(mode == 'crash')}", script)

    cell = "FROM troupe_cells WHERE key = CAST('held' AS blob) AND name = CAST('{}' AS blob)"
    output(ENTRIES, "begin", store)
    sql(store, "INSERT INTO troupe_cells (shard, key, name, seq, time_ms, type, version, body) "
               f"SELECT shard, key, CAST('x' AS blob), 0, 0, type, 0, body {cell.format('s')}")
    output(ENTRIES, mode, store, *backup)
    waiting = sql(backup[0] if backup else store,
                  f"DELETE {cell.format('x')}; SELECT count(*) FROM troupe_cells WHERE shard = {OUTBOX_SHARD}")
    assert int(waiting.split()[-1]) >= 3


def save(folder, names, target):
    target.mkdir(exist_ok=True)
    for name in names:
        data = Path(folder, name).read_bytes()
        if name.endswith(".sql"):  # An older psql does not know these commands.
            data = b"\n".join(line for line in data.split(b"\n")
                              if not line.startswith((b"\\restrict", b"\\unrestrict")))
        (target / f"{name}.gz").write_bytes(gzip.compress(data, mtime=0))


def record(release):
    for write, target in ((write_stored, Path(release)), (write_entries, Path(release, "entries"))):
        names = ["closed.db", "crashed.db", "crashed.db-wal", "postgres.sql"]
        with tempfile.TemporaryDirectory() as folder, postgres() as url:
            write("write", f"{folder}/closed.db")
            write("crash", f"{folder}/crashed.db")
            write("write", url)
            output("pg_dump", "--no-owner", "--file", f"{folder}/postgres.sql", url)
            if write is write_entries:
                write("write", f"{folder}/live.db", f"{folder}/backup.db")
                names.append("backup.db")
            save(folder, names, target)


# ---- Checking ----

def check_stored(store):
    output(STORED, "check", store)


def check_entries(release, store):
    """A consumer keeps the default of its writer. Ids from before 0.10.0 have no content, and match any body."""
    if [*map(int, release.name.split("."))] >= [0, 10, 0]:
        expected = {"default_tries": 30, "other_body": "TROUPE_EEXIST"}
    else:
        expected = {"default_tries": 5, "other_body": "TROUPE_OK"}

    output(ENTRIES, "stranger", store)
    found = output(ENTRIES, "check", store).decode()
    assert found == (HERE / "programs" / "entries.txt").read_text().format(**expected), found


# Stores came with the second release, and what entries.c writes with the third.
WITH_BACKUP = [(release / "entries", functools.partial(check_entries, release)) for release in RELEASES[2:]]
RECORDS = [(release, check_stored) for release in RELEASES[1:]] + WITH_BACKUP


def unpacked(records, *names):
    """Yields the path of each record's first file, and its check."""
    for source, check in records:
        with tempfile.TemporaryDirectory() as folder:
            for name in names:
                Path(folder, name).write_bytes(gzip.decompress((source / f"{name}.gz").read_bytes()))
            yield Path(folder, names[0]), check


def a_closed_sqlite_file_opens_whole():
    for path, check in unpacked(RECORDS, "closed.db"):
        check(path)


def a_sqlite_file_opens_whole_after_a_crash():
    for path, check in unpacked(RECORDS, "crashed.db", "crashed.db-wal"):
        check(path)


def a_backup_opens_whole():
    for path, check in unpacked(WITH_BACKUP, "backup.db"):
        check(path)


def a_postgres_database_opens_whole_and_so_does_an_imported_backup():
    empty = b"SET client_min_messages = warning; DROP SCHEMA public CASCADE; CREATE SCHEMA public;"
    with postgres() as url:
        for path, check in unpacked(RECORDS, "postgres.sql"):
            psql(url, empty + path.read_bytes())
            check(url)
        for path, check in unpacked(WITH_BACKUP, "backup.db"):
            psql(url, empty)
            # The tool loads its own engine, even if the other programs get an instrumented library.
            output("env", "-u", "LD_LIBRARY_PATH", TOOL, "store", "import", path, f"--store.url={url}")
            check(url)


CASES = [
    a_closed_sqlite_file_opens_whole,
    a_sqlite_file_opens_whole_after_a_crash,
    a_backup_opens_whole,
    a_postgres_database_opens_whole_and_so_does_an_imported_backup,
]

if __name__ == "__main__":
    sys.exit(record(sys.argv[2]) if sys.argv[1:2] == ["--record"] else run(CASES))
