"""The lines that qualify the proofs of a check: its reductions, its audit, and notes on properties."""

from collections.abc import Collection, Iterable, Iterator

import attrs

from clusterproof.checker.render.escape import printable
from clusterproof.checker.results.audit import Audit, SecondOpinion
from clusterproof.checker.results.reductions import Basis, in_order
from clusterproof.checker.results.result import CheckResult, but
from clusterproof.checker.results.verdict import Verdict
from clusterproof.groups import grouped
from clusterproof.limits import Limit
from clusterproof.wording import counted, series, some_of

BASES = {
    Basis.ARGUMENT: "assumed conditions",
    Basis.TEST: "tests",
    Basis.CONSTRUCTION: "checked conditions",
    Basis.PROBABILITY: "probability",
}
"""The words for each basis, the weakest first."""

NOTES = {"service-available": "holds as long as one pod answers, even if some requests fail."}
"""Built-in properties of clusters that say less than their names suggest."""


def reductions_by_basis(result: CheckResult) -> Iterator[str]:
    """One line with the reductions that the proofs used, by their basis; none if nothing is proved."""
    used = in_order(result.reductions)
    names = {words: [each.title for each in used if each.basis is basis] for basis, words in BASES.items()}
    if used:
        yield ", ".join(f"{words} ({', '.join(titles)})" for words, titles in names.items() if titles)
    elif result.coverage is None and any(one.verdict is Verdict.PROVED for one in result.properties):
        yield "no reduction"


def basis_in_plain_words(result: CheckResult) -> Iterator[str]:
    """The same without the names of reductions, and with the audit if it has ended well."""
    if result.coverage is not None or all(one.verdict is not Verdict.PROVED for one in result.properties):
        return
    parts = ["the specification"]
    if result.reductions and result.audit is not None and _has_ended_well(result.audit):
        parts.append(f"an optimized search, whose result {counted(result.audit.runs, 'random run')} confirmed")
    elif result.reductions:
        parts.append("an optimized search")
    yield series(parts)


def _has_ended_well(audit: Audit) -> bool:
    return not (audit.failed or audit.cut)


def between_timers(result: CheckResult) -> Iterator[str]:
    """A line for the searches with finer clocks, if there were any."""
    if result.ticking is not None and result.ticking.states:
        yield f"and {counted(result.ticking.states, 'state')} with steps between two timers"


def contradiction_lines(result: CheckResult) -> Iterator[str]:
    """A line for the reference interpreter and one for the audit, if they contradict the search."""
    if result.second_opinion is not None and result.second_opinion.failed:
        yield "the reference interpreter contradicts a verdict. Please report this as a bug of clusterproof"
    if result.audit is not None and result.audit.failed:
        yield "a random run without reductions contradicts a proof. Please report this as a bug of clusterproof"


def audit_lines(result: CheckResult, *, brief: bool = False) -> Iterator[str]:
    """A line for each of the two, if they have tried the proofs. brief: none for an audit that has ended well."""
    audit, opinion = result.audit, result.second_opinion
    yield from contradiction_lines(result)
    has_proofs = any(one.verdict is Verdict.PROVED for one in result.properties)
    if opinion is not None and has_proofs and not opinion.failed:
        yield _of_the_interpreter(opinion)
    if audit is not None and not audit.failed and not (brief and _has_ended_well(audit)):
        done = f"{counted(audit.steps, 'step')} in {counted(audit.runs, 'random run')} without reductions"
        yield f"{done}, stopped early: {audit.cut}" if audit.cut else f"{done} broke no proof"


def _of_the_interpreter(opinion: SecondOpinion) -> str:
    if opinion.is_complete:
        return f"the reference interpreter repeated the proofs in full: {counted(opinion.states, 'state')}"
    total = max(opinion.checked_states, opinion.shared_states)  # a reduction may have left out more
    sampled = f"the reference interpreter sampled {opinion.shared_states:,} of {counted(total, 'state')}"
    return f"{sampled}, stopped early: {opinion.cut}" if opinion.cut else f"{sampled} and broke no proof"


def notes_on_names(result: CheckResult) -> list[str]:
    """A note for each PROVED property of a cluster that says less than its name suggests."""
    proved = {one.name for one in result.properties if one.verdict is Verdict.PROVED}
    return [f"{name} {note}" for name, note in NOTES.items() if name in proved]


def merged_limits(limits: Iterable[Limit], max_names: int) -> Iterator[Limit]:
    """Tell the same assumption about several objects once."""
    for first, *others in grouped((attrs.evolve(each, about="", is_minor=False), each) for each in limits).values():
        yield attrs.evolve(first, others=some_of((each.about for each in others), max_names))


def with_caveats(description: str, limits: Collection[Limit]) -> str:
    """The description of a property, followed by the limits of its verdict."""
    return (description.removesuffix(".") or "It holds") + but(limits) if limits else description


def dropped_symmetry(result: CheckResult) -> list[str]:
    """A sentence for each function that has cost a search its symmetry, if a bound then left a property open."""
    if all(one.verdict is not Verdict.UNDETERMINED for one in result.properties):
        return []
    told_apart = {pair for one in result.explorations if one.is_too_large for pair in one.told_apart}
    return [
        printable(
            f"Symmetry reduction was dropped for {series([f'{name}s' for name in types], 'and')}, "
            f"because {function} may depend on their names or their order."
        )
        for function, types in grouped(sorted(told_apart)).items()
    ]
