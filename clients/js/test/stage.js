// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// A client whose sockets are played by the test, in simulated time.

import assert from "node:assert/strict";
import { test } from "node:test";

import { HubClient } from "../src/index.js";

const EVENTS = "state lost sessionRestoreFailed broadcast presence gap resumed resumeFailed error";

export const settle = () => new Promise(setImmediate);
export const never = () => new Promise(() => {});

export function fail() {
    throw new Error("on purpose");
}

// The promise may be rejected before the test looks at it.
export function held(promise) {
    promise.catch(() => {});
    return promise;
}

class Clock {
    nowMs = 0;
    timers = new Set();

    constructor(mock) {
        mock.method(performance, "now", () => this.nowMs);
        mock.method(globalThis, "clearTimeout", (timer) => this.timers.delete(timer));
        mock.method(globalThis, "setTimeout", (callback, ms) => {
            const timer = { callback, atMs: this.nowMs + ms };
            this.timers.add(timer);
            return timer;
        });
    }

    get next() {
        return [...this.timers].sort((a, b) => a.atMs - b.atMs)[0];
    }

    async pass(ms) {
        const endMs = this.nowMs + ms;
        for (await settle(); this.next?.atMs <= endMs; await settle()) {
            const timer = this.next;
            this.timers.delete(timer);
            this.nowMs = timer.atMs;
            timer.callback();
        }
        this.nowMs = endMs;
    }
}

// A WebSocket to the client, and its other end to the test.
class Peer {
    #heard = [];

    constructor(url, [protocol]) {
        Object.assign(this, { url, protocol });
    }

    send(message) {
        this.#heard.push(message[0] === "{" ? JSON.parse(message) : message);
    }

    close(code, reason) {
        this.closed = { code, reason };
    }

    // Takes all that the client has sent, which must be these commands and actions.
    hear(...expected) {
        const heard = this.take();
        assert.deepEqual(heard.map((each) => each.action ?? each), expected);
        return heard;
    }

    take() {
        return this.#heard.splice(0);
    }

    // All in one turn, as `ws` does with what it has read at once.
    say(...messages) {
        for (const each of messages) {
            this.onmessage?.({ data: each.constructor === Object ? JSON.stringify(each) : each });
        }
        return settle();
    }

    answer(action, parts) {
        return this.say({ id: this.hear(action)[0].id, ...parts });
    }

    drop(code = 1006, reason = "") {
        this.onclose({ code, reason });
        return settle();
    }
}

function createStage(mock, options) {
    const clock = new Clock(mock);
    const peers = [];
    const events = {};
    function WebSocket(url, protocols) {
        peers.push(new Peer(url, protocols));
        return peers.at(-1);
    }
    const client = new HubClient({ url: "ws://hub/", WebSocket, pingMs: 0, ...options });
    for (const name of EVENTS.split(" ")) {
        events[name] = [];
        client.on(name, (event) => events[name].push(event));
    }
    async function dialed() {
        while (!peers.at(-1) || peers.at(-1).closed) {
            await clock.pass(clock.next.atMs - clock.nowMs);
        }
        return peers.at(-1);
    }
    async function accept() {
        client.subscribe("", fail)();
        (await dialed()).onopen();
        await settle();
        return peers.at(-1);
    }
    return { client, clock, peers, events, mock, dialed, accept };
}

// Each scene also shows that `dispose` leaves nothing behind.
export function scene(name, options, play) {
    test(name, async ({ mock }) => {
        mock.method(Math, "random", () => 0.5);
        const stage = createStage(mock, options);
        await play(stage);
        stage.client.dispose();
        await settle();
        assert.equal(stage.clock.timers.size, 0);
        assert.equal(stage.client.pending, 0);
        assert.ok(stage.peers.every((peer) => peer.closed));
    });
}
