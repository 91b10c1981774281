# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Finds the brightest spot in each of the camera's frames. Workers share the frames: worker.py SEED"""

import os
import sys

import troupe


def find_spot(message: troupe.Message) -> dict[str, int]:
    frame = message.array()  # A read-only view; with shared memory, of the camera's own copy.
    row, column = divmod(int(frame.argmax()), frame.shape[1])
    return {"row": row, "column": column, "worker": os.getpid()}


with troupe.Node({"link.shared_memory": True}, seeds=sys.argv[1]) as node:
    node.subscribe("frames", find_spot, group="workers")
    node.run()
