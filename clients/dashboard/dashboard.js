// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// Shows cluster.json (docs/operate/monitoring.md) once a second. Every name enters the page as a text node.

/**
 * @typedef {Record<string, any>} Row
 * @typedef {{uid: string, address: string, name: string, version: string, state: string, guest: boolean,
 *     program_name: string, report?: Row}} Member
 * @typedef {{cluster: string, members: Member[]}} View
 * @typedef {[title: string, value: (row: Row) => string | number | undefined]} Column
 */

const PERIOD_MS = 1000;
const TIMEOUT_MS = 5000;
const HISTORY = 300; // Points of a chart.
const SPAN_MIN_S = 30; // The shortest span of a chart's time axis.
const ROWS = 10;
const LINES_OF_RULE = 3; // A rule's further findings are folded away.
const NAME_LEN_MAX = 24; // A longer text may wrap in its cell.
const COLUMNS_OF_PHONE = 3; // On a phone, a table with more shows each row as a block.
const BAD_STATES = new Set(["slow", "dropping", "stalled", "lost", "dead", "unreachable", "unlinked", "down",
    "unavailable", "failing", "full", "stopped", "failed", "away", "guest lost", "gone", "no worker", "retrying"]);
const HEALTHY = "All members are up. No slow subscriber, no current drops, no failing actor, and no job without a worker.";

const exact = new Intl.NumberFormat("en");
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));
const treeNode = /** @type {HTMLSelectElement} */ (byId("tree-node"));

/** @param {string} tag @param {string} className @param {(Node | string)[]} children */
function element(tag, className, ...children) {
    const made = document.createElement(tag);
    made.className = className;
    made.append(...children);
    return made;
}

/** A line or a row without its figures, by which the next update recognizes it. @param {Element} line */
const shape = (line) => [line.className, ...[...line.childNodes].map((part) => part.textContent)].join(" ")
    .replace(/(?<=\s)\d[\d,]*(?=[.,]?(\s|$))/g, "");

/**
 * As replaceChildren, but a selection survives: a selected child keeps its figures for as long as it is still due.
 * @param {Element} parent @param {Element[]} fresh
 */
function refill(parent, fresh) {
    const selection = getSelection();
    const old = new Set(parent.children);
    const selected = [...old].filter((child) => selection?.type === "Range" && selection.containsNode(child, true));
    const children = fresh.map((made, i) => {
        const kept = selected.find((child) => old.has(child) && shape(child) === shape(made)) ??
            [parent.children[i]].find((child) => old.has(child) && child.isEqualNode(made));
        return kept && old.delete(kept) ? kept : made;
    });
    old.forEach((child) => child.remove());
    children.forEach((child, i) => {
        if (parent.children[i] !== child) {
            parent.insertBefore(child, parent.children[i] ?? null);
        }
    });
}

/** A guest's port changes, so its address says little. @param {Member} member */
const label = ({ name, guest, program_name, address }) =>
    name || (guest && program_name ? `${program_name}@${address}` : address) || "this node";

/** @param {Member[]} members @param {(report: Row) => number} figure */
const sum = (members, figure) => members.reduce((all, { report }) => all + (report ? figure(report) : 0), 0);

/**
 * The rows of one list of all reports, each with its node, the largest first.
 * @param {Member[]} members @param {string} list @param {string} order
 * @returns {Row[]}
 */
function gather(members, list, order) {
    return members
        .flatMap((member) => [list === "members" ? member : member.report?.[list] ?? []].flat().map(
            (/** @type {Row} */ row) => ({ ...row, node: label(member), path: row.entity || row.path })))
        .sort((/** @type {Row} */ a, /** @type {Row} */ b) => b[order] - a[order]);
}

// ---- tables

/** @param {string} id @param {Row[]} rows @param {Column[]} columns */
function showTable(id, rows, columns, empty = "None") {
    if (rows.length === 0) {
        refill(byId(id), [element("p", "none", empty)]);
        return;
    }
    const aligns = columns.map(([, value]) => (rows.some((row) => typeof value(row) === "number") ? "number" : ""));
    const head = element("tr", "", ...columns.map(([title], i) => element("th", aligns[i], title)));
    const body = rows.map((row) => element("tr", "", ...columns.map(([title, value], i) => {
        const shown = value(row) ?? "";
        const text = typeof shown === "number" ? exact.format(shown) : shown;
        const cell = element("td", aligns[i], text);
        cell.classList.toggle("bad", title === "State" && BAD_STATES.has(text));
        cell.classList.toggle("long", text.length > NAME_LEN_MAX);
        cell.dataset.title = title;
        return cell;
    })));
    if (!byId(id).querySelector("table")) {
        byId(id).replaceChildren(element("table", columns.length > COLUMNS_OF_PHONE ? "many" : "",
            element("thead", ""), element("tbody", "")));
    }
    const [thead, tbody] = byId(id).children[0].children;
    refill(thead, [head]);
    refill(tbody, body);
}

