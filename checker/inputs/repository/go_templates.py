"""Evaluates Go templates with the user's helm, which has the same functions as Argo CD: those of Sprig."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence

from clusterproof.checker.inputs.repository.charts import CHART_FILE
from clusterproof.checker.inputs.repository.units import NotRenderedError
from clusterproof.checker.inputs.repository.workspace import Workspace
from clusterproof.models.kubernetes.api.omissions import Reason

_RESULTS = re.compile(r"^results: (.*)$", re.MULTILINE)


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
        raise NotRenderedError(Reason.GENERATOR, first_action(template))
    return results


def first_action(template: str) -> str:
    """A template from its first braces to the end of that line."""
    return template[template.find("{{") :].partition("\n")[0]
