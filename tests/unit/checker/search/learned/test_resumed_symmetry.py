"""Resumed checks with merged states: values that only renaming creates get the same numbers again."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, NewType

import pytest
from support.harness.cuts import cutting_early
from support.harness.resuming import facts

from clusterproof import Claims, Component, SetOf, System, always, claim, require, state
from clusterproof.checker.check import check_system
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.search.engines.learned.learning import journal
from clusterproof.checker.search.shared.checkpoints import CheckpointError, Checkpoints

pytestmark = pytest.mark.slow

Guest = NewType("Guest", str)
GUESTS = [Guest(name) for name in ("ada", "bob", "cyd")]
LONG = 20
"""The wait until a guest may come: too long for random walks, which may restart it at any time."""


@state
class Desk:
    """Guests in a queue, and how long somebody has waited for them."""

    marked: SetOf[Guest]
    line: tuple[Guest, ...] = ()
    waited: int = 0


desk = Component("desk")


@desk.action
def come(d: Desk, g: Guest) -> None:
    """A guest arrives."""
    require(d.waited == LONG and g not in d.line)
    d.line = (*d.line, g)


@desk.action
def wait(d: Desk) -> None:
    """Wait without a guest."""
    require(d.waited < LONG)
    d.waited += 1


@desk.action
def start_anew(d: Desk) -> None:
    """Start a new wait."""
    d.waited = 0


@always
def is_short(d: Desk) -> Claims:
    """Makes a claim about every state."""
    yield claim(len(d.line) < 4, "the line is short")


# ---------------------------------------------------------------- tests


def merged(checkpoints: Checkpoints | None = None) -> CheckResult:
    """Return the result of checking the desk with interchangeable guests."""
    system = System(Desk(marked=SetOf(GUESTS)), components=[desk], properties=[is_short], symmetric=[Guest])
    return check_system(system, engine="learned", checkpoints=checkpoints)


@pytest.fixture
def checkpoints(tmp_path: Path) -> Iterator[Checkpoints]:
    """Yield checkpoints of a check that cuts its functions at once."""
    with cutting_early():
        yield Checkpoints(directory=tmp_path / "kept", every_seconds=0)


def resumed(checkpoints: Checkpoints) -> Checkpoints:
    """Return the same checkpoints for resuming."""
    return Checkpoints(directory=checkpoints.directory, every_seconds=0, resume=True)


def forget(monkeypatch: pytest.MonkeyPatch, forgotten: int) -> None:
    """Lose the record of one kind of calls that taught the engine nothing."""
    note = journal.Journal.record

    def noted(self: journal.Journal, kind: int, *rest: Any, **more: Any) -> None:
        if kind != forgotten:
            note(self, kind, *rest, **more)

    monkeypatch.setattr(journal.Journal, "record", noted)


def test_keys_are_made_in_their_order(checkpoints: Checkpoints) -> None:
    """Values get the same keys for symmetry again, so that merged states are found."""
    expected = facts(merged())

    assert facts(merged(checkpoints)) == expected
    assert facts(merged(resumed(checkpoints))) == expected
    assert [one["symmetry"] for one in expected["explorations"]] != ["none"]


def test_numbers_would_differ_otherwise(checkpoints: Checkpoints, monkeypatch: pytest.MonkeyPatch) -> None:
    """If the making of keys were not recorded, fingerprints would stand for other states, which is refused."""
    forget(monkeypatch, journal.RENAME)
    merged(checkpoints)

    with pytest.raises(CheckpointError, match="does not fit this model"):
        merged(resumed(checkpoints))
