"""The receivers of intercepted requests, and the patching of library functions."""

import inspect
import re
from collections.abc import Awaitable, Callable, Generator, Mapping
from contextlib import contextmanager
from functools import wraps
from http import HTTPStatus
from typing import Any, NoReturn
from urllib.parse import urlsplit

from clusterproof.data_classes import define
from clusterproof.models.operators.api_server import Request, Response

Send = Callable[[Request], Response]

SERVER = "https://kubernetes.default.svc"
HEADERS = {"Content-Type": "application/json"}
"""The headers of every response."""

_AUTOMATIC_HEADERS = ("accept", "accept-encoding", "connection", "content-length", "content-type", "host", "user-agent")
_IN_CLUSTER = re.compile(r"kubernetes(\.default(\.svc(\.cluster\.local)?)?)?(:443)?")


class NetworkError(BaseException):
    """The operator uses the network for something that is not modelled. `except Exception` does not hide it."""


@define
class Connection:
    """The receivers of requests."""

    send: Send
    outside: Send | None
    explain: Callable[..., str]
    """Makes the message of a refusal, while the code that caused it is on the stack."""
    refused: NetworkError | None = None
    """The first refusal. It is kept because a bare `except` may catch it."""

    def refuse(self, what: str, *, by_a_client: bool = False) -> NoReturn:
        """Raises NetworkError. what: the rest of a sentence. by_a_client: a whole library client should be replaced."""
        self.refused = self.refused or NetworkError(self.explain(what, by_a_client=by_a_client))
        raise self.refused

    def answer(self, method: str, url: str, headers: Mapping[str, str], body: bytes | str | None) -> Response:
        """The response to an HTTP request."""
        given = {name.lower(): _text(value) for name, value in headers.items()}
        content_type = given.get("content-type", "").partition(";")[0].strip()
        agent = given.get("user-agent", "").partition("/")[0] or "client"
        request = Request.of(method.upper(), url, None, content_type, agent)._replace(body=_text(body))
        parts = urlsplit(url)
        if _IN_CLUSTER.fullmatch(parts.netloc):
            if all(";as=" in each for each in given.get("accept", "").split(",")):
                self.refuse(f"asks for {parts.path} as a table or as metadata, which is not modelled")
            return self.send(request)
        origin = f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}"
        origin = origin.removesuffix({"http": ":80", "https": ":443"}.get(parts.scheme, ""))
        if self.outside is None:
            self.refuse(f'sends {method} {origin}{parts.path}; describe that service with outside={{"{origin}": ...}}')
        chosen = tuple(sorted(each for each in given.items() if each[0] not in _AUTOMATIC_HEADERS))
        return self.outside(request._replace(path=origin + request.path, headers=chosen))


def _text(data: object) -> str:
    return data.decode(errors="backslashreplace") if isinstance(data, bytes) else "" if data is None else str(data)


connections: list[Connection] = []
"""The stack of active connections; the last one is in use. Empty if nothing is intercepted."""


def replace(owner: Any, name: str, replacement: Callable[..., object]) -> None:
    """Let an attribute of a class or module call `replacement` while requests are intercepted.

    The replacement gets the original function as its first argument. The patch stays, so that a name which the operator
    has imported keeps working.
    """
    written = vars(owner).get(name)
    original = written.__func__ if isinstance(written, classmethod) else getattr(owner, name)

    @wraps(original, updated=())
    def either(*arguments: Any, **options: Any) -> Any:
        if not connections:
            return original(*arguments, **options)
        with _without_accidents(name):
            result = replacement(original, *arguments, **options)
        return _awaited(name, result) if inspect.iscoroutine(result) else result

    setattr(owner, name, classmethod(either) if isinstance(written, classmethod) else either)


@contextmanager
def _without_accidents(name: str) -> Generator[None]:
    """Refuse if a replacement fails. On purpose it raises only the exceptions of a library, and none of Python's."""
    try:
        yield
    except Exception as error:
        if type(error).__module__ != "builtins":
            raise
        connections[-1].refuse(f"calls {name} in a way that is not modelled ({type(error).__name__}: {error})")


async def _awaited(name: str, coroutine: Awaitable[object]) -> object:
    with _without_accidents(name):
        return await coroutine


def reason_of(response: Response) -> str:
    """The reason phrase of the status code."""
    return next((each.phrase for each in HTTPStatus if each == response.code), "")
