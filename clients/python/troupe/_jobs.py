# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The results of jobs, schedules and dead letters, for both the blocking and the asyncio node.

A call that operates a topic blocks in the library, so it runs in the background, and returns a future.
"""

from __future__ import annotations

import functools
import math
from collections.abc import Callable
from concurrent.futures import Future
from datetime import datetime, tzinfo
from time import monotonic, sleep

from ._errors import (EBUSY, EFAILED, EFULL, ENOACTOR, ENODE, EOVERLOAD, ETIMEOUT, EUNREACHABLE, Error, Failed, Invalid,
                      NotFound, Stopped, Timeout, check_integer, check_key, check_milliseconds, check_name,
                      check_timeout, make_error)
from ._message import APPEND, DELAY_MAX_MS, END, KEY_HEADER, RESULT, Body, Content, Message, Route, to_time
from ._node import BaseNode, T, in_background

WAIT = 2  # The topic waits so long for a job's end. Its answer may take as long again.
PATIENCE = 5  # After the caller's time, the topic has this long to name the job's state.
LONGEST_QUESTION = 600
RETRY_PAUSE = 0.1
PASSING = EFULL, ETIMEOUT, EUNREACHABLE, ENODE, ENOACTOR, EFAILED, EBUSY, EOVERLOAD  # The errors of a topic that moves.
TIME_MAX_MS = 253402300799999  # The end of the year 9999.


class Schedule(Content):
    """A schedule with the body that it appends. `at`, `delay`, `every`, `cron` and `zone` are as they were set.

    `next` is its next time, and `last` the time at which it has last appended, or None. `skipped` counts the times at
    which no worker had begun its last entry.
    """

    __slots__ = ("name", "at", "delay", "every", "cron", "zone", "next", "last", "skipped")
    name: str
    at: datetime | None
    delay: float | None
    every: float | None
    cron: str | None
    zone: str | None
    next: datetime
    last: datetime | None
    skipped: int

    def __repr__(self) -> str:
        return f"<Schedule {self.name!r}, next at {self.next:%Y-%m-%dT%H:%M:%SZ}>"


class DeadLetter(Content):
    """A job that its `consumer` has given up at that `time`, after so many `failures`, with that last `error`.

    `seq` counts the topic's dead letters, and `origin_seq` is the number that `append` has returned.
    """

    __slots__ = ("seq", "origin_seq", "consumer", "failures", "error", "id", "time")
    seq: int
    origin_seq: int
    consumer: str
    failures: int
    error: str
    id: str
    time: datetime

    @property
    def key(self) -> str:
        """The key that it was appended with, which may be empty."""
        return self.headers.get(KEY_HEADER, "")

    def __repr__(self) -> str:
        return f"<DeadLetter {self.seq}, job {self.origin_seq} of {self.consumer!r}: {self.error!r}>"


def checked(what: str, name: str) -> str:
    return check_key(what, check_name(what, name))


class Waiting:
    """One call of `result`. It asks the topic until the job has ended, so it needs no thread."""

    def __init__(self, node: BaseNode, topic: str, consumer: str, seq: int, timeout: float) -> None:
        self.node, self.topic, self.consumer = node, checked("topic", topic), checked("consumer", consumer)
        self.seq, self.timeout = check_integer("seq", seq, 64), check_timeout(timeout)
        self.end = monotonic() + self.timeout

    def question(self) -> tuple[Route, Body, float, float]:
        """The last number is the time for which a slow link may keep the question open."""
        left = min(max(self.end - monotonic(), 0), LONGEST_QUESTION)
        body = (self.consumer, self.seq, math.ceil(left * 1000)), None, ()
        return (RESULT, self.topic, None, ""), body, min(left, WAIT) + WAIT, left

    def read(self, answer: Message) -> Message | None:
        """None: ask again."""
        state, value, text = self.node._native.read_job(answer._checked(self.topic).type, answer.data)
        job, error = f"job {self.seq} of the consumer {self.consumer!r} of {self.topic}", Error()
        if state == "done":
            return value
        if state == "dead":
            error = Failed(text)
            error.add_note(f"{job} is a dead letter")
        elif state == "unknown":
            error = NotFound(f"there is no {job}, its result has expired, or its workers lack results=True")
        elif monotonic() < self.end:
            return None
        else:
            why = "no worker with that name has run" if state == "no_consumer" else f"it is {state}"
            why += f", after this error: {text}" if text else ""
            error = Timeout(f"{job} has not ended within {self.timeout} s; {why}")
        error.state = state
        raise error

    def outlasts(self, error: Error) -> bool:
        may_pass = error.code in PASSING or (isinstance(error, Stopped) and self.node._may_rejoin())
        return may_pass and not error.state and monotonic() < self.end + PATIENCE


def operate(node: BaseNode, topic: str, timeout: float, call: Callable[[int], T]) -> Future[T]:
    """Gives `call` its milliseconds, and repeats it after a rejoin."""
    def run() -> T:
        while True:
            try:
                return call(math.ceil(max(end - monotonic(), 0) * 1000))
            except Stopped:
                if monotonic() + RETRY_PAUSE >= end or not node._may_rejoin():
                    raise
            except Timeout as error:
                if error.code == EFULL:
                    raise make_error(EFULL, f"the store of {topic} is full") from None
                node._check_offered((APPEND, topic, None, ""), error.code)
                raise
            sleep(RETRY_PAUSE)

    checked("topic", topic)
    end = monotonic() + check_timeout(timeout)
    return in_background(run)


def check_time(at: datetime | float) -> int:
    if isinstance(at, datetime):
        if at.utcoffset() is None:
            raise Invalid("at needs a time zone, as in datetime(2030, 1, 31, 9, tzinfo=UTC)")
        at = at.timestamp()
    return max(check_milliseconds("at", at, TIME_MAX_MS), 1)


def schedule(node: BaseNode, topic: str, name: str, body: Body, at: datetime | float | None, delay: float | None,
             every: float | None, cron: str | None, zone: str | tzinfo | None,
             timeout: float) -> Future[datetime | None]:
    if [at, delay, every, cron].count(None) != 3:
        raise Invalid("give exactly one of at, delay, every and cron")
    if every == 0:
        raise Invalid("every must be above 0 seconds")
    arguments = (checked("name", name), body, 0 if at is None else check_time(at),
                 0 if delay is None else max(check_milliseconds("delay", delay, DELAY_MAX_MS), 1),
                 0 if every is None else check_milliseconds("every", every, DELAY_MAX_MS),
                 None if cron is None else checked("cron", cron),
                 None if zone is None else checked("zone", str(zone) if isinstance(zone, tzinfo) else zone))

    def call(timeout_ms: int) -> datetime | None:
        try:
            next_ms = node._native.schedule(topic, *arguments, timeout_ms)
        except Timeout as error:
            if error.code != EFULL:
                raise
            full = Error(f"the store is full, or {topic} has 10,000 schedules, 64 MiB of them, or 100,000 that have "
                         "run once in the last hour")
            full.code = EFULL
            raise full from None
        return to_time(next_ms) if next_ms else None

    return operate(node, topic, timeout, call)


def cancel(node: BaseNode, topic: str, name: str, timeout: float) -> Future[bool]:
    def call(timeout_ms: int) -> bool:
        try:
            node._native.operate(topic, "cancel", name, 0, timeout_ms)
        except NotFound:
            return False
        return True

    checked("name", name)
    return operate(node, topic, timeout, call)


def schedules(node: BaseNode, topic: str, timeout: float) -> Future[list[Schedule]]:
    def call(timeout_ms: int) -> list[Schedule]:
        rows = node._native.schedules(topic, Schedule, timeout_ms) or []
        for it, name, at_ms, delay_ms, every_ms, cron, zone, next_ms, last_ms, skipped in rows:
            it.name, it.cron, it.zone, it.next = name, cron or None, zone or None, to_time(next_ms)
            it.delay, it.every, it.skipped = delay_ms / 1000 or None, every_ms / 1000 or None, skipped
            it.at, it.last = to_time(at_ms) if at_ms else None, to_time(last_ms) if last_ms else None
        return [row[0] for row in rows]

    return operate(node, topic, timeout, call)


def dead_letters(node: BaseNode, topic: str, start: int, count: int, timeout: float) -> Future[list[DeadLetter]]:
    def call(timeout_ms: int) -> list[DeadLetter]:
        rows = node._native.dead_letters(topic, DeadLetter, start, count, timeout_ms) or []
        for row in rows:
            it = row[0]
            _, it.seq, it.origin_seq, it.consumer, it.failures, it.error, it.id, time_ms = row
            it.time = to_time(time_ms)
        return [row[0] for row in rows]

    start, count = check_integer("start", start, 64), check_integer("count", count, 64)
    return operate(node, topic, timeout, call)


def lag(node: BaseNode, topic: str, timeout: float) -> Future[dict[str, int]]:
    return operate(node, topic, timeout, functools.partial(node._native.lag, topic))


def resend(node: BaseNode, topic: str, consumer: str | None, timeout: float) -> Future[None]:
    name = None if consumer is None else checked("consumer", consumer)
    return operate(node, topic, timeout, functools.partial(node._native.operate, topic, "resend", name, 0))


def purge_dead(node: BaseNode, topic: str, last: int | None, timeout: float) -> Future[None]:
    seq = END if last is None else check_integer("last", last, 64)
    return operate(node, topic, timeout, functools.partial(node._native.operate, topic, "purge-dead", None, seq))


def remove_finished(node: BaseNode, topic: str, on: bool, timeout: float) -> Future[None]:
    call = functools.partial(node._native.operate, topic, "remove-finished", None, bool(on))
    return operate(node, topic, timeout, call)
