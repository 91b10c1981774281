#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Tracing on one node that runs programs/relay.c. A NATS client makes the calls, because it can send any header. The
shop's test follows a trace through three nodes. TROUPE_TEST_OTEL_TUI names that program, for one more case."""

import contextlib
import email.utils
import fcntl
import json
import os
import pty
import re
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import termios
import threading
import time
import urllib.request
from pathlib import Path

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from collector import Collector  # noqa: E402
from fleet import SLOWNESS, TOOL, free_port, free_ports, run, wait  # noqa: E402
from skips import need  # noqa: E402

PROGRAM = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests", "troupe-trace-relay")
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}
TRACE, SPAN = "4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7"
SAMPLED, UNSAMPLED = f"00-{TRACE}-{SPAN}-01", f"00-{TRACE}-{SPAN}-00"
CLIENT, SERVER = "client relay.hops/run", "server relay.hops/run"


class Relay(contextlib.ExitStack):
    def __init__(self, *flags, has_store=False, **environment):
        super().__init__()
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        nats, self.monitor = free_ports(2)
        flags += (f"--store.url={self.folder}/db",) if has_store else ()
        with open(self.folder / "log", "w") as log:
            self.process = self.enter_context(subprocess.Popen(
                [PROGRAM, f"--nats.address=127.0.0.1:{nats}", f"--monitor.address=127.0.0.1:{self.monitor}",
                 f"--admin.socket={self.folder}/sock", *flags], stderr=log, env=ENVIRONMENT | environment))
        self.push(self.end)
        wait(30, "the node opens", lambda: "relay.open" in self.log() or self.process.poll() is not None)
        assert self.process.poll() is None, self.log()
        connection = self.enter_context(socket.create_connection(("127.0.0.1", nats), timeout=30 * SLOWNESS))
        self.stream = self.enter_context(connection.makefile("rwb"))
        self.stream.write(b'CONNECT {"headers":true,"verbose":false}\r\nSUB reply 1\r\n')

    def end(self, error, *_):
        self.process.terminate()
        status = self.process.wait(60)
        self.last_log = self.log()
        if error or status != 0:
            print(self.last_log[-3000:])
        assert status == 0

    def log(self):
        return (self.folder / "log").read_text()

    def ids(self, event):
        """The trace's id in each record of that event, or ""."""
        return ["".join(re.findall(r"trace_id=(\w+)", line)) for line in self.log().splitlines() if event in line]

    def request(self, subject, header, body, name="traceparent"):
        head = "NATS/1.0\r\n" + (f"{name}: {header}\r\n" if header else "") + "\r\n"
        size = len(head.encode())
        self.stream.write(f"HPUB {subject} reply {size} {size + len(body)}\r\n{head}{body}\r\n".encode())
        self.stream.flush()
        while not (words := self.stream.readline().split())[0].endswith(b"MSG"):
            pass
        return self.stream.read(int(words[-1]) + 2)[int(words[-2]) if words[0] == b"HMSG" else 0:-2]

    def call(self, header=None, **plan):
        return json.loads(self.request("troupe.call.relay.hops.run", header, json.dumps(plan)) or "null")

    def counts(self):
        stats = subprocess.run([TOOL, "stats", "--json", "--socket", self.folder / "sock"], stdout=subprocess.PIPE)
        return json.loads(stats.stdout).get("trace")


def nested(*names):
    return [" " * depth + name for depth, name in enumerate(names)]


def await_tree(collector, wanted, trace=TRACE, parent=SPAN):
    collector.await_tree(wanted, trace, parent)


def without_its_own_options_a_node_traces_nothing():
    with Collector() as collector:
        with Relay(OTEL_EXPORTER_OTLP_ENDPOINT=collector.url, OTEL_EXPORTER_OTLP_HEADERS="bad") as node:
            assert node.call(SAMPLED) == {"header": SAMPLED, "current": ""}
            assert node.call(SAMPLED, hops=1) == {"header": "", "current": ""}
            for own in SAMPLED, "my own format":
                assert node.call(hops=2, own=own) == {"header": own, "current": ""}
            assert node.counts() is None and "trace_id" not in node.log()
        assert collector.requests == []


