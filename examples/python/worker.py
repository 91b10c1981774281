# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Finds the brightest spot in each of the camera's frames. Workers share the frames: worker.py SEED"""

import os
import sys

import troupe


def find_spot(message: troupe.Message) -> dict[str, int]:
    frame = message.array()  # A read-only view; on the camera's host, of shared memory.
    row, column = divmod(int(frame.argmax()), frame.shape[1])
    return {"row": row, "column": column, "worker": os.getpid()}


with troupe.Node(seeds=sys.argv[1]) as node:
    node.subscribe("frames", find_spot, group="workers")
    node.run()
