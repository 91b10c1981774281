#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Durable entities on three node processes and a real PostgreSQL server with a synchronous standby, under faults.

    TROUPE_BUILD_DIR=build/strict python3 tests/soak/faults.py [CASE...]

Each node has a client that writes unique values (ledger/ledger.c). Each case ends by comparing the acknowledgements
with the database's log, and that with the topic to which the entities publish. TROUPE_SOAK_SECONDS (600) is the length
of the case with random faults. TROUPE_TEST_SEED repeats its choices, though not its timing."""

import collections
import contextlib
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
from pathlib import Path
from urllib.parse import urlsplit

SOURCE, BUILD = Path(__file__).resolve().parents[2], Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
os.environ.update(TROUPE_TOOL=str(BUILD / "troupe"), TROUPE_PUPPET="")
sys.path.insert(0, str(SOURCE / "tests" / "support"))
from fleet import Fleet, Node, are_whole, free_ports, run, wait  # noqa: E402
from fresh_seed import FRESH_SEED  # noqa: E402
from network import DATABASE, Network  # noqa: E402
from skips import need  # noqa: E402

SECONDS = float(os.environ.get("TROUPE_SOAK_SECONDS", "600"))
KEYS = 32
BULK_ROWS = 1000000
LEASE = {"cluster.split_brain": "lease"}
ACKNOWLEDGED_PER_SECOND_MIN = 100  # The three clients send 300.

Row = collections.namedtuple("Row", "key seq value epoch owner")


def parse_row(key, seq, value, epoch, owner):
    return Row(key, int(seq), value, int(epoch), owner)


class Ledger(Node):
    def launch(self, flags, log):
        with open(f"{self.folder}/clients", "ab") as output:
            self.process = subprocess.Popen([BUILD / "tests" / "troupe-ledger", *flags, "--", f"{self.folder}/stop"],
                                            stdout=output, stderr=log)


class Cluster:
    """The nodes, the database, the network between them, and what the clients have printed."""

    def __init__(self, size=3, is_pooled=False, has_proxies=True, **options):
        self.size, self.is_pooled, self.has_proxies = size, is_pooled, has_proxies
        self.waits_ms = []
        self.options = {"dispatchers.threads": 2, **options}

    def __enter__(self):
        need("psql")
        with contextlib.ExitStack() as stack:
            self.folder = tempfile.mkdtemp(prefix="troupe-postgres-")
            stack.callback(shutil.rmtree, self.folder)
            self.postgres("start")
            stack.callback(self.postgres, "stop")
            self.url = self.postgres("standby")
            fleet = stack.enter_context(Fleet(self.size, kind=Ledger, **self.options, **{"store.url": self.url}))
            self.nodes = fleet.nodes
            self.network = Network(self.nodes)
            stack.callback(self.network.close)
            if self.has_proxies:
                self.add_proxies(stack)
            self.stop_file = Path(fleet.folder, "stop")
            self.output = stack.enter_context(open(f"{fleet.folder}/clients", "w+", encoding="ascii"))
            self.unread, self.sent, self.acknowledged, self.published = "", set(), [], []
            fleet.start()
            self.recover()
            self.stack = stack.pop_all()
        return self

    def __exit__(self, *error):
        return self.stack.__exit__(*error)

    def postgres(self, command):
        return subprocess.run([SOURCE / "examples/orders/postgres.sh", command, self.folder], check=True,
                              stdout=subprocess.PIPE, text=True, timeout=120).stdout.strip()

    def sql(self, query, rows=None):
        return subprocess.run(["psql", "-XAtF", " ", f"{self.url}?target_session_attrs=read-write", "-c", query],
                              input=rows, check=True, stdout=subprocess.PIPE, text=True,
                              timeout=300).stdout.splitlines()

    def add_pooler(self, stack, port):
        """Starts PgBouncer in front of that server, and returns its port."""
        need("/usr/sbin/pgbouncer")
        (own,) = free_ports(1)
        config, log = Path(self.folder, f"{own}.ini"), Path(self.folder, f"{own}.log")
        config.write_text(
            f"[databases]\npostgres = host=127.0.0.1 port={port} user=troupe password={urlsplit(self.url).password}\n"
            f"[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = {own}\nunix_socket_dir =\n"
            "auth_type = any\npool_mode = transaction\n")
        owner = ["-u", "postgres"] if os.getuid() == 0 else []
        with open(log, "wb") as output:
            process = stack.enter_context(subprocess.Popen(["/usr/sbin/pgbouncer", *owner, config], stderr=output))
        stack.callback(process.kill)
        wait(30, "PgBouncer is up", lambda: "process up" in log.read_text())
        # From its first login on, it tells every client whether the server was a standby then.
        subprocess.run(["psql", "-Xq", f"postgresql://troupe@127.0.0.1:{own}/postgres", "-c", "SELECT"],
                       check=True, stdout=subprocess.DEVNULL, timeout=120)
        return own

    def add_proxies(self, stack):
        hosts = urlsplit(self.url).netloc.split("@")[1]
        ports = [int(host.split(":")[1]) for host in hosts.split(",")]
        if self.is_pooled:
            ports = [self.add_pooler(stack, port) for port in ports]
        for node in self.nodes:
            node.bind = node.address
            node.port = self.network.proxy(node, node.port)
            proxies = [f"127.0.0.1:{self.network.proxy(DATABASE, port, node)}" for port in ports]
            node.options["store.url"] = self.url.replace(hosts, ",".join(proxies))
        for node in self.nodes:
            node.seeds = [seed.address for seed in self.nodes]

    def read_clients(self):
        *lines, self.unread = (self.unread + self.output.read()).split("\n")
        for word, *fields in map(str.split, lines):
            if word == "sent":
                self.sent.add(fields[0])
            elif word == "waited":
                self.waits_ms.append(int(fields[0]))
            elif word == "acknowledged":
                self.acknowledged.append(parse_row(*fields))

    def wait_for_writes(self, seconds, clients=("",)):
        """Waits until each key has acknowledged a value that was sent after this call, by each of those uids."""
        self.read_clients()
        old, first = set(self.sent), len(self.acknowledged)

        def have_all_keys():
            self.read_clients()
            rows = [row for row in self.acknowledged[first:] if row.value not in old]
            return all(len({row.key for row in rows if uid in row.value}) == KEYS for uid in clients)

        return wait(seconds, "every key takes a write", have_all_keys)

    def recover(self):
        def is_whole():
            for node in self.nodes:
                assert node.process.poll() is None, f"node {node.index} has ended with {node.process.returncode}"
            time.sleep(0.3)
            return are_whole(self.nodes)

        wait(90, "all nodes are up", is_whole)
        self.wait_for_writes(60)

    def stored(self):
        return [parse_row(*line.split()) for line in self.sql(
            "SELECT encode(key, 'escape'), seq, encode(body, 'escape') FROM troupe_log WHERE key <> 'changes' "
            "ORDER BY key, seq")]

    def check_topic(self):
        """The topic has each event once, and those of a key in their order."""
        def is_complete():
            self.published = [parse_row(*line.split()) for line in self.sql(
                "SELECT encode(body, 'escape') FROM troupe_log WHERE key = 'changes' ORDER BY seq")]
            return sorted(self.published, key=lambda row: row.key) == self.stored()

        wait(60, "the topic has exactly the stored events, in order", is_complete)

    def check(self):
        """Stops the clients, and returns the database's log."""
        self.stop_file.touch()
        self.read_clients()
        acknowledged = set(self.acknowledged)
        stored = self.stored()
        self.check_topic()
        self.read_clients()
        lost = acknowledged - set(stored)
        assert not lost, f"{len(lost)} acknowledged values are not stored as acknowledged: {sorted(lost)[:5]}"
        twice = [value for value, count in collections.Counter(row.value for row in stored).items() if count > 1]
        assert not twice, f"{len(twice)} values are stored twice: {twice[:5]}"
        assert {row.value for row in stored} <= self.sent, "a value is stored that nobody sent"
        for before, row in zip([None, *stored], stored):
            if before is None or before.key != row.key:
                assert row.seq == 1, f"a log begins with {row}"
                continue
            assert row.seq == before.seq + 1, f"a gap between {before} and {row}"
            assert row.epoch >= before.epoch, f"the epoch falls from {before} to {row}"
            assert row.epoch > before.epoch or row.owner == before.owner, f"one epoch, two owners: {before}, {row}"
        print(f"        sent {len(self.sent)}, acknowledged {len(acknowledged)}, stored {len(stored)}, "
              f"published {len(self.published)}, highest epoch {max(row.epoch for row in stored)}; "
              "none lost, none twice", flush=True)
        return stored


