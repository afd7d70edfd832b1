"""PriorityClasses, and the priorities that pods get from them."""

import pytest
from support.harness.notices import texts

CLASS = "{{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {{name: {}}}, {}}}\n---\n"
POD = "{{apiVersion: v1, kind: Pod, metadata: {{name: a}}, spec: {{containers: [{{name: c, image: i}}]{}}}}}\n"


def priority(load, *documents):
    """Return the priority of the pod, and whether it may preempt others."""
    (pod,) = load("".join(documents)).pods
    return pod.spec.priority, pod.spec.preemption_policy


def test_a_class_gives_its_value(load):
    """A pod gets the value and the preemption policy of its class, wherever the class is defined."""
    vital = CLASS.format("vital", "value: 1000, preemptionPolicy: Never, description: x")

    assert priority(load, vital, POD.format(", priorityClassName: vital")) == (1000, "Never")
    assert priority(load, POD.format(", priorityClassName: vital"), "---\n", vital) == (1000, "Never")
    assert priority(load, vital, POD.format("")) == (0, "PreemptLowerPriority")


def test_the_default_class(load):
    """A pod without a class gets the default one, and the classes of the system always exist."""
    default = CLASS.format("usual", "value: 5, globalDefault: true")

    assert priority(load, default, POD.format("")) == (5, "PreemptLowerPriority")
    assert priority(load, default, POD.format(", priorityClassName: system-node-critical"))[0] == 2_000_001_000


def test_a_class_that_is_not_there_is_named(load):
    """If a class does not exist, its pods keep their own priority, and the check says so."""
    read = load(POD.format(", priorityClassName: gone, priority: 7"))

    assert read.pods[0].spec.priority == 7
    assert texts(read.not_modelled) == (
        "PriorityClass/gone is not in the manifests: its pods are assumed to have the priority that they state, or 0.",
    )


@pytest.mark.parametrize(
    ("spec", "message"),
    [
        ("value: 1000000001", "value: is at most 1,000,000,000 for classes of one's own"),
        ("value: high", "value: must be a whole number, not a string"),
        ("preemptionPolicy: Always", "preemptionPolicy: "),
    ],
)
def test_what_the_api_server_would_refuse_is_refused(refusal, spec, message):
    """A PriorityClass that the API server would refuse is refused in one line with the field and what to write."""
    assert message in refusal(CLASS.format("vital", spec))
