"""A cache for the last result of a function."""

from collections.abc import Callable
from functools import wraps


def cache_last_call[**P, R](decide: Callable[P, R]) -> Callable[P, R]:
    """Cache the last result of a function, whose arguments need not be hashable.

    An action that chooses a node runs once for each node, with the same decisions before the choice. Their arguments
    are quick to compare, because they share most of their parts. Callers must not change the result.
    """
    last: tuple[object, object] | None = None
    result: R

    @wraps(decide)
    def decided(*args: P.args, **kwargs: P.kwargs) -> R:
        nonlocal last, result
        if last != (args, kwargs):
            last = None  # the call may be dropped at any line
            result = decide(*args, **kwargs)
            last = args, kwargs
        return result

    return decided
