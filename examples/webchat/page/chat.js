// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// What the chat does. Reconnecting, logging in again and catching up are the client's affair.

import { HubClient } from "./troupe/index.js";
import { $, showMembers, showNote, showRoom, showSaid, showState, showUnconfirmed } from "./view.js";

const TRIES = 5;
const ECHO_MS = 3000; // After this time without its echo, a message is sent again.

const name = () => $("#name").value.trim();
const hub = new HubClient({ url: "/hub", token: name, backoffMaxMs: 5000 });

let room = sessionStorage.room ?? "lobby";
let needsJoin = true;
let members = new Map(); // Users by connection.
const unconfirmed = new Map(); // This page's messages that have not come back yet, by id.

function complain(error) {
    if (error.kind !== "aborted") {
        showNote(error.message);
    }
}

function onMembers(list) {
    if (list.group === room) {
        members = new Map(list.members.map(({ connection, user }) => [connection, user]));
        showMembers(members.values());
    }
}

function onPresence({ group, event, connection, user }) {
    if (group !== room) {
        return;
    }
    if (event === "join") {
        members.set(connection, user);
    } else {
        members.delete(connection);
    }
    showMembers(members.values());
}

function listMembers() {
    return hub.presence(room);
}

// A first join that fails is tried again with the next connection.
function joinRoom() {
    members.clear();
    if (needsJoin && hub.state === "connected") {
        needsJoin = false;
        hub.join(room, { last: 50 }).then(listMembers, onJoinFailure).catch(complain);
    }
}

function onJoinFailure(error) {
    needsJoin ||= error.kind !== "aborted";
    complain(error);
}

function changeRoom({ target }) {
    if (target.value && target.value !== room) {
        hub.leave(room).catch(complain);
        room = sessionStorage.room = target.value;
        needsJoin = true;
        showRoom(room);
        unconfirmed.forEach(({ text }) => showNote(`"${text}" may not have arrived: you have left its room.`));
        unconfirmed.clear();
        joinRoom();
    }
}

function onSaid(said, { replay }) {
    const isOwn = said.user === name();
    if (isOwn) {
        unconfirmed.delete(said.id);
    }
    showSaid(said, replay && !isOwn ? "while you were away" : "");
}

// A message has arrived when it comes back from the room. A copy does no harm, because each id is shown once.
async function deliver(message) {
    const mine = { ...message, user: name() };
    let isSent = false;
    let reason = "the room does not answer";
    unconfirmed.set(message.id, message);
    showUnconfirmed(mine, "sending");
    try {
        for (let i = 0; i < TRIES && unconfirmed.has(message.id); i++) {
            await hub.request("chat:say", message, { retriesOnClose: TRIES });
            isSent = true;
            await new Promise((resolve) => setTimeout(resolve, ECHO_MS));
        }
    } catch (error) {
        isSent ||= error.sent && !error.code;
        reason = error.message;
    }
    if (unconfirmed.delete(message.id)) {
        showUnconfirmed(mine, `${isSent ? "may not have arrived" : "was not sent"}: ${reason}`, "failed");
    }
}

function say(event) {
    const text = $("#text").value.trim();
    event.preventDefault();
    $("#text").value = "";
    if (text) {
        deliver({ room, text, id: crypto.getRandomValues(new BigUint64Array(1))[0].toString(36) });
    }
}

function enter() {
    if (!name()) {
        $("dialog").showModal();
        return;
    }
    sessionStorage.name = name();
    $("#whoami").textContent = `${name()} at ${location.host}`;
    $("#text").focus();
    hub.subscribe("chat:said", onSaid); // Connects.
}

hub.on("state", showState);
hub.on("state", joinRoom);
hub.on("members", onMembers);
hub.on("presence", onPresence);
hub.on("resumed", listMembers);
hub.on("gap", ({ missed }) => showNote(`Messages that are no longer kept: ${missed ?? "unknown"}`));
hub.on("error", complain);

$("dialog").onclose = enter;
$("nav").onclick = changeRoom;
$("#say").onsubmit = say;
$("#plug").onclick = () => (hub.state === "closed" ? hub.connect().catch(complain) : hub.close());
window.onbeforeunload = (event) => {
    if (unconfirmed.size > 0) {
        event.preventDefault();
    }
};
$("#name").value = sessionStorage.name ?? "";
showRoom(room);
enter();
