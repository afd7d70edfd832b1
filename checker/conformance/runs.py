"""One run: a new driver gets calls one after the other, and the oracle checks each answer."""

import contextlib
from collections.abc import Callable, Iterable, Iterator, Sequence

from attrs import Factory, field

from clusterproof.checker.conformance.driver import Driver, DriverError
from clusterproof.checker.conformance.moves import WAIT, Move
from clusterproof.checker.conformance.oracle import Explanations, Oracle, OracleResult
from clusterproof.checker.conformance.reports import Failure, Reached, Row, answered, listed, state_rows, why_wrong
from clusterproof.checker.conformance.session import CallResult, Session
from clusterproof.data_classes import define
from clusterproof.runtime.instances import text_of


@define(eq=False, kw_only=True)
class Tester:
    """The settings and counts that all runs of a test share."""

    oracle: Oracle
    make: Callable[[], Driver]
    moves: Sequence[Move]
    """All moves except waiting."""
    waits: bool
    """Whether the driver lets time pass."""
    timeout: float | None
    reached: Reached = Factory(Reached)

    @contextlib.contextmanager
    def run(self) -> Iterator[Run]:
        """A run from the beginning."""
        self.reached.runs += 1
        run = None
        try:
            with Session(self.make, self.timeout) as session:
                run = Run(self, session, self.oracle.initial())
                run.observe()
                yield run
        except DriverError as error:
            if run is None or run.failure is None:  # else close() has failed because the code is broken
                error.add_note(
                    f"  after {', '.join(map(str, run.moves))}" if run and run.moves else "  before any call"
                )
                raise

    def along(self, moves: Iterable[Move]) -> Run:
        """Run these moves, and skip each one whose answer is not specified when its turn comes."""
        with self.run() as run:
            for move in moves:
                if run.failure is None and self.oracle.can_check(run.now, move):
                    run.take(move)
        return run

    def waiting(self, now: Explanations) -> list[Move]:
        """The times that are worth waiting: a second, until just before the next timer, and until it is due."""
        due = self.oracle.seconds_to_timer(now) if self.waits else 0
        return [Move(WAIT, seconds=max(seconds, 1)) for seconds in (1, due - 1, due) if self.waits]


@define(eq=False)
class Run:
    """One run of a test."""

    tester: Tester
    session: Session
    now: Explanations
    """The explanations of the answers so far."""
    moves: list[Move] = field(init=False, factory=list)
    lines: list[str] = field(init=False, factory=list)
    """Each call with its answer, for the report."""
    failure: Failure | None = field(init=False, default=None)
    """The first wrong answer, which ends the run."""

    def take(self, move: Move) -> None:
        """Make a call whose answer is specified, and check the answer."""
        oracle = self.tester.oracle
        answer = self.session.answer(move.method, oracle.arguments(self.now, move) or ())
        self.note(move, answer)
        outcome = oracle.check_answer(self.now, move, answer)
        if not outcome.after:
            self.fail(*why_wrong(oracle, self.now, move, answer, outcome), answer)
            return
        self.now = outcome.after
        if outcome.steps:
            self.tester.reached.marks.update(sorted(set.intersection(*(set(step.marks) for step in outcome.steps))))
        self.observe()
        if self.failure is None:
            self._check_properties(outcome)

    def note(self, move: Move, answer: CallResult, prefix: str = "") -> None:
        """Count a call, and keep it for the report."""
        reached = self.tester.reached
        reached.calls += 1
        (reached.refused if answer.kind == "refused" and move.call else reached.accepted)[move.method] += 1
        self.moves.append(move)
        self.lines.append(prefix + answered(move, answer))

    def observe(self) -> None:
        """Compare the fields that the driver can see, if any."""
        if hasattr(self.session.driver, "observe"):
            outcome = self.tester.oracle.check_state(self.now, self.session.hook("observe"))
            if not outcome.after:
                rows = [*listed("observed", outcome.differences), *state_rows(self.tester.oracle, "expected", self.now)]
                self.fail("the code is in a state that the specification does not allow", rows)
            self.now = outcome.after

    def fail(self, says: str, rows: Sequence[Row], answer: CallResult | None = None) -> None:
        """End the run."""
        moves, lines = tuple(self.moves), tuple(self.lines)
        self.failure = Failure(says=says, moves=moves, lines=lines, rows=tuple(rows), answer=answer)

    def _check_properties(self, outcome: OracleResult) -> None:
        """Fail if every explanation of the run violates a property. Runs can be longer than those of a check."""
        machine = self.tester.oracle.machine
        for broken in ([*map(machine.broken_by, outcome.steps)], [machine.broken(each.state) for each in self.now]):
            if broken and all(broken):
                false = [" ".join([f"{c.property_name}: {c.says}", *map(text_of, c.about)]) for c, *_ in broken]
                rows = [*listed("false", false), *state_rows(self.tester.oracle, "after it", self.now)]
                self.fail("the code follows the specification, and both break a property", rows)
                return
