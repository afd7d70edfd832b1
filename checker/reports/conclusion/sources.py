"""Which source each object of a check comes from. What Flux or Argo CD deploy counts for the source that starts it."""

from collections.abc import Collection, Iterable, Sequence

from attrs import Factory

from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.units import FILES, Rendered
from clusterproof.checker.request.subject import Subject
from clusterproof.data_classes import define
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.resources import ref_to
from clusterproof.paths import relative_path


@define(kw_only=True, eq=False)
class CheckedSource:
    """A folder, chart, kustomization or file, with all that it deploys."""

    name: str
    units: Sequence[Rendered] = ()
    objects: set[str] = Factory(set)
    """The full names of its objects."""
    shared: set[str] = Factory(set)
    """Those of them that nothing assigns to the environment."""
    files: set[str] = Factory(set)


def sources_of(subject: Subject) -> list[CheckedSource]:
    """The sources of the folders, and the files that were named beside them; none without a folder."""
    folders = subject.inputs.folders if subject.inputs else ()
    found = [
        _source(name, units, folder)
        for folder in folders
        for name, units in grouped((_name_of(folder.root_of[each]), each) for each in folder.units).items()
    ]
    known = {name for each in found for name in each.objects}
    for written in subject.applied[0].written if found else ():
        if (name := str(Ref.to(written))) not in known:  # such as the StatefulSet of an operator
            file = written.source.file
            if not (owners := concerned(found, (), file)):
                found += (owners := [CheckedSource(name=file, files={file})])
            owners[0].objects.add(name)
            owners[0].shared.update([name] if owners[0].shared else ())
    return found


def concerned(sources: Sequence[CheckedSource], objects: Collection[str], file: str) -> list[CheckedSource]:
    """The sources that have one of some objects, or else those that have a file. Overlays share their base's files."""
    return [e for e in sources if not e.objects.isdisjoint(objects)] or [e for e in sources if file in e.files]


def _source(name: str, units: Sequence[Rendered], folder: Deployed) -> CheckedSource:
    return CheckedSource(
        name=name,
        units=units,
        objects=_objects(units),
        shared=_objects(each for each in units if each in folder.shared),
        files={e.file for unit in units for e in unit.resources} | {e.file for unit in units for e in unit.errors},
    )


def _objects(units: Iterable[Rendered]) -> set[str]:
    return {str(ref_to(each)) for unit in units for each in unit.resources}


def _name_of(root: Rendered) -> str:
    """A declared folder has a unit for each subfolder. An object of Flux or Argo CD may render its own folder."""
    if root.listed_as and root.unit.kind == FILES:
        return root.listed_as.text
    return relative_path(root.unit.path) if root.declared_by and root.unit.path else root.unit.name
