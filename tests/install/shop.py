#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""examples/shop, with the copy of Troupe that examples.installed has installed. The page's screenshot is left in the
build folder, as shop.png."""

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

SOURCE = Path(os.environ["TROUPE_SOURCE_DIR"])
sys.path.insert(0, str(SOURCE / "tests" / "support"))
from browser import chromium  # noqa: E402
from collector import Collector  # noqa: E402
from fleet import free_ports, run, wait  # noqa: E402
from skips import Skip, need  # noqa: E402

BUILD = Path(os.environ["TROUPE_BUILD_DIR"]).resolve()
EXAMPLE = SOURCE / "examples" / "shop"
BIN = BUILD / "installed" / "bin"
PROGRAMS = {"1.0": BUILD / "installed-examples" / "shop" / "shop", "2.0": BUILD / "shop-2" / "build" / "shop"}
ENVIRONMENT = os.environ | {"PATH": f"{BIN}:{os.environ['PATH']}", "NODE_PATH": "/usr/share/nodejs"}


def output(*command, **options):
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True, **options).stdout


class Stage(contextlib.ExitStack):
    """Processes whose output goes to files of a temporary folder."""

    def __init__(self):
        super().__init__()
        need("node")
        if not (EXAMPLE / "node_modules" / "installed.json").exists():
            raise Skip("npm's JetStream client is not installed")
        # The user `postgres` may be unable to reach TMPDIR.
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="troupe-shop-", dir="/tmp")))
        self.folder.chmod(0o711)
        self.push(self.show_logs)

    def show_logs(self, error, *_):
        for path in sorted(self.folder.glob("*.log")) if error else []:
            lines = [line for line in path.read_text().splitlines() if not re.search(r'charged|shipped|"order"', line)]
            print(f"==== {path.name}", *lines[-60:], sep="\n")

    def start(self, name, *command, **environment):
        with open(self.folder / f"{name}.log", "a") as log:
            process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=log, stderr=log,
                                       env=ENVIRONMENT | environment)
        self.enter_context(process)
        self.callback(process.terminate)
        return process

    def log(self, pattern):
        return "".join(path.read_text() for path in self.folder.glob(f"{pattern}.log"))

    def tool(self, node, *words):
        return output(BIN / "troupe", *words, "--socket", self.folder / f"{node}.sock", "--timeout", "30000")


def replace(path, old, new):
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))


def write_version_2():
    """As examples/shop/README.md describes it."""
    folder = BUILD / "shop-2"
    shutil.copytree(EXAMPLE, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("build"))
    replace(folder / "shop.troupe", "revision 1", "revision 2")
    replace(folder / "shop.troupe", "2 count: u16 = 1;", "2 count: u16 = 1; 3 note: text(64)?;")
    replace(folder / "CMakeLists.txt", "VERSION 1.0", "VERSION 2.0")
    output(BIN / "troupec", "check", EXAMPLE / "shop.troupe", folder / "shop.troupe")
    return folder


def the_program_describes_and_checks_its_settings():
    program = PROGRAMS["1.0"]
    assert output(program, "--version").startswith("shop 1.0 (Troupe ")
    assert "TROUPE_SHOP_ABANDON_MS; default 1800000" in output(program, "--help")
    output(program, "--check", "--shop.abandon_ms=10s")
    wrong = subprocess.run([program, "--check", "--shop.abandon_ms=soon"], stderr=subprocess.PIPE, text=True)
    assert wrong.returncode == 2 and "shop.abandon_ms" in wrong.stderr, wrong


def tsc_accepts_the_page_and_finds_each_mistake() -> None:
    """One run checks the page, and a copy of it for each mistake."""
    mistakes = {"sent_field": ("{ sku }))", "{ sku, amount: 2 }))"), "field_type": ('$("#card").value', "7"),
                "received_field": ("order.is_shipped", "order.shipped"), "method": ("carts:show", "carts:list"),
                "hidden_method": ('books:show"', 'books:record", { seq: 1, cents: 1 }'),
                "topic": ("`carts.", "`cart."), "topic_type": ('"totals", showTotals', '"totals", showCart'),
                "error": ("shop.declined", "shop.denied")}
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch, "shop")
        shutil.copytree(EXAMPLE, folder, ignore=shutil.ignore_patterns("build", "node_modules"))
        for name, (old, new) in mistakes.items():
            replace(shutil.copy(folder / "page" / "shop.js", folder / "page" / f"{name}.js"), old, new)
        output("cmake", "-S", folder, "-B", folder / "build", f"-DCMAKE_PREFIX_PATH={BIN.parent}")
        output("cmake", "--build", folder / "build", "--target", "page_types")
        report = subprocess.run([need("tsc"), "-p", "build/page_types"], cwd=folder, stdout=subprocess.PIPE,
                                text=True).stdout
        assert set(re.findall(r"^(\S[^(:]*)", report, re.M)) == {f"page/{name}.js" for name in mistakes}, report


def buy_in(browser):
    browser.expect("#totals", "All customers: 0 orders, €0.00")
    browser.click("#products button")
    browser.expect("#pay", "Pay €8.50")
    browser.click("option[value=bad]")
    browser.click("#pay")
    browser.expect("#problem", "The bank has declined this card.")
    browser.click("option[value=slow]")
    browser.click("#pay")
    browser.expect("#orders span", "Order 1", "shipped", "€8.50")
    browser.expect("#totals", "All customers: 1 order, €8.50")
    for product in 2, 3, 5:
        browser.click(f"#products li:nth-child({product}) button")
    browser.click("option[value=good]")
    browser.expect("#lines span:first-child", "1 × Assam", "1 × Earl Grey", "1 × Oolong")


def one_command_runs_a_shop_that_a_browser_buys_from():
    web, nats = free_ports(2)
    with Stage() as stage:
        folder = write_version_2()  # So the next case need not compile it.
        for path in folder.glob("build/shop.db*"):
            path.unlink()
        shop = stage.start("shop", folder / "run.sh", f"--shop.web=127.0.0.1:{web}",
                           f"--admin.socket={stage.folder}/0.sock", TROUPE_NATS_ADDRESS=f"127.0.0.1:{nats}")
        wait(240, "the shop opens", lambda: "shop.open" in stage.log("shop") or shop.poll() is not None)
        with chromium() as browser:
            browser.resize(1200, 600)
            browser.visit(f"http://127.0.0.1:{web}/?user=ann")
            buy_in(browser)
            browser.screenshot(BUILD / "shop.png")
            assert browser.errors() == []
        assert re.search(r"call.slow service=shop.carts method=checkout key=ann principal=ann duration_ms=\d{4}",
                         stage.log("shop"))
        assert '{"customer":"ann","number":1,' in stage.tool(0, "durable", "orders", "read")
        assert '"sku":"oolong"' in stage.tool(0, "entities", "shop.carts", "ann", "--show")


class Cluster:
    def __init__(self, stage, *flags):
        script = SOURCE / "examples" / "orders" / "postgres.sh"
        if not any(Path("/usr/lib/postgresql").glob("*/bin/initdb")):
            raise Skip("postgresql is not installed")
        self.url = output(script, "start", stage.folder / "db").strip()
        stage.callback(output, script, "stop", stage.folder / "db")
        self.stage, self.flags = stage, flags
        self.links, self.webs, self.nats = ([str(port) for port in free_ports(3)] for _ in range(3))
        self.nodes = [self.start(index, "1.0") for index in range(3)]

    def start(self, index, version):
        name = f"node{index}"
        before = self.stage.log(name).count("shop.open")
        node = self.stage.start(
            name, PROGRAMS[version], f"--node.bind=127.0.0.1:{self.links[index]}", "--cluster.split_brain=lease",
            "--cluster.seeds=" + ",".join(f"127.0.0.1:{port}" for port in self.links),
            f"--shop.web=127.0.0.1:{self.webs[index]}", f"--nats.address=127.0.0.1:{self.nats[index]}",
            f"--admin.socket={self.stage.folder}/{index}.sock", f"--node.name={name}", *self.flags,
            TROUPE_STORE_URL=self.url)
        wait(60, f"{name} opens", lambda: self.stage.log(name).count("shop.open") > before)
        self.stage.tool(index, "ping", "--up")
        return node

    def orders(self):
        events = [json.loads(line) for line in self.stage.log("customers").split("\n")[:-1]]
        failures = [event["failure"] for event in events if "failure" in event]
        assert not failures, failures
        return events

    def await_orders(self):
        before = len(self.orders())
        wait(60, "customers buy", lambda: len(self.orders()) >= before + 100)

    def deploy(self, version):
        for index, node in enumerate(self.nodes):
            node.terminate()
            assert node.wait(60) == 0
            self.nodes[index] = self.start(index, version)
            self.await_orders()
        assert [member["program"] for member in json.loads(self.stage.tool(0, "members", "--json"))] == [version] * 3

    def books(self):
        totals = json.loads(self.stage.tool(0, "call", "shop.books.show"))
        return totals["orders"], totals["cents"]


def a_deploy_and_its_roll_back_fail_no_request():
    with Stage() as stage:
        if not PROGRAMS["2.0"].exists():
            output(write_version_2() / "run.sh", "--version", env=ENVIRONMENT)
        cluster = Cluster(stage)
        stage.start("warehouse", "node", EXAMPLE / "warehouse.js", *(f"127.0.0.1:{port}" for port in cluster.nats))
        customers = stage.start("customers", "node", SOURCE / "tests" / "install" / "customers.mjs",
                                ",".join(cluster.webs), ",".join(cluster.nats))
        cluster.await_orders()
        cluster.deploy("2.0")
        for note in b"a gift\n", b"\n":  # Version 1 refuses a request with a note.
            os.write(customers.stdin.fileno(), note)
            cluster.await_orders()
        assert any("note" in order for order in cluster.orders())
        cluster.deploy("1.0")
        customers.communicate(timeout=60)
        orders = {order["order"]: order["cents"] for order in cluster.orders()}
        charges = re.findall(r"(user\S+) pays (\d+)", stage.log("node?"))
        assert sorted(orders.items()) == sorted((bill, int(cents)) for bill, cents in charges)
        wait(90, "the books have each order once", lambda: cluster.books() == (len(orders), sum(orders.values())))
        wait(90, "all orders are shipped",
             lambda: set(re.findall(r"shipped (\S+)", stage.log("warehouse"))) == set(orders))
        print(f"        {len(orders)} orders")


CHECKOUT = ["client shop.carts/checkout",
            " server shop.carts/checkout",
            "  consumer orders/books",
            "   client shop.books/record",
            "    server shop.books/record",
            "  client shop.carts/ship",  # The worker in Node.js has passed the entry's header on.
            "   server shop.carts/ship",
            "  client shop.payments/charge",
            "   server shop.payments/charge"]
ADD = ["client shop.carts/add", " server shop.carts/add", "  client shop.catalog/quote", "   server shop.catalog/quote"]
BROWSER_SPAN = "b7ad6b7169203331"


def traced_request(port, method, data, digit):
    """The command that makes a request in the trace whose id repeats that digit."""
    return ("node", SOURCE / "tests" / "install" / "traced.mjs", str(port), "ann", method, json.dumps(data),
            f"00-{digit * 32}-{BROWSER_SPAN}-01")


def await_spans(collector, digit, tree):
    collector.await_tree(tree, digit * 32, BROWSER_SPAN)
    return [span | {"depth": depth} for depth, span in collector.walk(digit * 32, BROWSER_SPAN)]


def a_checkout_is_one_trace_also_if_its_cart_moves():
    """The spans of the first checkout are left in the build folder, as checkout.json, for draw_trace.py."""
    with Collector() as collector, Stage() as stage:
        cluster = Cluster(stage, f"--trace.endpoint={collector.url}")
        stage.start("warehouse", "node", EXAMPLE / "warehouse.js", *(f"127.0.0.1:{port}" for port in cluster.nats))
        output(*traced_request(cluster.webs[0], "add", {"sku": "mint"}, "1"), env=ENVIRONMENT)
        output(*traced_request(cluster.webs[1], "checkout", {"number": "good"}, "2"), env=ENVIRONMENT)
        (BUILD / "checkout.json").write_text(json.dumps(await_spans(collector, "2", CHECKOUT)))
        assert re.search(f"shop.charged .* trace_id={'2' * 32}", stage.log("node?"))  # It follows a sleep.

        # The cart's node stops while the cart awaits the bank. So the worker's call has to follow the cart.
        output(*traced_request(cluster.webs[0], "add", {"sku": "mint"}, "3"), env=ENVIRONMENT)
        owner = int(await_spans(collector, "3", ADD)[1]["service.instance.id"].removeprefix("node"))
        slow = traced_request(cluster.webs[owner - 1], "checkout", {"number": "slow"}, "4")
        checkout = stage.start("checkout", *slow)
        wait(60, "the cart waits", lambda: "(charge)" in stage.tool(owner, "tree", "--json")
             or checkout.poll() is not None)
        cluster.nodes[owner].terminate()
        assert checkout.wait(60) == 0
        await_spans(collector, "4", CHECKOUT)


def a_durable_timer_keeps_its_trace_across_a_restart():
    def start(name):
        shop = stage.start(name, PROGRAMS["1.0"], f"--shop.web=127.0.0.1:{web}", f"--store.url={stage.folder}/shop.db",
                           f"--admin.socket={stage.folder}/0.sock", f"--trace.endpoint={collector.url}",
                           "--shop.abandon_ms=2s")
        wait(60, "the shop opens", lambda: "shop.open" in stage.log(name))
        return shop

    web, = free_ports(1)
    with Collector() as collector, Stage() as stage:
        shop = start("first")
        output(*traced_request(web, "add", {"sku": "mint"}, "1"), env=ENVIRONMENT)
        shop.terminate()
        assert shop.wait(60) == 0
        start("second")
        await_spans(collector, "1", [*ADD[:2], "  timer shop.carts/shop.abandon", *ADD[2:]])
        wait(60, "no row is left", lambda: "timer" not in stage.tool(0, "entities", "shop.carts", "ann", "--show"))


if __name__ == "__main__":
    sys.exit(run([
        the_program_describes_and_checks_its_settings,
        tsc_accepts_the_page_and_finds_each_mistake,
        one_command_runs_a_shop_that_a_browser_buys_from,
        a_deploy_and_its_roll_back_fail_no_request,
        a_checkout_is_one_trace_also_if_its_cart_moves,
        a_durable_timer_keeps_its_trace_across_a_restart,
    ]))
