// Reads ranges of many partitions as one list, a page at a time. The broker keeps no state for it.
import { getJson } from "./api.js";

const pageSize = 50;
const rangesPerRequest = 100;

/** {offsets, unavailable} of api/offsets, for all partitions unless the query names one. */
export async function loadOffsets(topic, query, signal) {
  const all = { offsets: [], unavailable: [] };
  for (;;) {
    const first = all.offsets.length + all.unavailable.length;
    const found = await getJson("offsets", { topic, first, ...query }, signal);
    all.offsets.push(...found.offsets);
    all.unavailable.push(...found.unavailable);
    if (query.partition !== undefined || all.offsets.length + all.unavailable.length >= found.partition_count) return all;
  }
}

const hasUnread = (source) => !source.error && source.from < source.end;

/**
 * Merges partitions by timestamp, each in the order of its offsets. A page is complete once every
 * partition has shown its next message or has none left, so pages have no gaps and no repeats.
 */
export class Reader {
  #topic;
  #backward;
  #filter;
  #sources;
  #stalls = 0;
  scanned = 0;

  /** Ranges: {partition, from, end}. Filter: parameters of api/scan. */
  constructor(topic, ranges, backward, filter) {
    this.#topic = topic;
    this.#backward = backward;
    this.#filter = filter;
    const span = filter.search || filter.key ? 256 : 8;
    // `from` and `end` enclose the unread offsets; `buffer` has messages that are read but not yet on a page.
    this.#sources = ranges.filter((range) => range.from < range.end).map((range) => ({ ...range, buffer: [], span, window: null, error: null }));
    this.total = this.unread;
  }

  /** How many offsets are left to read. */
  get unread() {
    return this.#sources.filter(hasUnread).reduce((sum, s) => sum + s.end - s.from - (s.window ? s.window.next - s.window.from : 0), 0);
  }

  get hasMore() {
    return this.#sources.some((source) => source.buffer.length > 0 || hasUnread(source));
  }

  /** {partition, error} of partitions that could not be read to their end. */
  get failures() {
    return this.#sources.filter((source) => source.error);
  }

  /** Returns the next page. `onProgress` gets partial results. After an abort, another call continues. */
  async nextPage(signal, onProgress = () => {}) {
    for (;;) {
      const { messages, starved, used } = this.#merge();
      if (starved.length === 0) {
        for (const [source, count] of used) source.buffer.splice(0, count);
        return messages;
      }
      onProgress(messages);
      await this.#scan(starved, signal);
    }
  }

  /** Returns the page merged from the buffers, and the partitions whose unread messages could change it. */
  #merge() {
    const sign = this.#backward ? -1 : 1;
    const compare = (a, b) => (a.time - b.time || a.offset - b.offset || a.partition - b.partition) * sign;
    const empty = this.#sources.filter((source) => source.buffer.length === 0 && hasUnread(source));
    const drained = [];
    const used = new Map();
    const head = (source) => source.buffer[used.get(source) ?? 0];
    // Only the partitions with the first heads can reach the page.
    const queue = this.#sources.filter((source) => source.buffer.length > 0).sort((a, b) => compare(a.buffer[0], b.buffer[0])).slice(0, pageSize);
    const messages = [];
    while (queue.length > 0) {
      const source = queue.shift();
      messages.push(head(source));
      used.set(source, (used.get(source) ?? 0) + 1);
      if (messages.length === pageSize) break;
      if (head(source)) queue.push(source);
      else if (hasUnread(source)) drained.push(source);
      queue.sort((a, b) => compare(head(a), head(b)));
    }
    // Empty ones first: their messages may push the drained ones off the page.
    return { messages, used, starved: empty.length > 0 ? empty : drained };
  }

  async #scan(starved, signal) {
    const limit = Math.min(pageSize, Math.ceil((2 * pageSize) / starved.length));
    // Small windows first, so that a search sees the newest messages of all partitions early.
    const sources = starved.sort((a, b) => a.span - b.span).slice(0, rangesPerRequest);
    const starts = sources.map((source) => (this.#backward ? openWindow(source, limit).next : source.from));
    const { scanned, ranges } = await getJson("scan", {
      topic: this.#topic, ...this.#filter, limit, keep: this.#backward ? "last" : "first",
      ranges: sources.map((source, i) => `${source.partition}:${starts[i]}:${source.end}`).join(","),
    }, signal);
    this.scanned += scanned;
    for (const [i, range] of ranges.entries()) {
      const messages = range.messages.map((message) => ({ ...message, topic: this.#topic, partition: range.partition }));
      (this.#backward ? advanceBackward : advanceForward)(sources[i], { ...range, messages });
      if (range.out_of_range && await this.#skipDeleted(sources[i], signal)) continue;
      sources[i].error = range.error;
    }
    this.#stalls = ranges.some((range, i) => range.error || range.next > starts[i]) ? 0 : this.#stalls + 1;
    if (this.#stalls >= 3) sources[0].error = "the leader returns no messages";
  }

  /** Skips offsets that retention has deleted since the range was chosen. Returns false if there are none. */
  async #skipDeleted(source, signal) {
    const { offsets: [bounds] } = await loadOffsets(this.#topic, { partition: source.partition }, signal);
    if (!bounds || bounds.start <= source.from) return false;
    Object.assign(source, { from: bounds.start, window: null });
    return true;
  }
}

function advanceForward(source, range) {
  source.buffer.push(...range.messages);
  source.from = range.next;
}

/** A log is only read forwards. To go backwards, the last matches of a window before `end` are kept. */
function openWindow(source, limit) {
  const from = Math.max(source.from, source.end - Math.max(source.span, 2 * limit));
  source.window ??= { from, next: from, messages: [], dropped: false, requests: 0 };
  return source.window;
}

function advanceBackward(source, range) {
  const { window } = source;
  if (range.next === window.next) return;
  const matches = range.dropped ? range.messages : [...window.messages, ...range.messages];
  window.messages = matches.slice(-pageSize);
  window.dropped ||= range.dropped || matches.length > pageSize;
  window.next = range.next;
  window.requests += 1;
  if (window.next < source.end) return;
  const end = window.dropped ? window.messages[0].offset : window.from;
  // Windows grow while they have few matches, up to what one request scans.
  source.span = (source.end - end) * (window.dropped || window.requests > 1 ? 1 : 4);
  source.buffer.push(...window.messages.reverse());
  Object.assign(source, { end, window: null });
}

/** Whether the response left out bytes of the message, or did not decode them. */
export const isPartial = (message) => message.truncated ||
  [message.key_schema, message.value_schema].some((schema) => schema && schema.json === undefined && !schema.error);

/** The message without the limits of a preview. It is still `truncated` if it is very large. */
export async function loadWhole(message) {
  if (!isPartial(message)) return message;
  const { topic, partition, offset } = message;
  const query = { topic, ranges: `${partition}:${offset}:${offset + 1}`, isolation: "read_uncommitted", payload: "whole" };
  const { ranges: [range] } = await getJson("scan", query);
  if (range.messages.length === 0) throw new Error(`Offset ${offset} of partition ${partition} was not read: ${range.error ?? "it is no longer in the log"}.`);
  return { ...range.messages[0], topic, partition };
}
