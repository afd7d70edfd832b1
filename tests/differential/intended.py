"""The results of two commands, or of two forms of one input, and the differences that are intended."""

from collections.abc import Callable
from typing import Any

from attrs import frozen
from differential import forms
from support.harness.commands import Ran


@frozen
class Results:
    """What both commands have written as JSON, seen from one event."""

    drill: Any
    check: Any
    event: str

    @property
    def outages(self) -> list[Any]:
        """The drill's findings."""
        return [each for each in self.drill["findings"] if each["name"] == self.event]

    @property
    def endless(self) -> list[Any]:
        """Those that do not end by themselves."""
        return [each for each in self.outages if each["seconds"] is None or each["stuck"]]

    @property
    def failures(self) -> list[Failure]:
        """What the drill finds stuck or never answering."""
        rows = {each["name"]: each for each in (*self.drill["services"], *self.drill["entry_points"])}
        found = [Failure(self, rows[each["object"]], {*each["codes"]}, is_stuck=each["stuck"]) for each in self.endless]
        named = {each["object"] for each in self.endless}
        broken = (row for name, row in rows.items() if row["broken"] and name not in named)
        return [*found, *(Failure(self, row, {"broken"}) for row in broken)]

    @property
    def refutations(self) -> list[Any]:
        """The findings of `check`. A mistake needs no event, so it counts for each."""
        return [each for each in self.check["findings"] if each["event"] in (self.event, None)]

    @property
    def words(self) -> set[str]:
        """What the table of `check` shows."""
        return {each["shown"] for each in self.check["cells"] if each["event"] == self.event}

    @property
    def only_the_drill_fails(self) -> bool:
        """Whether the drill has a finding, and `check` has none."""
        return bool(self.outages and not self.refutations)

    @property
    def only_check_fails(self) -> bool:
        """Whether `check` has a finding, and the drill has none."""
        return bool(self.refutations and not self.outages)

    @property
    def check_codes(self) -> set[str]:
        """The codes of the findings of `check`."""
        return {code for each in self.refutations for code in each["codes"]}

    def drill_notes(self, *severities: str) -> set[str]:
        """Return the codes of the drill's rules with these severities."""
        return {each["rule"] for each in self.drill["warnings"] if each["severity"] in severities}

    @property
    def drill_codes(self) -> set[str]:
        """The codes of all causes and mistakes that the drill names, also in its warnings."""
        return {each["code"] for each in self.drill["causes"]} | self.drill_notes("error", "mistake")


@frozen
class Failure:
    """A row of the drill that holds up the event, or never answers again."""

    results: Results
    row: Any
    codes: set[str]
    is_stuck: bool = False

    def __str__(self) -> str:
        what = "is stuck" if self.is_stuck else "never answers"
        return f"{self.row['name']} {what} with {sorted(self.codes)}, and check shows {sorted(self.words)}"

    @property
    def words(self) -> set[str]:
        """What `check` shows for the workloads of the row; nothing for the pods of an operator."""
        return {each["shown"] for each in self._cells}

    @property
    def answers(self) -> set[str]:
        """How `check` accounts for the workloads of the row, also for those without a cell."""
        entries = (each for each in self.results.check["account"] if self.results.event in each["events"])
        names = {each.partition("/")[2] for each in self.row["workloads"]}  # the drill replaces an unknown kind
        return {each["answer"] for each in entries if each["object"].partition("/")[2] in names}

    @property
    def limits(self) -> set[str]:
        """The codes of the limits on those cells."""
        return {limit["code"] for each in self._cells for limit in each["limits"]}

    @property
    def needs_another_placement(self) -> bool:
        """Whether it does not happen with the pods where the dump shows them."""
        likelihood = self.row["events"][self.results.event]["likelihood"]
        return likelihood is not None and likelihood["now"] is False

    def is_of(self, event: str, code: str) -> bool:
        """Return whether it comes from an event, and has only one cause."""
        return (self.results.event, self.codes) == (event, {code})

    @property
    def _cells(self) -> list[Any]:
        cells = (each for each in self.results.check["cells"] if each["event"] == self.results.event)
        return [each for each in cells if each["workload"] in self.row["workloads"]]


def _is_a_lost_daemon(failure: Failure) -> bool:
    kinds = {each.partition("/")[0] for each in failure.row["workloads"]}
    return failure.is_of("worker-lost", "pinned") and kinds == {"DaemonSet"}


def _is_short_after_a_move(failure: Failure) -> bool:
    is_short = failure.is_of("worker-lost", "unschedulable")
    return is_short and failure.needs_another_placement and "one-placement" in failure.limits


def _waits_for_a_new_node(failure: Failure) -> bool:
    is_short = failure.is_of("rollout", "unschedulable") or failure.is_of("upgrade", "eviction-refused")
    return is_short and "new-node" in failure.limits


