"""An argument that stands for all ids at once, to find out for which of them an action can be enabled.

The kubelet has an instance for each node and pod, and nearly all of them end at `require(pod.node == n)`. One run with
this argument for `n` shows that: it equals nothing, and notes what it was compared with. Only those instances are made.
"""

from typing import Any, NoReturn


class IdNeeded(BaseException):
    """The function does more with the argument than compare it, so every id has to be tried."""


class UnknownId:
    """A placeholder for every string id that it is not compared with."""

    __slots__ = ("compared", "is_needed")

    def __init__(self) -> None:
        self.compared: list[object] = []
        self.is_needed = False

    def __eq__(self, other: object) -> bool:
        if other is self:
            return True
        self.compared.append(other)
        return False

    def __ne__(self, other: object) -> bool:
        return not self == other

    def _needed(self, *_: Any) -> NoReturn:
        self.is_needed = True  # the function may swallow the exception
        raise IdNeeded

    __hash__ = __bool__ = __repr__ = __str__ = __format__ = __len__ = __iter__ = __getitem__ = _needed
    __lt__ = __le__ = __gt__ = __ge__ = __add__ = __radd__ = __mod__ = __contains__ = __getattr__ = _needed
    __class__ = property(_needed)  # for isinstance