/** @param {string} title @param {string} key @returns {Column} */
const column = (title, key) => [title, (row) => row[key]];
/** @param {string} title @param {string} key @returns {Column} */
const rate = (title, key) => [title, (member) => member.report?.[key].per_s];
/** @param {string} title @param {string} key @returns {Column} */
const kib = (title, key) => [title, (row) => row[key] && Math.round(row[key] / 1024)];

/** @param {Member[]} members */
function showMembers(members) {
    showTable("members", members, [
        ["Node", (member) => label(/** @type {Member} */ (member))],
        column("State", "state"),
        ["Busy %", ({ report }) => report &&
            Math.max(...report.dispatchers.map((/** @type {Row} */ each) => each.busy_percent))],
        rate("Taken/s", "taken"), rate("In/s", "received"), rate("Out/s", "handed_over"), rate("Drops/s", "dropped"),
        ["Actors", ({ report }) => report?.actors],
        ["Waiting senders", ({ report }) => report?.waiting_senders],
        ["Message memory %", ({ report }) => report && Math.round(100 * report.memory_bytes / report.memory_limit)],
        column("Version", "version"), ["Program", (row) => `${row.program_name} ${row.program}`.trim()],
        column("Address", "address"),
    ]);
}

/** @param {Member[]} members */
function showTopics(members) {
    /** @type {Map<string, Row>} */
    const topics = new Map();
    for (const { topic, per_s, node } of gather(members, "topics", "per_s")) {
        const row = topics.get(topic) ?? { topic, per_s: 0, nodes: [] };
        topics.set(topic, { topic, per_s: row.per_s + per_s, nodes: [...row.nodes, node] });
    }
    showTable("topics", [...topics.values()].sort((a, b) => b.per_s - a.per_s).slice(0, ROWS),
        [column("Topic", "topic"), column("Deliveries/s", "per_s"), ["On", (row) => row.nodes.join(", ")]]);
}

/** @param {Member[]} members */
function showBalance(members) {
    const terms = [["made", "made"], ["+ received from nodes and clients", "received"], ["− taken", "taken"],
        ["− handed to other nodes", "handed_over"], ["− dropped", "dropped"]];
    showTable("balance", [
        ...terms.map(([term, key]) => ({
            term, total: sum(members, (report) => report[key].total), per_s: sum(members, (report) => report[key].per_s),
        })),
        { term: "= in flight", total: sum(members, (report) => report.in_flight) },
    ], [column("Messages", "term"), column("Total", "total"), column("A second", "per_s")]);
}

/** The two panels are hidden while they have no rows. @param {Member[]} members */
function showEntities(members) {
    const kinds = gather(members, "kinds", "entities").slice(0, 10 * ROWS)
        .sort((a, b) => `${a.kind} ${a.node}`.localeCompare(`${b.kind} ${b.node}`));
    showTable("kinds", kinds, [
        column("Kind", "kind"), column("Node", "node"), column("Mode", "mode"), column("Shards", "shards"),
        column("Wanted", "shards_wanted"), column("Entities", "entities"), column("Loading", "loading"),
        column("Started", "started"), column("Failed", "failed"), column("Moved shards", "moved"),
    ]);
    const stores = gather(members, "store", "errors");
    showTable("stores", stores, [
        column("Node", "node"), column("State", "state"), column("Commits", "commits"),
        column("Mean commit µs", "commit_mean_us"), column("Rows", "rows"), column("Reads", "reads"),
        column("Errors", "errors"), column("Queued bytes", "queue_bytes"), column("Problem", "problem"),
    ]);
    byId("kinds-panel").hidden = kinds.length === 0;
    byId("stores-panel").hidden = stores.length === 0;
}

/** @param {Row} row */
const describeJob = ({ running_seq, running_s, worker }) =>
    running_seq && `${running_seq}, for ${exact.format(running_s)} s${worker && ` on ${worker}`}`;
/** @param {Row} row */
const describeError = ({ error, error_age_s }) => error && `${exact.format(error_age_s)} s ago: ${error}`;

