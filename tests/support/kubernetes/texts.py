"""Manifests from texts that are in no file."""

from collections.abc import Iterable

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.versions import DEFAULT_VERSION
from clusterproof.models.kubernetes.manifests.kinds import Readers
from clusterproof.models.kubernetes.manifests.load import load_objects


def load_document_texts(
    texts: Iterable[tuple[str, str]], custom: Readers | None = None, version: str = DEFAULT_VERSION
) -> Manifests:
    """Return all objects in the texts, each given with the name of its file."""
    by_name = dict(texts)
    return load_objects(list(by_name), custom or {}, texts=by_name, kubernetes_version=version)
