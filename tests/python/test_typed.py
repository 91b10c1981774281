# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The dataclasses of `troupec py`: their types, their names, their versions, and what mypy makes of them."""

import dataclasses
import importlib
import json
import math
import queue
import subprocess
import sys
import typing
from pathlib import Path

from harness import (COUNTER, PATIENCE, SEED, SOURCE, case, down_until_it_rejoins, eventually, join, main, need_module,
                     only_server, raises, script, second_server, troupe)

KINDS = SOURCE / "tests/contracts/kinds.troupe"
PROGRAMS = SOURCE / "tests/python/programs"
REF = "#0000000000000001.0000000000000002"
OLD = "enum side { 1 buy; } message order { 1 id: u32; 2 side: side = buy; 3 percent: u32 = 100; }"
NEW = """enum side { 1 buy; 2 sell; }
         message order { 1 number: u32; 2 side: side = buy; 3 percent: u32 = 100; 4 note: text = "none"; }"""


def generate(folder="."):
    subprocess.run(["troupec", "py", "--out", folder, "--import", KINDS.parent, KINDS, *PROGRAMS.glob("*.troupe")],
                   check=True)


def load(*modules):
    sys.path.insert(0, str(Path.cwd()))
    importlib.invalidate_caches()
    return [importlib.import_module(module) for module in modules]


def write_shop(folder, declarations):
    """Returns the name of the module."""
    Path(folder).mkdir()
    Path(folder, "shop.troupe").write_text("contract shop; " + declarations)
    subprocess.run(["troupec", "py", f"{folder}/shop.troupe"], check=True)
    return f"{folder}.shop_troupe"


def make_all(bank, kinds):
    point = kinds.Point(x=1)
    return bank.All(
        scalars=kinds.Scalars(truth=True, u8=255, u16=65535, u32=2**32 - 1, u64=2**64 - 1, i8=-128, i16=-32768,
                              i32=-2**31, i64=-2**63, f32=0.5, f64=math.inf, text="é\0", bytes=b"\xff\0", ref=REF,
                              color="blue", point=point),
        defaults=kinds.Defaults(),
        optionals=kinds.Optionals(truth=False, i64=0, text="", bytes=b"", color="red", point=point),
        lists=kinds.Lists(truths=[False], numbers=[1, 2], texts=["", "a"], blobs=[b""], refs=[REF], colors=["red"],
                          points=[point, point]),
        maps=kinds.Maps(by_number={2**63: "a"}, by_text={"b": point}, by_color={"red": "green"}, by_sign={-1: 0.1}),
        tree=kinds.Tree(name="a", left=kinds.Tree(name="b"), children=[kinds.Tree(name="c")],
                        named={"d": kinds.Tree(name="d")}))


@case
def every_type_comes_back_from_a_c_program():
    generate()
    bank, kinds = load("bank_troupe", "kinds_troupe")
    sent = make_all(bank, kinds)
    with join() as node:
        for ref in node.actor(COUNTER), node.entity("cart", "ann"):
            answer = ref.ask(sent, headers={"a": "b"})
            assert (answer.type, answer.headers) == ("bank.all", {"a": "b"})
        assert node.call("bank.teller.echo", sent) == answer.json()
        assert node.actor(COUNTER).ask(bank.All()).as_(bank.All) == bank.All()
    assert answer.as_(bank.All) == sent


@case
def a_class_has_the_defaults_of_its_contract():
    generate()
    kinds, = load("kinds_troupe")
    with troupe.Node() as node, node.subscribe("t") as messages:
        node.publish("t", {}, type="kinds.defaults")
        assert messages.receive(PATIENCE).json() == dataclasses.asdict(kinds.Defaults())
    assert kinds.Lists().points is not kinds.Lists().points


@case
def a_program_publishes_requests_replies_and_consumes():
    generate()
    bank, kinds = load("bank_troupe", "kinds_troupe")
    large = kinds.Lists(blobs=[bytes(100_000)] * 3)
    with join() as a, join() as b:
        messages = b.subscribe("t")
        for sent in kinds.Nothing(), bank.NoFunds(missing=4), large:
            a.publish("t", sent)
            assert messages.receive(PATIENCE).as_(type(sent)) == sent

        b.subscribe("double", lambda message: bank.Money(cents=2 * message.as_(kinds.Point).x))
        b.subscribe("later", lambda message: message.reply(message.as_(bank.Money)))
        assert a.request("double", kinds.Point(x=2)).as_(bank.Money) == bank.Money(cents=4)
        assert a.request("later", bank.Money(cents=3)).as_(bank.Money) == bank.Money(cents=3)

        b.consume("jobs", "w", lambda entry: bank.Money(cents=entry.as_(kinds.Point).x), results=True)
        seqs = [a.append("jobs", kinds.Point(x=1), key="k"), *a.append_many("jobs", [kinds.Point(x=2)])]
        assert [a.result("jobs", "w", seq, timeout=PATIENCE).as_(bank.Money).cents for seq in seqs] == [1, 2]

        a.schedule("jobs", "hourly", kinds.Point(x=3), every=3600)
        assert a.schedules("jobs")[0].as_(kinds.Point) == kinds.Point(x=3)
        followed = queue.Queue()
        a.follow("jobs", followed.put)
        assert followed.get(timeout=PATIENCE).as_(kinds.Point) == kinds.Point(x=2)

        b.consume("trees", "w", lambda _: kinds.Tree(name='"' * 60000), results=True)
        command = ["troupe", "durable", "trees", "result", "--consumer=w", f"--seq={a.append('trees', '')}",
                   "--wait=30s", "--seeds", SEED]
        assert json.loads(subprocess.check_output(command))["name"] == '"' * 60000  # Its JSON has 120 KB.


