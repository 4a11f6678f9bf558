// Resets a group's offsets: shows a preview, then commits exactly the previewed offsets.
import { getJson, post } from "./api.js";
import { badge, dialog, el, field, link, named, number, options, table } from "./dom.js";

const maxPreviewRows = 200;
const targets = [["earliest", "the earliest offset"], ["latest", "the latest offset"], ["time", "a time"], ["offset", "an offset"]];

/** A required field that suggests names; `kind` is "topic" or "group". */
export function nameInput(kind) {
  const list = el("datalist", { id: `${kind}-names` });
  let latest;
  const suggest = async (event) => {
    latest?.abort();
    latest = new AbortController();
    // Suggestions are optional: a name can be typed without them.
    const found = await getJson(`${kind}s`, { find: event.currentTarget.value }, latest.signal).catch(() => null);
    if (found) list.replaceChildren(...found[`${kind}s`].map((row) => el("option", { value: row[kind] })));
  };
  return [el("input", { name: kind, list: list.id, required: true, autocomplete: "off", onfocus: suggest, oninput: suggest }), list];
}

function effect({ committed, offset, clamped, error }) {
  if (error) return badge("bad", `not reset: ${error}`);
  const change = offset - committed;
  const text = committed === null ? "first offset" : change === 0 ? "unchanged" : change > 0 ? `skips ${number(change)}` : `reads ${number(-change)} again`;
  return [text, clamped && [" ", badge("warn", "nearest in the log")]];
}

function previewTable(rows) {
  // Problems first, so that they are never among the rows left out.
  const shown = [...rows.filter((row) => row.error), ...rows.filter((row) => !row.error)].slice(0, maxPreviewRows);
  return [
    table("Preview", [{ text: "Partition", name: true }, { text: "Now", number: true }, { text: "New", number: true }, { text: "Effect" }, { text: "New lag", number: true, wide: true }],
      shown.map((row) => [named(`${row.topic}-${row.partition}`), number(row.committed), number(row.offset), effect(row), number(row.error ? null : row.end - row.offset)])),
    rows.length > shown.length && el("p", { class: "muted" }, `${number(rows.length - shown.length)} more are not shown.`)];
}

const partitions = (count) => `${number(count)} partition${count === 1 ? "" : "s"}`;

function confirmation(group, rows) {
  const usable = rows.filter((row) => !row.error);
  const status = el("p", { role: "status" });
  const commit = async (event) => {
    event.currentTarget.disabled = true;
    const topics = Object.create(null);
    for (const { topic, partition, committed, offset } of usable) (topics[topic] ??= []).push({ partition, committed, offset });
    try {
      const done = await post("reset", { group, topics });
      status.replaceChildren(badge("good", "Done"), ` Reset ${partitions(done.partitions)} of `, el("a", { href: link(["group", group]) }, named(group)));
    } catch (error) {
      status.replaceChildren(badge("bad", "Failed"), ` ${error.message}`);
    }
  };
  return el("div", { class: "next" },
    el("button", { type: "button", class: "main", disabled: usable.length === 0, onclick: commit }, `Reset ${partitions(usable.length)}`), status);
}

/** `queryOf` builds the parameters of api/reset-preview from the values of the fields. */
function resetForm(intro, fields, queryOf) {
  const result = el("div", { class: "stack preview" });
  let latest;
  const clear = () => {
    latest?.abort();
    result.replaceChildren();
  };
  const preview = async (event) => {
    event.preventDefault();
    clear();
    latest = new AbortController();
    const { signal } = latest;
    const query = queryOf(Object.fromEntries(new FormData(event.currentTarget)));
    try {
      const { partitions: rows } = await getJson("reset-preview", query, signal);
      result.append(el("div", {}, previewTable(rows)), confirmation(query.group, rows));
    } catch (error) {
      if (!signal.aborted) result.append(el("p", { role: "alert" }, badge("bad", "Not possible"), ` ${error.message}`));
    }
  };
  return el("form", { class: "form", onsubmit: preview, oninput: clear },
    el("p", {}, intro), el("div", { class: "tools" }, fields, el("button", {}, "Preview")), result);
}

/** A field that is shown, and required, only while `select` has that value. */
export function fieldFor(select, value, label, input) {
  const labelled = field(label, input);
  const update = () => {
    labelled.hidden = input.disabled = select.value !== value;
  };
  input.required = true;
  select.addEventListener("change", update);
  update();
  return labelled;
}

export function resetDialog(group, topics) {
  const to = el("select", { name: "to" }, options(targets));
  const topicChoices = [...(topics.length === 1 ? [] : [["", "all of the group"]]), ...topics.map((topic) => [topic, topic])];
  return dialog("Reset offsets", resetForm(["Consumers of ", named(group), " will continue at the new offsets."], [
    field("Topic", el("select", { name: "topic" }, options(topicChoices))),
    field("Partition", el("input", { name: "partition", type: "number", min: "0", placeholder: "all" })),
    field("To", to),
    fieldFor(to, "time", "Local time", el("input", { name: "time", type: "datetime-local", step: "1" })),
    fieldFor(to, "offset", "Offset", el("input", { name: "offset", type: "number", min: "0" })),
  ], (values) => ({ ...values, group, time: values.time && new Date(values.time).getTime() })));
}

export function movePastDialog({ topic, partition, offset }) {
  const intro = [`The group will continue after offset ${offset} in `, named(`${topic}-${partition}`), ". Its other partitions do not change."];
  dialog("Move a group past this message",
    resetForm(intro, field("Group", nameInput("group")), ({ group }) => ({ group, topic, partition, to: "offset", offset: offset + 1 })));
}
