// The messages of a topic: pages, a search and a live tail.
import { sessionInfo } from "./api.js";
import { badge, check, el, field, link, number, options, time } from "./dom.js";
import { actionButton, download, messageHeads, messageRow } from "./message.js";
import { produceForm } from "./produce.js";
import { Reader, loadOffsets } from "./reader.js";
import { fieldFor } from "./reset.js";

const maxLiveRows = 200;
const parts = [["", "everything"], ["key", "keys"], ["value", "values"], ["headers", "headers"]];
const periods = new Map([["15m", 15 * 60e3], ["1h", 3600e3], ["24h", 24 * 3600e3]]);
const starts = [["", "newest first"], ["15m", "last 15 minutes"], ["1h", "last hour"], ["24h", "last 24 hours"],
  ["start", "oldest first"], ["offset", "from an offset"], ["time", "from a time"]];

const startOf = (query) => (query.live ? "" : query.from ?? (query.offset ? "offset" : ""));

/** The selection that the URL describes, with "last hour" counted from now. */
function selectionOf(query) {
  const from = startOf(query);
  const since = from === "time" ? new Date(query.at).getTime() : periods.has(from) ? Date.now() - periods.get(from) : undefined;
  const offset = from === "offset" ? Number(query.offset ?? 0) : 0;
  if (Number.isNaN(since) || !Number.isInteger(offset)) throw new Error("The time or the offset is not valid.");
  const isolation = query.uncommitted ? "read_uncommitted" : "read_committed";
  return {
    offset,
    backward: from === "" || periods.has(from),
    bounds: { partition: query.partition || undefined, time: since, isolation },
    filter: { search: query.search, in: query.in, key: query.key, since, isolation },
  };
}

const rangeOf = (bounds, offset) => ({ partition: bounds.partition, from: Math.max(bounds.start, bounds.at_time ?? 0, offset), end: bounds.stable ?? bounds.end });

function partitionNames(rows) {
  const names = rows.slice(0, 20).map((row) => row.partition).join(", ");
  return rows.length === 1 ? `Partition ${names}` : `Partitions ${names}${rows.length > 20 ? ` and ${number(rows.length - 20)} more` : ""}`;
}

/** Explains why messages may be missing from the list. */
function warnings({ offsets, unavailable }, reader) {
  const failed = [...unavailable, ...reader.failures];
  const held = offsets.filter((bounds) => bounds.stable < bounds.end);
  return [
    ...[...new Set(failed.map((row) => row.error))].map((error) =>
      el("p", {}, badge("bad", "Incomplete"), ` ${partitionNames(failed.filter((row) => row.error === error))} could not be read: ${error}.`)),
    ...(held.length ? [el("p", {}, badge("warn", "Open transaction"), ` ${partitionNames(held)}: newer messages are hidden until it ends. Choose "Uncommitted too" to see them.`)] : []),
  ];
}

