// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// As much of MessagePack as the tests need: small maps, short strings, small numbers.

function bytesOf(value) {
    if (typeof value === "number") {
        return [value];
    }
    if (typeof value === "string") {
        const bytes = new TextEncoder().encode(value);
        return [0xd9, bytes.length, ...bytes];
    }
    const members = Object.entries(value);
    return [0x80 + members.length, ...members.flat().flatMap(bytesOf)];
}

function take(bytes) {
    const head = bytes.shift();
    if (head < 0x80) {
        return head;
    }
    if (head < 0x90) {
        const member = () => [take(bytes), take(bytes)];
        return Object.fromEntries(Array.from({ length: head - 0x80 }, member));
    }
    if (head >= 0xa0 && head < 0xc0) {
        return new TextDecoder().decode(Uint8Array.from(bytes.splice(0, head - 0xa0)));
    }
    throw new Error(`${head} is beyond this codec`);
}

export const codec = {
    encode: (value) => Uint8Array.from(bytesOf(value)),
    decode: (bytes) => take([...bytes]),
};
