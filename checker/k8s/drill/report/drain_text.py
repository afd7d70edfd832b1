"""The report on a drain: the verdict, the pods that need attention, the others as a count, and the command."""

import shlex
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from math import ceil

from clusterproof.checker.k8s.cluster.present.factors import Factor, Obstacle
from clusterproof.checker.k8s.drill.drain.records import Drain, DrainVerdict, Hang, Outage, PodRecord, Treatment
from clusterproof.checker.k8s.drill.model.outcome import FOREVER
from clusterproof.checker.k8s.drill.report.words import short_names
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.checker.render.escape import printable
from clusterproof.checker.reports.terminal.layout import PLAIN_WIDTH, Terminal, wrapped
from clusterproof.groups import grouped
from clusterproof.wording import counted, duration, limited, series

MAX_ITEMS = 6
"""The limit on the items with the same label, except with -v."""
LABELS = {"hangs": "REFUTED", "down": "REFUTED", "fails": "REFUTED", "if": "UNDETERMINED", "note": "", "ok": "PROVED"}
"""In the order of the report, each with its colour."""
COLUMN = 9
SPARE_MINUTES = 5
"""What the timeout allows each turn of evictions for delays that are not simulated, such as image pulls."""


def drain_text(drain: Drain, terminal: Terminal, *, verbose: bool, context: str, remarks: Iterable[str] = ()) -> str:
    """The whole report. context: that of kubectl. remarks: further sentences for its end."""
    width = min(terminal.width, PLAIN_WIDTH)
    items = grouped(_items(drain, verbose=verbose))
    table = []
    for label, colour in LABELS.items():
        texts = items.get(label, [])
        for text in texts if verbose else limited(texts, MAX_ITEMS, "more (-v)"):
            first, *rest = wrapped(text, width - COLUMN)
            table.append(terminal.paint(f"  {label}".ljust(COLUMN), colour) + first)
            table += (" " * COLUMN + line for line in rest)
    closing = (_counts(drain), *_duration(drain), *remarks, _assumed(drain, verbose=verbose))
    sections = [
        wrapped(headline(drain), width, indent="  "),
        table,
        [line for text in closing for line in wrapped(text, width, indent="  ")],
    ]
    if drain.verdict in (DrainVerdict.YES, DrainVerdict.YES_IF):
        sections.append([printable(drain_command(drain, context))])
    return "\n\n".join("\n".join(lines) for lines in sections if lines) + "\n"


def drain_command(drain: Drain, context: str) -> str:
    """The command that the verdict is about."""
    kubectl = ["kubectl", "--context", context] if context else ["kubectl"]
    flags = "--ignore-daemonsets", "--delete-emptydir-data", f"--timeout={_timeout_minutes(drain)}m"
    return shlex.join([*kubectl, "drain", *drain.nodes, *flags])


def _timeout_minutes(drain: Drain) -> int:
    """Without a timeout, kubectl waits forever for a pod that does not start."""
    seconds = drain.max_seconds or sum(each.stop_seconds for each in drain.pods)
    turns = max([1, *(each.turn for each in drain.pods)])
    return ceil(seconds / 60) + turns * SPARE_MINUTES


def headline(drain: Drain) -> str:
    """The verdict in one sentence, which names the nodes."""
    nodes = series(drain.nodes)
    if drain.verdict is DrainVerdict.NO:
        return f"Do not drain {nodes} yet: {', and '.join(_objections(drain))}."
    if drain.verdict is DrainVerdict.HANGS_UNLESS:
        return f"The drain of {nodes} hangs, unless {_first_of([each.unless[0] for each in drain.hangs])}."
    if drain.verdict is DrainVerdict.YES_IF:
        return (
            f"You can drain {nodes} if {_first_of([each for each in drain.conditions if each not in drain.accepted])}."
        )
    harm = "only what you accept goes down" if drain.outages or drain.failed_jobs else "nothing goes down"
    if drain.waits_for:
        return f"You can drain {nodes} if {_awaited_pods(drain)}: then {harm}."
    return f"You can drain {nodes}: {harm}."


def _awaited_pods(drain: Drain) -> str:
    names = some_names(each.qualified_name for each in drain.waits_for)
    return f"a new pod of {names} becomes ready" if len(drain.waits_for) == 1 else f"new pods of {names} become ready"


def _first_of(conditions: Sequence[Factor]) -> str:
    first, *others = dict.fromkeys(conditions)
    return f"{first} (and {counted(len(others), 'more condition')})" if others else str(first)


def _objections(drain: Drain) -> Iterator[str]:
    if drain.cordon:
        yield "the cordon is refused"
    refused = {each.node for each in drain.pods if each.kubectl is Treatment.REFUSES}
    if refused:
        yield f"kubectl refuses to drain {series(sorted(refused))}"
    if hanging := {each.node for each in drain.pods if each.hang and not each.hang.unless} - refused:
        yield f"the drain of {series(sorted(hanging))} hangs"
    if down := short_names(each.name for each in drain.outages if each not in drain.accepted):
        yield f"{some_names(down.values())} {'goes' if len(down) == 1 else 'go'} down"
    if jobs := {str(each.about) for each in drain.failed_jobs if each not in drain.accepted}:
        yield f"{some_names(sorted(jobs))} {'fails' if len(jobs) == 1 else 'fail'}"


