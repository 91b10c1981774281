// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// One attempt to connect, and the socket that comes of it: upgrade, commands, heartbeat. It ends
// once and is silent from then on, so that an old socket can't disturb its successor.

import { decode } from "./envelope.js";
import { HubError } from "./error.js";
import { NUMBER_MAX, valueOf } from "./options.js";

const MSGPACK = "troupe.msgpack";
const COMMAND_ANSWERS = ["auth:success", "auth:failed", "auth:later", "logout:success"];

// By the kind of the error. Browsers send only 1000, and 3000 to 4999.
const CLOSE_CODES = { timeout: 4001, protocol: 4002 };
const CLOSE_NORMAL = 1000;
const CLOSE_ABNORMAL = 1006; // Never sent: there was no close frame.

// A WebSocket shows only whole messages, so a long answer before the pong looks like silence.
// With the default pongMs, this factor allows 1 MiB at 70 kbit/s.
const PONG_FACTOR_BEHIND_ANSWER = 4;
const PROBE_MS = 1000;

function createSocket({ WebSocket, codec }, url, query) {
    try {
        const target = new URL(url, globalThis.location?.href);
        target.protocol = target.protocol.replace(/^http/, "ws");
        for (const [name, value] of Object.entries(query ?? {})) {
            if (value !== undefined && value !== null) {
                target.searchParams.set(name, value);
            }
        }
        return new WebSocket(target.href, codec ? [MSGPACK] : []);
    } catch (error) {
        // Without its cause, which quotes the URL and so perhaps a token.
        throw new HubError("connection", `no socket can be made for the URL (${error.name})`);
    }
}

export class Connection {
    isOpen = false;
    isEnded = false;
    isProbed = false; // Nothing has come since `probe`.
    isDraining = false; // The hub reads nothing more.
    sentCount = 0;
    #options;
    #owner; // onOpen(), onEnvelope(envelope), onEnd(error), awaitsAnswer()
    #socket;
    #timer; // In turn: of the next poll, the upgrade, the next ping, its pong.
    #isPinged = false;
    #command; // The one that waits for its answer.

    constructor(options, owner) {
        this.#options = options;
        this.#owner = owner;
    }

    open(delayMs) {
        this.#setTimer(delayMs, () => this.#prepare().catch((cause) => this.#fail(cause)));
    }

    send(message) {
        this.sentCount++;
        try {
            this.#socket.send(message);
        } catch (cause) {
            // Later, as with any other loss: the caller is in the midst of its work.
            const error = new HubError("connection", "the socket does not send", { cause });
            queueMicrotask(() => this.end(error));
        }
    }

