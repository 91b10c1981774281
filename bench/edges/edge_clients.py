# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A client for each edge, with one interface. They speak the wire formats themselves, so that they can misbehave."""

import abc
import asyncio
import contextlib
import itertools
import json
import math
import os
import re
import socket
import ssl
import struct

SERVICES = {"till": ["add"], "desk": ["work", "note", "wait", "fetch", "audit", "count", "publish"], "news": ["watch"],
            "fleet": ["report", "reports"]}
ONE_WAY = ("note", "report")
METHODS = {name: (service, number) for service, names in SERVICES.items() for number, name in enumerate(names, 1)}
CLOSED, DENIED = "closed", "TROUPE_EPERM"
LONG_MS = 250_000  # A wait that ends only if it is cancelled.
Headers = dict[str, str]


class Client(abc.ABC):
    """An answer is the page's text, the name of an error, or CLOSED."""

    def __init__(self) -> None:
        self.ids = itertools.count(1)
        self.pending: dict[int, asyncio.Future[str]] = {}
        self.feed_len = 0
        self.read_rate = math.inf  # In bytes a second. With 0, the client stops reading.

    async def connect(self, address: tuple[str, int], tls: ssl.SSLContext) -> None:
        self.reader, self.writer = await asyncio.open_connection(*address, ssl=tls, server_hostname="localhost")
        self.address = "{}:{}".format(*self.writer.get_extra_info("sockname"))

    async def start(self) -> None:
        await self.log_in()
        self.reading = asyncio.create_task(self.read_all())

    async def read_all(self) -> None:
        with contextlib.suppress(OSError, EOFError):
            while True:
                size = await self.read_one()
                while self.read_rate == 0:
                    await asyncio.sleep(0.05)
                if self.read_rate < math.inf:
                    await asyncio.sleep(size / self.read_rate)
        self.close()
        for call in list(self.pending):
            self.finish(call, CLOSED)

    def finish(self, call: int, answer: str) -> None:
        future = self.pending.pop(call, None)
        if future and not future.done():
            future.set_result(answer)

    def write(self, data: bytes) -> None:
        if not self.writer.is_closing():
            self.writer.write(data)

    def close(self) -> None:
        if not self.writer.is_closing():
            self.writer.transport.abort()

    def call(self, method: str, n: int = 0, **headers: str) -> asyncio.Future[str]:
        call = next(self.ids)
        future = self.pending[call] = asyncio.get_running_loop().create_future()
        self.write(self.request(call, method, n, headers))
        if self.reading.done():
            self.finish(call, CLOSED)
        return future

    def send(self, method: str, n: int = 0, count: int = 1, **headers: str) -> list[int]:
        """Makes calls whose answers are ignored, and returns their ids."""
        calls = list(itertools.islice(self.ids, count))
        self.write(b"".join(self.request(call, method, n, headers) for call in calls))
        return calls

    def cancel(self, calls: list[int]) -> None:
        self.write(b"".join(map(self.cancellation, calls)))

    def watch(self) -> None:
        """Asks for the feed."""
        self.send("watch")

    def fall_behind(self, read_rate: float) -> None:
        self.read_rate = read_rate
        if not self.writer.is_closing():
            self.writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 17)

    async def log_in(self) -> None:
        """The certificate is enough, unless the protocol has a greeting."""

    def cancellation(self, call: int) -> bytes:
        """Empty if the protocol has none."""
        return b""

    @abc.abstractmethod
    def request(self, call: int, method: str, n: int, headers: Headers) -> bytes:
        """Headers that the protocol cannot carry are left out."""

    @abc.abstractmethod
    async def read_one(self) -> int:
        """Handles one message, and returns its size."""


class Gateway(Client):
    def request(self, call: int, method: str, n: int, headers: Headers) -> bytes:
        return f"{call} {method} {n} {headers.get('key', '')}\n".encode()

    async def read_one(self) -> int:
        call, text = (await self.reader.readuntil(b"\n")).decode().split(" ", 1)
        self.feed_len += call == "0"
        self.finish(int(call), text.rstrip())
        return len(text)


class Endpoint(Client):
    CALL, CANCEL, PULL = 1, 2, 3
    EPERM = 28

    @staticmethod
    def frame(kind: int, call: int, contract: int, method: str = "", headers: bytes = b"", body: bytes = b"") -> bytes:
        head = struct.pack("<BBHIQQQ", kind, method in ONE_WAY, METHODS[method][1] if method else 0, len(headers),
                           300 * 10**9, contract, call)
        return struct.pack("<I", len(head + headers + body)) + head + headers + body

    async def read_answer(self) -> tuple[int, int, int, int, bytes]:
        size, flags, status, skip, call, detail = struct.unpack("<IxBHIQQ", await self.reader.readexactly(28))
        return flags, status, call, detail, (await self.reader.readexactly(size - 24))[skip:]

    async def log_in(self) -> None:
        self.contracts = {}
        for service in SERVICES:
            self.write(self.frame(self.CALL, next(self.ids), 0, body=f"shop.{service}".encode()))
            _, status, _, self.contracts[service], text = await self.read_answer()
            assert status == 0, text

    def request(self, call: int, method: str, n: int, headers: Headers) -> bytes:
        packed = b"".join(struct.pack("<BxH", len(name), len(value)) + (name + value).encode()
                          for name, value in headers.items())
        amount = b"\x81\x01\xce" + n.to_bytes(4, "big")
        return self.frame(self.CALL, call, self.contracts[METHODS[method][0]], method, packed, amount)

    def cancellation(self, call: int) -> bytes:
        return self.frame(self.CANCEL, call, 0)

    def fall_behind(self, read_rate: float) -> None:
        """A stream sends only what is pulled, so the backlog must come from calls."""
        super().fall_behind(read_rate)
        self.send("fetch", 16000, 500)

    async def read_one(self) -> int:
        flags, status, call, stream, body = await self.read_answer()
        if status:
            self.finish(call, DENIED if status == self.EPERM else f"error {status}: {body!r}")
        elif flags & 1:
            self.write(self.frame(self.PULL, next(self.ids), stream))
            at = 0
            while at < len(body):
                at += 4 + int.from_bytes(body[at:at + 4], "little")
                self.feed_len += 1
        elif call in self.pending:  # A MessagePack map with one string.
            self.finish(call, body[{0xd9: 4, 0xda: 5, 0xdb: 7}.get(body[2], 3):].decode())
        return len(body)


