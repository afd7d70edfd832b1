"""Guards against vacuous proofs under a state constraint.

A constraint may exclude all initial states, or cut off every execution so that none can violate liveness.
"""

import contextlib
from collections.abc import Sequence
from typing import Any

import attrs

from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.shared.answers import EngineAnswer, EngineRun
from clusterproof.checker.search.shared.monitor import LIVENESS
from clusterproof.claims import Claims, Property, claim
from clusterproof.errors import SpecError, UserCodeError
from clusterproof.notices import Notice
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance

ALL_LEAVE = (
    "every execution leaves the constraint, so none shows what happens in the end; widen it, or write require(...)"
)


def _leaves(_state: Any) -> Claims:
    """No execution stays within the constraint."""
    yield claim(False, "the execution is over")


_LEAVING = PropertyInstance(prop=Property(kind="eventually_always", function=_leaves, called="leaves-the-constraint"))
"""An extra property, which any execution refutes that stays within the constraint."""


def refuse_empty_constraint(compiled: Compiled) -> None:
    """Raise SpecError if the constraint is false in all initial states, because then nothing is searched."""
    with contextlib.suppress(UserCodeError):  # the search finds it too
        if compiled.constraint and all(map(compiled.is_beyond, compiled.initial_rows())):
            name = compiled.constraint[0].prop.name
            message = f"the constraint {name} is false in every first state, so nothing would be searched.\n"
            raise SpecError(message + "  write what is true in the states from which the search should go on")


def with_leaving(compiled: Compiled, property_instances: Sequence[PropertyInstance]) -> list[PropertyInstance]:
    """The properties, plus `_LEAVING` if the system has a constraint and one of them is a liveness property."""
    wanted = compiled.constraint and any(instance.prop.kind in LIVENESS for instance in property_instances)
    return [*property_instances, _LEAVING] if wanted else [*property_instances]


def without_leaving(run: EngineRun) -> EngineRun:
    """The run without the answer for `_LEAVING`. If all executions leave, no liveness property is PROVED."""
    all_leave = any(each.instance is _LEAVING and each.verdict is Verdict.PROVED for each in run.answers)
    answers = (_unless_left(each) if all_leave else each for each in run.answers if each.instance is not _LEAVING)
    return attrs.evolve(run, answers=tuple(answers), earlier=tuple(map(without_leaving, run.earlier)))


def _unless_left(answer: EngineAnswer) -> EngineAnswer:
    if answer.verdict is not Verdict.PROVED or answer.instance.prop.kind not in LIVENESS:
        return answer
    return answer.with_evidence(Kind.DOUBT_ABOUT_STATES, Source.MODEL, ALL_LEAVE)


def constraint_assumptions(compiled: Compiled, run: EngineRun) -> list[Notice]:
    """The assumption of a liveness proof if some executions leave the constraint: these were not checked."""
    proved = (a.instance.prop for a in run.answers if a.verdict is Verdict.PROVED)
    names = dict.fromkeys(prop.name for prop in proved if prop.kind in LIVENESS)
    if not run.beyond or not names:
        return []
    name = compiled.constraint[0].prop.name
    return [Notice(f"executions stay within the constraint {name}: others might violate {', '.join(names)}")]
