// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Authentication: no request runs with another session than it was made for.

import { equal, ok, rejects } from "node:assert/strict";
import { inspect } from "node:util";

import { fail, held, never, scene, settle } from "./stage.js";

const tokens = ["one", "two"];

scene("each socket is authenticated first", { token: () => tokens.shift() }, async (stage) => {
    for (const token of [...tokens]) {
        stage.client.request("a");
        const peer = await stage.accept();
        peer.hear(`auth:${token}`);
        await peer.say("auth:success");
        await peer.answer("a");
        await peer.drop();
    }
    (await stage.accept()).hear();
    await rejects(stage.client.authenticate(), { message: "auth: there is no token" });
});

scene("a refused token fails what waits for it", { token: "secret" }, async (stage) => {
    const { client, events } = stage;
    const request = held(client.request("a"));
    client.authenticate("other");
    client.request("b");
    const peer = await stage.accept();
    await peer.say("auth:failed");
    await rejects(request, { kind: "auth", sent: false });
    equal(events.sessionRestoreFailed.length, 1);
    ok(!inspect(events).includes("secret"));
    peer.hear("auth:secret", "auth:other");
    await peer.say("auth:success");
    await peer.answer("b");
    await peer.drop();
    (await stage.accept()).hear("auth:other");
});

scene("commands go one at a time, in order with requests", {}, async ({ client, accept }) => {
    const peer = await accept();
    [client.request("a"), client.authenticate("t"), client.request("b")].forEach(held);
    const logout = client.logout();
    await settle();
    peer.hear("a", "auth:t");
    await peer.say("auth:success");
    peer.hear("b", "logout");
    await peer.say("logout:success", "logout:success");
    await logout;
    await peer.drop();
    (await accept()).hear("logout");
});

for (const [how, end] of Object.entries({
    auth: (peer) => peer.say("auth:failed"),
    connection: (peer) => peer.drop(),
    timeout: (_, clock) => clock.pass(10),
})) {
    scene(`requests fail with their authentication: ${how}`, { commandMs: 10 }, async (stage) => {
        const auth = held(stage.client.authenticate("t"));
        const request = held(stage.client.request("a"));
        const peer = await stage.accept();
        await end(peer, stage.clock);
        await rejects(auth, { kind: how });
        await rejects(request, { kind: how, sent: false });
        equal(stage.client.state, how === "auth" ? "connected" : "reconnecting");
    });
}

scene("also with one that was never sent", { waitMs: 10 }, async ({ client, clock, accept }) => {
    held(client.request("before", 1, { waitMs: 99 }));
    held(client.authenticate("t"));
    held(client.request("behind", 1, { waitMs: 99 }));
    await clock.pass(10);
    (await accept()).hear("before");
});

scene("no retry crosses a change of session", { retriesOnClose: 1 }, async ({ client, accept }) => {
    const request = held(client.request("a"));
    client.authenticate("t");
    const peer = await accept();
    await peer.say("auth:success");
    await peer.drop();
    await rejects(request, { kind: "connection" });
});

scene("logout makes no connection", { token: "t" }, async ({ client, clock, peers }) => {
    await client.logout();
    equal(client.state, "idle");
    client.close();
    await client.logout();
    await clock.pass(60_000);
    equal(peers.length, 0);
});

scene("logout wins over a session that is being restored", { token: "t" }, async (stage) => {
    const request = held(stage.client.request("a"));
    const peer = await stage.accept();
    await stage.client.logout();
    await rejects(request, { kind: "auth", sent: false });
    await peer.say("auth:success");
    peer.hear("auth:t", "logout");
});

for (const [kind, token] of Object.entries({ callback: fail, timeout: never })) {
    scene(`nothing is sent if no token can be made: ${kind}`, { token }, async (stage) => {
        held(stage.client.request("a"));
        const peer = await stage.accept();
        await stage.dialed();
        await stage.clock.pass(31_000);
        peer.hear();
        equal(stage.events.lost[0].kind, kind);
        ok(stage.peers.length > 1);
    });
}
