"""Writes a document as one HTML file that loads nothing. Scripts in it show the data as text, never as markup."""

import json
from base64 import b64encode
from collections.abc import Iterator, Mapping
from functools import partial
from hashlib import sha256
from importlib.resources import files
from typing import Any

import attrs
from attrs import field

from clusterproof.checker.render.drawing.shapes import Layout
from clusterproof.checker.render.drawing.svg import svg_element
from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.html.document import Card, Cell, Document, Frame, Snippet, Story, Table
from clusterproof.checker.render.maps.service_map import ServiceMap
from clusterproof.data_classes import define

MAX_CHARACTERS = 3_000_000
"""Limits the size of all stories together, so that a phone can open the page."""

LEFT_OUT = -1
"""Stands for a story that was left out to keep the file small."""

_SHARED = ("page.css", "state.css", "story.css", "contents.css", "elements.js", "redraw.js", "state.js", "story.js")
"""The styles and scripts of every page."""

_PAGE = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; {policy}">
<title>{title}</title>
<style>{style}</style>
</head>
<body>
<noscript>This page needs JavaScript, which it brings along: it loads nothing.</noscript>
<script type="application/json" id="data">{data}</script>
<script>{script}</script>
</body>
</html>
"""


_fields = partial(attrs.asdict, recurse=False)


def page(document: Document) -> str:
    """The report as one file."""
    return html(document.title, _Stories().document(document), ("map.css", "map_layout.js", "map.js", "report.js"))


def html(title: str, data: Any, assets: tuple[str, ...], *, connect: bool = False) -> str:
    """A page with its data. assets: its own styles and scripts. connect: whether it may send requests to its server.

    The page's security policy allows only its own script and style sheet.
    """
    style, script = _joined(assets, ".css"), _joined(assets, ".js")
    policy = f"style-src '{_digest(style)}'; script-src '{_digest(script)}'"
    escaped = "".join(f"&#{ord(letter)};" if letter in "&<>" else letter for letter in printable(title))
    return _PAGE.format(
        title=escaped,
        policy=f"{policy}; connect-src 'self'" if connect else policy,
        style=style,
        script=script,
        data=script_json(data),
    )


def script_json(data: Any) -> str:
    """Data as JSON that is safe inside a script element."""
    return json.dumps(harmless(data), ensure_ascii=False, separators=(",", ":")).replace("<", "\\u003c")


def harmless(data: Any) -> Any:
    """The data with all invisible characters escaped, except line breaks."""
    if isinstance(data, str):
        return data if data.isprintable() else "\n".join(map(printable, data.split("\n")))
    if isinstance(data, Mapping):
        return {harmless(key): harmless(value) for key, value in data.items()}
    return [harmless(each) for each in data] if isinstance(data, list | tuple) else data


def _joined(assets: tuple[str, ...], suffix: str) -> str:
    names = [name for name in (*_SHARED, *assets) if name.endswith(suffix)]
    return "".join((files(__package__) / name).read_text(encoding="utf-8") for name in names)


def _digest(text: str) -> str:
    return f"sha256-{b64encode(sha256(text.encode()).digest()).decode()}"


# ---------------------------------------------------------------- the data of a page


@define(eq=False)
class _Stories:
    """Converts a document to plain data, in which each story is stored once."""

    _numbers: dict[int, int] = field(factory=dict)
    _written: list[dict[str, Any]] = field(factory=list)
    _room: int = field(factory=lambda: MAX_CHARACTERS)

    def document(self, one: Document) -> dict[str, Any]:
        """A document as plain data. The stories of findings come first, because the space is limited."""
        cards = self._plain(one.cards)
        table = self._plain(one.table)
        drawn = one.map and self._map(one.map, one.map_stories)
        plain = {key: value for key, value in _fields(one).items() if key not in ("title", "map_stories")}
        return {**plain, "cards": cards, "table": table, "map": drawn, "stories": self._written}

    def _map(self, drawn: ServiceMap, stories: Mapping[tuple[str, str], Story]) -> dict[str, Any]:
        """The map, in which boxes are named by their numbers."""
        numbers = {box.name: number for number, box in enumerate(drawn.boxes)}
        fates, shared = drawn.fates(), drawn.shared()
        boxes = [
            {
                **attrs.asdict(box),
                "worst": box.statuses.index(box.worst),
                "stories": [self._plain(stories.get((box.name, event.name))) for event in drawn.events],
                "fates": [(numbers[name], fate) for name, fate in fates[box.name].items()],
                "callers": shared.get(box.name, 0),
            }
            for box in drawn.boxes
        ]
        links = [
            {**_fields(link), "caller": numbers[link.caller], "needed": numbers[link.needed]} for link in drawn.links
        ]
        return {"boxes": boxes, "links": links, "events": [*map(_fields, drawn.events)], "notes": drawn.notes}

    def _plain(self, value: Any) -> Any:
        """Cards or a table as plain data, with the number of each story in its place."""
        if isinstance(value, Story):
            return self._story(value)
        if isinstance(value, Card | Snippet | Table | Cell):
            return {key: self._plain(inner) for key, inner in _fields(value).items()}
        return [*map(self._plain, value)] if isinstance(value, tuple) else value

    def _story(self, story: Story) -> int:
        """The number of a story, or LEFT_OUT if it does not fit."""
        if id(story) not in self._numbers:
            written = {**_fields(story), "frames": [*story_frames(story.frames)]}
            written["picture"] = story.picture and picture_json(story.picture)
            length = len(script_json(written))
            has_room = length <= self._room
            self._numbers[id(story)] = len(self._written) if has_room else LEFT_OUT
            if has_room:
                self._room -= length
                self._written.append(written)
        return self._numbers[id(story)]


def picture_json(layout: Layout) -> dict[str, Any]:
    """A picture as the page draws it."""
    parts = {name: getattr(layout, name) for name in ("headings", "rows", "labels", "failure")}
    return {"svg": svg_element(layout), **parts}


def story_frames(frames: tuple[Frame, ...]) -> Iterator[dict[str, Any]]:
    """Frames with only the changes of each state. `gone` lists names that no longer exist."""
    before: Mapping[str, Any] = {}
    for frame in frames:
        new = {key: value for key, value in frame.state.items() if key not in before or before[key] != value}
        gone = [key for key in before if key not in frame.state]
        yield {**_fields(frame), "state": new, "gone": gone}
        before = frame.state
