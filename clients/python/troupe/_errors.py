# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The exceptions, and the checks of arguments."""

import math
from collections.abc import Mapping
from types import MappingProxyType
from typing import Any

from . import _native

# The numbers of <troupe/error.h>.
EINVAL, ENOENT, EEXIST, EFULL, ETOOBIG, ETIMEOUT, ENOACTOR, ENODE, EUNREACHABLE = 1, 2, 3, 4, 6, 7, 8, 9, 10
EREFUSED, ETYPE, EBODY, ESTOPPED, EVERSION, ENOSUBSCRIBER, ECONFIG, EFAILED = 11, 12, 13, 14, 19, 22, 23, 25
EOVERLOAD, EBUSY, ERAISED, EMETHOD = 5, 16, 29, 30

TIMEOUT_MAX = 86400.0
GRACE = 1  # The seconds by which the library may be late. Its own timeout comes first, and says more.
KEY_SIZE_MAX = 255


class Error(Exception):
    """The base of all errors. `code` is the number that <troupe/error.h> has for it.

    If `Node.result` has raised it, `state` is the job's: "no_consumer", "waiting", "running" or "retrying" in a
    Timeout, "dead" in Failed, and "unknown" in NotFound. It is empty if the topic has not answered.
    """

    code = 0
    state = ""


class Timeout(Error, TimeoutError):
    """No answer came in time, there was no room to send, or a close was cut short."""

    code = ETIMEOUT


class NotFound(Error, LookupError):
    """There is no such subscriber, actor, node, service or method."""

    code = ENOENT


class Stopped(Error):
    """The node or the subscription is closed, the node is rejoining, or the other side has stopped."""

    code = ESTOPPED


class Invalid(Error, ValueError):
    """An option, a name or a body is wrong."""

    code = EINVAL


class IdInUse(Invalid):
    """An append has stored nothing, because a different entry has had its id in the last hour."""

    code = EEXIST


class Duplicate(Error):
    """With `duplicate_ok=False`: the topic has this entry already. `seq` is its number, or None if it has a delay."""

    code = EEXIST
    seq: int | None = None


class Failed(Error):
    """The other side has refused or raised. An error that a contract declares has a `name` and `fields`."""

    code = EFAILED
    name = ""
    fields: Mapping[str, Any] = MappingProxyType({})


class Retry(Exception):
    """A consumer's handler raises it to fail this try, and to get the entry again after `delay` seconds.

    The delay replaces the back-off, and may be up to 49 days. After the last try, the entry is a dead letter all the
    same, with `text` as its error. No traceback is logged.
    """

    def __init__(self, delay: float, text: str = "") -> None:
        self._delay_ms = check_milliseconds("delay", delay, 2**32 - 1)
        super().__init__(delay, check_text("text", text))
        self.delay, self.text = delay, text

    def __str__(self) -> str:
        return self.text or f"again in {self.delay} s"


CLASSES: dict[int, type[Error]] = {
    **dict.fromkeys((EFULL, ETIMEOUT), Timeout),
    **dict.fromkeys((ENOENT, ENOACTOR, ENODE, EUNREACHABLE, ENOSUBSCRIBER, EMETHOD), NotFound),
    **dict.fromkeys((EINVAL, EEXIST, ETOOBIG, ETYPE, EBODY, ECONFIG), Invalid),
    **dict.fromkeys((EREFUSED, EFAILED, ERAISED), Failed),
    ESTOPPED: Stopped,
}


def make_error(code: int, detail: str = "") -> Error:
    text, detail = _native.error_text(code), detail.strip()
    if code == ECONFIG:
        detail = detail.removeprefix("command line: ").removeprefix("configuration: ")
    if detail and detail != text:
        text = detail if code in (ESTOPPED, EFAILED, EBODY) else f"{text}: {detail}"
    error = CLASSES.get(code, Error)(text)
    error.code = code
    return error


def wrong_type(what: str, wanted: str, value: object) -> TypeError:
    return TypeError(f"{what} must be {wanted}, not {type(value).__name__}")


def check_text(what: str, value: str) -> str:
    if not isinstance(value, str):
        raise wrong_type(what, "a str", value)
    return value


def check_name(what: str, value: str) -> str:
    if not check_text(what, value) or "\0" in value:
        raise Invalid(f"{what} must not be empty or contain a zero byte")
    return value


def check_key(what: str, value: str) -> str:
    if len(check_text(what, value).encode()) > KEY_SIZE_MAX:
        raise Invalid(f"{what} must have at most {KEY_SIZE_MAX} bytes")
    return value


def check_integer(what: str, value: int, bits: int) -> int:
    if not hasattr(value, "__index__"):
        raise wrong_type(what, "an int", value)
    if not 0 <= value < 1 << bits:
        raise Invalid(f"{what} must be from 0 to 2**{bits} - 1, not {value}")
    return int(value)


def check_milliseconds(what: str, seconds: float, limit_ms: int) -> int:
    """Takes seconds, and rounds them up."""
    try:
        if 0 <= seconds * 1000 <= limit_ms:
            return math.ceil(seconds * 1000)
    except TypeError:
        raise wrong_type(what, "a number of seconds", seconds) from None
    raise Invalid(f"{what} must be from 0 to {limit_ms // 1000} seconds, not {seconds}")


def check_timeout(timeout: float) -> float:
    """Returns the seconds, cut at the library's limit of a day."""
    try:
        if timeout >= 0:
            return timeout if timeout < TIMEOUT_MAX else TIMEOUT_MAX
    except TypeError:
        raise wrong_type("timeout", "a number of seconds", timeout) from None
    raise Invalid(f"timeout must be 0 or more seconds, not {timeout}")
