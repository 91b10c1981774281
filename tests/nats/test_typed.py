# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Typed mode, and what it must refuse. An actor on another member notes what arrives."""

import json
import os
import signal
import subprocess
import time

from harness import PROGRAMS, WAIT_S, Client, Node, block, connect, equal, pub, run, scratch_file, sync, until

MARKET = [os.path.join(PROGRAMS, "troupe-nats-market")]
ORDER = '{"id":"7","count":2}'
FILL = '{"id":"7","count":2}'
USERS = """
user trader
    token trader
    publish m.> jobs
    deny-publish m.secret
    subscribe _INBOX.> ticks jobs
    allow-type market.order market.fill market.bulk market.point market.later
user many
    token many
    publish m.>
    allow-type market.u0 market.u1 market.u2 market.u3 market.u4 market.u5
user plain
    token plain
    publish m.> jobs
    subscribe _INBOX.> m.> jobs
user ann
    token ann
    publish m.>
    subscribe _INBOX_ann.>
    allow-type market.order
user watcher
    token watcher
    subscribe jobs
    deny-publish >
    deny-queue >
    allow-type market.fill
user root
    token root
    publish >
    subscribe >
    consume >
"""


def named(name, *lines):
    return block(f"Troupe-Type: {name}", *lines)


def typed(node, user="trader"):
    return Client(node, troupe_types=True, auth_token=user)


def refusal(reply):
    """The error's name and its text."""
    headers = dict(line.split(": ", 1) for line in reply.headers.split("\r\n")[1:-2])
    return headers["Troupe-Error"].removeprefix("TROUPE_"), headers["Nats-Service-Error"]


def is_refused(lines, reason=""):
    return len(lines) == 1 and lines[0].startswith("-ERR 'Permissions Violation") and reason in lines[0]


class Cluster:
    """The market, and a node without a program that has the clients."""

    def __init__(self, *flags, users=USERS, **nats):
        self.market = Node(*flags, program=MARKET, seed=True)
        self.users_file = scratch_file(users or "")
        self.edge = Node(*flags, seed=self.market, **({"users_file": self.users_file} if users else {}), **nats)
        self.probe = Client(self.edge, auth_token="root")
        until(lambda: self.probe.request("m.probe").headers == "")

    def expect(self, *wanted):
        """The actor has got exactly these messages since the last call."""
        got = []

        def has_enough():
            got.extend(self.probe.request("m.probe").body.splitlines())
            return len(got) >= len(wanted)
        until(has_enough)
        equal(sorted(got), sorted(wanted))

    def subscribe(self, client, line):
        equal(client.flush(f"SUB {line}\r\n"), [])
        sync(self.edge, self.market, auth_token="root")

    def reload(self, users):
        count = self.edge.log().count("nats.users_reloaded")
        with open(self.users_file, "w") as file:
            file.write(users)
        self.edge.process.send_signal(signal.SIGHUP)
        until(lambda: self.edge.log().count("nats.users_reloaded") > count)

    def fetches(self):
        return self.edge.metric("nats_type_fetches_total")


def test_a_client_publishes_asks_and_answers_with_types():
    cluster = Cluster()
    for node in cluster.edge, cluster.market:  # The first keeps messages packed, and the second as structs.
        client = typed(node)
        assert client.info["troupe_types"]
        cluster.subscribe(client, "jobs 1")
        equal(client.flush(pub("m.a", ORDER, headers=named("market.order", "a: b")) +
                           pub("m.b", "x", headers=named("troupe.text")) +
                           pub("m.c", "x", headers=named("troupe.bytes")) + pub("m.d", "x")), [])
        equal(client.request("m.order", ORDER, named("market.order"))[3:], (named("market.fill"), FILL))
        cluster.expect("m.a market.order", "m.b troupe.text", "m.c troupe.bytes", "m.d troupe.bytes",
                       "m.order market.order")
        equal(refusal(client.request("m.order", '{"id":"7","count":0}', named("market.order"))),
              ("EINVAL", "an order needs a count"))

        for headers, body, wanted in (
                (named("market.fill"), FILL, "filled 2"),
                (block("Troupe-Error: TROUPE_EBUSY", "Nats-Service-Error: at lunch"), "", "TROUPE_EBUSY at lunch"),
                (block("Troupe-Error: TROUPE_OK"), "", "TROUPE_EFAILED ")):
            job = client.request("m.ask", "jobs")
            equal((job.headers, json.loads(job.body)), (named("market.order"), {"id": "c", "side": "sell", "count": 3}))
            client.send(pub(job.reply, body, headers=headers))
            equal(client.read()[3:], (named("troupe.text"), wanted))
        client.flush("UNSUB 1\r\n")
        cluster.expect("m.order market.order", *["m.ask troupe.bytes"] * 3)


