#!/usr/bin/env python3
"""Draws recall against throughput as an SVG, with one curve per system.

Usage: plot_recall.py POINTS.csv [TITLE] > PLOT.svg

The CSV has the header system,beam,recall,qps. Each point is labelled with its beam width.
"""

import csv
import math
import sys
from dataclasses import dataclass
from html import escape

WIDTH, LEFT, RIGHT, TOP, BOTTOM = 760, 80, 730, 50, 380
# The Okabe-Ito palette, which readers with color blindness can distinguish.
COLORS = ["#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000000"]


@dataclass(frozen=True, order=True)
class Point:
    beam: int
    recall: float
    qps: float


@dataclass(frozen=True)
class Axis:
    """A linear mapping from the range of the ticks to pixels."""

    ticks: list[float]
    first_pixel: int
    last_pixel: int

    def pixel(self, value: float) -> float:
        share = (value - self.ticks[0]) / (self.ticks[-1] - self.ticks[0])
        return round(self.first_pixel + share * (self.last_pixel - self.first_pixel), 1)


def read_curves(path: str) -> dict[str, list[Point]]:
    """Returns each system's points by ascending beam width. Raises ValueError for invalid input."""
    curves: dict[str, list[Point]] = {}
    with open(path, newline="", encoding="utf-8-sig") as file:
        rows = csv.reader(file)
        if next(rows, None) != ["system", "beam", "recall", "qps"]:
            raise ValueError("the header must be system,beam,recall,qps")
        for row in filter(None, rows):
            try:
                system, beam, recall, qps = row
                point = Point(int(beam), float(recall), float(qps))
                if not (0 <= point.recall <= 1 and 0 < point.qps < math.inf):
                    raise ValueError("recall must be between 0 and 1, and qps must be positive")
            except ValueError as invalid:
                raise ValueError(f"line {rows.line_num}: {invalid}") from invalid
            curves.setdefault(system, []).append(point)
    if not 1 <= len(curves) <= len(COLORS):
        raise ValueError(f"expected 1 to {len(COLORS)} systems, found {len(curves)}")
    return {system: sorted(points) for system, points in curves.items()}


def round_ticks(low: float, high: float) -> list[float]:
    """Returns about eight multiples of 1, 2 or 5 times a power of ten that cover the range."""
    rough_step = (high - low) / 8
    power = 10 ** math.floor(math.log10(rough_step))
    step = next(factor * power for factor in (1, 2, 5, 10) if factor * power >= rough_step)
    first, last = math.floor(round(low / step, 9)), math.ceil(round(high / step, 9))
    return [index * step for index in range(first, last + 1)]


def text(x: float, y: float, content: str, attributes: str = 'text-anchor="middle"') -> str:
    return f'<text x="{x:g}" y="{y:g}" {attributes}>{escape(content)}</text>'


def draw_axes(recall: Axis, qps: Axis) -> list[str]:
    shapes = [
        text((LEFT + RIGHT) / 2, BOTTOM + 42, "recall (points are labelled with the beam width)"),
        text(-(TOP + BOTTOM) / 2, 18, "queries per second", 'text-anchor="middle" transform="rotate(-90)"'),
    ]
    for tick in recall.ticks:
        x = recall.pixel(tick)
        shapes += [f'<path d="M{x} {TOP}V{BOTTOM}" stroke="#ddd"/>', text(x, BOTTOM + 20, f"{tick:g}")]
    for tick in qps.ticks:
        y = qps.pixel(tick)
        label = text(LEFT - 8, y + 4, f"{tick:,.10g}", 'text-anchor="end"')
        shapes += [f'<path d="M{LEFT} {y}H{RIGHT}" stroke="#ddd"/>', label]
    return shapes


def draw_curve(points: list[Point], color: str, recall: Axis, qps: Axis) -> list[str]:
    pixels = [(recall.pixel(point.recall), qps.pixel(point.qps)) for point in points]
    line = " ".join(f"{x},{y}" for x, y in pixels)
    shapes = [f'<polyline points="{line}" fill="none" stroke="{color}" stroke-width="2"/>']
    for point, (x, y) in zip(points, pixels, strict=True):
        shapes.append(f'<circle cx="{x}" cy="{y}" r="3.5" fill="{color}"/>')
        shapes.append(text(x + 4, y - 6, str(point.beam), f'font-size="10" fill="{color}"'))
    return shapes


def draw(curves: dict[str, list[Point]], title: str) -> str:
    points = [point for curve in curves.values() for point in curve]
    recall = Axis(round_ticks(min(0.99, *(point.recall for point in points)), 1), LEFT, RIGHT)
    qps = Axis(round_ticks(0, max(point.qps for point in points)), BOTTOM, TOP)
    shapes = [text(WIDTH / 2, 26, title, 'text-anchor="middle" font-size="16"'), *draw_axes(recall, qps)]
    legend_y = BOTTOM + 66
    for (system, curve), color in zip(curves.items(), COLORS, strict=False):
        shapes += draw_curve(curve, color, recall, qps)
        shapes.append(f'<path d="M{LEFT} {legend_y - 4}h24" stroke="{color}" stroke-width="3"/>')
        shapes.append(text(LEFT + 32, legend_y, system, 'text-anchor="start"'))
        legend_y += 18
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{legend_y}" role="img"',
        f'     viewBox="0 0 {WIDTH} {legend_y}" font-family="sans-serif" font-size="13">',
        f"<title>{escape(title)}</title>",
        '<rect width="100%" height="100%" fill="white"/>',
        *shapes,
        "</svg>",
    ])


def main(arguments: list[str]) -> None:
    if len(arguments) not in (1, 2) or arguments[0].startswith("-"):
        sys.exit(__doc__)
    try:
        curves = read_curves(arguments[0])
    except (OSError, ValueError, csv.Error) as failure:
        sys.exit(f"cannot use {arguments[0]}: {failure}")
    print(draw(curves, arguments[1] if arguments[1:] else "Recall against throughput"))


if __name__ == "__main__":
    main(sys.argv[1:])
