"""Renders a release of a chart with the user's helm."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from clusterproof.checker.inputs.repository.charts import (
    CHART_FILE,
    Assembly,
    MissingDependency,
    RemoteChart,
    assembled,
    pulled,
)
from clusterproof.checker.inputs.repository.helm_origins import Templates
from clusterproof.checker.inputs.repository.units import NotRenderedError, Rendered
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.manifests.dumps import parse_manifests
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.kinds import READERS
from clusterproof.models.kubernetes.manifests.lists import flatten
from clusterproof.models.kubernetes.manifests.resources import Resource, in_default_namespace

API_VERSIONS = (*(f"{version}/{kind}" for version, kind in READERS), "networking.k8s.io/v1/Ingress")
"""Without a cluster, Helm knows no kinds, and charts that ask for one fall back on versions that were removed."""

_SOURCE = re.compile(r"^---\n# Source: (.*)\n", re.MULTILINE)
_REMOTE_SCHEMA = re.compile(r'"\$ref"\s*:\s*"https?:')


@frozen(kw_only=True)
class Release:
    """A chart with its values."""

    chart: Path | RemoteChart
    name: str
    namespace: str = ""
    values: Sequence[Resource] = ()
    """The values, in rising precedence."""
    examples: Sequence[Resource] = ()
    """Example values from the chart itself, with a lower precedence than `values`."""
    options: Sequence[str] = ()
    """Further arguments, such as `--set=a=b`."""
    declared: Source
    """The file and line that declare the release."""


def render_release(workspace: Workspace, release: Release, into: Rendered) -> None:
    """Add the objects of a release. Raises NotRenderedError and ManifestError."""
    folder = pulled(workspace, release.chart) if isinstance(release.chart, RemoteChart) else release.chart
    into.folders.add(folder)
    command = workspace.command(("helm", "template"))
    if not (folder / CHART_FILE).is_file():
        raise NotRenderedError(Reason.FAILED, f"there is no {CHART_FILE} in {workspace.shown(folder)}")
    assembly = assembled(workspace, folder)
    templates = Templates(workspace, assembly.folders, release.values, release.examples, release.declared)
    missing = [each for each in assembly.missing if _is_enabled(each, templates)]
    try:
        text = workspace.run([*command, *_arguments(release, assembly)], assembly.copy.parent)
    except NotRenderedError as error:
        if assembly.missing and re.search(r"no template|not defined|nil pointer", error.detail):  # a dependency has it
            raise NotRenderedError(Reason.REMOTE, str(_remote((missing or assembly.missing)[0]))) from None
        raise
    into.folders |= {*assembly.folders.values()}
    for each in missing:
        name, source = each.dependency.text("name"), each.dependency.source
        into.omitted.append(
            Omission(kind="chart", name=name, reason=Reason.REMOTE, detail=str(_remote(each)), source=source)
        )
    _, *parts = _SOURCE.split(text)
    for template, printed in zip(parts[::2], parts[1::2], strict=True):
        try:
            documents = parse_manifests(printed, template, workspace.allowance)
            placed = [templates.placed(node, template) for each in documents for node in flatten(each, template)]
        except ManifestError as error:
            into.errors.append(ManifestError(templates.file_of(template), 1, error.field, error.message))
        else:
            into.resources += (in_default_namespace(each, release.namespace) for each in placed)


def _arguments(release: Release, assembly: Assembly) -> Iterator[str]:
    yield from ("--skip-tests", f"--namespace={release.namespace or 'default'}")
    yield f"--api-versions={','.join(API_VERSIONS)}"
    schemas = (each.read_text(errors="replace") for each in assembly.copy.rglob("values.schema.json"))
    if any(map(_REMOTE_SCHEMA.search, schemas)):  # Helm would download the rest of the schema
        yield "--skip-schema-validation"
    for number, values in enumerate(each for each in (*release.examples, *release.values) if each.keys()):
        file = assembly.copy.parent / f"values-{number}.yaml"
        file.write_text(json.dumps(values.value(), ensure_ascii=False), encoding="utf-8")
        yield f"--values={file.name}"
    yield from (*release.options, "--", release.name, f"./{assembly.copy.name}")


def _remote(missing: MissingDependency) -> RemoteChart:
    return RemoteChart(missing.dependency.text("repository"), missing.dependency.text("name"))


def _is_enabled(missing: MissingDependency, templates: Templates) -> bool:
    """Whether the values ask for a dependency: the first of its conditions that has a value decides.

    Source: https://helm.sh/docs/topics/charts/#tags-and-condition-fields-in-dependencies
    """
    conditions = (each.strip().split(".") for each in missing.dependency.text("condition").split(","))
    values = (templates.value(missing.parents, tuple(each)) for each in conditions if each != [""])
    return next((each for each in values if isinstance(each, bool)), True)
