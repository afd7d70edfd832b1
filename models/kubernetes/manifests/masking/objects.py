"""Masks objects, as plain values. To the model and its guesses, a masked object means what it did before."""

import base64
import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import repeat
from typing import Any

from attrs import evolve

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.masks import numbered_mask
from clusterproof.models.kubernetes.api.written import at, items_of
from clusterproof.models.kubernetes.manifests.kinds import READERS
from clusterproof.models.kubernetes.manifests.live_objects import LAST_APPLIED
from clusterproof.models.kubernetes.manifests.masking.read_fields import LABELS, read_fields, without_free_texts
from clusterproof.models.kubernetes.manifests.masking.texts import WORD, TextMask, is_known
from clusterproof.models.kubernetes.manifests.names import DATA_KEY
from clusterproof.models.kubernetes.manifests.secret_values import MASK, SECRET_DATA, SecretValues

_NAMES = re.compile(r"apiVersion|kind|name|namespace|key|prefix|mountPath|subPath|\w+Name")
"""The fields that name a kind, an object, a variable, a key or a folder."""
_MODELLED = {kind for _, kind in READERS}


def masked_objects(objects: Sequence[Any], secrets: SecretValues, names: Iterable[str] = ()) -> list[Any]:
    """The objects for one file. Equal words get equal masks, which are numbered in order.

    names: the `words_of_names` of other objects that are read together with these.
    """
    masks: dict[str, str] = {}

    def mask_of(word: str) -> str:
        return masks.setdefault(word, numbered_mask(len(masks) + 1))

    reads = [*map(read_fields, objects)]
    texts = TextMask(mask_of, {*names, *_words_of_names(reads)})
    # A Secret often has the name of its database, or its port. Masks for all copies would only break the scripts.
    shown = {word for each in objects for word in _address_of(each)}
    secrets = evolve(secrets, values={each for each in secrets.values if each not in shown and not is_known(each)})
    return [_masked_object(each, read, texts, secrets) for each, read in zip(objects, reads, strict=True)]


def _address_of(item: Any) -> list[str]:
    """The name, the namespace and the ports of a Service."""
    ports = (at(each, "port") for each in items_of(at(item, "spec", "ports")))
    words = at(item, "metadata", "name"), at(item, "metadata", "namespace"), *ports
    return [*map(str, words)] if at(item, "kind") == "Service" else []


def masked_part(value: Any, path: Sequence[str], secrets: SecretValues) -> Any:
    """A part of an object for a report. path: the keys that lead to it."""
    for key in reversed(path):
        value = {key: value}
    read = without_free_texts(value)
    masking = _Masking(TextMask(lambda _: MASK, {*_names(read)}), secrets, may_copy_secrets=True)
    return at(masking.below(value, read), *path)


def words_of_names(objects: Iterable[Any]) -> set[str]:
    """The words of all names, labels and keys of ConfigMaps. A script may put an object's name together from parts."""
    return {*_words_of_names(map(read_fields, objects))}


def _words_of_names(reads: Iterable[Any]) -> Iterator[str]:
    for read in filter(None, reads):
        parts = str(at(read, "metadata", "name")).split("-")
        yield from _names(read)
        yield from ("-".join(side) for n in range(len(parts)) for side in (parts[:n], parts[n:]))


def _names(read: Any, field: str = "") -> Iterator[str]:
    if isinstance(read, list):
        yield from (name for each in read for name in _names(each))
    elif isinstance(read, dict) and field in (*LABELS, *SECRET_DATA):
        yield from WORD.findall(" ".join(f"{key} {each if field in LABELS else ''}" for key, each in read.items()))
    elif isinstance(read, dict):
        yield from (name for key, each in read.items() for name in _names(each, key))
    elif isinstance(read, str) and _NAMES.fullmatch(field):
        yield from WORD.findall(read)


def _masked_object(item: Any, read: Any, texts: TextMask, secrets: SecretValues) -> Any:
    kind = str(at(item, "kind"))
    keys = {each: _only_keys(item[each]) for each in SECRET_DATA if each in item} if kind == "Secret" else {}
    masking = _Masking(texts, secrets, may_copy_secrets=kind not in _MODELLED)
    if keys:
        return masking.below(item | dict.fromkeys(keys), read) | keys
    return masking.below(item, read)


def _only_keys(data: Any) -> Any:
    """The data of a Secret. An invalid key may contain a value. Its mask is invalid, too."""
    if not isinstance(data, dict):
        return data and MASK
    return {key if DATA_KEY(str(key)) else MASK: MASK for key in data}


@frozen(eq=False)
class _Masking:
    texts: TextMask
    secrets: SecretValues
    may_copy_secrets: bool
    """Whether a field that is read loses its copy of a Secret's value. Those of modelled kinds must not change."""

    def below(self, value: Any, read: Any, key: str = "", before: str = "") -> Any:
        """A masked copy. read: the parts of it that stay. key, before: as for `TextMask.of_setting`."""
        if isinstance(value, dict):
            return value if key in LABELS and read else dict(self._fields(value, read or {}, key))
        if isinstance(value, list | tuple):
            return [self.below(*each, key) for each in zip(value, read or repeat(None), strict=False)]
        if value is None or isinstance(value, bool):
            return value
        if read is not None:
            may_be_copy = self.may_copy_secrets and isinstance(value, str) and not _NAMES.fullmatch(key)
            return self._without_secrets(value) if may_be_copy else value
        masked = self.texts.of_setting(key, self.secrets.without_values(str(value)), before)
        if isinstance(value, str):
            return masked
        return value if masked == str(value) else 0  # where Kubernetes refuses a number, it must refuse its mask, too

    def _without_secrets(self, text: str) -> str:
        """A numbered mask leaves a host valid."""
        masked = self.secrets.without_values(text)
        return text if masked == text else masked.replace(MASK, self.texts.mask_of(text))

    def _fields(self, fields: dict[str, Any], read: dict[str, Any], parent: str) -> Iterator[tuple[str, Any]]:
        for key, value in fields.items():
            if key in ("args", "command") and isinstance(value, list):
                image = str(fields.get("image", "")).partition(":")[0]  # its entry point is often called like it
                program = next(iter(items_of(fields.get("command"))), image)
                yield key, [*self._words(str(program).rpartition("/")[2], value)]
            elif key == "binaryData" and isinstance(value, dict):
                masks = {name: self.texts.mask_of(str(each)).encode() for name, each in value.items() if each}
                yield key, value | {name: base64.b64encode(each).decode() for name, each in masks.items()}
            elif key != LAST_APPLIED:  # it repeats the whole object
                is_kept, is_value = read.get(key) is not None, key == "value" and "name" in fields
                masked = self.below(value, read.get(key), str(fields["name"]) if is_value and not is_kept else key)
                is_generated = key not in read and key not in self.texts.names and any(map(str.isdecimal, key))
                is_secret = not is_kept and (is_generated or self.secrets.is_copied_to_key(key, parent))
                yield self.texts.mask_of(key) if is_secret else key, masked

    def _words(self, program: str, words: Sequence[Any]) -> Iterator[Any]:
        for earlier, word in zip(("", *words), words, strict=False):
            yield self.below(word, None, before=f"{program} {earlier} ")
