"""LimitRanges: the defaults for containers, and which pods are refused.

Source: plugin/pkg/admission/limitranger/admission.go
"""

from collections.abc import Iterable, Iterator, Mapping

from attrs import evolve

from clusterproof.models.kubernetes.api import Container, PodSpec
from clusterproof.models.kubernetes.api.admission import LimitRange, LimitRangeItem
from clusterproof.models.kubernetes.decisions.scheduling.requests import pod_limits, pod_requests


def merge_pod_resource_requirements(spec: PodSpec, items: Iterable[LimitRangeItem]) -> PodSpec:
    """The pod with default requests and limits for the containers that set none."""
    for item in items:
        if item.type == "Container" and (item.default or item.default_request):
            spec = evolve(
                spec,
                containers=tuple(_with_defaults(each, item) for each in spec.containers),
                init_containers=tuple(_with_defaults(each, item) for each in spec.init_containers),
            )
    return spec


def _with_defaults(container: Container, item: LimitRangeItem) -> Container:
    """Source: mergeContainerResources"""
    return evolve(
        container,
        limits={**item.default, **container.limits},
        requests={**item.default_request, **container.requests},
    )


def pod_validate_limits(spec: PodSpec, items: Iterable[LimitRangeItem]) -> tuple[str, ...]:
    """The pod's violations of the limits, in the words of the API server; empty if it is admitted.

    Source: PodValidateLimitFunc, minConstraint, maxConstraint
    """
    return tuple(dict.fromkeys(message for item in items for message in _violations(spec, item)))


def ratio_violations(spec: PodSpec, by: LimitRange) -> Iterator[str]:
    """The pod's violations of maxLimitRequestRatio. Source: limitRequestRatioConstraint"""
    parts = [("Container", each.requests, each.limits) for each in (*spec.containers, *spec.init_containers)]
    for kind, requests, limits in (*parts, ("Pod", dict(pod_requests(spec)), dict(pod_limits(spec)))):
        for name, thousandths in by.ratios.get(kind, {}).items():
            says = f"the maxLimitRequestRatio of {name} per {kind} is {thousandths / 1000:g}"
            if not (requests.get(name) and limits.get(name)):
                yield f"{says}, so it needs a request and a limit"
            elif limits[name] * 1000 > requests[name] * thousandths:
                yield f"{says}, but the limit is {limits[name] / requests[name]:g} times the request"


def _violations(spec: PodSpec, item: LimitRangeItem) -> Iterator[str]:
    if item.type == "Container":
        for container in (*spec.containers, *spec.init_containers):
            yield from _bound_violations(item, container.requests, container.limits)
            yield from _above_limit(container)
    else:
        # A sum of zero is missing from the totals, but it counts as specified.
        containers = (*spec.containers, *spec.init_containers)
        requests = {name: 0 for each in containers for name in each.requests} | dict(pod_requests(spec))
        limits = {name: 0 for each in containers for name in each.limits} | dict(pod_limits(spec))
        yield from _bound_violations(item, requests, limits)


def _above_limit(container: Container) -> Iterator[str]:
    """Yield the requests that exceed a default limit. Source: ValidateContainerResourceRequirements"""
    for name, request in container.requests.items():
        limit = container.limits.get(name, request)
        if request > limit:
            amounts = _amount(name, request), _amount(name, limit)
            yield f'Invalid value: "{amounts[0]}": must be less than or equal to {name} limit of {amounts[1]}'


def _bound_violations(item: LimitRangeItem, requests: Mapping[str, int], limits: Mapping[str, int]) -> Iterator[str]:
    for name, least in item.minimum.items():
        says = f"minimum {name} usage per {item.type} is {_amount(name, least)}"
        if name not in requests:
            yield f"{says}. No request is specified"
        for kind, given in (("limit", limits.get(name, least)), ("request", requests.get(name, least))):
            if given < least:
                yield f"{says}, but {kind} is {_amount(name, given)}"
    for name, most in item.maximum.items():
        says = f"maximum {name} usage per {item.type} is {_amount(name, most)}"
        if name not in limits:
            yield f"{says}. No limit is specified"
        for kind, given in (("limit", limits.get(name, most)), ("request", requests.get(name, most))):
            if given > most:
                yield f"{says}, but {kind} is {_amount(name, given)}"


def _amount(resource: str, amount: int) -> str:
    return f"{amount}m" if resource == "cpu" else str(amount)
