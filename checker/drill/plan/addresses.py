"""The addresses that users call, each with the Services and workloads behind it."""

from collections.abc import Iterable, Mapping, Sequence

from clusterproof.data_classes import frozen
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.traffic import Backend


@frozen(kw_only=True)
class Address:
    """An address. It is drilled with the application of its first Service."""

    name: str
    backends: tuple[Backend, ...]
    workloads: tuple[str, ...]
    """The full names of the workloads behind its Services, including those of other applications."""

    @property
    def services(self) -> tuple[str, ...]:
        """The full names of the Services that share its requests."""
        return tuple(dict.fromkeys(f"Service/{each.service}" for each in self.backends))

    @property
    def controllers(self) -> tuple[str, ...]:
        """The full names of the Services of the proxies on the way."""
        return tuple(dict.fromkeys(f"Service/{each.controller}" for each in self.backends if each.controller))


def addresses_by_service(backends: Iterable[Backend], behind: Mapping[str, Sequence[str]]) -> dict[str, list[Address]]:
    """The addresses by their first Service. behind: the workloads of each Service that counts, by its full name."""
    shared = grouped((each.address, each) for each in backends if f"Service/{each.service}" in behind)
    found: dict[str, list[Address]] = {}
    for name, own in shared.items():
        workloads = dict.fromkeys(workload for each in own for workload in behind[f"Service/{each.service}"])
        address = Address(name=name, backends=tuple(own), workloads=tuple(workloads))
        found.setdefault(address.services[0], []).append(address)
    return found
