// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// All that the program has asked for, in its order, until it has ended:
//
//     waiting (waitMs) --> sent (answerMs) --> done(error, data)
//        ^-- a retry, with a new id --'
//
// Nothing leaves while a command is under way, so that no request runs with the wrong session.
// `done` is a callback and no promise, as groups must know of an answer before the next message.

import { encode } from "./envelope.js";
import { HubError } from "./error.js";
import { requestOptions } from "./options.js";

const NO_RETRIES = { retriesOnClose: 0, retriesOnTimeout: 0 };
const CLOSE_TRY_LATER = 1013;

export class Outbox {
    #options;
    #connection; // Only while requests may use it.
    #waiting = new Set();
    #sent = new Map(); // By id.
    #command; // The one that is under way.
    #counted = new Set(); // What pendingMax is about.
    #lastId = 0;

    constructor(options) {
        this.#options = options;
    }

    get pending() {
        return this.#counted.size;
    }

    get awaitsAnswer() {
        return this.#sent.size > 0;
    }

    request(action, data, options, done) {
        const { traceparent, tracestate } = options ?? {};
        const call = this.#createCall(action, options, { data, done, traceparent, tracestate });
        if (call.signal?.aborted) {
            call.abort();
        } else if (this.pending >= this.#options.pendingMax) {
            this.#finish(call, new HubError("limit", `${this.pending} requests are pending`));
        } else if (this.#encode(call)) {
            this.#counted.add(call);
            this.#enqueue(call);
        }
    }

    // For the connection that there is, ahead of all that waits, and whatever the limit.
    requestNow(action, data, signal, done) {
        const call = this.#createCall(action, { ...NO_RETRIES, signal }, { data, done });
        call.isForConnection = true;
        if (this.#encode(call)) {
            this.#send(call);
        }
    }

    // `run(connection)` changes the session. What was asked for before is not repeated behind it.
    // A renewal keeps the session, and ends with its connection, because each socket logs in anyway.
    command(name, run, done, isRenewal) {
        if (!isRenewal) {
            this.#counted.forEach((call) => Object.assign(call, NO_RETRIES));
        }
        const dueMs = performance.now() + this.#options.waitMs;
        this.#enqueue(this.#createCall(name, undefined, { run, done, isRenewal, dueMs }));
    }

    // Is done when a request in its place would be sent.
    awaitTurn(name, done) {
        this.#enqueue(this.#createCall(name, undefined, { done }));
    }

    // An answer that nobody waits for is that of a request which has timed out or was aborted.
    answer({ id, error, data, problem }) {
        const call = this.#sent.get(id);
        if (call && error) {
            const message = problem ? `${error} (${problem})` : error;
            this.#finish(call, new HubError("response", message, { code: error, data }));
        } else if (call) {
            this.#finish(call, undefined, data);
        }
    }

    attach(connection) {
        this.#connection = connection;
    }

    flush() {
        for (const call of this.#waiting) {
            if (!this.#connection || this.#connection.isDraining || this.#command) {
                return;
            }
            this.#waiting.delete(call);
            this.#start(call);
        }
    }

