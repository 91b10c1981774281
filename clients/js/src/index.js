// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The client of a Troupe hub. What is public is described in ../index.d.ts.

export { HubClient, sharedClient } from "./client.js";
export { HubError } from "./error.js";
