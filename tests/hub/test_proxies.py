#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Listeners behind proxies: real nginx and HAProxy with the configurations of deploy/, and what else a proxy
or a client may send."""

import contextlib
import json
import os
import pathlib
import re
import socket
import struct
import subprocess
import sys
import tempfile
import time
from typing import Iterator

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import TOOL, free_port, free_ports, run, wait  # noqa: E402
from gate import certificate  # noqa: E402
from hubgate import Client, Hubgate  # noqa: E402
from mirror import MIRROR, mirror  # noqa: E402
from rawsocket import RawSocket, check, upgrade  # noqa: E402
from skips import Skip, need  # noqa: E402

DEPLOY = pathlib.Path(os.environ["TROUPE_SOURCE_DIR"], "deploy")
STREAM_MODULE = "/usr/lib/nginx/modules/ngx_stream_module.so"
SIGNATURE = b"\r\n\r\n\0\r\nQUIT\n"
HEALTH = b"GET /healthz HTTP/1.0\r\n\r\n"


@contextlib.contextmanager
def node(trusted="127.0.0.1", **options):
    with tempfile.TemporaryDirectory() as folder:
        with Hubgate({"admin.socket": f"{folder}/admin", "gateway.trusted_proxies": trusted}, **options) as gate:
            gate.folder = folder
            yield gate


def tool(gate, *words):
    return subprocess.run([TOOL, *words, "--socket", f"{gate.folder}/admin"], capture_output=True, text=True,
                          check=True).stdout


def clients(gate):
    return sorted(row["client"] for row in json.loads(tool(gate, "sessions", "--json")))


def status(address, sent, **options):
    """0: the connection was closed."""
    with RawSocket(address, **options) as client, contextlib.suppress(OSError, AssertionError):
        client.write(sent)
        return client.status()
    return 0


def shown_as(gate, sent, **options):
    with RawSocket(gate.address, **options) as client:
        client.write(sent)
        check(client.status(), 101, sent)
        (name,) = clients(gate)
    gate.settled()
    return name


# ---- real proxies ----

@contextlib.contextmanager
def proxy(folder, ports, kind, is_tcp, check_flags=""):
    port = free_port()
    addresses = {"8000": port, "8080": ports[0], "8081": ports[1]}
    (shipped,) = DEPLOY.glob(f"{kind}-{'tcp' if is_tcp else 'http'}.*")
    text = shipped.read_text()
    text = re.sub(r"[\d.]*:?(8000|808[01])", lambda old: f"127.0.0.1:{addresses[old[1]]}", text)
    path = pathlib.Path(folder, "proxy.conf")
    if kind == "haproxy":
        path.write_text(text.replace(" check", f" check{check_flags}"))
        command = [need(kind), "-f", path]
    else:
        if is_tcp and not os.path.exists(STREAM_MODULE):
            raise Skip("nginx's stream module is not installed")
        folders = "".join(f"{use}_temp_path {use};" for use in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        body = f"stream {{{text}}}" if is_tcp else f"http {{access_log off; {folders} {text}}}"
        module = f"load_module {STREAM_MODULE};" if is_tcp else ""
        path.write_text(f"{module} daemon off; master_process off; pid pid; events {{}} {body}")
        command = [need(kind), "-p", folder, "-e", "stderr", "-c", path]

    def listens():
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
            return True
        return False

    with subprocess.Popen(command) as process:
        try:
            wait(20, f"{kind} listens", listens)
            yield "127.0.0.1", port
        finally:
            process.kill()


def clients_are_told_apart(kind, is_tcp, **papers):
    secure = {"is_encrypted": bool(papers)}
    forged = {"X-Forwarded-For": "192.0.2.66", "Host": "a.example:81", "Origin": "https://a.example:81"}
    with node(proxy_protocol=int(is_tcp), per_address=1, banned="127.0.0.9", **papers) as gate:
        with proxy(gate.folder, [gate.address[1]] * 2, kind, is_tcp, " inter 50ms") as front, \
                Client(front, source="127.0.0.2", **secure).open("/", forged) as ann:
            with Client(front, source="127.0.0.3", **secure).open() as ben:
                check([ann.call("test:echo", 1), ben.call("test:echo", 2)], [1, 2])
                # A health check is a short session from the proxy's own address.
                wait(20, "only the two clients are listed",
                     lambda: [name.split(":")[0] for name in clients(gate)] == ["127.0.0.2", "127.0.0.3"])
            check(status(front, upgrade(), source="127.0.0.2", **secure), 429)
            check(status(front, b"GET /index.html HTTP/1.1\r\nHost: a\r\n\r\n", source="127.0.0.2", **secure), 200)
            assert re.search(r"client.disconnected peer=127.0.0.2:.*connections_per_address_max", gate.log())
            if not papers:
                check(status(front, upgrade(), source="127.0.0.9"), 0 if is_tcp else 403)
            if kind == "haproxy":
                accepted = gate.info()["hub"]["accepted"]
                wait(20, "health checks come", lambda: gate.info()["hub"]["accepted"] > accepted + 3)
            check(gate.info()["hub"]["handshakes_failed"], 0, gate.log())


def nginx_with_http():
    clients_are_told_apart("nginx", False)


def nginx_with_version_1():
    clients_are_told_apart("nginx", True)


def haproxy_with_http():
    clients_are_told_apart("haproxy", False)


def haproxy_with_version_2():
    clients_are_told_apart("haproxy", True)


def haproxy_with_version_2_and_tls():
    with certificate() as papers:
        clients_are_told_apart("haproxy", True, **papers)


# ---- rolling restarts ----

class Callers:
    """Troupe's own clients, which call without a pause and without retries."""

    LEN = 6

    def __init__(self, url: str, log: pathlib.Path) -> None:
        self.log = log
        with open(log, "w") as file:
            self.process = subprocess.Popen([MIRROR, url], stdin=subprocess.PIPE, stdout=file)

    def places(self) -> list[str]:
        """The node that has last answered each client."""
        assert self.process.poll() is None, "a call has failed"
        return list(dict(line.split() for line in self.log.read_text().split("\n")[:-1]).values())


