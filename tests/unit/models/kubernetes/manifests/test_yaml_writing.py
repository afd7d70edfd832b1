"""YAML that is written for users reads back the same: here, in PyYAML, and in the real kustomize, kubectl and Helm."""

import random
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from clusterproof.models.kubernetes.api.written import plain
from clusterproof.models.kubernetes.explain.diagnosis.references import selector_advice
from clusterproof.models.kubernetes.manifests.yaml_tree import parse_documents
from clusterproof.models.kubernetes.manifests.yaml_writing import Style, yaml_text

STYLES: tuple[Style, ...] = ("block", "compact", "line")
KNOWN_TRAPS = (
    *("8765e43", "1e3", "1.10", "0123", "089", "0o17", "0x1F", "0b-1", "1_000", ".5_0", "+.inf", ".NaN", "12:30"),
    *("y", "N", "on", "Off", "true", "null", "~", "", " ", "=", "2026-01-02", "2026-1-2", "2026-1-2T3:4:5Z"),
    *("a: b", "a #b", "a,b", "[a]", "{a}", "*a", "&a", "!a", "? a", "a?", "- a", "'", '"', "%a", "@a", "---", "a:"),
    *("two\nlines\n", " indented\nline", "tab\t", "\x1b", "\u2028", "é", "\U0001f600"),
)


def texts() -> list[str]:
    """Return the known traps, and random texts made of the letters of numbers and dates."""
    draw = random.Random(1)
    drawn = ("".join(draw.choices("0011789_.-+:eExob", k=draw.randint(1, 6))) for _ in range(1500))
    return list(dict.fromkeys((*KNOWN_TRAPS, *drawn)))


def thing() -> dict[str, Any]:
    """Return an object that has each text as a value and as a key."""
    spec = {"values": texts(), "keys": dict.fromkeys(filter(None, texts()), "x")}
    return {"apiVersion": "example.org/v1", "kind": "Thing", "metadata": {"name": "thing"}, "spec": spec}


def read(text: str) -> Any:
    """Return the values as kubectl reads them."""
    return plain(parse_documents(text, "thing.yaml")[0])


@pytest.mark.slow
@pytest.mark.parametrize("style", STYLES)
def test_it_reads_back_the_same(style: Style) -> None:
    """Every text stays the same text, by the rules of kubectl and by those of PyYAML."""
    written = yaml_text(thing(), style)

    assert read(written) == yaml.load(written, Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader)) == thing()


@pytest.mark.slow
@pytest.mark.parametrize("style", ["block", "compact"])
@pytest.mark.parametrize(
    "command", ["kustomize build .", "kubectl label --local -f thing.yaml a=b -o json", "helm template ."]
)
def test_the_real_programs_read_the_same(tmp_path: Path, command: str, style: Style) -> None:
    """Every text stays the same text in kustomize, in kubectl, and in the values of a Helm chart."""
    words = command.split()
    if not shutil.which(words[0]):
        pytest.skip(f"needs {words[0]} on the PATH")
    (tmp_path / "templates").mkdir()
    files = dict.fromkeys(["thing.yaml", "values.yaml"], yaml_text(thing(), style)) | {
        "kustomization.yaml": "resources: [thing.yaml]",
        "Chart.yaml": "{apiVersion: v2, name: thing, version: 1.0.0}",
        "templates/thing.yaml": "{{ toJson .Values }}",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text, encoding="utf-8")
    done = subprocess.run(words, cwd=tmp_path, capture_output=True, encoding="utf-8", check=False, timeout=60)
    assert done.returncode == 0, done.stderr
    spec = read(done.stdout)["spec"]

    assert [(a, b) for a, b in zip(texts(), spec["values"], strict=True) if a != b] == []
    assert spec["keys"] == thing()["spec"]["keys"]


def test_yaml_in_a_sentence_has_quotes_too() -> None:
    """A proposed selector quotes the labels that look like numbers or booleans."""
    proposed = selector_advice({}, {"app": "web", "commit": "8765e43", "canary": "true"})

    assert proposed == 'Set spec.selector to {app: web, commit: "8765e43", canary: "true"}.'