# ---- Faults. Each lasts while its context is open. ----

@contextlib.contextmanager
def kill(_, node):
    node.kill()
    yield
    node.start()


@contextlib.contextmanager
def pause(_, node):
    node.signal(signal.SIGSTOP)
    yield
    node.signal(signal.SIGCONT)


@contextlib.contextmanager
def cut(cluster, node, others):
    cluster.network.cut(node, others)
    yield
    cluster.network.heal()


def cut_from_nodes(cluster, node):
    return cut(cluster, node, cluster.nodes)


def cut_from_database(cluster, node):
    return cut(cluster, node, [DATABASE])


def cut_from_all(cluster, node):
    return cut(cluster, node, [*cluster.nodes, DATABASE])


@contextlib.contextmanager
def crash_database(cluster, _):
    cluster.postgres("crash")
    yield
    cluster.postgres("start")


@contextlib.contextmanager
def fail_over(cluster, _):
    cluster.postgres("promote")
    yield
    cluster.postgres("standby")


@contextlib.contextmanager
def dump(cluster, _):
    """Nobody reads the output meanwhile, so pg_dump keeps its snapshot."""
    cluster.read_clients()
    before = {row.value for row in cluster.acknowledged}
    with subprocess.Popen(["pg_dump", f"{cluster.url}?target_session_attrs=read-write"],
                          stdout=subprocess.PIPE, text=True) as process:
        yield
        script = process.communicate(timeout=120)[0]
    assert process.returncode == 0, "pg_dump has failed"
    rows = script.split("COPY public.troupe_log ")[1].split("\n\\.\n")[0].splitlines()[1:]
    missing = before - {bytes.fromhex(row.rsplit("x", 1)[1]).decode("latin-1").split(" ")[0] for row in rows}
    assert not missing, f"the dump lacks {len(missing)} acknowledged values: {sorted(missing)[:5]}"


