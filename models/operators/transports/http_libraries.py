"""Replaces the sending of requests in urllib3, httpx, aiohttp and urllib.

The official client, pykube and requests use urllib3. lightkube and kr8s use httpx. The asynchronous official client and
kubernetes_asyncio use aiohttp. The libraries are optional, so their objects have no types here.
"""

import io
import json
import ssl
import sys
from email.message import Message
from functools import cache
from types import SimpleNamespace
from typing import Any, Self
from urllib.parse import urlencode
from urllib.response import addinfourl

from clusterproof.models.operators.api_server import Response
from clusterproof.models.operators.transports.connection import HEADERS, connections, reason_of, replace


def _content(body: Any) -> bytes | str | None:
    """The whole body of a request, which may be a file or come in pieces."""
    whole = body.read() if hasattr(body, "read") else body
    return whole if whole is None or isinstance(whole, bytes | str) else b"".join(whole)


def patch_urllib3(urllib3: Any) -> None:
    """Patch the module `urllib3`."""

    def urlopen(_: Any, pool: Any, method: str, url: str, body: Any = None, headers: Any = None, **options: Any) -> Any:
        whole = f"{pool.scheme}://{pool.host}:{pool.port}{url}" if url.startswith("/") else url
        response = connections[-1].answer(method, whole, headers or {}, _content(body))
        return urllib3.HTTPResponse(
            io.BytesIO(response.text.encode()),
            HEADERS,
            response.code,
            reason=reason_of(response),
            preload_content=options.get("preload_content", True),
        )

    replace(urllib3.HTTPConnectionPool, "urlopen", urlopen)


def patch_requests(sessions: Any) -> None:
    """Patch `requests.sessions`. The proxies and passwords of this machine are not the operator's, and slow to find."""
    replace(sessions, "get_environ_proxies", lambda *_, **__: {})
    replace(sessions, "get_netrc_auth", lambda *_, **__: None)


@cache
def _unused_context() -> ssl.SSLContext:
    return ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


def without_certificates(*_: Any, **__: Any) -> ssl.SSLContext:
    """A context for TLS that trusts nobody. Loading the usual certificates takes longer than a whole reconcile."""
    return _unused_context()


def patch_httpx(httpx: Any) -> None:
    """Patch the module `httpx` or `httpx2`."""

    def handle(_: Any, __: Any, request: Any) -> Any:
        response = connections[-1].answer(request.method, str(request.url), request.headers, request.read())
        return httpx.Response(response.code, headers=HEADERS, stream=httpx.ByteStream(response.text.encode()))

    async def handle_async(original: Any, transport: Any, request: Any) -> Any:
        await request.aread()
        return handle(original, transport, request)

    replace(httpx.HTTPTransport, "handle_request", handle)
    replace(httpx.AsyncHTTPTransport, "handle_async_request", handle_async)
    replace(sys.modules[f"{httpx.__name__}._transports.default"], "create_ssl_context", without_certificates)


def patch_urllib(request_module: Any) -> None:
    """Patch the module `urllib.request`."""

    def do_open(_: Any, __: Any, ___: Any, request: Any, **____: Any) -> Any:
        url, headers = request.full_url, Message()
        response = connections[-1].answer(
            request.get_method(), url, dict(request.header_items()), _content(request.data)
        )
        headers["Content-Type"] = HEADERS["Content-Type"]
        answer: Any = addinfourl(io.BytesIO(response.text.encode()), headers, url, response.code)
        answer.msg = answer.reason = reason_of(response)
        return answer

    replace(request_module.AbstractHTTPHandler, "do_open", do_open)


class AiohttpResponse:
    """The parts of aiohttp's ClientResponse that do not need a connection."""

    def __init__(self, method: str, url: Any, response: Response) -> None:
        self.method, self.url, self._text = method, url, response.text
        self.status, self.reason, self.ok = response.code, reason_of(response), response.code < 400
        self.headers, self.content_type = sys.modules["multidict"].CIMultiDict(HEADERS), HEADERS["Content-Type"]
        self.closed = True

    async def read(self) -> bytes:
        """The body."""
        return self._text.encode()

    async def text(self, *_: Any, **__: Any) -> str:
        """The body as text."""
        return self._text

    async def json(self, **_: Any) -> Any:
        """The parsed body; None if it is empty."""
        return json.loads(self._text or "null")

    def raise_for_status(self) -> None:
        """Raises ClientResponseError for a status of 400 or more."""
        if not self.ok:
            request = SimpleNamespace(url=self.url, real_url=self.url, method=self.method, headers={})
            raise sys.modules["aiohttp"].ClientResponseError(request, (), status=self.status, message=self.reason)

    def release(self) -> None:
        """There is no connection to give back."""

    close = release

    async def wait_for_close(self) -> None:
        """There is no connection to wait for."""

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        pass

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        connections[-1].refuse(f"uses `{name}` of a response of aiohttp, which is not modelled")


def patch_aiohttp_connector(connector: Any) -> None:
    """Patch `aiohttp.connector`. If aiodns is installed, the default resolver starts a thread."""

    def resolver(_: Any, **named: Any) -> object:
        return sys.modules["aiohttp.resolver"].ThreadedResolver(**named)

    replace(connector, "DefaultResolver", resolver)


def patch_aiohttp(aiohttp: Any) -> None:
    """Patch the module `aiohttp`."""

    async def request(_: Any, session: Any, method: str, address: Any, **options: Any) -> AiohttpResponse:
        url = session._build_url(address).extend_query(options.get("params") or {})  # noqa: SLF001
        headers, body = {**session.headers, **(options.get("headers") or {})}, options.get("data")
        if options.get("json") is not None:
            headers, body = HEADERS | headers, session._json_serialize(options["json"])  # noqa: SLF001
        elif isinstance(body, dict):
            headers, body = {"Content-Type": "application/x-www-form-urlencoded"} | headers, urlencode(body)
        response = AiohttpResponse(method, url, connections[-1].answer(method, str(url), headers, _content(body)))
        raises = options.get("raise_for_status")
        if (session.raise_for_status if raises is None else raises) is True:
            response.raise_for_status()
        return response

    replace(aiohttp.ClientSession, "_request", request)
