"""Reads users' functions without evaluating their annotations too early.

An annotation may name a class that is defined later, or only for type checkers. `__annotations__` and
`inspect.signature` then raise NameError (PEP 649).
"""

import annotationlib
import inspect
from collections.abc import Callable, Mapping
from typing import Any


def signature_of(function: Callable[..., object], *, follow_wrapped: bool = True) -> inspect.Signature:
    """Like `inspect.signature`; an unknown name in an annotation stays a forward reference."""
    return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=annotationlib.Format.FORWARDREF)


def annotations_of(function: Callable[..., object]) -> Mapping[str, Any]:
    """The annotations of a function; as texts if one has an unknown name."""
    try:
        return getattr(function, "__annotations__", {})
    except NameError:
        return annotationlib.get_annotations(function, format=annotationlib.Format.STRING)