NODE_FAULTS = (kill, pause, cut_from_nodes, cut_from_database, cut_from_all)
DATABASE_FAULTS = (crash_database, fail_over, dump)


def rounds(choices):
    """Yields the faults of each round: all kinds in turn, and every other node fault with one of the database."""
    while True:
        for fault in choices.sample(NODE_FAULTS + DATABASE_FAULTS, len(NODE_FAULTS + DATABASE_FAULTS)):
            is_double = fault in NODE_FAULTS and choices.random() < 0.5
            yield [fault, choices.choice(DATABASE_FAULTS)] if is_double else [fault]


# ---- Cases ----

def suspend_an_owner(is_mid_batch):
    with Cluster() as cluster:
        node = cluster.nodes[1]
        uid = node.members()[node.address][0]

        def own_rows():
            return [row for row in cluster.stored() if row.owner == uid]

        wait(30, "the node owns a key", own_rows)
        if is_mid_batch:
            cluster.network.node_to_stall = node
            wait(30, "the node sends a batch", lambda: cluster.network.node_to_stall is None)
        with pause(cluster, node):
            end = time.monotonic() + 15
            if is_mid_batch:
                wait(5, "the batch is open in the database", lambda: cluster.sql(
                    "SELECT 1 FROM pg_stat_activity "
                    "WHERE backend_xid IS NOT NULL AND xact_start < now() - interval '1 s'"))
            cluster.wait_for_writes(15)
            time.sleep(max(0, end - time.monotonic()))
            before = own_rows()
            cluster.network.heal()
        cluster.recover()
        cluster.check()
        assert own_rows() == before, "the old owner has stored values after its pause"


def a_suspended_owner_stores_and_answers_nothing():
    suspend_an_owner(is_mid_batch=False)


def an_owner_suspended_in_mid_batch_stores_and_answers_nothing():
    suspend_an_owner(is_mid_batch=True)


