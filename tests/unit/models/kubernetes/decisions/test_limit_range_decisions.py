"""The defaults that a LimitRange gives to containers, and the pods that it refuses.

Source: plugin/pkg/admission/limitranger
"""

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.api.admission import LimitRangeItem
from clusterproof.models.kubernetes.decisions.limit_range import merge_pod_resource_requirements, pod_validate_limits

SILENT = Container(name="silent")
EXACT = Container(name="exact", requests={"cpu": 100}, limits={"cpu": 200})


def test_containers_that_say_nothing_get_the_defaults() -> None:
    """Containers without requests or limits get the defaults, and their own values stay; a limit of type Pod has no
    defaults.
    """
    usual = LimitRangeItem(type="Container", default={"cpu": 500, "memory": 9}, default_request={"cpu": 50})
    whole = LimitRangeItem(type="Pod", default={"cpu": 1})
    spec = merge_pod_resource_requirements(
        PodSpec(containers=(SILENT, EXACT), init_containers=(SILENT,)), [usual, whole]
    )

    silent, exact = spec.containers
    assert (silent.requests, silent.limits) == ({"cpu": 50}, {"cpu": 500, "memory": 9})
    assert (exact.requests, exact.limits) == ({"cpu": 100}, {"cpu": 200, "memory": 9})
    assert spec.init_containers == (silent,)


def test_too_little_and_too_much_are_refused() -> None:
    """Containers and pods whose requests or limits are below the minimum or above the maximum are refused."""
    tight = LimitRangeItem(type="Container", minimum={"cpu": 150}, maximum={"cpu": 180})
    assert pod_validate_limits(PodSpec(containers=(EXACT,)), [tight]) == (
        "minimum cpu usage per Container is 150m, but request is 100m",
        "maximum cpu usage per Container is 180m, but limit is 200m",
    )
    assert pod_validate_limits(PodSpec(containers=(SILENT,)), [tight]) == (
        "minimum cpu usage per Container is 150m. No request is specified",
        "maximum cpu usage per Container is 180m. No limit is specified",
    )
    greedy = Container(name="greedy", requests={"cpu": 300}, limits={"cpu": 200})
    assert pod_validate_limits(PodSpec(containers=(greedy,)), [LimitRangeItem(type="Container")]) == (
        'Invalid value: "300m": must be less than or equal to cpu limit of 200m',
    )
    whole = LimitRangeItem(type="Pod", maximum={"cpu": 300})
    assert pod_validate_limits(PodSpec(containers=(EXACT,)), [whole]) == ()
    assert pod_validate_limits(PodSpec(containers=(EXACT, EXACT)), [whole]) == (
        "maximum cpu usage per Pod is 300m, but limit is 400m",
    )


def test_zero_counts_as_specified() -> None:
    """A pod whose only request or limit is 0 is admitted, as by kube-apiserver 1.34."""
    zero = Container(name="zero", requests={"memory": 0}, limits={"cpu": 0})
    whole = LimitRangeItem(type="Pod", minimum={"memory": 0}, maximum={"cpu": 1000})

    assert pod_validate_limits(PodSpec(containers=(zero,)), [whole]) == ()
    assert pod_validate_limits(PodSpec(containers=(SILENT,), init_containers=(zero,)), [whole]) == ()
    assert len(pod_validate_limits(PodSpec(containers=(SILENT,)), [whole])) == 2
