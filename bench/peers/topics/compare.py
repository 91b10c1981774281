#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0
"""Compares Troupe with other systems and with its last release, on loopback.

A case runs Troupe and its peers in turn, in new processes, for several rounds. Every other round has the
opposite order. A ratio is the median of the rounds' ratios, and its spread is their range. ../mix/mix.h describes
the programs that this script starts, and bench/README.md the loads.
"""

import argparse
import contextlib
import dataclasses
import functools
import grp
import json
import os
import pathlib
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator

Results = dict[str, float]
Run = Callable[..., Results]  # Runs one system's program of streams. Its keywords are further options.

PATIENCE_S = 30
RUN_PATIENCE_S = 180
ACTOR_SIZES = (32, 256, 1024, 16384)
NATS_SERVER = shutil.which("nats-server", path=os.environ.get("PATH", "") + ":/usr/sbin")
ICEORYX_DAEMON = shutil.which("iox-roudi")
# The size and the number of the chunks in each pool. They suffice for full queues in ../mix/iceoryx.c.
ICEORYX_POOLS = {128: 32768, 2048: 2048, 1 << 20: 16, 4 << 20: 16}
MIX_PROCESSES_MAX = 8  # As in ../mix/mix.h.
SOURCE = pathlib.Path(__file__).resolve().parents[3]
LAST_RELEASE = max((path.parent.name for path in SOURCE.glob("tests/compat/*/commit")),
                   key=lambda version: [int(number) for number in version.split(".")])
AGAIN = ":again"  # Ends the name of a system that runs a second time in each round.
MISSING = {
    "troupe": "its program is not built",
    LAST_RELEASE: f"release {LAST_RELEASE} is not built; that needs the git history",
    "zenoh": "Zenoh is not installed; set ZENOH_PREFIX",
    "iceoryx": "iceoryx 2 is not installed; Debian has it as iceoryx and libiceoryx-binding-c-dev",
    "nats": "libnats or nats-server is not installed",
    "caf": "libcaf-dev 0.17 is not installed",
    "erlang": "erlang-base is not installed",
    "zeromq": "its program is not built",
    "tcp": "its program is not built",
}


tarball: pathlib.Path | None = None  # The unpacked tarball whose library Troupe's programs load.


class RunError(Exception):
    """A run could not be measured."""


def wait_until(condition: Callable[[], object], what: str, seconds: float = PATIENCE_S) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise RunError(f"timed out waiting until {what}")
        time.sleep(0.02)


def free_ports(count: int) -> list[int]:
    with contextlib.ExitStack() as stack:
        ports = [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]
    return ports


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def program_path(folder: str, system: str, harness: str) -> str:
    """A system such as `troupe:burst-64` is the program of `troupe` with other flags."""
    name = f"troupe-{harness}-{system.partition(':')[0]}"
    return os.path.abspath(os.path.join(folder, "troupe-bench" if name == "troupe-bench-troupe" else name))


def write_certificates(folder: str) -> None:
    new = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj"]
    for words in (["/CN=ca", "-keyout", "ca.key", "-out", "ca.pem"],
                  ["/CN=peer", "-keyout", "key.pem", "-out", "cert.pem", "-CA", "ca.pem", "-CAkey", "ca.key",
                   "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost", "-addext", "basicConstraints=CA:FALSE"]):
        subprocess.run([*new, *words], cwd=folder, check=True, capture_output=True)


@contextlib.contextmanager
def iceoryx_daemon(program: str) -> Iterator[None]:
    """A host has at most one daemon. If another runs, this one ends at once, and so does the run."""
    with tempfile.NamedTemporaryFile("w", suffix=".toml") as config, tempfile.NamedTemporaryFile("r") as log:
        pools = (f"[[segment.mempool]]\nsize = {size}\ncount = {count}" for size, count in ICEORYX_POOLS.items())
        print("[general]\nversion = 1\n[[segment]]", *pools, sep="\n", file=config, flush=True)
        with open(log.name, "a", encoding="utf-8") as output:
            daemon = subprocess.Popen([program, "--config-file", config.name], stdout=output, stderr=output)

        def is_ready() -> bool:
            has_ended = daemon.poll() is not None
            log.seek(0)
            if has_ended:
                raise RunError(f"{program} did not start: {log.read().strip()}")
            return "ready for clients" in log.read()

        with daemon, contextlib.ExitStack() as stack:
            # Asked to stop, the daemon would signal the ids of its dead clients, and abort without removing its files.
            stack.callback(daemon.kill)
            wait_until(is_ready, f"{program} is ready")
            for path in ("/tmp/iox-unique-roudi.lock", "/tmp/roudi.lock", "/tmp/roudi", "/dev/shm/iceoryx_mgmt",
                         f"/dev/shm/{grp.getgrgid(os.getegid()).gr_name}"):
                stack.callback(pathlib.Path(path).unlink, missing_ok=True)
            yield


