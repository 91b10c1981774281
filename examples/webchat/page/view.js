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

export function showSaid({ user, text, at_s }, { replay }) {
    const line = $("#said").content.firstElementChild.cloneNode(true);
    const letters = [...user];
    const hue = letters.reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)) % 360, 0);
    line.style.setProperty("--hue", hue);
    $(".avatar", line).textContent = letters[0].toUpperCase();
    $("b", line).textContent = user;
    $("time", line).textContent = CLOCK.format(at_s * 1000);
    $("small", line).textContent = replay ? "while you were away" : "";
    $("p", line).textContent = text;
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
