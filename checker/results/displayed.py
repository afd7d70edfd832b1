"""Lets a record show itself in a notebook."""

from collections.abc import Callable
from typing import Any, ClassVar


class Displayed:
    """A record that Jupyter and other notebooks display as verdicts and pictures. They ask the object itself."""

    __slots__ = ()

    to_html: ClassVar[Callable[[Any], str]]
    """The package `checker` sets it, because renderers are a higher layer."""

    def _repr_html_(self) -> str:
        return Displayed.to_html(self)
