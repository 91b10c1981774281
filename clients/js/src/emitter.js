// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Listeners by name. One that fails disturbs neither the others nor the client.

export class Emitter {
    #listeners = new Map();
    #onFailure;

    constructor(onFailure) {
        this.#onFailure = onFailure;
    }

    // Returns what removes it. A function that is added twice is two listeners.
    add(name, listener) {
        if (typeof listener !== "function") {
            throw new TypeError(`the listener of ${name} is no function`);
        }
        const entry = { listener };
        const entries = this.#listeners.get(name) ?? new Set();
        this.#listeners.set(name, entries.add(entry));
        return () => {
            if (entries.delete(entry) && entries.size === 0) {
                this.#listeners.delete(name);
            }
        };
    }

    has(name) {
        return this.#listeners.has(name);
    }

    emit(name, ...values) {
        for (const entry of [...(this.#listeners.get(name) ?? [])]) {
            if (this.#listeners.get(name)?.has(entry)) {
                this.#call(name, entry.listener, values);
            }
        }
    }

    clear() {
        this.#listeners.clear();
    }

    async #call(name, listener, values) {
        try {
            await listener(...values);
        } catch (cause) {
            this.#onFailure(name, cause);
        }
    }
}
