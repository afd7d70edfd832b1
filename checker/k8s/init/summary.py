"""What `clusterproof init` says about its check file: the sources, what will be checked, and what will not."""

import textwrap
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path

from clusterproof.checker.k8s.init.proposal_trials import POSTPONED, Trial
from clusterproof.checker.repository.guessing.proposal import Entry, Proposal
from clusterproof.checker.repository.guessing.reach import workloads_in
from clusterproof.checker.repository.units import CHART, COMMAND, Rendered
from clusterproof.checker.request.omissions import sentence, summary
from clusterproof.groups import grouped
from clusterproof.models.kubernetes.api.omissions import Omission, Reason
from clusterproof.wording import counted, limited, listed

MAX_NAMES = 5
MAX_PROBLEMS = 8
MAX_REASON = 240


def source_lines(file: Path, trial: Trial, alone: Mapping[Entry, Sequence[Rendered] | None]) -> Iterator[str]:
    """The sources of the default environment. alone: what the first doubtful entries would deploy, if anything."""
    proposal = trial.proposal
    where = f" for {proposal.environment}" if proposal.environment else ""
    yield f"Wrote {file} with {counted(len(proposal.active), 'source')}{where}:"
    units = grouped((each.listed_as, each) for each in trial.units)
    for entry in proposal.active:
        yield f"  {_title(entry)}  {_contents(units.get(entry.source, ()))}"
        yield from (f"    {line}" for line in _stand_in_lines(units.get(entry.source, ())))
        if entry.to_do:
            yield f"    TODO: {entry.to_do}"
    if alone:
        yield "These sources might not be deployed, so they are commented out (the file says why):"
    for entry, own in alone.items():
        yield f"  {_title(entry)}  {'cannot be read' if own is None else _contents(own)}"
    if rest := sum(bool(each.doubt) for each in proposal.entries) - len(alone):
        yield f"  and {rest} more"
    if problems := _problem_lines(proposal):
        yield "These sources cannot be read:"
        yield from problems
    if mistakes := _mistake_lines(trial.invalid):
        yield "These objects are invalid. They are kept, because they might be deployed:"
        yield from mistakes


def _stand_in_lines(units: Sequence[Rendered]) -> Iterator[str]:
    """The published charts for which local ones were rendered. Only the user knows whether they are the same."""
    stand_ins = (each for unit in units for each in unit.stand_ins)
    if pairs := dict.fromkeys(f'{each.shown} contains the published chart "{each.published}"' for each in stand_ins):
        yield f"The check assumes that {listed(pairs, MAX_NAMES)}."
        yield "If that is a different chart, add its folder to `exclude` in clusterproof.yaml."


def obstacle_lines(trial: Trial) -> list[str]:
    """Why there is nothing to check."""
    said = _of_problems(trial)
    unread = dict.fromkeys(e for e in (*trial.invalid, *trial.manifests.omitted, *trial.hidden_gaps) if e not in said)
    return [*_problem_lines(trial.proposal), *_mistake_lines([*unread])]


def coverage_lines(trials: Sequence[Trial], omitted: Sequence[Omission]) -> Iterator[str]:
    """How many workloads will be checked, and what to do about the others. omitted: what the first trial lacks."""
    first = trials[0]
    where = f" in {first.proposal.environment}" if first.proposal.environment else ""
    yield f"{counted(first.workloads, 'workload')} will be checked{where}."
    postponed = [each for each in omitted if each.reason in POSTPONED]
    yield from (f"  {line}" for line in _postponed_lines(postponed, first))
    others = [each for each in omitted if each not in (*postponed, *first.invalid, *_of_problems(first))]
    if lines := [*_unchecked_lines(first, others)]:
        yield "Not checked:"
        yield from (f"  {line}" for line in lines)
    if trials[1:]:
        yield "The other environments will be checked, too:"
        yield from (f"  {each.proposal.environment or 'default'}: {_environment(each)}" for each in trials[1:])


def _of_problems(trial: Trial) -> list[Omission]:
    """What is missing from the sources whose problems have their own lines."""
    told = {each.source for each in trial.proposal.entries if each.problem}
    return [each for unit in trial.units if unit.listed_as in told for each in unit.omitted]


