"""Services outside the cluster: small classes of the user whose fields are part of the state."""

import ast
import copy
import inspect
import json
import re
import tempfile
import zlib
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any, Self
from urllib.parse import parse_qsl, urlsplit

from attrs import field

from clusterproof.data_classes import define
from clusterproof.errors import SpecError
from clusterproof.models.operators.advice import stand_in_advice, stop
from clusterproof.models.operators.api_server import Request, Response
from clusterproof.models.operators.running.anything import RawBody
from clusterproof.models.operators.running.container import AWS_ADVICE
from clusterproof.models.operators.running.programs import PROGRAM
from clusterproof.models.operators.running.sandbox import Sandbox, Unwind
from clusterproof.models.operators.world import BEGINNING, ServiceCall
from clusterproof.signatures import signature_of

RAISED, TIMED_OUT = 500, 504
"""The codes of the replies to a call of a method."""

Fields = dict[str, Any]


def literal(value: object) -> str:
    """A value as Python source that is equal for equal values. Raises TypeError for anything but plain data."""
    if isinstance(value, Mapping):
        return "{" + ", ".join(sorted(f"{literal(key)}: {literal(each)}" for key, each in value.items())) + "}"
    if isinstance(value, set | frozenset):
        return "{" + ", ".join(sorted(map(literal, value))) + "}" if value else "set()"
    if isinstance(value, list):
        return f"[{', '.join(map(literal, value))}]"
    if isinstance(value, tuple):
        return "(" + "".join(f"{literal(each)}," for each in value) + ")"
    if value is None or type(value) in (str, bytes, int, float, bool):
        return repr(value)
    raise TypeError(f"a {type(value).__name__} is no plain data")


def without_temporary_files(text: str) -> str:
    """A text without the names of temporary files, which differ in each replay."""
    return re.sub(re.escape(tempfile.gettempdir()) + r"/[^\s'\"]+", "<temporary file>", text)


def undescribed_call(name: str, arguments: Sequence[object], named: Mapping[str, object]) -> ServiceCall:
    """A call of "anything", with those parts of its arguments that are plain data."""

    def plain(value: object) -> object:
        if isinstance(value, Mapping):
            return {str(key): plain(each) for key, each in dict(value.items()).items()}
        if isinstance(value, list | tuple):
            return [*map(plain, value)]
        if isinstance(value, set | frozenset):
            return sorted(map(plain, value), key=repr)
        if type(value) is str:
            return re.sub(" at 0x[0-9a-f]+", "", without_temporary_files(value))
        return value if type(value) in (bytes, int, bool) else repr(value) if type(value) is float else None

    return ServiceCall(name, "__call__", literal((plain(arguments), plain(named))), is_described=False)


