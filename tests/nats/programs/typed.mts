// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Uses the client that `troupec ts --nats` generates. The argument is the address of a node beside market.c and actors.c.

import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { pipeline } from "node:stream";
import { connect, Refusal } from "./all.troupe.mts";

const servers = process.argv[2];
await using market = await connect({ servers, token: "trader", inboxPrefix: "_INBOX_trader" });
await using guest = await connect({ servers, token: "guest" });

/** tsc must refuse each of these lines, which never run. */
export async function mistakes() {
    // @ts-expect-error
    market.publish("m.order", { id: "7", cuont: 2 });
    // @ts-expect-error
    market.publish("m.order", { id: "7", side: "hold" });
    // @ts-expect-error
    market.publish("other", { id: "7" });
    // @ts-expect-error
    market.publish("px.special", { symbol: "tea", cents: 1 });
    // @ts-expect-error
    await market.request("px.tea", { symbol: "tea", cents: 1 });
    // @ts-expect-error
    (await market.request("m.order", { id: "7" })).side;
    // @ts-expect-error
    await market.call("desk.front.shout");
    // @ts-expect-error
    await market.call("desk.front.repeat", { words: "a" });
    // @ts-expect-error
    market.stream("desk.front.who");
    // @ts-expect-error
    await market.call("desk.front.nap");
    for await (const { body, reply } of market.subscribe("jobs")) {
        // @ts-expect-error
        body.cents;
        // @ts-expect-error
        reply({ id: body.id });
    }
}

// A refusal rejects only its own request, also among others to the same topic.
const good = market.request("m.order", { id: "7", count: 2 });
await assert.rejects(market.request("m.order", { id: "x".repeat(17) }), { code: "TROUPE_EBODY", message: /id/ });
assert.deepEqual(await good, { id: "7", count: 2 });
await assert.rejects(market.request("m.order", { id: "7", count: 0 }),
    { name: "Refusal", code: "TROUPE_EINVAL", message: "an order needs a count" });
await assert.rejects(guest.request("m.order", { id: "7" }), { code: "TROUPE_EPERM", message: /allow-type/ });
await assert.rejects(market.request("m.wrong", { id: "7" }), { code: "TROUPE_ETYPE", message: /market.fill/ });

guest.publish("px.tea", { symbol: "tea", cents: 1 });
await assert.rejects(guest.flush(), { name: "Refusal", message: /market.tick: the user has no allow-type/ });
await guest.flush();

// A refused publish fails no request to its topic.
market.publish("m.order", { id: "x".repeat(17) });
assert.deepEqual(await market.request("m.order", { id: "7" }), { id: "7", count: 1 });
await assert.rejects(market.flush(), { name: "Refusal", message: /market.order: id/ });

// A subscriber gets only its type.
const ticks = market.subscribe("px.>");
await market.flush();
guest.connection.publish("px.tea", '{"symbol":"forged","cents":0}');
await guest.flush();
market.publish("px.special", { id: "7", count: 1 });
market.publish("px.$(a)/.b", { id: "7", count: 1 });
market.publish("px.tea", { symbol: "tü", cents: "18446744073709551615", change: NaN });
for await (const { topic, body } of ticks) {
    assert.deepEqual([topic, body], ["px.tea", { symbol: "tü", cents: "18446744073709551615", change: "NaN" }]);
    break;
}
assert.equal(ticks.skipped, 3);

// A worker answers and refuses, for an actor and for a client.
const jobs = market.subscribe("jobs", { queue: "workers" });
const worker = (async () => {
    let isOpen = true;
    for await (const { body, reply, refuse } of jobs) {
        assert(isOpen ? reply({ id: body.id, count: body.count }) : refuse("geschlossen\nfür heute", "TROUPE_EBUSY"));
        isOpen = !isOpen;
    }
})();
const ask = async () => (await market.connection.request("m.ask", "jobs", { timeout: 20000 })).string();
let answer;
do { // The actor's node may not know the subscription yet.
    answer = await ask();
} while (answer.startsWith("TROUPE_ENOSUBSCRIBER"));
assert.deepEqual([answer, await ask()], ["filled 3", "TROUPE_EBUSY geschlossen für heute"]);
assert.deepEqual(await market.request("jobs", { id: "8" }), { id: "8", count: 1 });
await assert.rejects(market.request("jobs", { id: "8" }), { code: "TROUPE_EBUSY", message: "geschlossen für heute" });
const untyped = await market.connection.request("jobs", "{}", { timeout: 20000 });
assert.equal(untyped.headers?.get("Troupe-Error"), "TROUPE_ETYPE");
jobs.unsubscribe();
await worker;

// Neither a reply that breaks its contract nor a very long refusal leaves the asker waiting.
const bad = market.subscribe("jobs")[Symbol.asyncIterator]();
const broken = market.request("jobs", { id: "8" });
(await bad.next()).value.reply({ id: "8", count: -1 });
await assert.rejects(broken, { code: "TROUPE_EBODY", message: /the reply was refused: market.fill: count/ });
await assert.rejects(market.flush(), { name: "Refusal", message: /market.fill: count/ });
const wordy = market.request("jobs", { id: "8" });
(await bad.next()).value.refuse("ü".repeat(5000));
await assert.rejects(wordy, { code: "TROUPE_EREFUSED", message: "ü".repeat(255) });
await bad.return?.();

// Services.
assert.equal((await market.call("desk.front.who", undefined, { key: "k" })).words, "trader;k;;");
assert.equal(await market.call("desk.front.shout", { words: "a" }), undefined);
await assert.rejects(market.call("desk.front.knock"),
    (error) => error instanceof Refusal && error.is("desk.closed") && error.data.hours === 3);
await assert.rejects(guest.call("desk.front.who"), { code: "TROUPE_EPERM" });
await assert.rejects(guest.stream("desk.front.watch").next(), { code: "TROUPE_EPERM" });
assert.deepEqual(await Array.fromAsync(market.stream("desk.front.repeat", { words: "a" })),
    [{ words: "a" }, { words: "a" }]);

// A reconnect cuts a stream off, and keeps the mode.
const watch = market.stream("desk.front.watch");
assert.deepEqual((await watch.next()).value, { words: "open" });
const statuses = market.connection.status();
await market.connection.reconnect();
await assert.rejects(watch.next(), /has ended before the stream/);
for await (const status of statuses) {
    if (status.type === "reconnect") {
        break;
    }
}
assert.deepEqual(await market.request("m.order", { id: "9" }), { id: "9", count: 1 });

// A close in an outage fails, but still ends the connection, which would otherwise keep the process alive.
const proxy = net.createServer((socket) => {
    proxy.close(); // It takes one connection.
    const node = net.connect(Number(servers.split(":")[1]), "127.0.0.1");
    pipeline(socket, node, socket, () => {});
}).listen(0, "127.0.0.1");
await once(proxy, "listening");
const away = await connect({ servers: `127.0.0.1:${(proxy.address() as net.AddressInfo).port}`, token: "guest",
    ignoreClusterUpdates: true, maxReconnectAttempts: -1, reconnectTimeWait: 10 });
await away.connection.reconnect();
await assert.rejects(away.close());
assert(away.connection.isClosed());
console.log("done");
