# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The package's logger. A client may choose a topic's name, which must neither forge a line nor steer a terminal."""

import collections
import logging
import time
import traceback

log = logging.getLogger("troupe")

FAILURES_MAX, FAILURES_PERIOD = 10, 10.0


class FailureLimit:
    """A traceback takes long to write, so a handler that raises on every message would slow its whole topic."""

    def __init__(self) -> None:
        self._logged_at: collections.deque[float] = collections.deque(maxlen=FAILURES_MAX)

    def choose_level(self) -> int:
        """Only so many failures in each period are errors."""
        now = time.monotonic()
        if len(self._logged_at) == FAILURES_MAX and now - self._logged_at[0] < FAILURES_PERIOD:
            return logging.DEBUG

        self._logged_at.append(now)
        return logging.ERROR


def printable(text: str) -> str:
    """Escapes line ends, control characters and marks of direction, as `repr` does."""
    if text.isprintable():
        return text
    return "".join(letter if letter.isprintable() else repr(letter)[1:-1] for letter in text)


def printable_part(part: str) -> str:
    """Takes one part of a traceback. If that is an exception's text, its further lines are indented."""
    is_text = not part.startswith((" ", "\n"))
    lines = (printable(line.replace("\t", " ")) for line in part.removesuffix("\n").split("\n"))
    return ("\n  " if is_text else "\n").join(lines)


def escape_record(record: logging.LogRecord) -> bool:
    """Escapes the arguments, and also the traceback, because an error's text often repeats a name."""
    if isinstance(record.args, tuple):
        record.args = tuple(printable(str(value)) if isinstance(value, (str, BaseException)) else value
                            for value in record.args)

    if record.exc_info:
        parts = traceback.format_exception(*record.exc_info)
        text = "\n".join(map(printable_part, parts))
        if text + "\n" != "".join(parts):  # Otherwise the program's formatter chooses the form.
            record.exc_text = text
    return True


log.addFilter(escape_record)