@frozen
class OtherForm:
    """A form in which a failing dump passes."""

    form: Callable[..., object]
    failing: forms.Failing
    passed: list[Ran]


def _has_only_flaws_of_the_dump(one: OtherForm) -> bool:
    data = one.failing.ran.data
    holds_a_drain = any(each["code"] == "budget-blocks-now" for each in data.get("broken_now", ()))
    return one.form is forms.in_the_file_of_nodes and not (one.failing.workloads or data["findings"] or holds_a_drain)


def _needs_the_template(one: OtherForm) -> bool:
    """Counting must still find a shortage where the pods are, and the comparison whatever is broken now."""
    if one.form is not forms.with_an_unknown_owner:
        return False
    data, event = one.failing.ran.data, one.failing.asked.event
    counted = [
        loss for each in data.get("capacity", ()) if each["event"] == event != "upgrade" for loss in each["losses"]
    ]
    is_short = any(each["without_room"] and not each["added_by"] for each in counted)
    return not is_short and {"down-now", "pods-not-ready"}.isdisjoint(
        each["code"] for each in data.get("broken_now", ()) if each["object"] in map(str, one.failing.workloads)
    )


@frozen
class Difference:
    """A kind of difference, and one example that has it."""

    reason: str
    example: str
    """A code in docs/reference/codes.md, or a name in excused_clusters.py."""
    applies: Callable[[Results], bool] = lambda _: False
    """Whether the commands may disagree like this on an example that `--explain` prints."""
    excuses: Callable[[Failure], bool] = lambda _: False
    """Whether `check` may exit with 0 in spite of this failure."""
    allows: Callable[[OtherForm], bool] = lambda _: False
    """Whether this form may pass."""


INTENDED = (
    Difference(
        "check asks whether the pods come back, and not for how long they are away",
        "single-replica",
        lambda found: found.only_the_drill_fails and not found.endless,
    ),
    Difference(
        "check lets a pod wait for a worker or a volume that it is tied to, and says so",
        "no-standby",
        lambda found: found.only_the_drill_fails and "may wait" in found.words,
        excuses=lambda failure: not failure.is_stuck and failure.words == {"may wait"},
    ),
    Difference(
        "check does not model everything that the drill plays, and says so",
        "blocked-dependency",
        lambda found: found.only_the_drill_fails and not found.words.isdisjoint({"PROVED, but", "UNDETERMINED"}),
    ),
    Difference(
        "where a fact is unknown, check assumes the harmful answer, and the drill asks",
        "network-disk",
        lambda found: found.only_check_fails and bool(found.drill_notes("question") & {"disk-kind", "port-variable"}),
    ),
    Difference(
        "the drill only warns of a flaw that takes no Service down",
        "missing-backend",
        lambda found: found.only_check_fails and found.check_codes <= found.drill_codes,
    ),
    Difference(
        "both fail for the mistake, and check also refutes a Job that a quota keeps from being created at all",
        "refused-job",
        lambda found: found.only_check_fails and "refused-job" in found.drill_notes("error", "mistake"),
    ),
    Difference(
        "check also puts all pods of a webhook on one worker, where the drill spreads them and warns",
        "vital-webhook",
        lambda found: found.only_check_fails and "vital-webhook" in found.drill_notes("warning"),
    ),
    Difference(
        "both fail, but the drill names why all pods went down, and check why they do not come back",
        "same-node",
        lambda found: "same-node" in found.drill_codes and found.check_codes == {"unschedulable"},
    ),
    Difference(
        "a DaemonSet wants no pod on a lost worker, so it lacks none, although its Service had no other",
        "lonely-daemon",
        excuses=_is_a_lost_daemon,
    ),
    Difference(
        "an operator's pod may also wait for the worker that it is tied to, which check says below the table",
        "pinned-by-an-operator",
        excuses=lambda failure: not failure.is_stuck and not failure.words and failure.answers == {"may-wait"},
    ),
    Difference(
        "check proves the capacity only for the placement of the dump, and says so, while the drill also moves pods",
        "full-after-a-move",
        excuses=_is_short_after_a_move,
    ),
    Difference(
        "check relies on the node that an autoscaler adds, and says so, while a rollout or upgrade of the drill waits",
        "pool-can-grow",
        excuses=_waits_for_a_new_node,
    ),
    Difference(
        "the workloads in the file of the nodes fail nothing unless they hinder a row or a drain",
        "broken-neighbour",
        allows=_has_only_flaws_of_the_dump,
    ),
    Difference(
        "the pods of an unknown owner do not show its strategy or its waits, and are counted only where they run now",
        "rollout-of-an-operator",
        allows=_needs_the_template,
    ),
)
