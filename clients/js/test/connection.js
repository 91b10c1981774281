// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Connecting, the back-off, the heartbeat, peers that are no hubs, closing.

import { deepEqual, equal, match, ok, rejects, throws } from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";

import { HubClient, sharedClient } from "../src/index.js";
import { fail, held, never, scene } from "./stage.js";

const good = { url: "ws://hub", WebSocket: fail };

test("wrong options are refused by name", () => {
    for (const value of [NaN, Infinity, -1, 0, 2 ** 31, "5", null]) {
        throws(() => new HubClient({ ...good, pongMs: value }), /pongMs must be/);
        throws(() => new HubClient({ ...good, actions: { a: { waitMs: value } } }), /waitMs/);
    }
    throws(() => new HubClient(), /url/);
    throws(() => new HubClient({ ...good, WebSocket: 7 }), /WebSocket/);
});

test("the shared client is made when it is needed", () => {
    sharedClient(fail);
    for (const hub of [sharedClient(good), sharedClient(() => good)]) {
        equal(hub(), hub());
        hub().dispose();
        equal(hub().state, "idle");
    }
});

const place = { url: async () => "https://hub/a?v=1", query: () => ({ token: "a&b", no: null }) };

scene("the URL gets its scheme and its query", place, async ({ accept }) => {
    equal((await accept()).url, "wss://hub/a?v=1&token=a%26b");
});

scene("no error quotes the URL", { url: "//?token=secret", reconnect: false }, async (stage) => {
    const connected = held(stage.client.connect());
    await stage.clock.pass(0);
    await rejects(connected, (error) => !inspect(error).includes("secret"));
    equal(stage.client.state, "closed");
});

scene("the back-off grows until a connection lasts", {}, async ({ clock, accept }) => {
    const waits = [];
    let peer = await accept();
    for (const lifeMs of [0, 0, 0, 0, 0, 0, 9_999, 10_000]) {
        await clock.pass(lifeMs);
        await peer.drop();
        waits.push(clock.next.atMs - clock.nowMs);
        peer = await accept();
    }
    deepEqual(waits, [500, 1000, 2000, 4000, 8000, 15_000, 15_000, 500]);
    Math.random.mock.mockImplementation(() => 0);
    await peer.drop();
    equal(clock.next.atMs, clock.nowMs);
});

for (const name of ["url", "query", "canConnect", "beforeConnect"]) {
    const turns = [fail, never, () => (name === "url" ? "ws://hub" : {})];
    const options = { [name]: () => turns.shift()() };
    scene(`attempts go on when ${name} throws or hangs`, options, async ({ accept, events }) => {
        await accept();
        deepEqual(events.lost.map((error) => error.kind), ["callback", "timeout"]);
        deepEqual(events.state, ["connecting", "reconnecting", "connected"]);
    });

    const slow = { [name]: () => new Promise((resolve) => setTimeout(() => resolve("ws://a"), 9)) };
    scene(`closing during ${name} makes no socket`, slow, async ({ client, clock, peers }) => {
        held(client.connect());
        await clock.pass(1);
        client.close();
        await clock.pass(60_000);
        equal(peers.length, 0);
    });
}

const gated = { canConnect: () => performance.now() > 250, connectMs: 150 };

scene("canConnect is polled, and no is no failure", gated, async ({ accept, clock, events }) => {
    await accept();
    deepEqual([clock.nowMs, events.lost], [300, []]);
});

scene("an upgrade that hangs or fails is told", {}, async ({ client, clock, dialed, events }) => {
    held(client.connect());
    await clock.pass(30_000);
    const peer = await dialed();
    peer.onerror({ message: "status 401" });
    equal(events.lost[0].phase, "connect");
    match(events.lost[1].message, /1006 \(status 401\)/);
});

scene("a silent socket is given up", { pingMs: 100, pongMs: 10 }, async (stage) => {
    const peer = await stage.accept();
    for (const signOfLife of ["pong", { id: "late" }]) {
        await stage.clock.pass(109);
        peer.hear("ping");
        await peer.say(signOfLife);
    }
    await stage.clock.pass(110);
    deepEqual([peer.closed.code, stage.events.lost[0].phase], [4001, "pong"]);
    await stage.accept();
    await peer.say({ id: "@", action: "ghost" });
    deepEqual(stage.events.broadcast, []);
});

scene("what is no envelope ends the connection", {}, async ({ accept, events }) => {
    const broadcasts = [{ id: "@" }, { id: "@", action: "a", group: "g", epoch: "e", seq: "1" }];
    for (const message of ["", "{", "null", "[]", { id: 1 }, new ArrayBuffer(1), ...broadcasts]) {
        const peer = await accept();
        await peer.say(message);
        deepEqual([peer.closed.code, events.lost.pop().kind], [4002, "protocol"]);
    }
});

const buffer = Buffer.alloc(99);
const codec = {
    encode: (value) => buffer.subarray(0, buffer.write(JSON.stringify(value))),
    decode: (bytes) => JSON.parse(Buffer.from(bytes)),
};

scene("a codec needs its subprotocol, and may reuse its buffer", { codec }, async (stage) => {
    const answers = Promise.all([1, 2].map((n) => stage.client.request("a", n)));
    (await stage.dialed()).protocol = "";
    equal((await stage.accept()).closed.code, 4002);
    const peer = await stage.accept();
    await peer.say(...peer.take().map((bytes) => bytes.buffer));
    deepEqual(await answers, [1, 2]);
});

scene("close lasts until connect, dispose for ever", { retriesOnClose: 1 }, async (stage) => {
    const { client, accept, events } = stage;
    const request = client.request("a");
    const peer = await accept();
    throws(() => client.close(1001), RangeError);
    throws(() => client.close(1000, "é".repeat(62)), RangeError);
    client.close(4321, "bye");
    deepEqual(peer.closed, { code: 4321, reason: "bye" });
    await rejects(request, { kind: "closed", sent: true });
    await rejects(client.request("a"), { kind: "closed", sent: false });
    await Promise.all([client.connect(), accept()]);
    client.dispose();
    client.close();
    await rejects(client.connect(), /disposed/);
    deepEqual(events.state.slice(2), ["closed", "connecting", "connected", "disposed"]);
    deepEqual(events.lost, []);
});

for (const state of ["connecting", "connected", "reconnecting"]) {
    scene(`a listener may close when ${state}`, {}, async ({ client, clock, peers }) => {
        client.on("state", (now) => now === state && client.close());
        held(client.connect());
        await clock.pass(0);
        peers[0]?.onopen();
        await peers[0]?.say();
        await peers[0]?.say("nonsense");
        await clock.pass(60_000);
        ok(client.state === "closed" && peers.length <= 1);
    });
}
