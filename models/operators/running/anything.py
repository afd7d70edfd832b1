"""The answer of a stand-in that the scenario does not describe: it has whatever the operator takes from it."""

from __future__ import annotations

import json
from collections.abc import Callable, Generator, Iterator
from typing import Any, Self

from clusterproof.data_classes import define
from clusterproof.models.operators.running.programs import PROGRAM
from clusterproof.models.operators.running.sandbox import Sandbox, stand_in

_SPARSE, _FULL = "{  }", "{   }"
"""JSON objects that are empty for every parser. That of Python adds keys: those that the code demands, or asks for."""

TEXTS = (_SPARSE, _FULL, "")
"""The answers of a service or a program that are tried."""


class _Anything(str):
    """A text that is also a client, a result, a context manager and an empty collection. It remembers nothing."""

    __slots__ = ()

    def __getattribute__(self, name: str) -> Any:
        if name.startswith("__") or name == "get":
            return super().__getattribute__(name)
        return _text_method(name) if hasattr(str, name) else self

    def get(self, _key: object = None, *default: object, **_named: object) -> object:
        return default[0] if default else self

    def __call__(self, *_arguments: object, **_named: object) -> Self:
        return self

    def __getitem__(self, _key: object) -> Self:
        return self

    def __setattr__(self, *_entry: object) -> None:
        pass

    __setitem__ = __exit__ = __setattr__
    __enter__ = __aiter__ = __call__

    def __contains__(self, _member: object) -> bool:
        return False

    def __iter__(self) -> Iterator[str]:
        return iter(())

    def __int__(self) -> int:
        return 1

    def __await__(self) -> Generator[None, None, Self]:
        yield from ()
        return self

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_error: object) -> None:
        pass

    async def __anext__(self) -> Self:
        raise StopAsyncIteration

    def __reduce__(self) -> str:
        return "ANYTHING"


ANYTHING: Any = _Anything("anything")


def _text_method(name: str) -> Callable[..., object]:
    """A method that a client may have too, such as `find`."""

    def method(*arguments: object, **named: object) -> object:
        try:
            return getattr("anything", name)(*arguments, **named)
        except (TypeError, ValueError):
            return ANYTHING

    return method


class _SparseDocument(dict[object, object]):
    def __missing__(self, key: object) -> object:
        return self.setdefault(key, ANYTHING)


class _FullDocument(_SparseDocument):
    def get(self, key: object, *default: object) -> Any:
        return super().get(key, *default) if default else self[key]

    def __contains__(self, key: object) -> bool:
        return bool(self[key])

    def __bool__(self) -> bool:
        return True


class RawBody(str):
    """The body of a response that is not encoded as JSON."""

    __slots__ = ()


@define(eq=False)
class Undescribed:
    """What the word "anything" in `outside` stands for."""

    name: str
    text: str = TEXTS[0]
    """The answer, if it is a service or a program. The first run finds the one that the operator accepts."""

    @property
    def answers_with_text(self) -> bool:
        """Whether it is a service or a program."""
        return "://" in self.name or self.name.startswith(PROGRAM)

    @property
    def function(self) -> Callable[..., object]:
        """The stand-in."""
        if self.name.startswith(PROGRAM):
            return lambda *_: (0, self.text)
        return (lambda *_: (200, RawBody(self.text))) if "://" in self.name else lambda *_, **__: ANYTHING


def _decode(_sandbox: Sandbox, decoder: json.JSONDecoder, text: str, *others: Any) -> object:
    document = {_SPARSE: _SparseDocument, _FULL: _FullDocument}.get(text.strip()) if len(text) < 8 else None
    return document() if document else _REAL_DECODE(decoder, text, *others)


_REAL_DECODE = json.JSONDecoder.decode
stand_in(json.JSONDecoder, "decode", _decode)
