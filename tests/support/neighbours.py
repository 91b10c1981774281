# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Clients of a gate (gate.py) that do no harm. They are a process of their own: threads of the script that attacks
the server would wait for each other, and the server would seem slow.

    python3 neighbours.py HOST PORT IS_ENCRYPTED

Each line that it reads is answered by a list of the seconds that answers took since the last one."""

import json
import select
import subprocess
import sys
import time

from gate import PATIENCE, dial, echo

NEIGHBOURS = 4  # So many that each dispatcher of a small machine has some.
ROUNDS = 300  # Answers that are counted at least.
PAUSE = 0.001


class Neighbours:
    """Served all the while; they don't get what floods are sent."""

    def __init__(self, gate):
        host, port = gate.address
        self.process = subprocess.Popen([sys.executable, __file__, host, str(port), str(int(gate.is_encrypted))],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def __enter__(self):
        return self

    def look(self):
        """The times to an answer since the last look."""
        self.process.stdin.write("look\n")
        self.process.stdin.flush()
        line = self.process.stdout.readline()
        assert line, "a neighbour was not answered, or sent away"
        return json.loads(line)

    def pace(self):
        """What 99 of 100 answers took at most since the last look."""
        times = sorted(self.look())
        return times[len(times) * 99 // 100]

    def __exit__(self, kind, *_):
        if kind is not None:
            self.process.kill()
        self.process.stdin.close()
        self.process.wait(PATIENCE)
        self.process.stdout.close()


def main(host, port, is_encrypted):
    clients = [dial((host, int(port)), is_encrypted == "1") for _ in range(NEIGHBOURS)]
    times, is_asked = [], False
    for client in clients:
        echo(client, b"alone")
    while True:
        for client in clients:
            begin = time.monotonic()
            echo(client, b"hello" * 20)
            times.append(time.monotonic() - begin)
            time.sleep(PAUSE)
        if not is_asked and select.select([sys.stdin], [], [], 0)[0]:
            if not sys.stdin.readline():
                return
            is_asked = True
        if is_asked and len(times) >= ROUNDS:
            print(json.dumps(times), flush=True)
            times, is_asked = [], False


if __name__ == "__main__":
    main(*sys.argv[1:])
