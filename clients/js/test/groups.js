// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Groups: each broadcast once and in order, or a gap.

import { deepEqual, equal, ok, rejects } from "node:assert/strict";

import { held, scene, settle } from "./stage.js";

const at = (seq, epoch = "e") => ({ epoch, seq });
const live = (seq, parts) => ({ id: "@", action: "a", group: "g", ...at(seq), ...parts });
const replay = (seq, parts) => live(seq, { replay: true, ...parts });
const gap = (seq, missed, epoch = "e") => replay(seq, { action: "@gap", data: { missed }, epoch });
const seen = ({ events }) => events.broadcast.map(({ seq }) => seq);

function hearJoin(peer, expected) {
    const [{ id, data }] = peer.hear("@join");
    deepEqual(data, { group: "g", ...expected });
    return id;
}

async function joined({ client, accept }) {
    client.join("g");
    const peer = await accept();
    await peer.answer("@join", { data: at(0) });
    return peer;
}

scene("what overtakes the replay is fetched again", {}, async (stage) => {
    stage.client.join("g", { last: 2 });
    const peer = await stage.accept();
    await peer.say(live(7), replay(5), replay(6), { id: hearJoin(peer, { last: 2 }), data: at(6) });
    await peer.say(live(8), replay(7), replay(8), { id: hearJoin(peer, at(6)), data: at(8) });
    await peer.say(live(8), live(9, { action: "@skip" }), live(10));
    peer.hear();
    deepEqual(seen(stage), [5, 6, 7, 8, 10]);
});

scene("the answer's position counts for the very next message", {}, async (stage) => {
    stage.client.join("g");
    const peer = await stage.accept();
    await peer.say({ id: hearJoin(peer), data: at(4) }, live(4), live(5));
    deepEqual([seen(stage), stage.client.position("g")], [[5], at(5)]);
});

scene("gaps are told, and never lead back", {}, async (stage) => {
    await rejects(stage.client.join("g", { from: { seq: 1 } }), TypeError);
    stage.client.join("g", { from: at(1) });
    const peer = await stage.accept();
    await peer.say(gap(4, 3), replay(5), gap(4, 3), replay(5), { id: hearJoin(peer, at(1)) });
    await peer.say(live(1, at(1, "f")));
    await peer.say(gap(0, null, "f"), replay(1, at(1, "f")), { id: hearJoin(peer, at(5)) });
    deepEqual(stage.events.gap, [3, null].map((missed) => ({ group: "g", missed })));
    deepEqual(seen(stage), [5, 1]);
});

scene("groups resume behind the session, before requests", { pendingMax: 1 }, async (stage) => {
    const peer = await joined(stage);
    stage.client.authenticate("t");
    await settle();
    await peer.say("auth:success");
    peer.hear("auth:t", "@join");
    await peer.drop();
    held(stage.client.presence("g"));
    const next = await stage.accept();
    await next.say("auth:success");
    await next.say({ id: next.hear("auth:t", "@join", "@presence")[1].id });
    deepEqual(stage.events.resumed, [{ group: "g" }]);
});

scene("a resume is tried until it is refused", { answerMs: 10 }, async (stage) => {
    await (await joined(stage)).drop();
    const peer = await stage.accept();
    await peer.answer("@join", { error: "troupe:error:busy" });
    await peer.say(live(5));
    peer.hear();
    await stage.clock.pass(500);
    peer.hear("@join");
    await stage.clock.pass(10 + 1000);
    await peer.answer("@join", { error: "troupe:error:authorization-required" });
    deepEqual([stage.events.error.length, stage.events.resumeFailed[0].position], [2, at(0)]);
    await peer.drop();
    (await stage.accept()).hear();
});

scene("a join that has failed is not resumed", {}, async ({ client, accept }) => {
    const join = held(client.join("g", { from: at(1) }));
    const peer = await accept();
    await peer.answer("@join", { error: "no" });
    await rejects(join, { code: "no" });
    await peer.drop();
    (await accept()).hear();
    equal(client.position("g"), undefined);
});

scene("stragglers do not undo a leave", {}, async (stage) => {
    const peer = await joined(stage);
    await peer.say(live(3));
    stage.client.leave("g");
    const [join, leave] = peer.hear("@join", "@leave");
    await peer.say(live(4), live(6), { id: leave.id }, replay(1), { id: join.id });
    peer.hear();
    deepEqual([seen(stage), stage.events.resumeFailed], [[], []]);
});

scene("leaving needs no connection", {}, async (stage) => {
    const peer = await joined(stage);
    await Promise.all([stage.client.leave("g"), peer.drop()]);
    const join = held(stage.client.join("h"));
    await stage.client.leave("h");
    await rejects(join, { kind: "aborted" });
    (await stage.accept()).hear();
});

scene("a group of the session catches up, too", { token: "t" }, async ({ accept }) => {
    const peer = await accept();
    await peer.say(live(3), live(5));
    peer.hear("auth:t");
    await peer.say("auth:success");
    hearJoin(peer, at(3));
});

scene("positions of groups that were never joined are bounded", {}, async (stage) => {
    const peer = await joined(stage);
    await peer.say(...Array.from({ length: 1024 }, (_, n) => live(1, { group: `${n}` })));
    const positions = ["g", "0", "1"].map((name) => stage.client.position(name));
    deepEqual(positions, [at(0), undefined, at(1)]);
});

// What a hub that has got to `head`, and keeps 8, says to a `@join`.
function replayFor({ id, data }, head) {
    const from = Math.max(data.seq, head - 8);
    const kept = Array.from({ length: head - from }, (_, n) => replay(from + n + 1));
    return [...(from > data.seq ? [gap(from, from - data.seq)] : []), ...kept, { id }];
}

scene("among losses and reconnects all is seen once, or is in a gap", {}, async (stage) => {
    let seed = 1;
    const draw = (bound) => (seed = (seed * 48271) % 0x7fffffff) % bound;
    let [peer, head, backlog, accounted] = [await joined(stage), 0, [], 0];
    stage.client.on("gap", () => (accounted = stage.client.position("g").seq));
    stage.client.on("broadcast", ({ seq }) => equal(seq, ++accounted));
    while (head < 2000) {
        if (draw(50) === 0) {
            await peer.drop();
            [peer, head, backlog] = [await stage.accept(), head + draw(16), []];
        }
        backlog.push(...peer.take().flatMap((join) => replayFor(join, head)));
        head += draw(10) === 0 ? 2 : 1;
        peer.say(...backlog.splice(0, draw(8)), live(head));
    }
    await peer.say(...backlog);
    await peer.say(...peer.take().flatMap((join) => replayFor(join, head)));
    deepEqual([accounted, stage.events.error], [head, []]);
    ok(stage.events.gap.length > 0 && seen(stage).length > head / 2);
});
