#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The hub protocol as exchanges.txt has it, in JSON and in MessagePack."""

import contextlib
import json
import os
import pathlib
import re
import sys

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import run  # noqa: E402
from hubgate import Hubgate, sharing  # noqa: E402
from rawsocket import BINARY, TEXT, RawSocket, check, frame  # noqa: E402
from skips import need_module, prefer_python_with  # noqa: E402

ENCODINGS = ("json", "msgpack")


def spelled(value):
    return json.dumps(value, separators=(",", ":"))


class Exchange:
    """One of the file, in one encoding: a case."""

    def __init__(self, words, lines, encoding):
        self.__name__ = f"{words[0]}_in_{encoding}"
        self.target = next((word for word in words if word.startswith("/")), "/")
        self.options = dict(word.split("=") for word in words if "=" in word and word != self.target)
        self.lines, self.encoding = lines, encoding
        self.strings = {}  # What each $X has turned out to be.

    def __call__(self, shared):
        with Hubgate(**self.options) if self.options else contextlib.nullcontext(shared) as gate:
            with RawSocket(gate.address) as client:
                client.open(self.target, {"Sec-WebSocket-Protocol": f"troupe.{self.encoding}"})
                check(client.headers["sec-websocket-protocol"], f"troupe.{self.encoding}")
                self.play(client)
            gate.settled()

    def play(self, client):
        """What is sent in a row goes in one write. A ping at the end shows that nothing else has come."""
        unsent = []
        for line in [*self.lines, "> ping", "< pong"]:
            text = re.sub(r"<([^<*]+)\*(\d+)>", lambda found: found[1] * int(found[2]), line[2:])
            text = re.sub(r"\$([A-Z])", lambda found: self.strings.get(found[1], found[0]), text)
            if line[0] == ">":
                unsent.append(self.frame_of(text))
                continue
            client.write(*unsent)
            unsent.clear()
            if line[0] == "!":
                check(client.closed(), int(text))
                return
            self.compare(client.receive(), text)

    def is_packed(self, text):
        return self.encoding == "msgpack" and text.startswith("{")

    def frame_of(self, text):
        if self.is_packed(text):
            return frame(BINARY, need_module("msgpack").packb(json.loads(text)))
        return frame(BINARY, bytes.fromhex(text[2:])) if text.startswith("0x") else frame(TEXT, text)

    def compare(self, got, wanted):
        if self.is_packed(wanted):
            got, wanted = spelled(need_module("msgpack").unpackb(got)), spelled(json.loads(wanted))
        found = "$" in wanted and re.fullmatch(re.sub(r"\\\$([A-Z])", r'(?P<\1>[^"]*)', re.escape(wanted)), got)
        if found:
            self.strings |= found.groupdict()
        else:
            check(got, wanted)


def exchanges():
    for block in pathlib.Path(__file__).with_name("exchanges.txt").read_text("utf-8").split("\n= ")[1:]:
        title, *lines = [line for line in block.splitlines() if line and not line.startswith("#")]
        words = title.split()
        for encoding in [word for word in words if word in ENCODINGS] or ENCODINGS:
            yield Exchange(words, lines, encoding)


if __name__ == "__main__":
    prefer_python_with("msgpack")
    with Hubgate() as server:
        outcome = run(sharing(server, exchanges()))
    sys.exit(outcome)