def test_a_client_that_publishes_and_closes_at_once_loses_nothing():
    cluster = Cluster()
    clients = [typed(cluster.edge) for _ in range(5)]
    for client in clients:
        client.send(pub("m.a", ORDER, headers=named("market.order")))
        client.close()
    cluster.expect(*["m.a market.order"] * len(clients))
    equal(cluster.fetches(), 1)


def test_each_subscriber_gets_the_json_of_each_message():
    """A group's members convert from their mailboxes, and the others as the message passes."""
    cluster = Cluster("--dispatchers.threads=2")  # Clients share their conversions only within a dispatcher.
    for node in cluster.edge, cluster.market:
        clients = [typed(node) for _ in range(6)]
        for i, client in enumerate(clients):
            cluster.subscribe(client, f"ticks group{i} 1" if i % 2 else "ticks 1")
        clients[0].send(pub("m.ticks", '{"id":"","count":2000}', headers=named("market.order")))
        for client in clients:
            equal([client.read()[3:] for _ in range(2000)],
                  [(named("market.tick"), f'{{"symbol":"tea","cents":{i},"change":0.5}}') for i in range(2000)])
            client.close()


def test_a_type_gives_no_right_to_a_subject():
    cluster = Cluster()
    client = typed(cluster.edge)
    assert is_refused(client.flush(pub("m.secret", ORDER, headers=named("market.order"))))
    assert is_refused(client.flush("SUB > 1\r\n"))
    for subject in "m.secret", "troupe.call.desk.front.who":
        equal(refusal(client.request(subject, ORDER, named("market.order"))), ("EPERM", "publish denied"))
    equal(cluster.fetches(), 0)
    equal(client.flush(pub("m.a", ORDER, headers=named("market.order"))), [])
    cluster.expect("m.a market.order")


def test_a_type_needs_its_line():
    cluster = Cluster()
    client = typed(cluster.edge, "plain")
    reason = "market.order: the user has no allow-type line for it"
    cluster.subscribe(client, "jobs 1")
    assert is_refused(client.flush(pub("m.a", ORDER, headers=named("market.order"))), reason)
    equal(refusal(client.request("m.order", ORDER, named("market.order"))), ("EPERM", reason))
    job = client.request("m.ask", "jobs")
    client.send(pub(job.reply, FILL, headers=named("market.fill")))
    assert is_refused([client.read()], "allow-type")
    equal(client.read().body, "TROUPE_EPERM the reply was refused: market.fill: the user has no allow-type line for it")
    client.send(pub(client.request("m.ask", "jobs").reply, "bytes"))
    equal(client.read().body, "TROUPE_OK bytes")
    for name in "market.orde", "market.order.x", "market.*", ">", "MARKET.ORDER":
        assert is_refused(typed(cluster.edge).flush(pub("m.a", ORDER, headers=named(name))), "allow-type")
    cluster.expect(*["m.ask troupe.bytes"] * 2)
    equal((cluster.fetches(), cluster.edge.errors("type denied")), (0, 8))


def test_a_reply_subject_gives_no_right_to_the_type_of_the_reply():
    cluster = Cluster(users=USERS.replace("ticks jobs", "m.fills"))
    client = typed(cluster.edge)
    client.send("SUB m.fills 1\r\n" + pub("m.order", ORDER, "m.fills", named("market.order")))
    equal(client.read()[3:], (named("market.fill"), FILL))
    cluster.expect("m.order market.order", "m.fills troupe.bytes")


def test_only_messages_of_contracts_pass_also_without_a_users_file():
    cluster = Cluster(users=None)
    for node in cluster.edge, cluster.market:
        client = typed(node)
        for name in "call entity durable history local nats event blob".split():
            equal(refusal(client.request("m.a", "{}", named("troupe." + name)))[0], "EPERM")
        for name, error in ("market.point", "ETYPE"), ("", "EPERM"), ("a." + "x" * 300, "EPERM"):
            equal(refusal(client.request("m.a", "1234", named(name)))[0], error)
        equal(client.request("m.order", ORDER, named("market.order")).body, FILL)
        cluster.expect("m.order market.order")


