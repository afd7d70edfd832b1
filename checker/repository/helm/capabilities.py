"""What a chart wants to know about its cluster, and the custom kinds that the repository gives that cluster.

Source: https://helm.sh/docs/chart_template_guide/builtin_objects/
"""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path

from clusterproof.checker.repository.helm.chart_archives import packed_files
from clusterproof.checker.repository.helm.lookups import LOOKUP, calling_lookup, template_name
from clusterproof.checker.repository.memo import Memo
from clusterproof.checker.repository.units import (
    ChartTraits,
    NotRenderedError,
    ReleaseName,
    Rendered,
    TemplateName,
)
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import Resource
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents

_API_VERSION = re.compile(r"(?<![\w.-])([\w-]++\.[\w.-]++)/v\d")
_QUOTED_PRERELEASE = re.compile(r'"([\w.]++/v\d(?:alpha|beta)\d)["/]')
_UPGRADE = re.compile(r"\.(?:IsUpgrade|IsInstall|Revision)\b")
_PACKED_VERSION = re.compile(r"-v?\d+\.\d.*")


def traits_of(chart: Path) -> ChartTraits:
    """Search the text of a chart and its subcharts. Finding too much only costs another call of helm."""
    definitions: list[str] = []
    groups: set[str] = set()
    versions: set[str] = set()
    templates: dict[TemplateName, str] = {}
    asks_for_kinds = notices_upgrades = looks_up = False
    for path, content in _files(chart):
        text = content.decode(errors="replace")
        if "templates" in path.parts or path.name == "values.yaml":
            groups.update(_API_VERSION.findall(text))
            versions.update(_QUOTED_PRERELEASE.findall(text))
            asks_for_kinds |= ".APIVersions" in text
            notices_upgrades |= bool(_UPGRADE.search(text))
            looks_up |= bool(LOOKUP.search(text))
            if "templates" in path.parts and "tests" not in path.parts:
                templates[template_name(path)] = text
        elif "crds" in path.parts:
            definitions.append(text)
    return ChartTraits(
        asked_groups=frozenset(groups if asks_for_kinds else ()),
        asked_versions=frozenset(versions if asks_for_kinds else ()),
        definitions=definitions,
        notices_upgrades=notices_upgrades,
        looks_up=looks_up,
        lookups=calling_lookup(templates),
    )


def _files(chart: Path) -> Iterator[tuple[Path, bytes]]:
    for file in filter(Path.is_file, chart.rglob("*")):
        if file.suffix == ".tgz":
            folder = file.parent.relative_to(chart) / _PACKED_VERSION.sub("", file.stem)
            with suppress(NotRenderedError):  # helm says what is wrong with it
                yield from ((folder / path, content) for path, content in packed_files(file.read_bytes()))
        else:
            yield file.relative_to(chart), file.read_bytes()


def kinds_to_tell(units: Sequence[Rendered], memo: Memo) -> Mapping[ReleaseName, Sequence[str]]:
    """For each release that may ask for custom kinds, those that exist, in the form of `--api-versions`.

    Helm installs a chart's crds/ before it renders. What the unit's own templates define does not exist by then.
    """
    releases = [(unit, each) for unit in units for each in unit.releases]
    asked = {group for _, each in releases for group in each.traits.asked_groups}
    if not asked:
        return {}
    in_charts: set[str] = set()
    for text in {text for _, each in releases for text in each.traits.definitions}:
        if any(re.search(rf"group\W+{re.escape(group)}", text) for group in asked):  # they can have megabytes
            in_charts.update(memo.once(("kinds", text), partial(_defined_in, text)))
    by_unit = {unit: kinds for unit in units if (kinds := _defined_by(unit.resources))}
    found: dict[ReleaseName, Sequence[str]] = {}
    for unit, release in releases:
        existing = in_charts.union(*(kinds for other, kinds in by_unit.items() if other is not unit))
        if told := [each for each in existing if each.partition("/")[0] in release.traits.asked_groups]:
            found[release.name] = sorted({*told, *found.get(release.name, ())})
    return found


def _defined_in(text: str) -> Collection[str]:
    with suppress(ManifestError):
        return _defined_by(Resource(each, "") for each in parse_documents(text, ""))
    return ()


def _defined_by(resources: Iterable[Resource]) -> Collection[str]:
    found: set[str] = set()
    for spec in (each.part("spec") for each in resources if each.kind == "CustomResourceDefinition"):
        for version in spec.items("versions"):
            if version.value("served") is not False:
                api_version = f"{spec.text('group')}/{version.text('name')}"
                found |= {api_version, f"{api_version}/{spec.text('names', 'kind')}"}
    return found
