"""The result of a check: a verdict for each property and object, the searches, and the assumptions."""

from collections.abc import Callable, Iterable, Mapping
from typing import Any, Self

import attrs

from clusterproof.checker.results.audit import Audit, SecondOpinion, Ticking
from clusterproof.checker.results.cell import EventCell
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.checker.results.coverage import Coverage
from clusterproof.checker.results.displayed import Displayed
from clusterproof.checker.results.event_names import stored_event, with_event_names
from clusterproof.checker.results.evidence import ON_EVERY_STATE, Judged, Kind, Source
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.checker.results.reductions import Reduction, in_order, is_reduced, reductions_json
from clusterproof.checker.results.scenarios import PlayedScenarios
from clusterproof.checker.results.statistics import FunctionStatistics
from clusterproof.checker.results.stop_reason import StoppedBy, StopReason, stopped_by
from clusterproof.checker.results.trace import ERROR_KIND, Trace
from clusterproof.checker.results.variety import FieldVariety
from clusterproof.checker.results.verdict import FailOn, Verdict, combined, exit_code
from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.limits import Effect, Limit
from clusterproof.notices import Notice, Place
from clusterproof.wording import with_object

VERSION = 1
"""The format version of the JSON result."""

NO_MACHINE_CODE = "the search was slow: there is no compiled code for this machine, and numba is missing"
"""The line in `diagnostics` if a fast engine could not run."""

PropertyKey = tuple[str, str]
"""The name of a property, and the object that it is about."""


@frozen(kw_only=True)
class PropertyResult(Judged, Displayed):
    """The verdict on one property and object.

    `name` and `object_name` say which. `verdict` is None if the property was not checked, and `reason` explains any
    answer but PROVED.
    """

    name: str
    object_name: str = ""
    kind: str = "always"
    doc: str = ""
    code: str = ""
    """The code by which users accept it, if no trace explains it and no cell stands for it."""
    needs: str = ""
    """The missing action or setting, if the property was not checked."""
    traces: tuple[Trace, ...] = ()
    """The shortest counterexample for each refuted claim, shortest first. For `reachable`, the witnesses."""
    reductions: frozenset[Reduction] = attrs.field(default=frozenset(), eq=False)
    """The reductions of the search that gave the verdict."""
    limits: tuple[Limit, ...] = ()
    """What the search has left out, although it could change the verdict. Only `limited` adds one."""
    broken_now: tuple[Contradiction, ...] = ()
    """What a dump shows to be broken, if that alone explains the verdict; empty if there is any further doubt."""

    def __str__(self) -> str:
        word = "not checked" if self.verdict is None else self.verdict.value
        return ": ".join([with_object(*self.key), word, *filter(None, [self.reason])]) + but(self.caveats)

    @property
    def borrows_its_trace(self) -> bool:
        """Whether its first trace is that of another workload, which the same shortage of capacity strikes."""
        return any(each.shortage and each.object_name != self.object_name for each in self.traces[:1])

    @property
    def caveats(self) -> tuple[Limit, ...]:
        """The limits of a proof that stands, or of the simulations in its place."""
        return self.limits if self.verdict is Verdict.PROVED or self.is_simulated else ()

    @property
    def key(self) -> PropertyKey:
        """The names of the property and of the object."""
        return self.name, self.object_name

    @property
    def vacuous(self) -> bool:
        """Whether the property was in scope but made no claim about any state."""
        return any(each.kind is Kind.NO_CLAIM for each in self.evidence)

    @property
    def untested(self) -> bool:
        """Whether it was searched, but no step puts it to the test. It then has no verdict, and fails no run."""
        return self.decided_by is Kind.UNTESTED

    @property
    def is_simulated(self) -> bool:
        """Whether its simulations answer for a search that was too large. It then has no verdict, and fails no run."""
        return self.decided_by is Kind.PASSED_SIMULATIONS

    @property
    def found_nothing(self) -> bool:
        """Whether a random search has tested it, without a counterexample."""
        return self.decided_by is Kind.PASSED_SAMPLES

    @property
    def is_disputed(self) -> bool:
        """Whether a run, the audit, the kernel or another search has contradicted its search."""
        return self.decided_by is Kind.CONTRADICTION

    @property
    def is_voided(self) -> bool:
        """Whether it is UNDETERMINED because the model leaves something out."""
        return self.verdict is Verdict.UNDETERMINED and bool(voiding(self.limits))

    @property
    def is_gap(self) -> bool:
        """Whether a random search leaves it UNDETERMINED for another reason than chance. A goal may be met by luck."""
        if self.verdict is not Verdict.UNDETERMINED or self.found_nothing:
            return False
        is_cut = any(isinstance(each, StopReason) for each in self.reasons)
        return self.kind != "reachable" or self.vacuous or is_cut

    @property
    def counts_as(self) -> Verdict | None:
        """The verdict for the exit code."""
        return Verdict.PROVED if self.untested or self.is_simulated else self.verdict

    @property
    def rests_on_every_state(self) -> bool:
        """Whether another state could change the verdict."""
        return self.decided_by in ON_EVERY_STATE

    @property
    def rests_on(self) -> frozenset[Reduction]:
        """The reductions that have to be sound for the verdict to be right. A trace that replays needs none."""
        return self.reductions if self.verdict is not None and self.rests_on_every_state else frozenset()

    @property
    def needs_audit(self) -> bool:
        """Whether it is PROVED by a search that left something out, and that has no stricter audit of its own."""
        is_audited = Reduction.PERSISTENT_SETS in self.rests_on and Reduction.COMPOSITION not in self.rests_on
        return self.verdict is Verdict.PROVED and is_reduced(self.rests_on) and not is_audited

    def keeping(self, traces: Iterable[Trace], source: Source, doubt: str | Notice) -> Self:
        """The result with only these of its traces. doubt: why the others do not count, in case none is left."""
        kept = attrs.evolve(self, traces=tuple(traces))
        return kept if kept.traces else kept.with_evidence(Kind.DOUBT_ABOUT_TRACES, source, doubt)


