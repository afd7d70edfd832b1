"""The addresses and node ports of Services. The server takes the lowest free one; a real server takes any.

Source: pkg/registry/core/service/storage (patchAllocatedValues, alloc.go), pkg/registry/core/service/strategy.go
"""

from itertools import count

from clusterproof.models.kubernetes.api.rest.errors import NotModelledError, invalid, invalid_value
from clusterproof.models.kubernetes.api.rest.values import Body, set_defaults

_ADDRESS_FIELDS = ("clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy", "internalTrafficPolicy")
_LOAD_BALANCER_FIELDS = ("allocateLoadBalancerNodePorts", "loadBalancerClass", "healthCheckNodePort")


def _has_node_ports(spec: Body) -> bool:
    return spec["type"] in ("NodePort", "LoadBalancer")


def _has_health_check(spec: Body) -> bool:
    return spec["type"] == "LoadBalancer" and spec.get("externalTrafficPolicy") == "Local"


def _node_ports(spec: Body) -> set[int]:
    return {spec.get("healthCheckNodePort", 0), *(each.get("nodePort", 0) for each in spec.get("ports", ()))} - {0}


def keep_allocated(new: Body, old: Body) -> None:
    """Keep the address and ports allocated to the old spec, and drop the fields that only its old type needed."""
    if new["type"] != "ExternalName":
        set_defaults(new, **{name: old[name] for name in _ADDRESS_FIELDS if name in old})
    before = {each.get("name"): each["nodePort"] for each in old.get("ports", ()) if "nodePort" in each}
    if _has_node_ports(new):
        for port in new.get("ports", ()):
            if port.get("name") in before and before[port.get("name")] not in _node_ports(new):
                port.setdefault("nodePort", before[port.get("name")])
    elif _node_ports(new) <= _node_ports(old):
        for port in new.get("ports", ()):
            port.pop("nodePort", None)
    if _has_health_check(new) and _has_health_check(old):
        new.setdefault("healthCheckNodePort", old["healthCheckNodePort"])
    unneeded = (
        *(_ADDRESS_FIELDS if new["type"] == "ExternalName" else ()),
        *(_LOAD_BALANCER_FIELDS if new["type"] != "LoadBalancer" else ()),
        *(() if _has_health_check(new) else ("healthCheckNodePort",)),
        *(() if _has_node_ports(new) or "externalIPs" in new else ("externalTrafficPolicy",)),
    )
    for name in unneeded:
        if new.get(name) == old.get(name):
            new.pop(name, None)


def allocate(service: Body, others: list[Body]) -> None:
    """Give a Service the address and the ports that it lacks. Raises StatusError if one that it names is taken."""
    spec, specs = service["spec"], [each["spec"] for each in others]
    if spec["type"] == "ExternalName":
        return
    if "IPv6" in spec.get("ipFamilies", ()) and spec.get("clusterIP") != "None":
        raise NotModelledError("Services with IPv6 are not modelled")
    addresses = {each.get("clusterIP") for each in specs} - {"None"}
    ports = {port for each in specs for port in _node_ports(each)}
    for field, taken in (
        ("spec.clusterIPs", addresses & {spec.get("clusterIP", "")}),
        ("spec.ports", ports & _node_ports(spec)),
    ):
        if taken:
            raise invalid(
                "Service",
                service["metadata"]["name"],
                [invalid_value(field, sorted(map(str, taken)), "is already allocated")],
            )
    candidates = (f"10.96.{number // 256}.{number % 256}" for number in count(257))
    spec["clusterIPs"] = [spec.setdefault("clusterIP", next(each for each in candidates if each not in addresses))]
    if spec["clusterIP"] == "None" and "selector" not in spec:
        policy = spec.setdefault("ipFamilyPolicy", "RequireDualStack")
        spec.setdefault("ipFamilies", ["IPv4"] if policy == "SingleStack" else ["IPv4", "IPv6"])
    set_defaults(spec, ipFamilies=["IPv4"], ipFamilyPolicy="SingleStack")
    free = (port for port in count(30100) if port not in ports | _node_ports(spec))
    if _has_node_ports(spec) and spec.get("allocateLoadBalancerNodePorts", True):
        for port in spec.get("ports", ()):
            port["nodePort"] = port.get("nodePort") or next(free)
    if _has_health_check(spec):
        spec.setdefault("healthCheckNodePort", next(free))
