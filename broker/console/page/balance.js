// The load of each broker, and the balancer's state, moves and stalls.
import { getJson } from "./api.js";
import { badge, bytes, el, link, named, number, panel, svg, table } from "./dom.js";

const balancerLevels = { balanced: "good", stalled: "bad", off: "plain", idle: "plain", unknown: "plain" };
const brokerLevels = { drained: "warn", cordoned: "warn", leaving: "warn", left: "plain", away: "bad", dead: "bad" };

/** Resolves to a status whose state is null if it is unknown, so that the rest of the page is still shown. */
export const getBalance = (signal) => getJson("balance", {}, signal).catch((error) => ({ state: null, detail: error.message }));

const unknown = () => el("span", { class: "none" }, "unknown");

/** A value above a bar, whose length is its share of `max`. */
function bar(value, max, format) {
  if (value === null) return unknown();
  return el("div", { class: "share" }, format(value),
    svg("svg", { viewBox: "0 0 100 1", preserveAspectRatio: "none", "aria-hidden": "true" },
      svg("rect", { width: max > 0 ? Math.min(100, Math.round(100 * value / max)) : 0, height: 1 })));
}

const rate = (n) => `${bytes(n)}/s`;
const percent = (n) => `${Math.round(100 * n)}\u00a0%`;
const diskUsage = (b) => (b.disk_total_bytes && b.disk_free_bytes !== null ? 1 - b.disk_free_bytes / b.disk_total_bytes : null);

/** Without a `max`, bars are relative to the broker with the highest value. */
const measures = [
  { text: "Replicas", of: (b) => b.replicas, format: number },
  { text: "Leaders", of: (b) => b.leaders, format: number },
  { text: "Stored", of: (b) => b.bytes, format: bytes, wide: true },
  { text: "Written", of: (b) => b.bytes_in_per_second, format: rate, wide: true },
  { text: "Read", of: (b) => b.bytes_out_per_second, format: rate, wide: true },
  { text: "Disk used", of: diskUsage, format: percent, max: 1 },
];

function loads(brokers) {
  const maxima = measures.map(({ of, max }) => max ?? Math.max(0, ...brokers.map(of)));
  return table("Load by broker", [{ text: "Broker" }, ...measures], brokers.map((b) => [
    [el("a", { href: link(["broker", b.broker]) }, `Broker ${b.broker}`), b.state !== "active" && [" ", badge(brokerLevels[b.state] ?? "", b.state)]],
    ...measures.map(({ of, format }, i) => bar(of(b), maxima[i], format))]));
}

const partition = (row) => el("a", { href: link(["topic", row.topic, "partitions"]) }, named(`${row.topic}-${row.partition}`));
const listed = (shown, all) => (shown < all ? `${shown} of ${number(all)}` : number(all));

function moves({ moves: rows, move_count: count, planned_count: planned, remaining_bytes: remaining }) {
  if (count + planned === 0) return null;
  const copied = (m) => (m.bytes === null ? unknown() : bar(m.copied_bytes, m.bytes, (n) => `${bytes(n)} of ${bytes(m.bytes)}`));
  return [
    el("p", {}, `Moves in progress: ${listed(rows.length, count)}. Planned: ${number(planned)}. Left to copy: `, remaining === null ? unknown() : bytes(remaining), "."),
    rows.length > 0 && table("Moves in progress",
      [{ text: "Partition", name: true }, { text: "Brokers" }, { text: "Because" }, { text: "Copied", wide: true }],
      rows.map((m) => [partition(m), `${m.from} → ${m.to}`, m.reason, copied(m)])),
  ];
}

function stalls({ stalls: rows, stall_count: count }) {
  return count > 0 && [
    el("p", {}, `Replicas that can't move: ${listed(rows.length, count)}.`),
    table("Replicas that can't move",
      [{ text: "Partition", name: true }, { text: "Broker" }, { text: "Constraint", wide: true }, { text: "Cause" }],
      rows.map((s) => [partition(s), String(s.broker), badge("bad", s.constraint), s.message])),
  ];
}

/** The entries that the status adds to the overview's problems. */
export const balanceProblems = ({ stall_count: count }) => (count > 0
  ? [{ level: "warn", what: `The balancer can't move ${count === 1 ? "1 replica" : `${number(count)} replicas`}.`, to_do: "The causes are listed below, and by: moldau balance status" }]
  : []);

export function balancePanel(status) {
  // With nothing left to move, the balancer gives a detail only to explain why the load may still be uneven.
  const name = status.state === "balanced" && status.detail ? "idle" : status.state ?? "unknown";
  const state = badge(balancerLevels[name] ?? "", name);
  return panel("Load by broker",
    el("p", {}, "Balancer: ", state, " ", el("span", { class: "muted" }, status.detail)),
    status.state !== null && [loads(status.brokers), stalls(status), moves(status)]);
}
