# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Compares the commands and Python's queue with their peers, in processor time of all processes.

Each case has new servers. Troupe and its peer take turns in each round, and every run checks that nothing is missing.
"""

import argparse
import contextlib
import functools
import itertools
import json
import os
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
SOURCE = HERE.parents[2]
BODY = "x" * 64
COUNT = 100_000
STATES = 50_000
IDLE_S = 5
SETTLE_S = 3  # An idle process has finished its start by then.
PATIENCE_S = 120
Process = subprocess.Popen[bytes]
Measure = Callable[[], float]  # Returns microseconds for one item.


def seconds_of(pid: int) -> float:
    """The processor time of a process and its descendants, also of those that have ended."""
    try:
        own = time.clock_gettime((~pid << 3) | 2)  # As clock_getcpuclockid.
        ended = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:
        return 0
    return own + sum(map(int, ended)) / os.sysconf("SC_CLK_TCK") + sum(seconds_of(int(child)) for child in children)


def cost(servers: list[int], count: int, work: Callable[[], object]) -> float:
    """The servers' time, and that of the commands that `work` runs, in microseconds for each of `count` items."""
    def seconds() -> float:
        return sum(map(seconds_of, servers)) + sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])

    before = seconds()
    work()
    return (seconds() - before) / count * 1e6


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as probe:
        return int(probe.getsockname()[1])


def wait_until(test: Callable[[], object]) -> None:
    end = time.monotonic() + PATIENCE_S
    while not test():
        if time.monotonic() > end:
            sys.exit("a process has not got on in time")
        time.sleep(0.02)


