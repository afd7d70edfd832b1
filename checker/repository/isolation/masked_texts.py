"""The manifests that a trace contains, without Secrets and credentials. Traces are shared, and uploaded in CI."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from functools import lru_cache
from itertools import islice
from pathlib import Path

from clusterproof.models.kubernetes.api.masks import NUMBERED_MASK
from clusterproof.models.kubernetes.manifests.credentials import with_masked_credentials, with_one_mask
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests, without_logs
from clusterproof.models.kubernetes.manifests.files import read_manifests
from clusterproof.models.kubernetes.manifests.lists import flatten
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.secret_values import MASK, SecretValues

_COMMENT = re.compile(r"(?<!\S)#(.*)")


def masked_texts(
    texts: Mapping[str, str], known: Iterable[SecretValues], applied: Iterable[str] = ()
) -> dict[str, str]:
    """The texts of a request. One that has nothing to mask stays as it is, with its lines.

    applied: the paths that are applied later. If there are masks, such a file joins the texts, because a password
    in it would differ from its own mask, and start a rollout.
    """
    values = frozenset(value for each in known for value in each.values)
    if any(map(NUMBERED_MASK.search, _masked((*texts.values(),), values))):
        files = (name for name in applied if name not in texts and Path(name).is_file())
        texts = {**texts, **{name: read_manifests(Path(name)) for name in files}}
    return dict(zip(texts, _masked((*texts.values(),), values), strict=True))


@lru_cache(maxsize=8)  # a run writes many traces
def _masked(texts: tuple[str, ...], known: frozenset[str]) -> list[str]:
    """All texts share their masks, so that a later version of an object differs where it did before."""
    by_text = [[Resource(one, "") for each in parse_manifests(text, "") for one in flatten(each, "")] for text in texts]
    resources = [each for own in by_text for each in own]
    secrets = SecretValues({*known})
    secrets.keep_referenced_keys(each.node for each in resources)
    secrets.learn(resources)
    masked, results = iter(with_masked_credentials([secrets.masked_object(each.value()) for each in resources])), []
    for text, own in zip(texts, by_text, strict=True):
        objects = [*islice(masked, len(own))]
        is_clean = objects == [each.value() for each in own] and not _may_have_more(text, own)
        results.append(text if is_clean else "".join(f"---\n{json.dumps(e, ensure_ascii=False)}\n" for e in objects))
    return results


def _may_have_more(text: str, resources: Iterable[Resource]) -> bool:
    """Whether a part that was not parsed may have a credential: a comment, a log, or most of a dumped object."""
    comments = _COMMENT.findall(text)
    is_dumped = any({"ownerReferences", "uid"}.intersection(each.keys("metadata")) for each in resources)
    return is_dumped or without_logs(text, "") != text or with_one_mask(comments, MASK) != comments
