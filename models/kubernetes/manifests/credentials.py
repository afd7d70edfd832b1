"""Masks the credentials that objects have in plain text: in variables, commands, headers and ConfigMaps."""

from __future__ import annotations

import base64
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from typing import Any

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api.masks import numbered_mask
from clusterproof.models.kubernetes.api.written import at
from clusterproof.models.kubernetes.manifests.credential_patterns import Span, in_argument, in_setting

LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
CREDENTIAL_MARK = "-credential"
"""Follows the digest of a withheld text that has a credential. A digest would confirm a guess, so no file gets it."""

_IDENTITY = frozenset(
    {"apiVersion", "image", "kind", "labels", "matchLabels", "name", "namespace", "nodeSelector", "selector"}
)
_SETTINGS = frozenset({"data", "env", "stringData"})
"""The maps in which each key is the name of a setting."""
_FIELD = re.compile(
    r"(?:password|passwd|passphrase|token|api.?key|client.?secret|secret.?access.?key)\Z", re.IGNORECASE
)
"""Matches any other field with a credential. Fields such as `secret` and `secretKey` only refer to one."""
_MAY_HOLD_ONE = re.compile(r"[\s=:<$@]|\S{20}")
_MARKED_DIGEST = re.compile(rf"withheld-[0-9a-f]+{CREDENTIAL_MARK}")
_WORD = re.compile(r"""[^\s"'=:,;@&<>()]+""")
_DISTINCT = re.compile(r"(?=.*[^a-z.-])(?=.*[A-Za-z]).{8,}")
"""Matches a credential whose copies are masked, too. A plain word or a number may also be a host or a port."""


def with_masked_credentials(objects: Sequence[Any]) -> list[Any]:
    """Objects, as plain values, for one file. Equal credentials get equal masks, which are numbered in order."""
    masks: dict[str, str] = {}

    def mask(credential: str) -> str:
        return masks.setdefault(credential, numbered_mask(len(masks) + 1))

    names = {str(at(each, "metadata", "name")) for each in objects}
    masked = _Masking(mask, names).below([*objects])
    copies = {each for each in masks if _DISTINCT.fullmatch(each)} - names
    result: list[Any] = _Masking(mask, names, copies).below([*objects]) if copies else masked
    return result


def with_one_mask(value: Any, mask: str) -> Any:
    """An object or a part of one, with the same mask for each credential and for each numbered mask."""
    return _Masking(lambda _: mask).below(value)


@define
class _Masking:
    mask: Callable[[str], str]
    names: Collection[str] = ()
    """The names of all objects."""
    copies: Collection[str] = Factory(set)
    """The credentials that are masked wherever they are a word."""

    def below(self, value: Any, name: str = "", *, has_settings: bool = False) -> Any:
        """A masked copy. name: that of the setting whose value it is."""
        if isinstance(value, dict):
            return dict(self._fields(value, has_settings=has_settings))
        if isinstance(value, list):
            return [self.below(each, name) for each in value]
        if isinstance(value, str):
            is_suspect = name or _MAY_HOLD_ONE.search(value)
            return self._masked(value, in_setting(name, value, self.names) if is_suspect else ())
        is_masked_number = name and type(value) in (int, float) and in_setting(name, str(value), self.names)
        return 0 if is_masked_number else value  # Kubernetes refuses it, and must refuse its mask, too

    def _fields(self, fields: dict[str, Any], *, has_settings: bool) -> Iterator[tuple[str, Any]]:
        for key, value in fields.items():
            if key == LAST_APPLIED:  # it repeats the object, perhaps with earlier passwords
                continue
            if has_settings:
                yield key, self.below(value, key)
            elif key in _IDENTITY or key.startswith("clusterproof/"):
                yield key, value
            elif key in ("args", "command") and isinstance(value, list):
                program = fields.get("command") if key == "args" else None
                image = str(fields.get("image", "")).partition(":")[0]  # its entry point is often called like it
                yield key, [*self._words(program if isinstance(program, list) else [image], value)]
            elif key == "binaryData" and isinstance(value, dict):
                masked = self.below(value, has_settings=True).items()
                yield key, {name: each if each == value[name] else _encoded(each) for name, each in masked}
            elif key == "value":
                yield key, self.below(value, str(fields.get("name", "")))
            else:
                yield key, self.below(value, key if _FIELD.search(key) else "", has_settings=key in _SETTINGS)

    def _words(self, program: Sequence[Any], words: Sequence[Any]) -> Iterator[Any]:
        earlier = [*map(str, program)]
        for word in words:
            spans = in_argument(earlier, str(word), self.names)
            yield self._masked(word, spans) if isinstance(word, str) else 0 if spans else word
            earlier.append(str(word))

    def _masked(self, text: str, spans: Iterable[Span]) -> str:
        if text in self.copies or _MARKED_DIGEST.fullmatch(text):
            return self.mask(text)
        copies = (each.span() for each in _WORD.finditer(text) if each[0] in self.copies) if self.copies else ()
        parts, done = list[str](), 0
        for start, end in _joined([*spans, *copies]):
            parts += text[done:start], self.mask(text[start:end])
            done = end
        return "".join((*parts, text[done:]))


def _encoded(mask: object) -> str:
    return base64.b64encode(str(mask).encode(errors="replace")).decode()


def _joined(spans: Iterable[Span]) -> list[Span]:
    """The spans in order, with one for those that overlap."""
    joined: list[Span] = []
    for start, end in sorted(spans):
        if joined and start <= joined[-1][1]:
            joined[-1] = joined[-1][0], max(joined[-1][1], end)
        else:
            joined.append((start, end))
    return joined