def log_records_have_the_id_without_a_collector():
    with Relay("--trace.enabled=true") as node:
        assert node.call(SAMPLED, hops=1) == {"header": SAMPLED, "current": SAMPLED}
        node.call(hops=1, fails=True)
        first, second, third, fourth = node.ids("relay.run")
        assert first == second == TRACE and third == fourth != TRACE and len(third) == 32
        assert node.ids("relay.result") == [TRACE, third] and node.ids("call.failed")[0] == third
        assert node.ids("relay.open") == [""]
        assert node.counts() == {"queued": 0, "exported": 0, "lost": {"rate": 0, "queue": 0, "export": 0}}


def nested_calls_are_one_tree_with_their_errors():
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}", "--node.name=one") as node:
        node.call(SAMPLED, hops=1, fails=True)
        await_tree(collector, nested(CLIENT, SERVER, CLIENT, SERVER))
        for span in collector.spans:
            assert (span["status"]["code"], span["error.type"]) == (2, "TROUPE_EREFUSED")
            assert (span["service.name"], span["service.instance.id"], span["rpc.method"]) == ("troupe", "one", "run")
        _, trace, last, _ = node.call()["current"].split("-")
        await_tree(collector, nested(CLIENT, SERVER), trace, None)
        assert list(collector.walk(trace))[-1][1]["spanId"] == last
        assert collector.requests[0][0] == "/v1/traces"


def a_header_of_the_program_is_the_parent_and_full_headers_fail_no_call():
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
        assert TRACE in node.call(hops=1, own=SAMPLED)["header"]
        await_tree(collector, nested(CLIENT, SERVER))
        seen = node.call(UNSAMPLED, hops=1, own="my own format")
        assert seen == {"header": "my own format", "current": UNSAMPLED}
        assert node.call(UNSAMPLED, hops=1, padding=4096 - 5)["header"] == ""


def a_malformed_header_is_ignored():
    malformed = ["x", SAMPLED[:-1], SAMPLED + "0", SAMPLED + "-more", SAMPLED.upper(), "ff" + SAMPLED[2:],
                 f"00-{'0' * 32}-{SPAN}-01", f"00-{TRACE}-{'0' * 16}-01", "01" + SAMPLED[2:] + "x", "a" * 900,
                 *(SAMPLED[:at] + wrong + SAMPLED[at + 1:] for at in range(55) for wrong in "g/:`é")]
    with Relay("--trace.enabled=true") as node:
        for header in malformed:
            current = node.call(header)["current"]
            assert re.fullmatch("00-[0-9a-f]{32}-[0-9a-f]{16}-00", current) and current[3:35] != header[3:35], header
        for header, read in (("01" + SAMPLED[2:] + "-more", SAMPLED), (SAMPLED[:-2] + "0b", SAMPLED[:-2] + "03"),
                             (SAMPLED[:-2] + "0a", SAMPLED[:-2] + "02")):
            assert node.call(header)["current"] == read
        assert SAMPLED.encode() in node.request("troupe.call.relay.hops.run", SAMPLED, "{}", name="Traceparent")


def a_trace_is_sampled_whole_or_not_at_all():
    with Collector() as collector:
        with Relay(f"--trace.endpoint={collector.url}", "--trace.sample_one_in=10") as node:
            assert node.call(UNSAMPLED, hops=2)["current"] == UNSAMPLED
            contexts = [node.call(hops=1)["current"] for _ in range(400)]
        sampled = [context[3:35] for context in contexts if context.endswith("01")]
        assert len({context[3:35] for context in contexts}) == 400 and 10 <= len(sampled) <= 100
        assert len(collector.spans) == 4 * len(sampled)  # The stop has sent the rest.
        assert all(collector.tree(trace) == nested(CLIENT, SERVER, CLIENT, SERVER) for trace in sampled)


