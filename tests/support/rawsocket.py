# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A WebSocket client that sends whatever it is told, right or wrong, and is strict about what it gets."""

import base64
import hashlib
import random
import socket
import struct
import zlib

from gate import PATIENCE, encrypted

CHANCE = random.Random(1)
MORE, TEXT, BINARY, CLOSE, PING, PONG = 0, 1, 2, 8, 9, 10
DEFLATED = 4  # Among the three reserved bits.
FLUSH = b"\x00\x00\xff\xff"


class Ended(AssertionError):
    """The connection has ended where more was expected."""


def check(got, wanted, what=""):
    assert got == wanted, f"{what!s:.200}: {got!r:.300}, not {wanted!r:.300}"


def head(opcode, size, fin=True, rsv=0, mask=b"\0\0\0\0", width=None):
    """Of a frame; `width` is that of its extended length, the least by default."""
    if width is None:
        width = 0 if size < 126 else 2 if size < 65536 else 8
    first = bytes([fin << 7 | rsv << 4 | opcode, bool(mask) << 7 | {0: size, 2: 126, 8: 127}[width]])
    return first + (size.to_bytes(width, "big") if width else b"") + mask


def frame(opcode, body=b"", mask=None, **options):
    """With a random mask, unless one is given; b"" is none."""
    body = body.encode() if isinstance(body, str) else body
    mask = CHANCE.randbytes(4) if mask is None else mask
    pad = (mask * (len(body) // 4 + 1))[:len(body)]
    masked = (int.from_bytes(body, "big") ^ int.from_bytes(pad, "big")).to_bytes(len(body), "big")
    return head(opcode, len(body), mask=mask, **options) + masked


def fragments(opcode, pieces, rsv=0):
    """The frames of one message."""
    return b"".join(frame(MORE if at else opcode, piece, fin=at == len(pieces) - 1, rsv=0 if at else rsv)
                    for at, piece in enumerate(pieces))


def close_frame(code, reason=b""):
    return frame(CLOSE, struct.pack(">H", code) + reason)


def deflate(body, level=6):
    packer = zlib.compressobj(level, wbits=-15)
    return (packer.compress(body) + packer.flush(zlib.Z_SYNC_FLUSH))[:-len(FLUSH)]


def upgrade(target="/", headers=None, line="GET {} HTTP/1.1"):
    """A request; `headers` are added or replace the usual ones, and None takes one away."""
    usual = {"Host": "localhost", "Upgrade": "websocket", "Connection": "Upgrade",
             "Sec-WebSocket-Key": "dGhlIHNhbXBsZSBub25jZQ==", "Sec-WebSocket-Version": "13"}
    lines = [f"{name}: {value}" for name, value in (usual | (headers or {})).items() if value is not None]
    return "\r\n".join([line.format(target), *lines, "", ""]).encode("latin-1")


class RawSocket:
    """A connection on which nothing was said yet. With a `buffer_size` the kernel holds little for it."""

    def __init__(self, address, is_encrypted=False, buffer_size=None, source=None):
        self.socket = socket.socket()
        if source:
            self.socket.bind((source, 0))
        self.socket.settimeout(PATIENCE)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        for option in (socket.SO_RCVBUF, socket.SO_SNDBUF) if buffer_size else ():
            self.socket.setsockopt(socket.SOL_SOCKET, option, buffer_size)
        self.socket.connect(address)
        if is_encrypted:
            self.socket = encrypted(self.socket)
        self.input = self.socket.makefile("rb")
        self.headers = {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        """Without a word."""
        self.input.close()
        self.socket.close()

    def write(self, *pieces):
        self.socket.sendall(b"".join(pieces))

    def take(self, size):
        got = self.input.read(size)
        if len(got) < size:
            raise Ended(f"the connection ended {size - len(got)} bytes early")
        return got

    def status(self):
        """Reads the head of a response, and keeps its headers, with names in lower case."""
        line = self.input.readline()
        assert line.startswith(b"HTTP/1.1 "), f"no response: {line!r}"
        for header in iter(self.input.readline, b"\r\n"):
            name, value = header.decode("ascii").split(":", 1)
            assert name.lower() not in self.headers, f"{name} twice"
            self.headers[name.lower()] = value.strip()
        return int(line.split()[1])

    def open(self, target="/", headers=None):
        key = base64.b64encode(CHANCE.randbytes(16))
        self.write(upgrade(target, {"Sec-WebSocket-Key": key.decode()} | (headers or {})))
        check(self.status(), 101, target)
        proof = hashlib.sha1(key + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest()
        check(self.headers["sec-websocket-accept"], base64.b64encode(proof).decode())
        return self

    def send(self, message):
        """A str as text, bytes as binary."""
        self.write(frame(TEXT if isinstance(message, str) else BINARY, message))

    def read_raw(self):
        """The next frame's reserved bits, opcode and body."""
        first, size = self.take(2)
        assert first & 0x80 and not size & 0x80, f"a fragment, or masked: {first:02x} {size:02x}"
        if size >= 126:
            width, least = (2, 126) if size == 126 else (8, 65536)
            size = int.from_bytes(self.take(width), "big")
            assert size >= least, f"a length of {size} in {width} bytes"
        return first >> 4 & 7, first & 15, self.take(size)

    def read(self):
        """The next frame's opcode and body, inflated."""
        rsv, opcode, body = self.read_raw()
        if rsv:
            assert rsv == DEFLATED and opcode < CLOSE and "sec-websocket-extensions" in self.headers
            body = zlib.decompressobj(-15).decompress(body + FLUSH)
        return opcode, body

    def receive(self):
        """The next message, as `send` takes it. Pings are answered."""
        opcode, body = self.read()
        while opcode == PING:
            self.write(frame(PONG, body))
            opcode, body = self.read()
        assert opcode in (TEXT, BINARY), f"no message: opcode {opcode}, {body!r}"
        return body.decode() if opcode == TEXT else body

    def closed(self):
        """Next comes a close frame, and then the end, without a reset; its code, or None."""
        opcode, body = self.read()
        assert opcode == CLOSE and len(body) != 1, f"no close frame: opcode {opcode}, {body!r:.200}"
        body[2:].decode()
        check(self.input.read(), b"", "behind the close frame")
        return int.from_bytes(body[:2], "big") if body else None
