#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Commands send and print messages in batches. No message is late for that, and every failure is told exactly."""

import contextlib
import json
import os
import select
import signal
import sqlite3
import subprocess
import sys

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import SLOWNESS, TOOL, Fleet, run, wait  # noqa: E402

PATIENCE = 60 * SLOWNESS
PIPES = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}


class Stage(contextlib.ExitStack):
    def __init__(self):
        super().__init__()
        fleet = self.enter_context(Fleet(1))
        self.node = fleet[0]
        self.store = self.node.options["store.url"] = f"{self.node.folder}/store.db"
        fleet.start()
        self.tool("ping", "--up", f"--timeout={int(PATIENCE)}s")

    def start(self, *words, **options):
        process = subprocess.Popen([TOOL, *words, "--socket", self.node.admin], bufsize=0, **PIPES | options)
        self.enter_context(process)
        self.callback(process.kill)
        return process

    def tool(self, *words, given="", code=0):
        """Returns the lines of the output, and the complaints."""
        process = self.start(*words)
        out, complaints = process.communicate(given.encode(), PATIENCE)
        assert process.returncode == code, (words, process.returncode, complaints)
        return out.decode().splitlines(), complaints.decode()

    def sub(self, *words):
        process = self.start("sub", "--raw", *words)
        assert line_of(process.stderr) == "subscribed"
        return process

    def consumer(self):
        return json.loads(self.tool("durable", "t", "--json")[0][0])["consumers"][0]


def line_of(pipe):
    assert select.select([pipe], [], [], PATIENCE)[0], "no line has come"
    return pipe.readline().decode().rstrip("\n")


def numbers(first, last):
    return "".join(f"{number}\n" for number in range(first, last + 1))


def recorded(body, **members):
    return json.dumps({"topic": "t", "body": str(body), **members}) + "\n"


def each_durable_line_gets_its_number():
    with Stage() as stage:
        lines = [*map(str, range(2500)), "", "\x01" * 40000, "x" * 65536, *['"' * 500] * 300]
        out, _ = stage.tool("pub", "t", "--durable", "--lines", given="\n".join(lines))
        assert out == [f"stored as {seq + 1}" for seq in range(len(lines))]
        assert stage.tool("sub", "t", "--consumer=c", "--raw", f"--count={len(lines)}")[0] == lines
        assert stage.consumer()["lag"] == 0
        words = "pub", "u", "--durable", "--lines"
        assert stage.tool(*words, "--json", given="a\nb")[0] == ['{"ok":true,"seq":1}', '{"ok":true,"seq":2}']
        assert stage.tool(*words, "--delay=1h", given="a\nb")[0] == ["stored for later"] * 2
        assert stage.tool(*words, "--delay=1h", "--json", given="a")[0] == ['{"ok":true,"delayed":true}']


def durable_lines_share_their_commits():
    with Stage() as stage, contextlib.closing(sqlite3.connect(stage.store, timeout=PATIENCE)) as database:
        stage.tool("pub", "t", "--durable", "--lines", given=numbers(1, 5000))
        assert database.execute("SELECT max(turn) FROM troupe_writers").fetchone()[0] < 2500


def a_slow_pipe_is_sent_and_printed_at_once():
    with Stage() as stage:
        plain, durable = stage.sub("t"), stage.sub("t", "--consumer=c")
        pub, append = stage.start("pub", "t", "--lines"), stage.start("pub", "t", "--lines", "--durable")
        replay = stage.start("replay", "--fast")
        for seq in 1, 2, 3:
            for source, line, sink in (pub, "a\n", plain), (replay, recorded("a"), plain), (append, "a\n", durable):
                source.stdin.write(line.encode())
                assert line_of(sink.stdout) == "a"
            assert line_of(append.stdout) == f"stored as {seq}"
            wait(PATIENCE, "the acknowledgement", lambda: stage.consumer()["lag"] == 0)


