// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The chat's behaviour. The client reconnects and logs in again by itself.

import { HubClient } from "./troupe/index.js";
import { $, showMembers, showNote, showOutbox, showRoom, showSaid, showState, showWaiting } from "./view.js";

/** @typedef {import("./view.js").Said} Said @typedef {import("./view.js").Draft} Draft */

const SENDING = { retriesOnClose: 5, answerMs: 20000 }; // A copy does no harm, because the room stores each id once.

const name = () => $("#name").value.trim();
const hub = new HubClient({ url: "/hub", token: name, backoffMaxMs: 5000 });

let room = sessionStorage.room ?? "lobby";
let needsJoin = true;
let members = new Map(); // Users by connection.
let lastSeq = 0; // The number of the last message on the page.
let isCaughtUp = false;
let openFollows = 0; // Until these requests are answered, messages come from an earlier follower.
/** @type {Map<string, Draft>} This page's messages that are not known to be stored, by id and in their order. */
const outbox = new Map();
let isSending = false;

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
        hub.join(room).then(listMembers, onJoinFailure).catch(complain);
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
        lastSeq = 0;
        showRoom(room);
        joinRoom();
        followRoom();
    }
}

// Each connection asks for the messages after those that the page has.
function followRoom() {
    if (hub.state === "connected") {
        isCaughtUp = false;
        showWaiting(true);
        openFollows++;
        hub.request("chat:follow", { room, after: lastSeq }).catch(complain).finally(() => openFollows--);
    }
}

function onCaughtUp() {
    if (openFollows > 0) {
        return;
    }

    isCaughtUp = true;
    showWaiting(false);
    sessionStorage[`read ${room}`] = lastSeq;
}

/** @param {Said} said */
function onSaid(said) {
    const isOwn = said.user === name();
    if (isOwn && outbox.delete(said.id)) {
        showOutbox(outbox.values());
    }
    if (openFollows > 0 || said.room !== room) {
        return;
    }

    // A first visitor has no such number, and has not been away.
    const isMissed = !isCaughtUp && !isOwn && said.seq > Number(sessionStorage[`read ${room}`]);
    showSaid(said, isMissed ? "while you were away" : "");
    lastSeq = said.seq;
    if (isCaughtUp) {
        sessionStorage[`read ${room}`] = lastSeq;
    }
}

/** @param {Draft} draft @param {{sent: boolean, code?: string, message: string}} error */
function onSendFailure(draft, error) {
    const isUnconfirmed = error.code === "chat:error:unconfirmed";
    const mayBeStored = isUnconfirmed || (error.sent && !error.code);
    const reason = isUnconfirmed ? "the store does not answer" : error.message;
    draft.problem = `${mayBeStored ? "may not have arrived" : "was not sent"}: ${reason}`;
    for (const later of outbox.values()) {
        later.problem ||= "was not sent: an earlier message has failed";
    }
}

// A message leaves only when the one before it is stored. So they arrive in order, whatever has to be repeated.
async function sendOutbox() {
    showOutbox(outbox.values());
    const draft = [...outbox.values()].find(({ problem }) => !problem);
    if (isSending || !draft) {
        return;
    }

    isSending = true;
    try {
        await hub.request("chat:say", { room: draft.room, text: draft.text, id: draft.id }, SENDING);
        outbox.delete(draft.id);
    } catch (error) {
        if (outbox.has(draft.id)) {
            onSendFailure(draft, error);
        }
    }
    isSending = false;
    sendOutbox();
}

function sendAgain() {
    outbox.forEach((draft) => { draft.problem = ""; });
    sendOutbox();
}

function discardFailed() {
    outbox.forEach(({ id, problem }) => problem && outbox.delete(id));
    showOutbox(outbox.values());
}

function say(event) {
    const text = $("#text").value.trim();
    event.preventDefault();
    $("#text").value = "";
    if (text) {
        const id = crypto.getRandomValues(new BigUint64Array(1))[0].toString(36);
        outbox.set(id, { room, user: name(), text, id, problem: "" });
        sendOutbox();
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
    hub.subscribe("chat:caught-up", onCaughtUp);
}

hub.on("state", showState);
hub.on("state", joinRoom);
hub.on("state", followRoom);
hub.on("members", onMembers);
hub.on("presence", onPresence);
hub.on("resumed", listMembers);
hub.on("error", complain);

$("dialog").onclose = enter;
$("nav").onclick = changeRoom;
$("#say").onsubmit = say;
$("#again").onclick = sendAgain;
$("#discard").onclick = discardFailed;
$("#plug").onclick = () => (hub.state === "closed" ? hub.connect().catch(complain) : hub.close());
window.onbeforeunload = (event) => {
    if (outbox.size > 0) {
        event.preventDefault();
    }
};
$("#name").value = sessionStorage.name ?? "";
showRoom(room);
enter();
