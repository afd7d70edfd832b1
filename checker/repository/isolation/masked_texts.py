"""The manifests that a trace contains, without the values of Secrets. Traces are shared, and uploaded in CI."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from functools import lru_cache

from clusterproof.models.kubernetes.manifests.lists import flatten
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

_SECRET = re.compile(r"\bSecret(List)?\b")


def masked_texts(texts: Mapping[str, str], known: Iterable[SecretValues]) -> dict[str, str]:
    """The texts of a request. One that has nothing to mask stays as it is, with its lines."""
    values = frozenset(value for each in known for value in each.values)
    return {name: _masked(text, values) if values or _SECRET.search(text) else text for name, text in texts.items()}


@lru_cache(maxsize=8)  # a run writes many traces
def _masked(text: str, known: frozenset[str]) -> str:
    resources = [Resource(node, "") for each in parse_documents(text, "") for node in flatten(each, "")]
    secrets = SecretValues({*known})
    secrets.keep_referenced_keys(each.node for each in resources)
    secrets.learn(resources)
    objects = [each.value() for each in resources]
    masked = [*map(secrets.masked_object, objects)]
    return text if masked == objects else "".join(f"---\n{json.dumps(each, ensure_ascii=False)}\n" for each in masked)
