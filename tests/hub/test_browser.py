#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""In Chromium, which is started once: WebSocket as a browser speaks it, the JavaScript client, and the pages of the
examples. Their screenshots are left in the build folder, as webchat*.png and dashboard.png."""

import contextlib
import functools
import http.server
import os
import re
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from browser import chromium  # noqa: E402
from fleet import FULL, TOOL, free_ports, run, wait  # noqa: E402
from forwarder import Forwarder  # noqa: E402
from gate import PATIENCE  # noqa: E402
from hubgate import Client, Hubgate  # noqa: E402
from rawsocket import check  # noqa: E402
from skips import Skip, need  # noqa: E402

BUILD = os.environ["TROUPE_BUILD_DIR"]
BENCH = os.environ["TROUPE_BENCH"]
WEBCHAT = os.environ["TROUPE_WEBCHAT"]
DASHBOARD = os.environ["TROUPE_DASHBOARD"]
SHARED = contextlib.ExitStack()  # What is started by the first case that needs it.

# Sends a text and a binary message of each size, and then `order`; without one it closes when all are back.
TALK = """(url, { sizes = [], protocols = [], order, close = [] }) => new Promise((resolve) => {
    let seed = 1;
    const letter = () => 97 + (seed = (seed * 48271) % 0x7fffffff) % 26;
    const decode = (bytes) => new TextDecoder().decode(bytes);
    const messages = sizes.map((size) => new Uint8Array(size).map(letter))
        .flatMap((bytes) => [decode(bytes).replace(/^.{6}/, "é🎭"), bytes.map((byte) => byte + 128)]);
    const isSame = (sent, got) => typeof sent === "string" ? sent === got
        : got.byteLength === sent.length && new Uint8Array(got).every((byte, n) => byte === sent[n]);
    const socket = Object.assign(new WebSocket(url, protocols), { binaryType: "arraybuffer" });
    const echoes = [];
    const finish = () => echoes.length === messages.length && (order ? socket.send(order) : socket.close(...close));
    socket.onopen = () => { messages.forEach((message) => socket.send(message)); finish(); };
    socket.onmessage = ({ data }) => { echoes.push(isSame(messages[echoes.length], data)); finish(); };
    socket.onclose = ({ code, reason, wasClean }) =>
        resolve({ echoes, code, reason, wasClean, protocol: socket.protocol, extensions: socket.extensions });
})"""
SIZES = [0, 1, 125, 126, 127, 65535, 65536, 300000]  # Chromium sends the last in fragments.


class Files(http.server.SimpleHTTPRequestHandler):
    def __init__(self, *arguments):
        super().__init__(*arguments, directory=os.path.join(os.environ["TROUPE_SOURCE_DIR"], "clients", "js"))

    def log_message(self, *_):
        pass


@functools.cache
def browser():
    return SHARED.enter_context(chromium())


@functools.cache
def origin():
    """Of a server of the client's files, whose page the browser is at from now on."""
    server = SHARED.enter_context(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Files))
    threading.Thread(target=server.serve_forever, args=(0.05,)).start()
    SHARED.callback(server.shutdown)
    url = f"http://127.0.0.1:{server.server_port}"
    browser().visit(url)
    return url


def talk(url, plan, **expected):
    result = browser().call(TALK, url, plan)
    check({key: result[key] for key in expected}, expected, plan)
    return result


# ---- WebSocket -------------------------------------------------------------------------------------------


def messages_of_each_length_come_back_with_and_without_deflate():
    for deflate in (0, 1):
        with Hubgate(origins=origin(), deflate=deflate) as gate:
            result = talk(gate.echo_url, {"sizes": SIZES, "protocols": ["other", "echo.v1"]},
                          echoes=[True] * 2 * len(SIZES), protocol="echo.v1", wasClean=True)
            check("permessage-deflate" in result["extensions"], bool(deflate), result["extensions"])


