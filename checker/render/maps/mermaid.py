"""The map as a Mermaid flowchart in Markdown."""

import re
from collections.abc import Iterator, Sequence

from clusterproof.checker.render.escape import markdown, printable
from clusterproof.checker.render.maps.service_map import Box, Level, ServiceMap
from clusterproof.groups import grouped

MAX_BOXES = 20
"""More boxes are unreadable at the width of a summary."""
MAX_CHARACTERS = 45_000
"""Mermaid refuses more than 50,000 characters, and more than 500 lines between boxes, which MAX_BOXES rules out."""
MAX_LABEL_LENGTH = 60
_UNSAFE = re.compile(r"[^A-Za-z0-9 .,/()-]|^[0-9-]|(?<=www)\.", re.IGNORECASE)
"""Mermaid reads a label as Markdown, so also emphasis, the start of a list and links are escaped."""

_STYLES: dict[Level, str] = {
    "ok": "fill:#e3f9e5,stroke:#1b7f4b",
    "some": "fill:#ffffff,stroke:#92600a",
    "maybe": "fill:#fff3c4,stroke:#92600a,stroke-dasharray:4",
    "accepted": "fill:#f0f4f8,stroke:#7b8794",
    "stuck": "fill:#fff3c4,stroke:#92600a",
    "unknown": "fill:#ffffff,stroke:#7b8794",
    "down": "fill:#fde8e8,stroke:#c81e1e,stroke-width:2px",
}


def map_markdown(drawn: ServiceMap) -> str:
    """The flowchart with its legend; empty without dependencies, because then the table says everything."""
    if not drawn.links:
        return ""
    boxes = _by_importance(drawn)[:MAX_BOXES]
    while len(chart := "\n".join(_lines(drawn, boxes))) > MAX_CHARACTERS:
        boxes.pop()
    left = len(drawn.boxes) - len(boxes)
    legend = [*drawn.legend(), *[f"{left} more are on the map of --html."] * bool(left)]
    return f"```mermaid\n{chart}\n```\n\n{markdown(' '.join(legend))}\n"


def _by_importance(drawn: ServiceMap) -> list[Box]:
    """The worst addresses first, each followed by its dependencies; then the same for Services."""
    known, shared = {box.name: box for box in drawn.boxes}, drawn.shared()
    needs = grouped((link.caller, link.needed) for link in drawn.links)

    def weight(box: Box) -> tuple[object, ...]:
        return box.role == "address", box.name in needs or box.name in shared, box.worst.badness

    found: dict[str, Box] = {}
    for first in sorted(drawn.boxes, key=weight, reverse=True):
        todo = [first.name]
        for name in todo:
            if name not in found:
                found[name] = known[name]
                todo += needs.get(name, ())
    return [*found.values()]


def _lines(drawn: ServiceMap, boxes: Sequence[Box]) -> Iterator[str]:
    ids, shared = {box.name: f"b{number}" for number, box in enumerate(boxes)}, drawn.shared()
    yield "flowchart LR"
    for box in boxes:
        label = box.label if len(box.label) <= MAX_LABEL_LENGTH else f"{box.label[: MAX_LABEL_LENGTH - 3]}..."
        text = "<br/>".join(map(_escaped, [label, *drawn.detail_lines(box, shared)]))
        opening, closing = ("([", "])") if box.role == "address" else ("[", "]")
        yield f'  {ids[box.name]}{opening}"{text}"{closing}:::{box.worst.level}'
    for link in drawn.links:
        if link.caller in ids and link.needed in ids and link.needed not in shared:
            yield f"  {ids[link.caller]} {'-->' if link.is_certain else '-.->'} {ids[link.needed]}"
    for level in dict.fromkeys(box.worst.level for box in boxes):
        yield f"  classDef {level} {_STYLES[level]},color:#1f2933"


def _escaped(text: str) -> str:
    """Mermaid finds formulas, icons and line breaks even in entity codes, so an invisible space breaks their marks."""
    parted = re.sub(r"[$:\\]", "\\g<0>\u200b", printable(text))
    return _UNSAFE.sub(lambda found: f"#{ord(found.group())};", parted)
