"""Takes every proof away that a dump contradicts. A counterexample stands in any case."""

from collections.abc import Sequence

import attrs

from clusterproof.checker.results.cell import EventCell, joined_cell
from clusterproof.checker.results.contradiction import Contradiction
from clusterproof.checker.results.evidence import Kind, Source
from clusterproof.checker.results.property_names import CONVERGE, DRAIN
from clusterproof.checker.results.result import CheckResult, PropertyResult
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped


def with_contradictions(result: CheckResult, found: Sequence[Contradiction]) -> CheckResult:
    """The result in which all that these concern is UNDETERMINED at best."""
    if not found:
        return result
    by_cell = {cell.key: [each for each in found if each.concerns(*cell.key)] for cell in result.cells}
    parts = (part for cell in result.cells for part in cell.parts)
    of_cells = grouped((key, each) for part in parts for key in part.keys for each in by_cell[part.key])
    of_drains = [each for each in found if each.only_drains]

    def limited(one: PropertyResult) -> PropertyResult:
        own = [*of_cells.get(one.key, ()), *(of_drains if one.name == DRAIN else ())]
        if not result.cells:
            own += (each for each in found if each.concerns(one.object_name, ""))
        return _without_proof(one, [each.text for each in own], own)

    cells = (cell_without_proof(e, [each.text for each in by_cell[e.key]], by_cell[e.key]) for e in result.cells)
    properties = (
        *map(limited, result.properties),
        *(_own_verdict(each, each.own_evidence) for each in found if each.own_evidence),
    )
    return attrs.evolve(result, cells=tuple(cells), properties=properties)


def _without_proof[T: (PropertyResult, EventCell)](one: T, texts: Sequence[str], broken: Sequence[Contradiction]) -> T:
    if not texts or one.verdict not in (Verdict.PROVED, Verdict.UNDETERMINED):
        return one
    doubts = () if one.verdict is Verdict.PROVED or one.found_nothing else one.reasons
    only = () if doubts else tuple(dict.fromkeys(broken))
    undecided = attrs.evolve(one, broken_now=only).with_evidence(Kind.GAP, Source.DUMP)
    return undecided.explained(*texts, *doubts)


def cell_without_proof(cell: EventCell, texts: Sequence[str], broken: Sequence[Contradiction] = ()) -> EventCell:
    """A cell that was only simulated, or of which nothing was asked, has no parts."""
    if not texts:
        return cell
    parts = cell.parts or [attrs.evolve(cell, keys=()).answered_instead(Kind.GAP, Source.DUMP)]
    return joined_cell(cell.key, (_without_proof(each, texts, broken) for each in parts))


def _own_verdict(found: Contradiction, kind: Kind) -> PropertyResult:
    name = DRAIN if found.only_drains else CONVERGE
    own = PropertyResult(name=name, object_name=found.about, broken_now=(found,))
    return own.with_evidence(kind, Source.DUMP, found.text)
