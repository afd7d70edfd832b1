"""The planted defects, by area."""

from planted import (
    addresses,
    admission,
    autoscalers,
    containers,
    control_plane,
    cron_jobs,
    deletion,
    high_availability,
    jobs,
    lost_disks,
    lost_nodes,
    nodes,
    rollouts,
    services,
    sets,
    store,
    volumes,
    workloads,
)
from planted.defect import Defect

DEFECTS: tuple[Defect, ...] = (
    *addresses.DEFECTS,
    *admission.DEFECTS,
    *autoscalers.DEFECTS,
    *containers.DEFECTS,
    *control_plane.DEFECTS,
    *high_availability.DEFECTS,
    *cron_jobs.DEFECTS,
    *deletion.DEFECTS,
    *jobs.DEFECTS,
    *lost_disks.DEFECTS,
    *lost_nodes.DEFECTS,
    *nodes.DEFECTS,
    *rollouts.DEFECTS,
    *services.DEFECTS,
    *sets.DEFECTS,
    *store.DEFECTS,
    *volumes.DEFECTS,
    *workloads.DEFECTS,
)
