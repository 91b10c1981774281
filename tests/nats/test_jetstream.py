# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""JetStream's pull consumers on a bare socket. test_clients.py has the real libraries."""

import contextlib
import datetime
import json
import os
import re
import signal
import sqlite3
import time

from harness import ACTORS, Client, Node, block, equal, jetstream_server, pub, run, scratch_file, until

MS = 10**6
EMPTY = block(status=" 404 No Messages")
CROWDED = block(status=" 409 Exceeded MaxWaiting")
FORBIDDEN = block(status=" 409 Permissions Violation")


def timeout(unsent):
    return block(f"Nats-Pending-Messages: {unsent}", "Nats-Pending-Bytes: 0", status=" 408 Request Timeout")


class Worker(Client):
    def __init__(self, server, stream, name="c", **options):
        super().__init__(server, **options)
        self.stream, self.name, self.box = stream, name, "_INBOX." + os.urandom(6).hex()
        self.send(f"SUB {self.box} box\r\n")

    def create(self, *bodies, **config):
        self.api(f"STREAM.CREATE.{self.stream}", name=self.stream, subjects=[self.subject()])
        self.append(*bodies)
        assert "config" in self.add_consumer(self.stream, self.name, **config)
        return self

    def subject(self):
        return "troupe.append." + self.stream.replace("~", ".")

    def append(self, *bodies):
        self.send("".join(pub(self.subject(), body, self.box) for body in bodies))
        assert all("seq" in json.loads(self.read().body) for _ in bodies)

    def pull(self, **request):
        self.send(pub(f"$JS.API.CONSUMER.MSG.NEXT.{self.stream}.{self.name}", json.dumps(request), self.box))

    def next(self, **request):
        self.pull(**{"batch": 1, **request})
        return self.read()

    def settle(self, entry, verdict="+ACK"):
        equal(self.request(entry.reply, verdict).body, "")

    def state(self):
        return self.api(f"CONSUMER.INFO.{self.stream}.{self.name}")


def tries(entry):
    tokens = entry.reply.split(".")
    return entry.body, int(tokens[4 if len(tokens) == 9 else 6])


def test_a_conversation_is_as_with_jetstream(_, edge):
    for server in jetstream_server(), edge:
        worker = Worker(server, "same").create("a", "b", "c", deliver_policy="by_start_sequence", opt_start_seq=2)
        equal(worker.api("CONSUMER.INFO.same.other")["error"],
              {"code": 404, "err_code": 10014, "description": "consumer not found"})
        assert not worker.api("STREAM.NAMES", subject="plain")["streams"]
        first = worker.next()
        equal((first.subject, first.sid, first.headers, tries(first)), ("troupe.append.same", "box", "", ("b", 1)))
        state = worker.state()
        equal((state["num_pending"], state["num_ack_pending"], state["delivered"]["stream_seq"]), (1, 1, 2))
        second = worker.next(batch=3, no_wait=True, expires=60000 * MS)
        end = worker.read().headers
        if server is edge or end != EMPTY:  # nats-server 2.15 ends such a pull as an empty one.
            equal(end, timeout(2))
        worker.settle(second)
        equal(worker.next(no_wait=True).headers, EMPTY)
        equal(worker.next(batch=4, expires=20 * MS).headers, timeout(4))
        begin = time.monotonic()
        worker.settle(first, '-NAK {"delay": 200000000}')
        equal(tries(again := worker.next()), ("b", 2))
        assert time.monotonic() - begin > 0.19
        worker.settle(again, "+TERM")
        assert "100 Idle Heartbeat" in worker.next(expires=60000 * MS, idle_heartbeat=100 * MS).headers
        Client(server).request("troupe.append.same", "d", headers := block("Nats-Msg-Id: 7", "Trace: x"))
        equal(until(lambda: (entry := worker.read()).body and entry).headers, headers)


def test_only_undelivered_entries_are_pending(_, edge):
    def pending(entry):
        tokens = entry.reply.split(".")
        return entry.body, int(tokens[8 if len(tokens) == 9 else 10])

    for server in jetstream_server(), edge:
        worker = Worker(server, "pending").create("a", "b", "c", "d", ack_wait=600000 * MS)
        entries = [worker.next(batch=3), worker.read(), worker.read()]
        equal([pending(entry) for entry in entries], [("a", 3), ("b", 2), ("c", 1)])
        worker.settle(entries[1])
        worker.settle(entries[0], "-NAK")
        equal([pending(again := worker.next(batch=2)), pending(worker.read())], [("a", 1), ("d", 0)])
        worker.settle(again, "-NAK")
        equal(pending(worker.next()), ("a", 0))