def limited(result: PropertyResult, limits: Iterable[Limit]) -> PropertyResult:
    """Decide whether a proof stands with these limits. A trace that replays stands in any case."""
    return apply_limits(result, limits) if result.rests_on_every_state else result


def apply_limits(result: PropertyResult, limits: Iterable[Limit]) -> PropertyResult:
    """Apply limits to a result that a state beyond them could change."""
    result = attrs.evolve(result, limits=tuple(dict.fromkeys((*result.limits, *limits))))
    is_misspelt = any(each.kind is LimitKind.UNKNOWN_LABEL for each in result.limits)  # so it may have made no claim
    has_passed = result.verdict is Verdict.PROVED or result.is_simulated or result.found_nothing
    if (void := voiding(result.limits)) and (has_passed or (result.vacuous and is_misspelt)):
        return result.with_evidence(Kind.GAP, Source.MODEL, *map(str, void))
    if result.verdict is Verdict.REFUTED:  # a goal that no state meets
        return result.explained(*result.reasons, *map(str, result.limits))
    return result


def unless_voided(result: PropertyResult, limits: Iterable[Limit]) -> PropertyResult:
    """The result of random runs. That they have found nothing says nothing if a limit would void even a proof."""
    return apply_limits(result, voiding(limits)) if result.found_nothing else result


def voiding(limits: Iterable[Limit]) -> list[Limit]:
    """The limits that leave no proof."""
    return [each for each in limits if each.kind.effect is Effect.VOIDS]


def but(limits: Iterable[Limit]) -> str:
    """The words that follow a verdict with these limits."""
    given = [*limits]
    return " ".join([f", but {given[0].after_a_comma()}", *map(str, given[1:])]) if given else ""


