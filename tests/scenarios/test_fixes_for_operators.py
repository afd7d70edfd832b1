"""A fix for the pods of an operator edits a field of the custom object, or nothing."""

import json

import attrs
import pytest
from support.harness.commands import run_on
from support.kubernetes.builder import postgres

from clusterproof.checker.k8s.cluster.facts.applications import applications
from clusterproof.checker.k8s.drill.fixes.rules import FIX_RULES
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.manifests.load import load_resources
from clusterproof.models.kubernetes.manifests.operator_kinds.table import table_of
from clusterproof.models.kubernetes.manifests.resources import Resource

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("in_empty_folder")]

LOCAL = {"size": "1Gi", "storageClass": "local-path"}


def test_the_operator_keeps_its_pods_apart() -> None:
    """The fix sets the operator's own field, with which the drain passes."""
    ran = run_on("prove --event=drain --try-fixes=on", postgres(2, storage=LOCAL))

    assert (ran.code, "is PROVED for db" in ran.screen) == (1, True)
    assert "podAntiAffinityType" in json.dumps(ran.data["fixes"][0]["edits"])
    apart = postgres(2, storage=LOCAL, affinity={"podAntiAffinityType": "required"})
    assert run_on("prove --event=drain", apart).code == 0


def test_without_a_known_field_there_is_no_edit() -> None:
    """The type of an anti-affinity that is turned off would change nothing."""
    database = postgres(2, storage=LOCAL, affinity={"enablePodAntiAffinity": False})
    ran = run_on("prove --event=drain --try-fixes=on", database)

    assert (ran.code, ran.data["fixes"]) == (1, [])
    assert "The operator undoes direct edits, so look for such a setting in Cluster" in ran.screen


def test_no_fix_of_a_drill_edits_what_the_operator_makes() -> None:
    """That includes the request for memory, which is tried apart from the other fixes."""
    manifests = load_resources([Resource.of_value(postgres(1), Source("db.yaml", 1))], {}, table_of())
    (found,) = applications(manifests)
    found = attrs.evolve(found, memory_uses={"StatefulSet/db": {"main": 2**30}})
    fixes = [fix for rule in FIX_RULES if (fix := rule.fix_for(found, "StatefulSet/db"))]

    assert {patch["kind"] for fix in fixes for patch in fix.documents} == {"Cluster"}
