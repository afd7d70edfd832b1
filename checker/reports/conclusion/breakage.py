"""What the drill of a change adds to a check: its notes, and harm that needs no fault, unless the check has them."""

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from attrs import evolve

from clusterproof.checker.reports.conclusion.answers import Answer
from clusterproof.checker.reports.conclusion.expected import JudgedResult
from clusterproof.checker.reports.conclusion.gaps import Gap
from clusterproof.checker.reports.conclusion.mistakes import JudgedMistake
from clusterproof.checker.reports.diagnostics.diagnostic import Diagnostic, FlawKey, Level
from clusterproof.checker.results.mistake import Consequence, Mistake
from clusterproof.data_classes import frozen

_ROLLOUT, _LOST_NAME = "rollout", "lost-name"


@frozen(kw_only=True)
class Break:
    """One thing that the drill says of a change."""

    diagnostic: Diagnostic
    answers: Sequence[Answer]
    """Its findings, its missing answers, or its warning."""
    workloads: Sequence[str] = ()
    """Those that it strikes."""
    mistake: Mistake | None = None
    """If it is a note, its form for the JSON."""

    @property
    def fails(self) -> bool:
        """Whether it fails the run."""
        return any(each.fails for each in self.answers)

    @property
    def warns(self) -> bool:
        """Whether it fails the run only with --strict."""
        return any(each.state == "warning" for each in self.answers)

    @property
    def keys(self) -> list[FlawKey]:
        """Its flaws, also as a check names them: by the Service that they strike, or by a backend's bare name."""
        own = self.diagnostic.keys
        bare = (FlawKey(e.codes, (e.objects[0], e.objects[1].rpartition("/")[2])) for e in own if e.objects[1:])
        return [*own, *bare, *(FlawKey((self.diagnostic.code,), (each.about,)) for each in self.answers)]


@frozen(kw_only=True)
class Breakage:
    """The result of applying a change to the running old version. It is empty without `--from`."""

    breaks: Sequence[Break] = ()
    gaps: Sequence[Gap] = ()
    """Those that fail the run."""
    unread: Sequence[str] = ()
    """As in `News`."""
    is_harmless: bool = False
    """Whether the change has met running pods, and has done them no harm."""
    data: Mapping[str, Any] | None = None
    """What differs between the versions, for the JSON."""

    @property
    def answers(self) -> list[Answer]:
        """The answers of all its breaks."""
        return [*dict.fromkeys(answer for each in self.breaks for answer in each.answers)]

    @property
    def mistakes(self) -> list[JudgedMistake]:
        """Its notes."""
        return [JudgedMistake(each.mistake, each.answers[0]) for each in self.breaks if each.mistake]

    @property
    def diagnostics(self) -> list[Diagnostic]:
        """Its errors and warnings. What is accepted has none."""
        return [each.diagnostic for each in self.breaks if each.fails or each.warns]

    def about(self, workloads: Collection[str]) -> Breakage:
        """The part that strikes some workloads."""
        return evolve(self, breaks=[e for e in self.breaks if any(name in workloads for name in e.workloads)])

    def explains(self, mistake: Mistake) -> bool:
        """Whether the drill says more than a mistake that the new version shows by itself.

        A warning stands only for a warning. A mistake that fails yields only to a lost name, so that accepting
        something else cannot hide it.
        """
        own, others = FlawKey((mistake.code,), mistake.objects), self.breaks
        if mistake.consequence is not Consequence.WARNS:
            others = [each for each in others if not each.warns]
        if mistake.consequence is Consequence.FAILS:
            others = [each for each in others if each.diagnostic.code == _LOST_NAME]
        return any(own.matches(key) for each in others for key in each.keys)

    def beside(self, judgement: JudgedResult, diagnostics: Sequence[Diagnostic], gaps: Sequence[Gap]) -> Breakage:
        """What is left to say after a check.

        A failure goes only if the check fails for the same flaw, or if the user has accepted that flaw. Neither a
        warning nor a finding that the check takes for an old one stands for it.
        """
        errors = [key for each in diagnostics if each.level is Level.ERROR for key in each.keys]
        errors += (FlawKey((e.code,), e.objects) for e, answer in judgement.mistakes if answer.state == "accepted")
        said = [*errors, *(key for each in diagnostics for key in each.keys)]
        rollouts = (each for each in judgement.answers if each.after == _ROLLOUT)
        hanging = {each.about for each in rollouts if each.state in ("finding", "accepted")}

        def is_told(found: Break) -> bool:
            keys, others = found.diagnostic.keys, errors if found.fails else said
            if keys and all(any(key.matches(other) for other in others) for key in keys):
                return True
            only_hangs = all(each.is_stuck for each in found.answers)
            return only_hangs and bool(found.workloads) and hanging.issuperset(found.workloads)

        failing = {each.text for each in gaps if each.fails}
        return evolve(
            self,
            breaks=[each for each in self.breaks if not is_told(each)],
            gaps=[each for each in self.gaps if each.text not in failing],
        )