def members(value, path=""):
    """Each member's path and type. A time is a type of its own."""
    if isinstance(value, dict):
        return {(path, "object")}.union(*(members(item, f"{path}.{key}") for key, item in value.items()))
    if isinstance(value, list):
        return {(path, "array")}.union(*(members(item, path + "[]") for item in value))
    if isinstance(value, str) and re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z", value):
        return {(path, "time")}
    return {(path, value if path == ".type" else type(value).__name__)}


def test_replies_have_the_members_of_nats_servers(owner, _):
    def replies(server):
        worker = Worker(server, "form")
        stream = {"name": "form", "subjects": [worker.subject()]}
        got = {"create": worker.api("STREAM.CREATE.form", **stream), "empty": worker.api("STREAM.INFO.form")}
        for name in "append", "duplicate":
            got[name] = json.loads(worker.request(worker.subject(), "a", block("Nats-Msg-Id: 1")).body)
        got["add"] = worker.add_consumer("form", "c")
        got["add all"] = worker.api("CONSUMER.CREATE.form.d", stream_name="form", config={
            "durable_name": "d", "ack_policy": "explicit", "deliver_policy": "by_start_sequence", "opt_start_seq": 1,
            "description": "all settings", "ack_wait": 900 * MS, "max_deliver": 3, "max_waiting": 4})
        worker.settle(worker.next())
        got["update"] = worker.api("STREAM.UPDATE.form", **stream)
        for call in "STREAM.NAMES", "STREAM.LIST":
            got[call + " of a subject"] = worker.api(call, subject=worker.subject())
        for call in ("INFO", "STREAM.INFO.form", "STREAM.NAMES", "STREAM.LIST", "CONSUMER.INFO.form.c",
                     "CONSUMER.DELETE.form.c", "CONSUMER.DELETE.form.none", "CONSUMER.INFO.form.none"):
            got[call] = worker.api(call)
        return {(call, *member) for call, reply in got.items() for member in members(reply)}
    # spec/jetstream.md says why these are left out.
    absent = r"\.(last_active|cluster|config\.(compression|consumer_limits|metadata))\b"
    missing = replies(jetstream_server()) - replies(owner)
    equal(sorted(member for member in missing if not re.search(absent, member[1])), [])


def is_recent(text):
    return abs(datetime.datetime.strptime(text, "%Y-%m-%dT%H:%M:%S.%f%z").timestamp() - time.time()) < 3600


def test_a_stream_shows_its_topic(owner, edge):
    worker = Worker(edge, "seen~topic")
    equal(worker.api("STREAM.INFO.seen~topic")["state"]["messages"], 0)
    worker.create("a", "bb", "ccc")
    owner.tool("durable", "seen.topic", "purge", "--seq", "1", "--yes")
    owner.tool("durable", "seen.topic", "retain", "--age", "100d", "--size", "1MiB", "--yes")
    info = worker.api("STREAM.INFO.seen~topic")
    equal([info["state"][key] for key in ("messages", "first_seq", "last_seq", "consumer_count")], [2, 2, 3, 1])
    equal([info["config"][key] for key in ("max_age", "max_bytes")], [100 * 86400000 * MS, 1 << 20])
    assert is_recent(info["state"]["last_ts"]) and is_recent(worker.state()["created"])
    for config in info["config"], {"name": "seen~topic", "max_bytes": -1}:
        equal(worker.api("STREAM.UPDATE.seen~topic", **config)["config"], info["config"])
    for name, value in {"max_age": 5, "max_bytes": 5, "max_msgs": 5, "duplicate_window": 5, "subjects": ["a"]}.items():
        assert name in worker.api("STREAM.UPDATE.seen~topic", **{name: value})["error"]["description"]
    equal(worker.api("STREAM.INFO.seen~topic")["config"], info["config"])


