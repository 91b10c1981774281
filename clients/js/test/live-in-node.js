// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Runs live.js with `ws`, or with Node's own WebSocket:  node live-in-node.js URL ws|own

import { createRequire } from "node:module";
import { test } from "node:test";

import { cases, play } from "./live.js";

const require = createRequire(import.meta.url); // Unlike import, it looks at NODE_PATH.
const [url, kind] = process.argv.slice(2);
const WebSocket = kind === "ws" ? require("ws") : undefined;

for (const name in cases) {
    test(name, () => play(name, { url, WebSocket }));
}
