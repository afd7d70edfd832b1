"""The ledger of a change: for each changed file, the environments that read it, or why none does."""

import glob
import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from enum import Enum
from fnmatch import fnmatchcase
from pathlib import Path

from attrs import Factory, evolve

from clusterproof.checker.k8s.reading.revisions import MAX_FILE_BYTES
from clusterproof.checker.repository.deployed import Deployed
from clusterproof.checker.repository.gitops.argo import referenced_values
from clusterproof.checker.repository.isolation.border import GIT, Border
from clusterproof.checker.repository.kustomizations import NAMES
from clusterproof.checker.repository.plain_files import is_check_file
from clusterproof.checker.repository.units import COMMAND, Rendered, Skipped, Unit
from clusterproof.checker.request.inputs import Inputs
from clusterproof.checker.request.request import Request, paths_in
from clusterproof.data_classes import define, frozen
from clusterproof.models.kubernetes.api.omissions import Reason
from clusterproof.models.kubernetes.manifests.files import HIDDEN_MANIFESTS, SUFFIXES, is_installed

YAML = (".yaml", ".yml", ".tpl", ".gotmpl")
"""The suffixes of YAML files, and of templates for them."""
_UNRELATED = re.compile(
    r"^docs?/|(^|/)(documentation|e2e|examples?|fixtures|i18n|locales|samples?|src/main|testdata)/|^tests?/|\.md$"
    r"|(^|/)(docker-compose|openapi|swagger|asyncapi|azure-pipelines|bitbucket-pipelines|cloudbuild)[^/]*$"
    r"|(^|/)(compose|mkdocs|taskfile|buildspec|catalog-info|action|pnpm-\w+)\.[^/]+$|^(renovate|codecov|crowdin)\.",
    re.IGNORECASE,
)
"""Matches documentation, tests, the resources of programs, and the settings of tools that deploy nothing."""
_OBJECT = re.compile(rb"""\bapiVersion["']?\s*:""")


class Use(Enum):
    """What became of a changed file. Of several answers, the first counts. The values are those of `--json`."""

    IN_PART = "read in part"
    """It was read, but may also affect something that was not rendered, such as a remote base or a subchart."""
    READ = "read"
    SWITCHED_OFF = "switched off"
    """It is a template that gives no object with these values."""
    NOT_RENDERED = "not rendered"
    """It belongs to a unit that could not be rendered."""
    SKIPPED = "skipped"
    """It belongs to a unit that a guess has left out, or the check file excludes it."""
    COMMAND = "command"
    """Only a command may read it, and it is not known what commands read."""
    UNUSED = "unused"
    OUTSIDE = "outside"
    """It is in none of the folders that the user has named."""
    NO_MANIFEST = "no manifest"


_UNRENDERED = (Use.IN_PART, Use.NOT_RENDERED)


@frozen
class Claim:
    """What one version of one environment does with a file."""

    use: Use
    unit: Unit | None = None
    skipped: Skipped | None = None
    is_known_gap: bool = False
    """Whether the old version has left the file unread, too."""


@frozen(kw_only=True)
class Entry:
    """The account of one changed file."""

    file: Path
    """Relative to the root of the repository, or to the compared folders."""
    claim: Claim
    environments: Sequence[str] = ()
    """The environments whose input it is."""
    is_news: bool = False
    """Whether a reviewer has to be told that it was not read."""


@frozen(kw_only=True)
class Trees:
    """The folders of the two versions, without links, and the files that differ."""

    old: Path
    new: Path
    changed: Sequence[Path]


def trees_of(old: Path, new: Path, new_files: Iterable[Path] | None = None) -> Trees:
    """Compare two folders. new_files: the files that count in the new one; default: all."""
    names = {*_files_in(old), *(_files_in(new) if new_files is None else new_files)}
    before, after = Border(old), Border(new)
    changed = [name for name in sorted(names) if _content(before, name) != _content(after, name)]
    return Trees(old=old, new=new, changed=changed)


def _files_in(top: Path) -> Iterator[Path]:
    for parent, folders, files in os.walk(top):
        links = [each for each in folders if Path(parent, each).is_symlink()]
        yield from (Path(parent, each).relative_to(top) for each in (*files, *links))
        folders[:] = [each for each in folders if each != GIT and not is_installed(Path(parent, each))]


