# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The blocking API: topics, actors, entities, contracts and durable topics, and their misuse."""

import asyncio
import contextlib
import dataclasses
import datetime
import decimal
import enum
import json
import logging.handlers
import math
import queue
import subprocess
import sys
import threading
import time
import types
import uuid
from pathlib import Path

from harness import (BUILD, COUNTER, PATIENCE, SEED, SOURCE, Count, Point, case, eventually, free_port, join, main,
                     need_module, raises, script, take, troupe)

KINDS = SOURCE / "tests/contracts/kinds.troupe"
SCALARS = {"truth": True, "u8": 255, "u16": 65535, "u32": 2**32 - 1, "u64": 2**64 - 1, "i8": -128, "i16": -32768,
           "i32": -2**31, "i64": -2**63, "f32": 0.5, "f64": math.inf, "text": "é\0", "bytes": b"\xff\0",
           "ref": "#0000000000000001.0000000000000002", "color": "blue", "point": {"x": 1, "y": 2}}
ALL = {"scalars": SCALARS, "optionals": {"i64": 0, "point": {"x": 0, "y": 0}},
       "lists": {"truths": [False, True], "numbers": [1, 2], "floats": [], "texts": ["", "a"], "blobs": [b""],
                 "refs": [], "colors": ["red"], "points": [{"x": 1, "y": 2}]},
       "maps": {"by_number": {2**63: "a"}, "by_text": {"b": {"x": 3, "y": 4}}, "by_color": {"red": "green"},
                "by_sign": {-1: 0.1}}}


def describe_bank():
    command = ["troupec", "describe", "--import", KINDS.parent, SOURCE / "tests/python/programs/bank.troupe"]
    Path("bank.bin").write_bytes(subprocess.check_output(command))
    return "bank.bin"


@case
def keep_latest_has_the_last_message_of_each_topic():
    with join() as a, join() as b:
        latest, end = b.subscribe("prices.*", keep="latest"), b.subscribe("end")
        for i, name in enumerate(["first", *["busy"] * 2000, "last"]):
            a.publish(f"prices.{name}", i)
        a.publish("end")
        end.receive(PATIENCE)
        values = {}
        while values.get("prices.last") is None:
            message = latest.receive(PATIENCE)
            values[message.topic] = message.json()
        assert values == {"prices.first": 0, "prices.busy": 2000, "prices.last": 2001}
        with raises(TypeError):
            b.subscribe("prices.*", keep="newest")


@case
def a_publish_that_never_waits_passes_a_subscriber_that_does_not_read():
    body, count = bytes(60000), 3000  # Much more than the 64 MiB at which the subscriber would slow its publisher.

    with troupe.Node() as node, node.subscribe("ticks") as ticks:
        for data in *[body] * count, b"last":
            node.publish("ticks", data, never_wait=True)
        received = 1
        while ticks.receive(PATIENCE).data != b"last":
            received += 1
        assert received < count

    async def run():
        async with troupe.aio.Node() as node:
            with await node.subscribe("ticks") as ticks:
                for data in *[body] * count, b"last":
                    await node.publish("ticks", data, never_wait=True)
                received = 1
                while (await ticks.receive(PATIENCE)).data != b"last":
                    received += 1
                assert received < count

    asyncio.run(run())


@case
def topics_keep_order_headers_and_bodies_of_any_size():
    with join() as a, join() as b:
        every, latest = b.subscribe("o.>"), b.subscribe("o.eu", keep=1)
        for i in range(100):
            a.publish("o.eu", {"n": i}, headers={"h": "é"})
        assert [(m.json(), m.headers, m.topic) for m in take(every, 100)] == [
            ({"n": i}, {"h": "é"}, "o.eu") for i in range(100)]
        for size, name in (0, "bytes"), (65536, "bytes"), (65537, "blob"), (1 << 20, "blob"), (2**20 + 1, "bulk"):
            a.publish("o.x", b"x" * size)
            message = every.receive(PATIENCE)
            assert (message.data, message.type) == (b"x" * size, "troupe." + name)
            assert isinstance(message.data, memoryview) == (size > 65536)
        assert latest.receive(PATIENCE).json() == {"n": 99}
        b.subscribe("up", lambda m: m.text.upper())
        assert a.request("up", "x").text == "X"
        with raises(troupe.NotFound):
            a.request("nobody")
        with raises(troupe.Timeout):
            every.receive(0)
        assert "numpy" not in sys.modules


