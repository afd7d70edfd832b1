"""attrs' `define` and `frozen`, with one `__repr__` for all classes.

attrs compiles a `__repr__` for each class that has none, which takes as long as everything else that it compiles. A
command loads hundreds of classes before it can start.
"""

from functools import partial
from reprlib import recursive_repr
from typing import TYPE_CHECKING, Any

import attrs

__all__ = ["define", "frozen"]


@recursive_repr()
def _repr(self: Any) -> str:
    """The class and its fields, in the format of attrs."""
    fields = [
        f"{field.name}={getattr(self, field.name, attrs.NOTHING)!r}" for field in self.__attrs_attrs__ if field.repr
    ]
    return f"{type(self).__qualname__.rpartition('>.')[2]}({', '.join(fields)})"


def _decorated(decorator: Any, cls: Any = None, **options: Any) -> Any:
    """Apply a decorator of attrs, which keeps an existing `__repr__`. Without a class, return a decorator."""
    if cls is None:
        return partial(_decorated, decorator, **options)
    if "__repr__" not in vars(cls):
        cls.__repr__ = _repr
    return decorator(cls, **options)


if TYPE_CHECKING:  # type checkers know what attrs' decorators do
    from attrs import define, frozen
else:
    define, frozen = partial(_decorated, attrs.define), partial(_decorated, attrs.frozen)