    // Sends the text that is promised, if any, and resolves to the answer. Answers have no ids, and
    // a late one would be taken for that of the next command: so a time-out ends the connection.
    command(promisedText) {
        return new Promise((resolve, reject) => {
            const { commandMs } = this.#options;
            const timer = setTimeout(() => this.#timeOut("command", commandMs), commandMs);
            this.#command = { resolve, reject, timer, number: Infinity };
            promisedText.then(
                (text) => this.#sendCommand(text),
                (cause) => this.#fail(cause),
            );
        });
    }

    // Ends the open connection unless the hub is heard at once.
    probe() {
        this.isProbed = true;
        this.#ping(PROBE_MS);
    }

    // Whether the command under way is not among the first `readCount` messages.
    hasUnreadCommand(readCount) {
        return this.#command?.number > readCount;
    }

    // Does not wait for the close handshake, which takes minutes if the other side has vanished.
    end(error, code = CLOSE_CODES[error.kind] ?? CLOSE_NORMAL, reason = "") {
        if (this.isEnded) {
            return;
        }
        this.isEnded = true;
        clearTimeout(this.#timer);
        this.#takeCommand()?.reject(error);
        if (this.#socket) {
            this.#socket.onopen = this.#socket.onmessage = this.#socket.onclose = null;
            this.#socket.onerror = () => {}; // `ws` throws what nobody listens to.
            this.#socket.close(code, reason);
        }
        this.#owner.onEnd(error);
    }

    // The program's functions may take any time, and the connection may end during each.
    async #prepare() {
        const { canConnect, beforeConnect, url, query, connectMs, pollMs } = this.#options;
        this.#setTimer(connectMs, () => this.#timeOut("connect", connectMs));
        if (canConnect && !(await canConnect())) {
            this.open(pollMs);
        } else if (!this.isEnded) {
            await beforeConnect?.();
            this.#dial(await valueOf(url), await valueOf(query));
        }
    }

    #dial(url, query) {
        if (this.isEnded) {
            return;
        }
        this.#socket = Object.assign(createSocket(this.#options, url, query), {
            binaryType: "arraybuffer",
            onopen: () => this.#onOpen(),
            onmessage: ({ data }) => this.#onMessage(data),
            onerror: (event) => this.#onError(event),
            onclose: (event) => this.#onClose(event),
        });
    }

    #onOpen() {
        if (this.#options.codec && this.#socket.protocol !== MSGPACK) {
            this.end(new HubError("protocol", `the hub does not speak ${MSGPACK}`));
            return;
        }
        this.isOpen = true;
        this.#schedulePing();
        this.#owner.onOpen();
    }

    #onMessage(message) {
        // Anything is a sign of life: the pong may stand behind much else.
        if (this.#isPinged) {
            this.#schedulePing();
        }
        if (COMMAND_ANSWERS.includes(message)) {
            this.#takeCommand()?.resolve(message);
        } else if (message !== "pong") {
            this.#onEnvelope(decode(this.#options, message));
        }
    }

    #onEnvelope(envelope) {
        if (envelope) {
            this.#owner.onEnvelope(envelope);
        } else {
            this.end(new HubError("protocol", "the hub has sent what is no envelope"));
        }
    }

    // Node's own WebSocket lets no close event follow when an attempt fails.
    #onError({ message }) {
        this.#onClose({ code: CLOSE_ABNORMAL, reason: "" }, message);
    }

    #onClose({ code, reason }, why = reason) {
        const message = `the connection was closed with ${code}${why ? ` (${why})` : ""}`;
        this.end(new HubError("connection", message, { closeCode: code, closeReason: reason }));
    }

    #schedulePing() {
        this.#isPinged = this.isProbed = false;
        clearTimeout(this.#timer);
        if (this.#options.pingMs > 0) {
            this.#setTimer(this.#options.pingMs, () => this.#ping(this.#pongMs()));
        }
    }

    #pongMs() {
        const factor = this.#owner.awaitsAnswer() ? PONG_FACTOR_BEHIND_ANSWER : 1;
        return Math.min(factor * this.#options.pongMs, NUMBER_MAX);
    }

    #ping(pongMs) {
        this.#isPinged = true;
        this.#setTimer(pongMs, () => this.#timeOut("pong", pongMs));
        this.send("ping");
    }

    #sendCommand(text) {
        if (text && !this.isEnded) {
            this.send(text);
            if (this.#command) {
                this.#command.number = this.sentCount;
            }
        } else {
            this.#takeCommand()?.resolve();
        }
    }

    #takeCommand() {
        const command = this.#command;
        this.#command = undefined;
        clearTimeout(command?.timer);
        return command;
    }

    #setTimer(delayMs, callback) {
        clearTimeout(this.#timer);
        if (!this.isEnded) {
            this.#timer = setTimeout(callback, delayMs);
        }
    }

    #timeOut(phase, ms) {
        this.end(new HubError("timeout", `${phase} timed out after ${ms} ms`, { phase }));
    }

    #fail(cause) {
        const message = "a function of the options has failed";
        this.end(cause instanceof HubError ? cause : new HubError("callback", message, { cause }));
    }
}
