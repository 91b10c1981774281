# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Servers, a client on a bare socket, and the runner, for the tests of this folder."""

import collections
import contextlib
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import traceback
import urllib.request

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "support"))
import skips  # noqa: E402

TOOL = os.environ["TROUPE_TOOL"]
PROGRAMS = os.path.join(os.environ["TROUPE_BUILD_DIR"], "tests")
ACTORS = [os.path.join(PROGRAMS, "troupe-nats-actors")]
IS_FULL = bool(os.environ.get("TROUPE_TEST_FULL"))
# Where Debian's NATS packages are. unpack_newest.sh fills a folder with those of Debian unstable.
NATS_ROOT = os.environ.get("TROUPE_TEST_NATS_ROOT", "")
WAIT_S = 20
ANY = "127.0.0.1:0"
SCRATCH = tempfile.TemporaryDirectory(prefix="troupe-nats-")
CLEANUP = [contextlib.ExitStack()]  # The program's, and that of the running case.

Message = collections.namedtuple("Message", "subject sid reply headers body")


def equal(got, wanted):
    assert got == wanted, f"got {got!r:.900}, wanted {wanted!r:.900}"


def until(condition):
    end = time.monotonic() + WAIT_S
    while not (value := condition()):
        assert time.monotonic() < end, "the condition never held"
        time.sleep(0.02)
    return value


def scratch_file(text=""):
    descriptor, path = tempfile.mkstemp(dir=SCRATCH.name)
    with open(descriptor, "w") as file:
        file.write(text)
    return path


def start(command, **options):
    process = CLEANUP[-1].enter_context(subprocess.Popen(command, text=True, **options))
    CLEANUP[-1].callback(process.kill)
    return process


def build_go(source, program, package="nats.go"):
    gopath = f"{NATS_ROOT}/usr/share/gocode"
    if not os.path.exists(f"{gopath}/src/github.com/nats-io/nats.go"):
        raise skips.Skip("the Go client is not installed")
    if not os.path.exists(f"{gopath}/src/github.com/nats-io/{package}"):
        raise skips.Skip(f"this Go client is too old for {package}; `.ci/nightly nats` has a newer one")
    cache = os.path.join(PROGRAMS, "troupe-nats-client-go.d")
    subprocess.run([f"{NATS_ROOT}/usr/lib/go/bin/go" if NATS_ROOT else skips.need("go"), "build", "-o", program,
                    source], check=True, env=os.environ | {"GO111MODULE": "off", "GOPATH": gopath, "GOCACHE": cache})
    return program


def certificate(subject="/CN=localhost", names="DNS:localhost,IP:127.0.0.1"):
    """A certificate that signs itself, and its key."""
    files = scratch_file(), scratch_file()
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                    "-subj", subject, "-addext", f"subjectAltName={names}", "-out", files[0],
                    "-keyout", files[1]], check=True, capture_output=True)
    return files


class Server:
    def __init__(self, command):
        self.log_file = scratch_file()
        with open(self.log_file, "w") as log:
            self.process = start(command, stderr=log)

    def log(self):
        with open(self.log_file, errors="replace") as log:
            return log.read()

    def find(self, pattern):
        until(lambda: re.search(pattern, self.log()) or self.process.poll() is not None)
        assert self.process.poll() is None, self.log()
        return re.search(pattern, self.log())[1]


class NatsServer(Server):
    def __init__(self, config=""):
        super().__init__([f"{NATS_ROOT}/usr/sbin/nats-server" if NATS_ROOT else skips.need("nats-server"),
                          "-a", "127.0.0.1", "-p", "-1", "-c", scratch_file("debug: false\n" + config)])
        self.port = int(self.find(r"client connections on \S+:(\d+)"))


def jetstream_server():
    return NatsServer(f'jetstream {{ store_dir: "{scratch_file()}.d" }}')


class Node(Server):
    """`seed` is another node, or True for the first of a cluster. `nats` holds options of that section."""

    def __init__(self, *flags, program=(TOOL, "node"), seed=None, listens=True, **nats):
        self.socket = scratch_file() + ".socket"
        self.exit_code = 0
        nats = {"address": ANY, "websocket_address": ANY, "lame_duck_ms": 50, **nats} if listens else {}
        if seed:
            flags += (f"--node.bind={ANY}", *([] if seed is True else [f"--cluster.seeds={seed.address()}"]))
        super().__init__([*program, f"--admin.socket={self.socket}", f"--monitor.address={ANY}", *flags,
                          *(f"--nats.{key}={value}" for key, value in nats.items())])
        CLEANUP[-1].callback(self.stop)
        self.find(r"node.state.* state=(up)")
        self.monitor = self.find(r"url=(http\S+)")
        if listens:
            self.port = int(self.find(r"url=(?:nats|tls)://\S+:(\d+)"))
            self.websocket_port = int(self.find(r"url=wss?://\S+:(\d+)"))

    def crash(self):
        self.exit_code = -9
        self.process.kill()
        self.process.wait()

    def stop(self):
        self.process.terminate()
        assert self.process.wait(WAIT_S) == self.exit_code, self.log()[-5000:]

    def command(self, name, *arguments):
        return [TOOL, name, "--socket", self.socket, *arguments]

    def tool(self, *arguments, stdin=None):
        return subprocess.check_output(self.command(*arguments), input=stdin, text=True, timeout=3 * WAIT_S)

    def address(self):
        return json.loads(self.tool("info", "--json"))["address"]

    def get(self, path):
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(self.monitor + path) as page:
            return page.read().decode()

    def metric(self, name):
        return float(re.search(rf"^troupe_{re.escape(name)} (\S+)", self.get("metrics"), re.M)[1])

    def errors(self, reason):
        return self.metric(f'nats_errors_total{{reason="{reason}"}}')

    def is_balanced(self):
        flow = json.loads(self.tool("stats", "--json"))["user"]
        return (flow["made"] + flow["received"] ==
                flow["taken"] + flow["handed_over"] + sum(flow["dropped"].values()) + flow["in_flight"])


