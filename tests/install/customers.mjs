// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Customers of examples/shop, who buy until standard input ends:  node customers.mjs HUB_PORTS NATS_PORTS
// Each checks every answer against a model of its own cart. No request is retried. Each line of output is one event.
// A line of input is the note for all further items, and an empty line means none.

import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";

import { HubClient } from "../../clients/js/src/index.js";

const require = createRequire(new URL("../../examples/shop/", import.meta.url));
const nats = require("@nats-io/transport-node");
const [hubPorts, natsPorts] = process.argv.slice(2).map((list) => list.split(","));
const report = (event) => console.log(JSON.stringify(event));
let isOver = false;
let note;
process.stdin.on("data", (line) => (note = String(line).trim() || undefined));
process.stdin.on("end", () => (isOver = true));

function byHub(user, turn) {
    const url = () => `ws://127.0.0.1:${hubPorts[turn++ % hubPorts.length]}/hub`;
    const hub = new HubClient({ url, token: user, WebSocket: require("ws"), backoffMs: 20 });
    return { call: (method, data) => hub.request(`shop.carts:${method}`, data), close: () => hub.dispose() };
}

async function byNats(user) {
    const connection = await nats.connect({ servers: natsPorts.map((port) => `127.0.0.1:${port}`), maxReconnectAttempts: -1 });
    const headers = nats.headers();
    headers.set("Troupe-Key", user);
    async function call(method, data) {
        const reply = await connection.request(`troupe.call.shop.carts.${method}`, JSON.stringify(data), { headers, timeout: 20000 });
        const code = reply.headers?.get("Nats-Service-Error");
        if (code) {
            throw Object.assign(new Error(code), { code });
        }
        return reply.json();
    }
    return { call, close: () => connection.close() };
}

function expect(got, wanted) {
    if (got !== wanted) {
        throw new Error(`got ${got}, wanted ${wanted}`);
    }
}

async function buy(user, { call, close }) {
    try {
        for (let number = 1; !isOver; number++) {
            const count = 1 + (number % 3);
            for (let lines = 1; lines <= 2; lines++) {
                expect((await call("add", { sku: "sencha", count, note })).lines.length, lines);
                await sleep(200);
            }
            if (number % 5 === 0) {
                expect(await call("checkout", { number: "bad" }).catch((error) => error.code), "shop.declined");
            }
            const order = await call("checkout", { number: user === "user0" ? "slow" : "good" });
            expect(order.number, number);
            expect(order.cents, 2 * count * 850);
            report({ order: `${user}/${number}`, cents: order.cents, note: order.lines[0].item.note });
        }
    } catch (error) {
        report({ failure: `${new Date().toISOString()} ${user}: ${error.message}` });
    }
    await close();
}

for (let i = 0; i < 24; i++) {
    buy(`user${i}`, i < 18 ? byHub(`user${i}`, i) : await byNats(`user${i}`));
}
