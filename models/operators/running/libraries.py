"""Makes functions of libraries fit for replays: slow ones remember their answers, and keys come from the sandbox."""

import asyncio
import atexit
import concurrent.futures
import contextvars
import copy
import math
import random
import selectors
from collections.abc import Callable
from functools import lru_cache, partial
from typing import Any

from clusterproof.models.operators.running.anything import ANYTHING, parsed_invention
from clusterproof.models.operators.running.sandbox import Sandbox, entered_sandbox, is_called_by_the_operator, stand_in
from clusterproof.models.operators.transports.connection import replace
from clusterproof.models.operators.transports.interception import patch_on_import

_KEYS = "cryptography.hazmat.primitives.asymmetric"
_PRIME_BITS = 512
_SMALL_FACTORS = math.lcm(*range(2, 2000))


@lru_cache(2**10)
def _parsed(load: Callable[[str | bytes], object], text: str | bytes) -> object:
    return load(text)


def _patch_yaml(yaml: Any) -> None:
    def load(original: Callable[[str | bytes], object], stream: Any) -> object:
        text = stream.read() if stream is not ANYTHING and hasattr(stream, "read") else stream
        invention = parsed_invention(text)
        return copy.deepcopy(_parsed(original, text)) if invention is None else invention

    replace(yaml, "safe_load", load)


# ---------------------------------------------------------------- work that would run outside the replay
def _at_exit(_sandbox: Sandbox, function: Callable[..., object], /, *arguments: Any, **named: Any) -> object:
    """The operator's callbacks would run after the check, outside the sandbox."""
    return function if is_called_by_the_operator(2) else _REAL_AT_EXIT(function, *arguments, **named)


def _submit(
    _sandbox: Sandbox, _pool: object, function: Callable[..., object], /, *arguments: Any, **named: Any
) -> object:
    """Do the work of a thread pool at once, as `run_in_executor` does."""
    future = concurrent.futures.Future[object]()
    try:
        future.set_result(contextvars.Context().run(function, *arguments, **named))  # a thread has its own context
    except Exception as error:  # noqa: BLE001
        future.set_exception(error)
    return future


async def _wait_for(sandbox: Sandbox, fut: Any, timeout: float | None) -> object:  # noqa: ASYNC109
    """A daemon that waits for an event with a timeout sleeps. asyncio would wait in another task."""
    event = fut.cr_frame.f_locals["self"] if getattr(fut, "cr_code", None) is asyncio.Event.wait.__code__ else None
    if event is not None and timeout and not event.is_set() and sandbox.on_pause() and not event.is_set():
        fut.close()
        raise TimeoutError
    return await _REAL_WAIT_FOR(fut, timeout)


def _poll(sandbox: Sandbox, selector: Any, timeout: float | None = None) -> object:
    """Only a thread or a process could make a descriptor ready later. Without this, a deadline would never come."""
    ready = _REAL_POLL(selector, 0)
    if not ready:
        if timeout is None:
            sandbox.refuse("waits for another thread or process")
        sandbox.sleep(timeout + 0.001)  # callers wait until the deadline has passed
    return ready


def _patch_anyio(to_thread: Any) -> None:
    def run_sync(_: Any, function: Callable[..., object], *arguments: Any, **__: Any) -> object:
        return asyncio.to_thread(function, *arguments)

    replace(to_thread, "run_sync", run_sync)


_REAL_AT_EXIT, _REAL_WAIT_FOR = atexit.register, asyncio.wait_for
_REAL_POLL = selectors.PollSelector.select
stand_in(selectors.PollSelector, "select", _poll)
stand_in(asyncio, "wait_for", _wait_for)
stand_in(atexit, "register", _at_exit)
stand_in(concurrent.futures.ThreadPoolExecutor, "submit", _submit)


# ---------------------------------------------------------------- registries, for which a second import is an error
def _patch_prometheus(registry: Any) -> None:
    replace(registry.CollectorRegistry, "register", lambda *_: None)
    replace(registry.CollectorRegistry, "unregister", lambda *_: None)


def _patch_validators(validators: Any) -> None:
    """pydantic 1 keeps the names of all validators."""
    if hasattr(validators, "_FUNCS"):
        validators._FUNCS = _Forgetful()  # noqa: SLF001


class _Forgetful(set[str]):
    def __contains__(self, _name: object) -> bool:
        return False


# ---------------------------------------------------------------- hashes of passwords, which are slow on purpose
def _patch_bcrypt(bcrypt: Any) -> None:
    def salt(_: Any, *__: Any, **___: Any) -> bytes:
        """A salt from the sandbox, for the fewest rounds."""
        digits = entered_sandbox().random_bytes(11).hex()[:21]
        return f"$2b$04${digits}.".encode()

    replace(bcrypt, "gensalt", salt)


# ---------------------------------------------------------------- keys, which OpenSSL would draw behind the sandbox
def _patch_key_class(name: str, module: Any) -> None:
    def generate(_: Any, cls: Any) -> object:
        return cls.from_private_bytes(entered_sandbox().random_bytes(32))

    replace(getattr(module, name), "generate", generate)


def _patch_elliptic_curves(ec: Any) -> None:
    def generate(_: Any, curve: Any, *__: Any, **___: Any) -> object:
        return ec.derive_private_key(int.from_bytes(entered_sandbox().random_bytes(16)) + 1, curve)

    replace(ec, "generate_private_key", generate)


def _patch_rsa(rsa: Any) -> None:
    def generate(_: Any, public_exponent: int, *__: Any, **___: Any) -> object:
        return _rsa_key(rsa, public_exponent, entered_sandbox().random_bytes(16))

    replace(rsa, "generate_private_key", generate)


@lru_cache(2**10)
def _rsa_key(rsa: Any, exponent: int, seed: bytes) -> object:
    """A short key, whatever size the code asks for, because a long one takes seconds in Python."""
    draw = random.Random(seed).getrandbits  # noqa: S311
    odd = iter(lambda: draw(_PRIME_BITS) | 3 << (_PRIME_BITS - 2) | 1, None)
    primes = (n for n in odd if 1 == math.gcd(n, _SMALL_FACTORS) == math.gcd(n - 1, exponent) == pow(2, n - 1, n))
    p, q = next(primes), next(primes)
    d, public = pow(exponent, -1, (p - 1) * (q - 1)), rsa.RSAPublicNumbers(exponent, p * q)
    return rsa.RSAPrivateNumbers(p, q, d, d % (p - 1), d % (q - 1), pow(q, -1, p), public).private_key()


patch_on_import("yaml", _patch_yaml)
patch_on_import("anyio.to_thread", _patch_anyio)
patch_on_import("prometheus_client.registry", _patch_prometheus)
patch_on_import("pydantic.class_validators", _patch_validators)
patch_on_import("bcrypt", _patch_bcrypt)
patch_on_import(f"{_KEYS}.ec", _patch_elliptic_curves)
patch_on_import(f"{_KEYS}.rsa", _patch_rsa)
patch_on_import(f"{_KEYS}.ed25519", partial(_patch_key_class, "Ed25519PrivateKey"))
patch_on_import(f"{_KEYS}.x25519", partial(_patch_key_class, "X25519PrivateKey"))
