// One message as an expandable row, with its actions.
import { bytesOf, jsonOf, readable, recordLine, textOf } from "./decode.js";
import { badge, el, field, named, number, options, time } from "./dom.js";
import { copyDialog } from "./produce.js";
import { isPartial, loadWhole } from "./reader.js";
import { movePastDialog } from "./reset.js";

const maxShownBytes = 1 << 20;
const formats = [["", "what fits"], ["text", "text"], ["json", "JSON"], ["hex", "hex"]];

export const messageHeads = () => el("div", { class: "heads" },
  ["Partition", "Offset", "Time", "Key", "Value"].map((text) => el("span", {}, text)));

/** The start of the text, or the part around the first match of `search`. */
function excerpt(text, search) {
  const match = search && new RegExp(search.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&"), "iu").exec(text);
  if (!match) return text.slice(0, 300);
  const start = match.index > 40 ? match.index - 20 : 0;
  const end = match.index + match[0].length;
  return [start > 0 && "…", text.slice(start, match.index), el("mark", {}, match[0]), text.slice(end, end + 300)];
}

function preview(base64, schema, name, search) {
  if (schema?.json !== undefined) return named(excerpt(schema.json, search));
  if (schema && !schema.error) return el("span", { class: "none" }, `schema ${schema.id}; open to decode`);
  if (!base64) return el("span", { class: "none" }, base64 === null ? `no ${name}` : `empty ${name}`);
  const bytes = bytesOf(base64);
  const text = textOf(bytes, true);
  return named(text === null ? [...bytes.subarray(0, 40)].map((b) => b.toString(16).padStart(2, "0")).join(" ") : excerpt(text, search));
}

/** `size`: the full size in the log, or null if only `base64` is known. */
function content(base64, size, format) {
  if (!base64) return el("span", { class: "none" }, base64 === null ? "null" : "empty");
  const bytes = bytesOf(base64);
  const shown = bytes.subarray(0, maxShownBytes);
  size ??= bytes.length;
  const truncated = shown.length < size;
  return [el("pre", { dir: "auto", tabindex: "0" }, readable(shown, format, truncated)),
    truncated && el("p", { class: "muted" }, `The first ${number(shown.length)} of ${number(size)} bytes.`)];
}

/** A key or value: as JSON if it starts with the id of a schema, unless its bytes were chosen. */
function part(message, name, format) {
  const schema = message[`${name}_schema`];
  const bytes = () => content(message[name], message[`${name}_bytes`], format);
  const note = (text) => el("p", { class: "muted" }, text);
  if (schema?.error) return [bytes(), note(`Not decoded with schema ${schema.id}: ${schema.error}`)];
  if (schema?.json === undefined || format === "text" || format === "hex") return bytes();
  const shown = schema.json.slice(0, maxShownBytes);
  return [el("pre", { dir: "auto", tabindex: "0" }, jsonOf(shown) ?? shown),
    note(`Decoded with schema ${schema.id}.${shown.length < schema.json.length ? " Only the start is shown." : ""}`)];
}

function fields(message, format) {
  const entry = (term, value) => [el("dt", {}, term), el("dd", {}, value)];
  const date = new Date(message.time);
  return el("dl", {},
    entry("Key", part(message, "key", format)),
    entry("Value", part(message, "value", format)),
    message.headers.map((header) => entry(["Header ", named(header.key)], content(header.value, null, format))),
    entry("Timestamp", message.time < 0 || Number.isNaN(date.getTime()) ? String(message.time) : `${date.toISOString()} (${message.time})`),
    message.transaction && entry("Transaction", "Written in a transaction."),
    message.truncated && entry("Truncated", "Not all of this message is shown."));
}

async function loadComplete(message) {
  const whole = await loadWhole(message);
  if (whole.truncated) throw new Error(`Offset ${whole.offset} of partition ${whole.partition} is too large for the console. Use moldau consume -o json.`);
  return whole;
}

async function writeClipboard(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);
  // Browsers have navigator.clipboard only over HTTPS and on localhost.
  const fill = (event) => {
    event.clipboardData.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const copied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  if (!copied) throw new Error("The browser does not allow access to the clipboard.");
}

async function copyValue(message) {
  const { value, value_schema: schema } = await loadComplete(message);
  const text = schema?.json ?? textOf(bytesOf(value));
  await writeClipboard(text ?? value);
  return text === null ? "Copied as base64" : "Copied";
}

async function copyJson(message) {
  await writeClipboard(recordLine(await loadComplete(message)));
  return "Copied";
}

/** Saves the messages as JSON lines, in the order given. */
export async function download(messages, name) {
  if (messages.length === 0) throw new Error("There are no messages to download.");
  const lines = [];
  for (const message of messages) lines.push(recordLine(await loadComplete(message)));
  const href = URL.createObjectURL(new Blob(lines, { type: "application/x-ndjson" }));
  el("a", { href, download: `${name}.jsonl` }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60000);
  return "Downloaded";
}

/** A button that shows in `status` the word that `action` returns, or its error. */
export function actionButton(text, status, action) {
  const run = async () => {
    status.replaceChildren("…");
    try {
      status.replaceChildren(badge("good", await action()));
    } catch (error) {
      status.replaceChildren(badge("bad", "Failed"), ` ${error.message}`);
    }
  };
  return el("button", { type: "button", onclick: run }, text);
}

function actions(message, write, formatChoice) {
  const status = el("span", { role: "status" });
  return el("div", { class: "message-actions" }, formatChoice,
    message.value !== null && actionButton("Copy value", status, () => copyValue(message)),
    actionButton("Copy as JSON", status, () => copyJson(message)),
    actionButton("Download", status, () => download([message], `${message.topic}-${message.partition}-${message.offset}`)),
    write && el("button", { type: "button", onclick: () => copyDialog(message) }, "Copy to a topic…"),
    write && el("button", { type: "button", onclick: () => movePastDialog(message) }, "Move a group past it…"),
    status);
}

function openedMessage(message, view) {
  const shown = el("div", {});
  const render = () => shown.replaceChildren(fields(message, view.format));
  const choose = (event) => {
    view.format = event.currentTarget.value;
    render();
  };
  render();
  if (isPartial(message)) {
    loadWhole(message).then((whole) => {
      message = whole;
      render();
    }, (error) => shown.after(el("p", { role: "alert" }, error.message)));
  }
  return [shown, actions(message, view.write, field("Show as ", el("select", { onchange: choose }, options(formats, view.format))))];
}

/** `view`: {search, write, format}. The format that was chosen last is used for the next row that opens. */
export function messageRow(message, view) {
  const body = el("div", {});
  const render = (event) => body.replaceChildren(...(event.currentTarget.open ? openedMessage(message, view) : []));
  return el("li", {}, el("details", { ontoggle: render },
    el("summary", {},
      el("span", {}, String(message.partition)), el("span", {}, String(message.offset)), el("span", {}, time(message.time)),
      el("code", {}, preview(message.key, message.key_schema, "key", view.search)),
      el("code", {}, preview(message.value, message.value_schema, "value", view.search))),
    body));
}
