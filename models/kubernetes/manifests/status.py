"""Collects the status of a cluster from its objects, while their specifications are read elsewhere."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import cached_property, partial
from math import inf

from attrs import Factory, evolve

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import PodSpec, Source, Taint
from clusterproof.models.kubernetes.api.admission import Webhook
from clusterproof.models.kubernetes.api.status import (
    HEALTH_TAINTS,
    NOT_READY,
    PRESSURE_TAINTS,
    READY_TAINTS,
    BudgetStatus,
    Certificate,
    ClusterStatus,
    Identity,
    JobStatus,
    NodeStatus,
    PodStatus,
    WorkloadStatus,
)
from clusterproof.models.kubernetes.api.yaml_nodes import MapNode, Node, node_at
from clusterproof.models.kubernetes.manifests.admission_policies import BINDINGS, POLICIES, read_matched_requests
from clusterproof.models.kubernetes.manifests.certificates import read_managed_certificate, read_secret_certificate
from clusterproof.models.kubernetes.manifests.containers import read_resource_amounts
from clusterproof.models.kubernetes.manifests.document import Document
from clusterproof.models.kubernetes.manifests.errors import ManifestError, shortened
from clusterproof.models.kubernetes.manifests.fields import Fields
from clusterproof.models.kubernetes.manifests.inventory import GROUP, SERVED_CERTIFICATE
from clusterproof.models.kubernetes.manifests.jobs import read_job_status
from clusterproof.models.kubernetes.manifests.lists import text_at
from clusterproof.models.kubernetes.manifests.pod_status import read_pod_status
from clusterproof.models.kubernetes.manifests.scheduling import read_tolerations
from clusterproof.models.kubernetes.manifests.status_fields import StatusFields
from clusterproof.models.kubernetes.manifests.stored import is_stored

TIMELESS = ("Node", "Secret", "CSINode", "RuntimeClass", *POLICIES, *BINDINGS)
"""The kinds that are read even from a repository, which keeps them for what they contain."""
WITHOUT_STATUS = (*TIMELESS, "PodMetrics", "Lease", "VolumeAttachment")
"""The kinds that are read although nothing shows that they come from a cluster."""


@define(slots=False)
class StatusReader:
    """Reads the status of one object after the other."""

    namespace: str = "default"
    """The namespace of the objects that name none."""
    fields: StatusFields = Factory(StatusFields)
    pods: dict[tuple[str, str], PodStatus] = Factory(dict)
    workloads: dict[Identity, WorkloadStatus] = Factory(dict)
    sizes: dict[Identity, int] = Factory(dict)
    scaled_to: dict[Identity, int] = Factory(dict)
    budgets: dict[tuple[str, str], BudgetStatus] = Factory(dict)
    budget_owners: dict[tuple[str, str], tuple[str, str]] = Factory(dict)
    jobs: dict[tuple[str, str], JobStatus] = Factory(dict)
    policies: dict[tuple[str, str], Webhook] = Factory(dict)
    bindings: dict[tuple[str, str], tuple[Webhook, ...]] = Factory(dict)
    nodes: dict[str, NodeStatus] = Factory(dict)
    volume_limits: dict[tuple[str, str], float] = Factory(dict)
    attachments: dict[str, list[tuple[str, str]]] = Factory(dict)
    lost_claims: set[tuple[str, str]] = Factory(set)
    quota_usage: dict[tuple[str, str], dict[str, int]] = Factory(dict)
    unready_node_pools: set[str] = Factory(set)
    renewals: dict[str, int] = Factory(dict)
    runtime_classes: dict[str, PodSpec] = Factory(dict)
    memory: dict[tuple[str, str], dict[str, int]] = Factory(dict)
    in_secrets: dict[tuple[str, str], Certificate] = Factory(dict)
    managed: dict[tuple[str, str], Certificate] = Factory(dict)

    def add(self, node: Node, file: str) -> None:
        """Read the status of an object, if it has one that matters."""
        kind, group = text_at(node, "kind") or "", (text_at(node, "apiVersion") or "").rpartition("/")[0]
        read = self._readers.get((group, kind))
        if read is None or not isinstance(node, MapNode) or not (kind in WITHOUT_STATUS or is_stored(node)):
            return
        namespace = text_at(node, "metadata", "namespace") or self.namespace
        identity = kind, namespace, text_at(node, "metadata", "name") or ""
        self.fields.attempt(partial(read, Fields.of(node, "", Document(file)), identity), None)

    def status(self) -> ClusterStatus:
        """All that was read."""
        certificates = self.managed | self.in_secrets
        for key in self.managed.keys() & self.in_secrets.keys():  # the Secret is what the proxy serves
            certificates[key] = evolve(self.in_secrets[key], renewal_time=self.managed[key].renewal_time)
        return ClusterStatus(
            pods=tuple(self.pods.values()),
            workloads=self.workloads,
            sizes=self.scaled_to | self.sizes,
            budgets=self.budgets,
            budget_owners=self.budget_owners,
            jobs=self.jobs,
            policies=self.policies,
            bindings=self.bindings,
            nodes=self.nodes,
            volume_limits=self.volume_limits,
            attachments=self.attachments,
            lost_claims=frozenset(self.lost_claims),
            quota_usage=self.quota_usage,
            unready_node_pools=frozenset(self.unready_node_pools),
            renewals=self.renewals,
            runtime_classes=self.runtime_classes,
            memory=self.memory,
            certificates=certificates,
            latest_time=self.fields.latest_time,
            damaged=tuple((Source(e.file, e.line), shortened(e.field), e.message) for e in self.fields.damaged),
        )

    @cached_property
    def _readers(self) -> Mapping[tuple[str, str], Callable[[Fields, Identity], None]]:
        """By API group and kind."""
        return {
            ("", "Pod"): self._pod,
            ("", "Node"): self._node,
            ("", "Secret"): self._secret,
            (GROUP, SERVED_CERTIFICATE): self._served_certificate,
            ("apps", "Deployment"): self._workload,
            ("apps", "StatefulSet"): self._workload,
            ("apps", "DaemonSet"): self._workload,
            ("argoproj.io", "Rollout"): self._workload,
            ("autoscaling", "HorizontalPodAutoscaler"): self._autoscaler,
            ("policy", "PodDisruptionBudget"): self._budget,
            ("batch", "Job"): self._job,
            **{("admissionregistration.k8s.io", kind): self._policy for kind in POLICIES},
            **{("admissionregistration.k8s.io", kind): self._binding for kind in BINDINGS},
            ("storage.k8s.io", "CSINode"): self._csi_node,
            ("storage.k8s.io", "VolumeAttachment"): self._attachment,
            ("", "PersistentVolumeClaim"): self._claim,
            ("", "ResourceQuota"): self._quota,
            ("karpenter.sh", "NodePool"): self._node_pool,
            ("coordination.k8s.io", "Lease"): self._lease,
            ("node.k8s.io", "RuntimeClass"): self._runtime_class,
            ("metrics.k8s.io", "PodMetrics"): self._metrics,
            ("cert-manager.io", "Certificate"): self._certificate,
        }

    def _pod(self, top: Fields, identity: Identity) -> None:
        self.pods[identity[1:]] = read_pod_status(top, identity[1], self.fields)

    def _workload(self, top: Fields, identity: Identity) -> None:
        spec, status = top.fields_or_empty("spec"), top.fields_or_empty("status")
        if identity[0] == "DaemonSet":
            names = "desiredNumberScheduled", "currentNumberScheduled", "numberReady"
            wanted, pods, ready = (status.integer(name, 0, minimum=0) for name in names)
            if status.has(names[0]):
                self.sizes[identity] = wanted
        else:
            wanted = self.sizes[identity] = _replicas(spec)
            pods, ready = (status.integer(name, 0, minimum=0) for name in ("replicas", "readyReplicas"))
            if ready == 0:
                ready = status.integer("availableReplicas", 0, minimum=0)
        conditions = self.fields.conditions(status)
        progress, failure = conditions.get("Progressing"), conditions.get("ReplicaFailure")
        if pods or ready or (failure is not None and failure.holds):  # otherwise no controller has counted yet
            updated = status.integer("updatedNumberScheduled", 0, minimum=0)
            self.workloads[identity] = WorkloadStatus(
                wanted=wanted,
                pods=max(pods, ready),
                ready=ready,
                is_past_deadline=progress is not None and progress.reason == "ProgressDeadlineExceeded",
                cannot_create_pods=failure is not None and failure.holds,
                update_revision=status.text("updateRevision", ""),
                current_revision=status.text("currentRevision", ""),
                # The API server leaves out a zero here. Dumps that release 0.8 has saved lack both counters.
                outdated=max(wanted - updated, 0) if status.has("numberMisscheduled") else 0,
                is_stalled=progress is not None and not progress.holds,
            )

    def _autoscaler(self, top: Fields, identity: Identity) -> None:
        target, status = top.fields_or_empty("spec").fields_or_empty("scaleTargetRef"), top.fields_or_empty("status")
        if size := status.integer("desiredReplicas", 0, minimum=0) or status.integer("currentReplicas", 0, minimum=0):
            self.scaled_to[target.text("kind", ""), identity[1], target.text("name", "")] = size

    def _budget(self, top: Fields, identity: Identity) -> None:
        metadata = top.fields_or_empty("metadata")
        status = top.fields_or_empty("status")
        allowed = self.fields.conditions(status).get("DisruptionAllowed")
        has_failed = allowed is not None and allowed.reason == "SyncFailed"
        if status.has("disruptionsAllowed"):
            self.budgets[identity[1:]] = BudgetStatus(
                allowed=status.integer("disruptionsAllowed", 0),
                healthy=status.integer("currentHealthy", 0, minimum=0),
                needed=status.integer("desiredHealthy", 0, minimum=0),
                expected=status.integer("expectedPods", 0, minimum=0),
                failure=allowed.message or allowed.reason if allowed is not None and has_failed else "",
                is_observed=has_failed or status.integer("observedGeneration", 0) >= metadata.integer("generation", 0),
            )
        for owner in metadata.items("ownerReferences")[:1]:
            self.budget_owners[identity[1:]] = owner.text("kind", ""), owner.text("name", "")

    def _job(self, top: Fields, identity: Identity) -> None:
        self.jobs[identity[1:]] = read_job_status(top)

    def _policy(self, top: Fields, identity: Identity) -> None:
        kind, _, name = identity
        match = top.fields_or_empty("spec").fields_or_empty("matchConstraints")
        self.policies[kind, name] = read_matched_requests(match, name)

    def _binding(self, top: Fields, identity: Identity) -> None:
        kind, _, name = identity
        spec = top.fields_or_empty("spec")
        if "Deny" in spec.texts("validationActions") or not spec.has("validationActions"):
            policy = kind.removesuffix("Binding"), spec.text("policyName", "")
            requests = read_matched_requests(spec.fields_or_empty("matchResources"), name)
            self.bindings[policy] = (*self.bindings.get(policy, ()), requests)

    def _node(self, top: Fields, identity: Identity) -> None:
        conditions = self.fields.conditions(top.fields_or_empty("status"))
        problems = {name: each.since for name, each in conditions.items() if name in PRESSURE_TAINTS and each.holds}
        keys = {PRESSURE_TAINTS[name] for name in problems}
        if (ready := conditions.get("Ready")) is not None and not ready.holds:
            problems = {NOT_READY: ready.since}
            keys.add(READY_TAINTS[ready.status])
        # A NoExecute taint counts too, because the controller sets both effects.
        written = top.fields_or_empty("spec").items("taints")
        keys.update(each.text("key", "") for each in written if each.text("effect", "") != "PreferNoSchedule")
        taints = tuple(Taint(key=key, effect="NoSchedule") for key in HEALTH_TAINTS if key in keys)
        version = text_at(top.node, "status", "nodeInfo", "kubeletVersion") or ""
        node = self.nodes[identity[2]] = NodeStatus(
            problems=problems, taints=taints, version=version, source=top.source
        )
        with suppress(ManifestError):  # the scheduler does not read it, so the allocatable amounts can stand in
            capacity = read_resource_amounts(top.fields_or_empty("status"), "capacity")
            self.nodes[identity[2]] = evolve(node, capacity=capacity)

    def _csi_node(self, top: Fields, identity: Identity) -> None:
        for driver in top.fields_or_empty("spec").items("drivers"):
            count = driver.fields_or_empty("allocatable").integer("count", None, minimum=0)
            self.volume_limits[identity[2], driver.text("name", "")] = inf if count is None else count

    def _attachment(self, top: Fields, _: Identity) -> None:
        spec = top.fields_or_empty("spec")
        if volume := spec.fields_or_empty("source").text("persistentVolumeName", ""):
            self.attachments.setdefault(spec.text("nodeName", ""), []).append((spec.text("attacher", ""), volume))

    def _claim(self, top: Fields, identity: Identity) -> None:
        if text_at(top.node, "status", "phase") == "Lost":
            self.lost_claims.add(identity[1:])

    def _quota(self, top: Fields, identity: Identity) -> None:
        self.quota_usage[identity[1:]] = read_resource_amounts(top.fields_or_empty("status"), "used")

    def _node_pool(self, top: Fields, identity: Identity) -> None:
        ready = self.fields.conditions(top.fields_or_empty("status")).get("Ready")
        if ready is not None and not ready.holds:
            self.unready_node_pools.add(identity[2])

    def _lease(self, top: Fields, identity: Identity) -> None:
        _, namespace, name = identity
        if namespace == "kube-system" and (time := self.fields.date(top.fields_or_empty("spec"), "renewTime")):
            self.renewals[name] = time

    def _runtime_class(self, top: Fields, identity: Identity) -> None:
        scheduling = top.fields_or_empty("scheduling")
        self.runtime_classes[identity[2]] = PodSpec(
            node_selector=scheduling.text_map("nodeSelector"),
            tolerations=read_tolerations(scheduling),
            overhead=read_resource_amounts(top.fields_or_empty("overhead"), "podFixed"),
        )

    def _metrics(self, top: Fields, identity: Identity) -> None:
        self.fields.time(top, "timestamp")
        uses = ((each.text("name", ""), read_resource_amounts(each, "usage")) for each in top.items("containers"))
        if found := {name: use["memory"] for name, use in uses if "memory" in use}:
            self.memory[identity[1:]] = found

    def _secret(self, top: Fields, identity: Identity) -> None:
        if (found := read_secret_certificate(top)) is not None:
            self.in_secrets[identity[1:]] = found

    def _served_certificate(self, top: Fields, identity: Identity) -> None:
        if (found := read_managed_certificate(top, self.fields)) is not None:
            self.in_secrets[identity[1:]] = evolve(found, renewal_time=None)

    def _certificate(self, top: Fields, identity: Identity) -> None:
        if (found := read_managed_certificate(top, self.fields)) is not None:
            self.managed[identity[1], top.fields_or_empty("spec").text("secretName", identity[2])] = found


def _replicas(spec: Fields) -> int:
    """The replicas of a specification. Its own reader reports a mistake in them."""
    value = getattr(node_at(spec.node, "replicas"), "value", 1)
    return value if type(value) is int else 1
