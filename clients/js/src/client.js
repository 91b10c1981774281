// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The client: one connection after another, and what outlives them.
//
//     idle --> connecting --> connected <--> reconnecting       any --> closed, disposed
//                  ^-- connect() -- closed
//
// Listeners may call any method, so events are emitted last, when all is in order.

import { Connection } from "./connection.js";
import { Emitter } from "./emitter.js";
import { HubError } from "./error.js";
import { Groups } from "./groups.js";
import { backoffMs, clientOptions } from "./options.js";
import { Outbox } from "./outbox.js";
import { Session } from "./session.js";

// Only a connection that has lasted so long resets the back-off: a hub may accept, and hang up.
const STABLE_MS = 10_000;
const CLOSE_REASON_SIZE_MAX = 123;
const NETWORK_EVENTS = ["offline", "online"];

function promised(start) {
    return new Promise((resolve, reject) => {
        start((error, data) => (error ? reject(error) : resolve(data)));
    });
}

function checkClose(code, reason) {
    if (code !== 1000 && !(Number.isInteger(code) && code >= 3000 && code <= 4999)) {
        throw new RangeError(`the close code must be 1000, or from 3000 to 4999, not ${code}`);
    }
    if (new TextEncoder().encode(reason).length > CLOSE_REASON_SIZE_MAX) {
        throw new RangeError(`the close reason has more than ${CLOSE_REASON_SIZE_MAX} bytes`);
    }
}

export class HubClient {
    #options;
    #outbox;
    #groups;
    #session;
    #events = new Emitter((name, cause) => this.#onListenerFailure(name, cause));
    #subscribers = new Emitter((action, cause) => this.#onListenerFailure(`"${action}"`, cause));
    #state = "idle";
    #connection;
    #connectedAtMs;
    #isOffline = false;
    #failures = 0;

    constructor(options) {
        this.#options = clientOptions(options);
        this.#outbox = new Outbox(this.#options);
        this.#groups = new Groups(this.#options, this.#outbox, this.#events);
        this.#session = new Session(options.token);
    }

    get state() {
        return this.#state;
    }

    get pending() {
        return this.#outbox.pending;
    }

    connect() {
        this.#startIf("closed");
        return this.#call("connect", (done) => this.#outbox.awaitTurn("connect", done));
    }

    request(action, data, options) {
        return this.#call(action, (done) => this.#outbox.request(action, data, options, done));
    }

    authenticate(token = this.#options.token) {
        const command = this.#session.authenticate(token);
        return this.#call("auth", (done) => this.#changeSession("auth", command, done));
    }

