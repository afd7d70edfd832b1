"""Shares findings within a family: a result for one object in merged states also applies to the others."""

from collections.abc import Sequence

from attrs import evolve

from clusterproof.checker.results.stop_reason import ALL_DECIDED
from clusterproof.checker.results.verdict import Verdict
from clusterproof.checker.search.engines.learned.explored_graph import ExploredGraph
from clusterproof.checker.search.engines.learned.orbits.classes import Classes
from clusterproof.checker.search.engines.learned.orbits.merging import ids_in_arguments
from clusterproof.checker.search.engines.learned.orbits.property_families import Family, families, renaming_between
from clusterproof.checker.search.engines.learned.orbits.traces import renamed_trace
from clusterproof.checker.search.engines.learned.search.breadth_first import LearnedSearch
from clusterproof.checker.search.replay.violation import claims_at_the_end
from clusterproof.checker.search.shared.answers import Counterexample, EngineAnswer
from clusterproof.checker.search.shared.breadth_first import Path, SearchState
from clusterproof.checker.search.shared.monitor import LIVENESS, Finding, Location
from clusterproof.checker.search.symmetry.renaming import Renamer, Renaming
from clusterproof.data_classes import frozen
from clusterproof.runtime.compiled import Compiled
from clusterproof.runtime.instances import PropertyInstance


@frozen(kw_only=True)
class RenamedLocation(Location):
    """The location of another object's violation, with the renamed path to it."""

    real_path: Path

    def path(self, search: SearchState) -> Path:  # noqa: ARG002  (the path is known)
        """The renamed path."""
        return self.real_path


@frozen
class FamilyResults:
    """The members of families that need special treatment."""

    unknown: set[PropertyInstance]
    """Members without an answer, because the findings about others may not apply to them."""
    never_violated: set[PropertyInstance]
    """Liveness properties about single ids that no run violates."""


def share_findings(search: LearnedSearch, graph: ExploredGraph, classes: Classes) -> FamilyResults:
    """Give every member of a family the findings of all."""
    by_instance = {finding.instance: finding for finding in search.findings}
    results = FamilyResults(
        {instance for instance in by_instance if instance.prop in search.learner.distinguished}, set()
    )
    symmetric = [
        instance
        for instance in by_instance
        if instance not in results.unknown and ids_in_arguments(instance, classes.of)
    ]
    for family in families(search.compiled, symmetric, classes):
        findings = [by_instance[instance] for instance in family.members]
        if any(finding.error is not None for finding in findings):
            results.unknown.update(finding.instance for finding in findings if finding.error is None)
        elif findings[0].kind not in LIVENESS:
            left = _share_violations(search, family, findings, classes)
            results.unknown.update(left if search.cut in {None, ALL_DECIDED} else ())
        elif search.cut is not None:
            continue  # all open ones are undetermined
        elif not graph.may_be_violated(findings):
            results.never_violated.update(family.members)
            if not family.pooled:
                _share_claims(findings)
        else:
            results.unknown.update(family.members)
    return results


def _share_violations(
    search: LearnedSearch, family: Family, findings: Sequence[Finding], classes: Classes
) -> set[PropertyInstance]:
    unknown: set[PropertyInstance] = set()
    if family.uniform or not (family.pooled or findings[0].kind == "reachable"):
        _share_claims(findings)
    for says in sorted(set().union(*(finding.locations for finding in findings))):
        nearest = min((f for f in findings if says in f.locations), key=lambda f: f.locations[says].distance)
        for finding in findings:
            if not _copy_violation(search, nearest, finding, says, classes):
                unknown.add(finding.instance)
    if findings[0].kind == "reachable" and any(finding.claims != findings[0].claims for finding in findings):
        return {finding.instance for finding in findings}  # each needs a witness for all of its own claims
    return unknown


def _share_claims(findings: Sequence[Finding]) -> None:
    """Give each finding the claims of all, so that none is vacuous unless all are."""
    said = set().union(*(finding.claims for finding in findings))
    given = any(any(finding.given) for finding in findings)
    for finding in findings:
        finding.claims |= said
        finding.given += bytes([given])


def _copy_violation(search: LearnedSearch, nearest: Finding, finding: Finding, says: str, classes: Classes) -> bool:
    """Give a finding the renamed violation of the nearest one in its family. Return False if that fails."""
    known, own = nearest.locations[says], finding.locations.get(says)
    if own is not None and own.distance[:2] == known.distance[:2]:
        return True
    renaming = renaming_between(nearest.instance, finding.instance, classes)
    found = renamed_trace(search.compiled, known.path(search), renaming, classes)
    wanted = finding.kind == "reachable"
    if found is None or says not in claims_at_the_end(search.compiled, finding.instance, found[0], holds=wanted):
        return False  # the pool hands out another id, so the violation is about another object
    finding.claims.add(says)
    finding.locations[says] = RenamedLocation(distance=known.distance, state=known.state, real_path=found[0])
    return True


def answer_renamed(
    compiled: Compiled, answer: EngineAnswer, instance: PropertyInstance, classes: Classes
) -> EngineAnswer | None:
    """The answer for another member of a uniform family; None if it is unknown."""
    if answer.verdict is Verdict.ERROR:
        return None
    renaming = renaming_between(answer.instance, instance, classes)
    shown = [_renamed(compiled, one, instance, renaming, classes) for one in answer.counterexamples]
    found = tuple(one for one in shown if one is not None)
    return evolve(answer, instance=instance, counterexamples=found) if len(found) == len(shown) else None


def _renamed(
    compiled: Compiled, shown: Counterexample, instance: PropertyInstance, renaming: Renaming, classes: Classes
) -> Counterexample | None:
    found = renamed_trace(compiled, shown.path, renaming, classes)
    if found is None:
        return None
    path, at_the_end = found
    if shown.loop_from is not None and path.rows[shown.loop_from] != path.rows[-1]:
        return None
    renamer, by_number = Renamer(compiled, at_the_end), {i.number: i for i in (*compiled.instances, compiled.clock)}
    starved = tuple(evolve(one, label=renamer.instance(by_number[one.label]).number) for one in shown.starved)
    return evolve(shown, instance=instance, path=path, starved=starved)
