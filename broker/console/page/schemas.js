// The subjects of the schema registry, and each subject's versions and their differences.
import { getJson } from "./api.js";
import { badge, check, el, field, link, named, options, panel, statCard, table } from "./dom.js";
import { pagination, search } from "./topics.js";

const maxDiffRows = 5000;
const typeNames = { AVRO: "Avro", PROTOBUF: "Protobuf", JSON: "JSON Schema" };
const unknown = () => el("span", { class: "none" }, "unknown");

function subjectRow({ subject: name, deleted, latest }) {
  const title = [el("a", { href: link(["subject", name]) }, named(name)), deleted && [" ", badge("plain", "deleted")]];
  if (!latest) return [title, deleted ? "–" : unknown(), "–", "–"];
  return [title, typeNames[latest.type], String(latest.version), String(latest.id)];
}

export async function schemas({ query, signal }) {
  const { find, after, deleted } = query;
  const { subjects, next } = await getJson("subjects", { find, after, deleted }, signal);
  const columns = [{ text: "Subject", name: true }, { text: "Format" }, { text: "Latest version", number: true }, { text: "Id", number: true, wide: true }];
  const none = find || after ? "No subject was found." : ["No subject was found. Serializers register schemas, and so does ", el("code", {}, "moldau schema register"), "."];
  return {
    title: "Schemas",
    content: [
      el("h1", { tabindex: "-1" }, "Schemas"),
      search("schemas", [field("Part of the name", el("input", { type: "search", name: "find", value: find ?? "" })),
        check("Deleted subjects", { name: "deleted", value: "show", checked: Boolean(deleted) })]),
      panel(null, subjects.length ? table("Subjects", columns, subjects.map(subjectRow)) : el("p", { class: "muted" }, none)),
      pagination(["schemas"], query, next),
    ],
  };
}

function versionForm(name, found, against) {
  const choices = found.versions.map(({ version, deleted }) => [version, deleted ? `${version} (deleted)` : String(version)]).reverse();
  const apply = (event) => {
    event.preventDefault();
    location.hash = link(["subject", name], Object.fromEntries(new FormData(event.currentTarget)));
  };
  return el("form", { class: "tools", onsubmit: apply },
    field("Version", el("select", { name: "version" }, options(choices, found.version))),
    field("Compared with", el("select", { name: "against" }, options([["", "the previous one"], ...choices], against))),
    el("button", {}, "Show"));
}

/** Each line starts with "+", "-" or a space. Unchanged lines far from a change are left out. */
function differences({ lines, against, version }) {
  const title = `Changes from version ${against} to ${version}`;
  const changed = (line) => line[0] !== " ";
  if (!lines.some(changed)) return panel(title, el("p", { class: "muted" }, "These versions are the same."));
  const near = lines.map((_, i) => lines.slice(Math.max(0, i - 3), i + 4).some(changed));
  const row = (line, i) => (near[i] ? el({ "+": "ins", "-": "del" }[line[0]] ?? "span", {}, line) : (i === 0 || near[i - 1]) && el("span", { class: "muted" }, " …"));
  const rows = lines.map(row).filter(Boolean);
  return panel(title, el("pre", { class: "schema diff", tabindex: "0" }, rows.slice(0, maxDiffRows)),
    rows.length > maxDiffRows && el("p", { class: "muted" }, "The rest is cut off. ", el("code", {}, "moldau schema diff"), " shows all."));
}

function references(all) {
  return panel("References", table("References", [{ text: "Name", name: true }, { text: "Subject", name: true }, { text: "Version", number: true }],
    all.map(({ name, subject: target, version }) => [named(name), el("a", { href: link(["subject", target], { version }) }, named(target)), String(version)])));
}

export async function subject({ parts: [name], query, signal }) {
  const found = await getJson("subject", { subject: name, version: query.version, against: query.against }, signal);
  const deleted = found.versions.some((one) => one.version === found.version && one.deleted);
  return {
    title: name,
    content: [
      el("h1", { tabindex: "-1" }, named(name)),
      el("dl", { class: "figures summary" },
        statCard("Version", [String(found.version), deleted && [" ", badge("plain", "deleted")]]), statCard("Id", String(found.id)),
        statCard("Format", typeNames[found.type]), statCard("Compatibility", found.compatibility ?? unknown()), statCard("Mode", found.mode ?? unknown())),
      found.versions.length > 1 && versionForm(name, found, query.against),
      found.against !== null && differences(found),
      panel(`Version ${found.version}`, el("pre", { class: "schema", tabindex: "0" }, found.text)),
      found.references.length > 0 && references(found.references),
    ],
  };
}
