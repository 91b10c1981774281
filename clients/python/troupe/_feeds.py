# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Watches of presence and followers of durable topics, for both the blocking and the asyncio node.

A feed turns the messages of its mailbox into calls of the program's handlers. When a server rejoins, the mailbox gets a
new inbox, and the feed goes on from what the handlers have had.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

from . import _native
from ._errors import check_integer, check_key, check_name, check_text
from ._message import CAUGHT_UP, Entry, Message

if TYPE_CHECKING:
    from ._node import BaseNode

Call = tuple[Callable[..., Any], tuple[Any, ...]]  # A handler, and its arguments.


def escape(word: str) -> str:
    """A client's name as one word of a topic: `"online." + troupe.escape(name)`.

    Its `.`, `*`, `>`, `%`, blanks and control characters become %HH, so it can neither overhear other topics nor escape
    a pattern.
    """
    return _native.escape(check_text("word", word))


def unescape(topic: str) -> str:
    """The topic's last word, as it was before `escape`."""
    return _native.unescape(check_text("topic", topic))


class Feed:
    def __init__(self, handler: Callable[..., Any], on_caught_up: Callable[..., Any] | None) -> None:
        self.handler, self.on_caught_up = handler, on_caught_up

    def begin(self, inbox: _native.Handle) -> None:
        raise NotImplementedError

    def calls(self, message: Message) -> Iterator[Call]:
        raise NotImplementedError

    def mark(self, *args: Any) -> Iterator[Call]:
        """The program gets only the first marker."""
        on_caught_up, self.on_caught_up = self.on_caught_up, None
        if on_caught_up is not None:
            yield on_caught_up, args


class PresenceFeed(Feed):
    def __init__(self, pattern: str, handler: Callable[[str, int], Any],
                 on_caught_up: Callable[[], Any] | None) -> None:
        super().__init__(handler, on_caught_up)
        self.pattern = check_name("pattern", pattern)
        self.view: dict[str, int] = {}
        self.watcher = b""
        self.doubted: set[str] = set()  # The topics of an earlier watcher that the present one has not named.

    def begin(self, inbox: _native.Handle) -> None:
        inbox.watch_presence(self.pattern)

    def calls(self, message: Message) -> Iterator[Call]:
        fields: Any = message._fields
        if message._sender != self.watcher:
            self.watcher, self.doubted = message._sender, set(self.view)
        if message.type == CAUGHT_UP:
            while self.doubted:
                yield from self.change(self.doubted.pop(), 0)
            yield from self.mark()
        elif fields is not None:
            self.doubted.discard(fields[0])
            yield from self.change(*fields)

    def change(self, topic: str, subscribers: int) -> Iterator[Call]:
        before = self.view.pop(topic, 0)
        if subscribers:
            self.view[topic] = subscribers
        if subscribers != before:
            yield self.handler, (topic, subscribers)


class FollowFeed(Feed):
    def __init__(self, node: BaseNode, topic: str, handler: Callable[[Entry], Any], last: int, after: int | None,
                 on_caught_up: Callable[[int, int], Any] | None, timeout: float) -> None:
        super().__init__(handler, on_caught_up)
        self.node, self.topic = node, check_key("topic", check_name("topic", topic))
        self.last = check_integer("last", last, 64)
        self.first = 0 if after is None else check_integer("after", after, 62) + 1
        self.timeout: float | None = timeout

    def begin(self, inbox: _native.Handle) -> None:
        """Only the first start fails without a store."""
        timeout, self.timeout = self.timeout, None
        if timeout is not None:
            self.node._read_lag(self.topic, timeout)
        inbox.follow(self.topic, self.last, self.first)

    def calls(self, message: Message) -> Iterator[Call]:
        fields: Any = message._fields
        if message.type == CAUGHT_UP:
            self.first = fields[0] + 1
            yield from self.mark(*fields)
        elif fields is not None:
            entry, self.first = fields[0], fields[1] + 1
            entry.seq, entry.id, entry.missed, entry._time_ms = fields[1:]
            entry.failures, entry._given_up, entry._progress = 0, None, lambda: None
            yield self.handler, (entry,)
