// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// What the chat looks like. What others have written becomes text, and never markup.

/**
 * @typedef {{room: string, user: string, text: string, id: string, seq: number, at_s: number}} Said
 * @typedef {{room: string, user: string, text: string, id: string, problem: string}} Draft
 */

const LINES_MAX = 500;
const CLOCK = new Intl.DateTimeFormat([], { timeStyle: "short" });

export const $ = (selector, root = document) => root.querySelector(selector);

function item(textContent, className = "") {
    return Object.assign(document.createElement("li"), { textContent, className });
}

/** If the log shows its end, it still does so after the change. @param {() => void} change */
function keepEnd(change) {
    const log = $("#log");
    const isAtEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 40;
    change();
    if (isAtEnd) {
        log.scrollTop = log.scrollHeight;
    }
}

function append(line) {
    const log = $("#log");
    keepEnd(() => log.append(line));
    if (log.childElementCount > LINES_MAX) {
        log.firstElementChild.remove();
    }
}

function makeLine({ user, text, at_s = Date.now() / 1000 }, remark) {
    const line = $("#said").content.firstElementChild.cloneNode(true);
    const letters = [...user];
    const hue = letters.reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)) % 360, 0);
    line.style.setProperty("--hue", hue);
    $(".avatar", line).textContent = letters[0].toUpperCase();
    $("b", line).textContent = user;
    $("time", line).textContent = CLOCK.format(at_s * 1000);
    $("small", line).textContent = remark;
    $("p", line).textContent = text;
    return line;
}

/** @param {Said} said @param {string} remark */
export function showSaid(said, remark) {
    append(makeLine(said, remark));
}

/** These lines lie outside the log, so they stay in sight however it is scrolled. @param {Iterable<Draft>} drafts */
export function showOutbox(drafts) {
    const lines = [...drafts].map((draft) => {
        const line = makeLine(draft, draft.problem || "sending");
        line.classList.toggle("failed", draft.problem !== "");
        return line;
    });
    keepEnd(() => {
        $("#outbox").replaceChildren(...lines);
        $("#failures").hidden = !$("#outbox .failed");
    });
}

/** @param {boolean} isWaiting */
export function showWaiting(isWaiting) {
    $("#waiting").hidden = !isWaiting;
}

export function showNote(text) {
    append(item(text, "note"));
}

export function showMembers(users) {
    $("#members").replaceChildren(...[...new Set(users)].sort().map((user) => item(user)));
}

export function showRoom(room) {
    $("#room").textContent = room;
    $("#log").replaceChildren();
    showMembers([]);
    for (const button of $("nav").children) {
        button.setAttribute("aria-current", button.value === room);
    }
}

export function showState(state) {
    $("#state").textContent = $("#state").className = state;
    $("#plug").textContent = state === "closed" ? "Go online" : "Go offline";
    if (state !== "connected") {
        showMembers([]);
    }
}