@case
async def asyncio_takes_the_same_classes():
    generate()
    bank, = load("bank_troupe")
    async with troupe.aio.Node(seeds=SEED) as node:
        await node.subscribe("t", lambda message: message.as_(bank.Money))
        assert (await node.request("t", bank.Money(cents=1))).as_(bank.Money).cents == 1

        node.consume("jobs", "w", lambda entry: entry.as_(bank.Money), results=True)
        result = await node.result("jobs", "w", await node.append("jobs", bank.Money(cents=2)), timeout=PATIENCE)
        assert result.as_(bank.Money).cents == 2


@case
def a_class_may_be_imported_after_the_start_and_outlasts_a_rejoin():
    generate()
    with only_server() as (address, _), second_server(address) as node, node.subscribe("t") as messages:
        bank, = load("bank_troupe")
        node.publish("t", bank.Money(cents=1))
        assert messages.receive(PATIENCE).as_(bank.Money).cents == 1

        down_until_it_rejoins(node)
        answers = eventually(lambda: node.subscribe("u"))
        node.publish("u", bank.Money(cents=2))
        assert answers.receive(PATIENCE).as_(bank.Money).cents == 2


@case
def keywords_and_builtins_can_be_names():
    generate()
    names, kinds = load("typing_troupe", "kinds_troupe")
    keywords = names.Keywords(from_="ann", in_=[names.True_()], is_="true", lambda_=names.Keywords(from_=""),
                              async_={"from": names.False_()}, yield_=2)
    literal = names.Literal(self=1, mro=2, bytes=b"a", list=["b"], dict={"c": b"d"}, kinds_troupe=kinds.Point(x=1))
    with troupe.Node() as node:
        node.subscribe("t", lambda message: message.reply(message.json(), type=message.type))
        for sent in keywords, literal, names.Typed(a_1=names.A_1(x=1), a1=names.A1(y=2)), names.Exception(args=["a"]):
            assert node.request("t", sent).as_(type(sent)) == sent
            assert list(typing.get_type_hints(type(sent))) == [field.name for field in dataclasses.fields(sent)]
        assert node.request("t", keywords).json()["from"] == "ann"

    with raises(TypeError, "mro"):
        names.Literal(self=1)
    assert names.__doc__.startswith('Names and texts that mean something in Python, such as """ and \\N.\n\nThis')


@case
def a_wrong_message_is_refused_with_its_reason():
    generate()
    bank, kinds = load("bank_troupe", "kinds_troupe")
    with troupe.Node() as node, node.subscribe("t", last=True) as messages:
        with raises(troupe.Invalid, "first test message.is_cleared"):
            messages.receive(PATIENCE).as_(bank.Money)

        for wrong, text in ((bank.Money(cents="1"), "bank.money.cents must be an int"),
                            (kinds.Optionals(color="pink"), "has no value 'pink'"),
                            (kinds.Lists(texts=["much too long"]), "texts[0]"),
                            (kinds.Optionals(point=bank.Money(cents=1)), "kinds.point has no field 'cents'")):
            with raises(troupe.Invalid, text):
                node.publish("t", wrong)
        with raises(troupe.Invalid, "the body is a bank.money"):
            node.publish("t", bank.Money(cents=1), type="kinds.point")
        with raises(AttributeError, "cent"):
            bank.Money(cents=1).cent = 2

        node.publish("t", bank.Money(cents=1))
        message = messages.receive(PATIENCE)
        with raises(troupe.Invalid, "wanted bank.no_funds, but got bank.money"):
            message.as_(bank.NoFunds)
        for cls in dict, troupe.Typed, bank.Money(cents=1):
            with raises(TypeError, "troupec py"):
                message.as_(cls)

        class Cash(bank.Money):
            pass

        assert type(message.as_(Cash)) is Cash