def test_a_bad_message_is_refused_and_its_memory_returns():
    def resident():
        with open(f"/proc/{cluster.edge.process.pid}/statm") as file:
            return int(file.read().split()[1]) * os.sysconf("SC_PAGESIZE")

    cluster = Cluster()
    client = typed(cluster.edge)
    bulk = named("market.bulk")
    large = '{"parts":[' + ",".join(["{}"] * 300000) + "]}"
    for headers, body, error in (
            (named("market.order", "troupe-type: market.order"), ORDER, "EINVAL"),
            (named("market.order", "no colon"), ORDER, "EINVAL"),
            (named("market.order"), "\x81\x01\xa17", "EBODY"),
            (named("market.order"), '{"id":"7","side":"hold"}', "EBODY"),
            (named("troupe.text"), "\xff", "EBODY"),
            (bulk, '{"parts":[' * 5000 + "]}" * 5000, "EBODY"),
            (bulk, '{"other":' + "[" * 100000 + "]" * 100000 + "}", "EBODY"),
            (bulk, large, "ETOOBIG")):
        equal(refusal(client.request("m.a", body, headers))[0], error)
        assert is_refused(client.flush(pub("m.a", body, headers=headers)))

    before = resident()
    for _ in range(20):
        equal(refusal(client.request("m.a", large, bulk))[0], "ETOOBIG")
    assert os.environ.get("TROUPE_TEST_SANITIZER") or resident() - before < 64 << 20
    equal(client.flush(pub("m.b", '{"parts":[{}]}', headers=bulk)), [])
    cluster.expect("m.b market.bulk")


def test_an_unknown_field_fails_a_request_and_is_counted_for_a_publish():
    cluster = Cluster()
    client = typed(cluster.edge)
    misspelt = '{"id":"7","cuont":2}'
    error, text = refusal(client.request("m.order", misspelt, named("market.order")))
    assert error == "EBODY" and "cuont" in text, text
    equal(client.flush(pub("m.a", misspelt, headers=named("market.order"))), [])
    cluster.expect("m.a market.order")
    equal(cluster.edge.metric("skipped_fields_total"), 1)
    cluster.edge.find(r"(field.skipped .*market.order.*cuont)")


def test_a_field_of_a_newer_version_is_fetched():
    old = Node(program=[os.path.join(PROGRAMS, "troupe-nats-cart-old")], seed=True)
    edge = Node(seed=old)
    sync(old, edge)
    edge.tool("pub", "--type", "cart.items", "carts", '{"count":1}')  # The node now knows only the old version.
    new = Node(program=[os.path.join(PROGRAMS, "troupe-nats-cart-new")], seed=old)
    reader = typed(new)
    reader.flush("SUB carts 1\r\n")
    sync(new, edge)
    typed(edge).send(pub("carts", '{"count":1,"gift":true}', headers=named("cart.items")))
    equal(reader.read()[3:], (named("cart.items"), '{"count":1,"gift":true}'))


def test_a_client_outside_the_mode_cannot_forge_a_type():
    cluster = Cluster()
    reader, forger = typed(cluster.edge, "root"), Client(cluster.edge, auth_token="plain")
    reader.flush("SUB m.a 1\r\n")
    equal(forger.flush(pub("m.a", ORDER, headers=named("market.order")) +
                       pub("m.a", ORDER, headers=block(" Troupe-Type: market.order", status=" 200 OK")) +
                       pub("m.a", ORDER, headers=block(":type: market.order")) +
                       pub("m.a", ORDER, headers=named("market.order", "no colon"))), [])
    equal([message.headers for message in reader.flush()], [named("troupe.bytes", "Troupe-Type: market.order")])
    cluster.expect("m.a troupe.bytes with the header", *["m.a troupe.bytes"] * 3)

    forger.send(connect(troupe_types=True, auth_token="trader"))
    assert is_refused(forger.flush(pub("m.a", ORDER, headers=named("market.order"))), "allow-type")
    equal(reader.flush(), [])
    cluster.expect()


def test_an_unknown_type_is_fetched_once_in_ten_seconds():
    cluster = Cluster()
    client, bystander = typed(cluster.edge), typed(cluster.edge)
    begin = time.monotonic()
    for _ in range(20):
        client.send(pub("m.a", "{}", headers=named("market.later")) * 500)
        equal(bystander.request("m.order", ORDER, named("market.order")).body, FILL)
        equal(["knows no contract" in line for line in client.flush()], [True] * 500)
    assert 2 <= cluster.fetches() <= 2 + (time.monotonic() - begin) // 10


def test_only_two_types_are_fetched_at_a_time():
    cluster = Cluster()
    before, clients = cluster.fetches(), [typed(cluster.edge, "many") for _ in range(6)]
    cluster.market.process.send_signal(signal.SIGSTOP)  # Each fetch now waits for it.
    for number, client in enumerate(clients):
        client.send(pub("m.a", "{}", headers=named(f"market.u{number}")))
    equal(until(lambda: (begun := cluster.fetches() - before) >= 2 and begun), 2)

    cluster.market.process.send_signal(signal.SIGCONT)
    for client in clients:
        equal(["knows no contract" in line for line in client.flush()], [True])
    equal(cluster.fetches(), before + 6)


