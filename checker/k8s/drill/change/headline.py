"""The first line about a change: the worst that it does, or else what holds. Each clause needs a record of a trial."""

from collections.abc import Collection, Iterator, Mapping, Sequence

from clusterproof.checker.k8s.cluster.facts.named_objects import pods_in
from clusterproof.checker.k8s.drill.change.applying import held_back
from clusterproof.checker.k8s.drill.change.environments import Review
from clusterproof.checker.k8s.drill.change.judging import ROLLOUT
from clusterproof.checker.k8s.drill.change.ledger import Use
from clusterproof.checker.k8s.drill.change.run import ChangeResult
from clusterproof.checker.k8s.drill.model.outcome import FOREVER, Grade, Outcome, ServiceResult
from clusterproof.checker.k8s.drill.report.words import short_names
from clusterproof.checker.k8s.events.catalogue import CHANGE
from clusterproof.checker.k8s.mistakes.changes.rollouts import has_new_template
from clusterproof.checker.k8s.mistakes.wording import some_names
from clusterproof.checker.reports.conclusion.answers import alerts, findings
from clusterproof.checker.repository.units import Skipped
from clusterproof.checker.results.mistake import ORDER_CODES, VALIDATION_CODES
from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api.refs import Ref
from clusterproof.models.kubernetes.manifests.kinds import READERS
from clusterproof.models.kubernetes.manifests.routes import routes
from clusterproof.models.kubernetes.setup.workloads import workloads_of
from clusterproof.wording import counted, duration, listed


@frozen(kw_only=True)
class Rollout:
    """A workload that restarts without a new finding."""

    workload: Ref
    outcome: Outcome
    is_assumed: bool
    """Whether it goes wrong under another assumption."""

    @property
    def completes(self) -> bool:
        """Whether it was played, and has ended with the new pods serving."""
        is_played = self.outcome.grade not in (Grade.NO_ANSWER, Grade.NOT_POSSIBLE)
        return is_played and not (self.is_assumed or self.outcome.stuck or self.outcome.seconds == FOREVER)


@frozen(kw_only=True)
class Tried:
    """What was tried of a change in one environment."""

    is_rendered: bool
    """Whether a difference was rendered."""
    unrendered: Sequence[Ref]
    """The objects of Flux and Argo CD whose settings change, and whose own objects could not be rendered."""
    validated: Sequence[Ref]
    """The added and updated objects of kinds whose rules are known."""
    unvalidated: Sequence[Ref]
    may_be_refused: bool
    has_names: bool
    """Whether a name was looked up for the change."""
    may_lose_names: bool
    rollouts: Sequence[Rollout]


def tried_in(found: ChangeResult) -> Tried:
    """The records of one environment."""
    change = found.change
    sent = {ref: change.new.objects[ref].written for ref in (*change.added, *change.updated)}
    own = [ref for ref, each in sent.items() if not each.made_by]
    validated = [ref for ref in own if (sent[ref].api_version, ref.kind) in READERS]
    changed = {*sent, *change.unread}
    skipped = (item for each in change.new.folders.values() for item in each.skipped.items())
    elsewhere = {(unit.kind, unit.name) for unit, why in skipped if why is Skipped.DESTINATION}
    deployers = {
        ref: each
        for ref, each in change.new.deployers.items()
        if (ref.kind, ref.name) not in elsewhere and not changed.isdisjoint((ref, *each.inputs))
    }
    naming = {*(ref for ref, _, _ in pods_in(change.after)), *(Ref.to(e.by) for e in routes(change.after.written))}
    # A known mistake fails no run, but nothing may be said to work in spite of it.
    notes = [*found.notes, *(each for each in found.result.notes if each.objects and each.objects[0] in sent)]
    rules = {each.rule for each in notes}
    invalid = {each.objects[0] for each in notes if each.rule in VALIDATION_CODES and not each.only_warns}
    return Tried(
        is_rendered=change.has_differences,
        unrendered=[ref for ref, each in deployers.items() if not each.rendered or each.rendered.omitted],
        validated=validated,
        unvalidated=[*(ref for ref in own if ref not in validated), *change.unread, *change.uncompared],
        may_be_refused=bool(rules & {"refused-update", *VALIDATION_CODES} or change.new.invalid_beside(change.old)),
        has_names=bool(change.deleted) or not naming.isdisjoint(sent),
        may_lose_names=not rules.isdisjoint({"lost-name", "missing-backend", "missing-object", *ORDER_CODES}),
        rollouts=[*_rollouts(found, invalid.intersection(sent))],
    )


def _rollouts(found: ChangeResult, invalid: Collection[Ref]) -> Iterator[Rollout]:
    change = found.change
    failing = {each.about for each in findings(found.result.answers) if each.name == CHANGE.name}
    in_doubt = {Ref.to(each.new) for each in change.refused} | held_back(change, invalid)
    in_doubt |= {each.objects[0] for each in found.notes if each.rule == "lost-name" and not each.accepted}
    for ref in map(Ref.to, workloads_of(change.after)):
        starts = has_new_template(change, ref) or ref in change.added or ref in change.replaced
        rows = [row.own for row in found.result.rows if starts and str(ref) in row.workloads]
        if rows and ref not in in_doubt and failing.isdisjoint(row.name for row in rows):
            worst = max(rows, key=lambda row: row.outcomes[CHANGE.name].badness)
            cells = (worst.outcomes[name] for name in (CHANGE.name, ROLLOUT) if name in worst.outcomes)
            outcome = Outcome(seconds=FOREVER) if worst.broken else worst.outcomes[CHANGE.name]
            yield Rollout(workload=ref, outcome=outcome, is_assumed=any(each.feared for each in cells))