def _content(border: Border, name: Path) -> bytes | None:
    """The bytes of a file, or the target of a link; None for what no version may read."""
    path = border.root / name
    with suppress(OSError):
        if border.holds(path) and path.is_symlink():
            return os.fsencode(path.readlink())
        if border.holds(path) and path.is_file() and path.stat().st_size <= MAX_FILE_BYTES:
            return path.read_bytes().replace(b"\r\n", b"\n")
    return None


@define
class Footprint:
    """The files that one version of one environment depends on. All paths are absolute."""

    files: dict[Path, Claim] = Factory(dict)
    patterns: dict[str, Claim] = Factory(dict)
    """The values files of charts that were not rendered, and the excluded files."""
    folders: dict[Path, Claim] = Factory(dict)
    """For the other files, the innermost folder decides."""

    def claim(self, file: Path) -> Claim:
        """What is done with a file."""
        real = Path(os.path.realpath(file))
        claims = [claim for pattern, claim in self.patterns.items() if fnmatchcase(str(file), pattern)]
        if real in self.files:
            claims.append(self.files[real])
        if claims:
            return _combined(claims)
        return next((self.folders[each] for each in (file, *file.parents) if each in self.folders), Claim(Use.OUTSIDE))

    def add(self, files: Iterable[Path], claim: Claim) -> None:
        """Record a use of some files, beside the known ones."""
        for file in files:
            self.files[file] = _combined([self.files.get(file, claim), claim])


def footprint_of(request: Request, inputs: Inputs) -> Footprint:
    """What was read for a request. The current folder has to be the one in which it was read."""
    found = Footprint()
    named = [each for each in paths_in(request) if each not in request.rendered and each not in request.sources.values]
    found.add(_resolved(named), Claim(Use.READ))
    for folder in inputs.folders:
        has_command = any(each.unit.kind == COMMAND for each in folder.units)
        found.folders[folder.path] = Claim(Use.COMMAND if has_command else Use.UNUSED)
        found.add(filter(is_check_file, folder.path.glob("clusterproof.*")), Claim(Use.READ))
        for unit, why in folder.skipped.items():
            if unit.path and why is not Skipped.ENVIRONMENT:
                found.folders[unit.path] = Claim(Use.SKIPPED, unit, why)
        found.patterns |= dict.fromkeys(_excluded(folder), Claim(Use.SKIPPED, skipped=Skipped.EXCLUDED))
        for each in (*folder.units, *folder.empty):
            _add_unit(found, folder, each)
    return found


def _excluded(folder: Deployed) -> Iterator[str]:
    """The patterns for the files that a check file excludes, by themselves or with their folders."""
    for each in folder.declaration.excluded if folder.declaration else ():
        pattern = os.path.normpath(Path(glob.escape(str(folder.path)), each))
        yield from (pattern, f"{pattern}/*")


def _add_unit(footprint: Footprint, folder: Deployed, unit: Rendered) -> None:
    is_partial = any(each.reason is not Reason.FIELD for each in unit.omitted)
    unrendered = Claim(Use.NOT_RENDERED, unit.unit)
    # The deployer may have inline values. It is compared field by field, so its file needs no further mention.
    files = unit.files - _resolved([unit.declared_by.file] if unit.declared_by else [])
    if is_partial and not unit.resources:
        footprint.add(files, unrendered)
    else:
        written = _resolved({each.file for each in unit.resources} | {each.file for each in unit.errors})
        footprint.add((unit.files | written) - unit.silent, Claim(Use.READ, unit.unit))
        if is_partial:
            footprint.add(files - written - unit.silent, unrendered)
        footprint.add(unit.silent, Claim(Use.SWITCHED_OFF, unit.unit))
    if not is_partial:
        return
    footprint.folders |= dict.fromkeys(unit.namesakes - unit.folders, unrendered)
    if unit.unit.path:
        footprint.folders[unit.unit.path] = unrendered
    elif folder.declaration and not unit.declared_by:  # it has the version of a remote chart, or the command
        footprint.add([folder.declaration.file.resolve()], unrendered)
    for name in referenced_values(unit.declared_by) if unit.declared_by else ():
        footprint.patterns[str(folder.root / name)] = unrendered


def _resolved(names: Iterable[str]) -> set[Path]:
    return {Path(os.path.realpath(each)) for each in names}


