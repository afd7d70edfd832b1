"""The type of each part of a value decides whether it is an id, also if ids are numbers."""

from typing import Annotated, Any, NamedTuple, NewType

import pytest

from clusterproof import Map, System, state
from clusterproof.checker.search.symmetry.renaming import Renamer
from clusterproof.runtime.compiled import Compiled

Node = NewType("Node", int)
Leader = NewType("Leader", Node)
Term = NewType("Term", int)


@state
class Vote:
    """A message with an id, and with numbers that are equal to ids."""

    sender: Node
    term: Term
    size: int = 0


class Link(NamedTuple):
    """The same in a tuple."""

    weight: int
    to: Node | None


@state
class Nodes:
    """Two nodes."""

    up: Map[Node, bool] = Map({Node(0): True, Node(1): True})


@pytest.mark.parametrize(
    ("hint", "value", "renamed"),
    [
        (Vote, Vote(sender=Node(0), term=Term(0)), Vote(sender=Node(1), term=Term(0))),
        (
            frozenset[Link | Vote],
            frozenset({Link(1, Node(1)), Link(0, None)}),
            frozenset({Link(1, Node(0)), Link(0, None)}),
        ),
        (tuple[Node, int], (0, 0), (1, 0)),
        (tuple[tuple[int, Leader], ...], ((0, 0), (1, 1)), ((0, 1), (1, 0))),
        (tuple[Node] | tuple[int, Node] | None, (0, 0), (0, 1)),
        (Annotated[frozenset[Node], "peers"], frozenset({0}), frozenset({1})),
        (tuple[Node, Any], (0, 0), (1, 1)),
        (tuple[Node, bool], (1, True), (0, True)),
    ],
    ids=["record", "set of messages", "pair", "log", "union", "annotated", "unknown type", "bool"],
)
def test_only_ids_are_renamed(hint: Any, value: Any, renamed: Any) -> None:
    """A number is renamed only where its type is that of the ids, or is unknown."""
    renamer = Renamer(Compiled(System(Nodes())), {Node: {0: 1, 1: 0}})

    assert renamer.value(value, hint) == renamed
