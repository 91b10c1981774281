#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Asks and requests stay in their trace, on nodes that run programs/asks.c. `top` and the log name what waits."""

import contextlib
import json
import os
import re
import subprocess
import sys
import uuid

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from collector import Collector  # noqa: E402
from fleet import TOOL, Fleet, Node, are_whole, run, wait  # noqa: E402

SPAN, STATE = "00f067aa0ba902b7", "ot=th:8,shop=a"
CALL = ["client relay.hops/run", " server relay.hops/run"]


class Asks(Node):
    program = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-trace-asks")

    def launch(self, flags, log):
        self.process = subprocess.Popen([self.program, *flags], stdout=log, stderr=log)

    def command(self, *words):
        return [TOOL, *words, "--socket", self.admin, "--timeout", "30000"]

    def tool(self, *words):
        return subprocess.run(self.command(*words), stdout=subprocess.PIPE, text=True).stdout

    def traced(self, *words, state=STATE):
        trace = uuid.uuid4().hex
        return trace, self.tool(*words, f"--header=traceparent=00-{trace}-{SPAN}-01", f"--header=tracestate={state}")

    def call(self, way, state=STATE, **plan):
        return self.traced("call", "relay.hops.run", json.dumps({"own": way} | plan), state=state)

    @contextlib.contextmanager
    def calling(self, way):
        with subprocess.Popen(self.command("call", "relay.hops.run", json.dumps({"own": way}))) as caller:
            try:
                yield
            finally:
                caller.kill()

    def contexts(self, event):
        return re.findall(event + r".*<(.*)\|(.*)>", self.log())


@contextlib.contextmanager
def cluster(*names, has_store=False, **options):
    with Collector() as collector, Fleet(len(names), Asks, **{"trace.endpoint": collector.url}, **options) as fleet:
        for node, name in zip(fleet, names):
            node.options |= {"node.name": name} | ({"store.url": f"{fleet.folder}/db"} if has_store else {})
        fleet.start()
        wait(60, "a request is answered", lambda: are_whole(fleet.nodes) and fleet[0].call("topic")[1])
        yield collector, fleet[0], fleet[-1]


def receiver_and_callback_are_in_the_trace():
    for names in ["one"], ["near", "far"]:
        with cluster(*names) as (collector, near, far):
            for padding, message in (0, "relay.plan"), (8, "troupe.blob"), (900000, "troupe.blob"):
                for way, name in ("topic", "prices/request"), ("actor", f"{message}/ask"), ("entity", "cart/ask"):
                    trace, seen = near.call(way, padding=padding)
                    collector.await_tree([*CALL, f"  client {name}"], trace, SPAN)
                    _, server, ask = (span for _, span in collector.walk(trace, SPAN))
                    assert json.loads(seen) == {"header": STATE, "current": f"00-{trace}-{server['spanId']}-01"}
                    assert far.contexts("asks.asked")[-1] == (f"00-{trace}-{ask['spanId']}-01", STATE), (way, padding)
                    assert ask["traceState"] == STATE and "status" not in ask


def a_request_keeps_its_headers_and_a_refusal_fails_its_span():
    with cluster("one") as (collector, node, _):
        with subprocess.Popen(node.command("sub", "prices", "--json", "--count", "1"), stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE) as sub:
            assert sub.stderr.readline() == b"subscribed\n"
            node.call("topic")
            assert [each["name"] for each in json.load(sub.stdout)["headers"]] == ["zone", "traceparent", "tracestate"]
        trace, _ = node.call("actor", fails=True)
        collector.await_tree([*CALL, "  client relay.plan/ask"], trace, SPAN)
        assert list(collector.walk(trace, SPAN))[-1][1]["error.type"] == "TROUPE_EBUSY"


def a_tracestate_is_cut_between_members_or_ignored():
    members = [f"k{i}={'v' * 97}" for i in range(8)]
    with cluster("one") as (_, node, _):
        for given, kept in ((",".join(members), ",".join(members[:5])), ("a=1, ,b=2", "a=1, ,b=2"), ("a=1,b", ""),
                            ("a=1=2", ""), ("a=\x01", ""), (",".join(["a=1"] * 40), ",".join(["a=1"] * 32))):
            assert json.loads(node.call("entity", given)[1])["header"] == kept, given
        alone = node.tool("call", "relay.hops.run", '{"own":"topic"}', "--header", "tracestate=a=1")
        assert json.loads(alone)["header"] == ""


def a_loop_of_asks_leaves_its_trace():
    with cluster("one") as (collector, node, _):
        trace, seen = node.call("actor", hops=120)
        assert json.loads(seen)["current"] == ""
        collector.await_tree(CALL + ["  client relay.plan/ask"] * 100, trace, SPAN)


def a_thread_passes_its_trace_on_and_only_a_request_begins_one():
    with cluster("one", has_store=True) as (collector, node, _):
        trace, _ = node.traced("pub", "jobs", "x", "--durable")
        collector.await_tree(["consumer jobs/asks", " client entity/ask", " client prices/request",
                              " client troupe.text/ask"], trace, SPAN)
        assert [(parent[3:35], state) for parent, state in node.contexts("asks.asked")[-3:]] == [(trace, STATE)] * 3
        assert {span["name"] for span in collector.spans if "parentSpanId" not in span} == {"prices/request"}


def the_command_request_begins_a_trace_unless_it_is_given_one():
    with cluster("one") as (collector, node, _):
        for headers in [], [f"--header=h{i}=x" for i in range(32)]:
            before = len(node.contexts("asks.asked"))
            node.tool("request", "prices", "x", *headers)
            parent = node.contexts("asks.asked")[before][0]
            assert parent
            wait(30, "its span", lambda: any(span["spanId"] == parent[36:52] and span["name"] == "prices/request"
                                             and "status" not in span for span in collector.spans))
        trace, _ = node.traced("request", "prices", "x")
        assert node.contexts("asks.asked")[-1] == (f"00-{trace}-{SPAN}-01", STATE)
        node.tool("request", "nobody", "x")
        wait(30, "a failure", lambda: any(s["name"] == "nobody/request" and "status" in s for s in collector.spans))


def top_lists_deferred_calls_and_lost_spans():
    with cluster("one", **{"trace.spans_per_second_max": 1}) as (_, node, _):
        with node.calling("never"):
            wait(30, "it is listed", lambda: re.search(r"deferred calls\n.*\none .* relay.hops.run ", node.tool("top")))
        assert re.search(r"Spans\n.*LOST\none .*rate\W+[1-9]", node.tool("top")), node.tool("top")


def the_log_names_entities_by_kind_and_key():
    with cluster("near", "far", **{"flow.stall_ms": 500}) as (_, near, far):
        with near.calling("block"):
            wait(30, "it is slow", lambda: "receive.slow path=cart/bob " in far.log())
        assert near.call("entity")[1]
        with near.calling("stall"):
            wait(30, "it stalls", lambda: all("stalled receiver=cart/ann " in node.log() for node in (near, far)))


if __name__ == "__main__":
    sys.exit(run([
        receiver_and_callback_are_in_the_trace,
        a_request_keeps_its_headers_and_a_refusal_fails_its_span,
        a_tracestate_is_cut_between_members_or_ignored,
        a_loop_of_asks_leaves_its_trace,
        a_thread_passes_its_trace_on_and_only_a_request_begins_one,
        the_command_request_begins_a_trace_unless_it_is_given_one,
        top_lists_deferred_calls_and_lost_spans,
        the_log_names_entities_by_kind_and_key,
    ]))
