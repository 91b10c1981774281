// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// A slow network, and the browser's events for a lost and a returned one.

import { deepEqual, equal, ok, rejects } from "node:assert/strict";
import { getEventListeners } from "node:events";

import { held, scene } from "./stage.js";

const browser = new EventTarget();
globalThis.addEventListener = browser.addEventListener.bind(browser);
globalThis.removeEventListener = browser.removeEventListener.bind(browser);

/** @param {"online" | "offline"} type */
const announce = (type) => browser.dispatchEvent(new Event(type));
const heartbeat = { pingMs: 100, pongMs: 10 };

scene("a pong may wait behind a long answer", heartbeat, async ({ client, clock, accept }) => {
    const peer = await accept();
    const answer = client.request("fetch");
    await clock.pass(139);
    await peer.say({ id: peer.hear("fetch", "ping")[0].id, data: 7 }, "pong");
    equal(await answer, 7);
    await clock.pass(110);
    equal(peer.closed.code, 4001);
});

scene("open requests do not keep a dead connection", heartbeat, async (stage) => {
    await stage.accept();
    const first = held(stage.client.request("a"));
    await stage.clock.pass(139);
    held(stage.client.request("b"));
    await stage.clock.pass(1);
    await rejects(first, { phase: "pong", sent: true });
});

scene("the longest pongMs does not overflow", { pingMs: 1, pongMs: 2 ** 31 - 1 }, async (stage) => {
    await stage.accept();
    held(stage.client.request("a"));
    await stage.clock.pass(1);
    ok([...stage.clock.timers].every(({ atMs }) => atMs <= 2 ** 31));
});

const patient = { backoffMs: 60_000 };

for (const type of ["offline", "online"]) {
    scene(`a connection that answers outlasts ${type}`, {}, async ({ accept, clock, events }) => {
        const peer = await accept();
        announce(type);
        await clock.pass(999);
        peer.hear("ping");
        await peer.say("pong");
        await clock.pass(60_000);
        deepEqual(events.state, ["connecting", "connected"]);
        await peer.drop();
        equal(clock.next.atMs - clock.nowMs, 500);
    });

    scene(`a silent connection is replaced a second after ${type}`, patient, async (stage) => {
        await stage.accept();
        announce(type);
        await stage.clock.pass(1000);
        deepEqual([stage.client.state, stage.peers.length], ["reconnecting", 2]);
    });

    scene(`a slow answer outlasts ${type}`, {}, async ({ client, accept, clock }) => {
        const peer = await accept();
        const answer = client.request("fetch");
        announce(type);
        await clock.pass(5000);
        await peer.say({ id: peer.hear("fetch")[0].id, data: 7 });
        equal(await answer, 7);
    });
}

scene("an open request does not keep a connection that an outage has ended", patient, async (stage) => {
    await stage.accept();
    const request = held(stage.client.request("a"));
    announce("offline");
    announce("online");
    await stage.clock.pass(1000);
    await rejects(request, { phase: "pong", sent: true });
    deepEqual([stage.client.state, stage.peers.length], ["reconnecting", 2]);
});

scene("online ends the back-off, and resets it", {}, async ({ accept, clock, peers }) => {
    for (let i = 0; i < 6; i++) {
        await (await accept()).drop();
    }
    announce("online");
    await clock.pass(0);
    equal(peers.length, 7);
    await peers[6].drop();
    equal(clock.next.atMs - clock.nowMs, 500);
});

scene("online replaces an attempt that hangs", { reconnect: false }, async (stage) => {
    const connected = stage.client.connect();
    const hanging = await stage.dialed();
    announce("online");
    await Promise.all([connected, stage.accept()]);
    ok(hanging.closed);
    deepEqual([stage.clock.nowMs, stage.events.lost], [0, []]);
});

scene("only a started client listens to the browser", {}, async ({ client, accept }) => {
    const count = () => ["online", "offline"].flatMap((type) => getEventListeners(browser, type)).length;
    equal(count(), 0);
    await (await accept()).drop();
    equal(count(), 2);
    client.close();
    equal(count(), 0);
    await Promise.all([client.connect(), accept()]);
    equal(count(), 2);
});