    async logout() {
        const command = this.#session.logout();
        const error = new HubError("auth", "the program has logged out");
        if (this.#state === "connected") {
            this.#outbox.failOnDetach(error);
            await promised((done) => this.#changeSession("logout", command, done));
        } else {
            this.#outbox.failWaiting(error);
        }
    }

    join(group, options = {}) {
        return this.#call("@join", (done) => this.#groups.join(group, options, done));
    }

    leave(group) {
        return promised((done) => this.#groups.leave(group, done));
    }

    presence(group) {
        return this.#call("@presence", (done) => this.#groups.presence(group, done));
    }

    position(group) {
        return this.#groups.position(group);
    }

    subscribe(action, listener) {
        const unsubscribe = this.#subscribers.add(action, listener);
        this.#startIf("idle");
        return unsubscribe;
    }

    on(event, listener) {
        return this.#events.add(event, listener);
    }

    close(code = 1000, reason = "") {
        checkClose(code, reason);
        this.#stop("closed", new HubError("closed", "the client is closed"), code, reason);
    }

    dispose() {
        this.#stop("disposed", new HubError("closed", "the client is disposed"));
        this.#events.clear();
        this.#subscribers.clear();
    }

    #call(action, start) {
        this.#startIf("idle");
        if (!this.#connection) {
            const message = `${action}: the client is ${this.#state}`;
            return Promise.reject(new HubError("closed", message, { action }));
        }
        return promised(start);
    }

    #changeSession(name, command, done, isRenewal) {
        const run = (connection) =>
            command(connection).finally(() => connection.isEnded || this.#groups.resume());
        this.#outbox.command(name, run, done, isRenewal);
    }

    // If no token can be made, the login stays, and the hub repeats its notice.
    async #renewSession() {
        const connection = this.#connection;
        const command = await this.#session.renew().catch((cause) => {
            this.#events.emit("error", new HubError("callback", "no token was made", { cause }));
        });
        const done = (error) =>
            error?.kind === "auth" && this.#events.emit("sessionRestoreFailed", error);
        if (command && !connection.isEnded) {
            this.#changeSession("auth", command, done, true);
        }
    }

    #startIf(state) {
        if (this.#state === state) {
            this.#failures = 0;
            NETWORK_EVENTS.forEach((type) => globalThis.addEventListener?.(type, this.#onNetwork));
            this.#dial(0);
            this.#setState("connecting");
        }
    }

    #dial(delayMs) {
        const connection = new Connection(this.#options, {
            onOpen: () => this.#session.restore(connection, (refusal) => this.#onReady(refusal)),
            onEnvelope: (envelope) => this.#onEnvelope(envelope),
            onEnd: (error) => connection === this.#connection && this.#onLost(error),
            awaitsAnswer: () => this.#outbox.awaitsAnswer,
        });
        this.#connection = connection;
        connection.open(delayMs);
    }

    #onReady(refusal) {
        if (refusal) {
            this.#outbox.failDependents(refusal);
        }
        this.#connectedAtMs = performance.now();
        this.#outbox.attach(this.#connection);
        this.#groups.resume();
        this.#outbox.flush();
        this.#setState("connected");
        if (refusal) {
            this.#events.emit("sessionRestoreFailed", refusal);
        }
    }

    // The browser's events are only hints: a hub on this machine is reachable offline, too.
    // A probe could fail an open request, which only the end of an outage is worth.
    #onNetwork = ({ type }) => {
        const connection = this.#connection;
        const hasReturned = this.#isOffline && type === "online";
        this.#isOffline = type === "offline";
        this.#failures = 0;
        if (!connection.isOpen) {
            this.#dial(0);
            connection.end(new HubError("connection", "the network has changed"));
        } else if (hasReturned || !this.#outbox.awaitsAnswer) {
            connection.probe();
        }
    };

    #onLost(error) {
        if (this.#options.reconnect === false) {
            this.#stop("closed", error);
        } else {
            this.#reconnect(error);
        }
        this.#events.emit("lost", error);
    }

    #reconnect(error) {
        if (this.#state === "connected" && performance.now() - this.#connectedAtMs >= STABLE_MS) {
            this.#failures = 0;
        }
        this.#groups.suspend();
        this.#outbox.detach(error);
        this.#dial(this.#connection.isProbed ? 0 : backoffMs(this.#options, this.#failures++));
        this.#setState("reconnecting");
    }

    #stop(state, error, code, reason) {
        const connection = this.#connection;
        this.#connection = undefined;
        NETWORK_EVENTS.forEach((type) => globalThis.removeEventListener?.(type, this.#onNetwork));
        connection?.end(error, code, reason);
        this.#groups.suspend();
        this.#outbox.detach(error);
        this.#outbox.failWaiting(error);
        this.#setState(state);
    }

    #setState(state) {
        if (this.#state !== state && this.#state !== "disposed") {
            this.#state = state;
            this.#events.emit("state", state);
        }
    }

    #onEnvelope(envelope) {
        if (envelope.id === "") {
            const message = "the hub could not read a request";
            this.#events.emit("error", new HubError("response", message, { code: envelope.error }));
        } else if (envelope.id !== "@") {
            this.#outbox.answer(envelope);
        } else if (envelope.action === "@drain") {
            this.#connection.isDraining = true;
            this.#outbox.recall(envelope.data.read);
        } else if (envelope.group === undefined || this.#groups.take(envelope)) {
            this.#onBroadcast(envelope);
        }
    }

    #onBroadcast(broadcast) {
        const { action, data, group } = broadcast;
        if (action === "@gap") {
            this.#events.emit("gap", { group: group ?? null, missed: data?.missed ?? null });
        } else if (action === "@presence") {
            this.#events.emit("presence", data);
        } else if (action === "@expiring") {
            this.#renewSession();
            this.#events.emit("expiring", data);
        } else if (action !== "@skip") {
            this.#subscribers.emit(action, data, broadcast);
            this.#events.emit("broadcast", broadcast);
        }
    }

    #onListenerFailure(name, cause) {
        const error = new HubError("callback", `a listener of ${name} has failed`, { cause });
        if (name !== "error" && this.#events.has("error")) {
            this.#events.emit("error", error);
        } else {
            console.error(error, cause);
        }
    }
}

export function sharedClient(options) {
    let client;
    return () => {
        if (!client || client.state === "disposed") {
            client = new HubClient(typeof options === "function" ? options() : options);
        }
        return client;
    };
}
