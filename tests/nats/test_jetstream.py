# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""JetStream's pull consumers on a bare socket. test_clients.py has the real libraries."""

import json
import os
import signal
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
        equal(worker.read().headers, timeout(2))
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


def test_everything_else_is_refused_by_name(_, edge):
    worker = Worker(edge, "refused").create("a")
    for call in "STREAM.INFO.refused", "STREAM.DELETE.refused", "CONSUMER.DELETE.refused.c", "STREAM.NAMES", "INFO.x":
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
    client = Client(Node())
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
    for name in USERS.keys() - {"ann"}:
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
    owner = Node(f"--store.url={scratch_file()}.db", program=ACTORS, seed=True)
    return owner, Node(seed=owner)


run(globals(), cluster)