def block(*lines, status=""):
    return "\r\n".join(["NATS/1.0" + status, *lines, "", ""])


def pub(subject, body="", reply="", headers=""):
    start = f"HPUB {subject} {reply} {len(headers)}" if headers else f"PUB {subject} {reply}"
    return f"{start} {len(headers + body)}\r\n{headers}{body}\r\n"


def connect(**options):
    defaults = {"verbose": False, "pedantic": False, "headers": True, "no_responders": True}
    return f"CONNECT {json.dumps(defaults | options)}\r\n"


class Client:
    """Reads a Message, another line, or "EOF". Texts are Latin-1, so they stand for any bytes."""

    def __init__(self, server, tls=None, connects=True, **options):
        self.socket = socket.create_connection(("127.0.0.1", server.port), WAIT_S)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.file = self.socket.makefile("rb")
        CLEANUP[-1].callback(self.close)
        self.info = json.loads(self.read().removeprefix("INFO "))
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname="localhost")
            self.file = self.socket.makefile("rb")
        self.inbox = None
        if connects:
            self.send(connect(**options))

    def close(self):
        self.file.close()
        self.socket.close()

    def send(self, text):
        self.socket.sendall(text.encode("latin-1"))

    def read(self):
        try:
            line = self.file.readline().decode("latin-1").removesuffix("\r\n")
        except ConnectionResetError:
            line = ""
        name, *words = line.split(" ")
        if name == "PING":
            return self.read()
        if name not in ("MSG", "HMSG"):
            return line or "EOF"
        payload = self.file.read(int(words.pop()) + 2).decode("latin-1")
        size = int(words.pop()) if name == "HMSG" else 0
        equal(payload[-2:], "\r\n")
        return Message(words[0], words[1], " ".join(words[2:]), payload[:size], payload[size:-2])

    def flush(self, text=""):
        """All that comes before the PONG."""
        self.send(text + "PING\r\n")
        got = []
        while got[-1:] != ["EOF"] and (item := self.read()) != "PONG":
            got.append(item)
        return got

    def request(self, subject, body="", headers=""):
        if not self.inbox:
            self.inbox = "_INBOX." + os.urandom(6).hex()
            self.send(f"SUB {self.inbox}.* inbox\r\n")
        self.send(pub(subject, body, f"{self.inbox}.{os.urandom(4).hex()}", headers))
        return self.read()

    def api(self, call, **body):
        """A call of JetStream."""
        reply = self.request("$JS.API." + call, json.dumps(body) if body else "")
        while isinstance(reply, str) and reply.startswith("INFO "):
            reply = self.read()
        return json.loads(reply.body)

    def add_consumer(self, stream, name, **config):
        return self.api(f"CONSUMER.DURABLE.CREATE.{stream}.{name}", stream_name=stream,
                        config={"durable_name": name, "ack_policy": "explicit", **config})


NO_RESPONDERS = block(status=" 503")


def sync(source, target, **options):
    """Waits until `target` knows the subscriptions that `source` has now."""
    subject = "sync." + os.urandom(6).hex()
    with (contextlib.closing(Client(source, **options)) as listener,
          contextlib.closing(Client(target, **options)) as speaker):
        listener.flush(f"SUB {subject} 1\r\n")
        until(lambda: speaker.flush(pub(subject)) or listener.flush())


def run(cases, setup=tuple):
    """Runs the functions test_*, or those that the arguments name, with what `setup` returns."""
    counts = collections.Counter()
    with CLEANUP[0]:
        try:
            arguments = setup()
        except skips.Skip as why:
            skips.tell_skip(os.path.basename(sys.argv[0]), why)
            sys.exit(skips.NOTHING_RAN)
        for name, case in list(cases.items()):
            if not name.startswith("test_") or not any(word in name for word in sys.argv[1:] or [""]):
                continue
            begin, result = time.monotonic(), "ok"
            try:
                with contextlib.ExitStack() as stack:
                    CLEANUP[1:] = [stack]
                    case(*arguments)
            except skips.Skip as why:
                skips.tell_skip(name, why)
                result = "skipped"
            except Exception:
                traceback.print_exc()
                result = "FAILED"
            counts[result] += 1
            print(f"{result:8}{time.monotonic() - begin:6.2f} s  {name[5:]}", flush=True)
    sys.exit(skips.exit_code(counts["ok"], counts["FAILED"], counts["skipped"]))