@case
def a_plain_publish_reaches_a_group_unless_it_is_for_subscribers():
    with troupe.Node() as node, node.subscribe("t", group="w") as member, node.subscribe("t") as plain:
        node.publish("t", "news", groups=False)
        node.publish("t", "job")
        assert [message.text for message in take(plain, 2)] == ["news", "job"]
        assert member.receive(PATIENCE).text == "job"


@case
def queues_and_groups_share_the_messages():
    got = queue.Queue()
    with join() as a, join() as b:
        for member in 1, 2:
            b.subscribe("q", lambda m, member=member: got.put(member), queue="w")
            b.subscribe("g", lambda m, member=member: got.put(member), group="w")
        for topic, options, members in ("q", {}, 2), ("g", {"groups": True}, 2), ("g", {"key": 7}, 1):
            for _ in range(100):
                a.publish(topic, **options)
            assert len({got.get(timeout=PATIENCE) for _ in range(100)}) == members
        with join() as leaver:
            unread = leaver.subscribe("q", queue="w")
            for _ in range(100):
                a.publish("q")
            unread.receive(PATIENCE)
        assert all(got.get(timeout=PATIENCE) for _ in range(99))
    assert got.empty()


@case
def actors_and_entities_in_c_get_tells_and_asks_in_order():
    numpy = need_module("numpy")
    with join(types=[Point]) as node:
        for ref in node.actor(COUNTER), node.entity("cart", "ann"):
            for i in range(1, 51):
                for _ in range(100):
                    ref.tell("add", headers={"a": "b"} if i % 2 else None)
                assert ref.ask("get").json() == i * 100
            assert ref.ask(Point(1, 2)).struct(Point).y == 2
            for array in numpy.arange(1 << 19).reshape(512, -1).T, numpy.zeros((0, 3), "f4"), numpy.array(True):
                back = ref.ask(array).array()
                assert numpy.array_equal(back, array) and back.dtype == array.dtype
            assert ref.ask({"n": numpy.int64(3)}).json() == {"n": 3}
            with raises(troupe.Failed, "out of stock"):
                ref.ask("refuse")
            with raises(troupe.Timeout):
                ref.ask("silent", timeout=0.1)
        with raises(troupe.NotFound, "counters"):
            node.actor(COUNTER + "s").tell()


