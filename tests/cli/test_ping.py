#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""What `troupe ping --up` says when its time is over. The node that it asks is played here, answer by answer."""

import json
import os
import socket
import struct
import subprocess
import sys
import tempfile
import threading

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import run  # noqa: E402

TOOL = os.environ["TROUPE_TOOL"]
WEAK = {"ok": True, "node": "127.0.0.1:7000", "state": "weakly_up"}
LATE = {"ok": False, "error": "TROUPE_ETIMEOUT", "text": "no answer in time"}
MISSING = {"ok": False, "error": "TROUPE_ENODE", "text": "no such member"}


def serve(listener, answers):
    for answer in answers:
        with listener.accept()[0] as client:
            (size,) = struct.unpack("<I", client.recv(4, socket.MSG_WAITALL))
            client.recv(size, socket.MSG_WAITALL)
            body = json.dumps(answer).encode()
            client.sendall(struct.pack("<I", len(body)) + body)


def ping(*answers):
    """The exit code and the complaint of a ping that gets these answers, one a try."""
    with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX) as listener:
        path = os.path.join(folder, "admin.sock")
        listener.bind(path)
        listener.listen()
        node = threading.Thread(target=serve, args=(listener, answers), daemon=True)
        node.start()
        command = [TOOL, "ping", "127.0.0.1:7000", "--up", "--timeout", "60000", "--socket", path]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        node.join()
        return done.returncode, done.stderr


def a_member_that_was_seen_and_then_answers_too_late_is_not_up():
    code, complaint = ping(WEAK, LATE)
    assert code == 4 and "not up" in complaint and "in time" not in complaint, (code, complaint)


def a_member_that_was_never_seen_does_not_answer():
    code, complaint = ping(MISSING, LATE)
    assert code == 4 and "no answer in time" in complaint, (code, complaint)


def a_member_that_has_gone_since_it_was_seen_does_not_answer():
    code, complaint = ping(WEAK, MISSING, LATE)
    assert code == 4 and "no answer in time" in complaint, (code, complaint)


CASES = [
    a_member_that_was_seen_and_then_answers_too_late_is_not_up,
    a_member_that_was_never_seen_does_not_answer,
    a_member_that_has_gone_since_it_was_seen_does_not_answer,
]

if __name__ == "__main__":
    sys.exit(run(CASES))
