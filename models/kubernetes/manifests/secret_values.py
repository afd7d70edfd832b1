"""Keeps the values of Secrets out of messages and traces."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from typing import Any, cast

from attrs import Factory

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.kinds import READERS
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves

MASK = "***"
MIN_LENGTH = 4
"""A shorter value cannot be told from the rest of a text."""
MIN_LENGTH_IN_WORDS = 8
"""A shorter value is masked only where it is a whole word."""

_DATA = ("data", "stringData")
_FREE_TEXT = {"annotations", "args", "binaryData", "command", "data", "env", "httpHeaders"}
"""The fields of modelled kinds that can carry a credential. The model needs the others as they are."""
_IDENTITY = {"apiVersion", "key", "kind", "labels", "matchLabels", "name", "namespace"}
_MODELLED = {kind for _, kind in READERS}
_LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
_SETTING = re.compile(r"true|false|null|[\d.]{1,3}(m|s|[KMGT]i)", re.IGNORECASE)
"""The values that hide nothing, and that other fields need."""
_CUT = re.compile(r"\.\.\.")


def decoded(text: str) -> str | None:
    """The text of an entry in the `data` of a Secret; None if it is not base64."""
    with suppress(ValueError):
        return base64.b64decode(text).decode(errors="replace")
    return None


@define(eq=False)
class SecretValues:
    """The values that have been seen in Secrets."""

    values: set[str] = Factory(set)

    def add(self, text: str) -> None:
        """Remember a value, each of its lines, and the forms in which programs print them."""
        for line in {text, text.replace("\n", ""), *map(str.strip, text.splitlines())}:
            if len(line) >= MIN_LENGTH and not _SETTING.fullmatch(line):
                encoded = base64.b64encode(line.encode(errors="replace")).decode()
                self.values |= {line, " ".join(line.split()) or line, json.dumps(line)[1:-1], encoded}

    def add_all(self, document: Resource) -> None:
        """Remember all values in a document."""
        for _, scalar, _ in leaves(document.node):
            self.add(scalar.text)
            self.add(str(scalar.value) if isinstance(scalar.value, int | float) else "")

    def learn(self, resources: Iterable[Resource]) -> None:
        """Remember the values of the Secrets among some objects."""
        for secret in filter(_is_secret, resources):
            for section in _DATA:
                self.add_all(secret.part(section))
            for key in secret.keys("data"):
                self.add(decoded(secret.text("data", key)) or "")

    def masked(self, text: str) -> str:
        """A message without the values, also where it has shortened one."""
        for value in sorted((each for each in self.values if each in text), key=lambda each: (-len(each), each)):
            edge = "" if len(value) >= MIN_LENGTH_IN_WORDS else "[^\\W_]"
            text = re.sub(f"(?<!{edge}){re.escape(value)}(?!{edge})", MASK, text) if edge else text.replace(value, MASK)
        for cut in reversed([*_CUT.finditer(text)]):
            before = text[: cut.start()]
            starts = (before.rfind(each[:MIN_LENGTH]) for each in self.values)
            found = [n for n, each in zip(starts, self.values, strict=True) if n >= 0 and each.startswith(before[n:])]
            text = text[: min(found)] + MASK + text[cut.start() :] if found else text
        return text

    def masked_error(self, error: ManifestError) -> ManifestError:
        """An error without the values."""
        return ManifestError(error.file, error.line, self.masked(error.field), self.masked(error.message))

    def masked_object(self, value: Any) -> Any:
        """An object, as plain values, for a file that is shared. It means the same to the model.

        A Secret keeps only its keys. Other objects lose the copies of its values, except in names and labels.
        """
        if not isinstance(value, dict):
            return value
        fields = cast("dict[str, Any]", value)
        kind = fields.get("kind")
        if kind == "Secret":
            fields = {key: _only_keys(each) if key in _DATA else each for key, each in fields.items()}
        return self._masked_below(fields, is_free=not (isinstance(kind, str) and kind in _MODELLED))

    def _masked_below(self, value: Any, *, is_free: bool, is_data: bool = False) -> Any:
        if isinstance(value, dict):
            return {
                key: each
                if key in _IDENTITY and not is_data
                else self._masked_below(each, is_free=is_free or key in _FREE_TEXT, is_data=key in _DATA)
                for key, each in cast("dict[str, Any]", value).items()
                if key != _LAST_APPLIED
            }
        if isinstance(value, list):
            return [self._masked_below(each, is_free=is_free) for each in cast("Sequence[Any]", value)]
        if is_free and isinstance(value, int) and str(value) in self.values:
            return 0
        return self.masked(value) if is_free and isinstance(value, str) else value


def _is_secret(resource: Resource) -> bool:
    return resource.kind == "Secret"


def _only_keys(data: Any) -> Any:
    return dict.fromkeys(cast("dict[str, Any]", data), MASK) if isinstance(data, dict) else data and MASK