def test_only_a_signed_subject_ends_an_open_ask():
    cluster = Cluster()
    client = typed(cluster.edge)
    cluster.subscribe(client, "jobs 1")
    ended = client.request("m.ask", "jobs").reply
    client.send(pub(ended, FILL, headers=named("market.fill")))
    equal(client.read().body, "filled 2")

    job = client.request("m.ask", "jobs").reply
    for subject in job[:-1] + ("1" if job[-1] == "0" else "0"), ended:
        for headers in named("market.fill"), block("Troupe-Error: TROUPE_EBUSY"):
            equal(len(client.flush(pub(subject, FILL, headers=headers))), subject != ended)
    client.send(pub(job, '{"id":"7","count":9}', headers=named("market.fill")))
    equal(client.read().body, "filled 9")


def test_no_refusal_or_reply_reaches_the_inbox_of_another_user():
    cluster = Cluster()
    ann, client = typed(cluster.edge, "ann"), typed(cluster.edge)
    ann.flush("SUB _INBOX_ann.> 1\r\n")
    for subject, name in ("m.order", "market.order"), ("m.order", "market.tick"), ("m.secret", "market.order"):
        assert is_refused(client.flush(pub(subject, ORDER, "_INBOX_ann.1", named(name))))
    equal(ann.flush(), [])
    cluster.expect()
    ann.send(pub("m.order", ORDER, "_INBOX_ann.1", named("market.order")))
    equal(ann.read()[3:], (named("market.fill"), FILL))


def test_a_watcher_neither_answers_nor_takes_jobs():
    cluster = Cluster()
    worker, watcher, asker = (typed(cluster.edge, user) for user in ("trader", "watcher", "root"))
    cluster.subscribe(worker, "jobs workers 1")
    assert is_refused(watcher.flush("SUB jobs workers 1\r\n"))
    cluster.subscribe(watcher, "jobs 2")
    asker.flush("SUB _INBOX.a 1\r\n")
    for _ in range(10):
        asker.send(pub("m.ask", "jobs", "_INBOX.a"))
        seen = watcher.read().reply
        for headers in named("market.fill"), block("Troupe-Error: TROUPE_EBUSY"):
            assert is_refused(watcher.flush(pub(seen, '{"id":"7","count":9}', headers=headers)))
        worker.send(pub(worker.read().reply, FILL, headers=named("market.fill")))
        equal(asker.read().body, "filled 2")


def test_a_type_opens_no_reserved_subject_and_entries_stay_bytes():
    node = Node(f"--store.url={scratch_file()}.db", users_file=scratch_file(USERS))
    root, client = typed(node, "root"), typed(node)
    equal(json.loads(root.request("troupe.append.t", ORDER, named("market.order")).body)["seq"], 1)
    for subject in "troupe.append.t", "troupe.call.desk.front.who", "$JS.API.STREAM.PURGE.t":
        assert is_refused(client.flush(pub(subject, ORDER, headers=named("market.order"))))
        reply = client.request(subject, ORDER, named("market.order"))
        assert "Permissions Violation" in reply if isinstance(reply, str) else "rror" in reply.headers + reply.body
    equal(root.api("STREAM.INFO.t")["state"]["messages"], 1)
    root.add_consumer("t", "c")
    equal(root.request("$JS.API.CONSUMER.MSG.NEXT.t.c")[3:],
          (named("troupe.bytes", "Troupe-Type: market.order"), ORDER))


def test_a_client_that_stops_reading_is_closed_alone():
    cluster = Cluster(stall_ms=3000)
    stuck, bystander = typed(cluster.edge, "root"), typed(cluster.edge, "root")
    for client in stuck, bystander:
        client.flush("SUB news 1\r\n")
    lines = "".join(f'{{"a":"{i:020000}"}}\n' for i in range(1000))
    with open(scratch_file(lines)) as file, subprocess.Popen(
            cluster.edge.command("pub", "--type", "market.bulk", "--lines", "--timeout", "60000", "news"),
            stdin=file, stdout=subprocess.DEVNULL) as publisher:
        equal([int(json.loads(bystander.read().body)["a"][-9:]) for _ in range(1000)], list(range(1000)))
        equal(publisher.wait(WAIT_S), 0)
    until(lambda: cluster.edge.errors("slow consumer") == 1)
    equal(bystander.flush(), [])


def test_a_reload_takes_a_type_and_then_the_user():
    cluster = Cluster()
    client = typed(cluster.edge)
    order = pub("m.a", ORDER, headers=named("market.order"))
    equal(client.flush(order), [])
    cluster.expect("m.a market.order")

    cluster.reload(USERS.replace("market.order market.fill", "market.fill"))
    until(lambda: "allow-type" in refusal(client.request("m.a", "no JSON", named("market.order")))[1])
    assert is_refused(client.flush(order), "allow-type")

    cluster.reload(USERS.replace("token trader", "token other"))
    equal(client.read(), "-ERR 'Authorization Violation'")
    client.send(pub("m.a", FILL, headers=named("market.fill")))
    equal(client.read(), "EOF")
    cluster.expect()


run(globals())
