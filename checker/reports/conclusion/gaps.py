"""Why a result does not cover everything that the user asked for."""

from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING, Literal

from clusterproof.checker.reports.conclusion.answers import Answer, State
from clusterproof.checker.reports.conclusion.reason import Reason
from clusterproof.checker.reports.repository import in_repository
from clusterproof.checker.request.omissions import sentence
from clusterproof.data_classes import frozen

if TYPE_CHECKING:
    from clusterproof.models.kubernetes.api.omissions import Omission


@frozen(kw_only=True)
class Gap:
    """A reason why a result is incomplete."""

    kind: Literal["interrupted", "left out", "refused", "no answer"]
    """An object is `left out` if it cannot be modelled or rendered, and `refused` if Kubernetes would refuse it."""
    text: str
    """The reason as a sentence."""
    command: str = ""
    """The command that closes the gap, if the text ends with one."""
    fails: bool = True
    """Whether the gap makes the run fail."""
    about: str = ""
    """The object, if there is one."""
    file: str = ""
    """The object's file, relative to the root of the repository; empty if unknown."""
    line: int = 0
    reason: Reason = Reason.INCOMPLETE
    """What it counts as if it fails."""

    @property
    def name(self) -> str:
        """Its kind as the name of a test or a rule."""
        return self.kind.replace(" ", "-")

    def as_answer(self) -> Answer:
        """The gap as a test case or a finding, so that a file of answers does not look complete."""
        state: State = "no answer" if self.fails else "not checked"
        cause = self.kind.capitalize()
        return Answer(name=self.name, about=self.about, state=state, text=self.text, rule=self.name, cause=cause)


def omission_gaps(
    omitted: Iterable[Omission], *, is_strict: bool = False, failing: Collection[Omission] = ()
) -> list[Gap]:
    """A gap for each thing that is missing from the manifests, refused ones first.

    is_strict: all of them fail.
    failing: those that fail in any case.
    """
    return sorted((_gap(each, is_strict or each in failing) for each in omitted), key=lambda gap: gap.kind != "refused")


def omitted_name(omission: Omission) -> str:
    """The name of what is missing, as in `Gap.about`."""
    return f"{omission.kind}/{omission.name}".removesuffix("/")


def _gap(omission: Omission, is_strict: bool) -> Gap:
    from clusterproof.models.kubernetes.api import omissions  # loads the model

    is_refused = omission.reason is omissions.Reason.REFUSED
    file, line = in_repository(omission.source.file, omission.source.line) if omission.source else ("", 0)
    return Gap(
        kind="refused" if is_refused else "left out",
        text=sentence(omission),
        fails=is_refused or is_strict,
        about=omitted_name(omission),
        file=file,
        line=line,
        reason=Reason.REFUSED if is_refused else Reason.INCOMPLETE,
    )
