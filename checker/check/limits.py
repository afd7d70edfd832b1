"""Collects the limits of proofs: those that a system declares, and those that the code of a specification shows."""

from collections.abc import Collection, Iterable
from typing import Any

from clusterproof.checker.check.finer_clocks import skipped_seconds
from clusterproof.checker.check.mistakes import networks_of
from clusterproof.checker.check.network_entries import ENTRIES, misread_entries
from clusterproof.checker.check.origins import Origins
from clusterproof.checker.check.single_faults import Results
from clusterproof.checker.check.unknown_labels import unknown_labels
from clusterproof.checker.results.result import limited
from clusterproof.claims import Property
from clusterproof.limits import Limit
from clusterproof.processes.states import processes_in
from clusterproof.runtime.compiled import Compiled


def with_limits(compiled: Compiled, results: Results, fired: Collection[str]) -> Results:
    """The results of a search, each with its limits. fired: the actions that have changed a state."""
    system = compiled.system
    complete = [each for each, result in results.items() if result.rests_on_every_state]
    common = [*skipped_seconds(compiled)]
    common += (limit for action, limit in system.if_idle.items() if action not in fired)
    is_users = compiled.schema.is_own or system.has_processes
    in_code = _limits_in_code(compiled, {each.prop for each in complete}) if complete and is_users else {}
    return results | {
        each: limited(results[each], [*system.limits(each.prop, each.arguments), *in_code.get(each.prop, ()), *common])
        for each in complete
    }


def _limits_in_code(compiled: Compiled, properties: Iterable[Property[Any]]) -> dict[Property[Any], list[Limit]]:
    """The limits of each property. A mistake in an action limits all of them."""
    system = compiled.system
    state_class = compiled.schema.root.cls
    networks = [each for each in networks_of(system) if each.kind in ENTRIES]
    processes = processes_in(system.components)
    claims = {each.function for each in system.properties if each is not system.constraint}
    actions = Origins(each for each in system.functions if networks and each not in claims)
    common = [limit for network in networks for limit in misread_entries(actions, network, state_class)]
    found: dict[Property[Any], list[Limit]] = {}
    for prop in properties if networks or processes else ():
        code = Origins([prop.through.mapping.function if prop.through else prop.function])
        misread = [limit for network in networks for limit in misread_entries(code, network, state_class)]
        found[prop] = [*unknown_labels(code, processes), *misread, *common]
    return found