def a_thread_continues_the_trace_of_an_entry():
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}", has_store=True) as node:
        node.request("troupe.append.jobs", SAMPLED, "job")
        await_tree(collector, nested("consumer jobs/relay", CLIENT, SERVER))
        node.request("troupe.append.jobs", "malformed", "job")
        wait(30, "the second job", lambda: len(node.ids("relay.job")) == 2)
        await_tree(collector, nested("consumer jobs/relay", CLIENT, SERVER), node.ids("relay.job")[1], None)
        assert node.ids("relay.job")[0] == TRACE
        assert [span["troupe.seq"] for span in collector.spans if span["kind"] == 5] == ["1", "2"]


def clients_that_ask_for_sampling_get_a_bounded_number_of_spans():
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}", "--trace.spans_per_second_max=5") as node:
        for _ in range(500):
            node.call(SAMPLED)
        wait(30, "the queue is empty", lambda: node.counts()["queued"] == 0)
        starts = [int(span["startTimeUnixNano"]) / 1e9 for span in collector.spans]
        assert 5 <= len(starts) <= 5 + 5 * (max(starts) - min(starts)) + 1
        assert node.counts()["exported"] == len(starts) and len(starts) + node.counts()["lost"]["rate"] >= 500


def fill_the_queue(node):
    """At 20 spans a second, it holds 80."""
    wait(60, "the queue is full", lambda: all(node.call(SAMPLED) for _ in range(20)) and node.counts()["lost"]["queue"])
    assert 80 <= node.counts()["queued"] <= 81  # Both spans of a call may begin at 79.


def a_dead_collector_costs_only_spans_and_may_come_late():
    port = free_port()
    with Relay(f"--trace.endpoint=http://127.0.0.1:{port}", "--trace.spans_per_second_max=20") as node:
        fill_the_queue(node)
        with urllib.request.urlopen(f"http://127.0.0.1:{node.monitor}/metrics") as metrics:
            assert re.search(rb'troupe_trace_lost_spans_total{reason="queue"} [1-9]', metrics.read())
        with Collector(port) as collector:
            wait(30, "the spans arrive", lambda: len(collector.spans) >= 80)


def a_backlog_of_full_batches_arrives_whole():
    port = free_port()
    with Relay(f"--trace.endpoint=http://127.0.0.1:{port}", "--trace.spans_per_second_max=10000") as node:
        for _ in range(600):
            node.call(SAMPLED)
        with Collector(port) as collector:
            wait(30, "the queue is empty", lambda: node.counts()["queued"] == 0)
            assert len(collector.spans) == 1200


def a_collector_that_never_answers_holds_up_no_call_and_no_stop():
    with Collector() as collector:
        collector.may_answer.clear()
        with Relay(f"--trace.endpoint={collector.url}") as node:
            node.call(SAMPLED)
            wait(30, "a request is in flight", lambda: collector.requests)
            assert all(node.call(SAMPLED) for _ in range(100))
        assert re.search(r"trace.unsent spans=\d{3}", node.last_log) and collector.spans == []


def a_refused_batch_is_counted_and_later_ones_arrive():
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
        collector.status = 503
        node.call()
        wait(30, "the batch is lost", lambda: node.counts()["lost"]["export"] == 2)
        assert "the collector answered 503" in node.log()
        collector.status, collector.is_chunked = 200, True
        for total in 2, 4, 6:
            node.call()
            wait(30, "the spans are accepted", lambda: node.counts()["exported"] == total)


def only_passing_failures_are_retried_and_not_too_early():
    def refusal(status, after):
        return f"HTTP/1.1 {status} No\r\nRETRY-after: {after}\r\nContent-Length: 0\r\n\r\n"

    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
        date = int(time.time()) + 4
        collector.script = [refusal(429, 1), refusal(503, email.utils.formatdate(date, usegmt=True)), ""]
        node.call(SAMPLED)
        await_tree(collector, nested(CLIENT, SERVER))
        assert collector.times[1] - collector.times[0] >= 1 and collector.times[2] >= date
        assert node.counts()["lost"]["export"] == 0
        collector.script = [refusal(500, 100)]
        node.call()
        wait(30, "the batch is lost", lambda: node.counts()["lost"]["export"] > 0)


