// The list of topics, and each topic's messages, partitions and configuration.
import { getJson, post, sessionInfo } from "./api.js";
import { configs } from "./configs.js";
import { badge, check, el, field, link, named, number, panel, statCard, table, update } from "./dom.js";
import { changeButton, deletionHint, input, readOnlyHint, reload } from "./forms.js";
import { messages } from "./messages.js";
import { keepFresh } from "./status.js";
import { TopicStats } from "./topic_stats.js";

/** A badge for the worst problem among a topic's partitions. */
function health({ offline, under_min_isr: under, under_replicated: behind }) {
  if (offline) return badge("bad", `${number(offline)} without a leader`);
  if (under) return badge("bad", `${number(under)} under min ISR`);
  return behind ? badge("warn", `${number(behind)} not in sync`) : badge("good", "in sync");
}

/** A form whose fields become the URL's query. */
export function search(page, fields) {
  const apply = (event) => {
    event.preventDefault();
    location.hash = link([page], Object.fromEntries(new FormData(event.currentTarget)));
  };
  return el("form", { class: "tools", role: "search", onsubmit: apply }, fields, el("button", {}, "Find"));
}

/** Links to the next page and back to the first. */
export function pagination(page, query, next) {
  return (next || query.after) && el("p", { class: "next" },
    query.after && el("a", { href: link(page, { ...query, after: null }) }, "First"),
    next && el("a", { href: link(page, { ...query, after: next }) }, "Next"));
}

/** Parses NAME=VALUE lines into {name: value}. */
function parseOptions(text) {
  return Object.fromEntries(text.split("\n").map((line) => line.trim()).filter(Boolean).map((line) => {
    const [, name, value] = line.match(/^([^=]+?)\s*=\s*(.*)$/) ?? [];
    if (!name) throw new Error(`An option is written as NAME=VALUE, but this line is not: ${line}`);
    return [name, value];
  }));
}

const createButton = () => changeButton("Create a topic…", {
  title: "Create a topic",
  action: "Create",
  fields: () => [
    field("Name", input("topic", { required: true, maxlength: 249 })),
    el("div", { class: "pair" }, [["Partitions", "partitions"], ["Replicas", "replicas"]].map(([label, name]) =>
      field(label, input(name, { type: "number", min: 1, placeholder: "default" })))),
    field("Options, one per line", el("textarea", { name: "configs", spellcheck: "false", placeholder: "retention.ms=86400000\ncleanup.policy=compact" }))],
  send: async (values) => {
    const name = values.get("topic").trim();
    const count = (key) => Number(values.get(key)) || null;
    await post("create-topic", { topic: name, partitions: count("partitions"), replicas: count("replicas"), configs: parseOptions(values.get("configs")) });
    location.hash = link(["topic", name]);
  },
});

/** An element that shows `draw(response of api/topics, stats)` for the topics that `query` selects, and stays current. */
async function liveTopics(query, signal, draw) {
  const element = el("div", { class: "stack" });
  const stats = new TopicStats();
  let listed;
  const redraw = () => update(element, draw(listed, stats));
  const load = async () => {
    listed = await getJson("topics", query, signal);
    redraw();
  };
  await load();
  keepFresh(load, 5000, signal);
  stats.watch(query, signal, redraw);
  return element;
}

function topicTable(found, stats) {
  return table("Topics",
    [{ text: "Topic", name: true }, { text: "State" }, { text: "Partitions", number: true, wide: true }, { text: "Replicas", number: true, wide: true },
      { text: "Size", number: true }, { text: "Messages/s", number: true, wide: true }, { text: "Read by", name: true, wide: true }],
    found.map((t) => [[el("a", { href: link(["topic", t.topic]) }, named(t.topic)), t.internal && [" ", badge("plain", "internal")]],
      health(t), number(t.partitions), number(t.replicas), stats.size(t.topic), stats.rate(t.topic), stats.readers(t.topic, 3)]));
}

export async function topics({ query, signal }) {
  const { find, state, after, internal } = query;
  // An internal topic with a problem is never hidden from a search for problems.
  const selection = { find, state, after, internal: internal || state ? null : "hide" };
  const [{ write }, list] = await Promise.all([sessionInfo(), liveTopics(selection, signal, ({ topics: found, next, hidden }, stats) => [
    panel(null, found.length ? topicTable(found, stats) : el("p", { class: "muted" }, "No topic was found."),
      hidden > 0 && el("p", { class: "muted" }, hidden === 1 ? "1 internal topic is hidden." : `${hidden} internal topics are hidden.`)),
    pagination(["topics"], query, next)])]);
  return {
    title: "Topics",
    content: [
      el("div", { class: "heading" }, el("h1", { tabindex: "-1" }, "Topics"), write && createButton()),
      search("topics", [field("Part of the name", el("input", { type: "search", name: "find", value: find ?? "" })),
        check("Only with problems", { name: "state", value: "unhealthy", checked: state === "unhealthy" }),
        check("Internal topics", { name: "internal", value: "show", checked: Boolean(internal) })]),
      list,
      write ? deletionHint("topic") : readOnlyHint(),
    ],
  };
}

