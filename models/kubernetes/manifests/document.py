"""Collects the notes and warnings about one object while it is read."""

from collections.abc import Iterator

from attrs import evolve, field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.api.remarks import Flaw, Remark
from clusterproof.models.kubernetes.api.rest.schemas import ANYTHING, Schema
from clusterproof.models.kubernetes.manifests.errors import one_line, shortened
from clusterproof.models.kubernetes.manifests.harmless import is_harmless_field
from clusterproof.notices import Notice, Place


@define
class Document:
    """The object that is being read, with its notes and warnings."""

    file: str
    title: str = ""
    """The kind and name of the object, as far as they are known."""
    strict: bool = False
    """Whether an unknown field is an error. Otherwise, `validation/` judges it."""
    kubernetes_version: str = ""
    """The version whose API server gets the object; empty if it has accepted the object already."""
    not_modelled: dict[str, object] = field(init=False, factory=dict)
    """The values of the fields that are not modelled, by their path."""
    schema: Schema = ANYTHING
    """Says which of the fields that no reader asks for exist."""
    unknown: set[str] = field(init=False, factory=set)
    """The paths of those that do not."""
    invalid_in_pods: list[tuple[str, str]] = field(init=False, factory=list)
    """The path of a template's spec, and a rule that its pods break."""
    _notes: list[tuple[int, Notice]] = field(init=False, factory=list)
    _remarks: dict[Remark, None] = field(init=False, factory=dict)

    def note(self, line: int, path: str, remark: str, value: object) -> None:
        """Record that a field is not modelled, as one sentence with its place."""
        text = one_line(f"{Source(self.file, line)}: {self.sentence(path, remark)}")
        is_harmless = is_harmless_field(self.title.partition("/")[0], path, value)
        self._notes.append((line, Notice(text, place=Place.HARMLESS if is_harmless else Place.DOUBTFUL)))

    def warn(
        self, line: int, path: str, remark: str, flaw: Flaw = Flaw.DOUBTFUL_VALUE, *, may_be_refused: bool = False
    ) -> None:
        """Record that a field is probably a mistake, or that a controller refuses it as invalid."""
        text, source = self.sentence(path, remark), Source(self.file, line)
        found = Remark(flaw=flaw, part=path, source=source, text=text, may_be_refused=may_be_refused)
        self._remarks[evolve(found, is_refused=flaw is Flaw.INVALID_FIELD)] = None

    def sentence(self, path: str, remark: str) -> str:
        """A remark on a field, with the name of the object."""
        return one_line(f"{shortened(self.title)} {shortened(path)} {remark}{'' if remark.endswith('?') else '.'}")

    def notes(self) -> Iterator[Notice]:
        """The notes, in the order of the lines."""
        return (text for _, text in sorted(self._notes, key=lambda note: note[0]))

    def remarks(self, about: tuple[str, str, str]) -> Iterator[Remark]:
        """The warnings, in the order of the lines. about: the kind, namespace and name of the object."""
        return (evolve(each, about=about) for each in sorted(self._remarks, key=lambda each: each.source.line))
