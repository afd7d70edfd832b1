"""Drills the example of each diagnostic, and makes docs/reference/codes.md and docs/reference/codes.md.

Run this file with `-m '' --rewrite-snapshots` to write the messages and the pages again.
"""

import json
import re
import shlex
import shutil
import socket
from contextlib import chdir
from pathlib import Path
from textwrap import fill

import pytest
import yaml
from support.kubernetes import dumps
from support.kubernetes.builder import app
from support.kubernetes.drills import drill

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.drill.reference.entries import MESSAGES, entries, is_dump
from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.k8s.mistakes.notes import Severity
from clusterproof.checker.results.codes import CODES, CODES_OF_REPORTS
from clusterproof.models.kubernetes.manifests.patches import merged

ENTRIES = entries()
REPOSITORY = "https://charts.example.com"
"""An example downloads from here. The test puts a closed port of its own in this place."""
REPORT_CODES = "\n".join(f"- `{code}`: {text}" for code, text in CODES_OF_REPORTS.items())
HEAD = f"""\
# Diagnostics

Each diagnostic of a [drill](drill.md) has a code, and `check` and `explore` use the same codes.
`--explain CODE` prints the entry with an example, unless a drill has a Service or workload of that name.
`tests/repo/test_diagnostics_reference.py` makes this page from the code, and drills every example.

`--accept "web: tiny-limit"` or `--accept tiny-limit` silences a rule, which is any code from [Errors](#errors) on.
The code of an outage [accepts](verdicts.md#accepted-findings) the findings with that cause.
A rule that depends on an assumption becomes a question.
The codes of [what a drill assumes and does not check](drill-assumptions.md) have a page of their own.

## Codes in check and explore

Each finding about a cluster has the code that a drill gives its cause, such as `multi-attach`, with or without events.
JSON has `codes`, SARIF `properties.codes`, and JUnit the line `Code:`.
Only checks have [`unanswered` and `only-node`](events.md#the-whole-input-gets-an-answer).

A finding has several codes if several things hold its pods up.
The codes can differ where a drill names why all pods went down, and a check why they do not come back.
Where no code fits, as for your own properties, the report names the property, and the files say `unknown-cause`.
Overlaps have no code. These codes name no cause, and cannot be accepted:

{REPORT_CODES}

## Mistakes in check and explore

Some manifests are broken without any event. Whenever `check`, `explore` or a test asks about [recovery](events.md),
it first reports these mistakes:

| effect | codes |
|---|---|
| fails | `wrong-selector`, `missing-backend`, `blocked-address`; `never-answers` for a port name that no pod has |
| fails | `invalid-field`, `unknown-field` and `removed-api`, for a [refused object](inputs.md#validation) |
| fails | `created-too-late`, for [a chart alone or a new object](repositories.md#the-order-of-an-installation) |
| fails | `deleted-too-early`, for [a needed object](repositories.md#objects-that-are-deleted); `closed-port` |
| fails with `--from` | `refused-update`, `lost-name` |
| fails with `--from` | a Service that [no longer answers](changes.md#a-service-that-no-longer-answers) |
| `PROVED, but` | `missing-object`; it only warns for a Secret that may have been renamed |
| warns | `fixed-version`, `wide-selector`, `reset-replicas`, `idle-spread`, `heap-above-limit`, `doubtful-value` |
| warns | `vital-webhook`, `registry-cycle`, `certificate-expired`, and the drill's [other mistakes](#mistakes) |
| warns with `--from` | `lost-data`, `lost-host`, `reinstall`, `no-restart` |

A mistake fails the run only if it is certain. It is a warning, which `--strict` counts, if an operator, a mutating
webhook or an unread source [may supply](verdicts.md#the-reach-of-an-unknown-object) what is missing.
These are warnings, too: a Service without pods that has no workload of its name, a route to a Service that may
belong to another release, an Ingress that names the `targetPort`, and a changed Job that a script may delete first.
A route's missing Service is assumed to exist only if it is named after an unread release or an operator's object.

- `--accept web:wrong-selector` accepts a mistake, by its object or by a workload that it concerns.
- With `--from` or a baseline, only new mistakes count. `--workload` reports only those that concern the workload,
  and `--part` reports them in the first part.
- In JSON, each of the `mistakes` has `code`, `object`, `workloads`, `effect` (`fails`, `limits` or `warns`), `text`,
  `fix`, `file`, `line`, `accepted` and `known`. Those that fail are also among the `findings`.
- In pytest, a mistake fails `check` and `explore`, and is a test of its own in a check file.
  A warning is a `SpecWarning`.
"""
HEAD_OF_ASSUMPTIONS = """\
# What a drill assumes and does not check

Like other [diagnostics](diagnostics.md), each of these notes of a [drill](drill.md) has a code,
and `--explain CODE` prints an example.
`tests/repo/test_diagnostics_reference.py` makes this page from the code, and drills every example.
"""
MISTAKES = """\
No author means these. In a drill, a mistake by itself fails the run only if it is new since `--from` or a baseline.
An outage that it causes fails like any other: `blocked-address` and `blocked-dependency` cause `never-answers`.
With events, `check` and `explore` [fail on some of them](#mistakes-in-check-and-explore) without a baseline, too."""
SECTIONS = {
    None: (
        "Outages and missing answers",
        "An outage fails the run, unless you [accept](verdicts.md#accepted-findings) it.",
    ),
    Severity.ERROR: ("Errors", "These do certain harm, and fail the run."),
    Severity.MISTAKE: ("Mistakes", MISTAKES),
    Severity.WARNING: (
        "Risks",
        "These are warnings. `check` and `explore` report [some of them](#mistakes-in-check-and-explore), too.",
    ),
    Severity.QUESTION: ("Questions", "These depend on a fact that only you know, and fail nothing."),
}
SECTIONS_OF_ASSUMPTIONS = {
    Severity.ASSUMPTION: ("Assumptions", "The answers rely on these. `-v` shows them."),
    Severity.UNCHECKED: ("Not checked", "The drill says nothing about these."),
}
WITHOUT_MESSAGE = {None, *SECTIONS_OF_ASSUMPTIONS}
"""The messages of these severities mostly repeat their entries, so only `--explain` shows them."""
PAGES = {"diagnostics.md": (HEAD, SECTIONS), "drill-assumptions.md": (HEAD_OF_ASSUMPTIONS, SECTIONS_OF_ASSUMPTIONS)}


