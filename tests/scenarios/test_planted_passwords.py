"""A password in a field of the wrong type appears in no output."""

from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml
from observed.edge_manifests import seeds
from support.harness.commands import run_command
from support.kubernetes.builder import app, read

from clusterproof.models.kubernetes.manifests.errors import ManifestError

pytestmark = pytest.mark.slow

DIGITS = 86420975
WORD = f"pw{DIGITS}"
NUMBER_OR_TEXT = {
    *("port", "targetPort", "maxSurge", "maxUnavailable", "minAvailable"),
    *("cpu", "memory", "storage", "pods", "averageValue"),
}
"""These fields take both types, and a message about an invalid port or amount may show it."""
FILES = [word for name in ("json", "sarif", "junit", "html", "comment") for word in (f"--{name}", f"out/report.{name}")]

CHECK_FILE = {
    "sources": [{"chart": "shop", "values": ["values.yaml"], "set": {"password": "a"}, "release": "shop"}],
    "events": ["rollout"],
    "accept": ["web:rollout"],
    "needs": {"web": {"db": "start"}},
    "drill": {"events": ["rollout"]},
}


def planted(value: Any, key: str = "") -> Iterator[Any]:
    """Yield copies of a value in which one part is the password, in each type that the part does not have."""
    for wrong in (DIGITS, WORD, [WORD], {"name": WORD}):
        is_scalar = isinstance(wrong, int | str)
        if type(wrong) is not type(value) and not (is_scalar and key.rpartition(".")[2] in NUMBER_OR_TEXT):
            yield wrong
    if isinstance(value, dict):
        yield from ({**value, name: each} for name in value for each in planted(value[name], name))
    elif isinstance(value, list):
        for index, item in enumerate(value):
            yield from ([*value[:index], each, *value[index + 1 :]] for each in planted(item, key))


def planted_objects() -> Iterator[Any]:
    """Yield malformed objects. Each keeps a valid kind and a name of its own, by which reports refer to it."""
    for index, seed in enumerate(seeds()):
        fields = {key: value for key, value in seed.items() if key not in ("apiVersion", "kind")}
        fields["metadata"] = {"labels": {"team": "a"}, "annotations": {"token": "a"}}
        for number, each in enumerate(planted(fields)):
            if isinstance(each, dict) and isinstance(each["metadata"], dict):
                yield {**seed, **each, "metadata": {**each["metadata"], "name": f"planted-{index}-{number}"}}


def outputs(*words: str) -> str:
    """Run a command, and return its screen and all that it writes."""
    ran = run_command(*words, "-v", "--cores", "1", *FILES)
    return "\n".join((ran.out, ran.err, *(each.read_text() for each in Path("out").glob("*"))))


@pytest.fixture(autouse=True)
def _folder_for_outputs(tmp_path, monkeypatch):
    """Work in an empty folder, as a job on GitHub that writes its summary."""
    monkeypatch.chdir(tmp_path)
    Path("out").mkdir()
    monkeypatch.setenv("GITHUB_STEP_SUMMARY", str(tmp_path / "out/summary.md"))


def is_refused(manifest: Any) -> bool:
    """Return whether the readers refuse an object. The others would only make the search long."""
    try:
        read(manifest)
    except ManifestError:
        return True
    return False


@cache
def refused_objects() -> str:
    """Return the YAML of the objects that are refused because of a planted password."""
    return yaml.dump_all(filter(is_refused, planted_objects()), Dumper=yaml.CSafeDumper)


@pytest.mark.parametrize("command", ["check", "drill"])
def test_in_each_field_of_each_kind(command):
    """Each field of a valid object of each kind is replaced in turn."""
    Path("planted.yaml").write_text(refused_objects())
    Path("web.yaml").write_text(app("web"))

    text = outputs(command, "-f", "planted.yaml", "-f", "web.yaml", "--event", "container-crash")

    refused = text.count("must be a string, not a number")
    leak = next((line for line in text.splitlines() if str(DIGITS) in line), None)
    assert leak is None
    assert refused > 100


def test_in_each_field_of_a_check_file():
    """A check file may hold the values of a chart."""
    refused = 0
    for each in planted(CHECK_FILE):
        Path("clusterproof.yaml").write_text(yaml.safe_dump(each))
        text = outputs("check")
        refused += "must be" in text

        assert "must be" not in text or str(DIGITS) not in text, each
    assert refused > 30
