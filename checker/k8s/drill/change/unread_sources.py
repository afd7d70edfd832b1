"""What a source that was not read does to a change: nothing, unless a changed file belongs to it or may feed it."""

from collections.abc import Collection, Iterator, Sequence
from pathlib import Path

from clusterproof.checker.k8s.drill.change.ledger import YAML, Entry, Use, is_manifest, is_unrelated
from clusterproof.checker.k8s.mistakes.changes.comparison import Change
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.repository.environments import PRODUCTION, stage_of
from clusterproof.checker.repository.units import Rendered, Skipped, Unit
from clusterproof.checker.request.omissions import sentence
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.wording import listed

MAX_FILES = 10
_OF_SOURCES = (*YAML, ".tf", ".jsonnet", ".libsonnet", ".cue")
"""A source at the top of a repository shares its folder with programs, so only these suffixes count there."""


@frozen(kw_only=True)
class UnreadSource:
    """A source, or a whole environment, of which the new version was not read."""

    environment: str
    why: str
    """Its name and its error."""
    unit: Unit | None = None
    files: Collection[Path] = ()
    """The files that it has failed with."""
    values: Collection[Path] = ()
    changed_deployer: Path | None = None
    """The file of its object of Flux or Argo CD, if the change edits that very object."""
    is_local: bool = True
    """Whether it is in the repository, so that it may use any file there."""
    is_tool: bool = False
    """Whether it needs a tool such as Terraform. A loose manifest cannot be its values."""


def excused_omissions(change: Change) -> list[Omission]:
    """What the new version lacks, and the change is not to blame for."""
    errors, earlier = change.errors, change.old.units
    old = (
        each
        for key, unit in change.new.units.items()
        for each in unit.omitted
        if key in earlier and any(one.reason is each.reason for one in earlier[key].omitted)
    )
    return [each for each in (*errors.known, *old) if each not in (*errors.new, *errors.downloads)]


def unread_sources(environment: str, change: Change) -> Iterator[UnreadSource]:
    """The local sources without any object, and those without which a run fails. A new error fails by itself."""
    essential = {unit for each in change.new.folders.values() for unit in each.essential}
    for key, unit in change.new.units.items():
        gaps = [each for each in unit.omitted if each.is_unread and each not in change.errors.new]
        local = [each for each in gaps if not (each.lacks_download or each.lacks_source)]
        if gaps and (unit in essential or (local and not unit.resources)):
            deployer = Path(unit.declared_by.file).resolve() if unit.declared_by else None
            is_edited = _deployer_spec(unit) != _deployer_spec(change.old.units.get(key))
            yield UnreadSource(
                environment=environment,
                why=sentence((local or gaps)[0]),
                unit=unit.unit,
                files=unit.files - {deployer},
                values=values_of(unit),
                changed_deployer=deployer if is_edited else None,
                is_local=bool(local),
                is_tool=gaps[0].reason is Reason.TOOL,
            )


def _deployer_spec(unit: Rendered | None) -> object:
    return unit.declared_by.value("spec") if unit and unit.declared_by else None


def values_of(unit: Rendered) -> set[Path]:
    """The values files that were chosen for a chart."""
    return {Path(each).resolve() for each in unit.values}


def unanswered(
    ledger: Sequence[Entry], top: Path, sources: Sequence[UnreadSource], values: Collection[Path]
) -> dict[str, tuple[UnreadSource, list[Path]]]:
    """By environment, the changed files that its unread sources use or may use, with the first of these sources.

    top: the folder of the new version. values: the values files of all charts in all environments.
    """
    found: dict[str, tuple[UnreadSource, list[Path]]] = {}
    for entry in ledger:
        own = [each for each in sources if _uses(each, entry, top, values)]
        if not own and _may_feed_anything(entry, top):
            fed = (each for each in sources if each.is_local and not (each.is_tool and is_manifest(top, entry.file)))
            own = sorted(fed, key=lambda each: -_likeness(each, entry, top))
        if own:
            found.setdefault(own[0].environment, (own[0], []))[1].append(entry.file)
    return found


def _uses(source: UnreadSource, entry: Entry, top: Path, values: Collection[Path]) -> bool:
    file, claim = top / entry.file, entry.claim
    if file == source.changed_deployer:
        return True
    if claim.use is Use.IN_PART:  # the folder of a chart may also hold the values of other environments
        is_own = file in source.files and (file in source.values or file not in values)
    else:
        is_own = claim.use is Use.NOT_RENDERED and (file in source.files or claim.unit == source.unit)
    is_at_top = source.unit is not None and source.unit.path == top
    return is_own and (not is_at_top or file.suffix in _OF_SOURCES)


def _may_feed_anything(entry: Entry, top: Path) -> bool:
    """Whether it is a YAML file that nothing has read, and that nobody has ruled out."""
    claim = entry.claim
    is_loose = claim.use in (Use.UNUSED, Use.COMMAND) or claim.skipped in (Skipped.UNUSED, Skipped.VARIANT)
    # A folder test beside prod is an environment.
    is_stage = entry.file.parts[0] == "test" and any(stage_of(each.name) == PRODUCTION for each in top.iterdir())
    return is_loose and entry.file.suffix in YAML and (is_stage or not is_unrelated(entry.file))


def _likeness(source: UnreadSource, entry: Entry, top: Path) -> int:
    """The number of folder names that a file shares with a source and its environment. It only picks the example."""
    folder = source.unit.path if source.unit else None
    names = (*(folder.parts[len(top.parts) :] if folder else ()), *source.environment.split("/"))
    return sum(each in entry.file.parts for each in names)


def gap_for(source: UnreadSource, files: Sequence[Path]) -> Gap:
    """The missing answer for some changed files."""
    names = listed([each.as_posix() for each in files], MAX_FILES)
    return Gap(
        kind="no answer",
        text=f"The change of {names} was not checked. It may affect a source that was not read: "
        f"{source.why.removesuffix('.')}. To proceed, make that source readable, or exclude it in clusterproof.yaml "
        "(clusterproof init).",
    )