class Hub(Client):
    TEXT, CLOSE = 0x81, 0x88

    def frame(self, call: int, rest: str) -> bytes:
        body = f'{{"id":"{call}",{rest}}}'.encode()
        return bytes([self.TEXT, 0x80 | len(body), 0, 0, 0, 0]) + body

    async def log_in(self) -> None:
        self.write(b"GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                   b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n")
        response = await self.reader.readuntil(b"\r\n\r\n")
        assert b" 101 " in response, response

    def request(self, call: int, method: str, n: int, headers: Headers) -> bytes:
        return self.frame(call, f'"action":"shop:call","data":{{"text":"{method} {n} {headers.get("key", "")}"}}')

    def cancellation(self, call: int) -> bytes:
        return self.frame(call, '"action":"@cancel"')

    async def read_one(self) -> int:
        kind, size = await self.reader.readexactly(2)
        if size >= 126:
            size = int.from_bytes(await self.reader.readexactly(2 if size == 126 else 8), "big")
        body = await self.reader.readexactly(size)
        if kind == self.CLOSE:
            raise EOFError
        if body.startswith(b'{"id":"@"'):
            self.feed_len += b'"feed"' in body[:40]
        elif kind == self.TEXT and self.pending:
            answer = json.loads(body)
            self.finish(int(answer["id"]), answer.get("error") or answer.get("data", {}).get("text"))
        return size


class Nats(Client):
    """Replies share one subscription, as in NATS libraries. A call that may be cancelled has one with the call's id."""

    def __init__(self) -> None:
        super().__init__()
        self.messages: asyncio.Queue[list[str]] = asyncio.Queue()  # Subject, subscription and any reply subject.
        self.errors: list[str] = []

    def send_login(self, password: str = "") -> None:
        login = {"user": "guest", "pass": password} if password else {}
        self.say("CONNECT " + json.dumps({"verbose": False, "headers": True, "no_responders": True, **login}), "PING")

    async def log_in(self, password: str = "") -> None:
        await self.reader.readline()
        self.send_login(password)
        answer = await self.reader.readuntil(b"\n")
        assert answer == b"PONG\r\n", answer
        self.inbox = f"_INBOX.{os.urandom(6).hex()}"
        self.say(f"SUB {self.inbox}.* 0")

    def say(self, *lines: str) -> None:
        self.write("\r\n".join([*lines, ""]).encode())

    def watch(self) -> None:
        self.say("SUB feed feed")

    def request(self, call: int, method: str, n: int, headers: Headers) -> bytes:
        subject = f"troupe.call.shop.{METHODS[method][0]}.{method}" if method in METHODS else method
        inbox, body, subscription = f"{self.inbox}.{call}", f'{{"n":{n}}}', ""
        if method == "watch" or (method == "wait" and n >= LONG_MS):
            inbox = f"{self.inbox}.long.{call}"
            subscription = f"SUB {inbox} {call}\r\n"
        lines = "".join(f"{'Troupe-Key' if name == 'key' else name}: {value}\r\n" for name, value in headers.items())
        head = f"NATS/1.0\r\n{lines}\r\n"
        return f"{subscription}HPUB {subject} {inbox} {len(head)} {len(head + body)}\r\n{head}{body}\r\n".encode()

    def cancellation(self, call: int) -> bytes:
        return f"UNSUB {call}\r\n".encode()

    async def read_one(self) -> int:
        line = (await self.reader.readuntil(b"\n")).decode()
        verb, *words = line.split()
        if verb == "PING":
            self.say("PONG")
        elif verb == "-ERR":
            self.errors.append(line)
            if 'Violation for Publish to "troupe.call.' in line:  # The error does not name the call.
                self.finish(max(self.pending, default=0), DENIED)
        if verb not in ("MSG", "HMSG"):
            return len(line)
        text = (await self.reader.readexactly(int(words.pop()) + 2)).decode()
        cut = int(words.pop()) if verb == "HMSG" else 0
        if words[1] == "feed":
            self.feed_len += 1
        elif not words[1].isdigit():
            self.messages.put_nowait(words)
        elif (call := int(words[0].rsplit(".", 1)[1])) in self.pending:
            error = re.search(r"(?:Troupe-Error:|NATS/1.0) (\w+)", text[:cut])
            self.finish(call, error[1] if error else json.loads(text[cut:])["text"])
        return len(text)


EDGES: dict[str, type[Client]] = {"gateway": Gateway, "endpoint": Endpoint, "hub": Hub, "nats": Nats}
