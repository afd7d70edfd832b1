"""What searches find out besides their answers."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Self

from attrs import field

from clusterproof.checker.results.result import Exploration
from clusterproof.checker.results.statistics import FunctionStatistics
from clusterproof.checker.results.stop_reason import StoppedBy, StopReason, stopped_by
from clusterproof.checker.searching.answers import EngineRun
from clusterproof.checker.searching.memory import peak_mib
from clusterproof.compiled import Compiled
from clusterproof.data_classes import define

LIMITS_OF_PROOFS = {StoppedBy.STATES, StoppedBy.SECONDS, StoppedBy.MEMORY}
"""After these, other searches take over from one in which reports are written last."""


@define(eq=False)
class Noted:
    """What the searches of a check found out. The fields are those of CheckResult, or explained there.

    possible_marks: those that may have been reached. assumptions: in addition to those of the system. error: of a
    function of the specification.
    """

    explorations: list[Exploration] = field(factory=list)
    diagnostics: list[str] = field(factory=list)
    warnings: list[str] = field(factory=list)
    fired: set[str] = field(factory=set)
    marks: set[str] = field(factory=set)
    possible_marks: set[str] = field(factory=set)
    assumptions: list[str] = field(factory=list)
    statistics: list[FunctionStatistics] = field(factory=list)
    engine: str = ""
    error: str = ""
    interrupted: bool = False
    peak_mib: float = 0.0

    @classmethod
    def of(
        cls, part: Compiled, run: EngineRun, *, first_look: StopReason | None = None, cut_away: Sequence[str] = ()
    ) -> Self:
        """What one search found out.

        first_look: the bound at which it is only a first look at the whole system. So is a search in which reports are
        written last: what it leaves open at one of its limits is searched in all orders.
        """
        explorations = [
            Exploration(
                part=_part_name(part),
                properties=tuple(dict.fromkeys(answer.about.judged.name for answer in one.answers)),
                cut_away=tuple(cut_away),
                symmetry=one.symmetry,
                full_states=one.full_states,
                states=one.states,
                transitions=one.transitions,
                stuttering=one.stuttering,
                depth=one.depth,
                seconds=one.seconds,
                cut=one.cut,
                exhausted=one.exhausted,
                first_look=first_look is not None
                and (one.cut == first_look or (one.postponed and stopped_by(one.cut) in LIMITS_OF_PROOFS)),
                chance_missed=one.chance_missed,
                resumed=one.resumed,
                beyond=one.beyond,
                disk_bytes=one.disk_bytes,
                merged=one.postponed,
            )
            for one in (*run.earlier, run)
        ]
        return cls(
            explorations=explorations,
            diagnostics=list(run.diagnostics),
            warnings=part.schema.types.warnings,
            fired={f"{instance.component}.{instance.name}" for instance in run.fired},
            marks=set(run.marks),
            possible_marks=set(run.possible_marks),
            assumptions=_promised_symmetry(part, run),
            statistics=list(run.statistics),
            engine=run.engine,
            error=run.error,
            interrupted=stopped_by(run.cut) is StoppedBy.USER,
            peak_mib=peak_mib(),
        )

    def join(self, later: Noted) -> None:
        """Add what later searches found out."""
        self.explorations += later.explorations
        self.diagnostics += later.diagnostics
        self.warnings += later.warnings
        self.fired |= later.fired
        self.marks |= later.marks
        self.possible_marks |= later.possible_marks
        self.assumptions += later.assumptions
        self.statistics += later.statistics
        self.engine = later.engine if self.engine != "learned" else self.engine
        self.error = self.error or later.error
        self.interrupted = self.interrupted or later.interrupted
        self.peak_mib = max(self.peak_mib, later.peak_mib)


def _promised_symmetry(part: Compiled, run: EngineRun) -> list[str]:
    """What is assumed of declared ids by which states were merged: many have too many orders to try them all."""
    merged = {hint for one in (*run.earlier, run) for hint in one.merged}
    names = (getattr(hint, "__name__", hint) for hint in part.system.symmetric if hint in merged)
    return [f"no function depends on the order of {name}s, as symmetric=[{name}] says" for name in names]


def _part_name(part: Compiled) -> str:
    """The objects in a slice, as its name."""
    if not part.cut:
        return "whole"
    kept = (slot for slot in part.schema.slots if slot.number not in part.cut and slot.role in ("value", "presence"))
    return ", ".join(dict.fromkeys(slot.object_name or slot.path for slot in kept)) or "nothing"