@case
def a_job_with_a_misspelt_field_fails_and_names_it():
    shop, = load(write_shop("old", OLD + "message batch { 1 orders: [order]; }"))
    with join() as node:
        node.consume("jobs", "w", lambda entry: entry.as_(shop.Batch).orders[0].percent, tries=1, results=True)
        right = {"orders": [{"id": 7, "percent": 10}]}
        for body in right, json.dumps(right).encode(), json.dumps(right) + " " * 100_000:
            assert node.result("jobs", "w", node.append("jobs", body), timeout=PATIENCE).json() == 10

        for body, text in (({"orders": [{"id": 7, "percnet": 10}]}, "percnet"), ({"oders": []}, "oders"),
                           ({"orders": [{"id": 7, "side": "sel"}]}, "sel"), ({"orders": [{}]}, "id"),
                           ("tea", "shop.batch")):
            with raises(troupe.Failed, text):
                node.result("jobs", "w", node.append("jobs", body), timeout=PATIENCE)


@case
def two_versions_of_a_contract_read_each_other():
    """The late import finds a node that has adopted the other version."""
    old, new = write_shop("old", OLD), write_shop("new", NEW)
    peer = script(f"""
        from {old} import Order
        def answer(message):
            order = message.as_(Order)
            message.reply(order if order.side == "buy" else order.side)
        with troupe.Node(seeds=SEED) as node:
            node.subscribe("echo", answer)
            node.subscribe("get", lambda _: Order(id=1))
            print()
            node.run()""", waits=True)
    with join() as node:
        first = eventually(lambda: node.request("get"))
        shop, = load(new)
        assert first.as_(shop.Order) == shop.Order(number=1, note="none")
        assert node.request("echo", shop.Order(number=2, note="a")).as_(shop.Order) == shop.Order(number=2)
        assert node.request("echo", shop.Order(number=3, side="sell")).text == "?0"

        broken, = load(write_shop("broken", "message order { 1 id: text; }"))
        with raises(troupe.Invalid, "incompatible version of shop.order"):
            node.publish("echo", broken.Order(id=""))
        with raises(troupe.Invalid, "shop.order"):
            first.as_(broken.Order)
    peer.terminate()
    assert peer.wait() == 0


@case
def modules_of_a_package_import_each_other_and_notice_a_stale_one():
    Path("app").mkdir()
    Path("app/__init__.py").touch()
    generate("app")
    bank, kinds = load("app.bank_troupe", "app.kinds_troupe")
    assert typing.get_type_hints(bank.All)["tree"] == kinds.Tree | None

    generate()
    Path("kinds.troupe").write_text(KINDS.read_text().replace("2 y: i32 = -7;", "2 y: i32 = -7; 3 z: i32?;"))
    subprocess.run(["troupec", "py", "kinds.troupe"], check=True)
    with raises(ImportError, "another version of kinds."):
        load("bank_troupe")


@case
def mypy_finds_a_wrong_field():
    need_module("mypy")
    generate()
    code = """import troupe, troupe.aio
from bank_troupe import All, Money
from kinds_troupe import Lists, Maps, Optionals, Point
from typing_troupe import Keywords, Literal
def work(entry: troupe.Entry) -> Money:
    print(entry.as_(Point).z)  # wrong
    return Money(cents=entry.as_(Point).x)
async def main(node: troupe.aio.Node, blocking: troupe.Node) -> None:
    blocking.publish("t", Point(x=1))
    blocking.publish("t", Point(x=1, why=2))  # wrong
    blocking.publish("t", Point(y=1))  # wrong
    blocking.publish("t", Point(x="1"))  # wrong
    blocking.publish("t", Optionals(color="red", point=None))
    blocking.publish("t", Optionals(color="pink"))  # wrong
    blocking.publish("t", Lists(points=[Money(cents=1)]))  # wrong
    blocking.publish("t", Maps(by_color={"red": "green"}))
    blocking.publish("t", Maps(by_number={"1": "a"}))  # wrong
    blocking.publish("t", Keywords(from_="ann"))
    blocking.publish("t", Literal(self=1, mro=1, list=["a"], bytes=b""))
    blocking.publish("t", Literal(self=1, mro=1, bytes=""))  # wrong
    print(blocking.request("t").as_(All).tree.name)  # wrong
    print(blocking.request("t").as_(int))  # wrong
    print((await node.request("t")).as_(Money).cents + 1)
    async for message in await node.subscribe("t"):
        print(message.as_(Money).cent)  # wrong
"""
    Path("typed.py").write_text(code)
    command = [sys.executable, "-m", "mypy", "--strict", "typed.py"]
    output = subprocess.run(command, capture_output=True, text=True).stdout
    found = {":".join(line.split(":")[:2]) for line in output.splitlines() if ": error:" in line}
    assert found == {f"typed.py:{n}" for n, line in enumerate(code.splitlines(), 1) if line.endswith("# wrong")}, output


if __name__ == "__main__":
    main()
