// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The one error of the client. Its message never has a token or a URL: messages end up in logs.

export class HubError extends Error {
    name = "HubError";
    sent = false;

    constructor(kind, message, details) {
        super(message);
        Object.assign(this, details, { kind });
    }
}