def either_side_closes_cleanly_with_its_code():
    with Hubgate(origins=origin(), message_size_max=1000) as gate:
        for code in (1000, 4321):
            talk(gate.echo_url, {"close": [code, "adieu"]}, code=code, wasClean=True)
            talk(gate.echo_url, {"order": f"!close {code} tschüs"}, code=code, reason="tschüs", wasClean=True)
        talk(gate.echo_url, {"order": "!fail"}, code=1011, wasClean=True)
        talk(gate.echo_url, {"sizes": [1001]}, code=1009, echoes=[])
        talk(gate.url, {"sizes": [1]}, code=1003)


def a_page_of_another_origin_is_refused():
    """That a node's own page is not, the examples show."""
    for options in ({}, {"origins": origin()[:-1]}):
        with Hubgate(**options) as gate:
            talk(gate.url, {}, code=1006)
            errors = browser().errors()
            assert any("response code: 403" in error for error in errors), errors


def the_client_works_as_it_does_in_node():
    with Hubgate(origins=origin(), deflate=1) as gate:
        names = browser().call("async () => Object.keys((await import('/test/live.js')).cases)")
        assert names
        for name in names:
            print(f"    {name}", flush=True)
            browser().call("async (name, url) => (await import('/test/live.js')).play(name, { url })", name, gate.url)
        gate.settled()


# Pings and the back-off take an hour, so only the browser's events can make this client act.
WATCH = """async (url) => {
    const { HubClient } = await import("/src/index.js");
    window.hub = new HubClient({ url, pingMs: 36e5, backoffMs: 36e5, backoffMaxMs: 36e5 });
    window.times = {};
    let losses = 0;
    const show = () => { document.body.textContent = `${hub.state} ${losses}`; };
    hub.on("state", (state) => { times[state] = performance.now(); show(); });
    hub.on("lost", () => { losses++; show(); });
    window.ononline = () => { times.online = performance.now(); };
    Math.random = () => 0.5;
    await hub.connect();
}"""


def the_client_follows_the_network_events_of_the_browser() -> None:
    with Hubgate(origins=origin()) as gate, Forwarder(gate.address[1]) as network, contextlib.ExitStack() as stack:
        page = browser()
        page.set_offline(False)
        page.call(WATCH, f"ws://{network.address}/")
        stack.callback(page.visit, origin())
        stack.callback(page.set_offline, False)
        network.forget()
        network.is_refusing = True
        page.set_offline(True)
        page.expect("body", "reconnecting 2")  # The connection, and the attempt that follows at once.
        network.is_refusing = False
        page.set_offline(False)
        page.expect("body", "connected 2")
        check(page.call("() => hub.request('test:echo', 7)"), 7)
        elapsed_ms = page.call("() => times.connected - times.online")
        print(f"    back after {elapsed_ms:.0f} ms")
        assert elapsed_ms < 2000


# ---- the examples ----------------------------------------------------------------------------------------