function partitionState(p) {
  if (p.offline) return badge("bad", "no leader");
  if (p.under_min_isr) return badge("bad", "under min ISR");
  if (p.adding.length || p.removing.length) return badge("", "moving");
  return p.under_replicated ? badge("warn", "not in sync") : badge("good", "in sync");
}

function partitionTable(found, topic, offsets = new Map()) {
  const ends = topic ? [{ text: "Start", number: true, wide: true }, { text: "End", number: true }] : [];
  return table("Partitions",
    [{ text: topic ? "Partition" : "Topic and partition", name: !topic }, { text: "State" }, { text: "Leader", number: true },
      { text: "In sync" }, { text: "Replicas", wide: true }, ...ends],
    found.map((p) => [
      el("a", { href: link(["topic", p.topic], { partition: p.partition }) }, topic ? String(p.partition) : named(`${p.topic}-${p.partition}`)),
      partitionState(p), p.leader < 0 ? "none" : String(p.leader), p.isr.join(", ") || "none", p.replicas.join(", "),
      ...(topic ? [number(offsets.get(p.partition)?.start), number(offsets.get(p.partition)?.end)] : [])]));
}

const problemLabels = { offline: "without a leader", "under-min-isr": "with too few replicas in sync", "under-replicated": "with replicas that are not in sync" };

/** Lists the partitions of all topics that have the same problem. */
export async function partitions({ query, signal }) {
  const { partitions: found, next } = await getJson("partitions", { ...query, limit: 200 }, signal);
  return {
    title: "Partitions",
    refreshMs: 5000,
    content: [
      el("h1", { tabindex: "-1" }, `Partitions ${problemLabels[query.state] ?? ""}`),
      panel(null, found.length ? partitionTable(found) : el("p", { class: "muted" }, "There is none.")),
      pagination(["partitions"], query, next),
    ],
  };
}

const addPartitionsButton = (topic) => changeButton("Add partitions…", {
  title: "Add partitions",
  action: "Add",
  fields: () => [
    field(`New number of partitions of ${topic}`, input("partitions", { type: "number", min: 2, required: true })),
    el("p", { class: "muted" }, "Partitions can't be removed again, and most keys will go to another partition than before.")],
  send: (values) => post("add-partitions", { topic, partitions: Number(values.get("partitions")) }).then(reload),
});

async function partitionsOf(topic, query, signal) {
  const element = el("div", { class: "stack" });
  const load = async () => {
    const { partitions: found, next } = await getJson("partitions", { topic, after: query.after, limit: 200 }, signal);
    if (found.length === 0) throw new Error(`There is no topic ${topic}.`);
    const { offsets } = await getJson("offsets", { topic, first: found[0].partition }, signal);
    update(element, [panel(null, partitionTable(found, topic, new Map(offsets.map((o) => [o.partition, o])))),
      pagination(["topic", topic, "partitions"], query, next)]);
  };
  const [{ write }] = await Promise.all([sessionInfo(), load()]);
  keepFresh(load, 5000, signal);
  return [write && el("div", {}, addPartitionsButton(topic)), element];
}

function summary({ topics: [t] }, stats) {
  if (!t) return el("p", {}, badge("bad", "deleted"), " This topic no longer exists.");
  return el("dl", { class: "figures summary" },
    statCard("Partitions", [number(t.partitions), " ", health(t)]), statCard("Size", stats.size(t.topic)),
    statCard("Messages/s", stats.rate(t.topic)), statCard("Read by", stats.readers(t.topic, 20)));
}

export async function topic({ parts: [name, part = "messages"], query, signal }) {
  const tabs = [["messages", "Messages"], ["partitions", "Partitions"], ["configuration", "Configuration"]];
  const contents = { messages, partitions: partitionsOf, configuration: () => configs({ topic: name }, signal) };
  const content = await (Object.hasOwn(contents, part) ? contents[part] : messages)(name, query, signal);
  return {
    title: name,
    content: [
      el("h1", { tabindex: "-1" }, named(name)),
      await liveTopics({ topic: name }, signal, summary),
      el("nav", { "aria-label": "Of this topic" }, tabs.map(([key, text]) =>
        el("a", { href: link(["topic", name, ...(key === "messages" ? [] : [key])]), "aria-current": key === part && "page" }, text))),
      content,
      !(await sessionInfo()).write && readOnlyHint(),
    ],
  };
}
