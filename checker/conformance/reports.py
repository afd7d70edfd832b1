"""The reports of a failed and of a passed conformance test."""

from collections import Counter
from collections.abc import Iterator, Sequence
from typing import Any

from attrs import Factory

from clusterproof.checker.conformance.comparison import without_none
from clusterproof.checker.conformance.moves import Move
from clusterproof.checker.conformance.oracle import Explanations, Oracle, OracleResult
from clusterproof.checker.conformance.session import CallResult, own_line
from clusterproof.checker.render.escape import printable
from clusterproof.checker.request.errors import shown
from clusterproof.components import Action
from clusterproof.data_classes import define, frozen
from clusterproof.wording import counted

MAX_SHOWN = 3
"""The number of states or reasons that a failure lists."""

Row = tuple[str, str]


class Mismatch(AssertionError):
    """The code does something that the specification does not allow."""

    def __init__(self, text: str, calls: Sequence[str] = ()) -> None:
        super().__init__(text)
        self.calls = list(calls)
        """The calls that show the mismatch, as texts."""


@frozen(kw_only=True)
class Failure:
    """A run that ended with a wrong answer."""

    says: str
    """The headline."""
    moves: tuple[Move, ...]
    lines: tuple[str, ...]
    """Each call with its answer."""
    rows: tuple[Row, ...] = ()
    """The details, with headings."""
    answer: CallResult | None = None

    @property
    def hung(self) -> bool:
        """Whether the last call did not end."""
        return self.answer is not None and self.answer.kind == "hung"

    def error(self, *more: Row) -> Mismatch:
        """The exception for the test."""
        calls = [f"  {number:>3}  {printable(line)}" for number, line in enumerate(self.lines, 1)]
        text = [self.says, "", *calls, *([""] if calls else []), *_table([*self.rows, *more])]
        error = Mismatch("\n".join(text), [str(move) for move in self.moves])
        if self.answer is not None and isinstance(self.answer.value, BaseException):
            error.__cause__ = self.answer.value if self.answer.kind == "raised" else None
        return error


def answered(move: Move, answer: CallResult) -> str:
    """A call with its answer."""
    has_result = move.call is not None and move.call.action is not None and move.call.action.has_result
    if answer.kind == "returned" and not has_result:
        return f"{move} -> ok" if move.call else str(move)
    return f"{move} -> {answer.text}"


def why_wrong(
    oracle: Oracle, now: Explanations, move: Move, answer: CallResult, outcome: OracleResult
) -> tuple[str, tuple[Row, ...]]:
    """The headline and the details for a wrong answer."""
    machine, call = oracle.machine, move.call
    allowed, false = ["ok"], []
    if call is not None and call.action is not None:
        steps = [step for each in now for step in machine.take(each.state, call)]
        false = [str(refusal) for each in now for refusal in machine.why_not(each.state, call)]
        allowed = [_allowed(oracle, call.action, step.result) for step in steps]
        allowed += ["a refusal"] if false or call.action in oracle.may_refuse else []
    rows = [("allowed", " or ".join(dict.fromkeys(allowed))), *listed("because", false)]
    if answer.kind in ("raised", "hung"):
        says, more = raised_rows(answer)
        rows += more
        if false and answer.kind == "raised":
            rows.append(("fix", f"if it is a refusal, add {type(answer.value).__name__} to `refused`"))
    elif answer.kind == "refused":
        says = "the code refused a call that the specification allows"
    elif outcome.differences:
        says = "the code gave an answer that the specification does not allow"
        rows += listed("wrong", outcome.differences) if oracle.fresh_ids else []
    else:
        says = "the code accepted a call that the specification forbids"
    return says, (*rows, *state_rows(oracle, "before it", now))


def raised_rows(answer: CallResult) -> tuple[str, list[Row]]:
    """The headline and the details for an exception or a hang."""
    if answer.kind == "raised":
        return "the code raised an exception", [("raised at", own_line(answer.value))]
    advice = "if it only takes long, write timeout=SECONDS; if it blocks by design, preconditions=[ACTION]"
    return "the code does not answer", [("waits at", own_line(answer.value)), ("fix", advice)]


def _allowed(oracle: Oracle, action: Action[Any], result: Any) -> str:
    kind = without_none(action.result_type)
    if kind in oracle.fresh_ids and result is not None:
        return f"the code's {kind.__name__} for {result!r}"
    return repr(result) if action.has_result else "ok"


def state_rows(oracle: Oracle, heading: str, now: Explanations) -> list[Row]:
    """The states that were possible, and why there might be more."""
    bounded = ", ".join(map(str, oracle.bounded))
    caveat = [("doubt", f"a limit in `budgets` or a pool of ids has stopped the hidden {bounded}")] if bounded else []
    return [*listed(heading, [repr(each.state) for each in now]), *caveat]


def listed(heading: str, texts: Sequence[str]) -> list[Row]:
    """The first few of some alternatives."""
    different = list(dict.fromkeys(texts))
    rest = [f"{len(different) - MAX_SHOWN} more"] if len(different) > MAX_SHOWN else []
    return [("or" if number else heading, text) for number, text in enumerate([*different[:MAX_SHOWN], *rest])]


@define(kw_only=True)
class Reached:
    """The coverage of a test without a mismatch. It proves nothing about other calls."""

    calls: int = 0
    runs: int = 0
    random_runs: int = 0
    overlapping: int = 0
    """The number of calls that ran at the same time as another."""
    depth: int = 0
    """The length of the runs up to which all pairs of steps were tried."""
    complete: bool = False
    """Whether longer runs have no new pairs."""
    accepted: Counter[str] = Factory(Counter)
    """The number of accepted calls of each method of the driver."""
    refused: Counter[str] = Factory(Counter)
    """The number of refused calls of each method of the driver."""
    marks: Counter[str] = Factory(Counter)
    """The number of times that the code certainly reached each `cover` mark."""
    not_reached: list[str] = Factory(list)
    """A line for each part of the specification that no run reached."""

    def __str__(self) -> str:
        pairs = (
            "in every state that was reached" if self.complete else f"in runs of up to {counted(self.depth, 'call')}"
        )
        tried = [f"all pairs of steps {pairs}"] if self.depth else []
        tried += [counted(self.random_runs, "random run")] if self.random_runs else []
        tried += [f"{self.overlapping} overlapping calls"] if self.overlapping else []
        counts = {"accepted": self.accepted, "refused": self.refused, "coverage": self.marks}
        rows = [(name, ", ".join(f"{key} {count}" for key, count in each.items())) for name, each in counts.items()]
        rows = [("tried", "; ".join(tried)), *rows, *(("not reached", each) for each in self.not_reached)]
        headline = f"no mismatch in {counted(self.calls, 'call')} of {counted(self.runs, 'run')}; this is no proof"
        return "\n".join([headline, *_table(rows)])


def _table(rows: Sequence[Row]) -> Iterator[str]:
    # The line that pins a failure must stay whole.
    return (f"  {heading:<11}  {text if heading == 'to pin it' else shown(text)}" for heading, text in rows if text)