def rejected_spans_of_a_partial_success_are_lost():
    body = json.dumps({"partialSuccess": {"rejectedSpans": "1", "errorMessage": "over quota"}})
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
        for count, rest in enumerate((f"Content-Length: {len(body)}\r\n\r\n{body}",
                                      f"Transfer-Encoding: chunked\r\n\r\n{len(body):x}\r\n{body}\r\n0\r\n\r\n"), 1):
            collector.script = ["HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n" + rest]
            node.call()
            wait(30, "one of two is lost", lambda: node.counts()["exported"] == count)
            assert node.counts()["lost"]["export"] == count
        assert "over quota" in node.log()


def chunked(body: str) -> str:
    return f"Transfer-Encoding: chunked\r\n\r\n{len(body):x}\r\n{body}\r\n0\r\n\r\n"


def with_length(body: str) -> str:
    return f"Content-Length: {len(body)}\r\n\r\n{body}"


def the_log_has_the_path_and_the_reason_of_a_refusal() -> None:
    for rest, reason in ((with_length('{"code": 3, "message": "no tenant", "details": []}'), 'no tenant"'),
                         (chunked('{"message":"no tenant"}'), 'no tenant"'),
                         (with_length("no page\nmore"), 'no page"'), (chunked("no\x1bpage"), "no\\")):
        with Collector() as collector:
            collector.script = ["HTTP/1.1 404 No\r\n" + rest]
            with Relay("--trace.enabled=true", OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=f"{collector.url}/a?s3cret") as node:
                node.call()
                wait(30, "the refusal is logged", lambda: "trace.export_failed" in node.log())
                assert f"answered 404 at /a: {reason}" in node.log() and "s3cret" not in node.log()


def an_answer_is_read_whole_however_it_is_framed_and_split() -> None:
    body = '{"a":\r\n0\r\n\r\n,"partialSuccess":{"rejectedSpans":1}}'  # Its middle looks like a last chunk.
    chunks = "".join(f"1;a=b\r\n{letter}\r\n" for letter in body) + "00\r\nTrailer: x\r\n\r\n"
    good = "HTTP/1.1 200 OK\r\n"
    lasting = [good + with_length(body), good + chunked(body), good + "Transfer-Encoding: chunked\r\n\r\n" + chunks,
               "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Hints\r\nLink: </a>\r\n\r\n" + good + with_length(body)]
    closing = [good + "\r\n" + body, "HTTP/1.0 200 OK\r\n\r\n" + body,
               good + "Connection: close\r\n" + with_length(body)]
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
        answers = [*lasting, *map(list, lasting), *([answer, ""] for answer in closing), [*closing[0], ""]]
        for count, answer in enumerate(answers, 1):
            collector.script = [answer]
            node.call()
            wait(30, "the batch is settled", lambda: node.counts()["exported"] >= count)
            assert node.counts()["lost"]["export"] == count, answer
            assert collector.connections == 1 or count > 2 * len(lasting)


def an_answer_without_a_body_needs_no_length() -> None:
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
        for count, rest in enumerate(("\r\n", "Content-Length: 2\r\n\r\n"), 1):
            collector.script = ["HTTP/1.1 204 No Content\r\n" + rest]
            node.call()
            wait(30, "the spans are accepted", lambda: node.counts()["exported"] == 2 * count)
        assert collector.connections == 1 and "trace.export_failed" not in node.log()


def an_answer_without_an_end_counts_when_its_time_is_over() -> None:
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}", OTEL_EXPORTER_OTLP_TIMEOUT="900") as node:
        collector.script = ["HTTP/1.1 200 OK\r\n\r\n"]
        node.call()
        wait(30, "the spans are accepted", lambda: node.counts()["exported"] == 2)
        assert "trace.export_failed" not in node.log()


