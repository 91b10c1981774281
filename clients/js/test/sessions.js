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

const EXPIRING = { id: "@", action: "@expiring", data: { ms: 500, renew: true } };

async function loggedIn({ accept }) {
    const peer = await accept();
    peer.take();
    await peer.say("auth:success");
    return peer;
}

scene("a login that is to be tried later is sent again", {}, async ({ client, accept }) => {
    const auth = client.authenticate("t");
    const request = client.request("a");
    await (await accept()).drop(1013);
    const peer = await accept();
    peer.hear("auth:t");
    await peer.say("auth:success");
    await peer.answer("a");
    await Promise.all([auth, request]);
});

scene("but only until its waitMs is over", { waitMs: 1200 }, async ({ client, clock, accept }) => {
    const auth = held(client.authenticate("t"));
    await (await accept()).drop(1013);
    await (await accept()).drop(1013);
    await clock.pass(700);
    await rejects(auth, { kind: "timeout", phase: "wait" });
});

scene("a login is renewed while requests go on", { retriesOnClose: 1 }, async (stage) => {
    const { client } = stage;
    let give;
    const made = ["old", new Promise((resolve) => (give = resolve)), "newest"];
    const notices = [];
    client.on("expiring", (notice) => notices.push(notice.ms));
    client.authenticate(() => made.shift());
    const peer = await loggedIn(stage);
    await peer.say(EXPIRING);
    const requests = [client.request("a")];
    give("new");
    await settle();
    requests.push(client.request("b"));
    peer.hear("a", "renew:new");
    equal(notices.join(), "500");
    await peer.drop(); // The renewal costs no request its retry, and fails none that waits.
    const later = await loggedIn(stage);
    await later.say(...later.hear("a", "b").map(({ id }) => ({ id })));
    await Promise.all(requests);
});

scene("a refused renewal is reported", { token: "t" }, async (stage) => {
    const peer = await loggedIn(stage);
    await peer.say(EXPIRING);
    const request = held(stage.client.request("a"));
    await peer.say("auth:failed");
    await rejects(request, { kind: "auth", sent: false });
    equal(stage.events.sessionRestoreFailed.length, 1);
});

scene("no renewal undoes a logout", { token: "t" }, async (stage) => {
    const peer = await loggedIn(stage);
    peer.say(EXPIRING);
    stage.client.logout();
    await settle();
    await peer.say("logout:success", EXPIRING);
    peer.hear("logout");
});

scene("a token that cannot be renewed leaves the connection open", {}, async (stage) => {
    const made = ["t"];
    stage.client.authenticate(() => made.shift() ?? fail());
    const peer = await loggedIn(stage);
    await peer.say(EXPIRING);
    equal(stage.events.error[0].kind, "callback");
    equal(stage.client.state, "connected");
});

scene("a renewal that the hub cannot check fails no request", { token: "t" }, async (stage) => {
    const peer = await loggedIn(stage);
    await peer.say(EXPIRING);
    const request = stage.client.request("a");
    peer.hear("renew:t");
    await peer.say("auth:later");
    await peer.answer("a");
    await request;
});

scene("a token that comes late does not replace a newer one", {}, async (stage) => {
    let give;
    const made = ["t", new Promise((resolve) => (give = resolve)), "newer"];
    stage.client.authenticate(() => made.shift());
    const peer = await loggedIn(stage);
    await peer.say(EXPIRING, EXPIRING);
    await peer.say("auth:success");
    give("late");
    await settle();
    peer.hear("renew:newer");
});
