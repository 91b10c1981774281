#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""What comes before the first frame: upgrades good and bad, origins, routes, files, and clients that take their
time."""

import contextlib
import http.client
import os
import pathlib
import socket
import ssl
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import FULL, SLOWNESS, run, wait  # noqa: E402
from gate import PATIENCE, certificate  # noqa: E402
from hubgate import Client, Hubgate, request, sharing  # noqa: E402
from rawsocket import MORE, PONG, TEXT, RawSocket, check, frame, head, upgrade  # noqa: E402

HEAD_SIZE_MAX = 16384
DRIBBLERS = 125 if FULL else 5  # Of each of the eight kinds.


def answers(gate, status, sent, address=None):
    """One response; after any but 101 the connection ends. Returns its headers and body."""
    with RawSocket(address or gate.echo_address, gate.is_encrypted) as client:
        client.write(sent)
        check(client.status(), status, sent)
        body = b"" if status == 101 else client.input.read()
        check(len(body), 0 if sent.startswith(b"HEAD") else int(client.headers.get("content-length", 0)), sent)
        return client.headers, body


def get(path, method="GET"):
    return f"{method} {path} HTTP/1.1\r\nHost: localhost\r\n\r\n".encode()


def with_line(line):
    return upgrade("/echo")[:-2] + line + b"\r\n\r\n"


def the_example_of_rfc_6455_has_its_answer(gate):
    headers, _ = answers(gate, 101, upgrade("/echo"))
    check(headers, {"upgrade": "websocket", "connection": "Upgrade",
                    "sec-websocket-accept": "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="})


def an_upgrade_may_be_spelled_in_many_ways(gate):
    for headers in ({"Upgrade": "WebSocket"}, {"Connection": "keep-alive, UPGRADE"}, {"Content-Length": "0"},
                    {"Upgrade": None, "uPGRADE": " \twebsocket \t"}, {"X-Empty": ""}, {"X-Latin": "\xe9"},
                    {"Connection": "keep-alive", "connection": "upgrade"}, {"Sec-WebSocket-Version": "13 "}):
        answers(gate, 101, upgrade("/echo", headers))


def an_upgrade_may_come_byte_by_byte(gate):
    with RawSocket(gate.echo_address, gate.is_encrypted) as client:
        for byte in upgrade("/echo") + frame(TEXT, "at last"):
            client.write(bytes([byte]))
            time.sleep(0.001)
        check((client.status(), client.receive()), (101, "at last"))


def frames_right_behind_the_head_are_not_lost(gate):
    for target, size in (("/echo", 1), ("/echo", 40000), ("/guarded?later", 1), ("/guarded?later", 16000)):
        with RawSocket(gate.echo_address, gate.is_encrypted) as client:
            client.write(upgrade(target), frame(TEXT, "a" * size), frame(TEXT, "b"))
            check((client.status(), client.receive(), client.receive()), (101, "a" * size, "b"), target)


def a_bad_upgrade_is_400(gate):
    keys = (None, "", "c2hvcnQ=", "A" * 24, "A" * 23 + "=", "!" * 22 + "==", "A" * 26 + "==")
    for headers in ({"Host": None}, {"Upgrade": None}, {"Upgrade": "h2c"}, {"Upgrade": "websockets"},
                    {"Connection": None}, {"Connection": "upgraded"}, *({"Sec-WebSocket-Key": key} for key in keys)):
        answers(gate, 400, upgrade("/echo", headers))
    for line in ("GET {} HTTP/1.0", "GET {} HTTP/2.0", "GET {}", "GET {} x HTTP/1.1", "GET {}\0 HTTP/1.1",
                 "GET {} RTSP/1.1", "\x16\x03\x01"):
        answers(gate, 400, upgrade("/echo", line=line))
    answers(gate, 400, get("/"), gate.address)


def another_version_or_method_is_told_which_to_take(gate):
    for version in ("8", "14", "130"):
        headers, _ = answers(gate, 426, upgrade("/echo", {"Sec-WebSocket-Version": version}))
        check(headers["sec-websocket-version"], "13")
    for method in ("POST", "PUT"):
        headers, _ = answers(gate, 405, upgrade("/echo", line=method + " {} HTTP/1.1"))
        assert "GET" in headers["allow"]


def a_head_that_a_proxy_may_read_otherwise_is_400(gate):
    for line in (b"Content-Length: 5", b"Transfer-Encoding: chunked", b"Transfer-Encoding: identity",
                 b"Content-Length: 0\r\nContent-Length: 5", b"Content-Length: 0\r\nTransfer-Encoding: chunked",
                 b"Content-Length: -0", b"Content-Length : 0", b"X-A : b", b"X-A: b\r\n folded", b"X-A: b\nX-B: c",
                 b"X-A: b\rX-B: c", b"X-A: b\0c", b"no colon", b": no name", b"X-A:\r\n folded",
                 b"Host: another",
                 b"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==", b"Origin: http://localhost\r\nOrigin: http://evil"):
        answers(gate, 400, with_line(line))


def a_second_request_is_never_answered(gate):
    answers(gate, 200, get("/healthz") + get("/index.html"))
    answers(gate, 404, upgrade("/nowhere") + upgrade("/echo"))
    answers(gate, 403, upgrade("/guarded?status=403") + frame(TEXT, "let me in"))


def too_much_of_a_head_is_431(gate):
    room = HEAD_SIZE_MAX - len(with_line(b"X: "))
    for more, status in ((0, 101), (1, 431)):
        answers(gate, status, with_line(b"X: " + b"a" * (room + more)))
        answers(gate, status, upgrade("/echo", {f"X-{each}": "a" for each in range(64 - 5 + more)}))
        answers(gate, status, upgrade("/echo?" + "&".join(["a=b"] * (64 + more))))
    answers(gate, 431, b"GET /" + b"a" * 100000)


def only_pages_of_the_same_host_are_let_in(gate):
    answers(gate, 101, upgrade("/echo", {"Host": "a.example:81", "Origin": "https://A.example:81"}))
    for origin in ("https://a.example", "https://a.example:810", "https://ba.example:81", "null", "", "a.example:81",
                   "https://evil/://a.example:81"):
        answers(gate, 403, upgrade("/", {"Host": "a.example:81", "Origin": origin}), gate.address)
    for host, origin, status in (("a.example:443", "https://a.example", 101), ("10.0.0.1", "http://10.0.0.1:80", 101),
                                 ("[::1]", "https://[::1]:443", 101), ("10.0.0.1:443", "http://10.0.0.1", 403)):
        answers(gate, status, upgrade("/echo", {"Host": host, "Origin": origin}), gate.address)


def a_page_without_tls_needs_an_address_because_anybody_can_point_a_name_here(gate):
    for host in ("127.0.0.1:81", "localhost:81", "LOCALHOST", "[::1]:81"):
        answers(gate, 101, upgrade("/echo", {"Host": host, "Origin": f"http://{host}"}))
    for host in ("a.example:81", "a.example", "127.0.0.1.example", "localhost.example:81"):
        answers(gate, 403, upgrade("/", {"Host": host, "Origin": f"http://{host}"}), gate.address)


def routes_go_by_path_and_query(gate):
    for target in ("/echo?", "/echo?x=/hello", "/any/", "/any/thing/else"):
        answers(gate, 101, upgrade(target))
    for target in ("/", "/echo/", "/ech", "/ECHO", "/%65cho", "/any", "/hello", "/hello?v=22", "/hello?vv=2"):
        answers(gate, 404, upgrade(target))
    for target in ("/hello?v=2", "/hello?a&v=%32&b=", "/hello?debug", "/hello?debug=no"):
        with gate.echo(target) as client:
            check(client.receive(), "hello", target)


def the_first_subprotocol_of_the_client_that_is_known_is_taken(gate):
    name = "Sec-WebSocket-Protocol"
    for headers, taken in (({name: "echo.v1, echo.v2"}, "echo.v1"), ({name: "x,,echo.v2"}, "echo.v2"),
                           ({name: "echo, ECHO.V1, echo.v11"}, None), ({name: "x", name.lower(): "echo.v1"}, "echo.v1")):
        check(answers(gate, 101, upgrade("/echo", headers))[0].get(name.lower()), taken, headers)


def a_guard_sees_the_request(gate):
    for query, headers, seen in (
            ("", {}, [b"-", b"-", b"-"]),
            ("?probe=", {"X-Probe": "", "Cookie": "probe="}, [b"", b"", b""]),
            ("?xprobe=1&pro%62e=a%20%26%00%ff=&probe=2", {"x-PROBE": " b c ", "Cookie": "xprobe=1; probe=d=; e=f"},
             [b"a &\0\xff=", b"b c", b"d="]),
            ("?PROBE=1", {"Cookie": "PROBE=1", "cookie": "probe=2"}, [b"-", b"-", b"2"])):
        with gate.echo("/guarded" + query, headers) as client:
            check([client.receive() for _ in range(4)], [b"/guarded", *seen])


def a_guard_refuses_as_it_likes(gate):
    for query, status in (("status=401", 401), ("status=418", 418), ("status=599", 599), ("status=200", 503),
                          ("stop", 503)):
        answers(gate, status, upgrade("/guarded?" + query))


def files_and_health_are_served(gate):
    for address in (gate.address, gate.echo_address):
        answers(gate, 200, get("/healthz"), address)
        headers, body = answers(gate, 200, get("/index.html?v=1"), address)
        check((headers["content-type"], body[:15]), ("text/html; charset=utf-8", b"<!doctype html>"))
        check(answers(gate, 200, get("/index.html", "HEAD"), address)[0], headers)
    answers(gate, 200, b"GET /healthz HTTP/1.0\r\n\r\n")
    answers(gate, 405, get("/index.html", "DELETE"))
    for path in ("/", "/index.htm", "/index.html/", "/../index.html", "/etc/passwd"):
        answers(gate, 404, get(path))
    answers(gate, 404, get("/", "HEAD"))
    check(answers(gate, 200, get("/large.bin"))[1], bytes(1 << 20))


def a_file_is_served_whatever_a_browser_adds(gate):
    for query in ("q=100%", "q=%zz", "a|b={^`\\}[]", "&&", "&".join(["a=b"] * 100)):
        answers(gate, 200, get("/index.html?" + query))
    answers(gate, 200, get("/caf%C3%A9%20menu"))
    for line in (b"Upgrade: h2c\r\nConnection: Upgrade", "Cookie: name=Zo\xeb".encode(), b"Range: bytes=0-",
                 b"Content-Length: 0", b"Upgrade-Insecure-Requests: 1"):
        answers(gate, 200, get("/index.html")[:-2] + line + b"\r\n\r\n")
    answers(gate, 400, upgrade("/echo?q=100%"))


def options_is_answered_on_any_path(gate):
    for sent in (b"OPTIONS / HTTP/1.0\r\n\r\n", get("*", "OPTIONS"), get("/echo", "OPTIONS")):
        check(answers(gate, 200, sent)[0]["allow"], "GET, HEAD, OPTIONS")


def the_authenticator_has_query_cookie_and_header(gate):
    for token in ("ann", "later:5:ann"):
        for way in ({"token": token}, {"headers": {"Cookie": f"a=b; token={token}"}}, {"headers": {"X-Token": token}}):
            with gate.client(**way) as client:
                check(client.call("user:whoami")["user"], "ann", way)
    for token in ("bad", "later:5:bad", "%ff"):
        answers(gate, 401, upgrade(f"/?token={token}"), gate.address)
    for token in ("fail", "later:5:fail"):
        answers(gate, 503, upgrade(f"/?token={token}"), gate.address)


def a_request_behind_the_head_waits_for_the_authenticator(gate):
    before = gate.info()["requests"]
    answers(gate, 401, upgrade("/?token=later:20:bad") + request(1, "test:echo"), gate.address)
    check(gate.info()["requests"], before)
    with Client(gate.address, gate.is_encrypted) as client:
        client.write(upgrade("/?token=later:20:ann"), request(1, "user:echo"))
        check((client.status(), client.answer()), (101, {"id": "1"}))


def who_leaves_during_the_upgrade_leaves_nothing(gate):
    for sent in (b"", b"GET /", get("/large.bin"), upgrade("/"), upgrade("/?token=later:20:ann,red")):
        with RawSocket(gate.address, gate.is_encrypted) as client:
            client.write(sent)
    gate.settled()


def a_file_that_the_socket_takes_in_pieces_comes_whole():
    with Hubgate(socket_buffer_size=32768) as gate:
        client = http.client.HTTPConnection(*gate.address, timeout=PATIENCE)
        client.request("GET", "/large.bin")
        check(client.getresponse().read(), bytes(1 << 20))


def origins_are_those_of_the_list():
    with Hubgate(origins="https://a.example,https://b.example:8443") as gate:
        for origin in (None, "https://a.example", "https://b.example:8443"):
            answers(gate, 101, upgrade("/echo", {"Origin": origin}))
        for origin in ("http://a.example", "https://a.example.evil", "https://b.example", "http://localhost", "*", "",
                       "https://a.example,https://b.example:8443"):
            answers(gate, 403, upgrade("/echo", {"Origin": origin}))
    with Hubgate(origins="https://a.example:443/") as gate:
        answers(gate, 101, upgrade("/echo", {"Origin": "https://a.example"}))
        answers(gate, 403, upgrade("/echo", {"Origin": "http://a.example:443"}))
    with Hubgate(origins="http://a.example") as gate:
        answers(gate, 101, upgrade("/echo", {"Host": "a.example", "Origin": "http://a.example"}))
    with Hubgate(origins="*") as gate:
        answers(gate, 101, upgrade("/echo", {"Origin": "null"}))


def one_name_may_have_an_ecdsa_and_an_rsa_certificate():
    def shown(gate, ciphers):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.maximum_version = ssl.TLSVersion.TLSv1_2
        context.set_ciphers(ciphers)
        with context.wrap_socket(socket.create_connection(gate.address), server_hostname="localhost") as client:
            return ssl.DER_cert_to_PEM_cert(client.getpeercert(True))

    def text_of(papers):
        return pathlib.Path(papers["certificate"]).read_text()

    with certificate("rsa") as rsa, certificate() as ecdsa, certificate() as other:
        with Hubgate(**rsa, certificate2=ecdsa["certificate"], key2=ecdsa["key"]) as gate:
            check([shown(gate, ciphers) for ciphers in ("aRSA", "aECDSA", "aRSA:aECDSA")],
                  [text_of(rsa), text_of(ecdsa), text_of(ecdsa)])
        with Hubgate(**ecdsa, certificate2=other["certificate"], key2=other["key"]) as gate:
            check(shown(gate, "aECDSA"), text_of(ecdsa))


class Dribbler(RawSocket):
    """Sends the beginning of something, and then a piece now and then, until the server has enough."""

    def __init__(self, address, is_encrypted, beginning, piece, last_words):
        super().__init__(address, is_encrypted)
        self.write(beginning)
        self.socket.setblocking(False)
        self.piece, self.last_words, self.heard = piece, last_words, b""

    def goes_on(self):
        try:
            while got := self.socket.recv(4096):
                self.heard += got
        except (BlockingIOError, ssl.SSLWantReadError):
            with contextlib.suppress(OSError):
                self.write(self.piece)
            return True
        except OSError:
            pass
        assert self.last_words in self.heard, (self.last_words, self.heard)
        self.close()
        return False


def dribblers_are_sent_away_at_each_stage():
    deadline_ms, policy = int(1000 * SLOWNESS), (1008).to_bytes(2, "big")
    unfinished = upgrade() + frame(TEXT, fin=False)
    kinds = [(False, b"", b"", b""),
             (False, b"\x16\x03\x01\x3f\x00", b"\x01", b""),
             (True, b"GET /", b"a", b""),
             (True, upgrade()[:-4], b" ", b""),
             (True, upgrade("/?token=never"), b"", b"HTTP/1.1 503"),
             (True, upgrade() + head(TEXT, 60000), b"a", policy),
             (True, unfinished, frame(MORE, "a", fin=False), policy),
             (True, unfinished, frame(PONG), policy)]
    with certificate() as papers, Hubgate(handshake_ms=deadline_ms, frame_ms=deadline_ms, **papers) as gate:
        with gate.client() as neighbour:
            crowd = [Dribbler(gate.address, *kind) for kind in kinds * DRIBBLERS]

            def have_gone():
                check(neighbour.call("test:echo", 1), 1)
                crowd[:] = [each for each in crowd if each.goes_on()]
                return not crowd

            wait(20, "all dribblers are sent away", have_gone)
        gate.settled()


def a_request_for_a_missing_file_is_no_failed_handshake() -> None:
    with Hubgate() as gate:
        answers(gate, 404, get("/favicon.ico"))
        answers(gate, 400, upgrade("/echo", {"Upgrade": None}))  # A proxy has dropped that header.
        wait(20, "the handshake is logged", lambda: "websocket.upgrade.failed" in gate.log())
        gate.settled()
        check(gate.info()["echo"]["handshakes_failed"], 1)


SHARED = [
    the_example_of_rfc_6455_has_its_answer,
    an_upgrade_may_be_spelled_in_many_ways,
    a_bad_upgrade_is_400,
    another_version_or_method_is_told_which_to_take,
    a_head_that_a_proxy_may_read_otherwise_is_400,
    only_pages_of_the_same_host_are_let_in,
    a_page_without_tls_needs_an_address_because_anybody_can_point_a_name_here,
    routes_go_by_path_and_query,
    the_first_subprotocol_of_the_client_that_is_known_is_taken,
    a_guard_sees_the_request,
    a_guard_refuses_as_it_likes,
    a_file_is_served_whatever_a_browser_adds,
    options_is_answered_on_any_path,
    the_authenticator_has_query_cookie_and_header,
    a_request_behind_the_head_waits_for_the_authenticator,
]
OF_THE_STREAM = [
    an_upgrade_may_come_byte_by_byte,
    frames_right_behind_the_head_are_not_lost,
    a_second_request_is_never_answered,
    too_much_of_a_head_is_431,
    files_and_health_are_served,
    who_leaves_during_the_upgrade_leaves_nothing,
]
CASES = [
    a_request_for_a_missing_file_is_no_failed_handshake,
    a_file_that_the_socket_takes_in_pieces_comes_whole,
    origins_are_those_of_the_list,
    one_name_may_have_an_ecdsa_and_an_rsa_certificate,
    dribblers_are_sent_away_at_each_stage,
]

if __name__ == "__main__":
    with certificate() as own_papers, Hubgate() as plain, Hubgate(**own_papers) as secure:
        outcome = run([*sharing(plain, SHARED + OF_THE_STREAM), *sharing(secure, OF_THE_STREAM, "_over_tls"), *CASES])
    sys.exit(outcome)
