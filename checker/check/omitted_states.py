"""Downgrades verdicts to UNDETERMINED if they may be wrong in initial states that the system omits."""

from functools import partial

from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.search.symmetry.exchanged import MAX_STATES, first_equal_id, may_depend_on_names
from clusterproof.checker.search.symmetry.renaming import hints_of
from clusterproof.equal_names import is_all_built_in
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance
from clusterproof.system import Representatives


def for_all_initial_states(
    whole: Compiled, results: dict[PropertyInstance, PropertyResult]
) -> dict[PropertyInstance, PropertyResult]:
    """The results, with UNDETERMINED for each one that may not hold in an omitted initial state.

    An omitted state permutes interchangeable objects. So a verdict for one object holds only if all objects that are
    interchangeable with it have the same verdict.
    """
    initial, doubt = whole.system.initial, (Kind.DOUBT_ABOUT_STATES, Source.MODEL)
    if isinstance(initial, Representatives) and initial.missing:
        return {instance: result.with_evidence(*doubt, initial.missing) for instance, result in results.items()}
    if not whole.system.exchanged:
        return results
    acting = may_depend_on_names(whole.system)
    differing = {_orbit_key(whole, instance): result for instance, result in results.items() if _may_differ(result)}

    def checked(instance: PropertyInstance, result: PropertyResult) -> PropertyResult:
        if other := differing.get(_orbit_key(whole, instance)):
            why = f"see {other.object_name}: initial states that only exchange the two were left out"
        elif who := acting or ("" if is_all_built_in(instance.prop) else "it"):
            why = (
                f"{who} may tell equal objects apart, which have over {MAX_STATES:,} initial states; use fewer objects"
            )
        else:
            return result
        return result.with_evidence(*doubt, why)

    return {instance: checked(instance, result) for instance, result in results.items()}


def _may_differ(result: PropertyResult) -> bool:
    """Whether the search found a trace for the object, or ended without deciding it."""
    return result.verdict is not None and not result.rests_on_every_state


def _orbit_key(whole: Compiled, instance: PropertyInstance) -> object:
    """A key that is equal for the instances of a property whose ids are interchangeable."""
    first = partial(first_equal_id, whole.system)
    return instance.prop, tuple(map(first, instance.arguments, hints_of(instance.prop)))