/** Each consumer has its topic's dead letters beside it. @param {Member[]} members */
function showConsumers(members) {
    const dead = new Map(gather(members, "durable_topics", "dead_letters").map((row) => [row.topic, row]));
    /** @type {Row[]} */
    const listed = [...gather(members, "consumers", "lag"), ...gather(members, "unconsumed", "entries")
        .map((row) => ({ ...row, lag: row.entries, state: row.state === "no worker" ? row.state : "no consumer" }))];
    const topics = new Set(listed.map((row) => row.topic));
    const rows = [
        ...listed.slice(0, 10 * ROWS).map((row) => ({ ...row, dead_letters: dead.get(row.topic)?.dead_letters ?? 0 })),
        ...[...dead.values()].filter((row) => row.dead_letters > 0 && !topics.has(row.topic)),
    ];
    const lacksStore = gather(members, "store", "errors").some(({ state }) => state === "gone" || state === "unavailable");
    showTable("consumers", rows, [
        column("Topic", "topic"), column("Consumer", "consumer"), column("State", "state"), column("Lag", "lag"),
        column("Retrying", "retrying"), ["Oldest running job", describeJob], ["Latest error", describeError],
        column("Dead letters of the topic", "dead_letters"), column("Node", "node"),
    ], "Not known without the store");
    byId("consumers-panel").hidden = rows.length === 0 && !lacksStore;
}

/** @param {Member[]} members */
function showNats(members) {
    const rows = gather(members, "nats", "clients");
    showTable("nats", rows, [
        column("Node", "node"), column("Clients", "clients"), column("Subscriptions", "subscriptions"),
        column("Received", "received"), column("Sent", "sent"), column("Withheld", "withheld"),
        column("Errors", "errors"),
    ]);
    byId("nats-panel").hidden = rows.length === 0;
}

/** @param {Member[]} members */
function showTree(members) {
    const reporting = members.filter((member) => member.report);
    const uids = reporting.map((member) => member.uid);
    if (uids.join() !== [...treeNode.options].map((option) => option.value).join()) {
        const chosen = treeNode.value;
        treeNode.replaceChildren(...reporting.map((member) => new Option(label(member), member.uid)));
        treeNode.selectedIndex = Math.max(0, uids.indexOf(chosen));
    }
    /** @type {Row[]} */
    const rows = reporting[treeNode.selectedIndex]?.report?.tree ?? [];
    const paths = new Set(rows.map((row) => row.path));
    /** The user's actors first, and children right behind their parent. @param {Row} row */
    const order = (row) => (row.path.startsWith("/user") ? "0" : "1") + row.path.replaceAll("/", "\0");
    /** @param {Row} row */
    const indented = ({ path }) => {
        const cut = path.lastIndexOf("/");
        return "    ".repeat(Math.max(0, path.split("/").length - 2)) +
            (paths.has(path.slice(0, cut)) ? path.slice(cut + 1) : path);
    };
    showTable("tree", [...rows].sort((a, b) => (order(a) < order(b) ? -1 : 1)), [
        ["Actor", indented], column("Behavior", "behavior"), column("Children", "children"), column("Mail", "mail"),
        column("State", "state"), column("Topics", "topics"), column("Entity", "entity"),
    ]);
}

/** @param {Member[]} members */
function showTables(members) {
    const [node, actor, behavior] = [column("Node", "node"), column("Actor", "path"), column("Behavior", "behavior")];
    showMembers(members);
    showTable("mailboxes", gather(members, "mailboxes", "mail").slice(0, ROWS),
        [actor, node, column("State", "state"), column("Mail", "mail"), column("Wait ms", "wait_ms"),
            column("Mail from", "sources"), column("Subscriptions", "topics"), behavior]);
    const handlers = gather(members, "handlers", "age_ms").slice(0, ROWS);
    showTable("handlers", handlers, [actor, node, column("Request", "request"), column("Age ms", "age_ms"),
        column("Mail", "mail"), column("Waits for", "awaits"), column("Reference", "ref")]);
    byId("handlers-panel").hidden = handlers.length === 0;
    const deferred = gather(members, "deferred", "age_ms").slice(0, ROWS);
    showTable("deferred", deferred, [actor, node, column("Request", "request"), column("Age ms", "age_ms"),
        column("Its actor waits for", "awaits")]);
    byId("deferred-panel").hidden = deferred.length === 0;
    const incidents = gather(members, "incidents", "age_s").reverse().slice(0, 10 * ROWS);
    showTable("incidents", incidents, [column("Member or actor", "subject"), column("State", "state"),
        column("Seconds ago", "age_s"), column("Times", "count"), column("Seen by", "node"), column("Error", "error")]);
    byId("incidents-panel").hidden = incidents.length === 0;
    showTable("times", gather(members, "times", "mean_us").slice(0, ROWS),
        [node, column("What", "what"), column("Mean µs", "mean_us")]);
    showTable("memory", members.map((member) => ({ ...member.report, node: label(member) })), [
        node, kib("Process", "process_bytes"), kib("Messages", "memory_bytes"), kib("Links", "link_bytes"),
        kib("Actors", "actor_bytes"), kib("Other", "other_bytes")]);
    showTable("behaviors", gather(members, "behaviors", "bytes").slice(0, ROWS / 2),
        [behavior, node, column("Actors", "actors"), kib("KiB", "bytes"), kib("Of that, mail", "mail_bytes")]);
    showTopics(members);
    showTable("running", gather(members, "running", "busy_percent").slice(0, ROWS),
        [actor, node, column("Busy %", "busy_percent"), behavior]);
    showTable("drops", gather(members, "drops", "per_s"),
        [column("Reason", "reason"), node, column("Drops/s", "per_s"), column("Total", "total"),
            column("Topic", "topic")]);
    showBalance(members);
    showEntities(members);
    showConsumers(members);
    showNats(members);
    showTable("links", gather(members, "links", "queue_bytes").slice(0, 10 * ROWS), [
        node, column("To", "to"), column("State", "state"), column("Ping µs", "rtt_us"),
        column("Queued bytes", "queue_bytes"), column("Sent", "messages_out"),
    ]);
    showTree(members);
}

