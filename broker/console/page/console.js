// Shows the page that the address names: "#/topic/orders/messages?from=end".
import { ping } from "./api.js";
import { broker, controllers, overview, timeline } from "./cluster.js";
import { el, named, time, update } from "./dom.js";
import { group, groups } from "./groups.js";
import { security } from "./security.js";
import { pause, refreshFailed, warn } from "./status.js";
import { partitions, topic, topics } from "./topics.js";

const pages = { "": overview, topics, topic, partitions, groups, group, timeline, controllers, broker, security };
const main = document.getElementById("main");

let leaving = new AbortController();
let failed = false; // the page shows an error in place of its content

function place() {
  const [path, query = ""] = location.hash.replace(/^#\/?/, "").split("?");
  const [name, ...parts] = path.split("/").map((part) => {
    try {
      return decodeURIComponent(part);
    } catch {
      return part;
    }
  });
  return { name: Object.hasOwn(pages, name) ? name : "", parts, query: Object.fromEntries(new URLSearchParams(query)) };
}

/** A new page gets new elements: equal ones of the last page have its listeners. */
function show(content, arrived) {
  if (arrived) main.replaceChildren();
  update(main, content);
}

/** A page is a function that gives {title, content, every}: it is called again every `every` milliseconds. */
async function visit(arrived) {
  leaving.abort();
  leaving = new AbortController();
  const { signal } = leaving;
  const { name, parts, query } = place();
  let every = 5000;
  if (arrived) main.setAttribute("aria-busy", "true");
  try {
    const page = await pages[name]({ parts, query, signal });
    if (signal.aborted) return;
    every = page.every;
    document.title = `${page.title} – Moldau`;
    show(page.content, arrived);
    failed = false;
    warn("page", "");
  } catch (error) {
    if (signal.aborted) return;
    failed ||= arrived;
    if (failed) {
      document.title = "Not shown – Moldau";
      show([el("h1", { tabindex: "-1" }, "Not shown"), el("p", { class: "sentence" }, error.message)], arrived);
      warn("page", "");
    } else refreshFailed(error);
  }
  main.removeAttribute("aria-busy");
  if (arrived) arrive(name);
  if (every) pause(every).then(() => signal.aborted || visit(false));
}

/** For all pages, also those that never refresh: shows who is logged in, and warns when the broker is lost. */
async function watchBroker() {
  let heard = Date.now();
  for (;; await pause(3000)) {
    try {
      const me = await ping();
      heard = Date.now();
      warn("broker", "");
      update(document.getElementById("visitor"), me.user ? [named(me.user.replace(/^User:/, "")), ` at broker ${me.broker}`] : `broker ${me.broker}`);
    } catch (error) {
      warn("broker", `No contact with the broker since ${time(heard).textContent}, so this page is outdated. ${error.message}`);
    }
  }
}

/** Readers of the screen hear where they are. */
function arrive(name) {
  const of = { topic: "topics", partitions: "topics", group: "groups", broker: "" }[name] ?? name;
  for (const a of document.querySelectorAll("#pages a")) {
    if (a.getAttribute("href") === `#/${of}`) a.setAttribute("aria-current", "page");
    else a.removeAttribute("aria-current");
  }
  main.querySelector("h1")?.focus({ preventScroll: true });
  scrollTo(0, 0);
}

document.getElementById("skip").addEventListener("click", (event) => {
  event.preventDefault();
  main.focus();
});
addEventListener("hashchange", () => visit(true));
watchBroker();
visit(true);
