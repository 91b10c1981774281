// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Who the client is: what each new socket is told before any request.

import { HubError } from "./error.js";
import { valueOf } from "./options.js";

// Is said to each new socket, which a cookie or the query would give the session back.
const LOGGED_OUT = Symbol("logged out");

async function commandOf(credential, verb = "auth") {
    if (credential === LOGGED_OUT) {
        return "logout";
    }
    const token = await valueOf(credential);
    return token ? `${verb}:${token}` : undefined;
}

function refusal() {
    return new HubError("auth", "the hub has refused the token");
}

export class Session {
    #credential; // A token, a function that gives one, LOGGED_OUT, or none.
    #logouts = 0;
    #renewals = 0;
    #lastSentRenewal = 0;

    constructor(token) {
        this.#credential = token;
    }

    // Calls `done(refusal)` in the same turn in which it has seen that no logout came between.
    async restore(connection, done) {
        while (!connection.isEnded) {
            const credential = this.#credential;
            // A command fails only with its connection, whose owner is told why.
            const answer = await connection.command(commandOf(credential)).catch(() => {});
            if (credential === this.#credential && !connection.isEnded) {
                done(answer === "auth:failed" ? refusal() : undefined);
                return;
            }
        }
    }

    // Returns the command. Its token is not kept if the program has logged out meanwhile.
    authenticate(token) {
        const logouts = this.#logouts;
        return async (connection) => {
            const answer = await connection.command(commandOf(token));
            if (!answer) {
                throw new HubError("auth", "there is no token");
            }
            const isAdmitted = answer === "auth:success";
            if (logouts === this.#logouts) {
                this.#credential = isAdmitted ? token : LOGGED_OUT;
            }
            if (!isAdmitted) {
                throw refusal();
            }
        };
    }

    // Makes the next token while requests go on. Resolves to the command, or to nothing if the
    // client has no token. The command does nothing if the program has changed the session,
    // or if a later renewal has overtaken it.
    async renew() {
        const number = ++this.#renewals;
        const credential = this.#credential;
        const text = credential === LOGGED_OUT ? undefined : await commandOf(credential, "renew");
        const command = async (connection) => {
            const isWanted = credential === this.#credential && number > this.#lastSentRenewal;
            const wanted = Promise.resolve(isWanted ? text : undefined);
            this.#lastSentRenewal = Math.max(number, this.#lastSentRenewal);
            if ((await connection.command(wanted)) === "auth:failed") {
                throw refusal();
            }
        };
        return text && command;
    }

    // Forgets the token at once, and returns the command.
    logout() {
        this.#logouts++;
        this.#credential = LOGGED_OUT;
        return (connection) => connection.command(commandOf(LOGGED_OUT));
    }
}
