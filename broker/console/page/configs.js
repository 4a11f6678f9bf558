// Configs with their values, documentation and sources.
import { getJson, post, sessionInfo } from "./api.js";
import { badge, check, el, field, named, panel, table, update } from "./dom.js";
import { changeButton, input } from "./forms.js";
import { refreshFailed } from "./status.js";

const value = (config) => {
  if (config.hidden) return el("span", { class: "none" }, "hidden");
  if (config.value === null) return el("span", { class: "none" }, "none");
  return config.value === "" ? el("span", { class: "none" }, "empty") : el("code", {}, named(config.value));
};

function row(config) {
  const otherwise = config.otherwise.map((one) => el("li", {}, el("code", {}, one.name), " ", value(one), ` (${one.source})`));
  return [
    el("div", {}, el("strong", {}, config.name), config.means && el("div", { class: "muted" }, config.means)),
    value(config),
    el("div", {}, badge(config.set ? "" : "plain", config.source),
      otherwise.length > 0 && el("details", {}, el("summary", { class: "muted" }, "otherwise"), el("ul", {}, otherwise))),
  ];
}

const REMOVES_MESSAGES = ["cleanup.policy", "retention.bytes", "retention.ms", "min.compaction.lag.ms", "remote.storage.enable"];

const removalWarning = (topic, name) => el("p", {},
  el("strong", {}, "A change that keeps less removes messages for good."), " To see first how many: ",
  el("code", {}, `moldau topic alter ${topic} --set ${name}=VALUE --dry-run`));

function editButton(topic, { name, value: current, means, source }, changed) {
  const restore = "Use the default";
  const danger = REMOVES_MESSAGES.includes(name);
  return el("div", { class: "actions" }, changeButton("Edit…", {
    title: `Change ${name}`,
    action: "Save",
    other: source === "this topic" && restore,
    danger,
    fields: () => [means && el("p", { class: "muted" }, means), danger && removalWarning(topic, name),
      field(`Value for ${topic}`, input("value", { value: current }))],
    send: async (values, pressed) => {
      await post("configure-topic", { topic, configs: { [name]: pressed === restore ? null : values.get("value").trim() } });
      await changed();
    },
  }));
}

/** `resource`: {topic}, {group} or {broker}. */
export async function configs(resource, signal) {
  const load = async () => (await getJson("configs", resource, signal)).configs.sort((a, b) => b.set - a.set);
  let all = await load();
  const editable = Boolean(resource.topic) && (await sessionInfo()).write;
  const changed = () => load().then((fresh) => {
    all = fresh;
    show();
  }, refreshFailed);
  const columns = [{ text: "Option", name: true }, { text: "Value", name: true }, { text: "Comes from" }];
  if (editable) columns.push({ text: "Actions", number: true });
  const cells = (config) => (editable ? [...row(config), !config.read_only && editButton(resource.topic, config, changed)] : row(config));
  const onlySet = !editable && all.some((config) => config.set);
  const find = el("input", { type: "search", oninput: () => show() });
  const set = check("Only what is set", { checked: onlySet, onchange: () => show() });
  const results = el("div", { class: "options" });
  const show = () => {
    const part = find.value.toLowerCase();
    const found = all.filter((config) => (!set.firstChild.checked || config.set) &&
      `${config.name} ${config.means ?? ""}`.toLowerCase().includes(part));
    update(results, found.length
      ? table("Configuration", columns, found.map(cells))
      : el("p", { class: "muted" }, "No option was found."));
  };
  show();
  return el("div", { class: "stack" }, el("div", { class: "tools" }, field("Find an option", find), set), panel(null, results));
}