@case
def a_guest_takes_the_servers_file_and_lists_their_entities():
    seed, keys = f"127.0.0.1:{free_port()}", sorted(f"order-{i}" for i in range(300))
    Path("shop.yaml").write_text(f"cluster.seeds: {seed}\nstore.url_file: missing\nshop:\n  currency: EUR\n")
    server = [BUILD / "tests/troupe-orders", f"--node.bind={seed}", "--store.url=./db", "--admin.socket=none"]
    contract, source = Path("shop.description"), SOURCE / "examples/orders/shop.troupe"
    contract.write_bytes(subprocess.check_output([BUILD / "troupec", "describe", source]))

    async def list_in_a_loop():
        async with troupe.aio.Node(file="shop.yaml") as node:
            return [state.key async for state in node.states("shop.orders")]

    with subprocess.Popen(server, stderr=subprocess.DEVNULL) as process, contextlib.ExitStack() as stack:
        stack.callback(process.kill)
        node = stack.enter_context(troupe.Node(file="shop.yaml", contracts=contract))
        for key in keys:
            node.call("shop.orders.place", {"cents": len(key)}, key=key, timeout=PATIENCE)
        with raises(troupe.Invalid, "needs a key"):
            node.call("shop.orders.place", {"cents": 1}, timeout=PATIENCE)
        assert sorted((state.key, state.json()["cents"]) for state in node.states("shop.orders")) == [
            (key, len(key)) for key in keys]
        assert sorted(asyncio.run(list_in_a_loop())) == keys
        first = node.state_page("shop.orders", prefix="order-29", count=7)
        rest = node.state_page("shop.orders", prefix="order-29", after=first.next)
        assert (len(first.rows), len(rest.rows), rest.next) == (7, 4, "") and not first.rows[0].is_event
        with raises(troupe.NotFound, "no member offers the kind"):
            node.state_page("shop.odrers")
        for wrong in {"after": "tea"}, {"count": 5000}, {"prefix": "x" * 256}:
            with raises(troupe.Invalid):
                node.state_page("shop.orders", **wrong)
    Path("alone.yaml").write_text("shop:\n  currency: EUR\n")
    with raises(troupe.Invalid, "shop: unknown key"):
        troupe.Node(file="alone.yaml")


@case
def services_need_no_generated_code():
    with join() as node:
        assert node.call("bank.teller.donate", {"cents": 2}) is None
        assert node.call("bank.teller.deposit", {"cents": 3}) == {"cents": 5}
        assert node.call("bank.teller.echo", ALL) == ALL
        with raises(troupe.Failed) as caught:
            node.call("bank.teller.withdraw", {"cents": 9})
        assert (caught[0].name, caught[0].fields) == ("bank.no_funds", {"missing": 4})
        with raises(troupe.Invalid, "no field 'cent'"):
            node.call("bank.teller.deposit", {"cent": 1})
        with raises(troupe.NotFound, "rob"):
            node.call("bank.teller.rob")
        with raises(troupe.NotFound, "bank.vault"):
            node.call("bank.vault.open")


@case
def messages_of_a_contract_are_dictionaries():
    with join(contracts=[describe_bank()]) as node:
        money = node.subscribe("money")
        node.actor(COUNTER).tell("money")
        message = money.receive(PATIENCE)
        for ref in node.actor(COUNTER), node.entity("cart", "ann"):
            for headers in {}, {"a": "b"}:
                answer = ref.ask(ALL, type="bank.all", headers=headers)
                assert (answer.json(), answer.headers) == (ALL, headers)
        node.publish("money", {"x": 1}, type="kinds.point")
        assert money.receive(PATIENCE).json() == {"x": 1, "y": -7}
    assert (message.type, message.json()) == ("bank.money", {"cents": 42})


@case
def dataclasses_and_models_are_sent_as_json_or_as_fields():
    class Size(enum.Enum):
        LARGE = "large"

    @dataclasses.dataclass
    class Cup:
        size: Size
        at: datetime.date
        id: uuid.UUID
        price: decimal.Decimal
        dtype: str | None = None

    Money = dataclasses.make_dataclass("Money", ["cents"])
    Optionals = dataclasses.make_dataclass("Optionals", ["i64", "point"])
    cup = Cup(Size.LARGE, datetime.date(2020, 1, 2), uuid.UUID(int=1), decimal.Decimal("0.10"))
    as_json = {"size": "large", "at": "2020-01-02", "id": str(cup.id), "price": "0.10", "dtype": None}
    with join(contracts=[describe_bank()]) as node:
        echo = node.actor(COUNTER).ask
        assert echo(cup).json() == as_json and echo({"cups": [Money(cup)]}).json() == {"cups": [{"cents": as_json}]}
        assert echo(Money(2), type="bank.money").json() == node.call("bank.teller.deposit", Money(2)) == {"cents": 2}
        optionals = node.subscribe("t")
        node.publish("t", Optionals(3, None), type="kinds.optionals")
        assert optionals.receive(PATIENCE).json() == {"i64": 3}
        with raises(TypeError, "cannot be sent"):
            echo(Money)
        assert "pydantic" not in sys.modules
        pydantic = need_module("pydantic")

        class Order(pydantic.BaseModel):
            amount: int = pydantic.Field(alias="cents")
            at: datetime.datetime | None = None

        order = Order(cents=3, at=datetime.datetime(2020, 1, 2))
        assert Order(**echo(order).json()) == order == Order(**echo([Money(order)]).json()[0]["cents"])
        assert node.call("bank.teller.deposit", Order(cents=3)) == {"cents": 5}
        with raises(TypeError, "cannot be sent"):
            echo(Order)


