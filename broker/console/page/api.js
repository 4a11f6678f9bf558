// Requests to the broker. Few at a time: where users log in, each takes a while to check.
import { address } from "./dom.js";
import { warn } from "./status.js";

const most = 3;
let asking = 0;
const waiting = [];

async function turn() {
  if (asking >= most) await new Promise((resolve) => waiting.push(resolve));
  else asking += 1;
}

function over() {
  const next = waiting.shift();
  if (next) next();
  else asking -= 1;
}

/** By the value of the header Moldau-Stale. */
const staleness = {
  "no-controller": "No controller is active, or this broker can't reach it.",
  "no-session": "This broker has lost its session with the controller.",
};

async function exchange(path, { signal, timeoutMs = 35000, ...how }) {
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    const response = await fetch(`api/${path}`, {
      ...how, signal: signal ? AbortSignal.any([signal, timeout]) : timeout, headers: { "X-Requested-With": "moldau-console" } });
    return [response, await response.text()];
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new Error(`The broker does not respond.${how.method === "POST" ? " The change may or may not have been applied." : ""}`);
  }
}

async function send(path, how) {
  const [response, text] = await exchange(path, how);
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

async function request(path, how) {
  await turn();
  try {
    return await send(path, how);
  } finally {
    over();
  }
}

/** The JSON at a path below api/; throws an Error with a sentence for people. */
export const ask = (path, query = {}, signal = undefined) => request(address(path, query), { signal });

export const post = (path, body) => request(path, { method: "POST", body: JSON.stringify(body) });

let me;
/** Who looks, at which broker, and whether changes can be made here. */
export function visitor() {
  me ??= ask("visitor").catch((error) => {
    me = undefined;
    throw error;
  });
  return me;
}

/** The same, fresh. It does not wait behind other requests, which may hang. */
export const ping = () => send("visitor", { timeoutMs: 5000 });