def _combined(claims: Collection[Claim]) -> Claim:
    """The claim for a file that several units or environments use."""
    best = min(claims, key=_rank)
    unrendered = next((each for each in claims if each.use is Use.NOT_RENDERED), None)
    return Claim(Use.IN_PART, unrendered.unit) if unrendered and best.use is Use.READ else best


def _rank(claim: Claim) -> int:
    return [*Use].index(claim.use)


def claims_of(trees: Trees, old: Footprint, new: Footprint) -> dict[Path, Claim]:
    """What one environment does with each changed file.

    The new version decides, unless the file is gone or switched off. What only the old one reads has an unread change.
    """
    found: dict[Path, Claim] = {}
    for name in trees.changed:
        claim, before = new.claim(trees.new / name), old.claim(trees.old / name)
        is_decided = claim.use in (Use.READ, Use.NOT_RENDERED, Use.SKIPPED, Use.UNUSED)
        if not (is_decided and os.path.lexists(trees.new / name)):
            claim = min(claim, before, key=_rank)
        if claim.use is not Use.READ and not _may_be_input(trees, name, claim):
            claim = Claim(Use.NO_MANIFEST)
        found[name] = evolve(claim, is_known_gap=_is_known_gap(claim, before))
    return found


def _is_known_gap(claim: Claim, before: Claim) -> bool:
    """A change that edits a deployed file and also excludes it must not hide a flaw."""
    if claim.skipped is Skipped.EXCLUDED:
        return before.use not in (Use.READ, Use.IN_PART)
    return claim.use in _UNRENDERED and before.use is claim.use


def _is_news(best: Claim, claims: Collection[Claim]) -> bool:
    """A file that one environment has read in full is no news for an older gap in another."""
    if any(each.use is Use.READ for each in claims):
        return any(each.use in _UNRENDERED and not each.is_known_gap for each in claims)
    if best.skipped is Skipped.EXCLUDED:
        return any(each.use is Use.SKIPPED and not each.is_known_gap for each in claims)
    return best.use in (*_UNRENDERED, Use.SKIPPED, Use.UNUSED)


def _may_be_input(trees: Trees, name: Path, claim: Claim) -> bool:
    """Whether a file that was not read may be a manifest, a patch, a template or values, in either version."""
    if claim.use in (Use.IN_PART, Use.SWITCHED_OFF, Use.NOT_RENDERED):
        file, folder = trees.new / name, claim.unit and claim.unit.path  # a source may itself be in any folder
        return not is_unrelated(file.relative_to(folder) if folder and folder in file.parents else Path(name.name))
    if not is_unrelated(name) and (name.name in NAMES or not {*YAML}.isdisjoint(name.suffixes)):
        return True
    contents = (_content(Border(top), name) or b"" for top in (trees.new, trees.old))
    return not {*SUFFIXES}.isdisjoint(name.suffixes) and any(map(_OBJECT.search, contents))


def is_manifest(top: Path, name: Path) -> bool:
    """Whether a file of a version is an object. Values have objects only further down."""
    return bool(re.search(rb"(?m)^apiVersion:", _content(Border(top), name) or b""))


def is_unrelated(name: Path) -> bool:
    """Whether the relative path of a file shows that no deployment is made from it."""
    is_hidden = any(each.startswith(".") and each not in HIDDEN_MANIFESTS for each in name.parts)
    return is_hidden or bool(_UNRELATED.search(name.as_posix()))


def ledger_of(changed: Collection[Path], claims: Mapping[str, Mapping[Path, Claim]]) -> list[Entry]:
    """An entry for each changed file. claims: by environment."""
    assert claims, "the first environment is always read"
    assert all(each.keys() == {*changed} for each in claims.values()), "a changed file is unaccounted for"
    entries: list[Entry] = []
    for file in changed:
        own = [each[file] for each in claims.values()]
        best = _combined(own)
        names = [name for name, each in claims.items() if name and belongs(each[file])]
        entries.append(Entry(file=file, claim=best, environments=names, is_news=_is_news(best, own)))
    return entries


def belongs(claim: Claim) -> bool:
    """Whether the file is, or may be, an input of the environment."""
    return claim.use in (Use.IN_PART, Use.READ, Use.SWITCHED_OFF, Use.NOT_RENDERED, Use.COMMAND)
