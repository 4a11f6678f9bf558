// DOM helpers for the pages. User data always becomes text nodes, never markup.

/** el("a", {href, class, onclick}, "text", other, [more]): null and false are left out. */
export function el(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

/** Like el(), for SVG elements. */
export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), value);
    else if (value !== false && value !== null && value !== undefined) element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...children.flat(Infinity).filter((child) => child !== null && child !== undefined && child !== false));
  return element;
}

/** Replaces the content of `parent`. Unchanged children stay, and open and focused elements are restored. */
export function update(parent, content) {
  const fresh = el("div", {}, content);
  const open = [...parent.querySelectorAll("details[open][data-key]")].map((one) => one.dataset.key);
  for (const one of fresh.querySelectorAll("details[data-key]")) one.open = open.includes(one.dataset.key);
  const identity = (one) => one.getAttribute("href") ?? one.getAttribute("aria-label");
  const focused = parent.contains(document.activeElement) && identity(document.activeElement);
  const scrolled = [...parent.querySelectorAll(".scroll")].map((one) => one.scrollLeft);
  const nodes = [...fresh.childNodes];
  while (parent.childNodes.length > nodes.length) parent.lastChild.remove();
  nodes.forEach((node, i) => {
    const old = parent.childNodes[i];
    if (!old) parent.append(node);
    else if (!old.isEqualNode(node)) old.replaceWith(node);
  });
  parent.querySelectorAll(".scroll").forEach((one, i) => scrolled[i] && one.scrollTo(scrolled[i], 0));
  if (focused && !parent.contains(document.activeElement))
    [...parent.querySelectorAll("a, [aria-label]")].find((one) => identity(one) === focused)?.focus({ preventScroll: true });
}

/** Isolates a user-chosen name, which may be written from right to left. */
export const named = (text) => el("bdi", {}, text);

const digits = new Intl.NumberFormat();
export const number = (n) => (n === null || n === undefined ? "–" : digits.format(n));

const rounded = new Intl.NumberFormat(undefined, { maximumSignificantDigits: 3 });
/** "1.23 MB" */
export function bytes(n) {
  const units = ["B", "kB", "MB", "GB", "TB", "PB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log10(Math.max(1, n)) / 3));
  return `${rounded.format(n / 1000 ** power)}\u00a0${units[power]}`;
}

export const badge = (level, text) => el("span", { class: `badge ${level}` }, text);

const clock = new Intl.DateTimeFormat(undefined, { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const day = new Intl.DateTimeFormat(undefined, { year: "numeric", month: "short", day: "numeric" });

/** Formats milliseconds since 1970 as a time, with the date unless it is today. */
export function time(ms) {
  if (ms === null || ms === undefined || ms < 0) return "–";
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return String(ms);
  const today = date.toDateString() === new Date().toDateString();
  return el("time", { datetime: date.toISOString() }, today ? clock.format(date) : `${day.format(date)}, ${clock.format(date)}`);
}

/**
 * A table in a scrolling region. Columns: {text, number, wide}; `wide` ones are left out on a
 * phone. Rows: lists of cells.
 */
export function table(caption, columns, rows) {
  const kind = (column) => [column.number && "number", column.wide && "wide", column.name && "name"].filter(Boolean).join(" ") || null;
  return el("div", { class: "scroll", role: "region", "aria-label": caption, tabindex: "0" },
    el("table", {},
      el("caption", {}, caption),
      el("thead", {}, el("tr", {}, columns.map((c) => el("th", { scope: "col", class: kind(c) }, c.text)))),
      el("tbody", {}, rows.map((row) => el("tr", {}, row.map((cell, i) => el("td", { class: kind(columns[i]) }, cell)))))));
}

/** One entry of a <dl class="figures">. */
export const statCard = (name, value) => el("div", { class: "panel" }, el("dt", {}, name), el("dd", {}, value));

export const panel = (title, ...content) => el("section", { class: "panel" }, title && el("h2", {}, title), content);

/** Opens a modal dialog, which is removed when it is closed or the page is left. */
export function dialog(title, ...content) {
  const leave = () => box.remove();
  const close = () => {
    removeEventListener("hashchange", leave);
    leave();
  };
  const box = el("dialog", { class: "panel", "aria-label": title, onclose: close },
    el("h2", {}, title), content, el("button", { type: "button", class: "close", onclick: () => box.close() }, "Close"));
  addEventListener("hashchange", leave, { once: true });
  document.body.append(box);
  box.showModal();
  return box;
}

/** A field with its label. */
export const field = (label, input) => el("label", {}, label, input);
export const check = (label, attributes) => el("label", { class: "check" }, el("input", { type: "checkbox", ...attributes }), label);
export const options = (choices, chosen) =>
  choices.map(([value, text]) => el("option", { value, selected: String(value) === String(chosen) }, text));

/** address("path", {a: 1}) is "path?a=1". Empty values are left out. */
export function address(path, query) {
  const search = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== "" && value !== null && value !== undefined)).toString();
  return search ? `${path}?${search}` : path;
}

/** link(["topic", "a/b"], {from: "end"}) is "#/topic/a%2Fb?from=end". */
export const link = (parts, query = {}) => address(`#/${parts.map(encodeURIComponent).join("/")}`, query);
