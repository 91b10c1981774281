/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

// Node's ws as a client, for test_strangers.py: node stranger.cjs ECHO_URL HUB_URL [CERTIFICATE]

const assert = require("node:assert/strict");
const { createHash } = require("node:crypto");
const { once } = require("node:events");
const { readFileSync } = require("node:fs");

const NOTHING_RAN = 77;
const [echoUrl, hubUrl, certificate] = process.argv.slice(2);
const trust = certificate ? { ca: readFileSync(certificate), servername: "localhost" } : {};

let WebSocket;
try {
  module.paths.push("/usr/share/nodejs");
  WebSocket = require("ws");
} catch {
  process.exit(NOTHING_RAN);
}

// Hexadecimal digits without a pattern, which are the same in every run.
function noise(size) {
  return Buffer.from(createHash("shake128", { outputLength: size }).update(String(size)).digest("hex").slice(size));
}

async function isEchoed(perMessageDeflate) {
  const socket = new WebSocket(echoUrl, ["echo.v2"], { ...trust, perMessageDeflate });
  await once(socket, "open");
  assert.equal(socket.extensions, perMessageDeflate ? "permessage-deflate" : "");
  for (const size of [0, 1, 125, 126, 127, 65535, 65536]) {
    for (const binary of [false, true]) {
      const body = noise(size);
      socket.send(body, { binary });
      assert.deepEqual(await once(socket, "message"), [body, binary]);
      socket.send(body.subarray(0, size >> 1), { binary, fin: false });
      socket.ping("between");
      assert.equal(String(await once(socket, "pong")), "between");
      socket.send(body.subarray(size >> 1), { binary });
      assert.deepEqual(await once(socket, "message"), [body, binary]);
    }
  }
  socket.send("unmasked", { mask: false });
  assert.equal((await once(socket, "close"))[0], 1002);
}

async function talksToTheHub() {
  await assert.rejects(once(new WebSocket(`${hubUrl}?token=bad`, trust), "open"), /401/);
  const socket = new WebSocket(hubUrl, { ...trust, headers: { Cookie: "token=ann" } });
  await once(socket, "open");
  socket.send(JSON.stringify({ id: "1", action: "user:whoami" }));
  assert.equal(JSON.parse((await once(socket, "message"))[0]).data.user, "ann");
  socket.close(1000);
  assert.equal((await once(socket, "close"))[0], 1000);
}

// Node also ends when a promise waits for a socket that has closed.
process.exitCode = 1;
Promise.all([isEchoed(false), isEchoed(true), talksToTheHub()]).then(() => {
  process.exitCode = 0;
});
