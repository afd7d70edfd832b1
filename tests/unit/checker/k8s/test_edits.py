"""Fixes as edits: the requests for the API server, and the file in which a report shows them."""

from typing import Any

import attrs
import pytest
from support.kubernetes.builder import budget, postgres, probe, quota, read, spread, workload

from clusterproof.checker.repository.fixes.diffs import diffs_of
from clusterproof.checker.repository.fixes.edits import edits_json
from clusterproof.checker.repository.fixes.values_to_set import places_of_fix
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.explain.catalogue.fix import Fix, head_of, object_fix

SPREAD = {"spec": {"template": {"spec": spread()}}}


def fix_of(old: Any, fields: Any) -> Fix:
    """Return a fix with one patch for an object."""
    return object_fix(head_of(old["apiVersion"], old["kind"], old["metadata"]["name"]) | fields)


@pytest.mark.parametrize(
    ("old", "fields", "action", "patch_type"),
    [
        (workload(), SPREAD, "patch", "strategic"),
        (workload(pod=spread(whenUnsatisfiable="ScheduleAnyway")), SPREAD, "patch", "json"),
        (postgres(1), {"spec": {"instances": 2}}, "patch", "merge"),
        (workload(kind="StatefulSet"), {"spec": {"podManagementPolicy": "Parallel"}}, "recreate", "strategic"),
        (budget(), {"$patch": "delete"}, "delete", None),
    ],
)
def test_the_request_suits_the_object(old: Any, fields: Any, action: str, patch_type: str | None) -> None:
    """An edit has the action and the type that give the object which was tried."""
    (edit,) = edits_json([fix_of(old, fields)], read(old).written, ())

    assert (edit["action"], edit.get("type"), edit["namespace"]) == (action, patch_type, "default")


def test_a_new_object_is_whole() -> None:
    """A fix that adds an object has that object."""
    (edit,) = edits_json([Fix(resources=(budget(),), shown={})], (), ())

    assert (edit["action"], edit["object"]) == ("create", budget())


@pytest.mark.parametrize(("secret", "has_patch"), [("4711", False), ("another", True)])
def test_no_edit_shows_a_secret(secret: str, *, has_patch: bool) -> None:
    """A patch that would copy the value of a Secret is left out."""
    containers = [{"name": "web", **probe("readiness", "sleep", "4711")}]
    fix = fix_of(workload(), {"spec": {"template": {"spec": {"containers": containers}}}})

    (edit,) = edits_json([fix], read(workload()).written, [secret])

    assert bool(edit["patch"]) is has_patch


@pytest.mark.parametrize(
    ("keys", "file"), [(["minAvailable"], "web.yaml"), (["minAvailable", "maxUnavailable"], "values.yaml")]
)
def test_values_that_the_chart_reads(keys: list[str], file: str) -> None:
    """An edit is shown among the values only if the chart reads all that it sets."""
    setters = {("spec", key): Source("values.yaml", 1, key=key, is_copied=True) for key in keys}
    written = [attrs.evolve(each, setters=setters) for each in read(budget(minAvailable=1)).written]
    fix = fix_of(budget(), {"spec": {"minAvailable": None, "maxUnavailable": 1}})

    assert places_of_fix(fix, written)[0].file == file
    assert [each.place.partition(":")[0] for each in diffs_of(fix, written, ())] == [file]


def test_edits_begin_one_rollout() -> None:
    """Each object gets one edit, and a new template comes after the objects that its pods need."""
    web, team = workload(paused=True), quota({"pods": 1})
    fixes = fix_of(web, {"spec": {"paused": None}}), fix_of(web, SPREAD), fix_of(team, {"spec": {"hard": {"pods": 2}}})

    edits = edits_json(fixes, read(web, team).written, ())

    assert [[*each["patch"]["spec"]] for each in edits] == [["hard"], ["paused", "template"]]


def test_two_patches_of_a_list_both_stay() -> None:
    """An edit has the items of all its fixes."""
    web = workload()
    fixes = [fix_of(web, {"spec": {"template": {"spec": spread(key=key)}}}) for key in "ab"]

    (edit,) = edits_json(fixes, read(web).written, ())

    assert len(edit["patch"]["spec"]["template"]["spec"]["topologySpreadConstraints"]) == 2
