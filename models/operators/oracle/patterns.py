"""Compares plain data with a pattern made from several equivalent runs. Values that differ among them are wildcards.

Passwords, uids, generated names and times differ from run to run. The first sample is the run itself. The others ran
with other random numbers and ids, and an optional last one ran at another time.
"""

import json
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from clusterproof.models.operators.oracle.wildcards import WORDS, Identity, Wildcard, common_start, wildcard_of


class Difference(NamedTuple):
    """A place where data differs from a pattern."""

    path: tuple[str, ...]
    expected: str | None
    """None if the pattern has nothing there."""
    actual: str | None
    """None if the data has nothing there."""
    twin: tuple[str, ...] = ()
    """Another place that should have the same random value."""
    excuse: str = ""
    """What the comparison cannot judge there; empty for a real difference."""


class _Entries(NamedTuple):
    """A dict, or a list whose order does not count."""

    fixed: dict[str, Pattern]
    loose: list[tuple[Pattern, Pattern]]
    """The keys and values of entries with arbitrary keys. The members of a list have the key ""."""
    is_list: bool


Pattern = Wildcard | _Entries | str | float | bool | None
_NO_SAMPLE = object()
_CONTEXT = 20


def pattern_of(samples: Sequence[Any], other_time: Any = _NO_SAMPLE) -> Pattern:
    """The pattern of samples. other_time: the first sample again, from a run at another time."""
    every = [*samples] if other_time is _NO_SAMPLE else [*samples, other_time]
    first = samples[0]
    if not isinstance(first, dict | list):
        if all(each == first for each in every):
            return first  # type: ignore[no-any-return]
        return wildcard_of(every, len(samples))
    if any(type(each) is not type(first) or len(each) != len(first) for each in every):
        return Wildcard()

    def joined(parts: Sequence[Any]) -> Pattern:
        return pattern_of(parts[: len(samples)], *parts[len(samples) :])

    shared = [key for key in first if all(key in each for each in every)] if isinstance(first, dict) else []
    rests = [[entry for entry in _entries(each) if entry[0] not in shared] for each in every]
    loose = [(joined([k for k, _ in group]), joined([v for _, v in group])) for group in _paired(rests)]
    return _Entries({key: joined([each[key] for each in every]) for key in shared}, loose, isinstance(first, list))


def _entries(value: Any) -> list[tuple[str, Any]]:
    return [*value.items()] if isinstance(value, dict) else [("", each) for each in value]


def _paired(rests: list[list[tuple[str, Any]]]) -> Iterator[tuple[tuple[str, Any], ...]]:
    """Pair the entries of the samples by the words that all samples share, in the order of the first."""
    if len(rests[0]) > 1:
        common = set[str].intersection(*({*WORDS.findall(json.dumps(each))} for each in rests))

        def fixed_words(entry: tuple[str, Any]) -> list[str]:
            return [word for word in WORDS.findall(json.dumps(entry)) if word in common and word.isalnum()]

        groups = zip(*(sorted(enumerate(each), key=lambda at: fixed_words(at[1])) for each in rests), strict=True)
        return (tuple(entry for _, entry in group) for group in sorted(groups, key=lambda group: group[0][0]))
    return zip(*rests, strict=True)


def part_of(pattern: Pattern, *path: str) -> Pattern:
    """The pattern under some keys; None if there is none."""
    for key in path:
        pattern = pattern.fixed.get(key) if isinstance(pattern, _Entries) else None
    return pattern


def is_a_time(pattern: Pattern) -> bool:
    """Whether a value comes from the clock."""
    return isinstance(pattern, Wildcard) and any(each.is_time for each in pattern.holes)


def random_values(pattern: Pattern) -> set[Identity]:
    """The random values that a pattern holds. One without an identity is like no other."""
    if isinstance(pattern, Wildcard):
        return {hole.identity or (str(id(hole)),) for hole in pattern.holes if not hole.is_time}
    parts = [*pattern.fixed.values(), *(part for _, part in pattern.loose)] if isinstance(pattern, _Entries) else []
    return {value for part in parts for value in random_values(part)}


def differences(pattern: Pattern, actual: Any) -> list[Difference]:
    """The places where data does not match a pattern."""
    return [each for each in compared(pattern, actual) if not each.excuse]


