"""A finding without a known cause still says what goes wrong."""

import pytest
from support.kubernetes.clusters import deployment, running_cluster

from clusterproof.checker.render.phrases import reasons
from clusterproof.checker.reports.conclusion.verdict_answers import what_goes_wrong
from clusterproof.checker.results.result import PropertyResult
from clusterproof.checker.results.trace import Trace, Why
from clusterproof.models.kubernetes.explain.diagnosis.diagnose import diagnose
from clusterproof.models.kubernetes.explain.diagnosis.failures import FAILURES
from clusterproof.properties.catalogue import CATALOGUE
from clusterproof.system import BrokenClaim


def undiagnosed(name: str, says: str, about: str) -> Trace:
    """A trace that ends in a healthy cluster, where no cause can be found."""
    found = diagnose(running_cluster(deployment()), BrokenClaim(property_name=name, says=says, object_name=about))
    assert not found.happened
    return Trace(property_name=name, object_name=about, says=says, why=Why(says=says, failure=found.failure))


def test_each_property_of_kubernetes_has_its_sentence() -> None:
    """A new property needs one, too."""
    assert FAILURES.keys() == CATALOGUE.keys()


@pytest.mark.parametrize(
    ("name", "about", "expected"),
    [
        ("drain-is-not-blocked", "Node/worker-1", "The drain of worker-1 may never finish"),
        ("replicas-converge", "Deployment/web", "Deployment/web may never reach its desired state"),
        ("quorum", "Deployment/web", 'The claim "two pods are ready" can be violated for Deployment/web'),
    ],
)
def test_an_answer_says_what_goes_wrong(name: str, about: str, expected: str) -> None:
    """Only a user's own property quotes its claim."""
    trace = undiagnosed(name, "two pods are ready", about)

    assert what_goes_wrong(PropertyResult(name=name, object_name=about), trace) == expected


def test_the_rows_of_a_built_in_property_are_sentences() -> None:
    """The claim of a user stays as it was written."""
    built_in = dict(reasons(undiagnosed("drain-terminates", "a drain ends", "Node/worker-1")))
    own = dict(reasons(undiagnosed("quorum", "web has a quorum", "Deployment/web")))

    assert built_in == {"expected": ["A drain ends."], "happened": ["The drain of worker-1 may never finish."]}
    assert own["expected"] == ["web has a quorum"]
