"""A picture as SVG, which needs no Graphviz: as a file, and as data for the page for browsers."""

import math
from collections.abc import Iterator, Mapping, Sequence
from html import escape
from typing import NamedTuple

from clusterproof.checker.render.drawing.shapes import WHITE, Box, Label, Layout, Line, Shape

ARROW_HEAD = 8


class Element(NamedTuple):
    """An element of SVG."""

    tag: str
    attributes: Mapping[str, str | float]
    children: Sequence[Element | str] = ()


def svg_element(layout: Layout) -> Element:
    """The whole picture. It has its own background, so that it can be read on a dark page."""
    shapes = [Box(0, 0, layout.width, layout.height, WHITE), *layout.shapes]
    attributes: dict[str, str | float] = {
        "viewBox": f"0 0 {layout.width} {layout.height}",
        "width": layout.width,
        "height": layout.height,
        "font-family": "Helvetica, Arial, sans-serif",
        "role": "img",
    }
    children = [Element("title", {}, [layout.title]), *(each for shape in shapes for each in _elements(shape))]
    return Element("svg", attributes, children)


def svg_text(layout: Layout) -> str:
    """The picture as a file."""
    root = svg_element(layout)
    return _markup(root._replace(attributes={"xmlns": "http://www.w3.org/2000/svg", **root.attributes}))


def _markup(element: Element | str) -> str:
    if isinstance(element, str):
        return escape(element)
    attributes = "".join(f' {name}="{escape(str(value))}"' for name, value in element.attributes.items())
    return f"<{element.tag}{attributes}>{''.join(map(_markup, element.children))}</{element.tag}>\n"


def _elements(shape: Shape) -> Iterator[Element]:
    match shape:
        case Box():
            place = {
                "x": round(shape.x, 1),
                "y": round(shape.y, 1),
                "width": round(shape.width, 1),
                "height": shape.height,
                "rx": 6,
            }
            yield Element("rect", {**place, "fill": shape.fill, "stroke": shape.border or "none", "stroke-width": 1.5})
        case Label():
            place = {"x": round(shape.x, 1), "y": round(shape.y + 0.35 * shape.size, 1), "font-size": shape.size}
            look = {
                "fill": shape.ink,
                "font-weight": "bold" if shape.is_bold else "normal",
                "text-anchor": "middle" if shape.is_centred else "start",
            }
            yield Element("text", {**place, **look}, [shape.text])
        case Line():
            x, y = shape.end
            angle = math.degrees(math.atan2(y - shape.start[1], x - shape.start[0]))
            outline = f"M-{math.dist(shape.start, shape.end):g} 0H{-ARROW_HEAD if shape.has_head else 0}"
            turned = {"transform": f"translate({x:g} {y:g}) rotate({angle:g})"}
            dashes = {"stroke-dasharray": "4 3"} if shape.is_dashed else {}
            yield Element("path", {"d": outline, "stroke": shape.ink, "stroke-width": shape.width, **dashes, **turned})
            if shape.has_head:
                yield Element("path", {"d": f"M0 0L-{ARROW_HEAD} -4V4z", "fill": shape.ink, **turned})