@contextlib.contextmanager
def callers(url: str) -> Iterator[Callers]:
    """Each client has had an answer when the block begins."""
    with tempfile.TemporaryDirectory() as folder:
        clients = Callers(url, pathlib.Path(folder, "log"))
        with clients.process as process:
            try:
                wait(30, "all clients are served", lambda: len(clients.places()) == clients.LEN)
                yield clients
                process.stdin.close()
                check(process.wait(30), 0, "the exit code of the clients")
            finally:
                process.kill()


def a_rolling_restart_fails_no_call(kind: str, is_tcp: bool) -> None:
    """With HTTP the clients use the hubs, and with TCP the endpoints."""
    ports = free_ports(4)
    hubs, endpoints = [f"127.0.0.1:{port}" for port in ports[:2]], ports[2:]

    def start(index: int) -> None:
        nodes[index].enter_context(mirror(hubs[index], f"--endpoint.address=127.0.0.1:{endpoints[index]}",
                                          "--endpoint.proxy_protocol=true", "--gateway.trusted_proxies=127.0.0.1"))

    def places_of_new_clients() -> list[str]:
        with callers(url) as clients:
            return clients.places()

    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(contextlib.ExitStack()) for _ in hubs]
        start(0)
        start(1)
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        _, port = stack.enter_context(proxy(folder, endpoints if is_tcp else ports, kind, is_tcp))
        url = f"troupe+tcp://127.0.0.1:{port}" if is_tcp else f"ws://127.0.0.1:{port}/"
        clients = stack.enter_context(callers(url))
        check(sorted(set(clients.places())), sorted(hubs))
        for index in 0, 1:
            nodes[index].close()
            elsewhere = [hubs[1 - index]] * clients.LEN
            wait(30, "the clients have moved", lambda: clients.places() == elsewhere)
            check(places_of_new_clients(), elsewhere)
            start(index)
            if kind == "haproxy":
                wait(30, "HAProxy uses the node", lambda: hubs[index] in places_of_new_clients())
            else:
                assert hubs[index] in places_of_new_clients(), "nginx avoids the node"