def a_hundred_commits_without_an_answer_count_once_each():
    with Cluster() as cluster:
        earlier = set(cluster.sent)
        cluster.network.answers_to_drop = 100
        wait(120, "100 answers are dropped", lambda: cluster.network.answers_to_drop == 0)
        cluster.recover()
        cluster.stop_file.touch()

        def are_all_acknowledged():
            cluster.read_clients()
            return cluster.sent - earlier <= {row.value for row in cluster.acknowledged}

        wait(30, "every value is acknowledged", are_all_acknowledged)
        cluster.check()


def writes_resume_within_ten_seconds_of_a_failover():
    with Cluster() as cluster:
        members = cluster.nodes[0].incarnations()
        for _ in range(2):  # After the second, the URL's first server is the primary again.
            begin = time.monotonic()
            with fail_over(cluster, None):
                seconds = cluster.wait_for_writes(10 - (time.monotonic() - begin)) - begin
            print(f"        every key took a write {seconds:.1f} s after the failover began", flush=True)
        assert cluster.nodes[0].incarnations() == members, "a node has restarted"
        cluster.check()


def uids_of(nodes):
    return [node.members()[node.address][0] for node in nodes]


def measure_wait(cluster, event, clients, seconds_max):
    begin = time.monotonic()
    seconds = cluster.wait_for_writes(60, clients) - begin
    print(f"        {event}: every key took a write after {seconds:.1f} s", flush=True)
    assert seconds <= seconds_max, f"that is more than {seconds_max} s"


def keys_answer_while_a_node_has_lost_its_peers():
    with Cluster() as cluster:
        clients = uids_of(cluster.nodes[:2])
        with cut_from_nodes(cluster, cluster.nodes[2]):
            measure_wait(cluster, "a node loses only its peers", clients, 10)
        cluster.recover()
        cluster.check()


def keys_answer_on_all_nodes_while_a_link_is_cut():
    with Cluster() as cluster:
        clients = uids_of(cluster.nodes)
        with cut(cluster, cluster.nodes[0], [cluster.nodes[1]]):
            measure_wait(cluster, "one link is cut", clients, 20)
        cluster.recover()
        cluster.check()


def lose_either_node_of_two(strategy):
    with Cluster(size=2, **{"cluster.split_brain": strategy}) as cluster:
        for node, other in (cluster.nodes, cluster.nodes[::-1]):
            clients = uids_of([other])
            for fault in (kill, pause):  # A paused process closes no connection, like a machine without power.
                with fault(cluster, node):
                    measure_wait(cluster, f"node {node.index} of two dies ({fault.__name__}), {strategy}", clients, 10)
                cluster.recover()
        cluster.check()


def either_node_of_two_carries_on():
    lose_either_node_of_two("keep-majority")


def either_node_of_two_carries_on_with_the_lease():
    lose_either_node_of_two("lease")


def one_node_of_three_carries_on_with_the_lease():
    with Cluster(**LEASE) as cluster:
        clients = uids_of(cluster.nodes[2:])
        with kill(cluster, cluster.nodes[0]), kill(cluster, cluster.nodes[1]):
            measure_wait(cluster, "two nodes of three die, with lease", clients, 15)
        cluster.recover()
        cluster.check()


def a_holder_that_stalls_in_its_renewal_does_not_block_the_lease():
    with Cluster(size=2, **LEASE) as cluster:
        (record,) = cluster.sql("SELECT body FROM troupe_cells WHERE key = 'lease'")
        other, holder = sorted(cluster.nodes, key=lambda node: record.endswith(node.address.encode().hex()))
        clients = uids_of([other])
        cluster.network.stall_mark, cluster.network.node_to_stall = b"troupe-swap", holder
        wait(30, "the holder renews", lambda: cluster.network.node_to_stall is None)
        with pause(cluster, holder):
            measure_wait(cluster, "the lease's holder dies in a renewal", clients, 15)


def promote_a_lagging_standby(event, **options):
    with Cluster(**options, **{"store.resume_after_loss": "true"}) as cluster:
        clients = uids_of(cluster.nodes)
        cluster.sql("ALTER SYSTEM RESET synchronous_standby_names")
        cluster.sql("SELECT pg_reload_conf()")
        subprocess.run(["psql", "-Xq", f"{cluster.url}?target_session_attrs=standby",
                        "-c", "ALTER SYSTEM SET primary_conninfo = ''", "-c", "SELECT pg_reload_conf()"],
                       check=True, stdout=subprocess.DEVNULL, timeout=120)
        wait(30, "the standby falls behind", lambda: not cluster.sql("SELECT 1 FROM pg_stat_replication"))
        cluster.wait_for_writes(30)
        cluster.postgres("promote")
        measure_wait(cluster, event, clients, 5)
        assert any("store.commits_lost" in node.log() for node in cluster.nodes), "no node reports the loss"
        cluster.stop_file.touch()
        cluster.check_topic()


