// Elements for the pages. What users have written becomes text nodes, whatever it holds.

/** el("a", {href, class, onclick}, "text", other, [more]): null and false are left out. */
export function el(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

/** The same for drawings. */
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

/** A name that users chose, which may be written from right to left. */
export const named = (text) => el("bdi", {}, text);

const digits = new Intl.NumberFormat();
export const number = (n) => (n === null || n === undefined ? "–" : digits.format(n));
export const badge = (level, text) => el("span", { class: `badge ${level}` }, text);

const clock = new Intl.DateTimeFormat(undefined, { hour: "2-digit", minute: "2-digit", second: "2-digit", hourCycle: "h23" });
const day = new Intl.DateTimeFormat(undefined, { year: "numeric", month: "short", day: "numeric" });

/** Milliseconds since 1970 as a time, with the day unless that is today. */
export function time(ms) {
  if (ms === null || ms === undefined || ms < 0) return "–";
  const date = new Date(ms);
  if (Number.isNaN(date.getTime())) return String(ms);
  const today = date.toDateString() === new Date().toDateString();
  return el("time", { datetime: date.toISOString() }, today ? clock.format(date) : `${day.format(date)}, ${clock.format(date)}`);
}

/**
 * A table in a part of the page that scrolls. Columns: {text, number, wide}; `wide` ones are left out on a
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

/** "path?a=1" of "path", {a: 1}; what is empty is left out. */
export function address(path, query) {
  const asked = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== "" && value !== null && value !== undefined)).toString();
  return asked ? `${path}?${asked}` : path;
}

/** "#/topic/a%2Fb?from=end" of ["topic", "a/b"], {from: "end"}. */
export const link = (parts, query = {}) => address(`#/${parts.map(encodeURIComponent).join("/")}`, query);
