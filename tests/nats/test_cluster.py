# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Clients on two nodes lose nothing, and talk to C actors, threads, services and durable topics."""

import concurrent.futures
import contextlib
import errno
import json
import os
import select
import signal
import socket
import struct
import subprocess
import threading
import time

from harness import (ACTORS, IS_FULL, NO_RESPONDERS, PROGRAMS, TOOL, WAIT_S, Client, Node, block, connect, equal, pub,
                     run, scratch_file, start, sync, until)

POOL = concurrent.futures.ThreadPoolExecutor()


def count(full):
    return full if IS_FULL else full // 5


def subscriber(node, text, other=None):
    client = Client(node)
    equal(client.flush(text), [])
    if other:
        sync(node, other)
    return client


def read_bytes(client, size, per_s=1e12):
    begin, left = time.monotonic(), size
    while left > 0:
        data = client.file.read1(min(left, 1 << 18))
        assert data, f"{left} bytes are missing"
        left -= len(data)
        time.sleep(max(0, begin + (size - left) / per_s - time.monotonic()))


@contextlib.contextmanager
def load(a, b):
    """Each node floods the other meanwhile."""
    pairs = [(Client(x), subscriber(y, f"SUB load.{i} 1\r\n", x)) for i, (x, y) in enumerate([(a, b), (b, a)])]
    done = threading.Event()

    def flood():
        while not done.is_set():
            for i, (writer, reader) in enumerate(pairs):
                writer.send(pub(f"load.{i}") * 500)
                read_bytes(reader, 500 * len("MSG load.0 1 0\r\n\r\n"))
    flooding = POOL.submit(flood)
    try:
        yield
    finally:
        done.set()
        flooding.result()


def test_a_publish_finds_the_subscription_before_it(a, b):
    client = Client(a)
    with load(a, b):
        for i in range(count(300)):
            equal(len(client.flush(f"SUB new.{i} {i}\r\n" + pub(f"new.{i}"))), 1)


def test_a_first_reply_crosses_nodes(a, b):
    client, server = Client(a), subscriber(b, "SUB service 1\r\n", a)
    with load(a, b):
        for i in range(count(1000)):
            client.send(f"UNSUB {i - 1}\r\nSUB in.{i}{'.*' if i % 2 else '.r'} {i}\r\n" +
                        pub("service", "", f"in.{i}.r"))
            server.send(pub(server.read().reply, str(i)))
            equal(client.read().body, str(i))


def test_a_subscription_reaches_other_nodes_before_the_next_publish(a, b):
    client, worker = Client(a), subscriber(b, "SUB fresh 1\r\n", a)
    for i in range(count(2500)):
        client.send(f"UNSUB {i - 1}\r\nSUB result.{i} {i}\r\n" + pub("fresh", f"result.{i}"))
        worker.send(pub(worker.read().body))
        equal(client.read().sid, str(i))


def test_clients_leave_descriptors_for_links_and_the_monitor(*_):
    node = Node("--dispatchers.threads=2", program=("prlimit", "--nofile=256:256", TOOL, "node"), seed=True)
    first, early = Node(program=ACTORS, seed=node), Client(node)
    with contextlib.ExitStack() as stack:
        crowd = [stack.enter_context(socket.create_connection(("127.0.0.1", node.port))) for _ in range(300)]
        for each in crowd:
            each.sendall(connect().encode())
        until(lambda: len(os.listdir(f"/proc/{node.process.pid}/fd")) >= 200)
        until(lambda: early.request("c.echo", "x").body == "x")
        late = subscriber(Node(seed=first), "SUB late 1\r\n", first)
        until(lambda: early.flush(pub("late")) == [] and late.flush())
        assert node.metric("nats_clients") > 100
        until(lambda: "listener.paused" in node.log())
        assert "no file descriptors" not in node.log(), node.log()
    equal(Client(node).flush(), [])


def test_a_frozen_member_does_not_stop_new_subscriptions(*_):
    node = Node(seed=True)
    frozen, client = Node(seed=node), Client(node)
    sync(node, frozen)
    frozen.process.send_signal(signal.SIGSTOP)
    try:
        equal(len(client.flush("".join(f"SUB cold {i}\r\n" + pub("cold") for i in range(20)))), sum(range(21)))
    finally:
        frozen.process.send_signal(signal.SIGCONT)


