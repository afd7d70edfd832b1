"""The coverage of a drill: which of the deployed workloads it includes, and which it leaves out.

A drill exits with 3 if a declared source is missing, or with 1 if it also has an outage. Without the main part of a
guess, which is at least half of what was found, it exits with 3 in any case. So it does for an invalid object in a side
unit of a guess, if the user names a subfolder of a git repository. Any other gap fails only with `--strict`.
"""

from collections.abc import Mapping, Sequence

import attrs

from clusterproof.checker.k8s.cluster.facts.applications import Application, runs_permanently
from clusterproof.checker.k8s.cluster.facts.open_counts import open_counts
from clusterproof.checker.k8s.drill.plan.provenance import units_of_workloads
from clusterproof.checker.k8s.mistakes.unread import Unread, unread_in
from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.units import Rendered
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Manifests
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.api.operators import UnreadField
from clusterproof.models.kubernetes.manifests.kinds import READERS
from clusterproof.models.kubernetes.setup.workloads import FIELDS, Workload, full_name, workloads_of

WITHOUT_PODS = {kind for _, kind in READERS} - {*FIELDS.values()}
"""A missing object of these kinds is no missing workload."""


@frozen(kw_only=True)
class Coverage(Unread):
    """The workloads that were drilled, and those that were not."""

    drilled: int = 0
    """The number of drilled workloads."""
    in_part: int = 0
    """The number of those that lack some answers after an interruption."""
    jobs: Sequence[str] = ()
    """The kind of each Job, CronJob and pod that runs to completion. No drill includes them."""
    idle: Sequence[Workload] = ()
    """The load generators and the workloads without replicas. No drill includes them."""
    units: Mapping[str, Rendered] = attrs.Factory(dict)
    """The unit of each workload, which says why it counts as deployed. One in a file that the user named has none."""
    open_counts: Mapping[str, UnreadField] = attrs.Factory(dict)
    """The workloads whose number of pods is not certain, each with the field that may change it."""

    @property
    def workloads(self) -> int:
        """The number of all workloads. A chart or base that was not rendered counts as one."""
        return self.drilled + sum(bool(each.name) and each.kind not in WITHOUT_PODS for each in self.omitted)

    @property
    def refused(self) -> list[Omission]:
        """The objects that Kubernetes would refuse."""
        return [each for each in self.omitted if each.reason is Reason.REFUSED]

    @property
    def missing(self) -> list[Omission]:
        """The omissions that fail the run without --strict, although Kubernetes may never see them."""
        is_named = any(not each.is_repository for each in self.folders)
        invalid = (each for each in self.omitted if is_named and each.reason is Reason.DOUBTFUL)
        modelled = {"Node", *(kind for _, kind in READERS)}
        unlisted = (each for each in self.omitted if each.reason is Reason.UNAVAILABLE and each.kind in modelled)
        downloads = (each for each in self.omitted if each.reason is Reason.DOWNLOAD)
        return [*(omission for each in self.folders for omission in each.missing), *invalid, *unlisted, *downloads]

    @property
    def has_only_side_files(self) -> bool:
        """Whether the main part of a guess is missing, so that an outage may be about nothing that is deployed."""
        return any(each.missing and each.declaration is None for each in self.folders)

    @property
    def is_partial(self) -> bool:
        """Whether there may be pods or outages that the answers say nothing about."""
        return bool(self.omitted or self.unknown_kinds or self.jobs or self.idle)

    def interrupted(self, left: Sequence[Application], begun: Sequence[Application]) -> Coverage:
        """The coverage if an interruption left some applications without any answer, and others with only some."""
        workloads = [each for application in left for each in application.workloads]
        missing = [Omission(kind="workload", name=each.metadata.name, reason=Reason.INTERRUPTED) for each in workloads]
        in_part = sum(len(each.workloads) for each in begun)
        return attrs.evolve(
            self, drilled=self.drilled - len(missing), in_part=in_part, omitted=(*self.omitted, *missing)
        )


def coverage_of(manifests: Manifests, applications: Sequence[Application], folders: Sequence[Deployed]) -> Coverage:
    """The coverage of a drill of some applications."""
    unread = unread_in(manifests, folders)
    drilled = {full_name(each) for one in applications for each in one.workloads}
    once = (each for each in manifests.pods if not runs_permanently(each))
    return Coverage(
        drilled=len(drilled),
        omitted=unread.omitted,
        unknown_kinds=unread.unknown_kinds,
        parts=unread.parts,
        jobs=[type(each).__name__ for each in (*manifests.jobs, *manifests.cron_jobs, *once)],
        idle=[e for e in workloads_of(manifests) if full_name(e) not in drilled and runs_permanently(e)],
        folders=folders,
        open_counts=open_counts(manifests),
        units=units_of_workloads(manifests, folders),
    )