def test_streams_are_listed_in_pages(_, edge):
    node = Node(f"--store.url={scratch_file()}.db")
    worker = Worker(node, "page")
    topics = ["gone", "other.one", "odd~name", *(f"page.{i}" for i in range(300))]
    worker.send("".join(pub("troupe.append." + topic, "a", worker.box) for topic in topics))
    assert all("seq" in json.loads(worker.read().body) for _ in topics)
    node.tool("durable", "gone", "delete", "--yes")
    wanted = sorted(topic.replace(".", "~") for topic in topics if "." in topic)
    first, second = (worker.api("STREAM.LIST", offset=offset) for offset in (0, 256))
    equal((len(first["streams"]), first["total"] > 256, second["total"]), (256, True, 301))
    equal(sorted((item["config"]["name"], item["state"]["messages"]) for item in first["streams"] + second["streams"]),
          [(name, 1) for name in wanted])

    def names(page):
        return [item["config"]["name"] for item in page["streams"]]

    equal(names(Worker(node, "page").api("STREAM.LIST", offset=256)), names(second))  # Without a first page.
    gone = next(name for name in names(worker.api("STREAM.LIST")) if name.startswith("page"))
    node.tool("durable", gone.replace("~", "."), "delete", "--yes")
    equal(names(worker.api("STREAM.LIST", offset=256)), names(second))  # It asks no earlier topic again.
    wanted.remove(gone)
    equal(worker.api("STREAM.NAMES", subject="*.append.other.>")["streams"], ["other~one"])
    equal(worker.api("STREAM.NAMES", offset=2**63 - 1)["streams"], [])
    others = [Worker(node, "page") for _ in range(3)]
    for other in others:  # A node runs one list at a time.
        other.send(pub("$JS.API.STREAM.NAMES", "", other.box) * 2)
    for other in others * 2:
        equal(sorted(json.loads(other.read().body)["streams"]), wanted)
    assert "store.url" in Client(edge).api("STREAM.NAMES")["error"]["description"]


def test_a_deleted_consumer_ends_its_pulls_and_can_begin_again(owner, edge):
    worker, other = Worker(edge, "deleted").create("a"), Worker(owner, "deleted")
    worker.settle(worker.next())
    other.pull(batch=1)
    until(lambda: worker.state()["num_waiting"])
    equal(worker.api("CONSUMER.DELETE.deleted.c")["success"], True)
    equal(other.read().headers, block(status=" 409 Consumer Deleted"))
    equal(worker.api("CONSUMER.DELETE.deleted.c")["error"]["err_code"], 10014)
    equal(tries(worker.create().next()), ("a", 1))


def test_a_consumer_is_not_deleted_by_default(*_):
    """Libraries ask for that when a worker unsubscribes, and programs for release 0.4.0 rely on the refusal."""
    worker = Worker(Node(f"--store.url={scratch_file()}.db"), "kept").create("a")
    assert "nats.allow_delete" in worker.api("CONSUMER.DELETE.kept.c")["error"]["description"]
    equal(worker.state()["num_pending"], 1)


def test_lists_and_deletions_follow_the_rights(*_):
    users = {"old": ("publish >\nconsume >", "abc"), "none": ("", ""), "writer": ("publish troupe.append.a", "a"),
             "reader": ("consume >\ndeny-consume b\ndeny-publish $JS.API.STREAM.*.c", "a"),
             "blind": ("consume >\ndeny-publish $JS.API.STREAM.INFO.c", "ab"),
             "half": ("allow-delete >", ""), "barred": ("consume >\ndeny-consume a.c\nallow-delete >", "abc"),
             "owner": ("consume a.*\nallow-delete a.c", "a")}
    text = "".join(f"user {name}\ntoken {name}\nsubscribe >\n{rules}\n" for name, (rules, _) in users.items())
    node = Node(f"--store.url={scratch_file()}.db", users_file=scratch_file(text))
    for stream in "abc":
        Worker(node, stream, auth_token="old").create("entry")

    def call(name, subject):
        client = Client(node, auth_token=name)
        reply = client.request("$JS.API." + subject)
        return json.loads((client.read() if isinstance(reply, str) else reply).body)
    for name, (_, visible) in users.items():
        names, infos = call(name, "STREAM.NAMES"), call(name, "STREAM.LIST")
        equal((name, sorted(names["streams"]), names["total"]), (name, list(visible), len(visible)))
        equal((sorted(item["config"]["name"] for item in infos["streams"]), infos["total"]),
              (list(visible), len(visible)))
        for verb in "INFO", "UPDATE":
            equal("".join(stream for stream in "abc" if "state" in call(name, f"STREAM.{verb}.{stream}")), visible)
        equal((name, "success" in call(name, "CONSUMER.DELETE.a.c")), (name, name == "owner"))
    assert "`allow-delete`" in call("owner", "CONSUMER.DELETE.a.d")["error"]["description"]
    assert "`consume`" in call("writer", "CONSUMER.INFO.a.c")["error"]["description"]
    assert "`consume`" in Worker(node, "a", auth_token="writer").next()


