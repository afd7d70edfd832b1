"""The steps of the user in a scenario, and the reading of its manifests."""

import json
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Literal

from attrs import field

from clusterproof.data_classes import frozen
from clusterproof.errors import SpecError
from clusterproof.models.kubernetes.api.rest.values import Body
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.files import read_text
from clusterproof.models.kubernetes.manifests.resources import value_of
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents
from clusterproof.models.operators.running.loading import existing_path

GivenManifests = str | Path | Mapping[str, Any] | Sequence["str | Path | Mapping[str, Any]"]
"""A file, a folder, YAML text, an object as a dict, or a list of these."""

Cascade = Literal["background", "foreground", "orphan"]


@frozen
class Apply:
    """The step that `apply` returns."""

    manifests: GivenManifests


@frozen
class Edit:
    """The step that `edit` returns."""

    target: str
    changes: Body


@frozen
class Delete:
    """The step that `delete` returns."""

    target: str
    cascade: Cascade


@frozen
class Wait:
    """The step that `wait` returns."""

    seconds: int


UserStep = Apply | Edit | Delete | Wait


def _names(given: Sequence[str]) -> tuple[str, ...]:
    return (given,) if isinstance(given, str) else tuple(given)


@frozen(kw_only=True)
class Scenario:
    """The arguments of `operator_system`, without the faults."""

    operator: object
    here: Path
    """The folder in which paths start."""
    user: Sequence[UserStep]
    crds: GivenManifests
    existing: GivenManifests
    kind: str
    owns: tuple[str, ...] = field(converter=_names)
    watches: tuple[str, ...] = field(converter=_names)
    cached: bool | int
    workers: int | None
    outside: Mapping[str, Callable[..., object] | str]
    files: Mapping[str, str | Path]
    invariants: Sequence[Callable[..., object]]
    ignore: tuple[str, ...] = field(converter=_names)
    without: tuple[str, ...] = field(converter=_names)
    may_stay: tuple[str, ...] = field(converter=_names)
    may_rebuild: tuple[str, ...] = field(converter=_names)

    @property
    def is_imported_anew(self) -> bool:
        """Whether the operator can be started several times. A module or a function keeps its variables."""
        return isinstance(self.operator, str | Path | list | tuple)


def apply(manifests: GivenManifests) -> Apply:
    """The user creates or changes objects, one after the other, as `kubectl apply` does.

    The manifests are a file, a folder, YAML text, a dict, or a list of these. If an object is being deleted, the user
    waits until it is gone.
    """
    return Apply(manifests)


def edit(target: str, /, **changes: object) -> Edit:
    """The user changes fields of "Kind/name" or "Kind/namespace/name" with a merge patch, once it exists.

    With `status={...}`, the step stands in for another controller.
    """
    if not changes:
        raise SpecError(f'edit("{target}") changes nothing.\n  write e.g. edit("{target}", spec={{"size": 2}})')
    return Edit(target, changes)


def delete(target: str, /, *, cascade: Cascade = "background") -> Delete:
    """The user deletes "Kind/name" or "Kind/namespace/name", once it exists. `cascade` is as for kubectl."""
    if cascade not in ("background", "foreground", "orphan"):
        raise SpecError(f"delete: there is no cascade={cascade!r}.\n  write background, foreground or orphan")
    return Delete(target, cascade)


def wait(seconds: int) -> Wait:
    """The user waits for this many seconds."""
    return Wait(int(seconds))


def objects_in(manifests: GivenManifests, relative_to: Path) -> Iterator[Body]:
    """The objects of manifests, as plain data. Raises SpecError."""
    if isinstance(manifests, Mapping):
        yield _checked(json.loads(json.dumps(manifests)), "the dict")
    elif isinstance(manifests, str) and "\n" in manifests:
        yield from _documents(manifests, "the YAML text")
    elif isinstance(manifests, str | Path):
        path = existing_path(manifests, relative_to)
        inside = sorted(each for each in path.rglob("*") if each.suffix in (".yaml", ".yml", ".json"))
        for file in inside if path.is_dir() else [path]:
            yield from _documents(file, str(file), strict=not path.is_dir())
    else:
        for each in manifests:
            yield from objects_in(each, relative_to)


def definitions_in(crds: GivenManifests, relative_to: Path) -> tuple[list[Body], list[Body]]:
    """The dicts that only name a kind, and the other objects. Raises SpecError."""
    given = [crds] if isinstance(crds, str | Path | Mapping) else crds
    kinds = [dict(each) for each in given if isinstance(each, Mapping) and {*each} == {"apiVersion", "kind"}]
    return kinds, [*objects_in([each for each in given if each not in kinds], relative_to)]


def _documents(source: str | Path, name: str, *, strict: bool = True) -> Iterator[Body]:
    """The objects in a file or text. strict: False skips other documents, such as a kustomization and its patches."""
    try:
        nodes = parse_documents(read_text(source) if isinstance(source, Path) else source, name)
    except ManifestError as error:
        raise SpecError(str(error)) from None
    for node in nodes:
        body = value_of(node)
        for each in body["items"] if isinstance(body, dict) and body.get("kind") == "List" else [body]:
            if strict or (isinstance(each, dict) and each.get("metadata") and each.get("kind") != "Kustomization"):
                yield _checked(each, f"{name}:{node.line}")


def _checked(body: Any, where: str) -> Body:
    metadata = body.get("metadata") if isinstance(body, dict) else None
    if not (isinstance(metadata, dict) and metadata.get("name") and body.get("kind") and body.get("apiVersion")):
        raise SpecError(f"{where} is no Kubernetes object.\n  give it an apiVersion, a kind and a metadata.name")
    checked: Body = body
    return checked
