"""Hooks that may delete an object before its update, which is how charts change an immutable field."""

from clusterproof.checker.k8s.cluster.facts.named_objects import pods_in
from clusterproof.checker.k8s.cluster.facts.permissions import account_of, accounts_that_may_delete
from clusterproof.checker.k8s.mistakes.changes.version import Version
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.hooks import Operation


def deleting_hook(ref: Ref, version: Version) -> Ref | None:
    """An earlier hook of the same unit that has the right to delete an object. Its script is not read."""
    target = version.objects[ref]
    accounts = {*accounts_that_may_delete(target.written, version.manifests.written)}
    for owner, _, spec in pods_in(version.manifests):
        hook = version.objects.get(owner)
        if hook is None or not hook.is_hook or hook.rendered is not target.rendered:
            continue
        steps = ((hook.step(each), target.step(each)) for each in hook.operations if each is not Operation.INSTALL)
        is_earlier = any(own and other and own < other for own, other in steps)
        if is_earlier and account_of(spec, owner.namespace) in accounts:
            return owner
    return None
