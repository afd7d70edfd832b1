"""What somebody who writes a specification sees: whole counterexamples, and warnings about what the file forgot."""

import json
import re
from pathlib import Path

import pytest

from clusterproof.checker.request.python_targets import load_object
from clusterproof.checker.testing import PropertyFailed, assert_fixed, check

pytestmark = pytest.mark.slow

HEAD = """
from typing import NewType

from clusterproof import *
"""

WIKI = """
Name = NewType("Name", str)

@state
class Page:
    revision: Serial
    words: int = 7

@state
class Wiki:
    pages: Table[Name, Page]
    language: str
    seen: HeldSerial = None
    edits: int = 0

editor = Component("editor")

@editor.action
def create(s: Wiki) -> None:
    require(s.language == "welsh" and not s.pages)
    s.pages.add(Page(revision=fresh))

@editor.action
def edit(s: Wiki, name: Name) -> None:
    page = require(s.pages.get(name))
    require(s.edits < 8)
    s.seen = page.revision
    page.revision = fresh
    s.edits += 1

@always
def few_edits(s: Wiki) -> Claims:
    yield claim(s.edits < 8, "there are few edits")

@always
def same_again(s: Wiki) -> Claims:
    yield claim(s.edits != 8, "there are not eight edits")

@always
def no_edit(s: Wiki) -> Claims:
    yield claim(s.edits == 0, "nobody edits")

def start() -> Wiki:
    return Wiki(pages=Table([Name("home")]), language=choose({"welsh", "breton"}))

system = System(start, components=[editor], properties=[few_edits, same_again, no_edit])
"""

HALL = """
@state
class Hall:
    left: bool = True
    passed: bool = False

people = Component("people", fair=weak)

@people.action
def dodge(s: Hall) -> None:
    s.left = not s.left

@people.action
def squeeze(s: Hall) -> None:
    require(s.left)
    s.passed = True

@eventually_always
def they_pass(s: Hall) -> Claims:
    yield claim(s.passed, "they have passed")

system = System(Hall(), components=[people], properties=[they_pass])
"""


def written(text: str) -> str:
    """Write a specification into the current directory, and return its target."""
    Path("own.py").write_text(HEAD + text)
    return "own.py:system"


def assert_whole(output: str) -> None:
    """Require the first state, every step with every change, and the last state of the wiki's long trace."""
    text = " ".join(output.split())
    assert "0 initial pages {}, language welsh, seen None, edits 0" in text
    assert "1 editor.create() + pages/home (revision v1, words 7)" in text
    for n in range(1, 9):
        revision, seen = f"pages/home .revision v{n} -> v{n + 1}", f"seen {f'v{n - 1}' if n > 1 else None} -> v{n}"
        assert f"{n + 1} editor.edit(home) {revision} {seen} edits {n - 1} -> {n}" in text.replace("<- breaks it ", "")
    assert "end pages/home (revision v9, words 7) language welsh, seen v8, edits 8" in text


@pytest.mark.parametrize("words", [["check"], ["explore", "--seed", "1", "--database", "none", "--cores", "1"]])
def test_every_finding_has_its_whole_trace(command, words: list[str]) -> None:
    """Each finding has all steps and changes, serial numbers keep their names, and equal traces stand once."""
    ran = command(*words, written(WIKI))

    assert_whole(ran.out)
    assert ran.out.count("0  initial") == 2
    assert "steps     the same as for few-edits" in ran.out


def test_files_show_the_same_facts(command) -> None:
    """A replay, the graph, the Markdown and the page have the last state and the names of serial numbers."""
    target = written(WIKI)
    command("check", target, "--property", "few-edits", "--out", "out", "--html", "page.html")

    assert_whole(command("replay", "out/few-edits.json", "--target", target).out)
    assert all(part in Path("out/few-edits.md").read_text() for part in ("language welsh", "revision v9", "seen v8"))
    assert all(part in Path("out/few-edits.dot").read_text() for part in ("language welsh", ">v9<", ">v8<"))
    data = json.loads(re.findall(r'id="data">(.*?)</script>', Path("page.html").read_text())[0])
    assert data["stories"][0]["frames"][-1]["state"] == {"pages[home].revision": "v9", "seen": "v8", "edits": 8}


@pytest.mark.usefixtures("here")
def test_a_failing_test_prints_the_whole_trace() -> None:
    """`check` in a test prints what the command does."""
    with pytest.raises(PropertyFailed) as failure:
        check(load_object(written(WIKI)))

    assert_whole(str(failure.value))
    assert "the same as for few-edits" in str(failure.value)


def test_a_loop_names_the_action_that_it_starves(command) -> None:
    """The command and a pinned test mark the loop, and name the weakly fair action that never happens in it."""
    target = written(HALL)
    with pytest.raises(PropertyFailed) as failure:
        assert_fixed(load_object(target), ["people.dodge()"] * 2, property_name="they-pass", loop_from=0)

    for text in (command("check", target, "--html", "page.html").out, str(failure.value)):
        assert "+ 2  people.dodge()" in text
        assert "people.squeeze() is possible in 1 of 2 states of the loop, but never happens" in text
        assert "strong fairness would rule out this loop" in text
        assert "may never choose" not in text
    assert Path("page.html").read_text().count("people (repeats forever)") == 2


def test_the_rest_is_not_checked_after_the_first_refutation(command) -> None:
    """--stop-at-first names what it left open, and is not mistaken for a time limit."""
    target = written(WIKI)
    checked = command("check", target, "--stop-at-first").out
    explored = command("explore", written(HALL + STAYS), "--stop-at-first", "--database", "none", "--cores", "1").out

    assert "not checked   few-edits, same-again: --stop-at-first ended the search" in checked
    assert "check the rest, without --stop-at-first: clusterproof check own.py:system\n" in checked
    assert "--stop-at-first ended the search before it had checked 1 other property." in explored


STAYS = """
@always
def stays_left(s: Hall) -> Claims:
    yield claim(s.left, "they stay left")

@always
def is_sane(s: Hall) -> Claims:
    yield claim(s.left in (False, True), "they are somewhere")

system = System(Hall(), components=[people], properties=[stays_left, is_sane])
"""

FORGOTTEN = """
ghost = Component("ghost")

@ghost.action(weight=2)
def haunt(s: Hall) -> None:
    s.passed = False

def variant():
    @always
    def inner(s: Hall) -> Claims:
        yield claim(s.left, "they stay left")
"""


@pytest.mark.parametrize(
    ("more", "named"),
    [
        ("", ["ghost", "inner"]),
        ("    return System(Hall(), components=[ghost], properties=[inner])", []),
        ("__all__ = ['ghost']", ["inner"]),
        ("system = System(Hall(), components=[globals()['ghost']], properties=[they_pass])", ["inner"]),
    ],
)
def test_what_a_file_defines_and_never_uses_is_a_warning(command, more: str, named: list[str]) -> None:
    """A forgotten component or property is named, unless a variant, `__all__` or the checked system has it."""
    ran = command("check", written(HALL + FORGOTTEN + more))

    assert re.findall(r"the file defines (\w+) \(line \d+\)", ran.out) == named
