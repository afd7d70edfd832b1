"""Sends a request to the API server, with ids that keep the number of states finite, and notifies the watchers.

Ids are hashes: a uid of the object's name, a resourceVersion of its content. So the order of unrelated writes makes
no difference. If the world still contains an id, a counter is added to the hash to get a new one.
"""

import hashlib
import json
import re
from collections.abc import Callable
from datetime import UTC, datetime
from functools import lru_cache
from itertools import count

from clusterproof.errors import SpecError
from clusterproof.models.operators.api_server import Fresh, Key, NotModelledError, Objects, Request, Response, Stored
from clusterproof.models.operators.model import Model
from clusterproof.models.operators.steps.configuration import old_configurations
from clusterproof.models.operators.steps.counters import with_constant
from clusterproof.models.operators.world import CannotFollowError, Event, World, find_object, without_times

MAX_OBJECTS = 300
LAST_GENERATION = 30
"""The generations then cycle from 28 to 30, so that endless writes form a loop."""

_NEW_VERSION, _NEW_UID = "7779999999999", "ffffffff-ffff-4fff-8fff-ffffffffffff"
_LETTERS = "bcdfghjklmnpqrstvwxz2456789"  # apimachinery/pkg/util/rand
_GENERATE_NAME = re.compile(r'"generateName": ?"([^"]*)"')
_PAST_THE_LAST = re.compile(rf'("generation": ?){LAST_GENERATION + 1}\b')
_FIRST_GENERATION = re.compile(r'("generation": ?)1\b')


def read(m: Model, objects: Objects, request: Request) -> Response:
    """The answer to a GET."""
    return _handle(m, objects, request, Fresh(_NEW_VERSION, _NEW_UID, "", ""))[1]


def send_request(m: Model, w: World, request: Request) -> tuple[World, Response]:
    """The world after a request, and the response."""
    if request.method == "GET":
        return w, read(m, w.objects, request)
    objects, response = _handle(
        m, w.objects, request, Fresh(_NEW_VERSION, _NEW_UID, _suffix(w, request), _time(w.clock))
    )
    for written in [each for each in objects if m.constant_fields and _NEW_VERSION in each.text]:
        kept = with_constant(m.constant_fields, w.objects, written)
        objects = tuple(kept if each is written else each for each in objects)
        response = Response(response.code, kept.text) if response.body() == written.body() else response
    if objects == w.objects:
        return w, response
    if len(objects) > MAX_OBJECTS:
        raise CannotFollowError(f"there are more than {MAX_OBJECTS} objects\n  write a smaller scenario")
    text, final = response.text, list[Stored]()
    for each in objects:
        if _NEW_VERSION not in each.text and _NEW_UID not in each.text:
            final.append(each)
            continue
        uid = _uid(w, each.key) if _NEW_UID in each.text else _NEW_UID
        content = _with_generation(w, each.text).replace(_NEW_UID, uid)
        version = _unused_id(w, lambda n, content=content: f"7770{_hash(content, n) % 10**9:09}")  # type: ignore[misc]
        final.append(each._replace(text=content.replace(_NEW_VERSION, version)))
        text = _with_generation(w, text).replace(_NEW_UID, uid).replace(_NEW_VERSION, version)
    return _with_objects(m, w, tuple(final)), Response(response.code, text)


def _handle(m: Model, objects: Objects, request: Request, fresh: Fresh) -> tuple[Objects, Response]:
    try:
        return m.handle(objects, request, fresh)
    except NotModelledError as error:
        raise SpecError(str(error)) from None


def _with_generation(w: World, text: str) -> str:
    if w.salt and _NEW_UID in text:
        return _FIRST_GENERATION.sub(rf"\g<1>{1 + w.salt}", text)
    return _PAST_THE_LAST.sub(rf"\g<1>{LAST_GENERATION - 2}", text)


def _hash(*parts: object) -> int:
    return int.from_bytes(hashlib.blake2b(repr(parts).encode(), digest_size=16).digest())


def _unused_id(w: World, make: Callable[[int], str], significant: int | None = None) -> str:
    return next(token for token in map(make, count()) if not w.mentions(token[:significant]))