def a_batch_is_sent_again_after_a_broken_answer() -> None:
    good = "HTTP/1.1 200 OK\r\n"
    for answer, reason in (("SSH-2.0-OpenSSH\r\n", "not valid HTTP"), ("\0\0\0\4\0\0\0\0\0", "not valid HTTP"),
                           (good + "Content-Length: -1\r\n\r\n", "not valid HTTP"),
                           (good + "Transfer-Encoding: chunked\r\n\r\nzz\r\n", "not valid HTTP"),
                           ([good + with_length("{}")[:-1], ""], "ended before the answer"),
                           (["HTTP/1.1 100 Continue\r\n\r\n", ""], "ended before the answer")):
        with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
            collector.script = [answer]
            node.call(SAMPLED)
            await_tree(collector, nested(CLIENT, SERVER))
            assert reason in node.log() and node.counts()["lost"]["export"] == 0, answer


def an_answer_above_4_mib_is_not_retried() -> None:
    body = " " * (5 << 20)
    for answer in "200 OK\r\n" + with_length(body), "200 OK\r\n" + chunked(body), "503 No\r\n" + with_length(body):
        with Collector() as collector, Relay(f"--trace.endpoint={collector.url}") as node:
            collector.script = ["HTTP/1.1 " + answer]
            node.call()
            wait(30, "the queue is empty", lambda: node.counts()["queued"] == 0 and collector.requests)
            assert node.counts()["lost"]["export"] > 0 and "larger than 4 MiB" in node.log()
            node.call(SAMPLED)
            await_tree(collector, nested(CLIENT, SERVER))


def a_url_that_has_the_path_does_not_get_it_twice() -> None:
    for given, path in (("/v1/traces", "/v1/traces"), ("/otlp/v1/traces/", "/otlp/v1/traces"), ("/", "/v1/traces"),
                        ("/av1/traces", "/av1/traces/v1/traces")):
        with Collector() as collector:
            with Relay(f"--trace.endpoint={collector.url}{given}") as node:
                node.call()
            assert collector.requests[0][0] == path


def a_stop_does_not_wait_for_the_back_off():
    with Collector() as collector:
        collector.idle_s = 0.01
        with Relay(f"--trace.endpoint={collector.url}") as node:
            wait(60, "the back-off is long", lambda: collector.connections >= 7)
            node.call()
            collector.idle_s = None
        assert len(collector.spans) == 2 and "trace.unsent" not in node.last_log
        assert "connector.failed" not in node.last_log  # A collector may close its connections.


def a_busy_node_exports_whole_traces():
    for header in None, "00-{:032x}-" + SPAN + "-01":
        with Collector() as collector:
            with Relay(f"--trace.endpoint={collector.url}", "--trace.spans_per_second_max=100") as node:
                for number in range(1, 1000):
                    node.call(header and header.format(number), hops=2)
                assert node.counts()["lost"]["rate"] > 0
            traces = [span["traceId"] for span in collector.spans]
            assert {traces.count(trace) for trace in traces} == {6}


def variables_give_the_resource_and_the_sampling():
    def export(*flags, **environment):
        with Collector() as collector:
            with Relay(f"--trace.endpoint={collector.url}", *flags, **environment) as node:
                for _ in range(100):
                    node.call()
            return collector.spans, node.last_log

    given = "service.name=gauges, zone=a%2Cb ,service.instance.id=pod"
    (span, *_), _ = export(OTEL_RESOURCE_ATTRIBUTES=given)
    assert (span["service.name"], span["zone"], span["service.instance.id"]) == ("gauges", "a,b", "pod")
    (span, *_), _ = export("--node.name=one", OTEL_RESOURCE_ATTRIBUTES=given, OTEL_SERVICE_NAME="shop")
    assert (span["service.name"], span["service.instance.id"]) == ("shop", "one")
    wrong = {"OTEL_RESOURCE_ATTRIBUTES": "zone=a,b", "OTEL_TRACES_SAMPLER": "xray", "OTEL_EXPORTER_OTLP_TIMEOUT": "1s",
             "OTEL_EXPORTER_OTLP_PROTOCOL": "grpc"}
    spans, log = export(**wrong)
    assert len(spans) == 200 and "zone" not in spans[0] and all(name in log for name in wrong), log
    assert 0 < len(export(OTEL_TRACES_SAMPLER="parentbased_traceidratio", OTEL_TRACES_SAMPLER_ARG="0.25")[0]) < 120
    for name, value in ("SDK_DISABLED", "TRUE"), ("TRACES_EXPORTER", "none"), ("TRACES_SAMPLER", "always_off"):
        spans, log = export(**{f"OTEL_{name}": value})
        assert spans == [] and f"OTEL_{name}" in log, log
    with Relay("--trace.enabled=true", OTEL_SDK_DISABLED="true") as node:
        assert "OTEL_SDK_DISABLED" not in node.log()


