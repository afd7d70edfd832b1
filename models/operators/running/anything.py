"""The answer of a stand-in that the scenario does not describe: it has whatever the operator takes from it."""

import base64
import json
import sys
from collections.abc import Callable, Generator, Iterator
from typing import Any, Self

from clusterproof.data_classes import define
from clusterproof.models.operators.running.call_sites import (
    is_catching,
    is_decorating,
    lacking_arguments,
    unpacked_count,
)
from clusterproof.models.operators.running.guesses import Guesses, Question, Test
from clusterproof.models.operators.running.programs import PROGRAM
from clusterproof.models.operators.running.sandbox import (
    Sandbox,
    entered_sandbox,
    is_called_by_the_operator,
    is_in_a_sandbox,
    stand_in,
)

DOCUMENT = "{  }"
"""A JSON object that is empty for every parser but that of Python, which adds the keys that the code takes."""

INVENTED_TEXT = "anything"

_OTHER_CODES = {"POST": 201, "PUT": 201, "DELETE": 204}


def _guess(test: Test, *, usual: bool) -> bool:
    """The result of a test on ANYTHING. For libraries it is a plain text, so only the operator's tests are guessed."""
    return entered_sandbox().on_test(test, usual) if is_called_by_the_operator(2) else usual


class _NeverRaisedError(Exception):
    """What a client offers to catch, as in `except client.exceptions.NotFound`."""


class _Anything(str):
    """A text that is also a client, a result, a number, a context manager and a collection. It remembers nothing."""

    __slots__ = ()

    def __getattribute__(self, name: str) -> Any:
        if name.startswith("__") or name == "get":
            return super().__getattribute__(name)
        if not is_called_by_the_operator(1):
            return getattr(INVENTED_TEXT, name, self)
        if is_catching(sys._getframe(1)):  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
            return _NeverRaisedError
        return INVENTED_TEXT.encode if name == "encode" else self

    def get(self, _key: object = None, *default: object, **_named: object) -> object:
        return self if _guess("`in` or `get`", usual=not default) else next(iter(default), None)

    def __call__(self, *arguments: object, **named: object) -> Any:
        if len(arguments) == 1 and is_decorating(sys._getframe(1)):  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
            return arguments[0]
        if is_in_a_sandbox():  # a library may call it for the operator, as `asyncio.to_thread` does
            entered_sandbox().on_undescribed_call("", arguments, named)
        return self

    def _itself(self: Any, *_others: Any, **_named: Any) -> Any:
        return self

    __getitem__ = __enter__ = __aiter__ = __neg__ = __abs__ = __round__ = __or__ = __ror__ = _itself
    __sub__ = __rsub__ = __mul__ = __rmul__ = __truediv__ = __rtruediv__ = __floordiv__ = __rfloordiv__ = _itself

    def __add__(self, other: object) -> str:
        return f"{INVENTED_TEXT}{other}" if isinstance(other, str) else self

    def __radd__(self, other: object) -> str:
        return f"{other}{INVENTED_TEXT}" if isinstance(other, str) else self

    def __setattr__(self, *_entry: object) -> None:
        pass

    __exit__ = __setattr__

    def __setitem__(self, *entry: object) -> None:
        self(*entry)

    __delitem__ = __setitem__

    def __bool__(self) -> bool:
        return _guess("`if`", usual=True)

    def __eq__(self, other: object) -> bool:
        return _guess("`==`", usual=str.__eq__(self, other) is True)

    def __ne__(self, other: object) -> bool:
        return not _guess("`==`", usual=str.__eq__(self, other) is True)

    __hash__ = str.__hash__

    def __lt__(self, other: object) -> bool:
        return _guess("`<` or `>`", usual=isinstance(other, str) and str.__lt__(self, other))

    def __gt__(self, other: object) -> bool:
        return _guess("`<` or `>`", usual=not isinstance(other, str) or str.__gt__(self, other))

    __le__, __ge__ = __lt__, __gt__

    def __contains__(self, _member: object) -> bool:
        return _guess("`in` or `get`", usual=False)

    def __iter__(self) -> Iterator[str]:
        count = unpacked_count(sys._getframe(1))  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
        return iter([self] * (_guess("`for`", usual=False) if count is None else count))

    def __int__(self) -> int:
        return 1

    def __float__(self) -> float:
        return 1.0

    def __format__(self, _spec: str) -> str:
        return INVENTED_TEXT

    def __await__(self) -> Generator[None, None, Self]:
        yield from ()
        return self

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_error: object) -> None:
        pass

    async def __anext__(self) -> Self:
        raise StopAsyncIteration

    def __mro_entries__(self, _bases: object) -> tuple[type]:
        return (_AnyBase,)

    def __reduce__(self) -> str:
        return "ANYTHING"


