"""`--write-fixes`: writes a component for each kustomization, builds them with kustomize, and drills the result."""

from __future__ import annotations

import json
import os
import sys
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import attrs

from clusterproof.checker.atomic_files import write_together
from clusterproof.checker.drill.model.proposals import ProposedFix
from clusterproof.checker.drill.planning import planned_drill
from clusterproof.checker.drill.report.kustomize import KUSTOMIZATION, Kustomization, component_files
from clusterproof.checker.drill.report.places import places_of_fix
from clusterproof.checker.drill.result import DrillResult
from clusterproof.checker.drill.simulate.parallel import Runner
from clusterproof.checker.inputs.repository.kustomizations import kustomization_in
from clusterproof.checker.inputs.repository.workspace import Settings
from clusterproof.checker.inputs.targets.errors import UsageError
from clusterproof.checker.inputs.targets.programs import KUSTOMIZE, render
from clusterproof.checker.inputs.targets.request import Request
from clusterproof.checker.render.escape import file_stem, printable
from clusterproof.checker.reports.answers import name_of
from clusterproof.checker.reports.words import counted
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.manifests.errors import ManifestError
from clusterproof.models.kubernetes.manifests.resources import value_of
from clusterproof.models.kubernetes.manifests.yaml_writing import yaml_line


@frozen(eq=False)
class _Component:
    """The fixes for one kustomization."""

    directory: Path
    included_by: Path | None
    """The file of the kustomization; None for workloads that are in none."""
    fixes: Sequence[ProposedFix]


def refuse_to_lose_fixes(directory: str) -> None:
    """Raise UsageError if a component exists. The manifests may include it, so its fixes would not be written again."""
    if not directory:
        return

    folders = (Path(directory), *Path(directory).glob("for-*"))
    file = next(filter(None, map(kustomization_in, folders)), None)
    if file is not None:
        raise UsageError(f"--write-fixes {directory}: {file} exists; remove it, or write the name of another folder")


def deliver_fixes(result: DrillResult, directory: Path, workers: int) -> None:
    """Write the fixes, try them, and say how to use them. Raises OSError."""
    fixes = [each for one in result.drilled for each in one.fixes]
    components = _components(result, [each for each in fixes if each.patches or each.resources], directory)
    if components:
        lines = [*_written(result, components), *_tried(result, components, workers)]
    else:  # kustomize refuses a component without changes
        lines = [
            f"There are no changes{' that kustomize can make' * bool(fixes)}, so nothing is written to {directory}."
        ]
    if asked := sum(len(one.questions) for one in result.drilled):
        lines.append(f"{counted(asked, 'question')} {'is' if asked == 1 else 'are'} open; nothing is written for that.")
    if by_hand := dict.fromkeys(each.workload for each in fixes if not (each.patches or each.resources)):
        lines.append(
            f"Change {', '.join(by_hand)} by hand, because kustomize would replace whole lists of a custom kind."
        )
    print("", *map(printable, lines), sep="\n", file=sys.stderr)


def _components(result: DrillResult, fixes: Sequence[ProposedFix], directory: Path) -> list[_Component]:
    """Group the fixes by the kustomization that builds their workloads. If there are several, each gets a folder."""
    files: dict[tuple[str, int, str], Path | None] = {}
    for unit in (unit for each in result.coverage.folders for unit in each.units):
        path = unit.unit.path
        file = kustomization_in(path) if path is not None and unit.unit.kind != "chart" else None
        files |= {(each.file, each.node.line, each.name): file for each in unit.resources}
    builds = {
        name_of(o): files.get((o.source.file, o.source.line, o.made_by or o.metadata.name)) for o in result.written
    }
    groups: dict[Path | None, list[ProposedFix]] = {}
    for each in fixes:
        groups.setdefault(builds.get(each.workload), []).append(each)

    def folder(file: Path | None) -> Path:
        name = "other-manifests" if file is None else os.path.relpath(file.parent).replace(os.sep, "-").strip(".-")
        return directory if len(groups) == 1 else directory / file_stem(f"for-{name}")

    return [_Component(folder(file), file, found) for file, found in groups.items()]


