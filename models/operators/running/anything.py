"""The answer of a stand-in that the scenario does not describe: it has whatever the operator takes from it."""

from __future__ import annotations

import json
from collections.abc import Callable, Generator, Iterator
from typing import Any, Self

from clusterproof.models.operators.running.sandbox import Sandbox, stand_in

OPEN_DOCUMENT = "{  }"
"""A JSON object that is empty for every parser. That of Python adds the keys that the code demands."""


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


class _OpenDocument(dict[object, object]):
    def __missing__(self, _key: object) -> object:
        return ANYTHING


def stand_in_for_anything(name: str, *, is_program: bool) -> Callable[..., object]:
    """The function that the word "anything" in `outside` stands for."""
    if is_program:
        return lambda args: (0, OPEN_DOCUMENT)  # noqa: ARG005
    return (lambda path: (200, ANYTHING)) if "://" in name else lambda *_, **__: ANYTHING  # noqa: ARG005


def _decode(_sandbox: Sandbox, decoder: json.JSONDecoder, text: str, *others: Any) -> object:
    return _OpenDocument() if text.strip() == OPEN_DOCUMENT else _REAL_DECODE(decoder, text, *others)


_REAL_DECODE = json.JSONDecoder.decode
stand_in(json.JSONDecoder, "decode", _decode)