ANYTHING: Any = _Anything(INVENTED_TEXT)


class _AnyBase:
    """What a class of the operator inherits from a library that is not installed."""

    def __init__(self, *_arguments: object, **_named: object) -> None:
        pass

    def __getattr__(self, name: str) -> object:
        if name.startswith("__"):
            raise AttributeError(name)
        return ANYTHING


class _Document(dict[object, object]):
    """What DOCUMENT means in Python. The client library of a service tests it too, before the operator does."""

    def __missing__(self, key: object) -> object:
        if type(key) is int and key > 0:  # code that takes it for a list may go on until its end
            raise IndexError(key)
        return self.setdefault(key, ANYTHING)

    def keys(self) -> Any:
        """In `Model(**answer)`, the answer has the arguments that the call takes."""
        for name in lacking_arguments(sys._getframe(1)):  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
            self.setdefault(name, ANYTHING)
        return super().keys()

    def get(self, key: object, default: object = None) -> Any:
        return self[key] if self.__contains__(key) else default

    def __contains__(self, key: object) -> bool:
        return super().__contains__(key) or _guess_for_a_document("`in` or `get`")

    def __bool__(self) -> bool:
        return len(self) > 0 or _guess_for_a_document("`if`")

    def __iter__(self) -> Iterator[object]:
        return iter([ANYTHING]) if len(self) == 0 and _guess_for_a_document("`for`") else super().__iter__()


def _guess_for_a_document(test: Test) -> bool:
    return is_in_a_sandbox() and entered_sandbox().on_test(test, False)


class RawBody(str):
    """The body of a response that is not encoded as JSON."""

    __slots__ = ()


@define(eq=False)
class Undescribed:
    """What the word "anything" in `outside` stands for."""

    name: str
    guesses: Guesses

    @property
    def function(self) -> Callable[..., object]:
        """The stand-in."""
        if self.name.startswith(PROGRAM):
            return self._run
        return self._answer if "://" in self.name else self._call

    def _answer(self, method: str) -> tuple[int, str]:
        other = _OTHER_CODES.get(method)
        if other and not self.guesses.answer(Question(f"{method} {self.name}", "answering 200"), usual=True):
            return other, RawBody("" if method == "DELETE" else self._text())
        return 200, RawBody(self._text())

    def _text(self) -> str:
        return DOCUMENT if self.guesses.answer(Question(self.name, "answering with JSON"), usual=True) else ""

    def _run(self, args: list[str], input: str) -> tuple[int, str]:  # noqa: A002
        try:
            entered_sandbox().on_undescribed_call(self.name, (), {"args": args, "input": input})
        except TimeoutError:
            return 1, ""
        command = " ".join([self.name.removeprefix(PROGRAM), *[each for each in args[1:2] if each.isalpha()]])
        return (0, self._text()) if self.guesses.answer(Question(command, "succeeding"), usual=True) else (1, "")

    def _call(self, *arguments: object, **named: object) -> object:
        entered_sandbox().on_undescribed_call("", arguments, named)
        return ANYTHING


def is_invented(value: object) -> bool:
    """Whether a value is an invented answer or a part of one."""
    return value is ANYTHING or isinstance(value, _Document)


def parsed_invention(text: object) -> object:
    """What an invented text means as JSON or YAML; None for any other text."""
    if text is ANYTHING:
        return text
    is_document = isinstance(text, str | bytes) and len(text) < 8 and text.strip() in (DOCUMENT, DOCUMENT.encode())
    return _Document() if is_document else None


def _decode_json(_sandbox: Sandbox, decoder: json.JSONDecoder, text: str, *others: Any) -> object:
    invention = parsed_invention(text)
    return _REAL_JSON(decoder, text, *others) if invention is None else invention


def _decode_base64(_sandbox: Sandbox, s: Any, *others: Any, **named: Any) -> object:
    return INVENTED_TEXT.encode() if s is ANYTHING else _REAL_BASE64(s, *others, **named)


def _encode_base64(_sandbox: Sandbox, s: Any, *others: Any, **named: Any) -> object:
    return _REAL_ENCODE(INVENTED_TEXT.encode() if s is ANYTHING else s, *others, **named)


_REAL_JSON, _REAL_BASE64, _REAL_ENCODE = json.JSONDecoder.decode, base64.b64decode, base64.b64encode
stand_in(base64, "b64encode", _encode_base64)
stand_in(json.JSONDecoder, "decode", _decode_json)
stand_in(base64, "b64decode", _decode_base64)