def writes_resume_by_option_after_a_failover_to_a_lagging_standby():
    promote_a_lagging_standby("a lagging standby is promoted")


def writes_resume_after_a_promotion_behind_pgbouncer():
    promote_a_lagging_standby("a lagging standby is promoted behind PgBouncer, with lease", is_pooled=True, **LEASE)


def a_node_is_not_ready_before_its_store_is_verified():
    (port,) = free_ports(1)

    def readiness():
        try:
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            return opener.open(f"http://127.0.0.1:{port}/ready", timeout=20).read()
        except urllib.error.HTTPError as error:
            return error.read()
        except OSError:
            return b""

    with Cluster(size=2) as cluster:
        old, new = cluster.nodes
        new.signal(signal.SIGTERM)
        new.process.wait(60)
        new.options["monitor.address"] = f"127.0.0.1:{port}"
        with cut_from_database(cluster, old):
            new.start()
            wait(30, "it awaits the proof", lambda: b"no older member has confirmed" in readiness())
        wait(30, "it is ready", lambda: readiness() == b"ready\n")
        new.signal(signal.SIGTERM)
        new.process.wait(60)
        with cut_from_database(cluster, new):
            new.start()
            wait(30, "it blames its own connection", lambda: b"cannot use its database yet" in readiness())
        wait(30, "it is ready again", lambda: readiness() == b"ready\n")


def shard_of(key):
    """trp_shard_of_key, for a key of 8 bytes."""
    def fold(a, b):
        return a * b >> 64 ^ a * b % 2**64

    k0, k1, k2, k3 = 0x243f6a8885a308d3, 0x13198a2e03707345, 0xa4093822299f31d1, 0x082efa98ec4e6c89
    word, secret = int.from_bytes(key.encode(), "little"), fold(k0, k1)
    return fold(fold(word ^ secret ^ k1, word ^ fold(k2, k3) ^ 8) ^ k0, secret ^ k3) >> 54


def wait_for_rows(cluster, rows, exist):
    return wait(600, rows, lambda: time.sleep(1) or bool(cluster.sql(f"SELECT 1 FROM {rows} LIMIT 1")) == exist)


@contextlib.contextmanager
def bulk_work(cluster, event):
    """Measures the longest wait of the clients' requests."""
    cluster.read_clients()
    first, begin = len(cluster.waits_ms), time.monotonic()
    yield
    seconds = cluster.wait_for_writes(60) - begin
    longest = max(cluster.waits_ms[first:]) / 1000
    print(f"        {event}: the longest wait was {longest:.2f} s, in {seconds:.0f} s of work", flush=True)
    assert longest <= 0.5, "that is more than 0.5 s"


def add_timers(cluster, keys_len, events_len=0, body=""):
    """Gives each key a timer, and the first key events. Returns that shard and key, just before the timers are due."""
    kind = int(cluster.sql("SELECT min(id) FROM troupe_shards WHERE kind = 'ledger'")[0])
    keys = sorted((kind + shard_of(key), key) for key in map("{:08}".format, range(keys_len)))
    for node in cluster.nodes:
        node.signal(signal.SIGTERM)
        node.process.wait(60)
    cluster.sql(f"INSERT INTO troupe_log SELECT {keys[0][0]}, '{keys[0][1]}', seq, 1, 'troupe.text', 1, 'event' "
                f"FROM generate_series(1, {events_len}) seq")
    due = time.time() + 12 + 25 * keys_len / BULK_ROWS
    cluster.sql("COPY troupe_cells FROM STDIN", "".join(
        f"{shard}\t{key}\ttschedule\t0\t{due * 1000:.0f}\ttroupe.text\t1\t{body}\n" for shard, key in keys))
    cluster.sql("CHECKPOINT")
    for node in cluster.nodes:
        node.start()
    cluster.recover()
    time.sleep(max(0, due - time.time() - 1))
    return keys[0]