// ---- findings

/**
 * findings.json, which `troupe top` reads too. It lists causes before effects. A rule takes the rows of its `list` that
 * have one of its `states`, none of `unless`, and at least `min` in `field`, with the largest first. A value of `unique`
 * gets only one line, from the first rule that takes it. In `text`, {key} or {key|fallback} stands for a value of the
 * row. A part in [brackets] is left out if its first value is empty or 0. A rule with `advice` names nothing that is wrong
 * now, so its line comes last, and does not replace the line of a healthy cluster.
 * @type {Row[]}
 */
let rules = [];

/** @typedef {{text: string, kind: "good" | "bad" | "none", isFolded?: boolean}} Line */

/** @param {string} text @param {Row} row */
const fill = (text, row) => text
    .replace(/\[([^{]*\{(\w+)[^\]]*)\]/g, (_, part, key) => (row[key] ? part : ""))
    .replace(/\{(\w+)\|?([^}]*)\}/g,
        (_, key, fallback) => (typeof row[key] === "number" ? exact.format(row[key]) : row[key] || fallback));

/** @param {Member[]} members @returns {Line[]} */
function diagnose(members) {
    const named = new Set();
    /** @type {Line[]} */
    const lines = rules.flatMap(({ list, states, unless, field, min, unique, text, advice }) => gather(members, list, field)
        .filter((row) => (states?.includes(row.state) ?? true) && !unless?.includes(row.state))
        .filter((row) => (row[field] ?? 0) >= (min ?? 0))
        .filter((row) => !unique || (!named.has(row[unique]) && named.add(row[unique])))
        .map((row, i) => ({
            text: fill(text, row),
            kind: advice ? "none" : "bad",
            isFolded: i >= LINES_OF_RULE,
        })));
    return lines.some(({ kind }) => kind === "bad") ? lines : [{ text: HEALTHY, kind: "good" }, ...lines];
}

/** @param {Line[]} lines */
function showFindings(lines) {
    /** @param {Line} line */
    const item = ({ kind, text }) => element("li", kind, text);
    const folded = lines.filter((line) => line.isFolded);
    refill(byId("findings"), lines.filter((line) => !line.isFolded).map(item));
    refill(byId("folded"), folded.map(item));
    byId("more-count").textContent = `And ${folded.length} more of the same kinds`;
    byId("more").hidden = folded.length === 0;
}

// ---- charts

/**
 * Returns the function that adds a point.
 * @param {string} id @param {[title: string, color: string][]} lines
 * @returns {(values: number[]) => void}
 */