@frozen(kw_only=True)
class SearchCounts:
    """The counts of one search, and how it ended."""

    symmetry: str = "none"
    """The ids by which states were merged, or "none"."""
    told_apart: tuple[tuple[str, str], ...] = ()
    """The functions because of which symmetry reduction was dropped, each with the name of the id type."""
    full_states: int = 0
    """An upper bound on the states without merging; 0 if unknown. docs/adr/symmetry.md says when it is exact."""
    states: int = 0
    transitions: int = 0
    stuttering: int = 0
    """The number of outcomes that changed nothing."""
    depth: int = 0
    seconds: float = 0.0
    cut: StopReason | None = None
    """The reason why the search stopped early; None if it did not."""
    exhausted: tuple[str, ...] = ()
    """The pools that ran out of ids."""
    first_look: bool = False
    """Whether it stopped at a limit, and another search took over."""
    chance_missed: float = 0.0
    """The probability of a fingerprint collision."""
    resumed: bool = False
    """Whether the result comes from a checkpoint."""
    beyond: int = 0
    """The number of states that violate the constraint. The search did not expand them."""
    disk_bytes: int = 0
    """The size of the temporary files that the search used for lack of memory."""

    @property
    def exhaustive(self) -> bool:
        """Whether it saw every state of the scope."""
        return self.cut is None and not self.exhausted

    @property
    def is_too_large(self) -> bool:
        """Whether a bound on time, memory or states has stopped it, and no other search took over."""
        return not self.first_look and stopped_by(self.cut) in (StoppedBy.SECONDS, StoppedBy.MEMORY, StoppedBy.STATES)


@frozen(kw_only=True)
class Exploration(SearchCounts):
    """One search of a check."""

    properties: tuple[str, ...] = ()
    """The names of the properties that were checked."""
    merged: bool = False
    """Whether partial-order reduction was used. The counts are then those of the kept states."""
    varied: tuple[FieldVariety, ...] = ()
    """The fields with the most values, if a bound on time, memory or states has stopped it."""