@contextlib.contextmanager
def broker(system: str, port: int, certificates: str | None = None) -> Iterator[None]:
    """Runs the system's server, if it has one. With a folder of certificates, the server requires TLS."""
    with contextlib.ExitStack() as stack:
        if system == "nats" and NATS_SERVER:
            # With the default of 64 MB, the server disconnects a subscriber that falls behind a flood.
            config = stack.enter_context(tempfile.NamedTemporaryFile("w", suffix=".conf"))
            print(f"listen: 127.0.0.1:{port}\nmax_pending: 1GB", file=config, flush=True)
            if certificates:
                print('tls {cert_file: "cert.pem", key_file: "key.pem"}', file=config, flush=True)
            server = subprocess.Popen([NATS_SERVER, "--config", config.name], cwd=certificates,
                                      stderr=subprocess.DEVNULL)
            stack.callback(stack.enter_context(server).kill)
            wait_until(lambda: is_listening(port), "nats-server listens")
        if system == "iceoryx" and ICEORYX_DAEMON:
            stack.enter_context(iceoryx_daemon(ICEORYX_DAEMON))
        yield


# ---- Loads of streams ----

def only(results: Results, *metrics: str) -> Results:
    return {metric: results[metric] for metric in metrics}


def load_flood(run: Run, size: int, time_ms: int = 1500, warm_up_ms: int = 300) -> Results:
    return only(run(size=size, time_ms=time_ms, warm_up_ms=warm_up_ms), "msg/s", "lost", "mallocs/msg")


def load_threads(run: Run) -> Results:
    return load_flood(run, 32, 2000, 4000)  # Pools grow for some seconds, and their mallocs are not per message.


def load_sizes(run: Run) -> Results:
    floods = {size: load_flood(run, size, 600) for size in ACTOR_SIZES}
    return {**{f"msg/s-{size}": results["msg/s"] for size, results in floods.items()},
            "lost": sum(results["lost"] for results in floods.values())}


def load_chain(run: Run) -> Results:
    return only(run(size=1024, count=200_000, work_ns=5000, warm_up_ms=1), "lost")


def load_paced(run: Run) -> Results:
    return only(run(rate=50_000, count=100_000, warm_up_ms=1), "p50-us", "p99-us", "lost")


def load_round_trip(run: Run) -> Results:
    """Each request follows the last reply at once, since no system keeps up with the rate."""
    return only(run(rate=10_000_000, count=10_000, warm_up_ms=1), "p50-us", "lost")


def load_sparse_requests(run: Run) -> Results:
    return only(run(rate=1000, count=2000, warm_up_ms=1500), "p50-us", "cpu-us", "lost")


def load_neighbour(run: Run, size: int, rate: int, work_ns: int, quiet_rate: int = 1000, from_due: int = 1) -> Results:
    results = run(rate=quiet_rate, count=2 * quiet_rate, from_due=from_due, warm_up_ms=500,
                  other_size=size, other_rate=rate, other_work_ns=work_ns)
    return only(results, "p50-us", "p99-us", "lost", "other-msg/s")


def load_requests_beside_flood(run: Run) -> Results:
    return load_neighbour(run, size=1 << 20, rate=0, work_ns=0, quiet_rate=100, from_due=0)


def load_names_once(run: Run) -> Results:
    return only(run(count=10_000_000, warm_up_ms=1), "growth-MiB", "lost", "refused")


@dataclasses.dataclass
class Case:
    summary: str
    load: Callable[[Run], Results] | str  # A string names a harness for run_program.
    troupe: list[str]  # Troupe's flags.
    peers: dict[str, list[str]]  # Each peer's flags.


