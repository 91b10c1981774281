// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Ships the shop's orders, with an ordinary NATS client:  node warehouse.js [SERVER...]

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect, headers } from "@nats-io/transport-node";

const servers = process.argv.length > 2 ? process.argv.slice(2) : "127.0.0.1:4222";
const connection = await connect({ servers, waitOnFirstConnect: true, maxReconnectAttempts: -1 });

/** @param {{customer: string, number: number}} order @param {string} [traceparent] */
async function ship({ customer, number }, traceparent) {
    const options = { headers: headers(), timeout: 10000 };
    options.headers.set("Troupe-Key", customer);
    if (traceparent) {
        options.headers.set("traceparent", traceparent); // The call continues the checkout's trace.
    }
    const reply = await connection.request("troupe.call.shop.carts.ship", JSON.stringify({ order: number }), options);
    const problem = reply.headers?.get("Nats-Service-Error");
    if (problem) {
        throw new Error(problem);
    }
    console.log(`shipped ${customer}/${number}`);
}

const manager = await jetstreamManager(connection);
await manager.consumers.add("orders", { durable_name: "warehouse", ack_policy: "explicit" });
const consumer = await jetstream(connection).consumers.get("orders", "warehouse");
for await (const entry of await consumer.consume()) {
    ship(entry.json(), entry.headers?.get("traceparent")).then(() => entry.ack(), (error) => {
        console.error(`entry ${entry.seq} will come again: ${error.message}`);
        entry.nak(1000);
    });
}
