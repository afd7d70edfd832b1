"""The coverage of a random search, as rows of the report."""

from collections.abc import Iterator, Mapping

from clusterproof.checker.results.coverage import Coverage
from clusterproof.checker.results.result import CheckResult
from clusterproof.errors import UnsupportedStep
from clusterproof.wording import counted

MAX_SCOPES = 6
MAX_RAREST, MAX_NEVER_CHARACTERS = 3, 80


def coverage_rows(result: CheckResult, coverage: Coverage) -> Iterator[tuple[str, str]]:
    """Rows of (heading, text)."""
    runs = f"{counted(coverage.walks, 'random run')} of {counted(coverage.examples, 'scenario')}"
    steps = f"{counted(coverage.steps, 'step')} in {coverage.seconds:.1f} s ({coverage.steps_per_second:,.0f} a second)"
    yield "searched", f"{runs}, {steps}, {result.seconds:.1f} s in all, {result.peak_mib:.0f} MiB"
    yield "states", _states(coverage)
    actions = f"{coverage.actions_taken} of {counted(coverage.actions, 'action')} taken"
    faults = f"{coverage.faults_struck} of {counted(coverage.faults, 'fault')} struck"
    yield "covered", f"{actions}, {faults}, {counted(coverage.claims, 'claim')} judged"
    yield from frequency_rows(coverage)
    pools = dict.fromkeys(pool for one in result.explorations for pool in one.exhausted)
    yield from (("", f"not followed: {pool}") for pool in pools if isinstance(pool, UnsupportedStep))
    if full := [pool for pool in pools if not isinstance(pool, UnsupportedStep)]:
        yield "", f"no id left in {', '.join(full)}: steps that needed one were not taken"
    if coverage.silent:
        yield "", f"made no claim: {', '.join(coverage.silent)}"
    if len(coverage.scopes) > 1:
        shown = "; ".join(coverage.scopes[:MAX_SCOPES])
        more = len(coverage.scopes) - MAX_SCOPES
        yield "scopes", shown + (f" and {more} more" if more > 0 else "")
    if coverage.remembered:
        yield "remembered", f"{counted(coverage.remembered, 'counterexample')} of earlier runs tried first"
    yield "repeat", f"--seed {coverage.seed} repeats this search"


def frequency_rows(coverage: Coverage, limit: int | None = None) -> Iterator[tuple[str, str]]:
    """How often each action and each mark was reached. With a limit, a long list has only the rarest ones."""
    for heading, times in (("actions", coverage.times_taken), ("coverage", coverage.times_marked)):
        if times and coverage.walks:
            yield heading, _frequencies(times, limit)


def _frequencies(times: Mapping[str, int], limit: int | None) -> str:
    entries = sorted(times.items(), key=lambda entry: -entry[1])
    reached = [f"{name} {count:,}x" for name, count in entries if count]
    never = [name for name, count in entries if not count]
    if limit is not None and (len(entries) > limit or len("".join(never)) > MAX_NEVER_CHARACTERS):
        rarest = f"; the rarest: {', '.join(reached[::-1][:MAX_RAREST])}" if reached else ""
        return f"{len(reached)} of {len(entries)} reached{rarest}"
    return "; ".join(filter(None, [", ".join(reached), f"never: {', '.join(never)}" if never else ""]))


def _states(coverage: Coverage) -> str:
    if not coverage.walks:
        return "none: the results of earlier runs were enough" if coverage.remembered else "none"
    seen = f"{counted(coverage.seen, 'state')} seen" + (", some counted twice" if coverage.full else "")
    if coverage.at_least <= coverage.seen:
        return f"{seen}; there is no sign of others, which is no proof"
    unseen = coverage.at_least - coverage.seen
    return (
        f"{seen}, at least about {unseen:,} more exist (Chao's lower bound); {coverage.new_share:.1%} of the states "
        "in the last runs were new"
    )