def _items(drain: Drain, *, verbose: bool) -> Iterator[tuple[str, str]]:
    """Each label with a text. Pods of which the same is said share an item."""
    yield from (("hangs", f"{each}.") for each in drain.cordon)
    yield from (("down", f"{outage_text(each)}{_acceptance(drain, each)}.") for each in drain.outages)
    said = []
    for pod in drain.pods:
        own = [*_about_pod(drain, pod)]
        if verbose and not own:
            own = [("ok", _uneventful(pod))]
        said += [(item, pod.pod.qualified_name) for item in own]
    for (label, text), names in grouped(said).items():
        yield label, f"{series(names) if verbose else some_names(names)}: {text}."
    yield from (("if", f"{each}{_acceptance(drain, each)}.") for each in drain.unknowns)
    if drain.waits_for and drain.verdict is DrainVerdict.YES_IF:  # the headline has room for one condition only
        yield "note", f"The answer also assumes that {_awaited_pods(drain)}."
    if drain.errors and not drain.hangs:
        longest = max(drain.errors.values())
        length = "as long as the nodes are away" if longest == FOREVER else f"up to {duration(longest)}"
        yield "note", f"Some requests to {some_names(short_names(drain.errors).values())} fail for {length}."


def _about_pod(drain: Drain, pod: PodRecord) -> Iterator[tuple[str, str]]:
    if pod.hang:
        yield "hangs", hang_text(pod.hang)
    if pod.job_failure:
        yield "fails", f"{pod.job_failure}{_acceptance(drain, pod.job_failure)}"
    elif pod.interrupts_job:
        yield "note", f"{pod.workload} is interrupted"
    yield from (("if", f"{each}{_acceptance(drain, each)}") for each in pod.conditions)
    if pod.replacement is not None:
        if pod.replacement.obstacle:
            yield "note", f"no replacement runs: {pod.replacement.obstacle}"
        elif pod.replacement.node in drain.nodes:
            yield "note", f"the replacement may run on {pod.replacement.node} in spite of the cordon"
        if pod.replacement.preempts:
            yield "note", f"the replacement preempts {series(each.qualified_name for each in pod.replacement.preempts)}"
    if pod.loses_empty_dir:
        yield "note", "the data in emptyDir volumes is deleted"


def _uneventful(pod: PodRecord) -> str:
    if pod.replacement is None:
        return _fate(pod)
    return (
        f"evicted in turn {pod.turn}, stopped within {duration(pod.stop_seconds)}, replaced on {pod.replacement.node}"
    )


def _acceptance(drain: Drain, finding: Factor | Outage) -> str:
    return f" ({drain.accepted[finding]})" if finding in drain.accepted else ""


def hang_text(hang: Hang) -> str:
    """Why a pod does not leave, and what ends that."""
    text = str(hang.obstacle)
    if hang.repairs:
        text += f", because {some_names(map(str, hang.repairs))}"
    if hang.unless:
        return f"{text}, unless {series(map(str, hang.unless), 'or')}"
    if hang.obstacle.kind is Obstacle.BUDGET and not hang.repairs:
        return f"{text}; change the PodDisruptionBudget first"
    return text


def outage_text(outage: Outage) -> str:
    """What goes down, for how long, and why."""
    if outage.seconds is None:
        text = f"{outage.name} is down for an unknown time"
    elif outage.seconds == FOREVER:
        text = f"{outage.name} stays down"
    else:
        text = f"{outage.name} is down for {duration(outage.seconds)}"
    if outage.fails_with:
        return f"{text}, together with {some_names(outage.fails_with)}"
    if outage.pods:
        return f"{text}: it loses {some_names(each.name for each in outage.pods)}"
    return text


def _fate(pod: PodRecord) -> str:
    if pod.hang:
        return "blocked"
    if pod.kubectl is Treatment.UNKNOWN:
        return "not read"
    if pod.kubectl is Treatment.SKIPS:
        return "left in place (DaemonSet or static)"
    if pod.replacement is None or pod.replacement.obstacle:
        return "evicted without a replacement"
    return "replaced"


def _counts(drain: Drain) -> str:
    nodes = series(drain.nodes)
    if not drain.pods:
        return f"No pod is on {nodes}."
    fates = ", ".join(f"{number} {fate}" for fate, number in Counter(map(_fate, drain.pods)).most_common())
    return f"{counted(len(drain.pods), 'pod')} on {nodes}: {fates}."


def _duration(drain: Drain) -> Iterator[str]:
    if drain.seconds is not None and drain.max_seconds:
        usual = f"about {duration(drain.seconds)}" if drain.seconds else "a few seconds"
        yield f"The drain takes {usual}, or up to {duration(drain.max_seconds)} if pods use their whole grace period."


def assumptions_of(drain: Drain) -> list[str]:
    """What the verdict takes for granted, in words that follow "Assumed:"."""
    found = ["images can be pulled, and Secrets exist"]
    if drain.only_namespace:
        found.append(f"the nodes have no pods outside the namespace {drain.only_namespace}")
    if drain.assumed_absent:
        found.append(f"no {series(drain.assumed_absent, 'or')} matters, as the dump has none")
    return found


def _assumed(drain: Drain, *, verbose: bool) -> str:
    of_pods = [*dict.fromkeys(str(each) for pod in drain.pods for each in pod.assumptions)]
    shown = of_pods if verbose else limited(of_pods, 2, "more (-v)")
    return f"Assumed: {'; '.join((*assumptions_of(drain), *shown))}."
