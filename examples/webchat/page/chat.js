// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// What the chat does. Reconnecting, logging in again and catching up are the client's affair.

import { HubClient } from "./troupe/index.js";
import { $, showMembers, showNote, showRoom, showSaid, showState } from "./view.js";

const name = () => $("#name").value.trim();
const hub = new HubClient({ url: "/hub", token: name, backoffMaxMs: 5000 });

let room = "lobby";
let needsJoin = true;
let members = new Map(); // Users by connection.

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
        showRoom(room);
        hub.join(room, { last: 50 }).then(listMembers, onJoinFailure).catch(complain);
    }
}

function onJoinFailure(error) {
    needsJoin ||= error.kind !== "aborted";
    complain(error);
}

function changeRoom({ target }) {
    if (target.value) {
        hub.leave(room).catch(complain);
        room = target.value;
        needsJoin = true;
        showRoom(room);
        joinRoom();
    }
}

function say(event) {
    const text = $("#text").value;
    event.preventDefault();
    $("#text").value = "";
    hub.request("chat:say", { room, text }).catch((error) => {
        const fate = error.sent ? "may not have arrived" : "was not sent";
        showNote(`"${text}" ${fate}: ${error.message}`);
    });
}

function enter() {
    if (!name()) {
        $("dialog").showModal();
        return;
    }
    $("#whoami").textContent = `${name()} at ${location.host}`;
    $("#text").focus();
    hub.subscribe("chat:said", showSaid); // Connects.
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
$("dialog").showModal();
