"""Decides the tests that an operator makes on an invented answer. Each test has one result in all runs of a check."""

from collections.abc import Sequence
from typing import Literal, NamedTuple

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.operators.world import CannotFollowError

Test = Literal[
    "`if`", "`==`", "`<` or `>`", "`in` or `get`", "`for`", "answering with JSON", "answering 200", "succeeding"
]


class InventedAnswerError(CannotFollowError):
    """The operator fails after an answer that the checker has invented, so the failure is no finding."""


class RejectedAnswerError(InventedAnswerError):
    """The operator's own code rejects an invented answer, and does not stumble over it on the way to its work."""


class InventedStartError(SpecError):
    """The operator does not start after an answer that the checker has invented."""


class Question(NamedTuple):
    """One kind of test in one line of the operator's code, or on the answer of one service."""

    place: str
    test: Test


@define(eq=False)
class Guesses:
    """The results of the tests. The first run finds those with which the operator does its work."""

    flipped: frozenset[Question] = frozenset()
    """The tests that do not have their usual result."""
    asked: dict[Question, bool] = field(factory=dict)
    """The tests that the code has made, with their results. The most recent one comes last."""
    avoided: Sequence[str] = ()
    """The errors that the usual results lead to, and these do not."""

    def answer(self, question: Question, *, usual: bool) -> bool:
        """The result of a test."""
        self.asked.pop(question, None)
        return self.asked.setdefault(question, usual != (question in self.flipped))

    def start_again(self, flipped: frozenset[Question]) -> None:
        """Try other results."""
        self.flipped, self.asked = flipped, {}
