// The router: shows the page that the URL names, such as "#/topic/orders/messages?from=end".
import { ping } from "./api.js";
import { backups } from "./backups.js";
import { broker, controllers, overview, timeline } from "./cluster.js";
import { el, named, time, update } from "./dom.js";
import { group, groups } from "./groups.js";
import { links, oneLink } from "./links.js";
import { schemas, subject } from "./schemas.js";
import { security } from "./security.js";
import { pause, refreshFailed, warn } from "./status.js";
import { partitions, topic, topics } from "./topics.js";

const pages = { "": overview, topics, topic, partitions, groups, group, schemas, subject, links, link: oneLink, backups, timeline, controllers, broker, security };
const main = document.getElementById("main");

let navigation = new AbortController();
let failed = false; // the page shows an error in place of its content

function currentRoute() {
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

/** A new page gets new elements, because equal ones from the previous page would keep that page's listeners. */
function show(content, navigated) {
  if (navigated) main.replaceChildren();
  update(main, content);
}

/** A page is a function that returns {title, content, refreshMs}. It is called again every `refreshMs`. */
async function render(navigated) {
  navigation.abort();
  navigation = new AbortController();
  const { signal } = navigation;
  const { name, parts, query } = currentRoute();
  let refreshMs = 5000;
  if (navigated) main.setAttribute("aria-busy", "true");
  try {
    const page = await pages[name]({ parts, query, signal });
    if (signal.aborted) return;
    refreshMs = page.refreshMs;
    document.title = `${page.title} – Moldau`;
    show(page.content, navigated);
    failed = false;
    warn("page", "");
  } catch (error) {
    if (signal.aborted) return;
    failed ||= navigated;
    if (failed) {
      document.title = "Not shown – Moldau";
      show([el("h1", { tabindex: "-1" }, "Not shown"), el("p", { class: "sentence" }, error.message)], navigated);
      warn("page", "");
    } else refreshFailed(error);
  }
  main.removeAttribute("aria-busy");
  if (navigated) announcePage(name);
  if (refreshMs) pause(refreshMs).then(() => signal.aborted || render(false));
}

/** Shows the current user and warns when the broker is unreachable, even on pages that never refresh. */
async function watchBroker() {
  let lastContact = Date.now();
  for (;; await pause(3000)) {
    try {
      const me = await ping();
      lastContact = Date.now();
      warn("broker", "");
      update(document.getElementById("visitor"), me.user ? [named(me.user.replace(/^User:/, "")), ` at broker ${me.broker}`] : `broker ${me.broker}`);
    } catch (error) {
      warn("broker", `No contact with the broker since ${time(lastContact).textContent}, so this page is outdated. ${error.message}`);
    }
  }
}

/** Marks the current page in the navigation and focuses its heading, for screen readers. */
function announcePage(name) {
  const section = { topic: "topics", partitions: "topics", group: "groups", subject: "schemas", link: "links", broker: "" }[name] ?? name;
  for (const a of document.querySelectorAll("#pages a")) {
    if (a.getAttribute("href") === `#/${section}`) a.setAttribute("aria-current", "page");
    else a.removeAttribute("aria-current");
  }
  main.querySelector("h1")?.focus({ preventScroll: true });
  scrollTo(0, 0);
}

document.getElementById("skip").addEventListener("click", (event) => {
  event.preventDefault();
  main.focus();
});
addEventListener("hashchange", () => render(true));
watchBroker();
render(true);
