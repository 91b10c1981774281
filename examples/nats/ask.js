// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Asks the C actor of greeter.c with an ordinary NATS client:  node ask.js [NAME [SERVER]]

import { connect } from "@nats-io/transport-node";

const [name = "world", servers = "127.0.0.1:4222"] = process.argv.slice(2);
const connection = await connect({ servers });
const reply = await connection.request("greet", name, { timeout: 5000 });
console.log(reply.headers?.get("Nats-Service-Error") || reply.string());
await connection.drain();
