// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The part of npm's client in test_clients.py:  node client.js URL OPTIONS [roll | watch | pull | work]

import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, wsconnect } from "@nats-io/transport-node";

const [servers, options, mode] = process.argv.slice(2);
const timeout = 20000;
if (mode === "watch") { // For each two lines of input: connects, and says whether the connection has survived.
    const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
    while (!(await lines.next()).done) {
        const watched = await connect({ servers, reconnectTimeWait: 1, reconnectJitter: 1 });
        console.log("ready");
        await lines.next();
        while (!watched.isClosed() && !await Promise.race([watched.flush().then(() => true, () => false), sleep(200)])) {
            await sleep(1);
        }
        console.log(watched.isClosed() ? "closed" : "open");
        await watched.close();
    }
    process.exit();
}
const connection = await (servers.startsWith("ws") ? wsconnect : connect)({ servers, ...JSON.parse(options) });
if (mode === "roll") {
    process.stdin.resume();
    for (let server = ""; !process.stdin.readableEnded; await sleep(1)) {
        await connection.request("c.echo", "", { timeout });
        if (connection.getServer() !== server) {
            console.log(server = connection.getServer());
        }
    }
} else if (mode === "pull") { // Makes each JetStream call that Troupe offers.
    const manager = await (await import("@nats-io/jetstream")).jetstreamManager(connection, { timeout });
    const subject = "troupe.append.npm";
    await manager.streams.add({ name: "npm", subjects: [subject] });
    for (const body of "aab") {
        const receipt = await manager.jetstream().publish(subject, body, { msgID: body });
        console.log(`${receipt.stream} ${receipt.seq} ${receipt.duplicate}`);
    }
    await manager.consumers.add(await manager.streams.find(subject), { durable_name: "billing", ack_policy: "explicit" });
    await manager.consumers.update("npm", "billing", { max_ack_pending: 1 });
    const consumer = await manager.jetstream().consumers.get("npm", "billing");
    const next = async () => {
        const entry = await consumer.next();
        console.log([entry.info.stream, entry.info.consumer, entry.string(), entry.seq, entry.info.deliveryCount].join(" "));
        return entry;
    };
    (await next()).nak();
    (await next()).term();
    const last = await next();
    last.working();
    await last.ackAck();
} else if (mode === "work") { // Prints and acknowledges entries until it is killed.
    const js = (await import("@nats-io/jetstream")).jetstream(connection, { timeout });
    const consumer = await js.consumers.get("jobs", "workers");
    console.log("ready");
    for await (const entry of await consumer.consume({ max_messages: 5, expires: 1000 })) {
        await sleep(2);
        console.log(entry.string());
        entry.ack();
    }
} else {
    const jobs = connection.subscribe("jobs", { queue: "workers", max: 1 });
    const questions = connection.subscribe("questions", { max: 1 });
    console.log((await connection.request("c.echo", "hello", { timeout })).string());
    await connection.request("nobody", "", { timeout })
        .catch((error) => console.log(error.isNoResponders() ? "no responders" : error));
    for (const subscription of [questions, jobs]) {
        for await (const message of subscription) {
            message.respond("an answer");
            console.log(message.string());
        }
    }
}
await connection.drain();