BESIDE_FLOOD = functools.partial(load_neighbour, size=32, rate=0, work_ns=0)
MIX = ["topics=1000", "size=0", "headers=1", "groups=1", "publishers=4", "processes=2"]
MIX_PEERS = {"zenoh": MIX, "zeromq": MIX, "nats": [*MIX, "backlog=20000"]}
# The summary, the flags, and the backlogs of peers. ZeroMQ's own mark of 1,000 messages would queue a gigabyte.
KEYS_LOADS = {
    "mix": ("the mix", MIX, {"nats": 20000}),
    "32": ("a flood of 32 B", ["size=32"], {"nats": 20000}),
    "1k": ("a flood of 1 KiB", ["size=1024"], {"nats": 20000}),
    "16k": ("a flood of 16 KB", ["size=16000"], {"nats": 2000}),
    "100k": ("a flood of 100 KB", ["size=100000"], {"nats": 320}),
    "1m": ("a flood of 1 MiB", [f"size={1 << 20}"], {"nats": 32, "zeromq": 32}),
}
ROUND_TRIP = ["round_trip=1", "actors=0"]
REQUESTS = ["requests=64", "size=0"]
BURSTS = ["actors=1", "processes=0", "dispatchers=1", "time_ms=400"]
BUSY = ["actors=1", "size=600", "work_ns=5000"]
ENTITY_TELLS = ["entities", "--case", "tells", "--seconds", "0.25", "--runs", "1", "--json"]
CONTRACT_STRESS = ("pubsub --case clients --contract --shape cluster --load oneway --by handle --placement default "
                   "--clients 5,30 --seconds 0.5 --runs 1 --json").split()
FANOUT = ["processes=8", "topics=100", "size=100"]
PACED_FANOUT = [*FANOUT, "rate=2000"]
FRAMES = ["processes=3", "rate=30"]
FRAME_LOADS: dict[str, tuple[str, int, list[str]]] = {  # The summary, the size, and Troupe's options.
    "frames-vga": ("0.9 MB at 30 Hz to three processes", 640 * 480 * 3, []),
    "frames-large": ("4 MiB at 30 Hz to three processes", 4 << 20, []),
    "frames-keys": ("the same with keys", 4 << 20, ["keys=1"]),
    "frames-direct": ("the same without keys, and with link.direct", 4 << 20, ["direct=1"]),
}


def fanout_case(summary: str, flags: list[str], *options: str) -> Case:
    return Case(summary, "mix", [*flags, *options], {"zeromq": flags, "zenoh": flags, "iceoryx": flags})


def frame_cases() -> Iterator[tuple[str, Case]]:
    """Only these cases are about one host, so only here do Troupe and Zenoh keep their shared memory."""
    for name, (summary, size, options) in FRAME_LOADS.items():
        for suffix, text, read_all in ("", summary, 0), ("-read", "the same, and subscribers read every byte", 1):
            flags = [*FRAMES, f"size={size}", f"read_all={read_all}"]
            case = fanout_case(text, flags, "shared=1", *options)
            case.peers["zenoh"] = [*flags, "shared=1", *(option for option in options if option == "keys=1")]
            if "keys=1" in options:
                case.peers = {"zenoh": case.peers["zenoh"]}
            yield name + suffix, case


def release_case(summary: str, load: Callable[[Run], Results] | str, flags: list[str]) -> Case:
    return Case(summary, load, flags, {LAST_RELEASE: flags})


def direct_peer(flags: list[str]) -> dict[str, list[str]]:
    """With default options, Troupe also runs with link.direct, in the same rounds."""
    return {"troupe:direct": [*flags, "direct=1"]} if "direct=0" in flags else {}


