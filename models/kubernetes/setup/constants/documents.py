"""The documents of the manifests, in the order in which kubectl applies them."""

from collections.abc import Iterable, Mapping, Sequence

from clusterproof.groups import grouped
from clusterproof.models.kubernetes import api
from clusterproof.models.kubernetes.api.admission import WebhookConfiguration
from clusterproof.models.kubernetes.api.manifests import DOCUMENT_KINDS, DocumentKind, ModelledObject
from clusterproof.models.kubernetes.api.refs import qualified
from clusterproof.models.kubernetes.state.workload_scopes import Document


def documents_of(applied: Sequence[api.Manifests]) -> tuple[Document, ...]:
    """The documents of manifests that are applied one after the other, in order, each with its version."""
    documents: list[Document] = []
    seen: dict[tuple[str, str], int] = {}
    contents: dict[str, Mapping[str, str]] = {}
    for manifests in applied:
        listed: list[tuple[DocumentKind, ModelledObject]] = [
            (kind, each) for kind in DOCUMENT_KINDS for each in manifests.of_kinds(kind)
        ]
        for kind, each in sorted(listed, key=lambda pair: (pair[1].source.file, pair[1].source.line)):
            name = name_of(each)
            version = seen.get((kind, name), -1) + 1
            if isinstance(each, api.ConfigMap):  # it gets a new version only if its data changes
                version = seen.get((kind, name), 0) + (contents.get(name) != each.data)
                contents[name] = each.data
            seen[kind, name] = version
            documents.append(Document(kind=kind, name=name, version=version))
    return tuple(documents)


def deployed_order(
    documents: Sequence[Document], batches: Sequence[int], applied: Sequence[api.Manifests]
) -> tuple[Document, ...]:
    """The documents, with the webhooks of each batch at its end, followed by its `late_documents`.

    batches: the number of documents after each batch.
    """
    ends = (0, *batches)
    late = {each for manifests in applied for each in late_documents(manifests)}

    def place(each: Document) -> int:
        return 2 if (each.kind, each.name) in late else int(each.kind == "WebhookConfiguration")

    ordered = (sorted(documents[begin:end], key=place) for begin, end in zip(ends, batches, strict=False))
    return tuple(each for batch in ordered for each in batch)


def late_documents(manifests: api.Manifests) -> set[tuple[str, str]]:
    """The kind and name of each Job, CronJob and pod that runs to completion. A check begins by applying them."""
    ending = (pod for pod in manifests.pods if pod.spec.restart_policy != "Always")
    late: list[ModelledObject] = [*manifests.jobs, *manifests.cron_jobs, *ending]
    return {(type(each).__name__, name_of(each)) for each in late}


def document_count(manifests: api.Manifests) -> int:
    """The number of documents that kubectl applies for these manifests."""
    return len(documents_of([manifests]))


def name_of(found: ModelledObject) -> str:
    """The name of an object in the scope."""
    if isinstance(found, WebhookConfiguration):
        return f"{found.kind}/{found.metadata.name}"
    name = qualified(found.metadata.namespace, found.metadata.name)
    return f"{found.kind}/{name}" if isinstance(found, api.CustomResource) else name


def versions_of[Object: ModelledObject](objects: Iterable[Object]) -> dict[str, list[Object]]:
    """The manifests of objects of one kind by name, in the order in which they may be applied."""
    return grouped((name_of(each), each) for each in objects)