def test_errors_name_their_cause(_, edge):
    worker = Worker(edge, "cause").create("a")
    for subject in worker.subject(), "$JS.API.INFO":
        assert "needs a reply subject" in worker.flush(pub(subject))[0]
    assert '{"delay": NANOSECONDS}' in worker.request(worker.next().reply, "-NAK 2s")
    assert "Nats-Msg-Id has more" in worker.request(worker.subject(), "", block("Nats-Msg-Id: " + "x" * 300)).body
    assert "name of the topic" in worker.request("troupe.append." + "x" * 300).body
    for call in "CONSUMER.CREATE.cause", "CONSUMER.CREATE.cause.push":
        config = {"ack_policy": "none", "flow_control": True, "deliver_subject": "a"}
        assert "no push consumers" in worker.api(call, config=config)["error"]["description"]
    alone = Client(Node())
    for subject in "troupe.append.a", "$JS.API.CONSUMER.INFO.a.b", "$JS.API.STREAM.INFO.a":
        error = json.loads(alone.request(subject).body)["error"]
        equal((error["code"], "store.url" in error["description"]), (500, True))


def test_another_deliver_policy_is_logged(*_):
    node = Node(f"--store.url={scratch_file()}.db")
    worker = Worker(node, "start").create("a").create(deliver_policy="all")
    Worker(node, "begin").create("a").create(deliver_policy="new")
    until(lambda: "nats.deliver_policy_ignored" in node.log())
    equal(re.findall(r"deliver_policy_ignored.* topic=(\w+)", node.log()), ["begin"])
    equal(worker.create(deliver_policy="new").next().body, "a")


def test_an_empty_pull_ends_on_the_clients_next_node(owner, _):
    """The node waits only briefly for the client, so the next connection is there first."""
    edge = Node(seed=owner)
    worker, moved = Worker(edge, "moved").create(), Client(owner)
    moved.flush(f"SUB {worker.box} 1\r\n")
    worker.pull(batch=1)
    until(lambda: Worker(owner, "moved").state()["num_waiting"])
    edge.process.terminate()
    while (item := worker.read()) != "EOF":
        assert isinstance(item, str), item
    worker.close()
    equal(until(lambda: not isinstance(item := moved.read(), str) and item).headers,
          block(status=" 408 Request Timeout"))


def test_everything_else_is_refused_by_name(_, edge):
    worker = Worker(edge, "refused").create("a")
    for call in "STREAM.PURGE.refused", "STREAM.DELETE.refused", "CONSUMER.LIST.refused", "STREAM.NAMES.x", "INFO.x":
        assert call in worker.api(call)["error"]["description"]
    for name, value in {"deliver_subject": "a", "ack_policy": "none", "deliver_policy": "last", "backoff": [1],
                        "filter_subject": "a", "max_deliver": -2, "max_ack_pending": -2, "ack_wait": -1,
                        "durable_name": "other", "opt_start_seq": 3, "description": "x" * 512, "novel": True}.items():
        assert name in worker.add_consumer("refused", "d", **{name: value})["error"]["description"]
    for name, value in {"subjects": ["a.>"], "max_age": 5, "storage": "memory", "retention": "workqueue"}.items():
        assert name in worker.api("STREAM.CREATE.refused", **{name: value})["error"]["description"]
    assert "durable_name" in worker.api("CONSUMER.CREATE.refused", config={})["error"]["description"]
    for body in "{", "[]", "{} x", "\xff", "[" * 4000, "{" + " " * 5000 + "}":
        assert "JSON object" in worker.request("$JS.API.CONSUMER.CREATE.refused.d", body).body
    assert '400 Troupe does not support the setting "max_bytes"' in worker.next(max_bytes=9).headers
    assert "acknowledgement +NXT" in worker.request(worker.next().reply, "+NXT")
    assert "Nats-Rollup" in worker.request(worker.subject(), "", block("Nats-Rollup: all")).body
    for line in pub("$JS.ACK.a.b"), pub("$JS.API.INFO"), "SUB $JS.> 9\r\n":
        assert "Permissions Violation" in worker.flush(line)[0]
    equal(worker.api("CONSUMER.INFO.refused.d")["error"]["code"], 404)