@case
def a_dataclass_may_hold_views_and_models_as_fields():
    """A received body above 64 KiB is a view."""
    Optionals = dataclasses.make_dataclass("Optionals", ["bytes", "point"])
    with troupe.Node(contracts=[KINDS]) as node:
        optionals = node.subscribe("t")
        node.publish("t", Optionals(memoryview(b"tea"), None), type="kinds.optionals")
        assert optionals.receive(PATIENCE).json() == {"bytes": b"tea"}
        Tree = dataclasses.make_dataclass("Tree", [("name", str), ("children", list, ()), ("named", dict, None)])
        node.publish("t", Tree("a", [Tree("b", named={})], {"k": Tree("c", named={})}), type="kinds.tree")
        tree = optionals.receive(PATIENCE).json()
        assert (tree["children"][0]["name"], tree["named"]["k"]["name"]) == ("b", "c")
        point = need_module("pydantic").create_model("Point", x=(int, 1))()
        node.publish("t", Optionals(None, point), type="kinds.optionals")
        assert optionals.receive(PATIENCE).json() == {"point": {"x": 1, "y": -7}}


@case
def mypy_finds_a_missing_await_and_wrong_arguments_of_spawn():
    need_module("mypy")
    code = """import troupe, troupe.aio
class Counter:
    def __init__(self, start: int, name: str = "") -> None: ...
class Plain: ...
def either(message: troupe.Message) -> None:
    message.reply("")
async def handle(message: troupe.aio.Message) -> None:
    await message.reply("")
    message.reply("")  # wrong
async def main(node: troupe.aio.Node, blocking: troupe.Node) -> None:
    await node.subscribe("t", handle)
    await node.subscribe("t", either)
    async for message in await node.subscribe("t"):
        either(message)
        message.reply("")  # wrong
    await node.spawn("a", Counter, 1, topic="t")
    await node.spawn("a", Counter, "1")  # wrong
    blocking.spawn(name="a", cls=Plain)
    blocking.spawn("a", Counter, 1, "b")
    blocking.spawn("a", max, 1, 2, 3, 4, 5)
    blocking.spawn("a", Counter)  # wrong
    blocking.spawn("a", Plain, 1)  # wrong
"""
    Path("typed.py").write_text(code)
    command = [sys.executable, "-m", "mypy", "--strict", "typed.py"]
    output = subprocess.run(command, capture_output=True, text=True).stdout
    found = {int(line.split(":")[1]) for line in output.splitlines() if ": error:" in line}
    assert found == {n for n, line in enumerate(code.splitlines(), 1) if line.endswith("# wrong")}, output
    assert troupe.aio.Message is troupe.Message


@case
def a_contracts_message_arrives_without_its_contract():
    with join() as node:
        money = node.subscribe("money")
        node.actor(COUNTER).tell("money")
        assert money.receive(PATIENCE).json() == {"cents": 42}
        assert node.call("bank.teller.deposit", {"cents": 3}) == {"cents": 3}
        assert node.entity("cart", "ann").ask({"cents": 1}, type="bank.money").json() == {"cents": 1}


