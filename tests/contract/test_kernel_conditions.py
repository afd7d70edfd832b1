"""The conditions of a large system are watched in the states of the first look, and only while they are in doubt."""

from typing import Any
from unittest import mock

import pytest

from clusterproof import Claims, Component, System, always, claim, require, state
from clusterproof.checker.check import check_system, conditions
from clusterproof.checker.check.revisit import Revisit

pytestmark = pytest.mark.slow


@state
class Board:
    """A piece on a board with 4,900 squares."""

    x: int = 0
    y: int = 0


def board(corner: Any) -> System[Board]:
    """Return a board whose property compares with `corner` only after many steps."""
    player = Component("player")

    @player.action
    def move(s: Board, is_up: bool) -> None:
        require((s.y if is_up else s.x) < 69)
        s.x, s.y = s.x + (not is_up), s.y + is_up

    @always
    def stays(s: Board) -> Claims:
        yield claim(s.x < 20 or s.y != corner, "the piece stays on the board")

    return System(Board(), components=[player], properties=[stays])


@pytest.mark.parametrize(("engine", "searches"), [("auto", 0), ("reference", 0), ("learned", 1)])
def test_a_late_mistake_is_found_with_every_engine(engine: str, searches: int) -> None:
    """Only a check without a search of the reference engine needs one for this."""
    with mock.patch.object(conditions, "reference", wraps=conditions.reference) as reference:
        (warning,) = check_system(board("70"), engine=engine).warnings

    assert warning.endswith("`s.y != corner` compares a number with a text, which are never equal")
    assert reference.run.call_count == searches


def test_the_watching_ends_once_no_condition_is_in_doubt() -> None:
    """The last comparison first runs at a depth of 20, and then has sides of the same kind."""
    with mock.patch.object(Revisit, "_call", autospec=True, side_effect=Revisit._call) as call:
        assert check_system(board(70)).warnings == ()

    assert 200 < call.call_count < 250
