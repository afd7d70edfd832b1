"""The manifests that a trace contains, with masks. Traces are shared, and uploaded in CI."""

import json
from collections.abc import Iterable, Mapping
from functools import lru_cache
from itertools import islice
from pathlib import Path

from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.files import read_manifests
from clusterproof.models.kubernetes.manifests.lists import flatten
from clusterproof.models.kubernetes.manifests.masking.objects import masked_objects
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.secret_values import SecretValues


def masked_texts(
    texts: Mapping[str, str], known: Iterable[SecretValues], names: Iterable[str] = (), applied: Iterable[str] = ()
) -> dict[str, str]:
    """The texts of a request, without their comments and all else that is not parsed.

    names: as for `masked_objects`.
    applied: the paths that are applied later. Such a file joins the texts, because a word in it would differ from its
    own mask, and start a rollout.
    """
    files = (name for name in applied if name not in texts and Path(name).is_file())
    texts = {**texts, **{name: read_manifests(Path(name)) for name in files}}
    values = frozenset(value for each in known for value in each.values)
    return dict(zip(texts, _masked((*texts.values(),), values, frozenset(names)), strict=True))


@lru_cache(maxsize=8)  # a run writes many traces
def _masked(texts: tuple[str, ...], known: frozenset[str], names: frozenset[str]) -> list[str]:
    """All texts share their masks, so that a later version of an object differs where it did before."""
    by_text = [[Resource(one, "") for each in parse_manifests(text, "") for one in flatten(each, "")] for text in texts]
    resources = [each for own in by_text for each in own]
    secrets = SecretValues({*known})
    secrets.keep_referenced_keys(each.node for each in resources)
    secrets.learn(resources)
    masked = masked_objects([each.value() for each in resources], secrets, names)
    documents = (f"---\n{json.dumps(each, ensure_ascii=False)}\n" for each in masked)
    return ["".join(islice(documents, len(own))) for own in by_text]
