// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Broadcasts and their listeners.

import { deepEqual, equal, throws } from "node:assert/strict";

import { fail, scene } from "./stage.js";

const cast = (action, data) => ({ id: "@", action, data });

scene("each subscription ends by itself, and at once", {}, async ({ client, accept }) => {
    const heard = [];
    const listener = (data) => heard.push(data);
    client.subscribe("a", (data) => data === 2 && unsubscribe());
    const unsubscribe = client.subscribe("a", listener);
    client.subscribe("a", listener);
    throws(() => client.subscribe("a"), TypeError);
    await (await accept()).say(cast("a", 1), cast("__proto__", 0), cast("a", 2));
    deepEqual(heard, [1, 1, 2]);
});

scene("a listener that fails is told of, and stops no other", {}, async (stage) => {
    const log = stage.mock.method(console, "error", () => {});
    stage.client.subscribe("error", fail);
    stage.client.subscribe("error", async () => fail());
    stage.client.on("error", fail);
    await (await stage.accept()).say(cast("error"));
    deepEqual(stage.events.error.map((error) => error.cause.message), ["on purpose", "on purpose"]);
    deepEqual([stage.events.broadcast.length, log.mock.calls.length], [1, 2]);
});

scene("what the hub says itself is an event", {}, async ({ accept, events }) => {
    const change = { group: "g", event: "join", connection: "c", user: "" };
    await (await accept()).say(cast("@gap"), cast("@presence", change), { id: "", error: "bad" });
    deepEqual(events.gap, [{ group: null, missed: null }]);
    deepEqual([events.presence, events.broadcast], [[change], []]);
    equal(events.error[0].code, "bad");
});

scene("no change overtakes the list of members", {}, async ({ client, accept }) => {
    const heard = [];
    ["members", "presence"].forEach((name) => client.on(name, (event) => heard.push(event)));
    client.presence("g");
    const peer = await accept();
    await peer.say({ id: peer.hear("@presence")[0].id, data: { count: 1 } }, cast("@presence", 2));
    deepEqual(heard, [{ group: "g", count: 1 }, 2]);
});
