#!/usr/bin/env python3
# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Clients that nobody here wrote, over TCP and TLS, with deflate and without: Python's websockets and Autobahn,
and Node's ws."""

import asyncio
import json
import os
import random
import ssl
import subprocess
import sys

sys.path.insert(0, os.path.join(os.environ["TROUPE_SOURCE_DIR"], "tests", "support"))
from fleet import run  # noqa: E402
from gate import PATIENCE, certificate  # noqa: E402
from hubgate import Hubgate, sharing  # noqa: E402
from rawsocket import check  # noqa: E402
from skips import NOTHING_RAN, Skip, need, need_module, prefer_python_with  # noqa: E402

SIZES = (0, 1, 125, 126, 127, 65535, 65536)
NOISE = random.Random(1).randbytes(max(SIZES))
MESSAGES = [whole[:size] for whole in (NOISE, NOISE.hex()) for size in SIZES] + ["é€😀" * 500]


def trust(gate):
    """Options of asyncio's connections."""
    if not gate.is_encrypted:
        return {}
    return {"ssl": ssl.create_default_context(cafile=gate.certificate), "server_hostname": "localhost"}


def finish(talk):
    asyncio.run(asyncio.wait_for(talk, PATIENCE))


def websockets_is_echoed(gate):
    websockets = need_module("websockets")

    async def talk(compression):
        async with websockets.connect(gate.echo_url, compression=compression, subprotocols=["other", "echo.v1"],
                                      **trust(gate)) as client:
            check(client.subprotocol, "echo.v1")
            for message in MESSAGES:
                await client.send(message)
                await client.send([message[:1], message[:0], message[1:]])
                check([await client.recv(), await client.recv()], [message] * 2)
            await (await client.ping(b"there?"))
            await client.close(4000, "done")
            check(client.close_code, 4000)

    finish(talk(None))
    finish(talk("deflate"))


def websockets_talks_to_the_hub(gate):
    websockets = need_module("websockets")

    async def talk():
        async with websockets.connect(gate.url + "?token=ann,red", **trust(gate)) as client:
            await client.send(json.dumps({"id": "1", "action": "user:echo", "data": MESSAGES[-1]}))
            check(json.loads(await client.recv()), {"id": "1", "data": MESSAGES[-1]})
            gate.post(group="red", data=MESSAGES[-1])
            check(json.loads(await client.recv()), {"id": "@", "action": "test:event", "data": MESSAGES[-1]})
            await client.send("a" * (2 << 20))
            await client.wait_closed()
            check(client.close_code, 1009)

    finish(talk())


def autobahn_is_echoed(gate):
    autobahn = need_module("autobahn.asyncio.websocket")
    compress = need_module("autobahn.websocket.compress")

    class Talker(autobahn.WebSocketClientProtocol):
        def onConnect(self, response):
            self.heard = [len(response.extensions)]

        def onOpen(self):
            self.sendPing(b"there?")
            for message in MESSAGES:
                is_binary = isinstance(message, bytes)
                self.sendMessage(message if is_binary else message.encode(), is_binary, fragmentSize=1000)
            self.sendMessage(b"!close 4001 enough")

        def onPong(self, payload):
            self.heard.append(payload)

        def onMessage(self, payload, is_binary):
            self.heard.append(payload if is_binary else payload.decode())

        def onClose(self, *how):
            self.factory.end.set_result(how)

    async def talk(offers):
        loop = need_module("txaio").config.loop = asyncio.get_running_loop()
        factory = autobahn.WebSocketClientFactory(gate.echo_url)
        factory.protocol, factory.end = Talker, loop.create_future()
        factory.setProtocolOptions(perMessageCompressionOffers=offers, openHandshakeTimeout=PATIENCE,
                                   perMessageCompressionAccept=compress.PerMessageDeflateResponseAccept,
                                   serverConnectionDropTimeout=PATIENCE)
        _, talker = await loop.create_connection(factory, *gate.echo_address, **trust(gate))
        check(await factory.end, (True, 4001, "enough"))
        check(talker.heard, [len(offers), b"there?", *MESSAGES])

    finish(talk([]))
    finish(talk([compress.PerMessageDeflateOffer()]))


def node_ws_is_echoed_and_talks_to_the_hub(gate):
    script = os.path.join(os.path.dirname(__file__), "stranger.cjs")
    done = subprocess.run([need("node"), script, gate.echo_url, gate.url, gate.certificate or ""], check=False,
                          timeout=PATIENCE)
    if done.returncode == NOTHING_RAN:
        raise Skip("Node's ws is not installed")
    check(done.returncode, 0)


CASES = [
    websockets_is_echoed,
    websockets_talks_to_the_hub,
    autobahn_is_echoed,
    node_ws_is_echoed_and_talks_to_the_hub,
]

if __name__ == "__main__":
    prefer_python_with("websockets", "autobahn")
    with certificate() as papers, Hubgate(deflate=1) as plain, Hubgate(deflate=1, **papers) as secure:
        outcome = run([*sharing(plain, CASES), *sharing(secure, CASES, "_over_tls")])
    sys.exit(outcome)
