"""Finds the YAML that kustomize reads differently from kubectl.

kustomize follows YAML 1.2, so `on` and `yes` are text. A key beats a merge key after it, and a repeated key or one that
is no string fails the build. Source: go.yaml.in/yaml/v3/decode.go, as kustomize 5.8 uses it
"""

from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import yaml

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.yaml_scalars import resolve_plain
from clusterproof.models.kubernetes.manifests.yaml_scanner import for_libyaml
from clusterproof.models.kubernetes.manifests.yaml_tree import LIBYAML


@frozen
class Difference:
    """A word that the two tools read differently."""

    line: int
    word: str
    refusal: str = ""
    """Why kustomize refuses this key; empty if the word only has another meaning."""


def differences(text: str) -> list[Difference]:
    """Those of a text that kubectl accepts."""
    found: list[Difference] = []
    with suppress(yaml.YAMLError):  # kubectl's reader takes a little more, such as JSON objects in a row
        events = yaml.parse(for_libyaml(text), LIBYAML or yaml.SafeLoader)
        for event in events:
            found += _in_value(event, events)
    return found


def _in_value(first: Any, events: Iterator[Any]) -> Iterator[Difference]:
    if isinstance(first, yaml.MappingStartEvent):
        yield from _in_mapping(events)
    elif isinstance(first, yaml.SequenceStartEvent):
        while not isinstance(item := next(events), yaml.SequenceEndEvent):
            yield from _in_value(item, events)
    elif _is_plain(first) and _is_old_boolean(first.value):
        yield Difference(first.start_mark.line + 1, first.value)


def _in_mapping(events: Iterator[Any]) -> Iterator[Difference]:
    lines: dict[str, int] = {}
    while not isinstance(key := next(events), yaml.MappingEndEvent):
        yield from _in_value(key, events)
        if isinstance(key, yaml.ScalarEvent):
            yield from _in_key(key, lines)
        yield from _in_value(next(events), events)


def _in_key(key: Any, lines: dict[str, int]) -> Iterator[Difference]:
    """lines: those of the earlier keys of its mapping. It gets this one."""
    word, line = key.value, key.start_mark.line + 1
    if word in lines:
        refusal = f"is given twice, first on line {lines[word]}, which kustomize refuses; remove one"
        yield Difference(line, word, refusal)
    elif word == "<<":
        yield Difference(line, word)
    elif _is_plain(key) and not (isinstance(resolve_plain(word), str) or _is_old_boolean(word)):
        yield Difference(line, word, "is a key that is no string, which kustomize refuses; put it in quotes")
    lines.setdefault(word, line)


def _is_plain(event: Any) -> bool:
    return isinstance(event, yaml.ScalarEvent) and not event.style and event.tag is None


def _is_old_boolean(word: str) -> bool:
    return len(word) < len("true") and isinstance(resolve_plain(word), bool)
