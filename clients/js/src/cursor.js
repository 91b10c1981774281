// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Where the client stands in the history of a group: the rules of spec/hub.md, "History",
// by which each broadcast is seen once and in order.

import { isPosition } from "./envelope.js";

export class Cursor {
    position; // Of the last broadcast that was taken.
    #early; // The position of the last that came too early.
    #joins = 0; // Under way.

    get isJoining() {
        return this.#joins > 0;
    }

    get needsJoin() {
        return !this.isJoining && this.#early !== undefined && !this.#hasReached(this.#early);
    }

    // Whether the broadcast is taken.
    take({ action, epoch, seq, replay }) {
        const position = { epoch, seq };
        if (this.#hasReached(position)) {
            return false;
        }
        if (action === "@gap" || this.#isNext(position, replay)) {
            this.position = position;
            return true;
        }
        this.#early = position;
        return false;
    }

    // Returns what `@join` says besides the group.
    beginJoin(last) {
        this.#joins++;
        this.#early = undefined;
        return this.position ?? (last ? { last } : {});
    }

    endJoin(answer) {
        this.#joins--;
        if (isPosition(answer)) {
            this.startAt(answer);
        }
    }

    // Unless it has a position.
    startAt({ epoch, seq }) {
        this.position ??= { epoch, seq };
    }

    #hasReached({ epoch, seq }) {
        return epoch === this.position?.epoch && seq <= this.position.seq;
    }

    #isNext({ epoch, seq }, isReplay) {
        if (!this.position) {
            return isReplay || !this.isJoining;
        }
        return epoch === this.position.epoch && seq === this.position.seq + 1;
    }
}