def headline(review: Review) -> str:
    """The sentence for all environments. It names them if there is a choice."""
    if review.scope.broken:
        return f"After this change, {listed(review.scope.broken)} cannot be read."
    harms = {name: harm for name, each in review.shown.items() if (harm := _harm(each))}
    if harms:
        worst = next(iter(harms.values()))
        others = [name for name, harm in harms.items() if harm != worst]
        also = f" It also fails in {listed(others)}." if others else ""
        return _in([name for name in harms if name not in others], worst, review) + also
    return _without_harm(review)


def _in(environments: Sequence[str], sentence: str, review: Review) -> str:
    if not review.has_choice:
        return sentence
    return f"In {listed(map(environment_name, environments))}: {sentence[0].lower()}{sentence[1:]}"


def environment_name(name: str) -> str:
    """The default has no name if it is a chart with its own values."""
    return name or "the default environment"


def _without_harm(review: Review) -> str:
    since = review.first.since
    tried = {name: tried_in(each) for name, each in review.shown.items()}
    uses = {each.claim.use for each in review.scope.ledger} - {Use.NO_MANIFEST}
    if all(each.change.unrendered_before and not each.change.old.objects for each in review.shown.values()):
        return f"Nothing was compared, because nothing of {since} could be read."
    tried = {name: each for name, each in tried.items() if each.is_rendered}
    if not tried:
        is_unread = uses and uses.isdisjoint({Use.IN_PART, Use.READ, Use.COMMAND})
        return "Nothing of this change was read." if is_unread else f"No object that was read differs from {since}."
    *first, last = _clauses(tried, is_whole=uses <= {Use.READ, Use.COMMAND})
    sentence = _in([*tried], f"{', '.join(first)}, and {last}." if first else f"{last}.", review)
    weak = {(e.first.rule, e.first.about) for each in review.shown.values() for e in alerts(each.result.answers)}
    if weak:
        sentence += f" It brings {len(weak)} new {'weakness' if len(weak) == 1 else 'weaknesses'}."
    return sentence


def _clauses(by_environment: Mapping[str, Tried], *, is_whole: bool) -> Iterator[str]:
    """What holds in all environments. is_whole: whether every changed manifest was read."""
    tried = by_environment.values()
    if unrendered := sorted({ref.name for each in tried for ref in each.unrendered}):
        yield f"The change renders without the contents of {listed(unrendered, 3)}"
    else:
        yield "The change renders" if is_whole else "What was read of the change renders"
    kinds = sorted({ref.kind for each in tried for ref in each.validated})
    if kinds and not any(each.may_be_refused for each in tried):
        count = len({ref for each in tried for ref in each.validated})
        part = f" in its {kinds[0]}" if count == 1 else f" in the {count} objects that it covers"
        yield f"offline validation finds no error{part if any(each.unvalidated for each in tried) else ''}"
    if any(each.has_names for each in tried) and not any(each.may_lose_names for each in tried):
        yield "no reference is broken"
    rollouts = [one for each in tried for one in each.rollouts]
    doubtful = {each.workload.name for each in rollouts if not each.completes}
    if names := [*dict.fromkeys(each.workload.name for each in rollouts if each.workload.name not in doubtful)]:
        yield f"{some_names(names)} {'rolls' if len(names) == 1 else 'roll'} out"


def _harm(found: ChangeResult) -> str:
    """The worst reason why an environment fails; empty if there is none."""
    result = found.result
    failing = [each for each in findings(result.answers) if not each.is_weakness]
    applied = {each.about for each in failing if each.name == CHANGE.name}
    rows = [row for row in result.all_rows if not applied.isdisjoint((row.name, *row.services, *row.controllers))]
    outage = _outage(found, rows)
    if result.is_refused:
        return "The API server would refuse a part of this change." + (f" The rest {outage}." if outage else "")
    if found.change.errors.new:
        return "A part of this change cannot be rendered."
    if any(each.name == "lost-data" for each in failing):
        return f"This change loses data, and {outage}." if outage else "This change loses data."
    if outage:
        return f"This change {outage}."
    if rows:
        cells = (row.outcomes[CHANGE.name] for row in rows)
        is_unsure = all(each.likelihood or (each.stuck and each.stuck.why.premise) for each in cells)
        who = _names(found, [row for row in rows if not row.is_address])
        return f"The rollout of {who} {'may get' if is_unsure else 'gets'} stuck."
    if failing:
        return f"This change brings {counted(len(alerts(failing)), 'new finding')}."
    if found.change.errors.downloads:
        return "A download has failed, so the change could not be checked in full."
    if result.is_interrupted or any(each.state == "no answer" for each in result.answers):
        return "Some answers are missing."
    return ""


def _outage(found: ChangeResult, rows: Sequence[ServiceResult]) -> str:
    """What the change does to some rows, after its subject; empty if all of them stay up."""
    longest = max((FOREVER if row.broken else row.outcomes[CHANGE.name].seconds for row in rows), default=0)
    if not longest:
        return ""
    if found.earlier.by_name.keys().isdisjoint(row.name for row in rows):
        return f"adds {_names(found, rows)}, which would never work"
    worst = [row for row in rows if row.broken or row.outcomes[CHANGE.name].seconds == longest]
    takes = "may take" if all(row.outcomes[CHANGE.name].likelihood for row in worst) else "takes"
    how_long = "until you act" if longest == FOREVER else f"for {duration(longest)}"
    return f"{takes} {_names(found, worst)} down {how_long}"


def _names(found: ChangeResult, rows: Sequence[ServiceResult]) -> str:
    names = short_names(found.result.by_name)
    return some_names([names[row.name] for row in rows])
