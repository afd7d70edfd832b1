"""Collects the notes and warnings about one object while it is read."""

from __future__ import annotations

from collections.abc import Iterator

from attrs import field

from clusterproof.data_classes import define
from clusterproof.models.kubernetes.api import Source
from clusterproof.models.kubernetes.manifests.errors import one_line, shortened


@define
class Document:
    """The object that is being read, with its notes and warnings."""

    file: str
    title: str = ""
    """The kind and name of the object, as far as they are known."""
    strict: bool = False
    """Whether an unknown field is an error. The API server drops such a field, but kind refuses it."""
    not_modelled: dict[str, object] = field(init=False, factory=dict)
    """The values of the fields that are not modelled, by their path."""
    read_names: set[str] = field(init=False, factory=set)
    """The names of all fields that the readers asked for, anywhere in the object."""
    _unknown: list[tuple[str, str]] = field(init=False, factory=list)
    _notes: list[tuple[int, str]] = field(init=False, factory=list)
    _warnings: list[tuple[int, str]] = field(init=False, factory=list)

    def note(self, line: int, path: str, remark: str) -> None:
        """Record that a field is not modelled, as one sentence with its place."""
        self._notes.append((line, self._sentence(line, path, remark)))

    def warn(self, line: int, path: str, remark: str) -> None:
        """Record that a valid field is probably a mistake."""
        self._warnings.append((line, self._sentence(line, path, remark)))

    def warn_of_unknown(self, line: int, path: str, meant: str, hint: str) -> None:
        """Record a field that Kubernetes drops. meant: the name of the field that the user probably wants."""
        self.warn(line, path, f"has no effect, because Kubernetes has no such field here{hint}")
        self._unknown.append((meant, self._warnings[-1][1]))

    def _sentence(self, line: int, path: str, remark: str) -> str:
        end = "" if remark.endswith("?") else "."
        return one_line(f"{Source(self.file, line)}: {shortened(self.title)} {shortened(path)} {remark}{end}")

    def notes(self) -> Iterator[str]:
        """The notes, in the order of the lines."""
        return (text for _, text in sorted(self._notes, key=lambda note: note[0]))

    def warnings(self) -> Iterator[str]:
        """The warnings, in the order of the lines."""
        return (text for _, text in sorted(dict.fromkeys(self._warnings), key=lambda note: note[0]))

    def misspelt(self) -> Iterator[str]:
        """The warnings about unknown fields that the model would read if they were spelt or indented correctly."""
        return (text for meant, text in self._unknown if meant in self.read_names)
