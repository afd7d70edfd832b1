"""Sorts the errors of rendering in two versions by whether the change has caused them."""

import re
from collections.abc import Iterator, Sequence

from clusterproof.checker.k8s.mistakes.changes.deployers import lineage
from clusterproof.checker.k8s.mistakes.changes.version import UnitKey, Version
from clusterproof.checker.repository.helm.helm import asks_for_values
from clusterproof.checker.repository.own_workloads import has_own_workloads
from clusterproof.checker.repository.units import FILES, Rendered
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.models.kubernetes.manifests.resources import ref_to


@frozen(kw_only=True)
class RenderErrors:
    """What could not be rendered."""

    new: Sequence[Omission]
    known: Sequence[Omission]
    """The errors of the new version that the old one has, too, or may have."""
    downloads: Sequence[Omission]
    """The downloads that failed for either version."""


def render_errors(old: Version, new: Version) -> RenderErrors:
    """Compare unit by unit. A unit that failed before is not blamed for another message: that may be half a repair."""
    caused: list[Omission] = []
    known: list[Omission] = []
    for key, unit in new.units.items():
        for error in _errors(unit, new):
            is_known = _was_failing(key, error, old, new) or (key not in old.units and _is_excused(error))
            (known if is_known else caused).append(error)
    caused += _made_remote(old, new)
    omitted = (each for side in (old, new) for each in side.manifests.omitted)
    downloads = {each.detail: each for each in omitted if each.reason is Reason.DOWNLOAD}
    return RenderErrors(new=caused, known=known, downloads=[*downloads.values()])


def _made_remote(old: Version, new: Version) -> Iterator[Omission]:
    """The downloads without which the main part is no longer read. The other workloads must not pass for it."""
    main = {unit for each in new.folders.values() for unit in each.main_part}
    for key, unit in new.units.items():
        if unit in main and key in old.units and has_own_workloads([old.units[key]]):
            yield from (each for each in unit.omitted if each.is_remote)


def _errors(unit: Rendered, version: Version) -> list[Omission]:
    """What the real tool would fail with."""
    found = [each for each in (*unit.omitted, *unit.bypassed) if each.reason is Reason.FAILED]
    found += (each for each in unit.omitted if each.reason is Reason.VALUES and unit.releases)
    if unit.unit.kind != FILES and unit.errors:  # a malformed file is refused anyway, unless its unit is only a guess
        files = {each.file for each in unit.errors}
        found += (each for each in version.manifests.omitted if each.reason is Reason.DOUBTFUL and each.name in files)
    return found


def _was_failing(key: UnitKey, error: Omission, old: Version, new: Version) -> bool:
    unit = new.units[key]
    if earlier := old.units.get(key):
        errors = _errors(earlier, old)
        if not earlier.resources and (errors or error.lacks_source):
            return True
        if earlier.stand_ins and error.lacks_source:  # a stand-in needs no source, and no longer fits
            return True
        return any(_wording(each) == _wording(error) for each in errors)
    renamed = (each for other, each in old.units.items() if other not in new.units)
    if old.is_unreadable or any(_wording(each) == _wording(error) for one in renamed for each in _errors(one, old)):
        return True
    above = lineage(new.deployers, ref_to(unit.declared_by) if unit.declared_by else None)
    holders = (old.units.get(new.key(each.holder.unit)) for each in above if each.holder)
    return any(each and not each.resources and _errors(each, old) for each in holders)  # its repair reveals this unit


def _is_excused(error: Omission) -> bool:
    """Whether a new unit may well work where it is deployed.

    The rule `lost-name` judges a missing source. A link out of the repository is in no revision's copy. And a chart
    may ask, with `required`, for values that only its pipeline has.
    """
    return error.lacks_source or error.kind == "link" or asks_for_values(error)


def _wording(error: Omission) -> str:
    """An error without its folders and lines, which may differ between the versions."""
    return re.sub(r"(?<!\S)\S*/|:\d+", "", error.detail)
