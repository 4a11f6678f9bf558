// The backups in the bucket, and the deleted topics that can be brought back.
import { getJson } from "./api.js";
import { badge, bytes, el, named, number, panel, table, time } from "./dom.js";

function state(backup) {
  if (backup.error) return [badge("bad", "unreadable"), " ", backup.error];
  if (backup.incomplete_partitions === 0) return badge("good", "complete");
  return [badge("warn", `${number(backup.incomplete_partitions)} incomplete`), " ", named(backup.first_gap)];
}

const listedPart = (rows, count) => rows.length < count && el("p", {}, `The newest ${rows.length} of ${number(count)} are listed.`);

function backupCells(backup) {
  if (backup.error) return ["–", "–", "–", "–"];
  const excluded = backup.excluded_topics > 0 && ` (${number(backup.excluded_topics)} excluded)`;
  return [time(backup.time_ms), [number(backup.topics), excluded], bytes(backup.bytes), bytes(backup.uploaded_bytes)];
}

function backupList({ backups: rows, count, list_error: error, problem }) {
  const columns = [{ text: "Backup" }, { text: "State" }, { text: "As of" }, { text: "Topics", number: true, wide: true },
    { text: "Size", number: true }, { text: "Uploaded", number: true, wide: true }];
  return panel(null,
    (problem || error) && el("p", { class: "sentence" }, problem || `The backups can't be listed: ${error}`),
    listedPart(rows, count),
    rows.length > 0 && table("Backups", columns, rows.map((backup) => [String(backup.id), state(backup), ...backupCells(backup)])),
    rows.length === 0 && !error && el("p", { class: "muted" }, "There is none. To take one: ", el("code", {}, "moldau backup create")));
}

function deletedList({ topics: rows, count, error }) {
  if (error) return panel("Deleted topics", el("p", { class: "sentence" }, error));
  if (rows.length === 0) return panel("Deleted topics", el("p", { class: "muted" }, "No topic can be undeleted."));
  return panel("Deleted topics",
    listedPart(rows, count),
    table("Deleted topics", [{ text: "Topic", name: true }, { text: "Partitions", number: true, wide: true }, { text: "Deleted" }, { text: "Kept until" }],
      rows.map((row) => [named(row.topic), number(row.partitions), time(row.deleted_ms), time(row.expires_ms)])),
    el("p", { class: "muted" }, "To bring one back: ", el("code", {}, "moldau topic undelete TOPIC")));
}

export async function backups({ signal }) {
  const [listed, deleted] = await Promise.all([getJson("backups", {}, signal),
    getJson("deleted-topics", {}, signal).catch((error) => ({ error: error.message }))]);
  return {
    title: "Backups",
    refreshMs: 5000,
    content: [el("h1", { tabindex: "-1" }, "Backups"), backupList(listed), deletedList(deleted)],
  };
}
