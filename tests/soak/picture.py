"""Draws each gauge over time, with the two medians that the verdict compares."""

import itertools
import pathlib
import statistics
from typing import Any

import matplotlib
from matplotlib import figure

from bench.common.picture_style import COLORS, GRAY, STYLE
from bench.common.report import KAFKA, MOLDAU
from tests.soak import verdict

LINE, MEDIAN = COLORS[MOLDAU], COLORS[KAFKA]
MAX_POINTS = 150


def thinned(series: verdict.Series, seconds: float) -> dict[float, float]:
    """Medians, by minutes since the start."""
    width = seconds / MAX_POINTS
    return {index * width / 60: statistics.median(value for _, value in points)
            for index, points in itertools.groupby(series, lambda point: point[0] // width) if index < MAX_POINTS}


def draw_gauge(axes: Any, gauge: verdict.Gauge, run: verdict.Measurements) -> None:
    points = thinned(run.gauges.get(gauge.name, ()), run.seconds)
    axes.plot(list(points), list(points.values()), color=LINE, linewidth=1, label="measured")
    top = max(points.values(), default=1)
    if trend := verdict.trend(gauge, run):
        begins, ends = zip(*((begin / 60, end / 60) for begin, end in verdict.windows(run.seconds)), strict=True)
        axes.hlines([trend.early, trend.late], begins, ends, MEDIAN, linewidth=2, zorder=3, label="median of a quarter")
        axes.hlines(trend.limit, begins[1], ends[1], GRAY, ":", label="limit")
        top = max(top, trend.limit)
    axes.set_title(f"{gauge.name}: {trend or 'not judged'}", loc="left", fontsize=9)
    axes.set(xlim=(0, run.seconds / 60), ylim=(0, 1.1 * top))


def draw(run: verdict.Measurements, path: pathlib.Path) -> None:
    with matplotlib.rc_context(STYLE):
        picture = figure.Figure(figsize=(11, 8))
        panels = picture.subplots(len(verdict.GAUGES) // 2, 2, sharex=True)
        for axes, gauge in zip(panels.flat, verdict.GAUGES, strict=True):
            draw_gauge(axes, gauge, run)
        for axes in panels[-1]:
            axes.set_xlabel("minutes")
        picture.legend(*panels[0, 0].get_legend_handles_labels(), loc="lower center", ncol=3, frameon=False)
        picture.tight_layout(rect=(0, 0.03, 1, 1))
        picture.savefig(path, transparent=True, metadata={"Date": None})
