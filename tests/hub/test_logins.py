#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""The life of a login: rejected, postponed, renewed and expired."""

import os
import sys
import time

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import SLOWNESS, run  # noqa: E402
from hubgate import Hubgate  # noqa: E402
from rawsocket import RawSocket, check  # noqa: E402

REJECTIONS = {"EINVAL": 1, "ENOENT": 2, "EREFUSED": 11, "EBODY": 13, "EAUTH": 21, "EFAILED": 25, "EPERM": 28,
              "ERAISED": 29}
OUTAGES = {"EFULL": 4, "ETIMEOUT": 7, "EUNREACHABLE": 10, "EAGAIN": 24, "ENOMEM": 100}
LIFE_MS = int(3000 * SLOWNESS)


def status_of(gate: Hubgate, token: str) -> int:
    with RawSocket(gate.address) as client:
        client.write(f"GET /?token={token} HTTP/1.1\r\nHost: a\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                     "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 13\r\n\r\n".encode())
        return client.status()


def only_a_check_without_a_verdict_means_try_later() -> None:
    with Hubgate() as gate:
        for token in ("expires:0:ann", *(f"error:{number}" for number in REJECTIONS.values())):
            check(status_of(gate, token), 401, token)
            with gate.client() as client:
                check(client.command(f"auth:{token}"), "auth:failed", token)
        refused = gate.info()["refused"]
        for token in (f"{when}error:{number}" for number in OUTAGES.values() for when in ("", "later:1:")):
            check(status_of(gate, token), 503, token)
            with gate.client() as client:
                client.send(f"auth:{token}")
                check(client.closed(), 1013, token)
        check(gate.info()["refused"], refused)


def check_expiry(client, notice: dict) -> None:
    """A notice repeats only if half of its time is a second or more."""
    check(notice["action"], "@expiring")
    if notice["data"]["ms"] >= 2000:
        check_expiry(client, client.event())
    else:
        check(client.closed(), 1008)


def a_login_ends_unless_it_is_renewed() -> None:
    token = f"expires:{LIFE_MS}:ann"
    with Hubgate(keeps_session=1) as gate, gate.client(token=token) as renewing, gate.client(token=token) as leaving:
        check(leaving.command("logout"), "logout:success")
        with gate.client() as idle:
            check(idle.command(f"auth:{token}"), "auth:success")
            check(idle.command("auth:bad"), "auth:failed")
            notice = renewing.event()
            assert notice["action"] == "@expiring" and notice["data"]["ms"] <= LIFE_MS / 2, notice
            check(renewing.command("auth:expires:3600000:ann"), "auth:success")
            check_expiry(idle, idle.event())
        check(renewing.call("user:whoami")["user"], "ann")
        check(leaving.command("ping"), "pong")


def the_same_token_brings_no_extra_notice() -> None:
    """Libraries for logins often return their cached token until it has expired."""
    with Hubgate() as gate:
        token = f"until:{int(time.time()) + LIFE_MS // 1000 + 1}:ann"
        with gate.client(token=token) as client:
            notice = client.event()
            check(client.command(f"auth:{token}"), "auth:success")
            check_expiry(client, notice)


def a_renewal_asks_again_about_joined_groups() -> None:
    with Hubgate() as gate, gate.client() as client:
        for verb in ("auth", "renew"):
            check(client.command(f"{verb}:ann,cleared"), "auth:success")
            client.call("@join", {"group": "secret"})
            check(client.command(f"{verb}:ann"), "auth:success")
            client.call("@join", {"group": "secret"}, error="troupe:error:authorization-required")


def a_renewal_without_a_verdict_keeps_the_session() -> None:
    outage = f"error:{OUTAGES['EAGAIN']}"
    with Hubgate() as gate, gate.client(token="ann") as ann, gate.client(token="bob") as bob:
        for client, token in ((ann, outage), (bob, f"later:1:{outage}")):
            check(client.command(f"renew:{token}"), "auth:later")
        check(ann.call("user:whoami")["user"], "ann")
        check(bob.command("renew:bad"), "auth:failed")
        ann.send(f"auth:{outage}")
        bob.send(f"renew:{outage}")
        check((ann.closed(), bob.closed()), (1013, 1013))


def the_notice_repeats_until_the_expiry_changes() -> None:
    with Hubgate() as gate:
        token = f"until:{int(time.time()) + 3 * LIFE_MS // 1000}:uses:2:ann"
        with gate.client(token=token) as client:
            first = client.event()["data"]
            check(first["renew"], True)
            check(client.command(f"renew:{token}"), "auth:success")
            check(client.command(f"renew:error:{OUTAGES['EAGAIN']}"), "auth:later")
            second = client.event()
            assert second["action"] == "@expiring" and second["data"]["ms"] <= first["ms"] / 2, second
            # The cached token is not checked at this notice, but a login of the client's own accord is.
            check(client.command(f"auth:{token}"), "auth:success")
            check(client.command(f"auth:{token}"), "auth:failed")


if __name__ == "__main__":
    sys.exit(run([only_a_check_without_a_verdict_means_try_later, a_login_ends_unless_it_is_renewed,
                  the_same_token_brings_no_extra_notice, a_renewal_asks_again_about_joined_groups,
                  a_renewal_without_a_verdict_keeps_the_session, the_notice_repeats_until_the_expiry_changes]))
