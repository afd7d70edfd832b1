"""Notes: what a drill found besides the cells of its table. A note holds facts; the report makes the sentence."""

from collections.abc import Mapping
from enum import Enum
from typing import Any

from attrs import Factory

from clusterproof.data_classes import frozen
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.refs import Ref

WHOLE_CLUSTER: tuple[Ref, ...] = ()
"""The objects of a note on the cluster as a whole, which its rule alone identifies."""


class Severity(Enum):
    """How much a note matters, the most first."""

    ERROR = "error"
    """Certain harm. It fails every command that judges the manifests, whatever the question."""
    MISTAKE = "mistake"
    """Certainly not what the author meant. It fails only a drill, and only if it is new since a baseline."""
    WARNING = "warning"
    """A risk that the table does not show."""
    QUESTION = "question"
    """A risk that depends on something that only the user knows."""
    ASSUMPTION = "assumption"
    """A fact that the answers rely on. Only the full report shows it."""
    UNCHECKED = "unchecked"
    """Something that the answers say nothing about."""


class Basis(Enum):
    """The origin of a fact."""

    READ = "read"
    """It is in the manifests, in the cluster, or in the table of operator kinds."""
    DECLARED = "declared"
    """The user gave it in an option, a check file or an annotation."""
    ASSUMED = "assumed"
    """The drill invented it for this input."""


@frozen(kw_only=True)
class Note:
    """One finding of one rule, about one subject. The report joins notes that differ only in their subject."""

    objects: tuple[Ref, ...]
    """Its subject, and then the other objects. Together with the rule, they identify the note in a later run."""
    source: Source | None = None
    """The place to look at."""
    data: Mapping[str, Any] = Factory(dict)
    """Further facts: numbers, names, references, and tuples of them."""
    case: str = ""
    """Selects the wording, if the rule has several."""
    origin: Basis = Basis.READ
    """The weakest origin among its facts. An assumed error, mistake or warning becomes a question."""
    only_warns: bool = False
    """Whether it is a mere warning, although the other notes of its rule are errors or mistakes."""
    does_harm: bool = False
    """Whether it is an error, although the other notes of its rule are mere mistakes."""
    is_guess: bool = False
    """Whether only a likeness of names suggests it, so that it may change no exit code."""
    feared: str = ""
    """The code that the same flaw has at worst, as with the worse answer to a question; empty if there is none."""
    rule: str = ""
    """The name of its rule, which sets this field and the next."""
    severity: Severity = Severity.WARNING
    accepted: str = ""
    """Why the user accepts it; empty if not."""

    @property
    def is_failure(self) -> bool:
        """Whether it fails a run in which it is new."""
        return self.severity in (Severity.ERROR, Severity.MISTAKE) and not self.accepted


def note_on(
    subject: Any,
    *others: Ref | str,
    source: Source | None = None,
    case: str = "",
    origin: Basis = Basis.READ,
    feared: str = "",
    **data: Any,
) -> Note:
    """A note on an object of the manifests, at its place, or on what a reference or a full name stands for."""
    if not isinstance(subject, Ref | str):
        subject, source = Ref.to(subject), source or subject.source
    objects = tuple(Ref.named(each) if isinstance(each, str) else each for each in (subject, *others))
    return Note(objects=objects, source=source, data=data, case=case, origin=origin, feared=feared)
