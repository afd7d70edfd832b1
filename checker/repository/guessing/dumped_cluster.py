"""Recognises a folder that holds the dump of one cluster. Its subfolders are namespaces, whatever their names are."""

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from itertools import combinations
from pathlib import Path

from clusterproof.checker.repository.guessing.candidates import Candidate, Candidates
from clusterproof.checker.repository.plain_files import WORKLOAD
from clusterproof.checker.repository.units import FILES, UNREADABLE, Unit
from clusterproof.checker.repository.workspace import Workspace
from clusterproof.models.kubernetes.manifests.resources import Resource


def dump_among(candidates: Candidates) -> Candidate | None:
    """All plain files as one unit, if they have the Nodes and the running Pods of one cluster."""
    workspace = candidates.kustomizations.workspace
    files = sorted(file for each in candidates.found if each.unit.kind == FILES for file in each.files)
    nodes = {file: names for file in files if (names := [each.name for each in _objects(workspace, file, "Node")])}
    if not nodes:
        return None
    with_pods = [each for each in files if any(map(_is_running, _objects(workspace, each, "Pod")))]
    if not with_pods or _are_several(nodes, with_pods) or _is_test_data(candidates, [*nodes, *with_pods]):
        return None
    return Candidate(Unit(FILES, workspace.shown(workspace.folder), workspace.folder), workspace.folder, files)


def _objects(workspace: Workspace, file: Path, kind: str) -> Iterator[Resource]:
    """The objects of a core kind. Most files of a repository are not parsed for this."""
    if re.search(rf"""kind["']?\s*:\s*["']?{kind}(List)?\b""", workspace.text_or_nothing(file)):
        with suppress(*UNREADABLE):
            yield from (each for each in workspace.resources(file) if (each.group, each.kind) == ("", kind))


def _is_running(pod: Resource) -> bool:
    """Whether a pod has reached its node. Its phase is still Pending if it cannot pull its image."""
    return bool(pod.text("spec", "nodeName") and pod.keys("status"))


def _are_several(nodes: Mapping[Path, Sequence[str]], with_pods: Sequence[Path]) -> bool:
    """Whether whole dumps with different nodes lie side by side. Read together, they would lend each other room."""
    top = Path(os.path.commonpath([*nodes, *with_pods]))
    names: dict[tuple[str, ...], set[str]] = {each.relative_to(top).parts[:1]: set() for each in with_pods}
    for file, own in nodes.items():
        if (place := file.relative_to(top).parts[:1]) in names:
            names[place].update(own)
    return any(one and other and one.isdisjoint(other) for one, other in combinations(names.values(), 2))


def _is_test_data(candidates: Candidates, dumped: Sequence[Path]) -> bool:
    """Whether the dump lies among the tests or examples of a repository that deploys something else."""
    others = (each for each in candidates.found if not candidates.is_fixture(each.path))
    return all(map(candidates.is_fixture, dumped)) and any(candidates.may_have(each, WORKLOAD) for each in others)
