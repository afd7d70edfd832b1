"""A known mistake fails no run, but it hides no second one, and nothing is said to work in spite of it."""

from pathlib import Path

import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import as_text, ingress, service, with_metadata, workload

from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.baseline import differences
from clusterproof.checker.reports.conclusion.pairing import paired

pytestmark = pytest.mark.usefixtures("in_empty_folder")


def mounting(*fields: str) -> dict:
    """Return a Deployment with a mount for each spelling of readOnly."""
    mounts = [{"name": "data", "mountPath": f"/{i}", each: True} for i, each in enumerate(fields)]
    return workload(container={"volumeMounts": mounts}, pod={"volumes": [{"name": "data", "emptyDir": {}}]})


def said_of(old: list[dict], new: list[dict]) -> str:
    """Return the sentence that the JSON has for a change."""
    Path("old.yaml").write_text(as_text(*old))
    return run_on("drill --event rollout --from old.yaml", *new).data["change"]["text"]


def test_the_same_path_is_paired_first():
    """A mistake before a known one is the new one."""
    assert paired([("a[1]",)], [("a[0]",), ("a[1]",)]) == {("a[1]",): ("a[1]",)}


@pytest.mark.slow
@pytest.mark.parametrize("command", ["check --event container-crash", "drill --event rollout"])
@pytest.mark.parametrize("since", ["--from old.yaml", "--baseline old.json"])
@pytest.mark.parametrize(("first", "code"), [("readonly", 1), ("readOnly", 0)])
def test_a_second_mistake_is_new(command, since, first, code):
    """A copy of a known mistake fails, and one that has only moved passes."""
    run_on(f"{command} --json old.json", mounting("readonly"))
    Path("app.yaml").rename("old.yaml")

    assert run_on(f"{command} {since}", mounting(first, "readonly")).code == code


@pytest.mark.parametrize(("path", "is_gone"), [("a[1].x", False), ("a[1].y", True)])
def test_a_moved_mistake_is_not_gone(path, is_gone):
    """A baseline's mistake is gone only if no mistake of this run is paired with it."""
    usual = {"name": "unknown-field", "text": "", "rule": "unknown-field", "cause": ""}
    old, new = Answer(about="a[0].x", state="finding", **usual), Answer(about=path, state="known", **usual)

    assert bool(differences([new], {old.key: old}, ["old.json"]).items) == is_gone


@pytest.mark.slow
@pytest.mark.parametrize(("user", "is_valid"), [("65534", False), (65534, True)])
def test_an_object_that_stays_invalid_is_not_accepted(user, is_valid):
    """Only a repair that works is said to be valid and to roll out."""
    old, new = ([workload(pod={"securityContext": {"runAsUser": each}}), service()] for each in ("nobody", user))
    text = said_of(old, new)

    assert ("finds no error" in text, "rolls out" in text) == (is_valid, is_valid)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "resolves"), [("other", False), ("web", True)])
def test_a_route_that_stays_dead_does_not_resolve(name, resolves):
    """The names of a changed Ingress resolve only if its Service exists."""
    rest = [workload(), service(name, {"app": "web"})]
    text = said_of([*rest, ingress()], [*rest, with_metadata(ingress(), labels={"a": "b"})])

    assert ("no reference is broken" in text) == resolves
