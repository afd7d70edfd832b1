"""ControllerRevisions: an object for each pod template that a StatefulSet or DaemonSet has had.

Each of the two controllers maintains the revisions of its own sets.

Source: pkg/controller/history/controller_history.go
"""

from collections.abc import Iterable

from clusterproof import require
from clusterproof.models.kubernetes.components import apiserver
from clusterproof.models.kubernetes.decisions import controller_revisions as decisions
from clusterproof.models.kubernetes.decisions.controller_revisions import RevisionView
from clusterproof.models.kubernetes.state import Cluster
from clusterproof.models.kubernetes.state.names import ControllerRevisionId


def existing(c: Cluster, known: Iterable[ControllerRevisionId]) -> list[RevisionView]:
    """The existing revisions of a set, among all that it may ever have (`known`)."""
    present = [r for r in dict.fromkeys(known) if r in c.controller_revisions]
    return [RevisionView(r, c.controller_revisions[r].revision) for r in present]


def create(c: Cluster, known: Iterable[ControllerRevisionId], template: ControllerRevisionId) -> None:
    """POST the revision for the set's template, with the next number."""
    apiserver.create_controller_revision(c, template, revision=decisions.next_revision(existing(c, known)))


def renumber(c: Cluster, known: Iterable[ControllerRevisionId], template: ControllerRevisionId) -> None:
    """A rollback makes an old revision the current one: it gets the next number."""
    revision = require(c.controller_revisions.get(template))
    number = decisions.next_revision(each for each in existing(c, known) if each.name != template)
    require(revision.revision < number)
    revision.revision = number
    apiserver.update(c, revision)


def delete_first(c: Cluster, surplus: Iterable[RevisionView]) -> None:
    """DELETE the oldest revision beyond the limit."""
    first = require(next(iter(surplus), None))
    apiserver.remove(c, "ControllerRevision", first.name)