def test_an_append_may_name_its_stream(_, edge):
    def append(topic, stream):
        reply = Client(edge).request(f"troupe.append.{topic}", "", block(f"Nats-Expected-Stream: {stream}"))
        return json.loads(reply.body)
    for topic in "named.jobs", "x" * 300:
        equal(append(topic, "other")["error"]["err_code"], 10060)
    equal([append("named.jobs", stream)["seq"] for stream in ("named~jobs", "named.jobs")], [1, 2])


def test_clients_may_serve_the_calls_that_the_cluster_cannot(_, edge):
    for node, prefix in (Node(), "$JS"), (edge, "$JS.other"):
        relay, user = Client(node), Client(node)
        assert "limits" in user.request("$JS.API.INFO").body
        equal(relay.flush(f"SUB {prefix}.> 1\r\n"), [])
        user.send("SUB box 1\r\n" + pub(f"{prefix}.API.CONSUMER.MSG.NEXT.s.c", "1", "box"))
        relay.send(pub(relay.read().reply, "job", f"{prefix}.ACK.s.c.1"))
        user.send(pub(user.read().reply, "+ACK"))
        equal(relay.read().body, "+ACK")


def test_a_message_of_a_contract_arrives_as_json(owner, edge):
    worker = Worker(owner, "typed").create()
    until(lambda: worker.request("c.echo", "x").body)
    worker.send(pub("c.store", "typed"))
    equal(worker.next()[3:], ("", '{"words":"tea"}'))
    equal(worker.next()[3:], (block("Troupe-Type: opaque"), "x"))
    equal(Worker(edge, "typed", "d").create().next().headers, block("Troupe-Type: desk.note"))


def test_timeouts_end_in_a_dead_letter(owner, edge):
    worker = Worker(edge, "late").create("slow", "next", ack_wait=50 * MS, max_deliver=2, max_ack_pending=1)
    equal([tries(worker.next()) for _ in range(3)], [("slow", 1), ("slow", 2), ("next", 1)])
    assert "slow" in owner.tool("durable", "late", "dead")


def test_hundreds_of_deliveries_are_counted_across_a_restart(*_):
    store = f"--store.url={scratch_file()}.db"
    for counts in range(1, 259), range(259, 261):
        node = Node(store)
        worker = Worker(node, "stubborn").create("a", max_deliver=260, max_ack_pending=1)
        for count in counts:
            equal(tries(entry := worker.next()), ("a", count))
            worker.settle(entry, "-NAK")
        until(lambda: worker.state()["ack_floor"]["stream_seq"] == (count == 260))
        worker.close()
        node.stop()


def test_the_pulls_of_a_connection_take_turns(_, edge):
    for server in jetstream_server(), edge:
        worker = Worker(server, "turns").create()
        for name in "ab":
            worker.flush(f"SUB turn.{name} {name}\r\n" + pub("$JS.API.CONSUMER.MSG.NEXT.turns.c", "9", "turn." + name))
        until(lambda: worker.state()["num_waiting"])
        Worker(server, "turns").append(*"123456")
        equal({worker.read().sid for _ in range(6)}, {"a", "b"})


def test_connections_share_a_burst(_, edge):
    for server in jetstream_server(), edge:
        writer = Worker(server, "burst").create()
        workers = [Worker(server, "burst") for _ in range(4)]
        for worker in workers:
            worker.pull(batch=500)
        until(lambda: writer.state()["num_waiting"] == 4)
        writer.append(*"x" * 100)
        counts = [0] * 4

        def total():
            counts[:] = [count + len(worker.flush()) for count, worker in zip(counts, workers)]
            return sum(counts)

        until(lambda: total() == 100)
        assert max(counts) <= 60, counts


