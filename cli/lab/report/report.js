"use strict";
// Adds zooming and tooltips to a report's timelines. Without this script they are static, and show the whole run.

const tip = document.body.appendChild(document.createElement("div"));
tip.className = "tip";
tip.hidden = true;

function timeText(seconds) {
  return seconds < 120 ? `${seconds.toFixed(2)} s` : `${Math.floor(seconds / 60)} min ${(seconds % 60).toFixed(1)} s`;
}

function addTo(timeline) {
  const view = timeline.querySelector(".view");
  const track = timeline.querySelector(".track");
  const backdrop = timeline.querySelector(".backdrop");
  const range = timeline.querySelector("output");
  const whole = Number(timeline.dataset.seconds);
  const maxZoom = Math.max(1, whole / 0.05);
  const cursor = track.appendChild(document.createElement("div"));
  const chosen = track.appendChild(document.createElement("div"));
  let zoom = 1;
  let dragFrom = null;
  cursor.className = "cursor";
  chosen.className = "chosen";
  cursor.hidden = chosen.hidden = true;

  // The browser's native tooltips would appear late, and in addition to ours.
  for (const title of timeline.querySelectorAll("svg title")) {
    title.parentNode.dataset.tip = title.textContent;
    title.remove();
  }

  const clamp = (value, min, max) => Math.min(Math.max(value, min), max);
  const secondsAt = (clientX) => {
    const box = backdrop.getBoundingClientRect();
    return clamp((clientX - box.left) / box.width, 0, 1) * whole;
  };
  const updateRange = () => {
    const box = view.getBoundingClientRect();
    range.textContent = `${timeText(secondsAt(box.left))} to ${timeText(secondsAt(box.right))}`;
  };

  /** Stretches the track; the moment at `clientX` stays where it is. */
  function zoomTo(next, clientX) {
    const box = view.getBoundingClientRect();
    const x = clientX ?? box.left + box.width / 2;
    const at = secondsAt(x);
    zoom = clamp(next, 1, maxZoom);
    track.style.width = `${zoom * 100}%`;
    // There are about 6, 30 and 150 ticks in the whole run.
    track.dataset.detail = track.offsetWidth > 7500 ? 2 : track.offsetWidth > 1500 ? 1 : 0;
    const now = backdrop.getBoundingClientRect();
    view.scrollLeft += now.left + (at / whole) * now.width - x;
    updateRange();
  }
  function show(from, until) {
    zoomTo(whole / (until - from));
    const box = backdrop.getBoundingClientRect();
    const middle = box.left + ((from + until) / 2 / whole) * box.width;
    const seen = view.getBoundingClientRect();
    view.scrollLeft += middle - seen.left - seen.width / 2;
    updateRange();
  }

  for (const button of timeline.querySelectorAll("[data-zoom]"))
    button.addEventListener("click", () => zoomTo(zoom * Number(button.dataset.zoom)));
  for (const button of timeline.querySelectorAll("[data-from]")) {
    button.disabled = false;
    button.addEventListener("click", () => {
      const from = Number(button.dataset.from);
      const until = Number(button.dataset.until);
      const around = Math.max(until - from, 0.05) * 2;
      show(from - around, until + around);
    });
  }
  view.addEventListener("scroll", updateRange);
  view.addEventListener("keydown", (event) => {
    const by = { "+": 2, "=": 2, "-": 0.5, 0: 0 }[event.key];
    if (by === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    zoomTo(zoom * by);
  });
  view.addEventListener("wheel", (event) => {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    zoomTo(zoom * Math.exp(-event.deltaY / 200), event.clientX);
  }, { passive: false });

  // Dragging with a mouse selects the range to show; dragging with a finger scrolls.
  const offset = (clientX) => clientX - track.getBoundingClientRect().left;
  view.addEventListener("pointerdown", (event) => {
    if (event.pointerType !== "mouse" || event.button !== 0 || event.offsetY > view.clientHeight) return;
    dragFrom = event.clientX;
    view.setPointerCapture(event.pointerId);
  });
  view.addEventListener("pointerup", (event) => {
    const from = dragFrom;
    dragFrom = null;
    chosen.hidden = true;
    if (from !== null && Math.abs(event.clientX - from) > 8)
      show(...[secondsAt(from), secondsAt(event.clientX)].sort((a, b) => a - b));
  });
  view.addEventListener("pointermove", (event) => {
    cursor.hidden = false;
    cursor.style.left = `${offset(event.clientX)}px`;
    if (dragFrom !== null) {
      chosen.hidden = false;
      chosen.style.left = `${offset(Math.min(dragFrom, event.clientX))}px`;
      chosen.style.width = `${Math.abs(event.clientX - dragFrom)}px`;
    }
    const under = event.target.closest("[data-tip]");
    tip.textContent = under ? under.dataset.tip : timeText(secondsAt(event.clientX));
    tip.hidden = false;
    tip.style.left = `${clamp(event.clientX + 14, 8, innerWidth - tip.offsetWidth - 8)}px`;
    tip.style.top = `${clamp(event.clientY + 18, 8, innerHeight - tip.offsetHeight - 8)}px`;
  });
  view.addEventListener("pointerleave", () => {
    tip.hidden = cursor.hidden = true;
  });

  timeline.querySelector(".zoom").hidden = false;
  updateRange();
}

document.querySelectorAll(".timeline").forEach(addTo);