def _uid(w: World, key: Key) -> str:
    """An object that the user creates again gets another uid, even if only a hash of the old one is left."""
    creations = sum(each == key for each in w.applied)

    def make(number: int) -> str:
        digits = f"{_hash(key, creations, w.salt, number):032x}"
        return f"{digits[:8]}-{digits[8:12]}-4{digits[13:16]}-8{digits[17:20]}-{digits[20:]}"

    return _unused_id(w, make, significant=8)


def _suffix(w: World, request: Request) -> str:
    prefix = _GENERATE_NAME.search(request.body) if request.method == "POST" else None

    def make(number: int) -> str:
        drawn = _hash(prefix and prefix[1], w.salt, number)
        return "".join(_LETTERS[drawn // len(_LETTERS) ** place % len(_LETTERS)] for place in range(5))

    return _unused_id(w, make) if prefix else ""


@lru_cache(64)
def _time(seconds: int) -> str:
    return datetime.fromtimestamp(seconds, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


# ---------------------------------------------------------------- watch events


def changes(before: Objects, after: Objects) -> list[tuple[Key, Stored | None, Stored | None]]:
    """The objects that differ, each before and after."""
    both = {*before}.intersection(after)
    old, new = ({each.key: each for each in objects if each not in both} for objects in (before, after))
    return [(key, old.get(key), new.get(key)) for key in sorted({*old, *new})]


def _with_objects(m: Model, w: World, objects: Objects) -> World:
    changed = [
        each for each in changes(w.objects, objects) if not (each[1] and each[2] and each[1].text == each[2].text)
    ]
    w = w._replace(objects=objects, old_configurations=old_configurations(m, w, objects))
    for key, old, new in changed:
        if not m.operator.watches(key[0]):
            continue
        if not m.lag:
            w = w._replace(queue=m.operator.after_event(w.queue, old, new, objects))
            continue
        w = w._replace(events=tuple(sorted((*w.events, Event(key, new)), key=lambda each: each.key[0])))
        if sum(each.key[0] == key[0] for each in w.events) > m.lag:
            w = deliver_event(m, w, key[0])
    is_real_change = any(
        not (old and new and without_times(old.text) == without_times(new.text)) for _, old, new in changed
    )
    return mark_changed(w) if is_real_change else w


def deliver_event(m: Model, w: World, resource: str) -> World:
    """The world after the cache has seen the oldest event of a resource."""
    at = next(number for number, each in enumerate(w.events) if each.key[0] == resource)
    key, new = w.events[at]
    old = find_object(w.cache, key)
    cache = tuple(sorted([each for each in (*w.cache, new) if each is not None and each is not old]))
    queue = m.operator.after_event(w.queue, old, new, cache)
    return mark_changed(w._replace(cache=cache, queue=queue, events=w.events[:at] + w.events[at + 1 :]))


def mark_changed(w: World) -> World:
    """Record that the world has changed: delayed tasks may now have an effect, and the present runs are disturbed."""
    if not (w.delayed or w.runs):
        return w
    delayed = tuple(
        each._replace(noop=False, deadline=0, quiet_points=frozenset())
        if (each.noop or each.quiet_points) and (each.error or not each.once)
        else each
        for each in w.delayed
    )
    return w._replace(delayed=delayed, runs=tuple(each._replace(disturbed=True) for each in w.runs))


def request_title(m: Model, request: Request) -> str:
    """A request as a verb and an object: "create Secret/db"."""
    if "://" in request.path:
        return f"{request.method} {request.path}"
    target = m.target(request)
    if target.kind is None:
        return f"{request.method} {request.path}"
    name = target.name or (name_in(request.body) if target.verb == "create" else "")
    if not name:
        selectors = [request.parameter(each) for each in ("labelSelector", "fieldSelector")]
        return " ".join(filter(None, [target.verb, target.kind.plural, *selectors]))
    title = m.title((target.kind.resource, target.namespace, name))
    return f"{target.verb} {target.subresource} of {title}" if target.subresource else f"{target.verb} {title}"


@lru_cache(2**10)
def name_in(body: str) -> str:
    """The name in the body of a request. The end of a generated one is *."""
    try:
        metadata = json.loads(body)["metadata"]
        return str(metadata.get("name") or f"{metadata['generateName']}*")
    except ValueError, LookupError, TypeError, AttributeError:
        return ""
