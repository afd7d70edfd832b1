"""Finds the objects of a chart that may depend on `lookup`, which finds nothing without a cluster.

This reads the text of the templates, and follows the named templates that they include. So it also finds a call that
the values switch off, and misses one that only the values contain.

Source: https://helm.sh/docs/chart_template_guide/functions_and_pipelines/#using-the-lookup-function
"""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from pathlib import PurePath

from clusterproof.checker.repository.helm.helm_variables import without_comments
from clusterproof.checker.repository.units import LookedUp, TemplateName
from clusterproof.models.kubernetes.manifests.resources import Resource

LOOKUP = re.compile(r"lookup\s+[\"($.]")
_ACTION = re.compile(r"{{.*?(?:}}|\Z)", re.DOTALL)
_DEFINITION = re.compile(r'{{-?\s*define\s+"([^"]+)"')
_INCLUSION = re.compile(r'\b(?:include|template)\s+"([^"]+)"')
_KIND = re.compile(r"^kind: *[\"']?(\w+)", re.MULTILINE)


def template_name(path: PurePath) -> TemplateName:
    """The name for a path from the folder of the top chart.

    >>> template_name(PurePath("charts/db/templates/web/all.yaml")), template_name(PurePath("templates/all.yaml"))
    (('db', 'templates/web/all.yaml'), ('', 'templates/all.yaml'))
    """
    chart, parts = "", path.parts
    while parts[:1] == ("charts",) and len(parts) > 2:
        chart, parts = parts[1], parts[2:]
    return chart, "/".join(parts)


def calling_lookup(templates: Mapping[TemplateName, str]) -> dict[TemplateName, list[str]]:
    """The templates that may call `lookup`, each with the kinds of objects that its text has."""
    if not any(map(LOOKUP.search, templates.values())):
        return {}
    texts = {name: without_comments(text) for name, text in templates.items()}
    definitions: list[tuple[str, str]] = []
    for text in texts.values():
        _, *parts = _DEFINITION.split(text)
        definitions += zip(parts[::2], parts[1::2], strict=True)
    calling: set[str] = set()
    while more := {name for name, body in definitions if name not in calling and _calls(body, calling)}:
        calling |= more
    printing = {name: text for name, text in texts.items() if not PurePath(name[1]).name.startswith("_")}
    return {name: _KIND.findall(text) for name, text in printing.items() if _calls(text, calling)}


def _calls(text: str, calling: set[str]) -> bool:
    """Whether a text calls `lookup`, or includes one of the named templates that do."""
    actions = _ACTION.findall(text)
    return any(LOOKUP.search(each) or not calling.isdisjoint(_INCLUSION.findall(each)) for each in actions)


def looked_up(
    calling: Mapping[TemplateName, Sequence[str]], printed: Mapping[TemplateName, Sequence[Resource]]
) -> Iterator[LookedUp]:
    """The objects that those templates gave, and those that they did not. A subchart without any is switched off."""
    charts = {"", *(chart for chart, _ in printed)}
    for name, kinds in sorted(calling.items()):
        if name[0] in charts:
            objects = printed.get(name, ())
            missing = Counter(kinds) - Counter(each.kind for each in objects)
            yield from (LookedUp(each.kind, each.name, name) for each in objects)
            yield from (LookedUp(kind, "", name) for kind in missing)