def keys_cases() -> Iterator[tuple[str, Case]]:
    """Each load with keys, once with defaults and once with link.direct."""
    for name, text, direct in ("keys", "keys", 0), ("keys-direct", "keys and link.direct", 1):
        for load, (summary, flags, backlogs) in KEYS_LOADS.items():
            flags = [*flags, "keys=1"]
            peers = {peer: [*flags, f"backlog={backlogs.get(peer, 0)}"] for peer in MIX_PEERS}
            for actors, ends in enumerate(("threads", "actors")):
                own = [*flags, f"actors={actors}", f"direct={direct}"]
                case = Case(f"{text}: {summary} between {ends}", "mix", own, peers | direct_peer(own))
                if load == "1k":
                    case.peers["zenoh:low-latency"] = [*flags, "low_latency=1"]
                yield f"{name}-{load}-{ends}", case
        flags = [*REQUESTS, "keys=1"]
        yield f"{name}-requests", Case(f"{text}: 64 requests in flight between threads", "mix",
                                       [*flags, f"direct={direct}"], {"zeromq": flags, "zenoh": flags})
        yield f"{name}-requests-actors", Case(f"{text}: the same between actors", "mix",
                                              [*flags, f"direct={direct}", "actors=1"],
                                              {"zeromq": flags, "zenoh": flags})
        flags = ["keys=1", f"direct={direct}"]
        own = [*flags, *ROUND_TRIP]
        peers = {"zenoh": own, "zeromq": [*own, "short_queue=1"]}
        yield f"{name}-round-trip", Case(f"{text}: request and reply between threads", load_round_trip, own,
                                         peers | direct_peer(own) | {"zenoh:low-latency": [*own, "low_latency=1"]})
        yield f"{name}-sparse-requests", release_case(f"{text}: 1,000 such requests a second",
                                                      load_sparse_requests, own)
        yield f"{name}-requests-flood", Case(f"{text}: the same beside a flood of 1 MiB", load_requests_beside_flood,
                                             own, peers)
        yield f"{name}-beside-flood", release_case(f"{text}: a quiet topic beside a flood", BESIDE_FLOOD, flags)
        yield f"{name}-beside-large", release_case(f"{text}: a quiet topic beside a flood of 1 MiB",
                                                   functools.partial(BESIDE_FLOOD, size=1 << 20), flags)


