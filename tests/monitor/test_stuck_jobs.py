#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""An operator sees every stuck job: in Chromium, in the commands and in the metrics. The workers are Python's."""

import json
import re
import subprocess
import sys
from typing import Any

from watched import Watched, node_with_store, python_guest

from fleet import TOOL, run, wait
from views import HEALTHY, SHARED, Views

LABELS = 'topic="jobs",consumer="billing"'


def describe(node: Watched, topic: str = "jobs") -> dict[str, Any]:
    consumer: dict[str, Any] = json.loads(node.tool("durable", topic, "--json"))["consumers"][0]
    return consumer


def a_hung_job_is_named_with_its_worker_although_others_finish() -> None:
    program = """
node.append("jobs", "quick")
node.append("jobs", "hang")
workers = node.consume("jobs", "billing", lambda entry: time.sleep(600 * (entry.text == "hang")), workers=2)
print(flush=True)
while True:
    node.append("jobs", "quick")
    time.sleep(0.5)"""
    with node_with_store() as node, python_guest(node, "py", program) as guest:
        views = Views(node)
        views.expect(HEALTHY, r"Job 2 of billing in the durable topic jobs has run on py for \d+ s\.", seconds=90)
        assert re.fullmatch(r"2, for \d+ s on py", views.rows("consumers")[0]["Oldest running job"])
        assert node.metrics()[f'troupe_durable_oldest_job_seconds{{{LABELS},worker="py"}}'] >= 30
        assert re.search(r"Oldest running jobs\n.*\n +2 +\d+ +py +billing +jobs\n", node.tool("top"))
        assert re.search(r"\nbilling: job 2 has run on py for \d+ s\n\n.*\n.* none +default +1000 +0\n",
                         node.tool("durable", "jobs"))
        views.look("hung")

        # No other worker waits, so no request makes the topic look at the job.
        guest.kill()
        wait(60, "the job is held no more", lambda: describe(node)["in_flight"] == 0)
        views.expect("! The durable topic jobs has no worker for billing")
        assert describe(node)["last_error"] == "node_lost" and "has run on" not in str(views.lines())


def jobs_that_keep_failing_are_counted_with_their_latest_error() -> None:
    program = """
def bill(entry):
    if entry.text != "0":
        raise KeyError("price")
def call(entry):
    raise troupe.Retry(600, "rate limit")
workers = node.consume("jobs", "billing", bill, results=True), node.consume("calls", "phone", call)
node.append("calls", "later")
print(flush=True)
for number in range(1, 10000):
    node.append("jobs", str(number % 5))
    time.sleep(0.2)"""
    with node_with_store() as node, python_guest(node, "py", program):
        views = Views(node)
        views.expect(r"! Jobs of billing in the durable topic jobs keep failing\. Jobs to try again: \d+\. "
                     "The latest error: KeyError: 'price'", seconds=90)
        row, = (row for row in views.rows("consumers") if row["Topic"] == "jobs")
        assert row["State"] == "retrying" and row["Latest error"].endswith(" s ago: KeyError: 'price'"), row
        assert node.metrics()[f"troupe_durable_consumer_retrying{{{LABELS}}}"] > 0
        assert f'troupe_durable_error_age_seconds{{{LABELS},error="KeyError"}}' in node.metrics()
        assert re.search(r"\nbilling: job \d+ failed \d+ s ago: KeyError: 'price'\n", node.tool("durable", "jobs"))
        views.expect(r"Jobs of phone in the durable topic calls wait for another try: 1\.")
        views.look("retrying")

        words = [TOOL, "durable", "jobs", "result", "--seq", "1", "--consumer", "billing", "--socket", node.admin]
        wait(30, "the command names the error", lambda: "after this error: KeyError: 'price'" in subprocess.run(
            words, capture_output=True, text=True, check=False).stderr)
        with python_guest(node, "asker", """
try:
    node.result("jobs", "billing", 1, timeout=0.1)
except troupe.Timeout as error:
    assert "after this error: KeyError: 'price'" in str(error), error"""):
            pass


def a_job_that_has_failed_is_still_a_problem_after_a_restart() -> None:
    program = """
workers = node.consume("jobs", "billing", lambda entry: 1 / 0, backoff=3600)
node.append("jobs", "bill")"""
    with node_with_store() as node, python_guest(node, "py", program):
        wait(30, "the job has failed", lambda: describe(node)["retrying"] == 1)
        node.end()
        node.start()
        wait(60, "it is up", lambda: node.get("/ready")[0] == 200)
        Views(node).expect(r"! Jobs of billing in the durable topic jobs keep failing\.", seconds=90)


def a_dead_letter_names_its_error_and_its_command() -> None:
    program = """
workers = node.consume("jobs", "billing", lambda entry: entry.give_up("no such <b>customer</b>"), timeout=5, tries=3)
node.append("jobs", "bill")"""
    with node_with_store() as node, python_guest(node, "py", program):
        Views(node).expect(r"! The durable topic jobs has dead letters: 1\. `troupe durable jobs dead` lists them\. "
                           "The latest error: no such <b>customer</b>")
        assert "no such <b>customer</b>" in node.tool("durable", "jobs", "dead")
        assert re.search(r" 1024 +5000 +3 +1000 +0\n", node.tool("durable", "jobs"))


def entries_that_nobody_reads_are_noted_also_after_a_restart() -> None:
    note = r"The durable topic jobs has no consumer and no reader\. Entries that wait: 200\."
    with node_with_store() as node:
        node.tool("pub", "jobs", "--durable", "--lines", "job\n" * 200)
        Views(node).expect(HEALTHY, note)
        node.kill()
        node.start()
        wait(60, "it is up", lambda: node.get("/ready")[0] == 200)
        views = Views(node)
        views.expect(HEALTHY, note)

        node.tool("durable", "jobs", "read")
        wait(30, "a log that is read needs no consumer", lambda: "jobs" not in str(views.lines()))


with SHARED:
    sys.exit(run([
        a_hung_job_is_named_with_its_worker_although_others_finish,
        jobs_that_keep_failing_are_counted_with_their_latest_error,
        a_job_that_has_failed_is_still_a_problem_after_a_restart,
        a_dead_letter_names_its_error_and_its_command,
        entries_that_nobody_reads_are_noted_also_after_a_restart,
    ]))
