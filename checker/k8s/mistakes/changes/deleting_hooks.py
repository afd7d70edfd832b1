"""Hooks that may delete an object before its update, which is how charts change an immutable field."""

import re

from clusterproof.checker.k8s.cluster.facts.dependencies.configuration import Configuration, Configurations
from clusterproof.checker.k8s.cluster.facts.named_objects import pods_in
from clusterproof.checker.k8s.cluster.facts.permissions import account_of, accounts_that_may_delete
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.hooks import Operation

_SCRIPT = re.compile(r"[\w./-]{1,200}\.(?:ba)?sh\b|(?<=sh )[\w./][\w./-]{0,200}")
"""Matches the file of a shell script."""
_UNNAMED = re.compile(r"\s(?:-l|--selector|--all|-f|--filename)|\$|xargs")
"""Matches the ways in which a command finds objects without their names."""


def deleting_hook(ref: Ref, version: Version) -> Ref | None:
    """An earlier hook of the same unit that has the right to delete an object, and whose command may do so."""
    target = version.objects[ref]
    accounts = {*accounts_that_may_delete(target.written, version.manifests.written)}
    for owner, _, spec in pods_in(version.manifests):
        hook = version.objects.get(owner)
        if hook is None or not hook.is_hook or hook.rendered is not target.rendered:
            continue
        steps = ((hook.step(each), target.step(each)) for each in hook.operations if each is not Operation.INSTALL)
        is_earlier = any(own and other and own < other for own, other in steps)
        if is_earlier and account_of(spec, owner.namespace) in accounts:
            containers = Configurations(version.manifests.written).of(hook.written)
            if any(_may_delete(each, ref) for each in containers):
                return owner
    return None


def _may_delete(container: Configuration, ref: Ref) -> bool:
    """A migration often runs with the wide rights of its controller, so rights alone show nothing."""
    command = container.command.text
    mounted = {each.name: each.text for each in container.files}
    if any(each.rpartition("/")[2] not in mounted for each in _SCRIPT.findall(command)):
        return True
    text = "\n".join([command, *(own for name, own in mounted.items() if name in command)])
    return "delete" in text.lower() and (ref.name in text or bool(_UNNAMED.search(text)))
