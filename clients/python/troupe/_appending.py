# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Appends many entries to a durable topic, which then share their commits."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from time import monotonic, sleep
from typing import Any

from . import _native
from ._errors import ETIMEOUT, GRACE, Error, IdInUse, Invalid, Timeout, check_key, check_timeout, wrong_type
from ._message import APPEND, Body, Headers, encode_entry
from ._node import PAUSE, BaseNode

SLICE_MS = 50  # The library's waits ignore signals.
WINDOW = 2000  # Entries in flight: one batch that the topic stores, and the next.
WINDOW_SIZE = 16 * 2**20  # A quarter of what a producer holds.
FIELDS_SIZE = 2**16  # Stands for the size of a contract's message, which is known only once it is packed.


def listed(what: str, items: Iterable[Any]) -> list[Any]:
    """A text or a dictionary is iterable too, but its caller has meant one entry."""
    if isinstance(items, (str, bytes, bytearray, memoryview, Mapping)) or not isinstance(items, Iterable):
        raise wrong_type(what, "a list", items)
    return list(items)


def one_for_each(what: str, texts: Iterable[str] | None, count: int) -> list[str]:
    if texts is None:
        return [""] * count
    if len(found := listed(what, texts)) != count:
        raise Invalid(f"there are {count} bodies, but {len(found)} {what}")
    return found


def size_of(body: Body) -> int:
    return len(body[0]) if isinstance(body[0], (bytes, str)) else getattr(body[0], "nbytes", FIELDS_SIZE)


class Appending:
    """One call of `append_many`. Any thread may run it. An entry's index is the tag of its ask."""

    def __init__(self, node: BaseNode, topic: str, bodies: Iterable[Any], ids: Iterable[str] | None,
                 keys: Iterable[str] | None, headers: Headers, type: str | None, delay: float | None,
                 timeout: float) -> None:
        bodies = listed("bodies", bodies)
        self.node, self.session, self.topic, self.timeout = node, node._session, topic, check_timeout(timeout)
        self.ids = [check_key("id", id) for id in one_for_each("ids", ids, len(bodies))]
        self.bodies = [encode_entry(body, headers, type, key)
                       for body, key in zip(bodies, one_for_each("keys", keys, len(bodies)))]
        self.route = self.session.route_append(topic, "", delay)
        self.seqs: dict[int, int | None] = {}  # The sequence numbers of the entries that are stored.
        self.refused: dict[int, IdInUse] = {}
        self.error: Error | None = None  # The first one. No entry is sent after it.
        self.sent = self.answered = self.size = 0
        self.is_cancelled = False

    def run(self) -> list[int | None]:
        try:
            self.exchange(self.node._native.open_inbox())
            if self.error is not None:
                raise self.error
        except BaseException as error:
            if isinstance(error, Error):
                error.args = (f"{error}; {self.progress()}",)
            else:
                error.add_note(self.progress())
            raise
        if self.refused:
            raise IdInUse(f"{self.refused[min(self.refused)]}; that is so for the entries at {sorted(self.refused)}, "
                          "and the others are stored")
        return [seq for _, seq in sorted(self.seqs.items())]

    def progress(self) -> str:
        done = next((index for index in range(self.sent) if index not in self.seqs and index not in self.refused),
                    self.sent)
        doubt = f", and the next {self.sent - done} may still be stored" if self.sent > done else ""
        but = f", except those at {sorted(self.refused)}, whose ids are in use" if self.refused else ""
        return f"the first {done} of {len(self.bodies)} entries are stored{doubt}{but}"

    def exchange(self, inbox: _native.Handle) -> None:
        """The timeout begins anew with each answer."""
        moved_at = monotonic()
        while not self.is_cancelled:
            if self.error is None:
                self.send(inbox)
            if self.answered < self.sent:
                if self.receive(inbox):
                    moved_at = monotonic()
                elif monotonic() > moved_at + self.timeout + GRACE:
                    self.node._check_offered(self.route, ETIMEOUT)
                    raise Timeout(f"no answer from {self.topic} within {self.timeout} s")
            elif self.error is not None or self.sent == len(self.bodies):
                return
            elif monotonic() > moved_at + self.timeout:
                raise self.node._send_timeout(self.route, self.timeout)
            else:
                sleep(PAUSE)

    def send(self, inbox: _native.Handle) -> None:
        send, producer, timeout_ms = self.node._native.send, self.route[2], int(self.timeout * 1000) or 1
        try:
            for index in range(self.sent, min(self.answered + WINDOW, len(self.bodies))):
                body, route = self.bodies[index], (APPEND, self.topic, producer, self.ids[index])
                if self.size >= WINDOW_SIZE or not send(route, body, 0, index, inbox, timeout_ms):
                    return
                self.sent += 1
                self.size += size_of(body)
        except Error as error:  # The answers so far are still awaited, so that the text can be exact.
            self.error = error

    def receive(self, inbox: _native.Handle) -> bool:
        """Takes the answers that have come, and returns whether there were any."""
        before, answer = self.answered, inbox.receive(self.node, SLICE_MS)
        while answer is not None:
            index = answer._tag
            self.answered += 1
            self.size -= size_of(self.bodies[index])
            try:
                if answer._error:
                    self.node._check_offered(self.route, answer._error)
                self.seqs[index] = self.session.read_receipt(self.topic, self.ids[index], True, answer)
            except IdInUse as error:
                self.refused[index] = error
            except Error as error:
                self.error = self.error or error
            answer = inbox.receive(self.node, 0)
        return self.answered > before
