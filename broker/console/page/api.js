// Requests to the broker. Concurrency is limited, because checking a log-in takes time for each request.
import { address } from "./dom.js";
import { warn } from "./status.js";

const maxConcurrent = 3;
let inFlight = 0;
const waiting = [];

async function acquireSlot() {
  if (inFlight >= maxConcurrent) await new Promise((resolve) => waiting.push(resolve));
  else inFlight += 1;
}

function releaseSlot() {
  const next = waiting.shift();
  if (next) next();
  else inFlight -= 1;
}

/** Warnings, keyed by the value of the Moldau-Stale header. */
const staleness = {
  "no-controller": "No controller is active, or this broker can't reach it.",
  "no-session": "This broker has lost its session with the controller.",
};

async function exchange(path, { signal, timeoutMs = 35000, ...init }) {
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    const response = await fetch(`api/${path}`, {
      ...init, signal: signal ? AbortSignal.any([signal, timeout]) : timeout, headers: { "X-Requested-With": "moldau-console" } });
    return [response, await response.text()];
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new Error(`The broker does not respond.${init.method === "POST" ? " The change may or may not have been applied." : ""}`);
  }
}

async function send(path, init) {
  const [response, text] = await exchange(path, init);
  const stale = staleness[response.headers.get("Moldau-Stale")];
  if (stale || response.ok) warn("cluster", stale ? `${stale} Pages show the last known state.` : "");
  let json;
  try {
    json = JSON.parse(text);
  } catch {
    throw new Error(text.trim() || response.statusText);
  }
  if (!response.ok) throw new Error(json.error);
  return json;
}

async function request(path, init) {
  await acquireSlot();
  try {
    return await send(path, init);
  } finally {
    releaseSlot();
  }
}

/** Fetches the JSON at a path below api/. Throws an Error whose message can be shown to the user. */
export const getJson = (path, query = {}, signal = undefined) => request(address(path, query), { signal });

export const post = (path, body) => request(path, { method: "POST", body: JSON.stringify(body) });

let cachedSession;
/** The user, the broker, and whether changes can be made through it. Cached. */
export function sessionInfo() {
  cachedSession ??= getJson("visitor").catch((error) => {
    cachedSession = undefined;
    throw error;
  });
  return cachedSession;
}

/** Like sessionInfo(), but uncached. It bypasses the queue, where other requests may hang. */
export const ping = () => send("visitor", { timeoutMs: 5000 });
