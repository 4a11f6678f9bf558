// The banner that warns when a page may be outdated. While it shows, nothing on the page is green.

const banner = document.getElementById("status");
const warnings = { broker: "", cluster: "", page: "" };

/** Sets or, with "", clears a warning. Of `broker`, `cluster` and `page`, the first one is shown. */
export function warn(about, text) {
  warnings[about] = text;
  const shown = Object.values(warnings).find(Boolean) ?? "";
  if (banner.textContent !== shown) banner.textContent = shown;
  document.body.classList.toggle("stale", shown !== "");
}

export const refreshFailed = (error) => warn("page", `This page is outdated, as it could not be refreshed: ${error.message}`);

/** Resolves after that time, or later when the tab is visible again. */
export async function pause(ms) {
  await new Promise((resolve) => setTimeout(resolve, ms));
  if (document.hidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
}

/** Calls `refresh` every `ms` milliseconds until the page is left. */
export async function keepFresh(refresh, ms, signal) {
  for (await pause(ms); !signal.aborted; await pause(ms)) {
    const error = await refresh().then(() => null, (failure) => failure);
    if (signal.aborted) return;
    if (error) refreshFailed(error);
    else warn("page", "");
  }
}