def requests_go_before_a_million_due_timers():
    with Cluster(has_proxies=False) as cluster:
        add_timers(cluster, BULK_ROWS)
        with bulk_work(cluster, "a million timers are due"):
            wait_for_rows(cluster, "troupe_cells WHERE time_ms <> 0 AND name = 'tschedule' ORDER BY shard, time_ms",
                          False)


def requests_go_before_the_replay_and_deletion_of_a_million_events():
    with Cluster(has_proxies=False) as cluster:
        last = (*add_timers(cluster, 1, BULK_ROWS), BULK_ROWS)
        with bulk_work(cluster, "a million events are replayed and deleted"):
            wait_for_rows(cluster, f"troupe_log WHERE (shard, key, seq) = {last}", False)


def requests_go_before_the_purge_of_a_million_entries():
    with Cluster(has_proxies=False) as cluster:
        add_timers(cluster, BULK_ROWS // 500, body="+")  # LEDGER_BULK_LEN
        wait_for_rows(cluster, "troupe_log WHERE key = 'bulk'", True)
        (shard,) = cluster.sql("SELECT shard FROM troupe_log WHERE key = 'bulk' LIMIT 1")
        last = f"troupe_log WHERE (shard, key, seq) = ({shard}, 'bulk', {BULK_ROWS})"
        wait_for_rows(cluster, last, True)
        cluster.sql("CHECKPOINT")
        cluster.wait_for_writes(60)
        with bulk_work(cluster, "a million entries are purged"):
            subprocess.run([BUILD / "troupe", "durable", "bulk", "purge", "--yes", "--socket", cluster.nodes[0].admin],
                           check=True, stdout=subprocess.DEVNULL, timeout=120)
            wait_for_rows(cluster, last, False)


def no_acknowledged_value_is_lost_under_random_faults():
    print(f"        TROUPE_TEST_SEED={FRESH_SEED}, {SECONDS:.0f} s", flush=True)
    choices, counts = random.Random(FRESH_SEED), collections.Counter()
    with Cluster() as cluster:
        end = time.monotonic() + SECONDS
        for faults in rounds(choices):
            # The lengths lie on both sides of the lease, and of the time after which a member is down.
            node, seconds = choices.choice(cluster.nodes), choices.uniform(0.5, 12)
            names = [fault.__name__ for fault in faults]
            counts.update(names)
            try:
                with contextlib.ExitStack() as stack:
                    for fault in faults:
                        stack.enter_context(fault(cluster, node))
                        time.sleep(seconds / len(faults))
                cluster.recover()
            except AssertionError as error:
                raise AssertionError(f"after {names} for {seconds:.1f} s, node {node.index}: {error}") from error
            if time.monotonic() >= end:
                break
        print("        " + ", ".join(f"{name} {count}" for name, count in sorted(counts.items())))
        cluster.check()
        assert len(cluster.acknowledged) >= ACKNOWLEDGED_PER_SECOND_MIN * SECONDS, "too few values were acknowledged"


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # The servers are stopped after a timeout, too.
    sys.exit(run([
        a_suspended_owner_stores_and_answers_nothing,
        an_owner_suspended_in_mid_batch_stores_and_answers_nothing,
        a_hundred_commits_without_an_answer_count_once_each,
        writes_resume_within_ten_seconds_of_a_failover,
        keys_answer_while_a_node_has_lost_its_peers,
        keys_answer_on_all_nodes_while_a_link_is_cut,
        writes_resume_by_option_after_a_failover_to_a_lagging_standby,
        writes_resume_after_a_promotion_behind_pgbouncer,
        either_node_of_two_carries_on,
        either_node_of_two_carries_on_with_the_lease,
        one_node_of_three_carries_on_with_the_lease,
        a_holder_that_stalls_in_its_renewal_does_not_block_the_lease,
        a_node_is_not_ready_before_its_store_is_verified,
        requests_go_before_a_million_due_timers,
        requests_go_before_the_replay_and_deletion_of_a_million_events,
        requests_go_before_the_purge_of_a_million_entries,
        no_acknowledged_value_is_lost_under_random_faults,
    ]))
