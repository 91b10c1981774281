# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A Python process of compare.py: side.py ROLE ADDRESS TOPIC COUNT WORKERS.

It prints a line when it is ready, begins after a line of input, and prints a line when it is done.
"""

import asyncio
import itertools
import sys
import threading
import time
from typing import Any

ROLE, ADDRESS, TOPIC = sys.argv[1:4]
COUNT, WORKERS = map(int, sys.argv[4:])
BODY = "x" * 64
troupe: Any = __import__("troupe.aio")


def await_acknowledgements(node: Any) -> None:
    while node._read_lag(TOPIC, 10)["c"]:
        time.sleep(0.002)


def on_threads(node: Any) -> None:
    def handle(_: object) -> None:
        if next(numbers) == COUNT:
            is_done.set()

    numbers, is_done = itertools.count(1), threading.Event()
    node.consume(TOPIC, "c", handle, workers=WORKERS)
    is_done.wait()
    await_acknowledgements(node)


async def in_tasks() -> None:
    async def handle(_: object) -> None:
        if next(numbers) == COUNT:
            is_done.set()

    async with troupe.aio.Node(seeds=ADDRESS) as node:
        numbers, is_done = itertools.count(1), asyncio.Event()
        input("ready\n")
        node.consume(TOPIC, "c", handle, workers=WORKERS)
        await is_done.wait()
        await asyncio.to_thread(await_acknowledgements, node)
        input("done\n")


def fill_carts(node: Any) -> None:
    for number in range(COUNT):
        node.entity("cart", f"key-{number}").tell(BODY)
    while sum(1 for _ in node.states("cart", timeout=60)) < COUNT:
        time.sleep(0.5)


def in_blocking_node() -> None:
    with troupe.Node(seeds=ADDRESS) as node:
        if ROLE == "idle":
            node.consume(TOPIC, "c", print, workers=WORKERS)
        input("ready\n")
        if ROLE == "threads":
            on_threads(node)
        elif ROLE == "append":
            node.append_many(TOPIC, [BODY] * COUNT)
        elif ROLE == "carts":
            fill_carts(node)
        input("done\n")


if ROLE == "tasks":
    asyncio.run(in_tasks())
else:
    in_blocking_node()
