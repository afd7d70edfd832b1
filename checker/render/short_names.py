"""Short names for the objects of a cluster in sentences: `web` instead of `Deployment/shop/web`."""

import re
from collections import Counter
from collections.abc import Collection, Mapping

from attrs import field

from clusterproof.data_classes import frozen

_NAME = r"[A-Za-z0-9](?:[\w.-]*\w)?"
_REFERENCE = rf"{_NAME}(?:/{_NAME})+"
_LABEL = rf"(?:^ *|(?<=[:;.] )){_REFERENCE}(?:(?:, | and ){_REFERENCE})*(?: and \d+ more)?: "
_QUOTED = r"""\"[^"]*"|`[^`]*`|(?<!\w)'[^']*'(?!\w)|\[[^\]]*\]|\{[^}]*\}"""
_OPTION = r"(?<![\w-])--?[a-z][a-z-]*[ =]\S+"
_COMMAND = r"\bkubectl(?: [a-z-]+){1,2} \S+"
_WORD = r"[\w.~/=-]+(?::[\w.~/=<-]+)*"
_PARTS = re.compile(f"{_LABEL}|{_QUOTED}|{_OPTION}|{_COMMAND}|(?P<word>{_WORD})")
"""Only a whole word can be a reference. The other parts are matched so that the words in them stay as they are."""


class Verbatim(str):
    """A line with the user's own words, in which no reference is shortened."""

    __slots__ = ()


@frozen
class ShortNames:
    """What sentences call the objects of a cluster. Without any objects, every text stays as it is."""

    by_reference: Mapping[str, str] = field(factory=dict[str, str], hash=False)

    @classmethod
    def of(cls, references: Collection[str], without_kind: Collection[str]) -> ShortNames:
        """The short names of those objects that no other object shares them with.

        references: the full references to all objects.
        without_kind: those among them that are known by their name alone.
        """
        wanted = {each: _short_name(each, has_kind=each not in without_kind) for each in references}
        users = Counter(wanted.values())
        unique = {reference: name for reference, name in wanted.items() if users[name] == 1}
        # Diagnoses call a pod by its id in the model, which has the namespace but not the kind.
        pods = {each.removeprefix("Pod/"): name for each, name in unique.items() if each.startswith("Pod/")}
        return cls(unique | pods)

    def sentence(self, text: str) -> str:
        """The text with short names. Labels, commands, options, paths and quoted text keep the full references.

        >>> names = ShortNames.of(["Job/shop/mail", "Service/shop/mail"], without_kind=["Job/shop/mail"])
        >>> names.sentence("Job/shop/mail: Job/shop/mail needs Service/shop/mail.")
        'Job/shop/mail: mail needs Service mail.'
        """
        if isinstance(text, Verbatim) or not (self.by_reference and "/" in text):
            return text
        return _PARTS.sub(self._replacement, text)

    def _replacement(self, part: re.Match[str]) -> str:
        if part["word"] is None:
            return part[0]
        word = part[0].rstrip(".")
        return self.by_reference.get(word, word) + part[0].removeprefix(word)


FULL_NAMES = ShortNames()


def _short_name(reference: str, *, has_kind: bool) -> str:
    kind, *_, name = reference.split("/")
    return f"{kind} {name}" if has_kind else name