CASES = {
    **dict(keys_cases()),
    "mix-actors": Case("1,000 topics, mixed sizes, headers and groups", "mix", [*MIX, "actors=1"], MIX_PEERS),
    "mix-threads": Case("the same between plain threads", "mix", MIX, MIX_PEERS),
    "requests": Case("64 requests in flight between two plain threads", "mix", REQUESTS, {"zeromq": REQUESTS}),
    "fanout": fanout_case("2,000 messages a second to eight processes", PACED_FANOUT),
    "fanout-direct": fanout_case("the same with link.direct", PACED_FANOUT, "direct=1"),
    "fanout-flood": Case("a flood to eight processes", "mix", FANOUT, {"zeromq": FANOUT, "zenoh": FANOUT}),
    **dict(frame_cases()),
    "beside-slow": Case("one node: publishes beside an unrelated slow subscriber of 50 topics", "cores",
                        ["beside-slow"], {"troupe:alone": ["alone"]}),
    "two-dispatchers": Case("one node: 4 KiB bodies on two dispatchers", "cores", ["large-two"],
                            {"troupe:one-dispatcher": ["large-one"]}),
    "by-handle": Case("one node: threads publish by handle to four topics in turn", "cores", ["by-handle"],
                      {"troupe:by-name": ["by-name"]}),
    **{f"burst-{burst}": Case(f"one dispatcher: {burst} publishes in each receive", "mix", [*BURSTS, f"burst={burst}"],
                              {"troupe:burst-64": [*BURSTS, "burst=64"]}) for burst in (100, 256)},
    "busy-topics": Case("a busy subscriber of 1,000 topics", "mix", [*BUSY, "topics=1000"], {"troupe:one-topic": BUSY}),
    "quiet-actor": release_case("the wait of a quiet actor beside a busy one", "quiet", []),
    "savina": Case("eight actor loads within one process", "actors", [], {"caf": [], "erlang": []}),
    "entity-tells": release_case("tells to 10,000 entities", "bench", ENTITY_TELLS),
    "contract-stress": release_case("the stress across a cluster, with a contract's message", "bench", CONTRACT_STRESS),
    "thread-flood": release_case("as threads, with a short warm-up", functools.partial(load_flood, size=32),
                                 ["actors=0"]),
    "threads": Case("a flood of 32 B from a plain thread to a plain thread",
                    load_threads, ["actors=0"], {"zeromq": [], "tcp": []}),
    "chain-in": Case("back-pressure along link, actor, slow actor", load_chain, ["relay_in=1"], {}),
    "chain-out": Case("back-pressure along thread, actor, link, slow actor", load_chain, ["relay_out=1"], {}),
    "beside-overload": Case("a quiet topic beside an overloaded subscriber",
                            functools.partial(load_neighbour, size=1024, rate=20_000, work_ns=1_000_000),
                            [], {"nats": ["at_once=1"]}),
    "beside-flood": release_case("a quiet topic beside a flood", BESIDE_FLOOD, []),
    "priority": Case("a priority topic beside a flood", BESIDE_FLOOD, ["priority=1"], {"zeromq": []}),
    "actors": Case("floods of 32 B to 16 KiB between two actors", load_sizes, [],
                   {"zenoh": [], "zeromq": [], "nats": [], "tcp": []}),
    "many-topics": release_case("a flood of 32 B to 16 topics in turn", functools.partial(load_flood, size=32),
                                ["many_topics=1"]),
    "encrypted": Case("an encrypted flood of 1 KiB", functools.partial(load_flood, size=1024), ["keys=1"],
                      {"zenoh": ["keys=1"]}),
    "large": Case("a flood of 1 MiB bodies", functools.partial(load_flood, size=1 << 20), [],
                  {"zeromq": [], "tcp": []}),
    "latency": Case("one-way latency at 50,000 msg/s", load_paced, [],
                    {"zeromq": [], "zenoh": [], "tcp": []}),
    "thread-latency": Case("the same between two plain threads", load_paced, ["actors=0"],
                           {"zeromq": []}),
    "round-trip": Case("request and reply between two plain threads", load_round_trip, ROUND_TRIP,
                       {"zeromq": ROUND_TRIP}),
    "direct-actors": Case("link.direct: a round trip between two actors", load_round_trip, ["direct=1", "echo=1"],
                          {"zeromq": ROUND_TRIP}),
    "direct-threads": Case("link.direct: the same between two plain threads", load_round_trip,
                           ["direct=1", *ROUND_TRIP], {"zeromq": ROUND_TRIP}),
    "stress": release_case("one node: five pairs publish across dispatchers", "node-peer", ["stress"]),
    "ping-pong": release_case("one node: two actors of one dispatcher tell each other", "node-peer", ["ping-pong"]),
    "asks": release_case("one node: asks in turn on one dispatcher", "node-peer", ["asks"]),
    "clients": release_case("one node: 20,000 clients of 16 servers", "node-peer", ["clients"]),
    "new-names": Case("a new name for each message, under 10,000 patterns", functools.partial(load_flood, size=32),
                      ["patterns=1"], {"nats": ["patterns=1"]}),
    "names-once": Case("10 M names that are used once", load_names_once, ["patterns=1"], {}),
}


# ---- Rounds and results ----

def is_installed(folder: str, system: str, harness: str) -> bool:
    has_server = {"nats": NATS_SERVER, "iceoryx": ICEORYX_DAEMON}.get(system, "") is not None
    return has_server and os.access(program_path(folder, system, harness), os.X_OK)


def run_program(folder: str, system: str, harness: str, flags: list[str]) -> Results:
    """One run of a program that measures by itself."""
    ports = free_ports(MIX_PROCESSES_MAX)
    words = [program_path(folder, system, harness), *flags]
    environment = dict(os.environ)
    if tarball and system.partition(":")[0] == "troupe":
        environment["LD_PRELOAD"] = str(tarball / "lib/libtroupe.so")  # The programs' RPATH outranks LD_LIBRARY_PATH.
    system = system.partition(":")[0]
    if harness in ("mix", "peer"):
        words += [f"port{index}={port}" for index, port in enumerate(ports)]
    try:
        with contextlib.ExitStack() as stack:
            certificates = None
            if system in ("zenoh", "nats") and "keys=1" in flags:
                certificates = stack.enter_context(tempfile.TemporaryDirectory())
                write_certificates(certificates)
            stack.enter_context(broker(system, ports[0], certificates))
            output = json.loads(subprocess.check_output(words, cwd=certificates, env=environment,
                                                        timeout=RUN_PATIENCE_S))
    except (OSError, ValueError, subprocess.SubprocessError) as error:
        raise RunError(str(error)) from None
    if harness == "bench":
        return {f"msg/s-{row['params'][key]}": row["median"] for row in output
                for key in ["clients" if row["case"] == "oneway" else "route"] if key in row["params"]}
    if output.get("lost") and harness != "peer":  # A load of streams reports its losses.
        raise RunError(f"{' '.join(words)} lost {output['lost']} messages")
    return dict(output)


