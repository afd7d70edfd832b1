"""Rules on how events are played: two faults at once, releases, and the pace of upgrades."""

from collections.abc import Iterator

from clusterproof.checker.k8s.cluster.facts.quorums import is_protected
from clusterproof.checker.k8s.drill.model.outcome import ServiceResult
from clusterproof.checker.k8s.drill.model.story import Why
from clusterproof.checker.k8s.drill.rules.facts import Facts
from clusterproof.checker.k8s.events.catalogue import BY_NAME, Kind
from clusterproof.checker.k8s.mistakes.notes import WHOLE_CLUSTER, Basis, Note, note_on
from clusterproof.checker.k8s.mistakes.rule import assumption, warning
from clusterproof.models.kubernetes.setup.workloads import full_name


def _hit_by_two_faults(facts: Facts, name: str) -> Iterator[Note]:
    """The rows that survive each fault of an event alone, but not both. If the user names it, it has cells instead."""
    for event in (each for each in facts.events if each.name == name and not facts.choice.events):
        suspects = {full_name(each) for each in facts.cluster.site.workloads if event.suspect and event.suspect(each)}
        hit = [
            row
            for row in facts.services
            if row.outcomes[name].is_outage and not suspects.isdisjoint(row.workloads)
            if not any(row.outcomes[other].is_outage for other in event.compared_with)
        ]
        others = len(suspects.difference(*(row.workloads for row in hit)))
        yield from (note_on(row.name, others=others) for row in hit)


@warning(
    "With the tag latest, a bad release also breaks the pods that replace evicted ones",
    "With the tag latest or none, a bad image during a drain of the nodes takes down {0}."
    "[[ {others:#other workload} {others:has|have} such a tag, too.]]",
    "Pin the tag.",
)
def moving_tag(facts: Facts) -> Iterator[Note]:
    """A new pod of the old release pulls the new image."""
    return _hit_by_two_faults(facts, "drain-during-bad-release")


@warning(
    "Each restart needs the registry",
    "{0} cannot restart without the registry (imagePullPolicy is or defaults to Always)."
    "[[ {others:#other workload} {others:has|have} that policy, too.]]",
)
def pull_always(facts: Facts) -> Iterator[Note]:
    """The policy is the default for the tag latest, or none."""
    return _hit_by_two_faults(facts, "registry-away")


@warning(
    "Several pods have no PodDisruptionBudget",
    "{0} {0:has|have} no PodDisruptionBudget, so nothing keeps a drain from taking the last pod.",
    "Add one that lets a single pod go at a time. The drill found no outage only because it drains nodes one by one.",
)
def drain_pace(facts: Facts) -> Iterator[Note]:
    """The Services that survive an upgrade only because of its pace: no budget holds back the next drain."""
    for row in () if facts.present.only_nodes else services_without_budget(facts):
        if row.survives_with_several_pods("drain"):
            yield note_on(row.name)


def known_image_risks(facts: Facts) -> Iterator[tuple[str, str]]:
    """The rules about images, each with a workload that it fits. They are no news when that loses its Service."""
    for rule, name in ((moving_tag, "drain-during-bad-release"), (pull_always, "registry-away")):
        suspect = BY_NAME[name].suspect
        yield from ((rule.name, full_name(each)) for each in facts.workloads if suspect and suspect(each))


def services_without_budget(facts: Facts) -> list[ServiceResult]:
    """The Services that take requests, and of whose workloads none has a PodDisruptionBudget."""
    own = ((each, one.as_written.pod_disruption_budgets) for one in facts.applications for each in one.workloads)
    unprotected = {full_name(workload) for workload, budgets in own if not is_protected(workload, budgets)}
    answering = (row for row in facts.services if row.takes_requests and row.broken is None)
    return [row for row in answering if unprotected.issuperset(row.workloads)]


_REPLACED = (
    "Nodes are replaced[[ by {by}]] with FIRST, {at_a_time} at a time (--set replacement=...)."
    "[[ A drain is forced after {forced:duration}.]][[ A drain stops after {stopped:duration}.]]"
    "[[ {any_time} may drain a node at any time, not only in an upgrade.]]"
)
_FIRST = {"all": "all new nodes first", "each": "the new node first", "none": "the old node first"}


@assumption(
    "The way in which nodes are replaced", {case: _REPLACED.replace("FIRST", first) for case, first in _FIRST.items()}
)
def replacement(facts: Facts) -> Iterator[Note]:
    """One note for each way that a pool has."""
    pools = facts.cluster.site.pools.values() if any(each.replaces_nodes for each in facts.events) else ()
    for how in dict.fromkeys(how for _, how in pools):
        data = {
            "by": how.by,
            "at_a_time": how.nodes_at_a_time,
            "forced" if how.force_drain else "stopped": how.drain_limit,
        }
        yield Note(
            objects=WHOLE_CLUSTER, case=how.new_nodes_first, data={**data, "any_time": how.by * (how.by == "Karpenter")}
        )


@assumption(
    "Who replaces a lost node",
    {
        "": "A lost node is replaced[[ by {by}]] after at most {seconds:duration}, without its local volumes "
        "(--set node_repair=...).",
        "nobody": "Nobody deletes or replaces a lost node (--set node_repair=30m).",
    },
)
def node_repair(facts: Facts) -> Iterator[Note]:
    """One note for each provider that repairs nodes. Without one, a note if somebody has to delete the Node."""
    losses = [each for each in facts.events if each.kind is Kind.WORKER_LOSS]
    remedies = (row.outcomes[event.name].remedy for row in facts.services for event in losses)
    if any(each.is_repaired(facts.cluster.site) for each in losses):
        for by, seconds in dict.fromkeys((how.by, how.repair_seconds) for _, how in facts.cluster.pools.values()):
            if seconds is not None:
                yield Note(objects=WHOLE_CLUSTER, data={"by": by, "seconds": seconds})
    elif any(each and each.kind is Why.DELETE_NODE for each in remedies):
        yield Note(objects=WHOLE_CLUSTER, case="nobody", origin=Basis.ASSUMED)
