// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Creates, updates, inspects and lists the stream "mjs", and deletes a consumer.

import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";

const connection = await connect({ servers: process.argv[2] });
const manager = await jetstreamManager(connection);
await manager.streams.add({ name: "mjs", subjects: ["troupe.append.mjs"] });
await manager.jetstream().publish("troupe.append.mjs", "a");
await manager.consumers.add("mjs", { durable_name: "c", ack_policy: "explicit" });
await manager.consumers.update("mjs", "c", { max_deliver: 3 });
await (await (await manager.streams.get("mjs")).getConsumer("c")).next();
const { state } = await manager.streams.update("mjs", {});
console.log("state", state.messages, state.consumer_count);
for await (const name of manager.streams.names()) {
    console.log("name", name);
}
for await (const info of manager.streams.list()) {
    console.log("listed", info.config.name, info.state.last_seq);
}
await manager.consumers.delete("mjs", "c");
await manager.consumers.delete("mjs", "c").catch((error) => console.log(error.code === 10014 ? "deleted" : error));
await connection.close();