def run_streams(folder: str, system: str, flags: list[str], **options: int) -> Results:
    """Troupe's ends are actors, unless the flags say otherwise."""
    return run_program(folder, system, "peer", ["actors=1", *flags, *(f"{key}={options[key]}" for key in options)])


def measure(folder: str, case: Case, rounds: int, with_noise: bool = False) -> dict[str, list[Results]]:
    """The results of each round, for Troupe and every peer that is installed."""
    harness = case.load if isinstance(case.load, str) else "peer"
    if not is_installed(folder, "troupe", harness):
        raise RunError(f"{program_path(folder, 'troupe', harness)} is not built")
    systems = {name: flags for name, flags in {"troupe": case.troupe, **case.peers}.items()
               if is_installed(folder, name, harness)}
    if with_noise:
        twice = LAST_RELEASE if LAST_RELEASE in systems else "troupe"
        systems[twice + AGAIN] = systems[twice]
    runs: dict[str, list[Results]] = {system: [] for system in systems}
    for number in range(rounds):
        for system, flags in reversed(systems.items()) if number % 2 else systems.items():
            try:
                if isinstance(case.load, str):
                    runs[system].append(run_program(folder, system, harness, flags))
                else:
                    runs[system].append(case.load(functools.partial(run_streams, folder, system, flags)))
            except RunError as error:
                raise RunError(f"{system}: {error}") from None
    return runs


def median(runs: list[Results], metric: str) -> float:
    return statistics.median(results[metric] for results in runs)


def ratios(own: list[Results], other: list[Results], metric: str) -> list[float]:
    """One for each round, or none if the peer has a zero."""
    if not all(results[metric] for results in other):
        return []
    return [mine[metric] / theirs[metric] for mine, theirs in zip(own, other)]


def ratio(own: list[Results], other: list[Results], metric: str) -> float | None:
    each = ratios(own, other, metric)
    return statistics.median(each) if each else None


def spread(own: list[Results], other: list[Results], metric: str) -> tuple[float, float] | None:
    each = ratios(own, other, metric)
    return (min(each), max(each)) if each else None


def noise(runs: dict[str, list[Results]], metric: str) -> float | None:
    """The largest factor between two runs of the same program in one round."""
    each = [factor for system in runs if system + AGAIN in runs
            for factor in ratios(runs[system], runs[system + AGAIN], metric)]
    return max(max(each), 1 / min(each)) if each and all(each) else None


def json_rows(name: str, runs: dict[str, list[Results]]) -> Iterator[dict[str, object]]:
    """Rows like those of troupe-bench: one for each metric alone, and one for each metric and peer."""
    own = runs["troupe"]
    for metric in own[0]:
        values = [results[metric] for results in own]
        for peer in ("none", *CASES[name].peers):
            yield {
                "bench": "peers", "case": name, "params": {"metric": metric, "peer": peer}, "runs": len(own),
                "median": statistics.median(values), "min": min(values), "max": max(values),
                "baseline": median(runs[peer], metric) if peer in runs else None,
                "ratio": ratio(own, runs[peer], metric) if peer in runs else None,
                "spread": spread(own, runs[peer], metric) if peer in runs else None,
                "noise": noise(runs, metric),
                "excess": statistics.median(values) - median(runs[peer], metric) if peer in runs else None,
                "lost": sum(results.get("lost", 0) for results in own),
                "allocs_per_msg": median(own, "mallocs/msg") if "mallocs/msg" in own[0] else None,
                "skipped": None if peer in (*runs, "none") else MISSING[peer.partition(":")[0]],
            }


def lead_row(name: str, runs: dict[str, list[Results]]) -> dict[str, object]:
    """Counts the loads that take at most half the time of every peer."""
    own = runs["troupe"]
    missing = [MISSING[peer] for peer in CASES[name].peers if peer not in runs]
    count = None if missing else sum(all((ratio(own, runs[peer], load) or 1) <= 0.5 for peer in CASES[name].peers)
                                     for load in own[0])
    return {"bench": "peers", "case": name, "params": {"metric": "twice-as-fast"}, "runs": len(own),
            "median": count, "min": count, "max": count, "ratio": None, "skipped": "; ".join(missing)}


