"""The validation by the schema fails only what a real API server refuses.

A fixed sample of the edges is compared; with ALL_EDGES=1 in the environment, all are.
"""

from __future__ import annotations

import os
from itertools import islice

import pytest
from observed.control_plane import ControlPlane
from observed.dry_run import dry_run
from observed.edge_manifests import Json, edges
from support.kubernetes.builder import read
from support.kubernetes.refused_objects import PAIRS, TOLERATED

from clusterproof.models.kubernetes.manifests import ManifestError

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