function chart(id, lines) {
    /** @param {string} name */
    const color = (name) => () => getComputedStyle(document.documentElement).getPropertyValue(name);
    const axis = { stroke: color("--faint"), grid: { stroke: color("--line"), width: 1 }, ticks: { show: false } };
    const size = () => ({ width: byId(id).clientWidth, height: 140 });
    /** @type {number[][]} */
    const data = [[], ...lines.map(() => [])];
    /** @type {(plot: unknown, low: number, high: number) => number[]} */
    const range = (_plot, _low, high) => [0, Math.max(10, 1.1 * high)];
    /** @type {(plot: unknown, ticks: number[]) => string[]} */
    const values = (_plot, ticks) => ticks.map((tick) => compact.format(tick));
    /** Without data, the axis would begin in 1970. */
    const period = () => [Math.min(data[0][0] ?? Infinity, Date.now() / 1000 - SPAN_MIN_S), Date.now() / 1000];
    /** @type {(plot: unknown, seconds: number | null) => string} */
    const clock = (_plot, seconds) => new Date(seconds ? 1000 * seconds : Date.now()).toTimeString().slice(0, 8);
    const plot = new (/** @type {any} */ (window).uPlot)({
        ...size(),
        scales: { x: { range: period }, y: { range } },
        axes: [{ ...axis, size: 24, space: 80, values: "{HH}:{mm}:{ss}" }, { ...axis, values }],
        series: [{ label: "time", value: clock },
            ...lines.map(([title, name]) => ({ label: title, stroke: color(name), width: 2, points: { show: false } }))],
    }, data, byId(id));
    new ResizeObserver(() => plot.setSize(size())).observe(byId(id));
    return (point) => {
        [Date.now() / 1000, ...point].forEach((value, i) => { data[i] = [...data[i].slice(1 - HISTORY), value]; });
        plot.setData(data);
        plot.setLegend({ idx: data[0].length - 1 });
    };
}

const addTraffic = chart("traffic", [["taken", "--accent"], ["between nodes", "--good"], ["dropped", "--bad"]]);
const addBacklog = chart("backlog", [["messages", "--accent"]]);

/** @param {View} view */
function show({ cluster, members }) {
    const reports = sum(members, () => 1);
    document.title = `Troupe: ${cluster}`;
    refill(byId("cluster"), [element("span", "", cluster)]);
    refill(byId("summary"), [element("span", "", `members: ${members.length}` +
        (reports < members.length ? ` (${members.length - reports} without a report)` : "") +
        ` · actors: ${exact.format(sum(members, (report) => report.actors))}` +
        ` · subscriptions: ${exact.format(sum(members, (report) => report.subscriptions))}`)]);
    showFindings(diagnose(members));
    showTables(members);
    if (members.every(({ report }) => !report || report.interval_ms > 0)) {
        addTraffic(["taken", "handed_over", "dropped"].map((key) => sum(members, (report) => report[key].per_s)));
        addBacklog([sum(members, (report) => report.in_mailboxes)]);
    }
}

// ---- polling

/** The node has answered with an error. */
class Refusal extends Error {
    /** @param {number} status @param {string} text */
    constructor(status, text) {
        super(text);
        this.status = status;
    }
}

/** With this header, a wrong token opens no dialog of the browser. @type {Record<string, string>} */
const headers = { "X-Requested-With": "dashboard" };
let shownAt = 0; // When the data on the page was loaded; 0: there is none.

/** @param {string} file */
async function load(file) {
    // The page's own URL may hold a password, which fetch refuses.
    const url = new URL(file, location.origin + location.pathname);
    const response = await fetch(url, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (!response.ok) {
        throw new Refusal(response.status, (await response.text()).trim());
    }
    return response.json();
}

async function refresh() {
    rules = rules.length > 0 ? rules : await load("findings.json");
    show(await load("cluster.json"));
    shownAt = Date.now();
}

/** @param {Error} failure */
const needsToken = (failure) => failure instanceof Refusal && failure.status === 401;

/** @param {Error} failure */
function explain(failure) {
    const age = shownAt > 0 ? ` The data below is ${exact.format(Math.round((Date.now() - shownAt) / 1000))} s old.` : "";
    if (needsToken(failure)) {
        return `The node does not accept the token. Enter the current one.${age}`;
    }
    return failure instanceof Refusal ? `The node refuses: ${failure.message}.${age}` : `The node does not answer.${age}`;
}

async function poll() {
    const began = performance.now();
    if (!document.hidden) {
        const failure = await refresh().catch((/** @type {Error} */ error) => error);
        if (failure) {
            showFindings([{ text: explain(failure), kind: "bad" }]);
        }
        byId("login").hidden = !failure || !needsToken(failure);
        document.querySelector("main")?.classList.toggle("stale", Boolean(failure));
    }
    setTimeout(poll, began + PERIOD_MS - performance.now());
}

byId("login").addEventListener("submit", (event) => {
    const field = /** @type {HTMLInputElement} */ (byId("token"));
    event.preventDefault();
    // A header cannot hold every character, so the token goes as a password does.
    headers.Authorization = `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`:${field.value.trim()}`)))}`;
    field.value = "";
});

poll();
