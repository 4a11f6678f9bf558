"""Draws latency against offered load. The background is transparent."""

import pathlib
from typing import Any

import matplotlib
from matplotlib import figure, ticker

from bench.common.picture_style import COLORS, GRAY, STYLE
from bench.common.report import KAFKA, MOLDAU
from bench.suite import rules
from bench.suite.samples import CLIENTS, Result, curve

MIN_MS, MAX_MS, BEHIND_MS = 2, 3000, {MOLDAU: 2300, KAFKA: 1600}


def draw_system(axes: Any, result: Result, system: str, client: str) -> None:
    color = COLORS[system]
    for name, line in (("p99", "-"), ("p50", "--")):
        points, behind_at = curve(result, system, client, f"{name}_ms")
        low, median, high = ([point[index] for point in points.values()] for index in range(3))
        axes.plot(list(points), median, line, color=color, marker="o", markersize=3, label=f"{system}, {name}")
        axes.fill_between(list(points), low, high, color=color, alpha=0.15, linewidth=0)
    if behind_at:
        axes.plot([behind_at], [BEHIND_MS[system]], "X", color=color, markersize=9)


def draw_client(axes: Any, result: Result, client: str) -> None:
    for system in result["versions"]:
        draw_system(axes, result, system, client)
    axes.plot([], [], "X", color=GRAY, markersize=9, label="does not keep up")
    axes.axhline(rules.MAX_P99_MS, color=GRAY, linewidth=0.8, linestyle=":")
    rates = sorted({sample["rate"] for sample in result["samples"] if sample["load"] in CLIENTS}) or [1000]
    axes.set(title=CLIENTS[client], xscale="log", yscale="log", xlim=(rates[0] / 1.2, rates[-1] * 1.2),
             ylim=(MIN_MS, MAX_MS), xlabel="offered load, thousand records a second")
    axes.set_xticks(rates, [f"{rate / 1000:g}" for rate in rates], fontsize=8)
    axes.set_yticks([2, 5, 10, 20, 50, 100, 200, 500, 1000])
    axes.yaxis.set_major_formatter(ticker.ScalarFormatter())
    axes.minorticks_off()


def draw_latency(result: Result, path: pathlib.Path) -> None:
    with matplotlib.rc_context(STYLE):
        picture = figure.Figure(figsize=(10, 3.6))
        panels = picture.subplots(1, len(CLIENTS), sharey=True)
        for axes, client in zip(panels, CLIENTS, strict=True):
            draw_client(axes, result, client)
        panels[0].set_ylabel("latency, ms")
        picture.legend(*panels[0].get_legend_handles_labels(), loc="lower center", ncol=5, frameon=False)
        picture.tight_layout(rect=(0, 0.07, 1, 1))
        picture.savefig(path, transparent=True, metadata={"Date": None})
