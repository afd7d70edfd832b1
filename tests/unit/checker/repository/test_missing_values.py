"""What is said about a chart that lacks a value, and that following the advice gives it."""

import json
import re
import shlex
from pathlib import Path

import pytest
from support.harness.effort import all_if_full
from unit.checker.repository.repositories import HELM, OWN, argo, chart, custom, needs_helm, read, write

from clusterproof.checker.cli import main

pytestmark = [needs_helm, pytest.mark.slow]

REQUIRED = '{{ required "set a host" .Values.db.host }}'
SCHEMA = json.dumps({"properties": {"db": {"required": ["host"]}}})
RELEASE = custom(HELM, "HelmRelease", "shop", chart={"spec": {"chart": "./charts/shop", "sourceRef": OWN}})


def needing(folder: str, action: str = REQUIRED, helper: str = "") -> dict[str, str]:
    """Return the files of a chart with an action that stops it."""
    return {
        **chart(folder),
        f"{folder}/values.yaml": "web: {replicas: 1}\ndb: {kind: sql}\n",
        f"{folder}/templates/check.yaml": f"# {action}\n",
        f"{folder}/templates/_helpers.tpl": f'{{{{ define "check" }}}}{helper}{{{{ end }}}}',
    }


@pytest.mark.parametrize(
    ("action", "helper", "names"),
    [
        (REQUIRED, "", ["db.host"]),
        ('{{ .Values.db.host | required "a host" | quote }}', "", ["db.host"]),
        ('{{ with .Values.db }}\n# {{ required "a host" .host }}\n# {{ end }}', "", ["db.host"]),
        ('{{ required "needed" .Values.db.host }}\n# {{ required "needed" .Values.db.port }}', "", ["db.host"]),
        ('{{ include "check" . }}', REQUIRED, ["db.host"]),
        ('{{ include "check" . }}', '{{ if not .Values.db.host }}{{ fail "no host" }}{{ end }}', ["db.host"]),
        ('{{ if and (not .Values.a) (empty .Values.db.host) }}{{ fail "set db.host" }}{{ end }}', "", ["db.host"]),
        ('{{ if eq .Values.db.kind "sql" }}{{ fail "db.kind is wrong" }}{{ end }}', "", []),
        ("{{ .Values.cache.host }}", "", ["cache.host"]),
        ('{{ include "check" . }}', "{{ $.Values.cache.host }}", ["cache.host"]),
        ('{{ index .Values.hosts "a" }}', "", ["hosts"]),
    ],
)
def test_the_missing_value_is_named(action, helper, names):
    """A value that is there, but wrong, is not called missing."""
    [missing] = read(needing(".", action, helper)).omitted

    assert [*missing.missing_values] == names


@pytest.mark.parametrize("files", [needing("charts/shop"), {**needing("charts/shop", ""), "SCHEMA": SCHEMA}])
def test_a_value_of_a_subchart_has_its_full_key(files):
    """That is the key which the user has to write, for a template and for a schema."""
    files = {name.replace("SCHEMA", "charts/shop/values.schema.json"): text for name, text in files.items()}
    [missing] = read({**chart(".", "all"), **files}).omitted

    assert missing.missing_values == ("shop.db.host",)


LAYOUTS = {
    "root": needing("."),
    "subfolder": needing("charts/shop"),
    "environment": {**needing("charts/shop"), "charts/shop/values-prod.yaml": "web: {replicas: 2}"},
    "several": {
        **needing("charts/shop"),
        **chart("charts/a", "a"),
        "charts/a/values.schema.json": '{"maxProperties": 1}',
    },
    "Application": {**needing("charts/shop"), "apps/shop.yaml": argo("shop", "charts/shop")},
    "beside": {**needing("charts/shop"), "charts/shop/app.yaml": argo("shop", "charts/shop")},
    "self-managed": {**needing("charts/shop"), "charts/shop/templates/app.yaml": argo("shop", "charts/shop")},
    "HelmRelease": {**needing("charts/shop"), "apps/shop.yaml": RELEASE},
}


@pytest.mark.parametrize(
    "layout", all_if_full(LAYOUTS, always=["root", "environment", "several", "Application", "HelmRelease"])
)
def test_the_advised_command_checks_the_chart(layout, capsys):
    """It works from the folder of the first command, and keeps the values files that the chart had."""
    missing = read(LAYOUTS[layout]).omitted[0]
    write({"FILE": "db: {host: db}"})
    command = re.search(r"`clusterproof (.*?)`", missing.advice)[1]

    assert missing.advice.startswith("needs the value db.host; ")
    assert ("values-prod.yaml" in command) == Path("charts/shop/values-prod.yaml").exists()
    assert main([*shlex.split(command), "--event", "container-crash", "--cores", "1"]) == 0
    assert "not read" not in capsys.readouterr().out
