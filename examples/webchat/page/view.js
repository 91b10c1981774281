// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// What the chat looks like. What others have written becomes text, and never markup.

const LINES_MAX = 500;
const CLOCK = new Intl.DateTimeFormat([], { timeStyle: "short" });

export const $ = (selector, root = document) => root.querySelector(selector);

function item(textContent, className = "") {
    return Object.assign(document.createElement("li"), { textContent, className });
}

function append(line) {
    const log = $("#log");
    const isAtEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 40;
    log.append(line);
    if (log.childElementCount > LINES_MAX) {
        log.firstElementChild.remove();
    }
    if (isAtEnd) {
        log.scrollTop = log.scrollHeight;
    }
}

function find({ user, id }) {
    return id ? [...$("#log").children].find(({ dataset }) => dataset.id === id && dataset.user === user) : undefined;
}

function makeLine({ user, text, id, at_s = Date.now() / 1000 }, remark) {
    const line = $("#said").content.firstElementChild.cloneNode(true);
    const letters = [...user];
    const hue = letters.reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)) % 360, 0);
    line.style.setProperty("--hue", hue);
    Object.assign(line.dataset, { user, id });
    $(".avatar", line).textContent = letters[0].toUpperCase();
    $("b", line).textContent = user;
    $("time", line).textContent = CLOCK.format(at_s * 1000);
    $("small", line).textContent = remark;
    $("p", line).textContent = text;
    return line;
}

// An own message moves to its place in the room's order. A second copy of a message is left out.
export function showSaid(said, remark) {
    const earlier = find(said);
    if (!earlier || earlier.classList.contains("unconfirmed")) {
        earlier?.remove();
        append(makeLine(said, remark));
    }
}

export function showUnconfirmed(message, remark, state = "sending") {
    const line = makeLine(message, remark);
    line.classList.add("unconfirmed", state);
    find(message)?.remove();
    append(line);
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