@case
def a_wrong_field_or_contract_is_named():
    with troupe.Node(contracts=KINDS) as node:
        for field, value in [("u8", 256), ("u64", -1), ("i8", 128), ("i64", 2**63), ("u16", 1.5), ("f32", 1e40),
                             ("text", "x" * 41), ("text", "\ud800"), ("bytes", "a"), ("color", "pink"), ("ref", "x"),
                             ("truth", 1), ("point", [1]), ("point", {}), ("f64", "1"), ("i32", None), (5, 5)]:
            with raises(troupe.Invalid, str(field)):
                node.publish("t", {**SCALARS, field: value}, type="kinds.scalars")
        tree = {"name": "endless"}
        tree["children"] = [tree, tree]
        with raises(troupe.Invalid, "nested too deeply"):
            node.publish("t", tree, type="kinds.tree")
        with raises(troupe.Invalid, "contracts="):
            node.publish("t", {}, type="bank.money")
    whole = Path(describe_bank()).read_bytes()
    for name, content in ("empty", b""), ("cut", whole[:-9]), ("long", whole * 2000), ("wrong.troupe", b"contract"):
        Path(name).write_bytes(content)
        with raises(troupe.Invalid, name):
            troupe.Node(contracts=[name])


@case
def durable_entries_come_again_after_an_exception_and_not_after_a_close():
    got = queue.Queue()
    with join(contracts=[KINDS]) as node:
        assert [node.append("d", i) for i in range(50)] == list(range(1, 51))
        with node.consume("d", "bill", lambda e: 1 / 0 if e.seq == 7 and not e.failures else got.put(e.json())):
            assert sorted(got.get(timeout=PATIENCE) for _ in range(50)) == list(range(50))
        assert [node.append("d", {"x": 1}, type="kinds.point", id="a", headers={"b": "c"}) for _ in "12"] == [51, 51]
        assert {node.append(f"topic-{i}", "") for i in range(70)} == {1}
    with join(contracts=[KINDS]) as node:
        node.consume("d", "bill", got.put)
        entry = got.get(timeout=PATIENCE)
    assert (entry.seq, entry.failures, entry.id, entry.headers, entry.json()["x"]) == (51, 0, "a", {"b": "c"}, 1)


@case
def workers_with_a_batch_of_one_share_a_backlog():
    barrier = threading.Barrier(4, timeout=PATIENCE)
    with join() as node:
        for i in range(3):
            node.append("slow", i)
        for _ in range(3):
            node.consume("slow", "c", lambda _: barrier.wait(), batch=1)
        assert barrier.wait() in range(4)


@case
def an_entry_comes_only_as_often_as_it_has_tries():
    got = queue.Queue()
    with join() as node:
        node.append("hopeless", "")
        for tries in 1, 3:
            node.consume("hopeless", f"c{tries}", lambda _, tries=tries: got.put(tries) or 1 / 0, tries=tries)
        assert sorted(got.get(timeout=PATIENCE) for _ in range(4)) == [1, 3, 3, 3]


@case
def an_actor_restarts_although_its_close_raises():
    class Broken(Count):
        def close(self):
            raise OSError("closed already")

    with troupe.Node() as node:
        actor = node.spawn("n", Broken, 10)
        with raises(troupe.Failed):
            actor.ask("boom")
        assert actor.ask().json() == 11


@case
def an_exception_reaches_the_asker_and_restarts_the_actor():
    with join() as a, join() as b:
        b.spawn("n", Count, 10)
        ref = a.actor(f"troupe://{b.address}/user/n")
        for _ in range(11):
            assert [ref.ask().json() for _ in "12"] == [11, 12]
            with raises(troupe.Failed, "KeyError('tea')"):
                ref.ask("boom")
        assert ref.ask().json() == 11
        b.subscribe("d", lambda m: 1 / m.json())
        with raises(troupe.Failed, "ZeroDivisionError"):
            a.request("d", 0)
        assert a.request("d", 2).json() == 0.5