def a_client_behind_an_http_proxy_hears_of_a_drain_before_the_close() -> None:
    """The proxy would reset a client that is still writing, which would then miss the notice."""
    with node() as gate, Client(gate.address).open("/", {"X-Forwarded-For": "192.0.2.1"}) as client:
        client.call("test:echo")
        begin = time.monotonic()
        gate.stop()
        check((client.event()["action"], client.closed()), ("@drain", 1001))
        assert time.monotonic() - begin > 0.9
        client.close()
        gate.code = gate.process.wait()


def a_rolling_restart_behind_nginx_with_http() -> None:
    a_rolling_restart_fails_no_call("nginx", False)


def a_rolling_restart_behind_nginx_with_tcp() -> None:
    a_rolling_restart_fails_no_call("nginx", True)


def a_rolling_restart_behind_haproxy_with_http() -> None:
    a_rolling_restart_fails_no_call("haproxy", False)


def a_rolling_restart_behind_haproxy_with_tcp() -> None:
    a_rolling_restart_fails_no_call("haproxy", True)


# ---- headers ----

def version_2(command, family, block):
    return SIGNATURE + struct.pack(">BBH", command, family, len(block)) + block


def each_form_of_the_proxy_header_is_read():
    six = socket.inet_pton(socket.AF_INET6, "2001:db8::1")
    with node(proxy_protocol=1) as gate:
        for header, name in (
                (b"PROXY TCP4 192.0.2.1 192.0.2.2 5 6\r\n", "192.0.2.1:5"),
                (b"PROXY TCP6 2001:db8::1 ::1 5 6\r\n", "[2001:db8::1]:5"),
                (version_2(0x21, 0x11, bytes([192, 0, 2, 1, 0, 0, 0, 0, 0, 5, 0, 6]) + bytes(4000)), "192.0.2.1:5"),
                (version_2(0x21, 0x21, six + six + bytes([0, 5, 0, 6])), "[2001:db8::1]:5"),
                (b"PROXY UNKNOWN\r\n", "127.0.0.1:"), (version_2(0x20, 0, b""), "127.0.0.1:"),
                (version_2(0x21, 0x31, bytes(216)), "127.0.0.1:")):
            assert shown_as(gate, header + upgrade()).startswith(name), header
        with RawSocket(gate.address) as client:
            for byte in b"PROXY TCP4 192.0.2.1 192.0.2.2 5 6\r\n":
                client.write(bytes([byte]))
                gate.info()
            client.open()
            check(clients(gate), ["192.0.2.1:5"])


def a_trusted_proxy_must_send_a_good_header_and_nobody_else_may():
    wrong = (b"", b"PROXY TCP4 192.0.2.1\r\n", b"PROXY TCP4 host 192.0.2.2 5 6\r\n", b"PROXY " + b"x" * 200,
             b"PROXY TCP4 192.0.2.1 192.0.2.2 65536 6\r\n", version_2(0x22, 0x11, bytes(12)),
             version_2(0x21, 0x11, bytes(11)), version_2(0x21, 0x11, bytes(5000)))
    with node(proxy_protocol=1) as gate:
        check([status(gate.address, header + upgrade()) for header in wrong], [0] * len(wrong))
        check(gate.info()["hub"]["handshakes_failed"], len(wrong))
        assert "no valid PROXY header" in gate.log()
        check(status(gate.address, b"PROXY TCP4 192.0.2.1 192.0.2.2 5 6\r\n" + upgrade(), source="127.0.0.2"), 400)
        check(status(gate.address, HEALTH, source="127.0.0.2"), 200)
        with RawSocket(gate.address) as stays:  # The node stops while it waits for the rest.
            stays.write(b"PROXY ")
            gate.stop()
            gate.process.wait()
    with node(proxy_protocol=1, handshake_ms=100) as gate:
        check(status(gate.address, b"PROXY TCP4"), 0)