def _written(result: DrillResult, components: Sequence[_Component]) -> Iterator[str]:

    files: dict[Path, str] = {}
    for each in components:
        including = Kustomization() if each.included_by is None else Kustomization.read(each.included_by)
        files |= component_files(each.fixes, each.directory, including, result.written)
    write_together(files)
    yield f"Wrote {counted(len(files), 'file')}."
    for each in components:
        where = f"your {KUSTOMIZATION}" if each.included_by is None else os.path.relpath(each.included_by)
        path = os.path.relpath(
            each.directory, each.included_by and each.included_by.parent
        )  # kustomize needs such paths
        yield from (f"To use the changes, add this to {where}:", f"  {yaml_line({'components': [path]})[1:-1]}")


def _tried(result: DrillResult, components: Sequence[_Component], workers: int) -> Iterator[str]:
    """Build the manifests with the components, drill them, and say whether they have the promised outcomes."""
    fixes = [each for component in components for each in component.fixes]
    try:
        after = planned_drill(_fixed(result, components)).run(Runner(cores=workers))
    except (UsageError, ManifestError) as error:
        yield f"The files were not tried: {error}"
        return
    new = {each.detail for each in after.coverage.refused}
    if len(new) > len(result.coverage.refused):
        yield f"The files do not work, because Kubernetes would refuse the result: {min(new)}"
        return
    failed = [each for each in fixes if not _works(each, result, after)]
    sources = {name: source for one in result.drilled for name, source in one.sources.items()}
    for each in failed:
        place, field = places_of_fix(each, result.written, sources[each.workload])
        why = f"{place} sets it after the component, so make the change there" if place != field else "make it by hand"
        yield f"This has no effect on {each.workload}: {each.what_to_do}; {why}."
    if len(failed) < len(fixes):
        yield f"Built with kustomize and drilled again: {'the other' if failed else 'all'} changes work."


def _works(fix: ProposedFix, before: DrillResult, after: DrillResult) -> bool:
    """Whether every outcome that a fix improves is now as good as the report promised."""
    promised = {row.name: row.outcomes for one in before.drilled for row in (*one.fixed_rows, *one.fixed_entry_points)}
    rows = after.with_all_cells or {row.name: row for row in (*after.entry_points, *after.rows)}
    is_proposed_again = any((a.workload, a.rule) == (fix.workload, fix.rule) for o in after.drilled for a in o.fixes)
    return not is_proposed_again and all(
        rows[e.service].outcomes[e.event].badness <= max(e.after.badness, promised[e.service][e.event].badness)
        for e in fix.effects
        if e.service in rows and e.event in rows[e.service].outcomes
    )


def _fixed(result: DrillResult, components: Sequence[_Component]) -> Request:
    """The request for the manifests with the components. Raises UsageError and ManifestError."""
    request = result.request
    assert request is not None
    settings = request.rendering or Settings(programs=True)
    included = {each.included_by.parent: each.directory.resolve() for each in components if each.included_by}
    written = result.written
    if included:
        declared = [each.declaration for each in request.rendered.values() if each.declaration]
        names = [each for each in request.manifests if Path(each) not in [one.file for one in declared]]
        request = attrs.evolve(request, rendered=render(names, declared, attrs.evolve(settings, components=included)))
    loose = next((each for each in components if each.included_by is None), None)
    if loose is None:
        return request
    written = planned_drill(request).written if included else written
    own = (each for each in written if not each.made_by)
    with tempfile.TemporaryDirectory() as scratch:
        objects = "".join(f"---\n{json.dumps(value_of(each.node), ensure_ascii=False)}\n" for each in own)
        Path(scratch, "objects.yaml").write_text(objects, encoding="utf-8")
        Path(scratch, KUSTOMIZATION).write_text("resources: [objects.yaml]\n")
        name, around = f"{KUSTOMIZE}{scratch}", {Path(scratch).resolve(): loose.directory.resolve()}
        try:
            rendered: Mapping[str, Any] = render([name], (), attrs.evolve(settings, components=around))
        except UsageError as error:
            raise UsageError(str(error).removeprefix(f"{name}: ")) from None
    return attrs.evolve(request, target="", manifests=(name,), rendered=rendered)