@case
def actors_wait_together_and_end_one_by_one():
    barrier, closed = threading.Barrier(21, timeout=PATIENCE), queue.Queue()

    class Waiter:
        def receive(self, message):
            barrier.wait()

        def close(self):
            closed.put(self)

    with troupe.Node() as node:
        actors = [node.spawn(f"a {i}", Waiter, topic="go") for i in range(20)]
        node.publish("go")
        barrier.wait()
        with raises(troupe.Invalid, "exists"):
            node.spawn("a 0", Count)
        actors[0].close()
        closed.get(timeout=PATIENCE)
        with raises(troupe.NotFound):
            actors[0].tell()
        assert node.spawn("a 0", Count).ask().json() == 1
    assert closed.qsize() == 19


@case
def tells_find_an_actor_again_after_a_deploy():
    address = f"127.0.0.1:{free_port()}"
    with join() as node:
        ref = node.actor(f"troupe://{address}/user/n")
        for _ in "12":
            with join(bind=address) as server:
                server.spawn("n", Count)
                eventually(lambda: ref.tell() is None)
                assert ref.ask().json() == 2


@case
def a_slow_entity_holds_up_nobody_else():
    with join() as node:
        with raises(troupe.Timeout, "no room"):
            for _ in range(10**7):
                node.entity("cart", "slow").tell("slow", timeout=0)
        for ref in node.actor(COUNTER), *(node.entity("cart", str(i)) for i in range(200)):
            assert ref.ask("hi").text == "hi"


@case
def wrong_arguments_raise():
    with troupe.Node(bind="127.0.0.1:0") as node:
        subscription, actor = node.subscribe("t"), node.spawn("a", Count)
        calls = [node.publish, node.subscribe, node.request, node.actor, node.call, lambda x: node.append(x, ""),
                 lambda x: node.spawn(x, Count), lambda x: node.entity(x, "k").tell(), actor.ask().struct,
                 lambda x: node.consume("t", x, print), lambda x: node.publish("t", headers={x: "v"}),
                 lambda x: node.request("t", timeout=x), lambda x: node.subscribe("t", keep=x), node.close,
                 lambda x: node.consume("t", "c", x), lambda x: node.spawn("b", x), lambda x: troupe.Node(types=[x]),
                 lambda x: troupe.Node({x: 1})]
        for call in calls:
            for wrong in None, "", "a\0b", "\ud800", "x" * 5000, b"t", -1, math.nan, object():
                with raises((TypeError, ValueError)):
                    call(wrong)
        for call in (lambda: node.publish("t", object()), lambda: node.publish("t", headers={"a": 1}), troupe.Message,
                     lambda: node.subscribe("t", troupe.aio.Node.close), lambda: node.spawn("b", object)):
            with raises(TypeError):
                call()
        for call in (lambda: node.publish("t", Point()), lambda: actor.tell(headers={"a": "x" * 9000}),
                     lambda: node.publish("t", bytes(2**28 + 1)), lambda: node.subscribe("a.>.b"),
                     lambda: node.actor("troupe://").ask(), lambda: actor.ask().struct(Point)):
            with raises(troupe.Invalid):
                call()
        with raises(troupe.Invalid, "node.bind"):
            troupe.Node({"node.bnd": "x"})
        with raises(troupe.Error, "in use"):
            troupe.Node(bind=node.address)
        with raises(troupe.Error, "cluster"):
            join({"cluster.name": "other"})
        with raises(troupe.Timeout, "127.0.0.1"):
            troupe.Node(seeds=f"127.0.0.1:{free_port()}", timeout=0.1)
        with raises(troupe.Timeout):
            subscription.receive(0)
    for call in (subscription.receive, actor.ask, actor.tell, node.entity("a", "b").ask, lambda: node.publish("t"),
                 lambda: node.subscribe("t"), lambda: node.call("a.b.c"), lambda: node.append("t", ""),
                 lambda: node.consume("t", "c", print)):
        with raises(troupe.Stopped, "closed"):
            call()