def print_table(name: str, runs: dict[str, list[Results]]) -> None:
    own = runs["troupe"]
    print(f"\n{name}: {CASES[name].summary}")
    print(f"{'':<14}" + "".join(f"{system:>34}" for system in runs))
    for metric in own[0]:
        cells = []
        for system, results in runs.items():
            value, factor = median(results, metric), ratio(own, results, metric)
            cell = f"{value:,.0f}" if value >= 100 else f"{value:.3g}"
            if metric == "mallocs/msg" and system != "troupe":
                cell = "-"  # Only Troupe's calls are counted.
            elif system != "troupe" and factor:
                each = ratios(own, results, metric)
                cell += f" ({factor:.2f}, {min(each):.2f} to {max(each):.2f})"
            cells.append(f"{cell:>34}")
        if factor := noise(runs, metric):
            cells.append(f"  noise {factor:.2f}")
        print(f"{metric:<14}" + "".join(cells), flush=True)
    for peer in CASES[name].peers:
        if peer not in runs:
            print(f"{peer} is skipped: {MISSING[peer.partition(':')[0]]}")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="scripts/bench peers", formatter_class=argparse.RawDescriptionHelpFormatter,
        description="Compares topics with other systems. Prints medians. In brackets is Troupe's result over the "
                    "peer's:\nthe median of the rounds, and their range.",
        epilog="Cases:\n" + "\n".join(f"  {name:<27} {case.summary}" for name, case in CASES.items()))
    parser.add_argument("--programs", required=True, metavar="FOLDER", help="where the troupe-peer-* programs are")
    parser.add_argument("--case", default=",".join(CASES), metavar="NAME,...", help="the cases to run (all)")
    parser.add_argument("--peer", metavar="NAME,...",
                        help=f"compare with these peers alone; {LAST_RELEASE} runs with Troupe's flags")
    parser.add_argument("--tarball", action="store_true",
                        help="run Troupe with the library of scripts/portable, which has a newer OpenSSL")
    parser.add_argument("--runs", type=int, default=3, help="the number of rounds (3)")
    parser.add_argument("--noise", action="store_true",
                        help=f"also run {LAST_RELEASE} against itself, or else this build")
    parser.add_argument("--json", action="store_true", help="print an array of objects")
    arguments = parser.parse_args()
    for name in arguments.case.split(","):
        if name not in CASES:
            parser.error(f"no case '{name}'; there are: {', '.join(CASES)}")
        if arguments.peer:
            peers = {LAST_RELEASE: CASES[name].troupe, **CASES[name].peers}
            for peer in arguments.peer.split(","):
                if peer not in peers:
                    parser.error(f"the case '{name}' has no peer {peer}; it has: {', '.join(peers)}")
            CASES[name].peers = {peer: peers[peer] for peer in arguments.peer.split(",")}
    if arguments.tarball:
        global tarball
        tarball = pathlib.Path(arguments.programs, "tarball").resolve()
        if not (tarball / "lib/libtroupe.so").exists():
            parser.error(f"{tarball} is no unpacked tarball")
    if arguments.runs < 1:
        parser.error("--runs must be at least 1")
    return arguments


def main() -> int:
    """Returns 1 if a run failed, or if Troupe lost a message."""
    arguments = parse_arguments()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))  # Unwinding ends the child processes.
    rows: list[dict[str, object]] = []
    has_failed = False
    for name in arguments.case.split(","):
        try:
            runs = measure(arguments.programs, CASES[name], arguments.runs, arguments.noise)
        except RunError as error:
            print(f"peers {name}: {error}", file=sys.stderr)
            has_failed = True
            continue
        has_failed |= any(results.get("lost") for results in runs["troupe"] + runs.get("troupe" + AGAIN, []))
        rows += json_rows(name, runs)
        if name == "savina":
            rows.append(lead_row(name, runs))
        if not arguments.json:
            print_table(name, runs)
    if arguments.json:
        print(json.dumps(rows))
    return int(has_failed)


if __name__ == "__main__":
    sys.exit(main())