    // A draining hub has read only so many messages. The others have not run, and wait again.
    recall(readCount) {
        const isUnread = (call) => call.number > readCount && !call.isForConnection;
        const unread = [...this.#sent.values()].filter(isUnread);
        if (this.#command && this.#connection.hasUnreadCommand(readCount)) {
            unread.push(this.#command);
            this.#command = undefined;
        }
        this.#waiting = new Set([...unread, ...this.#waiting]);
        for (const call of unread) {
            this.#sent.delete(call.id);
            call.wasSent = call.wasSentBefore;
            this.#enqueue(call);
        }
    }

    // The connection has ended. Retries are older than all that waits, and go before it.
    detach(error) {
        const younger = this.#waiting;
        this.#connection = undefined;
        this.#waiting = new Set();
        this.#sent.forEach((call) => this.#retry(call, "retriesOnClose", error));
        if (this.#command && error.closeCode === CLOSE_TRY_LATER) {
            this.#postponeCommand();
        }
        younger.forEach((call) => this.#waiting.add(call));
        this.#waiting.forEach((call) => call.isRenewal && this.#finish(call));
        this.#waiting.forEach((call) => call.detachError && this.#finish(call, call.detachError));
        if (this.#command) {
            this.#endCommand(this.#command, this.#command.isRenewal ? undefined : error);
        }
    }

    // The hub could not check the token. The command waits again, for the rest of its `waitMs`.
    #postponeCommand() {
        const call = this.#command;
        this.#command = undefined;
        call.waitMs = Math.max(0, Math.round(call.dueMs - performance.now()));
        this.#enqueue(call);
    }

    // The requests made so far need a session that no later connection will have.
    failOnDetach(error) {
        this.#counted.forEach((call) => (call.detachError = error));
    }

    failWaiting(error) {
        [...this.#waiting].forEach((call) => this.#finish(call, error));
    }

    // There is no session for those that count on one: all up to the next command.
    failDependents(error, calls = [...this.#waiting]) {
        for (const call of calls) {
            if (call.run) {
                return;
            }
            this.#finish(call, error);
        }
    }

    #createCall(action, options, parts) {
        const call = { ...requestOptions(this.#options, action, options), ...parts, action };
        call.abort = () => {
            this.#cancel(call);
            this.#finish(call, new HubError("aborted", "aborted", { cause: call.signal.reason }));
        };
        call.signal?.addEventListener("abort", call.abort);
        return call;
    }

    #encode(call) {
        try {
            call.id = String(++this.#lastId);
            call.message = encode(this.#options, call.id, call.action, call.data, call.traceparent, call.tracestate);
            return true;
        } catch (cause) {
            const error = new HubError("encoding", "the data can't be encoded", { cause });
            this.#finish(call, cause instanceof HubError ? cause : error);
            return false;
        }
    }

    #enqueue(call) {
        this.#setDeadline(call, "wait", call.waitMs, (error) => this.#giveUp(call, error));
        this.#waiting.add(call);
        this.flush();
    }

    #giveUp(call, error) {
        if (call.run) {
            const calls = [...this.#waiting];
            this.failDependents(error, calls.slice(calls.indexOf(call) + 1));
        }
        this.#finish(call, error);
    }

    #start(call) {
        if (call.run) {
            this.#runCommand(call);
        } else if (call.message) {
            this.#send(call);
        } else {
            this.#finish(call);
        }
    }

    #send(call) {
        const onTimeout = (error) => {
            this.#cancel(call);
            this.#retry(call, "retriesOnTimeout", error);
        };
        this.#setDeadline(call, "answer", call.answerMs, onTimeout);
        call.wasSentBefore = call.wasSent;
        call.wasSent = true;
        this.#sent.set(call.id, call);
        this.#connection.send(call.message);
        call.number = this.#connection.sentCount;
    }

    // The hub's own actions cannot be cancelled.
    #cancel({ id, action }) {
        if (this.#sent.has(id) && !/^@/.test(action)) {
            try {
                this.#connection?.send(encode(this.#options, id, "@cancel"));
            } catch {
                // The codec has failed. The request then ends by the hub's own time-out.
            }
        }
    }

    #runCommand(call) {
        clearTimeout(call.timer);
        call.wasSent = true;
        this.#command = call;
        call.run(this.#connection).then(
            () => this.#endCommand(call),
            (error) => this.#endCommand(call, error),
        );
    }

    #endCommand(call, error) {
        if (this.#command !== call) {
            return; // It has ended with its connection.
        }
        if (error) {
            this.failDependents(error);
        }
        this.#command = undefined;
        this.#finish(call, error);
        this.flush();
    }

    #retry(call, allowance, error) {
        this.#sent.delete(call.id);
        if (call[allowance]-- < 1) {
            this.#finish(call, error);
        } else if (this.#encode(call)) {
            this.#enqueue(call);
        }
    }

    #setDeadline(call, phase, ms, onTimeout) {
        clearTimeout(call.timer);
        call.timer = setTimeout(() => {
            const what = phase === "wait" ? "not sent" : "no answer";
            onTimeout(new HubError("timeout", `${what} within ${ms} ms`, { phase }));
        }, ms);
    }

    // One error may end many calls: each gets a copy that says which it is, and if it may have run.
    #finish(call, error, data) {
        const { action, wasSent: sent = false } = call;
        clearTimeout(call.timer);
        call.signal?.removeEventListener("abort", call.abort);
        this.#waiting.delete(call);
        this.#sent.delete(call.id);
        this.#counted.delete(call);
        if (error) {
            const details = { ...error, action, sent };
            call.done(new HubError(error.kind, `${action}: ${error.message}`, details));
        } else {
            call.done(undefined, data);
        }
    }
}
