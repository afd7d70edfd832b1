"""The data of a check's report, shared by the first screen, the details and the HTML page."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

from clusterproof.assumption_kinds import BudgetAssumption, UnmodelledObject
from clusterproof.checker.check.summary import SpeedWarning
from clusterproof.checker.inputs.targets.omissions import unread_count
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.inputs.targets.subject import Subject
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.conclusion.answers import Answer, is_expected
from clusterproof.checker.reports.conclusion.expected import JudgedResult
from clusterproof.checker.reports.conclusion.unread import errors_of
from clusterproof.checker.reports.diagnostics.findings import repeated_traces
from clusterproof.checker.reports.files.evidence_files import Evidence, distinct_traces, trace_names
from clusterproof.checker.reports.terminal.capacity import capacity_sentence
from clusterproof.checker.reports.terminal.layout import Terminal
from clusterproof.checker.reports.words import WITHOUT_RECOVERY, command_of, file_command
from clusterproof.checker.results.cell import MAY_WAIT, NOT_ASKED, SIMULATED, WORKER_LOST
from clusterproof.checker.results.reasons import joined_reasons
from clusterproof.checker.results.result import CheckResult
from clusterproof.checker.results.stop_reason import ALL_DECIDED
from clusterproof.checker.results.trace import Trace
from clusterproof.checker.results.verdict import Verdict, combined
from clusterproof.data_classes import frozen
from clusterproof.errors import UnsupportedStep
from clusterproof.limits import Effect, Limit
from clusterproof.wording import counted

if TYPE_CHECKING:
    from clusterproof.models.kubernetes.api.omissions import Omission

ALL_PROVED = "everything that was checked is PROVED"


@frozen(kw_only=True)
class ReportData:
    """A result, with its subject and the options of its report."""

    subject: Subject
    result: CheckResult
    evidence: Evidence
    exit_code: int
    terminal: Terminal
    judgement: JudgedResult
    command: str = "check"
    more: Sequence[str] = ()
    """The arguments that repeat the command and are not part of the request, such as `--part 1/4`."""
    statistics: bool = False
    strict: bool = False
    """Whether warnings change the exit code."""
    selects_rows: bool = False
    """Whether `--workload` has left out some rows of the table."""
    errors: Sequence[Omission] = ()
    """What could not be read, and fails the run."""

    @property
    def asked(self) -> Request:
        """The request of the user."""
        return self.subject.asked or self.subject.request

    @property
    def answers(self) -> list[Answer]:
        """The verdicts, with accepted and known findings marked."""
        return self.judgement.answers

    @property
    def verdicts_by_property(self) -> dict[str, set[Verdict]]:
        """The verdicts of all objects for each property that was checked."""
        verdicts: dict[str, set[Verdict]] = {}
        for one in self.result.properties:
            if one.verdict is not None:
                verdicts.setdefault(one.name, set()).add(one.verdict)
        return verdicts

    @property
    def has_table(self) -> bool:
        """Whether some cell has anything to show."""
        return any(each.word != NOT_ASKED for each in self.result.cells)

    @property
    def own_limits(self) -> list[Limit]:
        """The limits that short reports name, without those that the heading has."""
        return [each for each in self.result.shown_caveats if each not in self.subject.input_limits]

    def about_the_input(self, said: str) -> list[str]:
        """The sentences of the heading that hold for the whole input. said: the answer above them."""
        limits = (each for each in self.subject.input_limits if each.as_clause().lower() not in said.lower())
        return [*map(str, limits), *self.subject.blind_spots.values()]

    @property
    def has_limits(self) -> bool:
        """Whether the first screen qualifies some proof."""
        return bool(self.own_limits) or any(each.word == MAY_WAIT for each in self.result.cells)

    @property
    def without_recovery(self) -> list[str]:
        """The warning for a check file whose properties replace recovery. Even `--strict` lets it pass."""
        return [WITHOUT_RECOVERY] if self.subject.omits_recovery and not self.asked.properties else []

    @property
    def assumed(self) -> list[str]:
        """The assumptions that are not shown with the scope or the warnings."""
        return [line for line in self.result.assumptions if not isinstance(line, BudgetAssumption | UnmodelledObject)]

    @property
    def never_happened(self) -> list[str]:
        """Requested faults and actions that changed nothing, as sentences."""
        result = self.result
        if not result.exhaustive or self.subject.elsewhere:
            return []  # they may only happen later, or in another part
        struck = [name.rpartition(".")[2].replace("_", "-") for name in result.never_struck]
        fired = [name for name in result.never_fired if name not in self.subject.machinery]
        return [f"The fault {name} never happened." for name in struck] + [f"{name} never happened." for name in fired]

    @property
    def without_object(self) -> list[str]:
        """Named properties that are about no object, as sentences."""
        if not self.result.properties and not self.result.explorations:
            return []  # no search has looked for objects
        return [*self.subject.without_object(one.name for one in self.result.properties).values()]

    @property
    def warnings(self) -> list[str]:
        """The warnings, such as values outside their type, actions without effect, ignored fields."""
        of_input = [*self.subject.file_warnings, *self.subject.warnings]
        return [*self.without_object, *self.result.warnings, *of_input, *self.never_happened]

    @property
    def mistake_warnings(self) -> list[str]:
        """The mistakes that only warn."""
        return [each.mistake.text for each in self.judgement.mistakes if each.answer.state == "warning"]

    @property
    def loses_no_worker(self) -> bool:
        """Whether the answer about the user's own nodes is no, although no cell fails, because all pods may wait."""
        words = {each.word for each in self.result.cells if each.event == WORKER_LOST} - {NOT_ASKED}
        is_whole = not (self.selects_rows or self.subject.part)
        return (
            is_whole and words == {MAY_WAIT} and self.subject.inputs is not None and self.subject.inputs.has_real_nodes
        )

    @property
    def strict_warnings(self) -> list[str]:
        """The limits and warnings that `--strict` counts. Which search is faster is no fault of the specification."""
        caveats = {**self.result.caveats, **self.result.shown_caveats}
        limits = [str(each) for each in caveats if each.kind.effect is Effect.WEAKENS]
        return [
            *self.mistake_warnings,
            *limits,
            *(["No workload has to recover without the lost worker."] if self.loses_no_worker else []),
            *(
                capacity_sentence(e)
                for e in self.subject.capacity
                if e.is_asked and e.worst.added_by and not e.is_drain
            ),
            *(each for each in self.warnings if not isinstance(each, SpeedWarning)),
        ]

    @property
    def cut(self) -> str:
        """Why not all states of the scope were seen; empty if they were."""
        result = self.result
        if not result.explorations:
            return "nothing was searched"
        if result.exhaustive and not self.subject.incomplete:
            return ""
        reasons = [self.subject.incomplete, *(one.cut or "" for one in result.explorations if not one.first_look)]
        pools = [pool for one in result.explorations for pool in one.exhausted]
        reasons += [f"no id left in {pool}" for pool in pools if not isinstance(pool, UnsupportedStep)]
        reasons += ["some steps could not be followed" for pool in pools if isinstance(pool, UnsupportedStep)]
        if not any(reasons):  # only the first look at the whole took place, and that proves nothing
            reasons = [one.reason for one in result.properties if one.verdict is Verdict.UNDETERMINED]
        return joined_reasons(str(each) for each in reasons if each) or ALL_DECIDED

    def command_line(self, *more: str) -> str:
        """The command line that repeats the run, with these arguments added."""
        return command_of(self.asked, self.command, *self.more, *more)

    @cached_property
    def repeated(self) -> dict[int, Trace]:
        """The `repeated_traces` of the result."""
        return repeated_traces(self.result.properties)

    def replay_command(self, trace: Trace) -> str:
        """The command that replays a trace. If the trace has no file, a command that writes it comes first."""
        path, target = self.evidence.traces.get(id(trace)), self.subject.request.target
        if path is not None:
            return file_command("replay", path, target)
        distinct = distinct_traces(self.result, self.repeated)
        name = next(name for each, name in trace_names(distinct) if each is trace)
        return f"{self.command_line('--out', 'traces')}; {file_command('replay', Path('traces', name), target)}"

    def exit_line(self) -> str:
        """The exit code with its reason, and the counts of what that reason does not cover."""
        limits = ", with the caveats above" if self.exit_reason == ALL_PROVED and self.has_limits else ""
        of_input = (printable(each.briefly()) for each in self.subject.input_limits)
        return "; ".join([f"exit code {self.exit_code}: {self.exit_reason}{limits}", *self.exit_counts, *of_input])

    @property
    def exit_counts(self) -> list[str]:
        """What the reason for the exit code does not cover, each as a clause with a number."""
        unread = unread_count({*errors_of(self.subject), *self.subject.omitted})
        return [each for each in (self.simulated_count, unread) if each]

    @property
    def simulated_count(self) -> str:
        """The clause that counts the cells which read `simulated`; empty if there are none."""
        count = sum(each.word == SIMULATED for each in self.result.cells)
        return f"{counted(count, 'result')} {'was' if count == 1 else 'were'} only simulated" if count else ""

    @property
    def why_no_answer(self) -> str:
        """Why the run cannot deny that there are findings; empty if it can. A random search never decides."""
        if self.exit_code:
            return self.exit_reason
        is_open = combined(self.judgement.verdicts) is Verdict.UNDETERMINED and not self.result.coverage
        return "something is UNDETERMINED" if is_open else ""

    @property
    def exit_reason(self) -> str:
        """Why the run passes or fails."""
        worst = combined(self.judgement.verdicts)
        reasons = {
            0: "no counterexample was found" if self.result.coverage or self.simulated_count else ALL_PROVED,
            1: "something is REFUTED",
            2: "nothing was checked",
            3: "something is UNDETERMINED",
            4: "something is an ERROR",
        }
        reason = reasons[self.exit_code]
        has_tried_nothing = self.result.verdict is None and not self.simulated_count
        if self.exit_code == 0 and self.subject.is_emptied:
            reason = "the change removes the last workload"
        elif self.exit_code == 0 and has_tried_nothing and any(e.is_unchanged for e in self.result.cells):
            reason = "nothing that is checked has changed"
        elif self.exit_code == 0 and has_tried_nothing and any(e.word == MAY_WAIT for e in self.result.cells):
            reason = "no pod has to recover"
        elif self.exit_code == 0 and has_tried_nothing:
            reason = "this part has nothing to check" if self.subject.part else "no step tests these properties"
        elif self.exit_code == 0 and any(each.is_excused for each in self.answers):
            what = "is broken now" if self.subject.contradictions else "has no answer"
            reason = f"what {what} is accepted, and stays UNDETERMINED"
        elif self.exit_code == 0 and any(map(is_expected, self.answers)):
            reason = "every finding is accepted or known"
        elif self.exit_code == 1 and any(each.fails for each in self.judgement.mistakes):
            also = f"{reason}, and " if self.judgement.unexpected else ""
            reason = f"{also}the manifests have a MISTAKE"
        elif self.exit_code == 2 and self.errors:
            reason = "the results do not cover all of the manifests"
        elif self.exit_code == 2 and self.result.coverage and not self.result.coverage.walks:
            reason = "the time ran out before the first random run"
        elif self.exit_code == 2 and self.evidence.has_failed:
            reason = "a file could not be written"
        if self.exit_code == 3 and worst in (Verdict.PROVED, None) and self.strict:
            what = "warnings" if self.warnings or self.mistake_warnings else "caveats"
            reason = f"there are {what}, and --strict was given"
        elif self.exit_code == 0 and worst is Verdict.UNDETERMINED and not self.result.coverage:
            reason = "UNDETERMINED is allowed"
        return reason