def a_variable_sets_the_time_for_an_answer():
    with Collector() as collector, Relay(f"--trace.endpoint={collector.url}", OTEL_EXPORTER_OTLP_TIMEOUT="50") as node:
        collector.may_answer.clear()
        node.call()
        wait(8, "the batch comes again", lambda: len(collector.requests) > 1 and "answered in time" in node.log())


def a_later_version_of_the_header_is_passed_on_as_00():
    with Relay("--trace.enabled=true") as node:
        assert node.call("01" + SAMPLED[2:] + "-more")["header"] == SAMPLED


def variables_fill_in_for_missing_options():
    def export(*flags, **environment):
        with Relay("--trace.enabled=true", *flags, OTEL_SERVICE_NAME="shop", **environment) as node:
            node.call()
        path, headers, _ = collector.requests[-1]
        return path, headers["key"], headers["more"], collector.spans[-1]["service.name"]

    with Collector() as collector:
        general = {"OTEL_EXPORTER_OTLP_ENDPOINT": f"{collector.url}/a/",
                   "OTEL_EXPORTER_OTLP_HEADERS": "key=Basic%20x==, more = 2"}
        traces = {"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": f"{collector.url}/b?c",
                  "OTEL_EXPORTER_OTLP_TRACES_HEADERS": "key=3"}
        assert export(**general) == ("/a/v1/traces", "Basic x==", "2", "shop")
        assert export(**general, **traces) == ("/b?c", "3", None, "shop")
        assert export(f"--trace.endpoint={collector.url}/d", "--trace.service_name=own",
                      **general, **traces) == ("/d/v1/traces", "3", None, "own")


def wrong_options_are_named_without_their_values():
    wrong = [("TROUPE_TRACE_ENDPOINT", url, "trace.endpoint") for url in (
        "127.0.0.1:4318", "grpc://127.0.0.1", "http://", "http://ann:s3cret@127.0.0.1", "http://127.0.0.1:99999",
        "http://127.0.0.1/a b", "http://127.0.0.1/?s3cret", "http://" + "a" * 400)]
    wrong += [("OTEL_EXPORTER_OTLP_HEADERS", text, "OTEL_EXPORTER_OTLP_HEADERS") for text in (
        "s3cret", "=s3cret", "a=s3cret%0d%0aHost: b", "a=s3cret%", "a b=s3cret", "a=" + "s3cret" * 2000)]
    for variable, value, name in wrong:
        done = subprocess.run([PROGRAM, "--check"], stderr=subprocess.PIPE, text=True,
                              env=ENVIRONMENT | {"TROUPE_TRACE_ENDPOINT": "http://127.0.0.1:1", variable: value})
        assert done.returncode == 2 and f"{name}: must be" in done.stderr and "s3cret" not in done.stderr, (value, done)