@define(eq=False)
class Service:
    """A service outside the cluster."""

    name: str
    """The URL of the service, or the name of the variable or parameter through which the operator calls it."""
    make: Callable[[], object]
    has_state: bool = True
    """False for a function that stands in for a URL."""
    _answers: dict[tuple[str, object, int], tuple[str, Response]] = field(factory=dict)
    _raised: dict[str, Exception] = field(factory=dict)

    @property
    def is_http(self) -> bool:
        """Whether the operator reaches it by HTTP."""
        return "://" in self.name

    @property
    def title(self) -> str:
        """The name of the service in traces."""
        return urlsplit(self.name).netloc if self.is_http else self.name.removeprefix(PROGRAM)

    def serves(self, url: str) -> bool:
        """Whether a URL is this service's. Clients differ in whether they write the default port."""
        return self.is_http and f"{_without_default_port(url)}/".startswith(f"{_without_default_port(self.name)}/")

    def fields_at_start(self) -> str:
        """The fields of a new instance."""
        return self._fields(self._instance())

    def answer(self, fields: str, asked: Request | ServiceCall, salt: int) -> tuple[str, Response]:
        """The fields after a request, and the reply. Raises SpecError if the class cannot answer."""
        if (fields, asked, salt) not in self._answers:
            instance = self._instance(ast.literal_eval(fields))
            sandbox = Sandbox(seed=zlib.crc32(f"{fields}{asked}{salt}".encode()), now=BEGINNING)
            reply = None
            with suppress(Unwind), sandbox.entered():
                reply = (
                    self._answer_http(instance, asked)
                    if isinstance(asked, Request)
                    else self._answer_call(instance, asked)
                )
            if sandbox.refused or reply is None:
                raise SpecError(f"the stand-in for {self.name} {sandbox.refused}.\n  keep its state in its fields")
            self._answers[fields, asked, salt] = self._fields(instance), reply
        return self._answers[fields, asked, salt]

    def forget(self) -> None:
        """Drop the cached answers, because the service answers differently now."""
        self._answers.clear()

    def result_of(self, reply: Response) -> object:
        """Return or raise the result of a method call inside the operator."""
        if reply.code == TIMED_OUT:
            raise TimeoutError(f"{self.name} did not answer")
        if reply.code == RAISED:
            kept = self._raised[reply.text]
            error = type(kept).__new__(type(kept))
            error.args = kept.args
            vars(error).update(copy.deepcopy(vars(kept)))
            raise error
        return ast.literal_eval(reply.text)

    def _instance(self, fields: Fields | None = None) -> object:
        instance = self.make()
        for name, value in vars(type(instance)).items():  # `buckets = {}` in the class would be shared
            if not name.startswith("__") and isinstance(value, dict | list | set | int | str):
                vars(instance).setdefault(name, copy.deepcopy(value))
        for name, value in (fields or {}).items():
            present = vars(instance).get(name)
            if isinstance(present, dict) and isinstance(value, dict):  # a defaultdict stays one
                present.clear()
                present.update(value)
            else:
                vars(instance)[name] = value
        return instance

    def _fields(self, instance: object) -> str:
        try:
            return literal(vars(instance))
        except TypeError as error:
            message = f"the fields of {type(instance).__name__} are part of the state, but {error}.\n"
            raise SpecError(message + "  keep only dicts, lists, sets, tuples, strings and numbers in them") from None

    def _answer_call(self, instance: object, call: ServiceCall) -> Response:
        method = getattr(instance, call.method, None)
        arguments, named = ast.literal_eval(call.arguments)
        try:
            signature_of(method).bind(*arguments, **named)  # type: ignore[arg-type]  # pyright: ignore[reportArgumentType]
        except TypeError:
            message = f"the operator calls {self.name}.{call.method}, which {type(instance).__name__} cannot answer.\n"
            raise SpecError(message + f"  give it a method {call.method} that takes {arguments}, {named}") from None
        try:
            result = method(*arguments, **named)  # type: ignore[misc]  # pyright: ignore[reportOptionalCall]
            if inspect.iscoroutine(result):
                result = _run_coroutine(result)
        except (AttributeError, NameError) as error:
            message = f"{type(instance).__name__}.{call.method} fails with {type(error).__name__}: {error}.\n"
            raise SpecError(message + "  it gets plain data, and the text of any other object") from None
        except Exception as error:  # noqa: BLE001
            text = f"{type(error).__name__}: {error}"
            self._raised.setdefault(text, error)
            return Response(RAISED, text)
        try:
            return Response(200, literal(result))
        except TypeError as error:
            message = f"{type(instance).__name__}.{call.method} returns a value, but {error}.\n"
            raise SpecError(message + "  return dicts, lists, sets, tuples, strings, numbers or None") from None

    def _answer_http(self, instance: object, request: Request) -> Response:
        cls, verb = type(instance).__name__, request.method.lower()
        method = getattr(instance, verb, None) or getattr(instance, "handle", None)
        if method is None:
            message = f"the operator sends {request.method} {request.path}, which {cls} cannot answer.\n"
            raise SpecError(message + f"  give it a method {verb}(self, path, body)")
        path = _without_default_port(request.path).removeprefix(_without_default_port(self.name)) or "/"
        offered = {"method": request.method, "path": path, "body": _decoded(request), "query": dict(request.query)}
        offered["headers"] = _Headers(request.headers)
        try:
            result = method(**{name: offered[name] for name in signature_of(method).parameters if name in offered})
            code, body = result if isinstance(result, tuple) else (result, {}) if type(result) is int else (200, result)
            return Response(int(code), str(body) if isinstance(body, RawBody) else json.dumps(body))
        except Exception as error:  # noqa: BLE001
            message = f"{cls} failed to answer {request.method} {request.path}: {type(error).__name__}: {error}\n"
            advice = "  its parameters can be method, path, body, query and headers; always return (status, body)"
            raise SpecError(message + advice) from None


