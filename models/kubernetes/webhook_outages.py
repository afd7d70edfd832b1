"""What workloads can notice of a webhook whose pods are searched apart from them: see docs/adr/webhooks.md."""

from __future__ import annotations

import attrs

from clusterproof import Map, System, evolve
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.components import (
    daemonset_controller,
    kubectl,
    replicaset_controller,
    statefulset_controller,
    webhooks,
)
from clusterproof.models.kubernetes.decisions.webhooks import DELETE, rule_matches
from clusterproof.models.kubernetes.setup.initial.pod_pools import pod_pools
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.admission_scope import WebhookScope
from clusterproof.models.kubernetes.state.scope import ClusterScope
from clusterproof.system import LastInProofs

CREATIONS = (
    replicaset_controller.create_pod,
    statefulset_controller.create_pod,
    daemonset_controller.create_pod,
    daemonset_controller.create_new_pod,
)
"""The only steps that create anything in a deployed group without Jobs, unless a rollout begins."""


def with_delayed_creations(system: System[Cluster]) -> System[Cluster]:
    """The system in which each new pod may be refused for any time, but not forever."""
    return attrs.evolve(system, delayed=CREATIONS, last_in_proofs=LastInProofs())


def without_uncordon(system: System[Cluster]) -> System[Cluster]:
    """The system in which a drained worker stays cordoned, as it does while the drain waits for another group."""
    return attrs.evolve(system, budgets={**system.budgets, kubectl.return_node: 0})


def guards_deletions(webhook: WebhookScope) -> bool:
    """Whether it may keep a pod from going away."""
    return any(rule_matches(rule, DELETE) for rule in webhook.webhook.rules)


def only_delays_creations(webhook: WebhookScope, clients: ClusterScope) -> bool:
    """Whether `with_delayed_creations` has every run of its clients. kubectl does not send a refused Job again."""
    return not (guards_deletions(webhook) or clients.jobs or clients.ending_pods or clients.autoscalers)


def serving_workloads(scope: ClusterScope, webhook: WebhookScope) -> set[str]:
    """The workloads behind its Service."""
    pods = set(scope.pods_of_service[webhook.service])
    return {each.name for each in pod_pools(scope) if not pods.isdisjoint(each.pods)}


def answers_once_converged(scope: ClusterScope, webhook: WebhookScope) -> bool:
    """Whether it answers in every converged state if it does in the deployed ones, wherever its pods have moved."""
    kinds = {Ref.named(name).kind for name in serving_workloads(scope, webhook)}
    is_local = scope.services[webhook.service].internal_traffic_policy == "Local"
    may_differ = is_local or scope.needed or scope.lock_rivals or scope.autoscalers
    return kinds.isdisjoint(("Pod", "Job", "CronJob")) and not may_differ


def outlasts_any_worker(c: Cluster, webhook: WebhookScope) -> bool:
    """Whether it answers without any one worker, from a pod that the replacements of the others cannot preempt."""
    scope = c.scope
    workers = filter(scope.is_worker, scope.nodes)
    without = (Map({**c.machines, n: evolve(c.machines[n], up=False, link=False)}) for n in workers)
    return not scope.preempting_pods and all(webhooks.answers(evolve(c, machines=each), webhook) for each in without)


def outlasts_the_control_plane(scope: ClusterScope) -> bool:
    """Whether an outage of the control plane stops none of the pods, and no node through which they are called."""
    return scope.nodes.keys().isdisjoint(scope.control_planes) and not scope.has_needs and not scope.api_clients
