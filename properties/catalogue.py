"""The catalogue: every named property of the Kubernetes model, with its parts."""

from collections.abc import Mapping
from typing import Any

from clusterproof import Property
from clusterproof.groups import grouped
from clusterproof.properties import (
    addresses,
    admission,
    autoscalers,
    containers,
    control_plane_loss,
    cron_jobs,
    deletion,
    jobs,
    lost_disks,
    lost_nodes,
    nodes,
    preemption,
    rollouts,
    services,
    sets,
    store,
    workloads,
)

_DEFAULT: tuple[Property[Any], ...] = (
    control_plane_loss.containers_keep_running,
    control_plane_loss.exited_containers_come_back,
    control_plane_loss.proxies_keep_their_rules,
    services.service_answers_while_time_passes,
    services.service_answers_again,
    services.service_answers_in_every_state,
    services.entry_point_reachable,
    workloads.deployments_converge,
    workloads.bare_replica_sets_converge,
    workloads.bare_pods_are_created,
    sets.stateful_sets_converge,
    sets.daemon_sets_converge,
    jobs.jobs_converge,
    autoscalers.autoscaler_keeps_its_limits,
    autoscalers.size_comes_within_limits,
    autoscalers.autoscaler_settles,
    autoscalers.apply_keeps_min_replicas,
    admission.quotas_are_kept,
    admission.webhooks_answer,
    admission.a_deleted_namespace_goes,
    admission.nothing_is_created_in_a_deleted_namespace,
    control_plane_loss.no_pod_is_written,
    control_plane_loss.no_replica_set_is_written,
    control_plane_loss.no_deployment_is_written,
    control_plane_loss.no_stateful_set_is_written,
    control_plane_loss.no_daemon_set_is_written,
    control_plane_loss.no_controller_revision_is_written,
    jobs.no_job_is_written,
    cron_jobs.no_cron_job_is_written,
    control_plane_loss.no_service_is_written,
    control_plane_loss.no_budget_is_written,
    control_plane_loss.no_autoscaler_is_written,
    control_plane_loss.no_quota_is_written,
    control_plane_loss.no_config_map_is_written,
    control_plane_loss.no_node_is_written,
    containers.init_containers_run_first,
    containers.failed_probes_restart,
    services.endpoints_eventually_right,
    rollouts.rollouts_meet_their_deadline,
    rollouts.rollout_status_ends,
    deletion.a_deleted_deployment_goes,
    deletion.orphans_stay,
    sets.at_most_one_pod_per_ordinal,
    sets.pods_are_created_in_order,
    sets.surplus_pods_go_from_the_top,
    sets.updates_go_from_the_top,
    lost_nodes.lost_pods_are_removed,
    lost_nodes.stateful_sets_outlive_lost_nodes,
    lost_disks.stored_pods_are_kept,
    lost_disks.stored_deployments_are_kept,
    lost_disks.containers_outlive_lost_disks,
    lost_disks.the_store_answers,
    cron_jobs.cron_jobs_run,
    cron_jobs.cron_jobs_do_not_overlap,
    jobs.jobs_finish,
    jobs.finished_jobs_stay_finished,
    jobs.no_more_succeed_than_are_wanted,
    jobs.every_end_counts_once,
    preemption.preemption_makes_room,
    preemption.preemption_spares_the_important,
    nodes.no_double_binding,
    nodes.node_capacity,
    nodes.no_new_pod_on_an_unschedulable_node,
    nodes.evictions_respect_the_budget,
    nodes.no_mass_eviction_after_outage,
    nodes.drain_is_not_blocked,
)
"""The properties that are checked by default, because ordinary clusters keep them.

Some surprising counterexamples are true. A node that is lost for good refutes `replicas-converge` for a StatefulSet
until somebody gives the node up, `jobs-finish` from 1.31 on, and `deployment-deletion` with `cascade: foreground`.
`rollout-status-ends` fails if pods are lost after a complete rollout, and `node-capacity` if a pod with `nodeName`
takes the capacity of one that is bound but has not started. `at-most-one-pod-per-ordinal` fails with a grace period
of 0 if a node is cut off, because the old container still runs.
"""

_WITH_DELAYS: tuple[Property[Any], ...] = (
    addresses.address_answers_while_time_passes,
    addresses.address_answers_again,
    addresses.address_answers_in_every_state,
    addresses.pods_outlast_their_traffic,
)

_OPT_IN: tuple[Property[Any], ...] = (
    workloads.rollout_keeps_its_floor,
    sets.stateful_set_keeps_its_floor,
    sets.daemon_set_keeps_its_floor,
    workloads.rollout_keeps_its_ceiling,
    jobs.running_pods_keep_their_parallelism,
    jobs.jobs_keep_their_parallelism,
    nodes.drain_terminates,
    store.pod_revisions_grow,
    store.replica_set_revisions_grow,
    store.deployment_revisions_grow,
    store.stateful_set_revisions_grow,
    store.daemon_set_revisions_grow,
    store.controller_revisions_grow,
    jobs.job_revisions_grow,
    cron_jobs.cron_job_revisions_grow,
    store.optimistic_concurrency,
    store.fresh_uids,
    store.pod_deletion_is_final,
    store.deployment_deletion_is_final,
    store.replica_set_deletion_is_final,
    services.no_request_to_dead_endpoint,
    *_WITH_DELAYS,
)
"""The properties that are checked only when named: the laws of the store, and what Kubernetes does not promise.

An ordinary rollout breaks `rollout-keeps-its-ceiling`, and a crash during one `rollout-keeps-its-floor`. An outage of
the API server breaks `drain-terminates`. A deleted pod that stops more slowly than its Job's back-off breaks
`jobs-keep-their-parallelism`, unless the Job has `podReplacementPolicy: Failed`.
"""


CATALOGUE: Mapping[str, tuple[Property[Any], ...]] = {
    name: tuple(parts) for name, parts in grouped((part.name, part) for part in (*_DEFAULT, *_OPT_IN)).items()
}
"""The parts of each property, by its name."""

CLUSTER_WIDE: frozenset[str] = frozenset({"fresh-uids"})
"""Properties that compare each object with all others, so groups of objects cannot be checked separately."""

NEED_DELAYS: frozenset[str] = frozenset(part.name for part in _WITH_DELAYS)
"""Naming one of these turns the delays of proxies and load balancers on."""

OPT_IN: frozenset[str] = frozenset(part.name for part in _OPT_IN)
"""The names of the properties that are checked only when named."""
