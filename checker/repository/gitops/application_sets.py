"""The Applications of an ApplicationSet whose generators need only the repository.

These are `list`, `git`, `matrix` and `clusters`, which gives one cluster. The functions of `goTemplate` and
`templatePatch` need helm.

Source: https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/Generators/
"""

import json
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import partial
from itertools import islice
from pathlib import Path, PurePosixPath
from typing import Any, cast

from attrs import evolve

from clusterproof.checker.repository.gitops.argo import Argo
from clusterproof.checker.repository.globs import alternatives, matches_as_text
from clusterproof.checker.repository.helm.charts import CHART_FILE
from clusterproof.checker.repository.helm.helm_values import merged_values
from clusterproof.checker.repository.units import NotRenderedError
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.api.yaml_nodes import Node, ScalarNode
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.models.kubernetes.manifests.resources import Resource, leaves, with_lines_of, with_scalars, with_text

APPLICATION_SET = ("argoproj.io", "ApplicationSet")
MAX_APPLICATIONS = 2_000

_PLACEHOLDER = re.compile(r"{{-?\s*(?:index\s+\.path\.segments\s+(\d+)|\.?([\w.\[\]/-]+))\s*-?}}")
_THIS_CLUSTER = {"name": "in-cluster", "nameNormalized": "in-cluster", "server": "https://kubernetes.default.svc"}

Parameters = Mapping[str, Any]
"""The parameters of a generator, nested as with `goTemplate`."""

_RESULTS = re.compile(r"^results: (.*)$", re.MULTILINE)


def applications_of(argo: Argo, generating: Resource) -> list[Resource]:
    """The Applications of an ApplicationSet. Raises NotRenderedError and ManifestError."""
    template, patch = generating.part("spec", "template"), generating.text("spec", "templatePatch")
    node = with_text(with_text(template.node, ("kind",), "Application"), ("apiVersion",), "argoproj.io/v1alpha1")
    template = evolve(template, node=node)
    generated = (each for generator in generating.items("spec", "generators") for each in _parameters(argo, generator))
    found = [*islice(generated, MAX_APPLICATIONS + 1)]
    if len(found) > MAX_APPLICATIONS:
        raise NotRenderedError(Reason.GENERATOR, f"more than {MAX_APPLICATIONS:,} Applications")
    applications = [_filled(template, each) for each in found]
    unfilled = [text for each in applications for text in _templates_in(each.part("spec"))]
    has_braces = patch or unfilled or any("{{" in each.name for each in applications)
    if found and has_braces and generating.value("spec", "goTemplate") is True:
        texts = [*dict.fromkeys((template.name, *_templates_in(template.part("spec")), patch))]
        try:
            results = evaluated(argo.kustomizations.workspace, texts, found)
        except NotRenderedError:
            if patch or unfilled:  # most Applications deploy the same under any name
                raise
        else:
            return [_patched(_with_texts(template, partial(_result, each)), each[patch]) for each in results]
    if unfilled:
        raise NotRenderedError(Reason.GENERATOR, _first_action(unfilled[0]))
    return applications


def _templates_in(spec: Resource) -> Iterator[str]:
    """The texts with braces in the fields that decide what an Application deploys."""
    for path, scalar, _ in leaves(spec.node):
        if "{{" in scalar.text and (path[:1] in (("source",), ("sources",)) or path == ("destination", "namespace")):
            yield scalar.text


def _result(results: Mapping[str, str], text: str) -> str:
    return results.get(text, text)


def _patched(application: Resource, patch: str) -> Resource:
    """An Application with the result of a `templatePatch`."""
    value = application.value()
    for each in Resource.of_value(patch, application.source).embedded():
        value = merged(value, each.value() or {}, keys={})
    node = Resource.of_value(value, application.source).node
    return evolve(application, node=with_lines_of(node, application.node, node.line))


def _parameters(argo: Argo, generator: Resource) -> Iterator[Parameters]:
    """The parameters that a generator gives. The cluster generator gives only the local cluster."""
    kind = next(iter(generator.keys()), "")
    if len(generator.keys()) > 1 or generator.keys(kind, "template"):
        raise NotRenderedError(Reason.GENERATOR, f"{kind} with a selector or template of its own")

    def with_values(parameters: Parameters) -> Parameters:
        values = _mapping(_filled(generator.part(kind, "values"), parameters))
        return {**parameters, "values": merged_values(parameters.get("values"), values)} if values else parameters

    if kind == "list" and not generator.text("list", "elementsYaml"):
        yield from map(_mapping, generator.items("list", "elements"))
    elif kind == "git":
        yield from map(with_values, _from_git(argo, generator.part("git")))
    elif kind == "clusters":
        yield with_values(_THIS_CLUSTER)
    elif kind == "matrix" and len(both := generator.items("matrix", "generators")) == 2:
        for first in _parameters(argo, both[0]):
            yield from (merged(second, first) for second in _parameters(argo, _filled(both[1], first)))
    else:
        raise NotRenderedError(Reason.GENERATOR, kind)