class _Headers(dict[str, str]):
    """Headers, whose names may be looked up in any case."""

    def __missing__(self, name: str) -> str:
        if name == name.lower():
            raise KeyError(name)
        return self[name.lower()]

    def __contains__(self, name: object) -> bool:
        return super().__contains__(str(name).lower())

    def get(self, name: str, default: Any = None) -> Any:
        return super().get(name.lower(), default)


def service_for(services: Sequence[Service], request: Request | ServiceCall) -> Service:
    """The service that a request goes to. Raises SpecError if the user has described none."""
    if isinstance(request, ServiceCall):
        return next(each for each in services if each.name == request.service)
    for service in services:
        if service.serves(request.path):
            return service
    origin = "/".join(request.path.split("/")[:3])
    message = f"{request.method} {request.path} goes to a service outside the cluster."
    raise SpecError(stop(message, AWS_ADVICE if request.agent.startswith("Boto") else stand_in_advice(origin)))


def _data_or_text(argument: object) -> object:
    try:
        literal(argument)
    except TypeError:
        return str(argument)
    return argument


def _run_coroutine(coroutine: Any) -> object:
    try:
        coroutine.send(None)
    except StopIteration as ended:
        return ended.value
    raise TypeError("a method of a service cannot wait")


def _without_default_port(url: str) -> str:
    parts = urlsplit(url)
    host = parts.netloc.removesuffix(":443" if parts.scheme == "https" else ":80")
    return f"{parts.scheme}://{host}{parts.path}".rstrip("/")


def _decoded(request: Request) -> object:
    if "form-urlencoded" in request.content_type:
        return dict(parse_qsl(request.body))
    try:
        return json.loads(request.body or "null")
    except ValueError:
        return request.body


class StandIn:
    """Replaces the client of a service in the operator. Each call of a method is one step.

    Calling it, or using it in `with`, gives itself, so it can replace a class or a function that connects. If the
    service has a method `__call__`, a call goes there.
    """

    def __init__(self, service: Service, send: Callable[[ServiceCall], Response]) -> None:
        self._service, self._send, self._class = service, send, type(service.make())

    def __call__(self, *arguments: object, **named: object) -> object:
        return self._method("__call__")(*arguments, **named) if callable(self._service.make()) else self

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_error: object) -> None:
        return None

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_error: object) -> None:
        return None

    def __getattr__(self, name: str) -> object:
        member = getattr(self._class, name, None)
        if name.startswith("__"):
            raise AttributeError(name)
        if isinstance(member, type):  # such as an exception that the operator catches
            return member
        return self._method(name)

    def _method(self, name: str) -> Callable[..., object]:
        def call(*arguments: object, **named: object) -> object:
            written = literal((tuple(map(_data_or_text, arguments)), {k: _data_or_text(v) for k, v in named.items()}))
            return self._service.result_of(self._send(ServiceCall(self._service.name, name, written)))

        async def awaited(*arguments: object, **named: object) -> object:
            return call(*arguments, **named)

        return awaited if inspect.iscoroutinefunction(getattr(self._class, name, None)) else call