@contextlib.contextmanager
def example(program, *flags):
    """It must get ready, and stop in order, unless the test has ended it and waited for it."""
    with tempfile.TemporaryDirectory() as folder, \
            subprocess.Popen([program, *flags, f"--admin.socket={folder}/admin", "--log.level=warn"],
                             stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            subprocess.run([TOOL, "ready", "--wait", "30s", "--socket", f"{folder}/admin"], check=True)
            yield process
            if process.returncode is None:
                process.terminate()
                check(process.wait(2 * PATIENCE), 0, "its exit code")
        finally:
            process.kill()


def webchat(port: int, node_port: int, *flags: str):
    return example(WEBCHAT, f"--webchat.listen=127.0.0.1:{port}", f"--node.bind=127.0.0.1:{node_port}", *flags)


@contextlib.contextmanager
def chat_servers():
    """Gives the ports of two servers' pages, and a function that starts each, as the head of webchat.c says."""
    first, second, seed, other = free_ports(4)
    with tempfile.TemporaryDirectory() as folder:
        yield (first, second, lambda: webchat(first, seed, f"--store.url={folder}/chat.db"),
               lambda: webchat(second, other, f"--cluster.seeds=127.0.0.1:{seed}"))


def visit(port, height):
    browser().visit("about:blank")  # The last page would go on complaining that its node is gone.
    browser().resize(900, height)
    browser().visit(f"http://127.0.0.1:{port}/")


def guest(port, name):
    client = Client(("127.0.0.1", port)).open(f"/hub?token={name}")
    client.call("@join", {"group": "lobby"})
    client.call("chat:follow", {"room": "lobby"})
    return client


def say(client, text):
    client.call("chat:say", {"room": "lobby", "text": text})
    hear(client, text)


def hear(client, text):
    while (client.event().get("data") or {}).get("text") != text:
        pass


def the_chat_has_rooms_presence_and_history_across_two_nodes():
    lines = ["Rehearsal is at seven. Who has the key?", "I do.", "Good. I am on the other node, by the way.",
             "Ada has gone offline. Will she get this?", "She will, and <b>this</b> stays text.", "Got both."]
    page = browser()
    with chat_servers() as (there, here, first, second), first(), second(), guest(there, "Ben") as ben:
        say(ben, lines[0])
        visit(here, 520)
        page.enter("#name", "Ada")
        page.expect("#members li", "Ada", "Ben")
        page.enter("#text", lines[1])
        hear(ben, lines[1])
        say(ben, lines[2])
        page.expect("#log p", *lines[:3])
        page.click("#plug")
        with guest(there, "Chloe") as chloe:
            say(chloe, lines[3])
            say(ben, lines[4])
            page.expect("#log p", *lines[:3])
            page.click("#plug")
            page.expect("#members li", "Ada", "Ben", "Chloe")
            page.enter("#text", lines[5])
            page.expect("#log p", *lines)
            page.expect("#log small", "", "", "", "while you were away", "while you were away", "")
            page.screenshot(f"{BUILD}/webchat.png")
        page.expect("#members li", "Ada", "Ben")
        page.click("[value=stage]")
        page.expect("#members li", "Ada")
        page.expect("#log li")
        check(page.errors(), [], "the console")


def expect_log(page, *lines):
    """Each line is a message's text, and a pattern for the remark beside it. Unconfirmed messages come last."""
    def is_shown():
        shown[:] = page.call("""() => [...document.querySelectorAll(".lines li:has(p)")]
            .map((line) => [line.querySelector("p").textContent, line.querySelector("small").textContent])""")
        return len(shown) == len(lines) and all(
            text == got and re.fullmatch(pattern, remark) for (got, remark), (text, pattern) in zip(shown, lines))

    shown = []
    try:
        wait(60, f"the chat shows {lines}", is_shown)
    except AssertionError as error:
        raise AssertionError(f"{error}, but {shown}") from None


def messages_arrive_once_and_in_order_although_their_server_restarts() -> None:
    """The first server has no seeds, so after its restart it is a cluster of its own for a moment."""
    page = browser()
    lines = [(f"Line {number}.", "") for number in range(4)]
    with chat_servers() as (here, there, first, second), first() as server, second(), guest(there, "Ben") as ben:
        visit(here, 520)
        page.call("() => { Math.random = () => 0.01; }")  # The page reconnects at once.
        page.enter("#name", "Ada")
        say(ben, "Hello.")
        expect_log(page, ("Hello.", ".*"))
        server.terminate()
        server.wait()
        for text, _ in lines:
            page.enter("#text", text)
        with first():
            expect_log(page, ("Hello.", ".*"), *lines)
            for text, _ in lines:
                hear(ben, text)
            for _ in range(2):
                ben.call("chat:say", {"room": "lobby", "text": "Twice.", "id": "7"})
            say(ben, "Last.")
            expect_log(page, ("Hello.", ".*"), *lines, ("Twice.", ".*"), ("Last.", ".*"))


def the_history_outlasts_a_crash_and_what_was_read_is_not_marked() -> None:
    page = browser()
    with chat_servers() as (port, _, first, _):
        with first() as server, guest(port, "Ben") as ben:
            say(ben, "Read.")
            visit(port, 520)
            page.enter("#name", "Ada")
            expect_log(page, ("Read.", ""))
            wait(30, "the page has caught up", lambda: page.call("() => waiting.hidden"))
            page.visit("about:blank")
            say(ben, "Missed.")
            server.kill()
            server.wait()
        with first():
            visit(port, 520)
            expect_log(page, ("Read.", ""), ("Missed.", "while you were away"))
            wait(30, "the page has caught up", lambda: page.call("() => waiting.hidden"))
            visit(port, 520)
            expect_log(page, ("Read.", ""), ("Missed.", ""))


def the_sender_sees_that_messages_have_failed_and_sends_them_again() -> None:
    page = browser()
    old = [(f"Line {number}.", "") for number in range(20)]
    with chat_servers() as (there, here, first, second), first() as server, second():
        with guest(there, "Ben") as ben:
            for text, _ in old:
                say(ben, text)
        visit(here, 520)
        page.enter("#name", "Ada")
        expect_log(page, *old)
        server.terminate()
        server.wait()

        page.call("() => { log.scrollTop = 0; }")
        page.enter("#text", "One.")
        page.enter("#text", "Two.")
        expect_log(page, *old, ("One.", "may not have arrived: the store does not answer"), ("Two.", "was not sent: .*"))
        page.resize(375, 700)
        assert page.call("""() => [...document.querySelectorAll(".failed small, #again")].every((each) => {
            const { x, y } = each.getClientRects()[0];
            return document.elementFromPoint(x + 5, y + 5) === each;
        })"""), "the failures are in sight"
        page.screenshot(f"{BUILD}/webchat-phone.png")

        with first():
            page.click("#again")
            expect_log(page, *old, ("One.", ""), ("Two.", ""))


def a_chat_without_a_store_says_so() -> None:
    with chat_servers() as (port, _, _, _), webchat(port, 0):
        visit(port, 520)
        browser().enter("#name", "Ada")
        wait(30, "the page says so", lambda: browser().call("() => waiting.checkVisibility({ visibilityProperty: true })"))


def the_chat_outlasts_a_reload_and_a_reconnect_and_posts_no_blanks():
    page = browser()
    with chat_servers() as (port, _, first, _), first(), Forwarder(port) as network:
        visit(network.port, 520)
        page.enter("#name", "Ada")
        page.click("[value=stage]")
        page.expect("#members li", "Ada")
        page.enter("#text", "   ")
        page.enter("#text", "Before.")
        expect_log(page, ("Before.", ""))
        page.visit(f"http://127.0.0.1:{network.port}/")
        page.expect("#members li, #room, dialog[open]", "Ada", "stage")
        expect_log(page, ("Before.", ""))
        network.is_refusing = True
        network.cut()
        wait(30, "the page has noticed", lambda: page.texts("#state") != ["connected"])
        page.enter("#text", "Meanwhile.")
        expect_log(page, ("Before.", ""), ("Meanwhile.", "sending"))
        network.is_refusing = False
        expect_log(page, ("Before.", ""), ("Meanwhile.", ""))
        page.call("""() => ["lobby", "stage", "lobby", "stage"].forEach(
            (room) => document.querySelector(`[value=${room}]`).click())""")
        page.enter("#text", "Back.")
        expect_log(page, ("Before.", ""), ("Meanwhile.", ""), ("Back.", ""))


def the_dashboard_draws_the_benchmark_as_it_runs_and_for_who_comes_late():
    if not os.path.exists(BENCH):
        raise Skip("troupe-bench is not built")
    clients = [1, 5, 10, 20, 30] if FULL else [10, 30]
    rows = 2 * len(clients)  # One way, and ping-pong.
    words = "pubsub --case clients --shape node --by handle --placement default --runs 1 --messages 500".split()
    page = browser()
    port, = free_ports(1)
    with example(DASHBOARD, f"--dashboard.listen=127.0.0.1:{port}") as dashboard:
        visit(port, 600)
        page.expect("#state", "live")
        subprocess.run([BENCH, *words, "--clients", ",".join(map(str, clients))], stdout=dashboard.stdin, check=True,
                       timeout=4 * PATIENCE)
        page.expect("#state, #rows, #lost, #legend li", "live", str(rows), "0", "oneway, node", "pingpong, node")
        dots = page.texts("circle")
        assert len(dots) == 4 * rows and not any(dot.endswith((" 0", "NaN")) for dot in dots), dots
        page.screenshot(f"{BUILD}/dashboard.png")
        check(page.errors(), [], "the console")
        dashboard.stdin.close()
        page.visit(f"http://127.0.0.1:{port}/")
        page.expect("#state, circle", "finished", *dots)
    with example(DASHBOARD, f"--dashboard.listen=127.0.0.1:{port}") as dashboard:  # The page finds the next run by itself.
        dashboard.stdin.close()
        page.expect("#state, circle", "finished")


def build_the_chat_of_the_guide(folder, port):
    """The guide's files as they are printed. In their folder, find_package leads to this build."""
    source = Path(os.environ["TROUPE_SOURCE_DIR"])
    guide = (source / "docs/guide/hub.md").read_text().split("## A chat")[1].split("\n## ")[0]
    (folder / "page").mkdir()
    for language, name in {"c": "chat.c", "html": "page/index.html", "cmake": "CMakeLists.txt"}.items():
        text = "".join(re.findall(rf"^```{language}\n(.*?)^```", guide, re.M | re.S))
        (folder / name).write_text(text.replace(":8080", f":{port}"))
    (folder / "troupeConfig.cmake").write_text(f"""
        set(troupe_JS_DIR "{source}/clients/js")
        include("{source}/cmake/TroupePage.cmake")
        add_library(troupe::troupe SHARED IMPORTED)
        set_target_properties(troupe::troupe PROPERTIES IMPORTED_LOCATION "{BUILD}/libtroupe.so"
                              INTERFACE_INCLUDE_DIRECTORIES "{source}/include")""")
    sanitizer = os.environ.get("TROUPE_TEST_SANITIZER")
    flags = f"-fsanitize={sanitizer}" if sanitizer else ""
    for words in ["-B", "build", f"-Dtroupe_DIR={folder}", f"-DCMAKE_C_FLAGS={flags}"], ["--build", "build"]:
        subprocess.run([need("cmake"), *words], cwd=folder, stdout=subprocess.DEVNULL, check=True)
    return folder / "build/chat"


def the_chat_of_the_guide_serves_its_page():
    if not os.path.exists(f"{BUILD}/libtroupe.so"):
        raise Skip("this build has no shared library")
    port, = free_ports(1)
    with tempfile.TemporaryDirectory() as folder:
        program = build_the_chat_of_the_guide(Path(folder), port)
        with subprocess.Popen([program, f"--admin.socket={folder}/admin", "--log.level=warn"]) as process:
            try:
                subprocess.run([TOOL, "ready", "--wait", "30s", "--socket", f"{folder}/admin"], check=True)
                visit(port, 200)
                browser().expect("#log li", "Good evening.")
                browser().visit("about:blank")
            finally:
                process.kill()


CASES = [
    messages_of_each_length_come_back_with_and_without_deflate,
    either_side_closes_cleanly_with_its_code,
    a_page_of_another_origin_is_refused,
    the_client_works_as_it_does_in_node,
    the_client_follows_the_network_events_of_the_browser,
    the_chat_has_rooms_presence_and_history_across_two_nodes,
    messages_arrive_once_and_in_order_although_their_server_restarts,
    the_history_outlasts_a_crash_and_what_was_read_is_not_marked,
    the_sender_sees_that_messages_have_failed_and_sends_them_again,
    a_chat_without_a_store_says_so,
    the_chat_outlasts_a_reload_and_a_reconnect_and_posts_no_blanks,
    the_dashboard_draws_the_benchmark_as_it_runs_and_for_who_comes_late,
    the_chat_of_the_guide_serves_its_page,
]

with SHARED:
    sys.exit(run(CASES))
