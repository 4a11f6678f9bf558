// Cluster pages: problems, brokers, the last hour, controllers.
import { getJson } from "./api.js";
import { balancePanel, balanceProblems, getBalance } from "./balance.js";
import { brokerCharts } from "./charts.js";
import { configs } from "./configs.js";
import { badge, el, link, named, number, panel, statCard, svg, table, time } from "./dom.js";

const states = { serving: "good", degraded: "warn", drained: "warn", stopping: "warn", fenced: "bad" };
const state = (name) => badge(states[name] ?? "", name === "fenced" ? "out of service" : name);

/** Renders advice that may end in a command. */
function advice(text) {
  const [, before, command] = text.match(/^(.*: )(moldau [^.]*)$/) ?? [null, text, null];
  return el("p", { class: "muted" }, before, command && el("code", {}, command));
}

function problem({ level, what, to_do: todo, see }) {
  return el("li", { class: `panel ${level}` }, el("strong", {}, what), advice(todo), see && el("a", { href: `#/${see}` }, "Show them"));
}

export async function overview({ signal }) {
  const [now, past, charts, balance] = await Promise.all([...["overview", "timeline", "charts"].map((route) => getJson(route, {}, signal)), getBalance(signal)]);
  const serving = now.brokers.filter((b) => b.state !== "fenced").length;
  const found = [...now.problems, ...balanceProblems(balance)];
  const problems = found.length
    ? found.map(problem)
    : el("li", { class: "panel good" }, el("strong", {}, "All is well."), el("p", { class: "muted" }, "Every partition has a leader, and all replicas are in sync."));
  return {
    title: "Overview",
    refreshMs: 5000,
    content: [
      el("div", { class: "title" }, el("h1", { tabindex: "-1" }, "Overview"), el("span", { class: "muted" }, "cluster ", now.cluster)),
      el("ul", { class: "problems" }, problems),
      el("dl", { class: "figures" },
        statCard("Brokers in service", now.stale ? "unknown" : `${serving} of ${now.brokers.length}`),
        statCard("Active controller", now.controller === null ? "none" : `node ${now.controller}`),
        statCard("Topics", number(now.topics)),
        statCard("Partitions", number(now.partitions)),
        statCard("Last backup", now.backup_age === null ? "none" : `${now.backup_age} ago`)),
      brokerCharts(charts),
      panel(now.stale ? "Brokers, as last known" : "Brokers", table("Brokers",
        [{ text: "Broker" }, { text: "State" }, { text: "Leads", number: true }, { text: "Replicas", number: true, wide: true },
          { text: "Out of sync", number: true }, { text: "Rack", wide: true }, { text: "Listeners", wide: true }],
        now.brokers.map((b) => [el("a", { href: link(["broker", b.broker]) }, `Broker ${b.broker}`),
          state(b.degraded && b.state === "serving" ? "degraded" : b.state),
          number(b.leads), number(b.replicas), number(b.out_of_sync), b.rack ? named(b.rack) : "–", b.listeners.join(", ")]))),
      balancePanel(balance),
      panel("Last changes", past.entries.length ? events(past.entries.slice(0, 5)) : el("p", { class: "muted" }, "Nothing in the last hour."),
        past.entries.length > 5 && el("p", {}, el("a", { href: "#/timeline" }, "The whole hour"))),
    ],
  };
}

function examplesTitle({ examples, partitions, moves, changes }) {
  if (changes[0].kind.startsWith("topic_")) return examples.length < partitions ? `${examples.length} of ${number(partitions)} topics` : "Topics";
  if (examples.length < partitions) return `${examples.length} of ${number(partitions)} ${moves ? "events" : "partitions"}`;
  return moves ? "Moves" : "Partitions";
}

function events(entries) {
  return el("ol", { class: "events" }, entries.map((entry) => el("li", {},
    time(entry.at),
    el("div", {},
      el("ul", {}, entry.changes.map((change) => el("li", { class: change.level }, change.text))),
      entry.examples.length > 0 && el("details", { "data-key": entry.at },
        el("summary", {}, examplesTitle(entry)),
        el("ul", {}, entry.examples.map((text) => el("li", {}, text))))))));
}

const hour = 3600e3;

