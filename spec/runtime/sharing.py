"""Lets many instances of an action share one result, where the runner of the actions can keep it."""

from collections.abc import Callable, Hashable

from clusterproof.runtime.recorder import current_recorder


def shared[S, K: Hashable, T](function: Callable[[S, K], T], state: S, key: K) -> T:
    """`function(state, key)`. The simulator calls it once for each change of what it reads, however many ask.

    In every state, the function must return a plain value. So it may not assign, require or choose.
    """
    share: Callable[..., T] | None = getattr(current_recorder(), "share", None)
    return function(state, key) if share is None else share(function, state, key)