def test_max_waiting_counts_the_pulls_of_all_connections(_, edge):
    for server in jetstream_server(), edge:
        first, second = Worker(server, "queue").create(max_waiting=2), Worker(server, "queue")
        first.pull(batch=1)
        until(lambda: first.state()["num_waiting"])
        second.pull(batch=1)
        equal(second.next().headers, CROWDED)
        Worker(server, "queue").append("a", "b")
        equal({first.read().body, second.read().body}, {"a", "b"})
        equal(second.next(expires=100 * MS).headers, timeout(1))


def test_max_waiting_limits_a_burst(_, edge):
    for server in jetstream_server(), edge:
        worker = Worker(server, "flood").create(max_waiting=2)
        worker.send(pub("$JS.API.CONSUMER.MSG.NEXT.flood.c", '{"batch":1}', worker.box) * 20)
        equal([worker.read().headers for _ in range(18)], [CROWDED] * 18)
        Worker(server, "flood").append("a", "b")
        equal({worker.read().body, worker.read().body}, {"a", "b"})


def test_max_waiting_refuses_only_new_pulls(_, edge):
    workers = [Worker(edge, "lowered").create(max_waiting=2), Worker(edge, "lowered")]
    for worker in workers:
        worker.pull(batch=1)
    until(lambda: Worker(edge, "lowered").state()["num_waiting"] == 2)
    workers[0].pull(batch=1)
    equal(workers[0].read().headers, CROWDED)
    Worker(edge, "lowered").create(max_waiting=1)
    time.sleep(2.5)  # The listener renews a waiting pull at the topic every 2 s.
    Worker(edge, "lowered").append("a", "b")
    equal({worker.read().body for worker in workers}, {"a", "b"})


def test_appends_that_find_no_store_leave_room_for_other_input(*_):
    """A PONG shows that all earlier appends have begun, or were refused."""
    client = Client(Node(seed=True))
    equal(client.flush("SUB r 1\r\n" + "".join(pub(f"troupe.append.t{i}", "", "r") for i in range(200))), [])
    assert any("TROUPE_EFULL" in reply.headers for reply in client.flush(pub("troupe.append.t", "", "r") * 1500))


def test_a_lease_outlives_its_connection(owner, edge):
    worker, other = Worker(edge, "lease").create("a", "b"), Worker(owner, "lease")
    first, second = worker.next(), worker.next()
    worker.send(pub(second.reply))
    worker.close()
    until(lambda: other.state()["num_ack_pending"] == 1)
    other.settle(first, "-NAK")
    again = other.next()
    other.settle(first, "+TERM")  # That lease has ended.
    equal(other.state()["num_ack_pending"], 1)
    other.send(pub(again.reply))
    equal(other.state()["ack_floor"]["stream_seq"], 2)


def test_leases_and_settings_outlive_a_restart(*_):
    node = Node(store := f"--store.url={scratch_file()}.db")
    worker = Worker(node, "kept").create("old", deliver_policy="new", max_ack_pending=1, ack_wait=600000 * MS)
    worker.append("a", "b")
    entry, config = worker.next(), worker.state()["config"]
    worker.close()
    node.stop()
    worker = Worker(Node(store), "kept")
    equal((worker.state()["config"], worker.next(no_wait=True).headers), (config, EMPTY))
    worker.settle(entry, "+TERM")
    equal(tries(worker.next()), ("b", 1))


def test_delays_and_stated_settings_outlive_a_restart(*_):
    """The Go and C libraries refuse a consumer whose settings differ from their own."""
    stated = {"max_ack_pending": 5000, "ack_wait": 600000 * MS + 1, "max_deliver": 1000, "max_waiting": 128,
              "description": 'Sends "bills"'.ljust(511, "\1")}
    node = Node(store := f"--store.url={scratch_file()}.db")
    worker = Worker(node, "delayed").create("late", "soon", **stated)
    for delay_ms in 600000, 300:
        worker.settle(worker.next(), f'-NAK {{"delay": {delay_ms * MS}}}')
    worker.close()
    node.stop()
    worker = Worker(Node(store), "delayed")
    equal((tries(worker.next()), worker.next(no_wait=True).headers), (("soon", 2), EMPTY))
    assert stated.items() <= worker.create().state()["config"].items()
    equal(worker.create(max_ack_pending=-1).state()["config"]["max_ack_pending"], 1024)