class Stage(contextlib.ExitStack):
    """The processes and files of one case. The folder lies on a disk, because /tmp may be in memory."""

    def __init__(self, programs: Path, python: str) -> None:
        super().__init__()
        self.programs, self.python, self.topics = programs, python, (f"t{number}" for number in itertools.count())
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(dir=os.environ.get("TMPDIR", "/var/tmp"))))
        self.folder.chmod(0o755)  # PostgreSQL may run as another user.
        self.address, self.port = f"127.0.0.1:{free_port()}", str(free_port())
        self.redis_cli = "redis-cli", "-p", self.port

    def start(self, *words: Any, **options: Any) -> Process:
        process = self.enter_context(subprocess.Popen(words, cwd=self.folder, **options))
        self.callback(process.terminate)
        return process

    def tool(self, *words: str) -> list[Any]:
        return [self.programs / "troupe", *words, "--socket", "admin.sock"]

    def node(self, url: str = "./store.db", program: Iterable[Any] = ()) -> Process:
        node = self.start(*(program or (self.programs / "troupe", "node")), f"--node.bind={self.address}",
                          f"--store.url={url}", "--admin.socket=admin.sock", "--log.level=error")
        self.run(self.tool("ping", "--up", "--timeout", "30000"))
        return node

    def redis(self, *words: str) -> Process:
        redis = self.start("redis-server", "--bind", "127.0.0.1", "--port", self.port, "--save", "",
                           "--client-output-buffer-limit", "pubsub 0 0 0", *words, stdout=subprocess.DEVNULL)
        wait_until(lambda: subprocess.run([*self.redis_cli, "ping"], capture_output=True).stdout == b"PONG\n")
        return redis

    def durable_redis(self) -> Process:
        return self.redis("--appendonly", "yes", "--appendfsync", "always", "--auto-aof-rewrite-percentage", "0")

    def write(self, name: str, line: str) -> Path:
        (self.folder / name).write_text(line * COUNT)
        return self.folder / name

    def write_commands(self, *words: str) -> Path:
        """In Redis's own protocol, which is its fastest input."""
        return self.write(words[0], f"*{len(words)}\r\n" + "".join(f"${len(word)}\r\n{word}\r\n" for word in words))

    def run(self, words: Iterable[Any], source: Path = Path(os.devnull), bodies: int | None = None,
            lines: int | None = None) -> None:
        with source.open() as stdin, (self.folder / "out").open("w+b") as out:
            subprocess.run(list(words), stdin=stdin, stdout=out, cwd=self.folder, check=True, timeout=PATIENCE_S)
            out.seek(0)
            text = out.read()
        if bodies not in (None, text.count(BODY.encode())) or lines not in (None, text.count(b"\n")):
            sys.exit(f"the output of {words} is incomplete")

    def append(self, topic: str) -> None:
        self.run(self.tool("pub", topic, "--durable", "--lines"), self.write("lines", BODY + "\n"), lines=COUNT)

    def side(self, role: str, topic: str, count: int, workers: int = 0) -> Process:
        side = self.start(self.python, HERE / "side.py", role, self.address, topic, str(count), str(workers),
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        await_line(side)
        return side

    def side_cost(self, node: Process, role: str, topic: str, count: int, workers: int = 0) -> float:
        side = self.side(role, topic, count, workers)
        used = cost([node.pid, side.pid], count, lambda: await_line(side, b"\n"))
        side.communicate(b"\n")
        return used


def await_line(side: Process, order: bytes = b"") -> None:
    assert side.stdin and side.stdout
    side.stdin.write(order)
    if not side.stdout.readline():
        sys.exit(f"{side.args!r} has failed")


# ---- the cases: each returns the measure of Troupe, and that of its peer

def durable_lines(stage: Stage) -> tuple[Measure, Measure]:
    node, redis, commands = stage.node(), stage.durable_redis(), stage.write_commands("XADD", "t", "*", "b", BODY)
    return (lambda: cost([node.pid], COUNT, lambda: stage.append(next(stage.topics))),
            lambda: cost([redis.pid], COUNT, lambda: stage.run([*stage.redis_cli, "--pipe"], commands)))


def lines(stage: Stage) -> tuple[Measure, Measure]:
    def measure(server: Process, sub: Iterable[Any], pub: Iterable[Any], source: Path, frame: str) -> float:
        def pass_on() -> None:
            stage.run(pub, source)
            wait_until(lambda: got.stat().st_size == begun + COUNT * len(frame))

        with (got := stage.folder / "got").open("w") as out, (notes := stage.folder / "notes").open("w") as errors:
            reader = stage.start(*sub, stdout=out, stderr=errors)
        wait_until(lambda: "subscribe" in got.read_text() + notes.read_text())
        begun = got.stat().st_size
        used = cost([server.pid, reader.pid], COUNT, pass_on)
        reader.terminate()
        reader.wait()
        return used

    node, redis = stage.node(), stage.redis()
    return (functools.partial(measure, node, stage.tool("sub", "t"), stage.tool("pub", "t", "--lines"),
                              stage.write("lines", BODY + "\n"), f"t: {BODY}\n"),
            functools.partial(measure, redis, [*stage.redis_cli, "subscribe", "t"], [*stage.redis_cli, "--pipe"],
                              stage.write_commands("PUBLISH", "t", BODY), f"message\nt\n{BODY}\n"))


def consumer(stage: Stage) -> tuple[Measure, Measure]:
    def sub() -> float:
        words = stage.tool("sub", "t", "--consumer", next(stage.topics), "--count", str(COUNT))
        return cost([node.pid], COUNT, lambda: stage.run(words, bodies=COUNT))

    def read_group() -> float:
        stage.run([*stage.redis_cli, "XGROUP", "CREATE", "t", group := next(stage.topics), "0"])
        words = [*stage.redis_cli, "-r", str(COUNT // 250), *f"XREADGROUP GROUP {group} c COUNT 250 NOACK".split(),
                 "STREAMS", "t", ">"]
        return cost([redis.pid], COUNT, lambda: stage.run(words, bodies=COUNT))

    node, redis = stage.node(), stage.durable_redis()
    stage.append("t")
    stage.run([*stage.redis_cli, "--pipe"], stage.write_commands("XADD", "t", "*", "b", BODY))
    return sub, read_group


def replay(stage: Stage) -> tuple[Measure, Measure]:
    message = {"topic": "t", "type": "troupe.text", "body": BODY, "sender": "", "time_ms": 1800000000000}
    node, redis, recording = stage.node(), stage.redis(), stage.write("recording", json.dumps(message) + "\n")
    commands = stage.write_commands("PUBLISH", "t", BODY)
    return (lambda: cost([node.pid], COUNT, lambda: stage.run(stage.tool("replay", "--fast"), recording)),
            lambda: cost([redis.pid], COUNT, lambda: stage.run([*stage.redis_cli, "--pipe"], commands)))


def states(stage: Stage, is_postgres: bool) -> tuple[Measure, Measure]:
    def listing() -> None:
        stage.run(stage.tool("entities", "cart", "--states"), bodies=STATES)

    subprocess.run(["cc", "-O2", "-o", stage.folder / "carts", HERE / "carts.c", f"-I{SOURCE}/include",
                    f"-L{stage.programs}", f"-Wl,-rpath,{stage.programs}", "-ltroupe"], check=True)
    url, database, script = "./store.db", [], SOURCE / "examples/orders/postgres.sh"
    if is_postgres:
        stage.callback(lambda: subprocess.run([script, "stop", stage.folder / "pg"]))
        url = subprocess.check_output([script, "start", stage.folder / "pg"], text=True).strip()
        database = [int((stage.folder / "pg/a/postmaster.pid").read_text().split()[0])]
    node = stage.node(url, ["./carts"])
    stage.side_cost(node, "carts", "", STATES)
    node.terminate()
    node.wait()
    query = ("SELECT key, seq, time_ms, type, version, body FROM troupe_cells UNION ALL "
             "SELECT key, seq, time_ms, type, version, body FROM troupe_log")
    shell = ["psql", "-XAtq", url, "-c", "SET bytea_output = escape", "-c", query]
    if is_postgres:
        stage.run(["psql", "-Xq", url, "-c", "VACUUM ANALYZE"])
    else:
        shell = ["sqlite3", "store.db", query]
    node = stage.node(url, ["./carts"])
    return (lambda: cost([node.pid, *database], STATES, listing),
            lambda: cost(database, STATES, lambda: stage.run(shell, bodies=STATES)))


def consume(stage: Stage, workers: int) -> tuple[Measure, Measure]:
    def measure(role: str) -> float:
        stage.append(topic := next(stage.topics))
        return stage.side_cost(node, role, topic, COUNT, workers)

    node = stage.node()
    return lambda: measure("tasks"), lambda: measure("threads")


def append_many(stage: Stage) -> tuple[Measure, Measure]:
    node = stage.node()
    return (lambda: stage.side_cost(node, "append", next(stage.topics), COUNT),
            lambda: cost([node.pid], COUNT, lambda: stage.append(next(stage.topics))))


def idle(stage: Stage) -> tuple[Measure, Measure]:
    (stage.folder / "tasks.py").write_text(
        f"import celery\napp = celery.Celery(broker='redis://127.0.0.1:{stage.port}')\n")
    troupe = [stage.node().pid, stage.side("idle", "t", 0, 8).pid]
    celery = [stage.redis().pid, stage.start(stage.python, "-m", "celery", "-A", "tasks", "worker", "--concurrency=2",
                                             "--loglevel=INFO", "--logfile=celery.log", stdout=subprocess.DEVNULL,
                                             env=os.environ | {"C_FORCE_ROOT": "1"}, stderr=subprocess.DEVNULL).pid]
    wait_until(lambda: any("ready." in log.read_text() for log in stage.folder.glob("celery.log")))
    time.sleep(SETTLE_S)
    return (lambda: cost(troupe, IDLE_S, lambda: time.sleep(IDLE_S)),
            lambda: cost(celery, IDLE_S, lambda: time.sleep(IDLE_S)))


CASES: dict[str, tuple[str, Callable[[Stage], tuple[Measure, Measure]]]] = {
    "durable-lines": ("pub --durable --lines; XADD from redis-cli --pipe, with fsync", durable_lines),
    "lines": ("pub --lines into sub; redis-cli --pipe into redis-cli subscribe", lines),
    "consumer": ("sub --consumer; XREADGROUP from redis-cli, with fsync", consumer),
    "replay": ("replay --fast; PUBLISH from redis-cli --pipe", replay),
    "states-sqlite": ("entities --states; sqlite3", lambda stage: states(stage, False)),
    "states-postgres": ("entities --states; psql", lambda stage: states(stage, True)),
    "consume-16": ("consume with 16 workers under asyncio; on threads", lambda stage: consume(stage, 16)),
    "consume-256": ("the same with 256 workers", lambda stage: consume(stage, 256)),
    "append-many": ("append_many; pub --durable --lines", append_many),
    "idle": ("a second of eight idle Python workers; of two Celery processes", idle),
}


def compare(case: str, arguments: argparse.Namespace) -> dict[str, Any]:
    with Stage(arguments.programs, arguments.python) as stage:
        troupe, peer = CASES[case][1](stage)
        own, other = zip(*((troupe(), peer()) for _ in range(arguments.runs)))
    ratios = [one / another for one, another in zip(own, other)]
    return {"bench": "interfaces", "case": case, "params": {"metric": "cpu-us"}, "runs": len(own),
            "median": statistics.median(own), "min": min(own), "max": max(own), "baseline": statistics.median(other),
            "ratio": statistics.median(ratios), "spread": [min(ratios), max(ratios)]}


def main() -> None:
    listed = "Cases:\n" + "".join(f"  {case:16} {summary}\n" for case, (summary, _) in CASES.items())
    parser = argparse.ArgumentParser(description=__doc__, epilog=listed, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--programs", required=True, type=lambda path: Path(path).resolve(), help="the build folder")
    parser.add_argument("--python", default="/usr/bin/python3", help="an interpreter that has Celery")
    parser.add_argument("--case", choices=CASES, action="append", metavar="NAME")
    parser.add_argument("--runs", type=int, default=3, choices=range(1, 100), metavar="N")
    parser.add_argument("--json", action="store_true")
    arguments = parser.parse_args()
    os.environ["PYTHONPATH"] = f"{arguments.programs}/python"
    rows = []
    for case in arguments.case or CASES:
        rows.append(row := compare(case, arguments))
        if not arguments.json:
            print(f"{case:16} {row['median']:8.2f} us, peer {row['baseline']:8.2f} us, ratio {row['ratio']:.2f} "
                  f"({row['spread'][0]:.2f} to {row['spread'][1]:.2f})", flush=True)
    if arguments.json:
        print(json.dumps(rows))


if __name__ == "__main__":
    main()