def test_a_drain_gets_what_another_client_has_flushed(a, b):
    writer, reader = Client(a), Client(a)
    with load(a, b):
        for i in range(count(200)):
            reader.flush(f"SUB drained {i}\r\n")
            writer.flush(pub("drained") * count(1000))
            equal(len(reader.flush(f"UNSUB {i}\r\n")), count(1000))


def test_a_member_with_a_maximum_leaves_the_other_jobs_to_its_group(a, b):
    with load(a, b):
        for i, (x, y) in enumerate([(a, a), (a, b), (b, a), (b, b)]):
            brief = subscriber(x, f"SUB work.{i} q 1\r\nUNSUB 1 3\r\n", a)
            steady = subscriber(y, f"SUB work.{i} q 1\r\n", a)
            Client(a).flush("".join(pub(f"work.{i}", str(job)) for job in range(1000)))
            jobs = [steady.read() for _ in range(997)] + brief.flush()
            equal(sorted(int(job.body) for job in jobs), list(range(1000)))


def publish_and_close_websocket(node, text):
    with socket.create_connection(("127.0.0.1", node.websocket_port), WAIT_S) as raw, raw.makefile("rb") as file:
        raw.sendall(b"GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    b"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
        assert any(b"INFO" in line for line in file)
        raw.sendall(struct.pack("!BBHI", 0x82, 0xfe, len(text), 0) + text.encode() + b"\x88\x80\0\0\0\0")


def test_clients_may_publish_and_close(a, b):
    reader = subscriber(b, "SUB last 1\r\n", a)
    with load(a, b):
        for i in range(count(200)):
            text = connect() + f"SUB unused.{i} 1\r\n" + (pub("last", str(i)) + "PING\r\n" * (i % 2)) * 3
            with contextlib.closing(Client(a, connects=False)) as client:
                client.send(text)
            publish_and_close_websocket(a, text)
            equal([reader.read().body for _ in range(6)], [str(i)] * 6)


def test_similar_sids_are_different_subscriptions(a, _):
    got = Client(a).flush("SUB sids 1000\r\nSUB sids 10000\r\n" + pub("sids"))
    equal(sorted(message.sid for message in got), ["1000", "10000"])


def test_overlapping_subscriptions_keep_the_order(a, b):
    for node in a, b:
        reader = subscriber(node, "SUB o.* 1\r\nSUB o.0 2\r\nSUB o.1 3\r\nSUB o.> 4\r\n", a)
        Client(a).send("".join(pub(f"o.{i % 2}", str(i)) for i in range(count(5000))))
        equal([int(reader.read().body) for _ in range(3 * count(5000))], sorted([*range(count(5000))] * 3))


def test_a_slow_client_gets_all_of_a_flood(a, b):
    """The flood is larger than the mailbox, the output and the sockets together."""
    megabytes, per_s = (150, 20e6) if IS_FULL else (100, 80e6)
    for node, subject, reply in [(b, "f", ""), (a, "g", "r")]:
        reader, writer = subscriber(node, f"SUB {subject} 1\r\n", a), Client(a)
        size = len(f"MSG f 1 {reply}".strip() + " 10000\r\n\r\n") + 10000
        reading = POOL.submit(read_bytes, reader, megabytes * 100 * size, per_s)
        for _ in range(megabytes):
            writer.send(pub(subject, "x" * 10000, reply) * 100)
        reading.result()
        equal(reader.flush(), [])


def test_a_client_that_is_behind_is_still_heard(a, _):
    """The worker reads only when its write has ended."""
    worker, reader = subscriber(a, "SUB raw 1\r\n"), subscriber(a, "SUB done 1\r\n")
    writing = POOL.submit(Client(a).send, pub("raw", "x" * 10000) * 3000)
    reading = POOL.submit(read_bytes, reader, 3000 * (len("MSG done 1 20000\r\n\r\n") + 20000))
    for i in range(3000):
        job = until(lambda: getattr(worker.read(), "body", None))
        worker.send(pub("done", job * 2) + "PING\r\n" * (i == 500))
    writing.result()
    reading.result()


def test_a_client_that_floods_itself_loses_nothing(a, _):
    client = subscriber(a, "SUB self 1\r\n")
    reading = POOL.submit(read_bytes, client, 12000 * (len("MSG self 1 10000\r\n\r\n") + 10000), 80e6)
    for _ in range(120):
        client.send(pub("self", "x" * 10000) * 100)
    reading.result()


def test_a_slow_queue_member_slows_a_thread(a, b):
    reader = subscriber(a, "SUB flood q 1\r\n", b)
    reading = POOL.submit(read_bytes, reader, 10000 * (len("MSG flood 1 10000\r\n\r\n") + 10000), 40e6)
    Client(b).flush(pub("c.flood"))
    reading.result()


def test_a_stuck_client_delays_the_others_once(*_):
    a = Node("--dispatchers.threads=2", unbounded_pacing="true", stall_ms=2000)
    stuck, reader, writer = subscriber(a, "SUB s 1\r\n"), subscriber(a, "SUB s 1\r\n"), Client(a)
    reading = POOL.submit(read_bytes, reader, 6000 * (len("MSG s 1 10000\r\n\r\n") + 10000))
    delays = []
    for _ in range(60):
        begin = time.monotonic()
        writer.flush(pub("s", "x" * 10000) * 100)
        delays.append(time.monotonic() - begin)
    reading.result()
    assert max(delays) < 3 and sorted(delays)[-2] < 1, delays
    assert stuck.file.read().endswith(b"x\r\n")
    equal(a.errors("slow consumer"), 1)


def test_an_untrusted_client_falls_behind_alone_and_is_named(*_):
    node = Node("--flow.stall_ms=60000", stall_ms=30000)
    viewer, writer = Client(node, name="viewer"), Client(node)
    viewer.flush("SUB v 1\r\n")
    equal(writer.flush(pub("v", "x" * 100000) * 900), [])
    node.find("nats.refused.*slow consumer.*name=(viewer)")
    equal(node.errors("slow consumer"), 1)


def test_a_client_asks_actors(a, b):
    for client in Client(a), Client(b, echo=False):
        equal(client.request("c.echo", "hi", block("trace: 7"))[3:], (block("trace: 7"), "hi"))
        equal(len(client.request("c.echo", "x" * (1 << 20)).body), 1 << 20)
        assert "Nats-Service-Error-Code: 403\r\n" in client.request("c.fail").headers
        for text, shown in ("sold out", "sold out"), ("gr\xc3\xbcn\r\na: b", "gr\xc3\xbcn\\x0d\\x0aa: b"):
            assert f"\r\nNats-Service-Error: {shown}\r\n" in client.request("c.refuse", text).headers
        client.send("SUB same 1\r\n" + pub("c.echo", "x", "same") * 50)
        equal([client.read().body for _ in range(50)], ["x"] * 50)
        client.flush("UNSUB 1\r\n")
    equal(json.loads(client.request("c.typed").body), {"words": "c.typed"})
    assert "ETYPE" in client.request("c.opaque").headers


def test_a_client_and_a_thread_ask_each_other(a, b):
    client = subscriber(a, "SUB asked q 1\r\n", b)
    asking = POOL.submit(b.tool, "request", "asked", "why")
    client.send(pub(client.read().reply, "because"))
    equal(asking.result().strip(), "because")
    start(b.command("reply", "thread", "here"), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    equal(until(lambda: client.request("thread").body), "here")


def test_each_kind_of_publish_reaches_a_queue_group_once(a, b):
    for node in a, b:
        client = subscriber(node, "SUB kinds q 1\r\nSUB kinds 2\r\n", b)
        client.send(pub("c.publish", "kinds"))
        b.tool("pub", "--lines", "kinds", stdin="port\n")
        equal(json.loads(b.tool("pub", "--json", "--confirm", "kinds", "confirmed"))["subscribers"], 2)
        equal(sorted(client.read()[1::3] for _ in range(6)),
              [(sid, body) for sid in "12" for body in ("confirmed", "from C", "port")])
        equal(client.flush("UNSUB 1\r\nUNSUB 2\r\n"), [])


def test_what_would_break_the_protocol_is_withheld(a, b):
    client, before = subscriber(a, "SUB *.odd 1\r\n", b), a.metric("nats_withheld_total")
    b.tool("pub", "--header", "a=b\r\nc", "header.odd", "x")
    client.send("".join(pub("c.publish", name + ".odd") for name in ("a b", "a\r\nPING", "troupe", "fine")))
    equal(client.read().subject, "fine.odd")
    until(lambda: a.metric("nats_withheld_total") == before + 4)


def test_a_client_calls_a_service(a, b):
    for node in a, b:
        client, shouts = Client(node), subscriber(node, "SUB shouts 1\r\n", b)

        def call(method, *more):
            return client.request("troupe.call.desk.front." + method, *more)
        equal(json.loads(call("who", "", block("trace: 7", "Troupe-Key: k", "principal: x")).body), {"words": ";k;7;"})
        note = '{"words":"hi"}'
        equal([each[3:] for each in (call("repeat", note), client.read(), client.read())],
              [("", note)] * 2 + [("", "")])
        equal((call("shout", note).headers, shouts.read().body), ("", "hi"))
        misspelt = call("shout", '{"words":"ho","dryRun":true}').headers
        assert "Code: 400" in misspelt and "dryRun" in misspelt, misspelt
        equal((call("shout", '{"words":"hey"}').headers, shouts.read().body), ("", "hey"))
        equal(json.loads(call("knock").body), {"hours": 3})
        for method, body, wanted in [("knock", "", "Error: desk.closed"), ("audit", "", "Code: 403"),
                                     ("knok", "", "did you mean knock"), ("repeat", '{"word":1}', "Code: 400")]:
            assert wanted in call(method, body).headers, method
        equal(client.request("troupe.call.no.such").headers, NO_RESPONDERS)
        client.send(pub("troupe.call.desk.front.who", "", client.inbox + ".many") * 2500)
        equal({client.read().body for _ in range(2000)}, {'{"words":";;;"}'})


def test_streams_are_bounded_and_end_when_nobody_hears_them(a, _):
    client, watch = subscriber(a, "SUB many 1\r\n"), "troupe.call.desk.front.watch"
    client.send(pub(watch, "", "unheard") + pub("troupe.call.desk.front.who", "", "many"))
    client.read()
    client.send(pub(watch, "", "many") * 4096)
    equal({client.read().body for _ in range(4096)}, {'{"words":"open"}'})
    assert "TROUPE_EFULL" in client.request(watch).headers
    client.flush("UNSUB 1\r\n")
    equal(client.request(watch).body, '{"words":"open"}')
    client.socket.shutdown(socket.SHUT_WR)
    equal(client.read(), "EOF")


def test_a_burst_of_one_way_calls_waits_behind_other_clients(*_):
    node = Node(program=ACTORS)
    busy, other, shouts = (subscriber(node, f"SUB {subject} 1\r\n") for subject in ("sent", "wake", "shouts"))
    until(lambda: other.request("troupe.call.desk.front.who").body)
    other.send(pub("troupe.call.desk.front.nap", "", "unheard"))
    wake = other.read().reply
    busy.send(pub("troupe.call.desk.front.shout", '{"words":"busy"}', "sent") * 500)
    busy.read()
    other.request("troupe.call.desk.front.shout", '{"words":"other"}')
    other.send(pub(wake))
    assert [shouts.read().body for _ in range(501)].index("other") < 50


def test_a_first_call_waits_for_a_busy_servant(*_):
    owner = Node(program=ACTORS, seed=True)
    edge, waker = Node(seed=owner), subscriber(owner, "SUB wake 1\r\n")
    until(lambda: "desk.front" in edge.tool("services"))
    waker.send(pub("troupe.call.desk.front.nap", "", "unheard"))
    threading.Timer(3, waker.send, [pub(waker.read().reply)]).start()
    equal(Client(edge).request("troupe.call.desk.front.who").headers, "")


def test_a_deploy_keeps_sessions_and_passes_on_new_members(*_):
    def serve(version):
        return Node(program=[f"{PROGRAMS}/troupe-nats-cart-{version}"], seed=edge, listens=False)

    def add(client, **more):
        reply = client.request("troupe.call.cart.basket.add", json.dumps({"count": 1, **more}))
        return json.loads(reply.body or "{}")

    def has_new_session():
        if basket := add(client := Client(edge), gift=True):  # It is refused until the edge knows the new version.
            clients.append(client)
        return basket.get("gift")

    edge, clients = Node(seed=True), []
    serve("old")
    until(lambda: add(Client(edge)))
    equal(add(Client(edge), gift=True), {})
    early = [Client(edge) for _ in range(12)]
    equal({add(client)["count"] for client in early}, {1})
    new = serve("new")
    until(has_new_session)
    equal({add(client, gift=True)["count"] for client in early + clients}, {2})
    new.stop()
    equal({add(client)["count"] for client in early}, {3})


def test_an_answered_append_survives_a_crash(*_):
    store = f"--store.url={scratch_file()}.db"
    node = Node(store)
    client = Client(node)
    for is_duplicate in False, True:
        equal(json.loads(client.request("troupe.append.shop.orders", "first", block("Nats-Msg-Id: a")).body),
              {"seq": 1, "stream": "shop~orders", "duplicate": is_duplicate})
    client.send("".join(pub(f"troupe.append.other.{i}", "", client.inbox + ".r") for i in range(40)))
    equal({json.loads(client.read().body)["seq"] for _ in range(40)}, {1})
    assert "Code: 400" in client.request("troupe.append." + "x" * 300).headers
    client.send(pub("troupe.append.shop.orders", "more", client.inbox + ".r") * 1500)
    equal([json.loads(client.read().body)["seq"] for _ in range(1500)], list(range(2, 1502)))
    node.process.kill()
    node.process.wait()
    node.process.returncode = 0
    equal(json.loads(Client(Node(store)).request("troupe.append.shop.orders").body)["seq"], 1502)


def test_a_stopping_node_passes_on_a_request_that_crosses_its_close(a, b):
    node = Node(seed=a, advertise="localhost:1")
    others = {f"127.0.0.1:{each.port}" for each in (a, b)}
    until(lambda: set(Client(a).info["connect_urls"]) == others | {"localhost:1"})
    sync(b, node)
    client = Client(node, protocol=1)
    client.flush("SUB moved.* 1\r\n")
    node.process.terminate()
    info = json.loads(client.read().removeprefix("INFO "))
    equal((info["ldm"], set(info["connect_urls"]), client.read()), (True, others, "EOF"))
    client.send(pub("c.echo", "late", "moved.1"))
    client.close()
    client = Client(a)
    client.send("SUB moved.* 1\r\n")
    equal(client.read().body, "late")
    node.process.wait(WAIT_S)
    until(lambda: set(Client(a).info["connect_urls"]) == others)


def test_a_thread_gets_a_reply_from_another_connection_but_no_forged_one(a, b):
    node = Node(seed=a)
    worker = subscriber(node, "SUB render 1\r\n", b)
    sync(node, a)
    asking = POOL.submit(b.tool, "request", "render", "x", "--timeout", "20000")
    reply = worker.read().reply
    worker.close()
    node.stop()
    Client(a).send(pub(reply[:-16] + "0" * 16, "forged") + pub(reply, "done"))
    equal(asking.result().strip(), "done")


def test_a_stopping_node_keeps_a_worker_until_another_has_moved(a, _):
    node = Node("--node.stop_timeout_ms=30000", seed=a)
    workers = [subscriber(node, "SUB shift.* q 1\r\n", a) for _ in range(2)]
    node.process.terminate()
    ended = select.select([worker.socket for worker in workers], [], [], WAIT_S)[0]
    early, late = workers if workers[0].socket in ended else reversed(workers)
    early.close()
    until(lambda: node.metric("nats_clients") == 1)
    with socket.socket() as probe:
        equal(probe.connect_ex(("127.0.0.1", node.port)), errno.ECONNREFUSED)
    Client(a).send(pub("shift.a", "job"))
    equal(late.read().body, "job")
    subscriber(a, "SUB shift.* q 1\r\n")
    equal(late.read(), "EOF")
    late.close()
    node.process.wait(WAIT_S)


def test_clients_are_shown_and_the_messages_balance(a, b):
    client = subscriber(a, "SUB shown 1\r\n")
    assert "127.0.0.1:%d" % client.socket.getsockname()[1] in a.tool("sessions")
    until(lambda: (a.metric("nats_clients"), a.metric("nats_subscriptions")) == (1, 1))
    until(lambda: '"nats":{"clients":1,"subscriptions":1,' in b.get("cluster.json"))
    until(lambda: a.is_balanced() and b.is_balanced())


def two_nodes():
    a = Node("--dispatchers.threads=2", seed=True)
    b = Node("--dispatchers.threads=2", program=ACTORS, seed=a)
    with contextlib.closing(Client(a)) as client:
        until(lambda: client.request("c.echo", "x").body and client.request("troupe.call.desk.front.who").body)
    return a, b


run(globals(), two_nodes)