/** The rows, with a status bar above them. */
class MessageList {
  #view;
  #rows = new Map();
  #list = el("ol", { class: "messages" });
  #heads = messageHeads();
  #status = el("span", { role: "status" });
  #progress = el("progress", { "aria-label": "Progress" });
  #control = el("button", { type: "button" });
  #warnings = el("div", { class: "warnings" });
  pager = el("p", { class: "next" });
  element = el("div", { class: "panel message-list" }, el("div", { class: "bar" }, this.#status, this.#progress, this.#control), this.#warnings, this.#heads, this.#list);
  messages = [];

  constructor(view) {
    this.#view = view;
  }

  /** Rows that stay are not touched, so that they remain open and keep the focus. */
  show(messages) {
    this.messages = messages;
    const row = (message) => [messageRow(message, this.#view), message.gap && el("li", { class: "gap" }, "More arrived here than the live tail shows.")].filter(Boolean);
    const rows = new Map(messages.map((message) => [message, this.#rows.get(message) ?? row(message)]));
    for (const [message, nodes] of this.#rows) if (!rows.has(message)) nodes.forEach((node) => node.remove());
    let next = this.#list.firstChild;
    for (const node of [...rows.values()].flat()) {
      if (node === next) next = next.nextSibling;
      else this.#list.insertBefore(node, next);
    }
    this.#rows = rows;
    this.#heads.hidden = messages.length === 0;
  }

  /** `control`: [text, action] of the button. `busy`: the rows are not final; `done`: a fraction. */
  report(text, { control, busy = false, done } = {}) {
    // Screen readers would otherwise read out each step of a search, and each second of a tail.
    this.#status.setAttribute("aria-live", ["Stop", "Pause"].includes(control?.[0]) ? "off" : "polite");
    this.#status.replaceChildren(el("span", {}, text));
    if (busy) this.element.setAttribute("aria-busy", "true");
    else this.element.removeAttribute("aria-busy");
    this.#progress.hidden = done === undefined;
    this.#progress.value = done ?? 0;
    this.#control.hidden = !control;
    if (control && this.#control.textContent !== control[0]) this.#control.textContent = control[0];
    this.#control.onclick = control?.[1];
  }

  warn(paragraphs) {
    this.#warnings.replaceChildren(...paragraphs);
  }
}

/** Runs `work(signal, stop)`. If it fails or is stopped, the list reports that and offers to continue. */
async function stoppable(list, outer, stoppedText, work) {
  if (outer.aborted) return;
  const running = new AbortController();
  const stop = () => running.abort();
  outer.addEventListener("abort", stop);
  try {
    await work(running.signal, stop);
  } catch (error) {
    const [reason, button] = running.signal.aborted ? [stoppedText(), "Continue"] : [[badge("bad", "Failed"), ` ${error.message}`], "Try again"];
    if (!outer.aborted) list.report(reason, { control: [button, () => stoppable(list, outer, stoppedText, work)] });
  } finally {
    outer.removeEventListener("abort", stop);
  }
}

function pageSummary({ filter, backward }, reader, first, count, incomplete) {
  const filtered = filter.search || filter.key;
  const since = filter.since !== undefined && [" since ", time(filter.since)];
  const searched = filtered && ` Searched ${number(reader.scanned)} messages.`;
  if (count === 0) return [`No ${first > 0 ? "more " : ""}${filtered ? "matches" : "messages"}`, since, incomplete ? " in the partitions that were read." : ".", searched];
  const total = reader.hasMore ? "" : ` of ${number(first + count)}`;
  return [`${filtered ? "Matches" : "Messages"} ${number(first + 1)} to ${number(first + count)}${total}`, since, backward ? ", newest first." : ", oldest first.", searched];
}

/** Pages through the messages that the topic has now. */
function browse(topic, query, list, outer) {
  const pages = [];
  let selection, bounds, reader;
  const stoppedText = () => [badge("warn", "Stopped"), ` after ${number(reader?.scanned ?? 0)} messages. The list may be incomplete.`];
  const pageButton = (text, index, enabled) => el("button", { type: "button", disabled: !enabled, onclick: () => showPage(index) }, text);

  async function readPage(signal, stop) {
    const control = ["Stop", stop];
    list.report("Reading…", { control, busy: true });
    selection ??= selectionOf(query);
    bounds ??= await loadOffsets(topic, selection.bounds, signal);
    reader ??= new Reader(topic, bounds.offsets.map((one) => rangeOf(one, selection.offset)), selection.backward, selection.filter);
    let shownAt = 0;
    const messages = await reader.nextPage(signal, (found) => {
      // With thousands of partitions each response changes the rows, and rendering would take most of the time.
      if (found.length !== list.messages.length || Date.now() - shownAt > 500) {
        list.show(found);
        shownAt = Date.now();
      }
      list.warn(warnings(bounds, reader));
      list.report(`Searched ${number(reader.scanned)} messages…`, { control, busy: true, done: 1 - reader.unread / reader.total });
    });
    pages.push(messages);
    if (!outer.aborted) showPage(pages.length - 1);
  }

  function showPage(index) {
    list.pager.replaceChildren();
    if (list.element.getBoundingClientRect().top < 0) list.element.scrollIntoView();
    if (index === pages.length) return stoppable(list, outer, stoppedText, readPage);
    const first = pages.slice(0, index).reduce((sum, page) => sum + page.length, 0);
    const last = index === pages.length - 1 && !reader.hasMore;
    list.show(pages[index]);
    list.warn(warnings(bounds, reader));
    list.report(pageSummary(selection, reader, first, pages[index].length, bounds.unavailable.length + reader.failures.length > 0));
    const [back, onward] = selection.backward ? ["Newer", "Older"] : ["Older", "Newer"];
    if (index > 0 || !last) list.pager.append(pageButton(back, index - 1, index > 0), pageButton(onward, index + 1, !last));
  }
  showPage(0);
}

/** Every second, shows the newest page of the messages that arrived since the last poll. */
function tail(topic, query, list, outer) {
  const selection = selectionOf(query);
  const positions = new Map();

  async function poll(signal) {
    const bounds = await loadOffsets(topic, selection.bounds, signal);
    const ranges = bounds.offsets.map((one) => rangeOf(one, positions.get(one.partition) ?? 0));
    // Searching all stored messages could be slow, so a search covers only those that arrive from now on.
    const skipped = positions.size === 0 && (query.search || query.key);
    const reader = new Reader(topic, skipped ? [] : ranges, true, selection.filter);
    const messages = await reader.nextPage(signal);
    signal.throwIfAborted();
    if (reader.hasMore && positions.size > 0) messages.at(-1).gap = true;
    const failed = new Set(reader.failures.map((source) => source.partition));
    for (const message of messages) failed.delete(message.partition);
    for (const { partition, end } of ranges) if (!failed.has(partition)) positions.set(partition, end);
    list.show([...messages, ...list.messages].slice(0, maxLiveRows));
    list.warn(warnings(bounds, reader));
  }

  stoppable(list, outer, () => badge("warn", "Paused"), async (signal, stop) => {
    const control = ["Pause", stop];
    list.report("Reading…", { control, busy: true });
    for (;;) {
      if (document.visibilityState === "visible") {
        await poll(signal);
        list.report([badge("good", "Live"), " Up to date at ", time(Date.now()), "."], { control });
      }
      await new Promise((resolve) => setTimeout(resolve, 1000));
      signal.throwIfAborted();
    }
  });
}

function searchForm(topic, query, reload) {
  const apply = (event) => {
    event.preventDefault();
    const address = link(["topic", topic], { ...Object.fromEntries(new FormData(event.currentTarget)), live: event.submitter?.value });
    if (address === location.hash) reload();
    else location.hash = address;
  };
  const text = (name, placeholder) => el("input", { name, type: "search", value: query[name] ?? "", placeholder, autocomplete: "off" });
  const from = el("select", { name: "from" }, options(starts, startOf(query)));
  return el("form", { class: "tools message-search", role: "search", onsubmit: apply },
    field("Search", text("search", "any text")),
    field("In", el("select", { name: "in" }, options(parts, query.in))),
    field("Exact key", text("key", "any")),
    field("Partition", el("input", { name: "partition", type: "number", min: "0", value: query.partition ?? "", placeholder: "all" })),
    field("Messages", from),
    fieldFor(from, "offset", "Offset", el("input", { name: "offset", type: "number", min: "0", value: query.offset ?? "0" })),
    fieldFor(from, "time", "Local time", el("input", { name: "at", type: "datetime-local", step: "1", value: query.at ?? "" })),
    el("div", { class: "next" }, el("button", { class: "main" }, "Show"), el("button", { value: "1" }, "Live tail")),
    check("Uncommitted too", { name: "uncommitted", value: "1", checked: Boolean(query.uncommitted) }));
}

export async function messages(topic, query, signal) {
  const { write } = await sessionInfo();
  const list = new MessageList({ search: query.search, write, format: "" });
  let reading;
  function reload() {
    reading?.abort();
    if (signal.aborted) return;
    reading = new AbortController();
    list.show([]);
    list.warn([]);
    (query.live ? tail : browse)(topic, query, list, reading.signal);
  }
  signal.addEventListener("abort", () => reading?.abort());
  reload();
  const saved = el("span", { role: "status" });
  // Saves in log order, which `moldau produce` then preserves.
  const save = () => download(selectionOf(query).backward ? [...list.messages].reverse() : list.messages, topic);
  return [
    write && produceForm(topic, reload),
    searchForm(topic, query, reload),
    list.element,
    el("div", { class: "tools message-footer" }, list.pager, actionButton("Download this page", saved, save), saved),
  ];
}