def compared(pattern: Pattern, actual: Any) -> list[Difference]:
    """The differences, with those that have an excuse."""
    return [*_differences(pattern, actual, (), {})]


_Bindings = dict[Identity, tuple[str, tuple[str, ...]]]
"""For the identity of each random value, the value that it matched first and the path of that value."""


def _differences(
    pattern: Pattern, actual: Any, path: tuple[str, ...], bindings: _Bindings | None
) -> Iterator[Difference]:
    if isinstance(pattern, Wildcard):
        values = pattern.match(actual if isinstance(actual, str) else "")
        if values is None:
            yield Difference(path, shown(pattern), shown(actual))
        elif not pattern.has_same_shape(actual):
            yield Difference(path, shown(pattern), shown(actual), excuse="a value with random parts or a time")
        for identity, found in values if values and bindings is not None else ():
            assert bindings is not None
            value, twin = bindings.setdefault(identity, (found, path))
            if value != found:
                yield Difference(path, shown(value), shown(found), twin)
    elif not isinstance(pattern, _Entries):
        if pattern != actual:
            yield Difference(path, *_shown_from_the_difference(pattern, actual))
    elif not isinstance(actual, list if pattern.is_list else dict):
        yield Difference(path, shown(pattern), shown(actual))
    else:
        for key, part in pattern.fixed.items():
            if isinstance(actual, dict) and key in actual:
                yield from _differences(part, actual[key], (*path, key), bindings)
            else:
                yield Difference((*path, key), shown(part), None)
        left = [entry for entry in _entries(actual) if entry[0] not in pattern.fixed]
        yield from _loose_differences(pattern.loose, left, path, bindings)


def _loose_differences(
    loose: list[tuple[Pattern, Pattern]], left: list[tuple[str, Any]], path: tuple[str, ...], bindings: _Bindings | None
) -> Iterator[Difference]:
    def fits(pattern: Pattern, actual: Any) -> bool:
        return all(each.excuse for each in _differences(pattern, actual, path, None))

    entries, unmatched, matched = left[:], list[tuple[Pattern, Pattern]](), list[tuple[str, Any]]()
    for key, part in loose:
        fitting = [each for each in entries if fits(key, each[0]) and fits(part, each[1])]
        entry = next((each for each in fitting if each in left), None)
        if entry is None:
            unmatched.append((key, part))
            continue
        left.remove(entry)
        matched.append(entry)
        bound = bindings if len(fitting) == 1 else None  # otherwise they may be paired in another way
        yield from _differences(key, entry[0], (*path, entry[0]), bound)
        yield from _differences(part, entry[1], (*path, entry[0]), bound)
    members = iter(entries)
    if not all(each in members for each in matched if not each[0]):
        yield Difference(path, "", "", excuse="the order")
    for key, part in unmatched:
        entry = next((each for each in left if fits(key, each[0])), None)
        if entry is None:
            yield Difference((*path, str(key)), shown(part), None)
        else:
            left.remove(entry)
            yield from _differences(part, entry[1], (*path, entry[0]), None)
    yield from (Difference((*path, key), None, shown(value)) for key, value in left)


def _example(pattern: Any) -> Any:
    if isinstance(pattern, Wildcard):
        return str(pattern)
    if not isinstance(pattern, _Entries):
        return pattern
    entries = [*pattern.fixed.items(), *((str(key), part) for key, part in pattern.loose)]
    return (
        [_example(part) for _, part in entries] if pattern.is_list else {key: _example(part) for key, part in entries}
    )


def shown(value: Any) -> str:
    """A value or a pattern as short JSON, with * for a wildcard."""
    text = json.dumps(_example(value), ensure_ascii=False)
    return text if len(text) <= 60 else f"{text[:57]}..."


def _shown_from_the_difference(expected: object, actual: object) -> tuple[str, str]:
    """Two values. Long texts lose their common start, which could fill the whole line."""
    if isinstance(expected, str) and isinstance(actual, str):
        start = len(common_start([expected, actual])) - _CONTEXT
        if start > _CONTEXT:
            return shown(f"...{expected[start:]}"), shown(f"...{actual[start:]}")
    return shown(expected), shown(actual)