def https_verifies_the_collector():
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([need("openssl"), "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256",
                        "-nodes", "-subj", "/CN=collector", "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", "key",
                        "-out", "certificate"], cwd=folder, check=True, stderr=subprocess.DEVNULL)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(f"{folder}/certificate", f"{folder}/key")
        with Collector(tls=tls) as collector:
            with Relay(f"--trace.endpoint={collector.url}") as node:
                node.call(SAMPLED)
                wait(30, "the handshake fails", lambda: "tls.handshake.failed" in node.log())
            assert collector.requests == []
            with Relay(f"--trace.endpoint={collector.url}", f"--trace.ca_file={folder}/certificate") as node:
                node.call(SAMPLED)
                await_tree(collector, nested(CLIENT, SERVER))
            tls.verify_mode = ssl.CERT_REQUIRED
            tls.load_verify_locations(f"{folder}/certificate")
            files = {"CERTIFICATE": "certificate", "CLIENT_CERTIFICATE": "certificate", "TRACES_CLIENT_KEY": "key"}
            with Relay(f"--trace.endpoint={collector.url}",
                       **{f"OTEL_EXPORTER_OTLP_{name}": f"{folder}/{file}" for name, file in files.items()}) as node:
                await_tree(collector, nested(CLIENT, SERVER), node.call()["current"][3:35], None)
        for name, status in ("certificate", 0), ("missing", 2):
            done = subprocess.run([PROGRAM, "--check", f"--trace.endpoint={collector.url}",
                                   f"--trace.ca_file={folder}/{name}"], stderr=subprocess.PIPE, text=True)
            assert done.returncode == status and ("trace.ca_file" in done.stderr) == (status != 0), done


def otel_tui_accepts_and_shows_the_spans():
    http, grpc = free_ports(2)
    master, terminal = pty.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 50, 220, 0, 0))
    screen = bytearray()

    def read():
        with contextlib.suppress(OSError):
            while data := os.read(master, 65536):
                screen.extend(data)

    viewer = subprocess.Popen(
        [os.environ["TROUPE_TEST_OTEL_TUI"], "--host", "127.0.0.1", "--http", str(http), "--grpc", str(grpc),
         "--disable-internal-metrics"], stdin=terminal, stdout=terminal, stderr=terminal, start_new_session=True,
        env=ENVIRONMENT | {"TERM": "xterm"}, preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
    threading.Thread(target=read, daemon=True).start()
    try:
        with Relay(f"--trace.endpoint=http://127.0.0.1:{http}", "--trace.service_name=viewed", has_store=True) as node:
            node.call(hops=1, fails=True)
            node.request("troupe.append.jobs", None, "job")
            wait(60, "otel-tui accepts the spans", lambda: node.counts()["exported"] == 7)
            assert not any(node.counts()["lost"].values())
            wait(30, "otel-tui shows them", lambda: b"viewed" in screen and b"relay.hops/run" in screen)
    finally:
        viewer.kill()
        viewer.wait()


if __name__ == "__main__":
    sys.exit(run([
        without_its_own_options_a_node_traces_nothing,
        log_records_have_the_id_without_a_collector,
        nested_calls_are_one_tree_with_their_errors,
        a_header_of_the_program_is_the_parent_and_full_headers_fail_no_call,
        a_malformed_header_is_ignored,
        a_trace_is_sampled_whole_or_not_at_all,
        a_thread_continues_the_trace_of_an_entry,
        clients_that_ask_for_sampling_get_a_bounded_number_of_spans,
        a_dead_collector_costs_only_spans_and_may_come_late,
        a_backlog_of_full_batches_arrives_whole,
        a_collector_that_never_answers_holds_up_no_call_and_no_stop,
        a_refused_batch_is_counted_and_later_ones_arrive,
        only_passing_failures_are_retried_and_not_too_early,
        rejected_spans_of_a_partial_success_are_lost,
        the_log_has_the_path_and_the_reason_of_a_refusal,
        an_answer_is_read_whole_however_it_is_framed_and_split,
        an_answer_without_a_body_needs_no_length,
        an_answer_without_an_end_counts_when_its_time_is_over,
        a_batch_is_sent_again_after_a_broken_answer,
        an_answer_above_4_mib_is_not_retried,
        a_url_that_has_the_path_does_not_get_it_twice,
        a_stop_does_not_wait_for_the_back_off,
        a_busy_node_exports_whole_traces,
        variables_give_the_resource_and_the_sampling,
        a_variable_sets_the_time_for_an_answer,
        a_later_version_of_the_header_is_passed_on_as_00,
        variables_fill_in_for_missing_options,
        wrong_options_are_named_without_their_values,
        https_verifies_the_collector,
    ] + ([otel_tui_accepts_and_shows_the_spans] if "TROUPE_TEST_OTEL_TUI" in os.environ else [])))
