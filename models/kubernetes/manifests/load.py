"""From paths to `Manifests`: reads the files, flattens Lists, refuses duplicates."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from types import MappingProxyType

from attrs import Factory, evolve

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.manifests.allowance import Allowance
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.environments import one_environment
from clusterproof.models.kubernetes.manifests.errors import one_line
from clusterproof.models.kubernetes.manifests.fields import Document, Fields
from clusterproof.models.kubernetes.manifests.files import find_files, read_text
from clusterproof.models.kubernetes.manifests.filled_keys import with_filled_keys
from clusterproof.models.kubernetes.manifests.folder_files import FolderFiles
from clusterproof.models.kubernetes.manifests.ingresses import missing_backends
from clusterproof.models.kubernetes.manifests.kinds import ModelledObject, Readers, read_object
from clusterproof.models.kubernetes.manifests.kustomizations import refuse_kustomization
from clusterproof.models.kubernetes.manifests.lists import flatten, in_namespace, text_at
from clusterproof.models.kubernetes.manifests.priorities import with_priorities
from clusterproof.models.kubernetes.manifests.stored import StoredObjects
from clusterproof.models.kubernetes.manifests.written import WrittenObject, canonical, plain
from clusterproof.models.kubernetes.manifests.yaml_tree import Node
from clusterproof.models.kubernetes.objects import (
    ConfigMap,
    CustomResource,
    DaemonSet,
    Deployment,
    Manifests,
    Pod,
    PodDisruptionBudget,
    ReplicaSet,
    Service,
    Source,
    StatefulSet,
)
from clusterproof.models.kubernetes.objects.admission import (
    LimitRange,
    Namespace,
    PriorityClass,
    ResourceQuota,
    WebhookConfiguration,
)
from clusterproof.models.kubernetes.objects.autoscalers import HorizontalPodAutoscaler
from clusterproof.models.kubernetes.objects.jobs import CronJob, Job
from clusterproof.models.kubernetes.objects.other import OtherObject, Secret
from clusterproof.models.kubernetes.objects.storage import PersistentVolume, PersistentVolumeClaim, StorageClass

KIND_CONFIG_GROUP = "kind.x-k8s.io"


def load_manifests(
    paths: Sequence[str | Path],
    schemas: None = None,  # noqa: ARG001 (callers pass it by position)
    custom: Readers = MappingProxyType({}),
    namespace: str = "",
    texts: Mapping[str, str] = MappingProxyType({}),
) -> Manifests:
    """All objects in the files and folders, in order, with the API server's defaults.

    schemas: has no effect. custom: the readers for custom kinds. namespace: the only one to use, which
    is also the default for objects without one; empty for all. texts: manifests that are not in files, by their name in
    paths. A kind cluster configuration is not a manifest and is only reported; `load_topology` reads it. Raises
    ManifestError for the first thing that the API server would refuse, or that cannot be understood or checked.
    """
    allowance = Allowance()
    named = set(map(Path, paths))
    folders, found = FolderFiles(allowance, named), find_files(paths)
    read_before = {Path(name): text for name, text in texts.items()}

    def documents(path: Path) -> tuple[Node, ...]:
        if path not in named:
            return folders.documents(path)
        refuse_kustomization(path)
        text = read_before[path] if path in read_before else read_text(path)
        return parse_manifests(text, str(path), allowance)

    files, environments = one_environment([(path, documents(path)) for path in found.files], named)
    read = _load(((str(path), nodes) for path, nodes in files), custom, namespace)
    installed = (
        [f"{', '.join(map(str, found.installed))}: not searched."] if found.installed and not read.written else []
    )
    return evolve(read, warnings=(*installed, *environments, *folders.warnings(), *read.warnings))


def load_document_texts(
    texts: Iterable[tuple[str, str]],
    schemas: None = None,  # noqa: ARG001 (callers pass it by position)
    custom: Readers = MappingProxyType({}),
    namespace: str = "",
) -> Manifests:
    """All objects in the texts, each given with the name of its file."""
    allowance = Allowance()
    parsed = ((file, parse_manifests(text, file, allowance)) for file, text in texts)
    return _load(parsed, custom, namespace)


def _load(files: Iterable[tuple[str, tuple[Node, ...]]], custom: Readers, namespace: str) -> Manifests:
    loader, stored = _Loader(custom), StoredObjects()
    for file, documents in files:
        for document in documents:
            for node in stored.written(in_namespace(flatten(document, file), namespace), file):
                loader.add(node, file)
    loader.warnings += stored.warnings((each.kind, each.metadata.name) for each in loader.written)
    services = [each for each in loader.objects if isinstance(each, Service)]
    loader.warnings += map(one_line, missing_backends(loader.written, services))
    return loader.manifests()


@define
class _Loader:
    custom: Readers
    objects: list[ModelledObject | OtherObject] = Factory(list)
    written: list[WrittenObject] = Factory(list)
    notes: list[str] = Factory(list)
    warnings: list[str] = Factory(list)
    sources: dict[tuple[str, str, str, str], Source] = Factory(dict)
    node_ports: dict[tuple[int, str], Service] = Factory(dict)

    def add(self, node: Node, file: str) -> None:
        api_version, kind, name = text_at(node, "apiVersion"), text_at(node, "kind"), text_at(node, "metadata", "name")
        if kind == "Cluster" and (api_version or "").startswith(f"{KIND_CONFIG_GROUP}/"):
            self.notes.append(one_line(f"{file}:{node.line}: the kind cluster configuration is not a manifest."))
            return
        document = Document(file, f"{kind}/{name}")
        top = Fields.of(node, "", document)
        read = read_object(top, self.custom)
        if self._is_copy(top, read, kind or "", (api_version or "").rpartition("/")[0]):
            return
        if isinstance(read, Service):
            self._refuse_taken_node_port(top, read)
        self.objects.append(read)
        self.written.append(
            WrittenObject(
                api_version=api_version or "",
                kind=kind or "",
                metadata=read.metadata,
                node=top.node,
                source=read.source,
            )
        )
        self.notes.extend(document.notes())
        self.warnings.extend(document.warnings())

    def _is_copy(self, top: Fields, read: ModelledObject | OtherObject, kind: str, group: str) -> bool:
        """Whether another folder has the same object. Raises ManifestError for any other object that is given twice."""
        key = (group, kind, read.metadata.namespace, read.metadata.name)
        first = self.sources.setdefault(key, read.source)
        if first is read.source:
            return False
        folder, hint = Path(first.file).parent, "remove one"
        if folder != Path(read.source.file).parent:
            other = next(each for each in self.written if each.source is first)
            if canonical(plain(other.node)) == canonical(plain(top.node)):
                return True
            hint = f"these look like two environments, so check one folder at a time: -f {folder}"
        where = f" in namespace {read.metadata.namespace}" if read.metadata.namespace else ""
        message = f"{kind}/{read.metadata.name}{where} is given twice, first at {first}; {hint}"
        return top.required_fields("metadata", "").fail("name", message)

    def _refuse_taken_node_port(self, top: Fields, service: Service) -> None:
        """Source: pkg/registry/core/service/portallocator: a node port belongs to one Service."""
        fields = top.required_fields("spec", "").items("ports")
        for port_fields, port in zip(fields, service.ports, strict=True):
            if port.node_port is None:
                continue
            owner = self.node_ports.setdefault((port.node_port, port.protocol), service)
            if owner is not service:
                port_fields.fail(
                    "nodePort",
                    f"{port.node_port} belongs to Service/{owner.metadata.name} ({owner.source}); write another port",
                )

    def manifests(self) -> Manifests:
        read = Manifests(
            deployments=tuple(each for each in self.objects if isinstance(each, Deployment)),
            replica_sets=tuple(each for each in self.objects if isinstance(each, ReplicaSet)),
            stateful_sets=tuple(each for each in self.objects if isinstance(each, StatefulSet)),
            daemon_sets=tuple(each for each in self.objects if isinstance(each, DaemonSet)),
            jobs=tuple(each for each in self.objects if isinstance(each, Job)),
            cron_jobs=tuple(each for each in self.objects if isinstance(each, CronJob)),
            pods=tuple(each for each in self.objects if isinstance(each, Pod)),
            pod_disruption_budgets=tuple(each for each in self.objects if isinstance(each, PodDisruptionBudget)),
            autoscalers=tuple(each for each in self.objects if isinstance(each, HorizontalPodAutoscaler)),
            resource_quotas=tuple(each for each in self.objects if isinstance(each, ResourceQuota)),
            limit_ranges=tuple(each for each in self.objects if isinstance(each, LimitRange)),
            webhook_configurations=tuple(each for each in self.objects if isinstance(each, WebhookConfiguration)),
            namespaces=tuple(each for each in self.objects if isinstance(each, Namespace)),
            priority_classes=tuple(each for each in self.objects if isinstance(each, PriorityClass)),
            services=tuple(each for each in self.objects if isinstance(each, Service)),
            config_maps=tuple(each for each in self.objects if isinstance(each, ConfigMap)),
            persistent_volume_claims=tuple(each for each in self.objects if isinstance(each, PersistentVolumeClaim)),
            persistent_volumes=tuple(each for each in self.objects if isinstance(each, PersistentVolume)),
            storage_classes=tuple(each for each in self.objects if isinstance(each, StorageClass)),
            secrets=tuple(each for each in self.objects if isinstance(each, Secret)),
            custom_resources=tuple(each for each in self.objects if isinstance(each, CustomResource)),
            others=tuple(each for each in self.objects if isinstance(each, OtherObject)),
            not_modelled=tuple(self.notes),
            warnings=tuple(self.warnings),
            written=tuple(self.written),
        )
        return with_filled_keys(with_priorities(read))
