// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Collects the rows that are broadcast, and draws them at most once a frame.

import { drawChart, short } from "./chart.js";
import { HubClient } from "./troupe/index.js";

const ROWS_MAX = 1000; // As many as the node keeps.
// What goes without saying in the title of a table.
const USUAL = /shape |, by handle|, placement default|, \d+ B a message| \(1 node\)/g;

const $ = (id) => document.getElementById(id);
const hub = new HubClient({ url: "/hub", backoffMaxMs: 2000 });

let rows = [];
let hasEnded = false;
let frame;

// Of a benchmark that is run over and over, the newest row for each count of clients is shown.
function seriesOf(table, index) {
    const own = rows.filter((row) => row.table === table);
    const newest = new Map(own.map((row) => [row.clients, row]));
    return {
        name: table.replace(USUAL, ""),
        color: `hsl(${250 + index * 137.5} 80% 70%)`, // By the golden angle no hue comes twice.
        rows: [...newest.values()].sort((a, b) => a.clients - b.clients),
    };
}

function legendOf({ name, color }) {
    const item = Object.assign(document.createElement("li"), { textContent: name });
    item.style.setProperty("--color", color);
    return item;
}

function drawTotals() {
    const rates = rows.map((row) => row.rate);
    const lost = rows.reduce((sum, row) => sum + row.lost, 0);
    const totals = { latest: rates.at(-1), best: Math.max(...rates), rows: rows.length, lost };
    for (const [id, value] of Object.entries(totals)) {
        $(id).textContent = rows.length > 0 ? short(value) : "–";
    }
    $("lost").classList.toggle("bad", lost > 0);
}

function draw() {
    const series = [...new Set(rows.map((row) => row.table))].map(seriesOf);
    const progress = hasEnded ? "finished" : "live";
    const state = hub.state === "connected" ? progress : hub.state;
    $("state").textContent = $("state").className = state;
    $("legend").replaceChildren(...series.map(legendOf));
    drawTotals();
    document.querySelectorAll("svg").forEach((svg) => drawChart(svg, series, svg.id));
}

function drawSoon() {
    cancelAnimationFrame(frame);
    frame = requestAnimationFrame(draw);
}

// The history is that of another run, or has gone on too far: what follows is all that it has.
function startOver() {
    rows = [];
    hasEnded = false;
    drawSoon();
}

function join() {
    hub.join("stress", { last: ROWS_MAX }).catch(() => setTimeout(join, 1000));
}

hub.subscribe("stress:row", (row) => (rows = [...rows, row].slice(-ROWS_MAX)));
hub.subscribe("stress:end", () => (hasEnded = true));
hub.on("broadcast", drawSoon);
hub.on("state", drawSoon);
hub.on("gap", startOver);
addEventListener("resize", drawSoon);
join();