def objects_of(example):
    workload, service = dumps.workload("web")
    in_pod = {"containers": [{"name": "web", **example.get("container", {})}]}
    for patch in (in_pod, example.get("pod", {})):
        workload = merged(workload, {"spec": {"template": {"spec": patch}}})
    if not is_dump(example):
        workload = merged(workload, {"metadata": {"uid": None}, "status": None})
    objects = [merged(workload, example.get("workload", {})), merged(service, example.get("service", {}))]
    if is_dump(example):
        for key, stored in (
            ("running_pod", [dumps.pod("web-a", "n1"), dumps.pod("web-b", "n2")]),
            ("node", dumps.NODES),
        ):
            first, *others = (merged(each, example.get(f"{key}s", {})) for each in stored)
            objects += [merged(first, example.get(key, {})), *others]
    if "certificate_ends" in example:
        objects += dumps.tls(
            "web", "web.example.com", (dumps.TAKEN.date() - example["certificate_ends"]).days * dumps.DAY
        )
    return [each for each in objects if each["kind"] not in example.get("without", ())] + example.get("objects", [])


def write(folder, example, repository):
    files = {"web.yaml": yaml.safe_dump_all(objects_of(example), sort_keys=False), **example.get("files", {})}
    for name, text in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_text(text.replace(REPOSITORY, repository))


def message_of(code, data, screen):
    messages = [f"{each['text']} {each['fix'] or ''}" for each in data["warnings"] if each["rule"] == code]
    messages += [each["title"] for each in data["causes"] if each["code"] == code]
    messages += re.findall(rf"\[{code}\]: (.*(?:\n {{1,4}}[^-\d\s].*)*)", screen)
    assert messages, screen
    return " ".join(messages[0].split())


def test_every_code_has_an_example():
    """Each cause and each rule has an entry in checker/k8s/drill/reference/examples.yaml, and no two share a name."""
    assert sorted(ENTRIES) == sorted([*CODES, *RULES])


@pytest.mark.slow
@pytest.mark.parametrize("code", ENTRIES)
def test_example(code, tmp_path, capsys, request):
    """The example of a code gives that code, with the message that the reference shows."""
    example = ENTRIES[code].example
    words = shlex.split(ENTRIES[code].command)[1:]
    if ("files" in example or "--fetch" in words) and not all(map(shutil.which, ("helm", "kustomize"))):
        pytest.skip("needs helm and kustomize")
    if not ({"--event", "--node"} & {*words} or example.get("needs_all_events")):
        words += ["--event", "change" if "before" in example else "container-crash"]

    with chdir(tmp_path), socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        address = f"http://127.0.0.1:{closed.getsockname()[1]}"
        write(words[2], example, address)
        write("before", example.get("before", {}), address)
        main([*words, "-v", "--cores=1", "--placements=0", "--json=result.json"])

    screen = "".join(capsys.readouterr())
    assert (tmp_path / "result.json").exists(), screen
    message = message_of(code, json.loads((tmp_path / "result.json").read_text()), screen).replace(address, REPOSITORY)
    if request.config.getoption("--rewrite-snapshots"):
        messages = {name: text for name, text in json.loads(MESSAGES.read_text()).items() if name in ENTRIES}
        MESSAGES.write_text(json.dumps(messages | {code: message}, indent=2, sort_keys=True) + "\n")
    else:
        assert message == ENTRIES[code].message


@pytest.mark.parametrize("name", PAGES)
def test_page(name, checkout, request):
    """Each page has the entry of each code of its severities."""
    head, sections = PAGES[name]
    parts = [head]
    current = sorted(entries().values(), key=lambda each: each.code)
    for severity, (heading, introduction) in sections.items():
        parts.append(f"## {heading}\n\n{introduction}\n")
        for entry in (each for each in current if each.severity is severity):
            parts.append(f"### {entry.code}\n\n**{entry.summary}.** {entry.explanation}\n")
            if severity not in WITHOUT_MESSAGE:
                parts.append(f"```text\n{fill(entry.message, 96, break_on_hyphens=False)}\n```\n")
    page = checkout.root / "docs" / name
    if request.config.getoption("--rewrite-snapshots"):
        page.write_text("\n".join(parts), encoding="utf-8")

    assert page.read_text(encoding="utf-8") == "\n".join(parts)


def test_explain_prints_the_entry(tmp_path, capsys):
    """`--explain CODE` needs no manifests."""
    with chdir(tmp_path):
        assert main(["drill", "--explain", "tiny-limit"]) == 0

    printed = capsys.readouterr().out
    assert printed.startswith("tiny-limit: A limit within which no pod runs")
    assert "resources: {limits: {memory: 512}}" in printed


@pytest.mark.slow
def test_a_service_comes_before_a_code():
    """A Service that is named like a code is still drilled and explained."""
    found = drill("container-crash", app("proxy", replicas=1), options="--explain proxy")

    assert found.code == 1
    assert "proxy has 1 replica" in found.said
