// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Envelopes as messages: JSON text, or what the program's MessagePack codec makes of them.

import { HubError } from "./error.js";

const UTF8_GROWTH_MAX = 3; // Bytes for one unit of a string.

function exceeds(message, size) {
    if (typeof message !== "string") {
        return message.byteLength > size;
    }
    const mayExceed = message.length * UTF8_GROWTH_MAX > size;
    return mayExceed && new TextEncoder().encode(message).length > size;
}

// What is too big is refused here: the hub would close, and so fail all other requests as well.
export function encode({ codec, messageSizeMax }, id, action, data, traceparent, tracestate) {
    const envelope = data === undefined ? { id, action } : { id, action, data };
    if (typeof traceparent === "string") {
        Object.assign(envelope, { traceparent }, typeof tracestate === "string" ? { tracestate } : {});
    }
    const message = codec ? codec.encode(envelope) : JSON.stringify(envelope);
    if (exceeds(message, messageSizeMax)) {
        throw new HubError("limit", `more than ${messageSizeMax} bytes`);
    }
    // It may have to wait, and a codec may use its buffer again.
    return codec ? new Uint8Array(message) : message;
}

export function isPosition(value) {
    return typeof value?.epoch === "string" && Number.isSafeInteger(value.seq);
}

function isEnvelope(envelope) {
    if (envelope.id !== "@") {
        return typeof envelope.id === "string";
    }
    if (envelope.action === "@drain") {
        return Number.isSafeInteger(envelope.data?.read);
    }
    const isNumbered = envelope.group !== undefined;
    return typeof envelope.action === "string" && (!isNumbered || isPosition(envelope));
}

// Returns undefined for what is no envelope.
export function decode({ codec }, message) {
    if ((typeof message === "string") === Boolean(codec)) {
        return undefined;
    }
    try {
        const envelope = codec ? codec.decode(new Uint8Array(message)) : JSON.parse(message);
        return isEnvelope(envelope) ? envelope : undefined;
    } catch {
        return undefined;
    }
}
