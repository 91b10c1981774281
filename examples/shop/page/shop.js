// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The shop's page. It calls the services of shop.troupe, and hears of changes through two topics.

import { HubClient } from "./troupe/index.js";

/**
 * troupec generates these types: see CMakeLists.txt.
 * @typedef {import("./shop.troupe.js").Actions} Actions
 * @typedef {import("./shop.troupe.js").Broadcasts} Broadcasts
 * @typedef {import("./shop.troupe.js").Errors} Errors
 */

/** @type {Map<keyof Errors, string>} */
const problems = new Map([["shop.declined", "The bank has declined this card."], ["shop.cart_full", "Your cart is full."]]);
const user = new URLSearchParams(location.search).get("user") ?? "guest";
/** @type {HubClient<Actions, Broadcasts>} */
const hub = new HubClient({ url: "/hub", token: user, backoffMaxMs: 2000 });
/** @type {Map<string, string>} */
const names = new Map();

/** @param {string} selector @param {ParentNode} parent */
const $ = (selector, parent = document) => /** @type {HTMLInputElement} */ (parent.querySelector(selector));
/** @param {import("./shop.troupe.js").Int64_Value} cents */
const money = (cents) => (Number(cents) / 100).toLocaleString("en", { style: "currency", currency: "EUR" });

/** @param {string[]} texts */
function row(texts, className = "") {
    const item = Object.assign(document.createElement("li"), { className });
    item.append(...texts.map((textContent) => Object.assign(document.createElement("span"), { textContent })));
    return item;
}

/** @param {import("./shop.troupe.js").Shop.Product} product @param {number} index */
function tile({ sku, name, cents }, index) {
    const template = /** @type {HTMLTemplateElement} */ (document.getElementById("product"));
    const item = $("li", document.importNode(template.content, true));
    item.style.setProperty("--hue", `${130 + 247 * index - 35 * Math.floor(index / 3)}`);
    $("h3", item).textContent = name;
    $("span", item).textContent = money(cents);
    $("button", item).onclick = () => report(hub.request("shop.carts:add", { sku }));
    names.set(sku, name);
    return item;
}

/** @param {import("./shop.troupe.js").Shop.Cart} cart */
function showCart({ lines = [], orders = [] }) {
    $("#lines").replaceChildren(...lines.map(({ item, cents }) => row([`${item.count} × ${names.get(item.sku)}`, money(cents)])));
    $("#pay").textContent = `Pay ${money(lines.reduce((sum, line) => sum + Number(line.cents), 0))}`;
    $("#pay").disabled = lines.length === 0;
    $("#orders").replaceChildren(...orders.map((order) => {
        const state = order.is_shipped ? "shipped" : "paid";
        return row([`Order ${order.number}`, state, money(order.cents)], state);
    }));
}

/** @param {import("./shop.troupe.js").Shop.Totals} totals */
function showTotals({ orders, cents }) {
    $("#totals").textContent = `All customers: ${orders} ${orders === 1 ? "order" : "orders"}, ${money(cents)}`;
}

/** @param {{code: keyof Errors, message: string}} error */
function showProblem({ code, message }) {
    $("#problem").textContent = problems.get(code) ?? message;
}

/** @param {Promise<unknown>} request */
function report(request) {
    $("#problem").textContent = "";
    request.catch(showProblem);
}

async function load() {
    const { all } = await hub.request("shop.catalog:list");
    $("#products").replaceChildren(...(all ?? []).map(tile));
    showCart(await hub.request("shop.carts:show"));
    showTotals(await hub.request("shop.books:show"));
}

$("#user").value = user;
$("#checkout").onsubmit = (event) => {
    event.preventDefault();
    report(hub.request("shop.carts:checkout", { number: $("#card").value }));
};
hub.on("state", (state) => {
    $("#state").textContent = $("#state").className = state;
    if (state === "connected") {
        load().catch(showProblem); // The page has missed the changes while it had no connection.
    }
});
hub.subscribe(`carts.${user}`, showCart);
hub.subscribe("totals", showTotals);
