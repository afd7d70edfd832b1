"""Records: @state objects that are stored as one value, for example messages."""

from typing import Any, Literal, NamedTuple, NewType

import pytest

from clusterproof import Component, SpecError, System, Table, evolve, require, state
from clusterproof.errors import UserCodeError
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.schema import Schema

Job = NewType("Job", str)
A, B = map(Job, "ab")


@state
class Ask:
    """A question about a job."""

    about: Job
    flags: frozenset[object] = frozenset()


@state
class Tell:
    """An answer with the same fields."""

    about: Job
    flags: frozenset[object] = frozenset()


@state
class Thing:
    """An object of a pool."""


@state
class Office:
    """Messages and jobs."""

    inbox: frozenset[Ask | Tell] = frozenset()
    current: Ask | None = None
    jobs: Table[Job, Thing] = Table((A, B))


class AskTuple(NamedTuple):
    """A question as a NamedTuple."""

    about: str
    size: int


class TellTuple(NamedTuple):
    """An answer with fields of the same types."""

    about: Job
    weight: int


class Tagged(NamedTuple):
    """A tuple with a tag that distinguishes it from others."""

    kind: Literal["tagged"]
    size: int


class OtherTagged(NamedTuple):
    """Another tuple with its own tag."""

    kind: Literal["other"]
    size: int


@state
class Confusing:
    """A state with a message of either type, which may be equal to one of the other type."""

    inbox: frozenset[AskTuple | TellTuple] = frozenset()


@state
class Clear:
    """A state in which messages of different types are never equal."""

    inbox: frozenset[Tagged | OtherTagged] = frozenset()


def outcomes(act: Any, start: Office) -> dict[str, Office]:
    """Return the states after an action."""
    clerk = Component("clerk")
    return clerk.action(act).outcomes(start)


def test_records_are_equal_only_to_their_own_type():
    """Records are equal only to records of the same type, and True differs from 1 inside them."""
    schema = Schema(Office())
    codes = {schema.encode(0, value) for value in (Ask(about=A), Tell(about=A), Ask(about=A, flags=frozenset({1})),
                                                   Ask(about=A, flags=frozenset({True})))}  # fmt: skip

    assert len({Ask(about=A), Tell(about=A)}) == 2
    assert len(codes) == 4


def test_a_record_is_replaced_and_not_changed():
    """A record is replaced as a whole, and assigning to one of its fields is an error that says how."""

    def replace(s: Office) -> None:
        s.current = evolve(require(s.current), about=B)

    def change(s: Office) -> None:
        require(s.current).about = B

    start = Office(current=Ask(about=A))

    assert outcomes(replace, start)[""].current == Ask(about=B)
    with pytest.raises(UserCodeError, match="evolve"):
        outcomes(change, start)


def test_a_message_keeps_its_id_from_being_used_again():
    """An id is not used again while a message names it."""

    def hire(s: Office) -> None:
        s.jobs.add(Thing())

    found = outcomes(hire, Office(inbox=frozenset({Tell(about=A)})))

    assert list(found[""].jobs) == [B]


def test_named_tuples_that_may_be_equal_are_refused():
    """Two types of named tuples without a tag are refused in one field, because equal values would make them equal."""
    with pytest.raises(SpecError, match="a AskTuple and a TellTuple with the same values are equal"):
        Compiled(System(Confusing()))
    Compiled(System(Clear()))