@case
def a_handler_that_always_raises_logs_few_errors_and_refuses_each_request():
    records = logging.handlers.BufferingHandler(1000)
    logging.getLogger("troupe").addHandler(records)
    with troupe.Node() as node, node.subscribe("broken", lambda message: 1 / 0):
        began = time.monotonic()
        for _ in range(200):
            with raises(troupe.Failed, "ZeroDivisionError"):
                node.request("broken")
        periods = 1 + (time.monotonic() - began) // 10

    logging.getLogger("troupe").removeHandler(records)
    assert 10 <= sum(record.exc_info is not None for record in records.buffer) <= 10 * periods


@case
def the_readmes_program_runs():
    code = (SOURCE / "README.md").read_text().split("```python")[1].split("```")[0].replace("127.0.0.1:7001", SEED)
    assert subprocess.check_output([sys.executable, "-c", code], text=True) == "{'cents': 250}\n"


@case
def the_examples_workers_share_the_frames():
    need_module("numpy")
    address = f"127.0.0.1:{free_port()}"
    camera = subprocess.Popen([BUILD / "tests/troupe-camera", f"--node.bind={address}", "--admin.socket=none"],
                              stdout=subprocess.PIPE, text=True)
    workers = [subprocess.Popen([sys.executable, SOURCE / "examples/python/worker.py", address]) for _ in "12"]
    unseen = {worker.pid for worker in workers}
    while unseen:
        frame, _, text = camera.stdout.readline().partition(":")
        assert frame == f"frame {json.loads(text)['row']}"
        unseen.discard(json.loads(text)["worker"])
    for process in *workers, camera:
        process.terminate()
        assert process.wait() == 0


@case
def bytes_keep_their_headers_and_their_key():
    """Bytes take a shorter way than other bodies, which must end the same."""
    many = {f"h{i}": str(i) for i in range(17)}
    with troupe.Node() as node:
        plain, first, second = node.subscribe("t"), node.subscribe("t", group="g"), node.subscribe("t", group="g")
        for headers in {}, {"é": "", "b": "\0ü"}, dict(list(many.items())[:16]), many, types.MappingProxyType(many):
            node.publish("t", b"tea", headers=headers)
            assert plain.receive(PATIENCE).headers == headers

        for arguments, error in (({"headers": {"": "a"}}, troupe.Invalid), ({"headers": {"a\0": "a"}}, troupe.Invalid),
                                 ({"headers": {"a": 1}}, TypeError), ({"headers": [("a", "b")]}, TypeError),
                                 ({"headers": {"a": "\ud800"}}, UnicodeError), ({"key": "7"}, TypeError),
                                 ({"headers": {"a": "b" * 9000}}, troupe.Invalid), ({"key": -1}, troupe.Invalid),
                                 ({"key": 2**64}, troupe.Invalid)):
            with raises(error):
                node.publish("t", b"tea", **arguments)

        for key in *range(20), 2**64 - 1:
            node.publish("t", b"%d" % key, key=key, headers={"keyed": ""})
            node.publish("t", str(key), key=key, headers={"keyed": ""})
        node.publish("t", b"end", groups=False)
        assert plain.receive(PATIENCE).text == "end"

        shares = []
        for member in first, second:
            member.drain()
            shares.append([message.text for message in member if "keyed" in message.headers])
        assert sum(map(len, shares)) == 42 and all(share[::2] == share[1::2] for share in shares), shares


@case
def a_subscription_that_begins_in_a_flood_gets_only_messages():
    flood = script("""
        node = troupe.Node(seeds=SEED)
        print()
        while True:
            node.publish("t", b"tea", never_wait=True)
            time.sleep(0)""", waits=True)
    with join() as node:
        for options in [{}, {"keep": 1}, {"keep": "latest"}] * 5:
            with node.subscribe("t", **options) as messages:
                assert messages.receive(PATIENCE).text == "tea"
        flood.kill()
        flood.wait()


if __name__ == "__main__":
    main()
