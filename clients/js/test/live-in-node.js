// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Runs live.js with the package `ws`:  node live-in-node.js URL

import { createRequire } from "node:module";
import { test } from "node:test";

import { cases, play } from "./live.js";

const WebSocket = createRequire(import.meta.url)("ws"); // Unlike import, it looks at NODE_PATH.

for (const name in cases) {
    test(name, () => play(name, { url: process.argv[2], WebSocket }));
}