def a_failure_names_the_lines_in_doubt():
    """The node either says that its commit is late, or does not answer."""
    for is_frozen in False, True:
        with Stage() as stage, contextlib.closing(sqlite3.connect(stage.store, timeout=PATIENCE)) as database:
            stage.tool("pub", "t", "--durable", "0")
            pub = stage.start("pub", "t", "--durable", "--lines", f"--timeout={int(2000 * SLOWNESS)}")
            pub.stdin.write(b"1\n")
            assert line_of(pub.stdout) == "stored as 2"
            stage.node.signal(signal.SIGSTOP) if is_frozen else database.execute("BEGIN IMMEDIATE")
            out, complaints = pub.communicate(numbers(2, 1000).encode(), PATIENCE)
            stage.node.signal(signal.SIGCONT) if is_frozen else database.rollback()
            assert pub.returncode == 4 and not out, (pub.returncode, out)
            assert b"at line 2; the lines before it were stored; lines 2 to 1000 may be" in complaints, complaints
    with Stage() as stage:
        _, complaints = stage.tool("pub", "t", "--durable", "--lines", given="a\nb\n" + "x" * 70000 + "\nc", code=1)
        assert complaints.endswith("stopped at line 3; the lines before it were stored\n"), complaints
        stage.node.kill()
        assert stage.tool("pub", "t", "--durable", "--lines", given="a\nb", code=3)[1].endswith("stopped at line 1\n")


def a_consumer_acknowledges_only_what_it_has_written():
    with Stage() as stage:
        stage.tool("pub", "t", "--durable", "--lines", given=numbers(10001, 20000))
        with open("/dev/full", "w") as full:
            assert stage.start("sub", "t", "--consumer=c", stdout=full).wait(PATIENCE) == 1
        wait(PATIENCE, "the entries' return", lambda: stage.consumer()["in_flight"] == 0)
        assert stage.consumer()["lag"] == 10000
        for taken in 10, 100, 300:
            left = stage.consumer()["lag"]
            sub = stage.start("sub", "t", "--consumer=c", "--raw")
            head = subprocess.Popen(["head", f"-{taken}"], stdin=sub.stdout, stdout=subprocess.DEVNULL)
            sub.stdout.close()
            assert head.wait(PATIENCE) == 0 and sub.wait(PATIENCE) != 0
            wait(PATIENCE, "the entries' return", lambda: stage.consumer()["in_flight"] == 0)
            assert left - taken <= stage.consumer()["lag"] <= left - taken + 200
        left = stage.consumer()["lag"]
        rest, _ = stage.tool("sub", "t", "--consumer=c", "--raw", f"--count={left}")
        assert rest == numbers(20001 - left, 20000).split()


def a_reader_that_stalls_holds_up_no_stop():
    with Stage() as stage:
        stage.tool("pub", "t", "--durable", "--lines", given=numbers(1, 100))
        stage.sub("t", "--consumer=c")
        wait(PATIENCE, "an entry in the pipe", lambda: stage.consumer()["in_flight"] > 0)
        stage.node.signal(signal.SIGTERM)
        stage.node.process.wait(20 * SLOWNESS)  # Less than the consumer's timeout.


def lines_stay_whole_in_a_shared_pipe():
    with Stage() as stage:
        reader, writer = os.pipe()
        subs = [stage.start("sub", "t", "--raw", "--count=600", stdout=writer) for _ in range(2)]
        os.close(writer)
        assert [line_of(sub.stderr) for sub in subs] == ["subscribed"] * 2
        lines = ["a" * 1900, "b" * 3000]
        stage.tool("pub", "t", "--lines", given="\n".join(lines * 300))
        with open(reader) as pipe:
            assert set(pipe.read().splitlines()) == set(lines)


def a_replay_keeps_its_order_and_stops_at_a_wrong_line():
    with Stage() as stage:
        lines = [recorded(number) for number in range(2500)]
        lines[1200] = recorded("x" * 200000, type="troupe.blob")
        sub = stage.sub("t", "--count=2501")
        with open(f"{stage.store}.in", "w") as file:
            file.writelines([*lines, "\n", recorded("wrong", type="no.such"), recorded("late")])
        replay = stage.start("replay", "--fast", file.name)
        got = [line_of(sub.stdout) for _ in lines]
        assert got == [json.loads(line)["body"] for line in lines]
        assert replay.wait(PATIENCE) == 1 and b"stopped at line 2502" in replay.stderr.read()
        stage.tool("pub", "t", "end")
        assert line_of(sub.stdout) == "end"


if __name__ == "__main__":
    sys.exit(run([each_durable_line_gets_its_number, durable_lines_share_their_commits,
                  a_slow_pipe_is_sent_and_printed_at_once, a_failure_names_the_lines_in_doubt,
                  a_consumer_acknowledges_only_what_it_has_written, a_reader_that_stalls_holds_up_no_stop,
                  lines_stay_whole_in_a_shared_pipe,
                  a_replay_keeps_its_order_and_stops_at_a_wrong_line]))
