// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Defaults and bounds of the options, and the back-off that they describe.

// setTimeout takes anything larger, and NaN, for "at once".
export const NUMBER_MAX = 2 ** 31 - 1;
const MAY_BE_ZERO = ["pingMs", "retriesOnClose", "retriesOnTimeout"];

const REQUEST_DEFAULTS = {
    waitMs: 30_000,
    answerMs: 300_000,
    retriesOnClose: 0,
    retriesOnTimeout: 0,
};

const CLIENT_DEFAULTS = {
    ...REQUEST_DEFAULTS,
    connectMs: 30_000,
    commandMs: 30_000,
    pingMs: 30_000,
    pongMs: 30_000,
    backoffMs: 1_000,
    backoffMaxMs: 30_000,
    pollMs: 100,
    pendingMax: 256,
    messageSizeMax: 1 << 20,
};

// The numbers that `defaults` names, each from the first layer that has it.
function readNumbers(defaults, ...layers) {
    const numbers = {};
    for (const name in defaults) {
        const value = (layers.find((layer) => layer?.[name] !== undefined) ?? defaults)[name];
        const least = MAY_BE_ZERO.includes(name) ? 0 : 1;
        if (!Number.isFinite(value) || value < least || value > NUMBER_MAX) {
            throw new RangeError(`${name} must be from ${least} to ${NUMBER_MAX}, not ${value}`);
        }
        numbers[name] = value;
    }
    return numbers;
}

export function clientOptions(given) {
    if (!given?.url) {
        throw new TypeError("the option url is missing");
    }
    const WebSocket = given.WebSocket ?? globalThis.WebSocket;
    if (typeof WebSocket !== "function") {
        throw new TypeError("there is no WebSocket here: pass a class as the option WebSocket");
    }
    Object.values(given.actions ?? {}).forEach((each) => readNumbers(REQUEST_DEFAULTS, each));
    return { ...given, ...readNumbers(CLIENT_DEFAULTS, given), WebSocket };
}

export function requestOptions(client, action, given) {
    const numbers = readNumbers(REQUEST_DEFAULTS, given, client.actions?.[action], client);
    return { ...numbers, signal: given?.signal };
}

// Of an option that may be a function.
export async function valueOf(source) {
    return typeof source === "function" ? source() : source;
}

// Drawn from the whole span, so that clients that were cut together do not come back together.
export function backoffMs(options, failures) {
    return Math.random() * Math.min(options.backoffMaxMs, options.backoffMs * 2 ** failures);
}
