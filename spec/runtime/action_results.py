"""The return value of an action. It labels the step and is no part of the state."""

from typing import Any

from clusterproof.declared_action import DeclaredAction
from clusterproof.errors import SpecError
from clusterproof.runtime.ordered_sets import ordered
from clusterproof.runtime.recorder import Recorder


def result_of(action: DeclaredAction, returned: Any, recorder: Recorder) -> Any:
    """Convert a return value to a value, and add it to the step's label. Raises SpecError for a misplaced `return`."""
    if returned.__class__ is recorder.state_class:
        message = f"{recorder.who} returned a state: an action changes the state it was given.\n"
        raise SpecError(message + "  write e.g. s.n = 1, without return")
    if not action.has_result:
        message = f"{recorder.who} returned {returned!r}, but declares no result.\n"
        instead = "require(...) for 'not enabled'" if isinstance(returned, bool) else "e.g. s.n = 1, without return"
        raise SpecError(f"{message}  write {instead}, or annotate the result: -> {type(returned).__name__}")
    try:
        result = recorder.storable(returned)
    except SpecError:
        message = (
            f"{recorder.who} returned a {returned.__class__.__name__}, which is or holds something that can change.\n"
        )
        raise SpecError(message + "  return a tuple or a frozenset, e.g. tuple(s.cache.items())") from None
    recorder.labels.append(f"result={ordered(result)}")
    return result
