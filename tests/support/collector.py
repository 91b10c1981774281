# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""A receiver of OTLP over HTTP with JSON, on loopback."""

import http.server
import json
import re
import threading
import time

from fleet import wait


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def setup(self):
        self.timeout = self.server.idle_s
        self.server.connections += 1
        super().setup()

    def do_POST(self):
        collector = self.server
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status = collector.status
        collector.requests.append((self.path, self.headers, body))
        collector.may_answer.wait()
        collector.times.append(time.time())
        if collector.script:
            answer = collector.script.pop(0)
            pieces = [answer] if isinstance(answer, str) else answer
            self.close_connection = not pieces[-1]
            for index, piece in enumerate(pieces):
                time.sleep(0.002 if index else 0)  # So that the node is likely to read each piece alone.
                self.wfile.write(piece.encode())
            return
        if status == 200:
            collector.spans += spans_of(body)
        self.send_response(status)
        self.send_header(*(("Transfer-Encoding", "chunked") if collector.is_chunked else ("Content-Length", "2")))
        self.end_headers()
        self.wfile.write(b"2\r\n{}\r\n0\r\n\r\n" if collector.is_chunked else b"{}")

    def log_message(self, *_):
        pass


def attributes_of(item):
    return {each["key"]: next(iter(each["value"].values())) for each in item["attributes"]}


def spans_of(body):
    """Each span, with its attributes and those of its node as members."""
    spans = [span | attributes_of(part["resource"]) | attributes_of(span)
             for part in body["resourceSpans"] for scope in part["scopeSpans"] for span in scope["spans"]]
    for span in spans:
        assert re.fullmatch("[0-9a-f]{32} [0-9a-f]{16}", f"{span['traceId']} {span['spanId']}"), span
        assert int(span["startTimeUnixNano"]) <= int(span["endTimeUnixNano"]), span
    return spans


class Collector(http.server.ThreadingHTTPServer):
    KINDS = {1: "timer", 2: "server", 3: "client", 5: "consumer"}

    def __init__(self, port=0, tls=None):
        super().__init__(("127.0.0.1", port), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.requests, self.spans = [], []
        self.status = 200
        self.times = []
        self.script = []  # The next answers, whole or as lists of pieces. An empty end closes the connection.
        self.idle_s = None
        self.connections = 0
        self.is_chunked = False
        self.may_answer = threading.Event()
        self.may_answer.set()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_):
        self.may_answer.set()
        self.shutdown()
        self.server_close()

    def handle_error(self, request, client_address):
        """A node may close its connection at any time."""

    def walk(self, trace, parent=None, depth=0):
        """The spans below that parent with their depths, parents first, and siblings by name."""
        below = [span for span in self.spans if span["traceId"] == trace and span.get("parentSpanId") == parent]
        for span in sorted(below, key=lambda span: (span["name"], span["startTimeUnixNano"])):
            yield depth, span
            yield from self.walk(trace, span["spanId"], depth + 1)

    def tree(self, trace, parent=None):
        return [f"{' ' * depth}{self.KINDS[span['kind']]} {span['name']}" for depth, span in self.walk(trace, parent)]

    def await_tree(self, wanted, trace, parent):
        try:
            wait(60, "the tree is whole", lambda: self.tree(trace, parent) == wanted)
        except AssertionError:
            print(*self.tree(trace, parent), sep="\n")
            raise
