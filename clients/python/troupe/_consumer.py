# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The workers of a durable topic's consumer. Each is a thread that runs one of the library's workers."""

from __future__ import annotations

import functools
import math
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Literal, Self, cast

from ._errors import (GRACE, Error, Invalid, Retry, Stopped, check_integer, check_key, check_milliseconds, check_name,
                      check_timeout, wrong_type)
from ._handlers import check_handler, check_result, describe_error
from ._log import log
from ._message import EMPTY, END, Body, Entry, encode

if TYPE_CHECKING:
    from ._node import BaseNode

WINDOW_MAX = 1024  # TROUPE_CONSUMER_WINDOW_MAX, which also bounds a consumer's waiting workers.
RESULT_AGE_MS = 86400 * 1000
TRIES_MAX, TRIES_UNLIMITED = 254, 2**32 - 1

Start = int | Literal["end"]
Job = tuple[Entry, int, int, str, int, int, int]  # The entry, its seq, failures, id, missed and time, and its lease.
Failure = tuple[bytes, int, bool]  # The text, the delay in milliseconds or 0, and whether the entry is given up.
Verdict = Failure | list[Body] | bool | None  # True or its result acknowledges the entry, and None gives it back.


def check_tries(tries: float) -> int:
    if tries == math.inf:
        return TRIES_UNLIMITED
    if (count := check_integer("tries", cast(int, tries), 32)) > TRIES_MAX:
        raise Invalid(f"tries must be at most {TRIES_MAX}, or math.inf, not {tries}")
    return count


def check_start(start: Start) -> int:
    if not isinstance(start, str):
        return check_integer("start", start, 64)
    if start != "end":
        raise wrong_type("start", 'an int or "end"', start)
    return END


def check_results(results: float) -> int:
    """Returns their age in milliseconds, or 0 for none."""
    return RESULT_AGE_MS if results is True else check_milliseconds("results", results, 2**32 - 1)


class Consumer:
    """The workers of a durable topic, from `Node.consume`. They run until this or their node is closed."""

    def __init__(self, node: BaseNode, topic: str, name: str, handler: Callable[[Entry], Any], *, workers: int,
                 batch: int, tries: float, timeout: float, window: int, backoff: float, start: Start,
                 results: float) -> None:
        for what, value in ("topic", topic), ("name", name):
            check_key(what, check_name(what, value))
        check_handler(handler)
        if not 1 <= check_integer("workers", workers, 32) <= WINDOW_MAX:
            raise Invalid(f"workers must be from 1 to {WINDOW_MAX}, not {workers}")
        if check_integer("window", window, 32) > WINDOW_MAX:
            raise Invalid(f"window must be at most {WINDOW_MAX}, not {window}")
        self._options = (check_integer("batch", batch, 32), check_tries(tries),
                         math.ceil(check_timeout(timeout) * 1000), window,
                         check_milliseconds("backoff", backoff, 2**32 - 1), check_start(start), check_results(results))
        self._has_results = bool(results)
        node._native.check()
        self._node, self._topic, self._name, self._handler = node, topic, name, handler
        self._is_closed = False
        self._workers = [Worker(self) for _ in range(workers)]
        try:
            for worker in self._workers:
                node._start_thread(topic, worker.run)
        except BaseException:
            self.close()
            raise

    def _is_over(self) -> bool:
        return self._is_closed or self._node._is_closing

    def _handle(self, worker: Worker, job: Job) -> Verdict:
        entry = self._entry_of(job)
        try:
            check_result(value := self._handler(entry))
        except BaseException as error:
            return self._judge(entry, error)
        return self._accept(entry, value)

    def _entry_of(self, job: Job) -> Entry:
        entry = job[0]
        _, entry.seq, entry.failures, entry.id, entry.missed, entry._time_ms, lease = job
        entry._given_up, entry._progress = None, functools.partial(self._node._native.progress, lease, entry.seq)
        return entry

    def _accept(self, entry: Entry, value: Any) -> Verdict:
        """The verdict on an entry whose handler has returned. Another try would not mend a wrong value."""
        if entry._given_up is not None:
            return self._judge(entry)
        try:
            return [encode(value, None, None)] if self._has_results else True
        except Exception as error:
            entry.give_up(f"the result cannot be stored: {error}")
            return self._judge(entry, error)

    def _judge(self, entry: Entry, error: BaseException | None = None) -> Verdict:
        """The verdict on an entry whose handler has given up, or has raised `error`."""
        text, delay_ms = "", 0
        if isinstance(error, Retry):
            text, delay_ms = str(error), max(error._delay_ms, 1)
        elif error is not None:
            self._log_failure(entry, error)
            text = describe_error(error)
        text = (entry._given_up or text).replace("\0", "")
        return text.encode(errors="replace"), delay_ms, entry._given_up is not None

    def _log_failure(self, entry: Entry, error: BaseException) -> None:
        fields = {"topic": self._topic, "consumer": self._name, "seq": str(entry.seq), "id": entry.id, "key": entry.key,
                  "try": str(entry.failures + 1)}
        log.error("the consumer %s of %s has raised: seq=%d id=%s key=%s try=%d", self._name, self._topic,
                  entry.seq, repr(entry.id), repr(entry.key), entry.failures + 1, exc_info=error,
                  extra={"troupe": fields})

    def close(self) -> None:
        """Takes no further entries. Handlers that are running may finish. The consumer keeps its position."""
        self._is_closed = True
        for worker in self._workers:
            worker.wake()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Worker:
    """One thread of a Consumer."""

    def __init__(self, consumer: Consumer) -> None:
        self.consumer, self.is_in_job = consumer, False
        self.inbox = b""  # The reference of the inbox in which the thread waits.

    def run(self) -> None:
        consumer, node, last_job, last_value = self.consumer, self.consumer._node, bytearray(), [EMPTY]
        while not consumer._is_over():
            try:
                if seq := node._native.consume(consumer._topic, consumer._name, *consumer._options, self.handle,
                                               self.note_inbox, last_job, last_value):
                    node._has_lost_verdict = True
                    log.warning("consumer.unacknowledged: the consumer %s of %s stops without a server, so entry %d "
                                "may run again", consumer._name, consumer._topic, seq)
            except Error as error:
                if not isinstance(error, Stopped):
                    log.error("the consumer %s of %s cannot read: %s", consumer._name, consumer._topic, error)
                if not consumer._is_over():
                    node._ended.wait(GRACE)

    def note_inbox(self, inbox: bytes) -> bool:
        self.inbox = inbox
        return not self.consumer._is_over()

    def handle(self, job: Job) -> Verdict:
        self.is_in_job = True
        try:
            return None if self.consumer._is_over() else self.consumer._handle(self, job)
        finally:
            self.is_in_job = False
            if self.consumer._is_closed:
                self.wake()

    def wake(self) -> None:
        """A running job still needs the inbox, to report its progress."""
        if self.inbox and not self.is_in_job:
            self.consumer._node._native.wake_consumer(self.inbox)