def _postponed_lines(postponed: Sequence[Omission], trial: Trial) -> Iterator[str]:
    if remote := sum(each.reason is Reason.REMOTE for each in postponed):
        yield f"To include the workloads of {counted(remote, 'remote part')}, which init has not tried, add --fetch."
        is_needed = any(each.reason is Reason.REMOTE for each in trial.inputs.errors) or not trial.workloads
        if is_needed:
            yield "Without --fetch (as in a pull request from a fork), a whole source is missing, so the commands fail."
    if missing := [each for each in postponed if each.reason is Reason.NO_PROGRAM]:
        yield f"Install the missing program to check more. init has not tried {summary(missing)}."


def _unchecked_lines(trial: Trial, unread: Sequence[Omission]) -> Iterator[str]:
    """A line for each reason why something is not checked, with what to do about it."""
    proposal, manifests = trial.proposal, trial.manifests
    if trial.invalid:
        count = counted(len(trial.invalid), "invalid object")
        yield f"{count}. Correct each, or add it to `exclude`. Until then, `prove` fails."
        yield "  The workflow fails only for newly invalid objects."
    unreadable = [each for each in proposal.active if each.problem]
    if broken := [each for each in unreadable if each.source.kind != COMMAND]:
        yield f"{counted(len(broken), 'source')} that cannot be read. Correct or remove each. {_until_then(broken)}"
    if commands := [each for each in unreadable if each.source.kind == COMMAND]:
        yield f"{counted(len(commands), 'command')}. Add --run-commands. {_until_then(commands)}"
        yield "  The workflow needs `run-commands`, and a step that installs the command's programs."
    if refused := sum(each.is_refused for each in proposal.entries):
        yield f"{counted(refused, 'source')} that the file cannot have. Correct each, and then uncomment it."
    if doubts := sum(bool(each.doubt) for each in proposal.entries):
        yield f"{counted(doubts, 'source')} that might not be deployed. Uncomment each that you deploy."
    if unread:
        yield f"{summary(unread)}. For details, run `clusterproof prove -v`."
    if jobs := len(manifests.jobs) + len(manifests.cron_jobs):
        yield f"{jobs} {'Job or CronJob' if jobs == 1 else 'Jobs or CronJobs'}, as a Job does not have to run again."


def _until_then(unreadable: Sequence[Entry]) -> str:
    is_optional = all(each.source.is_optional for each in unreadable)
    return "Until then, each report says so." if is_optional else "Until then, `prove` fails."


def _environment(trial: Trial) -> str:
    """What will be checked in an environment that is not the default."""
    proposal = trial.proposal
    parts = ["commented out, because it has no workload" if trial.is_empty else counted(trial.workloads, "workload")]
    if remote := sum(each.reason is Reason.REMOTE for each in trial.manifests.omitted):
        parts.append(counted(remote, "remote part"))
    if problems := [each for each in proposal.entries if each.problem]:
        fails = any(each.is_active and not each.source.is_optional for each in problems)
        parts.append(f"{counted(len(problems), 'source')} that cannot be read{', for which `prove` fails' * fails}")
    if trial.invalid:
        parts.append(f"{counted(len(trial.invalid), 'invalid object')}, for which `prove` fails")
    return "; ".join(parts)


def _problem_lines(proposal: Proposal) -> list[str]:
    problems = [(_title(each), each.problem) for each in proposal.entries if each.problem]
    lines = [f"{title}  {textwrap.shorten(why, MAX_REASON, placeholder=' ...')}" for title, why in problems]
    lines = limited(lines, MAX_PROBLEMS)
    if any(each.problem and each.source.kind == CHART for each in proposal.entries):
        lines.append("To give a chart its values, use the keys `values` and `set`. A dummy password is enough.")
    return [f"  {each}" for each in lines]


def _mistake_lines(errors: Sequence[Omission]) -> list[str]:
    return [f"  {each}" for each in limited([*map(sentence, errors)], MAX_PROBLEMS)]


def _title(entry: Entry) -> str:
    return f"{entry.source.kind}: {entry.name}"


def _contents(units: Sequence[Rendered]) -> str:
    keys = ((each.kind, each.namespace or "default", each.name) for unit in units for each in workloads_in(unit))
    names = [name for _, _, name in dict.fromkeys(keys)]
    parts = [f"{counted(len(names), 'workload')}: {listed(names, MAX_NAMES)}"] if names else []
    if omitted := [each for unit in units for each in unit.omitted]:
        parts.append(f"not read: {summary(omitted)}")
    if errors := sum(len(unit.errors) for unit in units):
        parts.append(f"{counted(errors, 'file')} with errors")
    return "; ".join(parts) or "no workloads of its own"
