// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Appends an order to a durable topic, and takes the next one as the consumer "billing". The node needs a store.
//
//     node work.js [ADDRESS]

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";

const connection = await connect({ servers: process.argv[2] ?? "127.0.0.1:4222" });
await jetstream(connection).publish("troupe.append.orders", "two coffees");

const manager = await jetstreamManager(connection);
await manager.consumers.add("orders", { durable_name: "billing", ack_policy: "explicit" });
const billing = await jetstream(connection).consumers.get("orders", "billing");
for await (const order of await billing.fetch({ max_messages: 1 })) {
    console.log(`${order.seq}: ${order.string()}`);
    await order.ackAck();
}
await connection.drain();
