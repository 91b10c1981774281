# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A Troupe node in a Python program. `troupe.aio` has the same names for asyncio.

    with troupe.Node(seeds="127.0.0.1:7001") as node:
        node.publish("orders", {"item": "tea"})

The node logs to the logger `troupe`, and a record's attribute `troupe` has its fields. If Python falls behind,
`log.dropped` counts the lost records. With the option `admin.socket`, the commands can inspect the node.
"""

import contextlib as _contextlib
import importlib as _importlib
import typing as _typing

# Python's OpenSSL must load first. The library would load the system's, which may be too old for it, as under conda.
with _contextlib.suppress(ImportError):
    import ssl as _ssl  # noqa: F401

from . import _native
from ._blocking import Actor, Node, Ref, Subscription
from ._consumer import Consumer
from ._errors import Duplicate, Error, Failed, IdInUse, Invalid, NotFound, Retry, Stopped, Timeout
from ._feeds import escape, unescape
from ._jobs import DeadLetter, Schedule
from ._message import Entry, Message, Outage, State, StatePage
from ._typed import Typed, define_contract

__all__ = ["Actor", "Consumer", "DeadLetter", "Duplicate", "Entry", "Error", "Failed", "IdInUse", "Invalid", "Message",
           "Node", "NotFound", "Outage", "Ref", "Retry", "Schedule", "State", "StatePage", "Stopped", "Subscription",
           "Timeout", "Typed", "define_contract", "escape", "unescape"]
__version__ = _native.version

for _error in Duplicate, Error, Failed, IdInUse, Invalid, NotFound, Retry, Stopped, Timeout:
    _error.__module__ = __name__  # For tracebacks.

if _typing.TYPE_CHECKING:
    from . import aio as aio  # noqa: F401
else:
    def __getattr__(name):
        """Importing asyncio takes time, so `troupe.aio` is imported at its first use."""
        if name != "aio":
            raise AttributeError(f"module 'troupe' has no attribute {name!r}")
        return _importlib.import_module(".aio", __name__)
