"""Every name of docs/pytest.md in 0.2.0.dev1."""

import pytest
from hypothesis import settings

from clusterproof import Bounds
from clusterproof.checker.state_machine import to_state_machine
from clusterproof.checker.testing import assert_fixed, check, explore, system_from
from clusterproof.models import philosophers

QUIET = {"stop-control-plane": 0, "crash-container": 0}


def test_check():
    check(philosophers.system(n=3))


def test_explore():
    explore(philosophers.system(n=3), bounds=Bounds(seconds=1))


def test_manifests():
    system = system_from(manifests=["../manifests/single.yaml"], faults=QUIET, beside=__file__)
    check(system, properties=["replicas-converge"])


def test_a_refuted_property_fails_the_test():
    system = system_from(
        manifests=["../manifests/picky.yaml"], nodes="../manifests/nodes.yaml", faults=QUIET, beside=__file__
    )
    with pytest.raises(AssertionError):
        check(system, properties=["replicas-converge"])


def test_assert_fixed():
    system = system_from(manifests=["../manifests/web.yaml"], faults=QUIET, beside=__file__)
    assert_fixed(system, [], property_name="replicas-converge", object_name="Deployment/web")


Machine = to_state_machine(philosophers.system(n=3))
TestPhilosophers = Machine.TestCase
TestPhilosophers.settings = settings(TestPhilosophers.settings, max_examples=2, database=None)


def test_not_checked():
    assert Machine.not_checked is not None