def test_late_verdicts_apply_by_number(*_):
    node = Node(f"--store.url={scratch_file()}.db")
    worker = Worker(node, "slow").create("given up", "failed", ack_wait=50 * MS, max_deliver=2)
    worker.pull(batch=2)
    given_up, failed, again = worker.read(), worker.read(), worker.next()
    worker.create(ack_wait=600000 * MS).settle(again, "+WPI")
    equal([tries(again), tries(worker.next())], [("given up", 2), ("failed", 2)])
    worker.settle(given_up, "+TERM")
    worker.settle(failed, "-NAK")  # The last delivery goes on.
    equal((worker.state()["num_ack_pending"], worker.next(no_wait=True).headers), (1, EMPTY))
    until(lambda: re.search("consumer.gave_up .*seq=1 failures=2 reason=given_up", node.log()))


def cell_sizes(path):
    with contextlib.closing(sqlite3.connect(path)) as database:
        return dict(database.execute("SELECT name, length(type) + length(body) FROM troupe_cells"))


def test_a_crash_keeps_deliveries_and_delays(*_):
    path = f"{scratch_file()}.db"
    node = Node(f"--store.url={path}")
    later = Worker(node, "crash", "later").create(*map(str, range(300)), ack_wait=600000 * MS)
    entries = [later.next() for _ in range(300)]
    for entry in entries[1:]:
        later.settle(entry, f'-NAK {{"delay": {(600000 + int(entry.body) * 1000) * MS}}}')
    later.settle(entries[0], "-NAK")
    once = Worker(node, "crash", "once").create(max_deliver=1, max_ack_pending=2, ack_wait=600000 * MS)
    held = [once.next(), once.next()]
    node.crash()
    assert cell_sizes(path)[b"clater"] < 1500  # Most records are in a cell that is seldom written.
    for count in 2, 3:
        node = Node(f"--store.url={path}")
        later, once = Worker(node, "crash", "later"), Worker(node, "crash", "once")
        equal((tries(entry := later.next()), later.next(no_wait=True).headers), (("0", count), EMPTY))
        later.settle(entry, "-NAK")
        equal(once.next(no_wait=True).headers, EMPTY)
        node.crash()
    node = Node(f"--store.url={path}")
    (once := Worker(node, "crash", "once")).settle(held[0])
    equal(tries(once.next()), ("2", 1))
    node.tool("durable", "crash", "delete", "--consumer", "later", "--yes")
    node.crash()
    equal([name for name in cell_sizes(path) if name[:1] == b"C"], [b"Conce"])


def test_a_connection_pulls_from_many_consumers(_, edge):
    worker = Worker(edge, "many")
    names = [(f"many{i % 5}", f"c{i}") for i in range(1025)]
    worker.send("".join(pub(f"$JS.API.CONSUMER.CREATE.{stream}.{name}", json.dumps({"config": {"durable_name": name}}),
                            worker.box) for stream, name in names))
    assert all("config" in worker.read().body for _ in names)
    for worker.stream, worker.name in names:
        worker.pull(batch=1)
    assert "1024 consumers" in worker.read()
    equal(worker.read().headers, CROWDED)
    for i in range(5):
        Worker(edge, f"many{i}").append("a")
    equal({worker.read().body for _ in names[1:]}, {"a"})


def test_an_abandoned_pull_takes_no_entry(owner, edge):
    other = Worker(owner, "gone").create()
    for leave in lambda worker: worker.flush("UNSUB box\r\n"), Worker.close:
        (worker := Worker(edge, "gone")).pull(batch=5)
        until(lambda: other.state()["num_waiting"] == 1)
        leave(worker)
        until(lambda: other.state()["num_waiting"] == 0)
        other.append("a")
        equal(tries(other.next()), ("a", 1))
    other.append("b", "c")
    (worker := Worker(edge, "gone")).send("UNSUB box 1\r\n")
    equal((worker.next(batch=2).body, tries(other.next())), ("b", ("c", 1)))
    other.pull(batch=1)
    equal(other.next(no_wait=True).headers, EMPTY)
    owner.tool("durable", "gone", "delete", "--consumer", "c", "--yes")
    equal(other.read().headers, block(status=" 409 Consumer Deleted"))


