// Size, rate and consumer groups of topics. They come from all brokers, so they are filled in after the page shows.
import { getJson, sessionInfo } from "./api.js";
import { bytes, el, link, named, number } from "./dom.js";
import { pause } from "./status.js";

const rateWindowMs = 60000;
const perSecond = new Intl.NumberFormat(undefined, { maximumSignificantDigits: 3 });

const loading = () => el("span", { class: "muted", "aria-busy": "true" }, "…");
const unknown = (reason, text = "unknown") => el("span", { class: "none", title: reason }, text);
const partitionMissing = "A partition has no leader, or its leader did not respond.";

/** Looks up a topic's entry. Safe for names such as "constructor". */
const entry = (response, topic) => (response?.topics && Object.hasOwn(response.topics, topic) ? response.topics[topic] : undefined);

export class TopicStats {
  #ends = []; // responses of the last minute, each with its time as `at`
  #sizes;
  #readers;

  /** Polls the topics that `query` selects until `signal` aborts, and calls `changed` after each response. */
  async watch(query, signal, changed) {
    const load = (route) => getJson(route, query, signal).catch((error) => ({ error: error.message }));
    for (let round = 0; !signal.aborted; round += 1) {
      const ends = { ...(await load("topic-ends")), at: performance.now() };
      this.#ends = [...this.#ends.filter(({ at }) => ends.at - at < rateWindowMs), ends];
      changed();
      // These two cost the cluster more, so they are repeated less often unless they failed.
      if (round % 3 === 0 || this.#sizes.error) {
        const me = await sessionInfo().catch(() => null);
        this.#sizes = me?.describes_cluster === false ? { error: "Sizes need DESCRIBE on the cluster." } : await load("topic-sizes");
        changed();
      }
      if (round % 6 === 0 || this.#readers.error) this.#readers = await load("topic-readers");
      changed();
      await pause(round === 0 ? 1000 : 5000);
    }
  }

  size(topic) {
    if (this.#sizes?.error) return unknown(this.#sizes.error);
    const size = entry(this.#sizes, topic);
    if (size === undefined) return loading();
    if (size === null) return unknown(partitionMissing);
    const tiered = entry({ topics: this.#sizes.bucket }, topic);
    if (tiered === undefined) return bytes(size);
    return [bytes(size), " on disk, ", tiered === null ? unknown("A leader has not read the bucket yet.") : bytes(tiered), " in the bucket"];
  }

  /** Messages a second, over the last minute or since the page was opened. */
  rate(topic) {
    const last = this.#ends.at(-1);
    const end = entry(last, topic);
    if (last?.error || end === null) return unknown(last.error ?? partitionMissing);
    // An end offset above the latest one belongs to a deleted topic with the same name.
    const first = this.#ends.find((ends) => (entry(ends, topic) ?? Infinity) <= end);
    if (!first || first === last) return loading();
    return perSecond.format((1000 * (end - entry(first, topic))) / (last.at - first.at));
  }

  readers(topic, max) {
    if (this.#readers?.error) return unknown(this.#readers.error);
    const found = entry(this.#readers, topic);
    if (!found) return loading();
    const parts = found.groups.slice(0, max).map((group) => el("a", { href: link(["group", group]) }, named(group)));
    if (found.count > parts.length) parts.push(`${number(found.count - parts.length)} more`);
    if (!this.#readers.complete) parts.push(unknown("Not all groups could be read.", parts.length ? "maybe more" : "unknown"));
    return parts.length ? parts.map((part, i) => [i > 0 && ", ", part]) : el("span", { class: "muted" }, "none");
  }
}
