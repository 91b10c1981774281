// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Requests: answers, the two time-outs, retries, limits.

import { deepEqual, equal, notEqual, rejects } from "node:assert/strict";

import { fail, held, scene } from "./stage.js";

scene("requests leave in order, and are answered in any", {}, async ({ client, accept }) => {
    const data = { n: 1 };
    const [first, second] = [client.request("a", data), held(client.request("b"))];
    data.n = 2;
    const peer = await accept();
    const [a, b] = peer.hear("a", "b");
    deepEqual([a.data, "data" in b], [{ n: 1 }, false]);
    await peer.say({ id: b.id, error: "no", data: 7 }, { id: a.id, data: null });
    equal(await first, null);
    await rejects(second, { kind: "response", code: "no", data: 7, sent: true, message: "b: no" });
});

scene("an error's message has the problem that the hub names", {}, async ({ client, accept }) => {
    const request = held(client.request("a"));
    await (await accept()).answer("a", { error: "invalid", problem: "x: missing" });
    await rejects(request, { code: "invalid", message: "a: invalid (x: missing)" });
});

scene("what has waited too long is never sent", { waitMs: 50 }, async (stage) => {
    const request = held(stage.client.request("a", 1, { retriesOnTimeout: 1 }));
    await stage.clock.pass(50);
    await rejects(request, { kind: "timeout", phase: "wait", sent: false });
    (await stage.accept()).hear();
});

scene("the time for the answer begins with sending", { answerMs: 50 }, async (stage) => {
    const request = held(stage.client.request("a"));
    await stage.clock.pass(29_999);
    const peer = await stage.accept();
    await stage.clock.pass(49);
    equal(stage.client.pending, 1);
    await stage.clock.pass(1);
    await rejects(request, { kind: "timeout", phase: "answer", sent: true });
    await peer.say({ id: peer.hear("a", "@cancel")[0].id });
});

const actions = { safe: { retriesOnClose: 1 } };

scene("only what asks for it is sent again", { actions }, async ({ client, accept }) => {
    const peer = await accept();
    const [once, safe] = [held(client.request("once")), held(client.request("safe"))];
    held(client.request("safe", 1, { retriesOnClose: 0 }));
    await peer.drop(1001, "bye");
    await rejects(once, { kind: "connection", sent: true, closeCode: 1001, closeReason: "bye" });
    held(client.request("later"));
    const next = await accept();
    next.hear("safe", "later");
    await next.drop();
    await rejects(safe, { kind: "connection" });
});

scene("a retry that never leaves may still have run", { actions }, async (stage) => {
    const request = held(stage.client.request("safe"));
    await (await stage.accept()).drop();
    await stage.clock.pass(30_000);
    await rejects(request, { phase: "wait", sent: true });
});

scene("a retry has a new id", { answerMs: 5, retriesOnTimeout: 1 }, async (stage) => {
    const request = stage.client.request("a");
    const peer = await stage.accept();
    await stage.clock.pass(5);
    const [first, cancel, second] = peer.hear("a", "@cancel", "a");
    equal(cancel.id, first.id);
    notEqual(first.id, second.id);
    await peer.say({ id: first.id, data: 1 }, { id: second.id, data: 2 });
    equal(await request, 2);
});

scene("only so many are pending", { pendingMax: 1 }, async ({ client, accept }) => {
    client.request("a");
    await rejects(client.request("b"), { kind: "limit", sent: false });
    const peer = await accept();
    await rejects(client.request("b"), { kind: "limit" });
    await peer.answer("a");
    client.request("c");
    await peer.answer("c");
});

scene("what can't be sent fails alone", { messageSizeMax: 99 }, async ({ client, accept }) => {
    const peer = await accept();
    await rejects(client.request("a", 1n), { kind: "encoding", sent: false });
    await rejects(client.request("a", "€".repeat(23)), { kind: "limit", sent: false });
    await rejects(client.request("a", 1, { answerMs: NaN }), RangeError);
    client.request("b", "€".repeat(22));
    await peer.answer("b");
});

scene("a signal ends the waiting", {}, async ({ client, accept }) => {
    const controller = new AbortController();
    const { signal } = controller;
    const request = client.request("a", 1, { signal });
    const peer = await accept();
    controller.abort("why");
    await rejects(request, { kind: "aborted", sent: true, cause: "why" });
    await rejects(client.request("b", 1, { signal }), { kind: "aborted", sent: false });
    peer.hear("a", "@cancel");
});

scene("a socket that throws is lost", {}, async ({ client, accept }) => {
    (await accept()).send = fail;
    await Promise.all(["a", "b"].map((a) => rejects(client.request(a), { kind: "connection" })));
    equal(client.state, "reconnecting");
});

const drain = (read) => ({ id: "@", action: "@drain", data: { read } });

scene("what a draining hub has not read is sent again", {}, async ({ client, accept }) => {
    const peer = await accept();
    const [read, unread] = [held(client.request("read")), client.request("unread")];
    const login = client.authenticate("t");
    await peer.say(drain(1));
    held(client.request("later"));
    peer.hear("read", "unread", "auth:t");
    await peer.drop(1001);
    await rejects(read, { kind: "connection", sent: true });
    const next = await accept();
    await next.say({ id: next.hear("unread", "auth:t")[0].id, data: 1 }, "auth:success");
    await login;
    equal(await unread, 1);
    next.hear("later");
});

scene("an unread request is not sent again after a logout", { token: "t" }, async (stage) => {
    const peer = await stage.accept();
    await peer.say("auth:success");
    const request = held(stage.client.request("before"));
    held(stage.client.logout());
    held(stage.client.request("behind"));
    await peer.say(drain(1));
    await peer.drop(1001);
    const next = await stage.accept();
    await next.say("logout:success");
    await next.say("logout:success");
    next.hear("logout", "logout", "behind");
    await rejects(request, { kind: "auth", sent: false });
});

scene("an unread request that never leaves again has not run", {}, async (stage) => {
    const request = held(stage.client.request("a"));
    await (await stage.accept()).say(drain(0));
    await stage.clock.pass(30_000);
    await rejects(request, { phase: "wait", sent: false });
});

scene("a tracestate is sent only with a traceparent", {}, async (stage) => {
    held(stage.client.request("a", 1, { traceparent: "parent", tracestate: "shop=a" }));
    held(stage.client.request("b", 1, { tracestate: "shop=a" }));
    const [traced, plain] = (await stage.accept()).hear("a", "b");
    equal(traced.traceparent, "parent");
    equal(traced.tracestate, "shop=a");
    equal(plain.tracestate, undefined);
});