@frozen(kw_only=True)
class CheckResult(Displayed):
    """The complete result of a check. Counts are sums over the searches.

    `properties` has a `PropertyResult` for each property and object, and `traces` has the counterexamples.
    """

    engine: str
    timing: str
    properties: tuple[PropertyResult, ...] = ()
    explorations: tuple[Exploration, ...] = ()
    notices: tuple[Notice, ...] = ()
    """Its assumptions, and those of its warnings that are only about speed."""
    never_fired: tuple[str, ...] = ()
    """The actions that never changed a state."""
    never_struck: tuple[str, ...] = ()
    """The faults that never changed a state, and are not known to be harmless."""
    idle_faults: tuple[str, ...] = ()
    """The faults with a budget that never changed a state or restarted a process, even if they have no object."""
    harmless_faults: tuple[str, ...] = ()
    """The user's faults that have restarted a process or written to the state, although it stayed the same."""
    marks: tuple[str, ...] = ()
    marks_missing: tuple[str, ...] = ()
    """The `cover` marks that were never reached."""
    diagnostics: tuple[str, ...] = ()
    """Findings that influence no verdict."""
    warnings: tuple[str, ...] = ()
    """Likely mistakes, such as values outside the type of their field."""
    seconds: float = 0.0
    peak_mib: float = 0.0
    coverage: Coverage | None = None
    """The coverage of a random search; None for an exhaustive one."""
    verified: str = ""
    """The result of `--verify`, if it was requested."""
    statistics: tuple[FunctionStatistics, ...] = ()
    """The number of calls of each function."""
    unmerged: tuple[str, ...] = ()
    """The actions that prevented partial-order reduction."""
    audit: Audit | None = None
    """None if no proof needed an audit."""
    second_opinion: SecondOpinion | None = None
    """None if the kernel was not asked."""
    ticking: Ticking | None = None
    """None if no proof had to be repeated between two timers."""
    cells: tuple[EventCell, ...] = ()
    """For a check of events, the verdict on each workload and event."""
    scenarios: PlayedScenarios = attrs.Factory(PlayedScenarios)
    """With events, the runs of the cluster as it is written."""

    @property
    def caveats(self) -> dict[Limit, list[str]]:
        """The limits of the proofs that stand, each with the names of its properties."""
        return grouped(dict.fromkeys((limit, one.name) for one in self.properties for limit in one.caveats).keys())

    @property
    def shown_caveats(self) -> dict[Limit, list[str]]:
        """The limits that short reports name. With a table, they are those of its cells, each with its events."""
        if not self.cells:
            return self.caveats
        return grouped(dict.fromkeys((limit, cell.event) for cell in self.cells for limit in cell.caveats).keys())

    @property
    def assumptions(self) -> tuple[str, ...]:
        """What the verdicts rest on."""
        return tuple(each.text for each in self.notices if each.place is not Place.SPEED)

    @property
    def states(self) -> int:
        """The number of states that were found."""
        return sum(one.states for one in self.explorations)

    @property
    def symmetry(self) -> str:
        """The ids by which states were merged, or "none"."""
        found = dict.fromkeys(one.symmetry for one in self.explorations if one.symmetry != "none")
        return "; ".join(found) or "none"

    @property
    def reductions(self) -> frozenset[Reduction]:
        """The reductions that some verdict rests on."""
        return frozenset().union(*(one.rests_on for one in self.properties))

    @property
    def reduced(self) -> bool:
        """Whether a reduction left out states, so that the counts are not those of all states."""
        return any(is_reduced(one.reductions) for one in self.properties)

    @property
    def full_states(self) -> int:
        """The largest number of states that there could be without merging; 0 if unknown."""
        counted = all(one.full_states for one in self.explorations if one.symmetry != "none")
        return sum(one.full_states or one.states for one in self.explorations) if counted else 0

    @property
    def beyond(self) -> int:
        """The number of states that violate the constraint of the system."""
        return sum(one.beyond for one in self.explorations)

    @property
    def disk_bytes(self) -> int:
        """The largest size of the temporary files that a search used for lack of memory."""
        return max((one.disk_bytes for one in self.explorations), default=0)

    @property
    def transitions(self) -> int:
        """The number of outcomes that changed the state; equal successors count separately."""
        return sum(one.transitions for one in self.explorations)

    @property
    def stuttering(self) -> int:
        """The number of outcomes that changed nothing."""
        return sum(one.stuttering for one in self.explorations)

    @property
    def depth(self) -> int:
        """The distance of the farthest state from the start, in steps."""
        return max((one.depth for one in self.explorations), default=0)

    @property
    def chance_missed(self) -> float:
        """The probability that a fingerprint collision made a search miss states."""
        return sum(one.chance_missed for one in self.explorations)

    @property
    def exhaustive(self) -> bool:
        """Whether every search saw every state of its scope, up to its reductions."""
        decisive = [one for one in self.explorations if not one.first_look]
        return bool(decisive) and all(one.exhaustive for one in decisive)

    @property
    def is_interrupted(self) -> bool:
        """Whether Ctrl-C has ended a search or a test of its proofs, or has come between two of them."""
        cuts = (each.cut for each in (*self.explorations, self.audit, self.second_opinion, self.ticking) if each)
        answers: tuple[Judged, ...] = *self.properties, *self.cells
        return StoppedBy.USER in map(stopped_by, cuts) or any(one.is_stopped_by(StoppedBy.USER) for one in answers)

    @property
    def verdict(self) -> Verdict | None:
        """The most serious verdict, None if nothing was checked."""
        return combined(one.verdict for one in self.properties)

    @property
    def not_checked(self) -> tuple[PropertyResult, ...]:
        """The properties that were not checked."""
        return tuple(one for one in self.properties if one.verdict is None)

    @property
    def traces(self) -> tuple[Trace, ...]:
        """All traces, in the order of the properties."""
        return tuple(trace for one in self.properties for trace in one.traces)

    @property
    def error_traces(self) -> tuple[Trace, ...]:
        """The runs after which the specification raises an exception."""
        return tuple(trace for trace in self.traces if trace.kind == ERROR_KIND)

    def allows(self, one: PropertyResult, fail_on: FailOn) -> bool:
        """Whether an UNDETERMINED verdict of this search passes. After random runs, only chance is an excuse."""
        return fail_on == "refuted" and not (self.engine == "explore" and one.is_gap)

    def exit_code(self, fail_on: FailOn = "undetermined") -> int:
        """The exit code for the verdicts alone, without accepted findings, mistakes and unread input.

        fail_on: "refuted" allows UNDETERMINED. After a random search, it does so only where chance is the reason.
        """
        verdicts = [*(one.counts_as for one in self.properties), *(each.verdict for each in self.cells)]
        is_allowed = all(self.allows(one, fail_on) for one in self.properties)
        return exit_code(verdicts, fail_on if is_allowed else "undetermined")

    def to_json(
        self, fail_on: FailOn = "undetermined", trace_json: Callable[[Trace], Any] | None = None
    ) -> dict[str, Any]:
        """The result as JSON.

        trace_json: converts a trace; by default its fields are written as they are.
        """
        written = trace_json or trace_fields
        covered = {} if self.coverage is None else {"coverage": self.coverage.to_json()}
        verified = {"verified": self.verified} if self.verified else {}
        return {
            "version": VERSION,
            "exit_code": self.exit_code(fail_on),
            "engine": self.engine,
            "exhaustive": self.exhaustive,
            "timing": self.timing,
            "states": self.states,
            "transitions": self.transitions,
            "stuttering": self.stuttering,
            "depth": self.depth,
            "seconds": round(self.seconds, 3),
            "peak_mib": round(self.peak_mib, 1),
            "chance_missed": self.chance_missed,
            "assumptions": [*self.assumptions],
            "reductions": reductions_json(self.reductions),
            "audit": self.audit and self.audit.to_json(),
            "explorations": [*map(_exploration_json, self.explorations)],
            "not_checked": [
                {"name": one.name, "object": one.object_name, "needs": one.needs or one.reason}
                for one in self.not_checked
            ],
            "properties": [
                {
                    "name": one.name,
                    "object": one.object_name,
                    "verdict": one.verdict.value,
                    "reason": one.reason,
                    "reductions": [each.title for each in in_order(one.rests_on)],
                    **({"limits": [each.to_json() for each in one.limits]} if one.limits else {}),
                    "trace": written(one.traces[0]) if one.traces and not one.borrows_its_trace else None,
                }
                for one in self.properties
                if one.verdict is not None
            ],
            **({"kernel": self.second_opinion.to_json()} if self.second_opinion else {}),
            **({"ticking": self.ticking.to_json()} if self.ticking else {}),
            **({"cells": [each.to_json() for each in self.cells]} if self.cells else {}),
            **({"scenarios": self.scenarios.to_json()} if self.scenarios else {}),
            **covered,
            **verified,
            **({"warnings": list(self.warnings)} if self.warnings else {}),
        }


def _exploration_json(one: Exploration) -> dict[str, Any]:
    return {
        "slice": "whole",  # the format keeps this key and `cut_away`
        "properties": list(one.properties),
        "cut_away": [],
        "symmetry": one.symmetry,
        "states": one.states,
        **_full(one),
        **({"beyond": one.beyond} if one.beyond else {}),
        **({"disk_bytes": one.disk_bytes} if one.disk_bytes else {}),
    }


def _full(one: Exploration) -> dict[str, int | str]:
    merged: dict[str, int | str] = {"orders": "merged"} if one.merged else {}
    return {"full_states": one.full_states, **merged} if one.full_states else merged


def trace_fields(trace: Trace) -> dict[str, Any]:
    """The fields of a trace, for JSON."""
    fields: dict[str, Any] = _plain(attrs.asdict(with_event_names(trace, stored_event)))
    return fields


def _plain(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {str(key): _plain(inner) for key, inner in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(inner) for inner in value]
    return value if value is None or isinstance(value, (bool, int, float, str)) else str(value)
