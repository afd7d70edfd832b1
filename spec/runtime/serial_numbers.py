"""The value that a function reads from a `Serial` or `HeldSerial`. Only its order matters."""

from collections.abc import Callable
from typing import Any

from clusterproof.errors import SpecError
from clusterproof.runtime.recorder import current_recorder


class SerialNumber(int):
    """A serial number as functions see it. It can be compared with other serial numbers and with `fresh`.

    The checker keeps only its order. So within an evaluation, calculating with it or comparing it with a plain number
    raises SpecError.
    """

    shift = 0
    """The amount by which it exceeds its rank; see `Schema.other_serials`."""
    __hash__ = int.__hash__

    def __repr__(self) -> str:
        return SerialText(int.__repr__(self))

    def __format__(self, how: str) -> str:
        return SerialText(int.__format__(self, how))

    __str__ = __repr__

    def __bool__(self) -> bool:
        _refuse("is used as yes or no", "write `is not None`, or compare it with another serial number")
        return int.__bool__(self)


class SerialText(str):
    """A serial number as text, for the text of claims. Within an evaluation its digits have no meaning."""

    __slots__ = ()
    __hash__ = str.__hash__

    def __eq__(self, other: object) -> bool:
        if isinstance(other, str) and not isinstance(other, SerialText):
            _refuse(f"as text is compared with {other!r}", "compare the numbers themselves")
        return str.__eq__(self, other)

    def __ne__(self, other: object) -> bool:
        return not self == other

    def __len__(self) -> int:
        _refuse("as text is measured", "compare it with another serial number")
        return str.__len__(self)

    def __int__(self) -> int:
        _refuse("as text is turned into a number", "compare it with another serial number")
        return int(str.__str__(self))

    def __float__(self) -> float:
        return float(int(self))


def _refuse(does: str, instead: str) -> None:
    if current_recorder() is not None:
        raise SpecError(f"a serial number {does}, but only its order is known.\n  {instead}")


def _comparison(name: str) -> Callable[[SerialNumber, Any], Any]:
    compare: Callable[[int, Any], Any] = getattr(int, name)

    def compared(self: SerialNumber, other: Any) -> Any:
        if type(other) in (int, float, bool):
            _refuse(f"is compared with {other!r}", "compare it with a Serial, a HeldSerial or fresh")
        return compare(self, other) if isinstance(other, SerialNumber) or type(other) is int else NotImplemented

    return compared


def _calculation(name: str) -> Callable[..., Any]:
    calculate: Callable[..., Any] = getattr(int, name)

    def calculated(self: SerialNumber, *others: Any) -> Any:
        _refuse("is calculated with", "assign fresh for the next number of the series")
        return calculate(self, *others)

    return calculated


def _order_of_texts(name: str) -> Callable[[SerialText, str], bool]:
    compare: Callable[[str, str], bool] = getattr(str, name)

    def compared(self: SerialText, other: str) -> bool:
        _refuse("as text is compared", "compare the numbers themselves")
        return compare(self, other)

    return compared


for _name in ("lt", "le", "gt", "ge"):
    setattr(SerialText, f"__{_name}__", _order_of_texts(f"__{_name}__"))
for _name in ("eq", "ne", "lt", "le", "gt", "ge"):
    setattr(SerialNumber, f"__{_name}__", _comparison(f"__{_name}__"))
_OPERATORS = ("add", "sub", "mul", "mod", "divmod", "floordiv", "truediv", "pow")
_BITS = ("and", "or", "xor", "lshift", "rshift")
for _name in (*(side + each for each in (*_OPERATORS, *_BITS) for side in ("", "r")), "neg", "abs", "int", "float"):
    setattr(SerialNumber, f"__{_name}__", _calculation(f"__{_name}__"))
