"""Replaces `functools.cache`, so that cached values are part of the state and a crash clears them."""

from collections.abc import Callable
from functools import wraps
from typing import Any

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.operators.running.memory import Memory
from clusterproof.models.operators.running.sandbox import entered_sandbox
from clusterproof.models.operators.world import CannotFollowError


@define(eq=False)
class Caches:
    """The cached functions of an operator."""

    memory: Memory
    calls: Callable[[], int]
    """Returns the number of calls that the present run has made."""
    _stand_ins: dict[Any, Callable[..., object]] = field(factory=dict)

    def stand_in(self, cached: Any) -> Callable[..., object]:
        """A function that acts like a cached one."""
        if cached not in self._stand_ins:
            self._stand_ins[cached] = self._caching(cached.__wrapped__, cached.cache_parameters()["maxsize"])
        return self._stand_ins[cached]

    def clear_bypassed(self) -> str:
        """Clear the real caches. Returns the name of one that has been used, although it has a stand-in."""
        used = [each for each in self._stand_ins if each.cache_info().misses]
        for each in used:
            each.cache_clear()
        return used[0].__name__ if used else ""

    def _caching(self, function: Callable[..., object], size: int | None) -> Callable[..., object]:
        entries: dict[bytes, object] = {}
        self.memory.track([entries])

        @wraps(function)
        def caching(*arguments: object, **named: object) -> object:
            sandbox, calls = entered_sandbox(), self.calls()
            try:
                key = self.memory.pickled((arguments, named))
            except CannotFollowError:
                sandbox.refuse(f"gives the cached function {function.__name__} a value that cannot be copied")
            result = entries[key] if key in entries else function(*arguments, **named)
            is_pure = self.calls() == calls and not (sandbox.used_random or sandbox.read_clock)
            if key in entries or not is_pure or self.memory.can_change(result):  # other entries would only add states
                entries.pop(key, None)
                entries[key] = result
                if size is not None and len(entries) > size:
                    del entries[next(iter(entries))]
            return result

        vars(caching)["cache_clear"] = entries.clear
        return caching
