// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// A chart of lines over the count of clients, in SVG. Both axes begin at zero.

const MARGIN = { left: 44, right: 12, top: 14, bottom: 22 };

export const short = new Intl.NumberFormat("en", {
    notation: "compact",
    maximumSignificantDigits: 3,
}).format;

function shape(name, attributes, ...children) {
    const element = document.createElementNS("http://www.w3.org/2000/svg", name);
    Object.entries(attributes).forEach(([key, value]) => element.setAttribute(key, value));
    element.append(...children);
    return element;
}

// Has up to `steps` round steps that cover the values, between two pixels.
function axis(values, steps, from, to) {
    const top = Math.max(steps, ...values);
    const decade = 10 ** Math.floor(Math.log10(top / steps));
    const step = decade * [1, 2, 5, 10].find((factor) => decade * factor * steps >= top);
    const ticks = Array.from({ length: Math.ceil(top / step) + 1 }, (_, n) => n * step);
    return { ticks, from, to, at: (value) => from + ((to - from) * value) / ticks.at(-1) };
}

function label(x, y, anchor, text) {
    return shape("text", { x, y, "text-anchor": anchor }, text);
}

function grid(x, y) {
    return [
        ...y.ticks.map(y.at).map((at) => shape("line", { x1: x.from, x2: x.to, y1: at, y2: at })),
        ...y.ticks.map((tick) => label(x.from - 8, y.at(tick), "end", short(tick))),
        ...x.ticks.map((tick) => label(x.at(tick), y.from + 15, "middle", tick || "clients")),
    ];
}

function line({ name, color, rows }, field, x, y) {
    const points = rows.map((row) => [x.at(row.clients), y.at(row[field])]);
    const dots = points.map(([cx, cy], n) => {
        const hint = shape("title", {}, `${name}: ${short(rows[n][field])}`);
        return shape("circle", { cx, cy, r: 3, fill: color }, hint);
    });
    return [shape("polyline", { points: points.join(" "), stroke: color }), ...dots];
}

export function drawChart(svg, series, field) {
    const { width, height } = svg.getBoundingClientRect();
    const rows = series.flatMap((each) => each.rows);
    const x = axis(rows.map((row) => row.clients), 6, MARGIN.left, width - MARGIN.right);
    const y = axis(rows.map((row) => row[field]), 5, height - MARGIN.bottom, MARGIN.top);
    svg.replaceChildren(...grid(x, y), ...series.flatMap((each) => line(each, field, x, y)));
}
