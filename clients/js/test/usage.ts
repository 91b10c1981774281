// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Is compiled, and never run: what the types must allow, and what they must refuse.

import { HubClient, HubError, sharedClient, type Position, type State } from "troupe-hub-client";

interface Actions {
    "chat:say"(data: { text: string }): number;
    "chat:rooms"(): string[];
}

interface Broadcasts {
    "chat:said": { user: string };
}

const hub = sharedClient<Actions, Broadcasts>(() => ({
    url: new URL("wss://example.org"),
    WebSocket,
    token: async () => null,
    query: { v: 2 },
    actions: { "chat:rooms": { retriesOnClose: 2 } },
}))();

const count: number = await hub.request("chat:say", { text: "hi" }, { answerMs: 5 });
const rooms: string[] = await hub.request("chat:rooms");
const from: Position | undefined = hub.position(rooms[count]);
await hub.join("room", { from, last: 5 });
(await hub.presence("room")).members.map(({ user }) => user.length);
hub.subscribe("chat:said", ({ user }, { replay }) => replay && user.length)();
hub.on("state", (state: State) => state);
hub.on("gap", ({ group, missed }) => group?.length ?? missed);

// @ts-expect-error: no such action.
hub.request("chat:shout");
// @ts-expect-error: it needs data.
hub.request("chat:say");
// @ts-expect-error: other data.
hub.request("chat:say", { text: 7 });
// @ts-expect-error: it takes none.
hub.request("chat:rooms", 7);
// @ts-expect-error: no such member.
hub.subscribe("chat:said", ({ text }) => text);
// @ts-expect-error: no such event.
hub.on("opened", () => {});
// @ts-expect-error: no URL.
new HubClient({});

const untyped = new HubClient({ url: "/hub", actions: { "any:thing": { waitMs: 1 } } });
untyped.request("any:thing", [1]).catch((error) => error instanceof HubError && error.sent);
untyped.request("any:other");
