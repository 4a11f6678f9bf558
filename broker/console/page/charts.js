// Small charts of up to an hour. Where a value is unknown, the line has a gap.
import { getJson } from "./api.js";
import { bytes, el, number, svg, time } from "./dom.js";

const minuteMs = 60e3;
const width = 1000;
const height = 100;

const compact = new Intl.NumberFormat(undefined, { notation: "compact", maximumSignificantDigits: 3 });

/** The length of the time axis: the whole minutes that the samples cover. */
const spanMinutes = ({ points }) => Math.min(60, Math.max(1, Math.ceil((points[0]?.ago_ms ?? 0) / minuteMs)));

/** The top of the axis: 1, 2 or 5 times a power of ten. */
function ceiling(max) {
  const power = 10 ** Math.floor(Math.log10(max));
  return power * [1, 2, 5, 10].find((factor) => factor * power >= max);
}

/** Splits the points that have `key` wherever one lacks it or a sample is missing. */
function runs({ points, interval_ms: interval }, key) {
  const all = [];
  points.forEach((point, i) => {
    if (point[key] === null) return;
    const before = points[i - 1];
    if (!before || before[key] === null || before.ago_ms - point.ago_ms >= 1.5 * interval) all.push([]);
    all.at(-1).push(point);
  });
  return all;
}

function plot(data, { lines, knownBy, minTop }) {
  const top = ceiling(Math.max(minTop, ...lines.flatMap(([key]) => data.points.map((point) => point[key] ?? 0))));
  const x = (agoMs) => Math.round(width * Math.max(0, 1 - agoMs / (spanMinutes(data) * minuteMs)));
  const y = (value) => (height * (1 - value / top)).toFixed(1);
  const known = runs(data, knownBy).map((run) => [x(run[0].ago_ms + data.interval_ms / 2), x(Math.max(0, run.at(-1).ago_ms - data.interval_ms))]);
  // "h0" makes a run of one point a dot.
  const path = (key) => runs(data, key).map((run) => `M${run.map((point) => `${x(point.ago_ms)} ${y(point[key])}`).join("L")}h0`).join("");
  return [top, svg("svg", { viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: "none", "aria-hidden": "true" },
    known.map(([from, to]) => svg("rect", { x: from, y: 0, width: to - from, height })),
    lines.map(([key], i) => svg("path", { class: `line-${i}`, d: path(key) })))];
}

/** The point of that age; undefined in a gap. */
function pointAt({ points, interval_ms: interval }, agoMs) {
  return points.findLast((point) => Math.abs(point.ago_ms - agoMs) < 1.2 * interval);
}

/**
 * `lines`: [key of a point, name]. Where a point has `knownBy` but not the key of a line, its value is `absent`.
 * The legend shows the latest values, or those under the pointer.
 */
function chart(data, spec) {
  const { title, source, lines, format, knownBy, absent } = spec;
  const minutes = spanMinutes(data);
  const received = Date.now();
  const value = (point, key) => (!point || point[knownBy] === null ? "no data" : point[key] === null ? absent : format(point[key]));
  const values = (point) => lines.map(([key, name], i) => el("span", { class: `line-${i}` }, `${name} `, el("strong", {}, value(point, key))));
  const latest = () => values(pointAt(data, 0));
  const legend = el("div", { class: "legend" }, latest());
  const now = el("span", {}, "now");
  const hover = (event) => {
    const box = event.currentTarget.getBoundingClientRect();
    const agoMs = (minutes * minuteMs * (box.right - event.clientX)) / box.width;
    const point = pointAt(data, agoMs);
    legend.replaceChildren(...values(point));
    now.replaceChildren(time(received - (point?.ago_ms ?? agoMs)));
  };
  const leave = () => {
    legend.replaceChildren(...latest());
    now.replaceChildren("now");
  };
  const [top, drawing] = plot(data, spec);
  return el("figure", { class: "panel chart" },
    el("h2", {}, title), legend, el("div", { class: "axis" }, format(top)),
    el("div", { class: "plot", onpointermove: hover, onpointerleave: leave }, drawing),
    el("div", { class: "axis" }, el("span", {}, minutes === 60 ? "1 hour ago" : `${minutes} min ago`), el("span", {}, "hatched: no data"), now),
    el("figcaption", {}, source));
}

const latency = (us) => (us < 1e6 ? `${compact.format(us / 1e3)} ms` : `${compact.format(us / 1e6)} s`);
const stages = ["Queue", "Append", "Sync", "Followers", "Response"];
const lagSpec = { title: "Consumer lag", lines: [["lag", "Messages"]], knownBy: "lag", format: compact.format, minTop: 10 };

export function brokerCharts(data) {
  const broker = `broker ${data.broker}`;
  return el("div", { class: "charts" },
    chart(data, {
      title: "Throughput", lines: [["bytes_in", "In"], ["bytes_out", "Out"]], knownBy: "bytes_in", minTop: 1000,
      format: (n) => `${bytes(n)}/s`, source: `Only ${broker}, without replication.` }),
    chart(data, {
      title: "Produce latency", lines: [["produce_p50_us", "Median"], ["produce_p99_us", "p99"]], knownBy: "bytes_in", absent: "none", minTop: 1000,
      format: latency, source: `Only Kafka clients of ${broker}.` }),
    chart(data, {
      title: "Produce stages, p99", lines: stages.map((name) => [`${name.toLowerCase()}_p99_us`, name]), knownBy: "bytes_in", absent: "none", minTop: 1000,
      format: latency, source: `Only partitions that ${broker} leads.` }),
    chart(data, {
      ...lagSpec,
      source: data.lag_covers_cluster ? "All groups of the cluster." : `Only groups and partitions with a replica on ${broker}.` }));
}

export async function lagChart(group, signal) {
  const data = await getJson("group-chart", { group }, signal);
  const { points, broker, partitions, local_partitions: local } = data;
  if (points.length === 0) return el("p", { class: "muted" }, `Broker ${broker} has no history of this group's lag. Other brokers may have one.`);
  return chart(data, {
    ...lagSpec,
    source: local === partitions ? "All partitions with a committed offset." : `Only the ${number(local)} of ${number(partitions)} partitions with a replica on broker ${broker}.` });
}