def _from_git(argo: Argo, git: Resource) -> Iterator[Parameters]:
    workspace, prefix = argo.kustomizations.workspace, git.text("pathParamPrefix")
    for key, wanted in (("directories", Path.is_dir), ("files", Path.is_file)):
        excluded = [each.text("path") for each in git.items(key) if each.value("exclude") is True]
        included = [each.text("path") for each in git.items(key) if each.value("exclude") is not True]
        if key == "files":  # folders are matched with Go's path.Match, which has no braces
            included = [one for each in included for one in sorted(alternatives(each))]
        for pattern in (each.strip("/") for each in included):
            root = argo.root(git, re.split(r"[^/]*[*?\[]", pattern)[0] or ".")
            if ".." in pattern.split("/") or not pattern.strip("."):
                raise NotRenderedError(Reason.GENERATOR, f"the path {pattern}")
            for path in filter(wanted, sorted(root.glob(re.sub(r"\*\*(?=[^/])", "**/*", pattern)))):
                name = PurePosixPath(path.relative_to(root))
                if any(matches_as_text(str(name), each) for each in excluded) or str(name).startswith("."):
                    continue
                workspace.inside(path)
                if key == "directories":
                    yield _path_parameters(name, prefix)
                    continue
                content = workspace.document(path)
                path_parameters = _path_parameters(name.parent, prefix, filename=name.name)
                yield from ({**_mapping(each), **path_parameters} for each in content.items() or [content])


def _path_parameters(folder: PurePosixPath, prefix: str, **more: str) -> Parameters:
    """The parameters of a folder."""
    named = {"basename": folder.name, **more}
    named |= {f"{key}Normalized": re.sub(r"[^a-z0-9.-]", "-", text.lower()) for key, text in named.items()}
    found = {"path": {"path": str(folder), "segments": [*folder.parts], **named}}
    return {prefix: found} if prefix else found


def _mapping(element: Resource) -> Parameters:
    return element.value() if element.keys() else {}


def _flat(parameters: Parameters, prefix: str = "") -> Iterator[tuple[str, str]]:
    """The parameters by their dotted names. Path parameters also get the names that they have without `goTemplate`."""
    for key, value in parameters.items():
        if isinstance(value, dict):
            yield from _flat(cast("Parameters", value), f"{prefix}{key}.")
        elif key == "segments" and isinstance(value, list):
            parts = [*map(str, cast("list[object]", value))]
            yield prefix[:-1], "/".join(parts) or "."
            yield from ((f"{prefix[:-1]}[{number}]", part) for number, part in enumerate(parts))
        else:
            yield f"{prefix}{key}", value if isinstance(value, str) else json.dumps(value)


def _filled(template: Resource, parameters: Parameters) -> Resource:
    """A template with its parameters substituted. A function call or an unknown name keeps its braces."""
    texts = dict(_flat(parameters))

    def value(found: re.Match[str]) -> str:
        return texts.get(found[2] or f"path[{found[1]}]", found[0])

    return _with_texts(template, partial(_PLACEHOLDER.sub, value))


def _with_texts(template: Resource, change: Callable[[str], str]) -> Resource:
    def changed(scalar: ScalarNode) -> Node:
        text = change(scalar.text)
        return scalar if text == scalar.text else ScalarNode(text, text, scalar.line)

    return evolve(template, node=with_scalars(template.node, changed))


# ---------------------------------------------------------------- Go templates
def evaluated(
    workspace: Workspace, templates: Sequence[str], contexts: Sequence[Mapping[str, object]]
) -> list[dict[str, str]]:
    """The result of each template for each context. Raises NotRenderedError, also for a missing value."""
    command, folder = workspace.command(("helm", "template")), workspace.new_folder()
    definitions = "".join(f'{{{{ define "{number}" }}}}{text}{{{{ end }}}}' for number, text in enumerate(templates))
    calls = " ".join(f'(include "{number}" .)' for number in range(len(templates)))
    files = {
        CHART_FILE: "{apiVersion: v2, name: templates, version: 1.0.0}",
        "values.yaml": json.dumps({"contexts": contexts}, ensure_ascii=False),
        "templates/_all.tpl": definitions,
        "templates/results.yaml": f"{{{{ range .Values.contexts }}}}\n---\nresults: {{{{ list {calls} | toJson }}}}\n"
        "{{ end }}",
    }
    (folder / "templates").mkdir()
    for name, text in files.items():
        (folder / name).write_text(text, encoding="utf-8")
    try:
        printed = _RESULTS.findall(workspace.run([*command, "."], folder))
    except NotRenderedError as error:
        raise NotRenderedError(Reason.GENERATOR, f"a template ({error.detail.rpartition(': ')[2]})") from None
    results = [dict(zip(templates, json.loads(each), strict=True)) for each in printed]
    for template in (template for each in results for template, text in each.items() if "<no value>" in text):
        raise NotRenderedError(Reason.GENERATOR, _first_action(template))
    return results


def _first_action(template: str) -> str:
    """A template from its first braces to the end of that line."""
    return template[template.find("{{") :].partition("\n")[0]
