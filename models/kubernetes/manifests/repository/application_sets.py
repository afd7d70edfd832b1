"""The Applications of an ApplicationSet whose generators need only the repository.

Source: https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/Generators/
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from itertools import islice
from pathlib import Path, PurePosixPath

from attrs import evolve

from clusterproof.models.kubernetes.manifests.repository.argo import Argo
from clusterproof.models.kubernetes.manifests.repository.units import NotRenderedError
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves, with_scalars, with_text
from clusterproof.models.kubernetes.manifests.yaml_tree import Node, ScalarNode
from clusterproof.models.kubernetes.objects.omissions import Reason

APPLICATION_SET = ("argoproj.io", "ApplicationSet")
MAX_APPLICATIONS = 2_000

_PLACEHOLDER = re.compile(r"{{-?\s*(?:index\s+\.path\.segments\s+(\d+)|\.?([\w.\[\]/-]+))\s*-?}}")
_THIS_CLUSTER = {"name": "in-cluster", "nameNormalized": "in-cluster", "server": "https://kubernetes.default.svc"}

Parameters = Mapping[str, str]


def applications_of(argo: Argo, generating: Resource) -> Iterator[Resource]:
    """The Applications of an ApplicationSet. Raises NotRenderedError and ManifestError."""
    if generating.text("spec", "templatePatch"):
        raise NotRenderedError(Reason.GENERATOR, "templatePatch")
    template = generating.part("spec", "template")
    node = with_text(with_text(template.node, ("kind",), "Application"), ("apiVersion",), "argoproj.io/v1alpha1")
    for generator in generating.items("spec", "generators"):
        found = [*islice(_parameters(argo, generator), MAX_APPLICATIONS + 1)]
        if len(found) > MAX_APPLICATIONS:
            raise NotRenderedError(Reason.GENERATOR, f"more than {MAX_APPLICATIONS:,} Applications")
        for parameters in found:
            application = _filled(evolve(template, node=node), parameters)
            for path, scalar, _ in leaves(application.part("spec").node):
                if "{{" in scalar.text and (path[0].startswith("source") or path == ("destination", "namespace")):
                    raise NotRenderedError(Reason.GENERATOR, scalar.text[scalar.text.index("{{") :].partition("\n")[0])
            yield application


def _parameters(argo: Argo, generator: Resource) -> Iterator[Parameters]:
    """The parameters that a generator gives. Of the clusters that Argo CD knows, there is only this one."""
    kind = next(iter(generator.keys()), "")
    if len(generator.keys()) > 1 or generator.keys(kind, "template"):
        raise NotRenderedError(Reason.GENERATOR, f"{kind} with a selector or template of its own")
    values = {f"values.{key}": text for key, text in _flat(generator.part(kind, "values")).items()}
    if kind == "list" and not generator.text("list", "elementsYaml"):
        yield from map(_flat, generator.items("list", "elements"))
    elif kind == "git":
        yield from ({**each, **values} for each in _from_git(argo, generator.part("git")))
    elif kind == "clusters":
        yield {**_THIS_CLUSTER, **values}
    elif kind == "matrix" and len(both := generator.items("matrix", "generators")) == 2:
        for first in _parameters(argo, both[0]):
            yield from ({**second, **first} for second in _parameters(argo, _filled(both[1], first)))
    else:
        raise NotRenderedError(Reason.GENERATOR, kind)


def _from_git(argo: Argo, git: Resource) -> Iterator[Parameters]:
    workspace, prefix = argo.kustomizations.workspace, git.text("pathParamPrefix")
    for key, wanted in (("directories", Path.is_dir), ("files", Path.is_file)):
        excluded = [each.text("path") for each in git.items(key) if each.value("exclude") is True]
        for pattern in (each.text("path").strip("/") for each in git.items(key) if each.value("exclude") is not True):
            root = argo.root(git, re.split(r"[^/]*[*?\[]", pattern)[0] or ".")
            if ".." in pattern.split("/") or not pattern.strip("."):
                raise NotRenderedError(Reason.GENERATOR, f"the path {pattern}")
            for path in filter(wanted, sorted(root.glob(re.sub(r"\*\*(?=[^/])", "**/*", pattern)))):
                name = PurePosixPath(path.relative_to(root))
                if any(fnmatchcase(str(name), each) for each in excluded) or str(name).startswith("."):
                    continue
                if key == "directories":
                    yield _of_path(name, prefix)
                    continue
                content = workspace.document(workspace.inside(path))
                about = _of_path(name.parent, prefix, filename=name.name)
                yield from ({**about, **_flat(each)} for each in content.items() or [content])


def _of_path(folder: PurePosixPath, prefix: str, **more: str) -> Parameters:
    """The parameters of a folder, under their names with and without `goTemplate`."""
    named = {"path": str(folder), "basename": folder.name, **more}
    named |= {f"{key}Normalized": re.sub(r"[^a-z0-9.-]", "-", text.lower()) for key, text in named.items()}
    found = {"path": str(folder), **{f"path.{key}": text for key, text in named.items()}}
    found |= {f"path[{number}]": part for number, part in enumerate(folder.parts)}
    return {f"{prefix}.{key}".removeprefix("."): text for key, text in found.items()}


def _flat(element: Resource) -> dict[str, str]:
    return {".".join(path): scalar.text for path, scalar, _ in leaves(element.node) if path}


def _filled(template: Resource, parameters: Parameters) -> Resource:
    """A template with the parameters that it names; functions and unknown names stay."""

    def value(found: re.Match[str]) -> str:
        return parameters.get(found[2] or f"path[{found[1]}]", found[0])

    def filled(scalar: ScalarNode) -> Node:
        text = _PLACEHOLDER.sub(value, scalar.text)
        return scalar if text == scalar.text else ScalarNode(text, text, scalar.line)

    return evolve(template, node=with_scalars(template.node, filled))