/** The periods in which a broker was out of service, as [from, to] in milliseconds before now. */
function outages(broker, { now, since, entries }, serving) {
  const out = [];
  let end = serving ? null : 0;
  for (const entry of entries) {
    for (const change of entry.changes) {
      if (change.broker !== broker) continue;
      if (change.kind === "serving") end = now - entry.at;
      if ((change.kind === "lost" || change.kind === "stopped") && end !== null) {
        out.push([now - entry.at, end]);
        end = null;
      }
    }
  }
  if (end !== null) out.push([now - since, end]);
  return out;
}

/** The periods in which this broker knew no active controller and so saw no changes, in the same form. */
function withoutController({ now, entries }) {
  const changes = entries.flatMap((entry) => entry.changes.filter(({ kind }) => kind === "controller").map(({ broker }) => [broker, now - entry.at]));
  return changes.flatMap(([id, ago], i) => (id < 0 ? [[ago, changes[i - 1]?.[1] ?? 0]] : []));
}

function lane(name, shapes, { now, since }, kind = null) {
  const x = (ago) => 1000 * (1 - Math.min(ago, hour) / hour);
  const known = x(now - since);
  return [el("span", {}, name),
    svg("svg", { viewBox: "0 0 1000 20", preserveAspectRatio: "none", class: kind, "aria-hidden": "true" },
      known > 0 && svg("rect", { class: "unknown", x: 0, y: 0, width: known, height: 20 }),
      shapes.map(([level, from, to]) => {
        const width = Math.max(6, x(to) - x(from));
        return svg("rect", { class: level, x: Math.min(x(from), 1000 - width), y: 0, width, height: 20 });
      }))];
}

function marks(past, kinds) {
  return past.entries.flatMap((entry) => entry.changes.filter((change) => kinds.includes(change.kind))
    .map((change) => [`mark ${change.level}`, past.now - entry.at, past.now - entry.until]));
}

export async function timeline({ signal }) {
  const [past, now] = await Promise.all([getJson("timeline", {}, signal), getJson("overview", {}, signal)]);
  const blind = withoutController(past).map((span) => ["unknown", ...span]);
  const brokers = now.brokers.slice(0, 50).map((b) =>
    lane(`Broker ${b.broker}`, [...blind, ...outages(b.broker, past, b.state !== "fenced").map((span) => ["down", ...span])], past));
  return {
    title: "Timeline",
    refreshMs: 10000,
    content: [
      el("h1", { tabindex: "-1" }, "The last hour"),
      panel(null, el("div", { class: "lanes" }, brokers,
        lane("New leaders", marks(past, ["led", "unclean", "offline"]), past, "marks"),
        lane("Replicas in sync", marks(past, ["left", "joined"]), past, "marks"),
        lane("Moves", marks(past, ["move_begun", "move_finished", "move_cancelled", "reordered"]), past, "marks"),
        el("span", {}), el("div", { class: "hours" }, el("span", {}, "60 minutes ago"), el("span", {}, "30"), el("span", {}, "now"))),
      el("p", { class: "muted" }, "Green: in service. Red: out of service. Grey: unknown.")),
      panel("What happened", past.entries.length ? events(past.entries) : el("p", { class: "muted" }, "No broker, leader or replica changed."),
        past.now - past.since < hour && el("p", { class: "muted" }, "This broker has watched since ", time(past.since), ". Others may know more.")),
    ],
  };
}

const roles = { active: "good", voter: "", observer: "" };

export async function controllers({ signal }) {
  const quorum = await getJson("controllers", {}, signal);
  return {
    title: "Controllers",
    refreshMs: 5000,
    content: [
      el("h1", { tabindex: "-1" }, "Controllers"),
      el("p", { class: "muted" }, "They decide on topics, leaders and settings. A majority of the voters has to run."),
      panel(null, table("Controllers",
        [{ text: "Node" }, { text: "Role" }, { text: "Entries behind", number: true }, { text: "Last heard", wide: true }, { text: "Address", wide: true }],
        quorum.members.map((m) => [`Node ${m.node}`, [badge(roles[m.role], m.role === "active" ? "active controller" : m.role), !m.responding && [" ", badge("bad", "not responding")]],
          number(m.responding ? m.behind : null), m.role === "active" ? "–" : time(m.heard), m.address || "–"]))),
      el("p", { class: "muted" }, `Epoch ${number(quorum.epoch)}, ${number(quorum.high_watermark)} entries committed.`),
    ],
  };
}

export async function broker({ parts: [id], signal }) {
  return { title: `Broker ${id}`, content: [el("h1", { tabindex: "-1" }, `Broker ${id}`), await configs({ broker: id }, signal)] };
}
