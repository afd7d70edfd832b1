"""Drills the example of each diagnostic, and asks `--explain` for every code.

Run this file with `-m '' --rewrite-snapshots` to write the messages again, and then `python .ci/fill_pages.py`.
"""

import json
import re
import shlex
import shutil
import socket
from contextlib import chdir
from pathlib import Path

import pytest
import yaml
from support.kubernetes import dumps
from support.kubernetes.builder import app
from support.kubernetes.drills import drill

from clusterproof.checker.cli import main
from clusterproof.checker.k8s.drill.reference.entries import MESSAGES, entries, is_dump
from clusterproof.checker.k8s.drill.rules.table import RULES
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.results.codes import CODES, CODES_OF_CHECKS, CODES_OF_REPORTS
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind
from clusterproof.models.kubernetes.manifests.patches import merged
from clusterproof.properties.catalogue import CATALOGUE

ENTRIES = entries()
REPOSITORY = "https://charts.example.com"
"""An example downloads from here. The test puts a closed port of its own in this place."""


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
    for program in ("helm", "kustomize"):
        if ("files" in example or "--fetch" in words) and not shutil.which(program):
            pytest.skip(f"needs {program} on the PATH")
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


def printable_codes(checkout):
    """Return the codes in the tables of the source, those in calls of `Diagnostic`, and those of the snapshots."""
    texts = [path.read_text(encoding="utf-8") for path in checkout.root.glob("checker/**/*.py")]
    snapshots = [path.read_text(encoding="utf-8") for path in checkout.root.glob("tests/snapshots/expected/*.txt")]
    literal = {code for text in texts for code in re.findall(r'\bcode="([a-z-]+)"', text)}
    shown = {code for text in snapshots for code in re.findall(r"\b(?:error|warning|note|question)\[(\S+)\]", text)}
    assert literal
    assert shown
    tables = (*CODES, *RULES, *CODES_OF_CHECKS, *CODES_OF_REPORTS, *CATALOGUE)
    return sorted({*tables, *(each.code for each in (*LimitKind, *ModelLimitKind, *Reason)), *literal, *shown})


@pytest.mark.parametrize("command", ["prove", "check", "explore", "drill"])
def test_every_printable_code_is_explained(command, checkout, tmp_path, capsys):
    """Every command explains the codes of findings, caveats and conclusions, and the names of properties."""
    codes = printable_codes(checkout)
    with chdir(tmp_path):
        assert main([command, *(f"--explain={code}" for code in codes)]) == 0

    explained = re.findall(r"^([\w-]+): \w", capsys.readouterr().out, re.MULTILINE)
    assert set(codes) - set(explained) == set()


@pytest.mark.parametrize(
    ("code", "meanings"),
    [
        ("one-placement", ["leaves out other assignments of pods to nodes", "but `--strict` fails"]),
        ("no-room", ["leaves out the pods of other workloads", "The verdict is UNDETERMINED"]),
        ("only-node", ["You have named the event worker-lost", "With this caveat"]),
        ("unmodelled-program", ["Example, starting from", "and `--strict` passes"]),
    ],
)
def test_a_caveat_is_explained_with_its_effect(code, meanings, capsys):
    """A caveat says what was left out and what follows, also if a diagnostic has the same code."""
    assert main(["prove", "--explain", code]) == 0

    printed = " ".join(capsys.readouterr().out.split())
    assert [each for each in meanings if each not in printed] == []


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
