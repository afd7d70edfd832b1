"""The pinned steps that a smaller model no longer needs, such as those of a quota that nothing can reach."""

import re
from collections.abc import Sequence
from typing import Any

from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.cluster import COMPONENTS
from clusterproof.models.kubernetes.planting import EVENT_ACTIONS
from clusterproof.models.kubernetes.setup.constants.documents import name_of
from clusterproof.models.kubernetes.setup.initial.groups import names_in
from clusterproof.models.kubernetes.state.names import NeededId, QuotaId
from clusterproof.runtime.compiled import Compiled

_STEP = re.compile(r"(?P<component>[\w-]+)(?:\[(?P<lane>[^\]]+)\])?\.(?P<verb>\w+)\((?P<arguments>[^)]*)\)")


def left_out(whole: Compiled, steps: Sequence[str], applied: Sequence[Manifests]) -> set[str]:
    """The steps of built-in actions that a cluster lacks although it has their objects.

    Faults, commands and changed actions are never among them, because the test decides about these, and not the model.
    """
    unchanged = {action for each in whole.system.components for action in each.actions} - EVENT_ACTIONS
    built_in = {str(action): action for each in COMPONENTS for action in each.actions if action in unchanged}
    known = set(map(str, whole.instances))
    ids = {
        (_widest(hint), str(value))
        for each in whole.instances
        if each.action is not None
        for hint, value in zip(each.action.parameters.values(), each.arguments, strict=False)
    }
    # The model may lack these ids altogether, so only the manifests have them.
    ids |= {(NeededId, name) for name in names_in(applied)}
    ids |= {(QuotaId, name_of(each)) for manifests in applied for each in manifests.resource_quotas}

    def is_left_out(step: str) -> bool:
        parts = _STEP.match(step)
        if parts is None or parts[0] in known:
            return False
        action = built_in.get(f"{parts['component']}.{parts['verb']}")
        names = [*filter(None, (parts["lane"], *parts["arguments"].split(", ")))]
        if action is None or action.fault or len(names) != len(action.parameters):
            return False
        return ids.issuperset(zip(map(_widest, action.parameters.values()), names, strict=True))

    return set(filter(is_left_out, steps))


def _widest(hint: Any) -> Any:
    """The type of all ids of a kind, such as PodId for the pods that have init containers."""
    wider = getattr(hint, "__supertype__", None)
    return _widest(wider) if hasattr(wider, "__supertype__") else hint
