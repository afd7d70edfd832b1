"""The kinds of facts that each command honours. Any other fact limits the command's answer about its object.

In a check, a declared leader or quorum usually makes the availability of its Services UNDETERMINED. So does a
ScaledObject that allows fewer pods than `replicas`, also for drains, unless events try its sizes. These give `PROVED,
but`: another autoscaler whose sizes are not tried, a guessed quorum, a probe only on a sidecar, a hook, a dependency
that the check does not follow, and a webhook or a policy on a request that recovery needs.
"""

import math
from collections.abc import Collection, Iterable, Iterator, Mapping

from attrs import Factory

from clusterproof.checker.k8s.cluster.facts.record import Fact, FactKind
from clusterproof.checker.results.limit_kinds import LimitKind
from clusterproof.data_classes import frozen
from clusterproof.limits import Limit
from clusterproof.models.kubernetes.limit_kinds import ModelLimitKind


@frozen(kw_only=True)
class Command:
    """What a command does with facts."""

    honours: Collection[FactKind]
    """The kinds that it simulates, or reports in its own words."""
    excepts: Collection[FactKind] = frozenset()
    """The kinds that it leaves out unless the user asks, as its manual says. They void nothing."""
    advice: Mapping[FactKind, str] = Factory(dict)
    """How the user can have such a kind checked."""

    def limits(self, facts: Iterable[Fact], stopped_pods: float = math.inf) -> Iterator[tuple[Fact, Limit]]:
        """The facts that it ignores. A declared one voids a yes that depends on it, and the others are named.

        stopped_pods: the most pods of a workload that the events of the question can stop.
        """
        for fact in facts:
            if fact.kind not in self.honours:
                voids = fact.is_declared and fact.kind not in self.excepts and stopped_pods > fact.spare_pods
                yield fact, _limit(fact, self.advice.get(fact.kind, ""), voids=voids)


def _limit(fact: Fact, advice: str, *, voids: bool) -> Limit:
    is_simulated = fact.kind in DRILL.honours and fact.kind is not FactKind.TINY_LIMIT  # which it reports as a mistake
    if voids and not is_simulated:  # the sentence of a declared fact recommends the drill
        return Limit(ModelLimitKind.UNMODELLED_INPUT, str(fact.about), f"whether its pods {fact.assumed}")
    kind = LimitKind.DECLARED_FACT if voids else ModelLimitKind.UNMODELLED_PROGRAM
    return Limit(kind, str(fact.about), fact.assumed, fact.is_minor, advice)


CHECK = Command(
    honours={FactKind.UNDECLARED_PORT, FactKind.PROGRAM, FactKind.UNENFORCED_QUOTA},
    excepts={FactKind.AUTOSCALER, FactKind.NEED_OF_REQUESTS, FactKind.NEED_OF_PODS},
    advice={
        FactKind.NEED_OF_REQUESTS: "To simulate this dependency, run clusterproof drill.",
        FactKind.NEED_OF_PODS: "To check this dependency, add --set dependencies=on.",
    },
)
"""`check`, `explore` and pytest. In the model, nothing listens on an undeclared port. It names the other two itself."""

OVERLAPS = Command(
    honours={
        FactKind.QUORUM,
        FactKind.LEADER,
        FactKind.AUTOSCALER,
        FactKind.SCALED_OBJECT,
        FactKind.SIDECAR_PROBE,
        FactKind.HOOK,
        FactKind.NEED_OF_REQUESTS,
        FactKind.NEED_OF_PODS,
        FactKind.OTHER_OWNER,
    }
)

DRILL = Command(
    honours={
        FactKind.QUORUM,
        FactKind.LEADER,
        FactKind.AUTOSCALER,
        FactKind.SCALED_OBJECT,
        FactKind.OPEN_COUNT,
        FactKind.UNDECLARED_PORT,
        FactKind.SIDECAR_PROBE,
        FactKind.HOOK,
        FactKind.NEED_OF_REQUESTS,
        FactKind.NEED_OF_PODS,
        FactKind.PROGRAM,
        FactKind.OTHER_OWNER,
        FactKind.TINY_LIMIT,
        FactKind.REGISTRY,
        FactKind.MISSING_OBJECT,
    }
)
