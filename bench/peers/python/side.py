# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""One process of compare.py: side.py CASE SYSTEM COUNT [ADDRESS]. With an address it is the client, and sends.

It prints its address when it is ready, begins after a line of input, and prints a line when it is done.
"""

import asyncio
import ctypes
import functools
import resource
import signal
import sys
from collections.abc import Awaitable, Callable
from typing import Any

CASE, SYSTEM, COUNT = sys.argv[1], sys.argv[2], int(sys.argv[3])
SERVER = sys.argv[4] if len(sys.argv) > 4 else None
IS_FLOOD = CASE.startswith("flood")
OPTIONS: dict[str, Any] = {"node.bind": None if SERVER else "127.0.0.1:0", "cluster.seeds": SERVER,
                           "link.shared_memory": False,  # Loopback stands for the network.
                           **({SYSTEM: True} if SYSTEM.startswith("link.") else {})}
SMALL = bytes(64)
HEADERS = {"trace-id": "0123456789abcdef", "by": "ann"}
TOPICS = (f"user.{number}" for number in range(COUNT))
CONFIG_FLAG = 3  # TROUPE_CONFIG_FLAG
numpy: Any = __import__("numpy") if CASE == "array" else None
BODY = numpy.ones(1 << 19) if numpy else SMALL


def read_each_page(array: Any) -> None:
    assert array[::512].sum() == 1024


def repeat(address: str, step: Callable[[], object]) -> None:
    input(address + "\n")
    for _ in range(COUNT):
        step()
    input("done\n")


async def repeat_in_loop(address: str, step: Callable[[], Awaitable[object]]) -> None:
    input(address + "\n")
    for _ in range(COUNT):
        await step()
    input("done\n")


def run_troupe() -> None:
    def serve() -> None:
        message = subscription.receive()
        if numpy:
            read_each_page(message.array())
        message.reply(SMALL)

    node = __import__("troupe").Node(OPTIONS)
    if SERVER:
        return repeat("", (lambda: node.publish("t", BODY)) if IS_FLOOD else lambda: node.request("t", BODY))
    subscription = node.subscribe("t")
    repeat(node.address, subscription.receive if IS_FLOOD else serve)


async def run_troupe_in_loop() -> None:
    async def serve() -> None:
        await (await subscription.receive()).reply(SMALL)

    async with __import__("troupe.aio").aio.Node(OPTIONS) as node:
        if SERVER:
            send: Callable[..., Awaitable[object]] = node.publish if IS_FLOOD else node.request
            return await repeat_in_loop("", lambda: send("t", BODY))
        subscription = await node.subscribe("t")
        if CASE.endswith("timeout"):
            return await repeat_in_loop(node.address, functools.partial(subscription.receive, 30))
        await repeat_in_loop(node.address, subscription.receive if IS_FLOOD else serve)


def run_headers() -> None:
    node = __import__("troupe").Node(OPTIONS)
    if SERVER:
        return repeat("", lambda: node.publish("t", BODY, headers=HEADERS))
    subscription = node.subscribe("t")
    repeat(node.address, lambda: subscription.receive().headers)


def subscribe_in_c() -> None:
    """Calls the library's C functions, which the package has loaded. ctypes adds about a microsecond."""
    def call(name: str, *args: object) -> None:
        if error := getattr(library, "troupe_" + name)(*args):
            sys.exit(f"troupe_{name} has returned {error}")

    library = ctypes.CDLL(__import__("troupe")._native.__file__)
    config, node, inbox = ctypes.c_void_p(), ctypes.c_void_p(), ctypes.c_void_p()
    call("config_create", ctypes.byref(config))
    for key, value in {**OPTIONS, "cluster.guest": True, "admin.socket": "none", "log.level": "error"}.items():
        if value is not None:
            call("config_set", config, CONFIG_FLAG, key.encode(), str(value).lower().encode())

    call("node_create_from_config", config, ctypes.byref(node))
    call("node_start", node)
    call("node_wait_up", node, 20000)
    call("inbox_open", node, None, ctypes.byref(inbox))
    repeat("", lambda: call("inbox_subscribe", inbox, next(TOPICS).encode(), None))


async def subscribe_in_loop() -> None:
    async def subscribe() -> None:
        subscriptions.append(await node.subscribe(next(TOPICS)))

    subscriptions: list[object] = []
    async with __import__("troupe.aio").aio.Node(OPTIONS) as node:
        await repeat_in_loop("", subscribe)


def run_subscribe() -> None:
    """Each subscription takes a descriptor, and under asyncio two."""
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    if SERVER and SYSTEM == "c":
        return subscribe_in_c()
    if SERVER and CASE.endswith("asyncio"):
        return asyncio.run(subscribe_in_loop())

    node, subscriptions = __import__("troupe").Node(OPTIONS), []
    if SERVER:
        return repeat("", lambda: subscriptions.append(node.subscribe(next(TOPICS))))
    repeat(node.address, lambda: None)


def open_socket(zmq: Any, context: Any) -> tuple[Any, str]:
    """A flood uses PUSH and PULL, which lose nothing and filter nothing."""
    socket = context.socket([[zmq.REP, zmq.REQ], [zmq.PULL, zmq.PUSH]][IS_FLOOD][bool(SERVER)])
    socket.hwm = 0
    if SERVER:
        socket.connect(f"tcp://{SERVER}")
        return socket, ""
    return socket, f"127.0.0.1:{socket.bind_to_random_port('tcp://127.0.0.1')}"


def run_zmq() -> None:
    def ask() -> None:
        socket.send(BODY, copy=not numpy)
        socket.recv()

    def serve() -> None:
        body = socket.recv(copy=not numpy)
        if numpy:
            read_each_page(numpy.frombuffer(body))
        socket.send(SMALL)

    zmq = __import__("zmq")
    socket, address = open_socket(zmq, zmq.Context())
    if IS_FLOOD:
        return repeat(address, (lambda: socket.send(BODY)) if SERVER else socket.recv)
    repeat(address, ask if SERVER else serve)


async def run_zmq_in_loop() -> None:
    async def ask() -> None:
        await socket.send(BODY)
        await socket.recv()

    async def serve() -> None:
        await socket.send(await socket.recv())

    zmq = __import__("zmq.asyncio")
    socket, address = open_socket(zmq, zmq.asyncio.Context())
    if IS_FLOOD:
        send: Callable[[bytes], Awaitable[object]] = socket.send
        return await repeat_in_loop(address, (lambda: send(BODY)) if SERVER else socket.recv)
    await repeat_in_loop(address, ask if SERVER else serve)


signal.alarm(120)  # A lost message fails the run.
if CASE.startswith("subscribe"):
    run_subscribe()
elif CASE == "flood-headers":
    run_headers()
elif "asyncio" in CASE:
    asyncio.run(run_zmq_in_loop() if SYSTEM == "pyzmq" else run_troupe_in_loop())
else:
    (run_zmq if SYSTEM == "pyzmq" else run_troupe)()
