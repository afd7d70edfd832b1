"""Pages for browsers: a single file that loads nothing, in which every text stays text."""

import json
import re
from base64 import b64encode
from hashlib import sha256
from html.parser import HTMLParser
from typing import Any

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from clusterproof.checker.render.escape import printable
from clusterproof.checker.render.html import page as pages
from clusterproof.checker.render.html.document import Card, Cell, Document, Frame, Snippet, Story, Table
from clusterproof.checker.render.html.page import page, story_frames

NASTY = "</script><script>alert(1)</script><!--<script>&amp;\u202e\x1b[31m"


class Elements(HTMLParser):
    """Collects the elements of a page, and the content of its scripts and styles."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.found: list[tuple[str, dict[str, str | None]]] = []
        self.inside: dict[str, str] = {}
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.found.append((tag, dict(attrs)))

    def handle_data(self, data: str) -> None:
        tag, attributes = self.found[-1] if self.found else ("", {})
        key = str(attributes.get("id") or tag)
        self.inside[key] = self.inside.get(key, "") + data


def document(text: str = "web", stories: int = 1) -> Document:
    """Return a page with this text in every place, and a few stories."""
    told = [Story(title=text, frames=(Frame(text=text, state={text: 1}),)) for _ in range(stories)]
    return Document(
        title=text,
        command=text,
        headline=text,
        grade="bad",
        table=Table(headings=(text,), rows=tuple((Cell(text=text, story=story),) for story in told)),
        cards=(
            Card(
                title=text, facts=((text, (text,)),), code=(Snippet(text=text, to_copy=text),), stories=tuple(told[:1])
            ),
        ),
    )


def data_of(text: str) -> Any:
    """Return the data of a page."""
    return json.loads(Elements(text).inside["data"])


PLAIN = [tag for tag, _ in Elements(page(document())).found]


@pytest.mark.slow
@settings(max_examples=30, deadline=None)
@given(st.text())
@example(NASTY)
def test_texts_are_no_markup(text: str) -> None:
    """Whatever a name contains, the page has the same elements, and shows the name letter by letter."""
    nasty = page(document(text))

    assert [tag for tag, _ in Elements(nasty).found] == PLAIN
    assert data_of(nasty)["headline"] == "\n".join(map(printable, text.split("\n")))


def test_pages_load_nothing() -> None:
    """A page contains no address, and its policy allows only its own script and styles."""
    text = page(document())
    found = Elements(text)
    [policy] = [str(attributes["content"]) for _, attributes in found.found if "http-equiv" in attributes]

    assert not re.search(r"https?:|\bsrc=|\bhref=|url\(|@import|fetch\(", text)
    assert "default-src 'none'" in policy
    for element in ("script", "style"):
        inside = text.rpartition(f"<{element}>")[2].partition(f"</{element}>")[0]
        digest = b64encode(sha256(inside.encode()).digest()).decode()
        assert f"{element}-src 'sha256-{digest}'" in policy


def test_scripts_make_no_markup() -> None:
    """No script of the page creates elements from text."""
    assert not re.search(r"innerHTML|outerHTML|insertAdjacentHTML|document\.write|eval\(", page(document()))


def test_frames_hold_what_is_new() -> None:
    """A frame contains only the differences from the previous one, and what was removed."""
    states: list[dict[str, Any]] = [{"a": 1, "b": 2}, {"a": 1, "b": 3}, {"b": 3, "c": None}]
    written = [*story_frames(tuple(Frame(text="", state=state) for state in states))]

    assert [(frame["state"], frame["gone"]) for frame in written] == [
        ({"a": 1, "b": 2}, []),
        ({"b": 3}, []),
        ({"c": None}, ["a"]),
    ]


def test_stories_that_do_not_fit_are_left_out(monkeypatch: pytest.MonkeyPatch) -> None:
    """If a page is too large, only the stories of its findings are kept, and others are marked as left out."""
    monkeypatch.setattr(pages, "MAX_CHARACTERS", 1)
    assert data_of(page(document(stories=3)))["stories"] == []

    one = len(json.dumps(data_of(page(document()))))
    monkeypatch.setattr(pages, "MAX_CHARACTERS", one)
    data = data_of(page(document(stories=30)))

    assert data["cards"][0]["stories"] == [0]
    assert data["table"]["rows"][-1][0]["story"] == pages.LEFT_OUT
