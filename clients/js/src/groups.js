// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The groups that the program has joined, which are joined again whenever the hub may have
// forgotten them, and those that it only gets numbered broadcasts of, such as its session's.

import { Cursor } from "./cursor.js";
import { isPosition } from "./envelope.js";
import { backoffMs } from "./options.js";

// Four times what a connection can be in. The hub does not say when it takes one out of a group.
const GROUPS_MAX = 1024;

function mayPass(error) {
    return error.kind === "timeout" || /:(busy|request-failed)$/.test(error.code);
}

export class Groups {
    #options;
    #outbox;
    #events;
    #groups = new Map(); // By name; the one that has been silent for longest comes first.
    #leaving = new Map(); // By name, what stands for the last `@leave` under way.
    #isOnline = false;

    constructor(options, outbox, events) {
        this.#options = options;
        this.#outbox = outbox;
        this.#events = events;
    }

    position(name) {
        const position = this.#groups.get(name)?.cursor.position;
        return position && { ...position };
    }

    join(name, { last, from }, done) {
        if (from && !isPosition(from)) {
            throw new TypeError("from is no position");
        }
        const group = this.#touch(name);
        if (from) {
            group.cursor.startAt(from);
        }
        const data = { group: name, ...group.cursor.beginJoin(last) };
        this.#outbox.request("@join", data, { signal: group.life.signal }, (error, answer) => {
            group.cursor.endJoin(answer);
            group.isJoined ||= !error;
            if (group.isJoined) {
                this.#catchUp(group);
            } else if (!group.cursor.isJoining) {
                this.#forget(name);
            }
            done(error);
        });
    }

    leave(name, done) {
        this.#forget(name);
        if (!this.#isOnline) {
            done();
            return;
        }
        this.#leaving.set(name, done);
        this.#outbox.request("@leave", { group: name }, undefined, (error) => {
            if (this.#leaving.get(name) === done) {
                this.#leaving.delete(name);
            }
            done(this.#isOnline ? error : undefined); // Groups are left with the connection, too.
        });
    }

    // The list is an event, too: changes that are read together with it would overtake a promise.
    presence(name, done) {
        this.#outbox.request("@presence", { group: name }, undefined, (error, list) => {
            done(error, list);
            if (!error) {
                this.#events.emit("members", { group: name, ...list });
            }
        });
    }

    // Whether a numbered broadcast is for the program. What is still on its way from a group that
    // was left is not: a hole in that would have the group joined again.
    take(broadcast) {
        const name = broadcast.group;
        if (this.#leaving.has(name) || (broadcast.replay && !this.#groups.has(name))) {
            return false;
        }
        const group = this.#touch(name);
        const isTaken = group.cursor.take(broadcast);
        this.#catchUp(group);
        return isTaken;
    }

    // There is a new connection, or a new session.
    resume() {
        this.#isOnline = true;
        for (const group of this.#groups.values()) {
            if (group.isJoined || group.cursor.needsJoin) {
                this.#rejoin(group);
            }
        }
    }

    suspend() {
        this.#isOnline = false;
        this.#groups.forEach((group) => this.#cancelRetry(group));
    }

    #touch(name) {
        const group = this.#groups.get(name) ?? this.#create(name);
        this.#groups.delete(name);
        this.#groups.set(name, group);
        return group;
    }

    #create(name) {
        if (this.#groups.size >= GROUPS_MAX) {
            const isIdle = (group) => !group.isJoined && !group.cursor.isJoining;
            this.#forget([...this.#groups.values()].find(isIdle)?.name);
        }
        return { name, cursor: new Cursor(), life: new AbortController(), isJoined: false };
    }

    #forget(name) {
        const group = this.#groups.get(name);
        if (group) {
            this.#groups.delete(name);
            this.#cancelRetry(group);
            group.life.abort();
        }
    }

    #cancelRetry(group) {
        clearTimeout(group.retry);
        group.retry = undefined;
    }

    #isActive(group) {
        return this.#isOnline && !group.life.signal.aborted;
    }

    #catchUp(group) {
        if (group.cursor.needsJoin && !group.retry && this.#isActive(group)) {
            this.#rejoin(group);
        }
    }

    #rejoin(group, failures = 0) {
        const data = { group: group.name, ...group.cursor.beginJoin() };
        this.#cancelRetry(group);
        this.#outbox.requestNow("@join", data, group.life.signal, (error, answer) => {
            group.cursor.endJoin(answer);
            if (this.#isActive(group)) {
                this.#onRejoined(group, failures, error);
            }
        });
    }

    #onRejoined(group, failures, error) {
        if (!error) {
            this.#catchUp(group);
            this.#events.emit("resumed", { group: group.name });
        } else if (mayPass(error)) {
            const delayMs = backoffMs(this.#options, failures);
            group.retry ??= setTimeout(() => this.#rejoin(group, failures + 1), delayMs);
            this.#events.emit("error", error);
        } else {
            const { position } = group.cursor;
            this.#forget(group.name);
            this.#events.emit("resumeFailed", { group: group.name, position, error });
        }
    }
}
