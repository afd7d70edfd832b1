"""Joins each cause and rule with its example."""

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from textwrap import fill, indent
from typing import Any

import yaml

from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.results.codes import CODES
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.yaml_writing import short_lines

EXAMPLES = Path(__file__).with_name("examples.yaml")
MESSAGES = Path(__file__).with_name("messages.json")

BASE = "a Deployment web with two replicas, a readinessProbe on port 80, and a Service"
"""What every example changes."""
PARTS = {
    "workload": "in the Deployment",
    "pod": "in its pod spec",
    "container": "in its container",
    "service": "in the Service",
    "running_pod": "in the dump, in the Pod on n1",
    "running_pods": "in the dump, in both Pods",
    "node": "in the dump, in the Node n1",
    "nodes": "in the dump, in every Node",
}
"""The keys of an example that hold a merge patch, and where it applies."""


@frozen(kw_only=True)
class Entry:
    """What the reference says about one code."""

    code: str
    severity: Severity | None
    """None for a cause, whose level depends on its outages."""
    summary: str
    explanation: str
    example: Mapping[str, Any]
    message: str
    """What the drill says about the example."""

    @property
    def command(self) -> str:
        """The command that drills the example."""
        folder = "dump" if is_dump(self.example) else "k8s"
        earlier = " --from before/" if "before" in self.example else ""
        return f"clusterproof drill -f {folder}/{earlier} {self.example.get('options', '')}".strip()

    def example_lines(self) -> Iterator[str]:
        """The changes that make the example, its command, and its message."""
        yield from _changes(self.example.get("before", {}), "only before the change: ")
        yield from _changes(self.example, "")
        yield f"$ {self.command}"
        yield from fill(self.message, 96, break_on_hyphens=False).splitlines()

    def text(self, width: int) -> str:
        """The entry for a terminal."""
        paragraphs = (f"{self.code}: {self.summary}", self.explanation, f"Example, starting from {BASE}:")
        example = indent("\n".join(self.example_lines()), "    ")
        return "\n\n".join([*(fill(each, width, break_on_hyphens=False) for each in paragraphs), example])


def is_code(name: str) -> bool:
    """Whether a diagnostic can have this code."""
    return name in CODES or name in RULES


def is_dump(example: Mapping[str, Any]) -> bool:
    """Whether an example is about a running cluster."""
    return not {"dump", "running_pod", "running_pods", "node", "nodes"}.isdisjoint(example)


def entries() -> dict[str, Entry]:
    """The entry of each code."""
    examples = yaml.safe_load(EXAMPLES.read_text(encoding="utf-8"))
    messages = json.loads(MESSAGES.read_text(encoding="utf-8"))
    missing = {*CODES, *RULES} - examples.keys()
    assert not missing, f"add an example of {min(missing)} to {EXAMPLES.name}"
    return {code: _entry(code, example, messages.get(code, "")) for code, example in examples.items()}


def _entry(code: str, example: Mapping[str, Any], message: str) -> Entry:
    if code in CODES:
        severity = None
        summary = CODES[code].summary
        explanation = f"{CODES[code].explanation} {CODES[code].remedy}"
    else:
        severity = RULES[code].severity
        summary = f"Not checked: {RULES[code].title}" if severity is Severity.UNCHECKED else RULES[code].title
        explanation = example["explanation"]
    return Entry(
        code=code, severity=severity, summary=summary, explanation=explanation, example=example, message=message
    )


def _changes(example: Mapping[str, Any], prefix: str) -> Iterator[str]:
    for key, place in PARTS.items():
        if key in example:
            yield f"# {prefix}{place}"
            yield from short_lines(example[key])
    if "certificate_ends" in example:
        yield f"# an Ingress for web.example.com, whose TLS Secret ends on {example['certificate_ends']}"
    for kind in example.get("without", ()):
        yield f"# {prefix}without any {kind}"
    for each in example.get("objects", ()):
        yield f"# {prefix}a further object"
        yield from short_lines(each)
    for name, text in example.get("files", {}).items():
        yield f"# {prefix}in the file {name}"
        yield from text.splitlines()