def test_a_client_harms_only_itself(owner, edge):
    other = Worker(owner, "big").create(*["x" * 500000] * 40)
    Worker(edge, "big").pull(batch=10**9)  # It never reads.
    until(lambda: other.state()["num_ack_pending"] > 2)
    time.sleep(0.3)
    equal(tries(entry := other.next())[1], 1)
    greedy = Worker(edge, "none").create()
    for _ in range(4096):
        greedy.pull(batch=1)
    equal(greedy.next().headers, CROWDED)
    greedy.send(pub(entry.reply) * 6000 + "".join(pub(f"$JS.API.CONSUMER.INFO.none.{i}", "", greedy.box)
                                                  for i in range(1200)))
    assert all("not found" in greedy.read().body for _ in range(1200))


USERS = {"old": "publish >", "ann": "consume shop.orders.ann", "bob": "consume shop.orders.bob\npublish >",
         "topic": "consume >\ndeny-consume shop.orders", "one": "consume shop.>\ndeny-consume shop.*.ann",
         "mute": "consume >\ndeny-publish $JS.>", "deaf": "consume >\ndeny-subscribe troupe.append.shop.>"}


def test_permissions_are_per_topic_and_consumer(owner, _):
    text = "".join(f"user {name}\ntoken {name}\nsubscribe >\n{rules}\n" for name, rules in USERS.items())
    node = Node(seed=owner, users_file=(path := scratch_file(text)))
    admin = Worker(owner, "shop~orders", "ann").create("a")
    ann = Worker(node, "shop~orders", "ann", auth_token="ann").create()
    entry = ann.next()
    for name in sorted(USERS.keys() - {"ann"}):
        other = Worker(node, "shop~orders", "ann", auth_token=name)
        assert "Permissions Violation" in other.next()
        equal(other.read().headers, FORBIDDEN)
        assert "Permissions Violation" in other.flush(pub("c.echo", "", entry.reply))[0]
        if name != "deaf":
            assert "Permissions Violation" in other.request(entry.reply)
            for call, body in ("INFO", ""), ("CREATE", '{"config":{"durable_name":"ann"}}'):
                assert "Permissions Violation" in other.request(f"$JS.API.CONSUMER.{call}.shop~orders.ann", body)
                equal(json.loads(other.read().body)["error"]["code"], 403)
    for name, topic, may in [("ann", "shop.orders", True), ("ann", "shop", False), ("old", "shop", True),
                             ("topic", "shop.orders", False), ("one", "shop.orders", True), ("one", "bank", False)]:
        for call, body in ("CREATE." + topic.replace(".", "~"), {}), ("NAMES", {"subject": f"troupe.append.{topic}"}):
            answer = Client(node, auth_token=name).request(f"$JS.API.STREAM.{call}", json.dumps(body))
            equal((name, call, "Permissions Violation" not in answer), (name, call, may))
    equal(admin.state()["num_ack_pending"], 1)
    (spy := Client(node, auth_token="old")).flush("SUB > 1\r\n")
    admin.append("secret")
    equal(ann.next().body, "secret")
    assert "secret" not in str(spy.flush())
    ann.pull(batch=1)
    until(lambda: admin.state()["num_waiting"] == 1)

    def reload(rule):
        with open(path, "w") as file:
            file.write(text.replace(USERS["ann"], rule))
        node.process.send_signal(signal.SIGHUP)
    for count, slip in enumerate(["consume orders", "deny-consume shop~orders.*", "consume > deny-consume a.b",
                                  "deny-consume troupe.append.orders", "publish a consume b.c"], 1):
        reload(slip)
        until(lambda: node.log().count("nats.users_not_loaded") == count)
    reload("")
    equal(ann.read().headers, FORBIDDEN)
    assert "Permissions Violation" in ann.request(entry.reply)


def test_the_counts_balance(*nodes):
    until(lambda: all(node.is_balanced() for node in nodes))


def cluster():
    owner = Node(f"--store.url={scratch_file()}.db", program=ACTORS, seed=True, allow_delete="true")
    return owner, Node(seed=owner, allow_delete="true")


run(globals(), cluster)
