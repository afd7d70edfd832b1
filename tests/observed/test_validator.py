"""The validation by the schema fails only what a real API server refuses.

A fixed sample of the edges is compared; with ALL_EDGES=1 in the environment, all are.
"""

import os
from collections.abc import Iterator
from itertools import islice

import pytest
from observed.control_plane import ControlPlane
from observed.dry_run import dry_run
from observed.edge_manifests import Json, edges
from observed.probed_rules import Ask, Prober
from observed.record_api_types import asker
from support.kubernetes.builder import read
from support.kubernetes.refused_objects import PAIRS, TOLERATED

from clusterproof.models.kubernetes.api.rest.schemas import built_in, built_in_schema
from clusterproof.models.kubernetes.manifests import ManifestError
from clusterproof.models.kubernetes.manifests.validation.enumerations import allowed_values
from clusterproof.models.kubernetes.manifests.validation.problem import Steps, path_of

pytestmark = pytest.mark.slow


def test_the_examples_are_real(api_server: ControlPlane) -> None:
    """The server refuses each flawed object, and accepts the others."""
    flawed, good = [each[1] for each in PAIRS.values()], [*(each[2] for each in PAIRS.values()), *TOLERATED]

    assert [each for each in (*flawed, *good) if dry_run(api_server, each, "Strict").accepted] == good


def _fails(manifest: Json) -> bool:
    try:
        return any(each.is_refused for each in read(manifest, version="1.34").remarks)
    except ManifestError:  # test_accepted.py compares the refusals of the readers
        return False


def test_no_valid_edge_fails(api_server: ControlPlane) -> None:
    """A field that is missing, empty or odd fails only if the server refuses it."""
    sample = islice(edges(api_server), 0, None, 1 if os.environ.get("ALL_EDGES") else 23)
    failing = [each for each in sample if _fails(each.manifest)]

    assert len(failing) > 20
    assert [each.change for each in failing if dry_run(api_server, each.manifest, "Strict").accepted] == []


def _enumerations(field: Json, ask: Ask, steps: Steps = ()) -> Iterator[tuple[Steps, Ask]]:
    """Yield the place of each enumeration, with a function that sends an object which has a value there."""
    prober = Prober(built_in()["types"], with_pods=True)
    if "items" in field:
        yield from _enumerations(field["items"], lambda value: ask([value]), (*steps, 0))
    elif "enum" in field:
        yield steps, ask
    for name, inner in prober.type_of(field).get("properties", {}).items():
        if name not in ("status", "metadata", "ephemeralContainers", "stopSignal"):
            base = prober.sample(field)
            yield from _enumerations(inner, lambda value, n=name, b=base: ask(b | {n: value}), (*steps, name))


def test_every_offered_value_is_supported(api_server: ControlPlane) -> None:
    """No message offers a value of the schema that the server does not support in that place."""
    asked, refused = 0, []
    for version, resources in built_in()["resources"].items():
        group, _, number = version.rpartition("/")
        for resource in (each for each in resources if {"create", "list"} <= {*each["verbs"]}):
            name = f"{group.partition('.')[0] or 'core'}.{number}.{resource['kind']}"
            for steps, ask in _enumerations({"ref": name}, asker(api_server, version, resource)):
                for value in allowed_values(built_in_schema(name), steps):
                    asked += 1
                    if any(each[:2] == (path_of(steps), "FieldValueNotSupported") for each in ask(value)):
                        refused.append((name, path_of(steps), value))

    assert (asked > 1000, refused) == (True, [])