def the_client_is_the_last_forwarded_address_that_is_no_proxy():
    with node("127.0.0.1,10.0.0.0/9,fd00::/8,[2001:db8::9]") as gate:
        for value, name in (("192.0.2.1", "192.0.2.1:0"), ("192.0.2.66, 192.0.2.1, 10.127.0.1, fd00::1", "192.0.2.1:0"),
                            ("192.0.2.1, 10.128.0.1", "10.128.0.1:0"), ("10.0.0.1, 10.0.0.2", "10.0.0.1:0"),
                            ("192.0.2.1:5", "192.0.2.1:5"), ("[2001:db8::1]:5", "[2001:db8::1]:5"),
                            ("192.0.2.66\r\nx-forwarded-for: 2001:db8::1", "[2001:db8::1]:0"),
                            ("[2001:db8::2]", "[2001:db8::2]:0"), ("192.0.2.1, [fd00::1]", "192.0.2.1:0"),
                            ("fe80::1%eth0", "[fe80::1]:0"), ("[fe80::1%2]:5", "[fe80::1]:5"), ("[", "127.0.0.1:"),
                            ("192.0.2.66, unknown", "127.0.0.1:"), ("", "127.0.0.1:")):
            assert shown_as(gate, upgrade("/", {"X-Forwarded-For": value})).startswith(name), value
        assert shown_as(gate, upgrade("/", {"X-Forwarded-For": "192.0.2.1"}),
                        source="127.0.0.2").startswith("127.0.0.2")


def an_address_at_its_limit_still_gets_health_checks_within_a_bound():
    with Hubgate(per_address=1) as gate, gate.client(), contextlib.ExitStack() as stack:
        check([status(gate.address, sent) for sent in (HEALTH, upgrade())], [200, 429])
        wait(20, "they have gone", lambda: gate.info()["hub"]["connections"] == 1)
        for _ in range(16):
            stack.enter_context(RawSocket(gate.address))
        wait(20, "they are there", lambda: gate.info()["hub"]["connections"] == 17)
        check(status(gate.address, HEALTH), 0)


def a_wrong_list_is_refused_and_named():
    for flag, words in (*((f"--gateway.trusted_proxies={text}", text)
                          for text in ("proxy.example", "10.0.0.0/33", "::/")),
                        ("--endpoint.proxy_protocol=true", "needs gateway.trusted_proxies")):
        done = subprocess.run([TOOL, "node", "--check", flag], capture_output=True, text=True, check=False)
        assert done.returncode != 0 and words in done.stderr, (flag, done.stderr)


def troupe_stats_shows_the_hub():
    with node() as gate, gate.client() as client:
        client.call("test:echo", 1)
        (hub,) = json.loads(tool(gate, "stats", "--json"))["hubs"]
        check((hub["connections"], hub["requests"], hub["succeeded"]), (1, 1, 1))
        assert re.search(r"HUB +CONNECTIONS.*\n\S+ +1 +1 +1 ", tool(gate, "stats"))


if __name__ == "__main__":
    sys.exit(run([
        nginx_with_http, nginx_with_version_1, haproxy_with_http, haproxy_with_version_2,
        haproxy_with_version_2_and_tls, a_rolling_restart_behind_nginx_with_http,
        a_rolling_restart_behind_nginx_with_tcp, a_rolling_restart_behind_haproxy_with_http,
        a_rolling_restart_behind_haproxy_with_tcp, each_form_of_the_proxy_header_is_read,
        a_client_behind_an_http_proxy_hears_of_a_drain_before_the_close,
        a_trusted_proxy_must_send_a_good_header_and_nobody_else_may,
        the_client_is_the_last_forwarded_address_that_is_no_proxy,
        an_address_at_its_limit_still_gets_health_checks_within_a_bound, a_wrong_list_is_refused_and_named,
        troupe_stats_shows_the_hub]))
